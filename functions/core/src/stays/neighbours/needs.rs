//! What a neighbour needs of a stack although the stack does not export it: its keys and data stores, its containers, and the
//! notifications of a bucket.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use super::stores::Mentions;
use super::{containers, stores};
use crate::cdkd::identity::{Hash, Id};
use crate::{Node, Row, StateDoc};

/// How a neighbour needs a resource. A later variant counts more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum How {
    /// Only an IAM policy names it.
    Policy,
    /// Another property names it.
    Property,
    /// The neighbour has entries in the notifications that the resource's handler would remove.
    Notifications,
    /// The neighbour records something in it.
    Contents,
    /// It is the key that encrypts the neighbour's state.
    StateKey,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Use {
    pub how: How,
    /// The logical id in the neighbour. Empty if it is not known.
    pub by: String,
}

/// The resources (`stack/LogicalId`) that one neighbour needs.
pub type Uses = BTreeMap<String, Use>;

/// The resources that a run would delete and a neighbour could need, by the ids that name them.
#[derive(Debug, Default)]
pub struct Needable {
    by_id: HashMap<Id, Vec<Resource>>,
    hashes: HashSet<Hash>,
    /// The helpers (`stack/LogicalId`) that set the notifications of a bucket, with its name.
    notifications: Vec<(String, String)>,
}

#[derive(Debug)]
struct Resource {
    /// `stack/LogicalId`.
    id: String,
    physical_id: String,
}

impl Needable {
    pub fn of(nodes: &[Node], region: &str) -> Needable {
        let mut needable = Needable::default();
        for Node { id, row, .. } in nodes.iter().filter(|node| node.fate.is_deleted()) {
            let notifications = containers::removed_notifications(row);
            let bucket = row.properties.get("BucketName").and_then(|name| name.as_str()).filter(|_| notifications.is_some());
            needable.notifications.extend(bucket.map(|bucket| (id.clone(), bucket.to_owned())));
            for name in offered(row, region).chain(notifications) {
                let resource = Resource { id: id.clone(), physical_id: row.physical_id.clone().unwrap_or_default() };
                needable.by_id.entry(name).or_default().push(resource);
            }
        }
        needable.hashes = needable.by_id.keys().map(Id::hash).collect();
        needable
    }

    pub(super) fn may_be_among(&self, uses: &[Hash]) -> bool {
        !self.hashes.is_empty() && uses.iter().any(|hash| self.hashes.contains(hash))
    }

    pub(super) fn used_by(&self, neighbour: &StateDoc, region: &str) -> Uses {
        let mut uses = Uses::new();
        if self.by_id.is_empty() {
            return uses;
        }
        let rows: Vec<Row> = neighbour.rows().collect();
        // What the neighbour records itself is shared, which has its own rules.
        let own: BTreeSet<Id> = rows.iter().flat_map(|row| offered(row, region)).collect();
        let mentions: Vec<Mentions<'_>> = rows.iter().map(|row| Mentions::of(row, region)).collect();
        let named = |id: &Id| self.by_id.get(id).filter(|_| !own.contains(id)).into_iter().flatten();
        for (row, of_row) in rows.iter().zip(&mentions) {
            let mut add = |resource: &Resource, how: How, by: &Row| add(&mut uses, &resource.id, how, &by.logical_id);
            of_row.elsewhere.iter().flat_map(named).for_each(|resource| add(resource, How::Property, row));
            containers::around(row, region).iter().flat_map(named).for_each(|resource| add(resource, How::Contents, row));
            containers::notifications(row).iter().flat_map(named).for_each(|resource| add(resource, How::Notifications, row));
            for resource in of_row.in_policies.iter().flat_map(named) {
                // The ARN in the policy shows which resource a plain name in another property means.
                match mentions.iter().position(|other| other.texts.contains(&resource.physical_id.as_str())) {
                    Some(by) => add(resource, How::Property, &rows[by]),
                    None => add(resource, How::Policy, row),
                }
            }
        }
        uses
    }

    /// For a state that cannot be parsed. A store or a container in its text already counts as shared.
    pub(super) fn search(&self, text: &str) -> Uses {
        let is_named = |bucket: &str| text.contains("S3BucketNotifications") && text.contains(bucket);
        let named = self.notifications.iter().filter(|(_, bucket)| is_named(bucket));
        named.map(|(id, _)| (id.clone(), Use { how: How::Notifications, by: String::new() })).collect()
    }

    /// The keys and aliases (`stack/LogicalId`) that `key` means: an ARN, or an ID or an alias in `region`.
    pub fn keys(&self, key: &str, region: &str) -> BTreeSet<String> {
        let resources = stores::of_key(key, region).into_iter().filter_map(|id| self.by_id.get(&id)).flatten();
        resources.map(|resource| resource.id.clone()).collect()
    }
}

fn add(uses: &mut Uses, id: &str, how: How, by: &str) {
    if uses.get(id).is_none_or(|known| known.how < how) {
        uses.insert(id.to_owned(), Use { how, by: by.to_owned() });
    }
}

/// The ids by which a neighbour can need the resource as a store or a container.
pub(super) fn offered(row: &Row, region: &str) -> impl Iterator<Item = Id> + use<> {
    stores::ids(row, region).into_iter().chain(containers::ids(row, region))
}

/// Every id that the resource names, or is in.
pub(super) fn wanted(row: &Row, region: &str) -> impl Iterator<Item = Id> + use<> {
    let Mentions { in_policies, elsewhere, .. } = Mentions::of(row, region);
    in_policies.into_iter().chain(elsewhere).chain(containers::around(row, region)).chain(containers::notifications(row))
}

#[cfg(test)]
mod tests;
