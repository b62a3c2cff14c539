//! Reads the dry runs that a dry run takes as carried out: those in its `afterPlans`, and those that these name in turn.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::{RunRecord, migrate};
use ebb_model::cdkd::state::Schemas;
use ebb_model::request::PlanName;
use ebb_model::text::digest;
use ebb_model::{Bucket, Refusal, Result, Run, RunResult, Scope, StackKey};

use crate::cdkd::{journal, state_file};
use crate::record::reconcile::Files;
use crate::try_at_once;

/// Reads the newest plan of each other stack that `afterPlans` leads to, unless its teardown would be refused. A teardown has
/// none.
pub async fn read(bucket: &dyn Bucket, run: &Run) -> Result<Vec<RunRecord>> {
    if !run.dry_run {
        return Ok(Vec::new());
    }
    let mut open: BTreeSet<String> = run.after_plans.iter().cloned().collect();
    let (mut named, mut plans) = (BTreeSet::new(), Vec::new());
    while !open.is_empty() {
        let reads: Vec<_> = open.iter().map(|name| read_one(bucket, run, name)).collect();
        let found = try_at_once(reads).await?;
        named.extend(open);
        open = found.iter().flat_map(|plan| &plan.run.after_plans).filter(|name| !named.contains(*name)).cloned().collect();
        plans.extend(found);
    }
    plans.sort_by_key(|plan| plan.run.timestamp);
    let mut newest: BTreeMap<StackKey, RunRecord> = plans.into_iter().map(|plan| (plan.run.key(), plan)).collect();
    // The members of a cycle name each other's plans.
    newest.remove(&run.key());
    Ok(newest.into_values().filter(RunRecord::would_begin).collect())
}

/// Reads the record of the plan `name`. Fails unless it is a finished dry run of a stack under the run's prefix.
async fn read_one(bucket: &dyn Bucket, run: &Run, name: &str) -> Result<RunRecord> {
    let not_valid = || {
        let why = "which is no finished dry run of a stack in this bucket and prefix";
        Refusal::PlanNotValid.because(format!("`afterPlans` leads to {name}, {why}. Make a new dry run of that stack"))
    };
    let PlanName { region, stack, id } = PlanName::parse(name).ok_or_else(not_valid)?;
    let key = StackKey::new(&run.prefix, stack, region);
    let is_meant = |plan: &RunRecord| {
        let has_plan = plan.ended.as_ref().is_some_and(|ended| ended.result == RunResult::DryRun);
        has_plan && plan.run.key() == key && plan.run.scope() == Scope::Stack
    };
    let object = bucket.get(&key.run_record(id)).await?;
    object.and_then(|object| migrate::run_record(&object.body).ok()).filter(is_meant).ok_or_else(not_valid)
}

/// The states that a plan was made from. `None` if the stack was deployed or torn down since, so that the plan says nothing about it.
pub async fn states(bucket: &dyn Bucket, plan: &RunRecord) -> Result<Option<Files>> {
    let mut files = Files::default();
    for (stack, digests) in &plan.stacks {
        let key = plan.run.key().sibling(stack);
        let file = state_file::read_accepting(bucket, &key, Schemas::ALL).await?;
        let Some(mut file) = file.filter(|file| digest(&file.body) == digests.before) else { return Ok(None) };
        if plan.remains.journals.contains(stack) {
            file.doc = journal::add_to(bucket, &key, file.doc).await?;
        }
        files.remember(stack, file);
    }
    Ok(Some(files))
}
