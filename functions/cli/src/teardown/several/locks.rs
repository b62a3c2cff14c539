//! The command waits for the locks of all named stacks before it puts them in order. Without `--lock-wait`, that wait runs out at once.
//!
//! For example, a deployment of `Api` is adding a table with the key of `Data`. No state shows that yet, so a teardown of `Data`
//! would delete the key. The command learns of a lock from a dry run, because its caller may have no right to read the bucket.
//!
//! A deployment can also create another of the named stacks, so the command finds out only afterwards which of them exist.

use std::collections::BTreeSet;

use ebb_catalog::parts::is_store;
use ebb_engine::RunOutput;
use ebb_engine::stack_order::group::GroupRow;
use ebb_model::cause::refusal::Locked;
use ebb_model::request::RequestJson;
use ebb_model::request::saving::plan_that_only_saves;
use ebb_model::{Millis, Refusal, RequestOption, RunResult, StackRef, WarningKind};
use ebb_render::advice::step::WHEN_FREE;
use serde_json::json;

use super::{Planned, RequestedStack, result_of};
use crate::clock;
use crate::ended::Ended;
use crate::error::Result;
use crate::teardown::route::Plan;
use crate::teardown::steps::{Mode, Ready, Steps};

pub(super) const IN_PLAN: &str = "while one of these stacks is locked, ebb destroy also refuses those that have a key or data";

/// When the wait ends. `None` if the command does not wait.
pub(super) fn deadline(steps: &Steps<'_>, request: &RequestJson) -> Option<Millis> {
    let seconds = request.lock_wait();
    if seconds == 0 || steps.mode == Mode::OnlyPlan {
        return None;
    }
    Some(clock::now().saturating_add(seconds.saturating_mul(1000)))
}

/// A dry run that has failed does not show that an earlier lock is gone.
pub(super) fn is_locked(dry_run: &RunOutput, was_locked: bool) -> bool {
    let has_failed = !dry_run.result.succeeds_in(true);
    dry_run.result == RunResult::LockHeld || dry_run.warning_kinds.contains_key(&WarningKind::Locked) || was_locked && has_failed
}

/// Repeats the dry run of a locked stack until it finds no lock, or until the `deadline`.
pub(super) async fn wait(steps: &Steps<'_>, locked: &Planned, deadline: Millis) -> Result<()> {
    let waiting = format!("Waiting for the lock of {}, at most until {}", locked.asked.stack(), clock::when(deadline));
    steps.screen.text("", format!("{waiting}. No teardown starts meanwhile."));
    let _busy = steps.screen.busy(waiting);
    let began = clock::now();
    loop {
        let waited = clock::since(began);
        // Each dry run by event sends a mail.
        let pause = if steps.route.is_by_event() { waited.max(60_000) } else { (waited / 4).clamp(1_000, 120_000) };
        let left = deadline.saturating_sub(clock::now());
        clock::sleep(pause.min(left)).await;
        if left <= pause || !is_locked(&steps.plan(&locked.asked).await?.ended.read::<RunOutput>(), true) {
            return Ok(());
        }
    }
}

/// The end of a stack that may not start, because the stacks in `locked` are still locked. `plan` is its first dry run.
pub(super) fn refusal(stack: &str, plan: &Plan, locked: &[&str]) -> Option<Ended> {
    let other = *locked.first()?;
    if result_of(&plan.ended).is_gone() {
        return None;
    }
    let RunOutput { result, region, account, mut warning_kinds, plan: summary, locked: of_nested, .. } = plan.ended.read();
    if ![RunResult::DryRun, RunResult::ActiveImports].contains(&result) {
        return Some(plan.ended.clone());
    }
    let is_listed = summary.is_some_and(|summary| summary.resources <= plan.resources.len());
    let may_have_store = !is_listed || plan.resources.iter().any(|resource| is_store(&resource.resource_type));
    let (holder, why) = match warning_kinds.remove(&WarningKind::Locked) {
        Some(warning) => (of_nested.as_ref().map_or(stack, |lock| lock.stack.as_str()), warning),
        None if may_have_store => (other, format!("{other} is locked, and its deployment may need a key or data of this stack")),
        None => return None,
    };
    let output = RunOutput {
        region,
        account,
        locked: Some(Box::new(Locked { stack: holder.to_owned(), ..Locked::default() })),
        next_step: Some(WHEN_FREE.to_owned()),
        ..RunOutput::new(RunResult::LockHeld, why)
    };
    Some(Ended::new(json!(output), plan.ended.execution()))
}

/// Judges a later `plan` as [`refusal`] has judged the first one: the deployment may since have created the stack, or given it a key.
pub(super) fn judge_again(stack: &str, plan: Plan, locked: &[&str]) -> Plan {
    match refusal(stack, &plan, locked) {
        Some(ended) if plan.ended.is(RunResult::DryRun) => Plan { ended, resources: Vec::new(), effects: Vec::new() },
        _ => plan,
    }
}

/// For each stack, whether it has one of the `refusals`, or has to wait for a stack that has one.
pub(super) fn staying(refusals: &[Option<Ended>], rows: &[GroupRow]) -> Vec<bool> {
    let mut staying = Vec::from_iter(refusals.iter().map(Option::is_some));
    while let Some(row) = rows.iter().find(|row| !staying[row.n] && row.after.iter().chain(&row.goes_with).any(|n| staying[*n])) {
        staying[row.n] = true;
    }
    staying
}

