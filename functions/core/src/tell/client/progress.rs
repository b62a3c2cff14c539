//! How far a run is: the part of its record that the command shows.

use serde::{Deserialize, Serialize};

use crate::base::text;
use crate::teardown::effects::{self, EffectGroup};
use crate::{CriticalPath, Graph, Millis, ResourceRecord, RunRecord, Status};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RunProgress {
    pub resources: Vec<ResourceProgress>,
    /// The typical time until the end.
    pub left_ms: Option<Millis>,
    /// Only in a dry run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub effects: Vec<EffectGroup>,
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
    /// Only in a dry run.
    pub construct_path: Option<String>,
    /// `Waiting` also during its preflight check.
    #[serde(deserialize_with = "crate::base::json::or_default")]
    pub status: Status,
    /// How long its delete has taken, or takes so far.
    pub ms: Option<Millis>,
    /// Whether its preflight check has found protection or data.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_guarded: bool,
    /// Why it is not deleted.
    pub why: Option<String>,
}

/// The longest reason, in bytes. The report has all of it.
const MAX_WHY: usize = 200;

impl RunProgress {
    /// `graph` has the resources that the states still record.
    pub fn of(record: &RunRecord, graph: Option<&Graph>, now: Millis) -> RunProgress {
        let spent = |row: &ResourceRecord| match row.started_at {
            0 => None,
            started if row.is_being_deleted() => Some(now.saturating_sub(started)),
            started => (row.status == Status::Deleted).then(|| row.ended_at.saturating_sub(started)),
        };
        let resource = |(id, row): (&String, &ResourceRecord)| ResourceProgress {
            id: text::display(id),
            resource_type: text::display(&row.resource_type),
            physical_id: record.run.dry_run.then(|| text::brief(&row.physical_id, MAX_WHY)),
            construct_path: row.construct_path.clone().filter(|_| record.run.dry_run),
            status: if row.status.is_settled() || row.is_being_deleted() { row.status } else { Status::Waiting },
            ms: spent(row),
            is_guarded: row.guard().is_some(),
            why: row.message.as_deref().filter(|_| row.status != Status::Deleted).map(|why| text::brief(why, MAX_WHY)),
        };
        let left_ms = graph.map(|graph| {
            let row = |node: usize| record.resources.get(graph.nodes()[node].id.as_str());
            let seconds = |node: usize| row(node).and_then(spent).map_or(0.0, |ms| ms as f64 / 1000.0);
            (CriticalPath::of(graph).left(seconds) * 1000.0) as Millis
        });
        let effects = if record.run.dry_run { effects::of(record) } else { Vec::new() };
        RunProgress { resources: record.resources.iter().map(resource).collect(), left_ms, effects }
    }
}
