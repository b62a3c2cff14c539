use std::time::Duration;

use ebb_model::{Code, Layout, RunResult, StateDoc};
use serde_json::json;

use super::{Bench, CLEAR, QUEUE, TABLE, TOKEN, crashed, run};
use crate::graph::testing;
use crate::stored::record::PlanNext;
use crate::task::OwnerQuestion;
use crate::{Graph, Node, Status, TaskOutcome, TaskResult};

fn guarded(bench: &Bench, id: &str) -> TaskResult {
    bench.refuses(id, Code::DataGuard, "it holds 3 objects")
}

fn rows() -> serde_json::Value {
    json!([
        ["User", QUEUE, null, {}, ["Bucket"]],
        ["Bucket", "AWS::S3::Bucket", "assets", {}, ["Key"]],
        ["Table", TABLE],
        ["Logs", "AWS::Logs::LogGroup"],
        ["Key", "AWS::KMS::Key"],
    ])
}

#[test]
fn guards_are_checked_before_the_first_delete() {
    let mut bench = Bench::new(rows());
    assert_eq!(bench.plan(&[]), PlanNext::Wave);
    let mut preflights = bench.wave();
    preflights.sort();
    assert_eq!(preflights, ["Bucket", "Key", "Logs", "Table"]);
    assert!(bench.tasks().iter().all(|task| task.is_preflight()));
    // All are clear: the deletes begin without another check.
    let results = bench.all(CLEAR);
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!(bench.wave().len(), 3);
    assert!(bench.tasks().iter().all(|task| !task.is_preflight()));
    assert_eq!(bench.delete_all(), PlanNext::Finish);
    assert!(bench.record.resources.values().all(|row| row.status == Status::Deleted));
}

#[test]
fn of_the_topics_only_a_fifo_topic_is_checked() {
    let mut bench = Bench::new(json!([["Plain", "AWS::SNS::Topic", "orders"], ["Fifo", "AWS::SNS::Topic", "orders.fifo"]]));
    bench.plan(&[]);
    assert_eq!(bench.wave(), ["Fifo"]);
    assert!(bench.tasks()[0].is_preflight());
}

#[test]
fn a_role_refuses_the_run_for_its_holder_but_not_because_it_was_created_again() {
    for (code, is_refused) in [(Code::NotEmpty, true), (Code::CreatedAgain, false)] {
        let mut bench = Bench::new(json!([["Role", "AWS::IAM::Role"], ["Jobs", QUEUE]]));
        bench.plan(&[]);
        if bench.plan(&[bench.refuses("Role", code, "as the test wants it")]) == PlanNext::Wait {
            bench.plan(&[]);
            bench.plan(&[bench.refuses("Role", code, "as the test wants it")]);
        }
        assert_eq!(bench.record.run_error.is_some(), is_refused);
        let expected = if is_refused { [Status::Waiting; 2] } else { [Status::Failed, Status::InFlight] };
        assert_eq!([bench.status("Role"), bench.status("Jobs")], expected);
    }
}

// The timeout and the wave count from the first call of the delete.
#[test]
fn a_preflight_check_does_not_start_the_delete() {
    let mut bench = Bench::new(rows());
    bench.plan(&[]);
    let preflights = bench.all(CLEAR);
    bench.now += Duration::from_secs(10);
    bench.plan(&preflights);
    let row = bench.row("Table");
    assert_eq!((row.delete.started_at, row.delete.wave), (bench.now, 2));
}

#[test]
fn a_guard_refuses_the_run_before_the_first_delete() {
    let mut bench = Bench::new(rows());
    bench.plan(&[]);
    let protected = bench.refuses("Table", Code::Protected, "deletion protection is on");
    let results = [guarded(&bench, "Bucket"), protected, bench.result("Logs", CLEAR), bench.result("Key", CLEAR)];
    assert_eq!(bench.plan(&results), PlanNext::Finish);
    let run_error = bench.record.run_error.clone().unwrap();
    assert_eq!(run_error.run_result, RunResult::Refused);
    assert!(run_error.message.starts_with("Bucket: it holds 3 objects (DataGuard); "), "it begins with the cause: {run_error}");
    for text in ["Table: deletion protection is on (Protected). Nothing was deleted. ", "skipGuarded"] {
        assert!(run_error.message.contains(text), "{text}: {run_error}");
    }
    assert!(bench.record.resources.values().all(|row| row.status == Status::Waiting), "nothing was changed");
    // The next plan refuses it, too.
    assert_eq!(bench.plan(&[]), PlanNext::Finish);
}

