//! Whether someone has pushed a stack since a teardown has left it. Ebb then no longer advises that teardown.
//!
//! For example, `ebb destroy Data Api` meets the lock of a deployment in `Data`. That deployment continues with `Api` after the
//! refusal, but it is why both stacks are still there, so it does not count. The next push does.

use std::collections::BTreeMap;
use std::time::Duration;

use ebb_api::history::HistoryRun;
use ebb_engine::sweep::{Select, Sweep, SweepRequest, Tree, selection_key_of};
use ebb_model::cdkd::history::PushEnd;
use ebb_model::request::start_of_sweep;
use ebb_model::time::days;
use ebb_model::{Instant, Refusal, StackRef, root_of};
use tokio::sync::Mutex;

use super::stored::StoredStacks;
use crate::forecast::{Forecaster, StacksNow};
use crate::overview::OverviewDeps;
use crate::overview::site::Site;
use crate::pushes::conditions_of_sweep;

/// cdkd records each stack of a deployment as a run of its own, and nothing ties these runs together. So Ebb takes a run for a part
/// of the same deployment if it begins within this time after the last one. cdkd may build assets in between.
const LONGEST_PAUSE: Duration = Duration::from_mins(15);
/// Ebb reads no push that began longer than this before a refusal.
const LONGEST_PUSH: Duration = days(1);

/// The pushes of a site. It reads the selection of each sweep once, and the pushes once for all sweeps with the same conditions.
pub(super) struct Pushes<'a> {
    site: &'a Site,
    deps: &'a OverviewDeps,
    /// By the key of a sweep's selection. `None` if pushes do not count for that sweep.
    conditions: Mutex<BTreeMap<String, Option<Select>>>,
    /// The stacks with the pushes that count for these conditions.
    aged: Mutex<Vec<(Select, Vec<Tree>)>>,
}

impl<'a> Pushes<'a> {
    pub(super) fn new(site: &'a Site, deps: &'a OverviewDeps) -> Pushes<'a> {
        Pushes { site, deps, conditions: Mutex::default(), aged: Mutex::default() }
    }

    /// Those of these stacks in which a deployment has begun after this `time`. An empty region means every region.
    pub(super) async fn pushed_since(&self, stored: &StoredStacks, stacks: &[StackRef], time: Instant) -> Vec<StackRef> {
        let mut pushes = Vec::new();
        for stack in stored.runs.stacks() {
            if stacks.iter().any(|named| may_mean(named, stack)) {
                let after = time - LONGEST_PUSH;
                let push = self.deps.index.runs.last_push(&*self.site.bucket, &stored.runs, stack, after).await;
                pushes.extend(push.map(|push| (stack, push)));
            }
        }
        pushes.sort_by_key(|(_, push)| push.started_at);

        // Only the latest push of each stack is here. So a second push of the locked stack leaves nothing that it could continue.
        let mut continues_until = Instant::EPOCH;
        let mut pushed = Vec::new();
        for (stack, push) in pushes {
            let is_new = push.started_at > time && push.started_at > continues_until;
            if is_new && !matches!(push.end, PushEnd::Unread(_)) {
                pushed.push(stack.clone());
            }
            let ended_at = stored.end_of_push(stack, &push, self.site);
            if !is_new && ended_at + Duration::from_secs(1) > time {
                continues_until = continues_until.max(ended_at + LONGEST_PAUSE);
            }
        }
        pushed
    }

    /// Whether the stack has a run after this `time` whose events Ebb cannot read. That may be a push.
    pub(super) async fn is_unread_since(&self, stored: &StoredStacks, stack: &StackRef, time: Instant) -> bool {
        let push = self.deps.index.runs.last_push(&*self.site.bucket, &stored.runs, stack, time).await;
        push.is_some_and(|push| matches!(push.end, PushEnd::Unread(_)))
    }

    /// Whether the sweep that has started this teardown would no longer choose the stack, because a push has made it young.
    pub(super) async fn spare_from_teardown(&self, stored: &StoredStacks, execution: &str, tree: &Tree) -> bool {
        let Some(chosen_at) = start_of_sweep(execution) else { return false };
        let Some(key) = selection_key_of(&self.site.prefix, execution) else { return false };
        let mut conditions = self.conditions.lock().await;
        if !conditions.contains_key(&key) {
            let select = conditions_of_sweep(&*self.site.bucket, &self.site.prefix, execution).await;
            conditions.insert(key.clone(), select.unwrap_or_default());
        }
        let Some(select) = &conditions[&key] else { return false };
        self.is_too_young(stored, select, chosen_at, tree).await
    }

    /// Says whether a sweep that names the stack would no longer choose it, because a push has made it young.
    pub(super) async fn spare_from_sweep(&self, stored: &StoredStacks, run: &HistoryRun, tree: &Tree) -> bool {
        let Ok(request) = SweepRequest::parse(&run.request.to_string()) else { return false };
        let Ok(sweep) = Sweep::begin(request, &run.execution, run.started_at, &self.deps.guardrails.default_prefix) else {
            return false;
        };
        for location in &sweep.locations {
            let is_here = self.site.lists(location.target.as_ref(), location.bucket.as_deref(), &location.prefix);
            if is_here && run.counts_pushes() && self.is_too_young(stored, &location.select, run.started_at, tree).await {
                return true;
            }
        }
        false
    }

    /// Says whether a push has made the stack too young for `select` since `chosen_at`. Asks the sweep's own rule, for which a
    /// failed push of a needed stack counts, too.
    async fn is_too_young(&self, stored: &StoredStacks, select: &Select, chosen_at: Instant, tree: &Tree) -> bool {
        let mut aged = self.aged.lock().await;
        if aged.iter().all(|(known, _)| known != select) {
            let OverviewDeps { services, guardrails, index, .. } = self.deps;
            let now =
                StacksNow { bucket: &*self.site.bucket, place: &self.site.place(), trees: &stored.trees, files: &stored.runs };
            let trees = Box::pin(Forecaster { services, guardrails, index }.with_pushes(&now, select)).await;
            aged.push((select.clone(), trees));
        }
        let Some((_, trees)) = aged.iter().find(|(known, _)| known == select) else { return false };
        let Some(own) = trees.iter().find(|own| own.stack_ref() == tree.stack_ref()) else { return false };
        own.refuse_pushed(select, chosen_at).is_err_and(|refusal| refusal.is(Refusal::DeployedAgain))
    }
}

/// Says whether `named` is `stack` or nested in it, in the same region or without one.
pub(super) fn may_mean(named: &StackRef, stack: &StackRef) -> bool {
    root_of(&named.stack) == stack.stack && (named.region.is_empty() || named.region == stack.region)
}
