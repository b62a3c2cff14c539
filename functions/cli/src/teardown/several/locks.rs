//! The command waits for the locks of all named stacks before it puts them in order. Without `--lock-wait`, that wait runs out at once.
//!
//! [`ebb_engine::stack_order::locks`] says what stays then. The command learns of a lock from a dry run, because its caller may have no
//! right to read the bucket.
//!
//! A deployment can also create another of the named stacks, so the command finds out only afterwards which of them exist.

use std::time::Duration;

use ebb_engine::RunOutput;
use ebb_engine::stack_order::locks::{AmongLocked, is_locked, judge};
use ebb_model::cause::refusal::Locked;
use ebb_model::cause::warning::Warning;
use ebb_model::request::saving::plan_that_only_saves;
use ebb_model::{Instant, Refusal, Request, RunResult, StackRef, WarningKind};
use ebb_render::advice::step::WHEN_FREE;

use super::{Planned, RequestedStack};
use crate::clock;
use crate::ended::Ended;
use crate::error::Result;
use crate::teardown::route::Plan;
use crate::teardown::steps::{Mode, Ready, Steps};

pub(super) const IN_PLAN: &str = "while one of these stacks is locked, ebb destroy also refuses those that have a key or data";

/// When the wait ends. `None` if the command does not wait.
pub(super) fn deadline(steps: &Steps<'_>, request: &Request) -> Option<Instant> {
    let seconds = request.options.lock_wait;
    if seconds == 0 || steps.mode == Mode::OnlyPlan {
        return None;
    }
    Some(clock::now() + Duration::from_secs(seconds))
}

/// Repeats the dry run of a locked stack until it finds no lock, or until the `deadline`.
pub(super) async fn wait(steps: &Steps<'_>, locked: &Planned, deadline: Instant) -> Result<()> {
    let waiting = format!("Waiting for the lock of {}, at most until {}", locked.asked.stack.as_str(), clock::when(deadline));
    steps.screen.text("", format!("{waiting}. No teardown starts meanwhile."));
    let _busy = steps.screen.busy(waiting);
    let began = clock::now();
    loop {
        let waited = clock::since(began);
        // Each dry run by event sends a mail.
        let pause = if steps.route.is_by_event() {
            waited.max(Duration::from_mins(1))
        } else {
            (waited / 4).clamp(Duration::from_secs(1), Duration::from_mins(2))
        };
        let left = deadline - clock::now();
        clock::sleep(pause.min(left)).await;
        if left <= pause || !is_locked(&steps.plan(&locked.asked).await?.ended.output, true) {
            return Ok(());
        }
    }
}

/// Returns the end of a stack that may not start, because the stacks in `locked` are still locked, or `None` if it may start.
/// `plan` is its first dry run.
pub(super) fn refusal(stack: &str, plan: &Plan, locked: &[&str]) -> Option<Ended> {
    let types = Vec::from_iter(plan.resources.iter().map(|resource| resource.resource_type.as_str()));
    let (holder, why) = match judge(stack, &plan.ended.output, &types, locked) {
        AmongLocked::Starts => return None,
        AmongLocked::EndsAsPlanned => return Some(plan.ended.clone()),
        AmongLocked::Stays { holder, why } => (holder, why),
    };
    let RunOutput { region, account, .. } = plan.ended.output.clone();
    let output = RunOutput {
        region,
        account,
        locked: Some(Box::new(Locked { stack: holder, ..Locked::default() })),
        next_step: Some(WHEN_FREE.to_owned()),
        ..RunOutput::new(RunResult::LockHeld, why)
    };
    Some(Ended::new(output, plan.ended.execution.as_str()))
}

/// Judges a later `plan` as [`refusal`] has judged the first one: the deployment may since have created the stack, or given it a key.
pub(super) fn judge_again(stack: &str, plan: Plan, locked: &[&str]) -> Plan {
    match refusal(stack, &plan, locked) {
        Some(ended) if plan.ended.is(RunResult::DryRun) => Plan { ended, resources: Vec::new(), effects: Vec::new() },
        _ => plan,
    }
}

/// The `request` of a stack that may stay. It names the others of these `stacks`, so that no printed command repeats it without them.
pub(super) fn naming_others(request: &Request, stacks: &[StackRef]) -> Request {
    let others = Vec::from_iter(stacks.iter().filter(|other| other.stack != request.stack.as_str()).cloned());
    request.with_other_locks(&others)
}

/// Returns the teardown that only records the refusal of a locked stack, or `None` if none is to start. With `--yes`, the
/// teardown of a stack that is still locked starts and is refused, so that Ebb's administrator hears of it. Its plan lets it
/// delete nothing: its own lock can be released just then, while another of the stacks is still locked.
///
/// A refused plan of the stack `alone` is in the history already, so it leaves the matter to [`Steps::record_refusal`]. But the
/// history shows no plan of a stack whose first deployment holds the lock, because that has no state.
pub(super) fn to_refuse(steps: &Steps<'_>, request: &Request, first: &RunOutput, alone: Option<&Planned>) -> Option<Ready> {
    if matches!(steps.mode, Mode::Ask | Mode::OnlyPlan) {
        return None;
    }
    let mut request = request.clone();
    if first.refusal == Some(Refusal::FirstDeployment) {
        // Otherwise the installation may record a missing stack, and not its lock.
        request.if_exists = true;
    } else if !steps.is_blind() {
        request = alone?.plan.bind(&request).ok()?;
    }
    request.plan = Some(plan_that_only_saves());
    if deadline(steps, &request).is_some() {
        // The command has waited already.
        request.options.lock_wait = 0;
    }
    Some(Ready { request, is_silent: true })
}

