//! The answer to an account that asked for a teardown by event. Such an account cannot read the execution, so Ebb writes the
//! result through the sender's own target role into the sender's state bucket, under an ID that the sender chose.

mod address;
#[cfg(test)]
mod tests;

pub use address::AnswerAddress;
use ebb_engine::RunOutput;
use ebb_model::{Instant, Result, Run, json, run_id};
use serde::{Deserialize, Serialize};

use crate::finished::{Finished, teardown_output};
use crate::objection::ObjectionAnswer;

pub const VERSION: u64 = 10;
/// Senders refuse an answer with a newer `version`, and ignore fields that they do not know. So `version` stays as long as fields
/// are only added, and `formVersion` tells the forms apart.
const FIRST_VERSION: u64 = 1;
/// Where the answers are in the sender's state bucket.
pub const FOLDER: &str = "ebb/answers/";

/// What Ebb says about a request. It is written when the check has passed, and again when the execution has ended.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Answer {
    /// Which fields it can have. `None` for those of version 1.
    form_version: Option<u64>,
    /// The oldest form whose readers understand it.
    version: u64,
    /// ARN of the execution, in the app's account.
    pub execution: String,
    /// While the teardown runs: the key of its run record in the same bucket. The record appears once the stack is locked.
    pub run_record: Option<String>,
    /// When the execution has ended: its output, or its Cause if it failed.
    pub output: Option<RunOutput>,
    /// In place of `output`: what Ebb has kept or saved for a request with `objection`.
    pub objection: Option<ObjectionAnswer>,
}

/// Why an object is no [`Answer`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unreadable {
    #[error("the answer has version {0}, which only a newer version of Ebb reads")]
    Newer(u64),
    #[error("the object is not an answer of Ebb")]
    Malformed,
}

impl Answer {
    /// Returns the answer for a teardown that has passed its check. It says where the run record will be.
    pub fn accepted(run: &Run) -> Answer {
        let run_record = Some(run.key().run_record(&run.run_id));
        Answer { run_record, ..Answer::for_execution(&run.execution) }
    }

    /// Returns the answer for an execution that has ended: the output of its teardown, or what Ebb has done about its objection.
    pub fn ended(finished: &Finished) -> Answer {
        let objection = ObjectionAnswer::from_finished(finished);
        Answer {
            output: objection.is_none().then(|| teardown_output(finished)),
            objection,
            ..Answer::for_execution(&finished.execution)
        }
    }

    fn for_execution(execution: &str) -> Answer {
        let execution = execution.to_owned();
        Answer { form_version: Some(VERSION), version: FIRST_VERSION, execution, run_record: None, output: None, objection: None }
    }

    /// Reads an answer. The error says whether it is of a newer version, or is no answer at all.
    pub fn parse(body: &[u8]) -> Result<Answer, Unreadable> {
        match json::member(body, "version") {
            Some(FIRST_VERSION..=VERSION) => serde_json::from_slice(body).map_err(|_| Unreadable::Malformed),
            Some(newer) if newer > VERSION => Err(Unreadable::Newer(newer)),
            _ => Err(Unreadable::Malformed),
        }
    }
}

/// A value for `answerId`. `unique` is any text that no other sender has in the same millisecond. The ID has the form of a run's,
/// so its name says when the answer is old.
pub fn new_id(unique: &str, now: Instant) -> String {
    run_id(unique, now)
}

/// Returns the key of the answer with this ID in the sender's state bucket.
pub fn key(id: &str) -> String {
    format!("{FOLDER}{id}.json")
}
