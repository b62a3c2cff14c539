use std::time::Duration;

use ebb_api::payload::PlannerRequest;
use ebb_engine::keeps::Kept;
use ebb_model::{BucketErrorKind, Execution, Instant, RunResult, run_id};
use serde_json::{Value, json};

use crate::check::{CheckAnswer, CheckNext};
use crate::handlers::planner::handle;
use crate::testing::*;

const NETWORK_KEY: &str = "cdkd/EdgeNetwork/us-east-1/state.json";

fn teardown(stack: &str, region: &str) -> Value {
    json!({"stack": stack, "region": region, "confirm": stack})
}

/// Asserts that the answer is a refusal with this result and the next step of its cause. Returns its message.
#[track_caller]
fn refused(answer: &CheckAnswer, run_result: RunResult) -> String {
    let next = if answer.output.is_some() { CheckNext::Answer } else { CheckNext::Refuse };
    assert_eq!((answer.next, answer.fail.error.as_deref()), (next, Some(run_result.name())), "{answer:?}");
    assert!(answer.run.is_none());
    let cause: Value = serde_json::from_str(answer.fail.cause.as_deref().unwrap()).unwrap();
    assert_eq!((&cause["result"], &cause["exitCode"]), (&json!(run_result.name()), &json!(run_result.exit_code())));
    let refusal: Option<ebb_model::Refusal> = serde_json::from_value(cause["refusal"].clone()).unwrap();
    assert!(refusal.is_some() || run_result != RunResult::Refused, "{cause}");
    let (step, said) =
        (refusal.map_or(run_result.next_step(), ebb_model::Refusal::next_step), cause["nextStep"].as_str().unwrap());
    assert!(if cause["choices"].is_null() { said == step } else { said.starts_with(step) }, "{cause}");
    cause["message"].as_str().unwrap().to_owned()
}

/// Checks the stack EdgeNetwork with this state.
async fn check_of(state: &str) -> CheckAnswer {
    let fixture = Fixture::new();
    fixture.put(NETWORK_KEY, state);
    let before = fixture.everything();
    let answer = fixture.check(teardown("EdgeNetwork", "us-east-1")).await;
    assert_eq!(fixture.everything(), before, "a check changes nothing");
    answer
}

#[tokio::test(start_paused = true)]
async fn check_returns_the_run_of_the_execution() {
    let fixture = Fixture::new();
    fixture.put(NETWORK_KEY, NETWORK);
    let answer = fixture.check(teardown("EdgeNetwork", "us-east-1")).await;
    let mut expected = run("EdgeNetwork", "us-east-1", json!({}));
    // The parameter `AllowDeleteRetained` is empty.
    expected.denied_options = vec!["deleteRetained".to_owned()];
    assert_eq!((answer.next, answer.run.as_ref()), (CheckNext::Lock, Some(&expected)));
    let answer = fixture.check(json!({"stack": "EdgeNetwork", "region": "us-east-1", "dryRun": true})).await;
    expected.dry_run = true;
    assert_eq!((answer.next, answer.run), (CheckNext::DryRun, Some(expected)));
}

