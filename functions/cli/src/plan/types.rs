//! The resources that the teardown of one stack deletes, by their types.

use std::collections::BTreeMap;

use ebb_api::progress::ResourceProgress;
use ebb_model::request::label;
use ebb_model::text;
use ebb_model::text::count;

use super::{StackPlan, known_as};
use crate::screen::{Screen, Tone};
use crate::table::{self, Line};

/// How many resources of one type the plan names without `--verbose`.
const MAX_NAMES: usize = 4;

/// Prints the resources that the teardown deletes: a line for each type, or with `--verbose` for each resource.
pub(super) fn print(plan: &StackPlan, screen: &Screen) {
    let mut types: BTreeMap<String, Vec<&ResourceProgress>> = BTreeMap::new();
    for resource in plan.deleted() {
        types.entry(text::display(label::short_type(&resource.resource_type))).or_default().push(resource);
    }
    if types.is_empty() {
        return;
    }
    screen.heading(Tone::Strong, format!("Delete {}", count(plan.deleted().count(), "resource")));
    let mut lines = Vec::new();
    for (kind, resources) in &types {
        if screen.is_verbose {
            lines.extend(resources.iter().map(|one| line_for_resource(kind, one, &plan.stack, screen)));
        } else {
            lines.push(line_for_type(kind, resources, plan));
        }
    }
    table::print_lines(if screen.is_verbose { "  " } else { "" }, &lines, screen);
}

/// Returns the line with the number of these resources, their type, and their first names.
fn line_for_type(kind: &str, resources: &[&ResourceProgress], plan: &StackPlan) -> Line {
    let shown = resources.len().min(MAX_NAMES);
    let mut words = Vec::new();
    for (n, resource) in resources[..shown].iter().enumerate() {
        let comma = if n + 1 < shown { "," } else { "" };
        words.push(known_as(resource, &plan.stack, &plan.names) + comma);
    }
    if resources.len() > shown {
        words.push(format!("and {} more", resources.len() - shown));
    }
    Line { cells: vec![format!("{:>3}", resources.len()), kind.to_owned()], words, below: Vec::new() }
}

/// Returns the line with a resource's type, logical ID, construct path and physical ID.
fn line_for_resource(kind: &str, resource: &ResourceProgress, stack: &str, screen: &Screen) -> Line {
    let mut words = vec![text::display(label::logical_id(stack, &resource.id))];
    words.extend(resource.construct_path.as_deref().map(|path| format!("({})", text::display(path))));
    words.extend(resource.physical_id.as_deref().map(|id| screen.paint(Tone::Soft, text::display(id))));
    Line { cells: vec![kind.to_owned()], words, below: Vec::new() }
}
