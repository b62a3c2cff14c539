//! A dry run with `goesWith` says how those stacks are tied to its stack, so that a program can put them in order.

use std::collections::BTreeSet;

use ebb_engine::neighbours::{fillers, sharers};
use ebb_engine::outcome::NeededBy;
use ebb_model::request::region_and_stack;
use ebb_model::{Result, Run, RunResult};
use ebb_store::bucket::retry::retry_transient;
use ebb_store::cdkd::state_file::from_journal;
use serde_json::{Value, json};

use crate::deps::PlannerDeps;
use crate::stack_order::{ordering, see_states};
use crate::survey::tree;

#[derive(Default)]
pub(crate) struct Ties {
    needed_by: Vec<NeededBy>,
    /// `region/Stack`.
    shares_with: Vec<String>,
}

/// Adds `neededBy` and `sharesWith` to the output of a dry run that made a plan, or that other stacks refuse.
pub(crate) async fn add(output: Option<&mut Value>, ties: impl Future<Output = Result<Option<Ties>>>) -> Result<()> {
    let is_answer = |output: &&mut Value| {
        [RunResult::DryRun, RunResult::ActiveImports].iter().any(|result| output["result"] == result.name())
    };
    let Some(output) = output.filter(is_answer) else { return Ok(()) };
    let Some(Ties { needed_by, shares_with }) = ties.await? else { return Ok(()) };
    if !needed_by.is_empty() {
        output["neededBy"] = json!(needed_by);
    }
    output["sharesWith"] = json!(shares_with);
    Ok(())
}

/// Returns how the stacks of `goesWith` are tied to the run's stack, or `None` unless it is a dry run with `goesWith`.
pub(crate) async fn ties(run: &Run, deps: &PlannerDeps) -> Result<Option<Ties>> {
    if !run.dry_run || run.goes_with.is_empty() {
        return Ok(None);
    }
    retry_transient(&*deps.services.clock, || Box::pin(find(run, deps))).await.map(Some)
}

/// Compares the run's stack with those of `goesWith`: which of them need it, and which share a resource or a folder with it.
async fn find(run: &Run, deps: &PlannerDeps) -> Result<Ties> {
    let bucket = deps.services.accounts.bucket(run).await?;
    let at = deps.neighbourhood(&*bucket, run);
    let (survey, mut all) = tokio::try_join!(tree(at, &deps.guardrails, true), at.states())?;
    let Some(survey) = survey else { return Ok(Ties::default()) };
    // A caller that has only names does not know the regions yet.
    let is_named = |stack: &str| run.goes_with.iter().any(|name| region_and_stack("", name).1 == ebb_model::root_of(stack));
    all.states.retain(|(prefix, state)| *prefix == run.prefix && is_named(&state.listed.stack));
    all.journals.retain(|path| from_journal::stack_at(path).is_some_and(|key| key.prefix == run.prefix && is_named(&key.stack)));
    let seen = see_states(at, &survey, &all).await?;
    let sharing: BTreeSet<_> = sharers(run, &seen).into_iter().chain(fillers(run, &seen)).flatten().collect();
    Ok(Ties {
        needed_by: ordering(run, &survey, &seen).into_iter().map(NeededBy::from).collect(),
        shares_with: sharing.iter().map(|other| format!("{}/{}", other.region, other.stack)).collect(),
    })
}
