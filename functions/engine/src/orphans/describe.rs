//! Takes from the history all that a run has to remember of its candidates, before it asks AWS.

use std::collections::BTreeSet;

use ebb_catalog::parts::{is_part, is_store};
use ebb_model::cdkd::cloudformation_id::is_whole_address;
use ebb_model::cdkd::history::{LastSeen, Unrecorded};
use ebb_model::cdkd::identity::identity_hashes;
use ebb_model::log_groups::{LOG_GROUP, LogContents, written_by};
use ebb_model::{Instant, Policy, Row, text};

use super::unknown_keys;
use crate::leftovers::facts_in_states::identifier;
use crate::needs::{Cause, EmptiedElsewhere, HowItStays, Link, Links, Survivor, emptied_elsewhere, walk};
use crate::stored::list::{Facts, Identifier, List, Undeployed};
use crate::stored::record::{Candidate, Existence};
use crate::{Graph, Node, RunRecord, Status};

/// Writes the candidates into the first record.
pub fn describe(record: &mut RunRecord, graph: &Graph, found: &[Unrecorded]) {
    let region = record.run.region.clone();
    let own = graph.nodes();
    let mut all = own.to_vec();
    for (n, seen) in found.iter().enumerate() {
        // What depends on its logical ID today means the resource that has replaced it.
        all.push(Node::new(&seen.stack, Row { logical_id: format!("{}@seen-{n}", seen.row.logical_id), ..seen.row.clone() }));
    }
    let links = Links::among(&all, &region);
    let emptied = emptied_elsewhere(own, &region);
    for (n, seen) in found.iter().enumerate() {
        let node = Node::new(&seen.stack, seen.row.clone());
        let mut candidate = candidate_of(seen, &node, &region);
        let is_recorded_with_retain = seen.record_at.is_some() && seen.row.policy() == Policy::Retain;
        let rolled_back_in = if is_recorded_with_retain { seen.rolled_back_in } else { None };
        if ebb_catalog::is_kms_key(&seen.row.resource_type) {
            candidate.is_like_retained = rolled_back_in.is_some();
        } else if seen.row.resource_type == LOG_GROUP && !is_still_named(own, &links, own.len() + n, &candidate.physical_id) {
            candidate.is_like_retained = seen.is_removal_proven;
            candidate.rolled_back_in = rolled_back_in;
        } else if seen.row.resource_type == LOG_GROUP {
            candidate.facts.made = None;
        }
        candidate.holds = emptiers_of(seen, &emptied);
        if seen.record_at.is_none() || seen.keys.is_empty() && unknown_keys::is_unreadable_in(&seen.row.properties) {
            candidate.facts.needs.extend(unknown_keys::possible_keys(&node, graph, &all));
        }
        if seen.record_at.is_some() && seen.row.has_data() {
            let survivor = Survivor { node: own.len() + n, cause: Cause::Policy };
            for stay in walk(&links, &[survivor], HowItStays::Retained, |other| other < own.len()) {
                candidate.holds.insert(all[stay.node].id.clone());
            }
        }
        record.traces.candidates.push(candidate);
    }
}

