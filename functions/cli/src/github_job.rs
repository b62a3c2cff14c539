//! What `ebb previews delete` does in a job on GitHub: it reads the event, and writes the summary and the annotations.
//!
//! <https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-commands>

use std::io::Write;

use clap::Command;
use ebb_model::{RunResult, text};
use ebb_render::previews::{Level, summary};
use serde_json::Value;

use crate::error::{Error, Result};
use crate::screen::Screen;
use crate::usage;

const CANCELLED: &str =
    "The job was cancelled, but what it has started goes on in AWS. `ebb history` lists its runs, and `ebb stop NAME` ends one.";

pub(crate) struct GitHubJob {
    /// It writes to the same stream as the command's own lines, because the runner does not keep two streams in order.
    log: Screen,
    /// The word with which the runner reads workflow commands again.
    resume: String,
    /// The names of the Action's inputs, if the Action has started the command. A workflow can pin an older Action, so this
    /// variable must keep its meaning.
    inputs: Vec<String>,
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// Says whether GitHub's runner has started the command.
pub(crate) fn is_running() -> bool {
    variable("GITHUB_EVENT_NAME").is_some()
}

/// Says whether the job runs in this repository.
pub(crate) fn is_of(repository: &str) -> bool {
    variable("GITHUB_REPOSITORY").is_none_or(|own| own.eq_ignore_ascii_case(repository))
}

impl GitHubJob {
    /// Returns the job, if the process is an `ebb previews delete` in one. The log shows names from states and the reasons of keeps,
    /// so from here on the runner reads no line as a workflow command.
    pub(crate) fn begin(definition: &Command) -> Option<GitHubJob> {
        if !is_running() {
            return None;
        }
        let matches = definition.clone().ignore_errors(true).try_get_matches().ok()?;
        matches.subcommand_matches("previews")?.subcommand_matches("delete")?;
        let job = GitHubJob {
            log: Screen::new(usage::typed_words().iter().any(|word| word == "--json"), false),
            resume: format!("{:032x}", fastrand::u128(..)),
            inputs: variable("EBB_ACTION_INPUTS").unwrap_or_default().split_whitespace().map(str::to_owned).collect(),
        };
        job.log.line(format!("::stop-commands::{}", job.resume));
        Some(job)
    }

    /// Returns the pull request whose close or reopening has started the job. Without one, the run is a night.
    pub(crate) fn pull_request(&self) -> Result<Option<u64>> {
        let name = variable("GITHUB_EVENT_NAME").unwrap_or_default();
        let payload = if name.starts_with("pull_request") { read_event()? } else { Value::Null };
        match started_by(&name, &payload) {
            Start::PullRequest(number) => Ok(Some(number)),
            Start::Night => Ok(None),
            // A team's own script may run a night on any event.
            Start::Other(_) if self.inputs.is_empty() => Ok(None),
            Start::Other(event) => Err(Error::invalid(format!(
                "the input previews does not work with the event {event}. Start the job with pull_request or pull_request_target and \
                 the type closed or reopened, with schedule, or with workflow_dispatch. For other events, name the stacks in the input stack"
            ))),
        }
    }

    /// Writes `lock-wait` for `--lock-wait` if the reader has set inputs, and no flags.
    pub(crate) fn in_readers_words(&self, message: &str) -> String {
        with_input_names(message, &self.inputs)
    }

    /// Ends the job's log with the annotations, and writes its summary.
    pub(crate) fn report(&self, annotations: &[(Level, String)], summary: &str) {
        self.log.line(format!("::{}::", self.resume));
        for (level, message) in annotations {
            self.log.line(annotation(*level, message));
        }
        let Some(path) = variable("GITHUB_STEP_SUMMARY") else { return };
        let file = std::fs::OpenOptions::new().append(true).create(true).open(path);
        if let Err(error) = file.and_then(|mut file| file.write_all(summary.as_bytes())) {
            self.log.line(annotation(Level::Warning, &format!("Ebb could not write the job's summary: {error}")));
        }
    }

