//! Notes in the first record what the stack has had and no state records. [`ebb_model::cdkd::history`] has the rule.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::graph::Reasons;
use ebb_engine::leftovers::blocks_deployment;
use ebb_engine::log_groups::earlier::{earlier_log_groups, log_groups_of};
use ebb_engine::orphans::{describe, is_settled_in_list, is_settled_in_run};
use ebb_engine::retention::causes::doubts;
use ebb_engine::retention::outside_data::{WrittenKeys, bucket_name};
use ebb_engine::stored::record::OutsideData;
use ebb_engine::{Graph, Node, RunRecord, migrate};
use ebb_model::cdkd::history::{AliasTarget, EarlierKeys, History, PastRun, TriedCreate, Unrecorded};
use ebb_model::cdkd::identity::identities;
use ebb_model::cdkd::state::Journal;
use ebb_model::id::nesting;
use ebb_model::{Caution, Instant, Result, StateDoc, root_of};
use ebb_store::cdkd::stack_history::life::Sources;
use ebb_store::cdkd::stack_history::{Events, Versions};
use ebb_store::leftovers::still_left::recorded_among;
use ebb_store::record::reconcile::Files;

use super::origin::{self, Proofs};
use crate::deps::PlannerDeps;
use crate::neighbours::{Inside, Neighbourhood};
use crate::survey::{detached, run_scope};

/// Each one costs a call of a worker, and room in the run record.
const MOST_CANDIDATES: usize = 500;
/// Of how many unfinished teardowns Ebb reads the records. About what the others have deleted, it asks AWS.
const MOST_TEARDOWNS: usize = 5;

/// What the survey has read in addition to the states that the run deletes.
#[derive(Default)]
pub(super) struct Surveyed {
    pub(super) inside: Inside,
    pub(super) unreadable: Vec<String>,
    pub(super) journals: BTreeMap<String, Journal>,
}

pub(super) struct Found {
    candidates: Vec<Unrecorded>,
    log_rows: Vec<Unrecorded>,
    pub(super) earlier_keys: EarlierKeys,
    pub(super) written_keys: WrittenKeys,
    pub(super) alias_targets: Vec<AliasTarget>,
    /// The names of the buckets that have left the stack's states.
    pub(super) dropped_buckets: BTreeSet<String>,
    /// The data that has moved to other stacks, except buckets, which are among `written_keys`.
    pub(super) moved_data: Vec<OutsideData>,
    tried_creates: Vec<TriedCreate>,
    proofs: Proofs,
    /// Whether the stack has a state, and its events show no successful deployment.
    lacks_success: bool,
    /// Why there may be more.
    gaps: Vec<String>,
    /// The data whose template may say `Retain`. Empty with `deleteRetained`.
    pub(super) without_policy: Reasons,
    /// The keys that a history leaves in doubt.
    pub(super) doubtful: Reasons,
}

/// Reads the stack's history for the resources that have left its states and may still exist. It also finds the earlier keys of
/// its data, and what the history leaves in doubt.
pub(super) async fn find(
    at: Neighbourhood<'_>,
    deps: &PlannerDeps,
    files: &Files,
    nodes: &[Node],
    surveyed: &Surveyed,
    events: &Events,
    mut versions: Versions,
) -> Result<Found> {
    let mut states = run_scope::states(files);
    states.extend(surveyed.inside.iter().map(|(stack, state)| (stack.as_str(), state)));
    let mut history = History::new(&states, &events.runs, Some(log_groups_of));
    let sources = Sources { key: &at.run.key(), states: &states, journals: &surveyed.journals, versions: &mut versions };
    let mut gaps = [events.gaps.0.clone(), sources.add_to(&mut history, at.bucket).await?].concat();
    if let Some(before_move) = Box::pin(detached::events_before_move(at, files, events)).await? {
        history.add_creates_before_move(&states, &before_move.runs);
        gaps.extend(before_move.gaps.0);
    }
    if !gaps.is_empty() {
        history.note_gap();
    }
    let proofs = Box::pin(origin::find(at, files, nodes, &mut history, &versions)).await?;
    let earlier_keys = history.earlier_keys();
    let mut written_keys = history.written_keys();
    let alias_targets = history.alias_targets();
    let mut candidates = history.candidates();
    let dropped_buckets = candidates.iter().filter_map(|seen| bucket_name(&seen.row)).map(str::to_owned).collect();
    candidates.retain(|seen| nesting::is_within(&seen.stack, &at.run.stack) && !surveyed.unreadable.contains(&seen.stack));
    // A nested stack that stays may still adopt its orphans.
    for orphan in surveyed.inside.values().flat_map(StateDoc::orphan_rows) {
        candidates.retain(|seen| !seen.is(&orphan.resource_type, orphan.physical_id.as_deref().unwrap_or_default()));
    }
    drop_settled(at, &events.runs, &mut candidates).await?;
    let log_rows = candidates.extract_if(.., |seen| seen.is_only_for_logs).collect();
    let mut moved_data = Vec::new();
    for moved in take_recorded_elsewhere(at, deps, &mut candidates).await? {
        // Its old objects, events and backups still need the keys that it has had here.
        let keys = moved.all_keys();
        if keys.is_empty() || !moved.row.has_data() {
            continue;
        }
        match bucket_name(&moved.row) {
            Some(bucket) => written_keys.entry(bucket.to_owned()).or_default().extend(keys),
            None => moved_data.extend(OutsideData::moved(at.run, &moved.row, keys)),
        }
    }
    if candidates.len() > MOST_CANDIDATES {
        gaps.push(format!("Ebb looks at only {MOST_CANDIDATES} of the {} resources that have left the state", candidates.len()));
        candidates.truncate(MOST_CANDIDATES);
    }
    if let Some(root) = states.get(at.run.stack.as_str()) {
        for seen in &mut candidates {
            seen.takes_name = seen.is_still_wanted(&events.runs) && blocks_deployment(&seen.stack, &seen.row, root);
        }
    }
    let tried_creates = events.runs.iter().flat_map(PastRun::tried_creates).collect();
    let lacks_success = !states.is_empty() && !events.runs.iter().any(PastRun::is_successful_deployment);
    let mut without_policy = Reasons::new();
    if !at.run.options.delete_retained {
        for file in files.all() {
            without_policy.extend(doubts::without_policy(
                nodes,
                &file.key.stack,
                &file.doc,
                file.deployed_at.unwrap_or(Instant::MAX),
                &events.runs,
            ));
        }
    }
    let doubtful = gaps.first().map(|gap| doubts::keys_without_history(nodes, gap)).unwrap_or_default();
    Ok(Found {
        candidates,
        log_rows,
        earlier_keys,
        written_keys,
        alias_targets,
        dropped_buckets,
        moved_data,
        tried_creates,
        proofs,
        lacks_success,
        gaps,
        without_policy,
        doubtful,
    })
}

