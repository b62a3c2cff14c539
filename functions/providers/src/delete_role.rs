//! The role that Cloud Control assumes for a call. Without a role, it uses the permissions of the caller.

use aws_smithy_runtime_api::client::orchestrator::HttpResponse;
use aws_smithy_runtime_api::client::result::SdkError;
use aws_smithy_types::error::metadata::ProvideErrorMetadata;
use ebb_catalog::rights::delete_role;

use crate::Cx;

impl Cx<'_> {
    /// Sends a call of Cloud Control with the delete role of the type. The role in a target account may have the handlers'
    /// permissions itself and have no delete roles: if it may not pass one, Ebb repeats the call without.
    #[expect(clippy::result_large_err, reason = "callers treat it like any other call of the SDK")]
    pub(crate) async fn with_delete_role<T, E, F>(
        &self,
        resource_type: &str,
        send: impl Fn(Option<String>) -> F,
    ) -> Result<T, SdkError<E, HttpResponse>>
    where
        E: ProvideErrorMetadata,
        F: Future<Output = Result<T, SdkError<E, HttpResponse>>>,
    {
        let role = self.delete_roles.zip(delete_role(resource_type)).map(|(roles, number)| format!("{roles}{number}"));
        let can_do_without = role.is_some() && self.run.target.is_some();
        match send(role).await {
            Err(error) if can_do_without && error.as_service_error().is_some_and(denies_passing) => {}
            answer => return answer,
        }
        send(None).await
    }
}

/// Says whether AWS has denied `iam:PassRole`.
fn denies_passing(error: &impl ProvideErrorMetadata) -> bool {
    error.code().is_some_and(|code| code.starts_with("AccessDenied"))
        && error.message().is_some_and(|message| message.contains("iam:PassRole"))
}

#[cfg(test)]
mod tests {
    use ebb_model::{Code, Progress};
    use serde_json::json;

    use crate::testing::{Bench, Script, in_progress};

    const PASS: &str = "User: arn:aws:sts::123456789012:assumed-role/ebb-target/run is not authorized to perform: iam:PassRole";

    fn in_target(resource_type: &str) -> Bench {
        let mut bench = Bench::new(resource_type, "thing-1", json!({}));
        bench.run.target = serde_json::from_value(json!({ "roleArn": "arn:aws:iam::123456789012:role/ebb-target" })).unwrap();
        bench
    }

    fn denied(script: Script, operation: &str, message: &str) -> Script {
        script.json_error(&[operation, "RoleArn"], "AccessDeniedException", message)
    }

    #[tokio::test]
    async fn a_target_role_that_may_pass_no_role_reads_changes_and_deletes_with_its_own_permissions() {
        let protected = json!({ "ResourceDescription": { "Properties": r#"{"DeletionProtection":true}"# } });
        let done = json!({ "ProgressEvent": { "RequestToken": "t", "OperationStatus": "SUCCESS" } });
        let twice = |script, operation, answer| denied(script, operation, PASS).json(&[operation], 200, answer);
        let read = || twice(Script::new(), "GetResource ", protected.clone());
        let mut bench = in_target("AWS::RDS::GlobalCluster");
        bench.run.options.remove_protection = true;
        in_progress(bench.next(read()).await);
        let script = twice(twice(read(), "UpdateResource ", done.clone()), "DeleteResource ", done);
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        let with_role: Vec<bool> = script.seen().iter().map(|request| request.contains("RoleArn")).collect();
        assert_eq!(with_role, [true, false, true, false, true, false]);
    }

    #[tokio::test]
    async fn no_other_denial_is_repeated() {
        let own_account = Bench::new("AWS::Pipes::Pipe", "thing-1", json!({}));
        let another_right = "not authorized to perform: cloudformation:DeleteResource";
        for (mut bench, message) in [(own_account, PASS), (in_target("AWS::Pipes::Pipe"), another_right)] {
            let error = bench.next(denied(Script::new(), "DeleteResource ", message)).await.unwrap_err();
            assert_eq!(error.reason, Code::Denied);
        }
    }
}
