//! What an error knows beyond its result and its words. Each cause has its own data, and an error has only one cause.

use serde::{Deserialize, Serialize};

use super::refusal::{Locked, UsedBy};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema), schemars(with = "DetailFields"))]
#[serde(from = "DetailFields", into = "DetailFields")]
pub enum Detail {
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

/// The members that a [`Detail`] has in the JSON of its error.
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

impl From<DetailFields> for Detail {
    fn from(fields: DetailFields) -> Detail {
        match fields {
            DetailFields { used_by: Some(used_by), .. } => Detail::UsedBy(used_by),
            DetailFields { locked: Some(locked), .. } => Detail::Locked(locked),
            DetailFields { is_keep_misnamed: true, .. } => Detail::MisnamedKeep,
            DetailFields { allow_stacks: Some(stacks), .. } => Detail::AllowStacks(stacks),
            DetailFields { was_deleted: true, .. } => Detail::WasDeleted,
            _ => Detail::None,
        }
    }
}

impl From<Detail> for DetailFields {
    fn from(detail: Detail) -> DetailFields {
        let mut fields = DetailFields::default();
        match detail {
            Detail::None => {}
            Detail::UsedBy(used_by) => fields.used_by = Some(used_by),
            Detail::Locked(locked) => fields.locked = Some(locked),
            Detail::MisnamedKeep => fields.is_keep_misnamed = true,
            Detail::AllowStacks(stacks) => fields.allow_stacks = Some(stacks),
            Detail::WasDeleted => fields.was_deleted = true,
        }
        fields
    }
}
