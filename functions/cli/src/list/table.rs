//! The table of `ebb list`: a row for each stack.

use console::measure_text_width;
use ebb_core::base::{page, text};
use ebb_core::tell::client::Statement;

use super::Row;
use crate::clock;
use crate::screen::{Screen, Tone};

/// What the last column needs for `is chosen to go tomorrow at 22:00 UTC` and a little more.
const MIN_ROOM: usize = 40;

struct Column {
    head: &'static str,
    cells: Vec<String>,
}

impl Column {
    fn width(&self) -> usize {
        self.cells.iter().map(|cell| measure_text_width(cell)).fold(self.head.len(), usize::max) + 2
    }
}

pub(super) fn show(rows: &[Row<'_>], screen: &Screen) {
    let column = |head: &'static str, cell: &dyn Fn(&Row<'_>) -> Option<String>| {
        let shown = |row: &Row<'_>| cell(row).filter(|text| !text.is_empty()).map_or("-".to_owned(), |text| text::display(&text));
        Column { head, cells: rows.iter().map(shown).collect() }
    };
    let mut columns = vec![
        column("STACK", &|row| Some(row.stack.stack.clone())),
        column("REGION", &|row| Some(row.stack.region.clone())),
        column("ACCOUNT", &|row| row.account.map(str::to_owned)),
        column("OWNER", &|row| row.stack.owner.clone()),
        column("RESOURCES", &|row| row.stack.resources.map(|resources| resources.to_string())),
        column("CHANGED", &|row| row.stack.last_modified.map(clock::ago)),
    ];
    columns.retain(|column| column.cells.iter().any(|cell| cell != "-"));
    // A narrow terminal loses what says least.
    let has_one_region = rows.iter().all(|row| row.stack.region == rows[0].stack.region);
    for head in has_one_region.then_some("REGION").into_iter().chain(["RESOURCES", "CHANGED"]) {
        if columns.iter().map(Column::width).sum::<usize>() + MIN_ROOM > screen.width() {
            columns.retain(|column| column.head != head);
        }
    }
    let heads: Vec<&str> = columns.iter().map(|column| column.head).chain(["WHAT HAPPENS NEXT"]).collect();
    let mut table = vec![screen.head(&heads)];
    let room = screen.width().saturating_sub(columns.iter().map(Column::width).sum());
    let mut above: Vec<Statement> = Vec::new();
    for (n, row) in rows.iter().enumerate() {
        let outlook = row.stack.outlook(&clock::when);
        let mut cells = Vec::from_iter(columns.iter().map(|column| match column.head {
            "RESOURCES" => format!("{:>9}", column.cells[n]),
            _ => column.cells[n].clone(),
        }));
        for line in lines(&outlook, &above, room, screen) {
            table.push(std::mem::replace(&mut cells, vec![String::new(); columns.len()]).into_iter().chain([line]).collect());
        }
        above = outlook;
    }
    screen.table("", &table);
}

/// At least one line. A pipe gets exactly one, which stands for itself. A terminal gets one for each statement, and does not
/// repeat the schedule or the keep of the row `above`.
fn lines(outlook: &[Statement], above: &[Statement], room: usize, screen: &Screen) -> Vec<String> {
    let mut lines = Vec::new();
    for statement in outlook {
        let what = painted(statement, screen);
        let why = screen.paint(Tone::Soft, format!("({})", text::display(&statement.why)));
        let is_repeated = screen.is_live() && statement.tone.is_some() && above.contains(statement);
        // The reasons of what needs attention follow below the table.
        if statement.why.is_empty() || statement.needs_attention() || is_repeated {
            lines.push(what);
        } else if screen.is_live()
            && measure_text_width(&why) <= room
            && measure_text_width(&what) + 1 + measure_text_width(&why) > room
        {
            lines.extend([what, why]);
        } else {
            lines.push(format!("{what} {why}"));
        }
    }
    if screen.is_live() && !lines.is_empty() { lines } else { vec![lines.join("; ")] }
}

fn painted(statement: &Statement, screen: &Screen) -> String {
    let what = text::display(&statement.what);
    match statement.tone {
        Some(page::Tone::Good) => screen.paint(Tone::Good, what),
        Some(page::Tone::Note) => screen.paint(Tone::Note, what),
        Some(page::Tone::Bad) => screen.paint(Tone::Bad, what),
        None => what,
    }
}
