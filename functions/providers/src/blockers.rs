//! Asks a type what blocks the delete of a resource, and does what the table in `ebb_model::provider::blockers` says. The check and
//! the delete ask the same function. That function only reads: a blocker carries the call that removes it, and only the delete
//! makes that call.
//!
//! A blocker can disappear after AWS has listed it. That is no error: Ebb lists the blockers again, for up to a minute.

pub(crate) mod holders;
pub(crate) mod shared_reads;

use ebb_model::provider::blockers;
use ebb_model::provider::blockers::{Blocker, Checked, Class, Cleared, Identity, Needs, Permits, Step};
use ebb_model::{Preflight, text};
use futures::future::BoxFuture;
pub use shared_reads::with_shared_reads;

use crate::prelude::*;
use crate::services;

/// The time between two tries while AWS releases a blocker. Each is another delete call, and EC2 allows only a few of them.
const WHILE_WAITING: Duration = Duration::from_secs(15);
const AFTER_REMOVAL: Duration = Duration::from_secs(3);
/// The time until a delete continues to read a list in which it was interrupted.
const AFTER_INTERRUPTION: Duration = Duration::from_secs(5);
/// The most bytes of a name in the callback context.
const LONGEST_NAME: usize = 100;
const CLOUDFORMATION: &str = "aws:cloudformation:stack-name";

/// The answer to the question.
pub(crate) type Blockers<'a> = Result<Vec<FoundBlocker<'a>>>;

/// A blocker as a type's function reports it.
pub(crate) struct FoundBlocker<'a> {
    blocker: Blocker,
    at_delete: Option<Class>,
    if_not_removed: Option<Class>,
    tags: Vec<(String, String)>,
    may_be_stale: bool,
    /// A refused delete only names it; see [`holders::awaited`].
    is_awaited: bool,
    removal: Option<BoxFuture<'a, Result<()>>>,
    interruption: Option<Interruption>,
}

/// Why a question has not reached the end of a long list, and where the next call continues.
struct Interruption {
    error: DeleteError,
    bookmark: Value,
}

