//! A run that an update has cut off is not lost. `tests/released/*/unfinished` has the bucket in the middle of a wave. Either a new
//! keeper settles the run from its record, or its lock expires, and the next teardown ends it and finishes the stack.

#![allow(clippy::unwrap_used, clippy::panic, reason = "a test fails by panicking")]

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ebb_api::payload::{DeleteRequest, PlanAnswer, PlanRequest, PlannerRequest, WorkerRequest};
use ebb_engine::lock::TTL;
use ebb_engine::stored::list::{Entry, Kind, List, SavedRow};
use ebb_engine::stored::record::RECORD_VERSION;
use ebb_engine::{Guardrails, RunRecord, migrate};
use ebb_model::aws::Services;
use ebb_model::{
    Bucket, Context, Current, DeleteError, ExecutionArn, Instant, Preflight, Progress, Provider, Put, Resource, Run, RunError,
    RunResult, When, run_id,
};
use ebb_testing::{MemoryBucket, SingleAccount, VirtualClock};
use ebb_worker::ProviderFactory;
use serde_json::{Value, from_value, json};

const LIST: &str = "ebb/leftovers/cdkd/OldUnfinished/us-east-1.json";

/// Each has retained the table `Archive`, and saved its row.
const WITH_SAVED_ROWS: [&str; 6] = ["dc5b215", "5835f0a", "f4f3730", "9f4a7f7", "c2ee4aa", "bf7169e"];

#[tokio::test(start_paused = true)]
async fn the_next_teardown_ends_the_run_of_d5b45fc_with_the_result_that_only_the_bucket_has() {
    let app = Upgraded::new("d5b45fc").await;
    let output = app.tear_down_again().await;
    assert_eq!(output["result"], "Deleted", "{output}");
    assert_eq!((app.state(), app.lock()), (None, None));
    // A worker has deleted `Quick` after the last plan.
    let record = app.record();
    assert_eq!((record.ended.as_ref().unwrap().result, record.counts().deleted), (RunResult::Interrupted, 2));
    assert_eq!(app.object(&app.run.key().run_record(&app.run.run_id)).unwrap()["recordVersion"], RECORD_VERSION);
    assert!(!app.bucket.snapshot().keys().any(|key| key.starts_with("ebb/results/")));
}

#[tokio::test(start_paused = true)]
async fn the_keeper_settles_the_run_of_d5b45fc() {
    let app = Upgraded::new("d5b45fc").await;
    app.settle().await;

    assert_eq!(app.recorded_resources(), ["Archive", "Carts", "Jobs", "Slow"].map(str::to_owned).into());
    assert_eq!(app.lock(), None);
    let record = app.record();
    assert_eq!((record.ended.as_ref().unwrap().result, record.counts().deleted), (RunResult::Interrupted, 2));
}

#[tokio::test(start_paused = true)]
async fn the_next_teardown_finishes_the_stack_and_lists_the_retained_table_with_its_row() {
    for release in WITH_SAVED_ROWS {
        let app = Upgraded::new(release).await;
        let table = app.state().unwrap()["resources"]["Archive"].take();
        let list = app.finish_stack().await;
        let entry = list.entries.iter().find(|entry| entry.physical_id == "OldUnfinished-Archive").unwrap();
        assert_eq!(app.saved_row(entry)["properties"], table["properties"], "{release}");
        assert!(app.aws.deleted.lock().unwrap().contains("Slow") && app.record().ended.is_some(), "{release}");
    }
}

/// The bucket has no events of cdkd any more, so only the old record tells of these two.
#[tokio::test(start_paused = true)]
async fn the_next_teardown_lists_what_only_the_old_run_has_found() {
    let app = Upgraded::new("f4f3730").await;
    let list = app.finish_stack().await;
    let orphan = list.entries.iter().find(|entry| entry.kind == Kind::Orphan).unwrap();
    assert_eq!(orphan.physical_id, "OldUnfinished-OrdersA9B65338");
    assert_eq!(app.saved_row(orphan)["physicalId"], "OldUnfinished-OrdersA9B65338");

    let list = Upgraded::new("9f4a7f7").await.finish_stack().await;
    let begun = json!(list.entries.iter().find(|entry| entry.kind == Kind::Orphan).unwrap());
    assert_eq!([&begun["id"], &begun["lastSeen"]], ["OldUnfinished/Alb16C2F182", "begun"]);
}