#[tokio::test(start_paused = true)]
async fn the_error_for_the_consoles_default_input_contains_an_example() {
    let fixture = Fixture::new();
    let comment = json!({"Comment": "Insert your JSON here"});
    for input in [comment, json!({}), json!("x"), json!({"stack": "S", "confirm": "T"}), json!({"stak": "S"})] {
        let message = refused(&fixture.check(input.clone()).await, RunResult::InvalidRequest);
        assert!(!message.is_empty(), "{input}");
        if input.get("Comment").is_some() {
            assert!(message.contains(r#""confirm": "OrdersApi""#), "{message}");
        }
    }
    assert_eq!(fixture.calls(), Vec::<String>::new(), "the bucket is not read for an invalid request");
}

#[tokio::test(start_paused = true)]
async fn a_redriven_execution_is_refused() {
    let fixture = Fixture::new();
    fixture.put(NETWORK_KEY, NETWORK);
    let input = teardown("EdgeNetwork", "us-east-1").to_string();
    fixture.executes(Ok(Some(Execution { input, started_at: T, running: true, redriven: true, end: None })));
    assert!(refused(&fixture.check_again().await, RunResult::InvalidRequest).contains("redriven"));
}

// Names must match exactly.
#[tokio::test(start_paused = true)]
async fn a_stack_without_state_is_not_found() {
    let fixture = Fixture::new();
    fixture.put(NETWORK_KEY, NETWORK);
    for (stack, region) in [("EdgeNetwor", "us-east-1"), ("EdgeNetwork", "us-west-2"), ("edgenetwork", "us-east-1")] {
        let message = refused(&fixture.check(teardown(stack, region)).await, RunResult::StackNotFound);
        assert!(message.contains(stack) && message.contains(BUCKET), "{message}");
        let suggestion =
            r#"Did you mean EdgeNetwork in us-east-1? Then start again with "stack": "EdgeNetwork", "region": "us-east-1""#;
        assert!(message.ends_with(suggestion), "{message}");
    }
    let unknown = refused(&fixture.check(json!({"stack": "Warehouse", "confirm": "Warehouse"})).await, RunResult::StackNotFound);
    assert!(unknown.ends_with(BUCKET), "{unknown}");
}

// Unless the state contains no resources.
/// Without the key, nothing in the bucket could be read again.
#[tokio::test(start_paused = true)]
async fn the_key_of_the_state_bucket_is_never_deleted() {
    let fixture = Fixture::new();
    let state = edit(EXPORTER, |state| {
        state["resources"]["Key"] = json!({"resourceType": "AWS::KMS::Key", "physicalId": "1a2b", "properties": {}});
    });
    fixture.put("cdkd/SharedBus/us-east-1/state.json", &state);
    for (key, next) in [("3c4d", CheckNext::Lock), ("1a2b", CheckNext::Refuse)] {
        fixture.bucket.memory.encrypt(&format!("arn:aws:kms:us-east-1:123456789012:key/{key}"));
        let answer = fixture.check(teardown("SharedBus", "us-east-1")).await;
        assert_eq!(answer.next, next, "{:?}", answer.fail.cause);
        assert_eq!(answer.fail.cause.is_some_and(|cause| cause.contains("it encrypts the state")), key == "1a2b");
    }
}

#[tokio::test(start_paused = true)]
async fn a_state_with_another_region_is_refused() {
    for region in [json!("us-east-2"), json!("US-EAST-1"), Value::Null, json!(7), json!("")] {
        let state = edit(NETWORK, |state| state["region"] = region.clone());
        refused(&check_of(&state).await, RunResult::RegionMismatch);
        let empty = edit(NETWORK, |state| {
            state["region"] = region.clone();
            state["resources"] = json!({});
        });
        assert_eq!(check_of(&empty).await.next, CheckNext::Lock, "{region}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_malformed_state_or_one_of_another_version_is_refused() {
    for version in [json!(20), json!("8"), Value::Null] {
        let message =
            refused(&check_of(&edit(NETWORK, |state| state["version"] = version.clone())).await, RunResult::UnsupportedVersion);
        assert!(message.contains("Unsupported state schema version"), "{message}");
    }
    let mut broken: Vec<String> =
        [json!([]), Value::Null, json!("x")].map(|r| edit(NETWORK, |s| s["resources"] = r.clone())).into();
    broken.push(edit(NETWORK, |state| drop(state.as_object_mut().unwrap().remove("resources"))));
    broken.push(edit(NETWORK, |s| drop(s["resources"]["Tick23"].as_object_mut().unwrap().remove("properties"))));
    broken.push(edit(NETWORK, |s| s["resources"]["Tick23"]["resourceType"] = json!(7)));
    broken.push(edit(NETWORK, |s| s["resources"]["Tick23"]["dependencies"] = json!("Worker19")));
    broken.push(edit(NETWORK, |s| s["outputs"] = json!([])));
    broken.push(edit(NETWORK, |s| s["orphans"] = json!({})));
    for state in broken {
        let message = refused(&check_of(&state).await, RunResult::MalformedState);
        assert!(message.contains("STATE_RESOURCES_MALFORMED"), "{message}");
    }
    for body in ["", "{", "[]", "\u{feff}{\"resources\": {}}"] {
        refused(&check_of(body).await, RunResult::MalformedState);
    }
    // If a physicalId is missing, only that resource fails.
    let state = edit(NETWORK, |s| drop(s["resources"]["Tick23"].as_object_mut().unwrap().remove("physicalId")));
    assert_eq!(check_of(&state).await.next, CheckNext::Lock);
}

#[tokio::test(start_paused = true)]
async fn termination_protection_protects_a_stack_and_its_nested_stacks() {
    let fixture = Fixture::new();
    let protect = |state: &str| edit(state, |state| state["terminationProtection"] = json!(true));
    fixture.put("cdkd/Storefront/us-east-1/state.json", &protect(PARENT));
    fixture.put("cdkd/Storefront~SearchNested1B/us-east-1/state.json", CHILD);
    for stack in ["Storefront", "Storefront~SearchNested1B"] {
        let mut request = teardown(stack, "us-east-1");
        request["allowNestedChild"] = json!(true);
        let message = refused(&fixture.check(request.clone()).await, RunResult::Refused);
        assert!(message.contains("terminationProtection: true"), "{message}");
        request["removeProtection"] = json!(true);
        assert_eq!(fixture.check(request).await.next, CheckNext::Lock);
    }
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_only_cdkd_can_delete_completely_is_refused() {
    let fixture = Fixture::new();
    fixture.put(NETWORK_KEY, NETWORK);
    let moved = json!({"fromStack": "EdgeNetwork", "fromRegion": "us-east-1", "toStack": "Other", "toRegion": "us-east-1"});
    fixture.put("cdkd/_refactor/pending.json", &json!({"moves": [moved]}).to_string());
    let message = refused(&fixture.check(teardown("EdgeNetwork", "us-east-1")).await, RunResult::Refused);
    assert!(message.starts_with("only cdkd can delete EdgeNetwork completely"), "{message}");
    // As after `cdkd refactor` has finished.
    fixture.bucket.memory.raw_delete("cdkd/_refactor/pending.json");
    assert_eq!(fixture.check(teardown("EdgeNetwork", "us-east-1")).await.next, CheckNext::Lock);
}

#[tokio::test(start_paused = true)]
async fn circular_dependencies_are_refused_and_named() {
    let state = edit(NETWORK, |state| state["resources"]["WorkerGroup16"]["dependencies"] = json!(["Worker19"]));
    let message = refused(&check_of(&state).await, RunResult::CircularDependency);
    assert!(message.contains("Worker19") && message.contains("WorkerGroup16"), "{message}");
}

#[tokio::test(start_paused = true)]
async fn a_nested_stack_is_torn_down_alone_only_with_allow_nested_child() {
    let fixture = Fixture::new();
    let name = "Storefront~SearchNested1B";
    fixture.put("cdkd/Storefront~SearchNested1B/us-east-1/state.json", CHILD);
    let message = refused(&fixture.check(teardown(name, "us-east-1")).await, RunResult::NestedChild);
    assert!(message.contains("NESTED_STACK_CHILD_DIRECT_DESTROY") && message.contains("Storefront"), "{message}");
    let mut request = teardown(name, "us-east-1");
    request["allowNestedChild"] = json!(true);
    assert_eq!(fixture.check(request).await.next, CheckNext::Lock);
}

// If the state of a nested stack cannot be used, only the delete of that stack fails.
#[tokio::test(start_paused = true)]
async fn the_guardrails_apply_to_nested_stacks_too() {
    let child = "cdkd/Storefront~SearchNested1B/us-east-1/state.json";
    let fixture = Fixture::with(&[("EBB_MAX_RESOURCES", "7")]);
    fixture.put("cdkd/Storefront/us-east-1/state.json", PARENT);
    let mut request = teardown("Storefront", "us-east-1");
    request["deleteData"] = json!(true);
    assert_eq!(fixture.check(request.clone()).await.next, CheckNext::Lock);
    fixture.put(child, CHILD);
    assert!(refused(&fixture.check(request.clone()).await, RunResult::Refused).starts_with("MaxResources"));
    fixture.put(child, "{");
    assert_eq!(fixture.check(request.clone()).await.next, CheckNext::Lock);
    let fixture = Fixture::with(&[("EBB_DENY_STACKS", "*~Search*")]);
    fixture.put("cdkd/Storefront/us-east-1/state.json", PARENT);
    fixture.put(child, CHILD);
    assert!(refused(&fixture.check(request).await, RunResult::Refused).starts_with("DenyStacks"));
}

// Otherwise the error lists the regions.
#[tokio::test(start_paused = true)]
async fn the_region_may_be_left_out_if_the_stack_is_in_one_region_only() {
    let fixture = Fixture::new();
    let request = || json!({"stack": "EdgeNetwork", "confirm": "EdgeNetwork"});
    fixture.put(NETWORK_KEY, NETWORK);
    assert_eq!(fixture.check(request()).await.run.unwrap().region, "us-east-1");
    fixture.put("cdkd/EdgeNetwork/eu-west-1/state.json", NETWORK);
    let message = refused(&fixture.check(request()).await, RunResult::InvalidRequest);
    assert!(message.contains("us-east-1") && message.contains("eu-west-1"), "{message}");
    // The key of a legacy state contains no region, so the request must.
    fixture.put("cdkd/LegacyMailer/state.json", LEGACY);
    let message =
        refused(&fixture.check(json!({"stack": "LegacyMailer", "confirm": "LegacyMailer"})).await, RunResult::InvalidRequest);
    assert!(message.contains("`region`"), "{message}");
    assert_eq!(fixture.check(teardown("LegacyMailer", "ap-northeast-1")).await.next, CheckNext::Lock);
    refused(&fixture.check(teardown("LegacyMailer", "us-east-1")).await, RunResult::StackNotFound);
}

/// Otherwise Ebb would choose the stack of the newer layout.
#[tokio::test(start_paused = true)]
async fn the_region_may_not_be_left_out_if_a_legacy_state_has_another_one() {
    let fixture = Fixture::new();
    fixture.put(NETWORK_KEY, NETWORK);
    let request = || json!({"stack": "EdgeNetwork", "confirm": "EdgeNetwork"});
    fixture.put("cdkd/EdgeNetwork/state.json", &edit(LEGACY, |state| state["region"] = json!("us-east-1")));
    assert_eq!(fixture.check(request()).await.next, CheckNext::Lock);
    fixture.put("cdkd/EdgeNetwork/state.json", &edit(LEGACY, |state| state["region"] = json!("eu-west-1")));
    let message = refused(&fixture.check(request()).await, RunResult::InvalidRequest);
    assert!(message.contains("has state in eu-west-1, us-east-1: set `region`"), "{message}");
    let output: ebb_engine::RunOutput = serde_json::from_str(&fixture.check(request()).await.fail.cause.unwrap()).unwrap();
    assert_eq!(Vec::from_iter(output.choices.iter().map(|choice| &choice.set["region"])), ["eu-west-1", "us-east-1"]);
}

// A region that is not a string is always refused.
#[tokio::test(start_paused = true)]
async fn a_legacy_state_with_an_empty_region_needs_the_region_in_the_request() {
    let fixture = Fixture::new();
    fixture.put("cdkd/LegacyMailer/state.json", &edit(LEGACY, |state| state["region"] = json!(7)));
    refused(&fixture.check(teardown("LegacyMailer", "ap-northeast-1")).await, RunResult::RegionMismatch);
    fixture.put("cdkd/LegacyMailer/state.json", &edit(LEGACY, |state| state["region"] = json!("")));
    refused(&fixture.check(json!({"stack": "LegacyMailer", "confirm": "LegacyMailer"})).await, RunResult::InvalidRequest);
    assert_eq!(fixture.check(teardown("LegacyMailer", "ap-northeast-1")).await.next, CheckNext::Lock);
}

/// In the wrong region, all resources would seem to be deleted.
#[tokio::test(start_paused = true)]
async fn a_state_without_a_region_needs_trust_region_or_an_id_with_the_region() {
    let regionless = |id: &str| {
        edit(LEGACY, |state| {
            state.as_object_mut().unwrap().remove("region");
            state["resources"] = json!({"Table": {"resourceType": "AWS::DynamoDB::Table", "physicalId": id, "properties": {}}});
        })
    };
    let fixture = Fixture::new();
    fixture.put("cdkd/LegacyMailer/state.json", &regionless("orders"));
    let message = refused(&fixture.check(teardown("LegacyMailer", "us-east-1")).await, RunResult::InvalidRequest);
    assert!(message.contains("no ID of its resources shows that they are in us-east-1 of account 123456789012"), "{message}");
    let mut trusted = teardown("LegacyMailer", "us-east-1");
    trusted["trustRegion"] = true.into();
    assert_eq!(fixture.check(trusted).await.next, CheckNext::Lock);
    fixture.put("cdkd/LegacyMailer/state.json", &regionless("arn:aws:dynamodb:us-east-1:123456789012:table/orders"));
    assert_eq!(fixture.check(teardown("LegacyMailer", "us-east-1")).await.next, CheckNext::Lock);
    refused(&fixture.check(teardown("LegacyMailer", "eu-west-1")).await, RunResult::InvalidRequest);
}

#[tokio::test(start_paused = true)]
async fn a_refusal_contains_the_region_even_if_the_request_does_not() {
    let fixture = Fixture::new();
    fixture.put("cdkd/SharedBus/us-east-1/state.json", EXPORTER);
    fixture.put("cdkd/Billing/us-east-1/state.json", IMPORTER);
    let answer = fixture.check(json!({"stack": "SharedBus", "confirm": "SharedBus"})).await;
    refused(&answer, RunResult::ActiveImports);
    let cause: Value = serde_json::from_str(&answer.fail.cause.unwrap()).unwrap();
    assert_eq!(
        (&cause["stack"], &cause["region"], &cause["account"], &cause["runId"]),
        (&json!("SharedBus"), &json!("us-east-1"), &json!("123456789012"), &json!(run_id(ARN, T)))
    );
    let answer = fixture.check(json!({"stack": "Warehouse", "confirm": "Warehouse"})).await;
    let cause: Value = serde_json::from_str(&answer.fail.cause.unwrap()).unwrap();
    assert_eq!((cause.get("region"), &cause["runId"]), (None, &json!(null)), "there is no run");
}

#[tokio::test(start_paused = true)]
async fn a_stack_with_importers_is_refused_and_the_error_names_them() {
    let fixture = Fixture::new();
    fixture.put("cdkd/SharedBus/us-east-1/state.json", EXPORTER);
    fixture.put("cdkd/Billing/us-east-1/state.json", IMPORTER);
    let message = refused(&fixture.check(teardown("SharedBus", "us-east-1")).await, RunResult::ActiveImports);
    assert!(message.contains("Billing in us-east-1 imports shared-bus-arn"), "{message}");
    assert_eq!(fixture.check(teardown("Billing", "us-east-1")).await.next, CheckNext::Lock);
    // As after a partial teardown: what is left may still be in use.
    fixture.put("cdkd/SharedBus/us-east-1/state.json", &edit(EXPORTER, |state| state["outputs"] = json!({})));
    refused(&fixture.check(teardown("SharedBus", "us-east-1")).await, RunResult::ActiveImports);
}

// Another stack may import from this one.
#[tokio::test(start_paused = true)]
async fn if_the_states_cannot_be_listed_the_run_is_refused() {
    for (kind, run_result) in
        [(BucketErrorKind::Denied, RunResult::AccessDenied), (BucketErrorKind::Unavailable, RunResult::Error)]
    {
        let fixture = Fixture::new();
        fixture.put("cdkd/SharedBus/us-east-1/state.json", EXPORTER);
        fixture.fail("LIST cdkd/".into(), 4, kind);
        refused(&fixture.check(teardown("SharedBus", "us-east-1")).await, run_result);
    }
}

// Its stack may import from this one.
#[tokio::test(start_paused = true)]
async fn if_a_neighbours_state_cannot_be_read_the_run_is_refused_and_the_error_says_what_to_fix() {
    let billing = "cdkd/Billing/us-east-1/state.json";
    for (kind, run_result, fix) in [
        (BucketErrorKind::Denied, RunResult::AccessDenied, "grant s3:GetObject on it and, for SSE-KMS, kms:Decrypt"),
        (BucketErrorKind::Unavailable, RunResult::Error, "try again, or fix what the error names"),
        (BucketErrorKind::Unknown, RunResult::Error, "try again, or fix what the error names"),
    ] {
        for request in [teardown("SharedBus", "us-east-1"), json!({"stack": "SharedBus", "region": "us-east-1", "dryRun": true})]
        {
            let fixture = Fixture::new();
            fixture.put("cdkd/SharedBus/us-east-1/state.json", EXPORTER);
            fixture.put(billing, "{}");
            fixture.fail(format!("GET {billing}"), 4, kind);
            let message = refused(&fixture.check(request.clone()).await, run_result);
            let expected = format!("Ebb does not know whether others use SharedBus, because a state could not be read ({fix}): ");
            assert!(message.starts_with(&expected) && message.contains(billing), "{message}");
            if run_result == RunResult::Error {
                fixture.fail(format!("GET {billing}"), 3, kind);
                let answer = fixture.check(request).await;
                assert_eq!(answer.fail.error, None, "a temporary error is retried");
            }
        }
    }
    // Without outputs, both stacks may still record the same resource.
    let fixture = Fixture::new();
    fixture.put("cdkd/SharedBus/us-east-1/state.json", &edit(EXPORTER, |state| state["outputs"] = json!({})));
    fixture.put(billing, "{}");
    fixture.fail(format!("GET {billing}"), 1, BucketErrorKind::Denied);
    refused(&fixture.check(teardown("SharedBus", "us-east-1")).await, RunResult::AccessDenied);
}

/// A failed execution would count for the alarm of failed teardowns.
#[tokio::test(start_paused = true)]
async fn a_refused_dry_run_succeeds_and_says_why_but_an_error_fails() {
    let fixture = Fixture::new();
    let dry_run = json!({"stack": "Gone", "region": "us-east-1", "dryRun": true});
    let answer = fixture.check(dry_run.clone()).await;
    assert_eq!((answer.next, &answer.output.unwrap()["result"]), (CheckNext::Answer, &json!("StackNotFound")));
    assert_eq!(fixture.check(teardown("Gone", "us-east-1")).await.next, CheckNext::Refuse);
    fixture.refuses(Some(RunResult::Error.because("S3 does not answer")));
    let answer = fixture.check(dry_run).await;
    assert_eq!((answer.next, answer.output), (CheckNext::Refuse, None));
}

#[tokio::test(start_paused = true)]
async fn a_state_with_another_last_modified_than_expected_is_refused() {
    let written: Value = serde_json::from_str(NETWORK).unwrap();
    let written = written["lastModified"].as_u64().unwrap();
    let fixture = Fixture::new();
    fixture.put(NETWORK_KEY, NETWORK);
    let expecting = |written: u64, dry: bool| {
        let mut request = teardown("EdgeNetwork", "us-east-1");
        request["dryRun"] = dry.into();
        request["expectedLastModified"] = written.into();
        request
    };
    let answer = fixture.check(expecting(written, false)).await;
    assert_eq!((answer.next, answer.run.unwrap().expected_last_modified), (CheckNext::Lock, Some(Instant::from_millis(written))));
    for dry in [false, true] {
        for other in [written - 1, written + 1, 0] {
            let message = refused(&fixture.check(expecting(other, dry)).await, RunResult::Refused);
            assert!(
                message.starts_with(
                    "the stack was deployed again, or torn down in part, after it was chosen: its state was written on "
                ),
                "{message}"
            );
        }
    }
    fixture.put(NETWORK_KEY, &edit(NETWORK, |state| state["lastModified"] = "yesterday".into()));
    refused(&fixture.check(expecting(written, false)).await, RunResult::Refused);
}

#[tokio::test(start_paused = true)]
async fn a_denied_read_is_not_a_missing_stack() {
    let fixture = Fixture::new();
    fixture.fail(format!("GET {NETWORK_KEY}"), 1, BucketErrorKind::Denied);
    refused(&fixture.check(teardown("EdgeNetwork", "us-east-1")).await, RunResult::AccessDenied);
    fixture.refuses(Some(RunResult::BucketNotFound.because("there is no bucket")));
    refused(&fixture.check(teardown("EdgeNetwork", "us-east-1")).await, RunResult::BucketNotFound);
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_contains_resources_of_ebb_is_refused() {
    for (kind, id) in [
        ("AWS::Lambda::Function", "ebb-planner"),
        ("AWS::IAM::Role", "ebb-us-east-1-worker"),
        ("AWS::StepFunctions::StateMachine", "arn:aws:states:us-east-1:123456789012:stateMachine:ebb-teardown"),
        ("AWS::S3::Bucket", BUCKET),
    ] {
        let state = edit(NETWORK, |s| {
            s["resources"]["Mine"] = json!({"resourceType": kind, "physicalId": id, "properties": {}});
        });
        let message = refused(&check_of(&state).await, RunResult::Refused);
        assert!(message.contains("EdgeNetwork/Mine"), "{message}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_error_names_the_guardrail_that_refused_the_run() {
    for (variable, value, guardrail) in [
        ("EBB_MAX_RESOURCES", "25", "MaxResources"),
        ("EBB_DENY_STACKS", "Edge*", "DenyStacks"),
        ("EBB_ALLOW_STACKS", "Dev*", "AllowStacks"),
        ("EBB_PAUSED", "true", "Paused"),
    ] {
        let fixture = Fixture::with(&[(variable, value)]);
        fixture.put(NETWORK_KEY, NETWORK);
        let message = refused(&fixture.check(teardown("EdgeNetwork", "us-east-1")).await, RunResult::Refused);
        assert!(message.starts_with(guardrail), "{message}");
    }
    let protected = edit(NETWORK, |s| {
        s["resources"]["Vpc01"]["properties"]["Tags"] = json!([{"Key": "ebb:protect", "Value": "yes"}]);
    });
    assert!(refused(&check_of(&protected).await, RunResult::Refused).starts_with("ProtectTag"));
}

/// The check refuses it, and so does the first plan if a person keeps the stack while the run waits for the lock.
#[tokio::test(start_paused = true)]
async fn a_stack_that_a_person_keeps_is_refused_until_the_date() {
    let fixture = Fixture::new();
    fixture.put(NETWORK_KEY, NETWORK);
    let run = run("EdgeNetwork", "us-east-1", json!({}));
    fixture.put_lock(&run.key(), &run, None);
    let keep = |until| fixture.put(&run.key().kept(), &json!(Kept::new(until, "Ana", "load test", T)).to_string());

    keep(T + Duration::from_secs(1));
    for request in [teardown("EdgeNetwork", "us-east-1"), json!({"stack": "EdgeNetwork", "dryRun": true})] {
        let message = refused(&fixture.check(request).await, RunResult::Refused);
        assert!(message.starts_with("Kept: EdgeNetwork is kept until Sat, 6 Dec 2025 at 05:46 UTC. Ana gave"), "{message}");
    }
    Segment::new(&fixture, run.clone()).plan().await;
    let refusal = fixture.record(&run).run_error.unwrap();
    assert!(refusal.run_result == RunResult::Refused && refusal.message.starts_with("Kept: EdgeNetwork"), "{refusal:?}");

    keep(T);
    assert_eq!(fixture.check(teardown("EdgeNetwork", "us-east-1")).await.next, CheckNext::Lock);
    fixture.put(&run.key().kept(), "{");
    assert!(refused(&fixture.check(teardown("EdgeNetwork", "us-east-1")).await, RunResult::Refused).contains("cannot be read"));
}

#[tokio::test(start_paused = true)]
async fn only_a_dry_run_may_have_the_name_of_a_plan() {
    let fixture = Fixture::new();
    fixture.put(NETWORK_KEY, NETWORK);
    let cause = async |machine: &str, name: &str, input: &Value| {
        let input = input.to_string();
        fixture.executes(Ok(Some(Execution { input, started_at: T, running: true, redriven: false, end: None })));
        let execution = format!("{}:ebb-{machine}:{name}", ARN.rsplitn(3, ':').last().unwrap());
        if machine == "teardown" {
            return fixture.check_as(&execution).await.fail.cause;
        }
        handle(PlannerRequest::Sweep { execution }, &fixture.deps).await.unwrap()["cause"].as_str().map(str::to_owned)
    };
    for (machine, mut input) in [
        ("teardown", teardown("EdgeNetwork", "us-east-1")),
        ("sweep", json!({"name": "edge", "confirm": "edge", "select": {"names": ["Edge*"]}})),
    ] {
        let refusal = cause(machine, "console-plan-mine", &input).await.unwrap();
        assert!(refusal.contains("InvalidRequest") && refusal.contains("Start it with another name"), "{refusal}");
        assert_eq!(cause(machine, "mine", &input).await, None);
        input["dryRun"] = true.into();
        assert_eq!(cause(machine, "console-plan-mine", &input).await, None);
    }
}
