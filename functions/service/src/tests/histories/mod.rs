//! Teardowns after the histories that the real cdkd has made. A stand-in for the worker answers by what existed in AWS then.

mod cancelled;
mod coming_back;
mod entries;
mod failed_deployments;
mod made_within;
mod many_pushes;
mod restoring;
mod retained_by_cdkd;
mod rule;
mod saved_buckets;
mod saving;
mod without_state;

use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::leftovers::WhyEntryStays;
use ebb_engine::marks::holder::Gone;
use ebb_engine::stored::list::Entry;
use ebb_engine::stored::record::OtherCopies;
use ebb_engine::{RunRecord, Task, TaskOutcome, TaskResult};
use ebb_model::id::execution::run_id;
use ebb_model::{Code, Instant, Preflight, Run, StackKey};
use ebb_store::{leftovers, lock, marks};
use ebb_testing::RecordedHistory;
use serde_json::{Value, json};

use super::scene::{REGION, TABLE};
use crate::testing::{ARN, Fixture, Segment, T, run};

const KEY: &str = "AWS::KMS::Key";
const LOG_GROUP: &str = "AWS::Logs::LogGroup";

struct Preview {
    fixture: Fixture,
    stack: String,
    aws: Vec<Value>,
    /// What AWS has of data that is gone.
    copies: Option<OtherCopies>,
    /// Whether AWS answers the questions about candidates.
    answers: bool,
    /// The delete of this type fails.
    failing: &'static str,
    /// This type has deletion protection.
    protected: &'static str,
    /// The date that AWS gives for a candidate, or for a resource that needs a proof.
    created_at: Option<Instant>,
}

fn all_options() -> Value {
    json!({"deleteData": true, "deleteRetained": true})
}

/// The versions of its states, the oldest first.
fn states_of(history: &RecordedHistory) -> Vec<Value> {
    let versions = history.versions.iter().filter(|version| version.key.ends_with("/state.json"));
    versions.filter_map(|version| serde_json::from_str(version.body.as_ref()?).ok()).collect()
}

impl Preview {
    async fn after(name: &str) -> Preview {
        Preview::from_history(RecordedHistory::read(name).unwrap()).await
    }

    async fn from_history(history: RecordedHistory) -> Preview {
        let fixture = Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")]);
        history.write_to(&fixture.bucket.memory);
        fixture.wait(history.ended_at() + Duration::from_secs(10) - T).await;
        Preview {
            fixture,
            stack: history.stack,
            aws: history.aws,
            copies: None,
            answers: true,
            failing: "",
            protected: "",
            created_at: None,
        }
    }

    fn key(&self) -> StackKey {
        StackKey::new("cdkd", &self.stack, REGION)
    }

    fn has(&self, resource_type: &str) -> bool {
        self.aws.iter().any(|resource| resource["type"] == resource_type)
    }

    fn exists(&self, id: &str) -> bool {
        self.aws.iter().any(|resource| resource["id"] == id)
    }

    async fn list(&self) -> Vec<Entry> {
        leftovers::read(&self.fixture.bucket.memory, &self.key()).await.unwrap().entries
    }

    async fn entry(&self, resource_type: &str) -> Entry {
        self.list().await.into_iter().find(|entry| entry.resource_type == resource_type).unwrap()
    }

    async fn dismiss(&self, resource_type: &str) {
        let Fixture { bucket, deps, .. } = &self.fixture;
        let is_chosen = |entry: &Entry| entry.resource_type == resource_type;
        leftovers::dismiss(&bucket.memory, &*deps.services.clock, &self.key(), is_chosen).await.unwrap();
    }

    async fn tear_down(&mut self, options: Value) -> RunRecord {
        self.run(run(&self.stack, REGION, options)).await
    }

    async fn delete_leftovers(&mut self, mut options: Value, confirmed: &[&Entry]) -> RunRecord {
        options["onlyLeftovers"] = true.into();
        let confirm_resources = confirmed.iter().map(|entry| entry.name_in_run()).collect();
        self.run(Run { confirm_resources, ..run(&self.stack, REGION, options) }).await
    }

