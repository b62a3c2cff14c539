//! Asks again whether the stacks that a sweep is about to start wait for a neighbour. One may have been deployed since the choice,
//! above all during a notice. The same listing shows whether a push has made them young again, and whether their previews are in use
//! now. The questions are those of the choice.
//!
//! The needed stack is reported as `Blocked`. It is `ActiveImports` if the new neighbour needs it without an import, and no later
//! sweep would choose that neighbour.

use std::collections::BTreeMap;

use ebb_engine::stack_order::group::{Group, GroupRow};
use ebb_engine::sweep::select::Excluded;
use ebb_engine::sweep::waiting::TiesNow;
use ebb_engine::sweep::{Location, Sweep, Tree};
use ebb_model::{Bucket, Result, RunResult, StackKey};
use ebb_store::cdkd::stack_history::RunFiles;
use ebb_store::index::trees_of;

use super::claims::{Candidates, Compared, all_states};
use super::previews::PreviewReader;
use super::run_of;
use crate::buckets::read_once::ReadOnce;
use crate::deps::PlannerDeps;
use crate::pushes::PushReader;

/// Returns for each of the `rows` why it waits (`Some`) or is refused (`Err`), and `None` if nothing new stops it. Those that are
/// not `starting` are asked only about their pushes.
pub(super) async fn ask(
    group: &Group,
    rows: &[&GroupRow],
    starting: &[usize],
    sweep: &Sweep,
    location: &Location,
    bucket: &dyn Bucket,
    deps: &PlannerDeps,
) -> Vec<Result<Option<Excluded>>> {
    let (Some(first), Some(found)) = (rows.first(), &location.bucket_location) else { return Vec::new() };
    let key = StackKey::new(&location.prefix, &first.stack, &first.region);
    let states = match all_states(bucket, &key, false, deps).await {
        Ok(states) => states,
        Err(run_error) => return vec![Err(run_error); rows.len()],
    };
    let own = states.states.iter().filter(|(prefix, _)| *prefix == location.prefix);
    let mut trees = trees_of(own.map(|(_, state)| state.clone()), location.select.due_tag.as_deref(), deps.guardrails.schemas);
    let with_state = trees.len();
    // The sweep can also count on a stack that has only a journal.
    for row in &group.stacks {
        if states.journals.contains(&StackKey::new(&location.prefix, &row.stack, &row.region).rollback_journal()) {
            place_of(row, &mut trees);
        }
    }
    let picked: Vec<usize> = rows.iter().map(|row| place_of(row, &mut trees)).collect();
    let bucket = &ReadOnce::new(bucket);
    let place = run_of(sweep, location, found, "", "");
    let files = &RunFiles::among(&states.events, &location.prefix);
    let pushes = PushReader { at: deps.neighbourhood(bucket, &place), select: &location.select, files };
    if let Err(run_error) = pushes.note_since(&mut trees, &picked, sweep.timestamp).await {
        return vec![Err(run_error); rows.len()];
    }
    let (clock, prefix, select) = (&*deps.services.clock, &location.prefix, &location.select);
    let parameter = &deps.guardrails.previews;
    let reader = PreviewReader { bucket, clock, prefix, select, parameter, began: sweep.timestamp, locked: &states.locked };
    let asked = Vec::from_iter(picked.iter().map(|&n| trees[n].stack_ref()));

    let to_compare = Vec::from_iter(rows.iter().zip(&picked).filter(|(row, _)| starting.contains(&row.n)).map(|(_, n)| *n));
    let candidates = Candidates { sweep, location, found, trees: &trees, bucket, deps };
    let (compared, previews) = tokio::join!(candidates.compare(&to_compare, &states), reader.read(&trees[..with_state], &asked));
    let previews = match previews {
        Ok(previews) => previews,
        Err(run_error) => return vec![Err(run_error); rows.len()],
    };
    let Compared { verdicts, claims, .. } = compared;
    let mut verdicts = BTreeMap::from_iter(verdicts);
    let ties = TiesNow::new(&trees, claims);
    let mut answers = Vec::new();
    for (row, n) in rows.iter().zip(picked) {
        let is_due = trees[n].refuse_pushed(select, sweep.timestamp).and_then(|()| previews.check(&trees[n].stack_ref()));
        answers.push(is_due.and(match verdicts.remove(&n) {
            Some(Err(unknown)) if unknown.run_result == RunResult::Error => Err(unknown),
            // The teardown meets the same refusal, and reports it.
            Some(Err(_)) | None => Ok(None),
            Some(Ok(_)) => Ok(ties.waits(n, |other| group.counts_on(row, other))),
        }));
    }
    answers
}

/// The number of the stack's tree. A stack without a state gets one.
fn place_of(row: &GroupRow, trees: &mut Vec<Tree>) -> usize {
    trees.iter().position(|tree| tree.stack == row.stack && tree.region == row.region).unwrap_or_else(|| {
        trees.push(Tree::named(&row.stack, &row.region));
        trees.len() - 1
    })
}
