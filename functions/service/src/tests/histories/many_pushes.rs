//! Stacks that live for months. Each push repeats the versions that cdkd has written for the update in the history `updated`.

use std::ops::Range;
use std::time::Duration;

use ebb_testing::RecordedVersion;

use super::*;

const ORDERS: &str = "OrdersA9B65338";

/// A parameter's row during an update, and after it.
fn rows_of_update() -> [Value; 2] {
    let mut rows = Vec::new();
    for state in states_of(&RecordedHistory::read("updated").unwrap()) {
        let resources = state["resources"].as_object().unwrap();
        rows.extend(resources.values().find(|row| row["properties"]["Value"] == "v2").cloned());
    }
    let update = [rows[0].clone(), rows[rows.len() - 1].clone()];
    assert!(update[0].to_string().len() < update[1].to_string().len(), "each push makes a peak");
    update
}

/// Pushes that update the stack and each of its `nested` stacks, which the last one removes. The stack has a key with the policy
/// `Delete`. During the pushes `with_table`, the last of all these stacks has a retained table with that key.
fn pushed(pushes: u64, nested: &[&str], with_table: Range<u64>) -> RecordedHistory {
    let mut history = RecordedHistory::read("delete-key-removed").unwrap();
    let states = states_of(&history);
    let table = states.iter().rev().find_map(|state| state["resources"].get(ORDERS)).unwrap();
    let update = rows_of_update();
    let end = history.ended_at();
    let mut stacks = vec![history.stack.clone()];
    stacks.extend(nested.iter().map(|name| format!("{}~{name}", history.stack)));
    history.versions.clear();
    for stack in &stacks {
        let key = StackKey::new("cdkd", stack, REGION).state();
        let is_nested = *stack != history.stack;
        for push in 0..pushes {
            let mut state = states[states.len() - 1].clone();
            if is_nested {
                state["stackName"] = json!(stack);
                state["resources"] = json!({});
            }
            if with_table.contains(&push) && stacks.last() == Some(stack) {
                state["resources"][ORDERS] = table.clone();
            }
            for (second, row) in (0..).zip(&update) {
                state["resources"]["Flag"] = row.clone();
                let at = end - Duration::from_hours(pushes - push) + Duration::from_secs(second);
                history.versions.push(RecordedVersion { key: key.clone(), at, body: Some(state.to_string()) });
            }
        }
        if is_nested {
            history.versions.push(RecordedVersion { key, at: end, body: None });
        }
    }
    history.aws.retain(|resource| !with_table.is_empty() || resource["type"] != TABLE);
    history
}

#[tokio::test(start_paused = true)]
async fn a_stack_with_250_ordinary_pushes_is_deleted_without_a_warning() {
    let mut preview = Preview::from_history(pushed(250, &[], 0..0)).await;
    let record = preview.tear_down(json!({})).await;
    assert!(preview.aws.is_empty() && record.warnings.is_empty(), "{:?} {:?}", preview.aws, record.warnings);
}

#[tokio::test(start_paused = true)]
async fn a_table_of_late_pushes_or_of_the_last_nested_stack_is_listed_and_has_its_key() {
    for history in [pushed(150, &[], 105..126), pushed(35, &["Api", "Data", "Jobs", "Web"], 0..10)] {
        let mut preview = Preview::from_history(history).await;
        let record = preview.tear_down(json!({})).await;
        assert!(preview.has(KEY) && record.warnings.is_empty(), "{:?} {:?}", preview.aws, record.warnings);
        assert!(preview.exists(&preview.entry(TABLE).await.physical_id));
    }
}
