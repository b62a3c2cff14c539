//! Prints the history: a line for each run, then each failure that needs attention.

use console::measure_text_width;
use ebb_core::base::page::{count, sentence};
use ebb_core::base::text;
use ebb_core::request::command::{Ebb, NextCommand, flag, option_flags, with_flags};
use ebb_core::sweep::commands::Commands;
use ebb_core::teardown::commands::{after, for_others};
use ebb_core::tell::client::{Attention, HistoryFilter, HistoryRun, LeftStack, RunKind, Shown, StackAt, SweepEntry};
use ebb_core::{Millis, RunResult};
use serde_json::{Value, json};

use crate::screen::{Screen, Tone};
use crate::sweep::SweepInput;
use crate::teardown::show::name_in;
use crate::{clock, schedule};

/// Step Functions keeps an execution so many days after its end.
const KEPT_DAYS: Millis = 90;
const DAY: Millis = 86_400_000;
/// The last column needs about so much of a line.
const RESULT_WIDTH: usize = 30;

pub(super) fn history(shown: &Shown, filter: &HistoryFilter, ebb: &Ebb, screen: &Screen) {
    let runs = &shown.runs[..];
    if screen.is_json {
        let runs = Vec::from_iter(runs.iter().map(|run| as_json(run, runs, ebb)));
        return screen.json(&json!({"runs": runs, "isComplete": shown.more_until.is_none(), "moreUntil": shown.more_until}));
    }
    if runs.is_empty() {
        screen.text("", nothing(shown, filter));
    } else {
        table(runs, ebb, screen);
    }
    let (mut open, asked): (Vec<&HistoryRun>, Vec<&HistoryRun>) =
        runs.iter().filter(|run| run.is_open() || filter.run_id.as_ref() == Some(&run.run_id)).partition(|run| run.is_open());
    // A stack that a sweep has not started waits for one whose teardown has failed.
    open.sort_by_key(|run| run.kind == RunKind::Sweep);
    for run in asked.iter().chain(&open) {
        details(run, runs, ebb, screen);
    }
    if runs.iter().any(|run| run.attention.is_some()) {
        screen.line("");
        match open.len() {
            0 => screen.line(screen.paint(Tone::Good, "None of these needs attention.")),
            1 => screen.line(screen.paint(Tone::Bad, "1 run needs attention.")),
            open => screen.line(screen.paint(Tone::Bad, format!("{open} runs need attention."))),
        }
    }
    if let Some(until) = shown.more_until {
        // Twice as far, and at least a week.
        let days = (2 * clock::since(until) / DAY).clamp(7, KEPT_DAYS);
        screen.line("");
        let until = clock::when(until.min(clock::now()));
        screen.text("", format!("Runs that ended {until} or before can be missing. For more, add --since {days}d."));
    } else if filter.most.is_none() && clock::since(filter.since) > (KEPT_DAYS + 1) * DAY {
        screen.text("", format!("Step Functions keeps only the runs of the last {KEPT_DAYS} days."));
    }
}

fn nothing(shown: &Shown, filter: &HistoryFilter) -> String {
    let of = filter.name.as_deref().map_or_else(String::new, |name| format!(" of {}", text::display(name)));
    let what = if filter.failed { "failed" } else { "run" };
    let when = match (shown.more_until, filter.since) {
        (Some(_), _) => "as far as the command has looked back".to_owned(),
        (None, since) if clock::since(since) > KEPT_DAYS * DAY => format!("in the last {KEPT_DAYS} days"),
        (None, since) => format!("since {}", clock::when(since)),
    };
    let is_narrow =
        !filter.accounts.is_empty() || [&filter.region, &filter.bucket, &filter.prefix].iter().any(|one| one.is_some());
    // An earlier failure can still be open.
    let earlier = if filter.failed && filter.most.is_none() { " `ebb list` names every stack that needs attention." } else { "" };
    format!("No teardown or sweep{of} has {what}{} {when}.{earlier}", if is_narrow { " there" } else { "" })
}