    /// Reports an error that has ended the whole run.
    pub(crate) fn report_error(&self, error: &Error) {
        let message = match error.result {
            RunResult::Interrupted => CANCELLED.to_owned(),
            _ => self.in_readers_words(&error.message),
        };
        let title = error.result.name();
        self.report(&[(Level::Error, format!("{title}: {message}"))], &summary::of_error(title, &message, &error.commands));
    }
}

#[derive(Debug, PartialEq, Eq)]
enum Start {
    PullRequest(u64),
    Night,
    /// The event in words.
    Other(String),
}

fn read_event() -> Result<Value> {
    let body = std::fs::read(variable("GITHUB_EVENT_PATH").unwrap_or_default()).ok();
    body.and_then(|body| serde_json::from_slice(&body).ok()).ok_or_else(|| {
        Error::invalid("GITHUB_EVENT_PATH names no file with the job's event: name the pull request with --number")
    })
}

/// <https://docs.github.com/en/webhooks/webhook-events-and-payloads#pull_request>
fn started_by(event: &str, payload: &Value) -> Start {
    let action = payload["action"].as_str().unwrap_or_default();
    match (event, action, payload["pull_request"]["number"].as_u64()) {
        ("schedule" | "workflow_dispatch", _, _) => Start::Night,
        ("pull_request" | "pull_request_target", "closed" | "reopened", Some(number)) => Start::PullRequest(number),
        (_, "", _) => Start::Other(text::display(event)),
        _ => Start::Other(text::display(&format!("{event} with the type {action}"))),
    }
}

fn annotation(level: Level, message: &str) -> String {
    let level = match level {
        Level::Notice => "notice",
        Level::Warning => "warning",
        Level::Error => "error",
    };
    format!("::{level}::{}", message.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A"))
}

/// A command in backticks stays as it is, so that it can be pasted.
fn with_input_names(message: &str, inputs: &[String]) -> String {
    let mut written = String::new();
    for part in message.split_inclusive('`') {
        let is_command = written.ends_with('`') && part.starts_with("ebb ");
        for word in part.split_inclusive(|c: char| !c.is_ascii_alphanumeric() && c != '-') {
            let name = word.trim_end_matches(|c: char| !c.is_ascii_alphanumeric()).strip_prefix("--");
            let is_input = !is_command && name.is_some_and(|name| inputs.iter().any(|input| input == name));
            written += if is_input { word.trim_prefix("--") } else { word };
        }
    }
    written
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_close_or_a_reopening_names_a_pull_request() {
        let other = |words: &str| Start::Other(words.to_owned());
        for (event, action, expected) in [
            ("pull_request", "closed", Start::PullRequest(42)),
            ("pull_request_target", "reopened", Start::PullRequest(42)),
            ("schedule", "", Start::Night),
            ("workflow_dispatch", "", Start::Night),
            ("pull_request", "synchronize", other("pull_request with the type synchronize")),
            ("pull_request_review", "closed", other("pull_request_review with the type closed")),
            ("push", "", other("push")),
        ] {
            assert_eq!(started_by(event, &json!({"action": action, "pull_request": {"number": 42}})), expected);
        }
    }

    #[test]
    fn flags_become_inputs_except_in_a_command() {
        let inputs = ["remove-protection", "delete-data"].map(str::to_owned);
        let message =
            "Set --remove-protection, or run `ebb destroy Api --remove-protection`. See --delete-data-x or `--delete-data`.";
        let expected =
            "Set remove-protection, or run `ebb destroy Api --remove-protection`. See --delete-data-x or `delete-data`.";
        assert_eq!((with_input_names(message, &inputs), with_input_names(message, &[])), (expected.into(), message.into()));
    }

    #[test]
    fn a_message_cannot_begin_a_second_workflow_command() {
        assert_eq!(annotation(Level::Error, "100%\r\n::notice::x"), "::error::100%25%0D%0A::notice::x");
    }
}
