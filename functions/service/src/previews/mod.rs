//! Answers `ebb previews`: lists the stacks of previews, and stores what the command reports of GitHub. No function calls GitHub.

mod list;
mod notice;
mod report;
pub(crate) mod stacks;

pub use list::list;
pub use notice::announce;
pub use report::report;