/// The stacks that have to be deleted before or with the stack `n`, directly or through others.
pub(super) fn all_consumers(n: usize, rows: &[GroupRow]) -> BTreeSet<usize> {
    let mut found = BTreeSet::new();
    let mut open = vec![n];
    while let Some(next) = open.pop() {
        let Some(row) = rows.get(next) else { continue };
        for other in row.after.iter().chain(&row.goes_with) {
            if found.insert(*other) {
                open.push(*other);
            }
        }
    }
    found
}

/// The `request` of a stack that may stay. It names the others of these `stacks`, so that no printed command repeats it without them.
pub(super) fn naming_others(request: &RequestJson, stacks: &[StackRef]) -> RequestJson {
    let others = Vec::from_iter(stacks.iter().filter(|other| other.stack != request.stack()).cloned());
    request.with_other_locks(&others)
}

/// With `--yes`, the teardown of a stack that is still locked starts and is refused, so that Ebb's administrator hears of it. Its
/// plan lets it delete nothing: its own lock can be released just then, while another of the stacks is still locked.
///
/// A refused plan of the stack `alone` is in the history already, so it leaves the matter to [`Steps::record_refusal`]. But the
/// history shows no plan of a stack whose first deployment holds the lock, because that has no state.
pub(super) fn to_refuse(steps: &Steps<'_>, request: &RequestJson, first: &RunOutput, alone: Option<&Planned>) -> Option<Ready> {
    if matches!(steps.mode, Mode::Ask | Mode::OnlyPlan) {
        return None;
    }
    let mut request = request.clone();
    if first.refusal == Some(Refusal::FirstDeployment) {
        // Otherwise the installation may record a missing stack, and not its lock.
        request = request.with(RequestOption::IfExists, true);
    } else if !steps.is_blind() {
        request = alone?.plan.bind(&request).ok()?;
    }
    request = request.with_plan(Some(&plan_that_only_saves()));
    if deadline(steps, &request).is_some() {
        // The command has waited already.
        request = request.with(RequestOption::LockWait, 0);
    }
    Some(Ready { request, is_silent: true })
}

/// The end of a stack for which [`to_refuse`] has started a teardown. Any result but `LockHeld` can hide the lock, which is what has
/// stopped the command. A teardown checks the imports before the lock, but
/// after a wait or a plan the importers may be among the command's stacks.
pub(super) fn end_of_refused(steps: &Steps<'_>, stack: &RequestedStack<'_>, ended: Ended) -> Ended {
    let has_waited = deadline(steps, stack.request).is_some();
    let Some(mut refusal) = stack.lock_refusal.clone() else { return ended };
    let is_as_alone = if steps.is_blind() && !has_waited {
        ended.is(RunResult::LockHeld) || ended.is(RunResult::ActiveImports)
    } else {
        // Only a dry run tells a first deployment from any other holder.
        ended.is(RunResult::LockHeld) && refusal.read::<RunOutput>().refusal != Some(Refusal::FirstDeployment)
    };
    if is_as_alone {
        return ended;
    }
    steps.add_recorded(stack.request, &ended, &mut refusal);
    refusal
}

/// Says why the plan offers no teardown, if its `request` names other stacks that a lock has stopped.
pub(in crate::teardown) fn warn_of_locks(plan: &mut Ended, request: &RequestJson) {
    if !request.context().other_locks.is_empty() {
        plan.add_warning(IN_PLAN);
    }
}

/// For the stacks that start all the same.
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

    use super::*;

    /// The dry run of a stack with one resource, and the types that the command could list.
    fn plan(types: &[&str]) -> Plan {
        let resource = |name: &&str| ResourceProgress { resource_type: (*name).to_owned(), ..ResourceProgress::default() };
        let ended = Ended { json: json!({"result": "DryRun", "plan": {"resources": 1}}) };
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
        let imported = Plan { ended: Ended { json: json!({"result": "ActiveImports"}) }, ..plan(&[]) };
        assert!(judge_again("Docs", imported, &["Api"]).ended.is(RunResult::ActiveImports));
    }

    #[test]
    fn a_stack_stays_with_its_consumers_and_with_its_cycle() {
        let row = |n: usize, after: &[usize], goes_with: &[usize]| -> GroupRow {
            let row = json!({"n": n, "stack": "S", "region": "r", "after": after, "goesWith": goes_with, "written": {},
                "status": "waiting"});
            serde_json::from_value(row).unwrap()
        };
        let rows = [row(0, &[], &[1]), row(1, &[], &[0]), row(2, &[0], &[]), row(3, &[], &[])];
        let refusals = [None, refusal("Data", &plan(&[]), &["Api"]), None, None];
        assert_eq!(staying(&refusals, &rows), [true, true, true, false]);
        assert_eq!(all_consumers(2, &rows), [0, 1].into());
        assert!(all_consumers(3, &rows).is_empty());
    }

    #[test]
    fn a_request_names_only_the_other_locked_stacks() {
        let locked = ["Api", "Data"].map(|stack| StackRef { stack: stack.into(), region: "us-east-1".into() });
        let request = RequestJson::default().with_stack("Data");
        assert_eq!(naming_others(&request, &locked).context().other_locks, &locked[..1]);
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
