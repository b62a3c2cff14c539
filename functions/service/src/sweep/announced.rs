//! The sweeps that run, and what they have announced. The list of stacks and each new announcement ask here.

use std::collections::BTreeMap;

use ebb_engine::sweep::{Chosen, Selection, Sweep, SweepRequest, Tree};
use ebb_engine::{Guardrails, migrate};
use ebb_model::aws::Services;
use ebb_model::{Bucket, Instant, Result, RunError};
use ebb_store::try_at_once;

/// The sweeps of these executions, without dry runs and requests that are not valid.
pub async fn running_sweeps(executions: Vec<String>, services: &Services, guardrails: &Guardrails) -> Result<Vec<Sweep>> {
    let reads = executions.into_iter().map(|arn| async move {
        let execution = services.executions.describe(&arn).await?.filter(|execution| execution.running);
        Ok::<_, RunError>(execution.and_then(|execution| {
            let request = SweepRequest::parse(&execution.input).ok()?;
            Sweep::begin(request, &arn, execution.started_at, &guardrails.default_prefix).ok()
        }))
    });
    Ok(try_at_once(reads).await?.into_iter().flatten().filter(|sweep| !sweep.dry_run).collect())
}

/// The other sweeps that delete the same kind of thing as `sweep`, and whose notices end before its own. None if Step Functions
/// does not say: each of them has sent its own announcement, so that must not fail this sweep.
pub async fn earlier_sweeps(sweep: &Sweep, services: &Services, guardrails: &Guardrails) -> Vec<Sweep> {
    find_earlier(sweep, services, guardrails).await.unwrap_or_else(|run_error| {
        tracing::warn!(sweep = %sweep.sweep_id, cause = %run_error.message, "other sweeps not read");
        Vec::new()
    })
}

async fn find_earlier(sweep: &Sweep, services: &Services, guardrails: &Guardrails) -> Result<Vec<Sweep>> {
    let Some(until) = sweep.notice_until else { return Ok(Vec::new()) };
    let mut others = services.executions.running_in_same_machine(&sweep.execution).await?;
    others.retain(|other| *other != sweep.execution);
    let mut others = running_sweeps(others, services, guardrails).await?;
    others.retain(|other| other.notice_until.is_some_and(|at| at < until) && other.scope() == sweep.scope());
    Ok(others)
}

/// What a sweep has announced in one bucket.
pub struct Announcement {
    pub execution: String,
    pub name: String,
    pub sweep: Sweep,
    /// When its notice ends. After that, the sweep deletes each stack when its turn comes.
    pub until: Instant,
    /// Those under the prefix that was asked for.
    pub stacks: Vec<Chosen>,
    /// Those under other prefixes.
    pub unlisted: Vec<Chosen>,
}

impl Announcement {
    /// Those of `sweeps` in a bucket of `account`, the earliest first.
    pub async fn all(sweeps: &[Sweep], account: &str, bucket: &dyn Bucket, prefix: &str) -> Result<Vec<Announcement>> {
        let reads: Vec<_> = sweeps.iter().map(|sweep| Announcement::read(sweep, account, bucket, prefix)).collect();
        let mut all = Vec::from_iter(try_at_once(reads).await?.into_iter().flatten());
        all.retain(|one| !one.stacks.is_empty() || !one.unlisted.is_empty());
        all.sort_by_key(|one| one.until);
        Ok(all)
    }

    /// Reads what the sweep has chosen in this bucket of `account`, or returns `None` if it has no notice.
    async fn read(sweep: &Sweep, account: &str, bucket: &dyn Bucket, prefix: &str) -> Result<Option<Announcement>> {
        let Some(until) = sweep.notice_until else { return Ok(None) };
        let (mut stacks, mut unlisted, mut origin) = (Vec::new(), Vec::new(), None);
        for (n, location) in sweep.locations.iter().enumerate() {
            if sweep.account(n) == account {
                let selection = bucket.get(&sweep.selection_key(n)).await?.and_then(|object| migrate::selection(&object.body));
                let list = if location.prefix == prefix { &mut stacks } else { &mut unlisted };
                let Selection { chosen, origin: selection_origin, .. } = selection.unwrap_or_default();
                origin = origin.or(selection_origin);
                append(list, chosen);
            }
        }
        Ok(Some(Announcement {
            execution: sweep.execution.clone(),
            name: sweep.name.clone(),
            sweep: Sweep { origin, ..sweep.clone() },
            until,
            stacks,
            unlisted,
        }))
    }

    /// Whether it has named the stack, and no state of the stack was written since.
    pub fn deletes(&self, tree: &Tree) -> bool {
        self.names(&tree.stack, &tree.region, &tree.written)
    }

    /// Says whether it has named a stack that another sweep has chosen, with the same times of its states.
    pub fn deletes_chosen(&self, chosen: &Chosen) -> bool {
        self.names(&chosen.stack, &chosen.region, &chosen.written)
    }

    /// Says whether it has named this stack, with the same times at which its states were `written`.
    fn names(&self, stack: &str, region: &str, written: &BTreeMap<String, Option<Instant>>) -> bool {
        self.stacks.iter().any(|row| row.stack == stack && row.region == region && row.written == *written)
    }
}

/// Appends `chosen` to `list`, and renumbers their references. Stacks refer to each other by their places in the list, which move
/// when those of another location come before them.
fn append(list: &mut Vec<Chosen>, chosen: Vec<Chosen>) {
    let before = list.len();
    for mut one in chosen {
        for n in one.after.iter_mut().chain(&mut one.goes_with).chain(&mut one.needed_by).chain(&mut one.follows) {
            *n += before;
        }
        list.push(one);
    }
}
