//! Only the stack of the data gives a role of another stack access to it. The data is then retained as if it had `Retain`.

use ebb_model::WarningKind;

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

fn with_prod(resources: Value) -> Fixture {
    let fixture = with_stack(resources);
    let role = row("AWS::IAM::Role", "prod", json!({}), &[]);
    deploy(&fixture, "Prod", json!({"Reader": role, "Person": row("AWS::IAM::User", "jo", json!({}), &[])}));
    fixture
}

async fn plan(fixture: &Fixture, run: Run) -> RunRecord {
    tear_down(fixture, Run { dry_run: true, ..run }, &[]).await
}

async fn warnings(fixture: &Fixture, run: Run) -> Vec<String> {
    let record = plan(fixture, run).await;
    record.warnings.iter().filter(|warning| warning.kind == WarningKind::OtherStack).map(|warning| warning.text.clone()).collect()
}

#[tokio::test(start_paused = true)]
async fn the_data_is_retained_without_its_policy_until_a_run_has_delete_retained() {
    let allowed = policy("Allow", ROLE);
    let mut by_condition = policy("Allow", "*");
    by_condition["Statement"][0]["Condition"] = json!({"ArnEquals": {"aws:PrincipalArn": [ROLE]}});
    let bucket = row("AWS::S3::Bucket", "photos", json!({}), &[]);
    let bucket_policy = row("AWS::S3::BucketPolicy", "photos", json!({"Bucket": "photos", "PolicyDocument": allowed}), &["Data"]);
    let as_text = json!({"SecretId": SECRET, "ResourcePolicy": allowed.to_string()});
    let secret_policy = row("AWS::SecretsManager::ResourcePolicy", SECRET, as_text, &["Data"]);
    let key = row("AWS::KMS::Key", "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f", json!({"KeyPolicy": allowed}), &[]);
    for (resources, who) in [
        (json!({"Data": table(allowed)}), "Reader"),
        (json!({"Data": table(by_condition)}), "Reader"),
        (json!({"Data": table(policy("Allow", "arn:aws:iam::123456789012:user/jo"))}), "Person"),
        (json!({"Data": key}), "Reader"),
        (json!({"Data": bucket, "Policy": bucket_policy}), "Reader"),
        (json!({"Data": row("AWS::SecretsManager::Secret", SECRET, json!({}), &[]), "Policy": secret_policy}), "Reader"),
        (json!({"Data": bucket, "Grant": grant("arn:aws:s3:::photos/*")}), "Reader"),
    ] {
        let fixture = with_prod(resources.clone());
        let why = plan(&fixture, run_of("S")).await.resources["S/Data"].message.clone().unwrap_or_default();
        assert!(
            why.contains(&format!("a policy of this stack gives {who} of Prod in us-east-1 access to it")),
            "{resources}: {why}"
        );
        let confirmed = plan(&fixture, Run { confirm_resources: vec!["Data".to_owned()], ..run_of("S") }).await;
        assert!(confirmed.resources["S/Data"].would_be_deleted() && confirmed.warnings.first_of(WarningKind::LostData).is_some());

        assert_eq!(left_by_teardown(&fixture, &[]).await[0], "Data");
        assert_eq!(left_by_tidy(&fixture).await, NOTHING);
    }
}

#[tokio::test(start_paused = true)]
async fn a_second_teardown_retains_it_although_the_first_has_deleted_the_policy() {
    let bucket = row("AWS::S3::Bucket", "photos", json!({}), &[]);
    let stuck = row("AWS::SSM::Parameter", "stuck", json!({}), &[]);
    let fixture = with_prod(json!({"Data": bucket, "Grant": grant("arn:aws:s3:::photos/*"), "Stuck": stuck}));
    for _ in 0..2 {
        assert_eq!(not_deleted(&tear_down(&fixture, run_of("S"), &[]).await), ["Data", "Stuck"]);
    }
}

#[tokio::test(start_paused = true)]
async fn so_is_data_that_another_account_may_read() {
    let statement = |principal: &str, action: &str| json!({"Effect": "Allow", "Principal": {"AWS": principal}, "Action": action});
    let for_organization =
        with(statement("*", "s3:GetObject"), "Condition", json!({"StringEquals": {"aws:PrincipalOrgID": "o-a1b2c3d4e5"}}));
    for (statement, left) in [
        (statement("arn:aws:iam::210987654321:root", "s3:GetObject"), &["Data"][..]),
        (statement("210987654321", "s3:*"), &["Data"]),
        (for_organization, &["Data"]),
        // CDK writes these two for the access logs of a load balancer, and for an origin access identity.
        (statement("arn:aws:iam::127311923021:root", "s3:PutObject"), &[]),
        (statement("arn:aws:iam::cloudfront:user/CloudFront Origin Access Identity E1", "s3:GetObject"), &[]),
        (statement("arn:aws:iam::123456789012:root", "s3:GetObject"), &[]),
    ] {
        let policy = json!({"Bucket": "photos", "PolicyDocument": {"Statement": [statement]}});
        let bucket = row("AWS::S3::Bucket", "photos", json!({}), &[]);
        let fixture = with_stack(json!({"Data": bucket, "Policy": row("AWS::S3::BucketPolicy", "photos", policy, &["Data"])}));
        assert_eq!(left_by_teardown(&fixture, &[]).await, left, "{statement}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_leftover_stays_while_its_own_policy_shares_it_with_another_account() {
    let shared = json!({"RepositoryPolicyText": policy("Allow", "arn:aws:iam::210987654321:root")});
    let fixture = with_stack(json!({"Data": row("AWS::ECR::Repository", "images", shared, &[])}));
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Data"]);
    assert_eq!(left_by_tidy(&fixture).await, ["Data"]);
    assert_eq!(super::items::left_by_confirmed_tidy(&fixture, "Data").await, NOTHING);
}

#[tokio::test(start_paused = true)]
async fn nothing_is_retained_unless_a_role_that_stays_would_lose_data() {
    let topic = "arn:aws:sns:us-east-1:123456789012:news";
    for resources in [
        json!({"Data": table(policy("Deny", ROLE))}),
        json!({"Data": table(policy("Allow", "arn:aws:iam::123456789012:role/unrecorded"))}),
        json!({"Logs": row("AWS::Logs::LogGroup", "api", json!({}), &[]), "Grant": grant("arn:aws:logs:us-east-1:123456789012:log-group:api:*")}),
        json!({"News": row("AWS::SNS::Topic", topic, json!({}), &[]), "Grant": grant(topic)}),
    ] {
        assert_eq!(left_by_teardown(&with_prod(resources.clone()), &[]).await, NOTHING, "{resources}");
    }
    let fixture = with_prod(json!({"Data": table(policy("Allow", ROLE))}));
    assert!(
        plan(&fixture, Run { goes_with: ["Prod".to_owned()].into(), ..run_of("S") }).await.resources["S/Data"].would_be_deleted()
    );
}

#[tokio::test(start_paused = true)]
async fn retained_data_gets_its_warning_when_its_leftover_is_deleted() {
    let fixture = with_prod(json!({"Data": with(table(policy("Allow", ROLE)), "deletionPolicy", json!("Retain"))}));
    assert_eq!(warnings(&fixture, run_of("S")).await, NOTHING);
    left_by_teardown(&fixture, &[]).await;
    for delete_retained in [false, true] {
        let options = json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": delete_retained});
        assert_eq!(warnings(&fixture, run("S", REGION, options)).await.len(), usize::from(delete_retained));
    }
}
