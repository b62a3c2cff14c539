//! The commands for a stack that a sweep has left. The sweep knows only a part of its teardown's output.

use ebb_model::{Refusal, RequestOption, RunResult};
use serde_json::json;

use super::ways::{Cause, Ways};
use super::{STILL_DUE, Situation, Swept, TO_SEE, with_retained};
use crate::command::{Command, Flag, NextCommand, Verb};

pub(super) fn commands(situation: &Situation<'_>, swept: &Swept<'_>) -> Vec<NextCommand> {
    let request = &situation.request;
    let is_by_age = request.context().is_chosen_for_age;
    match *swept {
        // The deployment that has stopped the other stack can go on to this one.
        Swept::Blocked if is_by_age => Vec::new(),
        Swept::Blocked => destroy(situation, "To tear it down after the stack that blocks it"),
        // The check of a cycle has met a deployment. A plan would advise a teardown by name.
        Swept::Ended { result: RunResult::Refused, locked: Some(_), .. } if is_by_age => {
            labelled(situation, STILL_DUE, Verb::List.alone())
        }
        Swept::Ended { result, refusal, locked, .. } if result == RunResult::LockHeld || refusal == Some(Refusal::Kept) => {
            Ways::new(situation.reader.ebb, request, Cause { result, refusal, locked, ..Cause::default() }).for_cause()
        }
        Swept::Ended { result, report, to_retain, .. } if result != RunResult::DryRun && !result.is_refusal() => {
            let mut commands = to_continue(situation, to_retain);
            if let Some(run) = report {
                commands.extend(labelled(situation, "To save its report", Verb::Report.alone().flags([Flag::Run(run)])));
            }
            commands
        }
        Swept::Ended { .. } | Swept::ResultUnknown => labelled(situation, TO_SEE, Verb::Plan.with_options(request.json())),
        // The sweep's options are not meant for it.
        Swept::NotChosen => {
            let plan = Verb::Plan.alone().option(RequestOption::OnlyLeftovers, request.get(RequestOption::OnlyLeftovers));
            labelled(situation, "To see what its teardown would do", plan)
        }
    }
}

/// A teardown that would fail every night, for example at the subnets of a saved database, also gets the command that finishes it.
fn to_continue(situation: &Situation<'_>, to_retain: Option<&[String]>) -> Vec<NextCommand> {
    let finish = match to_retain {
        None => return destroy(situation, "To continue"),
        Some([]) => labelled(situation, TO_SEE, Verb::List.alone()),
        Some(ids) => {
            let command =
                Verb::Destroy.with_options(situation.request.json()).option(RequestOption::RetainResources, &json!(ids));
            labelled(situation, "To leave in AWS for good what is left, and delete the stack", command)
        }
    };
    [destroy(situation, "To continue after you have removed the causes"), finish].concat()
}

fn destroy(situation: &Situation<'_>, effect: &str) -> Vec<NextCommand> {
    let request = &situation.request;
    labelled(situation, &with_retained(effect, request), Verb::Destroy.with_options(request.json()))
}

/// Empty if the command cannot be printed.
fn labelled(situation: &Situation<'_>, effect: &str, command: Command) -> Vec<NextCommand> {
    Vec::from_iter(situation.reader.ebb.advise(effect, command, situation.request.json()))
}
