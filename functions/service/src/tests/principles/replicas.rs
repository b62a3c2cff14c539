//! A stack in another region names the replica of data, or names it with a wildcard for the region.

use super::*;
use crate::tests::scene::{TABLE, state};

const HANDLER: &str = "arn:aws:lambda:us-east-1:123456789012:function:onEvent";
const POOL: &str = "us-east-1_fXRvGnkwZ";

fn replicated() -> Fixture {
    let secret = "arn:aws:secretsmanager:us-east-1:123456789012:secret:token-AbCdEf";
    let replica = json!({"ServiceToken": HANDLER, "TableName": "orders", "Region": "eu-west-1"});
    let regions = json!({"ReplicationStrategy": "MULTI_REGION", "RegionList": [REGION, "eu-west-1"]});
    with_stack(json!({
        "Token": row("AWS::SecretsManager::Secret", secret, json!({"ReplicaRegions": [{"Region": "eu-west-1"}]}), &[]),
        "Orders": row(TABLE, "orders", json!({}), &[]),
        "Replica": row("Custom::DynamoDBReplica", "orders-eu-west-1", replica, &["Orders"]),
        "Carts": row(TABLE, "carts", json!({}), &[]),
        "Keyspace": row("AWS::Cassandra::Keyspace", "shop", json!({"ReplicationSpecification": regions}), &[]),
        "Pool": row("AWS::Cognito::UserPool", POOL, json!({}), &[]),
        "PoolReplica": row("AWS::Cognito::UserPoolReplica", &format!("{POOL}|eu-west-1"), json!({"UserPoolId": POOL, "RegionName": "eu-west-1"}), &["Pool"]),
    }))
}

fn deploy_in_ireland(fixture: &Fixture, resources: Value) {
    fixture.put("cdkd/Prod/eu-west-1/state.json", &state(resources));
}

#[tokio::test(start_paused = true)]
async fn a_grant_retains_data_that_is_in_the_region_of_its_arn() {
    for (arn, left) in [
        ("secretsmanager:eu-west-1:123456789012:secret:token-??????", &["Token"][..]),
        ("secretsmanager:eu-west-2:123456789012:secret:token-??????", &[]),
        ("dynamodb:eu-west-1:123456789012:table/orders", &["Orders", "Replica"]),
        ("dynamodb:eu-west-1:123456789012:table/carts", &[]),
        ("dynamodb:*:123456789012:table/carts", &["Carts"]),
        ("dynamodb:us-*:*:table/carts", &["Carts"]),
        ("dynamodb:eu-*:*:table/carts", &[]),
        ("dynamodb:*:210987654321:table/carts", &[]),
        ("cassandra:eu-west-1:123456789012:/keyspace/shop/", &["Keyspace"]),
        ("cognito-idp:eu-west-1:123456789012:userpool/us-east-1_fXRvGnkwZ", &["Pool", "PoolReplica"]),
    ] {
        let fixture = replicated();
        deploy_in_ireland(&fixture, json!({"Grant": grant(&format!("arn:aws:{arn}"))}));
        assert_eq!(left_by_teardown(&fixture, &[]).await, left, "{arn}");
        if let Some(data) = left.first().map(|id| (*id).to_owned()) {
            for _ in 0..2 {
                assert!(left_by_tidy(&fixture).await.contains(&data), "{arn}");
            }
            deploy_in_ireland(&fixture, json!({}));
            assert!(!left_by_tidy(&fixture).await.contains(&data), "{arn}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_function_needs_the_replicas_in_its_own_region() {
    let fixture = replicated();
    let secret = "arn:aws:secretsmanager:eu-west-1:123456789012:secret:token-AbCdEf";
    let variables = json!({"Variables": {"TOKEN": secret, "ORDERS_TABLE": "orders", "CARTS_TABLE": "carts"}});
    deploy_in_ireland(&fixture, json!({"Api": row("AWS::Lambda::Function", "api", json!({"Environment": variables}), &[])}));
    assert_eq!(left_by_teardown(&fixture, &[]).await, ["Orders", "Replica", "Token"]);
}
