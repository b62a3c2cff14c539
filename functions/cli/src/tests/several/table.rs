//! Writes the advice of situations as a table for a reviewer. A row has a stack, the screens, and what these advise.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::screens::{Advice, Seen, Source, View};
use super::situation::{PREFIX, Situation};
use crate::testing::REGION;

const COLUMNS: [(Source, char); 8] = [
    (Source::Terminal, 'T'),
    (Source::Json, 'J'),
    (Source::Mail, 'M'),
    (Source::Report, 'R'),
    (Source::PlanReport, 'P'),
    (Source::History, 'H'),
    (Source::List, 'L'),
    (Source::Dashboard, 'D'),
];

const KEY: &str = "\
T: terminal, J: --json, M: mail, R: report, P: report of a plan, H: ebb history, L: ebb list, D: dashboard.
The rows leave out the region, and the common start of the stacks' names. A command's label follows the #.
";

/// Situations in a row that have the same advice share it.
pub(super) async fn table(situations: &[Situation]) -> String {
    let mut blocks: Vec<(String, String)> = Vec::new();
    for situation in situations {
        let seen = Seen::play(situation).await;
        let title = format!("== {situation}: exit code {}\n", seen.played.ran.exit_code);
        let body = results(&seen.played.ran.json) + &rows(&seen.views);
        match blocks.last_mut() {
            Some((titles, last_body)) if *last_body == body => titles.push_str(&title),
            _ => blocks.push((title, body)),
        }
    }
    let mut text = KEY.to_owned();
    for (titles, body) in blocks {
        text += &format!("\n{titles}{body}");
    }
    text
}

fn results(lines: &[Value]) -> String {
    let mut results = Vec::new();
    for line in lines {
        results.push(format!("{} {}", line["stack"].as_str().unwrap_or("sweep"), line["result"].as_str().unwrap()));
    }
    results.join(", ").replace(PREFIX, "") + "\n"
}

pub(super) fn rows(views: &[View]) -> String {
    let mut sources: BTreeMap<(&str, usize, String), BTreeSet<Source>> = BTreeMap::new();
    for view in views {
        for advice in &view.advice {
            let (rank, words) = in_words(advice);
            sources.entry((view.subject.trim_start_matches(PREFIX), rank, words)).or_default().insert(view.source);
        }
    }
    let mut text = String::new();
    for ((subject, _, words), sources) in sources {
        let marks: String = COLUMNS.iter().map(|(source, mark)| if sources.contains(source) { *mark } else { '.' }).collect();
        text += &format!("{subject:4} {marks} {}\n", words.replace(PREFIX, ""));
    }
    text
}

/// With the place of its kind among the rows of a stack.
fn in_words(advice: &Advice) -> (usize, String) {
    match advice {
        Advice::Attention => (0, "needs attention".to_owned()),
        Advice::Step(step) => (1, format!("step: {step}")),
        Advice::Command { line, label } => (2, format!("{}  # {label}", without_region(line))),
        Advice::Input(input) => (3, format!("input: {}", short_input(input))),
        Advice::Button(label) => (4, format!("button: {label}")),
    }
}

fn without_region(line: &str) -> String {
    line.replace(&format!(" --region {REGION}"), "").replace(&format!(" --stack-region {REGION}"), "")
}

/// The values that bind a request to its plan are times, so only their names are shown.
fn short_input(input: &str) -> String {
    let input: Value = serde_json::from_str(input).unwrap();
    let mut fields = Vec::new();
    for (name, value) in input.as_object().unwrap() {
        match name.as_str() {
            "region" => {}
            "plan" | "expectedLastModified" | "confirm" => fields.push(name.clone()),
            _ => fields.push(format!("{name}={}", value.to_string().replace('"', ""))),
        }
    }
    fields.sort();
    fields.join(" ")
}
