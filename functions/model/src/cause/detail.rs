//! What an error knows beyond its result and its words. Each cause has its own data, and an error has only one cause.

use serde::{Deserialize, Serialize};

use super::refusal::{Locked, UsedBy};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema), schemars(with = "DetailFields"))]
#[serde(from = "DetailFields", into = "DetailFields")]
pub enum ErrorDetail {
    None,
    /// Other stacks use the stack.
    UsedBy(Box<UsedBy>),
    Locked(Box<Locked>),
    /// The keep is an object under another name, which `ebb release` does not remove. The message names it.
    MisnamedKeep,
    /// This value of the parameter `AllowStacks` would also allow the stack.
    AllowStacks(Box<str>),
    /// The stack is not found, because Ebb has deleted it.
    WasDeleted,
}

/// The members that an [`ErrorDetail`] has in the JSON of its error.
#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct DetailFields {
    /// For `ActiveImports`: who uses the stack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub used_by: Option<Box<UsedBy>>,
    /// For `LockHeld`: which lock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub locked: Option<Box<Locked>>,
    /// For `Kept`: the keep is an object under another name, which `ebb release` does not remove. The message names it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_keep_misnamed: bool,
    /// For `AllowStacks`: the value of that parameter that would also allow this stack.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_stacks: Option<Box<str>>,
    /// For `StackNotFound`: Ebb has deleted a stack of that name.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub was_deleted: bool,
}

impl From<DetailFields> for ErrorDetail {
    fn from(fields: DetailFields) -> ErrorDetail {
        match fields {
            DetailFields { used_by: Some(used_by), .. } => ErrorDetail::UsedBy(used_by),
            DetailFields { locked: Some(locked), .. } => ErrorDetail::Locked(locked),
            DetailFields { is_keep_misnamed: true, .. } => ErrorDetail::MisnamedKeep,
            DetailFields { allow_stacks: Some(stacks), .. } => ErrorDetail::AllowStacks(stacks),
            DetailFields { was_deleted: true, .. } => ErrorDetail::WasDeleted,
            _ => ErrorDetail::None,
        }
    }
}

impl From<ErrorDetail> for DetailFields {
    fn from(detail: ErrorDetail) -> DetailFields {
        let mut fields = DetailFields::default();
        match detail {
            ErrorDetail::None => {}
            ErrorDetail::UsedBy(used_by) => fields.used_by = Some(used_by),
            ErrorDetail::Locked(locked) => fields.locked = Some(locked),
            ErrorDetail::MisnamedKeep => fields.is_keep_misnamed = true,
            ErrorDetail::AllowStacks(stacks) => fields.allow_stacks = Some(stacks),
            ErrorDetail::WasDeleted => fields.was_deleted = true,
        }
        fields
    }
}