#[test]
fn many_guards_are_counted() {
    let rows: Vec<_> = (0..30).map(|n| json!([format!("T{n:02}"), TABLE])).collect();
    let mut bench = Bench::new(rows.into());
    bench.plan(&[]);
    let results: Vec<_> = bench.wave().iter().map(|id| guarded(&bench, id)).collect();
    bench.plan(&results);
    let run_error = bench.record.run_error.unwrap();
    assert!(run_error.message.contains("and 22 more") && run_error.message.len() <= 1024, "{run_error}");
}

#[test]
fn skip_guarded_keeps_guarded_resources_and_those_that_they_need() {
    let mut bench = Bench::with(rows(), json!({"skipGuarded": true}));
    bench.plan(&[]);
    let results =
        [guarded(&bench, "Bucket"), bench.result("Table", CLEAR), bench.result("Logs", CLEAR), bench.result("Key", CLEAR)];
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!((bench.status("Bucket"), bench.code("Bucket")), (Status::Skipped, Some("Guarded")));
    assert_eq!((bench.status("Key"), bench.message("Key")), (Status::Blocked, "needed by S/Bucket"));
    assert_eq!(bench.delete_all(), PlanNext::Finish);
    for id in ["User", "Table", "Logs"] {
        assert_eq!(bench.status(id), Status::Deleted, "{id}");
    }
}

// The protection of a cluster does not protect its instances.
#[test]
fn a_guarded_cluster_keeps_its_instances() {
    for service in ["RDS", "DocDB", "Neptune"] {
        let (cluster, instance) = (format!("AWS::{service}::DBCluster"), format!("AWS::{service}::DBInstance"));
        let rows = json!([["Writer", instance, "writer", {"DBClusterIdentifier": "db"}, ["Db"]], ["Db", cluster, "db"]]);
        let mut bench = Bench::with(rows, json!({"skipGuarded": true}));
        bench.plan(&[]);
        let mut results = bench.all(CLEAR);
        results.retain(|result| result.id != "S/Db");
        results.push(bench.refuses("Db", Code::Protected, "deletion protection is on"));
        assert_eq!(bench.plan(&results), PlanNext::Finish, "{service}");
        assert_eq!((bench.status("Db"), bench.status("Writer")), (Status::Skipped, Status::Blocked));
        assert_eq!(bench.message("Writer"), "it belongs to S/Db, which stays", "{service}");
    }
}

// With both options, no guard can refuse the run. A blocker still can, such as a locked object in a bucket.
#[test]
fn both_options_together_leave_only_the_checks_for_blockers_and_owners() {
    let mut bench = Bench::with(rows(), json!({"deleteData": true, "removeProtection": true}));
    bench.plan(&[]);
    assert_eq!(bench.wave(), ["Table", "Bucket", "Key", "Logs"]);
    let asks_only_for_owner = Vec::from_iter(bench.tasks().iter().map(|task| task.owner == Some(OwnerQuestion::Only)));
    assert_eq!(asks_only_for_owner, [true, false, false, true]);
    bench.plan(&bench.all(CLEAR));
    assert!(bench.tasks().iter().all(|task| !task.is_preflight()));
    for options in [json!({"deleteData": true}), json!({"removeProtection": true})] {
        let mut bench = Bench::with(rows(), options);
        bench.plan(&[]);
        assert!(bench.tasks().iter().all(|task| task.is_preflight()));
    }
}

#[test]
fn a_dry_run_only_makes_preflight_checks() {
    for options in [json!({"dryRun": true}), json!({"dryRun": true, "deleteData": true, "removeProtection": true})] {
        let mut bench = Bench::with(rows(), options);
        assert_eq!(bench.plan(&[]), PlanNext::Wave);
        assert!(bench.tasks().iter().all(|task| task.is_preflight()));
        let results =
            [guarded(&bench, "Bucket"), bench.result("Table", CLEAR), bench.result("Logs", CLEAR), bench.result("Key", CLEAR)];
        assert_eq!(bench.plan(&results), PlanNext::Finish);
        assert!(bench.record.run_error.is_none(), "a dry run reports guards and does not refuse");
        assert_eq!(bench.row("Bucket").guard(), Some((Code::DataGuard, "it holds 3 objects")));
        assert!(bench.record.resources.values().all(|row| row.status == Status::Waiting));
    }
    assert_eq!(Bench::with(json!([["Q", QUEUE]]), json!({"dryRun": true})).plan(&[]), PlanNext::Finish);
}

