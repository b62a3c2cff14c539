//! Finds edges that come from `DependsOn` alone.

use std::collections::HashSet;

use ebb_model::Row;
use serde_json::{Map, Value};

use super::Graph;
use super::references::{Reference, read, walk};

impl Graph {
    /// Whether `earlier` is deleted before `later` only because of a `DependsOn`: then AWS can delete them in any order.
    /// Returns `false` when the properties do not tell.
    pub(crate) fn is_only_depends_on(&self, earlier: usize, later: usize) -> bool {
        let (from, to) = (&self.nodes[earlier], &self.nodes[later]);
        from.stack == to.stack
            && !from.row.is_nested_stack()
            && !to.row.is_nested_stack()
            && self.rules.binary_search(&(earlier, later)).is_err()
            && !may_name(&from.row.properties, &to.row)
    }
}

/// Whether these properties name the resource, or have a value that could.
pub(crate) fn may_name(properties: &Map<String, Value>, row: &Row) -> bool {
    if properties.is_empty() {
        return true;
    }
    let Some(id) = row.physical_id.as_deref() else { return true };
    // A text that is also in the resource's own properties names something else, such as its VPC or its route table.
    let mut own = HashSet::new();
    walk(&row.properties, &mut |_, value| own.extend(value.as_str()));
    let attributes = row.attributes.values().filter_map(Value::as_str);
    let names = id.split('|').chain(attributes).filter(|name| !name.is_empty() && !own.contains(name));
    let names: Vec<&str> = names.chain([id]).collect();
    let mut named = false;
    walk(properties, &mut |_, value| {
        named |= match read(value) {
            Reference::Id(text) => names.iter().any(|name| text.contains(name)),
            Reference::Logical(id) => id == row.logical_id,
            Reference::Unknown => true,
        }
    });
    named
}
