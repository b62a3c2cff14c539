//! A dry run with `goesWith` says which of those stacks need its stack, so that a program can put them in order.

use ebb_core::request::split_id;
use ebb_core::teardown::output::NeededBy;
use ebb_core::{Result, Run, RunResult};
use serde_json::{Value, json};

use crate::Deps;
use crate::retry::retry_transient;
use crate::survey::tree;
use crate::ties::ties_to;

/// Adds `neededBy` to the output of a dry run that made a plan, or that other stacks refuse.
pub(crate) async fn add(output: Option<&mut Value>, run: &Run, deps: &Deps) -> Result<()> {
    let is_answer =
        |output: &&mut Value| [RunResult::DryRun, RunResult::ActiveImports].iter().any(|of| output["result"] == of.name());
    let Some(output) = output.filter(|_| run.dry_run && !run.goes_with.is_empty()).filter(is_answer) else { return Ok(()) };
    let needed_by = retry_transient(&*deps.services.clock, || find(run, deps)).await?;
    if !needed_by.is_empty() {
        output["neededBy"] = json!(needed_by);
    }
    Ok(())
}

async fn find(run: &Run, deps: &Deps) -> Result<Vec<NeededBy>> {
    let bucket = deps.services.accounts.bucket(run).await?;
    let at = deps.neighbourhood(&*bucket, run);
    let Some(survey) = tree(at, &deps.guardrails, true).await? else { return Ok(Vec::new()) };
    let mut states = at.states().await?.states;
    // A caller that has only names does not know the regions yet.
    let is_named = |stack: &str| run.goes_with.iter().any(|name| split_id("", name).1 == ebb_core::root_of(stack));
    states.retain(|(prefix, state)| *prefix == run.prefix && is_named(&state.listed.stack));
    Ok(ties_to(at, &survey, &states).await?.into_iter().map(NeededBy::from).collect())
}
