//! Tests `finish` with a memory bucket.

mod killed;
mod leftovers;
mod passing_errors;
mod stale_objects;

use std::collections::BTreeMap;
use std::time::Duration;

use ebb_engine::stored::record::StateDigests;
use ebb_engine::{ResourceRecord, Status, TaskOutcome, TaskResult};
use ebb_model::provider::progress::Protection;
use ebb_model::provider::response_keys;
use ebb_model::text::digest;
use ebb_model::{Code, Layout, StackKey, StateDoc};
use ebb_store::record::next_state::trimmed;
use ebb_testing::records::{SECRET, T, record, resource};
use serde_json::{Value, json};

use super::*;
use crate::finish::testing::{Fixture, foreign_lock};

const STACKS: [&str; 2] = ["S", "S~Child"];

fn key(stack: &str) -> StackKey {
    StackKey::new("cdkd", stack, "us-west-2")
}

fn state(stack: &str, rows: &[(&str, &str)]) -> String {
    let rows: serde_json::Map<String, Value> = rows
        .iter()
        .map(|(id, kind)| {
            let row = json!({"physicalId": id, "resourceType": kind, "properties": {"Password": SECRET}, "dependencies": []});
            ((*id).to_owned(), row)
        })
        .collect();
    let state = json!({
        "version": 9, "stackName": stack, "region": "us-west-2", "resources": rows, "outputs": {"Url": SECRET},
        "exportNames": ["Url"], "imports": [], "outputReads": [], "lastModified": 1,
    });
    serde_json::to_string_pretty(&state).unwrap()
}

