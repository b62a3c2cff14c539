//! Every stored object opens, and loses no field.

use std::collections::BTreeMap;

use ebb_api::answer::Answer;
use ebb_engine::keeps::Kept;
use ebb_engine::migrate::testing::released;
use ebb_engine::migrate::{group, selection};
use ebb_engine::previews::records::Records;
use ebb_engine::stack_order::group::Status as GroupStatus;
use ebb_engine::stored::record::RECORD_VERSION;
use ebb_engine::stored::saved_rows::Life;
use ebb_engine::sweep::failures::Failures;
use ebb_engine::sweep::plan::SweepPlan;
use ebb_engine::{RunRecord, Status, TaskResult, migrate};
use ebb_model::provider::progress::Protection;
use ebb_model::{Code, Instant, Preflight, Reason, RunResult};
use serde_json::{Value, json};

use super::{at, leaves, parsed};

/// Where today's form has a field of cfb42a1. `None` for `attempt`, which the start time implies.
fn todays_path(path: &[String]) -> Option<Vec<String>> {
    let path: Vec<&str> = path.iter().map(String::as_str).collect();
    let path = match path[..] {
        ["drive"] => vec!["segment"],
        ["left", n, field] => vec!["excluded", n, field],
        ["resources", _, "attempt"] => return None,
        ["resources", id, "reason"] => vec!["resources", id, "message"],
        ["resources", id, "code"] => vec!["resources", id, "reason", "ebb"],
        _ => path,
    };
    Some(path.into_iter().map(str::to_owned).collect())
}

#[test]
fn every_stored_object_of_every_release_opens_whole() {
    let mut opened = 0;
    for (file, body) in ["bucket/ebb", "unfinished/bucket/ebb", "senders-bucket/ebb"].into_iter().flat_map(released) {
        let today = match file.rsplit('/').next().unwrap() {
            "failures.json" | "failures-of-leftovers.json" => json!(Failures::parse(&body).unwrap()),
            "plan.json" => json!(SweepPlan::parse(&file, Some(&body)).unwrap()),
            // Ebb reads no report. The next test opens the marks, and the store's tests open the index.
            name if name.contains("report.") || file.contains("/retained/") || file.contains("/index/") => continue,
            // The providers' tests open the hint of mappings.
            _ if file.contains("/_sweeps/hints/") => continue,
            "selection.json" => json!(selection(&body).unwrap()),
            name if name.starts_with("group-") => json!(group(&body).unwrap()),
            _ if file.contains("/ebb/runs/") => json!(migrate::run_record(&body).unwrap()),
            _ if file.contains("/ebb/kept/") => json!(Kept::parse(&body).unwrap()),
            _ if file.contains("/ebb/leftovers/") => json!(migrate::leftovers(&body).unwrap()),
            _ if file.contains("/ebb/previews/") => json!(Records::parse(&file, &body).unwrap()),
            _ if file.contains("/ebb/rows/") => parsed(Life::parse(&body).unwrap().to_json().as_bytes()),
            _ if file.contains("/ebb/results/") => json!(serde_json::from_slice::<TaskResult>(&body).unwrap()),
            _ if file.contains("/ebb/answers/") => json!(Answer::parse(&body).unwrap()),
            _ => panic!("this test does not open {file}"),
        };
        for (path, value) in leaves(&parsed(&body)).into_iter().filter(|(path, _)| path[0] != "recordVersion") {
            let path = if file.starts_with("cfb42a1/") { todays_path(&path) } else { Some(path) };
            if let Some(path) = path {
                let value = match value.as_str() {
                    Some(minutes) if path == ["byPushes", "olderThan"] && minutes.ends_with('m') => json!(format!("{minutes}in")),
                    _ => value.clone(),
                };
                assert_eq!(at(&today, &path), Some(&value), "{file}: {path:?}");
            }
        }
        opened += 1;
    }
    assert!(opened >= 40, "{opened}");
}

