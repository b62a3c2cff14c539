//! The dashboard and the command get the same view, and it comes from the bucket.

mod pushed_since;

use std::collections::BTreeMap;
use std::time::Duration;

use ebb_api::list::{ListedStack, Next, Stacks};
use ebb_api::query::Installation;
use ebb_engine::keeps::Kept;
use ebb_engine::stored::record::{Ended, RECORD_VERSION};
use ebb_engine::sweep::{Sweep, SweepRequest};
use ebb_engine::{ResourceRecord, RunRecord, Status};
use ebb_model::time::days;
use ebb_model::{Bucket, End, Instant, Put, RunResult, When};
use ebb_render::list::needs_attention;
use serde_json::{Value, json};

use super::actions;
use crate::query;
use crate::testing::{Fixture, T, nightly, run};

const STATE: &str = "cdkd/Shop/us-east-1/state.json";

fn shop() -> Fixture {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([]));
    fixture
}

/// Marks the state as a teardown does when it takes resources out.
async fn trim(fixture: &Fixture) {
    let body = fixture.object(STATE).await.unwrap().to_string();
    let metadata = BTreeMap::from([("ebb-last-modified".to_owned(), (T - days(3)).as_millis().to_string())]);
    fixture.bucket.put(STATE, Put { metadata, ..Put::json(body) }, When::Always).await.unwrap();
}

/// Stores the record and the events of a teardown. Step Functions does not know it any more.
fn ended(fixture: &Fixture, result: RunResult, resources: &[(&str, Status)]) {
    let run = run("arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:old", "Shop");
    let row = |status: Status| ResourceRecord {
        resource_type: "AWS::SQS::Queue".into(),
        status,
        message: (status == Status::Failed).then(|| "access denied".to_owned()),
        ..ResourceRecord::default()
    };
    let record = RunRecord {
        record_version: RECORD_VERSION,
        resources: resources.iter().map(|(id, status)| (format!("Shop/{id}"), row(*status))).collect(),
        ended: Some(Ended { result, at: T, message: None }),
        run,
        ..RunRecord::default()
    };
    let id = &record.run.run_id;
    fixture.put(&format!("ebb/runs/cdkd/Shop/us-east-1/{id}.json"), &json!(record));
    fixture.put(&format!("cdkd/Shop/us-east-1/deployments/{id}.jsonl"), &json!({}));
}

fn sweep_all(fixture: &Fixture) {
    fixture.schedule([nightly(&json!({"name": "all", "confirm": "all", "select": {"names": ["*"]}}))]);
}

async fn listed(fixture: &Fixture) -> ListedStack {
    let mut reply = query::handle(
        ebb_api::protocol::signed(json!({"question": "stacks", "place": {}})),
        &Installation::default(),
        &fixture.deps,
    )
    .await;
    serde_json::from_value::<Stacks>(reply["answer"].take()).unwrap().stacks.remove(0)
}

async fn tab(fixture: &Fixture, show: &str) -> String {
    fixture.call(json!({"action": "stacks", "show": show}), json!({})).await
}

#[tokio::test(start_paused = true)]
async fn a_stack_is_deleted_in_part_until_it_is_deployed_again() {
    let fixture = shop();
    trim(&fixture).await;
    let page = tab(&fixture, "left").await;
    assert!(page.contains("Deleted in part 1") && page.contains(">Shop</button>"), "also without a record: {page}");

    ended(&fixture, RunResult::Partial, &[("First", Status::Deleted), ("Queue", Status::Failed)]);
    // A run of cdkd that has changed nothing has events, too.
    fixture.put("cdkd/Shop/us-east-1/deployments/20261217T133200000Z-0a0b0c0d.jsonl", &json!({}));
    let page = tab(&fixture, "attention").await;
    assert!(page.contains("1 resource is left since today at 13:31 UTC") && page.contains(">Queue: access denied"), "{page}");
    let last = listed(&fixture).await.last_teardown.unwrap();
    assert_eq!((last.output.result, last.output.left[0].id.as_str()), (RunResult::Partial, "Shop/Queue"));

    let mut state = fixture.object(STATE).await.unwrap();
    state["lastModified"] = (T + Duration::from_mins(2)).as_millis().into();
    fixture.put(STATE, &state);
    let page = tab(&fixture, "all").await;
    assert!(page.contains("Deleted in part 0") && page.contains("Needs attention 0"), "{page}");
    assert_eq!(listed(&fixture).await.last_teardown, None);
}

