//! Today's functions finish a run that a release began. `tests/released/*/unfinished` has the bucket in the middle of a
//! wave, and what the state machine had sent by then. An execution keeps the definition with which it started.

#![allow(clippy::unwrap_used, clippy::panic, reason = "a test fails by panicking")]

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ebb_core::ports::Services;
use ebb_core::record::RECORD_VERSION;
use ebb_core::record::leftovers::{List, SavedRow};
use ebb_core::{
    Bucket, Context, Current, DeleteError, Guardrails, Preflight, Progress, Provider, Put, Resource, Run, RunError, RunResult,
    When, migrate,
};
use ebb_testing::{MemoryBucket, SingleAccount, VirtualClock};
use ebb_worker::ProviderFactory;
use serde_json::{Value, from_value, json};

const LIST: &str = "ebb/leftovers/cdkd/OldUnfinished/us-east-1.json";

#[tokio::test(start_paused = true)]
async fn the_segment_of_d5b45fc_goes_on_to_the_end() {
    let app = Upgraded::new("d5b45fc").await;
    let output = app.finish().await;
    assert_eq!(output["result"], "Deleted", "{output}");
    assert_eq!(output["counts"], json!({"deleted": 5, "retained": 1, "skipped": 0, "failed": 0, "blocked": 0}));
    assert_eq!(*app.aws.deleted.lock().unwrap(), ["Carts", "Jobs", "Quick", "Slow"].map(str::to_owned).into());
    assert_eq!((app.state(), app.lock()), (None, None));
    assert_eq!(app.record()["recordVersion"], RECORD_VERSION);
}

#[tokio::test(start_paused = true)]
async fn the_keeper_settles_the_run_of_d5b45fc_after_a_stop() {
    let app = Upgraded::new("d5b45fc").await;
    app.settle().await;

    // A worker of d5b45fc has deleted `Quick`, and only its result in the bucket says so.
    assert_eq!(app.recorded_resources(), ["Archive", "Carts", "Jobs", "Slow"].map(str::to_owned).into());
    assert_eq!(app.lock(), None);
    let record = migrate::run_record(app.record().to_string().as_bytes()).unwrap();
    assert_eq!((record.ended.as_ref().unwrap().result, record.counts().deleted), (RunResult::Interrupted, 2));
}

#[tokio::test(start_paused = true)]
async fn the_table_whose_row_dc5b215_has_saved_is_listed_with_that_row() {
    assert_lists_the_saved_row("dc5b215", "20261228T132307275Z-f5bab62a").await;
}

#[tokio::test(start_paused = true)]
async fn the_table_whose_row_5835f0a_has_saved_is_listed_with_that_row() {
    assert_lists_the_saved_row("5835f0a", "20261229T172052822Z-f5bab62a").await;
}

#[tokio::test(start_paused = true)]
async fn the_orphan_that_f4f3730_has_found_is_listed_with_its_saved_row() {
    let list = finish_with_saved_rows("f4f3730", "20261231T015201933Z-f5bab62a").await;
    let [_, orphan] = &list.entries[..] else { panic!("{list:?}") };
    assert_eq!(orphan.saved_row, Some(SavedRow::Under("OldUnfinished/OrdersA9B65338@seen-420651d8336e".into())));
    let orphan = json!(orphan);
    assert_eq!([&orphan["kind"], &orphan["physicalId"]], ["orphan", "OldUnfinished-OrdersA9B65338"]);
    assert_eq!([&orphan["wasCandidate"], &orphan["confirmable"]], [true, true]);
}

#[tokio::test(start_paused = true)]
async fn the_begun_create_that_9f4a7f7_has_found_is_listed() {
    let list = finish_with_saved_rows("9f4a7f7", "20270101T025351361Z-f5bab62a").await;
    let [_, begun] = &list.entries[..] else { panic!("{list:?}") };
    let begun = json!(begun);
    assert_eq!([&begun["kind"], &begun["id"], &begun["lastSeen"]], ["orphan", "OldUnfinished/Alb16C2F182", "begun"]);
}

