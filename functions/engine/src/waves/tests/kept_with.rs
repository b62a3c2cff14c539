//! The key and the password of retained data are retained with it, and the run is complete.

use serde_json::{Value, json};

use super::Bench;
use super::defaults::{API, AURORA, DATABASE, KEY_AND_LOGS, retaining, sample, succeeds};
use crate::graph::testing::{rows, rows_in};
use crate::marks::key_holders::key_holders;
use crate::{Node, Status};

const KEY_ID: &str = "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const KEY_ARN: &str = "arn:aws:kms:us-east-1:123456789012:key/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const SECRET_ARN: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:login-a1b2c3";
const DB: &str = "AWS::RDS::DBInstance";
const KEY: &str = "AWS::KMS::Key";
const NESTED: &str = "AWS::CloudFormation::Stack";
const SECRET: &str = "AWS::SecretsManager::Secret";

/// What the first record of a run retains.
fn retained(nodes: Vec<Node>) -> Vec<String> {
    Bench::from_nodes(nodes, json!({})).with_status(Status::Retained).into_iter().map(str::to_owned).collect()
}

fn password(secret: &str) -> Value {
    json!({"MasterUserPassword": format!("{{{{resolve:secretsmanager:{secret}:SecretString:password::}}}}")})
}

#[test]
fn an_encrypted_log_group_is_retained_with_its_key_and_the_run_is_complete() {
    let bench = Bench::from_nodes(sample(KEY_AND_LOGS), json!({})).finished(succeeds);
    assert_eq!(bench.with_status(Status::Retained), ["K485CC42E", "L2EA2915D"]);
    assert_eq!(bench.with_status(Status::Deleted), ["Q63C6E3AB"]);
    assert_eq!(bench.code("K485CC42E"), Some("HoldsRetained"));
    assert_eq!(bench.message("K485CC42E"), "is used by S/L2EA2915D, which is retained");
    assert!(bench.record.counts().is_clean());
    // The state gets the policy `Retain` for it, so that a later run and cdkd keep it, too.
    assert_eq!(Vec::from_iter(bench.record.retained_keys_in("S")), ["K485CC42E"]);
}

#[test]
fn a_retained_database_keeps_its_key_and_its_password() {
    let (db, attachment, secret, key) = ("Db5D02A0A9", "DbSecretAttachment7AED447C", "DbSecretCF6D79B0", "K485CC42E");
    assert_eq!(retained(retaining(sample(DATABASE), &[db])), [db, attachment, secret, key]);
    assert_eq!(retained(retaining(sample(AURORA), &[db])), [db, attachment, secret]);
    // Its final snapshot needs only the key.
    assert_eq!(retained(sample(DATABASE)), [key]);
}

#[test]
fn retained_data_keeps_no_key_and_no_secret_that_it_does_not_use() {
    let mut nodes = sample(API);
    nodes.extend(rows(json!([["Key", KEY, KEY_ID, {"Description": "x"}], ["Secret", SECRET, SECRET_ARN, {"Name": "login"}]])));
    // Only a `DependsOn`.
    nodes.iter_mut().find(|node| node.row.logical_id == "TD925BC7E").unwrap().row.dependencies =
        vec!["Key".into(), "Secret".into()];
    assert_eq!(retained(nodes), ["B08E7C7AF", "FnLogGroup27CC2AC8", "TD925BC7E"]);
}

#[test]
fn a_password_that_stays_keeps_its_own_key_and_the_alias_that_it_names() {
    let nodes = rows(json!([
        ["Db", DB, "db", password(SECRET_ARN), ["Secret"]],
        ["Secret", SECRET, SECRET_ARN, {"KmsKeyId": "alias/logins"}, ["Alias"]],
        ["Alias", "AWS::KMS::Alias", "alias/logins", {"TargetKeyId": KEY_ARN}, ["Key"]],
        ["OtherAlias", "AWS::KMS::Alias", "alias/other", {"TargetKeyId": KEY_ARN}, ["Key"]],
        ["Rotation", "AWS::SecretsManager::RotationSchedule", "rotation", {"SecretId": SECRET_ARN}, ["Secret"]],
        ["Key", KEY, KEY_ID],
    ]));
    assert_eq!(retained(retaining(nodes, &["Db"])), ["Alias", "Db", "Key", "Rotation", "Secret"]);
}

