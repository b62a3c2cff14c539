//! Reads and writes the state bucket that Ebb shares with cdkd. `ebb_engine` decides what to write.
//!
//! | folder | what it has |
//! | --- | --- |
//! | `bucket` | S3, conditional writes and retries |
//! | `cdkd` | cdkd's files: states, journals, events, exports and old versions |
//! | `index` | the summaries of all states and lists, which save reads |
//! | `lock` | the locks of a stack and its nested stacks |
//! | `record` | the run record, and how the states follow it |
//! | `keeps`, `marks`, `saving`, `leftovers` | what Ebb stores under these names |
//! | `previews` | what GitHub has said about pull requests |
//! | `resource_names` | what a name in a request can mean |
//! | `clean_up` | the daily delete of old runs |
//! | `older_cdkd` | the state under a key without a region |

pub mod bucket;
pub mod cdkd;
pub mod clean_up;
pub mod index;
pub mod keeps;
pub mod leftovers;
pub mod lock;
pub mod marks;
pub mod older_cdkd;
pub mod previews;
pub mod record;
pub mod resource_names;
pub mod saving;

pub use bucket::at_once::{at_once, try_at_once};
pub use bucket::s3::S3Bucket;
pub use bucket::versions::purge;
pub use cdkd::event_log::{Counts, Event, EventError, EventResult, EventType, RunEvents};
pub(crate) use cdkd::stacks::objects_under;
pub use cdkd::stacks::{ListedStack, keys_under, listed_under, not_found, regions_of};
pub use index::{Content, IndexedState, StateIndex};
