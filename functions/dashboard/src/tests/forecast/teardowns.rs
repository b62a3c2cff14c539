//! The forecast for a scheduled teardown, which can delete what a sweep would leave.

use ebb_model::time::days;
use ebb_service::schedule::preview;

use super::*;

/// Makes this the only schedule, and returns what `ebb schedule add` says.
async fn add(fixture: &Fixture, input: &Value) -> String {
    let schedule = nightly(input);
    fixture.schedule([schedule.clone()]);
    preview(&schedule.definition, &fixture.deps).await.unwrap().lines.join("\n")
}

/// `Reader` needs `Shop` if `is_needed`.
fn shop_and_reader(is_needed: bool) -> Fixture {
    let fixture = Fixture::new();
    deploy(&fixture, "Shop", T - days(1), &json!({}));
    deploy(&fixture, "Reader", T - days(1), &json!({"QueueUrl": is_needed.then(|| queue_url("Shop"))}));
    fixture
}

fn teardown_of_shop() -> Value {
    json!({"stack": "Shop", "confirm": "Shop"})
}

#[tokio::test(start_paused = true)]
async fn a_needed_stack_is_not_said_to_stay() {
    for is_needed in [true, false] {
        let fixture = shop_and_reader(is_needed);
        let added = add(&fixture, &teardown_of_shop()).await;
        assert_eq!(added.contains("only a dry run of its input"), is_needed, "{added}");
        assert_eq!(added.contains("may stay: "), is_needed, "{added}");
        let said = forecast(&fixture, "stacks").await;
        assert_eq!(said["Shop"] == Next::Unknown, is_needed, "{said:?}");
        assert_eq!(said["Shop"].deletes_at().is_some(), !is_needed, "{said:?}");
        assert_eq!(forecast_of_one(&fixture, "stacks", "Shop").await["Shop"], said["Shop"]);
        assert!(matches!(said["Reader"], Next::Stays { .. }), "{said:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_date_stands_only_if_no_teardown_can_come_before_it() {
    for (age, is_known) in [("5d", false), ("1h", true)] {
        let fixture = shop_and_reader(true);
        let mut earlier = nightly(&sweep(json!({"names": ["*"], "olderThan": age})));
        earlier.name = "earlier".into();
        earlier.definition.expression = "cron(0 20 * * ? *)".into();
        fixture.schedule([earlier, nightly(&teardown_of_shop())]);
        let said = forecast(&fixture, "stacks").await;
        assert!(said["Reader"].deletes_at().is_some(), "{said:?}");
        let expected = if is_known { &said["Reader"] } else { &Next::Unknown };
        assert_eq!(&said["Shop"], expected);
    }
}

/// The sweep takes `Base` and `Other`. `Base` waits for `Shop`, whose teardown may be refused because of `Reader`.
#[tokio::test(start_paused = true)]
async fn a_stack_that_waits_for_one_of_unknown_fate_has_none_either() {
    for names in [json!(["Base", "Other"]), json!(["*"])] {
        for has_teardown in [true, false] {
            let fixture = Fixture::new();
            for (stack, age) in [("Base", days(9)), ("Other", days(1)), ("Shop", days(1)), ("Reader", days(1))] {
                deploy(&fixture, stack, T - age, &json!({}));
            }
            for (importer, source) in [("Shop", "Base"), ("Reader", "Shop")] {
                let mut state = fixture.object(&state_key(importer)).await.unwrap();
                state["imports"] = json!([{"sourceStack": source, "sourceRegion": "us-east-1", "exportName": "Jobs"}]);
                fixture.put(&state_key(importer), &state);
            }
            let mut previews = nightly(&sweep(json!({"names": names, "olderThan": "5d"})));
            previews.name = "previews".into();
            let teardown = has_teardown.then(|| nightly(&teardown_of_shop()));
            fixture.schedule([previews].into_iter().chain(teardown));

            let said = forecast(&fixture, "stacks").await;
            assert_eq!(said["Base"] == Next::Unknown, has_teardown, "{said:?}");
            assert_eq!(forecast_of_one(&fixture, "stacks", "Base").await["Base"], said["Base"]);
            assert_eq!(said["Other"].deletes_at(), Some(TONIGHT + days(4)), "{said:?}");
        }
    }
}

/// Without the teardown, the sweep could never delete `Base`. With it, `Base` may take the place of `Other` within the limit.
#[tokio::test(start_paused = true)]
async fn neither_a_problem_nor_a_date_stands_if_a_teardown_can_change_it() {
    for has_teardown in [true, false] {
        let fixture = shop_and_reader(true);
        deploy(&fixture, "Shop", T - days(1), &json!({"QueueUrl": queue_url("Base")}));
        deploy(&fixture, "Base", T - days(9), &json!({}));
        deploy(&fixture, "Other", T - days(4), &json!({}));
        let mut previews = nightly(&sweep(json!({"names": ["Base", "Other"], "olderThan": "5d", "limit": 1})));
        previews.name = "previews".into();
        let teardown = has_teardown.then(|| nightly(&teardown_of_shop()));
        fixture.schedule([previews].into_iter().chain(teardown));

        let said = forecast(&fixture, "stacks").await;
        if has_teardown {
            assert_eq!((&said["Base"], &said["Other"]), (&Next::Unknown, &Next::Unknown));
        } else {
            assert!(matches!(said["Base"], Next::Stays { is_problem: true, .. }), "{said:?}");
            assert_eq!(said["Other"].deletes_at(), Some(TONIGHT + days(1)));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn no_field_of_a_schedule_overrides_a_keep_or_a_guardrail() {
    for field in ["retainResources", "goesWith"] {
        let mut input = teardown_of_shop();
        input[field] = json!(["Jobs"]);
        let fixture = shop_and_reader(false);
        keep(&fixture, "Shop", T + days(1));
        let added = add(&fixture, &input).await;
        assert!(added.contains("no stack") && added.contains(" stays: "), "{added}");
        assert_eq!(forecast(&fixture, "stacks").await["Shop"].deletes_at(), Some(TONIGHT + days(1)));

        deploy(&fixture, "Shop", T - days(1), &json!({"Tags": [{"Key": "ebb:protect", "Value": "true"}]}));
        let said = forecast(&fixture, "stacks").await;
        assert!(matches!(said["Shop"], Next::Stays { is_problem: false, .. }), "{said:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_nested_stack_that_a_schedule_tears_down_is_said_to_stay_only_if_it_is_saved() {
    for (nested, is_allowed, cause, is_known) in [
        ("Shop~Store", true, "deletionPolicy", false),
        ("Shop~Store", true, "retainResources", true),
        ("Shop~Store", false, "deletionPolicy", true),
        ("Shop~Other", true, "deletionPolicy", true),
    ] {
        let fixture = Fixture::new();
        let mut store = table("Shop", "store", T - days(1));
        store["id"] = "Shop/Store".into();
        store["type"] = "AWS::CloudFormation::Stack".into();
        store["cause"] = cause.into();
        leave(&fixture, "Shop", &[store, table("Shop", "orders", T - days(1))]);
        deploy(&fixture, "Shop~Store", T - days(1), &json!({}));
        add(&fixture, &json!({"stack": nested, "confirm": nested, "allowNestedChild": is_allowed})).await;

        let said = forecast(&fixture, "leftovers").await;
        assert_eq!(said["store"] == Next::Unknown, !is_known, "{said:?}");
        assert!(matches!(said["orders"], Next::Stays { .. }), "{said:?}");
    }
}

/// The forecast may not foresee the importer's delete, and a teardown ignores an import from a nested stack that is gone.
#[tokio::test(start_paused = true)]
async fn an_imported_stack_is_not_said_to_stay() {
    for source in ["Shop", "Shop~Old"] {
        let fixture = shop_and_reader(false);
        let mut reader = fixture.object(&state_key("Reader")).await.unwrap();
        reader["imports"] = json!([{"sourceStack": source, "sourceRegion": "us-east-1", "exportName": "Jobs"}]);
        fixture.put(&state_key("Reader"), &reader);
        let added = add(&fixture, &teardown_of_shop()).await;
        assert!(added.contains("may stay: Reader"), "{added}");
        assert_eq!(forecast(&fixture, "stacks").await["Shop"], Next::Unknown);
    }
}
