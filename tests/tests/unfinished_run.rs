//! Today's functions finish a run that d5b45fc began. `tests/released/d5b45fc/unfinished` has the bucket in the middle of the third
//! wave, and what the state machine had sent by then. An execution keeps the definition with which it started.

#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ebb_core::ports::Services;
use ebb_core::record::RECORD_VERSION;
use ebb_core::{
    Bucket, Context, Current, DeleteError, Guardrails, Preflight, Progress, Provider, Put, Resource, Run, RunError, RunRecord,
    RunResult, When,
};
use ebb_testing::{MemoryBucket, SingleAccount, VirtualClock};
use ebb_worker::ProviderFactory;
use serde_json::{Value, from_value, json};

const STATE: &str = "cdkd/Shop/us-east-1/state.json";
const LOCK: &str = "cdkd/Shop/us-east-1/lock.json";

#[tokio::test(start_paused = true)]
async fn the_segment_goes_on_to_the_end() {
    let app = Upgraded::new().await;
    let planner = ebb_planner::Deps::new(app.services.clone(), guardrails());
    let mut request = app.machine["lastPlanRequest"].clone();
    let mut workers = app.machine["workerRequests"].as_array().unwrap().clone();
    request["step"] = workers[0]["task"]["step"].clone();
    let mut plan = Value::Null;
    for _ in 0..10 {
        let mut results = Vec::new();
        for worker in workers {
            results.push(app.worker(worker).await);
        }
        request["results"] = results.into();
        plan = Box::pin(ebb_planner::handle(from_value(request.clone()).unwrap(), &planner)).await.unwrap();
        if plan["next"] == "finish" {
            break;
        }
        app.services.clock.sleep(Duration::from_secs(plan["seconds"].as_u64().unwrap_or(0))).await;
        request["step"] = plan["step"].clone();
        let tasks = plan["tasks"].as_array().into_iter().flatten();
        workers = tasks.map(|task| json!({"action": "delete", "run": request["run"], "task": task, "retry": 0})).collect();
    }
    assert_eq!(plan["output"]["result"], "Deleted", "{plan}");
    assert_eq!(plan["output"]["counts"], json!({"deleted": 5, "retained": 1, "skipped": 0, "failed": 0, "blocked": 0}));
    assert_eq!(*app.aws.deleted.lock().unwrap(), ["Carts", "Jobs", "Quick", "Slow"].map(str::to_owned).into());
    assert_eq!((app.object(STATE), app.object(LOCK)), (None, None));
    assert_eq!(app.record()["recordVersion"], RECORD_VERSION);
}

#[tokio::test(start_paused = true)]
async fn the_keeper_settles_it_after_a_stop() {
    let app = Upgraded::new().await;
    let deps = ebb_finalizer::Deps { services: app.services.clone(), app: "ebb".into(), history_days: 365, guardrails: None };
    let finalizer = async |request: Value| ebb_finalizer::handle(from_value(request).unwrap(), &deps).await.unwrap();
    let run = &app.machine["lastPlanRequest"]["run"];
    finalizer(json!({"action": "close", "run": run})).await;
    app.services.clock.sleep(Duration::from_secs(75)).await;
    finalizer(json!({"action": "finish", "run": run, "last": true})).await;

    // A worker of d5b45fc has deleted `Quick`, and only its result in the bucket says so.
    let state = app.object(STATE).unwrap();
    let left: BTreeSet<&str> = state["resources"].as_object().unwrap().keys().map(String::as_str).collect();
    assert_eq!(left, ["Archive", "Carts", "Jobs", "Slow"].into());
    assert_eq!(app.object(LOCK), None);
    let record = RunRecord::parse(app.record().to_string().as_bytes()).unwrap();
    assert_eq!((record.ended.as_ref().unwrap().result, record.counts().deleted), (RunResult::Interrupted, 2));
}

/// Today's functions on the bucket of the unfinished run, at the time at which it was copied.
struct Upgraded {
    machine: Value,
    bucket: Arc<MemoryBucket>,
    services: Services,
    aws: Aws,
}

impl Upgraded {
    async fn new() -> Self {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("released/d5b45fc/unfinished");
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

    async fn worker(&self, request: Value) -> Value {
        let deps =
            ebb_worker::Deps { services: self.services.clone(), providers: Arc::new(self.aws.clone()), guardrails: guardrails() };
        ebb_worker::answer(from_value(request).unwrap(), &deps).await.unwrap()
    }

    fn object(&self, key: &str) -> Option<Value> {
        self.bucket.snapshot().get(key).map(|body| serde_json::from_slice(body).unwrap())
    }

    fn record(&self) -> Value {
        let run: Run = from_value(self.machine["lastPlanRequest"]["run"].clone()).unwrap();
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
