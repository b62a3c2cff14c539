//! `ebb report`.

use std::path::PathBuf;

use ebb_api::query::{Page, Place, Question, ReportOf};
use ebb_engine::RunOutput;
use ebb_engine::sweep::summary::SweepOutput;
use ebb_engine::sweep::{Location, Sweep, SweepRequest};
use ebb_model::id::execution::is_run_id;
use ebb_model::{RunResult, text};
use ebb_render::command::{Flag, Verb};
use serde_json::json;

use crate::app::{App, Machine};
use crate::args::StackFlags;
use crate::ended::Ended;
use crate::error::{Error, ExitCode, Result};
use crate::executions::Execution;
use crate::screen::Screen;
use crate::{advice, find};

#[derive(clap::Args)]
pub(crate) struct ReportArgs {
    /// A stack, a sweep, the ID of a run, or the name or ARN of an execution. For a stack it is the latest teardown since its deployment,
    /// or else the latest plan
    #[arg(required_unless_present_any = ["sweep", "run"])]
    stack: Option<String>,
    /// Another run of the stack: its ID, or the name or ARN of its execution
    #[arg(long, value_name = "ID")]
    run: Option<String>,
    /// A sweep instead of a stack: its name or ID, or the name or ARN of its execution
    #[arg(long, value_name = "ID", conflicts_with_all = ["stack", "stack_region", "run"])]
    sweep: Option<String>,
    /// The file to write [default: the stack and the run's ID, with .html]
    #[arg(long, short, value_name = "FILE")]
    output: Option<PathBuf>,
    #[command(flatten)]
    at: StackFlags,
}

/// A report, and the place that has it.
struct Wanted {
    place: Place,
    subject: ReportOf,
}

impl Wanted {
    async fn ask(&self, app: &App) -> Result<Page> {
        app.ask(&Question::Report { place: self.place.clone(), of: self.subject.clone() }).await
    }
}

/// Runs `ebb report`: fetches the page of a report, and writes it into a file.
pub(crate) async fn report(args: &ReportArgs, app: &App, screen: &Screen) -> Result<ExitCode> {
    let (subject, page) = read(args, app, screen).await?;
    let name = match subject {
        ReportOf::Sweep { sweep_id } => format!("sweep-{sweep_id}"),
        ReportOf::Stack { stack, .. } => {
            format!("{stack}-{}", page.object.rsplit('/').next().unwrap_or_default().trim_end_matches(".report.html"))
        }
    };
    let plain: String = name.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '-' }).take(200).collect();
    let file = args.output.clone().unwrap_or_else(|| format!("{plain}.html").into());
    let shown = text::display(&file.to_string_lossy());
    std::fs::write(&file, page.html)
        .map_err(|why| Error::new(format!("{shown} cannot be written ({why}): name another file with --output")))?;
    screen.line(format!("Saved the report as {shown}"));
    screen.json(&json!({"file": file.to_string_lossy(), "object": page.object}));
    Ok(0)
}

/// Fetches the report that the arguments mean, and says what it is of. The bucket can have a report for longer than Step
/// Functions has its execution, so it is asked first.
async fn read(args: &ReportArgs, app: &App, screen: &Screen) -> Result<(ReportOf, Page)> {
    let name = args.sweep.as_ref().or(args.run.as_ref()).or(args.stack.as_ref()).map_or("", String::as_str);
    let subject = match (&args.sweep, &args.stack) {
        (Some(id), _) => Some(ReportOf::Sweep { sweep_id: id.clone() }),
        (None, Some(stack)) => {
            Some(ReportOf::Stack { stack: stack.clone(), region: args.at.stack_region.clone(), run_id: args.run.clone() })
        }
        (None, None) => None,
    };
    let (place, mut missing) = (args.at.place.place(app.home())?, None);
    if let Some(wanted) = subject.map(|subject| Wanted { place, subject }) {
        match wanted.ask(app).await {
            Ok(page) => return Ok((wanted.subject, page)),
            Err(error) if error.result.is_refusal() => missing = Some(error),
            Err(error) => return Err(error),
        }
    }
    let mut execution = find::by_id(name, app).await?;
    if execution.is_none() && args.run.is_none() && !is_run_id(name) {
        execution = find::latest(name, &[Machine::Sweep], app, screen).await?;
    }
    let unknown = || {
        let history = advice::command(&app.global, Verb::History.alone());
        Error::from_result(RunResult::StackNotFound, format!("no run of the last 90 days has the ID {name}"))
            .with_command("To list the runs", history)
    };
    let is_id = is_run_id(name) || name.starts_with("arn:");
    let is_bare_id = is_id && args.run.is_none() && args.sweep.is_none();
    let missing = if is_bare_id { None } else { missing };
    let execution = execution.ok_or_else(|| missing.unwrap_or_else(unknown))?;
    let wanted = wanted_by_execution(&execution, args, app, screen)?;
    let page = wanted.ask(app).await?;
    Ok((wanted.subject, page))
}