/// A stack with a nested stack, all their files, and a run that holds their locks. All resources are deleted, except for what
/// `change` sets in the run record. The last plan was killed before it wrote the states.
fn prepare(change: impl FnOnce(&mut RunRecord)) -> Fixture {
    let fixture = Fixture::new();
    let root = [("Queue", "AWS::SQS::Queue"), ("Hook", "Custom::Seed"), ("Child", "AWS::CloudFormation::Stack")];
    let child = [("Topic", "AWS::SNS::Topic")];
    let mut record = record();
    record.stacks.clear();
    let mut bodies = BTreeMap::new();
    for (stack, rows) in [("S", &root[..]), ("S~Child", &child[..])] {
        for (id, kind) in rows {
            record.resources.insert(format!("{stack}/{id}"), resource(kind, Status::Deleted));
        }
        bodies.insert(stack, state(stack, rows));
    }
    change(&mut record);
    for (stack, body) in &bodies {
        let doc = StateDoc::parse(body.as_bytes(), Layout::Regional).unwrap();
        let removed = *stack == "S~Child" && record.resources["S/Child"].status == Status::Deleted;
        let after = match record.deleted_in(stack).count() {
            0 => digest(body.as_bytes()),
            _ => digest(&trimmed(&doc, &record, &key(stack))),
        };
        record.stacks.insert((*stack).to_owned(), StateDigests { before: digest(body.as_bytes()), after, removed });
        fixture.put(&key(stack).state(), body);
        fixture.put(&key(stack).create_tokens(), r#"{"ledgerVersion":1}"#);
        fixture.put(&key(stack).rollback_journal(), &ebb_testing::journal_without_resources(stack));
    }
    let export = |stack: &str| json!({"value": "v", "producerStack": stack, "producerRegion": "us-west-2"});
    let exports = json!({
        "indexVersion": 1, "region": "us-west-2", "lastModified": 1,
        "exports": {"Url": export("S"), "Topic": export("S~Child"), "Other": export("Other")},
    });
    fixture.put(&key("S").exports_index(), &exports.to_string());
    fixture.put(&response_keys(&record.run, "S", "Hook")[0], &json!({"Status": "SUCCESS", "Data": {"p": SECRET}}).to_string());
    fixture.put("cdkd/Other/us-west-2/state.json", "{}");
    fixture.take_locks(&STACKS);
    fixture.store(&record);
    fixture
}

fn set(record: &mut RunRecord, id: &str, status: Status, reason: Code) {
    let kind = record.resources[id].resource_type.clone();
    record.resources.insert(id.into(), ResourceRecord { reason: Some(reason.into()), ..resource(&kind, status) });
}

fn has(fixture: &Fixture, key: &str) -> bool {
    fixture.keys().iter().any(|there| there == key)
}

fn exported(fixture: &Fixture) -> Vec<String> {
    let index: Value = serde_json::from_str(&fixture.body(&key("S").exports_index()).unwrap()).unwrap();
    index["exports"].as_object().unwrap().keys().cloned().collect()
}

fn ended(fixture: &Fixture) -> RunResult {
    fixture.stored().unwrap().ended.unwrap().result
}

/// Asserts that the files of the stacks are deleted, and that the run's own files contain no secret.
fn assert_deleted(fixture: &Fixture, what: &str) {
    let run = &fixture.run;
    let left = [
        "cdkd/Other/us-west-2/state.json".to_owned(),
        key("S").events_index(),
        key("S").events(&run.run_id),
        "cdkd/S/us-west-2/retained.json".to_owned(),
        "cdkd/S~Child/us-west-2/retained.json".to_owned(),
        key("S").exports_index(),
        key("S").run_record(&run.run_id),
        key("S").report_html(&run.run_id),
        key("S").report_json(&run.run_id),
    ];
    let mut left = left.to_vec();
    left.sort_unstable();
    assert_eq!(fixture.keys(), left, "{what}");
    assert_eq!(exported(fixture), ["Other"], "{what}");
    assert_eq!(ended(fixture), RunResult::Deleted, "{what}");
    let index: Value = serde_json::from_str(&fixture.body(&key("S").events_index()).unwrap()).unwrap();
    assert_eq!(index["runs"].as_array().unwrap().len(), 1, "{what}");
    for (key, body) in fixture.bodies() {
        assert!(!body.contains(SECRET), "{what}: {key}");
    }
}

#[tokio::test(start_paused = true)]
async fn after_a_complete_teardown_all_files_of_the_stack_are_deleted() {
    let fixture = prepare(|_| {});
    let answer = fixture.finish().await.unwrap();
    assert_eq!((&answer["next"], &answer["output"]["result"]), (&json!("succeed"), &json!("Deleted")));
    let counts = json!({"deleted": 4, "retained": 0, "skipped": 0, "failed": 0, "blocked": 0});
    assert_eq!(answer["output"]["counts"], counts);
    let json = format!("s3://state/{}", key("S").report_json(&fixture.run.run_id));
    assert_eq!(answer["output"]["report"]["json"], json);
    assert!(!answer.to_string().contains(SECRET));
    assert_deleted(&fixture, "at once");
    assert!(fixture.stored().unwrap().stacks.values().all(|digests| digests.removed));
}

#[tokio::test(start_paused = true)]
async fn a_legacy_state_of_the_same_region_is_deleted_too_unless_it_lists_other_resources() {
    let other = [("Old", "AWS::SQS::Queue")];
    for (region, rows, stays) in [("us-west-2", &[][..], false), ("us-west-2", &other, true), ("eu-west-1", &[], true)] {
        let fixture = prepare(|_| {});
        let legacy = state("S", rows).replace("us-west-2", region);
        fixture.put(&key("S").legacy_state(), &legacy);
        assert_eq!(fixture.finish().await.unwrap()["output"]["result"], "Deleted");
        assert_eq!(has(&fixture, &key("S").legacy_state()), stays, "{region}");
    }
}

/// A stopped state machine loses the results of its last wave. cdkd would not create a resource again that the state still lists.
#[tokio::test(start_paused = true)]
async fn after_a_stop_the_state_lists_only_what_exists() {
    let fixture = prepare(|record| {
        for id in ["S/Queue", "S/Hook", "S~Child/Topic", "S/Child"] {
            record.resources.get_mut(id).unwrap().status = match id {
                "S/Child" => Status::Waiting,
                "S/Queue" => Status::InProgress,
                _ => Status::InFlight,
            };
        }
    });
    let record = fixture.stored().unwrap();
    // The last plan wrote its step after the keeper had read the record.
    for (id, step) in [("S/Queue", record.step - 1), ("S~Child/Topic", record.step)] {
        let message = Some("final snapshot: orders".into());
        let result = TaskResult { message, ended_at: T, ..TaskResult::new(id, step, TaskOutcome::Deleted) };
        results::write(&*fixture.bucket, &record.run, &result).await.unwrap();
    }
    fixture.finish_last().await.unwrap();
    let queue = &fixture.stored().unwrap().resources["S/Queue"];
    assert_eq!((queue.status, queue.message.as_deref()), (Status::Deleted, Some("final snapshot: orders")));
    let listed = |stack: &str| -> Vec<String> {
        let state: Value = serde_json::from_str(&fixture.body(&key(stack).state()).unwrap()).unwrap();
        state["resources"].as_object().unwrap().keys().cloned().collect()
    };
    assert_eq!((listed("S"), listed("S~Child")), (vec!["Hook".to_owned(), "Child".to_owned()], vec![]));
    assert!(fixture.keys().iter().all(|key| !key.starts_with("ebb/results/")));
}

/// The user can restore the state from them.
#[tokio::test(start_paused = true)]
async fn the_last_plan_releases_every_lock_and_the_keeper_purges_that_of_the_root() {
    let fixture = prepare(|_| {});
    let mut record = fixture.stored().unwrap();
    mark_removed(&mut record);
    fixture.store(&record);
    let planned = record::read(&*fixture.bucket, &fixture.run).await.unwrap().unwrap();
    finish_planned(planned, &mut Files::default(), &fixture.deps.services).await.unwrap();
    assert_deleted(&fixture, "after the last plan");
    let versions = async |stack: &str| fixture.bucket.versions(&key(stack).lock()).await.unwrap().len();
    assert_eq!((versions("S").await, versions("S~Child").await), (2, 1), "each has a delete marker");
    fixture.finish_last().await.unwrap();
    assert_eq!(versions("S").await, 1);
}

#[tokio::test(start_paused = true)]
async fn the_old_versions_of_the_state_stay_and_those_of_the_journal_are_purged() {
    let fixture = prepare(|_| {});
    fixture.finish().await.unwrap();
    assert!(fixture.bucket.versions(&key("S").state()).await.unwrap().len() > 1);
    assert_eq!(fixture.bucket.versions(&key("S").rollback_journal()).await.unwrap().len(), 1);
}

#[tokio::test(start_paused = true)]
async fn after_a_stopped_run_the_state_keeps_resources_whose_delete_has_not_ended() {
    let fixture = prepare(|record| {
        set(record, "S/Queue", Status::InFlight, Code::Blocked);
        set(record, "S/Hook", Status::InProgress, Code::Blocked);
        set(record, "S/Child", Status::Waiting, Code::Blocked);
    });
    fixture.close().await.unwrap();
    fixture.wait(Duration::from_secs(75)).await;
    let answer = fixture.finish().await.unwrap();
    assert_eq!((&answer["error"], &answer["output"]["exitCode"]), (&json!("Interrupted"), &json!(130)));
    let root = fixture.body(&key("S").state()).unwrap();
    assert!(root.contains("Queue") && root.contains("Hook") && root.contains("Child"));
    assert!(!fixture.body(&key("S~Child").state()).unwrap().contains("Topic"));
    assert!(!fixture.keys().iter().any(|key| key.starts_with("custom-resource-responses/")));
    assert_eq!((fixture.lock("S"), fixture.lock("S~Child")), (None, None));
    let record = fixture.stored().unwrap();
    assert_eq!((record.resources["S/Queue"].status, record.resources["S/Hook"].status), (Status::InFlight, Status::InProgress));
}

/// The events are still written.
#[tokio::test(start_paused = true)]
async fn if_one_lock_is_lost_no_file_of_the_stacks_is_changed() {
    for stack in STACKS {
        for lock in [None, Some(foreign_lock())] {
            let fixture = prepare(|_| {});
            match &lock {
                None => fixture.remove(&key(stack).lock()),
                Some(body) => fixture.put(&key(stack).lock(), body),
            }
            let before = fixture.bodies();
            let answer = fixture.finish().await.unwrap();
            assert_eq!((&answer["error"], &answer["output"]["exitCode"]), (&json!("LockLost"), &json!(2)));
            let after = fixture.bodies();
            for (key, body) in &before {
                let ours = key.starts_with("ebb/") || key.starts_with("custom-resource-responses/") || key.ends_with("lock.json");
                assert!(ours || after.get(key) == Some(body), "{key} was changed");
            }
            assert_eq!(fixture.lock(stack), lock);
            let other = if stack == "S" { "S~Child" } else { "S" };
            assert_eq!(fixture.lock(other), None, "the lock that the run still holds is released");
            assert!(has(&fixture, &key("S").events(&fixture.run.run_id)));
            assert_eq!(ended(&fixture), RunResult::LockLost);
        }
    }
}

/// The lock itself is still released.
#[tokio::test(start_paused = true)]
async fn after_the_lock_has_expired_the_state_is_not_settled() {
    let fixture = prepare(|_| {});
    fixture.close().await.unwrap();
    fixture.wait(Duration::from_mins(6)).await;
    let answer = fixture.finish().await.unwrap();
    assert_eq!(answer["error"], "LockLost");
    assert!(has(&fixture, &key("S").state()) && has(&fixture, &key("S~Child").state()));
    assert_eq!((fixture.lock("S"), fixture.lock("S~Child")), (None, None));
}

#[tokio::test(start_paused = true)]
async fn if_someone_else_changed_the_state_nothing_more_is_deleted_and_the_locks_are_released() {
    let fixture = prepare(|_| {});
    let theirs = state("S", &[("New", "AWS::SQS::Queue")]);
    fixture.put(&key("S").state(), &theirs);
    let answer = fixture.finish().await.unwrap();
    assert_eq!((&answer["error"], &answer["output"]["exitCode"]), (&json!("StateConflict"), &json!(2)));
    assert_eq!(fixture.body(&key("S").state()), Some(theirs));
    assert!(has(&fixture, &key("S").create_tokens()) && has(&fixture, &key("S").rollback_journal()));
    assert!(exported(&fixture).contains(&"Url".to_owned()));
    assert_eq!((fixture.lock("S"), fixture.lock("S~Child")), (None, None));
    assert!(!fixture.stored().unwrap().stacks["S"].removed);
}

/// The rollback journal is still deleted.
#[tokio::test(start_paused = true)]
async fn if_the_ledger_cannot_be_deleted_the_state_stays() {
    let fixture = prepare(|_| {});
    fixture.bucket.rules.deny("DeleteObject", &key("S").create_tokens());
    let answer = fixture.finish().await.unwrap();
    assert_eq!((&answer["error"], &answer["output"]["exitCode"]), (&json!("LedgerNotDeletable"), &json!(2)));
    assert!(has(&fixture, &key("S").state()) && has(&fixture, &key("S").create_tokens()));
    assert!(!has(&fixture, &key("S").rollback_journal()));
    assert!(!exported(&fixture).contains(&"Url".to_owned()), "its resources are gone");
    assert_eq!((fixture.lock("S"), fixture.lock("S~Child")), (None, None));
    assert!(!fixture.stored().unwrap().stacks["S"].removed);
}

/// The lock expires by itself.
#[tokio::test(start_paused = true)]
async fn a_lock_that_cannot_be_released_is_a_warning_and_does_not_change_the_result() {
    let fixture = prepare(|_| {});
    fixture.bucket.rules.deny("DeleteObject", &key("S").lock());
    let answer = fixture.finish().await.unwrap();
    assert_eq!(answer["output"]["result"], "Deleted");
    assert!(fixture.lock("S").is_some() && !has(&fixture, &key("S").state()));
    let report = fixture.body(&key("S").report_json(&fixture.run.run_id)).unwrap();
    assert!(report.contains("could not release the lock of S"), "{report}");
}

/// The keeper then tries again, because the lock would block others until it expires.
#[tokio::test(start_paused = true)]
async fn the_last_finish_fails_if_a_lock_cannot_be_released() {
    let fixture = prepare(|_| {});
    fixture.bucket.rules.deny("DeleteObject", &key("S").lock());
    assert_eq!(fixture.finish_last().await.unwrap_err().name, "LockNotReleased");

    let fixture = prepare(|_| {});
    assert_eq!(fixture.finish_last().await.unwrap()["output"]["result"], "Deleted");
    assert_eq!(fixture.finish_last().await.unwrap()["output"]["result"], "Deleted");
}

/// They can contain secrets.
#[tokio::test(start_paused = true)]
async fn the_last_finish_deletes_late_answers_of_handlers() {
    let fixture = prepare(|record| {
        let row = resource("Custom::Seed", Status::Skipped);
        record.resources.insert("S/Hook".into(), row);
    });
    fixture.finish().await.unwrap();
    let late = &response_keys(&fixture.run, "S", "Hook")[0];
    fixture.put(late, r#"{"Status":"SUCCESS"}"#);
    fixture.finish().await.unwrap();
    assert!(has(&fixture, late), "a repeated finish does not settle the run again");
    fixture.finish_last().await.unwrap();
    assert!(!has(&fixture, late));
}

#[tokio::test(start_paused = true)]
async fn a_state_that_cannot_be_written_is_a_warning_and_one_that_cannot_be_deleted_is_an_error() {
    let fixture = prepare(|record| set(record, "S/Queue", Status::Failed, Code::Denied));
    fixture.bucket.rules.deny("PutObject", &key("S").state());
    assert_eq!(fixture.finish().await.unwrap()["error"], "Partial");
    assert!(fixture.stored().unwrap().warnings.texts().into_iter().any(|w| w.contains("still lists deleted resources")));
    assert_eq!(fixture.lock("S"), None);

    let fixture = prepare(|_| {});
    fixture.bucket.rules.deny("DeleteObject", &key("S").state());
    assert_eq!(fixture.finish().await.unwrap()["error"], "AccessDenied");
    assert!(has(&fixture, &key("S").state()) && !fixture.stored().unwrap().stacks["S"].removed);
    assert_eq!(fixture.lock("S"), None);
}

/// The state is deleted, so nothing else lists them.
#[tokio::test(start_paused = true)]
async fn the_report_lists_retained_resources_and_orphans() {
    let fixture = prepare(|record| {
        set(record, "S/Queue", Status::Retained, Code::Blocked);
        record.orphans.push("S/Old".into());
    });
    assert_eq!(fixture.finish().await.unwrap()["output"]["result"], "Deleted");
    assert!(!has(&fixture, &key("S").state()));
    let report: Value = serde_json::from_str(&fixture.body(&key("S").report_json(&fixture.run.run_id)).unwrap()).unwrap();
    let left: Vec<(&Value, &Value)> =
        report["leftovers"].as_array().unwrap().iter().map(|left| (&left["kind"], &left["id"])).collect();
    assert_eq!(left, [(&json!("retained"), &json!("S/Queue")), (&json!("orphan"), &json!("S/Old"))]);
}

/// The delete has failed, or the run was stopped during the delete.
#[tokio::test(start_paused = true)]
async fn a_deletion_protection_that_was_not_switched_on_again_is_reported() {
    for (status, stopped) in [(Status::Failed, false), (Status::InProgress, true), (Status::InFlight, true)] {
        let fixture = prepare(|record| {
            set(record, "S/Queue", status, Code::ResourceTimeout);
            let row = record.resources.get_mut("S/Queue").unwrap();
            row.delete.callback_context.protection = Some(Protection::Removed { at: T, was: "on".into() });
        });
        if stopped {
            fixture.close().await.unwrap();
            fixture.wait(Duration::from_secs(75)).await;
        }
        fixture.finish().await.unwrap();
        let what = "this run switched its deletion protection off and did not switch it on again";
        assert_eq!(fixture.stored().unwrap().warnings.texts(), [format!("S/Queue: {what}")], "{status:?}");
        let report: Value = serde_json::from_str(&fixture.body(&key("S").report_json(&fixture.run.run_id)).unwrap()).unwrap();
        let summary = |left: &&Value| left["kind"] == "unprotected" && left["id"] == "S/Queue" && left["what"] == what;
        assert_eq!(report["leftovers"].as_array().unwrap().iter().filter(summary).count(), 1, "{status:?}");
    }
}

/// If the state was deleted before the run got the lock, the other files stay.
#[tokio::test(start_paused = true)]
async fn a_state_without_resources_is_deleted_with_the_other_files() {
    for (absent, result) in [(false, "Empty"), (true, "NothingToDo")] {
        let fixture = Fixture::new();
        let mut record = record();
        let body = state("S", &[]);
        let digest = digest(body.as_bytes());
        record.stacks = BTreeMap::from([("S".into(), StateDigests { before: digest.clone(), after: digest, removed: false })]);
        match absent {
            true => {
                record.absent = true;
                record.stacks.clear();
            }
            false => fixture.put(&key("S").state(), &body),
        }
        fixture.put(&key("S").create_tokens(), "{}");
        fixture.take_locks(&["S"]);
        fixture.store(&record);
        let answer = fixture.finish().await.unwrap();
        assert_eq!((&answer["next"], &answer["output"]["result"]), (&json!("succeed"), &json!(result)));
        assert_eq!(has(&fixture, &key("S").create_tokens()), absent);
        assert!(!has(&fixture, &key("S").state()));
        assert_eq!(fixture.lock("S"), None);
    }
}

/// The state is settled as usual.
#[tokio::test(start_paused = true)]
async fn an_error_of_the_segment_is_the_result() {
    let fixture = prepare(|record| set(record, "S/Queue", Status::Waiting, Code::Blocked));
    let answer = fixture.finish_with(Some("ActiveImports"), Some(r#"{"message":"imported by Shop"}"#)).await.unwrap();
    assert_eq!((&answer["error"], &answer["output"]["exitCode"]), (&json!("ActiveImports"), &json!(2)));
    let cause: Value = serde_json::from_str(answer["cause"].as_str().unwrap()).unwrap();
    assert_eq!(
        (&cause["message"], &cause["nextStep"]),
        (&json!("imported by Shop"), &json!(RunResult::ActiveImports.next_step()))
    );
    assert!(has(&fixture, &key("S").state()));
    assert_eq!(fixture.lock("S"), None);
}

#[tokio::test(start_paused = true)]
async fn without_a_run_record_only_the_locks_are_released() {
    let cause = r#"{"result":"MalformedState","message":"row X"}"#;
    for (reported, unlocked, error) in [
        (Some(("MalformedState", cause)), &STACKS[..0], "MalformedState"),
        (None, &STACKS[..0], "RunRecordLost"),
        (None, &STACKS[..1], "Error"),
        (None, &STACKS[..], "Error"),
    ] {
        let fixture = prepare(|_| {});
        fixture.remove(&key("S").run_record(&fixture.run.run_id));
        unlocked.iter().for_each(|stack| fixture.remove(&key(stack).lock()));
        let mut before = fixture.bodies();
        let answer = fixture.finish_with(reported.map(|s| s.0), reported.map(|s| s.1)).await.unwrap();
        assert_eq!((&answer["next"], &answer["error"]), (&json!("fail"), &json!(error)));
        if reported.is_some() {
            assert_eq!(answer["cause"], cause);
        }
        before.retain(|key, _| !key.ends_with("lock.json"));
        assert_eq!(fixture.bodies(), before, "only the run's locks are changed");
    }
}

#[tokio::test(start_paused = true)]
async fn if_the_record_belongs_to_another_execution_only_the_locks_are_released() {
    let fixture = prepare(|record| record.run.execution.push('x'));
    let mut before = fixture.bodies();
    assert_eq!(fixture.finish().await.unwrap()["error"], "RunRecordLost");
    before.retain(|key, _| !key.ends_with("lock.json"));
    assert_eq!(fixture.bodies(), before);
}

#[tokio::test(start_paused = true)]
async fn a_repeated_finish_releases_the_locks_and_returns_the_same_result() {
    let fixture = prepare(|record| set(record, "S/Queue", Status::Failed, Code::Denied));
    let first = fixture.finish().await.unwrap();
    let record = fixture.stored();
    fixture.take_locks(&["S"]);
    let theirs = state("S", &[("New", "AWS::SQS::Queue")]);
    fixture.put(&key("S").state(), &theirs);
    assert_eq!(fixture.finish_with(Some("LockLost"), None).await.unwrap(), first);
    assert_eq!(fixture.stored(), record);
    assert_eq!((fixture.body(&key("S").state()), fixture.lock("S")), (Some(theirs), None));
}

/// A dry run has no lock, and writes only its own files.
#[tokio::test(start_paused = true)]
async fn the_answer_and_the_report_of_a_dry_run_contain_its_plan() {
    let mut fixture = prepare(|record| {
        record.run.dry_run = true;
        for id in ["S/Queue", "S/Hook", "S/Child", "S~Child/Topic"] {
            set(record, id, Status::Waiting, Code::Blocked);
        }
    });
    fixture.run.dry_run = true;
    for stack in STACKS {
        fixture.put(&key(stack).lock(), &foreign_lock());
    }
    let before = fixture.bodies();
    let answer = fixture.finish().await.unwrap();
    assert_eq!((&answer["next"], &answer["output"]["result"]), (&json!("succeed"), &json!("DryRun")));
    let plan = &answer["output"]["plan"];
    assert_eq!((&plan["resources"], &plan["waves"]), (&json!(4), &json!(2)), "{plan}");
    assert!(plan["longestPathSeconds"].as_u64().unwrap() >= 1);
    for (key, body) in fixture.bodies() {
        assert!(key.starts_with("ebb/") || before.get(&key) == Some(&body), "{key} was changed");
    }
    let report: Value = serde_json::from_str(&fixture.body(&key("S").report_json(&fixture.run.run_id)).unwrap()).unwrap();
    assert_eq!(report["plan"]["levels"][1], json!(["S/Child"]));
    assert!(!fixture.keys().iter().any(|key| key.contains("/deployments/")), "a dry run writes no events");
}

/// The state machine tries again.
#[tokio::test(start_paused = true)]
async fn if_the_lock_or_the_record_cannot_be_read_there_is_an_error_and_nothing_changes() {
    for path in [key("S").lock(), key("S").run_record(&record().run.run_id)] {
        let fixture = prepare(|_| {});
        fixture.bucket.rules.deny("GetObject", &path);
        let before = fixture.bodies();
        assert!(fixture.finish().await.is_err(), "{path}");
        assert_eq!(fixture.bodies(), before, "{path}");
    }
}

#[tokio::test(start_paused = true)]
async fn with_purge_events_all_events_of_the_stack_are_deleted() {
    let fixture = prepare(|record| record.run.options.purge_events = true);
    fixture.put(&key("S").events("20250101T000000000Z-00000000"), "{}");
    fixture.finish().await.unwrap();
    assert!(!fixture.keys().iter().any(|key| key.contains("/deployments/")));
    assert!(T < fixture.stored().unwrap().ended.unwrap().at);
}
