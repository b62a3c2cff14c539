//! Tests runs whose neighbours need a resource without an export, or have their states under another prefix.

use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::{RunRecord, Status, TaskOutcome};
use ebb_model::time::days;
use ebb_model::{BucketErrorKind, Code, Preflight, Run};
use serde_json::{Value, json};

use crate::check::CheckNext;
use crate::testing::*;

const REGION: &str = "us-east-1";
pub(super) const KEY: &str = "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
pub(super) const TABLE: &str = "arn:aws:dynamodb:us-east-1:123456789012:table/orders";
const PLATFORM: &str = include_str!("../../../../tests/states/platform/Platform.json");
const PR_A: &str = include_str!("../../../../tests/states/platform/PrA.json");
const PR_B: &str = include_str!("../../../../tests/states/platform/PrB.json");

pub(super) fn row(resource_type: &str, id: &str, properties: Value, needs: &[&str]) -> Value {
    json!({"resourceType": resource_type, "physicalId": id, "properties": properties, "dependencies": needs})
}

pub(super) fn put(fixture: &Fixture, folder: &str, state: Value) {
    fixture.put(&format!("{folder}/{REGION}/state.json"), &state.to_string());
}

pub(super) fn state(resources: Value) -> Value {
    json!({"version": 11, "resources": resources})
}

pub(super) fn topic(name: &str) -> String {
    format!("arn:aws:sns:us-east-1:123456789012:{name}")
}

/// A table with its key, and a topic that nothing needs.
pub(super) fn data() -> Value {
    let mut table = row("AWS::DynamoDB::Table", "orders", json!({"SSESpecification": {"KMSMasterKeyId": KEY}}), &["Key"]);
    table["attributes"] = json!({"Arn": TABLE});
    let topic = row("AWS::SNS::Topic", &topic("news"), json!({}), &[]);
    state(json!({"Key": row("AWS::KMS::Key", KEY, json!({}), &[]), "Table": table, "Topic": topic}))
}

pub(super) fn naming(value: &str) -> Value {
    state(json!({"Link": row("AWS::SSM::Parameter", "link", json!({"Value": value}), &[])}))
}

pub(super) fn granting(arn: &str) -> Value {
    let document = json!({"Statement": [{"Effect": "Allow", "Action": "*", "Resource": arn}]});
    state(json!({"Grant": row("AWS::IAM::Policy", "Grant", json!({"Roles": ["App"], "PolicyDocument": document}), &[])}))
}

pub(super) fn run_of(stack: &str) -> Run {
    run(stack, REGION, json!({"deleteData": true, "removeProtection": true}))
}

/// Plans until the end; every check and every delete succeeds.
async fn finish(fixture: &Fixture, mut segment: Segment<'_>) -> RunRecord {
    for _ in 0..30 {
        let answer = segment.plan().await;
        if answer.next == PlanNext::Finish {
            return fixture.record(&segment.request.run);
        }
        let checks = answer.tasks.iter().filter(|task| task.is_preflight());
        let checks = checks.filter_map(|task| Some((task.id.split_once('/')?.1, TaskOutcome::Checked(Preflight::Clear))));
        segment.all(TaskOutcome::Deleted, &Vec::from_iter(checks));
    }
    panic!("no end");
}

pub(super) async fn tear_down(fixture: &Fixture, run: Run) -> RunRecord {
    fixture.put_lock(&run.key(), &run, None);
    finish(fixture, Segment::new(fixture, run)).await
}

pub(super) fn with_status(record: &RunRecord, status: Status) -> Vec<&str> {
    record.in_stack(&record.run.stack).filter(|(_, row)| row.status == status).map(|(id, _)| id).collect()
}

