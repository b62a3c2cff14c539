//! What an error knows beyond its result and its words. Each cause has its own data, and an error has only one cause.

use std::collections::BTreeMap;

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
    /// Ebb's parameters do not allow the request.
    NotAllowed(Box<Allowing>),
    /// The stack is not found, because Ebb has deleted it.
    WasDeleted,
}

/// The values of Ebb's parameters that would allow a request. Each repeats what its parameter allows today.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Allowing {
    /// The values, by the name of their parameter.
    pub parameters: BTreeMap<String, String>,
    /// The value of `AllowDeleteRetained` with which a request could also delete what the stack retains.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub for_retained: Option<String>,
}

const ALLOW_STACKS: &str = "AllowStacks";

impl Allowing {
    /// Adds what would allow another request, so that one change of the parameters allows both.
    pub fn add(&mut self, other: &Allowing) {
        for (name, value) in &other.parameters {
            add_patterns(self.parameters.entry(name.clone()).or_insert_with(|| value.clone()), value);
        }
        if let Some(value) = &other.for_retained {
            add_patterns(self.for_retained.get_or_insert_with(|| value.clone()), value);
        }
    }

    /// Returns the arguments of `infra/configure`.
    pub fn settings(&self) -> Vec<String> {
        self.parameters.iter().map(|(name, value)| format!("{name}={value}")).collect()
    }

    /// Returns the arguments that also allow deleting what is retained, or `None` if they would be the same.
    pub fn settings_with_retained(&self) -> Option<Vec<String>> {
        Some([self.settings(), vec![format!("AllowDeleteRetained={}", self.for_retained.as_ref()?)]].concat())
    }
}

fn add_patterns(list: &mut String, more: &str) {
    for pattern in more.split(',') {
        if list.split(',').all(|known| known != pattern) {
            list.extend([",", pattern]);
        }
    }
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
    /// For a request that Ebb's parameters do not allow: the values that would.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allowing: Option<Box<Allowing>>,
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
            DetailFields { allowing: Some(allowing), .. } => ErrorDetail::NotAllowed(allowing),
            // The records of 0.10.0 have only this value.
            DetailFields { allow_stacks: Some(stacks), .. } => {
                let parameters = [(ALLOW_STACKS.to_owned(), stacks.into())].into();
                ErrorDetail::NotAllowed(Box::new(Allowing { parameters, for_retained: None }))
            }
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
            ErrorDetail::NotAllowed(allowing) => {
                fields.allow_stacks = allowing.parameters.get(ALLOW_STACKS).map(|stacks| stacks.as_str().into());
                fields.allowing = Some(allowing);
            }
            ErrorDetail::WasDeleted => fields.was_deleted = true,
        }
        fields
    }
}
