//! The tests' fixture.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use async_trait::async_trait;
use ebb_api::payload::DeleteRequest;
use ebb_engine::lock::{Identity, LockBody};
use ebb_engine::{Guardrails, Task, TaskMode, TaskResult};
use ebb_model::provider::blockers::{Checked, Findings};
use ebb_model::provider::standing::{Standing, Tags};
use ebb_model::{
    Bucket, BucketError, BucketErrorKind, CallbackContext, Clock, Context, Current, DeleteError, Instant, Preflight, Progress,
    Provider, Resource, Run, RunError,
};
use ebb_runtime::Failure;
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, SingleAccount, VirtualClock};
use serde_json::{Value, json};

use crate::{Deps, ProviderFactory, handle};

pub(super) const T: Instant = Instant::from_millis(1_765_000_000_000);

/// What the provider does in one call.
type Behavior = Box<dyn Fn(&Resource, &Context<'_>) -> Result<Progress, DeleteError> + Send + Sync>;

/// A provider that does what the test sets, and records its calls.
#[derive(Default)]
pub(super) struct FakeProvider {
    pub(super) planned_calls: Mutex<VecDeque<Behavior>>,
    pub(super) preflight: Mutex<Option<Result<Preflight, DeleteError>>>,
    pub(super) blockers: Mutex<Findings>,
    /// The resource and the callback context of each call so far.
    pub(super) seen: Mutex<Vec<(Resource, CallbackContext)>>,
    pub(super) standing: Mutex<Option<Result<Standing, DeleteError>>>,
    /// The tags in AWS, by physical ID. Other resources have none.
    pub(super) tags: Mutex<Vec<(&'static str, Result<Tags, DeleteError>)>>,
    pub(super) created_at: Mutex<Option<Instant>>,
    pub(super) oldest_object: Mutex<Option<Instant>>,
    pub(super) protection: Mutex<Option<String>>,
    pub(super) shared_with: Mutex<Vec<String>>,
    /// How long each call takes.
    pub(super) takes_ms: AtomicU64,
}

#[async_trait]
impl Provider for FakeProvider {
    async fn delete(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Progress, DeleteError> {
        self.seen.lock().unwrap().push((resource.clone(), ctx.callback_context.clone()));
        ctx.clock.sleep(Duration::from_millis(self.takes_ms.load(Ordering::SeqCst))).await;
        let act = self.planned_calls.lock().unwrap().pop_front().expect("no call was expected");
        act(resource, ctx)
    }

    async fn current(&self, _: &Resource, _: &Context<'_>) -> Result<Current, DeleteError> {
        Ok(Current::created(*self.created_at.lock().unwrap()))
    }

    async fn has_object_before(&self, _: &Resource, _: &Context<'_>, time: Instant) -> Result<bool, DeleteError> {
        Ok(self.oldest_object.lock().unwrap().is_some_and(|at| at < time))
    }

    async fn preflight(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Preflight, DeleteError> {
        assert!(!ctx.fence.is_open() && ctx.fence.check().await.is_err(), "a preflight check must not change anything");
        self.seen.lock().unwrap().push((resource.clone(), ctx.callback_context.clone()));
        self.preflight.lock().unwrap().take().expect("no preflight check was expected")
    }

    async fn check(&self, resource: &Resource, ctx: &Context<'_>) -> Result<Checked, DeleteError> {
        let preflight = self.preflight(resource, ctx).await?;
        Ok(Checked { preflight, blockers: self.blockers.lock().unwrap().clone(), bookmark: None })
    }

    async fn protection(&self, _: &Resource, _: &Context<'_>) -> Result<Option<String>, DeleteError> {
        Ok(self.protection.lock().unwrap().clone())
    }

    async fn shared_with(&self, _: &Resource, _: &Context<'_>) -> Result<Vec<String>, DeleteError> {
        Ok(self.shared_with.lock().unwrap().clone())
    }

    async fn standing(&self, _: &Resource, _: &Context<'_>) -> Result<Standing, DeleteError> {
        self.standing.lock().unwrap().take().expect("no leftover was expected")
    }

    async fn tags(&self, resource: &Resource, _: &Context<'_>) -> Result<Tags, DeleteError> {
        let all = self.tags.lock().unwrap();
        all.iter().find(|(id, _)| *id == resource.physical_id).map_or(Ok(Tags::new()), |(_, tags)| tags.clone())
    }

    async fn set_protection(&self, _: &Resource, _: &Context<'_>, _: Option<&str>) -> Result<Option<Progress>, DeleteError> {
        Ok(None)
    }
}

/// Counts the reads, and can slow them down or let them fail.
pub(super) struct Reads {
    clock: VirtualClock,
    pub(super) lock_reads: AtomicU64,
    pub(super) state_reads: AtomicU64,
    pub(super) state_bytes: AtomicU64,
    pub(super) state_takes_ms: AtomicU64,
    /// Reads of keys with this ending fail.
    pub(super) fails: Mutex<Option<(&'static str, BucketErrorKind)>>,
}

impl Reads {
    fn new(clock: VirtualClock) -> Self {
        Reads {
            clock,
            lock_reads: AtomicU64::new(0),
            state_reads: AtomicU64::new(0),
            state_bytes: AtomicU64::new(0),
            state_takes_ms: AtomicU64::new(0),
            fails: Mutex::new(None),
        }
    }
}

impl FaultRules for Reads {
    async fn meet<T: Send>(
        &self,
        _: &MemoryBucket,
        call: Call<'_>,
        request: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        let is_result = call.operation == "PutObject" && call.key.starts_with("ebb/results/");
        assert!(
            call.operation == "GetObject" || call.operation.starts_with("List") || is_result,
            "the worker writes only its results: {call}"
        );
        if call.key.ends_with("/lock.json") {
            self.lock_reads.fetch_add(1, Ordering::SeqCst);
        }
        if call.key.ends_with("/state.json") {
            self.state_reads.fetch_add(1, Ordering::SeqCst);
            self.clock.sleep(Duration::from_millis(self.state_takes_ms.load(Ordering::SeqCst))).await;
        }
        match *self.fails.lock().unwrap() {
            Some((ending, kind)) if call.key.ends_with(ending) => return Err(call.fails(kind)),
            _ => {}
        }
        request.await
    }

    fn gives(&self, key: &str, bytes: usize) {
        if key.ends_with("/state.json") {
            self.state_bytes.fetch_add(bytes as u64, Ordering::SeqCst);
        }
    }
}

/// Returns the same provider for all runs.
struct SameProvider(Arc<FakeProvider>);

#[async_trait]
impl ProviderFactory for SameProvider {
    async fn provider(&self, _: &Run, region: &str, _: Arc<dyn Bucket>) -> Result<Arc<dyn Provider>, RunError> {
        assert_eq!(region, "us-west-2");
        Ok(self.0.clone())
    }
}

pub(crate) struct Fixture {
    pub(super) clock: VirtualClock,
    pub(super) store: Arc<FaultyBucket<Reads>>,
    pub(super) provider: Arc<FakeProvider>,
    pub(crate) request: DeleteRequest,
    account: Arc<SingleAccount>,
    pub(super) deps: Deps,
}

/// The stack `Orders` with a queue and an open lock of the run.
pub(crate) fn fixture() -> Fixture {
    let clock = VirtualClock::starting_at(T);
    let memory = MemoryBucket::versioned("state", Arc::new(clock));
    let store = Arc::new(FaultyBucket { memory, rules: Reads::new(clock) });
    let (provider, account) = (Arc::new(FakeProvider::default()), SingleAccount::new(store.clone()));
    let run: Run = serde_json::from_value(json!({
        "runId": "20261130T154512123Z-1a2b3c4d", "execution": "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:t",
        "owner": "ebb@123456789012:us-east-1/ebb-teardown/t", "timestamp": T - Duration::from_mins(1), "account": "123456789012",
        "bucket": "state", "bucketRegion": "us-east-1", "prefix": "cdkd", "stack": "Orders", "region": "us-west-2", "dryRun": false
    }))
    .unwrap();
    let task = Task {
        stack_question: None,
        own_since: Instant::EPOCH,
        needs_proof: false,
        made: None,
        admitted: Vec::new(),
        staying_records: Vec::new(),
        id: "Orders/Queue".into(),
        resource_type: "AWS::SQS::Queue".into(),
        step: 4,
        started_at: T - Duration::from_secs(5),
        deployed_at: Instant::EPOCH,
        parent_stays: false,
        mode: TaskMode::Delete,
        own_contents: None,
        whole_goes: false,
        own_entries_only: false,
        protection_stays: false,
        own_workloads: None,
        snapshots: 0,
        asks_for_copies: false,

        asks_for_key_use: false,
        owner: None,
        may_empty: Vec::new(),

        callback_context: CallbackContext::default(),
        max_wait: Duration::ZERO,
        span: None,
    };
    let guardrails = Guardrails::from_vars(|name| (name == "EBB_APP").then(|| "ebb".to_owned())).unwrap();
    let deps =
        Deps { services: account.services(Arc::new(clock)), providers: Arc::new(SameProvider(provider.clone())), guardrails };
    let fixture = Fixture { clock, store, provider, request: DeleteRequest { run, task, retry: 0 }, account, deps };
    fixture.state("Orders", json!({ "Queue": row("AWS::SQS::Queue", "https://q/orders", json!({})) }));
    fixture.lock("Orders", &LockBody::open(&fixture.identity(), T).to_json());
    fixture
}

pub(super) fn row(resource_type: &str, physical_id: &str, properties: Value) -> Value {
    json!({ "resourceType": resource_type, "physicalId": physical_id, "properties": properties })
}

impl Fixture {
    pub(super) fn identity(&self) -> Identity {
        Identity::from_run(&self.request.run)
    }

    /// Writes a stack's state.
    pub(super) fn state(&self, stack: &str, resources: Value) {
        let state = json!({ "version": 8, "stackName": stack, "region": "us-west-2", "resources": resources, "outputs": {} });
        self.store.memory.raw_put(&self.request.run.key().sibling(stack).state(), state.to_string());
    }

    /// Writes a stack's lock.
    pub(super) fn lock(&self, stack: &str, body: &str) {
        self.store.memory.raw_put(&self.request.run.key().sibling(stack).lock(), body.to_owned());
    }

    /// Sets the answer of the provider's next call.
    pub(super) fn will_return(&self, answer: Result<Progress, DeleteError>) {
        self.will_do(move |_, _| answer.clone());
    }

    /// Sets what the provider does in its next call.
    pub(super) fn will_do(&self, act: impl Fn(&Resource, &Context<'_>) -> Result<Progress, DeleteError> + Send + Sync + 'static) {
        self.provider.planned_calls.lock().unwrap().push_back(Box::new(act));
    }

    pub(super) fn refuse(&self, run_error: RunError) {
        self.account.refuses(Some(run_error));
    }

    pub(super) async fn handle(&self) -> Result<TaskResult, Failure> {
        handle(self.request.clone(), &self.deps).await
    }

    pub(super) async fn delete(&self) -> TaskResult {
        let result = self.handle().await.unwrap();
        assert_eq!((result.id.as_str(), result.step), (self.request.task.id.as_str(), 4));
        assert!(serde_json::to_vec(&result).unwrap().len() <= TaskResult::MAX_BYTES);
        result
    }

    /// How often the provider was called.
    pub(super) fn call_count(&self) -> usize {
        self.provider.seen.lock().unwrap().len()
    }

    /// Sets the properties of the queue.
    pub(super) fn properties(&self, properties: Value) {
        self.state("Orders", json!({ "Queue": row("AWS::SQS::Queue", "https://q/orders", properties) }));
    }
}
