//! Tells Ebb what GitHub has said, and tells the pull request what has become of its preview. A list and a plan tell no one.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_api::previews::{ListInNotice, Need, Notice, Report, Seen};
use ebb_api::query::Question;
use ebb_engine::leftovers::remains::Remainder;
use ebb_engine::previews::records::{Attention, Records};
use ebb_github::NoAnswer;
use ebb_model::pull_request::{PullRequest, Repository};
use ebb_model::{Instant, text};
use ebb_render::previews::{Outcome, Row, Verdict, comment, stack_in_words};
use serde_json::json;

use super::Job;
use super::work::Work;
use crate::clock;
use crate::error::{Error, Result};

/// A failure that is older than this is from an earlier night, and not from a close that is still running.
const EARLIER_RUN: Duration = Duration::from_hours(12);

/// No mail has room for the leftovers of more stacks.
const MOST_IN_NOTICE: usize = 1000;

impl Job<'_> {
    /// Stores all answers before anything is deleted, and that a night has come. The records of previews that are gone go with them.
    pub(super) async fn tell_first_look(&self, works: &mut [Work], stored: &[Records]) {
        if !self.is_real() {
            return;
        }
        let is_night = self.number.is_none();
        let existing = BTreeSet::from_iter(works.iter().filter(|work| !work.case.preview.is_empty()).map(Work::number));
        let recorded = stored.iter().flat_map(|records| &records.previews).filter(|record| record.scope == self.scope);
        let mut gone = BTreeSet::from_iter(recorded.map(|record| record.number));
        gone.retain(|number| !existing.contains(number) && self.number.is_none_or(|own| own == *number));
        let repository = match works.iter().find_map(|work| work.case.known()) {
            Some(known) => known.pull.repository.clone(),
            None if !is_night && gone.is_empty() => return,
            None => match self.github.repository().await {
                Ok(repository) => repository,
                // The rows of the previews have GitHub's error.
                Err(_) if !existing.is_empty() => return,
                Err(error) => return self.fail_later(Error::new(error.to_string())),
            },
        };
        let seen = works.iter().filter_map(seen_on_its_way).collect();
        match self.report(Report { is_night, gone, ..self.report_about(repository, seen) }).await {
            Ok(()) => works.iter_mut().for_each(|work| work.is_stored = true),
            Err(error) => self.fail_later(error),
        }
    }

    pub(super) async fn store_answers(&self, works: &[Work]) -> Result<()> {
        let Some(known) = works.iter().find_map(|work| work.case.known()) else { return Ok(()) };
        let seen = works.iter().filter_map(seen_on_its_way).collect();
        self.report(self.report_about(known.pull.repository.clone(), seen)).await
    }

    /// Stores how these previews have ended, and comments on their pull requests.
    pub(super) async fn tell_ends(&self, ended: Vec<(Work, Verdict)>) -> Vec<Row> {
        let (mut rows, mut to_comment) = (Vec::new(), Vec::new());
        for (mut work, verdict) in ended {
            if verdict.outcome == Outcome::WouldBeDeleted && self.deletes_everything() {
                work.plan_leftovers();
            }
            self.note_to_announce(&work);
            // An open pull request has a comment only if it was closed before.
            let has_news = !verdict.is_undecided && !verdict.is_silent && verdict.outcome != Outcome::Gone;
            to_comment.push(has_news && (verdict.outcome != Outcome::Open || work.case.was_seen_closed));
            rows.push(work.into_row(verdict));
        }
        if !self.is_real() {
            return rows;
        }
        let comments = async {
            for (row, _) in rows.iter().zip(to_comment).filter(|(_, is_wanted)| *is_wanted) {
                if let Err(error) = self.comment(row).await {
                    self.warn(format!("Ebb could not comment on a pull request. {error}"));
                }
            }
        };
        if let (Err(error), ()) = tokio::join!(self.store_ends(&rows), comments) {
            self.fail_later(error);
        }
        rows
    }

    /// Notes the lists of a due preview in which something waits for its mail.
    fn note_to_announce(&self, work: &Work) {
        let Some(made_within) = work.within.filter(|_| self.is_real() && work.case.is_due()) else { return };
        for list in work.case.preview.own_lists().filter(|list| list.remains.iter().any(Remainder::is_to_announce)) {
            let (stack, commands) = (list.stack.clone(), self.words.ways_out_of_notice(list));
            self.to_announce.borrow_mut().push(ListInNotice { number: work.number(), made_within, stack, commands });
        }
    }

    /// Asks for one mail about all that cdkd has retained of these previews. By now, their sweeps have dropped what is gone.
    pub(super) async fn announce(&self, rows: &[Row]) {
        let mut lists = self.to_announce.take();
        let Some((pull, _)) = rows.iter().find_map(|row| row.answer.as_ref()) else { return };
        if lists.is_empty() || self.is_stopped() {
            return;
        }
        lists.sort_by_key(|list| list.number);
        lists.truncate(MOST_IN_NOTICE);
        let notice = Notice { repository: pull.repository.name.clone(), lists };
        match self.app.ask::<Vec<String>>(&Question::AnnounceLeftovers { place: self.place.clone(), notice }).await {
            Ok(warnings) => warnings.into_iter().for_each(|warning| self.warn(text::sentence(&warning))),
            Err(error) => {
                self.warn(format!("Ebb could not announce what cdkd has retained, and tries again next night: {}", error.message))
            }
        }
    }

    async fn store_ends(&self, rows: &[Row]) -> Result<()> {
        let Some((pull, _)) = rows.iter().find_map(|row| row.answer.as_ref()) else { return Ok(()) };
        let mut report = self.report_about(pull.repository.clone(), Vec::new());
        for row in rows {
            let (Some((pull, asked_at)), need) = (&row.answer, row.need()) else { continue };
            // What a teardown leaves on purpose is no preview any more.
            if row.left.stacks.is_empty()
                && need == Need::Nothing
                && matches!(row.verdict.outcome, Outcome::Deleted | Outcome::Gone)
            {
                report.gone.insert(row.number());
            } else {
                let stacks = row.left.names().into_iter().chain(row.stacks.iter().cloned()).collect();
                report.seen.push(Seen { stacks, grace_until: row.grace_until, need, ..seen(pull, *asked_at) });
            }
        }
        self.report(report).await
    }

    fn report_about(&self, repository: Repository, seen: Vec<Seen>) -> Report {
        Report { repository, scope: self.scope.clone(), is_night: false, seen, gone: BTreeSet::new() }
    }

    async fn report(&self, report: Report) -> Result<()> {
        let question = Question::ReportPreviews { place: self.place.clone(), report: Box::new(report) };
        let warnings: Vec<String> = self
            .app
            .ask(&question)
            .await
            .map_err(|error| Error { message: format!("Ebb cannot store what GitHub has said: {}", error.message), ..error })?;
        warnings.into_iter().for_each(|warning| self.warn(warning));
        Ok(())
    }

    async fn comment(&self, row: &Row) -> Result<(), NoAnswer> {
        let account = self.app.account_of(&self.place);
        let marker = comment::marker(&json!([self.scope, account, self.place.bucket, self.place.prefix]).to_string());
        let earlier = self.github.own_comment(row.number(), &marker).await?;
        if earlier.is_some() || row.verdict.outcome != Outcome::Open {
            let body = comment::body(&marker, row, earlier.as_ref().map(|earlier| earlier.body.as_str()));
            self.github.write_comment(row.number(), earlier.as_ref(), &body).await?;
        }
        Ok(())
    }
}

