//! The class of a blocker that names the resource as its parent, where that does not tell whether it will still be there at the
//! delete. A stack that Ebb can delete without an option must not be refused for it.

use ebb_model::Instant;
use ebb_model::provider::blockers::{Course, Identity};

use crate::blockers::Asker;
use crate::prelude::*;

const WITH_DELETE_DATA: Class = Class::MadeForIt(Needs::DeleteData);

/// Returns the class of what a person or a script has added: Ebb removes it with `deleteData`.
/// Without that option it is uncertain if a custom resource of the stack may have added it, because that then removes it, too.
pub(crate) async fn added(cx: &Cx<'_>) -> Result<Class> {
    let is_certain = cx.run.options.delete_data || !has_handler(cx).await?;
    Ok(if is_certain { WITH_DELETE_DATA } else { Class::Uncertain })
}

/// Whether the run has yet to call a handler of which Ebb does not know what it deletes.
pub(crate) async fn has_handler(cx: &Cx<'_>) -> Result<bool> {
    let may_remove = |recorded: &Recorded| {
        let name = &recorded.resource_type;
        recorded.course == Course::Goes
            && ebb_catalog::is_custom_resource(name)
            && ebb_catalog::network::may_create_anything(name)
    };
    Ok(cx.inventory.recorded().await?.iter().any(may_remove))
}

/// Returns a blocker for what Ebb never removes from a container.
/// In the check it is only uncertain if a custom resource that needs the container may remove it before the delete.
pub(crate) async fn fixed<'a>(name: impl Into<String> + Send, cx: &Cx<'_>) -> Result<FoundBlocker<'a>> {
    let may_go = cx.asker == Asker::Check && cx.own_contents.is_none() && has_handler(cx).await?;
    Ok(FoundBlocker::new(if may_go { Class::Uncertain } else { Class::Fixed }, name))
}

/// In the check: whether the run first deletes a resource of this type with such an ID.
pub(crate) async fn goes_first(resource_type: &str, is_it: impl Fn(&str) -> bool + Send, cx: &Cx<'_>) -> Result<bool> {
    let goes = |recorded: &Recorded| {
        recorded.resource_type == resource_type && recorded.course != Course::Stays && is_it(&recorded.physical_id)
    };
    Ok(cx.asker == Asker::Check && cx.inventory.recorded().await?.iter().any(goes))
}

/// Returns a blocker for what may end by itself, such as an execution.
/// With `deleteData`, Ebb may remove it. Without, the delete gives it `seconds`, or `resourceTimeout`, and then refuses.
pub(crate) fn ending<'a>(name: String, seconds: u32, r: &Resource, cx: &Cx<'_>) -> FoundBlocker<'a> {
    let found = FoundBlocker::new(if cx.run.options.delete_data { WITH_DELETE_DATA } else { Class::Uncertain }, name);
    if has_waited(seconds, r, cx) { found.at_delete(WITH_DELETE_DATA) } else { found }
}

/// Says whether the delete has been running for `seconds`, or for as long as `resourceTimeout` says.
pub(crate) fn has_waited(seconds: u32, r: &Resource, cx: &Cx<'_>) -> bool {
    cx.clock.now() >= end_of_wait(seconds, r, cx)
}

/// When a delete has waited for `seconds`, or for as long as the request says.
pub(crate) fn end_of_wait(seconds: u32, r: &Resource, cx: &Cx<'_>) -> Instant {
    cx.started_at + cx.run.options.resource_timeout.for_type(&r.resource_type, Duration::from_secs(u64::from(seconds)))
}

impl FoundBlocker<'_> {
    /// Identifies a blocker that a state can record under several types or IDs, by the form that a state has, or else by the
    /// first.
    pub(crate) async fn recorded_as(self, forms: Vec<(&str, String)>, cx: &Cx<'_>) -> Result<Self> {
        let identity =
            |(resource_type, physical_id): (&str, String)| Identity { resource_type: resource_type.into(), physical_id };
        let forms: Vec<Identity> = forms.into_iter().map(identity).collect();
        let recorded = cx.inventory.recorded().await?;
        let mut known = forms.iter().find(|form| recorded.iter().any(|recorded| recorded.is(form)));
        for form in &forms {
            if known.is_none() && cx.inventory.other_stack(form).await?.is_some() {
                known = Some(form);
            }
        }
        Ok(match known.or(forms.first()) {
            Some(form) => self.resource(&form.resource_type, &form.physical_id),
            None => self,
        })
    }
}
