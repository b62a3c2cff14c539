//! Finds which leftovers are parts of others, such as the policy of a retained bucket. Ebb needs no proof that a part is still
//! the stack's own if it has that proof for the bucket. If a deployment adopts the bucket, its policy leaves the list with it.

use std::collections::BTreeMap;

use ebb_model::Run;
use ebb_model::cdkd::identity::identities;

use crate::Node;
use crate::leftovers::Lives;
use crate::needs::{Link, Links};
use crate::stored::list::{Entry, Kind, List};
use crate::stored::record::{LeftoversOfRun, Whole};

/// Maps each part `among` the nodes to the resource that it configures, or with which AWS deletes it, and to the link between
/// them.
pub(super) fn wholes(links: &Links<'_>, nodes: &[Node], among: &[usize]) -> BTreeMap<usize, (usize, Link)> {
    let mut wholes = BTreeMap::new();
    for &whole in among {
        for link in Link::ALL.into_iter().filter(|link| link.is_part()) {
            let is_part = |&part: &usize| among.contains(&part) && belongs(&nodes[part].row.resource_type, link);
            for part in links.from(whole, link).into_iter().filter(is_part) {
                // The attachment of a secret also names its database.
                let has_its_id = nodes[part].row.physical_id == nodes[whole].row.physical_id;
                if has_its_id || !wholes.contains_key(&part) {
                    wholes.insert(part, (whole, link));
                }
            }
        }
    }
    for &part in among {
        if let Some(whole) = links.from(part, Link::Parent).into_iter().find(|whole| among.contains(whole)) {
            wholes.insert(part, (whole, Link::Parent));
        }
    }
    wholes
}

/// Says whether a resource of the type `part` counts as a part by this link. Only CDK's own handlers are known to work on nothing
/// else. What has data of its own is no part, unless that is the cluster's.
fn belongs(part: &str, link: Link) -> bool {
    match ebb_catalog::is_custom_resource(part) {
        true => ebb_catalog::helpers::find(part).is_some(),
        false => link == Link::Member || !ebb_catalog::can_hold_data(part),
    }
}

/// Maps each part among the entries to its whole, by their IDs in the run. A part and its whole are of one life.
pub(crate) fn find_parts(listed: &LeftoversOfRun, lives: &Lives, run: &Run) -> BTreeMap<String, Whole> {
    let mut by_life: BTreeMap<&str, LeftoversOfRun> = BTreeMap::new();
    let was_recorded = |entry: &Entry| entry.kind == Kind::Retained || entry.is_taken_over() || entry.facts.was_spared;
    for (id, entry) in listed.entries.iter().filter(|(_, entry)| was_recorded(entry) && entry.row_name().is_some()) {
        by_life.entry(&entry.run_id).or_default().entries.insert(id.clone(), entry.clone());
    }
    let mut found = without_rows(listed);
    for life in by_life.values() {
        let nodes = life.unordered_nodes(&run.stack, lives);
        let all = Vec::from_iter(0..nodes.len());
        for (part, (whole, link)) in wholes(&Links::among(&nodes, &run.region), &nodes, &all) {
            let ends_part = ends_with_whole(&nodes[part], link, &run.region);
            found.insert(nodes[part].id.clone(), Whole { id: nodes[whole].id.clone(), ends_part });
        }
    }
    found
}

/// Says whether nothing is left of this part once its whole is gone.
fn ends_with_whole(Node { row, .. }: &Node, link: Link, region: &str) -> bool {
    match link {
        // An inline policy can be in several roles.
        Link::Setting => row.resource_type != "AWS::IAM::ManagedPolicy" && identities(row, region).len() <= 1,
        Link::Parent | Link::SecretPart => true,
        _ => ebb_catalog::is_custom_resource(&row.resource_type),
    }
}

/// Maps each part without a saved row to its whole. An entry without a row names the resource that it is a part of. If Ebb cannot
/// ask AWS about the part, it counts as gone when that resource is.
fn without_rows(listed: &LeftoversOfRun) -> BTreeMap<String, Whole> {
    let service = |entry: &Entry| entry.resource_type.rsplit_once("::").map(|(service, _)| service.to_owned());
    let parts = listed.entries.iter().filter(|(_, entry)| entry.facts.part_of.is_some());
    let whole = |(part, entry): (&String, &Entry)| {
        let (id, whole) = listed.entries.iter().find(|(whole, _)| listed.is_part(part, whole))?;
        Some((part.clone(), Whole { id: id.clone(), ends_part: !entry.can_be_asked() && service(entry) == service(whole) }))
    };
    parts.filter_map(whole).collect()
}

/// Returns the outermost entry of which `entry` is a part, if both have their rows. `lives` need only have the life of `entry`.
pub fn whole_of<'a>(entry: &Entry, list: &'a List, lives: &Lives, run: &Run) -> Option<&'a Entry> {
    let id = |entry: &Entry| format!("{}/{}", run.stack, entry.name_in_run());
    let life = || list.entries.iter().filter(|other| other.run_id == entry.run_id && other.row_name().is_some());
    let listed =
        LeftoversOfRun { entries: life().map(|other| (id(other), other.clone())).collect(), ..LeftoversOfRun::default() };
    let wholes = find_parts(&listed, lives, run);
    let outermost = std::iter::successors(wholes.get(&id(entry)), |whole| wholes.get(&whole.id)).take(wholes.len()).last()?;
    life().find(|other| id(other) == outermost.id && *other != entry)
}
