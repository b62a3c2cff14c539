//! Reads the history from Step Functions, for the dashboard and for `ebb history`.

pub mod calls;
mod latest;
pub mod listing;
mod needless;
mod schedules;
mod since;
mod stopped;

use std::sync::Arc;
use std::time::Duration;

use ebb_api::finished::Finished;
use ebb_api::history::{Attention, DESCRIBES_AT_ONCE, History, HistoryFilter, HistoryRun, Position};
use ebb_api::objection::is_objection;
use ebb_api::schedule::Stamp;
use ebb_model::request::saving::only_saves;
use ebb_model::{Execution, Instant, Result, RunResult, text};
use ebb_render::history::add_end;
use ebb_render::mail::{Subject, notification};
use ebb_runtime::machines::ListedExecution;
use ebb_store::try_at_once;
pub(crate) use latest::Latest;
use listing::ExecutionListing;
use schedules::with_schedules;
pub(crate) use since::is_about_its_stack;
use stopped::Knowledge;

use crate::overview::OverviewDeps;
use crate::overview::cache::KnownRun;

/// So many executions are read at the same time.
const BATCH: usize = 16;
/// A page ends after so many calls of DescribeExecution. Two pages need no pause.
const MAX_DESCRIBED: usize = DESCRIBES_AT_ONCE / 2;
/// A page ends after so many bytes of JSON. The answer of a function can have 6 MB.
const MAX_BYTES: usize = 2 << 20;
/// A page ends after this time. The function has a minute.
const MAX_TIME: Duration = Duration::from_secs(20);

/// In which buckets a function may look what has become of a stack.
#[derive(Clone, Copy)]
pub enum Reach {
    OwnBucket,
    AllAccounts,
}

/// The page of the history that begins `after` a position.
pub async fn page(filter: &HistoryFilter, after: Option<&Position>, reach: Reach, deps: &OverviewDeps) -> Result<History> {
    let (began, mut listing) = (deps.services.clock.now(), ExecutionListing::new(filter.since, after, deps));
    let (mut page, mut found, mut shown, mut bytes) = (History::default(), Vec::new(), 0, 0);
    let mut refused_plans = Vec::new();
    loop {
        let batch = next_batch(&mut listing, filter, deps).await?;
        let Some(last) = batch.last() else { break };
        page.described += batch.iter().filter(|listed| deps.history.get(&listed.execution).is_none()).count();
        let reads: Vec<_> = batch.iter().map(|listed| read(listed, deps)).collect();
        let read = try_at_once(reads).await?;
        for known in read.into_iter().flatten() {
            if known.run.dry_run && !filter.dry_runs {
                refused_plans.extend(known.teardown.clone().filter(|run| run.attention.is_some() && is_about_its_stack(run)));
                continue;
            }
            shown += usize::from(known.run.ended_at.is_some() && filter.shows(&known.run));
            bytes += serde_json::to_vec(&known.run).map_or(0, |json| json.len());
            found.push(known);
        }
        let is_full = filter.most.is_some_and(|most| shown >= most)
            || page.described >= MAX_DESCRIBED
            || bytes >= MAX_BYTES
            || deps.services.clock.now() >= began + MAX_TIME;
        if is_full {
            needless::skip(&mut listing, filter, deps).await?;
            page.next = listing.peek().await?.map(|_| Position::new(&last.execution, last.ended_at));
            break;
        }
    }
    let mut runs = with_schedules(&found, deps).await;
    since::close_failures(&mut runs, reach, deps).await;
    calls::renew(&mut runs, reach, deps).await;
    since::close_failures(&mut refused_plans, reach, deps).await;
    refused_plans.retain(|plan| !runs.iter().any(|run| saves_after(run, plan)));
    // A command for several stacks makes refused plans on its way to their order. Their stacks are gone afterwards.
    runs.extend(refused_plans.into_iter().filter(|run| matches!(run.attention, Some(Attention::Open | Attention::Spared))));
    page.runs = runs.into_iter().map(HistoryRun::without_external_ids).collect();
    page.usual.prefix = Some(deps.guardrails.default_prefix.clone());
    page.usual.bucket = deps.guardrails.bucket(None, None).map(str::to_owned);
    Ok(page)
}

