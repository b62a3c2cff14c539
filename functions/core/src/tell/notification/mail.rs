//! The mail: what happened to which stack or sweep, what to do, and where to read more. Long lists are cut, with the number of
//! missing entries.

use super::Detail;
use crate::RunResult;
use crate::base::page::sentence;
use crate::request::command::NextCommand;

/// How many entries of a list a mail has. The report has all of them.
pub(super) const MAX_ENTRIES: usize = 20;

pub(super) struct Mail {
    lines: Vec<String>,
}

impl Mail {
    /// Begins with what happened, and then says what to do. The subject has the name and the result.
    pub(super) fn new(what: &str, detail: &Detail, step: &str, message: &str) -> Self {
        let step = match detail.is_done {
            true => "You have nothing to do.".to_owned(),
            false => format!("What to do: {}", sentence(step)),
        };
        let refused = if detail.outcome == "refused" { "Refused. " } else { "" };
        Mail { lines: vec![format!("{what}: {refused}{}", sentence(message)), String::new(), step] }
    }

    pub(super) fn commands(&mut self, commands: &[NextCommand]) {
        for next in commands {
            self.gap();
            self.lines.push(lines("", next));
        }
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

    pub(super) fn line(&mut self, line: &str) {
        self.lines.push(line.to_owned());
    }

    pub(super) fn gap(&mut self) {
        self.lines.push(String::new());
    }

    pub(super) fn fact(&mut self, name: &str, value: Option<&String>) {
        self.lines.extend(value.map(|value| format!("{name}: {value}")));
    }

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

/// A command has a line of its own, so that a person can copy it.
pub(super) fn lines(indent: &str, next: &NextCommand) -> String {
    format!("{indent}{}:\n{indent}  {}", next.effect, next.command)
}
