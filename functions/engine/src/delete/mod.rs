//! Calls a provider, and does what is the same for every resource type: it retries errors that can pass until their time
//! limit, and it switches deletion protection off only for the delete.

mod by_hand;
mod options;
mod started_cluster;

use std::time::Duration;

pub use by_hand::{is_protected_by_template, yields_to_protection};
use ebb_catalog::{Guard, registry};
use ebb_model::provider::blockers::Checked;
use ebb_model::provider::denial;
use ebb_model::provider::progress::{PassingError, Protection};
use ebb_model::{
    CallbackContext, Code, Context, DeleteError, ErrorKind, FinalSnapshot, Instant, Preflight, Progress, Provider, Reason,
    Resource, text,
};

use crate::stored::record::foreseen::{Beyond, Effect};

/// How long AWS may still refuse a delete for a protection that was switched off.
const SETTLES: Duration = Duration::from_secs(60);

/// Makes the next call that the deletion of `resource` needs. Returns its progress, and the callback context for the next call.
pub async fn delete(
    provider: &dyn Provider,
    resource: &Resource,
    ctx: &Context<'_>,
) -> (Result<Progress, DeleteError>, CallbackContext) {
    let (call, mut next) = (Call { provider, resource, ctx }, ctx.callback_context.clone());
    let failure = match next.failure.take() {
        Some(failure) => failure,
        None => match call.try_delete(&mut next).await {
            Err(error) if error.kind != ErrorKind::FenceClosed && next.has_to_undo() => {
                // The time that the delete was retried does not count for the protection.
                next.error = None;
                error
            }
            answer => return (answer, next),
        },
    };
    // AWS does not change the protection of a stopped cluster, so the protection comes first.
    let answer = match call.restore_protection(&mut next, failure).await {
        Err(failure) if next.failure.is_none() => call.stop_cluster(&mut next, failure).await,
        answer => answer,
    };
    (answer, next)
}

#[derive(Clone, Copy)]
struct Call<'a> {
    provider: &'a dyn Provider,
    resource: &'a Resource,
    ctx: &'a Context<'a>,
}

impl Call<'_> {
    /// Checks the options, compares the resource with its record, and makes the next call of its delete. A changed setting is
    /// skipped, and an error that can pass becomes progress.
    async fn try_delete(self, next: &mut CallbackContext) -> Result<Progress, DeleteError> {
        let Call { ctx, .. } = self;
        // Once AWS has the request, the delete continues whatever Ebb says.
        if next.provider.is_none() && next.requested_at.is_none() {
            options::check(self.resource, ctx)?;
        }
        let compared = self.compare(next).await;
        if compared.as_ref().is_err_and(|error| error.reason == Code::CreatedAgain) {
            // The run switched off the protection of the old resource, so it does not change that of the new one.
            next.protection = None;
        }
        let answer = match compared {
            Ok(()) => self.unprotect_and_delete(next).await,
            Err(error) => Err(error),
        };
        match answer {
            Ok(progress) => Ok(remember(progress, next)),
            Err(changed) if changed.reason == Code::Changed => Ok(Progress::skipped(Code::Changed, changed.message)),
            Err(error) => retry(after_removal(error, next, ctx.clock.now()), next, self.resource, ctx),
        }
    }

    /// Switches the deletion protection off if the request allows that, and calls the delete once it is off. Without the right to
    /// switch it off, it still tries the delete.
    async fn unprotect_and_delete(self, next: &mut CallbackContext) -> Result<Progress, DeleteError> {
        let Call { provider, resource, ctx } = self;
        match self.remove_protection(next).await {
            Ok(Some(progress)) => Ok(progress),
            Ok(None) => provider.delete(resource, ctx).await,
            // The protection may be off: then AWS deletes the resource. If it is on, the missing right is the reason to report.
            Err(denied) if denied.kind == ErrorKind::Denied => match provider.delete(resource, ctx).await {
                Err(refused) if refused.kind == ErrorKind::Protected => Err(denied),
                answer => answer,
            },
            Err(error) => Err(error),
        }
    }

    /// Refuses a resource that is not the recorded one, before the first call that changes it, unless the request confirms it.
    async fn compare(self, context: &CallbackContext) -> Result<(), DeleteError> {
        let Call { provider, resource, ctx } = self;
        // A stored protection or snapshot name does not count: after Ebb stored it, the run may have been paused.
        let has_begun = context.requested_at.is_some() || context.provider.is_some();
        let can_differ = match registry::setting(&resource.resource_type) {
            Some(_) => ctx.parent_stays,
            None => ctx.deployed_at.is_set(),
        };
        // A setting is deleted anyway if the run deletes what it is in.
        let is_remnant = resource.remnant.is_some() && registry::setting(&resource.resource_type).is_none();
        if has_begun || !(can_differ || is_remnant) || ctx.run.confirms(resource) {
            return Ok(());
        }
        let current = provider.current(resource, ctx).await?;
        current.check(resource, ctx).and_then(|()| current.prove(resource))
    }

    /// Switches the deletion protection off. Returns `None` when it is off. The callback context records the protection before it
    /// is switched off, so that a later call can switch it on again if this one crashes.
    async fn remove_protection(self, next: &mut CallbackContext) -> Result<Option<Progress>, DeleteError> {
        let Call { provider, resource, ctx } = self;
        // AWS has accepted the delete, so no protection is on.
        if !ctx.run.options.remove_protection || next.requested_at.is_some() || !can_be_protected(&resource.resource_type) {
            return Ok(None);
        }
        let Some(was) = provider.protection(resource, ctx).await? else { return Ok(None) };
        // Someone has switched it on since the check.
        if yields_to_protection(resource, ctx.run) {
            return Err(DeleteError::fatal(Code::Protected, PROTECTION_IS_ON));
        }
        if ctx.protection_stays {
            return Err(DeleteError::fatal(Code::NotInPlan, Beyond::Effect(Effect::Unprotected).refusal()));
        }
        if !next.is_unprotected() {
            next.protection = Some(Protection::Removed { at: ctx.clock.now(), was });
            return Ok(Some(Progress::in_progress(Duration::ZERO, "deletion protection is on: switching it off")));
        }
        ctx.fence.check().await?;
        let off = provider.set_protection(resource, ctx, None).await;
        if matches!(&off, Err(error) if error.is_final()) {
            next.protection = None;
        }
        off
    }

    /// After a failed delete: switches the protection on again if this run switched it off, then reports the failure.
    async fn restore_protection(self, next: &mut CallbackContext, failure: DeleteError) -> Result<Progress, DeleteError> {
        let Call { provider, resource, ctx } = self;
        let Some(Protection::Removed { was, .. }) = next.protection.clone() else { return Err(failure) };
        let answer = match ctx.fence.check().await {
            Ok(()) => provider.set_protection(resource, ctx, Some(&was)).await,
            Err(closed) => Err(closed),
        };
        let answer = match answer {
            Ok(None) => {
                next.protection = Some(Protection::Restored);
                return Err(failure);
            }
            Ok(Some(progress)) => Ok(remember(progress, next)),
            Err(error) => retry(error, next, self.resource, ctx),
        };
        match answer {
            Err(error) if error.is_final() => {
                let message = format!("{} (its deletion protection could not be switched on again: {error})", failure.message);
                Err(DeleteError { message, ..failure })
            }
            Ok(Progress::InProgress { .. }) | Err(_) => {
                next.failure = Some(failure.shortened());
                answer
            }
            deleted => deleted,
        }
    }
}

