//! Schedules of EventBridge Scheduler that start Ebb, as the app and its clients tell each other about them.

mod stamp;

use std::ops::Range;

use ebb_model::{Instant, Request, Result, RunResult, text};
use serde::{Deserialize, Serialize};
use serde_json::Value;
pub use stamp::Stamp;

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
    pub fn from_input(input: &str) -> Starts {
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
    /// For a schedule that exists: no start is before this time, and a rate counts from it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first: Option<Instant>,
}

/// Why a sweep with a notice is refused if the app has no topic.
pub const NOTICE_WITHOUT_TOPIC: &str = "no mail can announce the stacks, because Ebb has no topic for mails, so it refuses a sweep with a notice: set Mail to an address, or ResultTopicArn to the ARN of an SNS topic, with `infra/configure` or in the CDK construct";

/// Refuses a request for a schedule that has `confirmResources`, unless it is a dry run.
/// A confirmation is meant for one teardown. A schedule would repeat it, also after someone has saved that data.
pub fn refuse_confirmations(request: &Request) -> Result<()> {
    if request.dry_run || request.confirm_resources.is_empty() {
        return Ok(());
    }
    Err(RunResult::InvalidRequest.because(
        "`confirmResources` is not possible in a schedule, because it would delete data that someone saves later: take it out, and start that teardown yourself",
    ))
}

/// Stands for an external ID, which nothing shows. No request takes it.
pub const HIDDEN_ID: &str = "<external ID>";

/// What a schedule sets apart from its times.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Settings {
    /// By how many minutes a start may be late.
    pub window_minutes: u64,
    /// The input of its executions, with [`HIDDEN_ID`] for each external ID. `null` if it is not JSON.
    pub input: Value,
}

impl Settings {
    /// Returns the settings as people may see them: the input lacks Ebb's stamp, and its external IDs are hidden.
    pub fn from_definition(definition: &Definition) -> Settings {
        let mut input: Value = serde_json::from_str(&definition.input).unwrap_or_default();
        Stamp::remove_from(&mut input);
        hide_ids(&mut input);
        Settings { window_minutes: definition.window_minutes, input }
    }
}

/// Hides the value of each field whose name begins with `external`, at any depth, except under `tags`.
/// A misspelt field holds the same secret. Tags are the user's own words.
fn hide_ids(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(hide_ids),
        Value::Object(fields) => {
            for (name, value) in fields.iter_mut().filter(|(name, value)| *name != "tags" && !value.is_null()) {
                if name.to_ascii_lowercase().starts_with("external") { *value = HIDDEN_ID.into() } else { hide_ids(value) }
            }
        }
        _ => {}
    }
}

/// A schedule that exists.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ListedSchedule {
    pub name: String,
    pub group: String,
    pub expression: String,
    pub timezone: String,
    pub enabled: bool,
    pub starts: Starts,
    /// `None` if it does not start again.
    pub next_start: Option<Instant>,
    /// Why its next start will be refused.
    pub problem: Option<String>,
    pub settings: Settings,
}

/// All schedules that start the app.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Schedules {
    pub schedules: Vec<ListedSchedule>,
    /// Why the list may be incomplete.
    pub warnings: Vec<String>,
    /// The sweeps that run. `None` if the app cannot tell.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sweeps: Option<Vec<RunningSweep>>,
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RunningSweep {
    pub name: String,
    pub execution: String,
    /// The end of its notice, while it waits.
    pub until: Option<Instant>,
    /// Such a sweep obeys a change of its schedule.
    pub has_notice: bool,
    /// What it still does, and the command that stops it, for a client that has no words of its own.
    pub lines: Vec<String>,
}

impl RunningSweep {
    /// Says for people what the sweep still deletes. `when` writes a time.
    pub fn in_words(&self, when: &dyn Fn(Instant) -> String) -> String {
        let name = text::display(&self.name);
        let unless = "but nothing while its schedule is disabled, removed or changed";
        match self.until {
            Some(at) => format!("the sweep {name} deletes what it has announced {}, {unless}", when(at)),
            None if self.has_notice => format!("the sweep {name} still runs, and deletes what it has announced, {unless}"),
            None => format!("the sweep {name} still runs, and deletes what it has chosen"),
        }
    }
}

/// What the first start of a schedule would do, if nothing changes until then.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Preview {
    pub starts: Starts,
    pub next_start: Instant,
    pub deletes: Vec<ChosenStack>,
    /// Why the start would be refused, and which accounts or stacks need attention.
    pub warnings: Vec<String>,
    /// The same for people, so that every client prints the same words.
    pub lines: Vec<String>,
    /// Which of the lines list `deletes`, beginning with their heading. The command prints a table in their place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lines_of_deletes: Option<Range<usize>>,
    /// Why the guardrails refuse every start, whichever stacks exist by then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub refusal: Option<ebb_model::RunError>,
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ChosenStack {
    pub account: String,
    pub stack: String,
    pub region: String,
    pub owner: Option<String>,
    pub deployed_at: Option<Instant>,
    pub last_push_at: Option<Instant>,
    /// The first resources whose data would be lost.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost_data: Vec<String>,
    /// How its last teardown has failed, in a few words, if that still needs attention.
    pub last_teardown: Option<String>,
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{Definition, Settings, Starts};

    #[test]
    fn the_settings_have_no_external_id() {
        let with = |id: &str| {
            let select = json!({"tags": {"external": "yes"}});
            json!({"request": {"externalID": id, "target": {"externalId": id}, "accounts": [{"externalId": id}], "select": select}})
        };
        let input_of = |input: String| Settings::from_definition(&Definition { input, ..Definition::default() }).input;
        assert_eq!(input_of(with("hunter2").to_string()), with("<external ID>"));
        assert_eq!(input_of("{externalId: hunter2}".to_owned()), json!(null));
    }

    #[test]
    fn the_input_says_which_machine_it_is_for() {
        let cases: serde_json::Value = serde_json::from_str(include_str!("../../../../tests/schedule-inputs.json")).unwrap();
        for (kind, starts) in [("teardown", Starts::Teardown), ("sweep", Starts::Sweep)] {
            for input in cases[kind].as_array().unwrap() {
                assert_eq!(Starts::from_input(&input.to_string()), starts, "{input}");
            }
        }
        assert_eq!(Starts::from_input("{name: due}"), Starts::Teardown);
    }
}
