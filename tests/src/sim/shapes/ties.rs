//! Stacks of a fleet that other stacks name without an import.

use serde_json::json;

use super::super::promises::{How, Tie};
use super::super::rng::Rng;
use super::groups::{naming, neighbour};
use super::{File, row_of};

/// What [`add`] has made.
#[derive(Default)]
pub(super) struct Tied {
    pub(super) ties: Vec<Tie>,
    /// Keys and states of stacks that the sweep does not choose.
    pub(super) outsiders: Vec<(String, String)>,
}

/// Gives some of the `stacks` a table or a topic. A later stack needs it, or one outside the fleet needs, grants or watches it.
pub(super) fn add(rng: &Rng, stacks: &[String], files: &mut [File]) -> Tied {
    let mut tied = Tied::default();
    for (n, stack) in stacks.iter().enumerate() {
        if !rng.chance(150) {
            continue;
        }
        let (name, is_store) = (format!("{stack}-Named5C2E8A17-b3d94f60"), rng.chance(500));
        let arn = |service: &str, kind: &str| format!("arn:aws:{service}:us-east-1:123456789012:{kind}{name}");
        let (resource_type, value, arn) = match is_store {
            true => ("AWS::DynamoDB::Table", name.clone(), arn("dynamodb", "table/")),
            false => ("AWS::SNS::Topic", arn("sns", ""), arn("sns", "")),
        };
        let (recorded, later) = (row_of(resource_type, &value, json!({}), json!([])), &stacks[n + 1..]);
        let (by, how) = match rng.below(10) {
            0..=4 if !later.is_empty() => (rng.pick(later).clone(), How::Needs),
            5 => (format!("Outsider{n}"), How::Needs),
            _ => (format!("Outsider{n}"), *rng.pick(&[How::Grants, How::Watches])),
        };
        let tie = Tie { by, how, id: format!("{stack}/Named"), is_store, is_exported: rng.chance(250), is_protected: false };
        let mut row = naming(how, &value, &arn, &recorded);
        row["physicalId"] = format!("{}-Uses{stack}-7e41a9c3", tie.by).into();
        match files.iter_mut().find(|file| file.stack == tie.by) {
            Some(file) => file.state["resources"][format!("Uses{stack}")] = row,
            None => tied.outsiders.push((format!("cdkd/{}/us-east-1/state.json", tie.by), neighbour(&tie, row))),
        }
        let state = &mut files.iter_mut().find(|file| file.stack == *stack).expect("a state of the stack").state;
        state["resources"]["Named"] = recorded;
        if tie.is_exported {
            (state["outputs"]["Named"], state["exportNames"]) = (value.into(), json!(["Named"]));
        }
        tied.ties.push(tie);
    }
    tied
}
