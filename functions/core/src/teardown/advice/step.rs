//! The next step in words.

use super::Situation;
use super::ways::Cause;
use crate::request::RequestJson;
use crate::request::command::NextCommand;
use crate::{Refusal, RequestOption, RunOutput, RunResult};

/// For a stack that the command does not start, because it or another of its stacks is locked.
pub const WHEN_FREE: &str = "when the lock is free, name all these stacks in one command again";
/// For a stack that the command does not start, because its cycle stays.
pub const IN_CYCLE: &str = "remove the cause, and then name all stacks of the cycle in one command again";

/// For the stack whose `plan` stops its cycle. The plan's own inputs are for this stack alone, and would be refused.
pub fn for_unclean_plan(request: &RequestJson, plan: &RunOutput) -> String {
    let mut fields = Vec::new();
    for option in [RequestOption::DeleteData, RequestOption::RemoveProtection] {
        if !request.is_on(option) && plan.next_inputs.iter().any(|next| next.input[option] == true) {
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

/// The step, without what only puts the `commands` into words.
pub(super) fn beside_commands(situation: &Situation<'_>, output: &RunOutput, commands: &[NextCommand]) -> Option<String> {
    let step = whole_step(situation, output)?;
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

fn whole_step<'a>(situation: &Situation<'_>, output: &'a RunOutput) -> Option<&'a str> {
    let is_clean_plan = output.plan.as_ref().is_some_and(|plan| plan.guarded.is_empty() && plan.left.is_empty());
    if is_clean_plan && !situation.others.locked.is_empty() {
        return Some(WHEN_FREE);
    }
    let usual = (!output.result.succeeds()).then(|| output.result.next_step());
    output.next_step.as_deref().or(usual)
}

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