/// Builds the candidate for a resource that the history has seen, and notes whether Ebb can ask AWS about it.
fn candidate_of(seen: &Unrecorded, Node { id, row, .. }: &Node, region: &str) -> Candidate {
    // A later run can also ask with the properties of a saved row.
    let identifier = if can_be_asked(row) || seen.record_at.is_some() { identifier(row, region, Instant::EPOCH) } else { None };
    let is_asked = identifier.is_some() && can_be_asked(row);
    let needs_a_yes = if is_store(&row.resource_type) {
        !is_asked && seen.is_removal_proven && !seen.is_retained && row.policy() == Policy::Delete
    } else {
        !seen.is_retained && !seen.last_seen.is_cancelled()
    };
    Candidate {
        id: text::display(id),
        resource_type: row.shown_type(),
        physical_id: row.physical_id.as_deref().map(text::display).unwrap_or_default(),
        why: match (seen.last_seen, &seen.wanted_name) {
            (LastSeen::Begun, Some(name)) => format!(
                "a deployment began to create it and did not finish. If it exists, it is the {} {}",
                row.shown_type(),
                text::brief(name, 255)
            ),
            (LastSeen::Begun, None) => format!("{}. If it exists, it is an {}", seen.last_seen.why(), row.shown_type()),
            (other, _) => other.why().to_owned(),
        },
        record_at: seen.record_at.clone(),
        facts: Facts {
            construct_path: row.construct_path.as_deref().map(text::display),
            identifier: identifier.map(|identifier| Identifier { created_before: seen.left_at, ..identifier }),
            identities: identity_hashes(row, region),
            needs: &seen.keys | &seen.written_keys,
            last_seen: Some(seen.last_seen),
            made: seen.made,
            takes_name: Some(seen.takes_name),
            undeployed: (seen.rolled_back_in.is_some() && !seen.was_deployed).then_some(Undeployed::CreatedInVain),
            ..Facts::default()
        },
        existence: is_asked.then_some(Existence::NotAsked),
        needs_a_yes,
        ..Candidate::default()
    }
}

/// Whether the stack still names a log group that it has dropped, as after a change from `new LogGroup` to `fromLogGroupName`. It
/// has then given the group to others.
fn is_still_named(own: &[Node], links: &Links<'_>, group: usize, name: &str) -> bool {
    for (n, node) in own.iter().enumerate() {
        let writes_to_it = written_by(&node.row).iter().any(|log| log.name == name && log.contents == LogContents::Shared);
        if writes_to_it || links.all_needed(n).contains(&group) || links.from(n, Link::Grants).contains(&group) {
            return true;
        }
    }
    false
}

/// Says whether Ebb can ask AWS about the resource by its physical ID alone.
/// A setting or a part ends with what it belongs to, so it needs no question and no entry of its own.
pub(crate) fn can_be_asked(row: &Row) -> bool {
    let name = &row.resource_type;
    is_whole_address(name) && !ebb_catalog::is_never_read(name) && (is_store(name) || !is_part(name))
}

/// The handlers of the run that would empty it.
fn emptiers_of(seen: &Unrecorded, emptied: &[EmptiedElsewhere<'_>]) -> BTreeSet<String> {
    let mut emptiers = BTreeSet::new();
    for EmptiedElsewhere { store, handlers } in emptied {
        if seen.is(&store.row.resource_type, store.row.physical_id.as_deref().unwrap_or_default()) {
            emptiers.extend(handlers.iter().map(|handler| handler.id.clone()));
        }
    }
    emptiers
}

/// Whether an `earlier` teardown, which did not finish, has taken it out of the state. That run has listed what it has left.
pub fn is_settled_in_run(seen: &Unrecorded, earlier: &RunRecord) -> bool {
    let mut settled = earlier.resources.values().filter(|row| row.status == Status::Deleted || row.stay.shared.is_some());
    earlier.at >= seen.seen_at && settled.any(|row| seen.is(&row.resource_type, &row.physical_id))
}

/// Whether a teardown has listed it as a resource of a state since it was last seen, or someone has dismissed its begun create.
pub fn is_settled_in_list(seen: &Unrecorded, list: &List) -> bool {
    for entry in list.entries.iter().filter(|entry| entry.left_at >= seen.seen_at) {
        let is_settled = if entry.is_begun_create() {
            entry.dismissed && seen.last_seen == LastSeen::Begun && entry.origin() == (&*seen.stack, &*seen.row.logical_id)
        } else {
            let id = entry.facts.copy_of.as_ref().unwrap_or(&entry.physical_id);
            !entry.facts.was_candidate && entry.saved_row.is_some() && seen.is(&entry.resource_type, id)
        };
        if is_settled {
            return true;
        }
    }
    false
}
