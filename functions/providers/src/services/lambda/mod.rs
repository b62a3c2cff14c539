//! Lambda: functions and their parts. The state identifies a function by its name, a partial ARN or a whole ARN, with or
//! without a qualifier. Without the right qualifier, a delete would remove the whole function.

pub(crate) mod function;
mod interfaces;
pub(crate) mod mappings;
mod name;
pub(super) mod parts;
#[cfg(test)]
mod tests;

use name::FunctionName;

use crate::blockers;
use crate::blockers::holders::awaited;
use crate::prelude::*;

/// What uses a function with replicas, and what to do if the replicas stay too long.
const REPLICAS: &str = "its replicas at CloudFront's edge locations, which AWS deletes some hours after the function's last \
                        association with a distribution: remove it from every distribution, wait, and tear down again";

/// An error of DeleteFunction. If replicas use the function, the error names them.
fn not_deleted(error: impl Into<CallError>, cx: &Cx<'_>) -> CallError {
    let call = error.into();
    if is_in_use(&call, cx.known) { blockers::in_use(call, &[awaited(REPLICAS)]) } else { call }
}
