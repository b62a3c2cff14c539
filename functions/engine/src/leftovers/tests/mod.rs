//! Tests the rules of the list, the names of log groups, the links and the warning about names.

use std::collections::BTreeMap;
use std::time::Duration;

use ebb_model::log_groups::LOG_GROUP;
use ebb_model::time::days;
use ebb_model::{FinalSnapshot, Instant, Layout, Run, StateDoc};
use serde_json::{Value, json};

use super::link::{resource_link, snapshot_link};
use super::*;
use crate::log_groups::made_by_aws::LogFate;
use crate::stored::list::{Kind, List, ListError};
use crate::stored::mark::Holder;
use crate::stored::record::{LogGroup, Traces};
use crate::{Graph, Node, RunRecord, Status, migrate, waves};

mod later_lives;
mod log_groups;

fn run(run_id: &str) -> Run {
    let execution = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:x".into();
    let (stack, region, account) = ("Shop".into(), "eu-west-1".into(), "123456789012".into());
    Run { run_id: run_id.into(), execution, stack, region, account, ..Run::default() }
}

fn row(resource_type: &str, physical_id: &str, policy: &str, properties: Value) -> Value {
    json!({"resourceType": resource_type, "physicalId": physical_id, "deletionPolicy": policy, "properties": properties})
}

/// The record of a run that has deleted all that it does not retain, and the state.
fn ended(run: Run, state: &Value) -> RunRecord {
    let state = StateDoc::parse(state.to_string().as_bytes(), Layout::Regional).unwrap();
    let graph = Graph::build(Node::all([("Shop", &state)])).unwrap();
    let mut record =
        waves::begin(run, &graph, BTreeMap::from([("Shop".into(), String::new())]), Vec::new(), Instant::EPOCH + days(1));
    record.traces = Traces::from_first_record(&record, graph.nodes(), &BTreeMap::from([("Shop", &state)]));
    record.resources.values_mut().filter(|row| row.status == Status::Waiting).for_each(|row| row.status = Status::Deleted);
    record.stacks.values_mut().for_each(|state| state.removed = true);
    record
}

fn table(run_id: &str, policy: &str, tags: Value) -> Update {
    let state = json!({"resources": {"Orders": row("AWS::DynamoDB::Table", "orders", policy, json!({"Tags": tags}))}});
    Update::from_record(&ended(run(run_id), &state))
}

fn open(list: &List, after: Duration) -> Vec<(&str, &str)> {
    list.open(Instant::EPOCH + after).map(|entry| (entry.physical_id.as_str(), entry.run_id.as_str())).collect()
}

#[test]
fn a_run_lists_each_kind_of_leftover_and_no_property() {
    let secret = json!({"Password": "hunter2", "Tags": [{"Key": "Owner", "Value": "ana"}]});
    let mut hook = row("Custom::Seed", "seed", "Retain", secret.clone());
    hook["attributes"] = json!({"Arn": "arn:aws:x:r:1:hunter2"});
    let state = json!({
        "resources": {
            "Table": row("AWS::DynamoDB::Table", "orders", "Retain", secret), "Hook": hook,
            "Db": row("AWS::RDS::DBInstance", "db", "Snapshot", json!({})),
            "Kept": row("AWS::RDS::DBCluster", "kept", "Delete", json!({"DeleteAutomatedBackups": false})),
            "Key": row("AWS::KMS::Key", "k-1", "Delete", json!({})),
            "Fn": row("AWS::Lambda::Function", "api", "Delete", json!({})),
            "Queue": row("AWS::SQS::Queue", "q", "Delete", json!({})),
            "Meta": row("AWS::CDK::Metadata", "m", "Retain", json!({})),
        },
        "orphans": [{"logicalId": "Old", "state": row("AWS::S3::Bucket", "old-photos", "Retain", json!({"A": "hunter2"}))}],
    });
    let mut record = ended(run("1"), &state);
    record.resources.get_mut("Shop/Db").unwrap().delete.final_snapshot = Some(FinalSnapshot::taken("db-final-1"));
    let left = Update::from_record(&record).left;
    let found: Vec<_> = left.iter().map(|entry| (entry.kind, &*entry.id, &*entry.physical_id, entry.unverified)).collect();
    assert_eq!(
        found,
        [
            (Kind::FinalSnapshot, "Shop/Db", "db-final-1", false),
            (Kind::Retained, "Shop/Hook", "seed", false),
            (Kind::Backups, "Shop/Kept", "kept", true),
            (Kind::PendingDeletion, "Shop/Key", "k-1", false),
            (Kind::Retained, "Shop/Table", "orders", false),
            (Kind::Orphan, "Shop/Old", "old-photos", false),
            (Kind::LogGroup, "Shop/Fn", "/aws/lambda/api", true),
        ]
    );
    assert!(left.iter().all(|entry| entry.owner.as_deref() == Some("ana") && entry.left_at == Instant::EPOCH + days(1)));
    assert!(!format!("{} {}", json!(left), json!(record)).contains("hunter2"));

    // A state that stays is the trace of its retained resources and orphans.
    record.stacks.values_mut().for_each(|state| state.removed = false);
    let kinds: Vec<Kind> = Update::from_record(&record).left.iter().map(|entry| entry.kind).collect();
    assert_eq!(kinds, [Kind::FinalSnapshot, Kind::Backups, Kind::PendingDeletion, Kind::LogGroup]);
    record.run.dry_run = true;
    assert!(!Update::from_record(&record).is_needed());
}

