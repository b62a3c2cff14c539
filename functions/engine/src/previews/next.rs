//! Decides what a run does next with one preview, after each look at it.
//!
//! For example, with `--delete-everything` a due preview first gets a sweep of its stacks. If they are gone then, it gets sweeps of
//! its leftovers, for as long as these delete something and leave more. The first one also looks at those that stayed last time.

use std::time::Duration;

use ebb_model::{Instant, StackRef};

use super::closed::JudgedStack;
use super::progress::{Progress, Step};
use super::{Judgement, ListOfLeftovers, Lock, Preview, PreviewStack, Stay};

/// How long a run waits for another teardown of its preview.
const WAIT_FOR_EBB: Duration = Duration::from_hours(1);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mode {
    #[default]
    List,
    Plan,
    Delete,
}

/// Holds the options of the command that apply to all its previews.
#[derive(Clone, Copy, Debug, Default)]
pub struct Orders {
    pub mode: Mode,
    /// Whether the run is for one pull request. A night does not wait for a lock, because the next night comes by itself.
    pub is_close: bool,
    pub if_exists: bool,
    pub deletes_everything: bool,
    pub removes_protection: bool,
    /// Whether someone has stopped a sweep of this run. It then starts no other.
    pub is_stopped: bool,
    pub lock_wait: Duration,
    /// The parameter `MaxStacks`.
    pub max_stacks: usize,
}

/// Says what follows from GitHub's answer about a preview.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Asked {
    Judged(Judgement),
    /// GitHub knows no pull request with that number.
    NotFound,
    Unanswered,
    /// Nothing was left of the preview, so no one has asked.
    Needless,
}

/// Says what the plan to which a person has agreed does with a preview.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Agreed {
    DeletesStacks,
    DeletesOnlyLeftovers,
    Fails,
    DeletesNothing,
}

/// Holds all that decides about the next step of one preview.
#[derive(Clone, Copy)]
pub struct Situation<'a> {
    pub orders: &'a Orders,
    /// What is left of the preview now.
    pub preview: &'a Preview,
    pub progress: &'a Progress,
    /// `None` if the run has asked no person.
    pub agreed: Option<Agreed>,
    pub now: Instant,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    Sweep(Step),
    /// Wait for a lock, and look again.
    Wait,
    End(End),
}

/// Says how the run has ended for a preview.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End {
    Unanswered,
    /// It has only leftovers, and its number is no pull request of this repository.
    WithoutPullRequest,
    /// The run is for one pull request, which has no stack.
    NotFound,
    Gone,
    /// It is due, and the run only lists.
    Due,
    FailedInPlan,
    NotInPlan,
    TooLarge,
    Stays(Stay),
    /// Someone has reopened its pull request after its first sweep had started.
    Reopened,
    /// Someone has stopped the run before it was through with the preview.
    Stopped,
    /// Its stacks are deleted, or would be.
    Deleted,
    WouldDeleteEverything,
    /// `--delete-everything` has done what it can. `has_deleted` says whether the run has deleted anything, or would.
    WithLeftovers {
        has_deleted: bool,
    },
    /// A stack stays that should not. No sweep got the `protected` ones.
    NotDeleted {
        protected: Vec<StackRef>,
    },
}

