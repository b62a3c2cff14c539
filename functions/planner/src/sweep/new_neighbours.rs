//! Asks again whether the stacks that a sweep is about to start wait for a neighbour. One may have been deployed since the choice,
//! above all during a notice. The question is that of the choice.
//!
//! The needed stack is reported as `Blocked`. It is `ActiveImports` if the new neighbour needs it without an import, and no later
//! sweep would choose that neighbour.

use ebb_core::sweep::group::Row;
use ebb_core::sweep::select::Excluded;
use ebb_core::sweep::waiting::TiesNow;
use ebb_core::sweep::{Group, Location, Sweep, Tree, trees};
use ebb_core::{Bucket, Result, RunResult, StackKey};
use ebb_store::index::listed_state_accepting;

use super::claims::{Candidates, Compared, all_states};
use crate::Deps;
use crate::buckets::read_once::ReadOnce;

/// For each of the `rows`, why it waits.
pub(super) async fn ask(
    group: &Group,
    rows: &[&Row],
    sweep: &Sweep,
    location: &Location,
    bucket: &dyn Bucket,
    deps: &Deps,
) -> Vec<Result<Option<Excluded>>> {
    let (Some(first), Some(found)) = (rows.first(), &location.bucket_location) else { return Vec::new() };
    let key = StackKey::new(&location.prefix, &first.stack, &first.region);
    let states = match all_states(bucket, &key, false, deps).await {
        Ok(states) => states,
        Err(run_error) => return vec![Err(run_error); rows.len()],
    };
    let own = states.states.iter().filter(|(prefix, _)| *prefix == location.prefix);
    let listed = |state| listed_state_accepting(state, location.select.due_tag.as_deref(), deps.guardrails.schemas);
    let mut trees = trees(own.map(|(_, state)| listed(state.clone())).collect());
    // The sweep can also count on a stack that has only a journal.
    for row in &group.stacks {
        if states.journals.contains(&StackKey::new(&location.prefix, &row.stack, &row.region).rollback_journal()) {
            place_of(row, &mut trees);
        }
    }
    let picked: Vec<usize> = rows.iter().map(|row| place_of(row, &mut trees)).collect();
    let candidates = Candidates { sweep, location, found, trees: &trees, bucket: &ReadOnce::of(bucket), deps };
    let Compared { verdicts, claims, .. } = candidates.compare(&picked, &states).await;
    let ties = TiesNow::of(&trees, claims);
    let answers = rows.iter().zip(verdicts).map(|(row, (n, verdict))| match verdict {
        Err(unknown) if unknown.run_result == RunResult::Error => Err(unknown),
        // The teardown meets the same refusal, and reports it.
        Err(_) => Ok(None),
        Ok(_) => Ok(ties.waits(n, |other| group.counts_on(row, other))),
    });
    answers.collect()
}

/// The number of the stack's tree. A stack without a state gets one.
fn place_of(row: &Row, trees: &mut Vec<Tree>) -> usize {
    trees.iter().position(|tree| tree.stack == row.stack && tree.region == row.region).unwrap_or_else(|| {
        trees.push(Tree::named(&row.stack, &row.region));
        trees.len() - 1
    })
}
