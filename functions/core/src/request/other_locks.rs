//! The note of a request whose command has found other stacks locked.

use serde_json::Value;

use super::RequestJson;
use super::notes::Notes;
use crate::StackRef;

pub fn with(request: &Value, others: &[StackRef]) -> Value {
    RequestJson::from(request).with_other_locks(others).into_json()
}

pub fn of(request: &Value) -> Vec<StackRef> {
    Notes::read(request).other_locks().to_vec()
}