/// Says which report an execution has, and where. Fails if it has none, or if a sweep has several that the flags fit.
fn wanted_by_execution(execution: &Execution, args: &ReportArgs, app: &App, screen: &Screen) -> Result<Wanted> {
    let (title, watch) = (execution.title(), advice::command(&app.global, Verb::Watch.with_name(execution.name())));
    if args.run.is_some() && args.stack.as_ref().is_some_and(|stack| *stack != execution.subject()) {
        return Err(Error::invalid(format!("that run is {title}: leave the stack out, or name another run")));
    }
    let none = |why: &str| {
        Error::from_result(RunResult::StackNotFound, format!("{title} has no report{why}"))
            .with_command("To see its result", watch.clone())
    };
    let end = execution.end.as_ref().ok_or_else(|| none(" yet"))?;
    if execution.machine == Machine::Sweep {
        let mut places =
            places_of_sweep(execution, &Ended::from_finished(end, &app.name).output, &args.at.place.place(app.home())?);
        let sweep_id = execution.run_id();
        // Ebb's own account has no role by which the flags could single it out.
        let accounts = args.at.place.accounts();
        places.retain(|place| accounts.is_empty() || accounts.contains(&app.account_of(place)));
        if let [place] = &places[..] {
            return Ok(Wanted { place: place.clone(), subject: ReportOf::Sweep { sweep_id } });
        }
        for place in &places {
            let (ebb, account) = (advice::brief(&app.global, &app.installation.account, []), app.account_of(place));
            let report = Verb::Report.with_name(&sweep_id).flags(place.target.is_none().then_some(Flag::Account(account)));
            screen.command(&format!("To save that of account {account}"), &ebb.write_at(report, &place.request()));
        }
        let several = Error::invalid(format!("{title} has {} reports: choose one of them", places.len()));
        return Err(if places.is_empty() { none("") } else { several });
    }
    let output: RunOutput = Ended::from_finished(end, &app.name).output;
    // The keeper writes the report of a teardown that was stopped or has crashed.
    if output.report.is_none() && output.result.is_refusal() {
        return Err(none(", because it was refused at once"));
    }
    let subject = ReportOf::Stack { stack: execution.subject(), region: output.region, run_id: Some(execution.run_id()) };
    Ok(Wanted { place: Place::from_request(&execution.teardown_request()), subject })
}

/// The places that have a report of the sweep, and agree with the flags.
fn places_of_sweep(execution: &Execution, output: &SweepOutput, flags: &Place) -> Vec<Place> {
    // Only the output knows the installation's default prefix.
    let request = SweepRequest::parse(&execution.request.to_string());
    let sweep =
        request.and_then(|request| Sweep::begin(request, &execution.arn, execution.started_at, "cdkd")).unwrap_or_default();
    let role = |place: &Place| place.target.as_ref().map(|target| target.role_arn.clone());
    let mut places: Vec<Place> = Vec::new();
    for found in output.locations.iter().filter(|location| location.report.is_some()) {
        let location = sweep.locations.iter().enumerate().find(|(n, _)| sweep.account(*n) == found.account);
        let Some((_, Location { target, bucket, .. })) = location else { continue };
        let place =
            Place { bucket: bucket.as_ref().and(found.bucket.clone()), prefix: found.prefix.clone(), target: target.clone() };
        let agrees =
            (flags.target.is_none() || role(flags) == role(&place)) && (flags.prefix.is_none() || flags.prefix == place.prefix);
        if agrees && !places.contains(&place) {
            places.push(place);
        }
    }
    places
}
