//! Deletes each resource type. Only the worker links this crate.
//!
//! | folder or file | what it has |
//! | --- | --- |
//! | `services` | the delete functions, in a file or folder for each AWS service, and Cloud Control for the other types |
//! | `delete_method`, `delete_role` | what deletes a resource, and which role Cloud Control assumes |
//! | `clients`, `fence_guard` | the AWS clients, which refuse a changing call while the fence is closed |
//! | `ids`, `arn` | how Ebb reads a recorded ID, and checks its account and region |
//! | `call`, `call_result`, `classify` | the results of calls, and what an error means for a delete |
//! | `callback_context` | what one call of a delete passes to the next |
//! | `blockers`, `unrecorded` | what blocks a delete, and whether it will still be there by then |
//! | `contents` | whether a container has more in it than the stack records |
//! | `final_snapshot` | how Ebb names a final snapshot, waits for it and reports it |
//! | `prelude` | the imports that most services need |
//! | `testing` | a scripted AWS for the tests |
//! | `every_type`, `aws_errors`, `fuzz` | tests of all types with their error codes, with real errors and with unusual IDs |
//! | `every_holder`, `same_answer` | tests that the check finds what the delete would meet |
//! | `changed` | tests of resources that someone has changed or created again |
//!
//! A delete function reads the state of the resource, makes the next change and returns. It never waits for slow operations, it
//! may run twice, and it may be killed between any two calls to AWS.
#![cfg_attr(not(feature = "all-services"), allow(dead_code))]

mod arn;
#[cfg(test)]
mod aws_errors;
mod blockers;
mod call;
mod call_result;
mod callback_context;
#[cfg(test)]
mod changed;
mod classify;
mod clients;
mod contents;
mod delete_method;
mod delete_role;
#[cfg(test)]
#[cfg(feature = "all-services")]
mod every_holder;
#[cfg(test)]
mod every_type;
mod fence_guard;
mod final_snapshot;
#[cfg(test)]
mod fuzz;
mod ids;
mod prelude;
#[cfg(test)]
#[cfg(feature = "all-services")]
mod same_answer;
mod services;
#[cfg(test)]
mod testing;
mod unrecorded;

use std::sync::Arc;

use async_trait::async_trait;
pub use blockers::with_shared_reads;
pub use call::DeleteResult;
pub(crate) use call::ProviderError;
use classify::classify;
pub use clients::Clients;
pub(crate) use delete_method::delete_method;
use ebb_catalog::{Method, Type};
use ebb_model::cdkd::state::Proof;
use ebb_model::provider::blockers::Checked;
use ebb_model::provider::encrypted::EncryptedData;
use ebb_model::provider::standing::{Standing, Tags};
use ebb_model::{Bucket, Code, Context, Current, DeleteError, Instant, Preflight, Progress, Provider, Resource};
pub use fence_guard::with_fence;

use crate::blockers::Asker;
use crate::delete_method::{can_fall_back, is_unaddressed};
use crate::services::cloud_control;

/// What a delete function gets: the run's context, the clients of the resource's region and the state bucket.
#[derive(derive_more::Deref)]
pub(crate) struct Cx<'a> {
    #[deref]
    pub ctx: &'a Context<'a>,
    /// Clients of the stack's account and region. Every mutating call needs an open fence.
    pub aws: &'a Clients,
    /// The state bucket, to which the handlers of custom resources write their responses.
    pub bucket: &'a dyn Bucket,
    pub known: &'static Type,
    /// The beginning of the ARNs of the delete roles.
    pub delete_roles: Option<&'a str>,
    pub(crate) asker: Asker,
}

pub struct Providers {
    pub clients: Arc<Clients>,
    /// The handlers of custom resources write their responses to it.
    pub bucket: Arc<dyn Bucket>,
    /// Whether the worker has a delete policy beyond the installation's. Only then does Ebb try to delete types of third parties.
    pub extra_delete_policy: bool,
    /// The beginning of the ARNs of the account's delete roles; a number follows.
    pub delete_roles: Option<String>,
}

