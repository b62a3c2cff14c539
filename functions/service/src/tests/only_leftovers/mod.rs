//! Teardowns with `onlyLeftovers`, after whole teardowns that leave something.

use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::{RunRecord, Status, TaskMode, TaskOutcome, TaskResult, migrate};
use ebb_model::{BucketErrorKind, Code, Instant, Preflight, RunResult};
use serde_json::{Value, json};

use super::scene::{REGION, TABLE, deploy, row, tear_down};
use crate::testing::{Fixture, Segment, run};

mod endings;
mod log_groups;
mod names;

const LIST: &str = "ebb/leftovers/cdkd/S/us-east-1.json";
const RETAINED: &str = "cdkd/S/us-east-1/retained.json";
const KEYS: [&str; 2] = ["11111111-1111-1111-1111-111111111111", "22222222-2222-2222-2222-222222222222"];
const BUCKET: &str = "s-files8e6940b8";

fn fixture() -> Fixture {
    Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")])
}

fn retained(mut row: Value) -> Value {
    row["deletionPolicy"] = "Retain".into();
    row
}

fn key_arn(key: &str) -> String {
    format!("arn:aws:kms:us-east-1:123456789012:key/{key}")
}

/// A bucket with its key, a table and a function. Only the bucket and the table have `Retain`.
fn life(key: &str) -> Value {
    json!({
        "Key": row("AWS::KMS::Key", key, json!({"KeyPolicy": "secret-value"}), &[]),
        "Files": retained(row("AWS::S3::Bucket", BUCKET, json!({"BucketEncryption": {"KMSMasterKeyID": key_arn(key)}}), &["Key"])),
        "Orders": retained(row(TABLE, "S-OrdersA9B65338", json!({"TableClass": "secret-value"}), &[])),
        "Fn": row("AWS::Lambda::Function", "api", json!({}), &[]),
    })
}

async fn live_once(fixture: &Fixture, resources: Value) {
    deploy(fixture, "S", resources);
    let record = tear_down(fixture, run("S", REGION, json!({})), &[]).await;
    assert_eq!(record.ended.unwrap().result, RunResult::Deleted);
}

fn all() -> Value {
    json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true})
}

/// What AWS says about the resources with these physical IDs.
#[derive(Default)]
struct Aws<'a> {
    gone: &'a [&'a str],
    claimed: &'a [&'a str],
    failing: &'a [&'a str],
}

struct Ended {
    record: RunRecord,
    /// The physical IDs of the deletes of each wave.
    waves: Vec<Vec<String>>,
}

impl Ended {
    fn deleted(&self) -> Vec<String> {
        let mut all = self.waves.concat();
        all.sort();
        all
    }

    fn why(&self, physical_id: &str) -> &str {
        self.record.resources.values().find(|row| row.physical_id == physical_id).unwrap().message.as_deref().unwrap()
    }

    fn result(&self) -> RunResult {
        self.record.ended.as_ref().unwrap().result
    }
}

