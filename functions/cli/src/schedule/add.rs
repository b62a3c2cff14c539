//! `ebb schedule add`.

use aws_sdk_scheduler::primitives::DateTime;
use aws_sdk_scheduler::types::{
    DeadLetterConfig, FlexibleTimeWindow, FlexibleTimeWindowMode, RetryPolicy, ScheduleState, Target,
};
use ebb_api::query::Question;
use ebb_api::schedule::{Definition, ListedSchedule, Preview, Stamp, Starts};
use ebb_model::Request;
use ebb_render::command::Verb;
use serde_json::json;

use super::settings::{Change, Schedule, Setting, changed_ids};
use super::{all, name, print_preview, switch};
use crate::app::{App, Machine};
use crate::error::{Error, Result};
use crate::screen::{Screen, Tone};
use crate::sweep::Choice;
use crate::{advice, file, table, times};

#[derive(clap::Args)]
pub(crate) struct AddArgs {
    /// The name of the schedule and of its sweeps
    #[arg(value_parser = name)]
    name: String,
    /// When it starts: cron(…), rate(…) or at(…). For example 'cron(0 22 ? * MON-FRI *)', 'rate(1 day)' or 'at(2027-01-31T18:00:00)'
    #[arg(long, value_name = "EXPRESSION")]
    when: String,
    /// The time zone of --when. Write a name such as Europe/Berlin
    #[arg(long, value_name = "ZONE", default_value = "UTC")]
    timezone: String,
    /// How late a start may be: minutes, or a time such as 2h
    #[arg(long, value_name = "MINUTES", value_parser = times::window_minutes)]
    window_minutes: Option<u16>,
    /// Replace the schedule of that name. The command shows the difference, and a disabled schedule stays disabled
    #[arg(long)]
    replace: bool,
    /// Check the schedule and show what it would choose, but do not add it
    #[arg(long)]
    dry_run: bool,
    /// Do not ask
    #[arg(long, short)]
    yes: bool,
    #[command(flatten)]
    choice: Choice,
}

impl AddArgs {
    /// The input of its executions. A file can also contain the request of a teardown.
    fn input(&self) -> Result<String> {
        if let Some(path) = self.choice.only_file() {
            let text = file::read(path)?;
            if Starts::from_input(&text) == Starts::Teardown {
                Request::parse(&text).map_err(|error| file::wrong(path, error.message))?;
                return Ok(text);
            }
        }
        Ok(self.choice.input(&self.name)?.json().to_string())
    }
}

/// Runs `ebb schedule add`: shows the preview and any difference, asks, and creates or replaces the schedule.
pub(super) async fn add(args: &AddArgs, app: &App, screen: &Screen) -> Result<()> {
    let definition = Definition {
        expression: args.when.trim().to_owned(),
        timezone: args.timezone.clone(),
        window_minutes: args.window_minutes.unwrap_or(0).into(),
        starts: None,
        input: args.input()?,
        waits_first: true,
        first: None,
    };
    let name = &args.name;
    let busy = screen.busy("Checking the schedule");
    let preview: Preview = app.ask(&Question::PreviewSchedule(definition.clone())).await?;
    // With a file, the messages name its fields.
    let in_own_words: fn(&str) -> String = if args.choice.only_file().is_some() { str::to_owned } else { advice::with_flags };
    if let Some(refusal) = &preview.refusal {
        let why = in_own_words(&refusal.message);
        return Err(Error::from_result(
            refusal.run_result,
            format!("the schedule is not added, because it could delete nothing. {why}"),
        ));
    }
    let old = all(app).await?.schedules.into_iter().find(|one| one.group == app.name && one.name == *name);
    let (exists, enabled) = (old.is_some(), old.as_ref().is_none_or(|old| old.enabled));
    drop(busy);
    if exists && !args.replace {
        return Err(Error::invalid(format!("there is a schedule {name} already: choose another name, or add --replace")));
    }
    let changes = match &old {
        Some(old) => changes(old, &definition, app, screen).await,
        None => None,
    };
    if !enabled {
        screen.text("", format!("The schedule {name} is disabled, and stays so. Once it is enabled:"));
    }
    print_preview(&preview, in_own_words, screen);
    super::again::show_dry_run(&preview, &definition.input, app, screen);
    if !args.dry_run {
        if !args.yes {
            screen.confirm(if exists { "replace the schedule" } else { "add the schedule" }, name).await?;
        }
        put(name, &definition, &preview, old.as_ref(), app).await?;
        screen.heading(Tone::Good, format!("The schedule {name} is {}.", if exists { "replaced" } else { "added" }));
        if !enabled {
            screen.command("To enable it", &advice::command(&app.global, Verb::EnableSchedule.with_name(name.as_str())));
        }
    }
    let result = if args.dry_run { "DryRun" } else { "Added" };
    let Preview { starts, next_start, deletes, warnings, .. } = preview;
    let mut json = json!({
        "result": result, "exitCode": 0, "name": name, "starts": starts, "nextStart": next_start, "deletes": deletes, "warnings": warnings,
    });
    if exists {
        (json["enabled"], json["changes"]) = (enabled.into(), json!(changes));
    }
    screen.json(&json);
    Ok(())
}

