//! Prints the history: a line for each run, then the causes of the failures that need attention.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_api::history::{Attention, HistoryFilter, HistoryRun, LeftStack, RunKind, Shown, StackAt, SweepEntry};
use ebb_api::outcome::Outcome;
use ebb_api::tone;
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_model::message::with_short_names;
use ebb_model::text::count;
use ebb_model::time::days;
use ebb_model::{RequestOption, RunResult, text};
use ebb_render::advice::requests::for_others;
use ebb_render::advice::sweep::Commands;
use ebb_render::advice::{Occasion, advise, with_retained};
use ebb_render::command::{Ebb, Flag, InTerminal, NextCommand, Verb, hiding_external_id};
use ebb_render::leftovers::CallCommands;
use ebb_render::view::{Length, ResultView, TeardownEnd, causes, causes_above_commands, said, whole_causes};
use serde_json::{Value, json};

use crate::leftovers::calls;
use crate::problems::{self, Places, Problem};
use crate::screen::{Screen, Tone};
use crate::sweep::SweepInput;
use crate::table::{ColumnKind, Status, Table};
use crate::{advice, clock, schedule};

/// Step Functions stores an execution so many days after its end.
const STORED_DAYS: u64 = 90;
/// So many columns have room for every fact of a run.
const WIDE_TERMINAL: usize = 120;

/// Prints the runs as JSON, or as a table with what needs attention below it.
pub(super) fn history(shown: &Shown, filter: &HistoryFilter, ebb: &Ebb, screen: &Screen) {
    let runs = &shown.runs[..];
    if screen.is_json {
        let runs = Vec::from_iter(runs.iter().map(|run| as_json(run, runs, ebb)));
        return screen.json(&json!({"runs": runs, "isComplete": shown.more_until.is_none(), "moreUntil": shown.more_until}));
    }
    if runs.is_empty() {
        screen.text("", nothing(shown, filter));
    } else {
        table(runs, screen);
    }
    failures(runs, filter, ebb, screen);
    show_calls(runs, ebb, screen);
    if let Some(until) = shown.more_until {
        // Twice as far, and at least a week.
        let days = (2 * clock::since(until).as_secs() / days(1).as_secs()).clamp(7, STORED_DAYS);
        screen.line("");
        let until = clock::when(until.min(clock::now()));
        screen.text("", format!("Runs that ended {until} or before can be missing. For more, add --since {days}d."));
    } else if filter.most.is_none() && clock::since(filter.since) > days(STORED_DAYS + 1) {
        screen.text("", format!("Step Functions stores only the runs of the last {STORED_DAYS} days."));
    }
}

/// Returns the sentence that says that no run matches the filter.
fn nothing(shown: &Shown, filter: &HistoryFilter) -> String {
    let whose = filter.name.as_deref().map_or_else(String::new, |name| format!(" of {}", text::display(name)));
    let what = if filter.failed { "failed" } else { "run" };
    let when = match (shown.more_until, filter.since) {
        (Some(_), _) => "as far as the command has looked back".to_owned(),
        (None, since) if clock::since(since) > days(STORED_DAYS) => format!("in the last {STORED_DAYS} days"),
        (None, since) => format!("since {}", clock::when(since)),
    };
    let is_narrow =
        !filter.accounts.is_empty() || [&filter.region, &filter.bucket, &filter.prefix].iter().any(|one| one.is_some());
    // An earlier failure can still be open, and a sweep names its stacks only at its end.
    let hint = match filter.failed {
        true if filter.most.is_none() => " `ebb list` names every stack that needs attention.",
        false if filter.name.is_some() => " `ebb list` shows what is announced or scheduled.",
        _ => "",
    };
    format!("No teardown or sweep{whose} has {what}{} {when}.{hint}", if is_narrow { " there" } else { "" })
}