/// The Cause of the check, or `None` if it passes.
pub(super) async fn refusal(fixture: &Fixture, stack: &str, more: Value) -> Option<String> {
    let mut request = json!({"stack": stack, "region": REGION, "confirm": stack});
    request.as_object_mut().unwrap().extend(more.as_object().cloned().unwrap_or_default());
    let answer = fixture.check(request).await;
    (answer.next != CheckNext::Lock).then(|| answer.fail.cause.unwrap())
}

#[tokio::test(start_paused = true)]
async fn a_refusal_says_where_a_neighbour_is_unless_it_is_beside_the_stack() {
    for (path, by) in [
        ("cdkd/App/us-east-1", "App"),
        ("cdkd/App/eu-west-1", "App in eu-west-1"),
        ("team-b/App/us-east-1", "App in us-east-1 under team-b/"),
    ] {
        let fixture = Fixture::new();
        put(&fixture, "cdkd/Data", data());
        fixture.put(&format!("{path}/state.json"), &naming(&topic("news")).to_string());
        let cause: Value = serde_json::from_str(&refusal(&fixture, "Data", json!({})).await.unwrap()).unwrap();
        assert_eq!(cause["usedBy"]["used"][0]["by"], by);
    }
}

#[tokio::test(start_paused = true)]
async fn a_table_that_a_neighbour_names_is_retained_with_its_key_under_every_prefix() {
    for (prefix, under) in
        [("cdkd", ""), ("team-b", " under team-b/"), ("a/b", " under a/b/"), ("cdkd/dev", " under cdkd/dev/"), ("", " under /")]
    {
        let fixture = Fixture::new();
        put(&fixture, "cdkd/Data", data());
        put(&fixture, &format!("{prefix}/App"), naming(TABLE));
        let record = tear_down(&fixture, run_of("Data")).await;
        assert_eq!(
            (with_status(&record, Status::Retained), with_status(&record, Status::Deleted)),
            (vec!["Key", "Table"], vec!["Topic"])
        );
        let why = format!("Link of App in us-east-1{under} uses it");
        assert_eq!(record.resources["Data/Table"].message.as_ref(), Some(&why));
        assert_eq!(record.resources["Data/Key"].message, Some(format!("Data/Table needs it and stays: {why}")));
        assert_eq!(record.warnings.texts(), [format!("Data/Table is retained: {why}")]);
        assert!(fixture.object(&record.run.key().state()).is_none());
        assert!(fixture.object(&record.run.key().leftovers()).unwrap().contains(&why));
    }
}

#[tokio::test(start_paused = true)]
async fn a_bucket_that_a_neighbour_begins_to_use_during_its_preflight_check_is_not_emptied() {
    let fixture = Fixture::new();
    let emptier = json!({"ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:Emptier", "BucketName": "photos"});
    let resources = json!({
        "Bucket": row("AWS::S3::Bucket", "photos", json!({}), &[]),
        "Policy": row("AWS::S3::BucketPolicy", "photos", json!({"Bucket": "photos"}), &["Bucket"]),
        "Emptier": row("Custom::S3AutoDeleteObjects", "x", emptier, &["Bucket", "Handler"]),
        "Handler": row("AWS::Lambda::Function", "Emptier", json!({}), &[]),
    });
    put(&fixture, "cdkd/Data", state(resources));
    let run = run("Data", REGION, json!({}));
    fixture.put_lock(&run.key(), &run, None);
    let mut segment = Segment::new(&fixture, run);
    assert!(segment.plan().await.tasks[0].is_preflight());
    fixture.wait(Duration::from_secs(10)).await;
    put(&fixture, "cdkd/App", naming("s3://photos/2026"));
    segment.all(TaskOutcome::Checked(Preflight::Clear), &[]);
    let record = finish(&fixture, segment).await;
    assert_eq!(with_status(&record, Status::Retained), ["Bucket", "Emptier", "Policy"]);
    assert_eq!(with_status(&record, Status::Deleted), ["Handler"]);
}

