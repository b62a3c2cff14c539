//! The next step in words.

use ebb_engine::RunOutput;
use ebb_model::{Refusal, Request, RequestOption, RunResult};

use super::Situation;
use super::ways::Cause;
use crate::command::NextCommand;

/// For a stack that the command does not start, because it or another of its stacks is locked.
pub const WHEN_FREE: &str = "when the lock is free, name all these stacks in one command again";
/// For a stack that the command does not start, because its cycle stays.
pub const IN_CYCLE: &str = "remove the cause, and then name all stacks of the cycle in one command again";

const OTHER_DEPLOYED: &str =
    "a stack that its teardown would take may have been deployed since, so check that it is still unwanted";

/// Returns the step for the stack whose `plan` stops its cycle, with the options that would help. The plan's own inputs are for
/// this stack alone, and would be refused.
pub fn for_unclean_plan(request: &Request, plan: &RunOutput) -> String {
    let mut fields = Vec::new();
    for option in [RequestOption::DeleteData, RequestOption::RemoveProtection] {
        let is_offered = plan.next_inputs.iter().any(|next| next.request().options.in_use().contains(&option));
        if is_offered && !request.options.in_use().contains(&option) {
            fields.push(option.field());
        }
    }
    if !fields.is_empty() {
        return format!(
            "remove the cause or set {}, and name all stacks of the cycle in one command again",
            fields.join(" and ")
        );
    }
    if Cause::from_output(plan).has_found_lock { WHEN_FREE.to_owned() } else { IN_CYCLE.to_owned() }
}

/// The step in place of that of the `output`, if that would mislead.
pub(super) fn corrected(situation: &Situation<'_>, output: &RunOutput) -> Option<&'static str> {
    let Situation { others, now, .. } = situation;
    if now.is_other_deployed {
        return Some(OTHER_DEPLOYED);
    }
    if others.locked.is_empty() {
        return None;
    }
    let is_clean_plan = output.plan.as_ref().is_some_and(|plan| plan.guarded.is_empty() && plan.left.is_empty());
    // These two have more to say: what AWS has not finished, and that the stack may not exist yet.
    let has_own_step = output.counts.is_some() || output.refusal == Some(Refusal::FirstDeployment);
    let mut users = output.used_by.iter().flat_map(|used_by| &used_by.stacks);
    let has_outside_user = users.any(|user| others.locked.iter().all(|other| other.stack != user.stack));
    let only_waits = Cause::from_output(output).can_end_with_locks() && !has_own_step && !has_outside_user;
    if is_clean_plan || only_waits { Some(WHEN_FREE) } else { None }
}

/// Returns the step without what only puts the `commands` into words, or `None` if nothing is left of it.
pub(super) fn without_what_commands_say(
    situation: &Situation<'_>,
    output: &RunOutput,
    commands: &[NextCommand],
) -> Option<String> {
    let step = whole_step(output)?;
    if commands.is_empty() {
        return Some(step.to_owned());
    }
    if only_repeats_commands(output) {
        return None;
    }
    if !situation.reader.is_below_refusal {
        return Some(step.to_owned());
    }
    // No command deploys a stack that cannot be torn down, so only then do the users need a step.
    let users = output.used_by.as_deref().filter(|used_by| !used_by.used.is_empty());
    if users.is_some_and(|used_by| !used_by.stacks.iter().any(|user| user.is_held)) {
        return None;
    }
    match output.rest_of_step.as_deref() {
        Some("") => None,
        rest => Some(rest.unwrap_or(step).to_owned()),
    }
}

/// Returns the output's step, or else the usual one for a failed result. A success without a step has none.
fn whole_step(output: &RunOutput) -> Option<&str> {
    let usual = (!output.result.succeeds()).then(|| output.result.next_step());
    output.next_step.as_deref().or(usual)
}

/// Says whether the step for this output says nothing that its commands do not.
fn only_repeats_commands(output: &RunOutput) -> bool {
    match (output.result, output.refusal) {
        // With counts, the step can also warn of deletes that AWS has not finished.
        (RunResult::Interrupted, _) => output.counts.is_none(),
        (RunResult::LockHeld, refusal) => refusal != Some(Refusal::FirstDeployment),
        (_, refusal) => {
            matches!(refusal, Some(Refusal::Kept | Refusal::BeyondPlan | Refusal::DeployedAgain | Refusal::PlanNotValid))
        }
    }
}
