//! Tests the widget with the leftovers.

use serde_json::{Value, json};

use super::actions;
use crate::testing::{Fixture, T};

const SHOP: &str = "ebb/leftovers/cdkd/Shop/us-east-1.json";

fn entry(kind: &str, resource_type: &str, name: &str, run_id: &str) -> Value {
    json!({"kind": kind, "id": "Shop/R", "type": resource_type, "physicalId": name, "why": "it stays", "owner": "ana", "leftAt": T,
        "runId": run_id, "link": format!("https://us-east-1.console.aws.amazon.com/{name}"), "unverified": kind == "logGroup"})
}

fn with_lists(operates: bool) -> Fixture {
    let fixture = Fixture::with(operates);
    let group = |name, run_id| entry("logGroup", "AWS::Logs::LogGroup", name, run_id);
    let entries = [entry("retained", "AWS::S3::Bucket", "photos", "2"), group("api", "2"), group("jobs", "2"), group("old", "1")];
    fixture.put(SHOP, &json!({"version": 1, "entries": entries, "retainedLogs": ["/aws/lambda/f"]}));
    fixture.put("ebb/leftovers/cdkd/team/Far/us-east-1.json", &json!({"version": 1, "entries": [group("far", "3")]}));
    fixture
}

fn names(page: &str) -> Vec<&str> {
    page.split("target=\"_blank\">").skip(1).filter_map(|rest| Some(rest.split_once('<')?.0)).collect()
}

#[tokio::test(start_paused = true)]
async fn the_widget_has_the_entries_with_stack_owner_date_and_link() {
    let fixture = with_lists(false);
    let page = fixture.call(json!({"action": "leftovers"}), json!({})).await;
    assert_eq!(names(&page), ["photos", "api", "jobs", "old"]);
    for text in [
        "us-east-1 · owner ana · torn down today at 13:31",
        "Log groups 3",
        "href=\"https://us-east-1.console.aws.amazon.com/photos\"",
    ] {
        assert!(page.contains(text), "{text}: {page}");
    }
    assert_eq!(page.matches("has not checked that it exists").count(), 3);

    fixture.requests();
    assert_eq!(names(&fixture.call(json!({"action": "leftovers", "show": "logGroups"}), json!({"find": "JOB"})).await), ["jobs"]);
    assert!(!fixture.requests().iter().any(|request| request.contains(SHOP)), "a list that has not changed is not read again");
}

#[tokio::test(start_paused = true)]
async fn what_a_state_under_any_prefix_records_again_is_left_out() {
    let fixture = Fixture::with(true);
    let bucket = |name| entry("retained", "AWS::S3::Bucket", name, "1");
    let group = |name| entry("logGroup", "AWS::Logs::LogGroup", name, "1");
    let entries = [bucket("photos"), bucket("videos"), group("/aws/lambda/api"), group("/aws/lambda/old")];
    fixture.put(SHOP, &json!({"version": 1, "entries": entries}));
    let state = |resource_type: &str, id: &str| json!({"resources": {"R": {"resourceType": resource_type, "physicalId": id, "properties": {}}}});
    fixture.put("team/Other/eu-west-1/state.json", &state("AWS::S3::Bucket", "photos"));
    fixture.put("cdkd/Shop/us-east-1/state.json", &state("AWS::Lambda::Function", "api"));
    fixture.put("cdkd/Shop/eu-west-1/state.json", &state("AWS::Lambda::Function", "old"));
    assert_eq!(names(&fixture.call(json!({"action": "leftovers"}), json!({})).await), ["videos", "/aws/lambda/old"]);
}

#[tokio::test(start_paused = true)]
async fn only_an_operator_dismisses_entries() {
    let (fixture, viewer) = (with_lists(true), with_lists(false));
    let dismissals = |page: &str| Vec::from_iter(actions(page).into_iter().filter(|action| action["action"] == "dismiss"));
    let all = dismissals(&fixture.call(json!({"action": "leftovers"}), json!({})).await);
    assert!(dismissals(&viewer.call(json!({"action": "leftovers"}), json!({})).await).is_empty());
    assert!(viewer.call(all[0].clone(), json!({})).await.contains("this function only shows"));
    assert_eq!(viewer.object(SHOP).await, fixture.object(SHOP).await);

    // The first button of a teardown is for all of its entries in the tab.
    let logs = dismissals(&fixture.call(json!({"action": "leftovers", "show": "logGroups"}), json!({})).await);
    assert_eq!(names(&fixture.call(logs[0].clone(), json!({})).await), ["old"]);
    assert_eq!(names(&fixture.call(json!({"action": "leftovers"}), json!({})).await), ["photos", "old"]);
    assert_eq!(names(&fixture.call(all[1].clone(), json!({})).await), ["old"]);
    assert_eq!(fixture.object(SHOP).await.unwrap()["retainedLogs"], json!(["/aws/lambda/f"]));
}

#[tokio::test(start_paused = true)]
async fn a_list_that_cannot_be_read_is_named_and_a_foreign_link_is_not_shown() {
    let fixture = with_lists(true);
    fixture.put("ebb/leftovers/cdkd/New/us-east-1.json", &json!({"version": 99}));
    let mut foreign = entry("retained", "AWS::S3::Bucket", "other", "1");
    foreign["link"] = "javascript:alert(1)".into();
    fixture.put("ebb/leftovers/cdkd/Other/us-east-1.json", &json!({"version": 1, "entries": [foreign]}));
    let page = fixture.call(json!({"action": "leftovers"}), json!({})).await;
    assert!(page.contains("ebb/leftovers/cdkd/New/us-east-1.json cannot be used: it has version 99"), "{page}");
    assert!(page.contains("<b>other</b>") && !page.contains("javascript:") && names(&page).len() == 4, "{page}");
}

#[tokio::test(start_paused = true)]
async fn a_plan_that_deletes_no_leftover_has_no_button_and_names_the_guardrail() {
    for retained in [1, 0] {
        let fixture = with_lists(true);
        let plan = json!({"id": "plan", "resources": 1});
        *fixture.machines.plan.lock().unwrap() = json!({"result": "DryRun", "plan": plan, "counts": {"retained": retained}});
        let ask = json!({"action": "askDeleteLeftovers", "stack": "Shop", "region": "us-east-1", "withData": true});
        let page = fixture.call(ask, json!({})).await;
        assert_eq!((actions(&page).is_empty(), page.contains("AllowDeleteRetained")), (retained == 1, retained == 1), "{page}");
    }
}
