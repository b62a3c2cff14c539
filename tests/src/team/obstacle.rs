//! An AWS that deletes everything at once, except what an obstacle protects.

use std::sync::Arc;

use async_trait::async_trait;
use ebb_model::provider::standing::Standing;
use ebb_model::{
    Bucket, Code, Context, Current, DeleteError, ErrorKind, Instant, Preflight, Progress, Provider, Reason, Resource, Run,
    RunError,
};
use ebb_worker::ProviderFactory;

const BUCKET: &str = "AWS::S3::Bucket";
const TABLE: &str = "AWS::DynamoDB::Table";
const NOT_EMPTY: &str = "the bucket is not empty, and does not have the tag aws-cdk:auto-delete-objects = true";

/// What stands in the way of a teardown. Each names its stack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    None,
    FullBucket(&'static str),
    ProtectedTable(&'static str),
    /// Only the delete finds out that IAM denies it, so the teardown ends in part.
    DeniedTable(&'static str),
}

impl Obstacle {
    fn is_full(self, resource: &Resource, context: &Context<'_>) -> bool {
        let is_it = matches!(self, Obstacle::FullBucket(stack) if stack == resource.stack && resource.resource_type == BUCKET);
        is_it && !context.run.options.delete_data
    }
}

#[async_trait]
impl ProviderFactory for Obstacle {
    async fn provider(&self, _: &Run, _: &str, _: Arc<dyn Bucket>) -> Result<Arc<dyn Provider>, RunError> {
        Ok(Arc::new(*self))
    }
}

#[async_trait]
impl Provider for Obstacle {
    async fn delete(&self, resource: &Resource, context: &Context<'_>) -> Result<Progress, DeleteError> {
        if self.is_full(resource, context) {
            return Err(DeleteError::fatal(Code::DataGuard, NOT_EMPTY));
        }
        if matches!(self, Obstacle::DeniedTable(stack) if *stack == resource.stack && resource.resource_type == TABLE) {
            let error =
                DeleteError::fatal(Reason::aws("AccessDeniedException"), "not authorized to perform: dynamodb:DeleteTable");
            return Err(DeleteError { kind: ErrorKind::Denied, ..error });
        }
        Ok(Progress::DELETED)
    }

    async fn preflight(&self, resource: &Resource, context: &Context<'_>) -> Result<Preflight, DeleteError> {
        if self.is_full(resource, context) {
            return Ok(Preflight::Refuses { reason: Code::DataGuard, message: NOT_EMPTY.to_owned() });
        }
        Ok(Preflight::Clear)
    }

    async fn protection(&self, resource: &Resource, _: &Context<'_>) -> Result<Option<String>, DeleteError> {
        let is_on =
            matches!(self, Obstacle::ProtectedTable(stack) if *stack == resource.stack && resource.resource_type == TABLE);
        Ok(is_on.then(|| "true".to_owned()))
    }

    async fn set_protection(&self, _: &Resource, _: &Context<'_>, _: Option<&str>) -> Result<Option<Progress>, DeleteError> {
        Ok(None)
    }

    async fn standing(&self, _: &Resource, _: &Context<'_>) -> Result<Standing, DeleteError> {
        Ok(Standing::default())
    }

    async fn has_copies(&self, _: &Resource, _: &Context<'_>) -> Result<bool, DeleteError> {
        Ok(false)
    }

    async fn current(&self, _: &Resource, _: &Context<'_>) -> Result<Current, DeleteError> {
        Ok(Current::created(Some(Instant::EPOCH)))
    }
}