#[tokio::test(start_paused = true)]
async fn a_policy_retains_a_table_whether_or_not_its_stack_is_protected() {
    let tagged = state(json!({"T": row("AWS::SNS::Topic", &topic("t"), json!({"Tags": {"ebb:protect": "true"}}), &[])}));
    for (protection, is_confirmed) in [("", false), ("name", false), ("tag", false), ("termination", false), ("name", true)] {
        let fixture = Fixture::with(&[("EBB_DENY_STACKS", if protection == "name" { "app" } else { "" })]);
        put(&fixture, "cdkd/Data", data());
        let mut app = granting(TABLE);
        app["terminationProtection"] = (protection == "termination").into();
        put(&fixture, "cdkd/App", app);
        if protection == "tag" {
            put(&fixture, "cdkd/App~Child", tagged.clone());
        }
        let confirm_resources = Vec::from_iter(is_confirmed.then(|| "Table".to_owned()));
        let record = tear_down(&fixture, Run { confirm_resources, ..run_of("Data") }).await;
        let stays = !is_confirmed;
        assert_eq!(record.resources["Data/Table"].status, if stays { Status::Retained } else { Status::Deleted }, "{protection}");
        assert!(record.warnings[0].text.contains("an IAM policy in Grant of App in us-east-1 names"), "{:?}", record.warnings);
    }
    let fixture = Fixture::new();
    put(&fixture, "cdkd/Data", data());
    put(&fixture, "cdkd/App", naming(TABLE));
    let record = tear_down(&fixture, Run { confirm_resources: vec!["Table".into()], ..run_of("Data") }).await;
    assert_eq!(record.resources["Data/Table"].status, Status::Retained, "confirmResources overrides no real use");
}

#[tokio::test(start_paused = true)]
async fn a_neighbours_rule_holds_its_bus() {
    let fixture = Fixture::new();
    let resources = json!({"Bus": row("AWS::Events::EventBus", "shop", json!({}), &[]), "Topic": data()["resources"]["Topic"]});
    put(&fixture, "cdkd/Events", state(resources));
    put(&fixture, "cdkd/App", state(json!({"Rule": row("AWS::Events::Rule", "r", json!({"EventBusName": "shop"}), &[])})));
    let record = tear_down(&fixture, run_of("Events")).await;
    let bus = &record.resources["Events/Bus"];
    assert_eq!((bus.status, bus.message.as_deref()), (Status::Blocked, Some("Rule of App in us-east-1 is in it")));
    assert_eq!(with_status(&record, Status::Deleted), ["Topic"]);
}

#[tokio::test(start_paused = true)]
async fn the_key_of_a_neighbours_state_is_retained() {
    let fixture = Fixture::new();
    put(&fixture, "cdkd/Data", data());
    put(&fixture, "cdkd/App", state(json!({})));
    let (key, kms_key) = ("cdkd/App/us-east-1/state.json", Some(format!("arn:aws:kms:us-east-1:123456789012:key/{KEY}")));
    let encrypted = fixture.read(key).await.map(|object| ebb_model::Object { kms_key, ..object });
    // The check puts the state into the index, and the plan compares it.
    fixture.answer_once(key, encrypted.clone());
    assert_eq!(refusal(&fixture, "Data", json!({})).await, None);
    fixture.answer_once(key, encrypted);
    let record = tear_down(&fixture, run_of("Data")).await;
    assert_eq!(record.resources["Data/Key"].message.as_deref(), Some("it encrypts the state of App in us-east-1"));
}

#[tokio::test(start_paused = true)]
async fn a_key_stays_if_ebb_may_not_ask_for_the_default_key_of_the_bucket() {
    for (confirm_resources, retained) in [(vec![], &["Key"][..]), (vec!["Key".to_owned()], &[])] {
        let fixture = Fixture::new();
        put(&fixture, "cdkd/Data", data());
        fixture.fail("GetBucketEncryption ".into(), 1, BucketErrorKind::Denied);
        let record = tear_down(&fixture, Run { confirm_resources, ..run_of("Data") }).await;
        assert!(record.counts().is_clean() && with_status(&record, Status::Retained) == retained);
        assert!(
            record.warnings.texts().into_iter().all(|warning| warning.contains("s3:GetEncryptionConfiguration")),
            "{:?}",
            record.warnings
        );
    }
}

