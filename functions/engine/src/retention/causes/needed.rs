//! Retains the resources that another stack needs, although it does not record them. [`crate::neighbours`] finds them. Nothing of
//! this is written into the state: the next run asks the neighbours again.
//!
//! For example, a function of another stack uses the table `Orders`. The table is retained, and so are its key and its auto
//! scaling, because it must continue to work.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::Caution;

use super::blocking_survivors;
use crate::marks::Spared;
use crate::needs::{Cause, Ending, Links, NeededSurvivor, Survivor, retain_with};
use crate::neighbours::{Need, NeighbourVerdict};
use crate::{Graph, RunRecord};

/// At most this many resources get a warning that they stay for another stack. The report has all of them.
const WARNED: usize = 12;

impl NeighbourVerdict {
    /// Notes that something outside the run needs the resource `id`. Of several needs for one resource, the first wins. The
    /// neighbours' own uses come first.
    pub fn add_need(&mut self, id: &str, need: Need) {
        self.needed.entry(id.to_owned()).or_insert(need);
    }

    /// Adds what the leftovers of other stacks need, and then what an earlier teardown has left on purpose.
    pub fn add_marked(&mut self, marks: &Spared) {
        for (id, why) in &marks.occupied {
            self.add_need(id, Need::Hold(why.clone()));
        }
        for (id, why) in marks.needed.iter().chain(&marks.left_on_purpose) {
            self.add_need(id, Need::Retain(why.clone()));
        }
    }
}

/// Lets the resources in `needed` (by `stack/LogicalId`) stay, with all that they need in order to work. It skips a resource
/// whose delete has begun, or that another stack records. It does not skip one that its policy retains: a retained table that
/// another stack uses also keeps its auto scaling.
pub(crate) fn retain_for_others(record: &mut RunRecord, graph: &Graph, needed: &BTreeMap<String, Need>) {
    let (links, mut warnings, mut staying) = (Links::from_graph(graph, &record.run.region), Vec::new(), Vec::new());
    for &node in graph.by_id() {
        let id = &graph.nodes()[node].id;
        let Some((need, row)) = needed.get(id).zip(record.resources.get_mut(id)) else { continue };
        let is_open = row.is_open() && row.stay.shared.is_none();
        let (cause, ending, why, warning) = match need {
            // No one has to act on this, so only the report says it.
            Need::OwnEntriesOnly(_) => {
                row.delete.own_entries_only |= is_open;
                continue;
            }
            Need::Hold(why) if is_open => (Cause::Occupied, Ending::OCCUPIED, why, format!("{id} stays: {why}")),
            Need::Retain(why) if is_open || row.is_retained() => {
                (Cause::Neighbour, Ending::NEEDED, why, format!("{id} is retained: {why}"))
            }
            Need::Hold(_) | Need::Retain(_) => continue,
        };
        // A sweep tears this member of a cycle down a second time, which can delete the resource. A warning that it stays would
        // then be wrong.
        let run = &record.run;
        let is_repeated = cause == Cause::Occupied && run.is_in_sweep() && !run.dry_run && !run.goes_with.is_empty();
        warnings.extend((is_open && !is_repeated).then_some(warning));
        ending.give(record, id, why);
        staying.push((NeededSurvivor { survivor: Survivor { node, cause }, why }, ending));
    }
    // What stays in the state comes first. A resource that is needed both by that and by a retained one then stays in the state,
    // too, and does not become a leftover.
    staying.sort_by_key(|(_, ending)| *ending != Ending::OCCUPIED);
    // Only the first wave of a run asks whether retained resources still exist.
    let asks = !staying.is_empty() && record.step == 0;
    let mut retained = BTreeSet::new();
    for (needed, ending) in staying {
        let survivor = needed.survivor.node;
        let with = retain_with(&links, record, needed, ending);
        if ending == Ending::NEEDED {
            retained.insert(survivor);
            retained.extend(with);
        }
    }
    for node in retained.into_iter().filter(|&node| !links.all_needed(node).is_empty() || !links.needed_outside(node).is_empty())
    {
        record.resources.entry(graph.nodes()[node].id.clone()).and_modify(|row| row.stay.needs_outside = true);
    }
    if asks {
        blocking_survivors::mark(graph, &links, &mut record.resources);
    }
    for warning in warnings.iter().take(WARNED) {
        record.warn(Caution::StaysForOther, warning);
    }
}
