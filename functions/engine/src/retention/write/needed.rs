//! Retains the resources that another stack needs, although it does not record them. [`crate::neighbours`] finds them. Nothing of
//! this is written into the state: the next run asks the neighbours again.
//!
//! For example, a function of another stack uses the table `Orders`. The table is retained, and so are its key and its auto
//! scaling, because it must continue to work.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::Caution;

use super::along::{Ending, retain_with};
use super::blocking_survivors;
use crate::needs::{Cause, Survivor};
use crate::neighbours::Need;
use crate::retention::indexed_run::IndexedRun;

/// At most this many resources get a warning that they stay for another stack. The report has all of them.
const WARNED: usize = 12;

/// Lets the resources in `needed` (by `stack/LogicalId`) stay, with all that they need in order to work. It skips a resource
/// whose delete has begun, or that another stack records. It does not skip one that its policy retains: a retained table that
/// another stack uses also keeps its auto scaling.
pub(crate) fn retain_for_others(state: &mut IndexedRun<'_>, needed: &BTreeMap<String, Need>) {
    let (mut warnings, mut staying) = (Vec::new(), Vec::new());
    for &node in state.graph.by_id() {
        let id = state.id(node);
        let Some((need, row)) = needed.get(id).zip(state.row_mut(node)) else { continue };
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
        let run = &state.record.run;
        let is_repeated = cause == Cause::Occupied && run.is_in_sweep() && !run.dry_run && !run.goes_with.is_empty();
        warnings.extend((is_open && !is_repeated).then_some(warning));
        ending.give(state, node, why);
        staying.push((Survivor { node, cause }, why, ending));
    }
    // What stays in the state comes first. A resource that is needed both by that and by a retained one then stays in the state,
    // too, and does not become a leftover.
    staying.sort_by_key(|(_, _, ending)| *ending != Ending::OCCUPIED);
    let has_any = !staying.is_empty();
    let mut retained = BTreeSet::new();
    for (survivor, why, ending) in staying {
        let with = retain_with(state, survivor, why, ending);
        if ending == Ending::NEEDED {
            retained.insert(survivor.node);
            retained.extend(with);
        }
    }
    for node in retained {
        let has_needs = !state.links.all_needed(node).is_empty() || !state.links.needed_outside(node).is_empty();
        if let Some(row) = state.row_mut(node).filter(|_| has_needs) {
            row.stay.needs_outside = true;
        }
    }
    if has_any {
        blocking_survivors::mark(state);
    }
    for warning in warnings.iter().take(WARNED) {
        state.record.warn(Caution::StaysForOther, warning);
    }
}
