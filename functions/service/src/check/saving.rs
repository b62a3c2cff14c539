//! Saves the data that a request names in `retainResources`, before anything can refuse its teardown. Otherwise the next sweep
//! would delete a table that someone has asked to retain while the stack was locked.

use ebb_engine::Guardrails;
use ebb_engine::saving::Among;
use ebb_model::id::nesting;
use ebb_model::request::saving::Saving;
use ebb_model::{Bucket, Result, Run, RunResult, Scope};
use ebb_store::bucket::retry::retry_transient;
use ebb_store::cdkd::state_file::tree;
use ebb_store::saving::{self, Saver, Wish};

use crate::deps::PlannerDeps;

/// Saves the data in `retainResources`, and returns the run with the outcome, also a failure, in `saving`. Its region is empty if
/// the request names none, and the stack has no state.
pub(super) async fn with_saving(run: Run, deps: &PlannerDeps) -> Run {
    if run.retain_resources.is_empty() {
        return run;
    }
    let saving = match retry_transient(&*deps.services.clock, || Box::pin(save(&run, deps))).await {
        Ok(saving) => saving,
        Err(wrong) if matches!(wrong.run_result, RunResult::StackNotFound | RunResult::InvalidRequest) => {
            Saving::impossible(&wrong.message)
        }
        Err(error) => Saving { unsaved: run.retain_resources.clone(), ..Saving::impossible(&error.message) },
    };
    Run { saving: Some(Box::new(saving.for_run())), ..run }
}

/// Saves the data in `retainResources`. For a dry run, or if a guardrail forbids the teardown, it only says what is not saved.
async fn save(run: &Run, deps: &PlannerDeps) -> Result<Saving> {
    let bucket = deps.services.accounts.bucket(run).await?;
    let run = saving::with_region(&*bucket, run).await?;
    let among = if run.scope() == Scope::Leftovers { Among::Leftovers } else { Among::States };
    let wish = Wish::read(&*bucket, &run, among).await?;
    if run.dry_run || is_forbidden(&*bucket, &run, &deps.guardrails).await? {
        return Ok(wish.unsaved());
    }
    Saver { bucket: &*bucket, clock: &*deps.services.clock, ignored: &deps.guardrails.ignored_prefixes }.save(&wish).await
}

/// Says whether a guardrail forbids the run, by its names, its states or its number of resources. Whoever may only start
/// teardowns has no say about a stack that the guardrails take out of their reach.
async fn is_forbidden(bucket: &dyn Bucket, run: &Run, guardrails: &Guardrails) -> Result<bool> {
    let lifts_protection = run.options.remove_protection;
    let mut is_forbidden = guardrails.check_run(run, &run.stack).is_err();
    let mut resources = 0;
    // One after the other, because nothing has checked yet that all states fit into memory.
    for key in tree::keys(bucket, run).await? {
        for (stack, state) in tree::read(bucket, &[key]).await? {
            let one = [(stack.as_str(), &state)];
            if run.scope() == Scope::Leftovers {
                is_forbidden |= guardrails.check_next_life(&run.stack, &one, lifts_protection).is_err();
                continue;
            }
            is_forbidden |= guardrails.check_tree(&run.key().stack_ref(), &one, lifts_protection).is_err();
            if nesting::is_within(&stack, &run.stack) {
                resources += state.resource_count();
            }
        }
    }
    Ok(is_forbidden || resources > guardrails.max_resources)
}
