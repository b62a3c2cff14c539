//! Decides what happens next to one preview, after each look at it. It calls no one.
//!
//! For example, with `--delete-everything` a due preview first gets a sweep of its stacks. If they are gone at the next look, it gets
//! sweeps of its leftovers, for as long as these delete something.

use std::collections::BTreeSet;

use ebb_engine::leftovers::remains::Standing;
use ebb_engine::previews::closed::JudgedStack;
use ebb_engine::previews::{Judgement, Preview, PreviewStack, Stay};
use ebb_github::NoAnswer;
use ebb_model::request::MadeWithin;
use ebb_model::time::duration::{HOUR, SECOND};
use ebb_model::{Millis, RunResult, StackRef};
use ebb_render::previews::{Deleted, Outcome, Row, Swept, Verdict, remainder_in_words};

use super::Job;
use super::look::Case;
use crate::clock;

/// How often a preview gets a sweep that achieves nothing, because another teardown or an old answer was in its way.
const MOST_RACES: u32 = 2;
/// How long a run waits for another teardown of its preview.
const WAIT_FOR_EBB: Millis = HOUR;

/// A preview on its way.
pub(super) struct Work {
    pub(super) case: Case,
    /// The preview as its first sweep got it.
    judged: Option<Preview>,
    /// The dates of its first verdict. Later, its stacks and their pushes are gone.
    pub(super) within: Option<MadeWithin>,
    /// What its last sweep has said.
    swept: Swept,
    deleted: Vec<Deleted>,
    /// How many leftovers its last sweep of leftovers got.
    leftovers_before: Option<usize>,
    has_deleted_leftovers: bool,
    races: u32,
    pub(super) began: Millis,
    /// Whether Ebb has GitHub's last answer.
    pub(super) is_stored: bool,
    execution: Option<String>,
    plan: Option<String>,
    warnings: Vec<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Stacks,
    Leftovers,
    /// Wait for a lock, and look again.
    Wait,
}

pub(super) enum Next {
    Step(Step),
    End(Verdict),
}

