//! How a run has ended, or would end. This is the only place that sorts results for people.

use ebb_engine::RunOutput;
use ebb_engine::plan::EffectKind;
use ebb_engine::stored::record::Counts;
use ebb_engine::sweep::excluded::is_meant_to_stay;
use ebb_engine::sweep::summary::{NoResult, Outlook, StackEnd, StackReport, SweepOutput};
use ebb_model::request::NameInSweep;
use ebb_model::{ExecutionArn, Refusal, Request, RunResult, Scope};
use serde::Serialize;
use serde_json::Value;

use crate::tone::Tone;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    Deleted,
    LeftoversDeleted,
    /// A run for leftovers has succeeded, but each of them stays.
    NoLeftoverDeleted,
    NothingToDelete,
    /// Someone has decided that the stack stays, for example with a keep or a new deployment.
    StaysOnPurpose,
    Partial,
    Refused,
    /// The stack stays for another one, or in a plan also for a lock.
    Blocked,
    NotStarted,
    Stopped,
    Failed,
    #[default]
    Unknown,
}

impl Outcome {
    /// Returns how a teardown has ended, or for a dry run how it would end.
    /// `execution` tells whether a sweep has started the teardown.
    pub fn from_teardown(output: &RunOutput, request: &Request, execution: &str) -> Outcome {
        let Some(plan) = &output.plan else {
            return match Outcome::from_result(output.result, output.refusal, is_in_sweep(execution)) {
                Outcome::LeftoversDeleted if output.has_only_ended_entries || output.counts == Some(Counts::default()) => {
                    Outcome::NothingToDelete
                }
                Outcome::LeftoversDeleted if output.counts.is_some_and(|counts| counts.deleted == 0) => {
                    Outcome::NoLeftoverDeleted
                }
                outcome => outcome,
            };
        };
        let gone: usize = output.effects.iter().filter(|group| group.kind == EffectKind::Gone).map(|group| group.count).sum();
        match (plan.guarded.is_empty(), plan.left.is_empty()) {
            (false, _) if !request.options.skip_guarded => Outcome::Refused,
            (false, _) | (_, false) => Outcome::Partial,
            _ if request.scope() == Scope::Stack => Outcome::Deleted,
            _ if output.counts.is_some_and(|counts| counts.retained + gone == plan.resources) => Outcome::NoLeftoverDeleted,
            _ => Outcome::LeftoversDeleted,
        }
    }

    /// Returns the outcome that a result and the cause of its refusal stand for.
    /// A guardrail refuses a person who names a stack. A sweep only meets it, and is meant to leave that stack.
    pub fn from_result(result: RunResult, refusal: Option<Refusal>, is_in_sweep: bool) -> Outcome {
        match (result, result.outcome()) {
            (_, "refused")
                if matches!(
                    refusal,
                    Some(Refusal::Kept | Refusal::DeployedAgain | Refusal::PreviewInUse | Refusal::ScheduleChanged)
                ) =>
            {
                Outcome::StaysOnPurpose
            }
            (_, "refused") if is_in_sweep && refusal.is_some_and(is_meant_to_stay) => Outcome::StaysOnPurpose,
            (RunResult::StackNotFound, _) if is_in_sweep => Outcome::NothingToDelete,
            (RunResult::NothingToDo, _) => Outcome::NothingToDelete,
            (RunResult::LeftoversDeleted, _) => Outcome::LeftoversDeleted,
            (_, "completed") => Outcome::Deleted,
            (_, "partial") => Outcome::Partial,
            (_, "refused") => Outcome::Refused,
            (_, "interrupted") => Outcome::Stopped,
            _ => Outcome::Failed,
        }
    }

    /// Returns how a whole sweep has ended, or for a dry run how it would end.
    pub fn from_sweep(output: &SweepOutput, request: &Value) -> Outcome {
        let counts = &output.counts;
        // Another sweep may have come first.
        let has_only_found_gone = counts.deleted > 0 && output.finer_counts.own_deletes(counts) == 0;
        let result = match output.result {
            RunResult::Deleted | RunResult::LeftoversDeleted if has_only_found_gone => RunResult::NothingToDo,
            result => result,
        };
        match result {
            _ if output.over_max_stacks.is_some() => Outcome::Refused,
            RunResult::DryRun if output.left() + counts.problems + output.unreadable > 0 => Outcome::Partial,
            RunResult::DryRun if counts.planned == 0 => Outcome::NothingToDelete,
            RunResult::DryRun if Scope::from_input(request) == Scope::Leftovers => Outcome::LeftoversDeleted,
            RunResult::NothingToDo if counts.spared > 0 => Outcome::StaysOnPurpose,
            result => Outcome::from_result(result, None, false),
        }
    }

