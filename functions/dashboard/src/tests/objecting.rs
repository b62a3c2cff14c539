//! What a person needs to object who has only the dashboard.

use std::sync::Arc;

use ebb_api::query::Installation;
use ebb_engine::Guardrails;
use ebb_engine::keeps::Kept;
use ebb_engine::saving::Among;
use ebb_engine::stored::record::RECORD_VERSION;
use ebb_engine::sweep::{Sweep, SweepRequest};
use ebb_model::aws::Services;
use ebb_model::request::saving::plan_that_only_saves;
use ebb_model::time::days;
use ebb_model::{End, Run, RunResult};
use ebb_service::schedule::preview;
use ebb_store::saving::{Saver, Wish};
use ebb_testing::SingleAccount;
use serde_json::{Value, json};

use crate::testing::{Fixture, T, nightly};

const AT_RISK: &str = "A teardown of Shop is running. It can still delete";

async fn show(fixture: &Fixture, action: &str) -> String {
    fixture.call(json!({"action": action, "stack": "Shop", "region": "us-east-1"}), json!({})).await
}

async fn save(fixture: &Fixture, names: &[&str]) {
    let retain_resources = names.iter().map(ToString::to_string).collect();
    let run = Run { stack: "Shop".into(), region: "us-east-1".into(), retain_resources, ..ebb_testing::run() };
    let bucket = &*fixture.bucket;
    let saver = Saver { bucket, clock: &*fixture.deps.services.clock, ignored: &fixture.deps.guardrails.ignored_prefixes };
    assert!(saver.save(&Wish::read(bucket, &run, Among::Both).await.unwrap()).await.unwrap().is_complete());
}

fn lock_for_teardown(fixture: &Fixture) {
    let lock = json!({"owner": "ebb@1:r/m/n", "timestamp": T, "expiresAt": T + days(1), "operation": "destroy"});
    fixture.put("cdkd/Shop/us-east-1/lock.json", &lock);
}

/// Starts a sweep that has chosen `Shop` and `Blog` in its first location.
fn sweep(fixture: &Fixture, notice_hours: u64, mut request: Value) {
    (request["name"], request["confirm"]) = ("old".into(), "old".into());
    request["select"] = json!({"olderThan": "1d"});
    let input = if notice_hours == 0 { request } else { json!({"noticeHours": notice_hours, "request": request}) };
    let arn = fixture.machines.add("sweep", "tonight", &input, None);
    let sweep = Sweep::begin(SweepRequest::parse(&input.to_string()).unwrap(), &arn, T, "cdkd").unwrap();
    let chosen = ["Shop", "Blog"].map(|stack| {
        json!({"stack": stack, "region": "us-east-1", "group": 0, "level": 0, "after": [], "written": {stack: T - days(3)},
            "forecast": {"resources": 1, "waves": 1, "seconds": 1}})
    });
    let selection = json!({"recordVersion": RECORD_VERSION, "execution": arn, "chosen": chosen, "excluded": [], "warnings": []});
    fixture.put(&sweep.selection_key(0), &selection);
}

