//! The note of a dry run whose command has named other stacks, too.

use serde_json::Value;

use super::notes::Notes;

/// What its readers get in place of a command.
pub const STEP: &str =
    "this run is for one of several stacks, so name all of them in one command, which heeds their order and their locks";

pub fn add_to(request: &mut Value) {
    Notes::add_one_of_several(request);
}

pub(crate) fn is_noted(request: &Value) -> bool {
    request["dryRun"] == true && Notes::read(request).is_one_of_several
}
