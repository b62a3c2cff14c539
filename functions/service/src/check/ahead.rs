//! Lets `ebb destroy --yes` ask, without an execution, whether the check would refuse its stack.
//!
//! A refused teardown is a failed execution, which sends a mail and sets off an alarm. But a keep or a guardrail has done what
//! someone wants. So the command starts a teardown at once only if the check is clear. Otherwise it makes a dry run, which explains
//! the refusal and records it for the history.

use ebb_engine::marks::holder::Gone;
use ebb_model::{Request, Result};
use ebb_runtime::runs::new_run;

use super::resolve_names;
use crate::deps::PlannerDeps;
use crate::guardrails::extended_rights;
use crate::overview::OverviewDeps;
use crate::survey::survey_without;

/// Returns the stack's region if the request in `input` would pass its check. After any error it returns `None`, too, because the
/// dry run then finds and reports the cause.
pub async fn region_if_clear(input: &str, deps: &OverviewDeps) -> Option<String> {
    check(input, deps).await.ok().flatten()
}

async fn check(input: &str, overview: &OverviewDeps) -> Result<Option<String>> {
    let OverviewDeps { services, guardrails, settings, index, .. } = overview;
    let deps = PlannerDeps { index: index.clone(), ..PlannerDeps::new(services.clone(), guardrails.clone()) };
    let request = Request { dry_run: true, ..Request::parse(input)? };
    guardrails.check_request(&request, &settings.account)?;
    let execution = format!("{}:query", settings.teardown_machine.replacen(":stateMachine:", ":execution:", 1));
    let run = new_run(services, guardrails, &request, &execution, services.clock.now()).await?;
    let run = resolve_names(&run, &deps).await?;
    let bucket = services.accounts.bucket(&run).await?;
    let (at, gone) = (deps.neighbourhood(&*bucket, &run), Gone::default());
    let Some(survey) = Box::pin(survey_without(at, guardrails, request.region.is_some(), &gone)).await? else { return Ok(None) };
    extended_rights::check(survey.graph.nodes(), &run, &deps).await?;
    Ok(Some(run.region))
}
