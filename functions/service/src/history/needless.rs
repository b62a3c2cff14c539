//! Tells by the name of an execution whether the history needs it. Step Functions allows few calls of DescribeExecution.

use ebb_api::history::HistoryFilter;
use ebb_api::list::search::StackSearch;
use ebb_model::Result;
use ebb_model::request::{NameInSweep, PLAN_PREFIX, is_dry_run_name, is_name_of_command};
use ebb_runtime::machines::ListedExecution;

use super::listing::ExecutionListing;
use super::read;
use crate::overview::OverviewDeps;

/// Passes the next executions that do not matter.
pub(super) async fn skip(listing: &mut ExecutionListing<'_>, filter: &HistoryFilter, deps: &OverviewDeps) -> Result<()> {
    while let Some(listed) = listing.peek().await?.cloned() {
        if matters(&listed, listing, filter, deps).await? {
            break;
        }
        listing.take().await?;
    }
    Ok(())
}

/// Says whether the history has to read this execution for the filter, mostly by its name and status.
async fn matters(
    listed: &ListedExecution,
    listing: &ExecutionListing<'_>,
    filter: &HistoryFilter,
    deps: &OverviewDeps,
) -> Result<bool> {
    let search = filter.name.as_deref().and_then(|word| StackSearch::parse(word).ok());
    if !filter.dry_runs && is_dry_run_name(&listed.name) {
        // A refusal can end `ebb destroy --yes` at its plan, which the command names after the stack.
        let subject = listed.name.strip_prefix(PLAN_PREFIX).and_then(|name| name.rsplit_once('-'));
        return Ok(subject.is_some_and(|(subject, _)| match search {
            Some(search) => search.finds(subject, None),
            None => is_name_of_command(&listed.name, subject) && listing.is_among_latest_plans(listed),
        }));
    }
    let has_succeeded = listed.ended_at.is_some() && !listed.failed;
    if !has_succeeded {
        return Ok(true);
    }
    let Some(name) = NameInSweep::parse(&listed.name) else { return Ok(true) };
    if filter.may_show_success(&listed.execution, listed.started_at, &name) || listing.has_failure_of(&name) {
        return Ok(true);
    }
    // The name has no owner, but the output of the sweep has those of all its stacks.
    if filter.failed {
        return Ok(false);
    }
    let Some((search, sweep)) = search.zip(listing.sweep_of(&name)) else { return Ok(false) };
    if sweep.ended_at.is_none() {
        return Ok(true);
    }
    Ok(read(sweep, deps).await?.is_some_and(|sweep| sweep.owners.iter().any(|owner| search.finds("", Some(owner)))))
}