/// Region and account have a column only if they differ, and the ID only if there is room.
fn table(runs: &[HistoryRun], ebb: &Ebb, screen: &Screen) {
    let region = |run: &HistoryRun| run.stack.as_ref().and_then(|stack| stack.region.clone());
    let first_region = runs.iter().find_map(region);
    let has_regions = runs.iter().filter_map(region).any(|region| Some(region) != first_region);
    let has_accounts = runs.iter().flat_map(|run| &run.accounts).any(|account| *account != ebb.home);
    let row = |run: &HistoryRun| {
        let accounts = match &run.accounts[..] {
            [one] => one.clone(),
            several => count(several.len(), "account"),
        };
        vec![
            run.ended_at
                .map_or_else(|| "-".to_owned(), |at| text::iso(at).chars().take(16).collect::<String>().replace('T', " ")),
            name(run),
            region(run).unwrap_or_else(|| "-".to_owned()),
            accounts,
            run.started_by.as_ref().map_or_else(|| "-".to_owned(), |by| text::display(&by.to_string())),
            screen.paint(Tone::Soft, &run.run_id),
            result(run, screen),
        ]
    };
    let mut rows = vec![screen.head(&["ENDED (UTC)", "STACK", "REGION", "ACCOUNT", "STARTED BY", "RUN", "RESULT"])];
    rows.extend(runs.iter().map(row));
    let mut has = [true, true, has_regions, has_accounts, true, true, true];
    let width = |column: usize| rows.iter().map(|row| measure_text_width(&row[column]) + 2).max().unwrap_or(0);
    let needed: usize = (0..has.len() - 1).filter(|column| has[*column]).map(width).sum();
    has[5] = screen.is_verbose || needed + RESULT_WIDTH <= screen.width();
    let chosen = |row: Vec<String>| Vec::from_iter(row.into_iter().zip(has).filter_map(|(cell, has)| has.then_some(cell)));
    screen.table("", &Vec::from_iter(rows.into_iter().map(chosen)));
}

fn name(run: &HistoryRun) -> String {
    text::display(&match (run.kind, &run.stack) {
        (RunKind::Sweep, _) => format!("sweep {}", run.sweep.as_deref().unwrap_or("without a name")),
        (RunKind::Teardown, Some(stack)) => stack.stack.clone(),
        (RunKind::Teardown, None) => "(no stack)".to_owned(),
    })
}

fn result(run: &HistoryRun, screen: &Screen) -> String {
    let summary = text::display(&run.in_short());
    match (&run.attention, run.result) {
        (Some(Attention::Open), _) => screen.paint(Tone::Bad, summary),
        (Some(_), _) => summary,
        (None, None) => screen.paint(Tone::Note, format!("running, started {}", clock::ago(run.started_at))),
        (None, Some(_)) if run.dry_run => summary,
        (None, Some(_)) => screen.paint(Tone::Good, summary),
    }
}

fn details(run: &HistoryRun, runs: &[HistoryRun], ebb: &Ebb, screen: &Screen) {
    let what = run.stack.as_ref().map_or_else(|| name(run), |stack| stack_in_words(stack, run.owner.as_deref(), ebb));
    let result = run.result.map_or("running", RunResult::name);
    screen.heading(if run.is_open() { Tone::Bad } else { Tone::Strong }, format!("{what}: {result}"));
    screen.line(screen.paint(Tone::Soft, text::display(&format!("Run {}, execution {}", run.run_id, run.execution_name()))));
    run.message.iter().for_each(|message| screen.text("", sentence(&with_flags(message))));
    let stack = run.stack.as_ref().map_or("", |stack| stack.stack.as_str());
    for resource in &run.left {
        let why = resource.reason.as_deref().or(resource.code.as_deref()).unwrap_or_default();
        screen.text("  ", format!("{}: {}", name_in(stack, &resource.id), with_flags(why)));
    }
    for left in untold(run, runs) {
        let why = left.message.as_deref().map_or_else(String::new, |message| format!(": {}", with_flags(message)));
        screen.text(
            "  ",
            format!("{}: {}{why}", stack_in_words(&left.stack, left.owner.as_deref(), ebb), text::display(&left.code)),
        );
    }
    if run.more > 0 {
        screen.line(format!("  and {} more, which the report lists", run.more));
    }
    run.next_step.iter().filter(|_| run.is_open()).for_each(|step| screen.text("", sentence(&with_flags(step))));
    commands(run, runs, ebb).iter().for_each(|next| screen.command(&next.effect, &next.command));
}

