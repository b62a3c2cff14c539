//! Reads and writes cdkd's own files: states, journals, events and the index of exports.

pub(crate) mod detach;
pub mod event_log;
pub(crate) mod exports;
pub mod journal;
pub mod last_deletion;
pub mod pieces;
pub mod prefixes;
pub mod stack_history;
pub mod stacks;
pub mod state_file;
pub mod unfinished;
