//! CodeBuild. The delete of a missing project succeeds too. Running builds continue.

pub(super) mod reports;

use crate::prelude::*;

/// Deletes a build project.
pub(crate) async fn project(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.codebuild().delete_project().name(name_of(r, "project/", cx)?).send().await.deleted()
}

/// Reads when the project was created, for the comparison with its record.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = cx.aws.codebuild().batch_get_projects().names(name_of(r, "project/", cx)?).send().await?;
    Ok(Current::created(found.projects().first().and_then(|project| project.created()).and_then(instant)))
}

#[cfg(test)]
mod tests {
    use ebb_model::{Code, ErrorKind, Progress};
    use serde_json::json;

    use crate::testing::{Bench, Script};

    fn project(id: &str) -> Bench {
        Bench::new("AWS::CodeBuild::Project", id, json!({}))
    }

    const DELETE: &[&str] = &["DeleteProject", "\"name\":\"web\""];

    #[tokio::test]
    async fn one_call_deletes_a_project() {
        for id in ["web", "arn:aws:codebuild:us-east-1:123456789012:project/web"] {
            let script = Script::new().json(DELETE, 200, json!({})).json_error(DELETE, "ResourceNotFoundException", "no");
            let mut bench = project(id);
            assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
            assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
            script.assert_done();
        }
    }

    /// The delete of an unknown project succeeds too. In the wrong region, Ebb would drop the record of a project that still
    /// exists.
    #[tokio::test]
    async fn an_unusable_address_makes_no_call() {
        let script = Script::new();
        let other_region = project("arn:aws:codebuild:eu-west-1:123456789012:project/web").delete(&script).await;
        assert_eq!(other_region.map_err(|e| e.reason.to_string()), Err(Code::WrongRegion.to_string()));
        for (id, code) in [
            ("", Code::MalformedPhysicalId),
            ("arn:aws:codebuild:us-east-1:123456789012:fleet/web", Code::MalformedPhysicalId),
            ("arn:aws:codebuild:us-east-1:123456789012:project/", Code::MalformedPhysicalId),
            ("***", Code::MaskedAddress),
        ] {
            let answer = project(id).delete(&script).await;
            assert!(matches!(&answer, Ok(Progress::Skipped { reason: c, .. }) if *c == code), "{id}: {answer:?}");
        }
        assert_eq!(script.seen(), Vec::<String>::new());
    }

    #[tokio::test]
    async fn bad_input_denials_and_a_closed_fence_are_final() {
        for (code, kind) in [("InvalidInputException", ErrorKind::Fatal), ("AccessDeniedException", ErrorKind::Denied)] {
            let script = Script::new().json_error(DELETE, code, "no");
            assert_eq!(project("web").delete(&script).await.map_err(|e| e.kind), Err(kind));
        }
    }
}
