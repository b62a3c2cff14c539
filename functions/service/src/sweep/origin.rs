//! Finds the schedule that has started an execution, and asks later whether someone has objected by changing it.

use ebb_api::schedule::{Stamp, Starts};
use ebb_engine::sweep::origin::{Origin, ScheduleNow};
use ebb_model::{Instant, Result};
use ebb_runtime::scheduler::{Scheduler, StoredSchedule};
use ebb_store::bucket::retry::retry_transient;

use crate::deps::PlannerDeps;

/// Returns the schedule that has started an execution with this input, or `None`. A stamp names its schedule. An input without
/// one comes from an enabled schedule with the same input, if there is any.
pub(crate) async fn that_started(input: &str, starts: Starts, deps: &PlannerDeps) -> Result<Option<StoredSchedule>> {
    let Some(scheduler) = &deps.scheduler else { return Ok(None) };
    let mut found = retry_transient(&*deps.services.clock, || scheduler.find()).await?.schedules;
    found.retain(|one| one.definition.starts == Some(starts));
    // Two groups can have a schedule of that name.
    found.sort_by_key(|one| !Stamp::is_same_input(&one.definition.input, input));
    Ok(match Stamp::read(input) {
        Some(stamp) => found.into_iter().find(|one| one.name == stamp.schedule),
        None => found.into_iter().find(|one| one.enabled && Stamp::is_same_input(&one.definition.input, input)),
    })
}

/// Returns what a sweep remembers of its schedule, to see later whether someone has changed it. `until` is the end of the sweep's
/// notice.
pub(crate) fn origin(schedule: &StoredSchedule, until: Instant) -> Origin {
    let is_last_start = schedule.definition.expression.starts_with("at(") || schedule.last.is_some_and(|last| last <= until);
    Origin::new(&schedule.group, &schedule.name, &schedule.definition.input, schedule.deletes_itself && is_last_start)
}

/// Refuses the teardowns of a sweep whose schedule is disabled, removed or changed.
pub(crate) async fn check_origin(origin: &Origin, scheduler: &dyn Scheduler) -> Result<()> {
    let now = scheduler.sweep_schedule(&origin.group, &origin.name).await?;
    origin.check(now.as_ref().map(|now| ScheduleNow { enabled: now.enabled, input: &now.definition.input }))
}
