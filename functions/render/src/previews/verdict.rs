//! The result for one preview, which the terminal, the Action, the comment and the mail only lay out.

use ebb_engine::previews::records::Attention;
use ebb_model::RunResult;
use serde::Serialize;

use crate::command::NextCommand;

/// One word for programs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    Deleted,
    WouldBeDeleted,
    /// Only `ebb previews` says this, because it makes no plan.
    Due,
    Gone,
    Open,
    Waiting,
    Kept,
    Busy,
    Doubtful,
    Reopened,
    Failed,
}

/// The annotation that a job gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Level {
    Notice,
    Warning,
    Error,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Verdict {
    pub outcome: Outcome,
    /// A preview that stays on purpose has `NothingToDo`.
    pub result: RunResult,
    pub exit_code: u8,
    /// A few words that follow "The preview". The comment has them, so they name no person, account or repository.
    pub headline: String,
    /// Whole sentences.
    pub details: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub level: Option<Level>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub commands: Vec<NextCommand>,
    /// What the comment says in place of the details.
    #[serde(skip)]
    pub public: &'static str,
    #[serde(skip)]
    pub attention: Option<Attention>,
    /// Whether the run could not find out if the preview needs a person.
    #[serde(skip)]
    pub is_undecided: bool,
    /// Whether the pull request gets no comment about it.
    #[serde(skip)]
    pub is_silent: bool,
    /// Whether it is an error of GitHub or Ebb that concerns other previews alike.
    #[serde(skip)]
    pub is_general: bool,
}

impl Verdict {
    pub(super) fn new(outcome: Outcome, headline: impl Into<String>) -> Verdict {
        Verdict {
            outcome,
            result: RunResult::NothingToDo,
            exit_code: 0,
            headline: headline.into(),
            details: String::new(),
            level: None,
            commands: Vec::new(),
            public: "",
            attention: None,
            is_undecided: false,
            is_silent: false,
            is_general: false,
        }
    }

    pub(super) fn saying(self, level: Level, details: impl Into<String>) -> Verdict {
        Verdict { level: Some(level), details: details.into(), ..self }
    }

    /// A closed preview that stays until a person acts.
    pub(super) fn failed(result: RunResult, details: impl Into<String>) -> Verdict {
        Verdict {
            result,
            exit_code: result.exit_code().max(1),
            public: "The log of the job says why.",
            attention: Some(Attention::NotDeleted),
            ..Verdict::new(Outcome::Failed, "stays, and needs attention").saying(Level::Error, details)
        }
    }

    /// GitHub or Ebb has not answered. That says nothing about the preview, so it sends no mail.
    pub fn unanswered(result: RunResult, details: impl Into<String>) -> Verdict {
        Verdict { attention: None, is_undecided: true, ..Verdict::failed(result, details) }
    }
}
