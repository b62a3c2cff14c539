//! The table of `docs/guide/what-gets-deleted.md`: each row alone, and each pair of rows that one resource can fit. The page has the
//! expected results.

use std::collections::BTreeSet;

use ebb_tests::sim::lives::parts::{database, grant, key, record, role, secret, security_group, table, topic, zone};
use ebb_tests::sim::lives::{Part, Story};
use serde_json::{Value, json};

use crate::leave;

const PAGE: &str = include_str!("../../../docs/guide/what-gets-deleted.md");
const STACK: &str = "Preview1";

/// What makes a resource fit a row.
#[derive(Clone, Debug)]
enum Fact {
    Named,
    NamedBefore,
    Dismissed,
    ExportedAndNeeded,
    InOtherState,
    Policy(&'static str),
    /// Another stack has this resource inside it.
    Contains(Part),
    DataNeeded,
    DataGranted,
    OtherNeeded,
    KeyOrPasswordOf(Part),
    NetworkOrZoneOf(Part),
    Protected,
    Blocked,
    Nothing,
}

impl Fact {
    fn row(&self) -> usize {
        match self {
            Fact::Named | Fact::NamedBefore | Fact::Dismissed => 1,
            Fact::ExportedAndNeeded => 2,
            Fact::InOtherState => 3,
            Fact::Policy(_) => 4,
            Fact::Contains(_) => 5,
            Fact::DataNeeded | Fact::DataGranted => 6,
            Fact::OtherNeeded => 7,
            Fact::KeyOrPasswordOf(_) => 8,
            Fact::NetworkOrZoneOf(_) => 9,
            Fact::Protected | Fact::Blocked => 10,
            Fact::Nothing => 11,
        }
    }
}

/// Resources, each with the facts that can be true of it.
fn subjects() -> Vec<(Part, Vec<Fact>)> {
    let key = key("Key");
    let secret = secret("Password");
    let zone = zone("Zone");
    let group = security_group("Group");
    let table_facts = vec![
        Fact::NamedBefore,
        Fact::Dismissed,
        Fact::Policy("RetainExceptOnCreate"),
        Fact::DataNeeded,
        Fact::DataGranted,
        Fact::Protected,
    ];
    let key_facts = vec![
        Fact::DataGranted,
        Fact::KeyOrPasswordOf(table("Orders").encrypted(&key).retained()),
        Fact::KeyOrPasswordOf(database("Db").encrypted(&key)),
    ];
    let secret_facts = vec![Fact::DataNeeded, Fact::KeyOrPasswordOf(database("Db").password(&secret).retained())];
    let zone_facts = vec![
        Fact::Contains(record("Api", &zone)),
        Fact::DataNeeded,
        Fact::NetworkOrZoneOf(record("Www", &zone).retained()),
        Fact::Blocked,
    ];
    let in_group = database("Db").naming(&group, "VPCSecurityGroups", json!([group.physical_id()]));
    let group_facts = vec![Fact::OtherNeeded, Fact::NetworkOrZoneOf(in_group.retained()), Fact::Blocked];
    let mut subjects =
        vec![(table("Orders"), table_facts), (key, key_facts), (secret, secret_facts), (zone, zone_facts), (group, group_facts)];
    for (_, facts) in &mut subjects {
        facts.extend([Fact::Named, Fact::ExportedAndNeeded, Fact::InOtherState, Fact::Policy("Retain"), Fact::Nothing]);
    }
    subjects
}

/// Deploys the stack and its neighbours so that the facts are true. Returns the options for the teardown.
fn arrange(story: &mut Story, subject: &Part, facts: [&Fact; 2]) -> Value {
    let named = json!({"retainResources": [subject.logical_id]});
    let mut options = json!({});
    let mut own = vec![subject.clone(), topic("Control")];
    for fact in facts {
        match fact {
            Fact::Named => options = named.clone(),
            Fact::NamedBefore => {
                story.deploy(STACK, &[subject]);
                story.tear_down(STACK, named.clone());
            }
            Fact::Dismissed => {
                leave(story, STACK, &[&subject.retained()]);
                story.dismiss(STACK, subject);
            }
            Fact::Policy(policy) => own[0] = subject.policy(policy),
            Fact::KeyOrPasswordOf(part) | Fact::NetworkOrZoneOf(part) => own.push(part.clone()),
            _ => {}
        }
    }
    story.deploy(STACK, &Vec::from_iter(&own));
    for fact in facts {
        match fact {
            Fact::ExportedAndNeeded => {
                story.export(STACK, subject);
                story.start_using("Pasted", subject);
            }
            Fact::InOtherState => story.deploy("Sharer", &[subject, &topic("Own")]),
            Fact::Contains(part) => story.deploy("Tenant", &[part]),
            Fact::DataNeeded | Fact::OtherNeeded => story.start_using("User", subject),
            Fact::DataGranted => story.deploy("Reader", &[&role("Reader"), &grant(&role("Reader"), subject)]),
            Fact::Protected => story.protect(subject),
            Fact::Blocked => story.block(subject),
            _ => {}
        }
    }
    options
}

/// In the words of the page, by what exists.
fn result_of(story: &Story, subject: &Part) -> &'static str {
    match (story.exists(subject), story.has_state(STACK), story.exists(&topic("Control"))) {
        (true, true, true) => "refusal",
        (true, true, false) => "left in the stack",
        (true, false, false) => "retained",
        (false, false, false) => "deleted",
        _ => "none of the page's results",
    }
}

fn results_of_page() -> Vec<&'static str> {
    let rows = PAGE.lines().skip_while(|line| !line.starts_with("| Row |")).take_while(|line| line.starts_with('|')).skip(2);
    rows.map(|row| row.split('|').nth(3).unwrap().trim()).collect()
}

#[test]
fn the_first_row_that_fits_decides() {
    let results = results_of_page();
    let mut tried = BTreeSet::new();
    let mut wrong = Vec::new();
    for (subject, facts) in subjects() {
        for first in &facts {
            // Every resource fits the last row, so a pair with that is the first row alone.
            for second in facts.iter().filter(|second| second.row() > first.row() || second.row() == results.len()) {
                let mut story = Story::default();
                let options = arrange(&mut story, &subject, [first, second]);
                story.tear_down(STACK, options);
                let rows = (first.row(), second.row());
                let result = result_of(&story, &subject);
                // Row 3 has that exception.
                let deciding = if rows == (3, 9) { 9 } else { first.row() };
                if result != results[deciding - 1] || !story.violations().is_empty() {
                    wrong.push(format!("rows {rows:?} of {:?}: {result} {:?}\n{story}", subject.id(), story.violations()));
                }
                tried.insert(rows);
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));

    let pairs = (1..=results.len()).flat_map(|first| (first + 1..=results.len()).map(move |second| (first, second)));
    let untried: Vec<_> = pairs.filter(|rows| !tried.contains(rows)).collect();
    // Row 7 is about what is no data, and a key or a secret has no contents, network, protection or blocker.
    assert_eq!(untried, [(5, 7), (5, 8), (6, 7), (7, 8), (8, 9), (8, 10)]);
}
