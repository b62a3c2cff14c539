//! Resources that another stack needs, although it does not record them. [`crate::stays::neighbours`] finds them. Nothing of this is
//! written into the state: the next run asks the neighbours again.

use std::collections::BTreeMap;

use super::kept_with::keep_needed;
use super::{existence, parents};
use crate::base::text;
use crate::stays::neighbours::Need;
use crate::{Code, Graph, ResourceRecord, RunRecord, Status};

/// How many of these resources get a warning. The report has all of them.
const WARNED: usize = 12;

/// Applies `needed`, which has the resources by `stack/LogicalId`. A resource whose delete has begun does not change, and neither
/// does one that another stack records.
pub fn keep_for_others(record: &mut RunRecord, graph: &Graph, needed: &BTreeMap<String, Need>) {
    let mut warnings = Vec::new();
    for &node in graph.by_id() {
        let id = &graph.nodes()[node].id;
        let Some((need, row)) = needed.get(id).zip(record.resources.get_mut(id)).filter(|(_, row)| is_open(row)) else {
            continue;
        };
        match need {
            Need::OwnEntriesOnly(_) if row.own_entries_only => {}
            Need::OwnEntriesOnly(why) => {
                row.own_entries_only = true;
                warnings.push(format!("Ebb does not call the handler of {id} and removes only its own entries: {why}"));
            }
            Need::Hold(why) => {
                keep(record, graph, node, Ending { status: Status::Blocked, code: Code::Shared, why });
                warnings.push(format!("{id} stays: {why}"));
            }
            Need::Retain(why) => {
                retain(record, graph, node, why);
                warnings.push(format!("{id} is retained: {why}"));
            }
        }
    }
    // Only the first wave of a run asks whether retained resources still exist.
    if !warnings.is_empty() && record.step == 0 {
        existence::mark(graph, &mut record.resources);
    }
    // These are first, because the execution's output shows only the first warnings.
    record.warnings.splice(0..0, warnings.iter().take(WARNED).map(|warning| text::display(warning)));
}

#[derive(Clone, Copy)]
struct Ending<'a> {
    status: Status,
    code: Code,
    why: &'a str,
}

/// Retains a store, and the keys and secrets that it needs.
fn retain(record: &mut RunRecord, graph: &Graph, node: usize, why: &str) {
    keep(record, graph, node, Ending { status: Status::Retained, code: Code::StillNeeded, why });
    let waiting = record.resources.iter().filter(|(_, row)| row.status == Status::Waiting);
    let waiting: Vec<String> = waiting.map(|(id, _)| id.clone()).collect();
    keep_needed(&record.run, graph, &mut record.resources, record.at);
    for id in waiting {
        if let Some(row) = record.resources.get_mut(&id).filter(|row| row.status == Status::Retained) {
            let message = format!("{} needs it and stays: {why}", graph.nodes()[node].id);
            (row.reason, row.message) = (Some(Code::StillNeeded.into()), Some(text::display(&message)));
        }
    }
}

/// Settles a resource, and with it what configures it, could empty it, or makes it work.
fn keep(record: &mut RunRecord, graph: &Graph, whole: usize, ending: Ending<'_>) {
    let nodes = graph.nodes();
    settle(record, &nodes[whole].id, ending);
    let why = format!("it belongs to {}, which stays: {}", nodes[whole].id, ending.why);
    for &part in graph.by_id().iter().filter(|&&part| is_part(graph, part, whole)) {
        settle(record, &nodes[part].id, Ending { why: &why, ..ending });
    }
}

fn is_part(graph: &Graph, part: usize, whole: usize) -> bool {
    let [part_type, whole_type] = [part, whole].map(|node| graph.nodes()[node].row.resource_type.as_str());
    match part_type {
        // Its entries name functions and queues that the run deletes.
        "Custom::S3BucketNotifications" => false,
        // Most of a stack depends on its key, and no handler can empty a key.
        _ if ebb_types::is_custom_resource(part_type) && whole_type.starts_with("AWS::KMS::") => false,
        _ if ebb_types::find(whole_type).members.contains(&part_type) => graph.needs(part).contains(&whole),
        _ => parents::belongs_to(graph, part, whole),
    }
}

/// The result of a preflight check that is in flight does not count any more.
fn settle(record: &mut RunRecord, id: &str, Ending { status, code, why }: Ending<'_>) {
    if let Some(row) = record.resources.get_mut(id).filter(|row| is_open(row)) {
        (row.preflight, row.goes_with_target, row.started_at, row.wave) = (false, false, 0, 0);
        (row.status, row.ended_at) = (status, record.at);
        (row.reason, row.message) = (Some(code.into()), Some(text::display(why)));
    }
}

fn is_open(row: &ResourceRecord) -> bool {
    (row.status == Status::Waiting || row.preflight) && row.shared.is_none()
}
