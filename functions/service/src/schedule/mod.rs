//! The schedules that start the installation, and what they will delete.

mod fates;
mod preview;
mod start;
mod timeline;
mod when;

use ebb_api::schedule::{ListedSchedule, Schedules, Settings, Starts};
use ebb_model::{Instant, Result};
use ebb_render::schedule::running_sweep;
pub use ebb_runtime::scheduler::{AwsScheduler, Found, Scheduler, StoredSchedule};
pub(crate) use fates::Fates;
use futures::{StreamExt, stream};
pub use preview::{check, preview};
use start::Start;
pub(crate) use start::lateness;
pub(crate) use timeline::{Subjects, Timeline};
use when::When;

use crate::overview::OverviewDeps;

/// Each forecast holds a listing of the bucket in memory, so only a few run side by side.
const FORECASTS_AT_ONCE: usize = 4;
const INCOMPLETE: &str = "this account has too many schedules to look at all, so one that Ebb did not make may be missing";

/// The schedules, each with the reason why its next start would be refused. It counts the stacks of Ebb's own account. With
/// `problems_for`, only the schedules with these names get that reason.
pub async fn list(problems_for: Option<&[String]>, deps: &OverviewDeps) -> Result<Schedules> {
    let (found, running) = tokio::join!(find(deps), crate::list::announced::sweeps(deps));
    let found = found?;
    let mut waiting = found.schedules.into_iter();
    let mut schedules: Vec<ListedSchedule> = Vec::new();
    // The first forecast reads the states into the index. Forecasts that run beside it would read them again.
    for stored in waiting.by_ref() {
        let schedule = listed(stored, problems_for, deps).await;
        let has_forecast = schedule.next_start.is_some();
        schedules.push(schedule);
        if has_forecast {
            break;
        }
    }
    let others: Vec<_> = waiting.map(|stored| listed(stored, problems_for, deps)).collect();
    schedules.extend(stream::iter(others).buffered(FORECASTS_AT_ONCE).collect::<Vec<_>>().await);
    let now = deps.services.clock.now();
    let sweeps = running.ok().map(|sweeps| sweeps.iter().map(|sweep| running_sweep(sweep, now)).collect());
    Ok(Schedules { schedules, warnings: found.is_incomplete.then(|| INCOMPLETE.to_owned()).into_iter().collect(), sweeps })
}

/// Returns the schedule with its next start, and with the reason why that would be refused.
async fn listed(stored: StoredSchedule, problems_for: Option<&[String]>, deps: &OverviewDeps) -> ListedSchedule {
    let next = next_start(&stored, deps.services.clock.now());
    let problem = match &next {
        Ok(Some(at)) if problems_for.is_none_or(|names| names.contains(&stored.name)) => refusal(*at, &stored, deps).await.err(),
        Ok(_) => None,
        Err(unreadable) => Some(unreadable.clone()),
    };
    let StoredSchedule { name, group, definition, enabled, .. } = stored;
    ListedSchedule {
        settings: Settings::from_definition(&definition),
        starts: definition.starts.unwrap_or_else(|| Starts::from_input(&definition.input)),
        expression: definition.expression,
        timezone: definition.timezone,
        next_start: next.ok().flatten(),
        problem: problem.map(|problem| problem.message),
        name,
        group,
        enabled,
    }
}

/// Fails if the schedule's start `at` this time would be refused. It looks only at the locations without a target role.
async fn refusal(at: Instant, stored: &StoredSchedule, deps: &OverviewDeps) -> Result<()> {
    let start = Start::at(at, &stored.definition, deps)?;
    start.check_guardrails(&deps.guardrails)?;
    start.choices(|location| location.target.is_none(), deps).await.map(drop)
}

/// Returns the schedules that start the installation, or none if there is no scheduler.
pub(crate) async fn find(deps: &OverviewDeps) -> Result<Found> {
    match &deps.scheduler {
        Some(scheduler) => scheduler.find().await,
        None => Ok(Found::default()),
    }
}

/// Returns the time of the schedule's next start, or `None` if it is disabled, or does not start again.
pub(crate) fn next_start(stored: &StoredSchedule, now: Instant) -> Result<Option<Instant>> {
    if !stored.enabled {
        return Ok(None);
    }
    let when = When::parse(&stored.definition.expression, &stored.definition.timezone)?;
    Ok(when.next(now, stored.first).filter(|at| stored.last.is_none_or(|last| *at <= last)))
}