async fn tidy_with(fixture: &Fixture, stack: &str, options: Value, aws: Aws<'_>, mut on_wave: impl FnMut(&[String])) -> Ended {
    fixture.wait(Duration::from_millis(1)).await;
    let mut run = run(stack, REGION, options.clone());
    let list = |name: &str| serde_json::from_value(options[name].clone()).unwrap_or_default();
    (run.denied_options, run.retain_resources) = (list("deniedOptions"), list("retainResources"));
    run.run_id = format!("{}-{}", run.run_id, fixture.deps.services.clock.now().as_millis());
    fixture.put_lock(&run.key(), &run, None);
    let (mut segment, mut waves) = (Segment::new(fixture, run.clone()), Vec::new());
    for _ in 0..30 {
        let answer = segment.plan().await;
        let record = fixture.record(&run);
        if answer.next == PlanNext::Finish {
            return Ended { record, waves };
        }
        let name = |id: &String| record.resources[id].physical_id.clone();
        let deletes: Vec<String> = answer.tasks.iter().filter(|task| !task.is_preflight()).map(|task| name(&task.id)).collect();
        if !deletes.is_empty() {
            on_wave(&deletes);
            waves.push(deletes);
        }
        let result = |task: &ebb_engine::Task| {
            let is_in = |names: &[&str]| names.contains(&&*name(&task.id));
            let refuses = |reason| TaskOutcome::Checked(Preflight::Refuses { reason, message: "AWS says so".into() });
            let outcome = match task.mode {
                TaskMode::Check if is_in(aws.gone) => refuses(Code::RecordGone),
                TaskMode::Check if is_in(aws.claimed) => refuses(Code::Shared),
                TaskMode::Check | TaskMode::CheckRetained(_) => TaskOutcome::Checked(Preflight::Clear),
                _ if is_in(aws.failing) => TaskOutcome::Failed,
                _ => TaskOutcome::Deleted,
            };
            TaskResult { already: is_in(aws.gone), ..TaskResult::new(&task.id, task.step, outcome) }
        };
        segment.request.results = answer.tasks.iter().map(result).collect();
    }
    panic!("no end");
}

async fn tidy(fixture: &Fixture, options: Value) -> Ended {
    tidy_with(fixture, "S", options, Aws::default(), |_| {}).await
}

/// Physical ID and cause.
fn listed(fixture: &Fixture) -> Vec<String> {
    let list = fixture.object(LIST).map(|body| migrate::leftovers(body.as_bytes()).unwrap()).unwrap_or_default();
    let mut all: Vec<String> = list
        .entries
        .iter()
        .map(|entry| format!("{} {}", entry.physical_id, json!(entry.cause).as_str().unwrap_or("none")))
        .collect();
    all.sort();
    all
}

fn edit_list(fixture: &Fixture, physical_id: &str, change: Value) {
    let mut list: Value = serde_json::from_str(&fixture.object(LIST).unwrap()).unwrap();
    for entry in list["entries"].as_array_mut().unwrap().iter_mut().filter(|entry| entry["physicalId"] == physical_id) {
        entry.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
    }
    fixture.put(LIST, &list.to_string());
}

fn marks(fixture: &Fixture) -> Vec<String> {
    let keys = fixture.everything().into_iter().map(|(key, _)| key);
    keys.filter(|key| key.starts_with("ebb/needed-keys/") || key.starts_with("ebb/retained/")).collect()
}

#[tokio::test(start_paused = true)]
async fn each_option_deletes_its_row_of_the_table_and_keys_go_last() {
    let fixture = fixture();
    live_once(&fixture, life(KEYS[0])).await;
    let causes = [
        "/aws/lambda/api madeByAws",
        &format!("{} neededByData", KEYS[0]),
        "S-OrdersA9B65338 deletionPolicy",
        "s-files8e6940b8 deletionPolicy",
    ];
    assert_eq!(listed(&fixture), causes);
    assert!(!fixture.object(LIST).unwrap().contains("secret-value"));

    let plain = tidy(&fixture, json!({"onlyLeftovers": true})).await;
    assert_eq!((plain.result(), plain.deleted()), (RunResult::LeftoversDeleted, vec!["/aws/lambda/api".to_owned()]));
    assert!(plain.why(BUCKET).contains("deleteRetained") && plain.why(KEYS[0]).contains("deleteData"));
    let data = tidy(&fixture, json!({"onlyLeftovers": true, "deleteData": true})).await;
    assert!(data.waves.is_empty() && data.why(KEYS[0]).contains(BUCKET), "the bucket still needs its key");

    let rest = tidy(&fixture, all()).await;
    assert_eq!((rest.waves.len(), &rest.waves[1][..]), (2, &[KEYS[0].to_owned()][..]));
    assert_eq!((listed(&fixture), marks(&fixture)), (vec![format!("{} waitingPeriod", KEYS[0])], vec![]));
    assert!(!fixture.object(RETAINED).unwrap().contains(BUCKET));
    assert_eq!(fixture.everything().iter().filter(|(key, _)| key.ends_with(".jsonl")).count(), 1, "only the teardown has events");
}