impl Work {
    pub(super) fn new(case: Case) -> Work {
        let mut work = Work {
            case,
            judged: None,
            within: None,
            swept: Swept::default(),
            deleted: Vec::new(),
            leftovers_before: None,
            has_deleted_leftovers: false,
            races: 0,
            began: clock::now(),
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
        if case.known().is_none() && self.judged.is_some() {
            case.answer = self.case.answer.take();
        }
        case.was_seen_closed |= self.case.was_seen_closed;
        self.case = case;
        self.is_stored = false;
        self.note_dates();
        for before in self.judged.iter().flat_map(|judged| &judged.stacks) {
            if !self.case.preview.has(&before.stack) && self.deleted.iter().all(|one| one.stack != before.stack) {
                self.deleted.push(Deleted { stack: before.stack.clone(), data: Vec::new() });
            }
        }
        self.has_deleted_leftovers |= self.leftovers_before.is_some_and(|before| self.deletable() < before);
    }

    /// Notes the end of its sweep.
    pub(super) fn note(&mut self, step: Step, swept: Swept, execution: &str, plan: Option<&str>) {
        self.judged.get_or_insert_with(|| self.case.preview.clone());
        self.execution.get_or_insert_with(|| execution.to_owned());
        self.plan = plan.map(str::to_owned);
        self.leftovers_before = (step == Step::Leftovers).then(|| self.deletable());
        self.races += u32::from(swept.may_be_race);
        self.warnings.extend(swept.warnings.iter().cloned());
        if step == Step::Leftovers {
            self.warnings.extend(
                self.swept.not_deleted.iter().map(|warning| format!("Before Ebb turned to the leftovers, it warned: {warning}")),
            );
        }
        for new in &swept.deleted {
            match self.deleted.iter_mut().find(|one| one.stack == new.stack) {
                Some(known) => known.data.extend(new.data.iter().cloned()),
                None => self.deleted.push(new.clone()),
            }
        }
        self.swept = swept;
    }

    fn deletable(&self) -> usize {
        let lists = self.case.preview.leftovers.iter().filter(|list| !list.is_ambiguous);
        lists.flat_map(|list| &list.remains).filter(|one| one.standing == Standing::Deletable).count()
    }

    /// Says whether its last sweep has left it only for a cause that passes, and no one has deployed it since.
    fn may_try_again(&self) -> bool {
        let is_as_judged = |stack: &PreviewStack| {
            let mut judged = self.judged.iter().flat_map(|judged| &judged.stacks);
            judged.any(|before| before.stack == stack.stack && before.last_push_at == stack.last_push_at)
        };
        self.swept.may_be_race && self.races <= MOST_RACES && self.case.preview.stacks.iter().all(is_as_judged)
    }

    /// Says what its sweeps have deleted, or returns `None` if that is no whole stack and no data.
    fn lost(&self) -> Option<String> {
        let lost = Vec::from_iter(self.deleted.iter().map(Deleted::in_words));
        (!lost.is_empty()).then(|| format!("Ebb has deleted {}.", lost.join("; ")))
    }

    /// Adds to a plan the leftovers that a real run would delete, and the warnings that name the orphans.
    pub(super) fn plan_leftovers(&mut self) {
        self.warnings.extend(self.swept.not_deleted.iter().cloned());
        for list in self.case.preview.leftovers.iter().filter(|list| !list.is_ambiguous) {
            let deletable = list.remains.iter().filter(|one| one.standing == Standing::Deletable && one.holds_data);
            self.deleted.push(Deleted { stack: list.stack.clone(), data: deletable.map(remainder_in_words).collect() });
        }
    }

    pub(super) fn into_row(self, verdict: Verdict) -> Row {
        let judged = self.judged.as_ref().unwrap_or(&self.case.preview);
        Row {
            stacks: judged.stacks.iter().map(|stack| stack.stack.clone()).collect(),
            answer: self.case.known().map(|answer| (answer.pull.clone(), answer.asked_at)),
            grace_until: self.case.grace_until(),
            reports: if verdict.outcome == Outcome::Failed { self.swept.reports } else { Vec::new() },
            verdict,
            left: self.case.preview,
            deleted: self.deleted,
            execution: self.execution,
            plan: self.plan,
            warnings: Vec::from_iter(BTreeSet::from_iter(self.warnings)),
        }
    }
}

impl Job<'_> {
    pub(super) fn next(&self, work: &Work) -> Next {
        let Case { preview, answer, .. } = &work.case;
        let judgement = match (answer, work.case.judgement()) {
            (_, Some(judgement)) => judgement,
            (Some(Err(error)), _) => return Next::End(self.without_answer(error, preview)),
            _ if self.words.is_close && self.delete.is_some_and(|delete| !delete.if_exists) => {
                return Next::End(self.words.not_found());
            }
            _ => return Next::End(self.words.gone()),
        };
        match judgement {
            Judgement::Stays(Stay::Open) if work.judged.is_some() => {
                Next::End(self.words.reopened(preview, work.lost(), !work.swept.has_failed()))
            }
            // A label or a keep that comes after the last delete changes nothing.
            _ if work.judged.is_some() && preview.stacks.is_empty() && !self.deletes_everything() => {
                Next::End(self.words.deleted(&work.swept))
            }
            Judgement::Stays(stay) if !preview.is_empty() => self.next_if_it_stays(&stay, work),
            _ if preview.stacks.is_empty() => self.next_without_stacks(work),
            _ => self.next_if_due(work),
        }
    }

    fn without_answer(&self, error: &NoAnswer, preview: &Preview) -> Verdict {
        if error.is_not_found() && preview.stacks.is_empty() {
            return self.words.without_pull_request(preview);
        }
        Verdict { is_general: error.is_general(), ..Verdict::unanswered(RunResult::Error, error.to_string()) }
    }

    fn next_if_it_stays(&self, stay: &Stay, work: &Work) -> Next {
        let preview = &work.case.preview;
        if let Stay::Locked { lock, .. } = stay {
            let patience = match (lock.is_of_ebb, &work.judged) {
                (true, Some(_)) if work.may_try_again() || preview.stacks.is_empty() => WAIT_FOR_EBB,
                (_, Some(_)) => 0,
                (is_of_ebb, None) if self.words.is_close => {
                    let asked = self.delete.map_or(0, |delete| delete.lock_wait * SECOND);
                    if is_of_ebb && self.is_real() { asked.max(WAIT_FOR_EBB) } else { asked }
                }
                (_, None) => 0,
            };
            if clock::since(work.began) < patience {
                return Next::Step(Step::Wait);
            }
        }
        let stays = self.words.stays(stay, preview, work.case.expects_night);
        let is_on_purpose = matches!(stay, Stay::Labelled | Stay::Kept { .. } | Stay::Grace { .. } | Stay::OpenElsewhere(_));
        Next::End(match (&work.judged, work.lost()) {
            (Some(judged), _) if !is_on_purpose => self.not_deleted(judged, work),
            (Some(_), Some(lost)) => self.words.stays_in_part(stays, &lost),
            _ => stays,
        })
    }