/// Prints and returns what `new` changes. `None` if the old settings cannot be read.
async fn changes(old: &ListedSchedule, new: &Definition, app: &App, screen: &Screen) -> Option<Vec<Change>> {
    let changes = difference(old, new, app).await;
    let changes = changes.inspect_err(|error| screen.warn(format!("the difference cannot be shown: {error}"))).ok()?;
    if changes.is_empty() {
        screen.line("The settings stay the same.");
    } else {
        let head = ["SETTING", "BEFORE", "AFTER"].map(|name| screen.paint(Tone::Soft, name)).to_vec();
        table::aligned("", &Vec::from_iter([head].into_iter().chain(changes.iter().map(Change::row))), screen);
    }
    screen.line("");
    Some(changes)
}

/// Returns the settings in which `new` differs from the listed schedule, including external IDs.
async fn difference(listed: &ListedSchedule, new: &Definition, app: &App) -> Result<Vec<Change>> {
    let old = Schedule::listed(listed);
    let mut changes = old.changes(&Schedule::from_definition(new));
    // The installation never tells an external ID, so the caller's own rights read it.
    if old.all().iter().any(Setting::is_hidden) {
        changes.extend(changed_ids(&switch::definition(&switch::get(listed, app).await?, listed.starts), new));
    }
    Ok(changes)
}

/// Creates the schedule in Scheduler, or replaces the `old` one, which stays disabled if it was.
async fn put(name: &str, definition: &Definition, preview: &Preview, old: Option<&ListedSchedule>, app: &App) -> Result<()> {
    let minutes = i32::try_from(definition.window_minutes).ok().filter(|minutes| *minutes > 0);
    let mode = if minutes.is_some() { FlexibleTimeWindowMode::Flexible } else { FlexibleTimeWindowMode::Off };
    let window = FlexibleTimeWindow::builder().mode(mode).set_maximum_window_in_minutes(minutes).build();
    // Without a start date, a rate would delete at once.
    let first = if definition.expression.starts_with("rate(") { i64::try_from(preview.next_start.as_secs()).ok() } else { None };
    // An update replaces every member, and Scheduler enables a schedule that says no state.
    let state = if old.is_none_or(|old| old.enabled) { ScheduleState::Enabled } else { ScheduleState::Disabled };
    // Both calls take the same members, but share no type.
    macro_rules! send {
        ($call:expr, $action:literal) => {
            $call
                .name(name)
                .group_name(&app.name)
                .state(state)
                .schedule_expression(&definition.expression)
                .schedule_expression_timezone(&definition.timezone)
                .set_start_date(first.map(DateTime::from_secs))
                .set_flexible_time_window(window.ok())
                .set_target(target(preview.starts, &definition.input, app))
                .send()
                .await
                .map(drop)
                .map_err(|error| app.failed($action, &error))
        };
    }
    let scheduler = aws_sdk_scheduler::Client::new(&app.config);
    match old.is_some() {
        true => send!(scheduler.update_schedule(), "scheduler:UpdateSchedule with iam:PassRole"),
        false => send!(scheduler.create_schedule(), "scheduler:CreateSchedule with iam:PassRole"),
    }
}

/// Returns what a schedule starts. The CDK construct makes the same target, and `tests/schedule-target.json` tests both.
fn target(starts: Starts, input: &str, app: &App) -> Option<Target> {
    let (partition, account) = (&app.installation.partition, &app.installation.account);
    let machine = if starts == Starts::Sweep { Machine::Sweep } else { Machine::Teardown };
    Target::builder()
        .arn(app.machine(machine))
        .role_arn(format!("arn:{partition}:iam::{account}:role/{}-{}-schedule", app.name, app.region))
        .input(Stamp::add_to(input))
        .dead_letter_config(DeadLetterConfig::builder().arn(app.arn("sqs", &format!("{}-undelivered", app.name))).build())
        .retry_policy(RetryPolicy::builder().maximum_event_age_in_seconds(3600).maximum_retry_attempts(30).build())
        .build()
        .ok()
}

#[cfg(test)]
mod tests {
    use aws_config::{BehaviorVersion, Region, SdkConfig};
    use serde_json::Value;

    use super::*;
    use crate::args::Global;
    use crate::aws::Caller;

    #[test]
    fn the_target_and_its_stamp_are_those_of_the_construct() {
        let shared: Value = serde_json::from_str(include_str!("../../../../tests/schedule-target.json")).unwrap();
        let text = |name: &str| shared[name].as_str().unwrap().to_owned();
        let config = SdkConfig::builder().behavior_version(BehaviorVersion::latest()).region(Region::new(text("region"))).build();
        let caller = Caller { partition: "aws".to_owned(), account: text("account"), name: String::new() };
        let app = App::new(config, &Global { app_name: text("app"), ..Global::default() }).in_account_of(caller);
        for case in shared["cases"].as_array().unwrap() {
            let input = case["input"].to_string();
            let made = target(Starts::from_input(&input), &input, &app).unwrap();
            let retries = made.retry_policy().unwrap();
            let found = json!({
                "RoleArn": made.role_arn(),
                "DeadLetterConfig": {"Arn": made.dead_letter_config().unwrap().arn()},
                "RetryPolicy": {
                    "MaximumEventAgeInSeconds": retries.maximum_event_age_in_seconds(),
                    "MaximumRetryAttempts": retries.maximum_retry_attempts(),
                },
            });
            assert_eq!(
                (&found, made.arn()),
                (&shared["target"], shared["machines"][case["starts"].as_str().unwrap()].as_str().unwrap())
            );
            let mut stamped = case["input"].clone();
            stamped["Comment"] = case["Comment"].clone();
            assert_eq!(serde_json::from_str::<Value>(made.input().unwrap()).unwrap(), stamped);
        }
    }
}
