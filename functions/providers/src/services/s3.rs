//! S3: buckets, directory buckets and bucket policies. `emptying.rs` deletes buckets with data.

#[cfg(test)]
mod directory_tests;
pub(super) mod emptying;
#[cfg(feature = "all-services")]
mod identities;
mod object_lock;

use ebb_model::Instant;

use crate::prelude::*;

/// Returns the bucket's name in an ARN, or any other id as it is.
fn name(id: &str) -> &str {
    Arn::parse(id).map_or(id, |arn| arn.resource)
}

/// Returns the bucket of a policy: the one in its id, or its property `Bucket` if the id is empty.
fn bucket_of(r: &Resource) -> Result<&str> {
    match name(&r.physical_id) {
        "" => required(r, "Bucket"),
        bucket => Ok(bucket),
    }
}

/// Says whether the bucket has a version of an object that was written before `time`. S3 lists objects by name and not by age, so
/// Ebb reads the first 10,000 versions. In a larger bucket, its own date stands in for the others.
pub(crate) async fn has_object_before(r: &Resource, time: Instant, cx: &Cx<'_>) -> Result<bool> {
    const MOST_PAGES: usize = 10;
    let mut list = cx.aws.s3().list_object_versions().bucket(name(unmasked_id(r)?)).expected_bucket_owner(&cx.run.account);
    for _ in 0..MOST_PAGES {
        let page = list.clone().send().await?;
        if page.versions().iter().filter_map(|version| version.last_modified().and_then(instant)).any(|at| at < time) {
            return Ok(true);
        }
        if page.is_truncated != Some(true) {
            return Ok(false);
        }
        list = list.set_key_marker(page.next_key_marker).set_version_id_marker(page.next_version_id_marker);
    }
    match super::remnants::bucket_age(r, cx).await?.created_at {
        Some(created_at) => Ok(created_at < time),
        None => Err(ProviderError::refuse(Code::NotChecked, "S3 does not say when it was created: allow s3:ListAllMyBuckets")),
    }
}

/// Reads the bucket's policy, for the comparison with its record.
pub(crate) async fn current_policy(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = cx.aws.s3().get_bucket_policy().bucket(bucket_of(r)?).expected_bucket_owner(&cx.run.account).send().await?;
    let Some(policy) = found.policy else { return Ok(Current::default()) };
    #[cfg(feature = "all-services")]
    let policy = identities::as_canonical_users(policy, r, cx).await?;
    Ok(Current::setting([json!({ "PolicyDocument": policy })]))
}

/// Deletes a bucket's policy.
/// Ebb does that after the custom resource that empties the bucket, because that resource often gets its access from this policy.
pub(crate) async fn bucket_policy(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.s3().delete_bucket_policy().bucket(bucket_of(r)?).expected_bucket_owner(&cx.run.account).send().await.deleted()
}

#[cfg(test)]
mod tests;
