//! Prints the previews with what has become of each, and works out the result of the whole run. A job on GitHub gets the same as
//! its summary and annotations.

use ebb_model::RunResult;
use ebb_model::text::{self, count};
use ebb_render::previews::summary::{self, Tense};
use ebb_render::previews::{Level, Outcome, Row};
use serde_json::json;

use super::End;
use crate::error::ExitCode;
use crate::github_job::GitHubJob;
use crate::screen::{Screen, Tone};
use crate::table::{ColumnKind, Status, Table};

/// Prints the end of a run, also as JSON. Returns the exit code.
pub(super) fn end(mut end: End, tense: Tense, screen: &Screen, job: Option<&GitHubJob>) -> ExitCode {
    if let Some(job) = job {
        reword(&mut end, job);
    }
    print(&end, screen);
    let code = print_json(&end, screen);
    if let Some(job) = job {
        job.report(&annotations(&end), &summary::of_previews(&end.rows, &warnings(&end), &end.notes, tense));
    }
    code
}

/// Writes `lock-wait` for `--lock-wait` in all messages if the GitHub Action runs the command, because its users set inputs.
fn reword(end: &mut End, job: &GitHubJob) {
    let of_rows = end.rows.iter_mut().flat_map(|row| row.warnings.iter_mut().chain([&mut row.verdict.details]));
    for message in
        of_rows.chain(&mut end.warnings).chain(&mut end.notes).chain(end.errors.iter_mut().map(|error| &mut error.message))
    {
        *message = job.in_readers_words(message);
    }
}

fn annotations(end: &End) -> Vec<(Level, String)> {
    let mut annotations = Vec::from_iter(end.errors.iter().map(|error| (Level::Error, text::sentence(&error.message))));
    annotations.extend(end.warnings.iter().map(|warning| (Level::Warning, warning.clone())));
    for (n, row) in end.rows.iter().enumerate() {
        if let Some(level) = row.verdict.level.filter(|_| !is_repeated(&end.rows, n)) {
            annotations.push((level, format!("{}. {}", row.title(), row.verdict.details).trim_end().to_owned()));
        }
    }
    annotations.extend(end.notes.iter().map(|note| (Level::Notice, note.clone())));
    annotations
}

/// Prints the JSON, if that is wanted. Returns the exit code.
fn print_json(end: &End, screen: &Screen) -> ExitCode {
    let verdicts = || end.rows.iter().map(|row| &row.verdict);
    let failure = verdicts().find(|verdict| verdict.exit_code != 0).map(|verdict| (verdict.result, verdict.exit_code));
    let error = end.errors.first().map(|error| (error.result, error.result.exit_code()));
    let success = verdicts().map(|verdict| verdict.result).find(|result| *result != RunResult::NothingToDo);
    let (result, code) = failure.or(error).unwrap_or((success.unwrap_or(RunResult::NothingToDo), 0));
    let mut entries = Vec::new();
    for (n, row) in end.rows.iter().enumerate() {
        let mut entry = row.json();
        if is_repeated(&end.rows, n)
            && let Some(members) = entry.as_object_mut()
        {
            members.shift_remove("level");
        }
        entries.push(entry);
    }
    let mut output = json!({"result": result, "exitCode": code, "warnings": warnings(end), "previews": entries});
    if !end.notes.is_empty() {
        output["notes"] = json!(end.notes);
    }
    if let Some(error) = end.errors.first() {
        output["message"] = error.message.as_str().into();
    }
    screen.json(&output);
    code
}

/// Says whether an earlier row has an error of GitHub or Ebb that concerns all previews, as this one does. One report is enough.
fn is_repeated(rows: &[Row], n: usize) -> bool {
    rows[n].verdict.is_general && rows[..n].iter().any(|row| row.verdict.is_general)
}

fn warnings(end: &End) -> Vec<String> {
    end.warnings.iter().cloned().chain(end.errors.iter().map(|error| text::sentence(&error.message))).collect()
}

pub(super) fn print(end: &End, screen: &Screen) {
    let is_plan = end.rows.iter().any(|row| row.verdict.outcome == Outcome::WouldBeDeleted);
    if !end.rows.is_empty() {
        Table::new(&end.rows)
            .column(ColumnKind::Name, "PULL REQUEST", |row| Some(row.number().to_string()))
            .column(ColumnKind::Name, "ACCOUNT", |row| row.account.clone())
            .column(ColumnKind::Name, "STATE", |row| Some(row.pull_request().unwrap_or("unknown").to_owned()))
            .column(ColumnKind::Name, "STACKS", |row| Some(row.stacks.len().to_string()))
            .print(
                &count(end.rows.len(), "preview"),
                "ITS PREVIEW",
                |row| Status::new(screen.paint(tone(row), &row.verdict.headline)),
                screen,
            );
    }
    for (n, row) in end.rows.iter().enumerate() {
        if !is_repeated(&end.rows, n) {
            details(row, is_plan, screen);
        }
    }
    if !warnings(end).is_empty() || !end.notes.is_empty() {
        screen.gap();
    }
    warnings(end).iter().for_each(|warning| screen.warn(warning));
    end.notes.iter().for_each(|note| screen.text("", note));
}

/// Prints what has no room in the table: the stacks that go, and why others stay.
fn details(row: &Row, is_plan: bool, screen: &Screen) {
    let verdict = &row.verdict;
    let goes = matches!(verdict.outcome, Outcome::Deleted | Outcome::WouldBeDeleted);
    if !goes && verdict.details.is_empty() && !screen.is_verbose {
        return;
    }
    screen.heading(tone(row), row.title());
    for stack in &row.stacks {
        screen.text("  ", ebb_render::previews::stack_in_words(stack));
    }
    for line in row.deleted_data() {
        screen.text("  ", format!("{} of {line}", if is_plan { "Data that is lost" } else { "Deleted data" }));
    }
    if !verdict.details.is_empty() {
        screen.text("  ", &verdict.details);
    }
    screen.forget_warnings();
    row.warnings.iter().for_each(|warning| screen.warn(warning));
    for command in &verdict.commands {
        screen.command(&command.effect, &command.command);
    }
}

fn tone(row: &Row) -> Tone {
    match (row.verdict.level, row.verdict.outcome) {
        (Some(Level::Error), _) => Tone::Bad,
        (Some(Level::Warning), _) | (_, Outcome::Due | Outcome::WouldBeDeleted) => Tone::Note,
        _ => Tone::Good,
    }
}
