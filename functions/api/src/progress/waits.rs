//! What a running teardown or sweep waits for.

use ebb_model::request::label;
use ebb_model::{Instant, text};
use serde::{Deserialize, Serialize};

use super::{Awaited, ResourceProgress, ResourceWait};
use crate::list::HeldLock;

/// Why a teardown does not go on, other than for AWS.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "for", rename_all = "camelCase")]
pub enum Wait {
    /// Another owner holds the lock of `stack`, which can be a nested one. At `until`, the teardown gives up.
    Lock { stack: String, lock: HeldLock, until: Instant },
    /// The parameter `Paused` is true.
    Pause,
}

impl Wait {
    /// Says for people what the teardown waits for. `when` writes a time.
    /// The words stay the same while the wait does, so that they are printed once.
    pub fn in_words(&self, when: &dyn Fn(Instant) -> String) -> String {
        let Wait::Lock { stack, lock: HeldLock { owner, operation, is_of_ebb, .. }, until } = self else {
            return "Waiting because Ebb is paused, until someone sets its parameter Paused to false".to_owned();
        };
        let holder = match (owner.as_str(), operation.as_str()) {
            _ if *is_of_ebb => format!("another teardown holds it ({owner})"),
            ("", _) => "its holder is not known".to_owned(),
            (_, "") => format!("{owner} holds it"),
            _ => format!("{owner} holds it for {operation}"),
        };
        text::display(&format!("Waiting for the lock of {stack}, at most until {}: {holder}", when(*until)))
    }
}

impl ResourceProgress {
    /// Why a resource of `stack` waits, until when, and what a person can do. `None` if it does not wait.
    pub fn wait_in_words(&self, stack: &str, when: &dyn Fn(Instant) -> String) -> Option<String> {
        let (wait, name) = (self.wait?, label::logical_id(stack, &self.id));
        let what = match wait.awaited {
            Awaited::EndOfUse => format!("{name} cannot be deleted yet"),
            Awaited::Release => format!("{name} waits for AWS"),
            Awaited::EndOfError => format!("Ebb retries the delete of {name}"),
            Awaited::Check => format!("Ebb repeats the check of {name}"),
            Awaited::Delete => format!("{name} is still being deleted"),
        };
        let why = self.why.as_ref().map(|why| format!(" ({why})")).unwrap_or_default();
        let help = match wait.awaited {
            Awaited::EndOfUse => ". If you remove what uses it before then, the teardown can finish",
            _ => "",
        };
        Some(text::display(&format!("{what}{why}. Ebb waits {}{help}", wait.end_in_words(when))))
    }
}

impl ResourceWait {
    /// Says until when Ebb waits, in words that complete "Ebb waits". `when` writes a time.
    pub fn end_in_words(self, when: &dyn Fn(Instant) -> String) -> String {
        match self.until {
            Some(until) => format!("at most until {}", when(until)),
            None => "until it has deleted the rest".to_owned(),
        }
    }
}

/// The stacks that a running sweep has chosen.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SweepChoice {
    pub stacks: Vec<ChosenBySweep>,
    /// How many locations have no choice yet, or cannot be read.
    pub unread: usize,
}

/// The texts are display-safe.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ChosenBySweep {
    pub stack: String,
    pub region: String,
    pub account: String,
    pub owner: Option<String>,
    /// The number of its location in the request.
    pub location: usize,
    /// The earlier time for which another sweep has announced it.
    pub earlier: Option<Instant>,
    /// During a notice: a few words that say why the sweep will not delete it after all.
    pub spared: Option<String>,
    /// The first resources whose data its teardown deletes.
    pub lost_data: Vec<String>,
}
