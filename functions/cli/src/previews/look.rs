//! Lists the stacks of previews, and then asks GitHub about each. In this order, a deployment after a reopening is newer than the list.

use std::collections::BTreeSet;

use ebb_api::previews::{Previews, Wanted, WithLeftovers};
use ebb_api::query::Question;
use ebb_engine::previews::records::{Records, open_elsewhere};
use ebb_engine::previews::{Judgement, Preview, Terms, has_later_pushes, judge};
use ebb_github::NoAnswer;
use ebb_model::Instant;
use ebb_model::pull_request::PullRequest;
use ebb_model::request::MadeWithin;
use futures::{StreamExt, stream};

use super::Job;
use crate::clock;
use crate::error::Result;

/// GitHub wants few requests at the same time. With one, a GitHub that hangs would take minutes to count as an outage.
pub(super) const ASKED_AT_ONCE: usize = 4;

pub(super) struct Look {
    pub(super) cases: Vec<Case>,
    /// The rest of Ebb's answer.
    pub(super) listing: Previews,
}

/// A preview, with all that decides about it.
#[derive(Clone)]
pub(super) struct Case {
    pub(super) preview: Preview,
    /// `None` for a preview of which nothing was left to ask about.
    pub(super) answer: Option<Result<Answer, NoAnswer>>,
    terms: Terms,
    /// What its own repository has reported before.
    pub(super) was_seen_closed: bool,
    pub(super) expects_night: bool,
}

#[derive(Clone)]
pub(super) struct Answer {
    pub(super) pull: PullRequest,
    pub(super) asked_at: Instant,
}

impl Case {
    pub(super) fn known(&self) -> Option<&Answer> {
        self.answer.as_ref()?.as_ref().ok()
    }

    /// `None` if GitHub has not answered.
    pub(super) fn judgement(&self) -> Option<Judgement> {
        Some(judge(&self.preview, &self.known()?.pull, &Terms { now: clock::now(), ..self.terms.clone() }))
    }

    pub(super) fn grace_until(&self) -> Option<Instant> {
        ebb_engine::previews::grace_until(&self.preview, &self.known()?.pull, &self.terms).filter(|until| *until > clock::now())
    }

    pub(super) fn is_due(&self) -> bool {
        matches!(self.judgement(), Some(Judgement::Due(_)))
    }

    fn has_later_pushes(&self) -> bool {
        self.known().is_some_and(|answer| has_later_pushes(&self.preview, &answer.pull))
    }
}

