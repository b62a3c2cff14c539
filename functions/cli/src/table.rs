//! The one table layout of all commands. A row takes one line if it can:
//!
//! ```text
//! 2 stacks (region us-east-1)
//! STACK                      OWNER        WHAT HAPPENS NEXT
//! Preview-PR-1202-fix-login  maria.gonz…  teardown starts today at 22:00 UTC
//! Staging                    li@example…  stays
//! ```
//!
//! The crate `console` measures, pads and cuts the cells. The crates for tables wrap or cut a cell that is too long, or widen its
//! column for all rows. Here a long name has to make only its own line longer, because people copy names.

use console::{measure_text_width, truncate_str};
use ebb_api::tone;
use ebb_model::text;
use ebb_render::list::Statement;

use crate::screen::{Screen, Tone};

/// The head of a column with a number that could be taken for the sum of all rows.
const RESOURCES: &str = "RESOURCES";
const GAP: usize = 2;
/// The column of the names is as wide as the longest name that fits, within these bounds.
const NAME_WIDTHS: [usize; 2] = [32, 48];
/// Owners are cut to this width before a [`ColumnKind::Extra`] is dropped.
const USUAL_OWNER: usize = 20;
/// A shorter piece of an owner says nothing.
const SHORTEST_OWNER: usize = 8;
/// No other column gives way to a status that is longer than this.
const LONGEST_STATUS: usize = 40;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ColumnKind {
    /// What the row is about. It is never cut, and never moves into the heading.
    Name,
    Fact,
    /// A fact that does not apply to every row, such as the region of a run: a sweep has none.
    Place,
    /// A narrow terminal cuts it.
    Owner,
    /// A narrow terminal drops these, the last one first.
    Extra,
}

/// The last cell of a row.
pub(crate) struct Status {
    /// A few words, which may be painted.
    pub(crate) short: String,
    /// Shown in parentheses if there is room in every row. It can be empty.
    pub(crate) reason: String,
}

impl Status {
    pub(crate) fn new(short: impl Into<String>) -> Status {
        Status { short: short.into(), reason: String::new() }
    }

    /// Returns the status with its reason in parentheses, if it has one.
    fn with_reason(&self, screen: &Screen) -> String {
        match self.reason.as_str() {
            "" => self.short.clone(),
            reason => format!("{} {}", self.short, screen.paint(Tone::Soft, format!("({reason})"))),
        }
    }
}

/// Returns the statement's words in the colour of its tone.
pub(crate) fn painted(statement: &Statement, screen: &Screen) -> String {
    let what = text::display(&statement.what);
    match statement.tone {
        Some(tone::Tone::Good) => screen.paint(Tone::Good, what),
        Some(tone::Tone::Note) => screen.paint(Tone::Note, what),
        Some(tone::Tone::Bad) => screen.paint(Tone::Bad, what),
        None => what,
    }
}

struct Column {
    kind: ColumnKind,
    head: &'static str,
    cells: Vec<Option<String>>,
    width: usize,
}

impl Column {
    /// Returns the value that all rows have, or `None` if they differ or this is the column of names.
    fn only_value(&self) -> Option<&String> {
        if self.kind == ColumnKind::Name {
            return None;
        }
        let first = self.cells.iter().flatten().next()?;
        self.cells.iter().all(|cell| cell.as_ref().map_or(self.kind == ColumnKind::Place, |cell| cell == first)).then_some(first)
    }

    /// Returns the value of all rows for the heading, such as `region us-east-1` or `2 resources each`. `None` if they have no
    /// common one.
    fn in_heading(&self) -> Option<String> {
        let value = self.only_value()?;
        Some(match value.parse() {
            Ok(resources) if self.head == RESOURCES => {
                text::count(resources, "resource") + if self.cells.len() > 1 { " each" } else { "" }
            }
            _ => format!("{} {value}", self.head.to_lowercase().replace("aws", "AWS")),
        })
    }