/// Takes the interruption of the question out of `found`, if it had one. Nothing may be decided from such an answer.
fn interruption(found: &mut [FoundBlocker<'_>]) -> Option<Interruption> {
    found.iter_mut().find_map(|found| found.interruption.take())
}

impl<'a> FoundBlocker<'a> {
    /// Creates a blocker of this class. `name` is for people, and fits after "it is blocked by".
    pub(crate) fn new(class: Class, name: impl Into<String>) -> Self {
        let blocker = Blocker { name: name.into(), class, identity: None, explanation: None };
        FoundBlocker {
            blocker,
            at_delete: None,
            if_not_removed: None,
            tags: Vec::new(),
            may_be_stale: false,
            is_awaited: false,
            removal: None,
            interruption: None,
        }
    }

    /// Data in a container, which the type's delete removes if the request sets `deleteData`.
    pub(crate) fn data(name: impl Into<String>) -> Self {
        FoundBlocker::new(Class::MadeForIt(Needs::DeleteData), name)
    }

    /// A resource that AWS made for the one that is deleted, and that stays. `what` comes before its ID in its name.
    pub(crate) fn left_behind(what: &str, resource_type: &str, physical_id: &str) -> Self {
        FoundBlocker::new(Class::LeftBehind, format!("{what} {physical_id}")).resource(resource_type, physical_id)
    }

    /// Identifies the blocker as a resource that a state could record. If the run records it, it is the stack's own. If another
    /// state does, or a guardrail covers it, it is someone else's. If it stays, it is a leftover.
    pub(crate) fn resource(mut self, resource_type: &str, physical_id: impl Into<String>) -> Self {
        self.blocker.identity = Some(Identity { resource_type: resource_type.into(), physical_id: physical_id.into() });
        self
    }

    /// Sets the tags that the blocker has in AWS. With CloudFormation's tag or a protect tag, it is someone else's.
    pub(crate) fn tagged(self, tags: Vec<(String, String)>) -> Self {
        FoundBlocker { tags, ..self }
    }

    /// Gives the blocker CloudFormation's tag if a stack of CloudFormation has it under one of these types and IDs.
    /// This is for a type without tags. Ebb does not ask about a blocker that has no identity or that the run records.
    #[cfg(feature = "all-services")]
    pub(crate) async fn unless_of_cloudformation(self, forms: &[(&str, String)], cx: &Cx<'_>) -> Result<Self> {
        let Some(identity) = &self.blocker.identity else { return Ok(self) };
        if cx.inventory.recorded().await?.iter().any(|recorded| recorded.is(identity)) {
            return Ok(self);
        }
        for (resource_type, id) in forms {
            let stack = match services::leftovers::cloudformation::stack_name(resource_type, id, cx).await {
                // Where the organization forbids CloudFormation, no stack of it exists.
                Err(ProviderError::Call(call)) if ebb_model::provider::denial::is_by_service_control_policy(&call.message) => {
                    break;
                }
                answer => answer.map_err(ProviderError::about_another_resource)?,
            };
            if let Some(stack) = stack {
                return Ok(self.tagged(vec![(CLOUDFORMATION.to_owned(), stack)]));
            }
        }
        Ok(self)
    }

    /// Sets the class that the blocker has at the delete, once the run has deleted everything that needs the resource.
    pub(crate) fn at_delete(self, class: Class) -> Self {
        FoundBlocker { at_delete: Some(class), ..self }
    }

    /// Notes that AWS may still list the blocker for some seconds after its delete, so a delete that it refuses looks again.
    pub(crate) fn may_be_stale(self) -> Self {
        FoundBlocker { may_be_stale: true, ..self }
    }

    /// Sets the whole message with which the blocker refuses a delete.
    pub(crate) fn explained(mut self, message: impl Into<String>) -> Self {
        self.blocker.explanation = Some(message.into());
        self
    }

    /// Sets the calls that remove the blocker. They run behind a checked fence, may run twice, and need not wait: the question is
    /// asked again. Without them, the type's delete removes it.
    pub(crate) fn removed_by(self, removal: impl Future<Output = Result<()>> + Send + 'a) -> Self {
        FoundBlocker { removal: Some(Box::pin(removal)), ..self }
    }

    /// Sets the class that the blocker gets if its removal fails, which is then no error.
    pub(crate) fn if_not_removed(self, class: Class) -> Self {
        FoundBlocker { if_not_removed: Some(class), ..self }
    }

    /// Returns an uncertain blocker for whatever a read that failed with `code` would have listed.
    /// For example, a role may not make a call without which AWS itself refuses the delete.
    pub(crate) fn unlisted(code: &str) -> Self {
        FoundBlocker::new(Class::Uncertain, format!("something that could not be listed ({code})"))
    }

    /// Stands for the rest of a list that takes many calls, after an error that can pass. The next call of the question finds
    /// `bookmark` in its callback context, so that it does not spend the account's quota on the same reads again.
    pub(crate) fn interrupted(error: ProviderError, bookmark: Value, cx: &Cx<'_>) -> Self {
        let interruption = Some(Interruption { error: crate::classified(error, cx.known), bookmark });
        FoundBlocker { interruption, ..FoundBlocker::new(Class::Uncertain, "something that Ebb has not read yet") }
    }

    pub(crate) fn class(&self) -> Class {
        self.blocker.class
    }

    /// Corrects the class by what the states and the guardrails say.
    async fn attribute(&mut self, cx: &Cx<'_>) -> Result<()> {
        let Blocker { name, class, identity: Some(identity), explanation } = &mut self.blocker else { return Ok(()) };
        if matches!(class, Class::Own | Class::Released(_) | Class::Fixed) {
            return Ok(());
        }
        if cx.inventory.recorded().await?.iter().any(|recorded| recorded.is(identity)) {
            *class = Class::Own;
            return Ok(());
        }
        if *class == Class::LeftBehind {
            return Ok(());
        }
        let whose = match self.tags.iter().find(|(key, _)| key == CLOUDFORMATION) {
            Some((_, stack)) => Some(format!("of the CloudFormation stack {stack}")),
            None if matches!(class, Class::MadeForIt(_)) && cx.inventory.is_guarded(&identity.resource_type, &self.tags) => {
                Some("that a guardrail covers".to_owned())
            }
            None => cx.inventory.other_stack(identity).await?.map(|stack| format!("of the stack {stack}")),
        };
        if let Some(whose) = whose {
            (*name, *class, *explanation) = (format!("{name} {whose}"), Class::Foreign, None);
        }
        Ok(())
    }

    #[cfg(feature = "all-services")]
    pub(crate) fn is_protected(&self) -> bool {
        self.blocker.class == Class::Protected
    }
}

/// Who asks what blocks the delete of a resource.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Asker {
    /// What the run deletes first still exists, and does not count.
    Check,
    Delete,
}