#[tokio::test(start_paused = true)]
async fn an_adopted_bucket_stays_with_the_keys_of_all_its_lives_also_after_it_has_left_the_list() {
    let fixture = fixture();
    live_once(&fixture, life(KEYS[0])).await;
    live_once(&fixture, life(KEYS[1])).await;
    deploy(&fixture, "S", json!({"Files": retained(row("AWS::S3::Bucket", BUCKET, json!({}), &[]))}));
    let state = fixture.object("cdkd/S/us-east-1/state.json");
    fixture.bucket.memory.written_at(Instant::from_millis(1));
    assert_eq!(tidy(&fixture, json!({"onlyLeftovers": true})).await.deleted(), ["/aws/lambda/api"]);
    assert!(listed(&fixture).contains(&format!("{BUCKET} deletionPolicy")), "an older state keeps it, but has not adopted it");
    fixture.bucket.memory.written_at(fixture.deps.services.clock.now());
    let first = tidy(&fixture, all()).await;
    assert_eq!(first.deleted(), ["S-OrdersA9B65338"]);
    assert_eq!(first.why(BUCKET), "Files of S in us-east-1 records it again");
    assert_eq!(listed(&fixture), KEYS.map(|key| format!("{key} neededByData")));
    assert!(tidy(&fixture, all()).await.waves.is_empty());
    assert_eq!(fixture.object("cdkd/S/us-east-1/state.json"), state);
}

#[tokio::test(start_paused = true)]
async fn what_another_state_records_in_another_case_or_needs_stays_until_that_ends() {
    let fixture = fixture();
    let mut database = retained(row("AWS::RDS::DBCluster", "MyData", json!({}), &[]));
    database["attributes"] =
        json!({"Endpoint.Address": "mydata.cluster-c9akciq32.us-east-1.rds.amazonaws.com", "MasterUsername": "secret-value"});
    live_once(&fixture, json!({"Db": database})).await;
    assert!(!fixture.object(LIST).unwrap().contains("secret-value"));
    let host = json!({"Environment": {"Variables": {"HOST": "mydata.cluster-c9akciq32.us-east-1.rds.amazonaws.com"}}});
    deploy(&fixture, "Web", json!({"Fn": row("AWS::Lambda::Function", "web", host, &[])}));
    assert_eq!(tidy(&fixture, all()).await.why("MyData"), "Fn of Web in us-east-1 uses it");
    let list = fixture.object(LIST).unwrap();

    deploy(&fixture, "Web", json!({"Db": row("AWS::RDS::DBCluster", "mydata", json!({}), &[])}));
    assert!(tidy(&fixture, all()).await.waves.is_empty());
    deploy(&fixture, "Web", json!({}));
    fixture.put(LIST, &list);
    assert_eq!(tidy(&fixture, all()).await.deleted(), ["MyData"]);
}

#[tokio::test(start_paused = true)]
async fn a_state_that_adopts_a_key_during_the_run_keeps_it() {
    let fixture = fixture();
    live_once(&fixture, life(KEYS[0])).await;
    let mut run = run("S", REGION, all());
    run.run_id.push_str("-later");
    fixture.put_lock(&run.key(), &run, None);
    let mut segment = Segment::new(&fixture, run.clone());
    while segment.plan().await.tasks.iter().all(ebb_engine::Task::is_preflight) {
        segment.all(TaskOutcome::Checked(Preflight::Clear), &[]);
    }
    segment.all(TaskOutcome::Deleted, &[]);
    deploy(&fixture, "Other", json!({"Key": row("AWS::KMS::Key", KEYS[0], json!({}), &[])}));
    fixture.wait(Duration::from_secs(11)).await;
    assert_eq!(segment.plan().await.next, PlanNext::Finish);
    assert_eq!(fixture.record(&run).counts().retained, 1);
}