impl Found {
    /// Writes the candidates, the earlier log groups and the failed creates into the record, and warns of each gap in the
    /// history.
    pub(super) fn note(self, record: &mut RunRecord, graph: &Graph) {
        if !self.candidates.is_empty() {
            describe(record, graph, &self.candidates);
        }
        self.proofs.note(record, graph, &self.log_rows);
        record.traces.log_groups = earlier_log_groups(self.log_rows);
        let mut created = BTreeSet::new();
        let mut failed = BTreeMap::new();
        for create in self.tried_creates {
            match (&create.physical_id, record.resources.get(&create.id)) {
                (Some(id), Some(row)) if row.physical_id == *id => drop(created.insert(create.id)),
                (None, None) => drop(failed.insert(create.id.clone(), create)),
                _ => {}
            }
        }
        record.traces.created_in_vain = self.lacks_success.then_some(created);
        record.traces.tried_creates.extend(failed.into_values());
        for gap in self.gaps {
            record.warn(Caution::NotDeleted, &format!("{gap}, so it can miss what earlier deployments have left in AWS"));
        }
    }
}

/// Drops what earlier teardowns of this life have taken out of the states.
async fn drop_settled(at: Neighbourhood<'_>, runs: &[PastRun], candidates: &mut Vec<Unrecorded>) -> Result<()> {
    // The first try deletes the most.
    for run in runs.iter().filter(|run| run.is_of_ebb() && run.has_deleted()).take(MOST_TEARDOWNS) {
        if !candidates.is_empty()
            && let Ok(Some(object)) = at.bucket.get(&at.run.key().run_record(&run.id)).await
            && let Ok(earlier) = migrate::run_record(&object.body)
        {
            candidates.retain(|seen| !is_settled_in_run(seen, &earlier));
        }
    }
    if candidates.is_empty() {
        return Ok(());
    }
    // A nested stack that was torn down alone has a list of its own.
    let root = root_of(&at.run.stack);
    let lists = at
        .index
        .leftovers
        .among(at.bucket, &at.run.prefix, root, |listed| root_of(&listed.stack) == root && listed.region == at.run.region);
    let lists = match lists.await {
        Err(error) if error.kind == ebb_model::BucketErrorKind::Denied => Vec::new(),
        lists => lists?,
    };
    for stack_list in lists {
        match stack_list.list {
            Ok(list) => candidates.retain(|seen| !is_settled_in_list(seen, &list)),
            Err(error) if error.can_pass() => return Err(error.into()),
            Err(_) => {}
        }
    }
    Ok(())
}

/// Removes from `candidates` those that another stack's state records now, and returns them. That stack counts even if a dry run
/// assumes its teardown: AWS would say today that the resource exists, and after that teardown it is gone, or has its own marks.
async fn take_recorded_elsewhere(
    at: Neighbourhood<'_>,
    deps: &PlannerDeps,
    candidates: &mut Vec<Unrecorded>,
) -> Result<Vec<Unrecorded>> {
    if candidates.is_empty() {
        return Ok(Vec::new());
    }
    let stored = deps.services.accounts.bucket(at.run).await?;
    let at = if at.run.after_plans.is_empty() { at } else { Neighbourhood { bucket: &*stored, ..at } };
    let region = &at.run.region;
    let wanted =
        candidates.iter().flat_map(|seen| identities(&seen.row, region)).map(|identity| (identity.hash(), region.clone()));
    let wanted = wanted.collect();
    let recorded = recorded_among(at.bucket, at.index, &at.states().await?, &wanted).await?;
    Ok(candidates
        .extract_if(.., |seen| identities(&seen.row, region).iter().any(|identity| recorded.contains(identity)))
        .collect())
}
