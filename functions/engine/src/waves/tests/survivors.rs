//! What stays with each resource of real apps, for each cause. A change of the rule shows in the snapshot.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::Path;

use ebb_model::{Code, Preflight, Run};
use serde_json::json;

use super::defaults::{retaining, sample, succeeds};
use super::{Bench, run};
use crate::graph::Reasons;
use crate::neighbours::{Need, Neighbour};
use crate::retention::causes::disposition::decide;
use crate::retention::indexed_run::IndexedRun;
use crate::retention::write::needed::retain_for_others;
use crate::retention::write::shared::{foresee, share};
use crate::{Graph, Node, Status, Task, TaskOutcome, TaskResult};

const STATES: [&str; 8] = [
    "life-t1/Shop-1.json",
    "own-aurora/OwnAurora.json",
    "own-efs/OwnEfs.json",
    "own-pool/OwnPool.json",
    "own-site/OwnSite.json",
    "own-version/OwnVersion.json",
    "own-vpcfn/OwnVpcfn.json",
    "secrets-rotation-schedule/CdkdSecretsRotationScheduleExample.json",
];
const CAUSES: [&str; 5] = ["policy", "request", "guard", "neighbour", "shared"];

fn is_of_interest(node: &Node) -> bool {
    let kind = node.row.resource_type.as_str();
    ebb_catalog::can_hold_data(kind)
        || ["::Stage", "::Subnet", "::UserPoolClient", "::Version"].iter().any(|end| kind.ends_with(end))
}

/// A whole run in which `id` stays for that cause, and nothing else has `Retain`.
fn finished(state: &str, id: &str, cause: &str) -> Bench {
    let mut nodes = sample(state);
    nodes.iter_mut().for_each(|node| node.set_policy("Delete"));
    let mut nodes = retaining(nodes, &Vec::from_iter((cause == "policy").then_some(id)));
    let retain_resources = Vec::from_iter((cause == "request").then(|| id.to_owned()));
    let run = Run { retain_resources, ..run(json!({"skipGuarded": true})) };
    decide(&mut nodes, &run, &Default::default(), &Reasons::new());
    let (mut bench, id) = (Bench::from_graph(Graph::build(nodes).unwrap(), run), format!("S/{id}"));
    match cause {
        "neighbour" => IndexedRun::with(&mut bench.record, &bench.graph, |state| {
            retain_for_others(state, &[(id.clone(), Need::Retain("why".into()))].into())
        }),
        "shared" => {
            let found = BTreeMap::from([(id.clone(), Neighbour { name: "Other".into(), is_certain: true })]);
            IndexedRun::with(&mut bench.record, &bench.graph, |state| share(state, &found));
            // This decides at once, without giving the resource up first.
            IndexedRun::with(&mut bench.record, &bench.graph, foresee);
        }
        _ => {}
    }
    let protected = TaskOutcome::Checked(Preflight::Refuses { reason: Code::Protected, message: "protected".into() });
    bench.finished(|task: &Task| match cause == "guard" && task.id == id && task.is_preflight() {
        true => TaskResult::new(&task.id, task.step, protected.clone()),
        false => succeeds(task),
    })
}

#[test]
fn what_stays_with_a_survivor() {
    let mut shown = String::new();
    for file in STATES {
        let state =
            std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/states/real").join(file)).unwrap();
        for node in sample(&state).iter().filter(|node| is_of_interest(node)) {
            writeln!(shown, "{file} {} {}", node.row.resource_type, node.row.logical_id).unwrap();
            for cause in
                CAUSES.into_iter().filter(|&cause| cause != "guard" || ebb_catalog::has_preflight(&node.row.resource_type))
            {
                let bench = finished(&state, &node.row.logical_id, cause);
                let mut staying: BTreeMap<String, Vec<&str>> = BTreeMap::new();
                for row in bench.record.resources.values().filter(|row| row.status != Status::Deleted) {
                    let ending = format!("{:?} {}", row.status, row.reason.as_ref().unwrap());
                    staying.entry(ending).or_default().extend(row.resource_type.rsplit("::").next());
                }
                for (ending, mut types) in staying {
                    types.sort_unstable();
                    writeln!(shown, "    {cause}: {ending}: {}", types.join(" ")).unwrap();
                }
            }
        }
    }
    insta::with_settings!({ snapshot_path => "../snapshots", prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!("survivors", shown);
    });
}