#[tokio::test(start_paused = true)]
async fn the_table_that_c2ee4aa_has_saved_stays_and_the_record_names_the_caller() {
    let app = Upgraded::new("c2ee4aa").await;
    let output = app.finish().await;
    assert_eq!(output["result"], "Deleted", "{output}");
    assert_eq!(output["saving"]["chosen"][0]["physicalId"], "OldUnfinished-Carts", "{output}");
    assert_eq!(*app.aws.deleted.lock().unwrap(), ["Slow".to_owned()].into());
    assert_eq!((app.state(), app.lock()), (None, None));
    assert_eq!(app.record()["recordVersion"], RECORD_VERSION);
    assert_eq!(app.record()["run"]["caller"], "root");

    let list = app.object(LIST).unwrap();
    let [archive, carts] = &list["entries"].as_array().unwrap()[..] else { panic!("{list}") };
    assert_eq!([&archive["savedRow"]["under"], &archive["cause"]], ["OldUnfinished/Archive", "deletionPolicy"]);
    assert_eq!([&carts["savedRow"]["under"], &carts["cause"]], ["OldUnfinished/Carts", "retainResources"]);
    let mark = app.object("ebb/retained/us-east-1/a9ce3350c2d3eff37fa72767137882bb.json").unwrap();
    assert_eq!([&mark["holders"][0]["kind"], &mark["holders"][0]["id"]], ["request", "OldUnfinished/Carts"]);
}

async fn assert_lists_the_saved_row(release: &str, run_id: &str) {
    let list = finish_with_saved_rows(release, run_id).await;
    assert_eq!(list.entries.len(), 1, "{list:?}");
}

/// Returns the list of leftovers, which has to begin with the retained table.
async fn finish_with_saved_rows(release: &str, run_id: &str) -> List {
    let app = Upgraded::new(release).await;
    let rows = format!("ebb/rows/cdkd/OldUnfinished/us-east-1/{run_id}.json");
    let saved = app.object(&rows).unwrap();
    assert_eq!(app.object(LIST), None);

    let output = app.finish().await;
    assert_eq!(output["result"], "Deleted", "{output}");
    assert_eq!(output["counts"], json!({"deleted": 3, "retained": 1, "skipped": 0, "failed": 0, "blocked": 0}));
    assert_eq!(*app.aws.deleted.lock().unwrap(), ["Carts", "Slow"].map(str::to_owned).into());
    assert_eq!((app.state(), app.lock()), (None, None));
    assert_eq!(app.record()["recordVersion"], RECORD_VERSION);

    let list = migrate::leftovers(app.object(LIST).unwrap().to_string().as_bytes()).unwrap();
    let [entry, ..] = &list.entries[..] else { panic!("{list:?}") };
    assert_eq!((&*entry.physical_id, &*entry.run_id), ("OldUnfinished-Archive", run_id));
    assert_eq!(entry.saved_row, Some(SavedRow::Under("OldUnfinished/Archive".into())));
    assert_eq!(app.object(&rows).unwrap()["resources"], saved["resources"]);
    list
}

#[tokio::test(start_paused = true)]
async fn the_keeper_settles_the_run_of_dc5b215_and_the_state_still_has_the_table() {
    assert_settles_with_the_table("dc5b215").await;
}

#[tokio::test(start_paused = true)]
async fn the_keeper_settles_the_run_of_5835f0a_and_the_state_still_has_the_table() {
    assert_settles_with_the_table("5835f0a").await;
}

#[tokio::test(start_paused = true)]
async fn the_keeper_settles_the_run_of_f4f3730_and_the_state_still_has_the_table() {
    assert_settles_with_the_table("f4f3730").await;
}

#[tokio::test(start_paused = true)]
async fn the_keeper_settles_the_run_of_9f4a7f7_and_the_state_still_has_the_table() {
    assert_settles_with_the_table("9f4a7f7").await;
}

#[tokio::test(start_paused = true)]
async fn the_keeper_settles_the_run_of_c2ee4aa_and_the_state_still_has_the_table() {
    assert_settles_with_the_table("c2ee4aa").await;
}

async fn assert_settles_with_the_table(release: &str) {
    let app = Upgraded::new(release).await;
    let before = app.state().unwrap();
    app.settle().await;

    assert_eq!(app.recorded_resources(), ["Archive", "Carts", "Slow"].map(str::to_owned).into());
    assert_eq!(app.state().unwrap()["resources"]["Archive"], before["resources"]["Archive"]);
    assert_eq!(app.lock(), None);
    let record = migrate::run_record(app.record().to_string().as_bytes()).unwrap();
    assert_eq!((record.ended.as_ref().unwrap().result, record.counts().deleted), (RunResult::Interrupted, 1));
}

