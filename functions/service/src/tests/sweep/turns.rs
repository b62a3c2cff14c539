//! A stack that has waited for a place in its wave is checked when its turn comes.

use ebb_engine::keeps::Kept;
use ebb_engine::sweep::payload::{Item, StackResult, WaveAnswer, WaveNext};
use ebb_model::time::days;
use ebb_model::{RunResult, StackKey};
use serde_json::{Value, json};

use super::night::{importing, stack};
use super::{begun, check, key, summary};
use crate::testing::{Fixture, T};

#[tokio::test(start_paused = true)]
async fn a_queued_stack_stays_for_what_has_happened_while_it_waited() {
    let fixture = Fixture::new();
    let deploy = |state: Value| fixture.put(&key(state["stackName"].as_str().unwrap()), &state.to_string());
    deploy(stack("Base", 9, &[]));
    for n in 0..9 {
        deploy(importing(stack(&format!("Web{n}"), 9, &[]), "Base"));
    }
    let (sweep, selected) = begun(&fixture).await;
    let wave = async |step: u64, results: &[Value]| -> WaveAnswer {
        let payload = json!({"action": "wave", "sweep": sweep, "location": 0, "group": 0, "step": step, "results": results});
        serde_json::from_value(check(&fixture, payload).await).unwrap()
    };
    let turn = async |item: &Item| {
        check(&fixture, json!({"action": "turn", "sweep": sweep, "at": {"location": 0, "group": 0}, "item": item})).await
    };
    let first = wave(0, &[]).await;
    assert_eq!(wave(0, &[]).await, first);
    assert_eq!(first.items.len(), 9);

    fixture.put(&StackKey::new("cdkd", "Web6", "us-east-1").kept(), &json!(Kept::new(T + days(1), "Ana", "demo", T)).to_string());
    deploy(importing(stack("Web7", 0, &[]), "Base"));
    deploy(stack("New", 0, &["Web8"]));
    assert_eq!(turn(&first.items[5]).await["request"]["confirm"], "Web5");
    let deleted = |item: &Item| json!(StackResult::new(item.n, item.step, RunResult::Deleted, ""));
    let mut results: Vec<Value> = first.items[..6].iter().map(deleted).collect();
    for item in &first.items[6..] {
        assert_eq!(turn(item).await.get("request"), None, "{}", item.name);
        results.push(json!({"missedTurn": item.n}));
    }
    assert_eq!(wave(first.step, &results).await.next, WaveNext::Done);
    assert_eq!(turn(&first.items[5]).await.get("request"), None, "its wave is over");

    let rows = summary(&fixture, &sweep, &selected).await;
    let result = |name: &str| rows.iter().find(|row| row.0 == name).unwrap().1.as_str();
    assert_eq!(["Web5", "Web6", "Web7", "Web8", "Base"].map(result), ["Deleted", "Refused", "Refused", "Blocked", "Blocked"]);
}
