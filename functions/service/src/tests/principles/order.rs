//! Data that names its key or its password without a dependency, as after `Alias.fromAliasName` or `Secret.fromSecretNameV2`. The
//! delete of `Stuck` fails, so whatever is deleted has not waited for it.

use super::*;
use crate::tests::scene::deleted;

const KEY_ID: &str = "1234abcd-12ab-34cd-56ef-1234567890ab";
const KEY: &str = "arn:aws:kms:us-east-1:123456789012:key/1234abcd-12ab-34cd-56ef-1234567890ab";
const ALIAS: &str = "arn:aws:kms:us-east-1:123456789012:alias/orders";
const SECRET: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:orders-password-a1B2c3";

fn credentials() -> Value {
    json!({
        "Key": with(row("AWS::KMS::Key", KEY_ID, json!({}), &[]), "attributes", json!({"Arn": KEY})),
        "Alias": row("AWS::KMS::Alias", "alias/orders", json!({"AliasName": "alias/orders", "TargetKeyId": KEY}), &["Key"]),
        "Password": row("AWS::SecretsManager::Secret", SECRET, json!({"Name": "orders-password"}), &[]),
    })
}

fn table(key: &str) -> Value {
    let encryption = json!({"SSEEnabled": true, "SSEType": "KMS", "KMSMasterKeyId": key});
    row("AWS::DynamoDB::Table", "orders", json!({"SSESpecification": encryption}), &[])
}

#[tokio::test(start_paused = true)]
async fn data_whose_delete_fails_has_all_that_it_names() {
    let rule = json!({"ServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": "alias/orders"}});
    let bucket = json!({"BucketEncryption": {"ServerSideEncryptionConfiguration": [rule]}});
    let secret = "arn:aws:secretsmanager:us-east-1:123456789012:secret:token-d4E5f6";
    let password = format!("{{{{resolve:secretsmanager:{SECRET}:SecretString:password::}}}}");
    let database = row("AWS::RDS::DBInstance", "orders", json!({"MasterUserPassword": password}), &[]);
    let cases = [
        (table(ALIAS), vec!["Password"]),
        (table(KEY), vec!["Alias", "Password"]),
        (row("AWS::S3::Bucket", "uploads", bucket, &[]), vec!["Password"]),
        (row("AWS::SecretsManager::Secret", secret, json!({"KmsKeyId": "alias/orders"}), &[]), vec!["Password"]),
        (with(database, "deletionPolicy", "Delete".into()), vec!["Alias", "Key"]),
        (table("alias/aws/dynamodb"), vec!["Alias", "Key", "Password"]),
    ];
    for (data, unneeded) in cases {
        let record = tear_down(&with_stack(with(credentials(), "Stuck", data.clone())), run_of("S"), &[]).await;
        assert_eq!(deleted(&record), unneeded, "{data}");
        assert_eq!(left_by_teardown(&with_stack(with(credentials(), "Data", data)), &[]).await, NOTHING);
    }
}

#[tokio::test(start_paused = true)]
async fn its_key_also_waits_in_another_nested_stack() {
    let nested = |id: &str| {
        row("AWS::CloudFormation::Stack", &format!("arn:cdkd-local:{REGION}:123456789012:nested-stack/S/{id}"), json!({}), &[])
    };
    for (name, is_deleted) in [("Stuck", false), ("Orders", true)] {
        let fixture = with_stack(json!({"Keys": nested("Keys"), "Data": nested("Data")}));
        deploy(&fixture, "S~Keys", credentials());
        deploy(&fixture, "S~Data", json!({name: table(ALIAS)}));
        let record = tear_down(&fixture, run_of("S"), &[]).await;
        for id in ["S~Keys/Key", "S~Keys/Alias"] {
            assert_eq!(record.resources[id].status == Status::Deleted, is_deleted, "{:?}", record.resources);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn skipped_data_has_its_key_until_someone_decides_about_it() {
    let fixture = with_stack(with(credentials(), "Skipped", table(ALIAS)));
    assert_eq!(deleted(&tear_down(&fixture, run_of("S"), &[]).await), ["Password"]);
    assert_eq!(left_by_teardown(&fixture, &["Skipped"]).await, ["Alias", "Key", "Skipped"]);

    let fixture = with_stack(with(credentials(), "Skipped", grant(KEY)));
    assert_eq!(deleted(&tear_down(&fixture, run_of("S"), &[]).await), ["Alias", "Key", "Password"]);
}
