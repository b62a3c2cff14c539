//! The request that the commands after a teardown repeat. [`advice`](super) decides which commands those are.

use ebb_engine::RunOutput;
use ebb_model::{Request, Scope};

use super::{End, Situation, advise};
use crate::command::{Ebb, NextCommand};

/// Returns what can follow a teardown or a dry run that had this `request`, the most likely first.
pub fn after(ebb: &Ebb, request: &Request, output: &RunOutput) -> Vec<NextCommand> {
    advise(&Situation::new(ebb, request.clone(), End::Output(output))).commands
}

/// Returns the request for a reader of a mail or a report. It lacks what no next input has: only who has decided that repeats it.
/// But a delete of leftovers would do nothing without `deleteRetained`, so it has that.
pub fn for_others(request: &Request) -> Request {
    let mut request = Request { confirm_resources: Vec::new(), goes_with: Vec::new(), ..request.clone() };
    request.options = request.options.for_a_person();
    request.options.delete_retained &= request.scope() == Scope::Leftovers;
    request
}
