//! The advice for a stack whose command has named other stacks, too.
//!
//! For example, `ebb destroy Api Data` finds both locked. A later `ebb destroy Data` would not wait for `Api`, whose deployment may
//! be adding a table with a key of `Data`. So no screen advises a teardown of `Data` alone.

use ebb_engine::RunOutput;
use ebb_engine::stack_order::other_stacks::OtherStacks;
use ebb_model::cause::refusal::User;
use ebb_model::{Request, RunResult, StackRef, is_stack_name, text};

use super::hint::{Hint, Purpose};
use super::ways::{Cause, Ways, needs_new_plan};
use super::{End, Situation, outlasting_lock, with_lock_wait};
use crate::command::{Ebb, Verb};

const CAVEAT: &str =
    "this run is for one of several stacks, so name all of them in one command, which heeds their order and their locks";
/// How many stacks a warning names.
const MAX_NAMES: usize = 5;

/// Returns the warning to tear the stack down together with the locked ones, or `None` if their locks do not matter or their
/// names are not known. It is for a mail, whose reader has not seen the command.
pub(crate) fn warning_of_other_locks(others: &OtherStacks, output: &RunOutput) -> Option<String> {
    let names = Vec::from_iter(others.locked.iter().map(|other| other.stack.clone()).filter(|name| is_stack_name(name)));
    if names.is_empty() || !others.has_met_lock(output) {
        return None;
    }
    Some(format!(
        "The command has met a lock, for which a teardown of this stack alone would not wait. Tear it down in one command with {}.",
        text::first(&names, MAX_NAMES, ", ")
    ))
}

/// Returns the reminder to name all stacks in one command, if the run is for one of several whose names are not known.
pub(super) fn caveat_for_one_of_several(others: &OtherStacks) -> Option<&'static str> {
    let lacks_names = others.is_one_of_several_plans || others.is_any_locked && others.locked.is_empty();
    lacks_names.then_some(CAVEAT)
}

impl Ways<'_> {
    /// Returns the only hints for a stack that is not alone: one teardown with the `locked` stacks, and the remedy for its cause.
    /// There are none if it stays for the lock of another stack.
    pub(super) fn among_other_stacks(&self, locked: &[StackRef]) -> Vec<Hint> {
        if self.stays_for_other_lock() {
            return Vec::new();
        }
        self.wait_for_all(locked).into_iter().chain(self.allow()).chain(self.remedy()).collect()
    }

    /// Returns only the hint that deals with the cause, for a stack whose teardown is in the command for all stacks.
    pub(super) fn without_teardown(&self) -> Vec<Hint> {
        if self.stays_for_other_lock() { Vec::new() } else { self.allow().into_iter().chain(self.remedy()).collect() }
    }

    /// Returns the teardown of this stack and the `locked` ones that waits for their locks, or `None` if waiting cannot help.
    fn wait_for_all(&self, locked: &[StackRef]) -> Option<Hint> {
        if locked.is_empty() || !self.cause.can_end_with_locks() {
            return None;
        }

        // The history has the command for days, and someone may tear one of the stacks down meanwhile.
        let options = Request { if_exists: true, ..outlasting_lock(&self.request) };
        self.destroy_all(Purpose::WaitForAllLocks, &self.with_others(locked), &options)
    }

    /// This stack and the `others`, by name.
    fn with_others(&self, others: &[StackRef]) -> Vec<User> {
        let mut users = Vec::new();
        for StackRef { stack, region } in others.iter().cloned() {
            users.push(User { stack, region, ..User::default() });
        }
        let mut stacks = self.and_own(&users);
        stacks.sort_by(|one, other| one.stack.cmp(&other.stack));
        stacks
    }
}