#[tokio::test(start_paused = true)]
async fn the_table_that_c2ee4aa_has_saved_stays_although_the_next_teardown_does_not_name_it() {
    let app = Upgraded::new("c2ee4aa").await;
    let list = app.finish_stack().await;
    assert_eq!(*app.aws.deleted.lock().unwrap(), ["Slow".to_owned()].into());
    assert!(list.entries.iter().any(|entry| entry.physical_id == "OldUnfinished-Carts" && entry.is_saved()), "{list:?}");
    assert_eq!(app.record().run.caller.as_deref(), Some("root"));
}

#[tokio::test(start_paused = true)]
async fn the_keeper_settles_the_run_and_the_state_still_has_the_table() {
    for release in WITH_SAVED_ROWS {
        let app = Upgraded::new(release).await;
        let before = app.state().unwrap();
        app.settle().await;

        // Only `First` has a result. A delete that has begun without one leaves its resource in the state.
        let mut left = BTreeSet::from(["Archive", "Carts", "Slow"].map(str::to_owned));
        left.extend(before["resources"].get("Beside").map(|_| "Beside".to_owned()));
        assert_eq!(app.recorded_resources(), left, "{release}");
        assert_eq!(app.state().unwrap()["resources"]["Archive"], before["resources"]["Archive"]);
        assert_eq!(app.lock(), None);
        let record = app.record();
        assert_eq!((record.ended.as_ref().unwrap().result, record.counts().deleted), (RunResult::Interrupted, 1));
    }
}

/// Today's functions on the bucket of the unfinished run, at the time at which it was copied.
struct Upgraded {
    /// The run that was cut off.
    run: Run,
    bucket: Arc<MemoryBucket>,
    services: Services,
    aws: Aws,
}

