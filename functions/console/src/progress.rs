//! How far the running teardowns are.

use std::collections::HashMap;
use std::sync::{Arc, PoisonError};

use ebb_core::{CriticalPath, ExecutionArn, Graph, Run};
use ebb_runtime::runs::run_in;
use ebb_store::{record_file, state_file};

use crate::prelude::*;

pub(crate) const MAX_RUNNING: i32 = 50;

pub(crate) struct Teardown {
    pub(crate) run: Arc<Run>,
    pub(crate) started_at: Millis,
    is_listed: bool,
    /// `None` if the stack is in another account, or if nothing is planned yet.
    pub(crate) progress: Option<Progress>,
}

pub(crate) struct Progress {
    deleted: usize,
    all: usize,
    /// The deletes in progress, the longest first.
    pub(crate) active: Vec<Active>,
    /// The typical time until the end.
    pub(crate) left: Option<Millis>,
}

pub(crate) struct Active {
    pub(crate) name: String,
    pub(crate) construct_path: Option<String>,
    pub(crate) resource_type: String,
    pub(crate) ms: Millis,
    /// Nine of ten deletes of this type take less time. `None` unless this one has taken longer.
    pub(crate) usual: Option<Millis>,
}

impl Teardown {
    pub(crate) fn is_of(&self, stack: &StackRef) -> bool {
        self.is_listed && self.run.key().stack_ref() == *stack
    }

    pub(crate) fn bar(&self) -> Markup {
        let Some(progress) = &self.progress else {
            let hint = if self.is_listed { "It has not deleted anything yet." } else { "Its execution shows how far it is." };
            return html! { div.small.soft { (hint) } };
        };
        let percent = 100.0 * progress.deleted as f64 / progress.all.max(1) as f64;
        html! {
            div.progress { i style=(format!("width:{percent:.1}%")) {} }
            div.small.soft {
                (progress.deleted) " of " (progress.all) " deleted"
                @if let Some(left) = progress.left { ", about " (roughly(left)) " left" }
            }
        }
    }
}

/// All running teardowns that have taken, or wait for, the lock of their stack.
pub(crate) async fn teardowns(deps: &Deps) -> Result<Vec<Teardown>> {
    let listed = deps.machines.list(Machine::Teardown, true, MAX_RUNNING).await?;
    let read = listed.into_iter().map(|listed| async move {
        let Some(run) = run_of(&listed.execution, listed.started_at, deps).await? else { return Ok(None) };
        let is_listed = deps.location().await?.lists(run.target.as_ref(), Some(&run.bucket), &run.prefix);
        let progress = progress(&run, deps).await?;
        Ok(Some(Teardown { run, started_at: listed.started_at, is_listed, progress }))
    });
    Ok(try_at_once::<_, RunError>(read).await?.into_iter().flatten().collect())
}

/// The run of an execution, as its keeper has it. A dry run has no keeper.
pub(crate) async fn run_of(execution: &str, started_at: Millis, deps: &Deps) -> Result<Option<Arc<Run>>> {
    let known = || deps.runs.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(run) = known().get(execution).cloned() {
        return Ok(Some(run));
    }
    let Some(arn) = ExecutionArn::parse(execution) else { return Ok(None) };
    let keeper = deps.services.executions.describe(&arn.keeper()).await?;
    let run = keeper.and_then(|keeper| run_in(&keeper)).filter(|run| run.is_of(&arn, execution, started_at));
    let Some(run) = run.map(Arc::from) else { return Ok(None) };
    known().insert(execution.to_owned(), Arc::clone(&run));
    Ok(Some(run))
}

async fn progress(run: &Run, deps: &Deps) -> Result<Option<Progress>> {
    let bucket = &*deps.location().await?.bucket;
    if run.bucket != bucket.name() {
        return Ok(None);
    }
    let Some(recorded) = record_file::read(bucket, run).await? else { return Ok(None) };
    let record = recorded.record;
    let now = deps.services.clock.now();
    let active = record.resources.iter().filter(|(_, row)| row.is_being_deleted() && row.started_at > 0);
    let active: HashMap<&str, Millis> = active.map(|(id, row)| (id.as_str(), now.saturating_sub(row.started_at))).collect();
    let graph = state_file::graph(bucket, &record).await;
    let usual: HashMap<&str, Millis> = graph.iter().flat_map(Graph::nodes).map(|node| (node.id.as_str(), usual(node))).collect();
    let mut rows: Vec<Active> = active
        .iter()
        .map(|(id, ms)| Active {
            name: text::display(id.strip_prefix(&format!("{}/", run.stack)).unwrap_or(id)),
            construct_path: record.resources.get(*id).and_then(|row| row.construct_path.clone()),
            resource_type: record.resources.get(*id).map(|row| text::display(&row.resource_type)).unwrap_or_default(),
            ms: *ms,
            usual: usual.get(id).copied().filter(|usual| ms > usual),
        })
        .collect();
    rows.sort_by(|a, b| (b.ms, &a.name).cmp(&(a.ms, &b.name)));
    let left = graph.as_ref().map(|graph| {
        let seconds = |node: usize| active.get(graph.nodes()[node].id.as_str()).map_or(0.0, |ms| *ms as f64 / 1000.0);
        (CriticalPath::of(graph).left(seconds) * 1000.0) as Millis
    });
    Ok(Some(Progress { deleted: record.counts().deleted, all: record.resources.len(), active: rows, left }))
}

/// Nine of ten deletes of such a resource take less time. A few seconds more or less are nothing to tell a person about.
fn usual(node: &ebb_core::Node) -> Millis {
    let seconds = ebb_types::find(&node.row.resource_type).times_of(&node.row.properties).p90;
    Millis::from(seconds.max(30)) * 1000
}
