//! The table of `ebb list`: a row for each stack.

use ebb_model::text;
use ebb_model::text::count;
use ebb_render::list::stack_outlook;

use super::StackRow;
use crate::clock;
use crate::screen::Screen;
use crate::table::{ColumnKind, Status, Table, painted};

/// Prints the table of the stacks.
pub(super) fn show(rows: &[StackRow<'_>], screen: &Screen) {
    Table::new(rows)
        .column(ColumnKind::Name, "STACK", |row| Some(row.stack.stack.clone()))
        .column(ColumnKind::Fact, "REGION", |row| Some(row.stack.region.clone()))
        .column(ColumnKind::Fact, "ACCOUNT", |row| row.account.map(str::to_owned))
        .column(ColumnKind::Owner, "OWNER", |row| row.stack.owner.clone())
        .column(ColumnKind::Extra, "DEPLOYED", |row| row.stack.last_push_at.or(row.stack.last_modified).map(clock::ago))
        .column(ColumnKind::Extra, "RESOURCES", |row| row.stack.resources.map(|resources| resources.to_string()))
        .print(&count(rows.len(), "stack"), "WHAT HAPPENS NEXT", |row| status(row, screen), screen);
}

/// Returns the last cell of a row: the stack's first problem, or else what happens next and why.
fn status(row: &StackRow<'_>, screen: &Screen) -> Status {
    let outlook = stack_outlook(row.stack, &clock::when);
    // All else about such a stack follows below the table.
    if let Some(problem) = outlook.iter().find(|statement| statement.needs_attention()) {
        return Status::new(painted(problem, screen));
    }
    let reasons = outlook.iter().filter(|statement| !statement.why.is_empty()).map(|statement| text::display(&statement.why));
    let reason = Vec::from_iter(reasons).join("; ");
    Status { short: Vec::from_iter(outlook.iter().map(|statement| painted(statement, screen))).join("; "), reason }
}
