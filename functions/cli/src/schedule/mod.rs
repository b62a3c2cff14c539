//! `ebb schedule`. The app checks a schedule and says what it would delete. The caller's own rights create, change and remove it.

mod add;
pub(crate) mod again;
mod running;
mod settings;
mod show;
mod switch;

use aws_sdk_scheduler::types::ScheduleState;
use ebb_core::base::text;
use ebb_core::tell::client::Question;
use ebb_core::tell::schedule::{Listed, Preview, Schedules};
use serde_json::json;

use crate::app::App;
use crate::error::{Error, ExitCode, Result};
use crate::screen::Screen;
use crate::{advice, clock};

#[derive(clap::Subcommand)]
pub(crate) enum Command {
    /// Check a schedule, show what its first start would delete, ask, and add it
    Add(Box<add::Args>),
    /// List the schedules that start Ebb
    List,
    /// Show what a schedule sets, and the command that makes it again
    Show(Named),
    /// Let a schedule start nothing until it is enabled
    Disable(Named),
    /// Let a disabled schedule start again, and show what its next start would delete
    Enable(Named),
    /// Remove a schedule that `ebb schedule add` made
    Remove {
        #[arg(value_parser = name)]
        name: String,
    },
}

#[derive(clap::Args)]
pub(crate) struct Named {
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
    fn of(schedule: &Listed, app: &App) -> Maker {
        match &schedule.group {
            group if *group == app.name => Maker::Command,
            group if group == "default" && schedule.name == format!("{}-nightly", app.name) => Maker::Parameters,
            _ => Maker::Other,
        }
    }
}

/// Both Scheduler and a sweep take such a name.
fn name(text: &str) -> Result<String, &'static str> {
    let fits = (1..=64).contains(&text.len())
        && text.starts_with(|c: char| c.is_ascii_alphanumeric())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c));
    fits.then(|| text.to_owned())
        .ok_or("write a letter or digit, then letters, digits, dots, hyphens and underscores, 64 at most")
}

pub(crate) async fn schedule(command: &Command, app: &App, screen: &Screen) -> Result<ExitCode> {
    match command {
        Command::Add(args) => add::add(args, app, screen).await,
        Command::List => list(app, screen).await,
        Command::Show(Named { name }) => show::show(&find(name, app).await?, app, screen).await,
        Command::Disable(Named { name }) => switch::to(ScheduleState::Disabled, &find(name, app).await?, app, screen).await,
        Command::Enable(Named { name }) => switch::to(ScheduleState::Enabled, &find(name, app).await?, app, screen).await,
        Command::Remove { name } => remove(name, app, screen).await,
    }
    .map(|()| 0)
}

pub(crate) async fn all(app: &App) -> Result<Schedules> {
    app.ask(&Question::Schedules).await
}

/// The schedule that the list shows under `name`. The group can be left out if that means only one.
async fn find(name: &str, app: &App) -> Result<Listed> {
    let mut found = all(app).await?.schedules;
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
pub(crate) fn shown(schedule: &Listed, app: &App) -> String {
    text::display(&if schedule.group == app.name {
        schedule.name.clone()
    } else {
        format!("{}/{}", schedule.group, schedule.name)
    })
}

pub(crate) fn next_start(schedule: &Listed) -> String {
    schedule.next_start.map_or_else(|| if schedule.enabled { "never" } else { "disabled" }.to_owned(), clock::when)
}

fn print_preview(preview: &Preview, screen: &Screen) {
    // The indented lines name stacks, and have no field that is a flag here.
    for line in &preview.lines {
        screen.line(if line.starts_with(' ') { line.clone() } else { advice::with_flags(line) });
    }
}

async fn list(app: &App, screen: &Screen) -> Result<()> {
    let listed = all(app).await?;
    let row = |one: &Listed| {
        let when = text::display(&format!("{} {}", one.expression, one.timezone));
        vec![shown(one, app), one.starts.to_string(), when, next_start(one)]
    };
    match &listed.schedules[..] {
        [] => screen.line("No schedule starts Ebb. `ebb schedule add --help` says how to add one."),
        schedules => {
            let head = screen.head(&["SCHEDULE", "STARTS", "WHEN", "NEXT START"]);
            screen.table("", &[head].into_iter().chain(schedules.iter().map(row)).collect::<Vec<_>>());
        }
    }
    for one in &listed.schedules {
        if let Some(problem) = &one.problem {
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

async fn remove(name: &str, app: &App, screen: &Screen) -> Result<()> {
    // A schedule can be removed also while the app does not answer.
    let listed = find(&format!("{}/{name}", app.name), app).await.ok();
    let call = aws_sdk_scheduler::Client::new(&app.config).delete_schedule().group_name(&app.name).name(name);
    match call.send().await.map_err(|error| app.failed("scheduler:DeleteSchedule", &error)) {
        Ok(_) => {}
        Err(error) if error.is("ResourceNotFoundException") && name == format!("{}-nightly", app.name) => {
            return Err(Error::invalid(format!(
                "{name} is the schedule of Ebb's parameters: run `infra/configure ScheduleExpression=`"
            )));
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
