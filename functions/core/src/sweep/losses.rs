//! The data that a notice names, as far as the states show it.

use crate::Graph;
use crate::record::leftovers::{LOG_GROUP, noun};
use crate::request::label::{Named, ShortNames};
use crate::teardown::effects::{EffectGroup, EffectKind};

/// Every resource of `graph` that loses data, such as `bucket Uploads`. Log groups are last.
pub fn losses(stack: &str, graph: &Graph, effects: &[EffectGroup]) -> Vec<String> {
    let names =
        ShortNames::among(stack, graph.nodes().iter().map(|node| Named::new(&node.id, node.row.construct_path.as_deref())));
    let mut data = Vec::new();
    let mut logs = Vec::new();
    for group in effects.iter().filter(|group| group.kind.loses_data()) {
        let lead = if group.kind == EffectKind::MayBeEmptied { "perhaps the contents of " } else { "" };
        for one in &group.resources {
            let resource_type = one.resource_type.as_deref().unwrap_or_default();
            let list = if resource_type == LOG_GROUP { &mut logs } else { &mut data };
            let loss = format!("{lead}{} {}", noun(resource_type), names.of(stack, &one.id));
            if !list.contains(&loss) {
                list.push(loss);
            }
        }
    }
    [data, logs].concat()
}
