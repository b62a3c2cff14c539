//! The table of `ebb leftovers`: a heading for each stack, and a row for each of its entries. Several stacks get an overview,
//! unless someone asks for details.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use ebb_api::list::Next;
use ebb_api::query::Leftover;
use ebb_engine::stored::list::{Entry, Kind};
use ebb_model::request::label;
use ebb_model::text;
use ebb_model::text::{count, sentence};
use ebb_render::list::leftover_outlook;
use ebb_render::view::said;

use super::{dates, overview};
use crate::screen::{Screen, Tone};
use crate::table::{self, Status, Table, painted};
use crate::{advice, clock};

/// A longer table would push the ways back off the screen.
const MOST_ROWS: usize = 10;

#[derive(Clone)]
pub(super) struct LeftoverRow<'a> {
    pub(super) left: &'a Leftover,
    pub(super) name: String,
    /// The newest entry of its stack, which the heading describes.
    pub(super) newest: &'a Entry,
    /// `None` without `--account`.
    pub(super) account: Option<&'a str>,
}

impl<'a> LeftoverRow<'a> {
    /// The rows of one stack, with its data first and its log groups last.
    pub(super) fn for_stack(mut leftovers: Vec<&'a Leftover>, account: Option<&'a str>) -> Vec<LeftoverRow<'a>> {
        leftovers.sort_by_key(|left| (Reverse(&left.entry.run_id), left.entry.kind));
        // The entry of a key that AWS is deleting can be much younger than the teardown.
        let Some(&newest) = leftovers.iter().min_by_key(|left| left.entry.kind == Kind::PendingDeletion) else {
            return Vec::new();
        };
        leftovers.sort_by_key(|left| left.entry.sort());
        leftovers.into_iter().map(|left| LeftoverRow { left, name: left.name(), newest: &newest.entry, account }).collect()
    }

    pub(super) fn has_same_stack(&self, other: &Self) -> bool {
        self.left.stack == other.left.stack && self.account == other.account
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum TablePurpose {
    List,
    /// Its entries have no forecast.
    Dismissal,
}

/// Prints the rows as an overview of stacks, by name, or one by one, and then the notes on them.
pub(super) fn show(rows: &[LeftoverRow<'_>], purpose: TablePurpose, screen: &Screen) {
    // Two entries can differ only by their names in AWS, which the details show at any width of the terminal.
    let with_details = screen.is_verbose || purpose == TablePurpose::Dismissal;
    let (keys, rows): (Vec<LeftoverRow<'_>>, Vec<LeftoverRow<'_>>) =
        rows.iter().cloned().partition(|row| !with_details && row.left.entry.kind == Kind::PendingDeletion);
    if !with_details && rows.iter().any(|row| !row.has_same_stack(&rows[0])) {
        overview::show(&rows, screen);
    } else if !with_details && rows.len() > MOST_ROWS && has_namesakes(&rows) {
        by_name(&rows, screen);
    } else if !rows.is_empty() {
        each_entry(&rows, purpose, with_details, screen);
    }
    if !with_details && let Some(note) = dates::note(&rows) {
        screen.text("", screen.paint(Tone::Soft, note));
    }
    if !keys.is_empty() {
        screen.text("", format!("AWS is deleting {}.", count(keys.len(), "key")));
    }
    for stack_rows in rows.chunk_by(LeftoverRow::has_same_stack) {
        if let Some(why) = &stack_rows[0].left.refusal {
            screen.text("", screen.paint(Tone::Note, said(why)));
        }
    }
    if let unverified @ 1.. = rows.iter().filter(|row| row.left.entry.unverified && !with_details).count() {
        screen.text(
            "",
            screen.paint(Tone::Soft, format!("{} may not exist: Ebb has not verified that.", count(unverified, "leftover"))),
        );
    }
}

/// Prints a row for each entry, under a heading for its stack.
fn each_entry(rows: &[LeftoverRow<'_>], purpose: TablePurpose, with_details: bool, screen: &Screen) {
    let head = match purpose {
        TablePurpose::Dismissal => "ONCE DISMISSED",
        TablePurpose::List if with_details => "WHAT HAPPENS NEXT",
        TablePurpose::List => dates::head(rows),
    };
    let has_several_lives = rows.iter().any(|row| row.left.entry.run_id != row.newest.run_id);
    Table::new(rows)
        .sections(|row| heading(row, screen))
        .details(|row| if with_details { details(&row.left.entry, screen) } else { Vec::new() })
        .column(table::ColumnKind::Name, "LEFTOVER", |row| Some(row.name.clone()))
        .column(table::ColumnKind::Fact, "TYPE", |row| Some(kind(&row.left.entry).to_owned()))
        .column(table::ColumnKind::Extra, "LEFT", |row| has_several_lives.then(|| clock::ago(row.left.entry.left_at)))
        .column(if has_namesakes(rows) { table::ColumnKind::Fact } else { table::ColumnKind::Extra }, "NAME IN AWS", |row| {
            (!with_details).then(|| row.left.entry.physical_id.clone())
        })
        .print(&count(rows.len(), "leftover"), head, |row| status(row.left, purpose, screen), screen);
}

/// Says whether two rows have the same name and type. Each life of a stack, and each failed deployment, can leave a resource with
/// the same logical ID.
fn has_namesakes(rows: &[LeftoverRow<'_>]) -> bool {
    BTreeSet::from_iter(rows.iter().map(|row| (&row.name, kind(&row.left.entry)))).len() < rows.len()
}

/// Prints a row for each name and type, with the number of its entries. Namesakes share a row with the first of their dates. One
/// that has another fate, such as saved data, keeps a row of its own.
fn by_name(rows: &[LeftoverRow<'_>], screen: &Screen) {
    let date = |row: &LeftoverRow<'_>| row.left.next.as_ref().and_then(Next::deletes_at);
    let key = |row: &LeftoverRow<'_>| {
        let fate = date(row).is_none().then(|| dates::outlook(row.left).what);
        (row.left.entry.sort(), row.name.clone(), kind(&row.left.entry).to_owned(), fate)
    };
    let mut sorted = rows.to_vec();
    sorted.sort_by_cached_key(|row| (key(row), date(row)));
    let groups: Vec<&[LeftoverRow<'_>]> = sorted.chunk_by(|one, other| key(one) == key(other)).collect();
    Table::new(&groups)
        .sections(|group| heading(&group[0], screen))
        .column(table::ColumnKind::Name, "LEFTOVER", |group| Some(format!("{} × {}", group.len(), group[0].name)))
        .column(table::ColumnKind::Fact, "TYPE", |group| Some(kind(&group[0].left.entry).to_owned()))
        .print(
            &count(rows.len(), "leftover"),
            "EARLIEST DELETE",
            |group| Status::new(painted(&dates::outlook(group[0].left), screen)),
            screen,
        );
    screen.line(screen.paint(Tone::Soft, "Add --verbose to see each with its name in AWS, its date and the reason."));
}

/// Returns the heading of a row's stack, with its place, its owner and the age of its newest entry.
fn heading(LeftoverRow { left, newest, account, .. }: &LeftoverRow<'_>, screen: &Screen) -> String {
    let account = account.map_or_else(String::new, |account| format!(", account {account}"));
    let owner = newest.owner.as_ref().map_or_else(String::new, |owner| format!(", {owner}"));
    let facts = text::display(&format!("({}{account}{owner}, left {})", left.stack.region, clock::ago(newest.left_at)));
    format!("{} {}", screen.paint(Tone::Strong, text::display(&left.stack.stack)), screen.paint(Tone::Soft, facts))
}

/// Returns the text of the column `TYPE`: the short resource type, `final snapshot` or `backups`.
fn kind(entry: &Entry) -> &str {
    match entry.kind {
        Kind::FinalSnapshot => "final snapshot",
        Kind::Backups => "backups",
        _ => label::short_type(&entry.resource_type),
    }
}

/// Returns the last cell of a leftover's row: what happens to it, and why.
fn status(left: &Leftover, purpose: TablePurpose, screen: &Screen) -> Status {
    if purpose == TablePurpose::Dismissal && left.entry.kind != Kind::PendingDeletion {
        return Status::new("stays in AWS");
    }
    let outlook = if screen.is_verbose || purpose == TablePurpose::Dismissal {
        leftover_outlook(left, &clock::when)
    } else {
        dates::outlook(left)
    };
    let is_in_details =
        screen.is_verbose && outlook.needs_attention() && left.entry.stuck().is_some_and(|stuck| stuck.why == left.entry.why);
    Status { short: painted(&outlook, screen), reason: if is_in_details { String::new() } else { outlook.why } }
}

/// Returns the lines below an entry's row: its name in AWS, and with `--verbose` its reason, ID and link.
fn details(entry: &Entry, screen: &Screen) -> Vec<String> {
    let mut lines = vec![entry.physical_id.clone()];
    if screen.is_verbose {
        let unverified = if entry.unverified { " Ebb has not checked that it exists." } else { "" };
        let why = format!("its teardown said {}: {}", clock::when(entry.left_at), advice::with_flags(&entry.why));
        lines.push(sentence(&why) + unverified);
        lines.extend(
            matches!(entry.kind, Kind::Retained | Kind::PendingDeletion).then(|| format!("Logical ID: {}", entry.origin().1)),
        );
        lines.extend(entry.link.clone());
    }
    lines.iter().filter(|line| !line.is_empty()).map(|line| text::display(line)).collect()
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use serde_json::{Value, json};

    use super::*;
    use crate::testing::{NOW, REGION, on_terminals, preview};

    fn left(n: usize, kind: &str, resource_type: &str, path: &str, next: &Value) -> Leftover {
        let (stack, id) = (preview(n), path.replace('/', "") + "0BB4C52B");
        let entry = json!({
            "stack": stack, "region": REGION, "kind": kind, "id": format!("{stack}/{id}"), "type": resource_type, "next": next,
            "physicalId": format!("{stack}-{id}"), "constructPath": format!("{stack}/{path}/Resource"), "owner": "ana@example.com",
            "why": "retained by its DeletionPolicy", "leftAt": NOW - Duration::from_hours(100), "runId": "1", "unverified": kind == "logGroup",
        });
        serde_json::from_value(entry).unwrap()
    }

    fn rows_of(all: &[Leftover]) -> Vec<LeftoverRow<'_>> {
        all.chunk_by(|one, next| one.stack == next.stack)
            .flat_map(|of| LeftoverRow::for_stack(of.iter().collect(), None))
            .collect()
    }

    #[test]
    fn several_stacks_have_a_row_each_one_stack_has_its_entries_and_data_is_first() {
        let next = json!({"is": "scheduled", "schedule": "tidy", "at": NOW + Duration::from_hours(8) + Duration::from_mins(29)});
        let all = [
            left(0, "logGroup", "AWS::Logs::LogGroup", "Worker", &next),
            left(1, "retained", "AWS::Logs::LogGroup", "Audit", &next),
            left(1, "logGroup", "AWS::Logs::LogGroup", "Outbox", &next),
            left(1, "retained", "AWS::DynamoDB::Table", "Orders", &next),
        ];
        crate::clock::FROZEN.set(NOW);
        let several = Screen::record(80, |screen| show(&rows_of(&all), TablePurpose::List, screen));
        let expected = "4 leftovers of 2 stacks (region us-east-1, owner ana@example.com)\n\
                        STACK                         LEFTOVERS                   DELETE STARTS\n\
                        Preview-PR-1203-new-checkout  table Orders, 2 log groups  today\n\
                        Preview-PR-1202-fix-login     1 log group                 today\n";
        assert!(several.starts_with(expected), "{several}");
        let one = Screen::record(80, |screen| show(&rows_of(&all[1..]), TablePurpose::List, screen));
        assert!(["\nOrders ", "\nAudit ", "\nOutbox "].map(|row| one.find(row).unwrap()).is_sorted(), "{one}");
    }

    #[test]
    fn seven_leftovers_of_two_stacks() {
        let at = |hours: u64| json!({"is": "scheduled", "schedule": "tidy", "at": NOW + Duration::from_hours(hours) + Duration::from_mins(29)});
        let stays = json!({"is": "stays", "why": "no schedule deletes it", "isProblem": false});
        let needed = json!({"is": "needed", "schedule": "tidy", "why": "Reporting uses it"});
        let all = [
            left(0, "retained", "AWS::DynamoDB::Table", "Orders", &at(8)),
            left(0, "retained", "AWS::S3::Bucket", "Gallery/Photos", &needed),
            left(0, "logGroup", "AWS::Logs::LogGroup", "Api/Handler", &at(8)),
            left(1, "finalSnapshot", "AWS::RDS::DBCluster", "Database", &at(248)),
            left(1, "pendingDeletion", "AWS::KMS::Key", "Key", &stays),
            left(1, "orphan", "AWS::SQS::Queue", "Jobs", &stays),
            left(1, "logGroup", "AWS::Logs::LogGroup", "Custom::S3AutoDeleteObjectsCustomResourceProvider/Handler", &at(248)),
        ];
        let rows = rows_of(&all);
        insta::assert_snapshot!(on_terminals(|screen| show(&rows, TablePurpose::List, screen)));
        let dismissal = Screen::record(120, |screen| show(&rows, TablePurpose::Dismissal, screen));
        assert_eq!(["stays in AWS", "AWS deletes it", "starts"].map(|words| dismissal.matches(words).count()), [6, 1, 0]);
        for LeftoverRow { left, name, .. } in &rows {
            assert!(left.has_name(name) && left.has_name(&left.entry.physical_id) && !left.has_name("Handler"));
        }
    }

    #[test]
    fn entries_with_one_name_have_their_names_in_aws() {
        let stays = json!({"is": "stays", "why": "no schedule deletes it", "isProblem": false});
        let mut all = [0, 1].map(|_| left(0, "retained", "AWS::KMS::Key", "Storage/Encryption/Key", &stays));
        all[1].entry.physical_id += "-second";
        let shown = Screen::record(80, |screen| show(&rows_of(&all), TablePurpose::List, screen));
        assert!(shown.contains(&all[1].entry.physical_id), "{shown}");
    }
}
