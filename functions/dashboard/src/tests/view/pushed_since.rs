//! Which pushes of the reference preview end the attention that a refusal has asked for. Each refusal ends a second after `T`.

use std::time::Duration;

use ebb_api::history::{Attention, HistoryFilter};
use ebb_api::list::Stacks;
use ebb_api::query::Installation;
use ebb_model::time::days;
use ebb_model::{Bucket, End, Instant, Put, Request, StackKey, StackRef, When, run_id};
use ebb_render::list::needs_attention;
use ebb_service::history::{Reach, page};
use ebb_testing::reference::{self, API, DATA, WEB};
use serde_json::{Value, json};

use crate::query;
use crate::testing::{Fixture, T};
use crate::tests::forecast::really_chosen;

const REFUSED_AT: Instant = Instant::from_millis(1_797_514_261_000);
const NONE: [&str; 0] = [];

fn preview(age: Duration) -> Fixture {
    let fixture = Fixture::new();
    reference::deploy(&fixture.bucket.memory, T - age);
    fixture
}

fn fail(fixture: &Fixture, machine: &str, name: &str, request: &Value, output: &Value) {
    let error = output["result"].as_str().map(str::to_owned);
    let end = End { status: "FAILED".into(), output: None, error, cause: Some(output.to_string()) };
    fixture.machines.add(machine, name, request, Some(end));
}

fn request(stack: &str) -> Value {
    json!({"stack": stack, "confirm": stack, "region": "us-east-1"})
}

fn refusal(stack: &str, result: &str) -> Value {
    json!({"result": result, "exitCode": 1, "message": "refused", "stack": stack, "region": "us-east-1"})
}

/// Records what `ebb destroy` of two stacks leaves in the history if it meets a lock.
fn refuse_both(fixture: &Fixture, ends: [(&str, &str); 2]) {
    for (n, (stack, result)) in ends.into_iter().enumerate() {
        let other = StackRef { stack: ends[1 - n].0.into(), region: "us-east-1".into() };
        fail(
            fixture,
            "teardown",
            stack,
            &Request::from_json(&request(stack)).with_other_locks(&[other]).to_json(),
            &refusal(stack, result),
        );
    }
}

/// Writes the events of a push that changes nothing, and reaches only this stack.
fn push_only(fixture: &Fixture, stack: &str, started_at: Instant, ended_at: Instant) {
    let (key, body) = reference::events_of_push(&StackKey::new("cdkd", stack, "us-east-1"), "unchanged", started_at);
    fixture.bucket.memory.raw_version(&key, Some(&body), ended_at);
}

async fn list(fixture: &Fixture) -> Stacks {
    let question = json!({"question": "stacks", "place": {}});
    let mut reply = Box::pin(query::handle(ebb_api::protocol::signed(question), &Installation::default(), &fixture.deps)).await;
    serde_json::from_value(reply["answer"].take()).unwrap()
}

/// The stacks that need attention, by name. The list, the dashboard and the history have to agree.
async fn in_need(fixture: &Fixture) -> Vec<String> {
    let listed = Vec::from_iter(list(fixture).await.stacks.into_iter().filter(needs_attention).map(|row| row.stack));
    let dashboard = fixture.call(json!({"action": "stacks", "show": "attention"}), json!({})).await;
    assert!(dashboard.contains(&format!("Needs attention {}", listed.len())), "{dashboard}");
    let mut in_history = Vec::new();
    for run in Box::pin(page(&HistoryFilter::default(), None, Reach::AllAccounts, &fixture.deps)).await.unwrap().runs {
        if run.is_open() {
            in_history.extend(run.stack.map(|at| at.stack));
        }
        in_history.extend(run.stacks.into_iter().filter(|left| left.attention == Attention::Open).map(|left| left.stack.stack));
    }
    in_history.sort();
    in_history.dedup();
    assert_eq!(in_history, listed);
    listed
}

/// Lets a sweep by age choose the preview, and refuses the teardown of `Web`.
async fn refuse_in_sweep(fixture: &Fixture, name: &str) {
    let input = json!({"name": "previews", "confirm": "previews", "select": {"names": ["Preview-*"], "olderThan": "3d"}});
    assert_eq!(really_chosen(fixture, &input, name, T).await.len(), 3);
    let sweep = run_id(&format!("arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:{name}"), T);
    fail(fixture, "teardown", &format!("{sweep}-0.0-{WEB}"), &request(WEB), &refusal(WEB, "Refused"));
    let left =
        json!({"stack": WEB, "region": "us-east-1", "code": "PartlyTagged", "problem": "PartlyTagged", "reason": "no tag"});
    fail(fixture, "sweep", name, &input, &json!({"result": "Partial", "excluded": [left]}));
}

#[tokio::test(start_paused = true)]
async fn a_failed_push_in_a_needed_stack_ends_the_refusal_of_a_sweep_if_it_makes_the_stack_young() {
    // After twice the period, the next sweep takes the stack again.
    for (days, push, expected) in [(4, "failed-in-data", &NONE[..]), (7, "failed-in-data", &[WEB]), (4, "platform", &[WEB])] {
        let fixture = preview(ebb_model::time::days(days));
        refuse_in_sweep(&fixture, "tonight").await;
        assert_eq!(in_need(&fixture).await, [WEB]);
        reference::push(&fixture.bucket.memory, push, T + Duration::from_mins(1));
        assert_eq!(in_need(&fixture).await, expected, "{push} after {days} days");
    }
}