    async fn run(&mut self, run: Run) -> RunRecord {
        self.fixture.wait(Duration::from_hours(2)).await;
        let now = self.fixture.deps.services.clock.now();
        let run = Run { run_id: run_id(ARN, now), timestamp: now, ..run };
        if !run.dry_run {
            for key in lock::tree(&self.fixture.bucket.memory, &run).await.unwrap().into_iter().chain([run.key()]) {
                self.fixture.put_lock(&key, &run, None);
            }
        }
        let mut request = Segment::new(&self.fixture, run.clone()).request;
        for _ in 0..100 {
            // Every step has to do with the record alone.
            self.fixture.cold();
            let answer = self.fixture.plan(&request).await;
            assert_ne!(answer.next, PlanNext::Stop, "{answer:?}");
            let record = self.fixture.record(&run);
            if answer.next == PlanNext::Finish {
                return record;
            }
            self.fixture.wait(Duration::from_secs(answer.seconds.unwrap_or_default())).await;
            request.step = answer.step;
            request.results.clear();
            for task in &answer.tasks {
                request.results.push(self.work(task, &record).await);
            }
        }
        panic!("no end of {}", self.stack);
    }

    async fn work(&mut self, task: &Task, record: &RunRecord) -> TaskResult {
        let check = task.retained_check().cloned().unwrap_or_default();
        let id = match &check.probe {
            Some(probe) => probe.row("", &task.resource_type).physical_id.unwrap(),
            None => record.resources.get(&task.id).unwrap_or_else(|| &record.traces.log_deletes[&task.id]).physical_id.clone(),
        };
        let mut result = TaskResult::new(&task.id, task.step, TaskOutcome::Checked(Preflight::Clear));
        if check.probe.is_some() && !self.answers {
            result.outcome = TaskOutcome::Checked(Preflight::Unknown { reason: Code::Denied.into(), message: String::new() });
        } else if task.retained_check().is_some() {
            result.already = !self.exists(&id);
            result.created_at = self.created_at;
            result.other_copies = if result.already && task.asks_for_copies { self.copies } else { None };
            result.callback_context = self.gone_in(&check.marks).await.to_context();
        } else if let Some(stays) = self.lack_of_proof(task, &id, record) {
            result.outcome = TaskOutcome::Checked(Preflight::Refuses { reason: stays.code, message: stays.why });
        } else if task.resource_type == self.protected && !record.run.options.remove_protection {
            result.outcome = TaskOutcome::Checked(Preflight::Refuses { reason: Code::Protected, message: String::new() });
        } else if !task.is_preflight() && task.resource_type == self.failing {
            result.outcome = TaskOutcome::Failed;
        } else if !task.is_preflight() {
            self.aws.retain(|resource| resource["id"] != *id || resource["type"] != *task.resource_type);
            result.outcome = TaskOutcome::Deleted;
        }
        result
    }

    /// What the worker says in a teardown of `delete-everything`, if AWS dates the resource at `created_at`.
    fn lack_of_proof(&self, task: &Task, id: &str, record: &RunRecord) -> Option<WhyEntryStays> {
        let within = record.run.options.made_within.filter(|_| task.needs_proof && task.is_preflight() && self.exists(id))?;
        match WhyEntryStays::unless_made_within(task.made, within) {
            Ok(made) if made.agrees_with(self.created_at, within) => None,
            Ok(_) => Some(WhyEntryStays::unproven_origin("AWS has another date")),
            Err(stays) => Some(stays),
        }
    }

    async fn gone_in(&self, paths: &[String]) -> Gone {
        let mut gone = Gone::default();
        for path in paths {
            for holder in marks::holders(&self.fixture.bucket.memory, path).await.unwrap() {
                if !holder.kind.is_choice()
                    && self.copies.is_none()
                    && !self.exists(&holder.source().physical_id.unwrap_or_default())
                {
                    gone.add(&holder);
                }
            }
        }
        gone
    }

    /// The bodies of all objects in this folder.
    fn stored_in(&self, folder: &str) -> String {
        self.fixture.everything().into_iter().filter(|(key, _)| key.starts_with(folder)).map(|(_, body)| body).collect()
    }
}
