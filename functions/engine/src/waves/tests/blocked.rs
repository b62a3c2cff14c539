use std::time::Duration;

use ebb_model::{CallbackContext, Code, Reason};
use serde_json::json;

use super::{Bench, QUEUE, T, run};
use crate::graph::testing::rows_in;
use crate::stored::record::PlanNext;
use crate::{Graph, Status, TaskOutcome, TaskResult};

#[test]
fn a_failure_blocks_only_the_resources_that_the_failed_one_needs() {
    let mut bench = Bench::new(json!([
        ["A", QUEUE, null, {}, ["B"]],
        ["B", QUEUE, null, {}, ["C"]],
        ["C", QUEUE, null, {}, ["D"]],
        ["D", QUEUE],
        ["X", QUEUE, null, {}, ["C"]],
        ["Y", QUEUE, null, {}, ["Z"]],
        ["Z", QUEUE],
    ]));
    bench.plan(&[]);
    let mut results = bench.all(TaskOutcome::Deleted);
    results.retain(|result| result.id != "S/A");
    results.push(bench.result("A", TaskOutcome::Failed).because(Reason::aws("AccessDenied"), "no"));
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!(bench.wave(), ["Z"]);
    assert_eq!(bench.delete_all(), PlanNext::Finish);
    for (id, status, reason) in [
        ("A", Status::Failed, "no"),
        ("B", Status::Blocked, "needed by S/A"),
        ("C", Status::Blocked, "needed by S/B, which waits for S/A"),
        ("D", Status::Blocked, "needed by S/C, which waits for S/A"),
    ] {
        assert_eq!((bench.status(id), bench.message(id)), (status, reason), "{id}");
    }
    for id in ["X", "Y", "Z"] {
        assert_eq!(bench.status(id), Status::Deleted, "{id}");
    }
    assert_eq!(bench.code("B"), Some("Blocked"));
    let counts = bench.record.counts();
    assert_eq!((counts.deleted, counts.failed, counts.blocked), (3, 1, 3));
}

// AWS may have deleted a skipped resource together with its parent.
#[test]
fn a_skipped_or_retained_resource_does_not_block() {
    let mut bench = Bench::new(json!([["Stage", QUEUE, null, {}, ["Api"]], ["Api", QUEUE]]));
    bench.plan(&[]);
    let skipped = bench.result("Stage", TaskOutcome::Skipped).because(Code::MaskedAddress, "ApiId is masked");
    assert_eq!(bench.plan(&[skipped]), PlanNext::Wave);
    assert_eq!(bench.wave(), ["Api"]);

    // Without its handler, the next delete needs nothing.
    let token = json!({"ServiceToken": "arn:aws:lambda:us-east-1:1:function:gone"});
    let mut bench = Bench::new(json!([["Seed", "Custom::Seed", null, token, ["Base"]], ["Base", QUEUE]]));
    bench.plan(&[]);
    let skipped = bench.result("Seed", TaskOutcome::Skipped).because(Code::HandlerGone, "no handler");
    assert_eq!(bench.plan(&[skipped]), PlanNext::Wave);
    assert_eq!(bench.wave(), ["Base"]);

    let mut bench = Bench::new(json!([["Kept", QUEUE, null, {}, ["Base"]], ["Base", QUEUE]]));
    bench.record.resources.get_mut("S/Kept").unwrap().status = Status::Retained;
    assert_eq!(bench.plan(&[]), PlanNext::Wave);
    assert_eq!(bench.wave(), ["Base"]);
}

const HOLDERS: [(&str, &str); 6] = [
    ("AWS::S3Tables::TableBucket", "AWS::S3Tables::Table"),
    ("AWS::S3Tables::TableBucket", "AWS::S3Tables::Namespace"),
    ("AWS::S3Tables::Namespace", "AWS::S3Tables::Table"),
    ("AWS::S3Vectors::VectorBucket", "AWS::S3Vectors::Index"),
    ("AWS::Glue::Database", "AWS::Glue::Table"),
    ("AWS::Logs::LogGroup", "AWS::Logs::LogStream"),
];

// The delete of the container would also delete what is in it.
#[test]
fn a_resource_that_stays_blocks_its_container() {
    for (holder, held) in HOLDERS {
        for status in [Status::Retained, Status::Skipped] {
            let mut bench = Bench::new(json!([
                ["Kept", held, null, {}, ["Holder", "Role"]],
                ["Holder", holder, null, {}, ["Key"]],
                ["Key", QUEUE],
                ["Role", QUEUE],
            ]));
            bench.record.resources.get_mut("S/Kept").unwrap().status = status;
            // A retained resource stays in every run. The reason of a skipped one can be fixed.
            let code = if status == Status::Retained { "HoldsRetained" } else { "Blocked" };
            assert_eq!(bench.plan(&[]), PlanNext::Wave);
            assert_eq!(bench.wave(), ["Role"], "{holder}");
            for (id, reason) in [
                ("Holder", "needed by S/Kept, which stays and would be deleted with it"),
                ("Key", "needed by S/Holder, which waits for S/Kept"),
            ] {
                assert_eq!((bench.status(id), bench.message(id)), (Status::Blocked, reason), "{holder}");
                assert_eq!(bench.code(id), Some(code), "{holder}");
            }
            assert_eq!(bench.delete_all(), PlanNext::Finish);
            assert!(!bench.record.counts().is_clean());
        }
    }
}