#[tokio::test(start_paused = true)]
async fn a_sweep_without_a_notice_has_a_card_with_what_is_left() {
    for operates in [true, false] {
        let fixture = Fixture::with(operates);
        fixture.stack("Blog", &json!([]));
        sweep(&fixture, 0, json!({}));
        let page = show(&fixture, "running").await;
        assert!(page.contains("<h3>Deleting 1 stack</h3>") && page.contains("<b>Blog</b>"), "{page}");
        assert_eq!(page.contains("Stop the sweep old (account 123456789012)?"), operates);
        let list = show(&fixture, "stacks").await;
        assert!(list.contains("Teardown starts") && list.contains("by the sweep old"), "{list}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_notice_of_a_sweep_of_leftovers_counts_the_stacks_that_no_one_has_kept_or_saved() {
    let fixture = Fixture::new();
    for stack in ["Shop", "Blog"] {
        let table = json!({"kind": "retained", "id": format!("{stack}/Orders"), "type": "AWS::DynamoDB::Table", "physicalId": stack,
            "why": "", "leftAt": T - days(3), "runId": "1", "identifier": {}, "cause": "deletionPolicy"});
        fixture.put(&format!("ebb/leftovers/cdkd/{stack}/us-east-1.json"), &json!({"version": 3, "entries": [table]}));
    }
    sweep(&fixture, 24, json!({"onlyLeftovers": true}));
    assert!(show(&fixture, "running").await.contains("The leftovers of 2 stacks will be deleted tomorrow"));
    fixture.put("ebb/kept/cdkd/Blog/us-east-1.json", &json!(Kept::new(T + days(2), "Ana", "demo", T)));
    assert!(show(&fixture, "running").await.contains("The leftovers of 1 stack will be deleted tomorrow"));
    save(&fixture, &["Orders"]).await;
    assert!(show(&fixture, "running").await.contains("Nothing is left to delete"));
    assert!(!show(&fixture, "leftovers").await.contains(AT_RISK));
    lock_for_teardown(&fixture);
    assert!(show(&fixture, "leftovers").await.contains(AT_RISK));
}

#[tokio::test(start_paused = true)]
async fn a_stack_under_another_prefix_is_not_shown_as_its_namesake() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([]));
    sweep(&fixture, 24, json!({"prefix": "team"}));
    let page = show(&fixture, "running").await;
    assert!(page.contains("another account or prefix") && !page.contains("Shop"), "{page}");
}

#[tokio::test(start_paused = true)]
async fn a_sweep_of_another_account_has_a_card_without_the_namesakes_here() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([]));
    sweep(&fixture, 24, json!({"accountIds": ["210987654321"]}));
    let page = show(&fixture, "running").await;
    for words in
        ["Stacks will be deleted tomorrow", "Stop the sweep old (account 210987654321)?", "It chooses", "ebb watch tonight"]
    {
        assert!(page.contains(words) && !page.contains("Shop"), "{words}: {page}");
    }
}

fn without_bucket(variables: &[(&str, &str)]) -> Fixture {
    let mut fixture = Fixture::new();
    let account = SingleAccount::new(fixture.bucket.clone());
    account.refuses(Some(RunResult::BucketNotFound.because("no such bucket")));
    fixture.deps.services = Services { accounts: Arc::clone(&account) as _, ..fixture.deps.services };
    let var = |name: &str| variables.iter().chain(&[("EBB_APP", "ebb")]).find(|one| one.0 == name).map(|one| one.1.to_owned());
    fixture.deps.guardrails = Guardrails::from_vars(var).unwrap();
    fixture
}

#[tokio::test(start_paused = true)]
async fn only_an_installation_for_other_accounts_is_healthy_without_a_bucket_but_each_can_stop() {
    let roles = ("EBB_ALLOWED_TARGET_ROLES", "arn:aws:iam::*:role/ebb-target");
    for (variables, is_healthy) in [(&[roles][..], true), (&[], false), (&[roles, ("EBB_STATE_BUCKET", "mistyped")], false)] {
        let fixture = without_bucket(variables);
        sweep(&fixture, 0, json!({"accountIds": ["210987654321"]}));
        for widget in ["stacks", "running", "leftovers"] {
            assert_eq!(!show(&fixture, widget).await.contains("such bucket"), is_healthy, "{widget} {variables:?}");
        }
        assert!(show(&fixture, "running").await.contains("Stop the sweep old"));
    }
}

fn deploy(fixture: &Fixture, stack: &str, resources: &[(&str, &str)]) {
    let mut state = json!({"version": 9, "stackName": stack, "region": "us-east-1", "lastModified": T - days(1), "outputs": {}});
    for (id, resource_type) in resources {
        state["resources"][id] = json!({"physicalId": id, "resourceType": resource_type, "dependencies": [], "properties": {}});
    }
    fixture.put(&format!("cdkd/{stack}/us-east-1/state.json"), &state);
}

