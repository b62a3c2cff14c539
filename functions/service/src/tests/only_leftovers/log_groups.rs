//! The one rule for a log group that the stack does not record.

use std::time::Duration;

use super::*;

const OWN: &str = "/aws/lambda/api";
const SHARED: &str = "/team/all";

fn function(name: &str, group: &str) -> Value {
    row("AWS::Lambda::Function", name, json!({"LoggingConfig": {"LogGroup": group}}), &[])
}

fn group(name: &str) -> Value {
    row("AWS::Logs::LogGroup", name, json!({"LogGroupName": name}), &[])
}

fn no_options() -> Value {
    json!({"onlyLeftovers": true})
}

/// Deploys `S` with one function, and returns whether its teardown with `deleteLogs` deletes a group.
async fn deletes_logs(fixture: &Fixture) -> bool {
    deploy(fixture, "S", json!({"Fn": function("api", OWN)}));
    let record = tear_down(fixture, run("S", REGION, json!({"deleteLogs": true})), &[]).await;
    assert_eq!(record.ended.as_ref().unwrap().result, RunResult::Deleted);
    !record.traces.log_deletes.is_empty()
}

#[tokio::test(start_paused = true)]
async fn a_group_that_another_stack_uses_or_retains_is_listed_and_goes_after_that_stack() {
    let board = row("AWS::CloudWatch::Dashboard", "board", json!({"DashboardBody": format!("SOURCE '{OWN}' | limit 1")}), &[]);
    let retention = row("Custom::LogRetention", "days", json!({"LogGroupName": OWN}), &[]);
    for (user, is_retained) in [(board, false), (retention, true)] {
        let fixture = fixture();
        deploy(&fixture, "Ops", json!({"User": user}));
        assert!(!deletes_logs(&fixture).await);
        assert!(tidy(&fixture, all()).await.waves.is_empty());
        fixture.bucket.memory.raw_delete(&format!("cdkd/Ops/{REGION}/state.json"));
        if is_retained {
            assert!(tidy(&fixture, no_options()).await.waves.is_empty());
        }
        assert_eq!(tidy(&fixture, if is_retained { all() } else { no_options() }).await.deleted(), [OWN]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_shared_group_is_listed_unless_a_state_records_it() {
    for (recorded, entries) in [(SHARED, 0), ("/team/other", 1)] {
        let fixture = fixture();
        deploy(&fixture, "Platform", json!({"Logs": group(recorded)}));
        live_once(&fixture, json!({"Fn": function("api", SHARED)})).await;
        assert_eq!(listed(&fixture).len(), entries, "{recorded}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_deployed_writer_ends_an_entry_unless_that_would_forget_something() {
    for (written, change, entries) in [
        (SHARED, json!({}), 0),
        ("/team/other", json!({}), 1),
        (SHARED, json!({"dismissed": true}), 1),
        (SHARED, json!({"cause": "deletionPolicy"}), 1),
        (SHARED, json!({"confirmable": false}), 1),
    ] {
        let fixture = fixture();
        deploy(&fixture, "Prod", json!({"Fn": function("prod", written)}));
        live_once(&fixture, json!({"Fn": function("api", SHARED)})).await;
        edit_list(&fixture, SHARED, change.clone());
        let ended = tidy(&fixture, no_options()).await;
        assert!(ended.waves.is_empty());
        assert_eq!(ended.why(SHARED).contains("its teardown will list it"), entries == 0, "{}", ended.why(SHARED));
        assert_eq!(listed(&fixture).len(), entries, "{written} {change}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_state_that_has_left_a_group_does_not_end_its_entry_but_a_later_one_does() {
    let fixture = fixture();
    let resources = json!({"Fn": function("api", OWN)});
    live_once(&fixture, resources.clone()).await;
    fixture.wait(Duration::from_secs(5)).await;
    for (deployed_at, entries) in [(Instant::from_millis(1), 1), (fixture.deps.services.clock.now(), 0)] {
        let state = json!({"version": 11, "resources": resources, "lastModified": deployed_at});
        fixture.put(&format!("cdkd/S/{REGION}/state.json"), &state.to_string());
        assert!(tidy(&fixture, no_options()).await.waves.is_empty());
        assert_eq!(listed(&fixture).len(), entries);
    }
}

#[tokio::test(start_paused = true)]
async fn delete_logs_leaves_a_group_that_an_earlier_life_has_retained() {
    let fixture = fixture();
    live_once(&fixture, json!({"Fn": function("api", OWN), "Logs": retained(group(OWN))})).await;
    assert!(!deletes_logs(&fixture).await);
    assert_eq!(listed(&fixture), [format!("{OWN} deletionPolicy")]);
    assert_eq!(tidy(&fixture, all()).await.deleted(), [OWN]);
    assert!(deletes_logs(&fixture).await);
}

#[tokio::test(start_paused = true)]
async fn a_group_that_another_stack_has_retained_is_deleted_only_as_its_leftover() {
    let fixture = fixture();
    deploy(&fixture, "Old", json!({"Logs": retained(group(OWN))}));
    tear_down(&fixture, run("Old", REGION, json!({})), &[]).await;
    live_once(&fixture, json!({"Fn": function("api", OWN)})).await;
    assert!(tidy(&fixture, all()).await.waves.is_empty());
    assert_eq!(tidy_with(&fixture, "Old", all(), Aws::default(), |_| {}).await.deleted(), [OWN]);
}

#[tokio::test(start_paused = true)]
async fn delete_logs_leaves_a_group_that_a_deleted_stack_has_retained() {
    let token = "arn:aws:lambda:us-east-1:123456789012:function:handler";
    let retention = row("Custom::LogRetention", "days", json!({"ServiceToken": token, "LogGroupName": OWN}), &[]);
    for (old, stays) in [
        (json!({"Logs": retained(group(OWN))}), true),
        (json!({"Fn": function("api", OWN), "Days": retention}), true),
        (json!({"Fn": function("api", OWN)}), false),
    ] {
        let fixture = fixture();
        deploy(&fixture, "Old", old.clone());
        tear_down(&fixture, run("Old", REGION, json!({})), &[]).await;
        assert_eq!(deletes_logs(&fixture).await, !stays, "{old}");
        if stays {
            let deciding = if old["Logs"].is_object() { "Old" } else { "S" };
            assert_eq!(tidy_with(&fixture, deciding, all(), Aws::default(), |_| {}).await.deleted(), [OWN]);
        }
        assert!(marks(&fixture).is_empty(), "{old}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_retained_group_with_the_name_of_its_stack_is_found_without_a_mark() {
    const NAMED: &str = "/aws/lambda/Old-1-Fn";
    let fixture = fixture();
    deploy(&fixture, "Old-1", json!({"Logs": retained(group(NAMED))}));
    tear_down(&fixture, run("Old-1", REGION, json!({})), &[]).await;
    assert!(marks(&fixture).is_empty());
    deploy(&fixture, "S", json!({"Fn": function("Old-1-Fn", NAMED), "Api": function("api", OWN)}));
    let record = tear_down(&fixture, run("S", REGION, json!({"deleteLogs": true})), &[]).await;
    assert_eq!(Vec::from_iter(record.traces.log_deletes.into_keys()), [format!("S/logs:{OWN}")]);
}

#[tokio::test(start_paused = true)]
async fn a_retention_does_not_loosen_the_released_entry_of_another_list() {
    const OF_OLD: &str = "ebb/leftovers/cdkd/Old/us-east-1.json";
    let token = "arn:aws:lambda:us-east-1:123456789012:function:handler";
    let retention = row("Custom::LogRetention", "days", json!({"ServiceToken": token, "LogGroupName": OWN}), &[]);
    let resources = json!({"Fn": function("api", OWN), "Days": retention});
    for is_released in [true, false] {
        let fixture = fixture();
        deploy(&fixture, "Old", resources.clone());
        tear_down(&fixture, run("Old", REGION, json!({})), &[]).await;
        let mut list: Value = serde_json::from_str(&fixture.object(OF_OLD).unwrap()).unwrap();
        list["entries"][0]["isOnlyRetained"] = json!(!is_released);
        fixture.put(OF_OLD, &list.to_string());
        live_once(&fixture, resources.clone()).await;
        assert_eq!(tidy(&fixture, all()).await.waves.is_empty(), is_released);
    }
}
