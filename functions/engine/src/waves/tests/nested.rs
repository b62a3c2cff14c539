use ebb_model::cdkd::state::samples::{NESTED_CHILD, NESTED_PARENT, doc};
use ebb_model::{Code, Layout, Preflight, Reason};
use serde_json::{Value, json};

use super::{Bench, CLEAR, QUEUE, TABLE, run};
use crate::graph::testing::rows_in;
use crate::stored::record::PlanNext;
use crate::{Graph, Status, TaskOutcome};

const NESTED: &str = "AWS::CloudFormation::Stack";

/// `S` with a nested stack between `User` and `Base`, and these resources in it.
fn bench(child: Value, options: Value) -> Bench {
    let mut nodes = rows_in(
        "S",
        json!([["User", QUEUE, null, {}, ["N"]], ["N", NESTED, null, {}, ["Base"]], ["Base", QUEUE], ["NN", NESTED]]),
    );
    nodes.extend(rows_in("S~N", child));
    nodes.extend(rows_in("S~NN", json!([["Z", QUEUE]])));
    Bench::from_graph(Graph::build(nodes).unwrap(), run(options))
}

#[test]
fn a_nested_stack_is_deleted_after_its_resources() {
    let mut bench = bench(json!([["A", QUEUE, null, {}, ["B"]], ["B", QUEUE]]), json!({}));
    let mut waves = Vec::new();
    bench.plan(&[]);
    while bench.record.answer.next == PlanNext::Wave {
        waves.push(bench.wave());
        assert_eq!(bench.record.stacks["S~N"].removed, bench.status("N") == Status::Deleted);
        let results = bench.all(TaskOutcome::Deleted);
        bench.plan(&results);
    }
    assert_eq!(waves, [vec!["User", "S~NN/Z"], vec!["S~N/A"], vec!["S~N/B"], vec!["Base"]]);
    assert!(bench.record.stacks["S~N"].removed && bench.record.stacks["S~NN"].removed && !bench.record.stacks["S"].removed);
    assert!(bench.record.counts().is_clean());
}

#[test]
fn a_nested_stack_without_a_state_counts_as_deleted() {
    let mut bench = Bench::from_graph(
        Graph::build(rows_in("S", json!([["N", NESTED, null, {}, ["Base"]], ["Base", QUEUE]]))).unwrap(),
        run(json!({})),
    );
    assert_eq!(bench.plan(&[]), PlanNext::Wave);
    assert_eq!((bench.status("N"), bench.wave()), (Status::Deleted, vec!["Base".to_owned()]));
}

// Otherwise a dry run or a refused run would remove the nested stack's state.
#[test]
fn a_nested_stack_is_not_settled_before_the_preflight_checks() {
    let rows = || Graph::build(rows_in("S", json!([["N", NESTED, null, {}, ["T"]], ["T", TABLE]]))).unwrap();
    let mut dry = Bench::from_graph(rows(), run(json!({"dryRun": true})));
    dry.record.stacks.insert("S~N".into(), dry.record.stacks["S"].clone());
    assert_eq!(dry.plan(&[]), PlanNext::Wave);
    let results = dry.all(CLEAR);
    assert_eq!(dry.plan(&results), PlanNext::Finish);
    let mut refused = Bench::from_graph(rows(), run(json!({})));
    refused.plan(&[]);
    let results = [refused.refuses("T", Code::Protected, "protected")];
    assert_eq!(refused.plan(&results), PlanNext::Finish);
    for bench in [dry, refused] {
        assert_eq!(bench.status("N"), Status::Waiting);
        assert!(bench.record.stacks.values().all(|digests| !digests.removed));
    }
}

/// Plans the run to its end. `odd` gets the outcome, and everything else is deleted.
fn outcome(bench: &mut Bench, odd: &str, outcome: TaskOutcome, reason: impl Into<Reason>) {
    let reason = reason.into();
    bench.plan(&[]);
    while bench.record.answer.next == PlanNext::Wave {
        let mut results = bench.all(TaskOutcome::Deleted);
        if let Some(result) = results.iter_mut().find(|result| result.id == odd) {
            *result = bench.result(odd, outcome.clone()).because(reason.clone(), "why");
        }
        bench.plan(&results);
    }
    assert_eq!(bench.record.answer.next, PlanNext::Finish);
}

