//! The hints for a stack that a sweep has left. The sweep knows only a part of its teardown's output.

use ebb_model::{Refusal, Request, RequestOption, RunResult};

use super::hint::{Hint, Purpose};
use super::ways::{Cause, Ways};
use super::{Situation, Swept};
use crate::command::{Flag, Verb};

/// Returns the hints for a stack that a sweep has left, by how it has ended. A blocked stack that was chosen for its age gets
/// none.
pub(super) fn hints(situation: &Situation<'_>, swept: &Swept<'_>) -> Vec<Hint> {
    let request = &situation.request;
    let is_by_age = request.context.is_chosen_for_age;
    match *swept {
        // The deployment that has stopped the other stack can go on to this one.
        Swept::Blocked if is_by_age => Vec::new(),
        Swept::Blocked => vec![destroy(Purpose::DestroyAfterBlocker, request)],
        // The check of a cycle has met a deployment. A plan would advise a teardown by name.
        Swept::Ended { result: RunResult::Refused, locked: Some(_), .. } if is_by_age => {
            vec![Hint::for_stack(Purpose::CheckWhetherDue, Verb::List.alone(), request)]
        }
        Swept::Ended { result, refusal, locked, .. } if result == RunResult::LockHeld || refusal == Some(Refusal::Kept) => {
            Ways::new(situation.reader.ebb, request, Cause { result, refusal, locked, ..Cause::default() }).for_cause()
        }
        Swept::Ended { result, report, to_retain, .. } if result != RunResult::DryRun && !result.is_refusal() => {
            let mut hints = to_continue(request, to_retain);
            if let Some(run) = report {
                hints.push(Hint::for_stack(Purpose::SaveReport, Verb::Report.alone().flags([Flag::Run(run)]), request));
            }
            hints
        }
        Swept::Ended { .. } | Swept::ResultUnknown => {
            vec![Hint::for_stack(Purpose::SeeWaysOut, Verb::Plan.with_options(request), request)]
        }
        // The sweep's options are not meant for it.
        Swept::NotChosen => {
            let plan = Verb::Plan.alone().options(&[RequestOption::OnlyLeftovers], request);
            vec![Hint::for_stack(Purpose::SeePlan, plan, request)]
        }
    }
}

/// Returns the ways to continue. A teardown that would fail every night, for example at the subnets of a saved database, also gets
/// the command that finishes it.
fn to_continue(request: &Request, to_retain: Option<&[String]>) -> Vec<Hint> {
    let finish = match to_retain {
        None => return vec![destroy(Purpose::Continue, request)],
        Some([]) => Hint::for_stack(Purpose::SeeWaysOut, Verb::List.alone(), request),
        Some(ids) => {
            let retaining = Request { retain_resources: ids.to_vec(), ..request.clone() };
            Hint::for_stack(Purpose::LeaveRest, Verb::Destroy.with_options(&retaining), request)
        }
    };
    vec![destroy(Purpose::ContinueAfterFix, request), finish]
}

fn destroy(purpose: Purpose, request: &Request) -> Hint {
    Hint::for_stack(purpose, Verb::Destroy.with_options(request), request).repeating(request)
}