impl Job<'_> {
    pub(super) fn first_leftovers(&self) -> WithLeftovers {
        if self.deletes_everything() { WithLeftovers::Unsettled } else { WithLeftovers::None }
    }

    /// Asks Ebb about the previews with these numbers, or about all.
    pub(super) async fn list(&self, numbers: Option<BTreeSet<u64>>, wanted: Wanted) -> Result<Previews> {
        let wanted = Wanted {
            patterns: self.patterns.words().to_vec(),
            numbers,
            region: self.which.at.stack_region.clone(),
            options: self.delete.map(super::DeleteArgs::implied_options).unwrap_or_default(),
            ..wanted
        };
        self.app.ask(&Question::Previews { place: self.place.clone(), wanted: Box::new(wanted) }).await
    }

    /// The first look of a run. It does not ask GitHub about a number that has nothing.
    pub(super) async fn look(&self, numbers: Option<BTreeSet<u64>>, leftovers: WithLeftovers) -> Result<Look> {
        let _busy = self.screen.busy("Asking Ebb and GitHub about the previews");
        self.look_at(numbers, Wanted { leftovers, is_first_look: true, ..Wanted::default() }, false).await
    }

    /// Looks at these previews for the sake of another account's run.
    pub(super) async fn look_only(&self, numbers: BTreeSet<u64>) -> Result<Look> {
        self.look_at(Some(numbers), Wanted { leftovers: self.first_leftovers(), ..Wanted::default() }, false).await
    }

    /// Looks at previews that were due with these dates. It also asks about those that are gone, because they may be reopened.
    pub(super) async fn look_again(&self, dates: Vec<(u64, Option<MadeWithin>)>) -> Result<Look> {
        let numbers = dates.iter().map(|(number, _)| *number).collect();
        let mut wanted = Wanted { leftovers: WithLeftovers::All, ..Wanted::default() };
        if self.deletes_everything() {
            wanted.made_within = dates.into_iter().filter_map(|(number, within)| Some((number, within?))).collect();
        }
        self.look_at(Some(numbers), wanted, true).await
    }

    async fn look_at(&self, numbers: Option<BTreeSet<u64>>, wanted: Wanted, asks_about_gone: bool) -> Result<Look> {
        let mut listing = self.list(numbers.clone(), wanted).await?;
        let mut previews = std::mem::take(&mut listing.previews);
        for number in numbers.unwrap_or_default() {
            if previews.iter().all(|preview| preview.number != number) {
                previews.push(Preview { number, ..Preview::default() });
            }
        }
        let cases = previews.into_iter().map(|preview| self.case(preview, &listing.records, asks_about_gone));
        let mut cases: Vec<Case> = stream::iter(cases).buffered(ASKED_AT_ONCE).collect().await;
        self.add_earlier_pushes(&mut cases).await?;
        Ok(Look { cases, listing })
    }

    pub(super) async fn ask_github(&self, number: u64) -> Result<Answer, NoAnswer> {
        let asked_at = clock::now();
        Ok(Answer { pull: self.github.pull_request(number).await?, asked_at })
    }

    async fn case(&self, mut preview: Preview, all: &[Records], asks_about_gone: bool) -> Case {
        // A run that deletes no leftovers only names them, so what holds them does not hold the preview's stacks.
        if !self.deletes_everything() {
            for list in &mut preview.leftovers {
                (list.lock, list.keep) = (None, None);
                list.pushes.clear();
            }
        }
        let terms = Terms { grace: self.which.grace, ..Terms::default() };
        let mut case = Case { preview, answer: None, terms, was_seen_closed: false, expects_night: false };
        if case.preview.is_empty() && !asks_about_gone {
            return case;
        }
        let (number, now) = (case.preview.number, clock::now());
        case.answer = Some(self.ask_github(number).await);
        let Some(repository) = case.known().map(|answer| answer.pull.repository.id) else { return case };
        let own = all.iter().find(|records| records.repository.id == repository);
        let record = own.and_then(|own| own.find(&self.scope, number));
        case.was_seen_closed = record.is_some_and(|record| record.state.closed_at().is_some());
        let is_night = self.delete.is_some() && self.number.is_none();
        case.expects_night = is_night || own.is_none_or(|own| own.expects_night(&self.scope, now));
        case.terms.open_elsewhere = open_elsewhere(all, repository, &case.preview.names(), now);
        if case.has_later_pushes() {
            match self.github.times_with_label(number).await {
                Ok(labels) => case.terms.labels = labels,
                // A repository without issues has no events. No deployment then counts as one under the label.
                Err(NoAnswer::NotFound { .. } | NoAnswer::Unexpected { status: 410 }) => {}
                Err(error) => case.answer = Some(Err(error)),
            }
        }
        case
    }

    /// Adds the earlier pushes to the previews that were deployed after their close, because each may have restarted the grace.
    async fn add_earlier_pushes(&self, cases: &mut [Case]) -> Result<()> {
        let numbers = BTreeSet::from_iter(cases.iter().filter(|case| case.has_later_pushes()).map(|case| case.preview.number));
        if numbers.is_empty() {
            return Ok(());
        }
        let wanted = Wanted { with_all_pushes: true, leftovers: self.first_leftovers(), ..Wanted::default() };
        let listing = self.list(Some(numbers), wanted).await?;
        for found in listing.previews.iter().flat_map(|preview| &preview.leftovers) {
            let lists = cases.iter_mut().flat_map(|case| &mut case.preview.leftovers);
            for list in lists.filter(|list| list.stack == found.stack) {
                let last = list.pushes.last().copied();
                list.pushes.extend(found.pushes.iter().filter(|push| Some(**push) <= last));
            }
        }
        let found = Vec::from_iter(listing.previews.iter().flat_map(|preview| &preview.stacks));
        for stack in cases.iter_mut().flat_map(|case| &mut case.preview.stacks) {
            if let Some(found) = found.iter().find(|found| found.stack == stack.stack) {
                stack.pushes = found.pushes.iter().copied().filter(|push| Some(*push) <= stack.last_push_at).collect();
            }
        }
        Ok(())
    }
}
