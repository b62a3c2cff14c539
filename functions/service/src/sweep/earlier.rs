//! What one sweep stores for later ones: the plan of a dry run, and the stacks that it could not delete.

use ebb_engine::sweep::failures::Failures;
use ebb_engine::sweep::plan::SweepPlan;
use ebb_engine::sweep::select::Earlier;
use ebb_engine::sweep::summary::LocationOutcome;
use ebb_engine::sweep::{Selection, Sweep};
use ebb_model::{Bucket, Clock, Result, RunError, RunResult, StackKey};
use ebb_store::bucket::if_unchanged;
use ebb_store::bucket::if_unchanged::ChangeError;
use ebb_store::bucket::retry::retry_transient;
use ebb_store::{at_once, leftovers};

use super::location_of;

/// Reads the plan that the sweep is bound to, and the failures of earlier sweeps, which count as none if they cannot be read.
/// Fails if the request's `plan` cannot bind the location.
pub(super) async fn read(sweep: &Sweep, location: usize, bucket: &dyn Bucket, clock: &dyn Clock) -> Result<Earlier> {
    let prefix = &location_of(sweep, location)?.prefix;
    let get = |key: String| async move { bucket.get(&key).await.map_err(RunError::from) };
    let mut earlier = Earlier::default();
    if let Some(id) = &sweep.plan {
        let key = SweepPlan::key(prefix, id, location);
        let object = retry_transient(clock, || get(key.clone())).await?;
        let plan = SweepPlan::parse(&key, object.as_ref().map(|object| &object.body[..]))?;
        plan.check(&sweep.options)?;
        earlier.plan = Some(plan);
    }
    match retry_transient(clock, || get(Failures::key(sweep, prefix))).await {
        Ok(object) => earlier.failures = object.and_then(|object| Failures::parse(&object.body)).unwrap_or_default(),
        Err(run_error) => tracing::warn!(sweep = %sweep.sweep_id, cause = %run_error.message, "earlier failures not read"),
    }
    Ok(earlier)
}

/// Stores the plan of a dry run, or the failures of a sweep.
pub(super) async fn write(sweep: &Sweep, outcome: &LocationOutcome, bucket: &dyn Bucket, clock: &dyn Clock) -> Result<()> {
    let Some((selection, groups)) = &outcome.read else { return Ok(()) };
    let location = location_of(sweep, outcome.selected.location)?;
    if let Some(plan) = SweepPlan::from_outcome(sweep, outcome) {
        let key = SweepPlan::key(&location.prefix, &sweep.sweep_id, outcome.selected.location);
        return match if_unchanged::write_json(bucket, clock, &key, &plan, None).await {
            // Another call of this step was first.
            Ok(_) | Err(ChangeError::Changed) => Ok(()),
            Err(ChangeError::Failed(error)) => Err(error.into()),
        };
    }
    let key = Failures::key(sweep, &location.prefix);
    let object = bucket.get(&key).await?;
    let Some(before) = object.as_ref().map_or_else(|| Some(Failures::default()), |object| Failures::parse(&object.body)) else {
        return Ok(());
    };
    let mut after = before.after(sweep.timestamp, &location.select, selection, groups);
    forget_answered_calls(&mut after, selection, &location.prefix, bucket).await;
    if after == before {
        return Ok(());
    }
    match if_unchanged::write_json(bucket, clock, &key, &after, object.as_ref().map(|object| object.etag.as_str())).await {
        Ok(_) => Ok(()),
        // The next try starts from what the other sweep has written.
        Err(ChangeError::Changed) => Err(RunResult::Error.because(format!("{key} was changed"))),
        Err(ChangeError::Failed(error)) => Err(error.into()),
    }
}

/// Removes from `failures.called` the stacks whose list of leftovers no longer calls a person. Only its list says that a call has
/// ended. A sweep of stacks does not repeat one, because the stack is gone by the next night.
async fn forget_answered_calls(failures: &mut Failures, selection: &Selection, prefix: &str, bucket: &dyn Bucket) {
    let earlier = failures.called.iter().filter(|stack| selection.stuck.iter().all(|call| call.stack_ref() != **stack));
    let keys: Vec<StackKey> = earlier.map(|stack| StackKey::new(prefix, &stack.stack, &stack.region)).collect();
    let reads: Vec<_> = keys.iter().map(|key| leftovers::read(bucket, key)).collect();
    for (key, list) in keys.iter().zip(at_once(reads).await) {
        if list.is_ok_and(|list| !list.may_call()) {
            failures.called.remove(&key.stack_ref());
        }
    }
}
