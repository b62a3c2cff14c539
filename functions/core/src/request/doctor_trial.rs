//! How a teardown says that it is the trial of `ebb doctor`, whose mail has to pass a subscription's filter.
//!
//! It travels in the `Comment` of the request, because an older installation refuses a field that it does not know.

use serde_json::Value;

/// The `Comment` of the trial. The command adds its caller after it.
pub const COMMENT: &str = "The trial of ebb doctor.";

/// An older `ebb` writes no such comment. Unless a flag says otherwise, its trial has this name, followed by 12 random digits.
const OLDER_NAME: &str = "EbbDoctor-";

pub(crate) fn is_trial(request: &Value) -> bool {
    let has_comment = request["Comment"].as_str().is_some_and(|comment| comment.starts_with(COMMENT));
    let digits = request["stack"].as_str().and_then(|stack| stack.strip_prefix(OLDER_NAME)).unwrap_or_default();
    let has_name = digits.len() == 12 && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
    // From another account, the doctor also makes a dry run under such a name.
    (has_comment || has_name) && request["dryRun"] != true
}
