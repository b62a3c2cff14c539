//! CDK's helpers of a bucket block nothing if the bucket goes. A bucket that a guard keeps is not emptied by them.

use ebb_model::{Code, Preflight, Progress, Reason};
use serde_json::{Value, json};

use super::defaults::{DATABASE, retaining, sample, succeeds};
use super::{Bench, QUEUE, T, TOKEN};
use crate::graph::testing::{rows, rows_in};
use crate::stored::record::PlanNext;
use crate::{Node, Status, Task, TaskOutcome, TaskResult};

const BUCKET: &str = "AWS::S3::Bucket";
const EMPTIER: &str = "Custom::S3AutoDeleteObjects";

fn stack(helper: &str, target: &str, mut properties: Value) -> Vec<Node> {
    properties["ServiceToken"] = TOKEN.into();
    rows(json!([
        ["Helper", helper, "helper", properties, ["Handler", "Policy", "Target"]],
        ["Handler", "AWS::Lambda::Function", "handler", {"Runtime": "nodejs22.x"}],
        ["Policy", "AWS::S3::BucketPolicy", "photos", {"Bucket": "photos"}, ["Target"]],
        ["Target", target, "photos", {"Name": "photos"}],
        ["Jobs", QUEUE],
    ]))
}

fn with_emptier() -> Vec<Node> {
    stack(EMPTIER, BUCKET, json!({"BucketName": "photos"}))
}

/// A worker for which the handler fails.
fn handler_fails(task: &Task) -> TaskResult {
    match task.id.ends_with("/Helper") {
        true => TaskResult::new(&task.id, task.step, TaskOutcome::Skipped).because(Code::HandlerFailed, "FAILED"),
        false => succeeds(task),
    }
}

/// A worker whose preflight check refuses the resource `id`.
fn guards(id: &str) -> impl Fn(&Task) -> TaskResult {
    move |task| {
        let refuses = TaskOutcome::Checked(Preflight::Refuses { reason: Code::DataGuard, message: "it has data".into() });
        if task.id.ends_with(id) { TaskResult::new(&task.id, task.step, refuses) } else { succeeds(task) }
    }
}

#[test]
fn a_failed_helper_goes_with_its_bucket_or_repository() {
    for (helper, target, properties) in [
        (EMPTIER, BUCKET, json!({"BucketName": "photos"})),
        ("Custom::S3BucketNotifications", BUCKET, json!({"BucketName": "photos"})),
        ("Custom::CDKBucketDeployment", BUCKET, json!({"DestinationBucketName": "photos"})),
        ("Custom::CDKBucketDeployment", BUCKET, json!({"DestinationBucketName": "photos", "SourceMarkers": ["***"]})),
        ("Custom::ECRAutoDeleteImages", "AWS::ECR::Repository", json!({"RepositoryName": "photos"})),
    ] {
        let bench = Bench::from_nodes(stack(helper, target, properties), json!({})).finished(handler_fails);
        assert_eq!(bench.with_status(Status::Deleted).len(), 5, "{helper}");
        assert_eq!(bench.message("Helper"), "its handler did not delete it, but nothing is left of it without S/Target");
    }
}

const VPC: &str = "Vpc8378EB38";
const RESTRICTER: &str = "VpcRestrictDefaultSecurityGroupCustomResourceC73DA2BE";

fn restricter_fails(task: &Task) -> TaskResult {
    match task.id.ends_with(RESTRICTER) {
        true => TaskResult::new(&task.id, task.step, TaskOutcome::Skipped).because(Code::HandlerFailed, "FAILED"),
        false => succeeds(task),
    }
}

fn with_vpc_attributes(attributes: &Value) -> Vec<Node> {
    let mut nodes = sample(DATABASE);
    nodes.iter_mut().find(|node| node.row.logical_id == VPC).unwrap().row.attributes = attributes.as_object().unwrap().clone();
    nodes
}

#[test]
fn a_failed_helper_of_a_default_security_group_is_deleted_with_its_vpc() {
    for nodes in [sample(DATABASE), with_vpc_attributes(&json!({}))] {
        let bench = Bench::from_nodes(nodes, json!({})).finished(restricter_fails);
        assert!(bench.record.counts().is_clean());
        assert_eq!((bench.status(VPC), bench.status(RESTRICTER)), (Status::Deleted, Status::Deleted));
    }
}

