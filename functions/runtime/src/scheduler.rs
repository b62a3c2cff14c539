//! Finds the schedules that start the installation's state machines, whoever made them.

use std::collections::BTreeMap;

use async_trait::async_trait;
use aws_sdk_scheduler::operation::list_schedules::builders::ListSchedulesFluentBuilder;
use aws_sdk_scheduler::types::{ActionAfterCompletion, ScheduleState};
use aws_types::SdkConfig;
use ebb_api::schedule::{Definition, Starts};
use ebb_model::{Instant, Result, RunResult};
use ebb_store::bucket::s3::code_and_message;
use ebb_store::try_at_once;

use crate::executions::instant;

/// An account can have millions of schedules, and a page lists a hundred.
const MAX_PAGES: usize = 10;

/// A schedule as Scheduler has it.
#[derive(Clone, Debug, Default)]
pub struct StoredSchedule {
    pub name: String,
    pub group: String,
    pub definition: Definition,
    pub enabled: bool,
    /// No start is before this time, and a rate counts from it.
    pub first: Instant,
    pub last: Option<Instant>,
    /// Whether Scheduler deletes it after its last start.
    pub deletes_itself: bool,
}

#[derive(Clone, Debug, Default)]
pub struct Found {
    pub schedules: Vec<StoredSchedule>,
    /// Whether the account has too many schedules to look at all. Those that Ebb made are found anyway.
    pub is_incomplete: bool,
}

#[async_trait]
pub trait Scheduler: Send + Sync {
    /// Returns the schedules that start the installation's teardowns or sweeps, whoever made them.
    async fn find(&self) -> Result<Found>;

    /// One schedule that starts a sweep. `None` if it does not exist.
    async fn sweep_schedule(&self, group: &str, name: &str) -> Result<Option<StoredSchedule>> {
        Ok(self.find().await?.schedules.into_iter().find(|one| one.group == group && one.name == name))
    }
}

pub struct AwsScheduler {
    client: aws_sdk_scheduler::Client,
    app: String,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Name {
    group: String,
    name: String,
}

impl AwsScheduler {
    /// `config` must have the installation's region.
    pub fn new(config: &SdkConfig, app: &str) -> Self {
        AwsScheduler { client: aws_sdk_scheduler::Client::new(config), app: app.to_owned() }
    }

    /// Adds the installation's schedules of a listing to `found`. Answers whether the listing has ended.
    async fn list(&self, call: ListSchedulesFluentBuilder, found: &mut BTreeMap<Name, Starts>) -> Result<bool> {
        let mut token = None;
        for _ in 0..MAX_PAGES {
            let page = call.clone().max_results(100).set_next_token(token).send().await;
            let page = page.map_err(|error| RunResult::Error.because(format!("ListSchedules: {}", code_and_message(&error))))?;
            for schedule in page.schedules() {
                let machine = schedule.target().and_then(|target| target.arn().split_once(":stateMachine:"));
                let starts = match machine.and_then(|(_, name)| name.strip_prefix(&self.app)) {
                    Some("-teardown") => Starts::Teardown,
                    Some("-sweep") => Starts::Sweep,
                    _ => continue,
                };
                let (group, name) = (schedule.group_name().unwrap_or("default"), schedule.name().unwrap_or_default());
                found.insert(Name { group: group.to_owned(), name: name.to_owned() }, starts);
            }
            token = page.next_token;
            if token.is_none() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Reads a schedule from Scheduler, or returns `None` if it was removed meanwhile.
    async fn get(&self, Name { group, name }: Name, starts: Starts) -> Result<Option<StoredSchedule>> {
        let schedule = match self.client.get_schedule().group_name(&group).name(&name).send().await {
            Ok(schedule) => schedule,
            Err(error) if error.as_service_error().is_some_and(|error| error.is_resource_not_found_exception()) => {
                return Ok(None);
            }
            Err(error) => return Err(RunResult::Error.because(format!("GetSchedule: {}", code_and_message(&error)))),
        };
        let window = schedule.flexible_time_window().and_then(|window| window.maximum_window_in_minutes());
        let definition = Definition {
            expression: schedule.schedule_expression().unwrap_or_default().to_owned(),
            timezone: schedule.schedule_expression_timezone().unwrap_or("UTC").to_owned(),
            window_minutes: window.map_or(0, |minutes| minutes.unsigned_abs().into()),
            starts: Some(starts),
            input: schedule.target().and_then(|target| target.input()).unwrap_or("{}").to_owned(),
            waits_first: false,
            first: None,
        };
        let first = schedule.start_date().or(schedule.last_modification_date()).and_then(instant).unwrap_or_default();
        let enabled = schedule.state() != Some(&ScheduleState::Disabled);
        let deletes_itself = schedule.action_after_completion() == Some(&ActionAfterCompletion::Delete);
        Ok(Some(StoredSchedule {
            name,
            group,
            definition,
            enabled,
            first,
            last: schedule.end_date().and_then(instant),
            deletes_itself,
        }))
    }
}

#[async_trait]
impl Scheduler for AwsScheduler {
    async fn find(&self) -> Result<Found> {
        let (mut names, all) = (BTreeMap::new(), || self.client.list_schedules());
        let is_incomplete = !self.list(all(), &mut names).await?;
        if is_incomplete {
            self.list(all().group_name(&self.app), &mut names).await?;
            self.list(all().group_name("default").name_prefix(format!("{}-nightly", self.app)), &mut names).await?;
        }
        let schedules: Vec<_> = names.into_iter().map(|(name, starts)| self.get(name, starts)).collect();
        Ok(Found { schedules: try_at_once(schedules).await?.into_iter().flatten().collect(), is_incomplete })
    }

    async fn sweep_schedule(&self, group: &str, name: &str) -> Result<Option<StoredSchedule>> {
        self.get(Name { group: group.to_owned(), name: name.to_owned() }, Starts::Sweep).await
    }
}