    /// The width of the longest cell that has at most `limit` columns.
    fn width_within(&self, limit: usize) -> usize {
        let widths = self.cells.iter().flatten().map(|cell| measure_text_width(cell));
        widths.filter(|width| *width <= limit).fold(self.head.len(), usize::max)
    }

    /// Returns the text of this row's cell, with `-` for a missing fact. Only an owner is cut to the column's width.
    fn cell(&self, row: usize) -> String {
        let cell = self.cells[row].as_deref().unwrap_or(if self.kind == ColumnKind::Name { "" } else { "-" });
        let is_cut = self.kind == ColumnKind::Owner && measure_text_width(cell) > self.width;
        if is_cut { truncate_str(cell, self.width, "…").into_owned() } else { cell.to_owned() }
    }
}

pub(crate) struct Table<'a, T> {
    rows: &'a [T],
    columns: Vec<Column>,
    /// For each row, or empty.
    sections: Vec<String>,
    details: Vec<Vec<String>>,
}

impl<'a, T> Table<'a, T> {
    pub(crate) fn new(rows: &'a [T]) -> Self {
        Table { rows, columns: Vec::new(), sections: Vec::new(), details: Vec::new() }
    }

    /// Puts a heading above the rows that have the same one.
    pub(crate) fn sections(self, heading: impl Fn(&T) -> String) -> Self {
        Table { sections: self.rows.iter().map(heading).collect(), ..self }
    }

    /// Puts these lines below each row.
    pub(crate) fn details(self, lines: impl Fn(&T) -> Vec<String>) -> Self {
        Table { details: self.rows.iter().map(lines).collect(), ..self }
    }

    /// Adds a column, unless no row has a value for it.
    pub(crate) fn column(mut self, kind: ColumnKind, head: &'static str, cell: impl Fn(&T) -> Option<String>) -> Self {
        let shown = |row| cell(row).filter(|cell| !cell.is_empty()).map(|cell| text::display(&cell));
        let mut column = Column { kind, head, cells: self.rows.iter().map(shown).collect(), width: 0 };
        column.width = column.width_within(usize::MAX);
        if column.cells.iter().any(Option::is_some) {
            self.columns.push(column);
        }
        self
    }

    /// Prints the table under `heading`, with the status of each row under `head`.
    pub(crate) fn print(self, heading: &str, head: &str, status: impl Fn(&T) -> Status, screen: &Screen) {
        let (equal, mut columns): (Vec<Column>, Vec<Column>) =
            self.columns.into_iter().partition(|column| column.only_value().is_some());
        screen.title(heading, &Vec::from_iter(equal.iter().filter_map(Column::in_heading)));

        let statuses = Vec::from_iter(self.rows.iter().map(status));
        let status_width = statuses.iter().map(|status| measure_text_width(&status.short)).fold(head.len(), usize::max);
        let room = screen.width().saturating_sub(status_width.min(LONGEST_STATUS));
        let all = columns.len();
        fit(&mut columns, room);
        // Details have what a dropped column had.
        let has_lost_details = columns.len() < all && !self.details.is_empty() && !screen.is_verbose;
        let widths = Vec::from_iter(columns.iter().map(|column| column.width));
        let room = screen.width().saturating_sub(used(&columns));
        let reasons_fit =
            statuses.iter().all(|one| one.reason.is_empty() || measure_text_width(&one.with_reason(screen)) <= room);
        let has_lines_for_reasons = !reasons_fit && (screen.is_verbose || statuses.len() == 1);

        let heads = lead(columns.iter().map(|column| column.head.to_owned()), &widths) + head;
        screen.line(screen.paint(Tone::Soft, heads.trim_end()));
        for (row, status) in statuses.iter().enumerate() {
            let last = if reasons_fit { status.with_reason(screen) } else { status.short.clone() };
            if let Some(section) = self.sections.get(row).filter(|section| row == 0 || self.sections[row - 1] != **section) {
                screen.line("");
                screen.text("", section);
            }
            print_row(&lead(columns.iter().map(|column| column.cell(row)), &widths), &last, used(&columns), screen);
            for detail in self.details.get(row).into_iter().flatten() {
                screen.text("  ", screen.paint(Tone::Soft, detail));
            }
            if has_lines_for_reasons && !status.reason.is_empty() {
                screen.text("  ", screen.paint(Tone::Soft, format!("({})", status.reason)));
            }
        }
        if has_lost_details {
            screen.line(screen.paint(Tone::Soft, "Add --verbose to see the names in AWS and the reasons."));
        } else if !reasons_fit && !has_lines_for_reasons {
            screen.line(screen.paint(Tone::Soft, "Add --verbose to see the reasons."));
        }
    }
}

