//! Which log groups a run lists, and which option deletes each.

use ebb_model::log_groups::LOG_GROUP;
use ebb_model::time::days;
use ebb_model::{Instant, Run};
use serde_json::{Value, json};

use super::{ended, row, run};
use crate::leftovers::Update;
use crate::log_groups::made_by_aws::LogFate;
use crate::stored::list::{Entry, Kind, LeftBy, List};

const INSIGHTS: &str = "/aws/ecs/containerinsights/web/performance";
const AUDIT: &str = "/aws/rds/cluster/db/audit";
const SHARED: &str = "/team/all";

fn writers() -> Value {
    let insights = json!({"ClusterSettings": [{"Name": "containerInsights", "Value": "enabled"}]});
    json!({
        "Db": row("AWS::RDS::DBCluster", "db", "Delete", json!({"EnableCloudwatchLogsExports": ["audit"]})),
        "Ecs": row("AWS::ECS::Cluster", "web", "Delete", insights),
        "Fn": row("AWS::Lambda::Function", "api", "Delete", json!({"LoggingConfig": {"LogGroup": SHARED}})),
    })
}

fn with_groups(policy: &str) -> Value {
    let mut resources = writers();
    for (id, name) in [("A", AUDIT), ("I", INSIGHTS), ("S", SHARED)] {
        resources[id] = row(LOG_GROUP, name, policy, json!({}));
    }
    json!({"resources": resources})
}

fn listed(state: &Value) -> Vec<Entry> {
    Update::from_record(&ended(run("1"), state)).left.into_iter().filter(|entry| entry.kind == Kind::LogGroup).collect()
}

fn run_for_leftovers(confirmed: Option<&Entry>) -> Run {
    let options = serde_json::from_value(json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true})).unwrap();
    Run { options, confirm_resources: confirmed.map(Entry::name_in_run).into_iter().collect(), ..run("2") }
}

#[test]
fn every_listed_group_has_an_option_that_deletes_it_also_if_it_was_recorded() {
    for state in [json!({"resources": writers()}), with_groups("Delete")] {
        let entries = listed(&state);
        let goes_unconfirmed = |entry: &Entry| entry.bar(&run_for_leftovers(None)).is_none();
        let found: Vec<_> = entries.iter().map(|entry| (&*entry.physical_id, goes_unconfirmed(entry))).collect();
        assert_eq!(found, [(INSIGHTS, true), (AUDIT, false), (SHARED, false)]);
        for entry in &entries {
            assert_eq!(entry.bar(&run_for_leftovers(Some(entry))), None, "{}", entry.physical_id);
            assert_eq!(entry.why.contains("confirmResources"), entry.physical_id != INSIGHTS, "{}", entry.why);
            assert!(entry.can_be_asked() && entry.unverified);
        }
    }
}

#[test]
fn a_confirmed_group_stays_if_an_earlier_release_has_listed_it_or_delete_logs_is_denied() {
    let mut audit = listed(&json!({"resources": writers()})).remove(1);
    let confirming = run_for_leftovers(Some(&audit));
    assert!(audit.bar(&Run { denied_options: vec!["deleteLogs".into()], ..confirming.clone() }).is_some());
    audit.facts.confirmable = false;
    assert_eq!(audit.bar(&confirming).unwrap().why, "Ebb never deletes it: deleteLogs spares it");
}

#[test]
fn delete_logs_deletes_container_insights_but_no_audit_log_and_no_shared_group() {
    let mut run = run("1");
    run.options.delete_logs = true;
    let record = ended(run, &json!({"resources": writers()}));
    let deleted = record.traces.log_groups.iter().filter(|(_, group)| group.fate(&record) == LogFate::Delete);
    assert_eq!(deleted.map(|(name, _)| name.as_str()).collect::<Vec<_>>(), [INSIGHTS, "/aws/lambda/api"]);
    assert!([AUDIT, SHARED].iter().all(|name| super::LogGroup::row(&record.run, &format!("logs:{name}")).is_none()));
}

