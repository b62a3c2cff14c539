//! `ebb schedule`. The installation checks a schedule and says what it would delete. The caller's own rights create, change and remove it.

mod add;
pub(crate) mod again;
mod running;
mod settings;
mod show;
mod switch;

use aws_sdk_scheduler::types::ScheduleState;
use ebb_api::query::Question;
use ebb_api::schedule::{ChosenStack, ListedSchedule, Preview, Schedules};
use ebb_model::request::label;
use ebb_model::text;
use ebb_model::text::count;
use ebb_model::time::words;
use serde_json::json;

use crate::app::App;
use crate::error::{Error, ExitCode, Result};
use crate::screen::{Screen, Tone};
use crate::table::{ColumnKind, Status, Table};
use crate::{advice, clock};

#[derive(clap::Subcommand)]
pub(crate) enum ScheduleCommand {
    /// Show what a schedule would choose at its first start, ask, and add it
    Add(Box<add::AddArgs>),
    /// List the schedules that start Ebb
    List,
    /// Show what a schedule sets, and the command that makes it again
    Show(OneSchedule),
    /// Let a schedule start nothing until it is enabled
    Disable(OneSchedule),
    /// Let a disabled schedule start again, and show what it would choose
    Enable(OneSchedule),
    /// Remove a schedule that `ebb schedule add` made
    Remove {
        /// The schedule's name, as `ebb schedule list` shows it
        #[arg(value_parser = name)]
        name: String,
    },
}

#[derive(clap::Args)]
pub(crate) struct OneSchedule {
    /// The schedule's name, as `ebb schedule list` shows it
    name: String,
}

/// Who has made a schedule, and so how it is changed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Maker {
    /// It is in Ebb's group.
    Command,
    Parameters,
    Other,
}

impl Maker {
    fn from_schedule(schedule: &ListedSchedule, app: &App) -> Maker {
        match &schedule.group {
            group if *group == app.name => Maker::Command,
            group if group == "default" && schedule.name == format!("{}-nightly", app.name) => Maker::Parameters,
            _ => Maker::Other,
        }
    }
}

/// Parses the name of a schedule, which both Scheduler and a sweep have to take.
fn name(text: &str) -> Result<String, &'static str> {
    let fits = (1..=64).contains(&text.len())
        && text.starts_with(|c: char| c.is_ascii_alphanumeric())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c));
    fits.then(|| text.to_owned())
        .ok_or("write a letter or digit, then letters, digits, dots, hyphens and underscores, 64 at most")
}

/// Runs a command of `ebb schedule`.
pub(crate) async fn schedule(command: &ScheduleCommand, app: &App, screen: &Screen) -> Result<ExitCode> {
    match command {
        ScheduleCommand::Add(args) => add::add(args, app, screen).await,
        ScheduleCommand::List => list(app, screen).await,
        ScheduleCommand::Show(OneSchedule { name }) => show::show(&find(name, app).await?, app, screen).await,
        ScheduleCommand::Disable(OneSchedule { name }) => {
            switch::to(ScheduleState::Disabled, &find(name, app).await?, app, screen).await
        }
        ScheduleCommand::Enable(OneSchedule { name }) => {
            switch::to(ScheduleState::Enabled, &find(name, app).await?, app, screen).await
        }
        ScheduleCommand::Remove { name } => remove(name, app, screen).await,
    }
    .map(|()| 0)
}

/// Asks the installation for the schedules that start it.
pub(crate) async fn all(app: &App) -> Result<Schedules> {
    app.ask(&Question::Schedules { problems_for: None }).await
}

/// Like [`all`], but only the schedules with these names are checked for problems.
async fn with_problems_for(names: Vec<String>, app: &App) -> Result<Schedules> {
    app.ask(&Question::Schedules { problems_for: Some(names) }).await
}

/// The schedule that the list shows under `name`. The group can be left out if that means only one.
async fn find(name: &str, app: &App) -> Result<ListedSchedule> {
    let without_group = name.rsplit('/').next().unwrap_or(name);
    let mut found = with_problems_for(vec![without_group.to_owned()], app).await?.schedules;
    found.retain(|one| one.name == name || format!("{}/{}", one.group, one.name) == name);
    if found.iter().any(|one| one.group == app.name) {
        found.retain(|one| one.group == app.name);
    }
    if found.len() > 1 {
        let names = Vec::from_iter(found.iter().map(|one| shown(one, app))).join(" or ");
        return Err(Error::invalid(format!("several schedules have the name {name}: write {names}")));
    }
    found.pop().ok_or_else(|| Error::invalid(format!("no schedule {name} starts Ebb: `ebb schedule list` shows the schedules")))
}

/// Its name, with the group unless `ebb schedule add` could have made it.
pub(crate) fn shown(schedule: &ListedSchedule, app: &App) -> String {
    text::display(&if schedule.group == app.name {
        schedule.name.clone()
    } else {
        format!("{}/{}", schedule.group, schedule.name)
    })
}

/// Says when the schedule starts next, or `never` or `disabled`.
pub(crate) fn next_start(schedule: &ListedSchedule) -> String {
    schedule.next_start.map_or_else(|| if schedule.enabled { "never" } else { "disabled" }.to_owned(), clock::when)
}