#[test]
fn a_failed_helper_stays_in_the_state_unless_its_own_vpc_is_deleted() {
    let database = sample(DATABASE).into_iter().find(|node| node.row.resource_type == "AWS::RDS::DBInstance").unwrap();
    let retained = retaining(sample(DATABASE), &[VPC]);
    let blocked = retaining(sample(DATABASE), &[&database.row.logical_id]);
    let another = with_vpc_attributes(&json!({"DefaultSecurityGroup": "sg-0123456789abcdef0"}));
    for nodes in [retained, blocked, another] {
        let bench = Bench::from_nodes(nodes, json!({})).finished(restricter_fails);
        assert!(![bench.status(VPC), bench.status(RESTRICTER)].contains(&Status::Deleted));
    }
}

#[test]
fn a_helper_stays_in_the_state_until_its_bucket_is_deleted_and_is_called_once() {
    let (mut bench, mut calls) = (Bench::from_nodes(with_emptier(), json!({})), 0);
    while bench.plan(&Vec::from_iter(bench.tasks().iter().map(handler_fails))) == PlanNext::Wave {
        calls += usize::from(bench.wave().contains(&"Helper".to_owned()));
        assert_eq!(bench.status("Helper") == Status::Deleted, bench.status("Target") == Status::Deleted);
    }
    assert_eq!((calls, bench.status("Helper")), (1, Status::Deleted));
}

#[test]
fn a_helper_whose_bucket_cannot_be_deleted_is_skipped_with_its_own_reason() {
    for failing in ["S/Target", "S/Policy"] {
        let bench =
            Bench::from_nodes(with_emptier(), json!({})).finished(|task| match task.id == failing && !task.is_preflight() {
                true => TaskResult::new(&task.id, task.step, TaskOutcome::Failed).because(Reason::aws("AccessDenied"), "no"),
                false => handler_fails(task),
            });
        assert_eq!((bench.status("Helper"), bench.code("Helper")), (Status::Skipped, Some("HandlerFailed")), "{failing}");
    }
}

#[test]
fn any_other_failed_custom_resource_blocks_what_it_depends_on() {
    let with_foreign_bucket = stack(EMPTIER, BUCKET, json!({"BucketName": "elsewhere"}));
    let no_helper = stack("Custom::Seed", BUCKET, json!({"BucketName": "photos"}));
    for nodes in [with_foreign_bucket, no_helper] {
        let bench = Bench::from_nodes(nodes, json!({})).finished(handler_fails);
        assert_eq!((bench.status("Helper"), bench.with_status(Status::Deleted)), (Status::Skipped, vec!["Jobs"]));
    }
}

#[test]
fn the_run_waits_five_minutes_for_a_helper_that_does_not_answer() {
    let bench = Bench::from_nodes(with_emptier(), json!({})).finished(|task| match task.id == "S/Helper" {
        true => TaskResult::new(&task.id, task.step, TaskOutcome::InProgress),
        false => succeeds(task),
    });
    assert!(bench.record.counts().is_clean());
    assert!((300..420).contains(&(bench.now - T).as_secs()), "{:?}", bench.now - T);
}

#[test]
fn a_nested_stack_goes_with_a_failed_helper() {
    let mut nodes = rows(json!([["N", "AWS::CloudFormation::Stack"]]));
    nodes.extend(with_emptier().into_iter().map(|node| Node::new("S~N", node.row)));
    let bench = Bench::from_nodes(nodes, json!({})).finished(handler_fails);
    assert!(bench.record.counts().is_clean() && bench.record.stacks["S~N"].removed);
}

#[test]
fn a_guarded_bucket_keeps_its_policy_and_the_custom_resources_that_could_empty_it() {
    for helper in [EMPTIER, "Custom::Cleaner"] {
        let nodes = stack(helper, BUCKET, json!({"BucketName": "photos"}));
        let bench = Bench::from_nodes(nodes, json!({"skipGuarded": true})).finished(guards("S/Target"));
        assert_eq!(bench.with_status(Status::Blocked), ["Handler", "Helper", "Policy"], "{helper}");
        assert_eq!(bench.with_status(Status::Deleted), ["Jobs"]);
        assert_eq!(bench.message("Helper"), "it belongs to S/Target, which stays");
    }
}