/// Prints the cells and the status of one row. A status without room continues in its `column` on the next lines, one statement
/// on each. That does not help a name that is longer than the line.
fn print_row(cells: &str, status: &str, column: usize, screen: &Screen) {
    let fits = |line: &str| measure_text_width(line.trim_end()) <= screen.width();
    let whole = format!("{cells}{status}");
    if fits(&whole) || !fits(cells) {
        return screen.line(whole.trim_end());
    }
    let mut statements = status.split("; ").peekable();
    let first = statements.next_if(|first| fits(&format!("{cells}{first}"))).unwrap_or_default();
    screen.line(format!("{cells}{first}").trim_end());
    for statement in statements {
        let indent = column.min(screen.width().saturating_sub(measure_text_width(statement)));
        screen.line(format!("{:indent$}{statement}", ""));
    }
}

/// Returns the width of these columns with their gaps.
fn used(columns: &[Column]) -> usize {
    columns.iter().map(|column| column.width + GAP).sum()
}

/// Narrows and drops columns until they take at most `room`, or until only those are left that a row cannot do without.
fn fit(columns: &mut Vec<Column>, room: usize) {
    let needed = |column: &Column| match column.kind {
        ColumnKind::Name | ColumnKind::Extra => 0,
        ColumnKind::Owner => column.width.min(SHORTEST_OWNER) + GAP,
        ColumnKind::Fact | ColumnKind::Place => column.width + GAP,
    };
    let for_names = room.saturating_sub(columns.iter().map(needed).sum::<usize>() + GAP).clamp(NAME_WIDTHS[0], NAME_WIDTHS[1]);
    for column in columns.iter_mut().filter(|column| column.kind == ColumnKind::Name) {
        column.width = column.width_within(for_names);
    }
    let owner = |columns: &[Column]| columns.iter().position(|column| column.kind == ColumnKind::Owner);
    let can_be_cut = owner(columns).map_or(0, |n| columns[n].width.saturating_sub(USUAL_OWNER));
    while used(columns) - can_be_cut > room
        && let Some(last) = columns.iter().rposition(|column| column.kind == ColumnKind::Extra)
    {
        columns.remove(last);
    }
    let excess = used(columns).saturating_sub(room);
    if excess > 0
        && let Some(n) = owner(columns)
    {
        columns[n].width = columns[n].width.saturating_sub(excess);
        if columns[n].width < SHORTEST_OWNER {
            columns.remove(n);
        }
    }
}

/// The cells before the last one. After a cell that is too long, the next ones return to their columns as soon as they can.
fn lead(cells: impl Iterator<Item = String>, widths: &[usize]) -> String {
    let (mut line, mut next_column) = (String::new(), 0);
    for (cell, width) in cells.zip(widths) {
        line += &cell;
        next_column += width + GAP;
        line += &" ".repeat(next_column.saturating_sub(measure_text_width(&line)).max(GAP));
    }
    line
}

/// Prints rows in aligned columns, for what is no list of stacks or runs, such as the settings of a schedule. The last cell is
/// wrapped.
pub(crate) fn aligned(indent: &str, rows: &[Vec<String>], screen: &Screen) {
    let mut lines = Vec::new();
    for (last, cells) in rows.iter().filter_map(|row| row.split_last()) {
        lines.push(Line { cells: cells.to_vec(), words: last.split(' ').map(str::to_owned).collect(), below: Vec::new() });
    }
    print_lines(indent, &lines, screen);
}

