use ebb_model::cdkd::state::bare_row;
use ebb_model::request::OnlyLeftovers;
use ebb_model::time::days;
use serde_json::json;

use super::*;
use crate::same::Sameness::{Different, Same, Unknown};

const DATABASE: &str = "AWS::RDS::DBInstance";
const REGION: &str = "us-east-1";

fn run_on(day: u64) -> Run {
    let (prefix, stack, region) = ("cdkd".to_owned(), "Shop".to_owned(), REGION.to_owned());
    Run { prefix, stack, region, run_id: run_id("run", Instant::EPOCH + days(day)), ..Run::default() }
}

fn for_leftovers() -> Run {
    let mut run = run_on(9);
    run.options.only_leftovers = Some(OnlyLeftovers::Before(Instant::EPOCH + days(1)));
    run
}

fn node(resource_type: &str) -> Node {
    Node::new("Shop", bare_row("Data", resource_type, "orders"))
}

fn holder(kind: HolderKind, day: u64, node: &Node) -> Holder {
    Holder::new(kind, &run_on(day), node, "")
}

fn entry(kind: &str, id: &str, day: u64) -> Entry {
    let entry = json!({
        "kind": kind, "id": "Shop/Data", "type": DATABASE, "physicalId": id, "copyOf": "orders", "why": "", "leftAt": 1,
        "runId": run_on(day).run_id,
    });
    serde_json::from_value(entry).unwrap()
}

/// The regions and IDs that are asked for, and whether copies are.
fn asked(holder: &Holder, run: &Run, listed: &[Entry]) -> Option<(Vec<String>, bool)> {
    let Question { rows, copies_of } = holder.question(run, &holder.entries_among(listed), &Lives::default())?;
    let rows = rows.into_iter().map(|(region, row)| format!("{region} {}", row.physical_id.unwrap()));
    Some((rows.collect(), copies_of.is_some()))
}

#[test]
fn an_entry_stands_for_the_snapshots_of_the_runs_that_wrote_it() {
    let mut mark = Mark::default();
    for day in [3, 2] {
        mark.add(&holder(HolderKind::Lasting, day, &node(DATABASE)));
    }
    let [new] = &mark.holders[..] else { panic!("{mark:?}") };
    let released = Holder { first_run_id: None, found_as: FoundAs::Unsaid, ..new.clone() };
    for (holder, expected) in [(new, [Different, Same, Same, Different]), (&released, [Unknown, Unknown, Same, Different])] {
        let found = [1, 2, 3, 4].map(|day| holder.compare_entry(&entry("finalSnapshot", "final", day), &run_on(9).key()));
        assert_eq!(found, expected);
    }
}

#[test]
fn a_snapshot_is_asked_for_by_name_and_one_that_is_not_listed_by_its_source() {
    let copy = holder(HolderKind::Lasting, 2, &node(DATABASE));
    assert_eq!(asked(&copy, &run_on(9), &[entry("finalSnapshot", "final", 2)]), Some((vec![format!("{REGION} final")], false)));
    assert_eq!(asked(&copy, &run_on(9), &[]), Some((vec![format!("{REGION} orders")], true)));
    assert_eq!(asked(&holder(HolderKind::Lasting, 2, &node("AWS::FSx::FileSystem")), &run_on(9), &[]), None);
    assert_eq!(asked(&Holder::lasting("a mark of version 1"), &for_leftovers(), &[]), None);
}

#[test]
fn a_reason_says_if_no_run_can_ask_about_the_backup() {
    for (resource_type, is_unknown) in [("AWS::FSx::FileSystem", true), (DATABASE, false)] {
        let reason = holder(HolderKind::Lasting, 2, &node(resource_type)).reason("path", &run_on(9));
        assert_eq!(reason.contains("cannot ask AWS"), is_unknown, "{reason}");
    }
}

#[test]
fn a_reason_says_that_a_nested_stack_may_be_gone() {
    for (resource_type, may_be_gone) in [("AWS::CloudFormation::Stack", true), (DATABASE, false)] {
        let reason = holder(HolderKind::Resource, 2, &node(resource_type)).reason("path", &run_on(9));
        assert_eq!(reason.contains("torn down since"), may_be_gone, "{reason}");
    }
}

