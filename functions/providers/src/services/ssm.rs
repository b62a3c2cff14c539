//! Systems Manager: parameters.

use aws_sdk_ssm::types::ResourceTypeForTagging;

use crate::prelude::*;

/// Deletes a parameter.
pub(crate) async fn parameter(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    same_region(&r.physical_id, cx)?;
    cx.aws.ssm().delete_parameter().name(name(r)?).send().await.deleted()
}

/// Says whether the parameter exists. It asks for its tags, so that Ebb needs no right to read values.
pub(super) async fn exists(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    let tags = cx.aws.ssm().list_tags_for_resource().resource_type(ResourceTypeForTagging::Parameter).resource_id(name(r)?);
    Ok(tags.send().await.ignore(&["InvalidResourceId"])?.is_some())
}

/// The name in a recorded id that is a name or an ARN. An ARN has one slash after `parameter`, whether or not the name starts
/// with a slash. A name with more slashes must start with one; for the others, the recorded name tells.
fn name(r: &Resource) -> Result<&str> {
    let Some(arn) = Arn::parse(&r.physical_id) else { return Ok(&r.physical_id) };
    let with_slash = arn.resource.strip_prefix("parameter").filter(|name| name.len() > 1 && name.starts_with('/'));
    let with_slash = with_slash.ok_or_else(|| ProviderError::malformed_id("a parameter's name or ARN"))?;
    let bare = &with_slash[1..];
    let starts_with_slash = bare.contains('/') || r.properties.get("Name").and_then(|name| name.as_str()) == Some(with_slash);
    Ok(if starts_with_slash { with_slash } else { bare })
}

#[cfg(test)]
mod tests {
    use ebb_model::{Code, Progress};
    use serde_json::json;

    use crate::testing::{Bench, Script};

    async fn deletes(physical_id: &str, name: &str) {
        let script = Script::new().json(&["AmazonSSM.DeleteParameter", &json!({ "Name": name }).to_string()], 200, json!({}));
        let mut bench = Bench::new("AWS::SSM::Parameter", physical_id, json!({ "Name": name }));
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED), "{physical_id}");
        script.assert_done();
    }

    #[tokio::test]
    async fn a_parameter_is_deleted_by_its_whole_name() {
        deletes("/app/stage/url", "/app/stage/url").await;
        deletes("plain", "plain").await;
        deletes("arn:aws:ssm:us-east-1:123456789012:parameter/app/stage/url", "/app/stage/url").await;
        deletes("arn:aws:ssm:us-east-1:123456789012:parameter/plain", "plain").await;
        deletes("arn:aws:ssm:us-east-1:123456789012:parameter/root", "/root").await;
    }

    #[tokio::test]
    async fn a_missing_parameter_counts_as_deleted() {
        let script = Script::new().json_error(&["DeleteParameter"], "ParameterNotFound", "no");
        let mut bench = Bench::new("AWS::SSM::Parameter", "/app", json!({}));
        assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
    }

    #[tokio::test]
    async fn an_arn_of_another_region_is_refused_before_any_call() {
        let script = Script::new();
        let mut bench = Bench::new("AWS::SSM::Parameter", "arn:aws:ssm:eu-west-1:123456789012:parameter/app", json!({}));
        assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err(Code::WrongRegion.to_string()));
        let mut bench = Bench::new("AWS::SSM::Parameter", "arn:aws:ssm:us-east-1:123456789012:document/app", json!({}));
        assert!(matches!(bench.delete(&script).await, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })));
    }

    #[tokio::test]
    async fn a_closed_fence_stops_the_call() {
        let script = Script::new();
        let mut bench = Bench::new("AWS::SSM::Parameter", "/app", json!({}));
        bench.fence(false);
        assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err(Code::FenceClosed.to_string()));
        assert_eq!(script.seen(), Vec::<String>::new());
    }
}
