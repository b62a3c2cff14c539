//! The forecast for a scheduled teardown that confirms or retains resources, which no sweep can.

use super::*;
use crate::schedule::preview;

/// Makes this the only schedule, and returns what `ebb schedule add` says.
async fn add(fixture: &Fixture, input: &Value) -> String {
    let schedule = nightly(input);
    fixture.schedule([schedule.clone()]);
    preview(&schedule.definition, &Installation::default(), &fixture.deps).await.unwrap().lines.join("\n")
}

#[tokio::test(start_paused = true)]
async fn saved_data_is_not_said_to_stay_if_a_schedule_confirms_leftovers_of_its_stack() {
    for (field, is_known) in [("confirmResources", false), ("retainResources", true)] {
        let fixture = Fixture::new();
        for (stack, name) in [("Shop", "orders"), ("Other", "carts")] {
            let mut saved = table(stack, name, T - DAY);
            saved["cause"] = "retainResources".into();
            leave(&fixture, stack, &[saved]);
        }
        let input = json!({"stack": "Shop", "confirm": "Shop", "onlyLeftovers": true, "deleteData": true, field: ["Table"]});
        let added = add(&fixture, &input).await;
        assert_eq!(added.contains("no stack"), is_known, "{added}");
        assert_eq!(added.contains(" stays: "), is_known, "{added}");

        let said = forecast(&fixture, "leftovers").await;
        assert_eq!(said["orders"] == Next::Unknown, !is_known, "{said:?}");
        assert_eq!(forecast_of_one(&fixture, "leftovers", "Shop").await["orders"], said["orders"]);
        assert!(matches!(said["carts"], Next::Stays { .. }), "{said:?}");
        let page = fixture.call(json!({"action": "leftovers"}), json!({})).await;
        assert_eq!(page.contains("only a dry run of its input"), !is_known, "{page}");
        assert_eq!(page.contains("may still delete it"), !is_known, "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_needed_stack_is_not_said_to_stay_if_a_schedule_retains_what_is_needed() {
    for (is_needed, retains) in [(true, false), (true, true), (false, true)] {
        let fixture = Fixture::new();
        deploy(&fixture, "Shop", T - DAY, &json!({}));
        deploy(&fixture, "Reader", T - DAY, &json!({"QueueUrl": is_needed.then(|| queue_url("Shop"))}));
        let mut input = json!({"stack": "Shop", "confirm": "Shop"});
        if retains {
            input["retainResources"] = json!(["Jobs"]);
        }
        let added = add(&fixture, &input).await;
        let said = forecast(&fixture, "stacks").await;
        let is_unknown = is_needed && retains;
        assert_eq!(said["Shop"] == Next::Unknown, is_unknown, "{said:?}");
        assert_eq!(added.contains("only a dry run of its input"), is_unknown, "{added}");
        assert_eq!(said["Shop"].deletes_at().is_some(), !is_needed, "{said:?}");
        assert!(matches!(said["Reader"], Next::Stays { .. }), "{said:?}");
    }
}
