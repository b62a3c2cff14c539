//! Pins what each sort of entry answers. These answers decide whether saved data survives.

use ebb_model::cdkd::state::bare_row;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::{Row, Run};
use serde_json::json;

use crate::marks::holder::Gone;
use crate::marks::{FoundMark, Spared};
use crate::stored::list::Entry;
use crate::stored::mark::{Holder, HolderKind, UnreadMark};
use crate::{Node, migrate};

const REGION: &str = "us-east-1";
const TABLE: &str = "AWS::DynamoDB::Table";
const ROLE: &str = "AWS::IAM::Role";

fn run(stack: &str) -> Run {
    Run { prefix: "cdkd".into(), stack: stack.into(), region: REGION.into(), ..Run::default() }
}

fn table(name: &str, unique_id: Option<&str>) -> Row {
    let mut row = bare_row("It", TABLE, name);
    row.attributes.extend(unique_id.map(|id| ("TableId".to_owned(), json!(id))));
    row
}

fn listed(row: &Row) -> Entry {
    let unique_id = row.attributes.get("TableId").map(|id| json!({"attribute": "TableId", "value": id}));
    let entry = json!({
        "kind": "retained", "id": "Shop/It", "type": row.resource_type, "physicalId": row.address().unwrap_or_default(), "why": "",
        "leftAt": 1, "runId": "r", "identities": super::hashes(row, REGION), "identifier": {"uniqueId": unique_id},
    });
    serde_json::from_value(entry).unwrap()
}

fn letters(answers: &[(char, bool)]) -> String {
    answers.iter().filter(|(_, is_yes)| *is_yes).map(|(letter, _)| letter).collect()
}

/// Small letters are for the row, and capitals for its leftover: it Is, May be, has the Name, or is about Another.
fn compared(holder: &Holder, row: &Row) -> String {
    let entry = listed(row);
    letters(&[
        ('i', holder.is(row, REGION)),
        ('m', holder.may_be(row, REGION)),
        ('n', holder.has_name_of(row, REGION)),
        ('a', holder.is_about_another(row, REGION)),
        ('I', holder.is_entry(&entry, REGION)),
        ('M', holder.may_mean(&entry, REGION)),
        ('N', holder.has_name_of_entry(&entry, REGION)),
    ])
}

#[test]
fn which_resource_an_entry_is_about() {
    let shop = run("Shop");
    let rows = [
        table("orders", Some("1")),
        table("orders", None),
        table("orders", Some("2")),
        table("carts", None),
        table("***", None),
        bare_row("It", ROLE, "orders"),
    ];
    let node = |n: usize| Node::new("Shop", rows[n].clone());
    let first = json!({"id": "Shop/It", "type": TABLE, "physicalId": "orders", "runId": "r", "why": super::REQUESTED});
    let version_1_holder = migrate::mark("mark.json", first.to_string().as_bytes()).unwrap().holders.remove(0);
    for (holder, expected) in [
        (Holder::request(&shop, &node(0)), ["imnIMN", "imnIMN", "mnMN", "a", "M", "a"]),
        (Holder::saved(&shop, &node(0)), ["imnIMN", "imnIMN", "mnMN", "a", "M", "a"]),
        (Holder::dismissal(&shop.key(), &listed(&rows[0])), ["imnIMN", "imnIMN", "mnMN", "a", "M", "a"]),
        (Holder::request(&shop, &node(1)), ["imnIMN", "imnIMN", "imnIMN", "a", "M", "a"]),
        (Holder::request(&shop, &node(4)), ["mM", "mM", "mM", "mM", "mM", "M"]),
        (version_1_holder, ["imnIMN", "imnIMN", "imnIMN", "mM", "mM", "M"]),
        (Holder::new(HolderKind::Resource, &shop, &node(0), ""), ["imnIMN", "imnIMN", "imnIMN", "", "M", ""]),
    ] {
        assert_eq!(rows.each_ref().map(|row| compared(&holder, row)), expected, "{holder:?}");
    }
}

fn binds(holder: &Holder, stack: &str, row: &Row) -> bool {
    let found = FoundMark { node: 0, path: String::new(), stored: vec![holder.clone()], unwritten: Vec::new() };
    !Spared::from_marks(&run(stack), &[Node::new(stack, row.clone())], vec![found], &Gone::default()).requested.is_empty()
}

/// It binds its own Stack or an Other one, and ends with a marked Table, Role or Log group.
#[test]
fn where_an_entry_binds_and_with_what_it_ends() {
    let shop = run("Shop");
    let data = Node::new("Shop", table("orders", None));
    let role = Node::new("Shop", bare_row("It", ROLE, "worker"));
    let need = |kind| Holder::new(kind, &shop, &data, "");
    for (holder, node, expected) in [
        (Holder::request(&shop, &data), &data, "so"),
        (Holder::request(&shop, &role), &role, "o"),
        (Holder::saved(&shop, &data), &data, "so"),
        (Holder::saved_with_its_stack(&shop, &data), &data, "o"),
        (Holder::dismissal(&shop.key(), &listed(&data.row)), &data, "so"),
        (Holder::dismissal(&shop.key(), &listed(&role.row)), &role, ""),
        (Holder::unread(UnreadMark::Newer), &data, "soTL"),
        (Holder::retention(&shop, &data), &data, "T"),
        (Holder::for_retained_logs(&shop, &data), &data, "L"),
        (need(HolderKind::Dependent).for_unread_stack(), &data, ""),
        (need(HolderKind::Dependent), &data, "TRL"),
        (need(HolderKind::Resource), &data, "TL"),
        (need(HolderKind::Lasting).needing(&role.row), &data, "R"),
    ] {
        let answers = [
            ('s', binds(&holder, "Shop", &node.row)),
            ('o', binds(&holder, "Other", &node.row)),
            ('T', holder.ends_with_marked(TABLE)),
            ('R', holder.ends_with_marked(ROLE)),
            ('L', holder.ends_with_marked(LOG_GROUP)),
        ];
        assert_eq!(letters(&answers), expected, "{holder:?}");
    }
}
