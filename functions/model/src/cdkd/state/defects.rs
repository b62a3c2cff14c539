//! Collects everything that is wrong with a state, so that a person can fix it at once. The messages have no values.

use crate::{Result, RunError, RunResult, text};

/// cdkd's code for a state whose parts are not as they must be.
const CODE: &str = "STATE_RESOURCES_MALFORMED";
const NAMED: usize = 6;

/// Refuses a state as malformed if it has any defect, and names the first six.
pub(super) fn refuse(defects: &[String]) -> Result<()> {
    if defects.is_empty() { Ok(()) } else { Err(unreadable(format!("{CODE}: {}", text::first(defects, NAMED, "; ")))) }
}

/// A name read from a state, for a message: display-safe and short.
pub(super) fn name(name: &str) -> String {
    format!("`{}`", text::brief(name, 120))
}

/// Returns the error `MalformedState` with this message.
pub(super) fn unreadable(what: impl AsRef<str>) -> RunError {
    RunResult::MalformedState.because(what)
}
