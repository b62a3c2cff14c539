//! The fence inside the AWS clients: they refuse every mutating call while the fence of the current delete is closed. A
//! provider cannot forget the check, and a mutating call outside a delete is refused too.

use std::sync::Arc;

use aws_smithy_runtime_api::box_error::BoxError;
use aws_smithy_runtime_api::client::interceptors::Intercept;
use aws_smithy_runtime_api::client::interceptors::context::BeforeSerializationInterceptorContextRef;
use aws_smithy_runtime_api::client::orchestrator::Metadata;
use aws_smithy_runtime_api::client::runtime_components::RuntimeComponents;
use aws_smithy_types::config_bag::ConfigBag;
use ebb_model::Fence;

tokio::task_local! {
    static FENCE: Arc<dyn Fence>;
}

/// Runs `future` with `fence` in force for the calls that it makes.
pub async fn with_fence<T>(fence: Arc<dyn Fence>, future: impl Future<Output = T>) -> T {
    FENCE.scope(fence, future).await
}

/// The call was not sent: Ebb does not own the lock, the lock is closed or about to expire, or Ebb read it too long ago.
#[derive(Debug, thiserror::Error)]
#[error("the fence is closed: no call that changes something may start")]
pub(crate) struct FenceClosed;

/// Part of every client's configuration.
#[derive(Debug)]
pub(crate) struct FenceGuard;

impl Intercept for FenceGuard {
    fn name(&self) -> &'static str {
        "FenceGuard"
    }

    // The first hook that knows the operation: earlier hooks run without the operation's configuration.
    fn read_before_serialization(
        &self,
        _context: &BeforeSerializationInterceptorContextRef<'_>,
        _components: &RuntimeComponents,
        cfg: &mut ConfigBag,
    ) -> Result<(), BoxError> {
        let operation = cfg.load::<Metadata>().map(|m| m.name().to_owned()).unwrap_or_default();
        if is_read(&operation) || FENCE.try_with(|fence| fence.is_open()).unwrap_or(false) {
            Ok(())
        } else {
            Err(FenceClosed.into())
        }
    }
}

/// Says whether an operation only reads, and so needs no fence. It counts as a change unless its name says that it reads.
fn is_read(operation: &str) -> bool {
    ["BatchGet", "Describe", "List", "Get", "Head", "Search"].iter().any(|verb| operation.starts_with(verb))
}

#[cfg(test)]
mod tests {
    use ebb_model::{Code, Preflight, Progress};
    use serde_json::json;

    use super::is_read;
    use crate::testing::{Bench, Script};

    #[test]
    fn an_operation_without_a_reading_name_counts_as_a_change() {
        assert!(is_read("DescribeVpcs") && is_read("ListObjectVersions") && is_read("GetRole") && is_read("HeadBucket"));
        assert!(is_read("SearchImageSets"));
        assert!(!is_read("DeleteRole") && !is_read("Invoke") && !is_read("SetTopicAttributes") && !is_read(""));
    }

    // A dry run reads without a lock.
    #[tokio::test]
    async fn a_closed_fence_stops_changes_and_lets_reads_pass() {
        let script = Script::new().json(&["DescribeTable"], 200, json!({ "Table": { "TableStatus": "ACTIVE" } }));
        let mut bench = Bench::new("AWS::DynamoDB::Table", "orders", json!({}));
        bench.fence(false);
        assert_eq!(bench.preflight(&script).await, Preflight::Clear);
        script.assert_done();
        assert_eq!(
            bench.delete(&script).await.map_err(|e| e.reason.to_string()),
            Err::<Progress, _>(Code::FenceClosed.to_string())
        );
        assert_eq!(script.seen().len(), 1);
    }
}
