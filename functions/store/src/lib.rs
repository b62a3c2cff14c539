//! Reads and writes the state bucket that Ebb shares with cdkd: state, lock, run record, exports index, event log.
//! The decisions are in `ebb-core`.

pub mod adoptable;
pub mod at_once;
pub mod conformance;
pub mod earlier_plans;
pub mod event_log;
pub mod expiry;
mod exports;
pub mod history;
pub mod if_unchanged;
pub mod index;
pub mod journal;
pub mod kept_file;
pub mod last_deletion;
pub mod leftovers;
pub mod lock;
pub mod marks;
pub mod patient;
pub mod pieces;
pub mod prefixes;
pub mod reconcile;
pub mod record_file;
pub mod resource_names;
pub mod results;
pub mod retained;
pub mod retry;
pub mod s3;
pub mod saved_rows;
pub mod saving;
pub mod stack_history;
pub mod stacks;
pub mod state_file;
pub mod still_left;
pub mod unfinished;
pub mod versions;

pub use at_once::{at_once, try_at_once};
pub use event_log::{Counts, Event, EventError, EventResult, EventType, RunEvents};
pub use index::{Content, IndexedState, StateIndex};
pub use s3::S3Bucket;
pub use stacks::listed_under;
pub(crate) use stacks::objects_under;
pub use stacks::{ListedStack, keys_under, not_found, regions_of};
pub use versions::purge;
