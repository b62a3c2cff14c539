//! The commands for a stack that needs attention in the list of stacks. They heed its lock, its keep and its protection as these
//! are now, and not as its last teardown found them.

use ebb_engine::RunOutput;
use ebb_engine::outcome::NextInput;
use ebb_model::request::RequestJson;
use ebb_model::{RequestOption, RunResult};

use super::ways::{Cause, TO_RELEASE, TO_UNLOCK, Ways};
use super::{Keep, Lock, STILL_DUE, Situation, TO_CHECK, TO_SEE, other_stacks};
use crate::command::{NextCommand, Verb};

pub(super) fn commands(situation: &Situation<'_>, last: Option<&RunOutput>) -> Vec<NextCommand> {
    let now = &situation.now;
    let mut commands = Vec::new();
    if now.lock == Some(Lock::NeverExpires) {
        commands.push(command(situation, TO_UNLOCK, Verb::Unlock));
    }
    let is_unfinished = now.is_deleted_in_part || last.is_some();
    if now.keep == Some(Keep::Unreadable) {
        commands.push(command(situation, TO_RELEASE, Verb::Release));
    } else if now.keep.is_some() && is_unfinished {
        commands.push(command(situation, "To release it, which a teardown needs first", Verb::Release));
    }
    if now.was_due && now.lock.is_some() {
        commands.push(command(situation, STILL_DUE, Verb::List));
    } else if is_unfinished {
        let teardowns = teardowns(situation, last);
        if teardowns.is_empty() {
            let effect = if now.is_other_deployed { TO_CHECK } else { TO_SEE };
            commands.push(other_stacks::plan_of_all(situation, effect).unwrap_or_else(|| command(situation, effect, Verb::Plan)));
        }
        commands.extend(teardowns);
    } else if now.is_state_unreadable {
        commands.push(command(situation, TO_SEE, Verb::Plan));
    }
    commands
}

fn command(situation: &Situation<'_>, effect: &str, verb: Verb) -> NextCommand {
    let request = &situation.request;
    NextCommand {
        effect: effect.to_owned(),
        command: situation.reader.ebb.write_at(verb.with_name(request.stack()), request.json()),
    }
}

/// The teardowns that nothing in the list would refuse.
fn teardowns(situation: &Situation<'_>, last: Option<&RunOutput>) -> Vec<NextCommand> {
    let Situation { request, now, reader, .. } = situation;
    if now.is_other_deployed {
        return Vec::new();
    }
    if let Some((beside_locks, last)) = now.request_beside_locks.as_ref().zip(last) {
        return other_stacks::after_later_lock(reader.ebb, beside_locks, last);
    }
    // Only the next inputs have the options of that teardown, such as the resources that it was to retain.
    let mut inputs = last.map(|last| last.next_inputs.clone()).unwrap_or_default();
    let is_refused_again = last.is_some_and(|last| last.result.is_refusal() && last.result != RunResult::LockHeld);
    if inputs.is_empty() && !is_refused_again {
        let stack = last.and_then(|last| last.stack.as_deref()).unwrap_or(request.stack());
        let input = RequestJson::default().with_stack(stack).into_json();
        inputs.push(NextInput { effect: "To see the plan for what is left, and to continue".to_owned(), input });
    }
    if now.is_protected {
        inputs.retain(|next| next.input[RequestOption::RemoveProtection] == true);
    }
    // As in the history, a teardown that a lock has refused waits the next time.
    let was_locked = last.is_some_and(|last| last.result == RunResult::LockHeld);
    let cause = Cause { has_found_lock: was_locked || now.lock == Some(Lock::Expires), ..Cause::default() };
    let ways = Ways { names: last.map(|last| &last.short_names), ..Ways::new(reader.ebb, request, cause) };
    ways.for_next_inputs(&inputs)
}
