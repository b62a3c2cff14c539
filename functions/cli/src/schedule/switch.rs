//! `ebb schedule disable` and `enable`.

use aws_sdk_scheduler::operation::get_schedule::GetScheduleOutput;
use aws_sdk_scheduler::primitives::DateTime;
use aws_sdk_scheduler::types::ScheduleState;
use ebb_api::query::Question;
use ebb_api::schedule::{Definition, ListedSchedule, Preview, Starts};
use ebb_model::Instant;
use ebb_render::command::Verb;
use serde_json::json;

use super::{Maker, again, print_preview, running, shown};
use crate::app::App;
use crate::error::{Error, Result};
use crate::screen::Screen;
use crate::{advice, clock};

/// Enables or disables a schedule, and prints what follows from that. Refuses to change one outside Ebb's group.
pub(super) async fn to(state: ScheduleState, listed: &ListedSchedule, app: &App, screen: &Screen) -> Result<()> {
    let (name, enables) = (shown(listed, app), state == ScheduleState::Enabled);
    let (verb, result) = if enables { ("enable", "Enabled") } else { ("disable", "Disabled") };
    let mut json = json!({"result": result, "exitCode": 0, "name": listed.name});
    if listed.enabled == enables {
        screen.line(format!("The schedule {name} is {verb}d already."));
        if !enables {
            running::show_after_change(running::sweep_name(listed), &mut json, app, screen).await;
        }
        screen.json(&json);
        return Ok(());
    }
    match Maker::from_schedule(listed, app) {
        Maker::Command => {}
        // CloudFormation would undo a change behind its back.
        Maker::Parameters => {
            let setting = format!("ScheduleState={}", state.as_str());
            return Err(super::set_by_parameter(&name, &format!("To {verb} it"), &setting, app));
        }
        Maker::Other => {
            return Err(Error::invalid(format!(
                "Ebb has not made {name}: {verb} it where it was made, or in Scheduler's console"
            )));
        }
    }
    let stored = get(listed, app).await?;
    if enables {
        let busy = screen.busy("Checking the schedule");
        let definition = definition(&stored, listed.starts);
        let preview: Preview = app.ask(&Question::PreviewSchedule(definition.clone())).await?;
        drop(busy);
        update(stored, state, Some(preview.next_start), app).await?;
        screen.line(format!("The schedule {name} is enabled."));
        print_preview(&preview, advice::with_flags, screen);
        again::show_dry_run(&preview, &definition.input, app, screen);
        (json["nextStart"], json["deletes"]) = (json!(preview.next_start), json!(preview.deletes));
        json["warnings"] = json!(preview.warnings);
    } else {
        update(stored, state, listed.next_start, app).await?;
        screen.text("", format!("The schedule {name} is disabled."));
        running::show_after_change(running::sweep_name(listed), &mut json, app, screen).await;
        screen.command("To enable it", &advice::command(&app.global, Verb::EnableSchedule.with_name(name.as_str())));
    }
    screen.json(&json);
    Ok(())
}

/// Reads the schedule from Scheduler, with the caller's own rights.
pub(super) async fn get(listed: &ListedSchedule, app: &App) -> Result<GetScheduleOutput> {
    let call = aws_sdk_scheduler::Client::new(&app.config).get_schedule().group_name(&listed.group).name(&listed.name);
    call.send().await.map_err(|error| app.failed("scheduler:GetSchedule", &error))
}

fn instant(at: &DateTime) -> Option<Instant> {
    at.to_millis().ok()?.try_into().ok().map(Instant::from_millis)
}

/// Converts what Scheduler has stored into the form in which the installation previews a schedule.
pub(super) fn definition(stored: &GetScheduleOutput, starts: Starts) -> Definition {
    let window = stored.flexible_time_window().and_then(|window| window.maximum_window_in_minutes());
    Definition {
        expression: stored.schedule_expression().unwrap_or_default().to_owned(),
        timezone: stored.schedule_expression_timezone().unwrap_or("UTC").to_owned(),
        window_minutes: window.map_or(0, |minutes| minutes.unsigned_abs().into()),
        starts: Some(starts),
        input: stored.target().and_then(|target| target.input()).unwrap_or("{}").to_owned(),
        waits_first: true,
        first: stored.start_date().or(stored.last_modification_date()).and_then(instant),
    }
}

/// Writes the schedule back with this state. A rate without a future start date gets `next_start` as that. An update replaces
/// every member, so all are sent again.
async fn update(stored: GetScheduleOutput, state: ScheduleState, next_start: Option<Instant>, app: &App) -> Result<()> {
    // A rate counts from its start date, and would start at once without one. A date that is over says nothing any more.
    let is_rate = stored.schedule_expression().is_some_and(|expression| expression.starts_with("rate("));
    let next_start =
        if is_rate { next_start.and_then(|at| i64::try_from(at.as_secs()).ok()).map(DateTime::from_secs) } else { None };
    let start_date = stored.start_date.filter(|at| instant(at) > Some(clock::now())).or(next_start);
    let call = aws_sdk_scheduler::Client::new(&app.config)
        .update_schedule()
        .state(state)
        .set_start_date(start_date)
        .set_name(stored.name)
        .set_group_name(stored.group_name)
        .set_description(stored.description)
        .set_schedule_expression(stored.schedule_expression)
        .set_schedule_expression_timezone(stored.schedule_expression_timezone)
        .set_end_date(stored.end_date)
        .set_flexible_time_window(stored.flexible_time_window)
        .set_kms_key_arn(stored.kms_key_arn)
        .set_action_after_completion(stored.action_after_completion)
        .set_target(stored.target);
    call.send().await.map(drop).map_err(|error| app.failed("scheduler:UpdateSchedule with iam:PassRole", &error))
}
