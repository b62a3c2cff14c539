//! Derives from a recorded history what today's cdkd would have written. The recordings are of 0.284.40.
//!
//! The sources are in <https://github.com/go-to-k/cdkd>:
//!
//! | What differs today | Source |
//! | --- | --- |
//! | A state has a `stackInstanceId`, and `orphans` with `logicalId`, `orphanedAt` and `state`. | `src/types/state/stack-state.ts` at 17bdbd15 |
//! | The rollback of a create with `Retain` adds an orphan, and its event has the `physicalId`. | `src/deployment/rollback-executor/replay-orphan-delete.ts` at 07062674 |
//! | A deployment drops an orphan whose logical ID the state records. | `src/deployment/orphan-adoption.ts` at 054f32db |
//!
//! The names in AWS stay as they were recorded.

use std::collections::BTreeMap;

use ebb_model::Millis;
use serde_json::{Value, json};

use super::{RecordedHistory, RecordedVersion};

/// The times of the versions are rounded down to seconds.
const ROUNDING: Millis = 1_000;

impl RecordedHistory {
    /// As it was recorded, and in today's form.
    pub fn in_both_forms(name: &str) -> [RecordedHistory; 2] {
        [RecordedHistory::read(name).unwrap(), RecordedHistory::read(name).unwrap().in_todays_form()]
    }

    #[must_use]
    pub fn in_todays_form(mut self) -> RecordedHistory {
        let mut rollbacks = Rollbacks::default();
        for version in self.versions.iter_mut().filter(|version| version.key.ends_with(".jsonl")) {
            rollbacks.add_run(version);
        }
        let mut last: BTreeMap<String, Value> = BTreeMap::new();
        for version in self.versions.iter_mut().filter(|version| version.key.ends_with("/state.json")) {
            let before = last.remove(&version.key).unwrap_or_default();
            let mut state = match &version.body {
                Some(body) => serde_json::from_str(body).unwrap(),
                // `cdkd rollback` does not delete a state that has orphans.
                None if before["orphans"].is_array() => before.clone(),
                None => continue,
            };
            state["version"] = 13.into();
            state["stackInstanceId"] = "0b5c6a1e-3f2d-4c8b-9a7e-1d2c3b4a5f60".into();
            let orphans = rollbacks.orphans(&before, &state, version.at);
            if !orphans.is_empty() {
                state["orphans"] = orphans.into();
            }
            version.body = Some(format!("{state:#}"));
            last.insert(version.key.clone(), state);
        }
        self
    }
}

#[derive(Default)]
struct Rollbacks {
    /// The physical IDs, by stack and logical ID.
    created: BTreeMap<String, Value>,
    /// Each physical ID with the time of its rollback.
    undone: Vec<(Value, Millis)>,
}

impl Rollbacks {
    fn add_run(&mut self, file: &mut RecordedVersion) {
        let Some(body) = &mut file.body else { return };
        let mut events: Vec<Value> = body.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        for event in events.iter_mut().filter(|event| event["operation"] == "CREATE") {
            let place = format!("{}/{}", event["stackName"], event["logicalId"]);
            if event["eventType"] == "RESOURCE_SUCCEEDED" {
                self.created.insert(place, event["physicalId"].clone());
            } else if event["eventType"] == "ROLLBACK_RESOURCE_SUCCEEDED" && is_retained(event) {
                event["physicalId"] = self.created[&place].clone();
                let at: jiff::Timestamp = event["timestamp"].as_str().unwrap().parse().unwrap();
                self.undone.push((event["physicalId"].clone(), at.as_millisecond().try_into().unwrap()));
            }
        }
        *body = events.iter().map(|event| event.to_string() + "\n").collect();
    }

    /// The orphans of `state`, which was written `at` that time, after the version `before`.
    fn orphans(&self, before: &Value, state: &Value, at: Millis) -> Vec<Value> {
        let mut orphans = before["orphans"].as_array().cloned().unwrap_or_default();
        for (id, record) in before["resources"].as_object().into_iter().flatten() {
            let rollback = self.undone.iter().rfind(|(undone, then)| *undone == record["physicalId"] && *then <= at + ROUNDING);
            if state["resources"].get(id).is_none()
                && let Some((_, then)) = rollback
            {
                orphans.retain(|older| older["logicalId"] != *id);
                orphans.push(json!({"logicalId": id, "orphanedAt": then, "state": record}));
            }
        }
        // The deployment that creates a logical ID again still copies its orphan. No recording has another one after that.
        orphans.retain(|orphan| {
            state["resources"][orphan["logicalId"].as_str().unwrap()]["physicalId"] != orphan["state"]["physicalId"]
        });
        orphans
    }
}

/// In the recorded rollbacks, data and keys have CDK's default policy.
fn is_retained(event: &Value) -> bool {
    ["AWS::DynamoDB::Table", "AWS::KMS::Key", "AWS::Logs::LogGroup", "AWS::S3::Bucket"]
        .iter()
        .any(|name| event["resourceType"] == *name)
}