#[test]
fn the_key_of_a_password_that_stays_is_recorded_for_the_teardown_of_another_stack() {
    let nodes = || {
        rows(json!([["Db", DB, "db", password(SECRET_ARN), ["Secret"]], ["Secret", SECRET, SECRET_ARN, {"KmsKeyId": KEY_ARN}]]))
    };
    for (retains, expected) in [(&["Db"][..], &[KEY_ID][..]), (&[], &[])] {
        let bench = Bench::from_nodes(retaining(nodes(), retains), json!({}));
        assert_eq!(Vec::from_iter(key_holders(&bench.record, &bench.graph).into_keys()), expected);
    }
}

#[test]
fn a_password_is_found_by_its_name_and_by_its_attachment() {
    let attached = |target: &str| json!({"SecretId": SECRET_ARN, "TargetId": target, "TargetType": DB});
    for (properties, attachment, expected) in [
        (password("login"), attached("other"), &["Db", "Secret"][..]),
        (json!({"Engine": "mysql"}), attached("db"), &["Attachment", "Db", "Secret"]),
        (password("login-of-reports"), attached("other"), &["Db"]),
    ] {
        let nodes = rows(json!([
            ["Db", DB, "db", properties],
            ["Attachment", "AWS::SecretsManager::SecretTargetAttachment", SECRET_ARN, attachment, ["Secret"]],
            ["Secret", SECRET, SECRET_ARN, {"Name": "login"}],
        ]));
        assert_eq!(retained(retaining(nodes, &["Db"])), expected, "{properties}");
    }
}

#[test]
fn data_keeps_its_key_and_its_password_in_another_stack_of_the_run() {
    let mut properties = password(SECRET_ARN);
    properties["KmsKeyId"] = KEY_ARN.into();
    let needed = || json!([["Key", KEY, KEY_ID], ["Secret", SECRET, SECRET_ARN]]);

    let mut below = rows(json!([["N", NESTED, null, {}, ["Key", "Secret"]]]));
    below.extend(rows(needed()).into_iter().chain(rows_in("S~N", json!([["Db", DB, "db", properties]]))));
    let bench = Bench::from_nodes(retaining(below, &["Db"]), json!({})).finished(succeeds);
    assert_eq!(bench.with_status(Status::Retained), ["Key", "Secret", "S~N/Db"]);
    assert_eq!(bench.with_status(Status::Deleted), ["N"]);

    let mut above = rows(json!([["Db", DB, "db", properties, ["N"]], ["N", NESTED]]));
    above.extend(rows_in("S~N", needed()));
    let bench = Bench::from_nodes(retaining(above, &["Db"]), json!({})).finished(succeeds);
    assert_eq!(bench.with_status(Status::Retained), ["Db", "S~N/Key", "S~N/Secret"]);
    assert_eq!(bench.with_status(Status::Deleted), ["N"]);

    // It uses something else of the nested stack.
    let mut other = rows(json!([["Logs", "AWS::Logs::LogGroup", "logs", {"LogGroupName": "logs"}, ["N"]], ["N", NESTED]]));
    other.extend(rows_in("S~N", needed()));
    assert_eq!(retained(retaining(other, &["Logs"])), ["Logs"]);
}

// Ebb does not read the state of a retained nested stack, so any of its resources may use what the parent passes to it.
#[test]
fn a_retained_nested_stack_keeps_the_key_that_it_depends_on() {
    let nodes =
        rows(json!([["N", NESTED, null, {}, ["Key"]], ["Key", "AWS::KMS::ReplicaKey", KEY_ID], ["Other", KEY, "other-key"]]));
    assert_eq!(retained(retaining(nodes, &["N"])), ["Key", "N"]);
}

#[test]
fn only_a_protected_user_pool_is_retained_with_its_sms_role() {
    for (protection, expected) in [("ACTIVE", &["Sms", "Users"][..]), ("INACTIVE", &["Users"])] {
        let sms = json!({"SnsCallerArn": "arn:aws:iam::123456789012:role/Shop-UserssmsRole"});
        let pool = json!({"DeletionProtection": protection, "SmsConfiguration": sms});
        let mut nodes = crate::graph::testing::rows(json!([
            ["Users", "AWS::Cognito::UserPool", "us-east-1_AbCdEfGhI", pool, ["Sms"]],
            ["Sms", "AWS::IAM::Role", "Shop-UserssmsRole"],
        ]));
        nodes[0].set_policy("Retain");
        assert_eq!(retained(nodes), expected, "{protection}");
    }
}