/// Returns the teardown's own end if that names the lock well, or else the command's refusal. The end of a stack for which
/// [`to_refuse`] has started a teardown. Any result but `LockHeld` can hide the lock, which is what has stopped the command. A
/// teardown checks the imports before the lock, but after a wait or a plan the importers may be among the command's stacks.
pub(super) fn end_of_refused(steps: &Steps<'_>, stack: &RequestedStack<'_>, ended: Ended) -> Ended {
    let has_waited = deadline(steps, stack.request).is_some();
    let Some(mut refusal) = stack.lock_refusal.clone() else { return ended };
    let is_as_alone = if steps.is_blind() && !has_waited {
        ended.is(RunResult::LockHeld) || ended.is(RunResult::ActiveImports)
    } else {
        // Only a dry run tells a first deployment from any other holder.
        ended.is(RunResult::LockHeld) && refusal.output.refusal != Some(Refusal::FirstDeployment)
    };
    if is_as_alone {
        return ended;
    }
    steps.add_recorded(stack.request, &ended, &mut refusal);
    refusal
}

/// Says why the plan offers no teardown, if its `request` names other stacks that a lock has stopped.
pub(in crate::teardown) fn warn_of_locks(plan: &mut Ended, request: &Request) {
    if !request.context.other_locks.is_empty() {
        plan.output.warnings.push(Warning::new(WarningKind::General, IN_PLAN));
    }
}

/// Returns the warning about the `locked` stacks for those that start all the same, or `None` if none is locked.
pub(super) fn warning(locked: &[&str]) -> Option<String> {
    let held = match locked {
        [] => return None,
        [one] => format!("the lock of {one} is held"),
        [first @ .., last] => format!("the locks of {} and {last} are held", first.join(", ")),
    };
    Some(format!("{held}, so Ebb does not know what a running deployment needs of the other stacks"))
}

#[cfg(test)]
mod tests {
    use ebb_api::progress::ResourceProgress;
    use serde_json::json;

    use super::*;

    /// The dry run of a stack with one resource, and the types that the command could list.
    fn plan(types: &[&str]) -> Plan {
        let resource = |name: &&str| ResourceProgress { resource_type: (*name).to_owned(), ..ResourceProgress::default() };
        let ended = Ended::from_json(json!({"result": "DryRun", "plan": {"resources": 1}}), "");
        Plan { ended, resources: types.iter().map(resource).collect(), effects: Vec::new() }
    }

    #[test]
    fn beside_a_locked_stack_only_one_that_surely_has_no_store_starts() {
        for plan in [plan(&["AWS::KMS::Key"]), plan(&["AWS::DynamoDB::Table"]), plan(&[])] {
            assert!(refusal("Data", &plan, &["Api"]).unwrap().is(RunResult::LockHeld));
            assert!(refusal("Data", &plan, &[]).is_none());
        }
        assert!(refusal("Docs", &plan(&["AWS::IAM::Role"]), &["Api"]).is_none());
    }

    #[test]
    fn a_later_plan_with_a_key_is_refused_only_beside_a_lock() {
        assert!(judge_again("Data", plan(&["AWS::KMS::Key"]), &["Api"]).ended.is(RunResult::LockHeld));
        assert!(judge_again("Data", plan(&["AWS::KMS::Key"]), &[]).ended.is(RunResult::DryRun));
        assert!(judge_again("Docs", plan(&["AWS::IAM::Role"]), &["Api"]).ended.is(RunResult::DryRun));
        let imported = Plan { ended: Ended::from_json(json!({"result": "ActiveImports"}), ""), ..plan(&[]) };
        assert!(judge_again("Docs", imported, &["Api"]).ended.is(RunResult::ActiveImports));
    }

    #[test]
    fn a_request_names_only_the_other_locked_stacks() {
        let locked = ["Api", "Data"].map(|stack| StackRef { stack: stack.into(), region: "us-east-1".into() });
        let request = Request::new("Data");
        assert_eq!(naming_others(&request, &locked).context.other_locks, &locked[..1]);
        assert_eq!(naming_others(&request, &locked[1..]), request);
    }

    #[test]
    fn the_warning_names_each_locked_stack() {
        assert_eq!(warning(&[]), None);
        assert!(warning(&["A"]).unwrap().starts_with("the lock of A is held, so"));
        assert!(warning(&["A", "B", "C"]).unwrap().starts_with("the locks of A, B and C are held, so"));
    }

    #[test]
    fn a_failed_dry_run_does_not_end_the_wait() {
        assert!(is_locked(&RunOutput::new(RunResult::Error, ""), true));
        assert!(!is_locked(&RunOutput::new(RunResult::DryRun, ""), true));
    }
}
