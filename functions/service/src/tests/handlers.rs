//! What a handler works with stays until it has answered. The custom resource `Stuck` fails, so whatever is deleted has not waited.

use serde_json::{Value, json};

use super::bound::plain;
use super::scene::{deleted, deploy, row, run_of, tear_down};
use crate::testing::Fixture;

const TOKEN: &str = "arn:aws:lambda:us-east-1:123456789012:function:handler";
const OF_HANDLER: &str = "sg-0a1b2c3d4e5f60001";
const OF_DATABASE: &str = "sg-0a1b2c3d4e5f60002";
const OF_OTHER: &str = "sg-0a1b2c3d4e5f60003";

fn custom(needs: &[&str]) -> Value {
    row("Custom::Schema", "schema", json!({"ServiceToken": TOKEN}), needs)
}

fn handler(properties: Value) -> Value {
    row("AWS::Lambda::Function", "handler", properties, &[])
}

fn ingress(id: &str, from: &str, needs: &[&str]) -> Value {
    row("AWS::EC2::SecurityGroupIngress", id, json!({"GroupId": OF_DATABASE, "SourceSecurityGroupId": from}), needs)
}

fn policy(role: &str) -> Value {
    row("AWS::IAM::Policy", &format!("of-{role}"), json!({"Roles": [role]}), &[])
}

/// Also checks that everything goes if the handler succeeds, and if the request retains its custom resource.
async fn deleted_without_answer(mut resources: Value) -> Vec<String> {
    let count = resources.as_object().unwrap().len();
    let fixture = Fixture::new();
    deploy(&fixture, "S", resources.clone());
    let failed = tear_down(&fixture, run_of("S"), &[]).await;

    let fixture = Fixture::new();
    deploy(&fixture, "S", resources.clone());
    let retaining = ebb_model::Run { retain_resources: vec!["Stuck".to_owned()], ..run_of("S") };
    assert_eq!(deleted(&tear_down(&fixture, retaining, &[]).await).len(), count - 1);

    let fixture = Fixture::new();
    resources = serde_json::from_str(&resources.to_string().replace("Stuck", "Schema")).unwrap();
    deploy(&fixture, "S", resources);
    assert_eq!(deleted(&tear_down(&fixture, run_of("S"), &[]).await).len(), count);
    deleted(&failed).into_iter().map(str::to_owned).collect()
}

#[tokio::test(start_paused = true)]
async fn the_rules_of_its_security_group_wait_unless_they_depend_on_it() {
    let out = json!({"GroupId": OF_HANDLER, "DestinationSecurityGroupId": OF_DATABASE});
    let mut resources = json!({
        "Stuck": custom(&["Handler"]),
        "Handler": handler(json!({"VpcConfig": {"SecurityGroupIds": [OF_HANDLER]}})),
        "In": ingress("sgr-1", OF_HANDLER, &[]),
        "Out": row("AWS::EC2::SecurityGroupEgress", "sgr-2", out, &[]),
        "Later": ingress("sgr-3", OF_HANDLER, &["Stuck"]),
        "Other": ingress("sgr-4", OF_OTHER, &[]),
    });
    assert_eq!(deleted_without_answer(resources.clone()).await, ["Later", "Other"]);
    resources["Group"] = plain("AWS::EC2::SecurityGroup", OF_HANDLER);
    assert_eq!(deleted_without_answer(resources).await, ["Later", "Other"]);
}

#[tokio::test(start_paused = true)]
async fn a_policy_on_its_imported_role_waits() {
    let resources = json!({
        "Stuck": custom(&["Handler"]),
        "Handler": handler(json!({"Role": "arn:aws:iam::123456789012:role/team/shared"})),
        "Grant": policy("shared"),
        "Other": policy("other"),
    });
    assert_eq!(deleted_without_answer(resources).await, ["Other"]);
}

#[tokio::test(start_paused = true)]
async fn any_foreign_role_or_group_may_be_that_of_a_handler_in_another_stack() {
    let mut resources = json!({
        "Stuck": custom(&[]),
        "Grant": policy("shared"),
        "In": ingress("sgr-1", OF_HANDLER, &[]),
        "Other": policy("own"),
        "Role": plain("AWS::IAM::Role", "own"),
    });
    assert_eq!(deleted_without_answer(resources.clone()).await, ["Other", "Role"]);
    let inner = "arn:aws:lambda:us-east-1:123456789012:function:elsewhere";
    resources["Framework"] = handler(json!({"Environment": {"Variables": {"USER_ON_EVENT_FUNCTION_ARN": inner}}}));
    assert_eq!(deleted_without_answer(resources).await, ["Other", "Role"]);
}

#[tokio::test(start_paused = true)]
async fn the_instance_of_a_cluster_that_it_names_waits() {
    let resources = json!({
        "Stuck": row("Custom::Schema", "schema", json!({"ServiceToken": TOKEN, "DBClusterIdentifier": "shop"}), &["Cluster"]),
        "Cluster": plain("AWS::RDS::DBCluster", "shop"),
        "Writer": row("AWS::RDS::DBInstance", "writer", json!({"DBClusterIdentifier": "shop"}), &["Cluster"]),
        "Other": plain("AWS::SQS::Queue", "jobs"),
    });
    assert_eq!(deleted_without_answer(resources).await, ["Other"]);
}
