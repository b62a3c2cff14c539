use ebb_model::RunResult;
use ebb_model::cdkd::state::samples::{NETWORK, changed};
use serde_json::json;

use super::super::testing::{graph, nodes, rows, rows_in};
use crate::Graph;

const ANY: &str = "AWS::SQS::Queue";

#[test]
fn a_resource_is_deleted_before_the_resources_that_it_depends_on() {
    let graph = graph(json!([["A", ANY, null, {}, ["B", "C"]], ["B", ANY, null, {}, ["C"]], ["C", ANY]]));
    assert_eq!(graph.arrows(), ["A>B", "A>C", "B>C"]);
    let order: Vec<&str> = graph.in_order().iter().map(|&n| graph.nodes()[n].row.logical_id.as_str()).collect();
    assert_eq!(order, ["A", "B", "C"]);
    assert!(graph.warnings.is_empty());
}

// level(X) = 0 if X needs nothing, else 1 + max(level(needed)); waves are the levels in descending order.
#[test]
fn levels_are_counted_from_what_needs_nothing() {
    let graph = graph(json!([
        ["A", ANY, null, {}, ["B"]],
        ["B", ANY, null, {}, ["D"]],
        ["C", ANY, null, {}, ["D"]],
        ["D", ANY],
        ["E", ANY],
    ]));
    let waves: Vec<Vec<&str>> =
        graph.levels().iter().map(|wave| wave.iter().map(|&n| graph.nodes()[n].row.logical_id.as_str()).collect()).collect();
    assert_eq!(waves, [vec!["A"], vec!["B", "C"], vec!["D", "E"]]);
    assert_eq!(Graph::build(Vec::new()).unwrap().levels(), Vec::<Vec<usize>>::new());
}

#[test]
fn a_dangling_dependency_is_ignored() {
    let graph = graph(json!([["A", ANY, null, {}, ["Gone", "B"]], ["B", ANY]]));
    assert_eq!(graph.arrows(), ["A>B"]);
    assert_eq!(graph.warnings, [""; 0]);
}

#[test]
fn a_dependency_on_itself_is_ignored_with_a_warning() {
    let graph = graph(json!([["A", ANY, null, {"X": {"Ref": "A"}}, ["A"]]]));
    assert_eq!(graph.arrows(), Vec::<String>::new());
    assert_eq!(graph.warnings, ["S/A depends on itself; ignored"]);
}

// References to parameters and pseudo parameters do not count.
#[test]
fn unresolved_intrinsics_are_recorded_edges() {
    let graph = graph(json!([
        ["A", ANY, null, {"P": {"Ref": "B"}, "Q": {"Fn::GetAtt": ["C", "Arn"]}, "R": {"Fn::Sub": "x-${D.Arn}-${AWS::Region}"},
                          "T": {"Ref": "AWS::StackId"}, "U": {"Ref": "SomeParameter"}}],
        ["B", ANY], ["C", ANY], ["D", ANY],
    ]));
    assert_eq!(graph.arrows(), ["A>B", "A>C", "A>D"]);
    assert!(graph.warnings.is_empty(), "a parameter is no missing resource");
    let cycle = Graph::build(rows(json!([["A", ANY, null, {"P": {"Ref": "B"}}], ["B", ANY, null, {}, ["A"]]])));
    assert_eq!(cycle.unwrap_err().run_result, RunResult::CircularDependency);
}

#[test]
fn a_duplicate_edge_counts_once() {
    let graph = graph(json!([["A", ANY, null, {"P": {"Ref": "B"}}, ["B", "B"]], ["B", ANY]]));
    assert_eq!(graph.arrows(), ["A>B"]);
    assert_eq!(graph.needed_by(graph.node("S/B")), [graph.node("S/A")]);
}

#[test]
fn a_recorded_cycle_is_refused_and_named() {
    let nodes = nodes(
        "EdgeNetwork",
        &changed(NETWORK, |state| state["resources"]["WorkerGroup16"]["dependencies"] = json!(["Worker19"])),
    );
    let run_error = Graph::build(nodes).unwrap_err();
    assert_eq!(run_error.run_result, RunResult::CircularDependency);
    assert!(run_error.message.starts_with("Circular dependency detected: "), "{run_error}");
    for id in ["EdgeNetwork/Worker19", "EdgeNetwork/WorkerGroup16"] {
        assert!(run_error.message.contains(id), "{run_error}");
    }
    assert!(!run_error.message.contains("Tick23"), "only the cycle is named: {run_error}");

    let hostile = Graph::build(rows(json!([["A\u{1b}[2J", ANY, null, {}, ["B"]], ["B", ANY, null, {}, ["A\u{1b}[2J"]]])));
    assert!(!hostile.unwrap_err().message.contains('\u{1b}'));
}

// They are deleted after everything that needs the nested stack, and before everything that the nested stack needs.
#[test]
fn the_resources_of_a_nested_stack_are_deleted_in_its_place() {
    const NESTED: &str = "AWS::CloudFormation::Stack";
    // Deepest first: the order in which stacks are given does not matter.
    let mut all = rows_in("P~N~M", json!([["X", ANY]]));
    all.extend(rows_in("P~N", json!([["M", NESTED, null, {}, ["C"]], ["C", ANY]])));
    all.extend(rows_in("P", json!([["User", ANY, null, {}, ["N"]], ["N", NESTED, null, {}, ["Base"]], ["Base", ANY]])));
    // A neighbour with a longer name is no child.
    all.extend(rows_in("P~NN", json!([["Y", ANY]])));
    let graph = Graph::build(all).unwrap();
    let before = |a: &str, b: &str| {
        let (mut open, mut seen) = (vec![graph.node(a)], vec![false; graph.nodes().len()]);
        while let Some(n) = open.pop() {
            if graph.nodes()[n].id == b {
                return true;
            }
            if !std::mem::replace(&mut seen[n], true) {
                open.extend(graph.needs(n));
            }
        }
        false
    };
    for (a, b) in [
        ("P/User", "P~N/M"),
        ("P/User", "P~N/C"),
        ("P/User", "P~N~M/X"),
        ("P~N~M/X", "P~N/M"),
        ("P~N/M", "P~N/C"),
        ("P~N/C", "P/N"),
        ("P/N", "P/Base"),
        ("P~N~M/X", "P/Base"),
    ] {
        assert!(before(a, b), "{a} before {b}");
    }
    assert!(!before("P/User", "P~NN/Y") && !before("P~NN/Y", "P/N"));
}

// Two stacks can use the same logical id.
#[test]
fn a_dependency_never_means_a_resource_of_another_stack() {
    let mut all = rows_in("P", json!([["A", ANY, null, {}, ["B"]]]));
    all.extend(rows_in("P~N", json!([["B", ANY], ["Sg", "AWS::EC2::SecurityGroup"]])));
    all.extend(rows_in("P", json!([["F", "AWS::Lambda::Function", null, {"VpcConfig": "***"}]])));
    let graph = Graph::build(all).unwrap();
    assert_eq!(graph.edges(), []);
}
