//! The other accounts that the policy of a bucket, a key, a secret, a repository or a table admits.

use ebb_model::json::items;
use ebb_model::provider::sharing::admitted;

use crate::prelude::*;
use crate::services::tags::arn_of;

/// Returns the other accounts that the resource's policy admits, with `all` for everyone. Without a policy there are none.
pub(crate) async fn other_accounts(r: &Resource, cx: &Cx<'_>) -> Result<Vec<String>> {
    let Some(policy) = policy(r, cx).await?.filter(|policy| !policy.is_empty()) else { return Ok(Vec::new()) };
    let policy: Value = serde_json::from_str(&policy).map_err(|_| ProviderError::invalid_response("its policy is not JSON"))?;
    Ok(admitted(items(&policy["Statement"]), &cx.run.account))
}

/// Reads the policy of a table, a repository, a key, a bucket or a secret. Returns `None` if it has none, and for any other type.
async fn policy(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let (id, aws) = (unmasked_id(r)?, cx.aws);
    Ok(match r.resource_type.as_str() {
        "AWS::DynamoDB::GlobalTable" | "AWS::DynamoDB::Table" => {
            let found = aws.dynamodb().get_resource_policy().set_resource_arn(arn_of(r, cx)).send().await;
            found.ignore(&["PolicyNotFoundException"])?.and_then(|found| found.policy)
        }
        #[cfg(feature = "all-services")]
        "AWS::ECR::Repository" => {
            let name = Arn::parse(id).map_or(id, |arn| arn.resource.trim_start_matches("repository/"));
            let found = aws.ecr().get_repository_policy().repository_name(name).send().await;
            found.ignore(&["RepositoryPolicyNotFoundException"])?.and_then(|found| found.policy_text)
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
