use ebb_api::payload::{PlanNext, PlanRequest};
use ebb_engine::TaskOutcome;
use ebb_model::{Layout, Row, StateDoc};
use serde_json::{Value, json};

use crate::testing::*;

// They read the record and the lock, and write the record and the state. A new container reads the state, too.
#[tokio::test(start_paused = true)]
async fn a_wave_takes_four_requests() {
    let mut fixture = Fixture::new();
    let run = run("EdgeNetwork", "us-east-1", json!({"deleteData": true, "removeProtection": true}));
    fixture.put(&run.key().state(), NETWORK);
    fixture.put_lock(&run.key(), &run, None);
    let mut request = {
        let mut segment = Segment::new(&fixture, run.clone());
        segment.plan_after_checks().await;
        for wave in 0..3 {
            segment.all(TaskOutcome::Deleted, &[]);
            fixture.calls();
            assert_eq!(segment.plan().await.next, PlanNext::Wave);
            let calls = fixture.calls();
            // The first one also takes the exports out of cdkd's index.
            assert_eq!(calls.len(), 4 + usize::from(wave == 0), "{calls:?}");
        }
        segment.all(TaskOutcome::Deleted, &[]);
        segment.request
    };
    fixture.cold();
    let answer = fixture.plan(&request).await;
    assert_eq!(answer.next, PlanNext::Wave);
    let calls = fixture.calls();
    assert_eq!(calls.len(), 5, "{calls:?}");
    // If nothing was deleted, only the record is written.
    request.step = answer.step;
    request.results = answer.tasks.iter().map(|i| ebb_engine::TaskResult::new(&i.id, i.step, TaskOutcome::Failed)).collect();
    fixture.plan(&request).await;
    assert_eq!(fixture.calls().len(), 3);
}

/// Whatever request fails, the next call for the same plan completes the end.
#[tokio::test(start_paused = true)]
async fn the_last_plan_removes_the_state_writes_the_report_and_releases_the_lock() {
    let run = run("EdgeNetwork", "us-east-1", json!({"deleteData": true, "removeProtection": true}));
    let key = run.key();
    let record = key.run_record(&run.run_id);
    let requests = ["", "PUT record", "DELETE state", "DELETE lock"];
    for request in requests {
        let fixture = Fixture::new();
        fixture.put(&key.state(), NETWORK);
        fixture.put_lock(&key, &run, None);
        let mut segment = Segment::new(&fixture, run.clone());
        loop {
            let answer = segment.plan().await;
            let left = fixture.record(&run).resources.values().filter(|row| row.status == ebb_engine::Status::Waiting).count();
            segment.all(TaskOutcome::Deleted, &[]);
            if answer.next == PlanNext::Wave && left == 0 {
                break;
            }
        }
        let call = request.replace("record", &record).replace("state", &key.state()).replace("lock", &key.lock());
        fixture.fail(call, 1, ebb_model::aws::BucketErrorKind::Unavailable);
        let mut answer = segment.plan().await;
        while answer.next == PlanNext::Wait {
            answer = segment.plan().await;
        }
        assert_eq!((answer.next, answer.fail.error), (PlanNext::Finish, None), "{request}");
        assert_eq!(answer.output.unwrap()["result"], "Deleted", "{request}");
        assert_eq!((fixture.object(&key.state()), fixture.object(&key.lock())), (None, None), "{request}");
        assert!(fixture.object(&key.report_json(&run.run_id)).is_some(), "{request}");
    }
}

// The position is valid for the state that is in the bucket after the plan.
#[tokio::test(start_paused = true)]
async fn a_task_contains_the_position_of_its_resource_in_a_large_state() {
    let large = |sample: &str| {
        edit(sample, |state| {
            let rows = state["resources"].as_object_mut().unwrap();
            rows.values_mut().for_each(|row| row["properties"]["Note"] = json!("ü".repeat(20_000)));
        })
    };
    for (sample, legacy) in [(large(NETWORK), false), (large(NETWORK), true), (NETWORK.to_owned(), false)] {
        let mut fixture = Fixture::new();
        let run = run("EdgeNetwork", "us-east-1", json!({"deleteData": true, "removeProtection": true}));
        let (regional, old) = (run.key().state(), run.key().legacy_state());
        fixture.put(if legacy { &old } else { &regional }, &sample);
        fixture.put_lock(&run.key(), &run, None);
        let (mut request, mut checked) = (PlanRequest { run, segment: 1, step: 0, errors_since: None, results: Vec::new() }, 0);
        loop {
            let answer = fixture.plan(&request).await;
            fixture.cold();
            assert_eq!(fixture.plan(&request).await, answer);
            if answer.next != PlanNext::Wave {
                break;
            }
            let object = fixture.read(&regional).await;
            for task in &answer.tasks {
                let id = task.id.strip_prefix("EdgeNetwork/").unwrap();
                let large = object.as_ref().filter(|object| object.body.len() >= 256 * 1024);
                let Some(object) = large else {
                    assert_eq!(task.span, None, "{id}");
                    continue;
                };
                let span = task.span.as_ref().unwrap();
                assert_eq!(span.etag, object.etag);
                let doc = StateDoc::parse(&object.body, Layout::Regional).unwrap();
                let row = Row::alone(&object.body[span.first as usize..=span.last as usize], id).unwrap();
                assert_eq!(Some(row), doc.row(id));
                checked += 1;
            }
            request.step = answer.step;
            request.results =
                answer.tasks.iter().map(|i| ebb_engine::TaskResult::new(&i.id, i.step, TaskOutcome::Deleted)).collect();
        }
        // The first wave of a legacy state has no positions, and neither have the last waves, when the state is small.
        assert_eq!(checked > 5, sample.len() > NETWORK.len(), "{checked}");
    }
}

