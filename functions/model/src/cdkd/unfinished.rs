//! What only cdkd can finish: moves between stacks. Ebb refuses such a stack, because a teardown could delete a resource that now
//! belongs to another stack. It also refuses a state in which a newer cdkd may ask for a protection that Ebb does not know.

use serde::Deserialize;
use serde_json::Value;

use crate::{Refusal, Result, RunError, StackKey, StateDoc, json, root_of, text};

const MOVING: &str = "`cdkd refactor` has not finished moving resources to another stack. Run it again";
const DETACHING: &str = "a retained nested stack has not finished moving to a stack of its own. Repeat the deployment or the \
                         teardown of its parent that has retained it";
const MAY_PROTECT: &str = concat!(
    "its state has an unknown field whose name says `protect` or `retain`. Update Ebb, or use ",
    crate::destroy_one_stack!()
);

/// Refuses a stack with something that only cdkd can finish. `moves` lists the moves of `cdkd refactor`. No journal is a reason:
/// see [`StateDoc::with_journal`].
pub fn refuse(key: &StackKey, state: &StateDoc, moves: Option<&[u8]>, _journal: Option<&[u8]>) -> Result<()> {
    let why = in_state(state).or_else(|| moves.filter(|body| is_moved(key, body)).map(|_| MOVING));
    why.map_or(Ok(()), |why| Err(refusal(&key.stack, why)))
}

/// Why only cdkd can delete a stack, as far as its state says so. A state of any version can have the field.
pub fn in_state(state: &StateDoc) -> Option<&'static str> {
    if state.member("pendingMovesOut").is_some_and(|moves| moves != Value::Array(Vec::new())) {
        return Some(MOVING);
    }
    if state.is_being_detached() {
        return Some(DETACHING);
    }
    state.has_unknown_protection().then_some(MAY_PROTECT)
}

/// Returns the error which says that only cdkd can delete the stack, and why.
pub fn refusal(stack: &str, why: &str) -> RunError {
    Refusal::NeedsCdkd.because(format!("only cdkd can delete {} completely: {why}", text::brief(stack, 255)))
}

/// Whether one of the moves is from or to the stack. `true` if the list cannot be read.
fn is_moved(key: &StackKey, body: &[u8]) -> bool {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct Move {
        from_stack: String,
        from_region: String,
        to_stack: String,
        to_region: String,
    }
    let is_ours = |stack: &str, region: &str| root_of(stack) == root_of(&key.stack) && region == key.region;
    json::member::<Vec<Move>>(body, "moves").is_none_or(|moves| {
        moves.iter().any(|one| is_ours(&one.from_stack, &one.from_region) || is_ours(&one.to_stack, &one.to_region))
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::Layout;

    const QUEUE: &str = "AWS::SQS::Queue";

    fn refused(change: Value, moves: Option<Value>) -> Option<String> {
        let mut state = json!({"version": 16, "stackName": "Shop", "region": "eu-west-1", "resources": {
            "Queue": {"resourceType": QUEUE, "physicalId": "known", "properties": {}}}});
        state.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
        let state = StateDoc::parse(state.to_string().as_bytes(), Layout::Regional).unwrap();
        let body = |value: Option<Value>| value.map(|value| value.to_string().into_bytes());
        let key = StackKey::new("cdkd", "Shop", "eu-west-1");
        let answer = refuse(&key, &state, body(moves).as_deref(), None);
        answer.err().map(|run_error| {
            assert_eq!(run_error.run_result, crate::RunResult::Refused);
            run_error.message
        })
    }

    #[test]
    fn a_state_with_something_that_only_cdkd_deletes_is_refused() {
        assert_eq!(refused(json!({"pendingMovesOut": [], "supersededResources": [{"logicalId": "Queue"}]}), None), None);
        for (field, value, says) in [
            ("pendingMovesOut", json!([{"from": "Queue"}]), "cdkd refactor"),
            ("pendingMovesOut", json!("unreadable"), "cdkd refactor"),
        ] {
            let message = refused(json!({field: value}), None).unwrap();
            assert!(message.starts_with("only cdkd can delete Shop completely: ") && message.contains(says), "{message}");
        }
    }

    #[test]
    fn a_stack_with_an_unfinished_move_is_refused() {
        let moved = |from: &str, to: &str, region: &str| {
            let one = json!({"fromStack": from, "fromRegion": region, "toStack": to, "toRegion": region, "startedAt": 1});
            refused(json!({}), Some(json!({"moves": [one]}))).is_some()
        };
        assert!(moved("Shop", "Other", "eu-west-1") && moved("Other", "Shop~Nested", "eu-west-1"));
        assert!(!moved("Shop", "Other", "us-east-1") && !moved("Shopping", "Other", "eu-west-1"));
        assert!(refused(json!({}), Some(json!({"moves": 7}))).is_some(), "a list that cannot be read may name the stack");
    }
}
