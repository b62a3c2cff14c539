//! The cut test. cdkd's `dependencies` say which resource of a real app names which, and Ebb's matching has no part in them. Each
//! such pair is put into two stacks.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use ebb_model::json::texts;
use ebb_model::{Layout, Run, StateDoc, root_of};
use serde_json::{Value, json};

use crate::needs::between::How;
use crate::neighbours::{Claims, Seen, judge};
use crate::stored::record::Exports;
use crate::{Node, StateSummary};

const REGION: &str = "us-east-1";

struct State {
    app: String,
    stack: String,
    json: Value,
}

fn states() -> Vec<State> {
    let mut states = Vec::new();
    for app in fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/states/real")).unwrap() {
        let app = app.unwrap();
        for file in fs::read_dir(app.path()).unwrap() {
            let json: Value = serde_json::from_slice(&fs::read(file.unwrap().path()).unwrap()).unwrap();
            let stack = json["stackName"].as_str().unwrap().to_owned();
            states.push(State { app: app.file_name().into_string().unwrap(), stack, json });
        }
    }
    states.sort_by(|a, b| (&a.app, &a.stack).cmp(&(&b.app, &b.stack)));
    states
}

fn parsed(state: &Value) -> StateDoc {
    StateDoc::parse(state.to_string().as_bytes(), Layout::Regional).unwrap()
}

/// Whether a property of `user` has the ID of `used`, or an attribute that the template of `used` does not have itself.
fn names(user: &Value, used: &Value) -> bool {
    let own = texts(&used["properties"]);
    let attributes = texts(&used["attributes"]).into_iter().filter(|value| value.len() > 8 && !own.contains(value));
    let id = used["physicalId"].as_str().unwrap();
    let is_borrowed = own.contains(&id)
        && !used["properties"].as_object().unwrap().iter().any(|(name, value)| name.ends_with("Name") && value == id);
    let ids: Vec<&str> = attributes.chain([id]).collect();
    !is_borrowed && texts(&user["properties"]).iter().any(|text| ids.iter().any(|id| text.contains(id)))
}

/// How a stack with only `user` names a stack with only `used`, if the index leads Ebb to it.
fn across_the_cut(user: &Value, used: &Value) -> Option<How> {
    let [user, used] = [user, used].map(|row| parsed(&json!({"version": 11, "resources": {"It": row}})));
    let claims = Claims::from_nodes(&Node::all([("S", &used)]), REGION, &BTreeSet::new());
    let overlap = claims.may_overlap(&StateSummary::from_state(&user, REGION)).then(|| claims.overlap(&user, REGION))?;
    overlap.needs.get("S/It").map(|found| found.how)
}

#[test]
fn a_reference_is_seen_when_it_crosses_from_one_stack_to_another() {
    let mut pairs: BTreeMap<String, BTreeSet<Option<How>>> = BTreeMap::new();
    for state in states() {
        let rows = state.json["resources"].as_object().unwrap();
        for user in rows.values() {
            let used = texts(&user["dependencies"]).into_iter().filter_map(|id| rows.get(id));
            for used in used.filter(|used| names(user, used)) {
                let [from, to] = [user, used].map(|row| row["resourceType"].as_str().unwrap().trim_start_matches("AWS::"));
                pairs.entry(format!("{from} > {to}")).or_default().insert(across_the_cut(user, used));
            }
        }
    }
    let seen = pairs.values().filter(|found| !found.contains(&None)).count();
    assert!(seen * 100 >= pairs.len() * 90, "{seen} of {}", pairs.len());
    let is_plain_need = |found: &BTreeSet<Option<How>>| found.iter().all(|how| *how >= Some(How::Property));
    let others = pairs.iter().filter(|(_, found)| !is_plain_need(found)).map(|(pair, found)| format!("{pair}: {found:?}\n"));
    let shown =
        format!("{seen} of {} pairs of types are seen. These are not always needs:\n{}", pairs.len(), String::from_iter(others));
    insta::with_settings!({ prepend_module_to_snapshot => false, omit_expression => true }, { insta::assert_snapshot!("cut", shown) });
}

#[test]
fn apps_in_one_bucket_neither_hold_nor_warn_of_each_other() {
    let states = states();
    let docs: Vec<StateDoc> = states.iter().map(|state| parsed(&state.json)).collect();
    let summaries: Vec<StateSummary> = docs.iter().map(|doc| StateSummary::from_state(doc, REGION)).collect();
    for root in states.iter().filter(|state| !state.stack.contains('~')) {
        let own = || {
            states
                .iter()
                .zip(&docs)
                .filter(|(state, _)| root_of(&state.stack) == root.stack)
                .map(|(state, doc)| (&*state.stack, doc))
        };
        let (nodes, exports) = (Node::all(own()), Exports::from_states(own(), REGION));
        let claims = Claims::from_nodes(&nodes, REGION, &exports.ids).with_outputs(&exports);
        let others = (0..states.len()).filter(|&n| states[n].app != root.app && claims.may_overlap(&summaries[n]));
        let seen = |n: usize| Seen {
            stack: states[n].stack.clone(),
            overlap: claims.overlap(&docs[n], REGION),
            is_parsed: true,
            ..Seen::default()
        };
        let seen: Vec<Seen> = others.map(seen).collect();
        assert_eq!(Vec::from_iter(seen.iter().flat_map(|seen| &seen.overlap.needs)), [], "{}", root.stack);
        let run = Run { stack: root.stack.clone(), region: REGION.into(), ..Run::default() };
        let verdict = judge(&run, &nodes, &exports, &seen).unwrap();
        assert!(
            verdict.needed.is_empty() && verdict.warnings.is_empty() && verdict.shared.is_empty(),
            "{}: {verdict:?}",
            root.stack
        );
    }
}
