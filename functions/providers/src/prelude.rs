//! What the functions of most services need.

pub(crate) use std::time::Duration;

#[cfg(test)]
pub(crate) use ebb_model::Preflight;
pub(crate) use ebb_model::cdkd::resource::{Masked, is_masked, is_true};
pub(crate) use ebb_model::provider::blockers::{Class, Needs, Recorded};
pub(crate) use ebb_model::{Arn, CallbackContext, Code, Current, DeleteError, ErrorKind, Progress, Reason, Resource};
pub(crate) use serde_json::{Map, Value, json};

pub(crate) use crate::arn::{any_name_of, name_of, same_region};
pub(crate) use crate::blockers::{Blockers, FoundBlocker};
pub(crate) use crate::call::{CallError, DeleteResult, ProviderError, Result, instant};
pub(crate) use crate::call_result::{CallResult, unless_gone};
pub(crate) use crate::callback_context::{self, DeleteState, delete_and_poll};
pub(crate) use crate::classify::{classify, is_in_use};
pub(crate) use crate::contents::Strangers;
pub(crate) use crate::ids::{
    check_id, fits_path, integer, is_same, optional, physical_id, registry_fields, required, unmasked_id,
};
pub(crate) use crate::{Clients, Cx, contents};

/// Returns the value of a deletion protection that is only on or off: `"on"`, or `None` if it is off.
pub(crate) fn on(is_on: bool) -> Option<String> {
    is_on.then(|| "on".to_owned())
}