#[tokio::test(start_paused = true)]
async fn what_aws_claims_or_refuses_stays_with_its_key_and_gets_back_into_retained_json() {
    for (aws, result) in [
        (Aws { claimed: &[BUCKET], ..Aws::default() }, RunResult::LeftoversDeleted),
        (Aws { failing: &[BUCKET], ..Aws::default() }, RunResult::Partial),
    ] {
        let fixture = fixture();
        live_once(&fixture, life(KEYS[0])).await;
        let entry = |file: String| {
            serde_json::from_str::<Value>(&file).unwrap()["resources"]
                .as_array()
                .unwrap()
                .iter()
                .find(|it| it["physicalId"] == BUCKET)
                .cloned()
        };
        let before = entry(fixture.object(RETAINED).unwrap());
        let is_taken_out =
            |wave: &[String]| assert!(wave.iter().all(|name| !fixture.object(RETAINED).unwrap().contains(name)), "{wave:?}");
        let ended = tidy_with(&fixture, "S", all(), aws, is_taken_out).await;
        assert_eq!(ended.result(), result);
        assert!(!ended.deleted().contains(&KEYS[0].to_owned()));
        assert!(before.is_some() && entry(fixture.object(RETAINED).unwrap()) == before);
        assert_eq!(listed(&fixture), [format!("{} neededByData", KEYS[0]), format!("{BUCKET} deletionPolicy")]);
    }
}