/// A stack that exports its topic and names the topic of `other`.
fn exporter(name: &str, other: &str, imports: &[&str]) -> Value {
    let mut state = naming(&topic(other));
    state["resources"]["Link"]["physicalId"] = format!("link-of-{name}").into();
    state["resources"]["Topic"] = row("AWS::SNS::Topic", &topic(name), json!({}), &[]);
    state["outputs"] = json!({"Topic": topic(name)});
    let import = |from: &&str| json!({"sourceStack": from, "sourceRegion": REGION, "exportName": "Topic"});
    state["imports"] = imports.iter().map(import).collect();
    state
}

#[tokio::test(start_paused = true)]
async fn of_stacks_that_hold_each_other_the_importer_goes_first() {
    for through_another in [false, true] {
        let fixture = Fixture::new();
        put(&fixture, "cdkd/A", exporter("A", "B", &[]));
        put(&fixture, "cdkd/Between", exporter("Between", "A", &["A"]));
        put(&fixture, "cdkd/B", exporter("B", "A", &[if through_another { "Between" } else { "A" }]));
        assert!(refusal(&fixture, "A", json!({"goesWith": ["B", "Between"]})).await.unwrap().contains("imports Topic"));
        let record = tear_down(&fixture, run_of("B")).await;
        assert_eq!(record.counts().deleted, 2);
        assert!(record.warnings[0].text.starts_with("A in us-east-1 uses"), "{:?}", record.warnings);
    }
}

#[tokio::test(start_paused = true)]
async fn goes_with_counts_only_for_a_stack_that_could_be_torn_down() {
    for (guardrail, is_kept, goes_with, is_refused) in [
        (("", ""), false, "A", false),
        (("", ""), false, "us-east-1/A", false),
        (("", ""), false, "eu-west-1/A", true),
        (("", ""), true, "A", true),
        (("EBB_DENY_STACKS", "A"), false, "A", true),
        (("EBB_ALLOW_STACKS", "B"), false, "A", true),
    ] {
        let fixture = Fixture::with(&[guardrail]);
        put(&fixture, "cdkd/A", exporter("A", "B", &[]));
        put(&fixture, "cdkd/B", exporter("B", "A", &[]));
        if is_kept {
            fixture
                .put(&run_of("A").key().kept(), &json!(ebb_engine::keeps::Kept::new(T + days(20_000), "Ana", "", T)).to_string());
        }
        let refused = refusal(&fixture, "B", json!({"goesWith": [goes_with]})).await;
        assert_eq!(refused.is_some_and(|cause| cause.contains("A in us-east-1 uses")), is_refused, "{guardrail:?} {goes_with}");
    }
    let cause = refusal(&Fixture::new(), "B", json!({"goesWith": ["A~Child"]})).await.unwrap();
    assert!(cause.contains("`goesWith[0]` must be a stack that is not nested"), "{cause}");
}