// It blocks from the first plan on, so that a dry run reports it.
#[test]
fn a_resource_that_is_deleted_does_not_block_its_container() {
    let rows = || json!([["Kept", "AWS::Glue::Table", null, {}, ["Holder"]], ["Holder", "AWS::Glue::Database"]]);
    let mut dry = Bench::with(rows(), json!({"dryRun": true}));
    dry.record.resources.get_mut("S/Kept").unwrap().status = Status::Retained;
    assert_eq!((dry.plan(&[]), dry.status("Holder")), (PlanNext::Finish, Status::Blocked));

    let mut all = Bench::new(rows());
    assert_eq!(all.plan(&[]), PlanNext::Wave);
    assert_eq!((all.delete_all(), all.status("Holder")), (PlanNext::Finish, Status::Deleted));

    let mut other =
        Bench::new(json!([["Kept", "AWS::Glue::Table", null, {}, ["Holder"]], ["Holder", "AWS::S3Vectors::VectorBucket"]]));
    other.record.resources.get_mut("S/Kept").unwrap().status = Status::Retained;
    assert_eq!((other.plan(&[]), other.wave()), (PlanNext::Wave, vec!["Holder".to_owned()]));
}

// The table and its bucket can be in different stacks.
#[test]
fn a_resource_that_stays_blocks_its_container_in_another_stack() {
    const NESTED: &str = "AWS::CloudFormation::Stack";
    let build = |parent, child| {
        let mut nodes = rows_in("S", parent);
        nodes.extend(rows_in("S~N", child));
        Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({})))
    };
    let (bucket, table) = ("AWS::S3Tables::TableBucket", "AWS::S3Tables::Table");
    let reason = |id: &str| format!("needed by {id}, which stays and would be deleted with it");

    let mut below = build(json!([["N", NESTED, null, {}, ["Holder"]], ["Holder", bucket]]), json!([["Kept", table]]));
    below.record.resources.get_mut("S~N/Kept").unwrap().status = Status::Retained;
    assert_eq!(below.plan(&[]), PlanNext::Finish);
    assert_eq!((below.status("Holder"), below.message("Holder")), (Status::Blocked, &*reason("S~N/Kept")));

    let mut above = build(
        json!([["Kept", table, null, {}, ["N"]], ["N", NESTED]]),
        json!([["Policy", QUEUE, null, {}, ["Holder"]], ["Holder", bucket]]),
    );
    above.record.resources.get_mut("S/Kept").unwrap().status = Status::Retained;
    assert_eq!(above.plan(&[]), PlanNext::Wave);
    assert_eq!((above.status("S~N/Holder"), above.message("S~N/Holder")), (Status::Blocked, &*reason("S/Kept")));
    assert_eq!((above.delete_all(), above.status("N")), (PlanNext::Finish, Status::Blocked));
}

// The next run needs the handler.
#[test]
fn a_skipped_custom_resource_blocks_its_handler() {
    for resource_type in ["Custom::Seed", "AWS::CloudFormation::CustomResource"] {
        let mut bench = Bench::new(json!([
            ["Seed", resource_type, null, {"ServiceToken": "arn:aws:lambda:us-east-1:1:function:handler"}],
            ["Handler", "AWS::Lambda::Function", "handler", {"Role": "role"}], ["Role", "AWS::IAM::Role", "role"],
            ["Policy", "AWS::IAM::Policy", "p", {"Roles": ["role"]}], ["Other", QUEUE],
        ]));
        bench.plan_after_checks();
        let mut results = vec![bench.result("Seed", TaskOutcome::Skipped).because(Code::HandlerDidNotComplete, "no answer")];
        results.push(bench.result("Other", TaskOutcome::Deleted));
        assert_eq!(bench.plan(&results), PlanNext::Finish);
        for id in ["Handler", "Role", "Policy"] {
            assert_eq!(bench.status(id), Status::Blocked, "{id}");
        }
        assert_eq!(bench.status("Other"), Status::Deleted);
    }
}