/// A person may have stopped the teardown to save the stack.
#[tokio::test(start_paused = true)]
async fn the_list_says_that_a_schedule_deletes_what_a_stopped_teardown_has_left() {
    let fixture = shop();
    trim(&fixture).await;
    ended(&fixture, RunResult::Interrupted, &[("First", Status::Deleted), ("Queue", Status::Waiting)]);
    assert!(!tab(&fixture, "next").await.contains(">Shop</button>"));
    sweep_all(&fixture);
    let page = tab(&fixture, "next").await;
    assert!(
        page.contains("1 resource is left since a stop today") && page.contains("Teardown starts today at 22:00 UTC"),
        "{page}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_whole_stack_needs_attention_if_its_teardown_failed_or_was_refused() {
    for (result, status, is_swept, is_open) in [
        (RunResult::Partial, Status::Failed, false, true),
        (RunResult::Interrupted, Status::InProgress, false, true),
        (RunResult::Interrupted, Status::Waiting, true, false),
        (RunResult::Refused, Status::Waiting, false, true),
        (RunResult::Refused, Status::Waiting, true, true),
    ] {
        let fixture = shop();
        ended(&fixture, result, &[("Queue", status)]);
        if is_swept {
            sweep_all(&fixture);
        }
        let found = (needs_attention(&listed(&fixture).await), tab(&fixture, "attention").await.contains(">Shop</button>"));
        assert_eq!(found, (is_open, is_open), "{result} {status:?} {is_swept}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_dashboard_offers_no_teardown_that_a_guardrail_refuses() {
    let offers = async |fixture: &Fixture| actions(&tab(fixture, "all").await).iter().any(|one| one["action"] == "askTeardown");
    assert!(offers(&shop()).await);
    let fixture = shop();
    let mut state: Value = fixture.object(STATE).await.unwrap();
    state["terminationProtection"] = true.into();
    fixture.put(STATE, &state);
    assert!(!offers(&fixture).await && tab(&fixture, "all").await.contains("By terminationProtection"));
    let fixture = super::guardrails::configured("EBB_DENY_TYPES", "AWS::SQS::*");
    fixture.stack("Shop", &json!([]));
    assert!(!offers(&fixture).await && listed(&fixture).await.is_protected());
}

#[tokio::test(start_paused = true)]
async fn the_command_gets_the_forecast_of_the_place_that_it_names() {
    let fixture = shop();
    fixture.put("team/Shop/us-east-1/state.json", &fixture.object(STATE).await.unwrap());
    sweep_all(&fixture);
    let tonight = T + Duration::from_hours(8) + Duration::from_mins(29);
    assert_eq!(
        listed(&fixture).await.next,
        Some(Next::Scheduled { schedule: "nightly".into(), at: tonight, announced_at: None, is_earliest: false })
    );
    let question = json!({"question": "stacks", "place": {"prefix": "team"}});
    let reply = query::handle(ebb_api::protocol::signed(question), &Installation::default(), &fixture.deps).await;
    assert_eq!(reply["answer"]["stacks"][0]["next"]["is"], "stays", "{reply}");
}

#[tokio::test(start_paused = true)]
async fn an_announced_stack_is_due_now_while_it_waits_for_its_turn_after_the_notice() {
    for (started_at, due) in [(T, T + Duration::from_hours(1)), (T - Duration::from_hours(2), T)] {
        let fixture = shop();
        let input = json!({"noticeHours": 1, "request": {"name": "all", "confirm": "all", "select": {"names": ["*"]}}});
        let arn = fixture.machines.add("sweep", "tonight", &input, None);
        fixture.machines.executions.lock().unwrap().get_mut(&arn).unwrap().started_at = started_at;
        let sweep = Sweep::begin(SweepRequest::parse(&input.to_string()).unwrap(), &arn, started_at, "cdkd").unwrap();
        let chosen = json!({
            "stack": "Shop", "region": "us-east-1", "group": 0, "level": 0, "after": [], "written": {"Shop": T - days(3)},
            "forecast": {"resources": 1, "waves": 1, "seconds": 1},
        });
        let selection =
            json!({"recordVersion": RECORD_VERSION, "execution": arn, "chosen": [chosen], "excluded": [], "warnings": []});
        fixture.put(&sweep.selection_key(0), &selection);
        assert_eq!(listed(&fixture).await.next, Some(Next::Announced { sweep: "all".into(), at: due }));
    }
}

#[tokio::test(start_paused = true)]
async fn an_announced_stack_stays_with_one_that_needs_it_and_is_kept_or_deployed_again() {
    let deployed = T - days(3);
    for (kept_until, web_when_chosen, stays) in [
        (T + days(2), deployed, true),
        (T + days(1) / 2, deployed, false),
        (T - days(1), deployed - Duration::from_millis(1), true),
    ] {
        let fixture = shop();
        fixture.stack("Web", &json!([]));
        fixture.put("ebb/kept/cdkd/Web/us-east-1.json", &json!(Kept::new(kept_until, "Ana", "demo", deployed)));
        let input = json!({"noticeHours": 24, "request": {"name": "all", "confirm": "all", "select": {"names": ["*"]}}});
        let arn = fixture.machines.add("sweep", "tonight", &input, None);
        fixture.machines.executions.lock().unwrap().get_mut(&arn).unwrap().started_at = T;
        let sweep = Sweep::begin(SweepRequest::parse(&input.to_string()).unwrap(), &arn, T, "cdkd").unwrap();
        let row = |stack: &str, after: &[usize], written: Instant| {
            json!({"stack": stack, "region": "us-east-1", "group": 0, "level": after.len(), "after": after,
                "written": {stack: written}, "forecast": {"resources": 1, "waves": 1, "seconds": 1}})
        };
        let chosen = [row("Web", &[], web_when_chosen), row("Shop", &[0], deployed)];
        let selection =
            json!({"recordVersion": RECORD_VERSION, "execution": arn, "chosen": chosen, "excluded": [], "warnings": []});
        fixture.put(&sweep.selection_key(0), &selection);
        let shop = listed(&fixture).await;
        assert_eq!((shop.stays_with.as_deref(), shop.goes_at().is_none()), (stays.then_some("Web"), stays));
        assert_eq!(fixture.call(json!({"action": "stacks"}), json!({})).await.contains("Stays with Web"), stays);
    }
}

#[tokio::test(start_paused = true)]
async fn a_keep_under_another_name_is_shown_and_its_release_does_not_claim_success() {
    let fixture = shop();
    fixture.put("ebb/kept/cdkd/shop.json", &json!(Kept::new(T + days(1), "Ana", "demo", T)));
    assert!(tab(&fixture, "kept").await.contains("Is kept until tomorrow"));
    let page = fixture.call(json!({"action": "release", "stack": "Shop", "region": "us-east-1"}), json!({})).await;
    assert!(page.contains("ebb/kept/cdkd/shop.json") && !page.contains("not kept any more"), "{page}");
}

fn end(status: &str, cause: Option<Value>) -> Option<End> {
    Some(End { status: status.into(), output: None, error: None, cause: cause.map(|cause| cause.to_string()) })
}

#[tokio::test(start_paused = true)]
async fn before_the_first_delete_only_a_stop_by_a_person_needs_no_attention() {
    for (status, is_open) in [("ABORTED", false), ("TIMED_OUT", true), ("FAILED", true)] {
        for has_record in [false, true] {
            let fixture = shop();
            if has_record {
                ended(&fixture, RunResult::Interrupted, &[("Queue", Status::Waiting)]);
            }
            fixture.machines.add("teardown", "old", &json!({"stack": "Shop", "confirm": "Shop"}), end(status, None));
            assert_eq!(needs_attention(&listed(&fixture).await), is_open, "{status} {has_record}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_refused_plan_needs_attention_only_if_its_teardown_was_confirmed() {
    for is_confirmed in [true, false] {
        let (fixture, input) = (shop(), json!({"stack": "Shop", "dryRun": true, "context": {"isPlanOfTeardown": is_confirmed}}));
        let output = json!({"result": "ActiveImports", "exitCode": 2, "message": "Web imports from it"});
        let end = End { status: "SUCCEEDED".into(), output: Some(output.to_string()), error: None, cause: None };
        fixture.machines.add("teardown", "console-plan-Shop-a9aa6947d4", &input, Some(end));
        assert_eq!(needs_attention(&listed(&fixture).await), is_confirmed);
    }
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_a_sweep_by_hand_has_left_needs_attention_until_someone_acts() {
    for (then, is_open) in [("nothing", true), ("keep", false), ("deploy", false), ("schedule", false)] {
        let (fixture, input) = (shop(), json!({"name": "manual", "confirm": "manual", "select": {"dueTag": "until"}}));
        let left = json!({
            "stack": "Shop", "region": "us-east-1", "code": "PartlyTagged", "problem": "PartlyTagged", "reason": "Db has no tag",
        });
        fixture.machines.add("sweep", "by-hand", &input, end("FAILED", Some(json!({"result": "Partial", "excluded": [left]}))));
        let mut state = fixture.object(STATE).await.unwrap();
        state["lastModified"] = (T + Duration::from_mins(2)).as_millis().into();
        match then {
            "keep" => fixture.put("ebb/kept/cdkd/Shop/us-east-1.json", &json!(Kept::new(T + days(1), "Ana", "demo", T))),
            "deploy" => fixture.put(STATE, &state),
            "schedule" => sweep_all(&fixture),
            _ => assert!(tab(&fixture, "attention").await.contains("The sweep manual has left it: Db has no tag.")),
        }
        assert_eq!(needs_attention(&listed(&fixture).await), is_open, "{then}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_page_of_a_stack_has_the_table_of_its_journal_and_a_user_without_an_import() {
    let fixture = shop();
    let page = async || fixture.call(json!({"action": "showStack", "stack": "Shop", "region": "us-east-1"}), json!({})).await;
    let create = json!({
        "logicalId": "Orders", "changeType": "CREATE", "resourceType": "AWS::DynamoDB::Table", "physicalId": "shop-orders",
        "physicalIdRecoveredFromError": true,
    });
    let journal = json!({"journalVersion": 1, "segments": [{"failedOperations": [create]}]});
    fixture.put("cdkd/Shop/us-east-1/rollback-journal.json", &journal);
    let alone = page().await;
    assert!(alone.contains("<b>Orders") && !alone.contains("Other stacks use it"), "{alone}");
    let properties = json!({"Environment": {"Variables": {"TABLE": "shop-orders"}}});
    let function = json!({"resourceType": "AWS::Lambda::Function", "physicalId": "api", "properties": properties});
    fixture.put("cdkd/Web/us-east-1/state.json", &json!({"version": 9, "region": "us-east-1", "resources": {"Api": function}}));
    let used = page().await;
    assert!(used.contains("Web in us-east-1 uses Orders"), "{used}");
}

#[tokio::test(start_paused = true)]
async fn the_list_has_the_lock_of_a_first_deployment_that_has_written_nothing_else() {
    let fixture = shop();
    for (stack, expires_at) in [("Shop", T + days(1)), ("New", T + days(1)), ("Cancelled", T - days(1))] {
        let lock = json!({"owner": "runner@ci:1", "timestamp": T - days(2), "expiresAt": expires_at, "operation": "deploy"});
        fixture.put(&format!("cdkd/{stack}/us-east-1/lock.json"), &lock);
    }
    let reply = query::handle(
        ebb_api::protocol::signed(json!({"question": "stacks", "place": {}})),
        &Installation::default(),
        &fixture.deps,
    )
    .await;
    let [other] = &reply["answer"]["otherLocks"].as_array().unwrap()[..] else { panic!("{reply}") };
    assert_eq!([&other["stack"], &other["region"], &other["lock"]["owner"]], ["New", "us-east-1", "runner@ci:1"]);
    assert_eq!(reply["answer"]["stacks"][0]["status"][0]["is"], "locked");
}

#[tokio::test(start_paused = true)]
async fn an_expired_lock_counts_while_its_holder_waits_for_a_resource() {
    for (started_at, is_locked) in [(T - Duration::from_mins(35), true), (T - days(1), false)] {
        let fixture = Fixture::new();
        let lock = json!({"owner": "runner@ci:1", "timestamp": started_at, "expiresAt": started_at + Duration::from_mins(30), "operation": "deploy"});
        fixture.put("cdkd/New/us-east-1/lock.json", &lock);
        let event = json!({"timestamp": ebb_model::text::iso(started_at), "eventType": "RESOURCE_STARTED", "logicalId": "Db"});
        fixture.put("cdkd/New/us-east-1/deployments/20260815T093012123Z-1a2b3c4d.jsonl", &event);
        let reply = query::handle(
            ebb_api::protocol::signed(json!({"question": "stacks", "place": {}})),
            &Installation::default(),
            &fixture.deps,
        )
        .await;
        assert_eq!(reply["answer"]["otherLocks"][0]["stack"] == "New", is_locked, "{reply}");
    }
}

#[tokio::test(start_paused = true)]
async fn right_after_a_stop_the_list_has_no_count_and_the_report_says_why_there_is_none() {
    let fixture = shop();
    trim(&fixture).await;
    let execution = fixture.machines.add("teardown", "old", &json!({"stack": "Shop", "confirm": "Shop"}), end("ABORTED", None));
    let page = tab(&fixture, "all").await;
    assert!(page.contains("it is not known how much is left") && !page.contains("0 resources"), "{page}");
    let page = fixture.call(json!({"action": "showReport", "execution": execution}), json!({})).await;
    assert!(page.contains("Ebb writes one within minutes") && !page.contains("another account"), "{page}");
}

/// Adds a teardown that was refused before it took the lock, and returns its execution.
fn refused(fixture: &Fixture, result: &str, refusal: Option<&str>, message: &str) -> String {
    let cause = json!({"result": result, "refusal": refusal, "message": message});
    fixture.machines.add("teardown", "by-hand", &json!({"stack": "Shop", "confirm": "Shop"}), end("FAILED", Some(cause)))
}

#[tokio::test(start_paused = true)]
async fn both_widgets_have_the_reason_of_a_refusal_and_one_verdict() {
    for (refusal, message, is_open) in
        [("Kept", "Ana keeps it", false), ("DeployedAgain", "It was deployed after the plan", true)]
    {
        let fixture = shop();
        let execution = refused(&fixture, "Refused", Some(refusal), message);
        assert_eq!(needs_attention(&listed(&fixture).await), is_open);
        let page = fixture.call(json!({"action": "ended"}), json!({})).await;
        assert!(page.contains(message) && page.contains("on purpose") != is_open, "{page}");
        let page = fixture.call(json!({"action": "showReport", "execution": execution}), json!({})).await;
        assert!(page.contains(message) && !page.contains("another account"), "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_refusal_for_other_stacks_lapses() {
    for (result, refusal, lapses) in [("ActiveImports", None, true), ("LockHeld", Some("LockedByOther"), false)] {
        let fixture = shop();
        refused(&fixture, result, refusal, "no");
        tokio::time::advance(days(13)).await;
        assert!(needs_attention(&listed(&fixture).await));
        tokio::time::advance(days(2)).await;
        assert_eq!(needs_attention(&listed(&fixture).await), !lapses, "{result}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_locks_of_a_nested_stack_and_of_a_first_deployment_have_buttons() {
    let fixture = shop();
    for stack in ["Shop~Child", "New"] {
        let lock = json!({"owner": "runner@ci:1", "timestamp": T, "expiresAt": T + days(1), "operation": "deploy"});
        fixture.put(&format!("cdkd/{stack}/us-east-1/lock.json"), &lock);
    }
    let unlocks = Vec::from_iter(actions(&tab(&fixture, "all").await).into_iter().filter(|one| one["action"] == "askUnlock"));
    assert_eq!(Vec::from_iter(unlocks.iter().map(|one| &one["stack"])), ["New", "Shop~Child"]);
    let form = fixture.call(unlocks[1].clone(), json!({})).await;
    fixture.call(actions(&form)[0].clone(), json!({"confirm": "Shop~Child"})).await;
    assert_eq!(fixture.machines.calls.lock().unwrap()[0]["stack"], "Shop~Child");
}

#[tokio::test(start_paused = true)]
async fn a_denied_keep_or_release_first_says_what_has_not_happened() {
    let fixture = shop();
    fixture.put("ebb/kept/cdkd/Shop/us-east-1.json", &json!(Kept::new(T + days(1), "Ana", "demo", T)));
    *fixture.bucket.rules.denied.lock().unwrap() = Some("ebb/kept/cdkd/Shop/us-east-1.json");
    for (action, first) in [("keep", "The keep has failed, so Ebb may still delete"), ("release", "The release has failed, so")] {
        let action = json!({"action": action, "stack": "Shop", "region": "us-east-1", "until": T + days(1)});
        let page = fixture.call(action, json!({"days": "7", "who": "Bo", "why": "demo"})).await;
        assert!(page.contains(&format!("<p>{first}")) && page.contains("Access Denied"), "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_page_of_a_stack_counts_retained_data_too() {
    let fixture = Fixture::new();
    let table = |name: &str, policy: &str| json!({"resourceType": "AWS::DynamoDB::Table", "physicalId": name, "properties": {}, "deletionPolicy": policy});
    let resources = json!({"Orders": table("orders", "Retain"), "Carts": table("carts", "Delete")});
    fixture.put(STATE, &json!({"version": 9, "region": "us-east-1", "resources": resources}));
    let page = fixture.call(json!({"action": "showStack", "stack": "Shop", "region": "us-east-1"}), json!({})).await;
    assert!(page.contains("<b>2</b> <span>can have data"), "{page}");
}
