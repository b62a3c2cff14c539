//! Why a command ends early. Each message is one sentence that names the fix.

use ebb_model::message::with_flags;
use ebb_model::{RunError, RunResult, text};
use ebb_render::command::NextCommand;
use serde_json::{Value, json};

/// cdkd's: 0 done, 1 refused or failed, 2 something is left, 130 interrupted.
pub(crate) type ExitCode = u8;

pub(crate) type Result<T, E = Error> = std::result::Result<T, E>;

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub(crate) struct Error {
    pub(crate) result: RunResult,
    pub(crate) message: String,
    /// AWS's name of the error, if it is one of AWS.
    pub(crate) code: Option<String>,
    /// They stand on lines of their own, below the message.
    pub(crate) commands: Vec<NextCommand>,
}

impl Error {
    pub(crate) fn from_result(result: RunResult, message: impl AsRef<str>) -> Error {
        Error { result, message: text::display(message.as_ref()), code: None, commands: Vec::new() }
    }

    pub(crate) fn new(message: impl AsRef<str>) -> Error {
        Error::from_result(RunResult::Error, message)
    }

    pub(crate) fn invalid(message: impl AsRef<str>) -> Error {
        Error::from_result(RunResult::InvalidRequest, message)
    }

    pub(crate) fn with_command(mut self, effect: &str, command: String) -> Error {
        self.commands.push(NextCommand { effect: effect.to_owned(), command });
        self
    }

    /// Says whether this is AWS's error with this code.
    pub(crate) fn is(&self, code: &str) -> bool {
        self.code.as_deref() == Some(code)
    }

    /// Returns the error as `--json` prints it. It has the members that the output of a teardown always has.
    pub(crate) fn json(&self) -> Value {
        json!({"result": self.result, "exitCode": self.result.exit_code(), "message": self.message})
    }
}

impl From<RunError> for Error {
    fn from(error: RunError) -> Error {
        Error::from_result(error.run_result, with_flags(&error.message))
    }
}

/// Gives `work` up when the person presses Ctrl-C.
pub(crate) async fn until_ctrl_c<T>(work: impl Future<Output = Result<T>>) -> Result<T> {
    tokio::select! {
        biased;
        Ok(()) = tokio::signal::ctrl_c() => Err(Error::from_result(RunResult::Interrupted, "interrupted")),
        result = work => result,
    }
}

/// Returns the higher of two exit codes. For several teardowns, that a part of a stack is left matters more than a refusal.
pub(crate) fn worse(one: ExitCode, other: ExitCode) -> ExitCode {
    one.max(other)
}