#[tokio::test(start_paused = true)]
async fn the_page_of_a_stack_shows_what_is_saved_and_offers_to_save_the_rest() {
    let fixture = Fixture::new();
    let table = "AWS::DynamoDB::Table";
    deploy(&fixture, "Shop", &[("Orders", table), ("Carts", table), ("Child", "AWS::CloudFormation::Stack")]);
    deploy(&fixture, "Shop~Child", &[("Bills", table)]);
    assert!(!show(&fixture, "showStack").await.contains("restored or replaced"));
    save(&fixture, &["Orders", "Child"]).await;

    let page = show(&fixture, "showStack").await;
    let (saved, deleted) = page.split_once("Saved for good").unwrap().1.split_once("Deleted with their contents").unwrap();
    assert!(saved.contains("Orders") && saved.contains("Bills") && !saved.contains("Carts"), "{saved}");
    assert!(saved.contains("restored or replaced later. Save that again with <code>ebb save</code>"), "{saved}");
    assert!(deleted.contains("Save Carts of Shop in us-east-1 (account 123456789012) for good?"), "{deleted}");
    assert_eq!(page.matches(">Save<").count(), 1);

    lock_for_teardown(&fixture);
    let page = show(&fixture, "showStack").await;
    assert!(page.contains(AT_RISK) && !page.contains("Saved for good"), "{page}");
}

async fn saved_data(fixture: &Fixture, mut question: Value) -> Value {
    question["place"] = json!({});
    crate::query::handle(ebb_api::protocol::signed(question), &Installation::default(), &fixture.deps).await["answer"]["savedData"].take()
}

#[tokio::test(start_paused = true)]
async fn the_overviews_have_the_saved_data_of_deployed_stacks() {
    let fixture = Fixture::new();
    let table = "AWS::DynamoDB::Table";
    deploy(&fixture, "Shop", &[("Orders", table), ("Carts", table)]);
    deploy(&fixture, "Blog", &[("Posts", table)]);
    let overviews = [json!({"question": "stacks"}), json!({"question": "leftovers"})];
    assert!(!show(&fixture, "stacks").await.contains("Saved data"));
    save(&fixture, &["Orders"]).await;
    for question in &overviews {
        let expected = json!([{"stack": "Shop", "region": "us-east-1", "data": ["table Orders"]}]);
        assert_eq!(saved_data(&fixture, question.clone()).await, expected);
    }
    assert!(show(&fixture, "stacks").await.contains("Saved data in deployed stacks: Shop in us-east-1 (table Orders)."));
    assert_eq!(saved_data(&fixture, json!({"question": "leftovers", "region": "eu-west-1"})).await, Value::Null);

    // The choice follows the table into another stack.
    deploy(&fixture, "Shop", &[("Carts", table)]);
    deploy(&fixture, "Blog", &[("Orders", table)]);
    assert_eq!(saved_data(&fixture, overviews[0].clone()).await[0]["stack"], "Blog");
    deploy(&fixture, "Blog", &[("Posts", table)]);
    assert_eq!(saved_data(&fixture, overviews[0].clone()).await, Value::Null);
}

