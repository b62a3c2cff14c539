//! The protect tag that a container has in AWS. IAM would deny only its delete, when the contents are already lost. So the worker
//! reads the tags in the check, and again before it empties the container or lets a helper of CDK do that.
//!
//! The check reads the tags of all other data, too, because IAM knows the tag only in one spelling, and not for every type.

use std::borrow::Cow;
use std::time::Duration;

use ebb_catalog::containers;
use ebb_catalog::containers::Container;
use ebb_engine::{Guardrails, TaskOutcome, TaskResult, plan};
use ebb_model::cause::reason::may_empty_foreign_bucket;
use ebb_model::provider::blockers::Action;
use ebb_model::provider::denial;
use ebb_model::provider::standing::Tags;
use ebb_model::{CallbackContext, Code, Context, DeleteError, ErrorKind, Preflight, Provider, RequestOption, Resource, Scope};

use crate::outcome::{after, preflight_result};

/// The time until the next try after an error that can pass.
const READ_AGAIN: Duration = Duration::from_secs(10);

/// What the delete of a resource may empty.
struct Emptied<'a> {
    container: Cow<'a, Resource>,
    /// `None` if a handler empties it.
    kind: Option<Container>,
}

impl<'a> Emptied<'a> {
    /// Returns the container that the delete of `resource` may empty: its helper's target, or the resource itself. Returns `None`
    /// if there is none, or if the target has no address.
    fn by(resource: &'a Resource, ctx: &Context<'_>) -> Option<Self> {
        let Some(target) = ebb_catalog::helpers::emptied_target(&resource.resource_type, &resource.properties) else {
            let kind = containers::for_resource(&resource.resource_type, &resource.physical_id, ctx.run.options.delete_data)?;
            return Some(Emptied { container: Cow::Borrowed(resource), kind: Some(kind) });
        };
        let physical_id = resource.address(target.property).ok()??.to_owned();
        let resource_type = target.resource_type.to_owned();
        let container = Resource { resource_type, physical_id, locations: Vec::new(), ..resource.clone() };
        Some(Emptied { container: Cow::Owned(container), kind: None })
    }

    /// Whether it is too late to stop. Ebb empties a large store in many calls, and a tag stops it between two of them.
    fn is_under_way(&self, context: &CallbackContext) -> bool {
        let has_called = context.provider.is_some() && self.kind != Some(Container::Store);
        has_called || context.requested_at.is_some() || context.failure.is_some() || context.has_to_undo()
    }

    /// Whether this run would remove something from it. If not, the role of an older release can still delete it.
    async fn would_lose_contents(&self, provider: &dyn Provider, ctx: &Context<'_>) -> bool {
        match self.kind {
            Some(Container::Store) => plan::is_emptied(&self.container, ctx.run),
            Some(Container::Holder) => match provider.check(&self.container, ctx).await {
                Ok(checked) => checked.blockers.listed.iter().any(|found| found.action == Action::Remove { data: true }),
                Err(error) => error.kind != ErrorKind::AlreadyGone,
            },
            Some(Container::Archive) | None => true,
        }
    }

    /// Returns what a message calls the container.
    fn name(&self) -> &'static str {
        if self.kind.is_some() { "it" } else { "what it would empty" }
    }
}

/// Why the delete of the resource must not begin or continue. `None` if it may. The fence must be closed.
pub(crate) async fn check(
    provider: &dyn Provider,
    resource: &Resource,
    ctx: &Context<'_>,
    guardrails: &Guardrails,
    is_preflight: bool,
) -> Option<Preflight> {
    match Emptied::by(resource, ctx) {
        Some(emptied) if emptied.is_under_way(ctx.callback_context) => None,
        Some(emptied) => check_emptied(emptied, provider, resource, ctx, guardrails).await,
        // The check of a leftover has read its tags already.
        None if is_preflight && is_data(&resource.resource_type) && ctx.run.scope() == Scope::Stack => {
            check_data(provider, resource, ctx, guardrails).await
        }
        None => None,
    }
}

/// Says whether a resource of this type is a store that can hold data.
fn is_data(resource_type: &str) -> bool {
    ebb_catalog::can_hold_data(resource_type) && ebb_catalog::parts::is_store(resource_type)
}