    /// Returns how one stack of a sweep has ended, or would end. `request` is that of the sweep.
    pub fn from_stack(stack: &StackReport, request: &Value) -> Outcome {
        match (stack.result, stack.plan.outlook) {
            _ if stack.stays_with.is_some() => Outcome::StaysOnPurpose,
            _ if stack.has_only_ended_entries => Outcome::NothingToDelete,
            (_, Some(Outlook::Waits)) | (StackEnd::NoResult(NoResult::Blocked), _) => Outcome::Blocked,
            (StackEnd::NoResult(NoResult::NotStarted), _) | (_, Some(Outlook::Unchecked)) => Outcome::NotStarted,
            (StackEnd::NoResult(NoResult::ResultUnknown), _) => Outcome::Unknown,
            (StackEnd::Teardown(RunResult::DryRun), Some(Outlook::Refused)) => Outcome::Refused,
            (StackEnd::Teardown(RunResult::DryRun), _) if !stack.is_done() => Outcome::Partial,
            (StackEnd::Teardown(RunResult::DryRun), _) if Scope::from_input(request) == Scope::Leftovers => {
                if stack.plan.forecast.resources == 0 { Outcome::NoLeftoverDeleted } else { Outcome::LeftoversDeleted }
            }
            (StackEnd::Teardown(_), _) if stack.is_unchanged => Outcome::NoLeftoverDeleted,
            (StackEnd::Teardown(result), _) => Outcome::from_result(result, stack.refusal, true),
        }
    }

    /// Words that can follow the name of a stack, or stand above a list of stacks.
    pub fn words(self, is_plan: bool) -> &'static str {
        let (run_words, plan_words) = match self {
            Outcome::Deleted => ("deleted", "would be deleted"),
            Outcome::LeftoversDeleted => ("leftovers deleted", "leftovers would be deleted"),
            Outcome::NoLeftoverDeleted => ("no leftover could be deleted", "no leftover would be deleted"),
            Outcome::NothingToDelete => ("nothing to delete", "nothing to delete"),
            Outcome::StaysOnPurpose => ("stays on purpose", "stays on purpose"),
            Outcome::Partial => ("not finished", "would be deleted in part"),
            Outcome::Refused => ("refused", "would be refused"),
            Outcome::Blocked => ("blocked", "would stay"),
            Outcome::NotStarted => ("not started", "not checked"),
            Outcome::Stopped => ("stopped", "stopped"),
            Outcome::Failed => ("failed", "failed"),
            Outcome::Unknown => ("result not known", "result not known"),
        };
        if is_plan { plan_words } else { run_words }
    }

    /// Returns how serious the outcome is, which decides its colour on a screen.
    pub fn tone(self) -> Tone {
        match self {
            Outcome::Deleted | Outcome::LeftoversDeleted | Outcome::NothingToDelete => Tone::Good,
            Outcome::NoLeftoverDeleted | Outcome::StaysOnPurpose | Outcome::Stopped => Tone::Note,
            _ => Tone::Bad,
        }
    }

    /// The exit code of the run that would follow a plan with this outcome.
    pub fn exit_code(self) -> u8 {
        match self {
            Outcome::Deleted | Outcome::LeftoversDeleted | Outcome::NoLeftoverDeleted | Outcome::NothingToDelete => 0,
            Outcome::Partial => RunResult::Partial.exit_code(),
            _ => RunResult::Refused.exit_code(),
        }
    }
}

/// Says whether a sweep has started the execution with this ARN, by its name.
pub fn is_in_sweep(execution: &str) -> bool {
    ExecutionArn::parse(execution).is_some_and(|arn| NameInSweep::parse(arn.name).is_some())
}
