//! Which schedule has started a run.

use std::sync::Arc;
use std::time::Duration;

use ebb_api::history::{HistoryRun, StartedBy};
use ebb_model::text;

use crate::overview::OverviewDeps;
use crate::overview::cache::KnownRun;
use crate::schedule::{StoredSchedule, find, lateness};

/// For so long, Scheduler tries again to start a schedule that `ebb schedule add` has made.
const RETRIES: Duration = Duration::from_hours(1);

/// Returns the runs, each with the schedule that has started it, if no other starter is known.
pub(super) async fn with_schedules(found: &[Arc<KnownRun>], deps: &OverviewDeps) -> Vec<HistoryRun> {
    let schedules = match found.iter().any(|known| known.run.started_by.is_none()) {
        true => find(deps).await.unwrap_or_default().schedules,
        false => Vec::new(),
    };
    let run = |known: &Arc<KnownRun>| {
        let schedule = || Some(StartedBy::Schedule { name: text::display(&name(known, &schedules)?) });
        HistoryRun { started_by: known.run.started_by.clone().or_else(schedule), ..known.run.clone() }
    };
    found.iter().map(run).collect()
}

/// Returns the name of the schedule that has started the run, or `None`. Several with the same input are joined by "or".
fn name(known: &KnownRun, schedules: &[StoredSchedule]) -> Option<String> {
    if let Some(stamp) = &known.stamp {
        // A person who starts the execution again in the console copies its stamp.
        let late =
            schedules.iter().find(|one| one.name == stamp.schedule).map_or(Duration::ZERO, |one| lateness(&one.definition));
        return (known.run.started_at <= stamp.scheduled_at + late + RETRIES).then(|| stamp.schedule.clone());
    }
    // A schedule without a stamp is known only by its input.
    let same = schedules.iter().filter(|one| text::digest(one.definition.input.as_bytes()) == known.digest);
    Some(same.map(|one| one.name.as_str()).collect::<Vec<_>>().join(" or ")).filter(|names| !names.is_empty())
}