/// Returns the refusal if one of the `tags` is a protect tag. `name` is what its message calls the resource.
fn refusal(name: &str, tags: &Tags, guardrails: &Guardrails) -> Option<Preflight> {
    let tag = guardrails.protect_tags.in_aws(tags)?;
    let message = format!("{name} has the tag {tag} in AWS, which protects it: remove the tag there");
    Some(Preflight::Refuses { reason: Code::Guarded, message })
}

/// Reads the tags of data that the delete does not empty, and returns why it must stop, or `None`. A missing answer is a doubt.
/// Without an ARN, or where the organization forbids the tagging API, only IAM can look at the tags.
async fn check_data(provider: &dyn Provider, data: &Resource, ctx: &Context<'_>, guardrails: &Guardrails) -> Option<Preflight> {
    match provider.tags(data, ctx).await {
        Ok(tags) => refusal("it", &tags, guardrails),
        Err(error) if error.kind == ErrorKind::AlreadyGone || error.reason == Code::MissingAddress || gets_no_call(&error) => {
            None
        }
        Err(error) if error.kind == ErrorKind::Denied && denial::is_by_service_control_policy(&error.message) => None,
        Err(error) if error.is_final() => {
            let verb = if error.kind == ErrorKind::Denied { "may not" } else { "could not" };
            let message = format!("Ebb {verb} read its tags ({}), among which the protect tag could be", error.reason);
            (!ctx.run.confirms(data)).then_some(Preflight::Refuses { reason: Code::Retained, message })
        }
        Err(error) => Some(Preflight::Unknown { reason: error.reason, message: error.message }),
    }
}

/// Reads the tags of the container that the delete may empty, and returns why it must stop, or `None`. Tags that Ebb may not read
/// refuse the delete only if it would lose contents.
async fn check_emptied(
    emptied: Emptied<'_>,
    provider: &dyn Provider,
    resource: &Resource,
    ctx: &Context<'_>,
    guardrails: &Guardrails,
) -> Option<Preflight> {
    let error = match provider.tags(&emptied.container, ctx).await {
        Ok(tags) => return refusal(emptied.name(), &tags, guardrails),
        Err(error) => error,
    };
    if error.kind == ErrorKind::AlreadyGone || gets_no_call(&error) {
        return None;
    }
    if !error.is_final() {
        return Some(Preflight::Unknown { reason: error.reason, message: error.message });
    }
    // S3 also denies the tags of another account's bucket, and no right helps then.
    let may_be_foreign = error.kind == ErrorKind::Denied && may_empty_foreign_bucket(&resource.resource_type);
    if may_be_foreign && ctx.run.confirms(resource) {
        return None;
    }
    let mut way_out = if error.kind == ErrorKind::Denied { ". Deploy the current template of its role" } else { "" }.to_owned();
    if may_be_foreign {
        way_out += ctx.run.offer(
            RequestOption::ConfirmResources.field(),
            ", or name it in confirmResources if the bucket is another account's",
        );
    }
    let message = format!("Ebb empties nothing before it has read the tags in AWS{way_out}. {error}");
    emptied.would_lose_contents(provider, ctx).await.then_some(Preflight::Refuses { reason: Code::NotChecked, message })
}

/// Says whether the error means that Ebb cannot address the resource. The delete cannot address the container either, and reports
/// that.
fn gets_no_call(error: &DeleteError) -> bool {
    matches!(error.reason.code(), Some(Code::MalformedPhysicalId | Code::MaskedAddress | Code::WrongAccount | Code::WrongRegion))
}

/// The result of a task that was to delete the resource, after [`check`] has stopped it.
pub(crate) fn instead_of_delete(blank: TaskResult, resource: &Resource, stop: Preflight) -> TaskResult {
    match preflight_result(blank.clone(), resource, stop).outcome {
        TaskOutcome::Checked(Preflight::Refuses { reason, message }) => {
            // What a guarded resource needs stays with it.
            let outcome = if reason == Code::Guarded { TaskOutcome::Skipped } else { TaskOutcome::Failed };
            TaskResult { outcome, ..blank }.because(reason, &message)
        }
        TaskOutcome::Checked(Preflight::Unknown { reason, message }) => {
            after(blank, READ_AGAIN).because(Code::Unavailable, &format!("the tags could not be read: {reason}: {message}"))
        }
        _ => after(blank, READ_AGAIN),
    }
}
