//! One resource of a report.

use std::time::Duration;

use ebb_engine::{ResourceRecord, RunRecord, Status};
use ebb_model::{Instant, text};
use serde::{Serialize, Serializer};

use crate::report::reason::{advice, name_in, reason};

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ResourceReport {
    /// `stack/LogicalId`.
    pub id: String,
    /// Its place in the CDK app.
    pub construct_path: Option<String>,
    #[serde(rename = "type")]
    pub resource_type: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub physical_id: String,
    /// Its result. `None` if it is a dry run that would delete it.
    pub outcome: Option<Status>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub already: bool,
    pub code: Option<String>,
    /// The reason. For a blocked resource, what blocks it.
    pub reason: Option<String>,
    pub next_step: Option<&'static str>,
    /// The last resource that it had to wait for. For a blocked resource, the one that is the cause.
    pub waited_for: Option<String>,
    #[serde(serialize_with = "iso")]
    pub started_at: Option<Instant>,
    #[serde(serialize_with = "iso")]
    pub ended_at: Option<Instant>,
    /// The time between the two, in milliseconds.
    #[serde(rename = "durationMs", with = "ebb_model::time::optional_millis")]
    pub duration: Option<Duration>,
}

/// All resources in the order in which their deletes started, then those without a delete by ID.
pub(super) fn all(record: &RunRecord) -> Vec<ResourceReport> {
    let mut rows: Vec<ResourceReport> = record.resources.iter().map(|(id, row)| one(record, id, row)).collect();
    // The sort is stable, so equal ones stay in the order of their IDs.
    rows.sort_by_key(|row| row.started_at.unwrap_or(Instant::MAX));
    rows
}

/// The log groups that `deleteLogs` has chosen, by name.
pub(super) fn log_groups(record: &RunRecord) -> Vec<ResourceReport> {
    // The advice is for resources that the state keeps.
    record.traces.log_deletes.iter().map(|(id, row)| ResourceReport { next_step: None, ..one(record, id, row) }).collect()
}

/// Returns the report's entry for one resource, with display-safe texts.
fn one(record: &RunRecord, id: &str, row: &ResourceRecord) -> ResourceReport {
    let planned = record.run.dry_run && row.status == Status::Waiting;
    let (code, message) = reason(row);
    let message = message.map(text::display).or_else(|| match row.status {
        _ if planned && row.delete.own_entries_only => {
            Some("Ebb does not call its handler, and removes only this stack's entries from the bucket's notifications".into())
        }
        _ if planned => None,
        Status::Waiting => Some("its delete had not started when the run ended".into()),
        Status::InFlight | Status::InProgress => {
            Some("its delete had not finished when the run ended; AWS may still finish it".into())
        }
        _ => None,
    });
    let time = |at: Instant| Some(at).filter(|at| at.is_set());
    let (started_at, ended_at) =
        (time(row.delete.started_at), if row.status.is_settled() { time(row.delete.ended_at) } else { None });
    ResourceReport {
        id: text::display(id),
        construct_path: row.construct_path.as_deref().map(text::display),
        resource_type: text::display(&row.resource_type),
        physical_id: text::display(&row.physical_id),
        outcome: (!planned).then_some(row.status.outcome()),
        already: row.delete.already,
        code: code.map(text::display),
        reason: message,
        next_step: if row.status != Status::Deleted { advice(row, &record.run) } else { None },
        waited_for: row.waited_for.as_deref().map(text::display),
        started_at,
        ended_at,
        duration: started_at.zip(ended_at).map(|(from, to)| to - from),
    }
}

impl ResourceReport {
    /// Whether a person has something to do about it.
    pub(super) fn is_left(&self) -> bool {
        match self.outcome {
            Some(outcome) => !matches!(outcome, Status::Deleted | Status::Retained),
            None => self.code.is_some(),
        }
    }

    pub(super) fn name(&self, stack: &str) -> &str {
        name_in(stack, &self.id)
    }
}

fn iso<S: Serializer>(at: &Option<Instant>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(&at.map(text::iso).unwrap_or_default())
}