/// Turns a refusal for deletion protection into an error to retry, if the run has switched that protection off less than
/// `SETTLES` ago. AWS may refuse a delete for a protection that was switched off a moment ago.
fn after_removal(error: DeleteError, next: &CallbackContext, now: Instant) -> DeleteError {
    let settles = |at: Instant| now - at < SETTLES;
    match next.protection {
        Some(Protection::Removed { at, .. }) if error.kind == ErrorKind::Protected && settles(at) => {
            DeleteError { kind: ErrorKind::Retry { after: Duration::from_secs(3), give_up: None }, ..error }
        }
        _ => error,
    }
}

/// Turns an error that can pass into progress until its time limit is over. Returns any other error.
fn retry(
    error: DeleteError,
    next: &mut CallbackContext,
    resource: &Resource,
    ctx: &Context<'_>,
) -> Result<Progress, DeleteError> {
    let (after, give_up, in_use_by) = match &error.kind {
        ErrorKind::AlreadyGone => return Ok(remember(Progress::AlreadyGone, next)),
        ErrorKind::Retry { after, give_up } => (*after, *give_up, None),
        ErrorKind::InUse { after, give_up, by } => (*after, *give_up, Some(by)),
        ErrorKind::Protected if !ctx.run.options.remove_protection => {
            let message = format!("{PROTECTION_IS_ON} ({})", error.message);
            return Err(DeleteError { reason: Code::Protected.into(), message, ..error });
        }
        // The services have many names for a missing right, and Ebb has one. The message still has the name of the service.
        ErrorKind::Denied if error.reason != Code::Denied => {
            return Err(DeleteError {
                reason: Code::Denied.into(),
                message: error.to_string(),
                remedy: denial::remedy(&error.message),
                ..error
            });
        }
        ErrorKind::Denied | ErrorKind::Protected | ErrorKind::FenceClosed | ErrorKind::Fatal => return Err(error),
    };
    let now = ctx.clock.now();
    let since = next.error.as_ref().filter(|last| last.reason == error.reason).map_or(now, |last| last.since);
    let waited = now - since;
    let message = match in_use_by.filter(|by| !by.is_empty()) {
        Some(by) => format!("in use by {}", text::first(by, 5, ", ")),
        None => error.message.clone(),
    };
    // What Ebb refuses itself, such as contents, does not pass with more time.
    let waits_for_aws = in_use_by.is_some() || error.reason.code().is_none();
    let limit = |own| if waits_for_aws { ctx.run.options.resource_timeout.wait(&resource.resource_type, own) } else { own };
    if give_up.map(limit).is_some_and(|give_up| waited >= give_up) {
        let message = format!("{message} (for {} s)", waited.as_secs());
        return Err(DeleteError { kind: ErrorKind::Fatal, message, ..error });
    }
    let until = give_up.map(|own| since + Duration::from_secs(limit(own).as_secs()));
    next.error = Some(PassingError { in_use: in_use_by.is_some(), reason: error.reason, since, remedy: error.remedy, until });
    // The delay is a tenth of the time since the first error, at most a minute, and at least what the provider asks for.
    Ok(Progress::in_progress(after.max((waited / 10).min(Duration::from_secs(60))), message))
}

