//! Holds one preview on its way through a run, asks the engine what comes next, and chooses the words for its end.

use std::collections::BTreeSet;

use ebb_engine::previews::Judgement;
use ebb_engine::previews::next::{Agreed, Asked, End, Next, Situation};
use ebb_engine::previews::progress::{Deleted, Progress, Step, SweepEnd};
use ebb_github::NoAnswer;
use ebb_model::RunResult;
use ebb_model::request::MadeWithin;
use ebb_render::previews::{Outcome, Row, Swept, Verdict, remainder_in_words};

use super::Job;
use super::look::Case;
use crate::clock;

pub(super) struct Work {
    pub(super) case: Case,
    pub(super) progress: Progress,
    /// The dates of its first verdict. Later, its stacks and their pushes are gone.
    pub(super) within: Option<MadeWithin>,
    /// What its last sweep has said.
    swept: Swept,
    /// Whether Ebb has GitHub's last answer.
    pub(super) is_stored: bool,
    execution: Option<String>,
    plan: Option<String>,
    warnings: Vec<String>,
}

impl Work {
    pub(super) fn new(case: Case) -> Work {
        let mut work = Work {
            case,
            progress: Progress::new(clock::now()),
            within: None,
            swept: Swept::default(),
            is_stored: false,
            execution: None,
            plan: None,
            warnings: Vec::new(),
        };
        work.note_dates();
        work
    }

    pub(super) fn number(&self) -> u64 {
        self.case.preview.number
    }

    fn note_dates(&mut self) {
        if let Some(Judgement::Due(within)) = self.case.judgement() {
            self.within.get_or_insert(within);
        }
    }

    /// Takes over a new look. If GitHub has failed after a sweep, the earlier answer stays: it is too old to start another sweep, and
    /// the result of the first one helps more than GitHub's error.
    pub(super) fn see(&mut self, mut case: Case) {
        if case.known().is_none() && self.progress.judged.is_some() {
            case.answer = self.case.answer.take();
        }
        case.was_seen_closed |= self.case.was_seen_closed;
        self.case = case;
        self.is_stored = false;
        self.note_dates();
        self.progress.note_left(&self.case.preview);
    }

    /// Notes the end of its sweep.
    pub(super) fn note(&mut self, step: Step, end: SweepEnd, swept: Swept, execution: &str, plan: Option<&str>) {
        self.progress.note_sweep(step, &self.case.preview, end);
        self.execution.get_or_insert_with(|| execution.to_owned());
        self.plan = plan.map(str::to_owned);
        self.warnings.extend(swept.warnings.iter().cloned());
        if step == Step::Leftovers {
            self.warnings.extend(
                self.swept.not_deleted.iter().map(|warning| format!("Before Ebb turned to the leftovers, it warned: {warning}")),
            );
        }
        self.swept = swept;
    }

    /// Adds to a plan the leftovers that a real run would delete, and the warnings that name the orphans.
    pub(super) fn plan_leftovers(&mut self) {
        self.warnings.extend(self.swept.not_deleted.iter().cloned());
        for list in self.case.preview.own_lists() {
            let data = list.deletable().filter(|one| one.holds_data).map(remainder_in_words).collect();
            self.progress.deleted.push(Deleted { stack: list.stack.clone(), data });
        }
    }

    pub(super) fn into_row(self, verdict: Verdict) -> Row {
        let judged = self.progress.judged.as_ref().unwrap_or(&self.case.preview);
        Row {
            account: None,
            stacks: judged.stacks.iter().map(|stack| stack.stack.clone()).collect(),
            answer: self.case.known().map(|answer| (answer.pull.clone(), answer.asked_at)),
            grace_until: self.case.grace_until(),
            reports: if verdict.outcome == Outcome::Failed { self.swept.reports } else { Vec::new() },
            verdict,
            left: self.case.preview,
            deleted: self.progress.deleted,
            execution: self.execution,
            plan: self.plan,
            warnings: Vec::from_iter(BTreeSet::from_iter(self.warnings)),
        }
    }

    fn no_answer(&self) -> Option<&NoAnswer> {
        self.case.answer.as_ref()?.as_ref().err()
    }
}

impl Job<'_> {
    pub(super) fn next(&self, work: &Work) -> Next {
        let asked = match (work.case.judgement(), work.no_answer()) {
            (Some(judgement), _) => Asked::Judged(judgement),
            (None, Some(error)) if error.is_not_found() => Asked::NotFound,
            (None, Some(_)) => Asked::Unanswered,
            (None, None) => Asked::Needless,
        };
        let agreed = self.agreed.is_some().then(|| match self.planned(work).map(|row| (row.verdict.outcome, &row.plan)) {
            Some((Outcome::WouldBeDeleted, Some(_))) => Agreed::DeletesStacks,
            Some((Outcome::WouldBeDeleted, None)) => Agreed::DeletesOnlyLeftovers,
            Some((Outcome::Failed, _)) => Agreed::Fails,
            _ => Agreed::DeletesNothing,
        });
        let (preview, progress) = (&work.case.preview, &work.progress);
        Situation { orders: &self.orders.get(), preview, progress, agreed, now: clock::now() }.next(asked)
    }

    /// Returns the preview's row in the plan to which a person has agreed.
    pub(super) fn planned(&self, work: &Work) -> Option<&Row> {
        self.agreed.as_ref()?.get(&work.number())
    }

    pub(super) fn verdict(&self, end: End, work: &Work) -> Verdict {
        let (words, preview, Progress { judged, deleted, .. }) = (&self.words, &work.case.preview, &work.progress);
        match end {
            End::Unanswered => {
                let details = work.no_answer().map_or_default(NoAnswer::to_string);
                Verdict {
                    is_general: work.no_answer().is_some_and(NoAnswer::is_general),
                    ..Verdict::unanswered(RunResult::Error, details)
                }
            }
            End::WithoutPullRequest => words.without_pull_request(preview),
            End::NotFound => words.not_found(),
            End::Gone => words.gone(),
            End::Due => words.due(),
            End::FailedInPlan => self.planned(work).map_or_else(|| words.not_in_plan(), |row| row.verdict.clone()),
            End::NotInPlan => words.not_in_plan(),
            End::TooLarge => words.too_large(preview.stacks.len(), self.orders.get().max_stacks),
            End::Stays(stay) => words.stays_in_part(words.stays(&stay, preview, work.case.expects_night), deleted),
            End::Reopened => words.reopened(preview, deleted, &work.swept),
            End::Stopped => words.stopped(judged.is_some(), deleted, &work.swept),
            End::Deleted => words.deleted(&work.swept),
            End::WouldDeleteEverything => words.would_delete_everything(),
            End::WithLeftovers { has_deleted } => words.with_leftovers(preview, &work.swept, has_deleted),
            End::NotDeleted { protected } if protected.is_empty() && work.swept.waits_for_preview => {
                let closed_at = work.case.known().and_then(|answer| answer.pull.state.closed_at());
                words.waits_for_preview(&work.swept, closed_at.map_or_default(clock::since))
            }
            End::NotDeleted { protected } => {
                words.not_deleted(judged.as_ref().unwrap_or(preview), preview, &work.swept, &protected)
            }
        }
    }
}
