//! Writes into a run record what is retained with the survivors.

use std::collections::BTreeMap;

use ebb_model::Code;

use super::keys::why_copy_stays;
use super::{Cause, HowItStays, Link, Links, Stay, Survivor, walk};
use crate::{ResourceRecord, RunRecord, Status};

type Resources = BTreeMap<String, ResourceRecord>;

/// Holds the status and the code that a resource gets without a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Ending {
    status: Status,
    code: Code,
}

impl Ending {
    /// Retains a resource that data needs. The state gets `Retain` for it, because a later run may not see that data.
    pub(crate) const FOR_DATA: Ending = Ending { status: Status::Retained, code: Code::HoldsRetained };
    /// Retains a resource as if it had the policy `Retain`. Nothing is written into the state for this ending and the next two:
    /// the next run asks the neighbours again.
    pub(crate) const BY_POLICY: Ending = Ending { status: Status::Retained, code: Code::Retained };
    /// Retains a resource that another stack needs.
    pub(crate) const NEEDED: Ending = Ending { status: Status::Retained, code: Code::StillNeeded };
    /// Leaves a resource in the state, because another stack has something in it or may record it.
    pub(crate) const OCCUPIED: Ending = Ending { status: Status::Blocked, code: Code::Shared };

    /// Settles the resource `id` with this status and code. It does nothing to a resource whose delete has begun. Only
    /// [`Ending::FOR_DATA`] applies to a resource that another stack records.
    pub(crate) fn give(self, record: &mut RunRecord, id: &str, why: &str) {
        if record.resources.get(id).is_some_and(|row| row.is_open() && (row.stay.shared.is_none() || self == Ending::FOR_DATA)) {
            record.settle(id, self.status, self.code, why);
        }
    }
}

/// Describes a survivor that stays for another stack.
pub(crate) struct NeededSurvivor<'a> {
    pub(crate) survivor: Survivor,
    /// Says who needs the survivor, for people.
    pub(crate) why: &'a str,
}

/// Retains what stays with retained resources, with final snapshots and with automated backups. Repeating it is harmless.
pub(crate) fn retain_with_survivors(record: &mut RunRecord, links: &Links<'_>) {
    let RunRecord { run, resources, .. } = &*record;
    let nodes = links.nodes();
    let retained = |node: usize| Some(Survivor { node, cause: Cause::from_retained_row(resources.get(&nodes[node].id)?)? });
    let copied = |node: usize| why_copy_stays(run, &nodes[node]).map(|_| Survivor { node, cause: Cause::Copy });
    let mut survivors: Vec<Survivor> =
        (0..nodes.len()).filter_map(retained).filter(|survivor| survivor.cause != Cause::Neighbour).collect();
    survivors.sort_by_key(|survivor| &nodes[survivor.node].id);
    let copies: Vec<Survivor> = (0..nodes.len()).filter_map(copied).collect();
    for survivors in [survivors, copies] {
        for Stay { node, survivor, with, link } in staying(links, &survivors, HowItStays::Retained, &record.resources) {
            if link.yields_to_confirmation() && record.run.confirms_id(nodes[node].resource_id()) {
                continue;
            }
            let why = match (survivor.cause, link) {
                (Cause::Copy, Link::Key) => why_copy_stays(&record.run, &nodes[with]).unwrap_or_default(),
                (Cause::Copy, _) => format!("the final snapshot or the backups of {} need it", nodes[with].id),
                (_, Link::Key | Link::Alias | Link::Password) => format!("is used by {}, which is retained", nodes[with].id),
                (_, Link::Empties) => format!("its handler could empty {}, which is retained", nodes[with].id),
                (_, Link::Restriction) => format!("restricts access to {}, which is retained", nodes[with].id),
                _ => format!("stays with {}, which is retained", nodes[with].id),
            };
            Ending::FOR_DATA.give(record, &nodes[node].id, &why);
        }
    }
}

/// Gives the `ending` to what stays with a survivor for another stack, and returns these nodes.
pub(crate) fn retain_with(
    links: &Links<'_>,
    record: &mut RunRecord,
    NeededSurvivor { survivor, why }: NeededSurvivor<'_>,
    ending: Ending,
) -> Vec<usize> {
    let (nodes, effect) = (links.nodes(), if ending == Ending::OCCUPIED { HowItStays::Held } else { HowItStays::Retained });
    let whole = &nodes[survivor.node].id;
    let stays = staying(links, &[survivor], effect, &record.resources);
    for stay in &stays {
        let why = match stay.link.is_part() && stay.with == survivor.node {
            true => format!("it belongs to {whole}, which stays: {why}"),
            false => format!("{whole} needs it and stays: {why}"),
        };
        ending.give(record, &nodes[stay.node].id, &why);
    }
    stays.iter().map(|stay| stay.node).collect()
}

/// Returns what stays with the `survivors`, among the resources that are retained or whose delete has not begun.
fn staying(links: &Links<'_>, survivors: &[Survivor], effect: HowItStays, resources: &Resources) -> Vec<Stay> {
    let can_stay = |node: usize| resources.get(&links.nodes()[node].id).is_some_and(|row| row.is_open() || row.is_retained());
    walk(links, survivors, effect, can_stay)
}

impl Cause {
    /// Returns the cause for which a resource is retained, or `None` if it is not retained or does not exist any more.
    pub(crate) fn from_retained_row(row: &ResourceRecord) -> Option<Cause> {
        row.is_retained().then(|| match row.reason.as_ref().and_then(|reason| reason.code()) {
            Some(Code::RetainedByRequest) => Cause::Request,
            Some(Code::StillNeeded) => Cause::Neighbour,
            Some(Code::Shared) => Cause::Shared,
            _ => Cause::Policy,
        })
    }
}