/// Prints the lines of a preview, with a table in place of those that name the chosen stacks. `said` rewrites the other lines.
fn print_preview(preview: &Preview, said: fn(&str) -> String, screen: &Screen) {
    let stacks = preview.lines_of_deletes.clone().unwrap_or_default();
    for (n, line) in preview.lines.iter().enumerate() {
        if n == stacks.start && !stacks.is_empty() {
            print_chosen(preview, line.trim_end_matches(':'), screen);
        } else if !stacks.contains(&n) {
            let words = line.trim_start();
            screen.text(&line[..line.len() - words.len()], said(words));
        }
    }
}

/// Prints the table of the stacks that the schedule would choose.
fn print_chosen(preview: &Preview, heading: &str, screen: &Screen) {
    let status = |one: &ChosenStack| {
        let lost = Vec::from_iter(one.lost_data.iter().map(|path| label::short_path(&one.stack, path))).join(", ");
        let reason = text::display(&lost);
        let notes = [one.last_teardown.as_deref(), (!reason.is_empty()).then_some("loses data")];
        Status { short: screen.paint(Tone::Note, text::display(&Vec::from_iter(notes.into_iter().flatten()).join("; "))), reason }
    };
    let has_notes = preview.deletes.iter().any(|one| one.last_teardown.is_some() || !one.lost_data.is_empty());
    Table::new(&preview.deletes)
        .column(ColumnKind::Name, "STACK", |one| Some(one.stack.clone()))
        .column(ColumnKind::Fact, "REGION", |one| Some(one.region.clone()))
        .column(ColumnKind::Fact, "ACCOUNT", |one| Some(one.account.clone()))
        .column(ColumnKind::Owner, "OWNER", |one| one.owner.clone())
        .column(ColumnKind::Extra, "AGE THEN", |one| {
            one.last_push_at.or(one.deployed_at).map(|at| words::age(preview.next_start - at))
        })
        .print(heading, if has_notes { "NOTE" } else { "" }, status, screen);
}

/// Prints the schedules, their problems, and the sweeps that have a notice.
async fn list(app: &App, screen: &Screen) -> Result<()> {
    let listed = all(app).await?;
    let starts = |one: &ListedSchedule| {
        let input = one.settings.input.get("request").unwrap_or(&one.settings.input);
        format!("{}{}", if input["dryRun"] == true { "only a dry run of a " } else { "a " }, one.starts)
    };
    match &listed.schedules[..] {
        [] => screen.line("No schedule starts Ebb. `ebb schedule add -h` says how to add one."),
        schedules => Table::new(schedules)
            .column(ColumnKind::Name, "SCHEDULE", |one| Some(shown(one, app)))
            .column(ColumnKind::Fact, "STARTS", |one| Some(starts(one)))
            .column(ColumnKind::Fact, "WHEN", |one| Some(format!("{} {}", one.expression, one.timezone)))
            .print(&count(schedules.len(), "schedule"), "NEXT START", |one| Status::new(next_start(one)), screen),
    }
    for one in &listed.schedules {
        if let Some(problem) = &one.problem {
            // Whoever has made a schedule in another way has written its fields.
            let problem =
                if Maker::from_schedule(one, app) == Maker::Command { advice::with_flags(problem) } else { problem.clone() };
            screen.warn(format!("the schedule {} will be refused: {problem}", shown(one, app)));
        }
    }
    for sweep in listed.sweeps.iter().flatten().filter(|sweep| sweep.until.is_some()) {
        running::show(sweep, app, screen);
    }
    listed.warnings.iter().for_each(|warning| screen.warn(warning));
    screen.json(&listed);
    Ok(())
}

/// Returns the error for the schedule of Ebb's parameters, with the command that applies `setting`.
fn set_by_parameter(name: &str, effect: &str, setting: &str, app: &App) -> Error {
    let configure = advice::ebb(&app.global).configure(&[setting.to_owned()]);
    Error::invalid(format!("{name} is the schedule of Ebb's parameters. If you use the CDK construct, change it there"))
        .with_command(effect, configure)
}

/// Deletes a schedule in Ebb's group, and tells of its sweeps that still run.
async fn remove(name: &str, app: &App, screen: &Screen) -> Result<()> {
    // A schedule can be removed also while the installation does not answer.
    let listed = find(&format!("{}/{name}", app.name), app).await.ok();
    let call = aws_sdk_scheduler::Client::new(&app.config).delete_schedule().group_name(&app.name).name(name);
    match call.send().await.map_err(|error| app.failed("scheduler:DeleteSchedule", &error)) {
        Ok(_) => {}
        Err(error) if error.is("ResourceNotFoundException") && name == format!("{}-nightly", app.name) => {
            return Err(set_by_parameter(name, "To remove it", "ScheduleExpression=", app));
        }
        Err(error) if error.is("ResourceNotFoundException") => {
            return Err(Error::invalid(format!("Ebb's group has no schedule {name}: `ebb schedule list` shows the schedules")));
        }
        Err(error) => return Err(error),
    }
    screen.line(format!("The schedule {name} is removed."));
    let mut json = json!({"result": "Removed", "exitCode": 0, "name": name});
    running::show_after_change(listed.as_ref().map_or(name, running::sweep_name), &mut json, app, screen).await;
    screen.json(&json);
    Ok(())
}