/// Returns the classified blockers of `r`, or none if its type has no function for them.
/// A denied read counts as an uncertain blocker, unless that function guards data.
async fn ask<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let Some(question) = crate::services::blockers(r, cx) else { return Ok(Vec::new()) };
    let answer = async { classed(question.await?, cx).await }.await;
    if crate::services::guards_data(r) { answer } else { warn_if_denied(answer, cx) }
}

/// Gives each blocker the class that it has for this asker and by the states.
async fn classed<'a>(mut all: Vec<FoundBlocker<'a>>, cx: &Cx<'_>) -> Blockers<'a> {
    for found in &mut all {
        if cx.asker == Asker::Delete
            && let Some(class) = found.at_delete
        {
            found.blocker.class = class;
        }
        found.attribute(cx).await?;
    }
    Ok(all)
}

/// Logs a denied read and turns it into one uncertain blocker.
/// The role of an older release must still delete what it could delete before.
pub(crate) fn warn_if_denied<'a>(answer: Blockers<'a>, cx: &Cx<'_>) -> Blockers<'a> {
    match answer {
        Err(ProviderError::Call(call)) if classify(&call, cx.known).kind == ErrorKind::Denied => {
            tracing::warn!(code = call.code, "the role may not ask what blocks the delete of the resource: AWS decides");
            Ok(vec![FoundBlocker::unlisted(&call.code)])
        }
        answer => answer,
    }
}

/// Whether the same question may get an answer a moment later, as after a throttle. Such an error never becomes a warning.
pub(crate) fn can_pass(error: &ProviderError, cx: &Cx<'_>) -> bool {
    matches!(crate::classified(error.clone(), cx.known).kind, ErrorKind::Retry { .. })
}