impl Situation<'_> {
    pub fn next(self, asked: Asked) -> Next {
        match self.next_unless_stopped(asked) {
            Next::Sweep(_) | Next::Wait if self.orders.is_stopped => Next::End(End::Stopped),
            _ if self.progress.last_sweep.is_stopped => Next::End(End::Stopped),
            next => next,
        }
    }

    fn next_unless_stopped(self, asked: Asked) -> Next {
        let Situation { orders, preview, progress, .. } = self;
        let judgement = match asked {
            Asked::Judged(judgement) => judgement,
            Asked::NotFound if preview.stacks.is_empty() => return Next::End(End::WithoutPullRequest),
            Asked::NotFound | Asked::Unanswered => return Next::End(End::Unanswered),
            Asked::Needless if orders.is_close && !orders.if_exists => return Next::End(End::NotFound),
            Asked::Needless => return Next::End(End::Gone),
        };
        let was_swept = progress.judged.is_some();
        match judgement {
            Judgement::Stays(Stay::Open) if was_swept => Next::End(End::Reopened),
            // A label or a keep that comes after the last delete changes nothing.
            _ if was_swept && preview.stacks.is_empty() && !orders.deletes_everything => Next::End(End::Deleted),
            Judgement::Stays(stay) if !preview.is_empty() => self.next_if_it_stays(stay),
            _ if preview.stacks.is_empty() => self.next_without_stacks(),
            _ => self.next_if_due(),
        }
    }

    fn next_if_it_stays(self, stay: Stay) -> Next {
        if let Stay::Locked { lock, .. } = &stay
            && self.now - self.progress.began < self.longest_wait(lock)
        {
            return Next::Wait;
        }
        let is_on_purpose = matches!(stay, Stay::Labelled | Stay::Kept { .. } | Stay::Grace { .. } | Stay::OpenElsewhere(_));
        Next::End(if self.progress.judged.is_some() && !is_on_purpose { self.not_deleted() } else { End::Stays(stay) })
    }

    /// Returns how long after its start the run still waits for this lock.
    fn longest_wait(self, lock: &Lock) -> Duration {
        let Situation { orders, preview, progress, .. } = self;
        if progress.judged.is_some() {
            let can_continue = progress.may_try_again(preview) || preview.stacks.is_empty();
            if lock.is_of_ebb && can_continue { WAIT_FOR_EBB } else { Duration::ZERO }
        } else if !orders.is_close {
            Duration::ZERO
        } else if lock.is_of_ebb && orders.mode == Mode::Delete {
            orders.lock_wait.max(WAIT_FOR_EBB)
        } else {
            orders.lock_wait
        }
    }

    fn next_if_due(self) -> Next {
        let Situation { orders, preview, progress, .. } = self;
        if orders.mode == Mode::List {
            return Next::End(End::Due);
        }
        if let Some(end) = self.outside_agreed_plan() {
            return Next::End(end);
        }
        let is_planned =
            orders.mode == Mode::Plan && preview.stacks.iter().all(|one| progress.last_sweep.done.contains(&one.stack));
        match &progress.judged {
            None if orders.to_sweep(Step::Stacks, preview).is_empty() => Next::End(self.not_deleted()),
            None if preview.stacks.len() > orders.max_stacks => Next::End(End::TooLarge),
            None => Next::Sweep(Step::Stacks),
            Some(_) if is_planned && orders.deletes_everything => Next::End(End::WouldDeleteEverything),
            Some(_) if is_planned => Next::End(End::Deleted),
            Some(_) if orders.mode == Mode::Delete && progress.may_try_again(preview) => Next::Sweep(Step::Stacks),
            Some(_) => Next::End(self.not_deleted()),
        }
    }

    fn next_without_stacks(self) -> Next {
        let Situation { orders, preview, progress, .. } = self;
        if !orders.deletes_everything {
            // Another teardown has deleted it while this run waited.
            return Next::End(End::Gone);
        }
        let deletable = preview.deletable_leftovers();
        if orders.mode != Mode::Delete {
            return Next::End(End::WithLeftovers { has_deleted: deletable > 0 });
        }
        let has_deleted = !progress.deleted.is_empty() || progress.has_deleted_leftovers;
        let is_worth_a_sweep = match progress.last_step {
            // What one stack has left can have been the last need for what another has.
            Some(Step::Leftovers) => {
                progress.last_sweep.has_deleted && preview.may_have_freed_leftovers() || progress.may_try_again(preview)
            }
            // A person agrees to a plan, and a plan has only what the lists call deletable.
            _ if self.agreed.is_some() && deletable == 0 => false,
            _ => true,
        };
        if is_worth_a_sweep && preview.own_lists().any(ListOfLeftovers::can_change) {
            return self.outside_agreed_plan().map_or(Next::Sweep(Step::Leftovers), Next::End);
        }
        Next::End(End::WithLeftovers { has_deleted })
    }

    /// Returns the end for a due preview that the plan, to which a person has agreed, does not delete.
    fn outside_agreed_plan(self) -> Option<End> {
        match self.agreed? {
            Agreed::DeletesStacks => None,
            Agreed::DeletesOnlyLeftovers if self.preview.stacks.is_empty() => None,
            Agreed::DeletesOnlyLeftovers | Agreed::DeletesNothing => Some(End::NotInPlan),
            Agreed::Fails => Some(End::FailedInPlan),
        }
    }

    fn not_deleted(self) -> End {
        let protected = self.preview.own_stacks().filter(|stack| self.orders.spares(stack));
        End::NotDeleted { protected: protected.map(|stack| stack.stack.clone()).collect() }
    }
}

impl Orders {
    /// Says whether no sweep gets the stack. The teardowns of `--delete-everything` switch off the protection of resources, and have
    /// only one option for that and for `terminationProtection`.
    fn spares(&self, stack: &PreviewStack) -> bool {
        stack.has_termination_protection && !self.removes_protection
    }

