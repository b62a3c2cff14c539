//! The leftovers of several stacks: a row for each stack, and another one for those of its entries that have another fate.

use console::measure_text_width;
use ebb_core::base::page::count;
use ebb_core::record::leftovers::{Kind, Sort, Tally};
use ebb_core::tell::client::{Leftover, Next, Statement};

use super::table::Row;
use crate::clock;
use crate::list::painted;
use crate::screen::{Screen, Tone};
use crate::table::{self, Status, Table};

/// The column of the leftovers takes what the stack and the fate leave, within these bounds.
const WIDTHS: [usize; 2] = [28, 48];
/// Between the three columns.
const GAPS: usize = 4;

/// The entries of one stack that have one fate.
struct Line<'a> {
    rows: Vec<&'a Row<'a>>,
    fate: Statement,
}

pub(super) fn show(rows: &[Row<'_>], screen: &Screen) {
    let has_only_dates = rows.iter().all(|row| date(row.left).is_some());
    let stacks: Vec<&[Row<'_>]> = rows.chunk_by(Row::has_same_stack).collect();
    let mut lines = Vec::new();
    for of_stack in &stacks {
        lines.push(by_fate(of_stack, has_only_dates));
    }
    // Stacks with data come first.
    lines.sort_by_key(|of_stack| of_stack[0].rows[0].left.entry.sort());
    let lines: Vec<Line<'_>> = lines.into_iter().flatten().collect();

    let is_earliest = rows.iter().any(|row| matches!(row.left.next, Some(Next::Scheduled { is_earliest: true, .. })));
    let head = match (has_only_dates, is_earliest) {
        (true, false) => "DELETE STARTS",
        (true, true) => "EARLIEST DELETE",
        (false, _) => "WHAT HAPPENS NEXT",
    };
    let stack_width = rows.iter().map(|row| row.left.stack.stack.len()).max().unwrap_or(0);
    let fate_width = lines.iter().map(|line| line.fate.what.len()).fold(head.len(), usize::max);
    let room = screen.width().saturating_sub(stack_width + fate_width + GAPS).clamp(WIDTHS[0], WIDTHS[1]);
    let heading = format!("{} of {}", count(rows.len(), "leftover"), count(stacks.len(), "stack"));
    Table::new(&lines)
        .column(table::Kind::Name, "STACK", |line| Some(line.rows[0].left.stack.stack.clone()))
        .column(table::Kind::Fact, "REGION", |line| Some(line.rows[0].left.stack.region.clone()))
        .column(table::Kind::Fact, "ACCOUNT", |line| line.rows[0].account.map(str::to_owned))
        .column(table::Kind::Owner, "OWNER", |line| line.rows[0].newest.owner.clone())
        .column(table::Kind::Name, "LEFTOVERS", |line| Some(contents(&line.rows, room)))
        .print(&heading, head, |line| Status::new(painted(&line.fate, screen)), screen);
    screen.text("", screen.paint(Tone::Soft, "Name one stack, or add --verbose, to see each entry."));
}

/// When Ebb starts to delete it.
fn date(left: &Leftover) -> Option<String> {
    left.next.as_ref()?.deletes_at().filter(|_| left.entry.kind != Kind::PendingDeletion).map(clock::when)
}

fn by_fate<'a>(of_stack: &'a [Row<'a>], has_only_dates: bool) -> Vec<Line<'a>> {
    let mut lines: Vec<Line<'a>> = Vec::new();
    for row in of_stack {
        let mut fate = row.left.outlook(&clock::when);
        if has_only_dates && let Some(date) = date(row.left) {
            fate.what = date;
        }
        match lines.iter_mut().find(|line| line.fate.what == fate.what) {
            Some(line) => line.rows.push(row),
            None => lines.push(Line { rows: vec![row], fate }),
        }
    }
    lines
}

/// `table Orders, 2 log groups`. Where the names have no room, it only counts, because a name is never cut.
fn contents(rows: &[&Row<'_>], room: usize) -> String {
    let mut parts = Vec::new();
    let mut logs = 0;
    for row in rows {
        if row.left.entry.sort() == Sort::Logs {
            logs += 1;
        } else {
            parts.push(format!("{} {}", row.left.entry.noun(), row.name));
        }
    }
    if logs > 0 {
        parts.push(count(logs, "log group"));
    }
    for words in [parts.join(", "), Tally::of(rows.iter().map(|row| &row.left.entry)).listed()] {
        if measure_text_width(&words) <= room {
            return words;
        }
    }
    // The data is first among the parts.
    let with_data = rows.iter().filter(|row| row.left.entry.sort() == Sort::Data).count();
    for shown in (1..=with_data).rev() {
        let words = format!("{} and {} more", parts[..shown].join(", "), rows.len() - shown);
        if measure_text_width(&words) <= room {
            return words;
        }
    }
    format!("{}, {with_data} with data", count(rows.len(), "leftover"))
}
