use ebb_model::cdkd::state::{Origin, Proof, Remnant};
use ebb_model::{Code, DeleteError, ErrorKind, Instant, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script};

const ARN: &str = "arn:aws:lambda:us-east-1:123456789012:function:orders";
const PATH: &str = "/2015-03-31/functions/arn%3Aaws%3Alambda%3Aus-east-1%3A123456789012%3Afunction%3Aorders";
const NOT_FOUND: &str = "ResourceNotFoundException";

fn in_vpc() -> Value {
    json!({ "VpcConfig": { "SubnetIds": ["subnet-1"], "SecurityGroupIds": ["sg-1"] } })
}

#[track_caller]
fn skipped(answer: Result<Progress, DeleteError>, code: Code) {
    assert!(matches!(&answer, Ok(Progress::Skipped { reason: c, .. }) if *c == code), "{answer:?}");
}

#[track_caller]
fn in_progress_for(answer: Result<Progress, DeleteError>, seconds: u64) {
    assert!(
        matches!(&answer, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == seconds),
        "{answer:?}"
    );
}

/// A type is deleted with one call, and a missing resource counts as deleted.
async fn one_call_deletes(resource_type: &str, id: &str, properties: Value, wants: &[&str]) {
    let script = Script::new().on(wants, 204, "");
    let mut bench = Bench::new(resource_type, id, properties.clone());
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED), "{resource_type}");
    script.assert_done();

    let script = Script::new().json_error(wants, NOT_FOUND, "not there");
    assert_eq!(
        Bench::new(resource_type, id, properties.clone()).delete(&script).await,
        Ok(Progress::AlreadyGone),
        "{resource_type}"
    );

    let script = Script::new().json_error(wants, "ResourceConflictException", "an update is in progress");
    let answer = Bench::new(resource_type, id, properties).delete(&script).await;
    assert!(matches!(answer, Ok(Progress::InProgress { .. })), "{resource_type}: {answer:?}");
}

#[tokio::test]
async fn a_function_is_deleted_by_name_or_arn() {
    let f = "AWS::Lambda::Function";
    one_call_deletes(f, "orders", json!({}), &["DELETE", "/2015-03-31/functions/orders"]).await;
    one_call_deletes(f, ARN, json!({ "VpcConfig": { "SubnetIds": [] } }), &["DELETE", PATH]).await;
}

/// With a qualifier, DeleteFunction deletes that version and leaves the function.
#[tokio::test]
async fn a_qualifier_in_a_functions_id_is_not_sent() {
    let script = Script::new().on(&["DELETE", PATH], 204, "");
    assert_eq!(
        Bench::new("AWS::Lambda::Function", &format!("{ARN}:live"), json!({})).delete(&script).await,
        Ok(Progress::DELETED)
    );
    assert!(!script.seen()[0].contains("Qualifier") && !script.seen()[0].contains("live"), "{:?}", script.seen());
}

#[tokio::test]
async fn a_function_of_another_region_makes_no_call() {
    let script = Script::new();
    for (resource_type, id) in [
        ("AWS::Lambda::Function", "arn:aws:lambda:eu-west-1:123456789012:function:orders"),
        ("AWS::Lambda::Url", "arn:aws:lambda:eu-west-1:123456789012:function:orders"),
        ("AWS::Lambda::Permission", "arn:aws:lambda:eu-west-1:123456789012:function:orders|allow"),
        ("AWS::Lambda::LayerVersion", "arn:aws:lambda:eu-west-1:123456789012:layer:deps:3"),
    ] {
        let error = Bench::new(resource_type, id, json!({})).delete(&script).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Fatal, Code::WrongRegion.to_string()), "{resource_type}");
    }
    assert_eq!(script.seen(), Vec::<String>::new());
}

