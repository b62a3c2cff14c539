//! Opens what any release has stored. Each form that has changed its meaning has one function here, from the stored bytes to today's
//! type. So all other code knows only today's forms.
//!
//! Keeps, saved rows, answers and the failures of sweeps have only gained fields, so their own `parse` reads every version. The
//! indexes and the hint of mappings are caches: Ebb builds them again. Ebb never reads a report.

mod ages;
mod leftovers;
mod mark;
mod names;
mod request;
mod run_record;
mod sweep;
#[cfg(any(test, feature = "testing"))]
#[allow(clippy::unwrap_used, clippy::expect_used, reason = "a test fails by panicking")]
pub mod testing;
mod words;

pub use ages::with_minutes;
pub use leftovers::leftovers;
pub use mark::mark;
pub use request::request;
pub use run_record::run_record;
pub use sweep::{group, selection};
