//! Writes and reads marks. While two stacks are deployed, their states show what one needs of the other. A teardown deletes the
//! state, so it first writes a *mark* for each resource that its leftovers still need. Later runs read the marks of what they
//! would delete. Teardowns, `ebb leftovers delete` and sweeps of leftovers write marks, and dry runs do not.
//!
//! For example, `Preview` retains a table that a key of `Platform` encrypts. Its teardown adds the table to the mark of that key
//! ([`what_stays`]). A month later, the teardown of `Platform` reads the mark and retains the key ([`kms_keys`]). If someone has
//! deleted the table by then, the first wave finds that out, and the key is deleted after all ([`stale_marks`]).

pub(crate) mod bucket_key;
pub(crate) mod ended_uses;
mod foreign_aliases;
pub(crate) mod in_cycle;
pub(crate) mod kms_keys;
mod observed_keys;
pub(crate) mod other_stacks;
pub(crate) mod remember;
pub(crate) mod retainers;
pub(crate) mod stale_marks;
pub(crate) mod what_stays;