/// Today's functions on the bucket of the unfinished run, at the time at which it was copied.
struct Upgraded {
    machine: Value,
    bucket: Arc<MemoryBucket>,
    services: Services,
    aws: Aws,
}

impl Upgraded {
    async fn new(release: &str) -> Self {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("released/{release}/unfinished"));
        let machine: Value = serde_json::from_slice(&fs::read(folder.join("machine.json")).unwrap()).unwrap();
        let clock = Arc::new(VirtualClock::starting_at(machine["now"].as_u64().unwrap()));
        let bucket = Arc::new(MemoryBucket::versioned("cdkd-state-000000000000", clock.clone()));
        for file in files(&folder.join("bucket")) {
            let key = file.strip_prefix(folder.join("bucket")).unwrap().to_str().unwrap();
            let metadata = machine["metadata"].get(key).map(|metadata| from_value(metadata.clone()).unwrap()).unwrap_or_default();
            bucket.put(key, Put { metadata, ..Put::json(fs::read(&file).unwrap()) }, When::Absent).await.unwrap();
        }
        let services = SingleAccount::new(bucket.clone()).services(clock);
        Upgraded { machine, bucket, services, aws: Aws::default() }
    }

    /// Does what the segment does from the recorded wave on, and returns the output.
    async fn finish(&self) -> Value {
        let planner = ebb_planner::Deps::new(self.services.clone(), guardrails());
        let mut request = self.machine["lastPlanRequest"].clone();
        let mut workers = self.machine["workerRequests"].as_array().unwrap().clone();
        request["step"] = workers[0]["task"]["step"].clone();
        for _ in 0..10 {
            let mut results = Vec::new();
            for worker in workers {
                results.push(self.worker(worker).await);
            }
            request["results"] = results.into();
            let mut plan = Box::pin(ebb_planner::handle(from_value(request.clone()).unwrap(), &planner)).await.unwrap();
            if plan["next"] == "finish" {
                return plan["output"].take();
            }
            self.services.clock.sleep(Duration::from_secs(plan["seconds"].as_u64().unwrap_or(0))).await;
            request["step"] = plan["step"].clone();
            let tasks = plan["tasks"].as_array().into_iter().flatten();
            workers = tasks.map(|task| json!({"action": "delete", "run": request["run"], "task": task, "retry": 0})).collect();
        }
        panic!("the run does not end: {}", self.record());
    }

    /// Does what the keeper does after a stop.
    async fn settle(&self) {
        let deps =
            ebb_finalizer::Deps { services: self.services.clone(), app: "ebb".into(), history_days: 365, guardrails: None };
        let finalizer = async |request: Value| ebb_finalizer::handle(from_value(request).unwrap(), &deps).await.unwrap();
        let run = &self.machine["lastPlanRequest"]["run"];
        finalizer(json!({"action": "close", "run": run})).await;
        self.services.clock.sleep(Duration::from_secs(75)).await;
        finalizer(json!({"action": "finish", "run": run, "last": true})).await;
    }

    async fn worker(&self, request: Value) -> Value {
        let deps =
            ebb_worker::Deps { services: self.services.clone(), providers: Arc::new(self.aws.clone()), guardrails: guardrails() };
        ebb_worker::answer(from_value(request).unwrap(), &deps).await.unwrap()
    }

    fn object(&self, key: &str) -> Option<Value> {
        self.bucket.snapshot().get(key).map(|body| serde_json::from_slice(body).unwrap())
    }

    fn run(&self) -> Run {
        from_value(self.machine["lastPlanRequest"]["run"].clone()).unwrap()
    }

    fn state(&self) -> Option<Value> {
        self.object(&format!("cdkd/{}/us-east-1/state.json", self.run().stack))
    }

    fn lock(&self) -> Option<Value> {
        self.object(&format!("cdkd/{}/us-east-1/lock.json", self.run().stack))
    }

    fn recorded_resources(&self) -> BTreeSet<String> {
        self.state().unwrap()["resources"].as_object().unwrap().keys().cloned().collect()
    }

    fn record(&self) -> Value {
        let run = self.run();
        self.object(&run.key().run_record(&run.run_id)).unwrap()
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
