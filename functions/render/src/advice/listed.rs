//! The hints for a stack that needs attention in the list of stacks. They heed its lock, its keep and its protection as these
//! are now, and not as its last teardown found them.

use ebb_engine::RunOutput;
use ebb_model::{Request, RunResult};

use super::hint::{Action, Hint, Purpose, write_all};
use super::ways::{Cause, Ways, with_purposes};
use super::{Keep, Lock, Situation, other_stacks};
use crate::command::Verb;

/// Returns the hints for a listed stack that needs attention: to unlock or release it, and then to continue its teardown or to
/// see why it stays. `last` is the output of the teardown that has left it.
pub(super) fn hints(situation: &Situation<'_>, last: Option<&RunOutput>) -> Vec<Hint> {
    let now = &situation.now;
    let mut hints = Vec::new();
    if now.lock == Some(Lock::NeverExpires) {
        hints.push(hint(situation, Purpose::Unlock, Verb::Unlock));
    }
    let is_unfinished = now.is_deleted_in_part || last.is_some();
    if now.keep == Some(Keep::Unreadable) {
        hints.push(hint(situation, Purpose::Release, Verb::Release));
    } else if now.keep == Some(Keep::Readable) && is_unfinished {
        hints.push(hint(situation, Purpose::ReleaseFirst, Verb::Release));
    }
    if now.was_due && now.lock.is_some() {
        hints.push(hint(situation, Purpose::CheckWhetherDue, Verb::List));
    } else if is_unfinished {
        let teardowns = teardowns(situation, last);
        if write_all(&teardowns, situation.reader.ebb).is_empty() {
            let purpose = if now.is_other_deployed { Purpose::CheckAfterDeployment } else { Purpose::SeeWaysOut };
            hints.push(
                other_stacks::plan_of_all(situation, purpose.clone()).unwrap_or_else(|| hint(situation, purpose, Verb::Plan)),
            );
        }
        hints.extend(teardowns);
    } else if now.is_state_unreadable {
        hints.push(hint(situation, Purpose::SeeWaysOut, Verb::Plan));
    }
    hints
}

fn hint(situation: &Situation<'_>, purpose: Purpose, verb: Verb) -> Hint {
    Hint::new(purpose, Action::ForListed(verb, Box::new(situation.request.clone())))
}

/// Returns the teardowns that nothing in the list would refuse.
fn teardowns(situation: &Situation<'_>, last: Option<&RunOutput>) -> Vec<Hint> {
    let Situation { request, now, reader, .. } = situation;
    if now.is_other_deployed {
        return Vec::new();
    }
    if let Some((with_other_locks, last)) = now.request_with_other_locks.as_ref().zip(last) {
        return other_stacks::after_later_lock(reader.ebb, with_other_locks, last);
    }
    // Only the next inputs have the options of that teardown, such as the resources that it was to retain.
    let mut inputs = last.map(|last| with_purposes(&last.next_inputs)).unwrap_or_default();
    let is_refused_again = last.is_some_and(|last| last.result.is_refusal() && last.result != RunResult::LockHeld);
    if inputs.is_empty() && !is_refused_again {
        let stack = last.and_then(|last| last.stack.as_deref()).unwrap_or(&request.stack);
        inputs.push((Purpose::ContinueWithPlan, Request::new(stack)));
    }
    if now.is_protected {
        inputs.retain(|(_, input)| input.options.remove_protection);
    }
    // As in the history, a teardown that a lock has refused waits the next time.
    let was_locked = last.is_some_and(|last| last.result == RunResult::LockHeld);
    let cause = Cause { has_found_lock: was_locked || now.lock == Some(Lock::Expires), ..Cause::default() };
    let ways = Ways { names: last.map(|last| &last.short_names), ..Ways::new(reader.ebb, request, cause) };
    ways.for_next_inputs(inputs)
}