/// A row without a table's heading. Neither a cell nor a word is ever broken.
pub(crate) struct Line {
    pub(crate) cells: Vec<String>,
    /// They follow the cells, and are wrapped.
    pub(crate) words: Vec<String>,
    /// Sentences on lines of their own.
    pub(crate) below: Vec<String>,
}

/// Prints the lines with their cells aligned and their words wrapped. A cell that takes more than half of the terminal makes only
/// its own line longer.
pub(crate) fn print_lines(indent: &str, lines: &[Line], screen: &Screen) {
    let mut widths: Vec<usize> = vec![0; lines.iter().map(|line| line.cells.len()).max().unwrap_or(0)];
    for line in lines {
        for (widest, cell) in widths.iter_mut().zip(&line.cells) {
            let width = measure_text_width(cell);
            if width > *widest && width <= screen.width() / 2 {
                *widest = width;
            }
        }
    }
    for line in lines {
        let cells = format!("{indent}{}", lead(line.cells.iter().cloned(), &widths));
        if measure_text_width(cells.trim_end()) <= screen.width() {
            screen.words(&cells, line.words.iter().map(String::as_str));
        } else {
            screen.words(indent, line.cells.iter().chain(&line.words).map(String::as_str));
        }
        for sentence in &line.below {
            screen.text(&format!("{indent}  "), sentence);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn printed(width: usize, rows: &[[&str; 4]]) -> String {
        Screen::record(width, |screen| {
            Table::new(rows)
                .column(ColumnKind::Name, "STACK", |row| Some(row[0].into()))
                .column(ColumnKind::Fact, "REGION", |row| Some(row[1].into()))
                .column(ColumnKind::Owner, "OWNER", |row| Some(row[2].into()))
                .print("Stacks", "NEXT", |row| Status { short: "stays".into(), reason: row[3].into() }, screen);
        })
    }

    #[test]
    fn a_column_moves_into_the_heading_only_if_every_row_has_the_value() {
        let table = printed(80, &[["A", "eu-west-1", "ana", "it is young"], ["B", "eu-west-1", "", ""]]);
        assert_eq!(
            table,
            "Stacks (region eu-west-1)\nSTACK  OWNER  NEXT\nA      ana    stays (it is young)\nB      -      stays\n"
        );
    }

    #[test]
    fn a_heading_wraps_only_between_its_facts() {
        let table = printed(40, &[["A", "eu-west-1", "ana@example.com", ""]]);
        assert!(table.starts_with("Stacks (region eu-west-1,\nowner ana@example.com)\n"), "{table}");
    }

    #[test]
    fn a_long_name_is_whole_and_makes_only_its_own_line_longer() {
        let long = "L".repeat(90);
        let table = printed(80, &[["A", "r", "ana", ""], [&long, "r", "li", ""]]);
        assert!(table.ends_with(&format!("STACK  OWNER  NEXT\nA      ana    stays\n{long}  li  stays\n")), "{table}");
    }

    #[test]
    fn an_owner_is_cut_by_the_columns_that_it_takes() {
        let wide = "山田".repeat(20);
        let table = printed(40, &[["A", "r", &wide, ""], ["B", "r", "maria.gonzalez@subsidiary.example.com", ""]]);
        assert_eq!(Vec::from_iter(table.lines().skip(2).map(measure_text_width)), [40, 40], "{table}");
        assert!(table.contains("B      maria.gonzalez@subsidiary…  stays"), "{table}");
    }

    #[test]
    fn a_reason_without_room_is_offered_and_the_only_row_has_it_below() {
        let reason = "the schedule previews leaves it, because it is young";
        let two = printed(40, &[["A", "r", "", reason], ["B", "r", "", ""]]);
        assert!(two.ends_with("A      stays\nB      stays\nAdd --verbose to see the reasons.\n"), "{two}");
        let one = printed(40, &[["A", "r", "", reason]]);
        assert!(one.ends_with("A      stays\n  (the schedule previews leaves it,\n  because it is young)\n"), "{one}");
    }
}