#[test]
fn a_preflight_check_is_repeated_after_a_crash() {
    let mut bench = Bench::new(json!([["Table", TABLE]]));
    bench.plan(&[]);
    for _ in 0..3 {
        let result = crashed(&bench, "Table");
        assert_eq!(bench.plan(&[result]), PlanNext::Wave);
        assert!(bench.tasks()[0].is_preflight());
    }
    let result = bench.result("Table", CLEAR);
    bench.plan(&[result]);
    assert!(!bench.tasks()[0].is_preflight());
    assert_eq!(bench.row("Table").delete.crashes, 0, "the crashes of the delete are counted separately");
    let result = bench.result("Table", TaskOutcome::Deleted);
    assert_eq!(bench.plan(&[result]), PlanNext::Finish, "the run does not wait for a check that may still be running");
}

#[test]
fn a_resource_has_failed_if_every_preflight_check_crashes() {
    let mut bench = Bench::new(json!([["Table", TABLE]]));
    bench.plan(&[]);
    for _ in 0..4 {
        let result = crashed(&bench, "Table");
        bench.plan(&[result]);
    }
    assert_eq!((bench.status("Table"), bench.code("Table")), (Status::Failed, Some("WorkerCrashed")));
}

/// A type of another vendor. Only the worker knows whether Ebb has the rights for it.
const THIRD_PARTY: &str = "Acme::Web::Site";

fn third_party() -> serde_json::Value {
    json!([
        ["Thing", THIRD_PARTY, "thing", {}, ["Key"]],
        ["Seed", "Custom::Seed", null, {"ServiceToken": TOKEN}],
        ["Masked", THIRD_PARTY, "***"],
        ["Malformed", THIRD_PARTY, ""],
        ["Key", "AWS::KMS::Key"],
        ["Table", TABLE],
    ])
}

fn no_provider(bench: &Bench) -> Vec<TaskResult> {
    let refuse = |result: TaskResult| match result.id.as_str() {
        "S/Thing" => bench.refuses(&result.id, Code::NoProvider, "nothing deletes this type"),
        _ => result,
    };
    bench.all(CLEAR).into_iter().map(refuse).collect()
}

// No other option of the request helps. Resources without a valid id do not refuse the run.
#[test]
fn a_type_that_ebb_cannot_delete_refuses_the_run() {
    for options in [json!({}), json!({"deleteData": true, "removeProtection": true})] {
        let mut bench = Bench::with(third_party(), options);
        assert_eq!(bench.plan(&[]), PlanNext::Wave);
        let mut wave = bench.wave();
        wave.sort();
        assert_eq!(wave, ["Key", "Table", "Thing"]);
        assert!(bench.tasks().iter().all(|task| task.is_preflight()));
        let results = no_provider(&bench);
        assert_eq!(bench.plan(&results), PlanNext::Finish);
        let run_error = bench.record.run_error.clone().unwrap();
        assert_eq!(run_error.run_result, RunResult::Refused);
        assert!(run_error.message.contains("Thing: nothing deletes this type (NoProvider)"), "{run_error}");
        assert!(
            run_error.message.ends_with("Set skipGuarded to leave these resources in the stack, with those that they need"),
            "{run_error}"
        );
        assert!(!run_error.message.contains("Masked") && !run_error.message.contains("Malformed"), "{run_error}");
        assert!(bench.record.resources.values().all(|row| row.status != Status::Deleted));
    }
}

#[test]
fn with_skip_guarded_a_type_that_ebb_cannot_delete_is_skipped() {
    let mut bench = Bench::with(third_party(), json!({"skipGuarded": true}));
    bench.plan(&[]);
    let results = no_provider(&bench);
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!((bench.status("Thing"), bench.code("Thing")), (Status::Skipped, Some("Guarded")));
    assert_eq!(bench.status("Key"), Status::Blocked);
    assert_eq!(bench.delete_all(), PlanNext::Finish);
    assert_eq!((bench.status("Seed"), bench.status("Table")), (Status::Deleted, Status::Deleted));
}

#[test]
fn a_dry_run_checks_the_types_of_other_vendors() {
    let mut bench = Bench::with(third_party(), json!({"dryRun": true, "deleteData": true, "removeProtection": true}));
    bench.plan(&[]);
    let results = no_provider(&bench);
    assert_eq!(bench.plan(&results), PlanNext::Finish);
    assert!(bench.record.run_error.is_none());
    assert_eq!(bench.row("Thing").guard(), Some((Code::NoProvider, "nothing deletes this type")));
}

