//! A resource that another stack records, too, stays whole.

use ebb_model::{Code, RunResult};
use serde_json::json;

use crate::app::{App, QUEUE, row};
use crate::aws::Trouble;

const POOL: &str = "us-east-1_Qm7Tz4KpW";

/// A pool with this policy, its client and a queue.
fn with_pool(policy: &str) -> App {
    let pool = row("AWS::Cognito::UserPool", json!({"physicalId": POOL, "deletionPolicy": policy}));
    let client = row("AWS::Cognito::UserPoolClient", json!({"properties": {"UserPoolId": POOL}, "dependencies": ["Users"]}));
    App::with(json!({"Users": pool, "Client": client, "Jobs": row(QUEUE, json!({}))}))
}

fn shared(app: App) -> App {
    app.deploy("Prod", json!({"Users": row("AWS::Cognito::UserPool", json!({"physicalId": POOL}))}));
    app
}

#[tokio::test(start_paused = true)]
async fn a_shared_resource_keeps_its_parts_also_if_it_is_retained() {
    for (policy, fields) in [("Retain", json!({})), ("Delete", json!({"retainResources": ["Users"]}))] {
        let (app, alone) = (shared(with_pool(policy)), with_pool(policy));
        assert_eq!(app.tear_down(fields.clone()).await.result, RunResult::Deleted, "{policy}");
        assert_eq!(app.existing(), ["Client", POOL], "{policy}");
        assert_eq!(alone.tear_down(fields).await.result, RunResult::Deleted, "{policy}");
        assert_eq!(alone.existing(), [POOL], "{policy}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_shared_resource_keeps_its_parts_in_a_second_run() {
    let app = shared(with_pool("Delete"));
    app.trouble("Jobs", Trouble::Fails(Code::Denied.into()));
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Partial);
    app.repair();
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Client", POOL]);
    assert_eq!(app.state("S"), None);
}

#[tokio::test(start_paused = true)]
async fn a_shared_database_keeps_the_password_that_is_attached_to_it() {
    let secret = "arn:aws:secretsmanager:us-east-1:123456789012:secret:Password-k3Xb9Q";
    let database = || row("AWS::RDS::DBCluster", json!({"deletionPolicy": "Delete"}));
    let attached = json!({"properties": {"SecretId": secret, "TargetId": "Ledger"}, "dependencies": ["Ledger", "Password"]});
    let app = App::with(json!({
        "Ledger": database(), "Password": row("AWS::SecretsManager::Secret", json!({"physicalId": secret})),
        "Attachment": row("AWS::SecretsManager::SecretTargetAttachment", attached), "Jobs": row(QUEUE, json!({})),
    }));
    app.deploy("Prod", json!({"Ledger": database()}));
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted);
    assert_eq!(app.existing(), ["Attachment", "Ledger", secret]);
}