/// Takes the next executions that matter for the filter, at most `BATCH`. The list is empty at the end of the history.
async fn next_batch(
    listing: &mut ExecutionListing<'_>,
    filter: &HistoryFilter,
    deps: &OverviewDeps,
) -> Result<Vec<ListedExecution>> {
    let mut batch = Vec::new();
    while batch.len() < BATCH {
        needless::skip(listing, filter, deps).await?;
        let Some(listed) = listing.take().await? else { break };
        batch.push(listed);
    }
    Ok(batch)
}

/// The run of an execution, if it has ended. Only a listing has the true time of its end.
pub async fn ended(execution: &str, deps: &OverviewDeps) -> Result<Option<HistoryRun>> {
    let known = match deps.history.get(execution) {
        Some(known) => Some(known),
        None => describe(execution, deps.services.clock.now(), deps).await?.map(|(known, _)| Arc::new(known)),
    };
    Ok(known.map(|known| known.run.clone()).filter(|run| run.result.is_some()))
}

/// Returns what an execution says, from the cache if it is final, or `None` if it is unknown or no run of the history.
async fn read(listed: &ListedExecution, deps: &OverviewDeps) -> Result<Option<Arc<KnownRun>>> {
    if let Some(known) = deps.history.get(&listed.execution) {
        return Ok(Some(known));
    }
    // An execution that has ended since the listing has no end there.
    let ended_at = listed.ended_at.unwrap_or_else(|| deps.services.clock.now());
    let Some((known, knowledge)) = describe(&listed.execution, ended_at, deps).await? else { return Ok(None) };
    let known = Arc::new(known);
    if knowledge == Knowledge::Final && listed.ended_at.is_some() {
        deps.history.insert(&listed.execution, known.clone());
    }
    Ok(Some(known))
}

/// Asks Step Functions what an execution says, and whether that is final. Returns `None` if it is unknown or no run of the
/// history.
async fn describe(arn: &str, ended_at: Instant, deps: &OverviewDeps) -> Result<Option<(KnownRun, Knowledge)>> {
    let Some(execution) = deps.services.executions.describe(arn).await? else { return Ok(None) };
    let Some(mut run) = HistoryRun::begun(arn, &execution, &deps.guardrails) else { return Ok(None) };
    if is_no_run(&execution) {
        return Ok(None);
    }
    let stamp = Stamp::read(&execution.input);
    let is_confirmed = run.dry_run && run.teardown_request().context.is_plan_of_teardown;
    let mut teardown = is_confirmed.then(|| HistoryRun { dry_run: false, ..run.clone() });
    let (digest, finished) = (text::digest(execution.input.as_bytes()), Finished::from_execution(arn, execution));
    let (mut knowledge, mut owners) = (Knowledge::Pending, Vec::new());
    if let Some(finished) = finished
        && let Some(mut detail) = notification(&finished, &deps.guardrails.app).map(|notification| notification.detail)
    {
        knowledge = match detail.result {
            RunResult::Interrupted if detail.report().is_none() && !run.dry_run => {
                stopped::complete(&mut detail, finished.started_at, deps).await?
            }
            _ => Knowledge::Final,
        };
        if let Subject::Sweep(sweep) = &detail.subject {
            owners.clone_from(&sweep.owners);
        }
        for run in teardown.iter_mut().chain([&mut run]) {
            run.timed_out = finished.status == "TIMED_OUT";
            add_end(run, &finished, &detail, ended_at, &deps.guardrails);
        }
    }
    Ok(Some((KnownRun { run, digest, stamp, teardown, owners }, knowledge)))
}

/// Says whether the execution is an objection that runs or has succeeded. An objection is no teardown, so the history shows it
/// only if it has failed.
fn is_no_run(execution: &Execution) -> bool {
    is_objection(&execution.input) && execution.end.as_ref().is_none_or(|end| end.status == "SUCCEEDED")
}

/// Whether the command has started `run` to save the data of its refused `plan`. That run meets the same refusal, and has the caller.
fn saves_after(run: &HistoryRun, plan: &HistoryRun) -> bool {
    let request = run.teardown_request();
    only_saves(request.plan.as_deref())
        && run.started_at >= plan.started_at
        && run.result == plan.result
        && run.stack.as_ref().zip(plan.stack.as_ref()).is_some_and(|(one, other)| one.may_be(other))
        && request.retain_resources == plan.teardown_request().retain_resources
}
