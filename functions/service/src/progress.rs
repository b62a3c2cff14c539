//! How far the running teardowns are.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use ebb_api::list::{Deleting, HeldLock, HowFar};
use ebb_api::progress::waits::Wait;
use ebb_api::progress::{Awaited, ResourceProgress, RunProgress};
use ebb_engine::Graph;
use ebb_engine::lock::{Identity, Reading};
use ebb_model::{ExecutionArn, Instant, Result, Run, RunError, StackRef, text};
use ebb_runtime::machines::Machine;
use ebb_runtime::runs::run_in;
use ebb_store::cdkd::state_file;
use ebb_store::{lock, record, try_at_once};

use crate::overview::OverviewDeps;
use crate::overview::site::Site;

pub const MAX_RUNNING: i32 = 50;

pub struct Teardown {
    pub run: Arc<Run>,
    pub started_at: Instant,
    /// Whether its stack is one of the site. Other stacks can have the same name.
    pub is_listed: bool,
    /// `None` if the stack is in another account, or if nothing is planned yet.
    pub progress: Option<TeardownProgress>,
}

pub struct TeardownProgress {
    pub how_far: HowFar,
    /// The deletes in progress, the longest first.
    pub active: Vec<Active>,
    /// The resources that wait for more than the end of their delete.
    pub waiting: Vec<ResourceProgress>,
}

pub struct Active {
    pub name: String,
    pub construct_path: Option<String>,
    pub resource_type: String,
    pub took: Duration,
    /// Nine of ten deletes of this type take less time. `None` unless this one has taken longer.
    pub usual: Option<Duration>,
}

impl Teardown {
    pub(crate) fn is_of(&self, stack: &StackRef) -> bool {
        self.is_listed && self.run.key().stack_ref() == *stack
    }

    /// Returns the execution and its progress, as the list of stacks shows them.
    pub(crate) fn deleting(&self) -> Deleting {
        Deleting { execution: self.run.execution.clone(), progress: self.progress.as_ref().map(|progress| progress.how_far) }
    }
}

/// All running teardowns that have taken, or wait for, the lock of their stack.
pub async fn teardowns(site: Option<&Site>, deps: &OverviewDeps) -> Result<Vec<Teardown>> {
    let listed = deps.machines.list(Machine::Teardown, true, MAX_RUNNING).await?;
    let read = listed.into_iter().map(|listed| async move {
        let Some(run) = run_of(&listed.execution, listed.started_at, deps).await? else { return Ok(None) };
        let is_listed = site.is_some_and(|site| site.lists(run.target.as_ref(), Some(&run.bucket), &run.prefix));
        let progress = progress(&run, site, deps).await?;
        Ok(Some(Teardown { run, started_at: listed.started_at, is_listed, progress }))
    });
    Ok(try_at_once::<_, RunError>(read).await?.into_iter().flatten().collect())
}

/// The run of an execution, as its keeper has it. A dry run has no keeper.
pub(crate) async fn run_of(execution: &str, started_at: Instant, deps: &OverviewDeps) -> Result<Option<Arc<Run>>> {
    if let Some(run) = deps.runs.get(execution) {
        return Ok(Some(run));
    }
    let Some(arn) = ExecutionArn::parse(execution) else { return Ok(None) };
    let keeper = deps.services.executions.describe(&arn.keeper()).await?;
    let run = keeper.and_then(|keeper| run_in(&keeper)).filter(|run| run.is_of(&arn, execution, started_at));
    let Some(run) = run.map(Arc::from) else { return Ok(None) };
    deps.runs.insert(execution, Arc::clone(&run));
    Ok(Some(run))
}

/// Returns what the run waits for other than AWS: the end of a pause or, with `lockWait`, a lock that it does not hold.
pub async fn wait(run: &Run, deps: &OverviewDeps) -> Result<Option<Wait>> {
    if deps.guardrails.paused {
        return Ok(Some(Wait::Pause));
    }
    if run.options.lock_wait == 0 {
        return Ok(None);
    }
    let (bucket, identity) = (deps.services.accounts.bucket(run).await?, Identity::from_run(run));
    let until = run.timestamp + Duration::from_secs(run.options.lock_wait);
    for key in std::iter::once(run.key()).chain(lock::tree(&*bucket, run).await?) {
        let Some(object) = bucket.get(&key.lock()).await? else { continue };
        if !matches!(Reading::parse(&object.body), Reading::Lock(held) if held.is(&identity)) {
            return Ok(Some(Wait::Lock {
                stack: key.stack,
                lock: HeldLock::from_object(&object, deps.services.clock.now()),
                until,
            }));
        }
    }
    Ok(None)
}

/// Reads how far the run is, or returns `None` if it is not in the site's bucket or has no record yet.
async fn progress(run: &Run, site: Option<&Site>, deps: &OverviewDeps) -> Result<Option<TeardownProgress>> {
    let Some(bucket) = site.map(|site| &*site.bucket).filter(|bucket| bucket.name() == run.bucket) else { return Ok(None) };
    let Some(recorded) = record::read(bucket, run).await? else { return Ok(None) };
    let record = recorded.record;
    let graph = state_file::graph(bucket, &record).await;
    let RunProgress { resources, time_left, .. } = RunProgress::from_record(&record, graph.as_ref(), deps.services.clock.now());
    let usual: HashMap<&str, Duration> =
        graph.iter().flat_map(Graph::nodes).map(|node| (node.id.as_str(), usual(node))).collect();
    let own = format!("{}/", run.stack);
    let waiting = resources.iter().filter(|one| one.wait.is_some_and(|wait| wait.awaited != Awaited::Delete)).cloned().collect();
    let mut active = Vec::new();
    for ((id, row), resource) in record.resources.iter().zip(resources) {
        if !row.is_being_deleted() {
            continue;
        }
        let Some(took) = resource.took else { continue };
        active.push(Active {
            name: text::display(id.strip_prefix(&own).unwrap_or(id)),
            construct_path: row.construct_path.clone(),
            resource_type: resource.resource_type,
            took,
            usual: usual.get(id.as_str()).copied().filter(|usual| took > *usual),
        });
    }
    active.sort_by(|a, b| (b.took, &a.name).cmp(&(a.took, &b.name)));
    let how_far = HowFar { deleted: record.counts().deleted, resources: record.resources.len(), time_left };
    Ok(Some(TeardownProgress { how_far, active, waiting }))
}

/// Returns the time within which nine of ten deletes of such a resource end, but at least 30 seconds. A few seconds more or less
/// are nothing to tell a person about.
fn usual(node: &ebb_engine::Node) -> Duration {
    let seconds = ebb_catalog::find(&node.row.resource_type).times_of(&node.row.properties).p90;
    Duration::from_secs(u64::from(seconds.max(30)))
}
