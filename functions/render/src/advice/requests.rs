//! The request that the commands after a teardown repeat. [`advice`](super) decides which commands those are.

use ebb_engine::RunOutput;
use ebb_model::request::is_of_leftovers;
use ebb_model::{RequestOption, Run};
use serde_json::{Value, json};

use super::{End, Situation, advise};
use crate::command::{Ebb, NextCommand};

/// What can follow a teardown or a dry run that had this `request`, the most likely first.
pub fn after(ebb: &Ebb, request: &Value, output: &RunOutput) -> Vec<NextCommand> {
    advise(&Situation::new(ebb, request.into(), End::Output(output))).commands
}

/// The request for a reader of a mail or a report. It lacks what no next input has: only who has decided that repeats it.
/// But a delete of leftovers would do nothing without `deleteRetained`, so it has that.
pub fn for_others(request: &Value) -> Value {
    let is_of_leftovers = is_of_leftovers(request);
    let mut request = request.as_object().cloned().unwrap_or_default();
    request.retain(|field, _| match RequestOption::from_field(field) {
        Some(RequestOption::ConfirmResources | RequestOption::GoesWith) => false,
        Some(RequestOption::DeleteRetained) => is_of_leftovers,
        _ => true,
    });
    request.into()
}

/// [`for_others`] of the request that a run was made of.
pub fn request_of(run: &Run) -> Value {
    let mut request = json!({
        "stack": run.stack, "region": run.region, "bucket": run.bucket, "prefix": run.prefix, "target": run.target,
        RequestOption::RetainResources.field(): run.retain_resources,
    });
    run.options.given().for_each(|(name, value)| request[name] = value);
    for_others(&request)
}