/// Prints a row for each run.
fn table(runs: &[HistoryRun], screen: &Screen) {
    let accounts = |run: &HistoryRun| match &run.accounts[..] {
        [one] => one.clone(),
        several => count(several.len(), "account"),
    };
    let regions = BTreeSet::from_iter(runs.iter().filter_map(|run| run.stack.as_ref()?.region.as_ref()));
    let has_both_columns = regions.len() > 1 && runs.iter().any(|run| run.accounts != runs[0].accounts);
    // With a region and an account, a time of day would push the result onto a second line.
    let is_narrow = has_both_columns && screen.width() < WIDE_TERMINAL && !screen.is_verbose;
    let ended = if is_narrow { clock::ago } else { clock::when };
    Table::new(runs)
        .column(ColumnKind::Name, "STACK", |run| Some(name(run)))
        .column(ColumnKind::Place, "REGION", |run| run.stack.as_ref()?.region.clone())
        .column(ColumnKind::Fact, "ACCOUNT", |run| Some(accounts(run)))
        .column(ColumnKind::Fact, "ENDED", |run| run.ended_at.map(ended))
        .column(if screen.is_verbose { ColumnKind::Fact } else { ColumnKind::Extra }, "STARTED BY", HistoryRun::starter)
        .column(ColumnKind::Fact, "RUN", |run| screen.is_verbose.then(|| run.run_id.clone()))
        .print(&count(runs.len(), "run"), "RESULT", |run| result(run, screen), screen);
}

/// Returns the name of the run's stack, or `sweep` with that of the sweep.
fn name(run: &HistoryRun) -> String {
    text::display(&match (run.kind, &run.stack) {
        (RunKind::Sweep, _) => format!("sweep {}", run.sweep.as_deref().unwrap_or("without a name")),
        (RunKind::Teardown, Some(stack)) => stack.stack.clone(),
        (RunKind::Teardown, None) => "(no stack)".to_owned(),
    })
}

/// Returns the last cell of a run's row: how it has ended or that it runs, in red if it needs attention.
fn result(run: &HistoryRun, screen: &Screen) -> Status {
    let summary = run.headline();
    match (&run.attention, run.result) {
        (Some(Attention::Open), _) => Status::new(screen.paint(Tone::Bad, summary)),
        _ if !run.stuck.is_empty() => Status::new(screen.paint(Tone::Bad, summary)),
        _ if run.outcome() == Some(Outcome::StaysOnPurpose) => Status::new(summary),
        (Some(settled), _) => Status { short: summary, reason: settled.in_words().to_owned() },
        (None, None) => Status::new(screen.paint(Tone::Note, running(run))),
        (None, Some(_)) if run.dry_run => Status::new(summary),
        (None, Some(_)) => {
            let names: Vec<String> = spared(run).map(|left| text::display(&left.stack.stack)).collect();
            let reason = (!names.is_empty())
                .then(|| format!("{}: {}", Outcome::StaysOnPurpose.words(false), text::first(&names, 3, ", ")));
            Status { short: screen.paint(Tone::Good, summary), reason: reason.unwrap_or_default() }
        }
    }
}

/// Says when the run's notice ends, or else since when it runs.
fn running(run: &HistoryRun) -> String {
    match run.started_at + Duration::from_hours(run.notice_hours) {
        until if run.notice_hours > 0 && !run.dry_run && until > clock::now() => {
            format!("its notice ends {}", clock::when(until))
        }
        _ => format!("running, started {}", clock::ago(run.started_at)),
    }
}

/// Returns the stacks that the sweep has left on purpose.
fn spared(sweep: &HistoryRun) -> impl Iterator<Item = &LeftStack> {
    sweep.stacks.iter().filter(|left| left.attention == Attention::Spared)
}

