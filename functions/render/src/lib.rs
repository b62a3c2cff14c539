//! Turns results into sentences, commands, mails and pages. It has no input or output.
//!
//! | folder | what it has |
//! | --- | --- |
//! | `view` | the result of a teardown, a sweep or a plan, which every screen only lays out |
//! | `advice` | what a person or a program does next |
//! | `command` | how a command of `ebb` or of another tool is written |
//! | `mail` | the mail and the event about an execution |
//! | `report` | the output and the report of a run, and the page of a sweep |
//! | `page`, `plan` | the frame of HTML pages, and the effects of a plan on them |
//! | `list`, `history`, `schedule`, `leftovers` | the words for a stack, a past run, a running sweep and a leftover |
//! | `saving`, `actions` | the answers to a saving, a keep, an unlock and a stop |
//! | `previews` | what has become of a preview, and the comment on its pull request |
//! | `restore` | the ways back of a deleted stack, and the script that restores it |

pub mod actions;
pub mod advice;
pub mod command;
pub mod history;
pub mod leftovers;
pub mod list;
pub mod mail;
pub mod page;
pub mod plan;
pub mod previews;
pub mod report;
pub mod restore;
pub mod saving;
pub mod schedule;
#[cfg(test)]
mod tests;
pub mod view;