/// Returns the blockers as the model sees them, without their tags and removals.
fn plain(found: &[FoundBlocker<'_>]) -> Vec<Blocker> {
    found.iter().map(|found| found.blocker.clone()).collect()
}

/// For the check: says whether the blockers refuse the teardown, and lists them.
pub(crate) async fn check(r: &Resource, cx: &Cx<'_>) -> Result<Checked> {
    let answer = async {
        services::compare_as_delete(r, cx).await?;
        ask(r, cx).await
    };
    let mut found = match answer.await {
        // Without a guard, nothing is lost if Ebb tries the delete.
        Err(error) if cx.known.guard.is_none() && !can_pass(&error, cx) => match crate::classified(error, cx.known) {
            gone if gone.kind == ErrorKind::AlreadyGone => Vec::new(),
            changed if changed.reason == Code::Changed => return Err(changed.into()),
            error => vec![FoundBlocker::unlisted(error.reason.name())],
        },
        answer => answer?,
    };
    if let Some(Interruption { error, bookmark }) = interruption(&mut found) {
        let unknown = Preflight::Unknown { reason: error.reason, message: error.message };
        return Ok(Checked { bookmark: Some(bookmark), ..unknown.into() });
    }
    Ok(blockers::check(&plain(&found), Permits::new(cx.run, r)))
}

/// For a delete that is about to be sent: refuses, removes or waits. `None` if nothing is in its way that Ebb knows of.
pub(crate) async fn clear(r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    act(ask(r, cx).await?, r, cx).await
}

/// Fails if the blockers in `found` refuse the delete, and neither removes nor awaits any.
/// This is for a delete that reads the resource anyway, and gives what it has read to the function that the check asks, too.
pub(crate) async fn refuse(found: Vec<FoundBlocker<'_>>, r: &Resource, cx: &Cx<'_>) -> Result<()> {
    let found = classed(found, cx).await?;
    match blockers::step(&plain(&found), cx.run, r, cx.started_at, cx.clock.now()) {
        Step::Fail(error) => Err(refusal(error, &found)),
        Step::Proceed | Step::Remove(_) | Step::Wait(_) => Ok(()),
    }
}

/// Returns `error` as it is, or as one that Ebb retries for a minute if all blockers may be stale.
fn refusal(error: DeleteError, found: &[FoundBlocker<'_>]) -> ProviderError {
    if found.iter().all(|found| found.may_be_stale) { contents::for_a_minute(error) } else { error.into() }
}

/// Finds the blockers after AWS has refused a delete because the resource is in use, and removes them, waits or fails.
/// The error names what Ebb can do nothing about.
pub(crate) async fn after_refusal(refusal: CallError, r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    after_answer(refusal, asked_after_refusal(r, cx).await, r, cx).await
}

/// Returns the blockers after a refusal, or an uncertain one if the read fails, so that this does not change the refusal.
/// It is the first half of [`after_refusal`], for a delete that looks at the answer itself.
pub(crate) async fn asked_after_refusal<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Vec<FoundBlocker<'a>> {
    ask(r, cx).await.unwrap_or_else(|error| vec![FoundBlocker::unlisted(crate::classified(error, cx.known).reason.name())])
}

/// Removes or awaits the blockers in `found`, or else fails, with their names. It is the second half of [`after_refusal`].
pub(crate) async fn after_answer(refusal: CallError, found: Vec<FoundBlocker<'_>>, r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let refusal = in_use(refusal, &found);
    act(found, r, cx).await?.ok_or_else(|| refusal.into())
}

/// The refusal of a delete, with the names of its blockers. No other code puts names into an error.
pub(crate) fn in_use(refusal: CallError, found: &[FoundBlocker<'_>]) -> CallError {
    refusal.in_use_by(names(found))
}

/// Returns the names of the blockers, apart from those that are only left behind.
pub(crate) fn names(found: &[FoundBlocker<'_>]) -> Vec<String> {
    let blocking = found.iter().filter(|found| found.blocker.class != Class::LeftBehind);
    blocking.map(|found| found.blocker.name.clone()).collect()
}

/// Takes the next step for these blockers: fails, waits, or removes some.
/// Returns `None` if it has nothing to wait for and has removed nothing, so that the delete can be sent.
async fn act(mut found: Vec<FoundBlocker<'_>>, r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    if let Some(Interruption { error, bookmark }) = interruption(&mut found) {
        let progress = Progress::in_progress_with(AFTER_INTERRUPTION, error.message, bookmark);
        return Ok(Some(progress.after_error(error.reason, cx.clock.now())));
    }
    let mut cleared = cx.callback_context.blockers.clone().unwrap_or_default();
    let progress = |delay, message: String, cleared: Cleared| {
        Progress::in_progress_with(delay, message, CallbackContext { blockers: Some(cleared), ..CallbackContext::default() })
    };
    match blockers::step(&plain(&found), cx.run, r, cx.started_at, cx.clock.now()) {
        Step::Proceed => Ok(None),
        Step::Fail(error) => Err(refusal(error, &found)),
        Step::Wait(message) => {
            cleared.waited = true;
            let until = cx.started_at + cx.run.options.resource_timeout.for_type(&r.resource_type, blockers::LONGEST_WAIT);
            Ok(Some(
                progress(WHILE_WAITING, message, cleared)
                    .after_error(Code::NotReleased, cx.clock.now())
                    .at_most_until(Some(until)),
            ))
        }
        Step::Remove(positions) => {
            let (mut removed, mut has_changed) = (Vec::new(), false);
            for position in positions {
                let one = &mut found[position];
                let Some(removal) = one.removal.take() else { continue };
                cx.fence.check().await?;
                match (removal.await.map_err(ProviderError::about_another_resource), one.if_not_removed) {
                    (Err(ProviderError::Call(call)), Some(class)) if !call.fence_closed => {
                        one.blocker.name += &format!(" ({})", call.code);
                        (one.blocker.class, has_changed) = (class, true);
                    }
                    // Without the right to remove it, the blocker may still disappear by itself.
                    (answer, _) => match contents::unless_denied(answer, cx)? {
                        Some(()) => removed.push(one.blocker.name.clone()),
                        None => break,
                    },
                }
                if !cx.has_time() {
                    break;
                }
            }
            if removed.is_empty() {
                return if has_changed { Box::pin(act(found, r, cx)).await } else { Ok(None) };
            }
            let removed = text::first(&removed, 2, ", ");
            cleared.removed.get_or_insert_with(|| text::brief(&removed, LONGEST_NAME));
            Ok(Some(progress(AFTER_REMOVAL, format!("removing {removed}"), cleared)))
        }
    }
}

/// Adds the blockers that Ebb has removed to a finished delete, unless that has a note or a final snapshot, which comes first.
/// The report must name what Ebb has deleted outside the stack.
pub(crate) fn with_note(progress: Progress, context: &CallbackContext) -> Progress {
    match (progress, context.blockers.as_ref().and_then(|cleared| cleared.removed.as_ref())) {
        (Progress::Deleted { note: None, .. }, Some(removed)) if context.final_snapshot.is_none() => {
            Progress::deleted_with(format!("Ebb first removed {removed}"))
        }
        (progress, _) => progress,
    }
}
