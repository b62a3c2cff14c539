//! Decides when the preview of a pull request is deleted. The command `ebb previews` asks GitHub, and hands the answers to Ebb.
//!
//! The order matters. The command lists the stacks, then asks GitHub, and then starts a sweep of exactly the deployments that it has
//! listed. So whatever a reopened pull request deploys is newer than the list, and the sweep spares it.
//!
//! | file | what it has |
//! | --- | --- |
//! | `preview` | what Ebb knows about the stacks of one preview |
//! | `rules` | whether a preview is due, or why it stays |
//! | `next` | what a run does next with a preview, or how it has ended |
//! | `progress` | what the sweeps of a run have done to a preview |
//! | `dates` | which deployments fit a closed pull request, and when its grace ends |
//! | `records` | what Ebb stores of GitHub's answers |
//! | `closed` | what a sweep is told about the previews that it deletes |

pub mod closed;
mod dates;
pub mod next;
mod preview;
pub mod progress;
pub mod records;
mod rules;
#[cfg(test)]
mod tests;

pub use preview::{Keep, ListOfLeftovers, Lock, OpenElsewhere, Preview, PreviewStack};
pub use rules::{Judgement, Stay, Terms, grace_until, has_later_pushes, judge};