/// Saves the callback context of an answer in `next`, and adds the final snapshot to the result.
fn remember(progress: Progress, next: &mut CallbackContext) -> Progress {
    match (progress, &next.final_snapshot) {
        (Progress::InProgress { callback_delay, message, context }, _) => {
            *next = next.updated(context);
            Progress::in_progress(callback_delay, message)
        }
        // Something else may have deleted the resource.
        (Progress::AlreadyGone, Some(name)) if next.requested_at.is_none() => {
            Progress::deleted_after(FinalSnapshot::unsure(name))
        }
        (Progress::AlreadyGone | Progress::Deleted { note: None, .. }, Some(name)) => {
            Progress::deleted_after(FinalSnapshot::taken(name))
        }
        (Progress::AlreadyGone, None) if next.requested_at.is_some() => Progress::DELETED,
        (progress, _) => progress,
    }
}

/// Checks whether something would refuse the delete, and finds its blockers. Reads only.
pub async fn check(provider: &dyn Provider, resource: &Resource, ctx: &Context<'_>) -> Checked {
    if let Err(refusal) = options::check(resource, ctx) {
        return Preflight::Refuses { reason: Code::DeleteOptionUnsupported, message: refusal.message }.into();
    }
    // A confirmation skips the comparison, but the delete still refuses what has its unique ID under another name.
    if ctx.run.confirms(resource)
        && resource.unique_id().is_some()
        && let Err(renamed) = provider.current(resource, ctx).await
        && renamed.reason == Code::Renamed
    {
        return after_error(renamed).into();
    }
    let call = Call { provider, resource, ctx };
    let protection = match call.compare(&CallbackContext::default()).await {
        Ok(()) if !ctx.run.options.remove_protection && can_be_protected(&resource.resource_type) => {
            provider.protection(resource, ctx).await
        }
        compared => compared.map(|()| None),
    };
    let checked = match protection {
        Ok(Some(_)) => Ok(Preflight::Refuses { reason: Code::Protected, message: PROTECTION_IS_ON.to_owned() }.into()),
        Ok(None) => provider.check(resource, ctx).await,
        Err(error) => Err(error),
    };
    checked.unwrap_or_else(|error| after_error(error).into())
}

/// The result of a check that has failed.
pub fn after_error(error: DeleteError) -> Preflight {
    match error.reason.code() {
        _ if error.kind == ErrorKind::AlreadyGone => Preflight::Clear,
        Some(reason @ (Code::Changed | Code::CreatedAgain | Code::Renamed | Code::Unproven)) => {
            Preflight::Refuses { reason, message: error.message }
        }
        // The delete fails with the same error and reports it.
        Some(Code::MalformedPhysicalId | Code::MaskedAddress | Code::MissingAddress | Code::WrongAccount | Code::WrongRegion) => {
            Preflight::Clear
        }
        // Another call would get the same answer.
        _ if error.is_final() => not_checked(&error.reason, &error.message),
        _ => Preflight::Unknown { reason: error.reason, message: error.message },
    }
}

/// The refusal of a resource about which AWS gives no answer.
pub(super) fn not_checked(reason: &Reason, message: &str) -> Preflight {
    Preflight::Refuses { reason: Code::NotChecked, message: format!("it could not be checked: {}", reason.with_message(message)) }
}

/// Only the cause: the advice of its code has the fix.
const PROTECTION_IS_ON: &str = "deletion protection is on";

/// Says whether the type has a deletion protection, according to the catalog or the registry.
pub(super) fn can_be_protected(resource_type: &str) -> bool {
    ebb_catalog::find(resource_type).guard == Some(Guard::DeletionProtection) || registry::can_be_protected(resource_type)
}

#[cfg(test)]
mod tests;
