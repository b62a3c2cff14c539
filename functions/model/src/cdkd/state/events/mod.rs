//! cdkd's deployment events, which `cdkd events` shows: a stream of JSON lines for each run, and an index of the newest runs.

mod event;
mod index;

pub use event::{Counts, Event, EventError, EventResult, EventType};
pub use index::{failed_teardowns, with_run};

use crate::Instant;

/// The value of `cdkdVersion` in events and in the index.
pub const VERSION: &str = concat!("ebb/", env!("CARGO_PKG_VERSION"));

#[derive(Clone, Debug)]
pub struct RunEvents {
    pub run_id: String,
    pub started_at: Instant,
    /// When it ended; also the index's `lastModified`.
    pub finished_at: Instant,
    pub result: EventResult,
    pub events: Vec<Event>,
}
