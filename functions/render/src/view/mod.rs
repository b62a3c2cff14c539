//! The result of a teardown, a sweep or a plan, as people read it. The terminal, the mails, the reports, the dashboard and the
//! GitHub Action only lay it out, so they all say the same. It is computed from an output, and never stored.

mod problems;
mod refusal;
#[cfg(test)]
mod summary_tests;
pub mod sweep;
mod teardown;
#[cfg(test)]
mod tests;

use ebb_api::outcome::Outcome;
use ebb_model::RunResult;
use ebb_model::cause::crash::Crash;
use ebb_model::message::RestoreHelp;
use ebb_model::message::with_flags;
use ebb_model::text::sentence;
pub use problems::{Entry, Length, Places, Problem, ProblemGroup, Way, group};
pub use refusal::causes_above_commands;
pub(crate) use refusal::gist;
use serde::Serialize;
pub use sweep::StackLine;
pub use teardown::{TeardownEnd, causes, whole_causes, why_left};

use crate::command::NextCommand;

/// Its texts are safe to display, and name the flags of `ebb` in place of the fields of a request.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ResultView {
    /// The stack, or the sweep.
    pub name: String,
    /// For a plan, what the run would do.
    pub outcome: Outcome,
    pub is_plan: bool,
    /// A few words without a code, such as `deleted` or `2 of 9 resources are left`.
    pub headline: String,
    /// Whole sentences with the counts or the cause.
    pub message: String,
    /// The stacks that a sweep has chosen. The JSON of a sweep has them already.
    #[serde(skip)]
    pub stacks: Vec<StackLine>,
    pub problems: Vec<ProblemGroup>,
    /// Whole sentences, the most important first.
    pub warnings: Vec<String>,
    /// `None` if there is nothing to do, or if the commands say it all.
    pub next_step: Option<String>,
    pub commands: Vec<NextCommand>,
    /// What has become of the data in `retainResources`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub saving: Vec<ProblemGroup>,
    /// The command that writes the script for a restore, if a retained name will fail the next deployment.
    #[serde(skip)]
    pub way_back: Option<NextCommand>,
    /// Where a warning about retained names sends its reader.
    #[serde(skip)]
    pub restore_help: RestoreHelp,
}

impl ResultView {
    /// The headline with a capital letter.
    pub fn title(&self) -> String {
        title(&self.headline)
    }
}

/// Returns a message of a run as a sentence for people, with the flags of `ebb` in place of the fields of a request.
pub fn said(message: &str) -> String {
    sentence(&with_flags(message))
}

/// Returns the words with a capital first letter.
fn title(words: &str) -> String {
    let mut letters = words.chars();
    letters.next().map(|first| first.to_ascii_uppercase()).into_iter().chain(letters).collect()
}

/// Returns the message as a sentence for people, with the crash after it. The result's meaning replaces an empty message.
fn message(result: RunResult, message: &str, crash: Option<&Crash>) -> String {
    let message = if message.is_empty() { result.meaning() } else { message };
    said(&crash.map_or_else(|| message.to_owned(), |crash| format!("{message}: {crash}")))
}

/// The headline of a run that has deleted only a part.
fn are_left(left: usize, all: usize, noun: &str) -> String {
    match (left, all) {
        (1, 1) => format!("its only {noun} is left"),
        (1, _) => format!("1 of {all} {noun}s is left"),
        _ => format!("{left} of {all} {noun}s are left"),
    }
}
