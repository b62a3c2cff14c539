//! Finds the owners that an output does not name, for example because its execution was stopped. What cannot be read is left out:
//! a notification without an owner is better than none.

use std::collections::BTreeSet;

use ebb_api::finished::Finished;
use ebb_api::query::Place;
use ebb_engine::migrate;
use ebb_engine::sweep::{Selection, Sweep, SweepRequest};
use ebb_model::cdkd::owner::owner_of;
use ebb_model::{Request, account_of_role};
use ebb_runtime::places::OpenPlace;
use ebb_runtime::runs::new_run;
use ebb_store::at_once;
use ebb_store::cdkd::state_file::tree;

use crate::deps::FinalizerDeps;

/// The mail with its attributes has to fit into the payload of a state machine.
const MAX_OWNERS: usize = 500;

/// The owners of the stacks that a sweep has chosen, or that need attention.
pub(crate) async fn sweep_owners(finished: &Finished, deps: &FinalizerDeps) -> Option<Vec<String>> {
    let (request, prefix) = (SweepRequest::parse(&finished.input).ok()?, &deps.guardrails.as_ref()?.default_prefix);
    let sweep = Sweep::begin(request, &finished.execution, finished.started_at, prefix).ok()?;
    let reads: Vec<_> = (0..sweep.locations.len()).map(|n| selection(&sweep, n, deps)).collect();
    let mut owners = BTreeSet::new();
    for Selection { chosen, excluded, stuck, .. } in at_once(reads).await.into_iter().flatten() {
        owners.extend(chosen.into_iter().filter_map(|stack| stack.owner));
        owners.extend(excluded.into_iter().filter_map(|stack| stack.problem.and(stack.owner)));
        owners.extend(stuck.into_iter().filter_map(|left| left.owner));
    }
    Some(owners.into_iter().take(MAX_OWNERS).collect())
}

/// Reads what the sweep has chosen in its location `n`, or returns `None` after any error.
async fn selection(sweep: &Sweep, n: usize, deps: &FinalizerDeps) -> Option<Selection> {
    let location = sweep.locations.get(n)?;
    let place = Place { bucket: location.bucket.clone(), prefix: Some(location.prefix.clone()), target: location.target.clone() };
    let region = location.select.regions.first().map(String::as_str);
    let open = OpenPlace::open(&place, region, &sweep.sweep_id, &deps.services, deps.guardrails.as_ref()?).await.ok()?;
    migrate::selection(&open.bucket.get(&sweep.selection_key(n)).await.ok()??.body)
}

/// The owner of a stack whose teardown was refused before it had read the states.
pub(crate) async fn in_states(teardown: &Finished, home: &str, deps: &FinalizerDeps) -> Option<String> {
    let (guardrails, request) = (deps.guardrails.as_ref()?, Request::parse(&teardown.input).ok()?);
    // A refused request must not make Ebb assume a role, or read for a sender, that the guardrails do not allow.
    guardrails.check_target(request.target.as_ref()).ok()?;
    let account = request.target.as_ref().map_or(home, |target| account_of_role(&target.role_arn));
    guardrails.check_requester(request.requested_by.as_deref(), account).ok()?;
    let run = new_run(&deps.services, guardrails, &request, &teardown.execution, teardown.started_at).await.ok()?;
    let bucket = deps.services.accounts.bucket(&run).await.ok()?;
    let keys = tree::keys(&*bucket, &run).await.ok()?;
    owner_of(tree::read(&*bucket, &keys).await.ok()?.values())
}