/// Returns the hint to plan this stack with the others of its command, or `None` if that has met no lock. The plan of this stack
/// alone would not see the locks of the others, and would end with its teardown alone.
pub(super) fn plan_of_all(situation: &Situation<'_>, purpose: Purpose) -> Option<Hint> {
    let request = situation.now.request_with_other_locks.as_ref().unwrap_or(&situation.request);
    let others = OtherStacks::named_in(request).locked;
    if others.is_empty() {
        return None;
    }
    let region = match situation.end {
        End::Output(output) => output.region.as_deref(),
        _ => situation.request.region.as_deref(),
    };
    let ways = Ways::new(situation.reader.ebb, request, Cause { region, ..Cause::default() });
    let options = Request { if_exists: true, ..request.with_lock_wait(0) };
    ways.for_all(Verb::Plan, purpose, &ways.with_others(&others), &options)
}

/// The commands after `failure`, if its own `request` or that of a later run has met the lock of another stack.
pub(super) fn after_later_lock(ebb: &Ebb, request: &Request, failure: &RunOutput) -> Vec<Hint> {
    // If the failure was no refusal, only the lock has stopped the later run.
    let result = if failure.result.is_refusal() { failure.result } else { RunResult::LockHeld };
    // The holder that the failure names may have ended since.
    let refusal = failure.refusal.filter(|refusal| needs_new_plan(*refusal));
    let ways = Ways::new(ebb, request, Cause { result, refusal, region: failure.region.as_deref(), ..Cause::default() });
    ways.among_other_stacks(&OtherStacks::named_in(request).locked)
}

/// Returns the teardown of this stack and the `others` after their plans. It waits if one of them is locked.
pub(super) fn after_plans(situation: &Situation<'_>, others: &[&str]) -> Vec<Hint> {
    let request = if situation.now.lock.is_some() { with_lock_wait(&situation.request) } else { situation.request.clone() };
    together(Purpose::DestroyAll, &request, others)
}

/// Returns the teardown of this stack and the `others` after a lock has stopped their command. It waits for the lock, and has `ifExists`.
pub(super) fn after_lock(situation: &Situation<'_>, others: &[&str]) -> Vec<Hint> {
    // The lock may be that of a first deployment, which can end without a state.
    let request = Request { if_exists: true, ..outlasting_lock(&situation.request) };
    together(Purpose::DestroyAllWhenFree, &request, others)
}

fn together(purpose: Purpose, request: &Request, others: &[&str]) -> Vec<Hint> {
    let destroy = Verb::Destroy.with_options(request).names(others.iter().copied());
    vec![Hint::for_stack(purpose, destroy, request).repeating(request)]
}

#[cfg(test)]
mod tests {
    use ebb_engine::stack_order::other_stacks::OtherStacks;
    use ebb_model::Refusal;

    use super::*;
    use crate::advice::other_stacks::warning_of_other_locks;

    fn locked(stacks: &[&str]) -> OtherStacks {
        let others = Vec::from_iter(stacks.iter().map(|stack| StackRef { stack: (*stack).into(), region: "us-east-1".into() }));
        OtherStacks::named_in(&Request::default().with_other_locks(&others))
    }

    #[test]
    fn the_warning_has_only_valid_names() {
        let others = locked(&["Api", "see https://example"]);
        assert!(
            warning_of_other_locks(&others, &RunOutput::new(RunResult::Refused, ""))
                .unwrap()
                .ends_with("in one command with Api.")
        );
        assert_eq!(warning_of_other_locks(&others, &RunOutput::new(RunResult::Deleted, "")), None);
        assert_eq!(warning_of_other_locks(&locked(&[]), &RunOutput::new(RunResult::LockHeld, "")), None);
    }

    #[test]
    fn the_locks_matter_only_while_the_stack_may_have_a_key() {
        let others = locked(&["Api"]);
        for result in [RunResult::DryRun, RunResult::LockHeld, RunResult::Refused, RunResult::Interrupted, RunResult::Error] {
            assert!(others.has_met_lock(&RunOutput::new(result, "")), "{result}");
        }
        for result in [RunResult::Deleted, RunResult::NothingToDo, RunResult::StackNotFound, RunResult::Partial] {
            assert!(!others.has_met_lock(&RunOutput::new(result, "")), "{result}");
        }
        assert!(!others.has_met_lock(&RunOutput { refusal: Some(Refusal::Guarded), ..RunOutput::new(RunResult::Refused, "") }));
    }
}