#[tokio::test(start_paused = true)]
async fn each_further_sweep_costs_one_read() {
    let mut reads = Vec::new();
    for sweeps in [1, 6] {
        let mut fixture = preview(days(4));
        for n in 0..sweeps {
            refuse_in_sweep(&fixture, &format!("night-{n}")).await;
        }
        reference::push(&fixture.bucket.memory, "failed-in-data", T + Duration::from_mins(1));
        fixture.restart();
        fixture.requests();
        Box::pin(page(&HistoryFilter::default(), None, Reach::AllAccounts, &fixture.deps)).await.unwrap();
        reads.push(fixture.requests().len());
    }
    assert!(reads[1] <= reads[0] + 5, "{reads:?}");
}

#[tokio::test(start_paused = true)]
async fn a_push_that_changes_nothing_ends_a_refusal_if_it_begins_afterwards() {
    for result in ["Refused", "LockHeld"] {
        for (pushed, started_at, expected) in
            [(WEB, T + Duration::from_mins(1), &NONE[..]), (WEB, T, &[WEB]), (API, T + Duration::from_mins(1), &[WEB])]
        {
            let fixture = preview(days(1));
            fail(&fixture, "teardown", "by-hand", &request(WEB), &refusal(WEB, result));
            push_only(&fixture, pushed, started_at, started_at + Duration::from_mins(1));
            assert_eq!(in_need(&fixture).await, expected, "{result} {pushed} {started_at:?}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_push_of_another_stack_of_the_command_ends_the_advice_but_hides_no_stack() {
    for (pushed, expected) in [(WEB, &[DATA][..]), (DATA, &[WEB]), (API, &[DATA, WEB])] {
        let fixture = preview(days(1));
        push_only(&fixture, DATA, T - Duration::from_mins(1), T + Duration::from_mins(1));
        refuse_both(&fixture, [(DATA, "LockHeld"), (WEB, "Refused")]);
        push_only(&fixture, pushed, T + Duration::from_mins(60), T + Duration::from_mins(61));
        assert_eq!(in_need(&fixture).await, expected, "{pushed}");
        for last in list(&fixture).await.stacks.into_iter().filter_map(|row| row.last_teardown) {
            assert_eq!(last.is_other_deployed, pushed != API, "{pushed}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_push_of_an_importer_ends_only_the_advice_that_takes_that_importer() {
    for is_held in [false, true] {
        let fixture = preview(days(1));
        let mut output = refusal(DATA, "ActiveImports");
        output["usedBy"] = json!({"stacks": [{"stack": API, "region": "us-east-1", "isHeld": is_held}]});
        fail(&fixture, "teardown", "by-hand", &request(DATA), &output);
        push_only(&fixture, API, T + Duration::from_mins(1), T + Duration::from_mins(2));
        assert_eq!(in_need(&fixture).await, [DATA], "{is_held}");
        let history = Box::pin(page(&HistoryFilter::default(), None, Reach::AllAccounts, &fixture.deps)).await.unwrap();
        assert_eq!(history.runs[0].is_other_deployed, !is_held);
    }
}

#[tokio::test(start_paused = true)]
async fn the_deployment_that_had_the_lock_does_not_count_in_any_stack_but_the_next_one_does() {
    for next in ["unchanged", "failed-in-data"] {
        let fixture = preview(days(1));
        refuse_both(&fixture, [(DATA, "ActiveImports"), (API, "Refused")]);
        // It is in `Data` at the refusal, and then changes `Api`.
        reference::push(&fixture.bucket.memory, "api-changed", REFUSED_AT - Duration::from_millis(100));
        assert_eq!(in_need(&fixture).await, [API, DATA]);
        reference::push(&fixture.bucket.memory, next, T + Duration::from_mins(1));
        assert_eq!(in_need(&fixture).await, NONE, "{next}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_is_deleted_in_part_still_needs_attention_but_its_advice_spares_the_pushed_stack() {
    let fixture = preview(days(1));
    let key = StackKey::new("cdkd", DATA, "us-east-1").state();
    let body = fixture.object(&key).await.unwrap().to_string();
    let metadata = [("ebb-last-modified".to_owned(), (T - days(1)).as_millis().to_string())].into();
    fixture.bucket.put(&key, Put { metadata, ..Put::json(body) }, When::Always).await.unwrap();
    fail(&fixture, "teardown", "earlier", &request(DATA), &refusal(DATA, "Partial"));
    refuse_both(&fixture, [(DATA, "LockHeld"), (WEB, "Refused")]);
    let is_web_deployed = async || {
        let last = list(&fixture).await.stacks.into_iter().find(|row| row.stack == DATA).unwrap().last_teardown.unwrap();
        assert!(last.request_with_other_locks.is_some(), "without it, the command would advise this stack alone");
        last.is_other_deployed
    };
    assert!(!is_web_deployed().await);
    push_only(&fixture, WEB, T + Duration::from_mins(1), T + Duration::from_mins(2));
    assert_eq!(in_need(&fixture).await, [DATA]);
    assert!(is_web_deployed().await);
}