#[test]
fn the_snapshot_of_a_delete_that_has_not_ended_is_listed_as_unverified() {
    let mut record = ended(run("1"), &json!({"resources": {"Db": row("AWS::RDS::DBInstance", "db", "Snapshot", json!({}))}}));
    let mut left = |status, requested_at, snapshot: Option<FinalSnapshot>| {
        let db = record.resources.get_mut("Shop/Db").unwrap();
        (db.status, db.delete.final_snapshot) = (status, snapshot);
        (db.delete.callback_context.final_snapshot, db.delete.callback_context.requested_at) =
            (Some("db-final".into()), requested_at);
        Vec::from_iter(Update::from_record(&record).left.into_iter().map(|entry| (entry.physical_id, entry.unverified)))
    };
    let unverified = [("db-final".to_owned(), true)];
    assert_eq!(left(Status::InFlight, None, None), unverified);
    assert_eq!(left(Status::Failed, Some(Instant::from_millis(1)), None), unverified);
    assert_eq!(left(Status::Deleted, None, Some(FinalSnapshot::unsure("db-final"))), unverified);
    assert_eq!(left(Status::Failed, None, None), [], "AWS has refused the delete");
}

#[test]
fn a_snapshot_that_is_taken_before_the_delete_is_listed_although_aws_refuses_the_delete() {
    let mut record = ended(run("1"), &json!({"resources": {"Disk": row("AWS::EC2::Volume", "vol-1", "Snapshot", json!({}))}}));
    let disk = record.resources.get_mut("Shop/Disk").unwrap();
    (disk.status, disk.delete.callback_context.final_snapshot) = (Status::Failed, Some("snap-1".into()));
    let left = Vec::from_iter(Update::from_record(&record).left.into_iter().map(|entry| (entry.kind, entry.physical_id)));
    assert_eq!(left, [(Kind::FinalSnapshot, "snap-1".to_owned())]);
}

#[test]
fn a_dismissed_entry_stays_hidden_in_every_life_until_its_resource_is_gone() {
    let (mut list, first) = (List::default(), table("1", "Retain", json!({"owner": "ana"})));
    list.apply(&first, Instant::EPOCH + days(1));
    list.apply(&first, Instant::EPOCH + days(1));
    assert_eq!(open(&list, days(1)), [("orders", "1")]);
    list.dismiss(|_| true, Instant::EPOCH + days(1));
    list.apply(&first, Instant::EPOCH + days(2));
    assert_eq!(open(&list, days(1)), []);

    list.apply(&table("2", "Retain", json!({})), Instant::EPOCH + days(1));
    list.apply(&first, Instant::EPOCH + days(1));
    assert_eq!(open(&list, days(9_999)), []);
    list.dismiss(|_| true, Instant::EPOCH + days(99));
    assert_eq!((list.entries.len(), &*list.entries[0].run_id, list.entries[0].owner.as_deref()), (1, "2", Some("ana")));
    list.apply(&table("3", "Delete", json!({})), Instant::EPOCH + days(99));
    assert!(list.is_empty());
}