/// The stacks of a sweep that need attention, without those whose teardown is among `runs`.
fn untold<'a>(sweep: &'a HistoryRun, runs: &[HistoryRun]) -> Vec<&'a LeftStack> {
    let is_told = |left: &LeftStack| runs.iter().any(|run| Some(&run.run_id) == left.run_id.as_ref());
    sweep.stacks.iter().filter(|left| sweep.is_open() && left.attention == Attention::Open && !is_told(left)).collect()
}

fn stack_in_words(stack: &StackAt, owner: Option<&str>, ebb: &Ebb) -> String {
    let part = |before: &str, name: Option<&str>| name.map_or_else(String::new, |name| format!("{before}{name}"));
    let account = stack.account.as_deref().filter(|account| *account != ebb.home);
    let (region, account, owner) =
        (part(" in ", stack.region.as_deref()), part(" of account ", account), part(", owner ", owner));
    text::display(&format!("{}{region}{account}{owner}", stack.stack))
}

/// A failure that a later run has overtaken has only its report: its ways on may not fit the stack any more.
fn commands(run: &HistoryRun, runs: &[HistoryRun], ebb: &Ebb) -> Vec<NextCommand> {
    let (mut commands, request) = (Vec::new(), for_others(&run.request));
    if let Some(output) = run.output.as_deref().filter(|_| run.is_open() && run.request.is_object()) {
        commands = after(ebb, &request, output);
        if commands.is_empty() {
            commands.extend(ebb.next("To see what stops it", "plan", option_flags(&request), &request));
        }
    }
    let sweep = Commands::of_input(ebb.clone(), &run.request.to_string(), &run.execution, run.started_at);
    for left in untold(run, runs) {
        let own = match (&sweep, &left.entry) {
            (Some(sweep), Some(SweepEntry::Chosen(stack))) => sweep.for_stack(stack),
            (Some(sweep), Some(SweepEntry::Problem(stack))) => sweep.for_problem(stack),
            _ => Vec::new(),
        };
        let effect = |effect: &str| format!("{effect} ({})", text::display(&left.stack.stack));
        commands.extend(own.into_iter().map(|next| NextCommand { effect: effect(&next.effect), ..next }));
    }
    commands.extend(sweep_again(run, ebb));
    let of_run =
        |effect: &str, verb: &str| NextCommand { effect: effect.to_owned(), command: ebb.command([verb, run.run_id.as_str()]) };
    commands.extend(run.ended_at.is_none().then(|| of_run("To follow it", "watch")));
    // The keeper writes the report of a stopped teardown, also in an account where the history does not look for it.
    let has_report = !run.reports.is_empty() || (run.kind == RunKind::Teardown && run.result == Some(RunResult::Interrupted));
    commands.extend(has_report.then(|| of_run("To save the report", "report")));
    commands
}

/// The command plans and asks first. `None` if flags cannot say the request, or if it has an external ID, which no answer tells.
fn sweep_again(run: &HistoryRun, ebb: &Ebb) -> Option<NextCommand> {
    let mut request = for_others(&run.request);
    let has_external_id = request["externalId"].is_string() || request["target"]["externalId"].is_string();
    let name = run.sweep.as_deref().filter(|_| run.is_open() && run.request.is_object() && !has_external_id)?;
    request.as_object_mut()?.retain(|field, _| field != "plan");
    let input = SweepInput { request, notice_hours: run.notice_hours }.json();
    let words = ["sweep".to_owned()].into_iter().chain(schedule::again::flags(name, &input)?).chain(flag("--name", Some(name)));
    Some(NextCommand { effect: "To start the same sweep again".to_owned(), command: ebb.command(words) })
}

/// The commands stand in place of what they are made from.
fn as_json(run: &HistoryRun, runs: &[HistoryRun], ebb: &Ebb) -> Value {
    let mut plain = HistoryRun { request: Value::Null, notice_hours: 0, output: None, ..run.clone() };
    plain.stacks.iter_mut().for_each(|left| (left.place, left.entry) = (None, None));
    let mut json = json!(plain);
    json["executionName"] = run.execution_name().into();
    json["exitCode"] = json!(run.result.map(RunResult::exit_code));
    json["nextCommands"] = json!(commands(run, runs, ebb));
    json
}
