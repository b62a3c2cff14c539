//! Origin access identities in a bucket policy. CDK names one by its canonical user id, and S3 returns its ARN instead. Only
//! CloudFront knows whether the two are the same identity.

use std::collections::BTreeSet;

use crate::prelude::*;

/// The ARN continues with `CloudFront Origin Access Identity` and the id, joined by spaces or underscores.
const IDENTITY: &str = ":iam::cloudfront:user/";

/// The policy with each identity of this account under its canonical user id, unless the record has its ARN.
pub(super) async fn as_canonical_users(policy: String, r: &Resource, cx: &Cx<'_>) -> Result<String> {
    let recorded = r.properties.get("PolicyDocument").map(Value::to_string).unwrap_or_default();
    if !recorded.contains("CanonicalUser") {
        return Ok(policy);
    }
    let arns: BTreeSet<&str> = policy.split('"').filter(|text| text.contains(IDENTITY) && !recorded.contains(text)).collect();
    let mut rewritten = policy.clone();
    for arn in arns {
        let id = arn.rsplit([' ', '_']).next().unwrap_or(arn);
        let answer = cx.aws.cloudfront().get_cloud_front_origin_access_identity().id(id).send().await;
        let answer = answer.ignore(&["NoSuchCloudFrontOriginAccessIdentity"]).map_err(ProviderError::about_another_resource)?;
        if let Some(identity) = answer.and_then(|answer| answer.cloud_front_origin_access_identity) {
            rewritten = rewritten.replace(&format!("\"{arn}\""), &format!("\"{}\"", identity.s3_canonical_user_id));
        }
    }
    Ok(rewritten)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Bench, Script};

    const GET: &[&str] = &["GET https://cloudfront.", "/origin-access-identity/cloudfront/E1 "];

    fn policy(principal: Value) -> Value {
        json!({ "Version": "2012-10-17", "Statement": [{ "Effect": "Allow", "Principal": principal, "Action": "s3:GetObject" }] })
    }

    fn bench() -> Bench {
        let recorded = policy(json!({ "CanonicalUser": "a1".repeat(32) }));
        let mut bench = Bench::new("AWS::S3::BucketPolicy", "site", json!({ "Bucket": "site", "PolicyDocument": recorded }));
        bench.parent_stays = true;
        bench
    }

    fn live() -> Script {
        let arn = "arn:aws:iam::cloudfront:user/CloudFront Origin Access Identity E1";
        Script::new().json(&["GET", "?policy"], 200, policy(json!({ "AWS": arn })))
    }

    fn identity(user: &str) -> String {
        let fields = format!("<Id>E1</Id><S3CanonicalUserId>{}</S3CanonicalUserId>", user.repeat(32));
        format!("<CloudFrontOriginAccessIdentity>{fields}</CloudFrontOriginAccessIdentity>")
    }

    #[tokio::test]
    async fn the_arn_of_the_recorded_identity_is_no_change() {
        let script = live().on(GET, 200, identity("a1")).on(&["DELETE", "?policy"], 204, "");
        assert_eq!(bench().next(script).await, Ok(Progress::DELETED));
    }

    #[tokio::test]
    async fn another_identity_is_a_change() {
        let in_another_account = live().query_error(GET, "NoSuchCloudFrontOriginAccessIdentity", "no");
        for script in [live().on(GET, 200, identity("b2")), in_another_account] {
            let answer = bench().next(script).await;
            assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::Changed, .. })), "{answer:?}");
        }
    }

    #[tokio::test]
    async fn the_policy_stays_if_cloudfront_does_not_tell() {
        let error = bench().next(live().query_error(GET, "AccessDenied", "no")).await.unwrap_err();
        assert_eq!(error.reason, Code::Denied);
    }
}
