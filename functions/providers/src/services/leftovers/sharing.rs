//! The other accounts that the policy of a bucket, a key, a secret or a table admits.

use std::collections::BTreeSet;

use ebb_model::is_account;
use ebb_model::json::{items, texts};

use crate::prelude::*;
use crate::services::tags::arn_of;

/// Returns the other accounts that the resource's policy admits, with `all` for everyone. Without a policy there are none.
pub(super) async fn other_accounts(r: &Resource, cx: &Cx<'_>) -> Result<Vec<String>> {
    let Some(policy) = policy(r, cx).await?.filter(|policy| !policy.is_empty()) else { return Ok(Vec::new()) };
    let policy = serde_json::from_str(&policy).map_err(|_| ProviderError::invalid_response("its policy is not JSON"))?;
    Ok(admitted(&policy, &cx.run.account))
}

/// Reads the policy of a table, a key, a bucket or a secret. Returns `None` if it has none, and for any other type.
async fn policy(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let (id, aws) = (unmasked_id(r)?, cx.aws);
    Ok(match r.resource_type.as_str() {
        "AWS::DynamoDB::GlobalTable" | "AWS::DynamoDB::Table" => {
            let found = aws.dynamodb().get_resource_policy().set_resource_arn(arn_of(r, cx)).send().await;
            found.ignore(&["PolicyNotFoundException"])?.and_then(|found| found.policy)
        }
        "AWS::KMS::Key" | "AWS::KMS::ReplicaKey" => {
            aws.kms().get_key_policy().key_id(id).policy_name("default").send().await?.policy
        }
        "AWS::S3::Bucket" => {
            let found = aws.s3().get_bucket_policy().bucket(id).expected_bucket_owner(&cx.run.account).send().await;
            found.ignore(&["NoSuchBucketPolicy"])?.and_then(|found| found.policy)
        }
        "AWS::SecretsManager::Secret" => aws.secrets().get_resource_policy().secret_id(id).send().await?.resource_policy,
        _ => None,
    })
}

/// The other accounts that a policy admits. `*` admits all, unless a condition limits it to some.
pub(super) fn admitted(policy: &Value, own: &str) -> Vec<String> {
    let mut accounts = BTreeSet::new();
    for statement in items(&policy["Statement"]).iter().filter(|statement| statement["Effect"] == "Allow") {
        // It admits all but those that it names.
        accounts.extend(statement.get("NotPrincipal").map(|_| "all".to_owned()));
        let principal = &statement["Principal"];
        for name in texts(if principal.is_object() { &principal["AWS"] } else { principal }) {
            match account_in(name) {
                "*" => accounts.extend(limited_to(&statement["Condition"]).unwrap_or(vec!["all"]).into_iter().map(str::to_owned)),
                account if is_account(account) => _ = accounts.insert(account.to_owned()),
                _ => {}
            }
        }
    }
    accounts.remove(own);
    accounts.into_iter().collect()
}

/// Returns the account in an ARN, or any other text as it is.
fn account_in(name: &str) -> &str {
    Arn::parse(name).map_or(name, |arn| arn.account)
}

/// Returns the fewest accounts that one key of a condition demands, or `None` if no key demands any.
/// `StringNotEquals` or `StringEqualsIfExists` name an account without demanding it.
fn limited_to(condition: &Value) -> Option<Vec<&str>> {
    let operators = ["ArnEquals", "ArnLike", "StringEquals", "StringEqualsIgnoreCase", "StringLike"];
    let demanded = operators.iter().filter_map(|operator| condition[*operator].as_object()).flat_map(Map::values);
    let accounts = demanded.map(|values| Vec::from_iter(texts(values).into_iter().map(account_in)));
    accounts.filter(|accounts| accounts.iter().all(|account| is_account(account))).min_by_key(Vec::len)
}
