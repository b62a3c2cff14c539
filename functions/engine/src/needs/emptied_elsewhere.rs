//! Finds what the handlers of a stack could empty outside of it. No state may record such a resource, so only its name is known.
//!
//! For example, the function of a custom resource has `BUCKET_NAME=files`, and someone has dismissed that bucket among the
//! leftovers of another stack. The name leads to the bucket's mark, and Ebb does not call the handler.

use std::collections::{BTreeMap, BTreeSet};

use ebb_catalog::{helpers, is_custom_resource};
use ebb_model::Row;
use ebb_model::cdkd::state::bare_row;
use ebb_model::log_groups::{LOG_GROUP, deleted_with};

use super::Links;
use crate::Node;
use crate::references::{IdentifierIndex, Sense, names_in};

/// A handler can empty stores of these types with nothing but their names.
const STORES: [&str; 3] = ["AWS::DynamoDB::Table", "AWS::ECR::Repository", "AWS::S3::Bucket"];

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Store<'a> {
    resource_type: &'static str,
    name: &'a str,
}

/// Describes a store that may exist, and that the run does not record.
#[derive(Debug)]
pub struct EmptiedElsewhere<'a> {
    pub store: Node,
    /// The handlers of these custom resources could empty the store.
    pub handlers: Vec<&'a Node>,
}

/// Returns the stores outside the run that the handlers among `nodes` could empty. As inside a stack, CDK's own handlers count
/// only for their bucket or repository, and any other one for all that it reaches.
pub fn emptied_elsewhere<'a>(nodes: &'a [Node], region: &str) -> Vec<EmptiedElsewhere<'a>> {
    let links = Links::among(nodes, region);
    let mut named: BTreeMap<usize, Vec<Store<'a>>> = BTreeMap::new();
    let mut handlers: BTreeMap<Store<'a>, Vec<&Node>> = BTreeMap::new();
    for (custom, node) in nodes.iter().enumerate().filter(|(_, node)| is_custom_resource(&node.row.resource_type)) {
        let mut stores: BTreeSet<Store<'a>> = emptied_by_cdk(&node.row).into_iter().collect();
        if !is_of_cdk(&node.row) {
            let reached = links.reached_by(custom);
            for by in (0..nodes.len()).filter(|&by| reached[by] && !is_of_cdk(&nodes[by].row)) {
                stores.extend(named.entry(by).or_insert_with(|| named_by(&nodes[by].row, links.identifiers(), region)).iter());
            }
        }
        for store in stores {
            handlers.entry(store).or_default().push(node);
        }
    }
    let elsewhere = handlers.into_iter().filter(|(store, _)| !nodes.iter().any(|node| store.is(&node.row)));
    elsewhere.map(|(store, handlers)| EmptiedElsewhere { store: Node::new("", store.row()), handlers }).collect()
}

/// Says whether the resource is one of CDK's own helpers, whose handlers Ebb knows.
pub(super) fn is_of_cdk(row: &Row) -> bool {
    helpers::find(&row.resource_type).is_some()
}

/// Returns the bucket, repository or log group whose data the delete of `row` removes, if `row` is a helper of CDK.
pub fn emptied_by_helper(row: &Row) -> Option<Row> {
    if is_of_cdk(row) { emptied_by_cdk(row).map(|store| store.row()) } else { None }
}

/// Returns the store that the delete of `row` empties or removes, according to its type and its properties.
fn emptied_by_cdk(row: &Row) -> Option<Store<'_>> {
    if let Some(name) = deleted_with(row) {
        return Some(Store { resource_type: LOG_GROUP, name });
    }
    let target = helpers::emptied_target(&row.resource_type, &row.properties)?;
    Some(Store { resource_type: target.resource_type, name: row.properties.get(target.property)?.as_str()? })
}

/// Returns the stores that `row` would refer to if they existed.
fn named_by<'a>(row: &'a Row, own: &IdentifierIndex, region: &str) -> Vec<Store<'a>> {
    let can_be_name = |name: &&str| name.chars().all(|c| c.is_ascii_alphanumeric() || "-_./".contains(c));
    let names = names_in(row).into_iter().filter(can_be_name);
    let stores: Vec<Store<'a>> = names.flat_map(|name| STORES.map(|resource_type| Store { resource_type, name })).collect();
    let rows: Vec<Row> = stores.iter().map(Store::row).collect();
    let index = IdentifierIndex::from_rows(rows.iter(), region);
    let mut references = index.named_by(row, region, Some(own));
    // A handler takes any property, so there a name needs no other evidence.
    if is_custom_resource(&row.resource_type) {
        references.extend(index.by_name(row, region, 0..rows.len(), Some(own)));
    }
    references.into_iter().filter(|at| at.sense != Sense::Watches).map(|at| stores[at.target]).collect()
}

impl Store<'_> {
    fn row(&self) -> Row {
        bare_row(&format!("{} {}", self.resource_type, self.name), self.resource_type, self.name)
    }

    fn is(&self, row: &Row) -> bool {
        row.resource_type == self.resource_type && row.physical_id.as_deref() == Some(self.name)
    }
}
