//! A bucket needs the keys with which other resources write into it.

use std::time::Duration;

use super::*;

const KEY: &str = "arn:aws:kms:us-east-1:123456789012:key/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const BUCKET: &str = "arn:aws:s3:::audit";

fn stack(writer_type: &str, properties: Value) -> Value {
    json!({
        "Audit": with(row("AWS::S3::Bucket", "audit", json!({}), &[]), "deletionPolicy", json!("Retain")),
        "Key": row("AWS::KMS::Key", KEY.rsplit('/').next().unwrap(), json!({}), &[]),
        "Writer": row(writer_type, "writer", properties, &["Audit", "Key"]),
    })
}

fn with_trail() -> Value {
    stack("AWS::CloudTrail::Trail", json!({"S3BucketName": "audit", "KMSKeyId": KEY}))
}

#[tokio::test(start_paused = true)]
async fn the_key_of_a_writer_stays_as_long_as_the_bucket() {
    let delivery = json!({"BucketARN": BUCKET, "EncryptionConfiguration": {"KMSEncryptionConfig": {"AWSKMSKeyARN": KEY}}});
    let results = json!({"OutputLocation": "s3://audit/results/", "EncryptionConfiguration": {"KmsKey": KEY}});
    let replicas = json!({"Bucket": BUCKET, "EncryptionConfiguration": {"ReplicaKmsKeyID": KEY}});
    for resources in [
        with_trail(),
        stack("AWS::KinesisFirehose::DeliveryStream", json!({"ExtendedS3DestinationConfiguration": delivery})),
        stack("AWS::Athena::WorkGroup", json!({"WorkGroupConfiguration": {"ResultConfiguration": results}})),
        stack("AWS::CodeBuild::Project", json!({"Artifacts": {"Type": "S3", "Location": "audit"}, "EncryptionKey": KEY})),
        stack("AWS::S3::Bucket", json!({"ReplicationConfiguration": {"Rules": [{"Destination": replicas}]}})),
    ] {
        for is_dismissed in [true, false] {
            let fixture = with_stack(resources.clone());
            assert_eq!(left_by_teardown(&fixture, &[]).await, ["Audit", "Key"], "{resources}");
            if is_dismissed {
                dismiss(&fixture, "Audit").await;
            }
            assert_eq!(left_by_tidy(&fixture).await.contains(&"Key".to_owned()), is_dismissed, "{resources}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_that_encrypts_nothing_in_the_bucket_is_deleted() {
    let encryption = json!({"ServerSideEncryptionConfiguration": [{"ServerSideEncryptionByDefault": {"KMSMasterKeyID": KEY}}]});
    let watched = json!([{"DataResources": [{"Type": "AWS::S3::Object", "Values": [format!("{BUCKET}/")]}]}]);
    let stream = json!({"DeliveryStreamEncryptionConfigurationInput": {"KeyARN": KEY}, "S3DestinationConfiguration": {"BucketARN": BUCKET}});
    for resources in [
        stack("AWS::CloudTrail::Trail", json!({"KMSKeyId": KEY, "EventSelectors": watched})),
        stack("AWS::KinesisFirehose::DeliveryStream", stream),
        stack("AWS::Lambda::Function", json!({"Code": {"S3Bucket": "audit"}, "KmsKeyArn": KEY})),
        stack("AWS::Lambda::Function", json!({"Environment": {"Variables": {"BUCKET": "audit"}}, "KmsKeyArn": KEY})),
        stack("AWS::IAM::ManagedPolicy", json!({"PolicyDocument": {"Statement": [{"Resource": [BUCKET, KEY]}]}})),
        stack(
            "AWS::S3::Bucket",
            json!({"BucketEncryption": encryption, "LoggingConfiguration": {"DestinationBucketName": "audit"}}),
        ),
    ] {
        assert_eq!(left_by_teardown(&with_stack(resources.clone()), &[]).await, ["Audit"], "{resources}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_key_stays_after_a_deployment_has_removed_the_writer_or_the_bucket() {
    for (removed, left) in [(&["Writer"][..], &["Audit", "Key"][..]), (&["Writer", "Audit"], &["Key"])] {
        let mut resources = with_trail();
        let fixture = with_stack(resources.clone());
        fixture.wait(Duration::from_mins(1)).await;
        resources.as_object_mut().unwrap().retain(|id, _| !removed.contains(&id.as_str()));
        deploy(&fixture, "S", resources);
        assert_eq!(left_by_teardown(&fixture, &[]).await, left);
    }
}

#[tokio::test(start_paused = true)]
async fn the_key_stays_in_another_stack() {
    let mut resources = with_trail();
    let fixture = with_stack(json!({"Key": resources.as_object_mut().unwrap().shift_remove("Key")}));
    deploy(&fixture, "Trail", resources);
    tear_down(&fixture, run_of("Trail"), &[]).await;
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Key"]);
}

#[tokio::test(start_paused = true)]
async fn a_real_trail_loses_its_key_only_with_its_bucket() {
    let real = include_str!("../../../../../tests/states/real/cloudtrail-trail/CdkdCloudTrailTrailExample.json");
    let real: Value = serde_json::from_str(&real.replace("000000000000", "123456789012")).unwrap();
    let resources = &real["resources"];
    let id_of = |name: &str| resources.as_object().unwrap().iter().find(|(_, row)| row["resourceType"] == name).unwrap().0;
    assert!(left_by_teardown(&with_stack(resources.clone()), &[id_of("AWS::S3::Bucket")]).await.contains(id_of("AWS::KMS::Key")));
    assert_eq!(left_by_teardown(&with_stack(resources.clone()), &[]).await, NOTHING);
}

/// `S` has the writer and its key, and `Archive` has the bucket.
fn with_bucket_elsewhere(writer_type: &str, properties: Value) -> Fixture {
    let mut resources = stack(writer_type, properties);
    let bucket = resources.as_object_mut().unwrap().shift_remove("Audit");
    resources["Writer"]["dependencies"] = json!(["Key"]);
    let fixture = with_stack(resources);
    deploy(&fixture, "Archive", json!({"Audit": bucket}));
    fixture
}

fn trail_into(bucket: &str) -> Fixture {
    with_bucket_elsewhere("AWS::CloudTrail::Trail", json!({"S3BucketName": bucket, "KMSKeyId": KEY}))
}

#[tokio::test(start_paused = true)]
async fn the_key_stays_for_the_bucket_of_another_stack_until_aws_says_that_it_is_gone() {
    let delivery = json!({"BucketARN": BUCKET, "EncryptionConfiguration": {"KMSEncryptionConfig": {"AWSKMSKeyARN": KEY}}});
    let stream = json!({"ExtendedS3DestinationConfiguration": delivery});
    for fixture in [trail_into("audit"), with_bucket_elsewhere("AWS::KinesisFirehose::DeliveryStream", stream)] {
        let plan = tear_down(&fixture, run("S", REGION, json!({"dryRun": true})), &[]).await;
        assert_eq!(plan.resources["S/Key"].message.as_deref(), Some("has encrypted the data of Archive/Audit"));
        assert_eq!(left_by_teardown(&fixture, &[]).await, ["Key"]);
        assert_eq!(left_by_tidy(&fixture).await, ["Key"]);
        let tidy = run("S", REGION, json!({"onlyLeftovers": true, "deleteData": true}));
        assert_eq!(not_deleted(&tear_down(&fixture, tidy, &["Archive/Audit"]).await), NOTHING);
    }
}

#[tokio::test(start_paused = true)]
async fn the_key_stays_for_a_bucket_that_is_a_leftover_unless_a_person_confirms_it() {
    for (confirmed, left) in [(&[][..], &["Key"][..]), (&["Key".to_owned()], &[])] {
        let fixture = trail_into("audit");
        tear_down(&fixture, run_of("Archive"), &[]).await;
        let teardown = Run { confirm_resources: confirmed.to_vec(), ..run_of("S") };
        assert_eq!(not_deleted(&tear_down(&fixture, teardown, &[]).await), left);
    }
}

#[tokio::test(start_paused = true)]
async fn a_writer_of_another_stack_marks_the_key_which_is_deleted_with_the_bucket() {
    for (policy, left) in [("Retain", &["Audit", "Key"][..]), ("Delete", &[])] {
        let mut resources = with_trail();
        let writer = with(resources.as_object_mut().unwrap().shift_remove("Writer").unwrap(), "dependencies", json!([]));
        resources["Audit"]["deletionPolicy"] = json!(policy);
        let fixture = with_stack(resources);
        deploy(&fixture, "Trail", json!({"Writer": writer}));
        tear_down(&fixture, run_of("Trail"), &[]).await;
        assert_eq!(left_by_teardown(&fixture, &[]).await, left);
    }
}

#[tokio::test(start_paused = true)]
async fn the_key_stays_for_a_bucket_that_no_state_records_until_aws_says_that_it_is_gone() {
    let fixture = trail_into("made-by-hand");
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Key"]);
    assert_eq!(left_by_tidy(&fixture).await, ["Key"]);
    let tidy = run("S", REGION, json!({"onlyLeftovers": true, "deleteData": true}));
    assert_eq!(not_deleted(&tear_down(&fixture, tidy, &["(unknown stack)/made-by-hand"]).await), NOTHING);
}

#[tokio::test(start_paused = true)]
async fn a_name_that_only_resembles_an_asset_bucket_counts() {
    assert_eq!(left_by_teardown(&trail_into("cdk-shop-assets-logs"), &[]).await, ["Key"]);
}

#[tokio::test(start_paused = true)]
async fn a_word_that_is_no_bucket_to_write_into_holds_no_key() {
    for properties in [
        json!({"BucketPrefix": "logs/", "BucketOwner": "210987654321", "BucketRegion": "us-east-1", "KMSKeyId": KEY}),
        json!({"BucketKeyEnabled": "true", "KMSKeyId": KEY}),
        json!({"Schema": {"S3BucketName": "cdk-hnb659fds-assets-123456789012-us-east-1"}, "KMSKeyId": KEY}),
        json!({"Location": "https://example.com/shop", "KMSKeyId": KEY}),
    ] {
        assert_eq!(left_by_teardown(&with_bucket_elsewhere("AWS::CloudTrail::Trail", properties), &[]).await, NOTHING);
    }
}

#[tokio::test(start_paused = true)]
async fn the_key_stays_while_a_list_that_could_have_the_bucket_is_unreadable() {
    for (confirmed, left) in [(&[][..], &["Key"][..]), (&["Key".to_owned()], &[])] {
        let fixture = trail_into("of-a-newer-list");
        fixture.put(&format!("ebb/leftovers/cdkd/Old/{REGION}.json"), r#"{"version": 99}"#);
        let teardown = Run { confirm_resources: confirmed.to_vec(), ..run_of("S") };
        assert_eq!(not_deleted(&tear_down(&fixture, teardown, &[]).await), left);
    }
}

#[tokio::test(start_paused = true)]
async fn the_key_stays_if_ebb_may_not_list_the_leftovers_until_aws_says_that_the_bucket_is_gone() {
    let fixture = trail_into("audit");
    tear_down(&fixture, run_of("Archive"), &[]).await;
    let deny = |times| fixture.fail("LIST ebb/leftovers/".to_owned(), times, ebb_model::BucketErrorKind::Denied);
    deny(99);
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Key"]);
    deny(0);
    assert_eq!(left_by_tidy(&fixture).await, ["Key"]);
    let tidy = run("S", REGION, json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true}));
    assert_eq!(not_deleted(&tear_down(&fixture, tidy, &["(unknown stack)/audit"]).await), NOTHING);
}