fn seen(pull: &PullRequest, asked_at: Instant) -> Seen {
    Seen {
        number: pull.number,
        stacks: BTreeSet::new(),
        state: pull.state,
        is_labelled: pull.is_labelled,
        age: clock::since(asked_at),
        grace_until: None,
        need: Need::AsBefore,
    }
}

/// Describes a preview whose end is not known yet. `None` if GitHub has not answered.
fn seen_on_its_way(work: &Work) -> Option<Seen> {
    let (case, known) = (&work.case, work.case.known()?);
    let mut need = Need::AsBefore;
    // The failed teardown has sent no mail, and a job that was cancelled or timed out has not reported it either.
    if case.is_due()
        && case.preview.failed_at().is_some_and(|at| Some(at) > known.pull.state.closed_at() && clock::since(at) > EARLIER_RUN)
    {
        let stacks = Vec::from_iter(case.preview.names().iter().map(stack_in_words)).join(", ");
        let message = format!(
            "An earlier run could not delete the preview of pull request {}: {stacks}.\nEbb tries again now. ebb list says what is left.",
            work.number()
        );
        need = Need::Attention { cause: Attention::NotDeleted, message };
    }
    Some(Seen { stacks: case.preview.names(), grace_until: case.grace_until(), need, ..seen(&known.pull, known.asked_at) })
}
