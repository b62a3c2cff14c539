//! Saves data without a teardown. Each way of asking first writes its [choices](super::marks::choices), and then looks for the
//! teardowns that run. A teardown takes its lock before it reads the marks. So it either finds the choice, or its lock is found.
//!
//! For example, `tidy` has just planned the delete of the table `Orders` when someone runs `ebb save Shop Orders`. The choice is
//! written, but the answer names that teardown and does not say "saved".

mod limits;
mod names;
mod past;
mod restore;
mod threats;
mod undo;

pub use names::{Among, NamedData, StackRecords};
pub use past::PastData;
pub use threats::{RunningTeardown, SavedData};
pub use undo::{Choices, FoundChoice};