#[test]
fn every_mark_of_every_release_opens_with_its_holders() {
    let mut marks = released("bucket/ebb/retained");
    marks.extend(released("senders-bucket/ebb/retained"));
    for texts in released("text-objects.json").values() {
        let texts: BTreeMap<String, String> = serde_json::from_slice(texts).unwrap();
        marks.extend(texts.into_iter().map(|(key, text)| (key, text.into_bytes())));
    }
    for (file, body) in marks {
        let today = json!(migrate::mark(&file, &body).unwrap());
        // A mark of version 1 is one holder, in another form.
        let Some(then) = serde_json::from_slice::<Value>(&body).ok().filter(|then| then["holders"].is_array()) else {
            assert_eq!(today["holders"].as_array().unwrap().len(), 1, "{file}");
            continue;
        };
        for (path, value) in leaves(&then["holders"]) {
            assert_eq!(at(&today["holders"], &path), Some(value), "{file}: {path:?}");
        }
    }
}

/// The record of cfb42a1's partial teardown, with other resources.
fn old_record(resources: Value) -> Value {
    let files = released("bucket/ebb/runs/cdkd/Partial");
    let (_, body) = files.iter().find(|(file, _)| file.starts_with("cfb42a1/") && !file.ends_with("report.json")).unwrap();
    let mut record = parsed(body);
    record["resources"] = resources;
    record
}

fn open(record: &Value) -> RunRecord {
    migrate::run_record(record.to_string().as_bytes()).unwrap()
}

#[test]
fn what_cfb42a1_records_during_a_run_is_converted() {
    let memo = json!({"step": {"delete": {"generation": 1, "protectionOnAt": 7}}});
    let mut old = old_record(json!({
        "S/Db": {"type": "AWS::RDS::DBInstance", "status": "pending", "lookAt": 9, "memo": memo, "looked": {},
            "code": "Throttling", "reason": "slow down"},
        "S/Bucket": {"type": "AWS::S3::Bucket", "status": "inFlight", "look": true,
            "looked": {"code": "DataGuard", "reason": "it has objects"}},
        "S/Queue": {"type": "AWS::SQS::Queue", "status": "failed", "code": "FenceShut"},
        "S/Table": {"type": "AWS::DynamoDB::Table", "status": "failed", "memo": {"protectionOnAt": 1},
            "reason": "denied; deletion protection is on again"},
    }));
    (old["quietAt"], old["refusal"]) = (json!(5), json!({"ending": "LockLost", "message": "it was taken"}));
    let record = open(&old);
    assert_eq!((record.record_version, record.segment, record.drain_until), (RECORD_VERSION, 1, Instant::from_millis(5)));
    assert_eq!(record.run_error, Some(RunResult::LockLost.because("it was taken")));

    let db = &record.resources["S/Db"];
    assert_eq!(
        (db.status, db.delete.next_poll_at, &db.check.result),
        (Status::InProgress, Instant::from_millis(9), &Some(Preflight::Clear))
    );
    assert_eq!((&db.reason, db.message.as_deref()), (&Some(Reason::aws("Throttling")), Some("slow down")));
    assert!(db.delete.callback_context.is_unprotected());
    assert_eq!(db.delete.callback_context.provider, Some(memo));
    let bucket = &record.resources["S/Bucket"];
    assert!(bucket.check.is_in_flight);
    assert_eq!(bucket.check.result, Some(Preflight::Refuses { reason: Code::DataGuard, message: "it has objects".into() }));
    assert!(record.resources["S/Queue"].has_reason(Code::FenceClosed));
    assert_eq!(record.resources["S/Table"].delete.callback_context.protection, Some(Protection::Restored));
    assert_eq!(open(&json!(record)), record, "it is written in today's form");
}

#[test]
fn a_damaged_record_of_cfb42a1_is_an_error() {
    for resources in [json!(7), json!({"S/A": "deleted"}), json!({"S/A": {"status": "gone"}})] {
        assert!(migrate::run_record(old_record(resources).to_string().as_bytes()).is_err());
    }
}

#[test]
fn a_stack_that_cfb42a1_held_is_blocked() {
    let row = json!({"n": 0, "stack": "Net", "region": "r", "after": [], "written": {}, "status": "held", "heldBy": "Web in r"});
    let old = json!({"recordVersion": 1, "execution": "e", "step": 2, "stacks": [row]});
    let row = &group(old.to_string().as_bytes()).unwrap().stacks[0];
    assert_eq!((row.status, row.blocked_by.as_deref()), (GroupStatus::Blocked, Some("Web in r")));
}
