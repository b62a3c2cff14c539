//! Says what a resource needs, and so what has to stay with it. Whether that resource stays at all, and why, is the question of
//! [`crate::retention::causes`]. The rule has three parts:
//!
//! - A resource that stays must still be usable, so what it needs stays, too. A retained table retains its KMS key.
//! - A stack that another stack needs is not torn down. If a function of `Api` has the URL of a queue of `Jobs`, then `Jobs`
//!   waits.
//! - A resource that only watches another one, or only admits it, does not need it. An alarm on that queue blocks nothing.
//!
//! A *survivor* is a resource that stays for a [`Cause`] of its own, such as its `DeletionPolicy`. [`crate::references`] finds
//! which resource names which, in one stack or in two. Inside a stack, [`Links`] says what each reference means, [`table`] says
//! which links count for which cause, and [`walk`] follows them. [`between`] is the table for references from other stacks.
//! `docs/guide/what-gets-deleted.md` and `docs/rules/neighbours.md` tell users the results.

pub mod between;
mod dns_records;
mod emptied_elsewhere;
mod emptiers;
mod handlers;
mod keys;
mod links;
mod network;
mod order;
mod other_copies;
mod statements;
mod survivors;
mod table;
mod walk;

#[cfg(test)]
mod tests;

pub(crate) use dns_records::staying_records;
pub(crate) use emptied_elsewhere::EmptiedElsewhere;
pub use emptied_elsewhere::{emptied_by_helper, emptied_elsewhere};
pub(crate) use emptiers::{emptiers, emptiers_among};
pub use keys::{aliases, keys_of_deleted_databases, own_keys};
pub(crate) use keys::{keys_named_by, secrets_of_deleted_databases, texts_of_keys, why_copy_stays};
pub(crate) use links::{ATTACHMENT, Link, Links, SECRET};
pub use order::graph_with_named_needs;
pub(crate) use other_copies::{asks_for_copies, keys_of_copies};
pub(crate) use statements::statements;
pub(crate) use survivors::{all_survivors, cause_of};
pub(crate) use table::{Cause, HowItStays, follows};
pub(crate) use walk::{Stay, Survivor, steps, walk, with_all_causes};