#[test]
fn a_nested_stack_has_failed_if_one_of_its_resources_has() {
    let mut bench = bench(json!([["A", QUEUE, null, {}, ["B"]], ["B", QUEUE]]), json!({}));
    outcome(&mut bench, "S~N/A", TaskOutcome::Failed, Reason::aws("AccessDenied"));
    assert_eq!((bench.status("N"), bench.code("N")), (Status::Failed, Some("ChildFailed")));
    assert!(
        bench.message("N").contains("1 of the nested stack's resources") && bench.message("N").contains("S~N"),
        "{}",
        bench.message("N")
    );
    assert_eq!((bench.status("S~N/B"), bench.status("Base")), (Status::Blocked, Status::Blocked));
    assert!(!bench.record.stacks["S~N"].removed && bench.record.stacks["S~NN"].removed);
}

// Like any skipped resource, it does not block.
#[test]
fn a_nested_stack_is_skipped_if_one_of_its_resources_is() {
    let mut bench = bench(json!([["A", QUEUE], ["B", QUEUE]]), json!({}));
    outcome(&mut bench, "S~N/A", TaskOutcome::Skipped, Code::MaskedAddress);
    assert_eq!((bench.status("N"), bench.code("N")), (Status::Skipped, Some("ChildSkipped")));
    assert!(bench.message("N").contains("nested stack skipped 1 resource(s)"), "{}", bench.message("N"));
    assert_eq!(bench.status("Base"), Status::Deleted);
    assert!(!bench.record.stacks["S~N"].removed);
}

// The custom resource needs its handler in the next run, and the guarded table must continue to work.
#[test]
fn a_nested_stack_blocks_what_it_needs_if_one_of_its_resources_does() {
    let token = json!({"ServiceToken": "arn:aws:lambda:us-east-1:1:function:h"});
    let mut with_custom = bench(json!([["C", "Custom::X", null, token], ["H", "AWS::Lambda::Function", "h"]]), json!({}));
    outcome(&mut with_custom, "S~N/C", TaskOutcome::Skipped, Code::HandlerDidNotComplete);
    assert_eq!((with_custom.status("N"), with_custom.status("S~N/H")), (Status::Skipped, Status::Blocked));
    assert_eq!((with_custom.status("Base"), with_custom.message("Base")), (Status::Blocked, "needed by S/N"));

    let mut guarded = bench(json!([["T", TABLE]]), json!({"skipGuarded": true}));
    let protected = Preflight::Refuses { reason: Code::Protected, message: "on".into() };
    outcome(&mut guarded, "S~N/T", TaskOutcome::Checked(protected), Code::Protected);
    assert_eq!((guarded.status("S~N/T"), guarded.status("N")), (Status::Skipped, Status::Skipped));
    assert_eq!(guarded.status("Base"), Status::Blocked);
}

#[test]
fn a_failed_resource_blocks_all_of_a_nested_stack_that_it_needs() {
    let mut bench = bench(json!([["A", QUEUE, null, {}, ["B"]], ["B", QUEUE]]), json!({}));
    outcome(&mut bench, "S/User", TaskOutcome::Failed, Reason::aws("AccessDenied"));
    for id in ["S~N/A", "S~N/B", "S/N", "S/Base"] {
        assert_eq!(bench.status(id), Status::Blocked, "{id}");
    }
    assert!(bench.message("Base").contains("S/User"), "{}", bench.message("Base"));
    let counts = bench.record.counts();
    assert_eq!((counts.failed, counts.blocked, counts.deleted), (1, 4, 2));
}

#[test]
fn a_nested_stack_with_a_retained_resource_is_deleted() {
    let mut bench = bench(json!([["A", QUEUE], ["B", QUEUE]]), json!({}));
    bench.record.resources.get_mut("S~N/A").unwrap().status = Status::Retained;
    outcome(&mut bench, "-", TaskOutcome::Deleted, Code::Blocked);
    assert_eq!(bench.status("N"), Status::Deleted);
    assert!(bench.record.stacks["S~N"].removed);
}

