//! Builds the graph of a teardown with `onlyLeftovers`.

use ebb_model::{Result, Run};

use crate::Graph;
use crate::leftovers::Lives;
use crate::needs::{Link, Links};
use crate::stored::record::LeftoversOfRun;

/// Builds a graph that has the entries as resources of the run's stack, each with its saved row. The nodes are in the order of
/// the entries.
pub fn graph(listed: &LeftoversOfRun, lives: &Lives, run: &Run) -> Result<Graph> {
    let mut nodes = listed.unordered_nodes(&run.stack, lives);
    let entries = Vec::from_iter(listed.entries.values());
    let links = Links::among(&nodes, &run.region);
    let mut named = Vec::new();
    for (n, entry) in entries.iter().enumerate() {
        // Inside one state, the recorded dependencies and the rules of the types give the order.
        let is_elsewhere = |&other: &usize| {
            let other_entry = entries[other];
            let has_no_dependencies = entry.row_name().is_none() || entry.facts.was_candidate || other_entry.facts.was_candidate;
            has_no_dependencies || (&other_entry.run_id, other_entry.origin().0) != (&entry.run_id, entry.origin().0)
        };
        let needed = if entry.is_copy() { links.from(n, Link::OptionGroup) } else { links.all_needed(n) };
        named.extend(needed.into_iter().filter(is_elsewhere).map(|other| (n, other)));
    }
    listed.order(&mut nodes, named);
    Graph::build(nodes)
}
