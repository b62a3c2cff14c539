//! The outermost constructs of a stack, by which people recognise it.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::StackPlan;

const MOST: usize = 6;
/// CDK makes up the longer names, for its own helpers.
const LONGEST: usize = 24;
const MORE: &str = " and more";

/// Names the outermost constructs with the most resources, as many as fit into `room` columns.
pub(super) fn within(room: usize, plan: &StackPlan) -> String {
    let mut all = Vec::from_iter(sizes(plan));
    all.sort_by_key(|(_, size)| Reverse(*size));
    let mut names: Vec<&str> =
        all.iter().map(|(name, _)| name.as_str()).filter(|name| name.len() <= LONGEST).take(MOST).collect();
    while !names.is_empty() {
        let mut sorted = names.clone();
        sorted.sort_unstable();
        let cell = sorted.join(", ") + if names.len() < all.len() { MORE } else { "" };
        if cell.len() <= room {
            return cell;
        }
        names.pop();
    }
    String::new()
}

/// Counts the resources of each outermost construct. A logical ID begins with the name of its construct, but does not show where
/// that ends.
fn sizes(plan: &StackPlan) -> BTreeMap<String, usize> {
    let names: BTreeSet<String> = plan.resources.iter().map(|one| plan.names.short_name(&plan.stack, &one.id)).collect();
    let mut sizes = BTreeMap::new();
    for resource in &plan.resources {
        let name = plan.names.short_name(&plan.stack, &resource.id);
        let mut outermost = name.split('/').next().unwrap_or_default();
        if resource.construct_path.is_none() {
            let start = (1..name.len()).filter_map(|end| name.get(..end)).find(|start| names.contains(*start));
            outermost = start.unwrap_or(outermost);
        }
        *sizes.entry(outermost.to_owned()).or_insert(0) += 1;
    }
    sizes
}
