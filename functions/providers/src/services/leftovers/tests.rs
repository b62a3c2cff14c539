use ebb_catalog::copies;
use ebb_model::{ErrorKind, Progress};
use serde_json::json;

use crate::testing::{Bench, Script};

const STACK: &[&str] = &["DescribeStackResources", "PhysicalResourceId="];
const GROUP: &str = "/aws/lambda/orders";

fn in_no_stack() -> Script {
    Script::new().query_error(STACK, "ValidationError", "Stack for orders does not exist")
}

fn group() -> Bench {
    Bench::new("AWS::Logs::LogGroup", GROUP, json!({}))
}

fn without_function(script: Script) -> Script {
    script.with_headers(&["/functions/orders"], 404, "{}", &[("x-amzn-errortype", "ResourceNotFoundException")])
}

#[tokio::test]
async fn cloudformation_has_a_resource_until_it_has_let_it_go() {
    let with = |status: &str| {
        let member = format!(
            "<StackName>Data</StackName><PhysicalResourceId>{GROUP}</PhysicalResourceId><ResourceStatus>{status}</ResourceStatus>"
        );
        Script::new().query(
            STACK,
            "DescribeStackResources",
            &format!("<StackResources><member>{member}</member></StackResources>"),
        )
    };
    let claim = group().standing(&with("IMPORT_COMPLETE")).await.unwrap().claim;
    assert_eq!(claim.as_deref(), Some("the CloudFormation stack Data has it"));
    let tags = json!({"ResourceTagMappingList": [{"Tags": [{"Key": "ebb:protect", "Value": "true"}]}]});
    let arn = "arn:aws:logs:us-east-1:123456789012:log-group:/aws/lambda/orders\"";
    let found =
        group().standing(&without_function(with("DELETE_SKIPPED")).json(&["GetResources", arn], 200, tags)).await.unwrap();
    assert_eq!((found.claim, found.tags.get("ebb:protect").map(String::as_str)), (None, Some("true")));
}

#[tokio::test]
async fn no_answer_of_cloudformation_is_no_answer_about_the_resource() {
    let denied = group().standing(&Script::new().query_error(STACK, "AccessDenied", "no")).await.unwrap_err();
    assert_eq!(denied.kind, ErrorKind::Denied);
    let odd = group().standing(&Script::new().query_error(STACK, "ValidationError", "too long")).await.unwrap_err();
    assert_ne!(odd.kind, ErrorKind::AlreadyGone);
}

#[tokio::test]
async fn the_log_group_of_an_existing_function_is_not_left_over() {
    let claim = group().standing(&in_no_stack().json(&["/functions/orders"], 200, json!({}))).await.unwrap().claim;
    assert_eq!(claim.as_deref(), Some("it is the log group of the function orders, which exists"));
}

#[tokio::test]
async fn the_log_group_of_an_existing_database_or_cluster_is_not_left_over() {
    let rds = |action: &str, found: &str| in_no_stack().query(&[action, "=orders"], action, found);
    let ecs = |status: &str| in_no_stack().json(&["DescribeClusters", "orders"], 200, json!({"clusters": [{"status": status}]}));
    let cloud_control = |name: &str| in_no_stack().json(&["GetResource", name, "orders"], 200, json!({}));
    let cluster = || rds("DescribeDBClusters", "<DBClusters><DBCluster></DBCluster></DBClusters>");
    for (name, script, owner) in [
        ("/aws/rds/cluster/orders/audit", cluster(), "database cluster"),
        ("/aws/docdb/orders/profiler", cluster(), "database cluster"),
        ("/aws/neptune/orders/audit", cluster(), "database cluster"),
        (
            "/aws/rds/instance/orders/error",
            rds("DescribeDBInstances", "<DBInstances><DBInstance></DBInstance></DBInstances>"),
            "database",
        ),
        ("/aws/rds/proxy/orders", rds("DescribeDBProxies", "<DBProxies><member></member></DBProxies>"), "database proxy"),
        ("/aws/ecs/containerinsights/orders/performance", ecs("ACTIVE"), "ECS cluster"),
        ("/aws/eks/orders/cluster", cloud_control("AWS::EKS::Cluster"), "EKS cluster"),
        ("airflow-orders-Task", cloud_control("AWS::MWAA::Environment"), "Airflow environment"),
    ] {
        let claim = Bench::new("AWS::Logs::LogGroup", name, json!({})).standing(&script).await.unwrap().claim;
        assert_eq!(claim, Some(format!("it is the log group of the {owner} orders, which exists")));
    }
    for (name, script) in [
        ("/aws/ecs/containerinsights/orders/performance", ecs("INACTIVE")),
        ("/aws/rds/cluster/orders/audit", in_no_stack().query_error(&["DescribeDBClusters"], "DBClusterNotFoundFault", "no")),
    ] {
        let script = script.json(&["GetResources"], 200, json!({}));
        assert_eq!(Bench::new("AWS::Logs::LogGroup", name, json!({})).standing(&script).await.unwrap().claim, None, "{name}");
    }
}

