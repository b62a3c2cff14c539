//! Schedules of EventBridge Scheduler that start Ebb, as the app and its clients tell each other about them.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Millis;

/// The state machine that a schedule starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, derive_more::Display)]
#[serde(rename_all = "camelCase")]
pub enum Starts {
    #[display("teardown")]
    Teardown,
    #[display("sweep")]
    Sweep,
}

impl Starts {
    /// The machine for which an input was written. Only a sweep has a name or chooses stacks.
    pub fn of(input: &str) -> Starts {
        let input: Value = serde_json::from_str(input).unwrap_or_default();
        let request = input.get("request").unwrap_or(&input);
        let has = |field: &str| request.get(field).is_some();
        if !has("stack") && ["name", "select", "accounts", "accountIds"].into_iter().any(has) {
            Starts::Sweep
        } else {
            Starts::Teardown
        }
    }
}

/// A schedule that someone wants to add.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Definition {
    /// `cron(…)`, `rate(…)` or `at(…)`.
    pub expression: String,
    /// Empty for UTC.
    pub timezone: String,
    /// By how many minutes a start may be late.
    pub window_minutes: u64,
    /// `None` leaves it to the input.
    pub starts: Option<Starts>,
    /// The input of the executions: JSON text.
    pub input: String,
    /// Whether a rate waits once before its first start. Without a start date, Scheduler starts it at once.
    pub waits_first: bool,
}

/// A schedule that exists.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Listed {
    pub name: String,
    pub group: String,
    pub expression: String,
    pub timezone: String,
    pub enabled: bool,
    pub starts: Starts,
    /// `None` if it does not start again.
    pub next_start: Option<Millis>,
    /// Why its next start will be refused.
    pub problem: Option<String>,
}

/// All schedules that start the app.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Schedules {
    pub schedules: Vec<Listed>,
    /// Why the list may be incomplete.
    pub warnings: Vec<String>,
}

/// What the first start of a schedule would do, if nothing changes until then.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Preview {
    pub starts: Starts,
    pub next_start: Millis,
    pub deletes: Vec<ChosenStack>,
    /// Why the start would be refused, and which accounts or stacks need attention.
    pub warnings: Vec<String>,
    /// The same for people, so that every client prints the same words.
    pub lines: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChosenStack {
    pub account: String,
    pub stack: String,
    pub region: String,
}

#[cfg(test)]
mod tests {
    use super::Starts;

    #[test]
    fn the_input_says_which_machine_it_is_for() {
        for (input, starts) in [
            (r#"{"stack": "Shop", "confirm": "Shop"}"#, Starts::Teardown),
            (r#"{"stack": "Shop", "name": "misplaced"}"#, Starts::Teardown),
            (r#"{"name": "due", "select": {"dueTag": "until"}}"#, Starts::Sweep),
            (r#"{"noticeHours": 24, "request": {"name": "due"}}"#, Starts::Sweep),
            ("{name: due}", Starts::Teardown),
        ] {
            assert_eq!(Starts::of(input), starts, "{input}");
        }
    }
}