/// Prints the problems of the runs that need attention, and of the one whose ID was asked for. The commands of a whole night
/// would fill many screens, so only a history of one name or with `--verbose` has them.
fn failures(runs: &[HistoryRun], filter: &HistoryFilter, ebb: &Ebb, screen: &Screen) {
    let mut told = Vec::from_iter(runs.iter().filter(|run| run.is_open() || filter.run_id.as_ref() == Some(&run.run_id)));
    // A stack that a sweep has not started waits for one whose teardown has failed.
    told.sort_by_key(|run| (run.is_open(), run.kind == RunKind::Sweep));
    let stacks = runs.iter().flat_map(|run| run.stack.iter().chain(run.stacks.iter().map(|left| &left.stack)));
    let places = Places::among(stacks.map(place));
    let has_commands = filter.name.is_some() || filter.run_id.is_some() || screen.is_verbose;
    let mut all = Vec::from_iter(told.iter().flat_map(|run| problems_of(run, runs, places, has_commands, ebb, screen)));
    if !has_commands {
        all.iter_mut().for_each(|problem| problem.commands.clear());
    }
    let objection = |left| Problem { title: Outcome::StaysOnPurpose.words(false).to_owned(), ..about(left, places) };
    all.extend(runs.iter().filter(|run| has_commands && run.attention.is_none()).flat_map(spared).map(objection));
    problems::print(&all, screen);
    let open = Vec::from_iter(told.into_iter().filter(|run| run.is_open()));
    match open.len() {
        0 if runs.iter().all(|run| run.attention.is_none()) || runs.iter().any(|run| !run.stuck.is_empty()) => {}
        0 => screen.heading(Tone::Good, "None of these needs attention."),
        1 => screen.heading(Tone::Bad, "1 run needs attention."),
        open => screen.heading(Tone::Bad, format!("{open} runs need attention.")),
    }
    let example = open.iter().find_map(|run| run.stack.as_ref().map(|at| &at.stack).or(run.sweep.as_ref()));
    if !has_commands && let Some(example) = example {
        screen.command("To see the commands that help, name a stack or a sweep", &ebb.write(Verb::History.with_name(example)));
    }
}

/// Prints the leftovers that need attention, each once and with its commands. The sweep that has deleted a stack and the sweep of
/// its leftovers can have the same call.
fn show_calls(runs: &[HistoryRun], ebb: &Ebb, screen: &Screen) {
    let mut all: Vec<(StuckLeftover, CallCommands)> = Vec::new();
    for run in runs.iter().filter(|run| !run.stuck.is_empty()) {
        let commands = Commands::from_input(ebb.clone(), &run.request.to_string(), &run.execution, run.started_at);
        for left in &run.stuck {
            if all.iter().all(|(known, _)| (&known.id, &known.account) != (&left.id, &left.account)) {
                all.push((left.clone(), commands.as_ref().map(|commands| commands.for_stuck(left)).unwrap_or_default()));
            }
        }
    }
    calls::show(all, screen);
}

/// Returns the stack's region and account, each empty if it is unknown.
fn place(stack: &StackAt) -> [&str; 2] {
    [&stack.region, &stack.account].map(|name| name.as_deref().unwrap_or_default())
}

/// Returns as much of the stack's region and account as tells it from the other `places`.
fn place_of(stack: &StackAt, places: Places) -> String {
    let [region, account] = place(stack);
    places.suffix(region, account)
}

/// Describes a stack that a sweep has left, as a problem without a title or commands.
fn about(left: &LeftStack, places: Places) -> Problem {
    Problem {
        name: left.stack.stack.clone(),
        place: place_of(&left.stack, places),
        owner: left.owner.clone(),
        details: vec![with_short_names(
            &said(left.message.as_deref().unwrap_or(&left.code)),
            &left.stack.stack,
            &left.short_names,
        )],
        ..Problem::default()
    }
}