#[tokio::test]
async fn a_confirmed_log_group_stays_while_any_function_writes_to_it() {
    let mut shared = Bench::new("AWS::Logs::LogGroup", "/team/all", json!({}));
    shared.run.confirm_resources = vec![format!("{}/{}", shared.resource.stack, shared.resource.logical_id)];
    let with = |group: &str| {
        let functions = json!({"Functions": [{"FunctionName": "billing", "LoggingConfig": {"LogGroup": group}}]});
        in_no_stack().json(&["/functions", "FunctionVersion=ALL"], 200, functions)
    };
    let claim = shared.standing(&with("/team/all")).await.unwrap().claim;
    assert_eq!(claim.as_deref(), Some("the function billing exists, and writes to it"));
    assert_eq!(shared.standing(&with("/team/other").json(&["GetResources"], 200, json!({}))).await.unwrap().claim, None);
}

fn described(script: Script, status: &str) -> Script {
    let snapshot = format!("<DBSnapshots><DBSnapshot><Status>{status}</Status></DBSnapshot></DBSnapshots>");
    script.query(&["DescribeDBSnapshots", "DBSnapshotIdentifier=db-final"], "DescribeDBSnapshots", &snapshot)
}

#[tokio::test]
async fn a_shared_snapshot_is_not_left_over() {
    let shared = "<DBSnapshotAttributesResult><DBSnapshotAttributes><DBSnapshotAttribute><AttributeValues>\
                  <AttributeValue>210987654321</AttributeValue></AttributeValues></DBSnapshotAttribute></DBSnapshotAttributes>\
                  </DBSnapshotAttributesResult>";
    let script =
        described(Script::new(), "available").query(&["DescribeDBSnapshotAttributes"], "DescribeDBSnapshotAttributes", shared);
    let claim = Bench::new(copies::DATABASE, "db-final", json!({})).standing(&script).await.unwrap().claim;
    assert_eq!(claim.as_deref(), Some("it is shared with 210987654321"));
}

#[tokio::test]
async fn a_snapshot_is_deleted_when_aws_no_longer_has_it() {
    let mut bench = Bench::new(copies::DATABASE, "db-final", json!({}));
    let delete = described(Script::new(), "available").query(&["DeleteDBSnapshot", "=db-final"], "DeleteDBSnapshot", "");
    assert!(matches!(bench.next(delete).await, Ok(Progress::InProgress { .. })));
    assert!(matches!(bench.next(described(Script::new(), "deleting")).await, Ok(Progress::InProgress { .. })));
    assert_eq!(
        bench.next(Script::new().query_error(&["DescribeDBSnapshots"], "DBSnapshotNotFound", "")).await,
        Ok(Progress::DELETED)
    );
}

#[tokio::test]
async fn each_kind_of_snapshot_has_its_own_delete() {
    for (name, id, listed, delete) in [
        (copies::CLUSTER, "c-final", "<DBClusterSnapshots><DBClusterSnapshot/></DBClusterSnapshots>", "DeleteDBClusterSnapshot"),
        (copies::CACHE, "c-final", "<Snapshots><Snapshot/></Snapshots>", "DeleteSnapshot"),
        (copies::WAREHOUSE, "c-final", "<Snapshots><Snapshot/></Snapshots>", "DeleteClusterSnapshot"),
        (
            copies::SERVERLESS_CACHE,
            "c-final",
            "<ServerlessCacheSnapshots><ServerlessCacheSnapshot/></ServerlessCacheSnapshots>",
            "DeleteServerlessCacheSnapshot",
        ),
        (
            copies::BACKUPS,
            "db-A1",
            "<DBInstanceAutomatedBackups><DBInstanceAutomatedBackup/></DBInstanceAutomatedBackups>",
            "DeleteDBInstanceAutomatedBackup",
        ),
        (
            copies::BACKUPS,
            "cluster-A1",
            "<DBClusterAutomatedBackups><DBClusterAutomatedBackup/></DBClusterAutomatedBackups>",
            "DeleteDBClusterAutomatedBackup",
        ),
    ] {
        let describe = format!("{}s", delete.replace("Delete", "Describe"));
        let script = Script::new().query(&[&describe, id], &describe, listed).query(&[delete, id], delete, "");
        assert!(matches!(Bench::new(name, id, json!({})).next(script).await, Ok(Progress::InProgress { .. })), "{delete}");
    }
}

/// <https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_ReplicaDescription.html>
#[tokio::test]
async fn a_table_names_its_replicas_in_other_regions() {
    for (regions, expected) in
        [(&["us-east-1"][..], None), (&["eu-west-1", "us-east-1", "us-west-2"], Some("eu-west-1, us-west-2"))]
    {
        let replicas = Vec::from_iter(regions.iter().map(|region| json!({"RegionName": region, "ReplicaStatus": "ACTIVE"})));
        let script = in_no_stack()
            .json(&["GetResourcePolicy"], 400, json!({"__type": "PolicyNotFoundException"}))
            .json(&["GetResources"], 200, json!({"ResourceTagMappingList": []}))
            .json(&["DescribeTable"], 200, json!({"Table": {"Replicas": replicas}}));
        let found = Bench::new("AWS::DynamoDB::Table", "orders", json!({})).standing(&script).await.unwrap();
        assert_eq!(
            found.unlisted_copies,
            expected.map(|regions| format!("it has replicas in {regions}, which you have to delete first"))
        );
    }
}
