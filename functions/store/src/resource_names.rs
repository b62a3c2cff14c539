//! Reads what the names in `retainResources` and `confirmResources` can mean. `ebb_model::request::resource_names` has the rule.

use std::collections::BTreeSet;

use ebb_engine::leftovers::Lives;
use ebb_engine::migrate;
use ebb_engine::stored::list::{Entry, Kind, List};
use ebb_model::request::resource_names::{LeftoverNames, PossibleResource, are_known, refuse_inherited_confirmation, resolve};
use ebb_model::{Bucket, ResourceId, Result, Run, Scope};

use crate::cdkd::state_file::tree;
use crate::leftovers::saved_rows;
use crate::{keys_under, leftovers, lock};

/// How many of the stack's run records are read at most.
const MAX_RECORDS: usize = 50;

/// The run with exact IDs in place of names.
pub async fn with_exact_ids(bucket: &dyn Bucket, run: &Run) -> Result<Run> {
    if run.scope() == Scope::Leftovers {
        let list = leftovers::read(bucket, &run.key()).await.map_err(leftovers::unusable)?;
        let candidates = candidates_in_list(bucket, run, &list).await?;
        if !are_known(run, &candidates) {
            refuse_inherited_confirmation(run, &candidates, &confirmed_earlier(bucket, run).await?)?;
        }
        return resolve(run, &candidates);
    }
    let mut candidates = candidates_in_states(bucket, run).await?;
    if !candidates.is_empty() && !are_known(run, &candidates) {
        add_settled(bucket, run, &mut candidates).await?;
    }
    resolve(run, &candidates)
}

/// The keys of the stack's newest run records, the newest first. Their IDs sort by time.
pub async fn record_keys(bucket: &dyn Bucket, run: &Run) -> Result<Vec<String>> {
    let mut keys = keys_under(bucket, &run.key().run_records()).await?;
    keys.retain(|key| key.ends_with(".json") && !key.ends_with(".report.json"));
    keys.sort_unstable();
    Ok(keys.into_iter().rev().take(MAX_RECORDS).collect())
}

/// The resources of the stack and its nested stacks.
pub async fn candidates_in_states(bucket: &dyn Bucket, run: &Run) -> Result<Vec<PossibleResource>> {
    let mut candidates = Vec::new();
    // One after the other, because nothing has checked yet that all states fit into memory.
    for key in lock::tree(bucket, run).await? {
        for (stack, state) in tree::read(bucket, &[key]).await? {
            candidates.extend(state.rows().map(|row| PossibleResource::from_row(&stack, &row)));
        }
    }
    Ok(candidates)
}

/// Adds the resources that earlier teardowns of this deployment have settled to the `candidates`. The same request can be started
/// again after a run that has taken some of its resources out of the state.
async fn add_settled(bucket: &dyn Bucket, run: &Run, candidates: &mut Vec<PossibleResource>) -> Result<()> {
    let mut known: BTreeSet<String> = candidates.iter().map(|one| one.id.clone()).collect();
    let mut accepted = BTreeSet::new();
    for key in record_keys(bucket, run).await? {
        let record = bucket.get(&key).await?.and_then(|object| migrate::run_record(&object.body).ok());
        let Some(record) = record.filter(|record| !record.run.dry_run && record.run.scope() == Scope::Stack) else {
            continue;
        };
        // This run has deleted the stack, so it and all before it had the resources of another deployment.
        if record.stacks.get(&run.stack).is_some_and(|state| state.removed) {
            break;
        }
        for id in record.run.retain_resources.iter().chain(&record.run.confirm_resources) {
            let ResourceId { stack, logical_id } = ResourceId::in_stack(&run.stack, id);
            accepted.insert(format!("{stack}/{logical_id}"));
        }
        for (id, row) in record.resources {
            if row.status.is_settled() && known.insert(id.clone()) {
                candidates.push(PossibleResource {
                    id,
                    resource_type: row.resource_type,
                    construct_path: row.construct_path,
                    leftover: None,
                    is_settled: true,
                });
            }
        }
        if are_known(run, candidates) {
            return Ok(());
        }
    }
    // The record of the run that settled one of these may be old and deleted. Its ID must not become the alias of another resource.
    for id in accepted.difference(&known).cloned() {
        candidates.push(PossibleResource {
            id,
            resource_type: String::new(),
            construct_path: None,
            leftover: None,
            is_settled: true,
        });
    }
    Ok(())
}

/// Returns the list's leftovers as resources that a name can mean, without the keys that are pending deletion.
pub(crate) async fn candidates_in_list(bucket: &dyn Bucket, run: &Run, list: &List) -> Result<Vec<PossibleResource>> {
    let mut lives = Lives::default();
    saved_rows::read(bucket, &run.key(), &list.entries, &mut lives).await?;
    let candidate = |entry: &Entry| {
        let row = entry.row_in(&lives);
        PossibleResource {
            id: format!("{}/{}", run.stack, row.logical_id),
            resource_type: row.resource_type,
            construct_path: entry.facts.construct_path.clone().or(row.construct_path),
            leftover: Some(LeftoverNames { origin: entry.id.clone(), in_aws: entry.physical_id.clone() }),
            is_settled: false,
        }
    };
    Ok(list.entries.iter().filter(|entry| entry.kind != Kind::PendingDeletion).map(candidate).collect())
}

/// The leftovers that earlier runs for this stack have confirmed.
async fn confirmed_earlier(bucket: &dyn Bucket, run: &Run) -> Result<Vec<PossibleResource>> {
    let mut confirmed = Vec::new();
    for key in record_keys(bucket, run).await? {
        let record = bucket.get(&key).await?.and_then(|object| migrate::run_record(&object.body).ok());
        let Some(record) = record.filter(|record| !record.run.dry_run) else { continue };
        for (id, entry) in record.traces.listed.entries {
            if entry.is_confirmed_by(&record.run) {
                confirmed.push(PossibleResource {
                    id,
                    resource_type: entry.resource_type,
                    construct_path: entry.facts.construct_path,
                    leftover: Some(LeftoverNames { origin: entry.id, in_aws: entry.physical_id }),
                    is_settled: true,
                });
            }
        }
    }
    Ok(confirmed)
}
