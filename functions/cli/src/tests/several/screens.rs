//! Reads the advice from each screen, as a person or a program would.

use std::collections::BTreeSet;

use ebb_model::message::with_flags;
use ebb_tests::team::STACKS;
use serde_json::{Value, json};

use super::session::Session;
use super::situation::{Played, Situation};

/// The subject of a screen that is about the whole command.
pub(super) const ALL: &str = "all";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Source {
    Terminal,
    /// The command with `--json`.
    Json,
    Mail,
    /// The page and the JSON of a report.
    Report,
    /// The same for a dry run.
    PlanReport,
    /// `ebb history`, with and without `--json`.
    History,
    List,
    Dashboard,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Advice {
    /// The stack is among those that need attention.
    Attention,
    Step(String),
    Command {
        line: String,
        label: String,
    },
    /// A request for the state machine, as JSON.
    Input(String),
    Button(&'static str),
}

/// What one screen says about one stack, or about [`ALL`].
pub(super) struct View {
    pub(super) source: Source,
    pub(super) subject: &'static str,
    pub(super) advice: BTreeSet<Advice>,
    text: String,
}

/// A situation with all its screens.
pub(super) struct Seen {
    pub(super) played: Played,
    pub(super) views: Vec<View>,
}

impl Seen {
    /// Plays the situation twice: for a program, and for a person.
    pub(super) async fn play(situation: &Situation) -> Seen {
        let for_programs = situation.play("--json").await.ran;
        let mut played = situation.play("").await;
        assert_eq!(for_programs.exit_code, played.ran.exit_code, "{situation}");

        let mut views = vec![View::new(Source::Terminal, ALL, &played.ran.text, &[])];
        for line in &for_programs.json {
            views.push(View::new(Source::Json, subject_named(&line["stack"]), "", std::slice::from_ref(line)));
        }
        views.extend(mails_and_reports(&played).await);
        views.extend(current_views(&played.session).await);
        find_steps_in_texts(&mut views);
        played.ran.json = for_programs.json;
        Seen { played, views }
    }
}

async fn mails_and_reports(Played { session, mails, earlier, .. }: &Played) -> Vec<View> {
    let mut views = Vec::new();
    let executions = [session.ebb.executions("sweep"), session.ebb.executions("teardown")].concat();
    let mut unread = Vec::from_iter(mails);
    for listed in executions.iter().filter(|listed| !earlier.contains(&listed.execution)) {
        let execution = session.ebb.describe(&listed.execution).await.unwrap();
        let request: Value = serde_json::from_str(&execution.input).unwrap();
        let subject = subject_named(&request["stack"]);
        for mail in unread.extract_if(.., |mail| mail.contains(&listed.name)) {
            views.push(View::new(Source::Mail, subject, mail, &[]));
        }
        let end = execution.end.unwrap();
        let output: Value = serde_json::from_str(&end.output.or(end.cause).unwrap()).unwrap();
        let address = output["report"]["html"].as_str().or(output["locations"][0]["report"]["html"].as_str());
        if let Some(address) = address {
            let source = if request["dryRun"] == true { Source::PlanReport } else { Source::Report };
            let stem = address.trim_end_matches(".html");
            let page = session.preview.object(&format!("{stem}.html")).unwrap_or_else(|| panic!("{address} has no page"));
            let data = session.preview.object(&format!("{stem}.json")).map(|text| serde_json::from_str(&text).unwrap());
            views.push(View::new(source, subject, &text_of_page(&page), data.as_slice()));
        }
    }
    views.extend(unread.iter().map(|mail| View::new(Source::Mail, ALL, mail, &[])));
    views
}

/// The screens that say what is true now.
pub(super) async fn current_views(session: &Session) -> Vec<View> {
    let widget = async |show: &str| session.ebb.invoke("ebb-operator", json!({"action": "stacks", "show": show})).await;
    let all_rows = widget("all").await;
    let rows_with_problems = widget("attention").await;
    let mut views = Vec::new();
    for stack in STACKS {
        let history = session.run(&format!("ebb history {stack} --json")).await.json;
        let mut view = View::new(Source::History, stack, &session.run(&format!("ebb history {stack}")).await.text, &[]);
        for run in history[0]["runs"].as_array().unwrap().iter().filter(|run| is_open_for(stack, run)) {
            view.advice.insert(Advice::Attention);
            add_advice_in_json(run, &mut view.advice);
        }
        views.push(view);

        let list = session.run(&format!("ebb list {stack}")).await.text;
        let mut view = View::new(Source::List, stack, &list, &[]);
        if list.contains("needs attention") {
            view.advice.insert(Advice::Attention);
        }
        views.push(view);

        let row = row_in(&all_rows, stack).unwrap_or_default();
        let mut view = View::new(Source::Dashboard, stack, &text_of_page(row), &[]);
        if row_in(&rows_with_problems, stack).is_some() {
            view.advice.insert(Advice::Attention);
            let buttons = ["Tear down", "Unlock", "Release"].into_iter().filter(|label| row.contains(&format!(">{label}<")));
            view.advice.extend(buttons.map(Advice::Button));
        }
        views.push(view);
    }
    views
}

/// A sweep can still need attention for its other stacks.
fn is_open_for(stack: &str, run: &Value) -> bool {
    let is_open = |entry: &Value| entry["attention"]["is"] == "open";
    let mut left = run["stacks"].as_array().into_iter().flatten();
    is_open(run) && !left.any(|entry| entry["stack"] == stack && !is_open(entry))
}

impl View {
    fn new(source: Source, subject: &'static str, text: &str, json: &[Value]) -> View {
        let mut advice = BTreeSet::from_iter(commands_in_text(text));
        for value in json {
            add_advice_in_json(value, &mut advice);
        }
        View { source, subject, advice, text: comparable(text) }
    }
}

fn subject_named(stack: &Value) -> &'static str {
    STACKS.into_iter().find(|known| stack == known).unwrap_or(ALL)
}

/// A command has a line of its own, below its label.
fn commands_in_text(text: &str) -> Vec<Advice> {
    let mut commands = Vec::new();
    let mut above = String::new();
    for line in text.lines().map(str::trim) {
        if line.starts_with("ebb ") && above.ends_with(':') {
            commands.extend(command(line, above.rsplit(". ").next().unwrap().trim().trim_end_matches(':')));
        } else if above.ends_with(':') && line.is_empty() {
            // A page has empty lines between a label and its command.
        } else if line.is_empty() || line.starts_with("To ") || above.ends_with(':') {
            line.clone_into(&mut above);
        } else {
            // A mail wraps its sentences.
            above = format!("{above} {line}");
        }
    }
    commands
}

/// `None` for a command that only shows a run or its leftovers.
fn command(line: &str, label: &str) -> Option<Advice> {
    let only_shows = ["ebb report", "ebb watch", "ebb history", "ebb leftovers"].iter().any(|verb| line.starts_with(verb));
    (!only_shows).then(|| Advice::Command { line: line.to_owned(), label: label.to_owned() })
}

fn add_advice_in_json(value: &Value, advice: &mut BTreeSet<Advice>) {
    if let Some(step) = value["nextStep"].as_str() {
        advice.insert(Advice::Step(step.to_owned()));
    }
    for next in value["nextCommands"].as_array().into_iter().flatten() {
        advice.extend(command(next["command"].as_str().unwrap(), next["effect"].as_str().unwrap()));
    }
    for next in value["nextInputs"].as_array().into_iter().flatten() {
        advice.insert(Advice::Input(next["input"].to_string()));
    }
}

/// Nothing marks the step among the sentences of a text. So this function looks for each step that any JSON has.
fn find_steps_in_texts(views: &mut [View]) {
    let mut steps = BTreeSet::new();
    for view in views.iter() {
        for advice in &view.advice {
            if let Advice::Step(step) = advice {
                steps.insert((view.subject, step.clone()));
            }
        }
    }
    for view in views {
        for (subject, step) in &steps {
            if [*subject, ALL].contains(&view.subject) && view.text.contains(&comparable(&with_flags(step))) {
                view.advice.insert(Advice::Step(step.clone()));
            }
        }
    }
}

/// The words of a text, however a screen has wrapped and marked them.
fn comparable(text: &str) -> String {
    text.to_lowercase().chars().filter(|c| c.is_alphanumeric()).collect()
}

fn row_in<'a>(widget: &'a Value, stack: &str) -> Option<&'a str> {
    let is_of_stack = |row: &&str| row.split("</td>").next().unwrap().contains(&format!(">{stack}<"));
    widget.as_str().unwrap().split("<tr>").skip(1).find(is_of_stack)
}

/// Each paragraph and each block of code gets a line.
fn text_of_page(html: &str) -> String {
    let mut text = String::new();
    for piece in html.split('<') {
        let (tag, content) = piece.split_once('>').unwrap_or(("", piece));
        let name = tag.trim_start_matches('/').split(' ').next().unwrap();
        if !["a", "b", "code", "span"].contains(&name) {
            text.push('\n');
        }
        text.push_str(content);
    }
    text.replace("&quot;", "\"").replace("&amp;", "&")
}