#[test]
fn a_retained_database_is_asked_for_only_by_a_run_for_leftovers_once_no_list_has_it() {
    let (retained, with_copies) =
        (holder(HolderKind::Resource, 2, &node(DATABASE)), Some((vec![format!("{REGION} orders")], true)));
    assert_eq!(asked(&retained, &run_on(9), &[]), None);
    assert_eq!(asked(&retained, &for_leftovers(), &[entry("retained", "orders", 2)]), None);
    assert_eq!(asked(&retained, &for_leftovers(), &[]), with_copies);
    let deployed = Holder::deployed(&run_on(2), &run_on(2).key(), &node(DATABASE));
    assert_eq!(asked(&deployed, &run_on(9), &[]), with_copies);
}

#[test]
fn a_global_table_is_asked_for_in_each_of_its_regions() {
    let both = Some((vec!["eu-west-1 orders".to_owned(), format!("{REGION} orders")], true));
    for (other, expected) in [("eu-west-1", both), ("***", None)] {
        let mut table = node("AWS::DynamoDB::GlobalTable");
        table.row.properties.insert("Replicas".into(), json!([{"Region": REGION}, {"Region": other}]));
        assert_eq!(asked(&holder(HolderKind::Resource, 2, &table), &run_on(9), &[]), expected);
    }
}

#[test]
fn a_table_is_asked_for_with_its_backups() {
    for (resource_type, with_copies) in
        [("AWS::DynamoDB::Table", true), ("AWS::DynamoDB::GlobalTable", true), ("AWS::S3::Bucket", false)]
    {
        let data = holder(HolderKind::Resource, 2, &node(resource_type));
        assert_eq!(asked(&data, &run_on(9), &[]), Some((vec![format!("{REGION} orders")], with_copies)), "{resource_type}");
    }
}

#[test]
fn a_younger_namesake_with_another_id_ends_a_need_unless_it_may_be_restored() {
    let with_id = |resource_type, attribute: &str| {
        let mut node = node(resource_type);
        node.row.attributes.insert(attribute.into(), json!("old"));
        holder(HolderKind::Resource, 2, &node)
    };
    let (table, database) = (with_id("AWS::DynamoDB::Table", "TableId"), with_id(DATABASE, "DbiResourceId"));
    let now = |id, day: Option<u64>| Current::unique(day.map(|day| Instant::EPOCH + days(day)), "", id);
    let role = with_id("AWS::IAM::Role", "RoleId");
    assert!(role.is_replaced_by(&now("new", Some(3))));
    assert!(!table.is_replaced_by(&now("new", Some(3))) && !database.is_replaced_by(&now("new", Some(3))));
    for current in [now("old", Some(3)), now("new", Some(1)), now("new", None), Current::created(Some(Instant::EPOCH + days(3)))]
    {
        assert!(!role.is_replaced_by(&current), "{current:?}");
    }
}

#[test]
fn a_need_that_a_mark_has_is_not_noted_again() {
    let seen = |day, node: &Node| Holder::deployed(&run_on(day), &run_on(day).key(), node);
    let mut mark = Mark::default();
    mark.note(&seen(1, &node(DATABASE)));
    let first = mark.clone();
    mark.note(&seen(2, &node(DATABASE)));
    assert_eq!(mark, first);
    mark.note(&seen(2, &node("AWS::RDS::DBCluster")));
    assert_eq!(mark.holders.len(), 2);
}

#[test]
fn data_that_someone_has_deleted_by_hand_is_asked_for_its_backups() {
    for (name, has_backups) in [("AWS::MemoryDB::Cluster", true), ("AWS::FSx::FileSystem", true), ("AWS::S3::Bucket", false)] {
        let retained = holder(HolderKind::Resource, 2, &node(name));
        assert_eq!(asked(&retained, &run_on(9), &[]), Some((vec![format!("{REGION} orders")], has_backups)), "{name}");
    }
}

#[test]
fn the_mark_that_an_earlier_release_wrote_for_a_validation_record_ends_without_a_question() {
    for (name, ends) in [("_a79865eb", true), ("www", false)] {
        let left = json!({
            "kind": "orphan", "cause": "leftBehind", "id": "Shop/Cert", "type": "AWS::Route53::RecordSet",
            "physicalId": format!("Z0SHARED|{name}.example.com.|CNAME"), "why": "", "leftAt": 1, "runId": "1",
        });
        let left: Entry = serde_json::from_value(left).unwrap();
        let record = Node { id: left.id.clone(), ..Node::new("Shop", left.row()) };
        let question = asked(&holder(HolderKind::Dependent, 1, &record), &run_on(9), &[left]);
        assert_eq!(question == Some((Vec::new(), false)), ends, "{name}");
    }
}
