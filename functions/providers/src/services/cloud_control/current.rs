//! What Cloud Control says about a resource, for the comparison with its record.

use ebb_catalog::{registry, unique_ids};
use ebb_model::cdkd::unique_id;

use super::identifier;
use crate::prelude::*;

/// Reads the unique ID if the record has one, and the creation time or the setting if the registry says that the type has one.
/// Fails if nothing in the answer can be compared with a recorded unique ID.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let Some(known) = registry::find(&r.resource_type) else { return Ok(Current::default()) };
    if known.created.is_none() && known.setting.is_none() && !r.has_unique_id() {
        return Ok(Current::default());
    }
    let current = from_model(r, model(r, cx).await?);
    if r.has_unique_id() && current.has_recorded_id(r).is_none() {
        let attribute = unique_ids::attribute(&r.resource_type).unwrap_or_default();
        let message = format!("AWS gives no {attribute} that Ebb can compare with the recorded one");
        return Err(ProviderError::refuse(Code::Unproven, message));
    }
    Ok(current)
}

/// Takes the unique ID, the creation time and the setting from the current properties of a resource.
pub(super) fn from_model(r: &Resource, model: Value) -> Current {
    let known = registry::find(&r.resource_type).unwrap_or_default();
    let text_of = |property: &str| unique_id::as_text(&model[property]);
    let id = unique_ids::attribute(&r.resource_type).and_then(text_of);
    let created_at = known.created.and_then(text_of).and_then(|time| unique_id::instant(&time));
    Current { values: Vec::from_iter(known.setting.map(|_| model)), ..Current::identified(r, created_at, id.as_deref()) }
}

/// Reads the resource's current properties through Cloud Control. They are `null` if the answer has none that Ebb can parse.
pub(crate) async fn model(r: &Resource, cx: &Cx<'_>) -> Result<Value> {
    let get = cx.aws.cloudcontrol().get_resource().type_name(&r.resource_type).identifier(identifier::from_resource(r)?.sent());
    let answer = cx.with_delete_role(&r.resource_type, |role| get.clone().set_role_arn(role).send()).await?;
    Ok(answer.resource_description().and_then(|found| serde_json::from_str(found.properties()?).ok()).unwrap_or_default())
}
