//! Up to d5b45fc, the id of a request to a custom resource's handler began with `ebb-`. A run that continues after an upgrade
//! must find these response objects: it may not invoke a handler twice, and an answer can contain secrets.

use crate::Run;
use crate::cdkd::keys::custom_resource_response;
use crate::ports::provider::token;

/// The key that an earlier release has used for the response to the request with the number `delivery`.
pub fn earlier_response_key(run: &Run, stack: &str, logical_id: &str, delivery: u32) -> String {
    custom_resource_response(&format!("ebb-{}", token(run, stack, logical_id, &format!("custom resource {delivery}"))))
}
