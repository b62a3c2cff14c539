use std::collections::BTreeMap;
use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::{Status, TaskOutcome};
use ebb_model::{Bucket, BucketErrorKind, Code, Instant, Put, Run, RunResult, When};
use serde_json::{Value, json};

use crate::testing::*;

fn lock(fixture: &Fixture, run: &Run, stacks: &[&str]) {
    for stack in stacks {
        fixture.put_lock(&run.key().sibling(stack), run, None);
    }
}

// As after a crash between the writes of the record and the state.
#[tokio::test(start_paused = true)]
async fn a_state_that_was_not_written_is_written_by_the_next_plan() {
    for cold in [false, true] {
        let mut fixture = Fixture::new();
        let run = run("EdgeNetwork", "us-east-1", json!({"deleteData": true, "removeProtection": true}));
        fixture.put(&run.key().state(), NETWORK);
        lock(&fixture, &run, &["EdgeNetwork"]);
        let request = {
            let mut segment = Segment::new(&fixture, run.clone());
            segment.plan_after_checks().await;
            segment.all(TaskOutcome::Deleted, &[]);
            segment.request
        };
        fixture.fail(format!("PUT {}", run.key().state()), 1, BucketErrorKind::Unavailable);
        let answer = fixture.plan(&request).await;
        assert_eq!((answer.next, answer.step), (PlanNext::Wait, 2));
        let claimed = fixture.record(&run);
        assert_eq!(claimed.step, 3, "the record contains the step");
        assert_eq!(fixture.object(&run.key().state()).as_deref(), Some(NETWORK), "the state has not changed");
        if cold {
            fixture.cold();
        }
        fixture.wait(Duration::from_secs(20)).await;
        let answer = fixture.plan(&request).await;
        assert_eq!((answer.next, answer.step), (PlanNext::Wave, 3));
        assert_eq!(fixture.record(&run), claimed);
        let state = fixture.object(&run.key().state()).unwrap();
        assert_eq!(ebb_model::text::digest(state.as_bytes()), claimed.stacks["EdgeNetwork"].after);
        let state: Value = serde_json::from_str(&state).unwrap();
        assert_eq!((state["resources"].as_object().unwrap().len(), &state["lastModified"]), (23, &json!(claimed.at)));
    }
}

#[tokio::test(start_paused = true)]
async fn a_late_repeated_call_is_no_conflict() {
    let mut fixture = Fixture::new();
    let run = run("EdgeNetwork", "us-east-1", json!({"deleteData": true, "removeProtection": true}));
    fixture.put(&run.key().state(), NETWORK);
    lock(&fixture, &run, &["EdgeNetwork"]);
    let (first, second) = {
        let mut segment = Segment::new(&fixture, run.clone());
        segment.plan_after_checks().await;
        segment.all(TaskOutcome::Deleted, &[]);
        let first = segment.request.clone();
        segment.plan().await;
        segment.all(TaskOutcome::Deleted, &[]);
        (first, segment.request)
    };
    // The first call is repeated in a new container after the second one.
    fixture.cold();
    let answer = fixture.plan(&first).await;
    assert_eq!((answer.next, answer.step), (PlanNext::Wave, 3));
    let answer = fixture.plan(&second).await;
    assert_eq!((answer.next, answer.step), (PlanNext::Wave, 4));
    // A call that is two steps late gets the current answer.
    assert_eq!(fixture.plan(&first).await.step, 4);
}

