//! A program can have the name of a queue, a parameter or a proxy in its code, so that only its grant shows the use.

use super::*;
use crate::tests::needed::refusal;

const ARN: &str = "arn:aws:SERVICE:us-east-1:123456789012";

fn arn(service: &str, resource: &str) -> String {
    format!("{}:{resource}", ARN.replace("SERVICE", service))
}

fn granted(resource: &Value, arn: &str) -> Fixture {
    let fixture = with_stack(json!({"It": resource}));
    deploy(&fixture, "Prod", json!({"Grant": grant(arn)}));
    fixture
}

fn parameter() -> Value {
    row("AWS::SSM::Parameter", "/shop/api/flags", json!({}), &[])
}

#[tokio::test(start_paused = true)]
async fn a_grant_for_the_whole_arn_refuses_the_teardown_until_it_is_confirmed() {
    let queue = row("AWS::SQS::Queue", "https://sqs.us-east-1.amazonaws.com/123456789012/jobs", json!({}), &[]);
    let proxy = row("AWS::RDS::DBProxy", "shop", json!({}), &[]);
    for (resource, arn) in [
        (with(queue, "attributes", json!({"Arn": arn("sqs", "jobs")})), arn("sqs", "jobs")),
        (parameter(), arn("ssm", "parameter/shop/api/flags")),
        (
            with(proxy, "attributes", json!({"DBProxyArn": arn("rds", "db-proxy:prx-0123456789abcdef0")})),
            arn("rds-db", "dbuser:prx-0123456789abcdef0/app"),
        ),
    ] {
        let fixture = granted(&resource, &arn);
        assert!(refusal(&fixture, "S", json!({})).await.is_some_and(|cause| cause.contains("Tear down Prod first")), "{arn}");
        let confirmed = Run { confirm_resources: vec!["It".to_owned()], ..run_of("S") };
        assert_eq!(not_deleted(&tear_down(&fixture, confirmed, &[]).await), NOTHING, "{arn}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_grant_for_a_folder_or_a_pattern_holds_nothing() {
    for resource in ["parameter/shop/api/*", "parameter/shop/api/fl*", "*"] {
        assert_eq!(left_by_teardown(&granted(&parameter(), &arn("ssm", resource)), &[]).await, NOTHING, "{resource}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_variable_with_the_name_of_a_table_counts_beside_a_grant_whose_pattern_fits() {
    let table = row(crate::tests::scene::TABLE, "orders", json!({}), &[]);
    for (value, pattern, left) in [
        ("orders", arn("dynamodb", "table/ord*"), &["It"][..]),
        ("orders", "arn:aws:dynamodb:*:*:table/*".to_owned(), &["It"]),
        ("orders", arn("dynamodb", "table/Prod-*"), &[]),
        ("orders", arn("sqs", "*"), &[]),
        ("orders", "arn:aws:dynamodb:eu-west-1:123456789012:table/*".to_owned(), &[]),
        ("orders", "*".to_owned(), &[]),
        ("orders and more", arn("dynamodb", "table/*"), &[]),
    ] {
        let fixture = with_stack(json!({"It": table}));
        let function = row("AWS::Lambda::Function", "api", json!({"Environment": {"Variables": {"DB_NAME": value}}}), &[]);
        deploy(&fixture, "Prod", json!({"Api": function, "Grant": grant(&pattern)}));
        assert_eq!(left_by_teardown(&fixture, &[]).await, left, "{value} {pattern}");
    }
}
