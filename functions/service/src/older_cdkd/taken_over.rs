//! Finds the buckets that cdkd may have taken over, so that their checks look for older objects.
//! [`ebb_engine::older_cdkd::taken_over`] has the rule.

use ebb_engine::neighbours::NeighbourVerdict;
use ebb_engine::older_cdkd::taken_over::{Suspects, has_chosen_name};
use ebb_engine::{Graph, Node};
use ebb_model::id::execution::start_of_run;
use ebb_model::{Result, Scope, root_of};
use ebb_store::cdkd::stack_history::Events;

use crate::neighbours::Neighbourhood;

/// Returns the run's buckets with a chosen name that cdkd may have taken over rather than created. A teardown has read the
/// `events` of the stack's present life. It asks only about a bucket that it would delete, so a run for leftovers asks, too, and
/// reads the events of all lives for that.
pub(crate) async fn find(
    at: Neighbourhood<'_>,
    graph: &Graph,
    events: &Events,
    neighbours: &NeighbourVerdict,
) -> Result<Suspects> {
    let mut buckets: Vec<&Node> = graph.nodes().iter().filter(|node| has_chosen_name(&node.row)).collect();
    buckets.retain(|node| !neighbours.retained_before.contains(&node.id));
    let all_events;
    let events = if at.run.scope() == Scope::Leftovers && !buckets.is_empty() {
        all_events = Events::after(at.bucket, &at.run.key().sibling(root_of(&at.run.stack)), "").await?;
        &all_events
    } else {
        events
    };
    if events.is_withheld() {
        return Ok(Suspects::without_events(&buckets));
    }
    let first_run_at = events.first_run_at.or(events.runs.first().and_then(|first| start_of_run(&first.id)));
    Ok(Suspects::among(&buckets, &events.runs, first_run_at))
}