// Only the deleted resources, the outputs, the imports and the export names are removed.
#[tokio::test(start_paused = true)]
async fn the_state_of_the_latest_schema_is_trimmed_and_nothing_else_changes() {
    let fixture = Fixture::new();
    let run = run("TenantPortal", "eu-west-1", json!({"deleteData": true, "removeProtection": true}));
    fixture.put(&run.key().state(), LATEST);
    fixture.put_lock(&run.key(), &run, None);
    let mut segment = Segment::new(&fixture, run.clone());
    while segment.plan().await.next == PlanNext::Wave {
        segment.all(TaskOutcome::Deleted, &[("OrdersResolver93", TaskOutcome::Skipped), ("SeedTenant60", TaskOutcome::Skipped)]);
    }
    let text = fixture.object(&run.key().state()).unwrap();
    let (before, after): (Value, Value) = (serde_json::from_str(LATEST).unwrap(), serde_json::from_str(&text).unwrap());
    let mut left: Vec<&str> = after["resources"].as_object().unwrap().keys().map(String::as_str).collect();
    left.sort_unstable();
    // The skipped custom resource needs its handler, and the handler needs its role.
    assert_eq!(left, ["CleanerFn4E", "CleanerPolicy3D", "CleanerRole2C", "OrdersResolver93", "SeedTenant60"]);
    assert_eq!((&after["outputs"], &after["exportNames"], &after["version"]), (&json!({}), &json!([]), &json!(11)));
    assert!(after.get("imports").is_none() && after.get("outputReads").is_none());
    for field in ["unknownStackField", "conditionVerdicts", "skippedOutputs", "orphans", "stackName", "region"] {
        assert_eq!(after[field], before[field], "{field}");
    }
    for id in left {
        assert_eq!(after["resources"][id], before["resources"][id], "{id}");
    }
    for number in ["2.50", "98765432109876543210"] {
        assert!(text.contains(number), "{number}");
    }
    let record = fixture.record(&run);
    assert_eq!(after["lastModified"].as_u64().map(|at| at <= record.at.as_millis()), Some(true));
    assert_eq!(record.orphans, ["TenantPortal/OldBucketF9"]);
}

#[tokio::test(start_paused = true)]
async fn the_orphans_of_a_state_without_resources_are_in_the_run_record() {
    let fixture = Fixture::new();
    let run = run("TenantPortal", "eu-west-1", json!({}));
    fixture.put(&run.key().state(), &edit(LATEST, |state| state["resources"] = json!({})));
    fixture.put_lock(&run.key(), &run, None);
    assert_eq!(Segment::new(&fixture, run.clone()).plan().await.next, PlanNext::Wave, "it asks AWS about the orphan");
    let record = fixture.record(&run);
    assert_eq!((record.orphans, record.absent), (vec!["TenantPortal/OldBucketF9".to_owned()], false));
}

#[tokio::test(start_paused = true)]
#[ignore = "make test-slow runs it"]
async fn a_stack_of_ten_thousand_resources_can_be_planned() {
    let rows: serde_json::Map<String, Value> = (0..10_000)
        .map(|n| {
            let needs = if n % 10 == 9 { json!([]) } else { json!([format!("Queue{:05}", n + 1)]) };
            let row = json!({"resourceType": "AWS::SQS::Queue", "physicalId": format!("q-{n}"), "properties": {}, "dependencies": needs});
            (format!("Queue{n:05}"), row)
        })
        .collect();
    let fixture = Fixture::with(&[("EBB_MAX_RESOURCES", "20000")]);
    let run = run("Large", "us-east-1", json!({}));
    fixture.put(&run.key().state(), &json!({"version": 8, "resources": rows}).to_string());
    fixture.put_lock(&run.key(), &run, None);
    let mut segment = Segment::new(&fixture, run.clone());
    for _ in 0..2 {
        let answer = segment.plan_after_checks().await;
        assert_eq!((answer.next, answer.tasks.len()), (PlanNext::Wave, 100));
        let size = serde_json::to_vec(&answer).unwrap().len();
        assert!(size < 256 * 1024, "the answer fits into the state machine's payload: {size}");
        segment.all(TaskOutcome::Deleted, &[]);
    }
    let state: Value = serde_json::from_str(&fixture.object(&run.key().state()).unwrap()).unwrap();
    assert_eq!(state["resources"].as_object().unwrap().len(), 9_900);
}