/// A delete during the update would stop the removal from the VPC.
#[tokio::test]
async fn a_function_is_removed_from_its_vpc_first() {
    let script = Script::new()
        .json(
            &["PUT", "/functions/orders/configuration", "\"SubnetIds\":[]", "\"SecurityGroupIds\":[]"],
            200,
            json!({ "LastUpdateStatus": "InProgress" }),
        )
        .json(&["GET", "/functions/orders"], 200, json!({ "Configuration": { "LastUpdateStatus": "InProgress" } }))
        .json(&["GET", "/functions/orders"], 200, json!({ "Configuration": { "LastUpdateStatus": "Successful" } }))
        .on(&["DELETE", "/functions/orders"], 204, "");
    let mut bench = Bench::new("AWS::Lambda::Function", "orders", in_vpc());
    in_progress_for(bench.delete(&script).await, 2);
    bench.pass(10);
    in_progress_for(bench.delete(&script).await, 10);
    bench.pass(10);
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn after_ten_minutes_the_function_is_deleted_anyway() {
    let script = Script::new().json(&["PUT", "/configuration"], 200, json!({ "LastUpdateStatus": "InProgress" })).on(
        &["DELETE", "/functions/orders"],
        204,
        "",
    );
    let mut bench = Bench::new("AWS::Lambda::Function", "orders", in_vpc());
    in_progress_for(bench.delete(&script).await, 2);
    bench.pass(600);
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_refused_detach_does_not_stop_the_delete() {
    let script = Script::new().json_error(&["PUT", "/configuration"], "AccessDeniedException", "no").on(
        &["DELETE", "/functions/orders"],
        204,
        "",
    );
    assert_eq!(Bench::new("AWS::Lambda::Function", "orders", in_vpc()).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    let script = Script::new().json_error(&["PUT", "/configuration"], NOT_FOUND, "not there");
    assert_eq!(Bench::new("AWS::Lambda::Function", "orders", in_vpc()).delete(&script).await, Ok(Progress::AlreadyGone));
    script.assert_done();
}

#[tokio::test]
async fn a_throttled_detach_is_tried_again() {
    let script = Script::new().json_error(&["PUT", "/configuration"], "TooManyRequestsException", "Rate exceeded");
    in_progress_for(Bench::new("AWS::Lambda::Function", "orders", in_vpc()).delete(&script).await, 4);
    script.assert_done();
}

#[tokio::test]
async fn a_function_on_managed_instances_is_polled_until_it_is_gone() {
    let script = Script::new()
        .on(&["DELETE", "/functions/orders"], 204, "")
        .json(&["GET", "/functions/orders"], 200, json!({ "Configuration": { "State": "Deleting" } }))
        .json_error(&["GET", "/functions/orders"], NOT_FOUND, "not there");
    let config = json!({ "LambdaManagedInstancesCapacityProviderConfig": { "CapacityProviderArn": "arn" } });
    let mut bench = Bench::new("AWS::Lambda::Function", "orders", json!({ "CapacityProviderConfig": config }));
    in_progress_for(bench.delete(&script).await, 2);
    in_progress_for(bench.delete(&script).await, 10);
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn the_function_of_a_journal_is_proven_by_its_arn_and_its_last_change() {
    let journal_bench = |token: Option<String>| {
        let mut bench = Bench::new("AWS::Lambda::Function", "orders", json!({}));
        bench.resource.remnant = Some(Remnant {
            origin: Origin::Journal,
            logical_id: "Orders".to_owned(),
            recorded_at: Some(Instant::from_millis(1_797_612_001_000)),
            proof: Proof::Needed { token },
            owes_snapshot: false,
            is_readable: true,
        });
        bench
    };
    let changed = |at: &str| {
        Script::new().json(
            &["GET", "/functions/orders"],
            200,
            json!({ "Configuration": { "FunctionArn": ARN, "LastModified": at } }),
        )
    };
    let (token, created) = (Some(format!("{ARN}@1797612000123")), "2026-12-18T16:40:00.123+0000");
    let script = changed(created).on(&["DELETE", "/functions/orders"], 204, "");
    assert_eq!(journal_bench(token.clone()).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    for (token, at) in [(token.clone(), "2026-12-18T16:40:00.124+0000"), (token.clone(), "some day"), (None, created)] {
        assert_eq!(journal_bench(token).delete(&changed(at)).await.unwrap_err().reason, Code::Unproven, "{at}");
    }
    let gone = Script::new().json_error(&["GET", "/functions/orders"], NOT_FOUND, "not there");
    assert_eq!(journal_bench(token).delete(&gone).await, Ok(Progress::AlreadyGone));
}

#[tokio::test]
async fn nothing_is_detached_behind_a_closed_fence() {
    let script = Script::new();
    let mut bench = Bench::new("AWS::Lambda::Function", "orders", in_vpc());
    bench.fence(false);
    assert_eq!(bench.delete(&script).await.unwrap_err().kind, ErrorKind::FenceClosed);
    assert_eq!(script.seen(), Vec::<String>::new());
}

/// AWS deletes the replicas of a Lambda@Edge function hours after its last distribution. Ebb tries every half hour, for
/// twelve hours.
#[tokio::test]
async fn a_replicated_function_waits_for_its_replicas() {
    let text = "Lambda was unable to delete orders because it is a replicated function. Please see our documentation";
    let replicated = || Script::new().json_error(&["DELETE"], "InvalidParameterValueException", text);
    for (resource_type, id) in [("AWS::Lambda::Function", "orders".to_owned()), ("AWS::Lambda::Version", format!("{ARN}:3"))] {
        let mut bench = Bench::new(resource_type, &id, json!({}));
        let what_to_do = "remove it from every distribution, wait, and tear down again";
        let answer = bench.delete(&replicated()).await;
        assert!(matches!(&answer, Ok(Progress::InProgress { message: note, .. }) if note.ends_with(what_to_do)), "{answer:?}");
        in_progress_for(answer, 1800);
        bench.pass(11 * 3600);
        in_progress_for(bench.delete(&replicated()).await, 1800);
        bench.pass(3600 - 1);
        in_progress_for(bench.delete(&replicated()).await, 1800);
        bench.pass(1);
        let error = bench.delete(&replicated()).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string().as_str()), (ErrorKind::Fatal, "InvalidParameterValueException"));
        assert!(error.message.contains(what_to_do), "{}", error.message);
        // The type's timeout must not be shorter than these retries.
        assert_eq!(ebb_catalog::find(resource_type).times.timeout, 12 * ebb_catalog::HOUR);
    }
    let meanwhile = Script::new().json_error(&["DELETE"], NOT_FOUND, "not there");
    let mut bench = Bench::new("AWS::Lambda::Function", "orders", json!({}));
    in_progress_for(bench.delete(&replicated()).await, 1800);
    assert_eq!(bench.delete(&meanwhile).await, Ok(Progress::AlreadyGone));
    let other = Script::new().json_error(&["DELETE"], "InvalidParameterValueException", "bad input");
    assert!(Bench::new("AWS::Lambda::Function", "orders", json!({})).delete(&other).await.is_err());
}

#[tokio::test]
async fn a_permission_is_removed_from_the_policy_of_its_function() {
    let p = "AWS::Lambda::Permission";
    let call = |function: &str, statement: &str| format!("/2015-03-31/functions/{function}/policy/{statement}");
    let by_property = json!({ "FunctionName": "orders" });
    one_call_deletes(p, "allow-1", by_property.clone(), &["DELETE", &call("orders", "allow-1")]).await;
    // The property has priority over the id.
    one_call_deletes(p, "other|allow-1", by_property, &[&call("orders", "allow-1")]).await;
    one_call_deletes(p, &format!("{ARN}|allow-1"), json!({}), &[&call(&PATH[22..], "allow-1")]).await;
    // If the property is masked or not a text, the function in the id is used.
    one_call_deletes(p, &format!("{ARN}|a"), json!({ "FunctionName": "***" }), &[&call(&PATH[22..], "a")]).await;
    one_call_deletes(p, &format!("{ARN}|a"), json!({ "FunctionName": { "Ref": "F" } }), &[&call(&PATH[22..], "a")]).await;
    // An alias has its own policy.
    one_call_deletes(p, "a", json!({ "FunctionName": "orders:live" }), &[&call("orders", "a"), "Qualifier=live"]).await;
}

#[tokio::test]
async fn a_permission_that_cannot_be_addressed_is_skipped() {
    let script = Script::new();
    let delete = async |id: &str, properties: Value| Bench::new("AWS::Lambda::Permission", id, properties).delete(&script).await;
    skipped(delete("allow", json!({})).await, Code::MissingAddress);
    skipped(delete("allow", json!({ "FunctionName": "***" })).await, Code::MaskedAddress);
    skipped(delete("orders|", json!({ "FunctionName": "orders" })).await, Code::MalformedPhysicalId);
    assert_eq!(script.seen(), Vec::<String>::new());
}

#[tokio::test]
async fn the_url_of_the_right_qualifier_is_deleted() {
    let u = "AWS::Lambda::Url";
    one_call_deletes(u, "orders", json!({}), &["DELETE", "/2021-10-31/functions/orders/url"]).await;
    one_call_deletes(u, &format!("{ARN}:live"), json!({}), &["/url?Qualifier=live"]).await;
    one_call_deletes(u, ARN, json!({ "Qualifier": "blue" }), &["/url?Qualifier=blue"]).await;
    let script = Script::new();
    skipped(Bench::new(u, ARN, json!({ "Qualifier": "{{resolve:ssm:x}}" })).delete(&script).await, Code::MaskedAddress);
}

#[tokio::test]
async fn the_invoke_configuration_of_the_right_qualifier_is_deleted() {
    let c = "AWS::Lambda::EventInvokeConfig";
    one_call_deletes(c, "orders|live", json!({}), &["DELETE", "/functions/orders/event-invoke-config?Qualifier=live"]).await;
    for id in ["orders|$LATEST", "orders", "orders|"] {
        let script = Script::new().on(&["DELETE", "/2019-09-25/functions/orders/event-invoke-config"], 204, "");
        assert_eq!(Bench::new(c, id, json!({})).delete(&script).await, Ok(Progress::DELETED));
        assert!(!script.seen()[0].contains("Qualifier"), "{id}: {:?}", script.seen());
    }
    skipped(Bench::new(c, "|live", json!({})).delete(&Script::new()).await, Code::MalformedPhysicalId);
}

/// Without a version, the call would delete the whole function.
#[tokio::test]
async fn a_version_is_only_deleted_by_its_number() {
    one_call_deletes("AWS::Lambda::Version", &format!("{ARN}:3"), json!({}), &["DELETE", PATH, "Qualifier=3"]).await;
    for id in [ARN.to_owned(), format!("{ARN}:$LATEST"), format!("{ARN}:live"), format!("{ARN}:"), "orders".into(), "3".into()] {
        skipped(Bench::new("AWS::Lambda::Version", &id, json!({})).delete(&Script::new()).await, Code::MalformedPhysicalId);
    }
}

#[tokio::test]
async fn an_alias_is_deleted_by_its_arn() {
    one_call_deletes("AWS::Lambda::Alias", &format!("{ARN}:live"), json!({}), &["DELETE", PATH, "/aliases/live"]).await;
    skipped(Bench::new("AWS::Lambda::Alias", ARN, json!({})).delete(&Script::new()).await, Code::MalformedPhysicalId);
}

#[tokio::test]
async fn a_layer_version_is_deleted_by_name_and_number() {
    let id = "arn:aws:lambda:us-east-1:123456789012:layer:deps:3";
    one_call_deletes("AWS::Lambda::LayerVersion", id, json!({}), &["DELETE", "/2018-10-31/layers/deps/versions/3"]).await;
    for id in [
        "deps:3",
        "arn:aws:lambda:us-east-1:123456789012:layer:deps",
        "arn:aws:lambda:us-east-1:123456789012:layer:deps:x",
        "arn:aws:lambda:us-east-1:123456789012:layer::3",
    ] {
        skipped(Bench::new("AWS::Lambda::LayerVersion", id, json!({})).delete(&Script::new()).await, Code::MalformedPhysicalId);
    }
}

const MAPPING: &str = "/2015-03-31/event-source-mappings/6a1f";

fn mapping() -> Bench {
    Bench::new("AWS::Lambda::EventSourceMapping", "6a1f", json!({}))
}

#[tokio::test]
async fn a_mapping_is_polled_until_it_is_deleted() {
    let script = Script::new()
        .json(&["GET", MAPPING], 200, json!({ "UUID": "6a1f", "State": "Enabled" }))
        .json(&["DELETE", MAPPING], 202, json!({ "State": "Deleting" }))
        .json(&["GET", MAPPING], 200, json!({ "State": "Deleting" }))
        .json_error(&["GET", MAPPING], NOT_FOUND, "not there");
    let mut bench = mapping();
    in_progress_for(bench.delete(&script).await, 1);
    in_progress_for(bench.delete(&script).await, 5);
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_missing_mapping_counts_as_deleted_and_one_in_use_is_retried() {
    let script = Script::new().json_error(&["GET", MAPPING], NOT_FOUND, "not there");
    assert_eq!(mapping().delete(&script).await, Ok(Progress::AlreadyGone));

    let in_use = || {
        Script::new().json(&["GET", MAPPING], 200, json!({ "State": "Creating" })).json_error(
            &["DELETE", MAPPING],
            "ResourceInUseException",
            "Cannot delete the event source mapping because it is in use.",
        )
    };
    let mut bench = mapping();
    in_progress_for(bench.delete(&in_use()).await, 5);
    bench.pass(121);
    assert_eq!(bench.delete(&in_use()).await.unwrap_err().reason.to_string(), "ResourceInUseException");
}

#[tokio::test]
async fn a_mapping_whose_delete_was_accepted_is_polled() {
    let deleting = || Script::new().json(&["GET", MAPPING], 200, json!({ "State": "Deleting" }));
    let mut bench = mapping();
    in_progress_for(bench.delete(&deleting()).await, 1);
    bench.pass(3600);
    in_progress_for(bench.delete(&deleting()).await, 5);
}

/// The answer has the members of `ListEventSourceMappings` in Lambda's API reference.
#[tokio::test]
async fn a_mapping_that_no_state_records_is_left_behind() {
    let mut bench = Bench::new("AWS::Lambda::Function", "orders", json!({}));
    bench.inventory.add("AWS::Lambda::EventSourceMapping", "own", ebb_model::provider::blockers::Course::Goes);
    let mappings = [("own", "Enabled"), ("by-hand", "Enabled"), ("ending", "Deleting")]
        .map(|(id, state)| json!({"UUID": id, "State": state, "FunctionArn": ARN}));
    let answer = json!({"EventSourceMappings": mappings}).to_string();
    let checked = bench.check(&Script::new().on(&["GET", "event-source-mappings", "FunctionName=orders"], 200, &answer)).await;
    assert_eq!(checked.preflight, ebb_model::Preflight::Clear);
    assert_eq!(Vec::from_iter(checked.blockers.staying(true).map(|(identity, _)| &*identity.physical_id)), ["by-hand"]);
}
