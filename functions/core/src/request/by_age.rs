//! How a request says that a sweep has chosen its stack by age. `sweep/by_age.rs` says why that matters.

use serde_json::Value;

pub(crate) const COMMENT: &str = "Chosen for its age.";

pub(crate) fn is_chosen_for_age(request: &Value) -> bool {
    request["Comment"].as_str().is_some_and(|comment| comment.starts_with(COMMENT))
}