    fn next_if_due(&self, work: &Work) -> Next {
        let preview = &work.case.preview;
        if self.delete.is_none() {
            return Next::End(self.words.due());
        }
        if let Some(end) = self.outside_agreed_plan(work) {
            return Next::End(end);
        }
        let is_planned = !self.is_real() && preview.stacks.iter().all(|stack| work.swept.done.contains(&stack.stack));
        match &work.judged {
            None if self.to_sweep(Step::Stacks, work).is_empty() => Next::End(self.not_deleted(preview, work)),
            None if preview.stacks.len() > self.max_stacks.get() => {
                Next::End(self.words.too_large(preview.stacks.len(), self.max_stacks.get()))
            }
            None => Next::Step(Step::Stacks),
            Some(_) if is_planned && self.deletes_everything() => Next::End(self.words.would_delete_everything()),
            Some(_) if is_planned => Next::End(self.words.deleted(&work.swept)),
            Some(_) if self.is_real() && work.may_try_again() => Next::Step(Step::Stacks),
            Some(judged) => Next::End(self.not_deleted(judged, work)),
        }
    }

    fn next_without_stacks(&self, work: &Work) -> Next {
        let (preview, deletable) = (&work.case.preview, work.deletable());
        if !self.deletes_everything() {
            // Another teardown has deleted it while this run waited.
            return Next::End(self.words.gone());
        }
        let is_worth_a_sweep = work.leftovers_before.is_none_or(|before| deletable < before) || work.may_try_again();
        if self.is_real() && deletable > 0 && is_worth_a_sweep {
            return self.outside_agreed_plan(work).map_or(Next::Step(Step::Leftovers), Next::End);
        }
        let has_deleted = if self.is_real() { !work.deleted.is_empty() || work.has_deleted_leftovers } else { deletable > 0 };
        Next::End(self.words.with_leftovers(preview, &work.swept, has_deleted))
    }

    /// Returns the verdict for a due preview that the plan, to which a person has agreed, does not delete.
    fn outside_agreed_plan(&self, work: &Work) -> Option<Verdict> {
        match self.agreed.as_ref()?.get(&work.number()) {
            Some(planned) if planned.verdict.outcome == Outcome::Failed => Some(planned.verdict.clone()),
            // Without the ID of a dry run, the plan has had only leftovers.
            Some(planned)
                if planned.verdict.outcome == Outcome::WouldBeDeleted
                    && (planned.plan.is_some() || work.case.preview.stacks.is_empty()) =>
            {
                None
            }
            _ => Some(self.words.not_in_plan()),
        }
    }

    fn not_deleted(&self, judged: &Preview, work: &Work) -> Verdict {
        let protected = work.case.preview.own_stacks().filter(|stack| self.is_protected(stack));
        let protected = Vec::from_iter(protected.map(|stack| stack.stack.clone()));
        self.words.not_deleted(judged, &work.case.preview, &work.swept, &protected)
    }

    /// Says whether the command leaves the stack out of its sweep. `--delete-everything` switches off the protection of resources, and
    /// a teardown has only one option for that and for `terminationProtection`.
    fn is_protected(&self, stack: &PreviewStack) -> bool {
        stack.has_termination_protection && self.delete.is_some_and(|delete| !delete.remove_protection)
    }

    /// Returns the stacks that the sweep for this step gets.
    pub(super) fn to_sweep(&self, step: Step, work: &Work) -> Vec<JudgedStack> {
        let judged = |stack: &StackRef, last_push_at| JudgedStack {
            stack: stack.stack.clone(),
            region: stack.region.clone(),
            last_push_at,
        };
        let mut stacks = Vec::new();
        if step == Step::Leftovers {
            for list in work.case.preview.leftovers.iter().filter(|list| !list.is_ambiguous) {
                if list.remains.iter().any(|one| one.standing == Standing::Deletable) {
                    stacks.push(judged(&list.stack, 0));
                }
            }
        } else {
            for stack in work.case.preview.own_stacks().filter(|stack| !self.is_protected(stack)) {
                stacks.push(judged(&stack.stack, stack.last_push_at.unwrap_or(0)));
            }
        }
        stacks
    }
}
