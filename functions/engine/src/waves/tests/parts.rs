//! What stays, stays with everything that configures it.

use ebb_model::{Code, Preflight};
use serde_json::{Value, json};

use super::Bench;
use super::defaults::{retaining, succeeds};
use crate::graph::testing::rows;
use crate::{Status, Task, TaskOutcome, TaskResult};

const SECRET_ARN: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:login-a1b2c3";
const FUNCTION_ARN: &str = "arn:aws:lambda:us-east-1:123456789012:function:rotate";
const SECRET_WITH_PARTS: [&str; 7] = ["Invoke", "Policy", "Role", "RolePolicy", "Rotate", "Rotation", "Secret"];

/// A database whose password rotates, and what only reads that password.
fn database() -> Value {
    let password = format!("{{{{resolve:secretsmanager:{SECRET_ARN}:SecretString:password::}}}}");
    let rotation = json!({"SecretId": SECRET_ARN, "RotationLambdaARN": FUNCTION_ARN});
    json!([
        ["Db", "AWS::RDS::DBInstance", "db", {"MasterUserPassword": password}, ["Secret"]],
        ["Secret", "AWS::SecretsManager::Secret", SECRET_ARN, {"Name": "login"}],
        ["Policy", "AWS::SecretsManager::ResourcePolicy", "p-1", {"SecretId": SECRET_ARN}, ["Secret"]],
        ["Rotation", "AWS::SecretsManager::RotationSchedule", "r-1", rotation, ["Secret", "Rotate", "Invoke"]],
        ["Invoke", "AWS::Lambda::Permission", "invoke", {"FunctionName": FUNCTION_ARN}, ["Rotate"]],
        ["Rotate", "AWS::Lambda::Function", "rotate", {"Role": "arn:aws:iam::123456789012:role/rotator"}, ["Role", "RolePolicy"]],
        ["Role", "AWS::IAM::Role", "rotator"],
        ["RolePolicy", "AWS::IAM::Policy", "default", {"Roles": ["rotator"]}, ["Role"]],
        ["Reader", "AWS::Lambda::Function", "reader", {"Environment": {"Variables": {"SECRET": SECRET_ARN}}}, ["Secret"]],
        ["Token", "AWS::SecretsManager::Secret", "token", {}],
        ["TokenPolicy", "AWS::SecretsManager::ResourcePolicy", "p-2", {"SecretId": "token"}, ["Token"]],
    ])
}

/// A whole run with `skipGuarded`, in which the resource `guarded` is protected.
fn guarding(resources: Value, guarded: &str) -> Bench {
    let protected = TaskOutcome::Checked(Preflight::Refuses { reason: Code::Protected, message: "protected".into() });
    Bench::from_nodes(rows(resources), json!({"skipGuarded": true})).finished(|task: &Task| match task.id.strip_prefix("S/") {
        Some(id) if id == guarded => TaskResult::new(&task.id, task.step, protected.clone()),
        _ => succeeds(task),
    })
}

#[test]
fn a_retained_secret_keeps_its_policy_and_its_rotation() {
    let bench = Bench::from_nodes(retaining(rows(database()), &["Db"]), json!({})).finished(succeeds);
    assert_eq!(bench.with_status(Status::Retained)[1..], SECRET_WITH_PARTS);
    assert_eq!(bench.with_status(Status::Deleted), ["Reader", "Token", "TokenPolicy"]);
    assert_eq!(bench.message("Rotation"), "stays with S/Secret, which is retained");

    let bench = Bench::from_nodes(retaining(rows(database()), &["Secret"]), json!({})).finished(succeeds);
    assert_eq!(bench.with_status(Status::Retained), SECRET_WITH_PARTS);
    assert_eq!(Bench::from_nodes(rows(database()), json!({})).with_status(Status::Retained), [""; 0]);
}

#[test]
fn a_guarded_database_keeps_the_policy_and_the_rotation_of_its_password() {
    let bench = guarding(database(), "Db");
    assert_eq!(bench.with_status(Status::Blocked), SECRET_WITH_PARTS);
    assert_eq!(bench.with_status(Status::Deleted), ["Reader", "Token", "TokenPolicy"]);
    assert_eq!(bench.message("Policy"), "it belongs to S/Db, which stays");
}

#[test]
fn a_guarded_resource_keeps_what_configures_it_but_not_what_uses_it() {
    let target = "table/orders|dynamodb:table:ReadCapacityUnits|dynamodb";
    let resources = json!([
        ["Table", "AWS::DynamoDB::Table", "orders"],
        ["Target", "AWS::ApplicationAutoScaling::ScalableTarget", target, {"ResourceId": "table/orders"}, ["Table"]],
        ["Scaling", "AWS::ApplicationAutoScaling::ScalingPolicy", "s", {"ScalingTargetId": target}, ["Target"]],
        ["Alarm", "AWS::CloudWatch::Alarm", "a", {"Dimensions": [{"Value": "orders"}]}, ["Table"]],
        ["Pool", "AWS::Cognito::UserPool", "us-east-1_abc"],
        ["Client", "AWS::Cognito::UserPoolClient", "c", {"UserPoolId": "us-east-1_abc"}, ["Pool"]],
    ]);
    assert_eq!(guarding(resources.clone(), "Table").with_status(Status::Deleted), ["Alarm", "Client", "Pool"]);
    assert_eq!(guarding(resources, "Pool").with_status(Status::Deleted), ["Alarm", "Scaling", "Table", "Target"]);
}

#[test]
fn no_handler_changes_a_guarded_cluster() {
    let resources = json!([
        ["Cluster", "AWS::EKS::Cluster", "shop"],
        ["Manifest", "Custom::AWSCDK-EKS-KubernetesResource", "m", {"ServiceToken": FUNCTION_ARN, "ClusterName": "shop"}, ["Cluster"]],
        ["Seed", "Custom::Seed", "s", {"ServiceToken": FUNCTION_ARN}],
    ]);
    assert_eq!(guarding(resources, "Cluster").with_status(Status::Deleted), ["Seed"]);
}