#[tokio::test(start_paused = true)]
async fn a_twin_under_another_prefix_refuses_unless_the_prefix_is_ignored() {
    for (ignored, is_refused) in [("", true), ("back", true), ("backup", false), ("other, backup/2026/", false)] {
        let fixture = Fixture::with(&[("EBB_IGNORE_PREFIXES", ignored)]);
        put(&fixture, "cdkd/Data", data());
        put(&fixture, "backup/2026/Data", data());
        let cause = refusal(&fixture, "Data", json!({})).await;
        assert_eq!(cause.is_some(), is_refused, "{ignored}");
        assert!(
            cause.is_none_or(|cause| cause.contains("Data in us-east-1 under backup/2026/") && cause.contains("IgnorePrefixes"))
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_copy_with_the_same_stack_name_is_a_twin_whatever_its_key() {
    for (folder, way_out) in [("backup/Data-2026-12-01", "IgnorePrefixes"), ("cdkd/Data-copy", "move it out of this prefix")] {
        for (name, is_twin) in [("Data", true), ("Other", false)] {
            let (fixture, mut copy) = (Fixture::new(), data());
            copy["stackName"] = name.into();
            put(&fixture, "cdkd/Data", data());
            put(&fixture, folder, copy);
            let cause = refusal(&fixture, "Data", json!({})).await;
            assert_eq!(cause.is_some(), is_twin, "{folder} {name}");
            assert!(cause.is_none_or(|cause| cause.contains("has the same stackName") && cause.contains(way_out)));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_teardown_of_a_backup_never_ignores_the_apps_own_prefix() {
    for ignored in ["", "backup", "cdkd", "*"] {
        let fixture = Fixture::with(&[("EBB_IGNORE_PREFIXES", ignored)]);
        put(&fixture, "cdkd/Data", data());
        put(&fixture, "backup/Data", data());
        let cause = refusal(&fixture, "Data", json!({"prefix": "backup"})).await.unwrap();
        assert!(cause.contains("Ebb's own prefix: tear the stack down there") && !cause.contains("IgnorePrefixes"), "{cause}");
        assert_eq!(refusal(&fixture, "Data", json!({})).await.is_none(), ["backup", "*"].contains(&ignored), "{ignored}");
    }
}

#[tokio::test(start_paused = true)]
async fn equal_names_under_another_prefix_refuse_nothing() {
    let fixture = Fixture::new();
    // Both copies set the same policy of a third stack's role.
    let mut copy = exporter("A", "", &[]);
    copy["resources"] = json!({"Grant": granting("*")["resources"]["Grant"], "Topic": copy["resources"]["Topic"]});
    put(&fixture, "cdkd/A", copy.clone());
    copy["resources"]["Topic"]["physicalId"] = topic("copy").into();
    put(&fixture, "team-b/A", copy);
    put(&fixture, "team-b/B", exporter("B", "copy", &["A"]));
    assert_eq!(refusal(&fixture, "A", json!({})).await, None);
    put(&fixture, "team-b/B", exporter("B", "A", &[]));
    assert!(refusal(&fixture, "A", json!({})).await.unwrap().contains("B in us-east-1 under team-b/ uses"));
}

#[tokio::test(start_paused = true)]
async fn a_prefix_that_ebb_may_not_read_retains_the_data_and_a_busy_one_delays_the_run() {
    for call in ["LIST ", "LIST team-b/", "GET team-b/App/us-east-1/state.json"] {
        let fixture = Fixture::new();
        put(&fixture, "cdkd/Data", data());
        put(&fixture, "team-b/App", naming(TABLE));
        let run = run_of("Data");
        fixture.put_lock(&run.key(), &run, None);
        fixture.fail(call.into(), 1, BucketErrorKind::Unavailable);
        assert_eq!(Segment::new(&fixture, run.clone()).plan().await.next, PlanNext::Wait, "{call}");
        fixture.fail(call.into(), 99, BucketErrorKind::Denied);
        let record = tear_down(&fixture, run).await;
        assert_eq!((with_status(&record, Status::Retained), record.counts().deleted), (vec!["Key", "Table"], 1), "{call}");
        assert!(record.warnings[0].text.starts_with("Ebb may not"), "{:?}", record.warnings);
    }
}

#[tokio::test(start_paused = true)]
async fn the_registry_marker_only_adds_a_prefix_to_read() {
    for (marker, is_refused) in [(r#"{"prefix": "team-b"}"#, true), (r#"{"prefix": "stale"}"#, false), ("no JSON", false)] {
        let fixture = Fixture::new();
        put(&fixture, "cdkd/Data", data());
        put(&fixture, "team-b/Data", data());
        fixture.put("_cdkd-registry/us-east-1/Data.json", marker);
        fixture.fail("LIST ".into(), 99, BucketErrorKind::Denied);
        assert_eq!(refusal(&fixture, "Data", json!({})).await.is_some(), is_refused, "{marker}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_large_folder_without_states_is_not_listed_to_its_end() {
    let fixture = Fixture::new();
    put(&fixture, "cdkd/Data", data());
    (0..7_000).for_each(|n| drop(fixture.put(&format!("logs/{n}"), "")));
    fixture.put("ebb/runs/cdkd/Old/us-east-1/state.json", "{}");
    let record = tear_down(&fixture, run_of("Data")).await;
    assert!(record.warnings[0].text.starts_with("Ebb stopped listing logs/"), "{:?}", record.warnings);
    let calls = fixture.calls();
    assert_eq!(["LIST logs/", "LIST ebb/"].map(|listing| calls.iter().filter(|call| *call == listing).count()), [5, 0]);
}

#[tokio::test(start_paused = true)]
async fn a_consumer_whose_state_has_a_stray_comma_keeps_its_producer() {
    let fixture = Fixture::new();
    put(&fixture, "cdkd/A", exporter("A", "", &[]));
    let state = exporter("B", "", &["A"]).to_string();
    fixture.put("cdkd/B/us-east-1/state.json", &format!("{},}}", state.strip_suffix('}').unwrap()));
    assert!(refusal(&fixture, "A", json!({})).await.unwrap().contains("B in us-east-1 imports Topic"));
}

#[tokio::test(start_paused = true)]
async fn a_preview_goes_beside_its_protected_platform_and_another_preview() {
    let fixture = Fixture::with(&[("EBB_DENY_STACKS", "Platform")]);
    for (stack, state) in [("Platform", PLATFORM), ("PrA", PR_A), ("PrB", PR_B)] {
        fixture.put(&format!("cdkd/{stack}/{REGION}/state.json"), &state.replace("000000000000", "123456789012"));
    }
    for (stack, is_shared) in [("PrA", true), ("PrB", false)] {
        let record = tear_down(&fixture, Run { run_id: stack.into(), ..run_of(stack) }).await;
        assert_eq!(record.counts().deleted, record.resources.len(), "{:?}", record.resources);
        assert_eq!(record.resources[&format!("{stack}/BNotificationsEB8DA980")].delete.own_entries_only, is_shared);
        assert!(
            !record.warnings.texts().into_iter().any(|warning| warning.contains("of PrB in us-east-1")),
            "{:?}",
            record.warnings
        );
        assert!(!record.resources.values().any(|row| row.has_reason(Code::StillNeeded)));
    }
}

/// AWS deletes all paths below a path: <https://docs.aws.amazon.com/apigateway/latest/api/API_DeleteResource.html>
#[tokio::test(start_paused = true)]
async fn a_path_stays_while_another_stack_has_one_below_it() {
    let path = |id: &str, api: &str, parent: &str| {
        state(json!({"Path": row("AWS::ApiGateway::Resource", id, json!({"RestApiId": api, "ParentId": parent}), &[])}))
    };
    for (api, parent, is_refused) in
        [("a1b2c3d4e5", "ord3rs", true), ("a1b2c3d4e5", "r00tr00t00", false), ("z9y8x7w6v5", "ord3rs", false)]
    {
        let fixture = Fixture::new();
        put(&fixture, "cdkd/Orders", path("ord3rs", "a1b2c3d4e5", "r00tr00t00"));
        put(&fixture, "cdkd/Admin", path("adm1ns", api, parent));
        let cause = refusal(&fixture, "Orders", json!({})).await;
        assert_eq!(cause.is_some_and(|cause| cause.contains("Admin")), is_refused, "{api} {parent}");
    }
}