// The registry of AWS tells which types it can delete, so Ebb needs no call.
#[test]
fn a_type_that_aws_cannot_delete_refuses_the_run_without_a_check() {
    for (name, reason) in [("AWS::AppMesh::Mesh", "no delete handler"), ("AWS::New::Thing", "does not know the type")] {
        let mut bench = Bench::new(json!([["Thing", name], ["Queue", QUEUE]]));
        assert_eq!(bench.plan(&[]), PlanNext::Finish, "{name}");
        let run_error = bench.record.run_error.clone().unwrap();
        assert!(["Thing: ", reason, " (NoProvider)"].iter().all(|text| run_error.message.contains(text)), "{run_error}");
        assert!(bench.record.resources.values().all(|row| row.status == Status::Waiting));
    }
}

#[test]
fn the_check_decides_about_an_unknown_type_that_cloud_control_created() {
    let row = json!({"resourceType": "AWS::New::Thing", "physicalId": "thing", "properties": {}, "provisionedBy": "cc-api"});
    let state = StateDoc::parse(json!({"resources": {"Thing": row}}).to_string().as_bytes(), Layout::Regional).unwrap();
    for is_allowed in [false, true] {
        let graph = Graph::build(Node::all([("S", &state)])).unwrap();
        let mut bench = Bench::from_graph(graph, run(json!({"deleteData": true, "removeProtection": true})));
        assert_eq!(bench.plan(&[]), PlanNext::Wave);
        assert!(bench.tasks()[0].is_preflight());
        let results = if is_allowed { bench.all(CLEAR) } else { no_provider(&bench) };
        let next = bench.plan(&results);
        assert_eq!((next == PlanNext::Wave, bench.record.run_error.is_none()), (is_allowed, is_allowed));
    }
}

#[test]
fn a_preflight_check_without_a_valid_id_does_not_refuse_the_run() {
    for code in [Code::MaskedAddress, Code::MalformedPhysicalId, Code::MissingAddress] {
        let mut bench = Bench::new(json!([["Thing", THIRD_PARTY]]));
        bench.plan(&[]);
        let result = bench.result("Thing", TaskOutcome::Skipped).because(code, "cannot be addressed");
        assert_eq!(bench.plan(&[result]), PlanNext::Wave, "{code:?}");
        assert!(!bench.tasks()[0].is_preflight() && bench.record.run_error.is_none());
    }
}

/// A queue whose policy asks for a snapshot, a custom resource that names no handler, and others.
fn with_known_problems(options: serde_json::Value) -> Bench {
    let mut nodes = testing::rows(json!([
        ["Queue", QUEUE, null, {}, ["Key"]],
        ["Seed", "Custom::Seed", null, {"Name": "x"}, ["Role"]],
        ["Good", "Custom::Seed", null, {"ServiceToken": TOKEN}],
        ["Key", "AWS::KMS::Key"],
        ["Role", "AWS::IAM::Role"],
    ]));
    nodes[0].set_policy("Snapshot");
    Bench::from_graph(Graph::build(nodes).unwrap(), run(options))
}

#[test]
fn a_problem_that_the_state_shows_refuses_the_run() {
    let queue = "Queue: no final snapshot can be taken of AWS::SQS::Queue, although its DeletionPolicy asks for one (FinalSnapshotUnsupported)";
    let seed = "Seed: no ServiceToken in state (NoServiceToken)";
    for (options, named, helps) in [
        (json!({}), vec![queue, seed], "Set skipGuarded or retainResources: no option deletes all of them"),
        (json!({"deleteData": true, "removeProtection": true}), vec![queue, seed], "no option deletes all of them"),
        (
            json!({"skipFinalSnapshot": true}),
            vec![seed],
            "Set skipGuarded to leave these resources in the stack, with those that they need",
        ),
    ] {
        let mut bench = with_known_problems(options);
        assert_eq!(bench.plan_after_checks(), PlanNext::Finish);
        let run_error = bench.record.run_error.clone().unwrap();
        assert_eq!(run_error.run_result, RunResult::Refused);
        assert!(named.iter().all(|text| run_error.message.contains(text)) && run_error.message.ends_with(helps), "{run_error}");
        assert_eq!(run_error.message.contains("Queue: "), named.len() == 2, "{run_error}");
        assert!(!run_error.message.contains("S/Good"), "{run_error}");
        assert!(bench.record.resources.values().all(|row| row.status == Status::Waiting), "nothing was changed");
    }
}