/// What is the matter with a run. A sweep also has the stacks that it has left without a teardown of their own.
fn problems_of(
    run: &HistoryRun,
    runs: &[HistoryRun],
    places: Places,
    has_commands: bool,
    ebb: &Ebb,
    screen: &Screen,
) -> Vec<Problem> {
    let found = advice::found_region(&run.teardown_request(), run.stack.as_ref().and_then(|stack| stack.region.as_deref()));
    let ebb = &Ebb { in_terminal: Some(InTerminal { in_one_region: found.into_iter().collect() }), ..ebb.clone() };
    let stack_problem = |left: &LeftStack| Problem {
        title: format!("left by the {}", name(run)),
        tone: Some(tone::Tone::Note),
        commands: commands_for_stack(left, run, ebb),
        ..about(left, places)
    };
    let view = view(run, runs, ebb, problems::length(screen));
    let ways = view.as_ref().map(|view| view.commands.clone()).unwrap_or_default();
    let message = run.message.as_deref().unwrap_or_default();
    let mut details = match run.output.as_deref().filter(|output| output.result.is_refusal() || !output.left.is_empty()) {
        _ if screen.is_verbose => whole_causes(&name(run), &run.left, message),
        Some(output) => causes_above_commands(&name(run), output),
        None => causes(&name(run), &run.left, message),
    };
    details.extend((run.more > 0).then(|| format!("The report lists {} more.", run.more)));
    let step = view.map_or(run.next_step.as_deref().map(said), |view| view.next_step);
    // The step of a teardown introduces its commands.
    if run.is_open() && (has_commands || run.kind == RunKind::Sweep) {
        details.extend(step);
    }
    let title = match run.outcome() {
        Some(outcome) if run.attention.is_some() => outcome.words(false).to_owned(),
        _ => run.headline(),
    };
    // The time tells two runs of a sweep apart, which would otherwise count as two stacks with the same problem.
    let own = Problem {
        title: if run.kind == RunKind::Sweep {
            format!("the {}, started {}: {title}", name(run), clock::when(run.started_at))
        } else {
            title
        },
        tone: run.is_open().then_some(tone::Tone::Note),
        name: run.sweep.clone().unwrap_or_else(|| name(run)),
        place: run.stack.as_ref().map_or_else(String::new, |stack| place_of(stack, places)),
        owner: run.owner.clone(),
        details,
        commands: [ways, commands_for_run(run, ebb)].concat(),
        more_alike: 0,
    };
    untold(run, runs).into_iter().map(stack_problem).chain([own]).collect()
}

/// The stacks of a sweep that need attention, without those whose teardown is among `runs`.
fn untold<'a>(sweep: &'a HistoryRun, runs: &[HistoryRun]) -> Vec<&'a LeftStack> {
    let is_told = |left: &LeftStack| runs.iter().any(|run| Some(&run.run_id) == left.run_id.as_ref());
    sweep.stacks.iter().filter(|left| sweep.is_open() && left.attention == Attention::Open && !is_told(left)).collect()
}

/// All commands of a run, for its JSON.
fn commands(run: &HistoryRun, runs: &[HistoryRun], ebb: &Ebb) -> Vec<NextCommand> {
    let mut commands = view(run, runs, ebb, Length::Whole).map(|view| view.commands).unwrap_or_default();
    for left in untold(run, runs) {
        let named =
            |next: NextCommand| NextCommand { effect: format!("{} ({})", next.effect, text::display(&left.stack.stack)), ..next };
        commands.extend(commands_for_stack(left, run, ebb).into_iter().map(named));
    }
    [commands, commands_for_run(run, ebb)].concat()
}

/// Returns the words and commands for the end of a run, or `None` unless it is a teardown that has failed.
fn view(run: &HistoryRun, runs: &[HistoryRun], ebb: &Ebb, length: Length) -> Option<ResultView> {
    let end = teardown_end(run, runs, ebb)?;
    Some(if matches!(length, Length::Whole) { end.whole_view() } else { end.brief_view() })
}

/// Returns the end of a teardown with what later runs mean for its advice, or `None` if the run has no output.
fn teardown_end<'a>(run: &'a HistoryRun, runs: &[HistoryRun], ebb: &'a Ebb) -> Option<TeardownEnd<'a>> {
    let later = later_run_that_met_other_lock(run, runs);
    let mut end = TeardownEnd::new(run.output.as_deref()?, &for_others(&run.teardown_request()), &run.execution, ebb);
    end.situation.reader.occasion = Occasion::History;
    // A later run that needs attention has its own commands.
    end.situation.now.is_overtaken = !run.is_open() || later.is_some_and(HistoryRun::is_open);
    end.situation.now.is_other_deployed = run.is_other_deployed;
    end.situation.now.request_with_other_locks = later.map(|later| for_others(&later.teardown_request()));
    Some(end)
}

