//! How far a run is: the part of its record that the command shows.

pub mod waits;

use std::time::Duration;

use ebb_engine::plan::EffectGroup;
use ebb_engine::stored::record::LastCall;
use ebb_engine::{CriticalPath, Graph, ResourceRecord, RunRecord, Status, plan};
use ebb_model::{Code, Instant, Preflight, Reason, Remedy, text};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RunProgress {
    pub resources: Vec<ResourceProgress>,
    /// The typical time until the end.
    #[serde(rename = "leftMs", with = "ebb_model::time::optional_millis", default)]
    pub time_left: Option<Duration>,
    /// Only in a dry run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub effects: Vec<EffectGroup>,
    /// For a teardown that has passed its checks, if the question asks for it: its resources and effects as a plan shows them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub plan: Option<Box<RunProgress>>,
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ResourceProgress {
    /// `stack/LogicalId`.
    pub id: String,
    #[serde(rename = "type")]
    pub resource_type: String,
    /// Only in a dry run, because a teardown is asked again and again.
    pub physical_id: Option<String>,
    pub construct_path: Option<String>,
    /// `Waiting` also during its preflight check.
    pub status: Status,
    /// How long its delete has taken, or takes so far.
    #[serde(rename = "ms", with = "ebb_model::time::optional_millis", default)]
    pub took: Option<Duration>,
    /// Whether its preflight check has found protection or data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_guarded: bool,
    /// Why it is not deleted.
    pub why: Option<String>,
    /// For a delete that AWS has not finished, or a check that Ebb repeats.
    pub wait: Option<ResourceWait>,
    /// The resource of this stack whose part it is, if another stack records that one and will delete the part with it.
    pub part_of: Option<String>,
}

/// What a resource waits for, and until when. `why` has the details.
#[serde_with::skip_serializing_none]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ResourceWait {
    #[serde(rename = "for")]
    pub awaited: Awaited,
    /// When Ebb stops waiting. `None` if that is when the rest of the run has ended.
    pub until: Option<Instant>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Awaited {
    /// Something uses the resource. If someone removes that, the delete finishes.
    EndOfUse,
    /// AWS releases a blocker by itself.
    Release,
    /// Ebb retries another error.
    EndOfError,
    /// The check has had no answer.
    Check,
    /// AWS or a handler is deleting it.
    Delete,
}

impl ResourceWait {
    /// Returns what the resource waits for, and until when, or `None` if it does not wait.
    fn from_row(row: &ResourceRecord) -> Option<ResourceWait> {
        if row.is_being_deleted() && matches!(row.delete.last_call, Some(LastCall::Waits { .. })) {
            return Some(ResourceWait { awaited: Awaited::EndOfUse, until: None });
        }
        let is_in_use = row.delete.remedy == Some(Remedy::EndUse)
            || row.delete.callback_context.error.as_ref().is_some_and(|error| error.in_use);
        let awaited = match row.reason {
            _ if !row.delete.waits_until.is_set() => return None,
            _ if !row.is_being_deleted() => Awaited::Check,
            None => Awaited::Delete,
            Some(Reason::Ebb(Code::NotReleased)) => Awaited::Release,
            // A database that AWS is still creating gives the same error as one that is in use.
            Some(_) if matches!(row.delete.remedy, Some(Remedy::Wait(_))) => Awaited::EndOfError,
            Some(_) if is_in_use => Awaited::EndOfUse,
            Some(_) => Awaited::EndOfError,
        };
        Some(ResourceWait { awaited, until: Some(row.delete.waits_until) })
    }
}

/// Why a resource is not deleted.
fn why(row: &ResourceRecord) -> Option<&str> {
    match &row.check.result {
        _ if row.status == Status::Deleted => None,
        Some(Preflight::Unknown { message, .. }) if row.is_open() => Some(message),
        _ => row.message.as_deref(),
    }
}

/// The longest reason, in bytes. The report has all of it.
const MAX_WHY: usize = 200;

impl RunProgress {
    /// Returns how far a run is, by its record: the status of each resource and, with a `graph`, the typical time until the end.
    /// `graph` has the resources that the states still record.
    pub fn from_record(record: &RunRecord, graph: Option<&Graph>, now: Instant) -> RunProgress {
        let spent = |row: &ResourceRecord| match row.delete.started_at {
            started if !started.is_set() => None,
            started if row.is_being_deleted() => Some(now - started),
            started => (row.status == Status::Deleted).then(|| row.delete.ended_at - started),
        };
        // The first wave can find that the data of a marked key is gone. The run then deletes what it was going to leave.
        let is_decided = record.run.dry_run || record.has_begun() || record.ended.is_some();
        let resource = |(id, row): (&String, &ResourceRecord)| ResourceProgress {
            id: text::display(id),
            resource_type: text::display(&row.resource_type),
            physical_id: record.run.dry_run.then(|| text::brief(&row.physical_id, MAX_WHY)),
            construct_path: row.construct_path.clone(),
            status: if is_decided && row.status.is_settled() || row.is_being_deleted() { row.status } else { Status::Waiting },
            took: spent(row),
            is_guarded: row.guard().is_some(),
            why: why(row).map(|why| text::brief(why, MAX_WHY)),
            wait: ResourceWait::from_row(row),
            part_of: row.stay.shared.as_ref().and_then(|shared| shared.part_of.clone()),
        };
        let time_left = graph.map(|graph| {
            let row = |node: usize| record.resources.get(graph.nodes()[node].id.as_str());
            let seconds = |node: usize| row(node).and_then(spent).map_or(0.0, |spent| spent.as_secs_f64());
            Duration::from_millis((CriticalPath::left_of_run(graph, record, now, seconds) * 1000.0) as u64)
        });
        let effects = if record.run.dry_run { plan::effects_in_record(record) } else { Vec::new() };
        RunProgress {
            resources: record.resources.iter().filter(|(_, row)| !record.has_found_gone(row)).map(resource).collect(),
            time_left,
            effects,
            plan: None,
        }
    }

    /// Returns what a teardown deletes and what is lost with that, or `None` while its checks can still refuse it or change that.
    /// `graph` has the resources that the states still record.
    pub fn plan_of_teardown(record: &RunRecord, graph: Option<&Graph>) -> Option<Box<RunProgress>> {
        if !record.takes_effect() {
            return None;
        }
        let mut plan = RunProgress::from_record(&record.as_dry_run(graph)?, None, record.at);
        // Only a dry run tries whether another option would delete what stays.
        for affected in plan.effects.iter_mut().flat_map(|group| &mut group.resources) {
            affected.option = None;
        }
        Some(Box::new(plan))
    }
}

#[cfg(test)]
mod tests;
