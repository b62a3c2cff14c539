//! What Ebb has done about an objection. It is the output of the execution, a part of the sender's answer, and the detail of an event.

use ebb_model::json::is_default;
use ebb_model::{Instant, RunError, RunResult, text};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::FIELD;
use crate::finished::{DETAIL_VERSION, Finished};
use crate::keeps::KeepAnswer;
use crate::saving::RetainAnswer;

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct ObjectionAnswer {
    /// The sender.
    pub account: String,
    /// The stacks of the request that Ebb has found.
    pub stacks: Vec<String>,
    /// Why a name in a keep does not mean one stack. If there is one, no stack is kept.
    pub wrong_names: Vec<Trouble>,
    pub keeps: Vec<KeepOfStack>,
    pub retain: Option<RetainAnswer>,
    pub warnings: Vec<String>,
}

/// It has either an `answer` or an `error`.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct KeepOfStack {
    pub stack: String,
    pub region: String,
    pub answer: Option<KeepAnswer>,
    pub error: Option<Trouble>,
    /// A notice that names the stack, and that ends only after the keep.
    pub notice: Option<Notice>,
    /// Whether Ebb knows that the stack is gone, so that the keep protects only leftovers.
    #[serde(default, skip_serializing_if = "is_default", rename = "isDeleted")]
    pub is_deleted: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Notice {
    pub sweep: String,
    pub until: Instant,
    pub only_leftovers: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct Trouble {
    pub result: RunResult,
    pub message: String,
}

impl From<RunError> for Trouble {
    fn from(error: RunError) -> Self {
        Trouble { result: error.run_result, message: text::brief(&error.message, 800) }
    }
}

impl ObjectionAnswer {
    /// In bytes of JSON, for what a `retain` has saved. One call sends the event to two buses, and takes 256 KiB.
    pub const ROOM_OF_SAVING: usize = 96 * 1024;

    /// Returns the output of the execution: this answer under the field `objection`.
    pub fn output(&self) -> Value {
        json!({ FIELD: self })
    }

    /// Reads the answer from an execution's output. `None` for a teardown, and for an objection that Ebb has refused.
    pub fn from_finished(finished: &Finished) -> Option<Self> {
        let output: Value = serde_json::from_str(finished.output.as_deref()?).ok()?;
        Self::deserialize(output.get(FIELD)?).ok()
    }

    /// Returns the notification `Ebb Objection Answered`, which is sent as an event only.
    /// Its type differs from that of a teardown, so that no program takes the stack for deleted. No one needs a mail.
    pub fn notification(&self, execution: &str, app: &str) -> Value {
        let detail = json!({"version": DETAIL_VERSION, "app": app, "execution": execution, FIELD: self});
        json!({"detailType": "Ebb Objection Answered", "detail": detail, "skipsMail": true})
    }
}
