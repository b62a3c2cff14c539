//! Only the stack of the data gives a role of another stack access to it. That retains nothing, but the plan warns.

use ebb_core::WarningKind;

use super::*;
use crate::tests::scene::TABLE;

const ROLE: &str = "arn:aws:iam::123456789012:role/team/prod";
const SECRET: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:token-AbCdEf";

fn policy(effect: &str, principal: &str) -> Value {
    json!({"Statement": [{"Effect": effect, "Principal": {"AWS": principal}, "Action": "*", "Resource": "*"}]})
}

fn table(policy: Value) -> Value {
    row(TABLE, "orders", json!({"ResourcePolicy": {"PolicyDocument": policy}}), &[])
}

fn beside_prod(resources: Value) -> Fixture {
    let fixture = with_stack(resources);
    let role = row("AWS::IAM::Role", "prod", json!({}), &[]);
    deploy(&fixture, "Prod", json!({"Reader": role, "Person": row("AWS::IAM::User", "jo", json!({}), &[])}));
    fixture
}

async fn warnings(fixture: &Fixture, run: Run) -> Vec<String> {
    let record = tear_down(fixture, Run { dry_run: true, ..run }, &[]).await;
    record.kinds_of_warnings.into_iter().filter(|(_, kind)| *kind == WarningKind::OtherStack).map(|(text, _)| text).collect()
}

#[tokio::test(start_paused = true)]
async fn a_plan_names_the_role_and_the_teardown_still_deletes_the_data() {
    let allowed = policy("Allow", ROLE);
    let mut by_condition = policy("Allow", "*");
    by_condition["Statement"][0]["Condition"] = json!({"ArnEquals": {"aws:PrincipalArn": [ROLE]}});
    let bucket = row("AWS::S3::Bucket", "photos", json!({}), &[]);
    let of_bucket = row("AWS::S3::BucketPolicy", "photos", json!({"Bucket": "photos", "PolicyDocument": allowed}), &["Data"]);
    let as_text = json!({"SecretId": SECRET, "ResourcePolicy": allowed.to_string()});
    let of_secret = row("AWS::SecretsManager::ResourcePolicy", SECRET, as_text, &["Data"]);
    let key = row("AWS::KMS::Key", "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f", json!({"KeyPolicy": allowed}), &[]);
    for (resources, who) in [
        (json!({"Data": table(allowed)}), "Reader"),
        (json!({"Data": table(by_condition)}), "Reader"),
        (json!({"Data": table(policy("Allow", "arn:aws:iam::123456789012:user/jo"))}), "Person"),
        (json!({"Data": key}), "Reader"),
        (json!({"Data": bucket, "Policy": of_bucket}), "Reader"),
        (json!({"Data": row("AWS::SecretsManager::Secret", SECRET, json!({}), &[]), "Policy": of_secret}), "Reader"),
        (json!({"Data": bucket, "Grant": grant("arn:aws:s3:::photos/*")}), "Reader"),
    ] {
        let fixture = beside_prod(resources.clone());
        let expected = format!(
            "a policy of this stack gives {who} of Prod in us-east-1 access to S/Data. That does not stop its delete: to retain it, name it in retainResources"
        );
        assert_eq!(warnings(&fixture, run_of("S")).await, [expected], "{resources}");
        assert_eq!(left_by_teardown(&fixture, &[]).await, NOTHING);
    }
}

#[tokio::test(start_paused = true)]
async fn there_is_no_warning_unless_a_role_that_stays_loses_data() {
    let topic = "arn:aws:sns:us-east-1:123456789012:news";
    for resources in [
        json!({"Data": table(policy("Deny", ROLE))}),
        json!({"Data": table(policy("Allow", "arn:aws:iam::123456789012:role/unrecorded"))}),
        json!({"Data": table(policy("Allow", "arn:aws:iam::210987654321:role/prod"))}),
        json!({"News": row("AWS::SNS::Topic", topic, json!({}), &[]), "Grant": grant(topic)}),
    ] {
        assert_eq!(warnings(&beside_prod(resources.clone()), run_of("S")).await, NOTHING, "{resources}");
    }
    let fixture = beside_prod(json!({"Data": table(policy("Allow", ROLE))}));
    assert_eq!(warnings(&fixture, Run { goes_with: ["Prod".to_owned()].into(), ..run_of("S") }).await, NOTHING);
}

#[tokio::test(start_paused = true)]
async fn retained_data_gets_its_warning_when_its_leftover_is_deleted() {
    let fixture = beside_prod(json!({"Data": with(table(policy("Allow", ROLE)), "deletionPolicy", json!("Retain"))}));
    assert_eq!(warnings(&fixture, run_of("S")).await, NOTHING);
    left_by_teardown(&fixture, &[]).await;
    for delete_retained in [false, true] {
        let options = json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": delete_retained});
        assert_eq!(warnings(&fixture, run("S", REGION, options)).await.len(), usize::from(delete_retained));
    }
}