#[test]
fn a_recorded_group_that_stays_or_has_no_writer_is_not_listed_as_made_by_aws() {
    assert_eq!(listed(&with_groups("Retain")), []);
    assert_eq!(listed(&json!({"resources": {"Logs": row(LOG_GROUP, "/aws/lambda/api", "Delete", json!({}))}})), []);
    // A replacement has left the group of the function, under the logical ID of a group that the run deletes.
    let state = json!({
        "resources": {"Fn": row("AWS::Lambda::Function", "api", "Delete", json!({})), "Logs": row(LOG_GROUP, "/new", "Delete", json!({}))},
        "orphans": [{"logicalId": "Logs", "state": row(LOG_GROUP, "/aws/lambda/api", "Retain", json!({}))}],
    });
    assert_eq!(listed(&state), []);
}

#[test]
fn a_retained_group_needs_delete_retained_until_a_teardown_has_deleted_it() {
    let mut list = List::default();
    let mut live = |run_id: &str, state: Value| {
        list.apply(&Update::from_record(&ended(run(run_id), &state)), Instant::EPOCH + days(1));
        [INSIGHTS, SHARED].map(|name| list.entries.iter().find(|entry| entry.physical_id == name).unwrap().cause.unwrap())
    };
    assert_eq!(live("1", with_groups("Retain")), [LeftBy::DeletionPolicy; 2]);
    assert_eq!(live("2", json!({"resources": writers()})), [LeftBy::DeletionPolicy; 2]);
    assert_eq!(live("3", with_groups("Delete")), [LeftBy::MadeByAws, LeftBy::SparedLogs]);
}

#[test]
fn a_group_that_a_project_or_a_container_creates_is_listed_and_needs_a_confirmation() {
    let project = |status: &str| {
        let logs = json!({"LogsConfig": {"CloudWatchLogs": {"Status": status, "GroupName": SHARED}}});
        row("AWS::CodeBuild::Project", "web", "Delete", logs)
    };
    let container = |options: &Value| json!({"LogConfiguration": {"Options": options}});
    let task = |options: Value| {
        let containers = json!({"ContainerDefinitions": [{}, container(&options), container(&options)]});
        row("AWS::ECS::TaskDefinition", "arn:aws:ecs:us-east-1:123456789012:task-definition/web:1", "Delete", containers)
    };
    let awslogs =
        |creates: &str, region: &str| json!({"awslogs-group": SHARED, "awslogs-create-group": creates, "awslogs-region": region});
    let creating = container(&awslogs("true", "us-east-1"));
    let job = |properties: Value| row("AWS::Batch::JobDefinition", "job", "Delete", properties);
    let tasks = json!({"TaskProperties": [{"Containers": [{}, creating]}]});
    for (writer, expected) in [
        (project("ENABLED"), &[SHARED][..]),
        (project("DISABLED"), &[]),
        (task(awslogs("true", "us-east-1")), &[SHARED]),
        (task(awslogs("false", "us-east-1")), &[]),
        (task(awslogs("true", "eu-west-1")), &[]),
        (task(json!({"log_group_name": SHARED, "auto_create_group": "true"})), &[SHARED]),
        (task(json!({"log_group_name": "/ecs/$(ecs_cluster)", "auto_create_group": "true"})), &[]),
        (job(json!({"ContainerProperties": creating})), &[SHARED]),
        (job(json!({"EcsProperties": tasks})), &[SHARED]),
        (job(json!({"NodeProperties": {"NodeRangeProperties": [{"Container": creating}]}})), &[SHARED]),
        (job(json!({"NodeProperties": {"NodeRangeProperties": [{"EcsProperties": tasks}]}})), &[SHARED]),
    ] {
        let entries = listed(&json!({"resources": {"Writer": writer}}));
        assert_eq!(entries.iter().map(|entry| &*entry.physical_id).collect::<Vec<_>>(), expected, "{writer}");
        for entry in &entries {
            assert!(entry.bar(&run_for_leftovers(None)).is_some() && entry.bar(&run_for_leftovers(Some(entry))).is_none());
        }
    }
}
