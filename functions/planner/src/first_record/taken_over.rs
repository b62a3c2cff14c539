//! Notes which buckets cdkd may have taken over, so that their checks look for older objects.
//! [`ebb_core::stays::causes::taken_over`] has the rule.

use std::collections::BTreeMap;

use ebb_core::base::execution::start_of_run;
use ebb_core::stays::causes::taken_over::{has_chosen_name, suspects};
use ebb_core::stays::neighbours::Verdict;
use ebb_core::{Graph, Millis, Node, Result, RunRecord, root_of};
use ebb_store::stack_history::Events;

use crate::neighbours::Neighbourhood;

/// `of_life` are the suspects of a teardown. That asks only about a bucket that it would delete, so a run for leftovers asks, too.
pub(super) async fn note(
    at: Neighbourhood<'_>,
    record: &mut RunRecord,
    graph: &Graph,
    of_life: BTreeMap<String, Millis>,
    neighbours: &Verdict,
) -> Result<()> {
    let would_go = |node: &Node| record.resources.get(&node.id).is_some_and(|row| row.would_be_deleted());
    let mut found = of_life;
    if at.run.is_of_leftovers() && graph.nodes().iter().any(|node| has_chosen_name(&node.row) && would_go(node)) {
        let runs = Events::runs_after(at.bucket, &at.run.key().sibling(root_of(&at.run.stack)), "").await?;
        found = suspects(graph.nodes(), &runs, runs.first().and_then(|first| start_of_run(&first.id)));
    }
    for (id, own_since) in found {
        if !neighbours.retained_before.contains(&id) {
            record.resources.entry(id).and_modify(|row| row.own_since = own_since);
        }
    }
    Ok(())
}
