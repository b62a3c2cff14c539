//! IAM: roles, users, groups, their policies and keys, instance profiles. Ebb reads from IAM what is attached, because
//! attachments that are not in the state block the delete too.

pub(super) mod current;
pub(super) mod group;
pub(super) mod mfa_device;
pub(super) mod policy;
pub(super) mod role;
pub(super) mod user;

use crate::blockers;
use crate::blockers::holders::awaited;
use crate::prelude::*;

/// Returns the name at the end of an ARN or a path, or the id itself.
fn name(id: &str) -> &str {
    id.rsplit('/').next().unwrap_or(id)
}

/// Returns the name as [`name`] does, but skips a masked or empty one.
/// This is for a type whose calls would address the caller itself if the name were empty.
fn recorded_name(r: &Resource) -> Result<&str> {
    match name(&r.physical_id) {
        id if is_masked(id) => Err(Masked { property: "physicalId".into() }.into()),
        "" => Err(ProviderError::malformed_id("a name or an ARN")),
        name => Ok(name),
    }
}

/// The result of a delete after everything attached was removed. IAM needs time until a removal takes effect, so the delete
/// may still fail. `attachments` names what this call removed.
fn deleted<T>(answer: Result<T, impl Into<CallError>>, attachments: Vec<String>) -> DeleteResult {
    let removed: Vec<FoundBlocker<'_>> = attachments.into_iter().map(awaited).collect();
    answer.map(|_| Progress::DELETED).map_err(|error| blockers::in_use(error.into(), &removed).into())
}

/// Stands in a message for a name that AWS has listed, and that may be the value of a secret in the state.
const HIDDEN_NAME: &str = "***";

/// The names in a recorded list. `None` if the state does not record the list. An empty list means that nothing is attached.
fn principals<'r>(r: &'r Resource, property: &str) -> Result<Option<Vec<&'r str>>> {
    let Some(value) = r.properties.get(property) else { return Ok(None) };
    let usable = |name: &&str| !name.is_empty() && !is_masked(name);
    let names = value.as_array().and_then(|names| names.iter().map(|n| n.as_str().filter(usable).map(name)).collect());
    names.map(Some).ok_or_else(|| {
        ProviderError::skip(Code::MaskedAddress, format!("{property} is masked, or has a reference that Ebb cannot resolve"))
    })
}

#[cfg(test)]
mod tests;