#[test]
fn a_guarded_bucket_keeps_a_custom_resource_whose_handler_uses_it() {
    for (custom, status) in [("Custom::Cleaner", Status::Blocked), ("Custom::LogRetention", Status::Deleted)] {
        let nodes = rows(json!([
            ["Custom", custom, null, {"ServiceToken": TOKEN}, ["Handler"]],
            ["Handler", "AWS::Lambda::Function", "handler", {"Environment": {"Variables": {"BUCKET": "photos"}}}, ["Target"]],
            ["Target", BUCKET, "photos"],
        ]));
        assert_eq!(Bench::from_nodes(nodes, json!({"skipGuarded": true})).finished(guards("S/Target")).status("Custom"), status);
    }
}

#[test]
fn a_guarded_bucket_keeps_a_custom_resource_of_a_nested_stack_only_if_that_names_it() {
    let mut nodes = rows(json!([["N", "AWS::CloudFormation::Stack", null, {}, ["Target"]], ["Target", BUCKET, "photos"]]));
    let custom = |id: &str, bucket: &str| json!([id, "Custom::Cleaner", null, {"ServiceToken": TOKEN, "Bucket": bucket}]);
    nodes.extend(rows_in("S~N", json!([custom("Own", "photos"), custom("Other", "videos")])));
    let bench = Bench::from_nodes(nodes, json!({"skipGuarded": true})).finished(guards("S/Target"));
    assert_eq!((bench.status("S~N/Own"), bench.status("S~N/Other")), (Status::Blocked, Status::Deleted));
}

#[test]
fn a_guarded_database_keeps_the_attachment_of_its_secret_but_a_guarded_zone_keeps_no_records() {
    let bench = Bench::from_nodes(sample(DATABASE), json!({"skipGuarded": true})).finished(guards("S/Db5D02A0A9"));
    assert_eq!(["DbSecretAttachment7AED447C", "DbSecretCF6D79B0"].map(|id| bench.status(id)), [Status::Blocked; 2]);

    let nodes = rows(json!([
        ["Record", "AWS::Route53::RecordSet", "Z1|a|A", {"HostedZoneId": "Z1"}, ["Zone"]],
        ["Zone", "AWS::Route53::HostedZone", "Z1"],
    ]));
    assert_eq!(
        Bench::from_nodes(nodes, json!({"skipGuarded": true})).finished(guards("S/Zone")).status("Record"),
        Status::Deleted
    );
}

#[test]
fn a_helper_gets_a_check_if_it_empties_a_bucket_that_gets_none() {
    for (bucket, keeps_files, checked) in
        [("own", false, &["Bucket"][..]), ("shared", false, &["Bucket", "Files"]), ("shared", true, &["Bucket"])]
    {
        let properties = json!({"ServiceToken": super::TOKEN, "DestinationBucketName": bucket, "RetainOnDelete": keeps_files});
        let mut bench =
            Bench::new(json!([["Bucket", "AWS::S3::Bucket", "own"], ["Files", "Custom::CDKBucketDeployment", null, properties]]));
        bench.plan(&[]);
        let mut wave = bench.wave();
        wave.sort();
        assert!(bench.tasks().iter().all(crate::Task::is_preflight));
        assert_eq!(wave, checked, "{bucket} {keeps_files}");
    }
}

#[test]
fn only_notifications_that_stay_in_a_shared_bucket_get_a_warning() {
    for (note, expected) in [("remove them by hand", 1), (Progress::OWN_ENTRIES_REMOVED, 0)] {
        let nodes = stack("Custom::S3BucketNotifications", BUCKET, json!({"BucketName": "shared"}));
        let mut bench = Bench::from_nodes(nodes, json!({}));
        bench.record.resources.get_mut(&super::full("Helper")).unwrap().delete.own_entries_only = true;
        let bench = bench.finished(|task: &Task| TaskResult { message: Some(note.to_owned()), ..succeeds(task) });
        assert_eq!(bench.status("Helper"), Status::Deleted);
        assert_eq!(bench.record.warnings.texts().into_iter().filter(|warning| warning.ends_with(note)).count(), expected);
    }
}
