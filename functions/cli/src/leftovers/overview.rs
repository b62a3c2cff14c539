//! The leftovers of several stacks: a row for each stack, and another one for those of its entries that have another fate.

use console::measure_text_width;
use ebb_engine::leftovers::{Sort, Tally};
use ebb_engine::stored::list::Entry;
use ebb_engine::sweep::stuck::in_few_words;
use ebb_model::text::count;
use ebb_render::list::Statement;

use super::dates;
use super::table::LeftoverRow;
use crate::screen::{Screen, Tone};
use crate::table::{self, Status, Table, painted};

/// The column of the leftovers takes what the stack and the fate leave, within these bounds.
const WIDTHS: [usize; 2] = [28, 48];
/// Between the three columns.
const GAPS: usize = 4;

/// The entries of one stack that have one fate.
struct Line<'a> {
    rows: Vec<&'a LeftoverRow<'a>>,
    fate: Statement,
    /// Only the first line of a stack has its name.
    is_first: bool,
}

/// Prints a line for each stack and fate, the stacks with data first.
pub(super) fn show(rows: &[LeftoverRow<'_>], screen: &Screen) {
    let stacks: Vec<&[LeftoverRow<'_>]> = rows.chunk_by(LeftoverRow::has_same_stack).collect();
    let mut lines = Vec::new();
    for stack_rows in &stacks {
        lines.push(by_fate(stack_rows));
    }
    // Stacks with data come first.
    lines.sort_by_key(|stack_rows| stack_rows[0].rows[0].left.entry.sort());
    let lines: Vec<Line<'_>> = lines.into_iter().flatten().collect();

    let head = dates::head(rows);
    let stack_width = rows.iter().map(|row| row.left.stack.stack.len()).max().unwrap_or(0);
    let fate_width = lines.iter().map(|line| line.fate.what.len()).fold(head.len(), usize::max);
    let room = screen.width().saturating_sub(stack_width + fate_width + GAPS).clamp(WIDTHS[0], WIDTHS[1]);
    let heading = format!("{} of {}", count(rows.len(), "leftover"), count(stacks.len(), "stack"));
    Table::new(&lines)
        .column(table::ColumnKind::Name, "STACK", |line| line.is_first.then(|| line.rows[0].left.stack.stack.clone()))
        .column(table::ColumnKind::Fact, "REGION", |line| Some(line.rows[0].left.stack.region.clone()))
        .column(table::ColumnKind::Fact, "ACCOUNT", |line| line.rows[0].account.map(str::to_owned))
        .column(table::ColumnKind::Owner, "OWNER", |line| line.rows[0].newest.owner.clone())
        .column(table::ColumnKind::Name, "LEFTOVERS", |line| Some(contents(&line.rows, room)))
        .print(&heading, head, |line| Status::new(painted(&line.fate, screen)), screen);
    screen.text("", screen.paint(Tone::Soft, "Name one stack to see each entry and its restore, or a pattern for a preview."));
}

/// Groups the rows of one stack by what happens to them.
fn by_fate<'a>(stack_rows: &'a [LeftoverRow<'a>]) -> Vec<Line<'a>> {
    let mut lines: Vec<Line<'a>> = Vec::new();
    for row in stack_rows {
        let fate = dates::outlook(row.left);
        match lines.iter_mut().find(|line| line.fate.what == fate.what) {
            Some(line) => line.rows.push(row),
            None => lines.push(Line { rows: vec![row], fate, is_first: lines.is_empty() }),
        }
    }
    lines
}

/// Names the entries within `room` columns, as in `table Orders, 2 log groups`. Where the names have no room, it only counts,
/// because a name is never cut.
fn contents(rows: &[&LeftoverRow<'_>], room: usize) -> String {
    let mut parts = Vec::new();
    let mut logs = 0;
    let mut keys = 0;
    for row in rows {
        if row.left.entry.sort() == Sort::Logs {
            logs += 1;
        } else if row.left.entry.resource_type == "AWS::KMS::Key" {
            keys += 1;
        } else {
            parts.push(row.left.entry.with_noun(&row.name));
        }
    }
    let named = parts.len();
    if keys > 0 {
        parts.push(count(keys, "key"));
    }
    if logs > 0 {
        parts.push(count(logs, "log group"));
    }
    let entries: Vec<&Entry> = rows.iter().map(|row| &row.left.entry).collect();
    let as_orphans = entries.iter().all(|entry| entry.facts.was_candidate).then(|| in_few_words(&entries, &rows[0].name));
    for words in as_orphans.into_iter().chain([parts.join(", "), Tally::from_entries(entries).listed()]) {
        if measure_text_width(&words) <= room {
            return words;
        }
    }
    // The data is first among the parts.
    let with_data = rows.iter().filter(|row| row.left.entry.sort() == Sort::Data).count();
    for shown in (1..=named).rev() {
        let words = format!("{} and {} more", parts[..shown].join(", "), rows.len() - shown);
        if measure_text_width(&words) <= room {
            return words;
        }
    }
    format!("{}, {with_data} with data", count(rows.len(), "leftover"))
}