    /// Returns the stacks that the sweep for this step gets.
    pub fn to_sweep(&self, step: Step, preview: &Preview) -> Vec<JudgedStack> {
        let judged = |stack: &StackRef, last_push_at| JudgedStack {
            stack: stack.stack.clone(),
            region: stack.region.clone(),
            last_push_at,
        };
        match step {
            Step::Stacks => {
                let stacks = preview.own_stacks().filter(|stack| !self.spares(stack));
                stacks.map(|stack| judged(&stack.stack, stack.last_push_at.unwrap_or(Instant::EPOCH))).collect()
            }
            Step::Leftovers => {
                let lists = preview.own_lists().filter(|list| list.can_change());
                lists.map(|list| judged(&list.stack, Instant::EPOCH)).collect()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use ebb_model::request::MadeWithin;

    use super::*;
    use crate::leftovers::remains::{Remainder, Standing};
    use crate::previews::progress::SweepEnd;

    const NIGHT: Orders = Orders {
        mode: Mode::Delete,
        is_close: false,
        if_exists: false,
        deletes_everything: false,
        removes_protection: false,
        is_stopped: false,
        lock_wait: Duration::ZERO,
        max_stacks: 2,
    };
    const EVERYTHING: Orders = Orders { deletes_everything: true, ..NIGHT };

    fn name(stack: &str) -> StackRef {
        StackRef { stack: stack.to_owned(), region: "us-east-1".to_owned() }
    }

    fn with_stacks(names: &[&str]) -> Preview {
        let stacks = names.iter().map(|stack| PreviewStack::named(name(stack), BTreeSet::from([42])));
        Preview { number: 42, stacks: stacks.collect(), leftovers: Vec::new() }
    }

    fn with_leftovers(deletable: usize) -> Preview {
        let table = Remainder {
            id: "Api/Orders".into(),
            resource_type: "AWS::DynamoDB::Table".into(),
            physical_id: "orders".into(),
            unverified: false,
            noun: "table".into(),
            holds_data: true,
            standing: Standing::Deletable,
            why: None,
            notice_ends_at: None,
        };
        let remains = vec![table; deletable];
        let list = ListOfLeftovers { has_data: true, remains, ..ListOfLeftovers::named(name("Api")) };
        Preview { leftovers: vec![list], ..with_stacks(&[]) }
    }

    fn due() -> Asked {
        Asked::Judged(Judgement::Due(MadeWithin { from: Instant::EPOCH, until: Instant::EPOCH }))
    }

    fn next(orders: &Orders, preview: &Preview, progress: &Progress) -> Next {
        Situation { orders, preview, progress, agreed: None, now: progress.began }.next(due())
    }

    #[test]
    fn everything_means_the_stacks_and_then_the_leftovers_while_sweeps_delete_some() {
        let (mut progress, stacks) = (Progress::default(), with_stacks(&["Api"]));
        assert_eq!(next(&EVERYTHING, &stacks, &progress), Next::Sweep(Step::Stacks));
        progress.note_sweep(Step::Stacks, &stacks, SweepEnd::default());
        assert_eq!(next(&NIGHT, &with_leftovers(2), &progress), Next::End(End::Deleted));
        for (left, has_deleted) in [(with_leftovers(2), true), (with_leftovers(1), false)] {
            progress.note_left(&left);
            assert_eq!(next(&EVERYTHING, &left, &progress), Next::Sweep(Step::Leftovers));
            progress.note_sweep(Step::Leftovers, &left, SweepEnd { has_deleted, ..SweepEnd::default() });
        }
        assert_eq!(next(&EVERYTHING, &with_leftovers(1), &progress), Next::End(End::WithLeftovers { has_deleted: true }));
    }

    #[test]
    fn a_night_looks_once_at_what_can_change_and_does_not_call_that_a_delete() {
        let unchanged = Next::End(End::WithLeftovers { has_deleted: false });
        for (standing, is_looked_at) in [
            (Standing::Needed, true),
            (Standing::Unproven, true),
            (Standing::Saved, true),
            (Standing::PendingDeletion, false),
            (Standing::OnlyUsed, false),
        ] {
            let (mut progress, mut preview) = (Progress::default(), with_leftovers(1));
            preview.leftovers[0].remains[0].standing = standing;
            assert_eq!(next(&EVERYTHING, &preview, &progress) == Next::Sweep(Step::Leftovers), is_looked_at, "{standing:?}");
            progress.note_sweep(Step::Leftovers, &preview, SweepEnd::default());
            assert_eq!(next(&EVERYTHING, &preview, &progress), unchanged);
        }
    }

    #[test]
    fn after_a_stop_no_preview_gets_a_sweep() {
        let (stopped, mut progress) = (Orders { is_stopped: true, ..EVERYTHING }, Progress::default());
        for preview in [with_stacks(&["Api"]), with_leftovers(1)] {
            assert_eq!(next(&stopped, &preview, &progress), Next::End(End::Stopped));
        }
        assert_eq!(next(&stopped, &with_stacks(&[]), &progress), Next::End(End::WithLeftovers { has_deleted: false }));
        progress.note_sweep(Step::Stacks, &with_stacks(&["Api"]), SweepEnd { is_stopped: true, ..SweepEnd::default() });
        assert_eq!(next(&stopped, &with_stacks(&[]), &progress), Next::End(End::Stopped));
    }

    #[test]
    fn a_race_gets_two_more_sweeps_unless_someone_has_deployed() {
        let (mut progress, preview) = (Progress::default(), with_stacks(&["Api"]));
        let mut deployed = preview.clone();
        deployed.stacks[0].last_push_at = Some(Instant::EPOCH + Duration::from_hours(1));
        let failed = Next::End(End::NotDeleted { protected: Vec::new() });
        for expected in [Next::Sweep(Step::Stacks), Next::Sweep(Step::Stacks), failed.clone()] {
            progress.note_sweep(Step::Stacks, &preview, SweepEnd { may_be_race: true, ..SweepEnd::default() });
            assert_eq!((next(&NIGHT, &preview, &progress), next(&NIGHT, &deployed, &progress)), (expected, failed.clone()));
        }
    }

    #[test]
    fn only_remove_protection_gives_a_sweep_a_protected_stack() {
        let mut preview = with_stacks(&["Data"]);
        preview.stacks[0].has_termination_protection = true;
        let progress = Progress::default();
        assert_eq!(next(&EVERYTHING, &preview, &progress), Next::End(End::NotDeleted { protected: vec![name("Data")] }));
        assert_eq!(next(&Orders { removes_protection: true, ..NIGHT }, &preview, &progress), Next::Sweep(Step::Stacks));
        assert_eq!(next(&NIGHT, &with_stacks(&["A", "B", "C"]), &progress), Next::End(End::TooLarge));
    }

    #[test]
    fn a_run_deletes_no_more_than_the_plan_that_a_person_has_agreed_to() {
        let (stacks, leftovers) = (with_stacks(&["Api"]), with_leftovers(1));
        for (agreed, preview, expected) in [
            (Agreed::DeletesStacks, &stacks, Next::Sweep(Step::Stacks)),
            (Agreed::DeletesOnlyLeftovers, &leftovers, Next::Sweep(Step::Leftovers)),
            (Agreed::DeletesOnlyLeftovers, &stacks, Next::End(End::NotInPlan)),
            (Agreed::DeletesNothing, &leftovers, Next::End(End::NotInPlan)),
            (Agreed::Fails, &stacks, Next::End(End::FailedInPlan)),
        ] {
            let situation = Situation {
                orders: &EVERYTHING,
                preview,
                progress: &Progress::default(),
                agreed: Some(agreed),
                now: Instant::EPOCH,
            };
            assert_eq!(situation.next(due()), expected, "{agreed:?}");
        }
    }

    #[test]
    fn a_close_waits_an_hour_for_another_teardown_and_a_night_does_not_wait() {
        let (preview, progress, close) = (with_stacks(&["Api"]), Progress::default(), Orders { is_close: true, ..NIGHT });
        let waits = |orders: &Orders, is_of_ebb: bool, now: Instant| {
            let locked = Stay::Locked { stack: name("Api"), lock: Lock { holder: String::new(), expires: true, is_of_ebb } };
            let situation = Situation { orders, preview: &preview, progress: &progress, agreed: None, now };
            situation.next(Asked::Judged(Judgement::Stays(locked))) == Next::Wait
        };
        assert!(waits(&close, true, Instant::EPOCH + Duration::from_hours(1) - Duration::from_millis(1)));
        assert!(
            !waits(&close, true, Instant::EPOCH + Duration::from_hours(1))
                && !waits(&close, false, Instant::EPOCH)
                && !waits(&NIGHT, true, Instant::EPOCH)
        );
    }

    #[test]
    fn a_stack_that_the_sweep_has_deleted_counts_even_if_it_is_deployed_again() {
        let (mut progress, preview) = (Progress::default(), with_stacks(&["Api", "Data", "Web"]));
        progress.note_sweep(Step::Stacks, &preview, SweepEnd { done: BTreeSet::from([name("Api")]), ..SweepEnd::default() });
        progress.note_left(&with_stacks(&["Api", "Data"]));
        assert_eq!(Vec::from_iter(progress.deleted.into_iter().map(|one| one.stack)), [name("Api"), name("Web")]);
    }
}