#[tokio::test(start_paused = true)]
async fn of_two_calls_at_the_same_time_the_slower_one_returns_the_answer_of_the_other() {
    for first_plan in [true, false] {
        for cold in [true, false] {
            let mut fixture = Fixture::new();
            let run = run("EdgeNetwork", "us-east-1", json!({"deleteData": true, "removeProtection": true}));
            let record = run.key().run_record(&run.run_id);
            fixture.put(&run.key().state(), NETWORK);
            lock(&fixture, &run, &["EdgeNetwork"]);
            let request = {
                let mut segment = Segment::new(&fixture, run.clone());
                if !first_plan {
                    segment.plan_after_checks().await;
                    segment.all(TaskOutcome::Deleted, &[]);
                }
                segment.request
            };
            let early = fixture.read(&record).await;
            let fast = fixture.plan_value(&request).await;
            // The slow call has read the old record.
            fixture.answer_once(&record, early);
            let after = fixture.everything();
            if cold {
                fixture.cold();
            }
            fixture.wait(Duration::from_secs(5)).await;
            assert_eq!(fixture.plan_value(&request).await, fast, "first plan {first_plan}, cold {cold}");
            assert_eq!(fixture.everything(), after);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_first_write_moves_a_legacy_state_to_the_regional_key() {
    for cold in [false, true] {
        let mut fixture = Fixture::new();
        let mut run = run("LegacyMailer", "ap-northeast-1", json!({"deleteData": true, "removeProtection": true}));
        run.confirm_resources =
            Vec::from_iter(serde_json::from_str::<Value>(LEGACY).unwrap()["resources"].as_object().unwrap().keys().cloned());
        fixture.put(&run.key().legacy_state(), LEGACY);
        lock(&fixture, &run, &["LegacyMailer"]);
        let mut request = {
            let mut segment = Segment::new(&fixture, run.clone());
            segment.plan().await;
            segment.all(TaskOutcome::Checked(ebb_model::Preflight::Clear), &[]);
            assert_eq!(segment.plan().await.tasks.len(), 4);
            assert!(fixture.object(&run.key().legacy_state()).is_some() && fixture.object(&run.key().state()).is_none());
            segment.all(TaskOutcome::Deleted, &[]);
            segment.request
        };
        if cold {
            fixture.cold();
        }
        let answer = fixture.plan(&request).await;
        assert_eq!((answer.next, answer.tasks.len()), (PlanNext::Wave, 2));
        assert!(fixture.object(&run.key().legacy_state()).is_none());
        let state: Value = serde_json::from_str(&fixture.object(&run.key().state()).unwrap()).unwrap();
        assert_eq!((&state["version"], &state["region"]), (&json!(2), &json!("ap-northeast-1")));
        assert_eq!(state["resources"].as_object().unwrap().len(), 2);
        request.step = answer.step;
        request.results = answer.tasks.iter().map(|i| ebb_engine::TaskResult::new(&i.id, i.step, TaskOutcome::Deleted)).collect();
        if cold {
            fixture.cold();
        }
        assert_eq!(fixture.plan(&request).await.next, PlanNext::Finish);
    }
}

#[tokio::test(start_paused = true)]
async fn the_files_of_a_nested_stack_are_deleted_before_the_parents_state_drops_it() {
    let fixture = Fixture::new();
    let run = ebb_model::Run {
        confirm_resources: vec!["CatalogTable0A".into()],
        ..run("Storefront", "us-east-1", json!({"deleteData": true, "removeProtection": true}))
    };
    let (parent, child) = (run.key(), run.key().sibling("Storefront~SearchNested1B"));
    fixture.put(&parent.state(), PARENT);
    fixture.put(&child.state(), CHILD);
    fixture.put(&child.create_tokens(), "{}");
    fixture.put(&child.rollback_journal(), &ebb_testing::journal_without_resources(&child.stack));
    lock(&fixture, &run, &["Storefront", "Storefront~SearchNested1B"]);
    let mut segment = Segment::new(&fixture, run.clone());
    segment.plan().await;
    while fixture.record(&run).resources["Storefront/SearchNested1B"].status != Status::Deleted {
        let row = format!("{:?}", fixture.object(&parent.state()));
        assert!(row.contains("SearchNested1B") && fixture.object(&child.state()).is_some());
        segment.all(TaskOutcome::Deleted, &[]);
        fixture.calls();
        // The first delete of the state fails and is repeated.
        fixture.fail(format!("DELETE {}", child.state()), 1, BucketErrorKind::Unavailable);
        if segment.plan().await.next == PlanNext::Wait {
            let row = format!("{:?}", fixture.object(&parent.state()));
            assert!(row.contains("SearchNested1B"), "the parent lists the nested stack as long as its state exists");
            segment.plan().await;
        }
    }
    let calls = fixture.calls();
    let at = |call: String| calls.iter().rposition(|c| *c == call).unwrap_or_else(|| panic!("{call} in {calls:?}"));
    assert!(at(format!("DELETE {}", child.create_tokens())) < at(format!("DELETE {}", child.state())));
    assert!(at(format!("DELETE {}", child.state())) < at(format!("PUT {}", parent.state())));
    for key in [child.state(), child.create_tokens(), child.rollback_journal()] {
        assert!(fixture.object(&key).is_none(), "{key}");
    }
    assert!(fixture.object(&child.lock()).is_some(), "the lock is released at the end, with the parent's");
    segment.all(TaskOutcome::Deleted, &[]);
    assert_eq!(segment.plan().await.next, PlanNext::Finish);
}

#[tokio::test(start_paused = true)]
async fn a_nested_stack_whose_state_cannot_be_used_fails_and_stays() {
    let fixture = Fixture::new();
    let run = ebb_model::Run {
        confirm_resources: vec!["CatalogTable0A".into()],
        ..run("Storefront", "us-east-1", json!({"deleteData": true, "removeProtection": true}))
    };
    let child = run.key().sibling("Storefront~SearchNested1B");
    fixture.put(&run.key().state(), PARENT);
    fixture.put(&child.state(), &edit(CHILD, |state| state["version"] = json!(99)));
    lock(&fixture, &run, &["Storefront", "Storefront~SearchNested1B"]);
    let before = fixture.object(&child.state());
    let mut segment = Segment::new(&fixture, run.clone());
    while segment.plan().await.next == PlanNext::Wave {
        segment.all(TaskOutcome::Deleted, &[]);
    }
    let record = fixture.record(&run);
    let row = &record.resources["Storefront/SearchNested1B"];
    assert!(row.status == Status::Failed && row.has_reason(Code::Unavailable));
    assert!(row.message.as_ref().is_some_and(|message| message.starts_with(RunResult::UnsupportedVersion.name())));
    assert_eq!(record.resources["Storefront/CatalogTable0A"].status, Status::Blocked);
    assert_eq!(fixture.object(&child.state()), before);
}

#[tokio::test(start_paused = true)]
async fn a_nested_stack_that_is_retained_or_has_an_unknown_policy_keeps_its_resources() {
    for policy in ["Keep", "Retain"] {
        let fixture = Fixture::new();
        let run = run("Storefront", "us-east-1", json!({"deleteData": true, "removeProtection": true}));
        let child = run.key().sibling("Storefront~SearchNested1B");
        fixture.put(&run.key().state(), &edit(PARENT, |s| s["resources"]["SearchNested1B"]["deletionPolicy"] = json!(policy)));
        fixture.put(&child.state(), CHILD);
        lock(&fixture, &run, &["Storefront", "Storefront~SearchNested1B"]);
        let mut segment = Segment::new(&fixture, run.clone());
        while segment.plan().await.next == PlanNext::Wave {
            assert!(segment.answer.iter().flat_map(|a| &a.tasks).all(|task| task.id.starts_with("Storefront/")));
            segment.all(TaskOutcome::Deleted, &[]);
        }
        assert_eq!(fixture.record(&run).resources["Storefront/SearchNested1B"].status, Status::Retained);
        assert_eq!(fixture.object(&child.state()).as_deref(), Some(CHILD));
    }
}

/// `cdkd deploy` was killed while it updated the nested stack. What it had just created there is not created again.
#[tokio::test(start_paused = true)]
async fn the_newest_state_of_a_run_says_when_the_stack_was_deployed() {
    let fixture = Fixture::new();
    let run = run("Storefront", "us-east-1", json!({"deleteData": true, "removeProtection": true}));
    let child = run.key().sibling("Storefront~SearchNested1B");
    for (key, state, written) in [(run.key(), PARENT, "1000"), (child, CHILD, "900000")] {
        let metadata = BTreeMap::from([("ebb-deployed-at".to_owned(), written.to_owned())]);
        fixture.bucket.memory.put(&key.state(), Put { metadata, ..Put::json(state) }, When::Always).await.unwrap();
    }
    lock(&fixture, &run, &["Storefront", "Storefront~SearchNested1B"]);
    Segment::new(&fixture, run.clone()).plan().await;
    assert_eq!(fixture.record(&run).deployed_at, Instant::from_millis(900_000));
}
