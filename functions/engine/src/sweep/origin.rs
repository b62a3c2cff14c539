//! A sweep with a notice remembers the schedule that has started it. If someone disables, removes or changes that schedule, even
//! in the console of EventBridge Scheduler, the sweep starts no more teardowns.

use ebb_model::{Refusal, Result, text};
use serde::{Deserialize, Serialize};

/// The schedule as it was when its sweep began.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Origin {
    pub group: String,
    pub name: String,
    /// The digest of its input, which can have an external ID.
    input: String,
    /// Scheduler deletes it after this start, so its absence is no objection.
    deletes_itself: bool,
}

/// The schedule as it is now.
pub struct ScheduleNow<'a> {
    pub enabled: bool,
    pub input: &'a str,
}

impl Origin {
    pub fn new(group: &str, name: &str, input: &str, deletes_itself: bool) -> Origin {
        Origin { group: group.to_owned(), name: name.to_owned(), input: digest(input), deletes_itself }
    }

    /// Refuses the sweep's teardowns if someone has objected. `now` is `None` if the schedule does not exist any more.
    pub fn check(&self, now: Option<ScheduleNow<'_>>) -> Result<()> {
        let what = match now {
            None if self.deletes_itself => return Ok(()),
            None => "removed",
            Some(now) if !now.enabled => "disabled",
            Some(now) if digest(now.input) != self.input => "changed",
            Some(_) => return Ok(()),
        };
        let name = text::display(&self.name);
        Err(Refusal::ScheduleChanged.because(format!("someone has {what} the schedule {name} since it started this sweep")))
    }
}

fn digest(input: &str) -> String {
    text::digest(input.as_bytes())
}
