//! All stacks of a sweep or its dry run, for which its output has no room.

use ebb_api::query::{Place, PlannedStacks};
use ebb_engine::sweep::plan::SweepPlan;
use ebb_engine::sweep::select::Excluded;
use ebb_engine::sweep::{Location, Sweep, SweepRequest};
use ebb_model::id::execution::is_run_id;
use ebb_model::{Instant, Result, RunResult};
use ebb_runtime::places::OpenPlace;
use ebb_service::overview::OverviewDeps;
use ebb_store::at_once;

use super::open;

/// The most entries of each list in an answer, which can have 6 MB.
const MAX_STACKS: usize = 1000;

/// Reads the stacks and the vital warnings of a sweep or its dry run from all its locations. `input` is that of the sweep. A
/// location that cannot be read adds nothing: the output says how many stacks there are.
pub(super) async fn stacks(input: &str, sweep_id: &str, deps: &OverviewDeps) -> Result<PlannedStacks> {
    if !is_run_id(sweep_id) {
        return Err(RunResult::InvalidRequest.because("`sweepId` is not the ID of a sweep"));
    }
    // The roles of the locations depend on the installation's partition and account, which the ARN of any execution has.
    let execution = format!("{}:plan", deps.settings.sweep_machine.replacen(":stateMachine:", ":execution:", 1));
    let sweep = Sweep::begin(SweepRequest::parse(input)?, &execution, Instant::EPOCH, &deps.guardrails.default_prefix)?;
    let sweep = Sweep { sweep_id: sweep_id.to_owned(), ..sweep };
    let reads: Vec<_> = sweep.locations.iter().enumerate().map(|(n, location)| read(&sweep, n, location, deps)).collect();
    let mut all = PlannedStacks::default();
    for one in at_once(reads).await.into_iter().flatten() {
        all.warning_groups.extend(one.warning_groups.into_iter().filter(|group| group.kind.is_vital()));
        all.stacks.extend(one.stacks);
        all.excluded.extend(one.excluded.into_iter().filter(Excluded::is_notable));
    }
    all.warning_groups.truncate(MAX_STACKS);
    all.stacks.truncate(MAX_STACKS);
    all.excluded.sort_by_key(|stack| stack.problem.is_none());
    all.excluded.truncate(MAX_STACKS);
    Ok(all)
}

/// Opens the state bucket of a sweep's location.
pub(super) async fn open_location(location: &Location, deps: &OverviewDeps) -> Result<OpenPlace> {
    let Location { target, bucket, prefix, select, .. } = location.clone();
    open(&Place { bucket, prefix: Some(prefix), target }, select.regions.first().map(String::as_str), deps).await
}

/// Reads the stacks of the sweep's location `n`. A dry run has a plan, which is what binds the sweep after it. Any other sweep
/// has only its report.
async fn read(sweep: &Sweep, n: usize, location: &Location, deps: &OverviewDeps) -> Result<PlannedStacks> {
    let place = open_location(location, deps).await?;
    let report = place.bucket.get(&sweep.report_key(n)).await?;
    let reported: Option<PlannedStacks> = report.and_then(|object| serde_json::from_slice(&object.body).ok());
    let key = SweepPlan::key(&place.prefix, &sweep.sweep_id, n);
    if let Some(object) = place.bucket.get(&key).await? {
        let SweepPlan { stacks, mut excluded, .. } = SweepPlan::parse(&key, Some(&object.body[..]))?;
        for stack in &mut excluded {
            stack.account = stack.problem.map(|_| place.account.clone());
        }
        let warning_groups = reported.map(|report| report.warning_groups).unwrap_or_default();
        return Ok(PlannedStacks { stacks: stacks.into_iter().map(|stack| stack.report).collect(), excluded, warning_groups });
    }
    // Without its plan, the stacks of a dry run must not look confirmable.
    Ok(reported.filter(|report| report.stacks.iter().all(|stack| stack.plan.outlook.is_none())).unwrap_or_default())
}