#[tokio::test(start_paused = true)]
async fn what_cdkd_has_retained_again_is_as_young_as_that_destroy() {
    const YEAR_2100: u64 = 4_102_444_800_000;
    for (left_before, is_deleted) in [("2099-01-01T00:00:00Z", false), ("2101-01-01T00:00:00Z", true)] {
        let fixture = fixture();
        live_once(&fixture, life(KEYS[0])).await;
        let mut file: Value = serde_json::from_str(&fixture.object(RETAINED).unwrap()).unwrap();
        for entry in file["resources"].as_array_mut().unwrap().iter_mut().filter(|entry| entry["physicalId"] == BUCKET) {
            entry["keptAt"] = YEAR_2100.into();
        }
        fixture.put(RETAINED, &file.to_string());
        let mut options = all();
        options["onlyLeftovers"] = left_before.into();
        let deleted = tidy(&fixture, options).await.deleted();
        assert!(deleted.contains(&"S-OrdersA9B65338".to_owned()), "{deleted:?}");
        for name in [BUCKET, KEYS[0]] {
            assert_eq!(deleted.contains(&name.to_owned()), is_deleted, "{name} before {left_before}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn nothing_is_deleted_while_retained_json_cannot_be_read_or_changed() {
    let fixture = fixture();
    live_once(&fixture, life(KEYS[0])).await;
    let file = fixture.object(RETAINED).unwrap();
    fixture.put(RETAINED, r#"{"retainedVersion": 2, "resources": []}"#);
    assert_eq!(tidy(&fixture, all()).await.deleted(), ["/aws/lambda/api"]);
    fixture.put(RETAINED, &file);
    fixture.fail(format!("PUT {RETAINED}"), 9, BucketErrorKind::Denied);
    let mut run = run("S", REGION, all());
    run.run_id.push_str("-later");
    fixture.put_lock(&run.key(), &run, None);
    let mut segment = Segment::new(&fixture, run);
    segment.plan().await;
    segment.all(TaskOutcome::Checked(Preflight::Clear), &[]);
    let answer = segment.plan().await;
    assert!(answer.tasks.is_empty() && answer.next != PlanNext::Finish, "{answer:?}");
}

#[tokio::test(start_paused = true)]
async fn what_is_young_dismissed_named_or_without_proof_stays_with_its_key() {
    let young = json!({"leftAt": 4_102_444_800_000_u64});
    let old = json!({"cause": null, "identifier": null, "needs": []});
    for (change, more, why) in [
        (young, json!({"onlyLeftovers": "2099-01-01T00:00:00Z"}), "too young"),
        (json!({"dismissed": true}), json!({}), "dismissed"),
        (json!({}), json!({"retainResources": ["Files"]}), "retainResources"),
        (old, json!({}), "no proof"),
        (json!({"identifier": null}), json!({}), "not enough"),
    ] {
        let (fixture, mut options) = (fixture(), all());
        live_once(&fixture, life(KEYS[0])).await;
        edit_list(&fixture, BUCKET, change);
        options.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        let ended = tidy(&fixture, options).await;
        assert_eq!(ended.deleted(), ["/aws/lambda/api", "S-OrdersA9B65338"], "{why}");
        assert!(ended.why(BUCKET).contains(why), "{}", ended.why(BUCKET));
        assert_eq!(tidy(&fixture, all()).await.waves.is_empty(), why != "too young", "{why}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_entry_goes_when_aws_says_that_it_is_gone_and_frees_its_key() {
    let fixture = fixture();
    live_once(&fixture, life(KEYS[0])).await;
    let options = json!({"onlyLeftovers": true, "deleteData": true});
    let ended = tidy_with(&fixture, "S", options, Aws { gone: &[BUCKET, "/aws/lambda/api"], ..Aws::default() }, |_| {}).await;
    assert_eq!(ended.deleted(), [KEYS[0]]);
    assert_eq!(listed(&fixture), [format!("{} waitingPeriod", KEYS[0]), "S-OrdersA9B65338 deletionPolicy".to_owned()]);
}

#[tokio::test(start_paused = true)]
async fn a_key_stays_for_the_leftovers_of_another_stack_until_they_are_deleted() {
    let fixture = fixture();
    let table = retained(row(TABLE, "Pr-OrdersA9B65338", json!({"SSESpecification": {"KMSMasterKeyId": key_arn(KEYS[0])}}), &[]));
    deploy(&fixture, "Pr", json!({"Orders": table}));
    tear_down(&fixture, run("Pr", REGION, json!({})), &[]).await;
    live_once(&fixture, json!({"Key": retained(row("AWS::KMS::Key", KEYS[0], json!({}), &[]))})).await;
    let kept = tidy(&fixture, all()).await;
    assert!(kept.waves.is_empty() && kept.why(KEYS[0]).contains("Pr/Orders"), "{}", kept.why(KEYS[0]));
    tidy_with(&fixture, "Pr", all(), Aws::default(), |_| {}).await;
    assert_eq!(tidy(&fixture, all()).await.deleted(), [KEYS[0]]);
}

#[tokio::test(start_paused = true)]
async fn a_denied_type_or_option_leaves_its_entries_and_refuses_nothing() {
    let mut fixture = fixture();
    live_once(&fixture, life(KEYS[0])).await;
    fixture.restart(&[("EBB_ALLOW_DELETE_RETAINED", "*"), ("EBB_DENY_TYPES", "AWS::S3::*")]);
    let mut run = all();
    run["deniedOptions"] = json!(["deleteLogs"]);
    assert_eq!(tidy(&fixture, run).await.deleted(), ["S-OrdersA9B65338"]);
}

#[tokio::test(start_paused = true)]
async fn what_protects_the_stack_refuses_its_leftovers_and_a_stack_without_any_is_not_found() {
    let fixture = fixture();
    let request = |more: Value| {
        let mut request = json!({"stack": "S", "confirm": "S", "onlyLeftovers": true});
        request.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        request
    };
    let error = async |more| fixture.check(request(more)).await.fail.error;
    assert_eq!(error(json!({})).await.as_deref(), Some("StackNotFound"));
    assert_eq!(error(json!({"ifExists": true})).await, None);
    live_once(&fixture, life(KEYS[0])).await;
    assert_eq!(error(json!({})).await, None);
    for wrong in [
        json!({"retainResources": ["Filez"]}),
        json!({"onlyLeftovers": null}),
        json!({"onlyLeftovers": "2026-11-30"}),
        json!({"purgeEvents": true}),
    ] {
        assert_eq!(error(wrong.clone()).await.as_deref(), Some("InvalidRequest"), "{wrong}");
    }
    let not_found = fixture.check(request(json!({"onlyLeftovers": false}))).await.fail.cause.unwrap();
    assert!(not_found.contains(r#""set":{"onlyLeftovers":true}"#), "{not_found}");
    deploy(
        &fixture,
        "S",
        json!({"Q": row("AWS::SQS::Queue", "q", json!({"Tags": [{"Key": "ebb:protect", "Value": "true"}]}), &[])}),
    );
    assert_eq!(error(json!({})).await.as_deref(), Some("Refused"));
}

#[tokio::test(start_paused = true)]
async fn a_log_retention_stays_in_the_state_if_the_list_cannot_be_written() {
    let fixture = fixture();
    let token = "arn:aws:lambda:us-east-1:123456789012:function:h";
    let retention = row(
        "Custom::LogRetention",
        "/aws/lambda/api",
        json!({"ServiceToken": token, "LogGroupName": "/aws/lambda/api"}),
        &["Stuck"],
    );
    deploy(&fixture, "S", json!({"Stuck": row("AWS::Lambda::Function", "api", json!({}), &[]), "Retention": retention}));
    fixture.fail(format!("PUT {LIST}"), 99, BucketErrorKind::Denied);
    let record = tear_down(&fixture, run("S", REGION, json!({})), &[]).await;
    assert_eq!((record.resources["S/Stuck"].status, record.resources["S/Retention"].status), (Status::Failed, Status::Retained));
    assert!(fixture.object("cdkd/S/us-east-1/state.json").unwrap().contains("Custom::LogRetention"));
}

#[tokio::test(start_paused = true)]
async fn a_group_that_a_log_retention_has_kept_needs_delete_retained_also_after_a_later_life_without_it() {
    let fixture = fixture();
    let token = "arn:aws:lambda:us-east-1:123456789012:function:h";
    let retention = row(
        "Custom::LogRetention",
        "/aws/lambda/api",
        json!({"ServiceToken": token, "LogGroupName": "/aws/lambda/api"}),
        &["Fn"],
    );
    let function = row("AWS::Lambda::Function", "api", json!({}), &[]);
    live_once(&fixture, json!({"Fn": function, "Retention": retention})).await;
    live_once(&fixture, json!({"Fn": function})).await;
    assert!(tidy(&fixture, json!({"onlyLeftovers": true, "deleteData": true})).await.waves.is_empty());
    assert_eq!(listed(&fixture), ["/aws/lambda/api sparedLogs"]);
    assert_eq!(tidy(&fixture, all()).await.deleted(), ["/aws/lambda/api"]);

    // The entry of an earlier release still needs a confirmation.
    live_once(&fixture, json!({"Fn": function, "Retention": retention})).await;
    edit_list(&fixture, "/aws/lambda/api", json!({"isOnlyRetained": false}));
    live_once(&fixture, json!({"Fn": function, "Retention": retention})).await;
    assert!(tidy(&fixture, all()).await.waves.is_empty());
}

#[tokio::test(start_paused = true)]
async fn what_only_the_events_of_cdkd_name_is_an_orphan() {
    let fixture = fixture();
    for (key, body) in ebb_testing::events_of_replacement("S", TABLE) {
        fixture.put(&key, &body);
    }
    let mut table = retained(row(TABLE, "orders-v2", json!({}), &[]));
    table["updateReplacePolicy"] = "Retain".into();
    live_once(&fixture, json!({"Orders": table})).await;
    assert_eq!(tidy(&fixture, all()).await.deleted(), ["orders-v2"]);
    assert_eq!(listed(&fixture), ["orders-v1 orphan"]);
}

#[tokio::test(start_paused = true)]
async fn a_retained_version_that_went_with_its_function_is_not_listed() {
    let (fixture, arn) = (fixture(), "arn:aws:lambda:us-east-1:123456789012:function:api:1");
    let version = retained(row("AWS::Lambda::Version", arn, json!({"FunctionName": "api"}), &["Fn"]));
    live_once(&fixture, json!({"Fn": row("AWS::Lambda::Function", "api", json!({}), &[]), "Version": version})).await;
    assert_eq!(listed(&fixture), ["/aws/lambda/api madeByAws"]);
}

#[tokio::test(start_paused = true)]
async fn a_leftover_names_the_parameter_that_forbids_its_option() {
    for (denied, names_allow_list) in [("deleteRetained", true), ("deleteData", false)] {
        let fixture = fixture();
        live_once(&fixture, life(KEYS[0])).await;
        let ended = tidy(&fixture, json!({"onlyLeftovers": true, "deniedOptions": [denied]})).await;
        assert!(ended.why(BUCKET).contains("DenyOptions"), "{}", ended.why(BUCKET));
        assert_eq!(ended.why(BUCKET).contains("AllowDeleteRetained"), names_allow_list);
    }
}

fn rows(fixture: &Fixture) -> Vec<String> {
    fixture.everything().into_iter().map(|(key, _)| key).filter(|key| key.starts_with("ebb/rows/")).collect()
}

#[tokio::test(start_paused = true)]
async fn a_row_is_saved_whole_and_goes_with_its_entry() {
    let fixture = fixture();
    live_once(&fixture, life(KEYS[0])).await;
    let [path] = &rows(&fixture)[..] else { panic!("{:?}", rows(&fixture)) };
    let saved = |name: &str| serde_json::from_str::<Value>(&fixture.object(path).unwrap()).unwrap()["resources"][name].clone();
    assert_eq!((saved("S/Orders"), saved("S/Fn")), (life(KEYS[0])["Orders"].clone(), Value::Null));
    tidy_with(&fixture, "S", all(), Aws { claimed: &[BUCKET], ..Aws::default() }, |_| {}).await;
    assert_eq!((saved("S/Files"), saved("S/Orders")), (life(KEYS[0])["Files"].clone(), Value::Null));
    tidy(&fixture, all()).await;
    assert_eq!(rows(&fixture), [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_stored_life_of_version_1_opens_and_a_newer_one_keeps_its_leftovers() {
    let stored = include_str!("../../../../../tests/released/dc5b215/rows/life-1.json");
    for (body, expected) in [(stored.to_owned(), 4), (stored.replace(r#""ebbRowsVersion": 1"#, r#""ebbRowsVersion": 3"#), 1)] {
        let fixture = fixture();
        live_once(&fixture, life(KEYS[0])).await;
        fixture.put(&rows(&fixture)[0], &body);
        assert_eq!(tidy(&fixture, all()).await.deleted().len(), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_long_list_goes_in_parts_and_its_key_goes_last() {
    let mut fixture = fixture();
    live_once(&fixture, life(KEYS[0])).await;
    fixture.restart(&[("EBB_ALLOW_DELETE_RETAINED", "*"), ("EBB_MAX_RESOURCES", "3")]);
    let first = tidy(&fixture, all()).await;
    assert_eq!(first.deleted(), ["/aws/lambda/api", "S-OrdersA9B65338", BUCKET]);
    assert!(first.why(KEYS[0]).contains("MaxResources"), "{}", first.why(KEYS[0]));
    assert_eq!(tidy(&fixture, all()).await.deleted(), [KEYS[0]]);
}

#[tokio::test(start_paused = true)]
async fn a_leftover_without_any_guard_is_checked_too() {
    for (claimed, expected) in [(&["/shop/flags"][..], &[][..]), (&[], &["/shop/flags"])] {
        let fixture = fixture();
        live_once(&fixture, json!({"Flags": retained(row("AWS::SSM::Parameter", "/shop/flags", json!({}), &[]))})).await;
        assert_eq!(tidy_with(&fixture, "S", all(), Aws { claimed, ..Aws::default() }, |_| {}).await.deleted(), expected);
    }
}
