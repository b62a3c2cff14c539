//! Small states, and whole teardowns with a worker that the test describes.

use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::marks::holder::Gone;
use ebb_engine::{RunRecord, Status, TaskOutcome, TaskResult};
use ebb_model::{Preflight, Run};
use ebb_store::{lock, marks};
use serde_json::{Value, json};

use crate::testing::{Fixture, Segment, T, run};

pub(super) const REGION: &str = "us-east-1";
pub(super) const TABLE: &str = "AWS::DynamoDB::Table";

pub(super) fn row(resource_type: &str, id: &str, properties: Value, needs: &[&str]) -> Value {
    json!({"resourceType": resource_type, "physicalId": id, "properties": properties, "dependencies": needs})
}

pub(super) fn state(resources: Value) -> String {
    json!({"version": 11, "resources": resources}).to_string()
}

pub(super) fn deploy(fixture: &Fixture, stack: &str, resources: Value) {
    fixture.put(&format!("cdkd/{stack}/{REGION}/state.json"), &state(resources));
}

/// Writes the journal of a deployment in which the create of a resource `Failed` has made it. `folder` is `prefix/Stack`.
pub(super) fn fail_to_deploy(fixture: &Fixture, folder: &str, resource_type: &str, id: &str, properties: Value) {
    let create = json!({
        "logicalId": "Failed", "changeType": "CREATE", "resourceType": resource_type, "physicalId": id,
        "physicalIdRecoveredFromError": true, "attemptedProperties": properties,
    });
    let journal = json!({"journalVersion": 1, "segments": [{"timestamp": T, "operations": [], "failedOperations": [create]}]});
    fixture.put(&format!("{folder}/{REGION}/rollback-journal.json"), &journal.to_string());
}

/// Writes the journal of a deployment that had finished the create of `Finished` when it failed, as in `tests/histories/not-rolled-back.jsonl`.
pub(super) fn fail_after_creating(fixture: &Fixture, stack: &str, resource_type: &str, id: &str, properties: Value) {
    let create = json!({
        "logicalId": "Finished", "changeType": "CREATE", "resourceType": resource_type, "physicalId": id, "properties": properties,
    });
    let journal = json!({"journalVersion": 1, "segments": [{"timestamp": T, "operations": [create]}]});
    fixture.put(&format!("cdkd/{stack}/{REGION}/rollback-journal.json"), &journal.to_string());
}

pub(super) fn run_of(stack: &str) -> Run {
    run(stack, REGION, json!({"deleteData": true, "removeProtection": true}))
}

/// Every delete succeeds, except that of a resource `Stuck`, and the worker skips one named `Skipped`. AWS says that the holders
/// with the IDs in `gone` do not exist.
pub(super) async fn tear_down(fixture: &Fixture, run: Run, gone: &[&str]) -> RunRecord {
    tear_down_while(fixture, run, gone, async || {}).await
}

/// The same, and `meanwhile` happens during each wave.
pub(super) async fn tear_down_while(fixture: &Fixture, run: Run, gone: &[&str], meanwhile: impl AsyncFn()) -> RunRecord {
    fixture.wait(Duration::from_millis(1)).await;
    let run = Run { run_id: format!("{}-{}", run.run_id, fixture.deps.services.clock.now().as_millis()), ..run };
    for key in lock::tree(&fixture.bucket.memory, &run).await.unwrap().into_iter().chain([run.key()]) {
        fixture.put_lock(&key, &run, None);
    }
    let mut segment = Segment::new(fixture, run);
    for _ in 0..100 {
        let answer = segment.plan().await;
        if answer.next == PlanNext::Finish {
            return fixture.record(&segment.request.run);
        }
        segment.request.results.clear();
        fixture.wait(Duration::from_secs(answer.seconds.unwrap_or_default())).await;
        meanwhile().await;
        for task in answer.tasks {
            let mut found = Gone::default();
            for path in task.retained_check().into_iter().flat_map(|check| &check.marks) {
                let holders = marks::holders(&fixture.bucket.memory, path).await.unwrap();
                holders
                    .iter()
                    .filter(|one| one.to_ask(REGION).is_some() && gone.contains(&&*one.id))
                    .for_each(|one| found.add(one));
            }
            let outcome = match task.is_preflight() {
                true => TaskOutcome::Checked(Preflight::Clear),
                false if task.id.ends_with("/Stuck") => TaskOutcome::Failed,
                false if task.id.ends_with("/Skipped") => TaskOutcome::Skipped,
                false => TaskOutcome::Deleted,
            };
            let result = TaskResult { callback_context: found.to_context(), ..TaskResult::new(&task.id, task.step, outcome) };
            segment.request.results.push(result);
        }
    }
    panic!("no end of {}: {:?}", segment.request.run.stack, segment.answer);
}

pub(super) fn deleted(record: &RunRecord) -> Vec<&str> {
    record.in_stack(&record.run.stack).filter(|(_, row)| row.status == Status::Deleted).map(|(id, _)| id).collect()
}