#[test]
fn a_failure_two_levels_down_is_reported_on_each_level() {
    let mut nodes = rows_in("S", json!([["N", NESTED]]));
    nodes.extend(rows_in("S~N", json!([["M", NESTED], ["A", QUEUE]])));
    nodes.extend(rows_in("S~N~M", json!([["X", QUEUE]])));
    let mut bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({})));
    outcome(&mut bench, "S~N~M/X", TaskOutcome::Failed, Reason::aws("AccessDenied"));
    for id in ["S~N/M", "S/N"] {
        assert_eq!((bench.status(id), bench.code(id)), (Status::Failed, Some("ChildFailed")), "{id}");
    }
    assert!(bench.record.stacks.values().all(|digests| !digests.removed));
}

// The state does not record deleted resources any more, so they are not in the graph.
#[test]
fn a_nested_stack_is_settled_after_its_resources_left_the_state() {
    let mut nodes = crate::graph::testing::nodes("Storefront", &doc(NESTED_PARENT, Layout::Regional));
    let child = crate::graph::testing::nodes("Storefront~SearchNested1B", &doc(NESTED_CHILD, Layout::Regional));
    nodes.extend(child);
    let mut bench =
        Bench::from_graph(Graph::build(nodes.clone()).unwrap(), run(json!({"deleteData": true, "removeProtection": true})));
    bench.plan(&[]);
    while bench.record.answer.next == PlanNext::Wave {
        let results = bench.all(TaskOutcome::Deleted);
        let left = nodes.iter().filter(|node| bench.record.resources[&node.id].status != Status::Deleted).cloned().collect();
        bench.graph = Graph::build(left).unwrap();
        bench.critical_path = super::CriticalPath::from_graph(&bench.graph);
        bench.plan(&results);
    }
    assert!(bench.record.counts().is_clean(), "{:?}", bench.record.counts());
    assert!(bench.record.stacks["Storefront~SearchNested1B"].removed);
}

// Ebb does not know which tables the stack has.
#[test]
fn a_retained_nested_stack_keeps_the_container_that_it_uses() {
    let mut nodes =
        rows_in("S", json!([["N", NESTED, null, {}, ["Db", "Base"]], ["Db", "AWS::Glue::Database"], ["Base", QUEUE]]));
    nodes[0].set_policy("Retain");
    let mut bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({"deleteData": true, "removeProtection": true})));
    assert_eq!(bench.delete_all(), PlanNext::Finish);
    assert_eq!((bench.code("Db"), bench.status("Base")), (Some("HoldsRetained"), Status::Deleted));
}

#[test]
fn a_retained_resource_keeps_its_container_two_levels_down() {
    let mut nodes = rows_in("S", json!([["Table", "AWS::Glue::Table", null, {"DatabaseName": "db"}, ["N"]], ["N", NESTED]]));
    nodes[0].set_policy("Retain");
    nodes.extend(rows_in("S~N", json!([["M", NESTED]])));
    nodes.extend(rows_in("S~N~M", json!([["User", QUEUE, null, {}, ["Db"]], ["Db", "AWS::Glue::Database", "db"]])));
    let mut bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({"deleteData": true, "removeProtection": true})));
    assert_eq!(bench.delete_all(), PlanNext::Finish);
    assert_eq!((bench.code("S~N~M/Db"), bench.status("S~N~M/User")), (Some("HoldsRetained"), Status::Deleted));
}

// The retained resource is settled from the start, so it does not make the queue wait.
#[test]
fn what_only_a_retained_resource_needs_is_deleted_after_the_users_of_the_nested_stack() {
    let mut nodes = rows_in("S~N", json!([["Kept", QUEUE, null, {}, ["Jobs"]], ["Jobs", QUEUE]]));
    nodes[0].set_policy("Retain");
    nodes.extend(rows_in("S", json!([["User", QUEUE, null, {}, ["N"]], ["N", NESTED]])));
    let mut bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({})));
    assert_eq!((bench.plan(&[]), bench.wave()), (PlanNext::Wave, vec!["User".to_owned()]));
    assert_eq!((bench.delete_all(), bench.status("S~N/Jobs")), (PlanNext::Finish, Status::Deleted));
}
