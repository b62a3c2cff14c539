//! The one rule for what stays: *what stays, stays whole. A stack that another stack needs, waits. To watch or to admit something
//! is not to need it.*
//!
//! [`references`] finds which resource names which, in one stack or in two. Inside a stack, [`Links`] says what each reference
//! means, [`table`] says which links a survivor follows for its [`Cause`], and [`walk`] follows them. [`between`] is the table
//! for references from other stacks. `docs/neighbours.md` has both tables for people.

pub(crate) mod between;
mod emptiers;
mod keys;
mod links;
mod network;
pub(crate) mod references;
mod retain;
mod table;
mod walk;

#[cfg(test)]
mod tests;

pub(crate) use emptiers::emptiers;
#[doc(hidden)]
pub use keys::{aliases, keys_of_deleted_databases, orphan_key_holders};
pub use keys::{data_holders, key_holders, needed_keys, own_keys};
pub(crate) use keys::{key_id, keys_named_by, why_copy_stays};
pub(crate) use links::{Link, Links};
pub use references::Id;
pub(crate) use retain::{Ending, Kept, keep_with, retain_with_survivors};
pub use retain::{keep_key, keep_needed};
pub(crate) use table::{Cause, Effect, follows};
pub(crate) use walk::{Stay, Survivor, steps, walk, with_all_causes};