#[tokio::test(start_paused = true)]
async fn the_saved_data_costs_no_request_for_each_stack_or_for_each_mark() {
    for (stacks, marks) in [(100, 0), (0, 100)] {
        let mut fixture = Fixture::new();
        deploy(&fixture, "Shop", &[("Orders", "AWS::DynamoDB::Table")]);
        for n in 0..stacks {
            deploy(&fixture, &format!("Other{n}"), &[(&format!("Table{n}"), "AWS::DynamoDB::Table")]);
        }
        for n in 0..marks {
            fixture.put(&format!("ebb/retained/us-east-1/{n}.json"), &json!({"markVersion": 4, "holders": []}));
        }
        save(&fixture, &["Orders"]).await;
        show(&fixture, "stacks").await;
        fixture.restart();
        fixture.requests();
        assert!(show(&fixture, "stacks").await.contains("(table Orders)"));
        let requests = fixture.requests();
        assert!(requests.len() <= 10, "{requests:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_keep_in_a_form_that_was_open_during_the_teardown_points_to_the_way_back() {
    let fixture = Fixture::new();
    fixture.stack("Blog", &json!([]));
    for (stack, is_deleted) in [("Shop", true), ("Blog", false)] {
        let keep = json!({"action": "keep", "stack": stack, "region": "us-east-1"});
        let page = fixture.call(keep, json!({"days": "7", "who": "Ana", "why": "demo"})).await;
        assert_eq!(page.contains("is already deleted, so only its leftovers are kept until Thu, 24 Dec"), is_deleted, "{page}");
        assert_eq!(page.contains(&format!("ebb restore {stack} --stack-region us-east-1")), is_deleted, "{page}");
        assert_eq!(page.contains("is kept until"), !is_deleted, "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_viewer_cannot_save_and_an_unreadable_answer_is_not_saved() {
    let save = json!({"action": "save", "stack": "Shop", "region": "us-east-1", "resource": "Orders"});
    let viewer = Fixture::with(false);
    assert!(
        viewer.call(save.clone(), json!({})).await.contains("only shows") && viewer.machines.calls.lock().unwrap().is_empty()
    );
    assert!(Fixture::new().call(save, json!({})).await.contains("The saving has failed"));
}

#[tokio::test(start_paused = true)]
async fn the_history_shows_an_objection_only_if_it_has_failed() {
    let objection = json!({"requestedBy": "210987654321", "request": {"objection": {}}});
    for (input, status, is_shown) in [(objection.clone(), "SUCCEEDED", false), (objection, "FAILED", true)] {
        let fixture = Fixture::new();
        fixture.machines.add(
            "teardown",
            "x",
            &input,
            Some(End { status: status.into(), output: None, error: None, cause: None }),
        );
        assert_eq!(!show(&fixture, "ended").await.contains("No teardown has ended"), is_shown, "{input}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_schedule_with_a_confirmation_is_refused() {
    let fixture = Fixture::new();
    fixture.stack("Shop", &json!([]));
    for (field, is_refused) in [("confirmResources", true), ("retainResources", false)] {
        let schedule = nightly(&json!({"stack": "Shop", "confirm": "Shop", field: ["Queue"]}));
        let refusal = preview(&schedule.definition, &fixture.deps).await.err();
        assert_eq!(refusal.is_some_and(|why| why.message.contains("`confirmResources` is not possible")), is_refused);
    }
}

#[tokio::test(start_paused = true)]
async fn a_refused_command_that_saves_is_one_run() {
    let refusal = Some(json!({"result": "Refused", "refusal": "Kept", "stack": "Shop", "region": "us-east-1"}).to_string());
    let end = |status: &str| Some(End { status: status.into(), output: refusal.clone(), error: None, cause: refusal.clone() });
    let plan = json!({"stack": "Shop", "dryRun": true, "retainResources": ["Orders"], "context": {"isPlanOfTeardown": true}});
    let saving = json!({"stack": "Shop", "confirm": "Shop", "retainResources": ["Orders"], "plan": plan_that_only_saves()});
    let both = [("console-plan-Shop-1a2b3c4d5e", plan, end("SUCCEEDED")), ("Shop-5e4d3c2b1a", saving, end("FAILED"))];
    for executions in [&both[..], &both[..1], &both[1..]] {
        let fixture = Fixture::new();
        fixture.stack("Shop", &json!([]));
        for (name, input, end) in executions {
            fixture.machines.add("teardown", name, input, end.clone());
        }
        assert_eq!(show(&fixture, "ended").await.matches("<b>Shop</b>").count(), 1, "{}", executions[0].0);
    }
}