/// Returns the last run of the same stack that has met the lock of another stack, unless that is `run` itself.
fn later_run_that_met_other_lock<'a>(run: &HistoryRun, runs: &'a [HistoryRun]) -> Option<&'a HistoryRun> {
    let stack = run.stack.as_ref()?;
    let same_stack = runs.iter().filter(|other| other.stack.as_ref().is_some_and(|other| other.may_be(stack)));
    let last = HistoryRun::last_that_met_other_lock(same_stack, run.started_at)?;
    (last.execution != run.execution).then_some(last)
}

/// Returns the commands that help with a stack that the sweep has left.
fn commands_for_stack(left: &LeftStack, sweep: &HistoryRun, ebb: &Ebb) -> Vec<NextCommand> {
    match (Commands::from_input(ebb.clone(), &sweep.request.to_string(), &sweep.execution, sweep.started_at), &left.entry) {
        (Some(commands), Some(SweepEntry::Chosen(stack))) => commands.for_stack(stack),
        (Some(commands), Some(SweepEntry::Problem(stack))) => commands.for_problem(stack),
        _ => Vec::new(),
    }
}

/// Returns those of the commands to repeat the sweep, to follow the run and to save its report that apply.
fn commands_for_run(run: &HistoryRun, ebb: &Ebb) -> Vec<NextCommand> {
    let mut commands = Vec::from_iter(sweep_again(run, ebb));
    let run_command =
        |effect: &str, verb: Verb| NextCommand { effect: effect.to_owned(), command: ebb.write(verb.with_name(&run.run_id)) };
    commands.extend(run.ended_at.is_none().then(|| run_command("To follow it", Verb::Watch)));
    // The keeper writes the report of a stopped teardown, also in an account where the history does not look for it.
    let has_report = !run.reports.is_empty() || (run.kind == RunKind::Teardown && run.result == Some(RunResult::Interrupted));
    commands.extend(has_report.then(|| run_command("To save the report", Verb::Report)));
    commands
}

/// Returns the command that repeats a sweep that needs attention. It plans and asks first. `None` for any other run, or if flags
/// cannot say the request.
fn sweep_again(run: &HistoryRun, ebb: &Ebb) -> Option<NextCommand> {
    let name = run.sweep.as_deref()?;
    let mut fields = run.request.as_object()?.clone();
    if !run.is_open() {
        return None;
    }
    let deletes_retained = for_others(&run.teardown_request()).options.delete_retained;
    fields.retain(|field, _| !["plan", "Comment", "context"].contains(&field.as_str()));
    if !deletes_retained {
        fields.shift_remove(RequestOption::DeleteRetained.field());
    }
    let effect = "To start the same sweep again";
    let input = SweepInput { request: fields.into(), notice_hours: run.notice_hours }.json();
    let settings = hiding_external_id(schedule::again::flags(name, &input)?);
    Some(NextCommand {
        effect: if deletes_retained { with_retained(effect) } else { effect.to_owned() },
        command: ebb.write(Verb::Sweep.alone().settings(settings).flags([Flag::Name(name)])),
    })
}

/// Returns a run as `--json` prints it. The commands stand in place of what they are made from.
fn as_json(run: &HistoryRun, runs: &[HistoryRun], ebb: &Ebb) -> Value {
    let mut plain = HistoryRun { request: Value::Null, notice_hours: 0, output: None, ..run.clone() };
    plain.stacks.iter_mut().for_each(|left| (left.place, left.entry) = (None, None));
    let mut json = json!(plain);
    json["executionName"] = run.execution_name().into();
    json["exitCode"] = json!(run.result.map(RunResult::exit_code));
    json["nextCommands"] = json!(commands(run, runs, ebb));
    if run.is_open()
        && let Some(step) = teardown_end(run, runs, ebb).and_then(|end| advise(&end.situation).corrected_step)
    {
        json["nextStep"] = step.into();
    }
    json
}