#[test]
fn an_entry_goes_when_a_later_run_deletes_the_resource() {
    let mut list = List::default();
    list.apply(&table("2", "Retain", json!({})), Instant::EPOCH + days(1));
    list.apply(&table("1", "Delete", json!({})), Instant::EPOCH + days(1));
    assert_eq!(open(&list, days(1)), [("orders", "2")]);
    let later = table("3", "Delete", json!({}));
    assert!(!later.is_needed(), "a run that leaves nothing reads no list");
    list.apply(&later, Instant::EPOCH + days(1));
    assert!(list.is_empty());
}

#[test]
fn stages_of_two_apis_are_two_entries_and_a_deleted_key_is_listed_for_its_waiting_period() {
    let stage = |api: &str| row("AWS::ApiGateway::Stage", "prod", "Retain", json!({"RestApiId": api}));
    let state =
        |key: &str| json!({"resources": {"A": stage("a"), "B": stage("b"), "Key": row("AWS::KMS::Key", "k", key, json!({}))}});
    let mut list = List::default();
    list.apply(&Update::from_record(&ended(run("1"), &state("Retain"))), Instant::EPOCH + days(1));
    list.apply(&Update::from_record(&ended(run("2"), &state("Delete"))), Instant::EPOCH + days(1));
    assert_eq!(open(&list, days(31)), [("prod", "2"), ("prod", "2"), ("k", "2")]);
    assert_eq!(open(&list, days(31) + Duration::from_millis(1)).len(), 2);
}