impl Upgraded {
    async fn new(release: &str) -> Self {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("released/{release}/unfinished"));
        let machine: Value = serde_json::from_slice(&fs::read(folder.join("machine.json")).unwrap()).unwrap();
        let clock = Arc::new(VirtualClock::starting_at(Instant::from_json(&machine["now"]).unwrap()));
        let bucket = Arc::new(MemoryBucket::versioned("cdkd-state-000000000000", clock.clone()));
        for file in files(&folder.join("bucket")) {
            let key = file.strip_prefix(folder.join("bucket")).unwrap().to_str().unwrap();
            let metadata = machine["metadata"].get(key).map(|metadata| from_value(metadata.clone()).unwrap()).unwrap_or_default();
            bucket.put(key, Put { metadata, ..Put::json(fs::read(&file).unwrap()) }, When::Absent).await.unwrap();
        }
        let services = SingleAccount::new(bucket.clone()).services(clock);
        let snapshot = bucket.snapshot();
        let records =
            snapshot.iter().filter(|(key, _)| key.starts_with("ebb/runs/")).map(|(_, body)| migrate::run_record(body).unwrap());
        let run = records.map(|record| record.run).find(|run| !run.dry_run).unwrap();
        Upgraded { run, bucket, services, aws: Aws::default() }
    }

    /// Returns the list of leftovers after the next teardown.
    async fn finish_stack(&self) -> List {
        let output = self.tear_down_again().await;
        assert_eq!((&output["result"], self.state(), self.lock()), (&json!("Deleted"), None, None), "{output}");
        migrate::leftovers(self.object(LIST).unwrap().to_string().as_bytes()).unwrap()
    }

    /// Waits until the lock has expired, does what the state machines do for a plain request, and returns the output.
    async fn tear_down_again(&self) -> Value {
        let clock = &*self.services.clock;
        clock.sleep(2 * TTL).await;
        let (execution, timestamp) = (format!("{}-again", self.run.execution), clock.now());
        let Run { account, bucket, bucket_region, prefix, stack, region, .. } = self.run.clone();
        let (run_id, owner) = (run_id(&execution, timestamp), ExecutionArn::parse(&execution).unwrap().owner());
        let run =
            Run { run_id, execution, owner, timestamp, account, bucket, bucket_region, prefix, stack, region, ..Run::default() };
        ebb_store::lock::acquire_all(&*self.bucket, clock, &run).await.unwrap();

        let planner = ebb_service::deps::PlannerDeps::new(self.services.clone(), guardrails());
        let mut request = PlanRequest { run: run.clone(), segment: 1, step: 0, errors_since: None, results: Vec::new() };
        for _ in 0..10 {
            let plan = ebb_service::handlers::planner::handle(PlannerRequest::Plan(Box::new(request.clone())), &planner);
            let plan: PlanAnswer = from_value(Box::pin(plan).await.unwrap()).unwrap();
            if let Some(output) = plan.output {
                return output;
            }
            clock.sleep(Duration::from_secs(plan.seconds.unwrap_or(0))).await;
            (request.step, request.results) = (plan.step, Vec::new());
            for task in plan.tasks {
                let result = self.worker(DeleteRequest { run: run.clone(), task, retry: 0 }).await;
                request.results.push(from_value(result).unwrap());
            }
        }
        panic!("the run does not end: {:?}", self.object(&run.key().run_record(&run.run_id)));
    }

    /// Does what the keeper does after its teardown has failed.
    async fn settle(&self) {
        let deps = ebb_service::deps::FinalizerDeps {
            services: self.services.clone(),
            app: "ebb".into(),
            history_days: 365,
            guardrails: None,
        };
        let finalizer =
            async |request: Value| ebb_service::handlers::finalizer::handle(from_value(request).unwrap(), &deps).await.unwrap();
        let run = &self.run;
        finalizer(json!({"action": "close", "run": run})).await;
        self.services.clock.sleep(Duration::from_secs(75)).await;
        finalizer(json!({"action": "finish", "run": run, "last": true})).await;
    }

    async fn worker(&self, request: DeleteRequest) -> Value {
        let deps =
            ebb_worker::Deps { services: self.services.clone(), providers: Arc::new(self.aws.clone()), guardrails: guardrails() };
        ebb_worker::answer(WorkerRequest::Delete(Box::new(request)), &deps).await.unwrap()
    }

    fn object(&self, key: &str) -> Option<Value> {
        self.bucket.snapshot().get(key).map(|body| serde_json::from_slice(body).unwrap())
    }

    fn saved_row(&self, entry: &Entry) -> Value {
        let Some(SavedRow::Under(name)) = &entry.saved_row else { panic!("{entry:?}") };
        self.object(&self.run.key().saved_rows(&entry.run_id)).unwrap()["resources"][name].take()
    }

    fn state(&self) -> Option<Value> {
        self.object(&format!("cdkd/{}/us-east-1/state.json", self.run.stack))
    }

    fn lock(&self) -> Option<Value> {
        self.object(&format!("cdkd/{}/us-east-1/lock.json", self.run.stack))
    }

    fn recorded_resources(&self) -> BTreeSet<String> {
        self.state().unwrap()["resources"].as_object().unwrap().keys().cloned().collect()
    }

    fn record(&self) -> RunRecord {
        migrate::run_record(&self.bucket.snapshot()[&self.run.key().run_record(&self.run.run_id)]).unwrap()
    }
}

fn guardrails() -> Guardrails {
    Guardrails::from_vars(|name| (name == "EBB_APP").then(|| "ebb".to_owned())).unwrap()
}

fn files(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    entries.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

/// Deletes every resource at once, and remembers which.
#[derive(Clone, Default)]
struct Aws {
    deleted: Arc<Mutex<BTreeSet<String>>>,
}

#[async_trait]
impl ProviderFactory for Aws {
    async fn provider(&self, _: &Run, _: &str, _: Arc<dyn Bucket>) -> Result<Arc<dyn Provider>, RunError> {
        Ok(Arc::new(self.clone()))
    }
}

#[async_trait]
impl Provider for Aws {
    async fn delete(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Progress, DeleteError> {
        ctx.fence.check().await?;
        self.deleted.lock().unwrap().insert(resource.logical_id.clone());
        Ok(Progress::DELETED)
    }

    async fn current(&self, _: &Resource, _: &Context<'_>) -> Result<Current, DeleteError> {
        Ok(Current::default())
    }

    async fn preflight(&self, _: &Resource, _: &Context<'_>) -> Result<Preflight, DeleteError> {
        Ok(Preflight::Clear)
    }

    async fn protection(&self, _: &Resource, _: &Context<'_>) -> Result<Option<String>, DeleteError> {
        Ok(None)
    }

    async fn set_protection(&self, _: &Resource, _: &Context<'_>, _: Option<&str>) -> Result<Option<Progress>, DeleteError> {
        Ok(None)
    }
}
