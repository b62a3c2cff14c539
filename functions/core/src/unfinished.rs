//! What only cdkd can finish or delete: moves between stacks, old copies of replaced resources, and what a failed deployment left.
//! Ebb refuses such a stack, because a teardown would delete the only record of it, or a resource that now belongs to another stack.

use serde::Deserialize;
use serde_json::Value;

use crate::{Result, RunError, RunResult, StackKey, StateDoc, json, root_of, text};

const ONLY_CDKD: &str = "only cdkd can delete";
const MOVING: &str = "`cdkd refactor` has not finished moving resources to another stack. Run it again";

/// Fields of a state that must be missing or an empty list. A state of any version can have them.
const FIELDS: &[(&str, &str)] = &[
    ("pendingMovesOut", MOVING),
    ("supersededResources", "cdkd still has to delete old copies of replaced resources. Use `cdkd destroy`"),
    ("signalReceiverStackId", "it has a CloudFormation stack for signals, which only cdkd deletes. Use `cdkd destroy`"),
];

/// Refuses a stack with something that only cdkd can finish. `moves` lists the moves of `cdkd refactor`, and `journal` what failed
/// deployments of this stack did.
pub fn refuse(key: &StackKey, state: &StateDoc, moves: Option<&[u8]>, journal: Option<&[u8]>) -> Result<()> {
    let why = in_state(state).map(str::to_owned);
    let why = why.or_else(|| moves.filter(|body| is_moved(key, body)).map(|_| MOVING.to_owned()));
    let Some(why) = why.or_else(|| left_by_a_deployment(state, journal?)) else { return Ok(()) };
    Err(refusal(&key.stack, &why))
}

/// Why only cdkd can delete a stack, as far as its state says so.
pub fn in_state(state: &StateDoc) -> Option<&'static str> {
    let is_set = |field: &str| state.member(field).is_some_and(|value| value != Value::Array(Vec::new()));
    FIELDS.iter().find(|(field, _)| is_set(field)).map(|(_, why)| *why)
}

pub fn refusal(stack: &str, why: &str) -> RunError {
    RunResult::Refused.because(format!("{ONLY_CDKD} {} completely: {why}", text::brief(stack, 255)))
}

/// Whether [`refusal`] made this error. Its result is that of a guardrail, but nobody wants such a stack to stay.
pub fn is_refusal(run_error: &RunError) -> bool {
    run_error.run_result == RunResult::Refused && run_error.message.starts_with(ONLY_CDKD)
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

/// A resource that only the journal names, or a creation whose end cdkd has not seen. cdkd ignores a journal that it cannot read.
fn left_by_a_deployment(state: &StateDoc, journal: &[u8]) -> Option<String> {
    let journal: Value = serde_json::from_slice(journal).ok()?;
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let is_recorded =
        |kind: &str, id: &str| state.rows().any(|row| row.resource_type == kind && row.physical_id.as_deref() == Some(id));
    for segment in list(&journal["segments"]) {
        let imported = list(&segment["importedResources"]);
        for operation in list(&segment["failedOperations"]) {
            let kind = operation["resourceType"].as_str().unwrap_or_default();
            if operation["pendingCloudControlRequest"].is_object() {
                return Some(format!("a failed deployment may still create {}. Use `cdkd destroy`", text::display(kind)));
            }
            let is_created = operation["changeType"] == "CREATE" && operation["physicalIdRecoveredFromError"] == true;
            // The state records what `cdkd import` has adopted, perhaps with another form of the id.
            let is_imported = imported.iter().any(|one| one["logicalId"] == operation["logicalId"]);
            // The parent's journal has the operations of a nested stack, too.
            let is_own = is_created && !is_imported && segment["reason"] != "nested-pending-parent";
            if let Some(id) = operation["physicalId"].as_str().filter(|id| is_own && !is_recorded(kind, id)) {
                let what = text::brief(&format!("{kind} {id}"), 300);
                return Some(format!("a failed deployment left {what}, which the state does not record. Use `cdkd destroy`"));
            }
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::Layout;

    const QUEUE: &str = "AWS::SQS::Queue";

    fn refused(change: Value, moves: Option<Value>, journal: Option<Value>) -> Option<String> {
        let mut state = json!({"version": 16, "stackName": "Shop", "region": "eu-west-1", "resources": {
            "Queue": {"resourceType": QUEUE, "physicalId": "known", "properties": {}}}});
        state.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
        let state = StateDoc::parse(state.to_string().as_bytes(), Layout::Regional).unwrap();
        let body = |value: Option<Value>| value.map(|value| value.to_string().into_bytes());
        let key = StackKey::new("cdkd", "Shop", "eu-west-1");
        let answer = refuse(&key, &state, body(moves).as_deref(), body(journal).as_deref());
        answer.err().map(|run_error| {
            assert_eq!(run_error.run_result, RunResult::Refused);
            run_error.message
        })
    }

    #[test]
    fn a_state_with_something_that_only_cdkd_deletes_is_refused() {
        assert_eq!(refused(json!({"pendingMovesOut": [], "supersededResources": []}), None, None), None);
        for (field, value, says) in [
            ("pendingMovesOut", json!([{"from": "Queue"}]), "cdkd refactor"),
            ("pendingMovesOut", json!("unreadable"), "cdkd refactor"),
            ("supersededResources", json!([{"logicalId": "Queue"}]), "old copies"),
            ("signalReceiverStackId", json!("arn:aws:cloudformation:eu-west-1:1:stack/Shop/1"), "signals"),
        ] {
            let message = refused(json!({field: value}), None, None).unwrap();
            assert!(message.starts_with("only cdkd can delete Shop completely: ") && message.contains(says), "{message}");
        }
    }

    #[test]
    fn a_stack_with_an_unfinished_move_is_refused() {
        let moved = |from: &str, to: &str, region: &str| {
            let one = json!({"fromStack": from, "fromRegion": region, "toStack": to, "toRegion": region, "startedAt": 1});
            refused(json!({}), Some(json!({"moves": [one]})), None).is_some()
        };
        assert!(moved("Shop", "Other", "eu-west-1") && moved("Other", "Shop~Nested", "eu-west-1"));
        assert!(!moved("Shop", "Other", "us-east-1") && !moved("Shopping", "Other", "eu-west-1"));
        assert!(refused(json!({}), Some(json!({"moves": 7})), None).is_some(), "a list that cannot be read may name the stack");
    }

    #[test]
    fn a_stack_with_a_resource_that_only_the_journal_names_is_refused() {
        let created = |id: &str| json!({"changeType": "CREATE", "resourceType": QUEUE, "physicalId": id, "physicalIdRecoveredFromError": true});
        let left = |operation: Value, reason: &str| {
            refused(json!({}), None, Some(json!({"segments": [{"reason": reason, "failedOperations": [operation]}]})))
        };
        assert!(left(created("lost"), "failure").unwrap().contains("AWS::SQS::Queue lost"));
        assert!(left(json!({"pendingCloudControlRequest": {"requestToken": "t"}}), "failure").is_some());
        assert_eq!(left(created("known"), "failure"), None);
        assert_eq!(left(created("lost"), "nested-pending-parent"), None);
        assert_eq!(left(json!({"changeType": "CREATE", "physicalId": "guessed"}), "failure"), None);
        assert_eq!(refused(json!({}), None, Some(json!([1]))), None);
        let mut adopted = created("lost");
        adopted["logicalId"] = json!("Lost");
        let segment = json!({"importedResources": [{"logicalId": "Lost"}], "failedOperations": [adopted]});
        assert_eq!(refused(json!({}), None, Some(json!({"segments": [segment]}))), None);
    }
}