#[test]
fn a_list_of_version_one_opens_and_a_newer_one_is_refused() {
    let stored = json!({"version": 1, "retainedLogs": ["/aws/lambda/f"], "entries": [{
        "kind": "finalSnapshot", "id": "S/Db", "type": "AWS::RDS::DBInstance", "physicalId": "db-final", "why": "w",
        "unverified": true, "link": "l", "owner": "ana", "leftAt": 1, "runId": "r", "dismissed": true,
    }]});
    let mut opened = stored.clone();
    opened["entries"][0]["cause"] = json!("finalSnapshot");
    assert_eq!(json!(migrate::leftovers(stored.to_string().as_bytes()).unwrap()), opened);
    assert_eq!(migrate::leftovers(br#"{"version": 10, "entries": []}"#), Err(ListError::Newer(10)));
    assert_eq!(migrate::leftovers(br#"{"entries": []}"#), Err(ListError::Unreadable));
}

#[test]
fn the_log_groups_of_databases_and_clusters_are_listed_also_if_the_stack_deletes_them() {
    let deleted = |resource_type, id, properties| row(resource_type, id, "Delete", properties);
    let insights = |value| json!({"ClusterSettings": [{"Name": "containerInsights", "Value": value}]});
    let state = json!({"resources": {
        "Db": deleted("AWS::RDS::DBInstance", "Orders", json!({"EnableCloudwatchLogsExports": ["audit", "error", "general"]})),
        "Errors": deleted("AWS::Logs::LogGroup", "/aws/rds/instance/orders/error", json!({})),
        "General": deleted("Custom::LogRetention", "g", json!({"ServiceToken": "arn:aws:lambda:eu-west-1:123456789012:function:h", "LogGroupName": "/aws/rds/instance/orders/general", "RemovalPolicy": "destroy"})),
        "Ecs": deleted("AWS::ECS::Cluster", "arn:aws:ecs:us-east-1:123456789012:cluster/web", insights("enhanced")),
        "Quiet": deleted("AWS::ECS::Cluster", "quiet", insights("disabled")),
        "Eks": deleted("AWS::EKS::Cluster", "k", json!({"Logging": {"ClusterLogging": {"EnabledTypes": [{"Type": "api"}]}}})),
        "Flow": deleted("AWS::MWAA::Environment", "etl", json!({"LoggingConfiguration": {"TaskLogs": {"Enabled": true}}})),
    }});
    let left = Update::from_record(&ended(run("r"), &state)).left;
    assert_eq!(
        Vec::from_iter(left.iter().filter(|entry| entry.kind == Kind::LogGroup).map(|entry| entry.physical_id.as_str())),
        [
            "/aws/ecs/containerinsights/web/performance",
            "/aws/eks/k/cluster",
            "/aws/rds/instance/orders/audit",
            "/aws/rds/instance/orders/error",
            "/aws/rds/instance/orders/general",
            "airflow-etl-Task"
        ]
    );
}

#[test]
fn what_names_a_log_group_decides_whether_it_may_be_deleted() {
    let name = "/aws/lambda/api";
    let stays = |why: &str| LogFate::Stays(why.to_owned());
    let filter = |policy| row("AWS::Logs::MetricFilter", "f", policy, json!({"LogGroupName": name}));
    let mut masked = row("Custom::LogRetention", "x", "Delete", json!({"LogGroupName": "***"}));
    masked["dependencies"] = json!(["Fn"]);
    let arn = format!("arn:aws:logs:eu-west-1:1:log-group:{name}:*");
    for (other, fate) in [
        (row(LOG_GROUP, name, "Delete", json!({})), LogFate::None),
        (row(LOG_GROUP, &arn, "Retain", json!({})), LogFate::None),
        (row(LOG_GROUP, "/aws/lambda/api-2", "Retain", json!({})), LogFate::Delete),
        (row(LOG_GROUP, "/team/aws/lambda/api", "Retain", json!({})), LogFate::Delete),
        (row("Custom::LogRetention", "x", "Delete", json!({"LogGroupName": name})), stays("Shop/Other retains it")),
        (masked, stays("Shop/Other retains it")),
        (row("Custom::LogRetention", "x", "Delete", json!({"LogGroupName": name, "RemovalPolicy": "destroy"})), LogFate::Delete),
        (filter("Delete"), LogFate::Delete),
        (filter("Retain"), stays("Shop/Other stays and uses it")),
        (row("AWS::IAM::Role", "r", "Retain", json!({"Resource": arn})), LogFate::Delete),
    ] {
        let mut run = run("1");
        run.options.delete_logs = true;
        let state = json!({"resources": {"Fn": row("AWS::Lambda::Function", "api", "Delete", json!({})), "Other": other}});
        let mut record = ended(run, &state);
        record.resources.values_mut().filter(|row| row.status == Status::Skipped).for_each(|row| row.status = Status::Deleted);
        assert_eq!(record.traces.log_groups[name].fate(&record), fate, "{other}");
        record.resources.get_mut("Shop/Fn").unwrap().status = Status::Failed;
        assert_eq!(record.traces.log_groups[name].fate(&record), LogFate::None);
    }
}

#[test]
fn links_lead_to_the_resources() {
    let run = run("1");
    let link = |resource_type, id, arn| resource_link(&run, resource_type, id, arn).unwrap_or_default();
    let home = "https://eu-west-1.console.aws.amazon.com";
    let repository = "arn:aws:ecr:eu-west-1:1:repository/web";
    for (found, expected) in [
        (link("AWS::S3::Bucket", "photos", None), format!("{home}/s3/buckets/photos")),
        (
            link(LOG_GROUP, "/aws/lambda/f", None),
            format!("{home}/cloudwatch/home?region=eu-west-1#logsV2:log-groups/log-group/$252Faws$252Flambda$252Ff"),
        ),
        (link("AWS::KMS::Key", "arn:aws:kms:eu-west-1:1:key/k1", None), format!("{home}/kms/home?region=eu-west-1#/kms/keys/k1")),
        (
            link("AWS::SecretsManager::Secret", "arn:aws:secretsmanager:eu-west-1:1:secret:db/pw-AbCdEf", None),
            format!("{home}/secretsmanager/secret?region=eu-west-1&name=db%2Fpw"),
        ),
        (
            link("AWS::ECR::Repository", "web", Some(repository)),
            "https://console.aws.amazon.com/go/view?arn=arn%3Aaws%3Aecr%3Aeu-west-1%3A1%3Arepository%2Fweb".to_owned(),
        ),
        (link("AWS::S3::Bucket", "\"><x>#{region}", None), format!("{home}/s3/buckets/%22%3E%3Cx%3E%23%7Bregion%7D")),
        (snapshot_link(&run, "AWS::RDS::DBCluster", "s").unwrap(), format!("{home}/rds/home?region=eu-west-1#db-snapshot:id=s")),
    ] {
        assert_eq!(found, expected);
        assert!(is_console_link(&found, "eu-west-1"));
    }
    assert_eq!(link("Custom::Seed", repository, None), "");
    for other in
        ["javascript:alert(1)", "https://console.aws.amazon.com.example.org/", "https://example.org/console.aws.amazon.com/"]
    {
        assert!(!is_console_link(other, "eu-west-1"), "{other}");
    }
}

#[test]
fn every_type_with_a_final_snapshot_has_a_link_to_it() {
    for known_type in ebb_catalog::all().filter(|known_type| known_type.snapshot.is_some()) {
        assert!(snapshot_link(&run("1"), known_type.name, "s").is_some(), "{}", known_type.name);
    }
}

#[test]
fn a_retained_name_blocks_the_next_deployment_if_cdkd_asks_for_it_again() {
    let (table, secret) = ("AWS::DynamoDB::Table", "arn:aws:secretsmanager:eu-west-1:1:secret:db/pw-AbCdEf");
    // The last two say whether it blocks without and with an ID of this life of the stack.
    for (resource_type, id, properties, without, with) in [
        (table, "Shop-TD925BC7E", json!({}), true, false),
        ("AWS::ECR::Repository", "shop-td925bc7e", json!({}), true, false),
        (table, "orders", json!({"TableName": "orders"}), true, true),
        ("AWS::RDS::DBInstance", "orders", json!({"DBInstanceIdentifier": "Orders"}), true, true),
        ("AWS::SecretsManager::Secret", secret, json!({"Name": "db/pw"}), true, true),
        ("AWS::KMS::Key", "0f7d5c2e-1111-4222-8333-9a9a9a9a9a9a", json!({}), false, false),
        ("AWS::Cognito::UserPool", "eu-west-1_Ab", json!({"UserPoolName": "Shop-TD925BC7E"}), false, false),
        ("AWS::S3::Bucket", "shop-td925bc7e", json!({}), false, false),
        ("AWS::ApiGateway::Stage", "prod", json!({"StageName": "prod"}), false, false),
        ("AWS::S3::Bucket", "uploads", json!({"BucketName": "uploads"}), false, true),
        ("AWS::Logs::LogGroup", "/shop/audit", json!({"LogGroupName": "/shop/audit"}), false, true),
        ("AWS::SNS::Topic", "arn:aws:sns:eu-west-1:1:news", json!({"TopicName": "news"}), false, true),
        ("AWS::SQS::Queue", "https://sqs.eu-west-1.amazonaws.com/1/jobs", json!({"QueueName": "jobs"}), false, true),
    ] {
        let mut state = json!({"resources": {"TD925BC7E": row(resource_type, id, "Retain", properties)}});
        assert_eq!(name_warning(&ended(run("1"), &state)).is_some(), without, "{id}");
        state["stackInstanceId"] = "0b5c6a1e-3f2d-4c8b-9a7e-1d2c3b4a5f60".into();
        assert_eq!(name_warning(&ended(run("1"), &state)).is_some(), with, "{id}");
        state["resources"]["TD925BC7E"]["deletionPolicy"] = "Delete".into();
        assert_eq!(name_warning(&ended(run("1"), &state)), None, "{id}");
    }
}

#[test]
fn the_log_group_of_a_function_blocks_todays_cdkd_only_if_the_function_has_a_fixed_name() {
    for (name, properties, blocks) in [("api", json!({"FunctionName": "api"}), true), ("Shop-ApiF70053CD", json!({}), false)] {
        let id = format!("/aws/lambda/{name}");
        let mut group = row("AWS::Logs::LogGroup", &id, "Retain", json!({"LogGroupName": id}));
        group["dependencies"] = json!(["ApiF70053CD"]);
        let resources = json!({"ApiF70053CD": row("AWS::Lambda::Function", name, "Delete", properties), "Logs": group});
        assert_eq!(name_warning(&ended(run("1"), &json!({"version": 13, "resources": resources}))).is_some(), blocks, "{name}");
    }
}

#[test]
fn each_save_of_a_leftover_is_a_new_choice() {
    let mut list = List::default();
    list.apply(&table("1", "Retain", json!([])), Instant::EPOCH + days(1));
    let saving = |run_id| Holder::saved_leftover(&run(run_id), &list.entries[0]);
    assert_eq!(saving("2"), saving("2"));
    assert_ne!(saving("2"), saving("3"));
}
