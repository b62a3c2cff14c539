//! The mail: what happened to which stack or sweep, what to do, and where to read more. Long lists are cut, with the number of
//! missing entries.

use ebb_engine::leftovers::Tally;
use ebb_model::RunResult;
use ebb_model::text::sentence;

use super::Detail;
use super::verdict::MailVerdict;
use crate::view::{Entry, ProblemGroup, ResultView};

/// How many entries of a list a mail has. The report has all of them.
pub(super) const MAX_ENTRIES: usize = 20;
/// How many bytes its problems can take. A mail has to fit twice into the payload of a state machine.
const MAX_PROBLEMS: usize = 40 * 1024;
/// The width of a list. A mail program would break its lines without their indentation.
const WIDTH: usize = 78;

pub(super) struct Mail {
    lines: Vec<String>,
}

impl Mail {
    /// Begins with what happened and whether that needs attention, and continues with the problems, the warnings and the commands.
    pub(super) fn new(what: &str, detail: &Detail, verdict: MailVerdict) -> Self {
        let view = &detail.view;
        // To correct a request, a person needs the names of its fields.
        let (message, step) = match detail.result {
            RunResult::InvalidRequest if view.commands.is_empty() => {
                (sentence(&detail.message), Some(sentence(&detail.next_step)))
            }
            _ => (view.message.clone(), view.next_step.clone()),
        };
        let verdict = if view.is_plan { String::new() } else { format!("{}\n", verdict.words()) };
        let mut mail = Mail::beginning(format!("{what}: {}. {verdict}{message}", view.title()));
        mail.lines.extend(step.map(|step| format!("\nWhat to do: {step}")));
        let mut bytes = 0;
        for line in view.problems.iter().flat_map(lines) {
            bytes += line.len();
            if bytes > MAX_PROBLEMS {
                mail.lines.push("\nThe reports have the rest.".to_owned());
                break;
            }
            mail.lines.push(line);
        }
        mail.warnings(view);
        mail.lines.extend(view.commands.iter().map(|next| format!("\n{}:\n  {}", next.effect, next.command)));
        mail.lines.extend(view.saving.iter().flat_map(lines));
        mail
    }

    /// Returns a mail that has only this first line.
    pub(super) fn beginning(line: String) -> Self {
        Mail { lines: vec![line] }
    }

    pub(super) fn line(&mut self, line: String) {
        self.lines.push(line);
    }

    pub(super) fn warnings(&mut self, view: &ResultView) {
        if !view.warnings.is_empty() {
            self.lines.push(format!("\nWarnings:\n  {}", view.warnings.join("\n  ")));
        }
    }

    /// Adds a line that says what the run has left in AWS, unless that is nothing. An earlier teardown may have left more.
    pub(super) fn still_in_aws(&mut self, indent: &str, left: &Tally) {
        if !left.is_empty() {
            self.lines.push(filled(indent, &format!("Still in AWS from this run: {}", left.in_aws())));
        }
    }

    /// Adds the section `Deleted data`, which names every stack, unless there are no entries. The size of a sweep's output limits
    /// this list.
    pub(super) fn deleted_data(&mut self, entries: &[Entry]) {
        if !entries.is_empty() {
            self.lines.push("\nDeleted data".to_owned());
        }
        for Entry { stacks, text, .. } in entries {
            let colon = if stacks.is_empty() { "" } else { ": " };
            self.lines.push(filled("  ", &format!("{stacks}{colon}{text}")).replace('\n', "\n  "));
        }
    }

    /// Adds the view's commands for the way back, each below its label.
    pub(super) fn way_back(&mut self, view: &ResultView) {
        self.lines.extend(view.way_back.iter().map(|next| format!("{}:\n  {}", next.effect, next.command)));
    }

    /// Adds a title and a line for each entry, but nothing for an empty list. `all` is the number of entries before any were cut.
    pub(super) fn list<T>(&mut self, title: &str, entries: &[T], all: usize, line: impl Fn(&T) -> String) {
        let shown = entries.len().min(MAX_ENTRIES);
        let more = all.saturating_sub(shown);
        if shown + more == 0 {
            return;
        }
        self.gap();
        self.lines.push(format!("{title}:"));
        self.lines.extend(entries.iter().take(MAX_ENTRIES).map(|entry| format!("  {}", line(entry))));
        if more > 0 {
            self.lines.push(format!("  and {more} more"));
        }
    }

    /// Adds a title and all of some short entries, several in a line.
    pub(super) fn all(&mut self, title: &str, entries: &[String]) {
        if !entries.is_empty() {
            self.gap();
            self.lines.push(format!("{title}:"));
            self.lines.extend(entries.chunks(5).map(|line| format!("  {}", line.join(" "))));
        }
    }

    /// Adds an empty line.
    pub(super) fn gap(&mut self) {
        self.lines.push(String::new());
    }

    /// Adds the line `name: value`, or nothing without a value.
    pub(super) fn fact(&mut self, name: &str, value: Option<&String>) {
        self.lines.extend(value.map(|value| format!("{name}: {value}")));
    }

    /// Adds the links to the dashboard and the execution, and after an `Error` the names of the log groups.
    pub(super) fn links(&mut self, detail: &Detail) {
        self.fact("Dashboard", detail.links.dashboard.as_ref());
        self.fact("Execution", Some(detail.links.execution.as_ref().unwrap_or(&detail.execution)));
        if detail.result == RunResult::Error {
            self.lines.push(format!("Logs: log groups /aws/lambda/{}-*", detail.app));
        }
    }

    pub(super) fn end(self) -> String {
        self.lines.join("\n")
    }
}

/// Breaks `text` into lines between its words, never inside one.
pub(super) fn filled(indent: &str, text: &str) -> String {
    let options = textwrap::Options::new(WIDTH).initial_indent(indent).subsequent_indent(indent);
    textwrap::fill(text.trim(), options.break_words(false).word_splitter(textwrap::WordSplitter::NoHyphenation))
}

/// Returns the lines of a group of problems: its title, its entries and its ways out. A command has a line of its own, so that a
/// person can copy it.
fn lines(group: &ProblemGroup) -> Vec<String> {
    let mut lines = vec![format!("\n{}", group.title)];
    for entry in &group.entries {
        lines.push(format!("  {}{}", entry.stacks, entry.text));
        lines.extend(entry.details.iter().map(|line| format!("    {line}")));
    }
    for way in &group.ways {
        lines.push(format!("{}:", way.effect));
        lines.extend(way.commands.iter().map(|command| format!("  {command}")));
    }
    lines
}