#[test]
fn late_and_unexpected_results_change_nothing() {
    let mut bench = Bench::new(json!([["A", QUEUE, null, {}, ["B"]], ["B", QUEUE]]));
    bench.plan(&[]);
    let first = bench.all(TaskOutcome::Deleted);
    let mut stray = vec![bench.result("B", TaskOutcome::Deleted), bench.result("Unknown", TaskOutcome::Deleted)];
    stray.extend(first.clone());
    bench.plan(&stray);
    assert_eq!((bench.status("A"), bench.status("B")), (Status::Deleted, Status::InFlight), "B was not in that wave");
    let step = bench.record.step;
    // The same results again, too late. The result for B is missing.
    bench.plan(&stray);
    assert_eq!((bench.status("B"), bench.row("B").delete.crashes), (Status::InProgress, 1));
    assert_eq!(bench.record.step, step + 1);
}

#[test]
fn the_record_marks_a_resource_that_did_not_exist_any_more() {
    let mut bench = Bench::new(json!([["A", QUEUE]]));
    bench.plan(&[]);
    let mut result = bench.result("A", TaskOutcome::InProgress);
    result.callback_delay = Some(Duration::ZERO);
    result.callback_context = Some(json!({"token": "t"}).into());
    bench.plan(&[result]);
    let mut result = bench.result("A", TaskOutcome::Deleted);
    (result.already, result.took) = (true, Duration::from_millis(40));
    bench.plan(&[result]);
    let row = bench.row("A");
    assert_eq!(
        (row.delete.already, row.delete.callback_context.clone(), row.delete.took, row.delete.ended_at),
        (true, CallbackContext::default(), Duration::from_millis(40), bench.now)
    );
}

/// A delete ends when its worker sees it, not when the wave ends.
#[test]
fn the_record_has_the_end_of_each_delete_and_what_it_waited_for() {
    let ended = |bench: &Bench, id: &str, ended_at| TaskResult { ended_at, ..bench.result(id, TaskOutcome::Deleted) };
    // The worker's clock may be wrong, so the end is moved between the start of the delete and the next plan.
    for (by_worker, recorded) in [
        (T + Duration::from_millis(6_300), T + Duration::from_millis(6_300)),
        (T, T + Duration::from_millis(5_500)),
        (T + Duration::from_secs(90), T + Duration::from_secs(7)),
    ] {
        let rows = json!([["Quick", QUEUE, null, {}, ["Last"]], ["Slow", QUEUE, null, {}, ["Last"]], ["Last", QUEUE]]);
        let mut bench = Bench::new(rows);
        bench.plan(&[]);
        let results =
            [ended(&bench, "Quick", T + Duration::from_millis(1_100)), ended(&bench, "Slow", T + Duration::from_secs(5))];
        bench.now = T + Duration::from_millis(5_500);
        bench.plan(&results);
        assert_eq!(
            (bench.row("Quick").delete.ended_at, bench.row("Slow").delete.ended_at),
            (T + Duration::from_millis(1_100), T + Duration::from_secs(5))
        );
        assert_eq!((bench.row("Slow").waited_for.as_deref(), bench.row("Last").waited_for.as_deref()), (None, Some("S/Slow")));
        let result = ended(&bench, "Last", by_worker);
        bench.now = T + Duration::from_secs(7);
        bench.plan(&[result]);
        assert_eq!(bench.row("Last").delete.ended_at, recorded);
    }
}

/// The report lists a blocked resource under its cause.
#[test]
fn a_blocked_resource_names_its_cause() {
    let mut bench =
        Bench::new(json!([["Group", QUEUE, null, {}, ["Subnet"]], ["Subnet", QUEUE, null, {}, ["Vpc"]], ["Vpc", QUEUE]]));
    bench.plan(&[]);
    let failed = bench.result("Group", TaskOutcome::Failed);
    bench.plan(&[failed]);
    let by = |id: &str| bench.row(id).waited_for.clone();
    assert_eq!((by("Subnet").as_deref(), by("Vpc").as_deref()), (Some("S/Group"), Some("S/Group")));
}

#[test]
fn an_empty_run_finishes_at_once() {
    let mut bench = Bench::new(json!([]));
    assert_eq!(bench.plan(&[]), PlanNext::Finish);
    assert_eq!((bench.record.step, bench.record.wave), (1, 0));
}

/// For example a target role that trusts the planner, but not the worker any more.
#[test]
fn a_delete_whose_worker_cannot_use_its_role_fails_after_ten_minutes() {
    let mut bench = Bench::new(json!([["Queue", QUEUE]]));
    while bench.record.answer.next != PlanNext::Finish {
        let results = bench.all(TaskOutcome::InProgress).into_iter();
        let results: Vec<_> = results.map(|result| result.because(Code::Unavailable, "AccessDenied")).collect();
        bench.plan(&results);
        bench.now += Duration::from_secs(bench.seconds().max(1));
    }
    assert_eq!((bench.status("Queue"), bench.message("Queue")), (Status::Failed, "for 10 minutes: AccessDenied"));
    assert!((600..900).contains(&(bench.now - T).as_secs()), "{:?}", bench.now - T);
}
