//! All that a run has to say about one preview.

use ebb_api::previews::Need;
use ebb_engine::previews::Preview;
use ebb_engine::previews::progress::Deleted;
use ebb_model::pull_request::{PullRequest, PullState};
use ebb_model::{Instant, StackRef};
use serde_json::{Value, json};

use super::{Verdict, stack_in_words};

#[derive(Clone, Debug)]
pub struct Row {
    pub verdict: Verdict,
    /// The account of its stacks, if the run has looked in several.
    pub account: Option<String>,
    /// GitHub's last answer, and when the command asked for it.
    pub answer: Option<(PullRequest, Instant)>,
    /// The stacks that the preview had when it was judged.
    pub stacks: Vec<StackRef>,
    /// What is left of it.
    pub left: Preview,
    pub grace_until: Option<Instant>,
    pub deleted: Vec<Deleted>,
    /// The ARN of its first sweep.
    pub execution: Option<String>,
    /// For a plan: the ID with which a real run deletes no more than it says.
    pub plan: Option<String>,
    pub warnings: Vec<String>,
    pub reports: Vec<String>,
}

impl Row {
    pub fn number(&self) -> u64 {
        self.left.number
    }

    /// `The preview of pull request 42 is deleted`.
    pub fn title(&self) -> String {
        let account = self.account.as_ref().map_or_default(|account| format!(" in account {account}"));
        format!("The preview of pull request {}{account} {}", self.number(), self.verdict.headline)
    }

    /// `open`, `closed` or `merged`. `None` if GitHub has not said.
    pub fn pull_request(&self) -> Option<&'static str> {
        Some(match self.answer.as_ref()?.0.state {
            PullState::Open => "open",
            PullState::Closed { .. } => "closed",
            PullState::Merged { .. } => "merged",
        })
    }

    /// Returns a line for each stack of which data is deleted.
    pub fn deleted_data(&self) -> Vec<String> {
        let with_data = self.deleted.iter().filter(|one| !one.data.is_empty());
        with_data.map(|one| format!("{}: {}", one.stack.stack, one.data.join(", "))).collect()
    }

    /// Says whether the preview needs a person, and what the mail about that says.
    pub fn need(&self) -> Need {
        let Some(cause) = self.verdict.attention else {
            return if self.verdict.is_undecided { Need::AsBefore } else { Need::Nothing };
        };
        let Verdict { details, commands, .. } = &self.verdict;
        let mut lines = vec![format!("{}.", self.title()), String::new()];
        lines.extend(details.split_inclusive(". ").map(|sentence| sentence.trim_end().to_owned()));
        lines.push(String::new());
        lines.extend(self.left.names().iter().map(|stack| format!("Stack: {}", stack_in_words(stack))));
        for command in commands {
            lines.extend([String::new(), format!("{}:", command.effect), command.command.clone()]);
        }
        Need::Attention { cause, message: lines.join("\n") }
    }

    /// The entry in the output of `--json`.
    pub fn json(&self) -> Value {
        let mut entry = json!({"number": self.number()});
        let Verdict { headline, details, .. } = &self.verdict;
        let more = json!({
            "message": format!("The preview {headline}. {details}").trim_end(),
            "account": self.account,
            "pullRequest": self.pull_request(),
            "stacks": self.stacks,
            "execution": self.execution,
            "deletedData": self.deleted_data(),
            "warnings": self.warnings,
            "reports": self.reports,
        });
        for part in [json!(self.verdict), more] {
            for (name, value) in part.as_object().into_iter().flatten().filter(|(_, value)| !value.is_null()) {
                entry[name] = value.clone();
            }
        }
        entry
    }
}