#[test]
fn with_skip_guarded_a_resource_with_a_known_problem_is_skipped() {
    let mut bench = with_known_problems(json!({"skipGuarded": true}));
    assert_eq!((bench.plan_after_checks(), bench.wave()), (PlanNext::Wave, vec!["Good".to_owned()]));
    for id in ["Queue", "Seed"] {
        assert_eq!((bench.status(id), bench.code(id)), (Status::Skipped, Some("Guarded")), "{id}");
    }
    assert_eq!((bench.status("Key"), bench.status("Role")), (Status::Blocked, Status::Blocked));
    assert_eq!((bench.delete_all(), bench.status("Good")), (PlanNext::Finish, Status::Deleted));
}

#[test]
fn a_dry_run_reports_known_problems_and_does_not_refuse() {
    let mut bench = with_known_problems(json!({"dryRun": true}));
    assert_eq!(bench.plan_after_checks(), PlanNext::Finish);
    assert!(bench.record.run_error.is_none());
    let guard = |id: &str| bench.row(id).guard().map(|(reason, _)| reason);
    assert_eq!(
        (guard("Queue"), guard("Seed"), guard("Good")),
        (Some(Code::FinalSnapshotUnsupported), Some(Code::NoServiceToken), None)
    );
}

#[test]
fn a_refusal_names_the_options_that_help() {
    for (tables, helps) in [
        (json!([]), "Set skipFinalSnapshot to delete them, or skipGuarded to leave them in the stack"),
        (
            json!([["Table", TABLE]]),
            "Set removeProtection and skipFinalSnapshot to delete them, or skipGuarded to leave them in the stack",
        ),
    ] {
        let mut nodes = testing::rows(json!([["Queue", QUEUE]]));
        nodes[0].set_policy("Snapshot");
        nodes.extend(testing::rows(tables));
        let mut bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({})));
        if bench.plan(&[]) == PlanNext::Wave {
            let protected = bench.refuses("Table", Code::Protected, "on");
            assert_eq!(bench.plan(&[protected]), PlanNext::Finish);
        }
        let message = bench.record.run_error.unwrap().message;
        assert!(message.ends_with(helps), "{message}");
    }
}

// It is not deleted, so its guard does not matter.
#[test]
fn the_guard_of_a_blocked_resource_does_not_refuse_the_run() {
    for dry_run in [false, true] {
        let mut nodes = testing::rows(json!([
            ["Hook", "Custom::Hook", null, {"ServiceToken": TOKEN, "Password": "***"}, ["Q"]],
            ["Q", QUEUE],
            ["Other", QUEUE],
        ]));
        nodes[1].set_policy("Snapshot");
        let mut bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({"dryRun": dry_run})));
        assert_eq!(bench.row("Q").guard().map(|(reason, _)| reason), Some(Code::FinalSnapshotUnsupported));
        assert_eq!(bench.plan(&[]), if dry_run { PlanNext::Finish } else { PlanNext::Wave });
        assert!(bench.record.run_error.is_none());
        assert_eq!((bench.status("Hook"), bench.status("Q")), (Status::Skipped, Status::Blocked));
        assert_eq!(bench.row("Q").guard(), None);
        if !dry_run {
            assert_eq!(bench.wave(), ["Other"]);
        }
    }
}

#[test]
fn a_dry_run_counts_only_the_resources_that_would_stay() {
    let mut bench = Bench::with(
        json!([["Kept", "AWS::Logs::LogStream", null, {}, ["Group"]], ["Group", "AWS::Logs::LogGroup"], ["Q", QUEUE]]),
        json!({"dryRun": true}),
    );
    bench.record.resources.get_mut("S/Kept").unwrap().status = Status::Retained;
    assert_eq!(bench.plan(&[]), PlanNext::Finish);
    let counts = bench.record.counts();
    assert_eq!((counts.retained, counts.blocked, counts.left(), counts.deleted), (1, 1, 1, 0));
}

#[test]
fn a_refusal_has_each_cause_once_and_takes_no_name_for_a_flag() {
    let mut bench = Bench::new(json!([["deleteLogs", "AWS::S3::Bucket"], ["files", "AWS::S3::Bucket"]]));
    bench.plan(&[]);
    bench.plan(&[guarded(&bench, "deleteLogs"), guarded(&bench, "files")]);
    let output = crate::RunOutput::default().with_error(bench.record.run_error.unwrap());
    assert_eq!(output.gist.unwrap(), "deleteLogs, files: it holds 3 objects (DataGuard). Nothing was deleted");
    let whole = ebb_model::message::with_flags(&output.message);
    assert!(whole.contains("deleteLogs") && whole.contains("Set --delete-data"), "{whole}");
}