#[async_trait]
impl Provider for Providers {
    async fn delete(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Progress, DeleteError> {
        self.check_location(resource, ctx)?;
        let cx = self.cx(resource, ctx);
        let progress = match self.method(resource, &cx)? {
            Method::Provider => by_provider(resource, &cx).await,
            Method::CloudControl => concluded(cloud_control::forced::delete(resource, &cx).await, &cloud_control::ERRORS),
            Method::CustomResource => concluded(by_handler(resource, &cx).await, cx.known),
            Method::RecordOnly | Method::NestedStack => Ok(Progress::DELETED),
        };
        Ok(blockers::with_note(progress?, ctx.callback_context))
    }

    async fn current(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Current, DeleteError> {
        self.check_location(resource, ctx)?;
        let cx = self.cx(resource, ctx);
        let Ok(method) = self.method(resource, &cx) else { return Ok(Current::default()) };
        let needs_proof = resource.remnant.as_ref().is_some_and(|remnant| remnant.proof != Proof::NotNeeded);
        match services::current(resource, &cx) {
            Some(current) => read_or(Current::default(), current.await, cx.known),
            None if method == Method::CloudControl => {
                read_or(Current::default(), cloud_control::current::current(resource, &cx).await, &cloud_control::ERRORS)
            }
            None if resource.resource_type == "AWS::S3::Bucket" && needs_proof => {
                read_or(Current::default(), services::remnants::bucket_age(resource, &cx).await, cx.known)
            }
            None if resource.resource_type == "AWS::Lambda::Function" && needs_proof => {
                read_or(Current::default(), services::lambda::function::token(resource, &cx).await, cx.known)
            }
            None if resource.resource_type == "AWS::KMS::Alias" && services::leftovers::is_leftover(resource) => {
                read_or(Current::default(), services::leftovers::current_alias(resource, &cx).await, cx.known)
            }
            None => Ok(Current::default()),
        }
    }

    async fn standing(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Standing, DeleteError> {
        self.check_location(resource, ctx)?;
        let cx = self.cx(resource, ctx);
        is_in_this_build(resource, &cx)?;
        services::leftovers::standing(resource, &cx).await.map_err(|error| classified(error, cx.known))
    }

    async fn shared_with(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Vec<String>, DeleteError> {
        self.check_location(resource, ctx)?;
        let cx = self.cx(resource, ctx);
        services::leftovers::sharing::other_accounts(resource, &cx).await.map_err(|error| classified(error, cx.known))
    }

    async fn in_cloudformation(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Standing, DeleteError> {
        self.check_location(resource, ctx)?;
        let cx = self.cx(resource, ctx);
        let found = services::leftovers::cloudformation::owner(resource, &cx).await;
        found.map_err(|error| classified(error.about_another_resource(), cx.known))
    }

    async fn cloudformation_tree(&self, stack_id: &str, at: &Resource, ctx: &Context<'_>) -> Result<Standing, DeleteError> {
        self.check_location(at, ctx)?;
        let cx = self.cx(at, ctx);
        let found = services::leftovers::cloudformation::tree(stack_id, &cx).await;
        found.map_err(|error| classified(error.about_another_resource(), cx.known))
    }

    async fn tags(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Tags, DeleteError> {
        self.check_location(resource, ctx)?;
        let cx = self.cx(resource, ctx);
        services::tags::read(resource, &cx).await.map_err(|error| classified(error, cx.known))
    }

    async fn has_object_before(&self, bucket: &Resource, ctx: &Context<'_>, time: Instant) -> Result<bool, DeleteError> {
        self.check_location(bucket, ctx)?;
        let cx = self.cx(bucket, ctx);
        services::s3::has_object_before(bucket, time, &cx).await.map_err(|error| classified(error, cx.known))
    }

    async fn exists(&self, resource: &Resource, ctx: &Context<'_>) -> Result<bool, DeleteError> {
        self.check_location(resource, ctx)?;
        services::existence::exists(resource, &self.cx(resource, ctx)).await
    }

    async fn has_copies(&self, resource: &Resource, ctx: &Context<'_>) -> Result<bool, DeleteError> {
        self.check_location(resource, ctx)?;
        let cx = Cx { asker: Asker::Check, ..self.cx(resource, ctx) };
        services::copies_of::exist(resource, services::copies_of::Counted::All, &cx)
            .await
            .map_err(|error| classified(error, cx.known))
    }

    async fn has_lasting_copies(&self, resource: &Resource, ctx: &Context<'_>) -> Result<bool, DeleteError> {
        self.check_location(resource, ctx)?;
        let cx = Cx { asker: Asker::Check, ..self.cx(resource, ctx) };
        services::copies_of::exist(resource, services::copies_of::Counted::Lasting, &cx)
            .await
            .map_err(|error| classified(error, cx.known))
    }

    async fn encrypted_by(&self, key: &Resource, ctx: &Context<'_>) -> Result<EncryptedData, DeleteError> {
        self.check_location(key, ctx)?;
        let cx = Cx { asker: Asker::Check, ..self.cx(key, ctx) };
        services::encrypted_by::read(key, &cx).await.map_err(|error| classified(error, cx.known))
    }

    async fn preflight(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Preflight, DeleteError> {
        Ok(self.check(resource, ctx).await?.preflight)
    }

    async fn check(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Checked, DeleteError> {
        let cx = Cx { asker: Asker::Check, ..self.cx(resource, ctx) };
        if let Err(error) = self.method(resource, &cx) {
            let refusal = error.reason.code().map(|reason| Preflight::Refuses { reason, message: error.message.clone() });
            return refusal.map(Checked::from).ok_or(error);
        }
        self.check_location(resource, ctx)?;
        read_or(Preflight::Clear.into(), blockers::check(resource, &cx).await, cx.known)
    }

    async fn protection(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Option<String>, DeleteError> {
        let cx = self.cx(resource, ctx);
        self.check_location(resource, ctx)?;
        is_in_this_build(resource, &cx)?;
        match services::protection(resource, &cx) {
            Some(protection) => read_or(None, protection.await, cx.known),
            None => read_or(None, cloud_control::protection::read(resource, &cx).await, &cloud_control::ERRORS),
        }
    }

    async fn set_protection(
        &self,
        resource: &Resource,
        ctx: &Context<'_>,
        to: Option<&str>,
    ) -> Result<Option<Progress>, DeleteError> {
        let cx = self.cx(resource, ctx);
        match services::set_protection(resource, &cx, to) {
            Some(set) => set.await.map_err(|error| classified(error, cx.known)),
            None => {
                let answer = cloud_control::protection::set(resource, &cx, to.is_some()).await;
                answer.map_err(|error| classified(error, &cloud_control::ERRORS))
            }
        }
    }

    #[cfg(feature = "all-services")]
    async fn stop_cluster(&self, resource: &Resource, ctx: &Context<'_>, name: &str) -> Result<Option<Progress>, DeleteError> {
        let cx = self.cx(resource, ctx);
        services::rds::stopped::stop_again(name, &cx).await.map_err(|error| classified(error, cx.known))
    }
}

impl Providers {
    /// Refuses a resource that is recorded in another region than that of the clients, or whose ARN or URL is in another account
    /// or region. Another region answers "not found" for a resource that exists, and some deletes succeed for an unknown name.
    fn check_location(&self, resource: &Resource, ctx: &Context<'_>) -> Result<(), DeleteError> {
        if resource.region != self.clients.region() {
            let message =
                format!("the resource is recorded in {}, but Ebb would call {}", resource.region, self.clients.region());
            return Err(DeleteError::fatal(Code::WrongRegion, message));
        }
        arn::same_account(resource, &ctx.run.account)?;
        arn::same_location(resource, &ctx.run.account)
    }

    /// Returns the context for a delete of `resource`, with the catalog's entry for its type.
    fn cx<'a>(&'a self, resource: &Resource, ctx: &'a Context<'a>) -> Cx<'a> {
        let known = ebb_catalog::find(&resource.resource_type);
        Cx {
            ctx,
            aws: &self.clients,
            bucket: &*self.bucket,
            known,
            delete_roles: self.delete_roles.as_deref(),
            asker: Asker::Delete,
        }
    }

    /// Returns what deletes the resource, or fails if nothing in this build can.
    fn method(&self, resource: &Resource, cx: &Cx<'_>) -> Result<Method, DeleteError> {
        is_in_this_build(resource, cx)?;
        delete_method(resource, &cx.run.options, self.extra_delete_policy)
    }
}

/// Deletes with the type's own function. Cloud Control takes over if that cannot read the record, and finishes what it has begun.
async fn by_provider(resource: &Resource, cx: &Cx<'_>) -> Result<Progress, DeleteError> {
    let Some(delete) = services::delete(resource, cx) else {
        return Err(DeleteError::fatal(Code::NoProvider, "Ebb has no delete function for this type"));
    };
    if !can_fall_back(resource) {
        return concluded(delete.await, cx.known);
    }
    let answer = if cloud_control::has_begun(cx) {
        cloud_control::delete(resource, cx).await
    } else {
        match delete.await {
            Err(error) if is_unaddressed(&error) => cloud_control::take_over(resource, cx).await,
            answer => return concluded(answer, cx.known),
        }
    };
    concluded(answer, &cloud_control::ERRORS)
}

/// Deletes a custom resource. If its type has blockers, Ebb removes them before it calls the handler.
async fn by_handler(resource: &Resource, cx: &Cx<'_>) -> DeleteResult {
    if cx.callback_context.provider.is_none()
        && let Some(progress) = blockers::clear(resource, cx).await?
    {
        return Ok(progress);
    }
    services::custom_resource::delete(resource, cx).await
}

/// The result of a delete, with an error of AWS classified by the rules of `known`.
fn concluded(answer: DeleteResult, known: &Type) -> Result<Progress, DeleteError> {
    answer.or_else(|error| match error {
        ProviderError::Skip { reason, message } => Ok(Progress::skipped(reason, message)),
        error => Err(classified(error, known)),
    })
}

/// Fails with `NoProvider` if the type needs a provider that this build lacks. The demo's worker has only some providers. Cloud
/// Control does not replace the others, because it does not check what they check.
fn is_in_this_build(resource: &Resource, cx: &Cx<'_>) -> Result<(), DeleteError> {
    if cx.known.method != Method::Provider || services::delete(resource, cx).is_some() {
        return Ok(());
    }
    let message = "this build of Ebb cannot delete the type: it was built for the demo, without the feature all-services";
    Err(DeleteError::fatal(Code::NoProvider, message))
}

/// Turns any error of a provider into that of a delete: a failed call by the rules of `known`, and a skip as a final error.
fn classified(error: ProviderError, known: &Type) -> DeleteError {
    match error {
        ProviderError::Call(call) => classify(&call, known),
        ProviderError::Ours(error) => error,
        ProviderError::Skip { reason, message } => DeleteError::fatal(reason, message),
    }
}

/// The result of a read. It is `unaddressed` for a resource for which the delete will make no call.
fn read_or<T>(unaddressed: T, answer: Result<T, ProviderError>, known: &Type) -> Result<T, DeleteError> {
    match answer {
        Err(ProviderError::Skip { .. }) => Ok(unaddressed),
        answer => answer.map_err(|error| classified(error, known)),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::testing::{Bench, Script};

    /// `make demo` builds without most services.
    #[test]
    fn a_type_whose_provider_is_not_in_this_build_is_not_deleted() {
        const KNOWN: Type = Type::new("AWS::Test::Thing").provider(&["test:DeleteThing"]);
        let bench = Bench::new(KNOWN.name, "thing-1", json!({}));
        let refused = bench.cx(|cx| bench.providers(&Script::new()).method(&bench.resource, &Cx { known: &KNOWN, ..*cx }));
        assert_eq!(refused.unwrap_err().reason, Code::NoProvider);
    }

    #[tokio::test]
    async fn a_resource_of_another_region_makes_no_call() {
        let mut bench = Bench::new("AWS::SQS::Queue", "https://q/orders", json!({}));
        bench.resource.region = "eu-west-1".into();
        let script = Script::new();
        assert_eq!(bench.delete(&script).await.unwrap_err().reason, Code::WrongRegion);
        assert_eq!(script.seen(), Vec::<String>::new());
    }

    #[tokio::test]
    async fn a_name_whose_own_arn_is_elsewhere_gets_no_call() {
        for (account, region, code) in
            [("210987654321", "us-east-1", Code::WrongAccount), ("123456789012", "eu-west-1", Code::WrongRegion)]
        {
            let mut bench = Bench::new("AWS::DynamoDB::Table", "orders", json!({}));
            bench.run.options.remove_protection = true;
            bench.resource.locations =
                vec![ebb_model::cdkd::state::Location { account: Some(account.into()), region: Some(region.into()) }];
            let script = Script::new();
            assert_eq!(bench.delete(&script).await.unwrap_err().reason, code);
            assert_eq!(script.seen(), Vec::<String>::new());
        }
    }

    #[tokio::test]
    async fn a_resource_of_another_account_gets_no_call() {
        let topic = "arn:aws:sns:us-east-1:210987654321:orders";
        let script = Script::new();
        let answer = Bench::new("AWS::SNS::Topic", topic, json!({})).delete(&script).await;
        assert_eq!(answer.unwrap_err().reason, Code::WrongAccount);
        assert_eq!(script.seen(), Vec::<String>::new());
        let queue = "https://sqs.us-east-1.amazonaws.com/210987654321/orders";
        let answer = Bench::new("AWS::SQS::Queue", queue, json!({})).delete(&script).await;
        assert_eq!(answer.unwrap_err().reason, Code::WrongAccount);
        assert_eq!(script.seen(), Vec::<String>::new());
        let script = Script::new().query(&["Unsubscribe"], "Unsubscribe", "");
        let subscription = format!("{topic}:6b1a2c3d-0000-4000-8000-000000000000");
        assert!(Bench::new("AWS::SNS::Subscription", &subscription, json!({})).delete(&script).await.is_ok());
    }
}
