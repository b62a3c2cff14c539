//! Containers, such as hosted zones: do they have more in them than the stack? The check and the delete ask in the same way.

use std::time::Duration;

use ebb_model::provider::blockers::Course;
use ebb_model::{Code, DeleteError, ErrorKind, Progress, Resource, is_masked, text};

use crate::Cx;
use crate::blockers::{Asker, FoundBlocker};
use crate::call::{ProviderError, Result};
use crate::classify::classify;

/// How many things a refusal names.
const NAMED: usize = 5;

/// How many things the container may have in the check. `None` if the delete does not need to be refused, or only the delete can tell.
pub(crate) fn limit(cx: &Cx<'_>) -> Option<usize> {
    if cx.run.options.delete_data { None } else { cx.own_contents }
}

/// Finds the things in a container that the run does not delete before it.
pub(crate) struct Strangers {
    /// The keys of the run's own things that AWS has not listed yet.
    own: Vec<String>,
    /// How many of these can be in the container.
    named: usize,
    /// How many more can be the run's own, although their recorded IDs do not say which.
    unnamed: usize,
    found: Vec<String>,
}

impl Strangers {
    /// `None` if nothing in the container refuses it, or only the delete can tell. `key_of` gives the key of a recorded thing by
    /// its physical ID, unless that is of another container or has an unknown form.
    pub(crate) async fn search(cx: &Cx<'_>, key_of: impl Fn(&str) -> Option<String>) -> Result<Option<Self>> {
        let limit = match cx.asker {
            Asker::Check => limit(cx),
            // The run's own are deleted by now. What has the name of one of them is another thing.
            Asker::Delete => (!cx.run.options.delete_data).then_some(0),
        };
        let Some(limit) = limit else { return Ok(None) };
        let recorded = if limit == 0 { &[] } else { cx.inventory.recorded().await? };
        // Only a dry run counts the stacks of `goesWith` as gone.
        let counted = recorded.iter().filter(|recorded| cx.run.dry_run || recorded.course != Course::GoesWithOther);
        let within = counted.filter(|recorded| cx.known.contains.contains(&recorded.resource_type.as_str()));
        let own: Vec<String> =
            within.map(|recorded| &recorded.physical_id).filter(|id| !is_masked(id)).filter_map(|id| key_of(id)).collect();
        let named = own.len().min(limit);
        Ok(Some(Strangers { own, named, unnamed: limit - named, found: Vec::new() }))
    }

    /// Whether the run records a thing with this key.
    pub(crate) fn expects(&self, key: &str) -> bool {
        self.own.iter().any(|own| own == key)
    }

    /// Takes a thing that AWS has listed. `name` is for people.
    pub(crate) fn add(&mut self, key: &str, name: &str) {
        if self.named > 0
            && let Some(at) = self.own.iter().position(|own| own == key)
        {
            self.own.swap_remove(at);
            self.named -= 1;
        } else {
            self.found.push(name.to_owned());
        }
    }

    /// Whether there is one for certain, so that the rest of the list changes nothing.
    pub(crate) fn has_one(&self) -> bool {
        self.found.len() > self.unnamed
    }

    /// Returns a data blocker if the container certainly has a thing that is not the stack's.
    /// `what` says what they are, such as "records".
    pub(crate) fn blocker<'a>(&self, what: &str) -> Option<FoundBlocker<'a>> {
        let name = format!("{what} that do not belong to the stack");
        // With unnamed things of its own, the stack may have any of those that were found.
        let examples = if self.unnamed == 0 { format!(": {}", text::first(&self.found, NAMED, ", ")) } else { String::new() };
        self.has_one().then(|| FoundBlocker::data(&name).explained(format!("it contains {name}{examples}")))
    }
}

/// Refuses the delete of a container that is not empty, with an error that Ebb retries for a minute.
pub(crate) fn not_empty(reason: Code, message: impl Into<String>) -> ProviderError {
    for_a_minute(DeleteError::fatal(reason, message))
}

/// Turns a refusal into an error that Ebb retries for a minute, because AWS may still list what was deleted some seconds ago.
pub(crate) fn for_a_minute(refusal: DeleteError) -> ProviderError {
    let kind = ErrorKind::Retry { after: Duration::from_secs(3), give_up: Some(Duration::from_secs(60)) };
    DeleteError { kind, ..refusal }.into()
}

/// `None` if the role may not make the call. Only for a call without which AWS itself refuses the delete: the role of an older
/// version lacks the right, and must still delete what it could delete before.
pub(crate) fn unless_denied<T>(answer: Result<T>, cx: &Cx<'_>) -> Result<Option<T>> {
    match answer {
        Err(ProviderError::Call(call)) if classify(&call, cx.known).kind == ErrorKind::Denied => {
            tracing::warn!(code = call.code, "the role may not look into the resource or empty it: AWS decides about its delete");
            Ok(None)
        }
        answer => answer.map(Some),
    }
}

/// The result of a delete that overrides a refusal of AWS. `None` leaves the resource to Cloud Control: it has rights of its own,
/// and it tells whether the resource still exists.
pub(crate) fn forced<T>(answer: Result<T, impl Into<ProviderError>>, cx: &Cx<'_>) -> Result<Option<Progress>> {
    match answer.map_err(Into::into) {
        Err(ProviderError::Call(call)) if classify(&call, cx.known).kind == ErrorKind::AlreadyGone => Ok(None),
        answer => Ok(unless_denied(answer, cx)?.map(|_| Progress::DELETED)),
    }
}

/// For a delete that empties its container while it reads the list: refuses a thing in it, unless the request allows its delete.
pub(crate) async fn may_delete(what: &str, name: &str, r: &Resource, cx: &Cx<'_>) -> Result<()> {
    let Some(mut strangers) = Strangers::search(cx, |_| None).await? else { return Ok(()) };
    strangers.add(name, name);
    crate::blockers::refuse(Vec::from_iter(strangers.blocker(what)), r, cx).await
}
