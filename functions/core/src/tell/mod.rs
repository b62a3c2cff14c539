//! What Ebb tells others: the state machines, the command `ebb`, the sender of an event, and the readers of events and mails.

pub mod answer;
pub mod client;
#[cfg(test)]
mod names;
pub mod notification;
pub mod objection;
pub mod payload;
pub mod schedule;
#[cfg(test)]
pub(crate) mod schemas;
pub mod view;
