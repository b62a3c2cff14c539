//! Shows a dry run with `afterPlans` the state bucket as the teardowns of those plans would leave it. The code of a real teardown
//! writes their marks and states, but into memory, so every rule of the dry run applies as it will afterwards.
//!
//! For example, the plan of `Api` deletes a function and retains a table that a key of `Data` encrypts. The dry run of `Data` then
//! finds no state of `Api`, but a mark for the key. So it retains the key, and deletes the queue that the function has used.

use std::collections::BTreeSet;
use std::sync::Arc;

use ebb_engine::RunRecord;
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::retention::causes::retained_elsewhere;
use ebb_model::request::PlanName;
use ebb_model::{Bucket, Layout, Result, Run};
use ebb_store::cdkd::state_file;
use ebb_store::cdkd::state_file::StateFile;
use ebb_store::record::earlier_plans;
use ebb_store::record::next_state::trimmed;
use ebb_store::{marks, try_at_once};

use crate::buckets::overlay::Overlay;
use crate::deps::PlannerDeps;
use crate::marks::what_stays;
use crate::survey::run_scope;

/// Returns the state bucket as the teardowns of the run's `afterPlans` would leave it, or `bucket` itself if there are none.
pub(crate) async fn bucket(bucket: Arc<dyn Bucket>, run: &Run, deps: &PlannerDeps) -> Result<Arc<dyn Bucket>> {
    let mut plans = earlier_plans::read(&*bucket, run).await?;
    if plans.is_empty() {
        return Ok(bucket);
    }
    let overlay = Overlay::new(bucket);
    while !plans.is_empty() {
        let next = take_first(&mut plans);
        let teardowns: Vec<_> = next.into_iter().map(|plan| Box::pin(carry_out(plan, &overlay, deps))).collect();
        try_at_once(teardowns).await?;
    }
    Ok(Arc::new(overlay))
}

/// Removes and returns the plans that come after none of the others. Their order matters, because a teardown can pass the marks
/// of an earlier one on.
fn take_first(plans: &mut Vec<RunRecord>) -> Vec<RunRecord> {
    let open: BTreeSet<String> = plans.iter().map(|plan| plan.run.run_id.clone()).collect();
    let is_open = |name: &String| PlanName::parse(name).is_some_and(|name| open.contains(name.id));
    let first: Vec<RunRecord> = plans.extract_if(.., |plan| !plan.run.after_plans.iter().any(is_open)).collect();
    // Only records that someone has edited can name each other.
    if first.is_empty() { std::mem::take(plans) } else { first }
}

/// Writes into the `overlay` the marks and the states that the teardown of this plan would leave.
async fn carry_out(mut record: RunRecord, overlay: &Overlay, deps: &PlannerDeps) -> Result<()> {
    let Some(files) = earlier_plans::states(overlay, &record).await? else { return Ok(()) };
    let clock = &*deps.services.clock;
    record.run.dry_run = false;
    let (run, graph) = (record.run.clone(), run_scope::graph(&record, &files)?);
    what_stays::write(deps.neighbourhood(overlay, &run), &mut record, &graph, &files, true).await?;
    let mut writes = Vec::new();
    for (node, holder) in retained_elsewhere::holders_for_planned(&run, &graph) {
        let path = MarkPaths::in_run(&run).resource(node);
        writes.push(async move { marks::add(overlay, clock, &path, &[holder]).await });
    }
    try_at_once(writes).await?;
    record.delete_as_planned()?;
    marks::end_after_deletes(overlay, clock, &record, &graph).await?;
    let states: Vec<&StateFile> = files.all().collect();
    for file in states {
        if record.counts().is_clean() {
            remove(file, overlay).await;
        } else {
            overlay.write(&file.key.state(), trimmed(&file.doc, &record, &file.key), file.kms_key.clone());
        }
    }
    Ok(())
}

/// Removes a stack's state and journal from the `overlay`, and its legacy state if that is the stack's own.
async fn remove(StateFile { key, .. }: &StateFile, overlay: &Overlay) {
    overlay.remove(&key.state());
    overlay.remove(&key.rollback_journal());
    // The legacy key has no region, so its state can be that of another stack.
    if matches!(state_file::read(overlay, key).await, Ok(Some(file)) if file.layout == Layout::Legacy) {
        overlay.remove(&key.legacy_state());
    }
}
