//! Makes the first record of a run: every resource, with all that Ebb can decide about it before a worker asks AWS.
//!
//! For example, take a stack with a table, the key that encrypts it, and a queue that another stack records, too. If the table has
//! `DeletionPolicy: Retain`, the first record says that the table and its key are retained, and that the queue is shared. A dry run
//! shows this record, and a teardown plans its first wave from it.

mod candidates;
mod causes;
pub(crate) mod earlier_runs;
pub(crate) mod foresee;
mod last_failure;
mod leftovers;
pub(crate) mod old_versions;
mod origin;
mod other_histories;
mod outside_data;
mod saved_leftovers;

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::marks::holder::Gone;
use ebb_engine::marks::key_holders::unwritten_key_holders;
use ebb_engine::marks::{MarkedNeed, choices, note_overridden_choices};
use ebb_engine::retention::causes::{Evidence, doubts};
use ebb_engine::retention::chosen::ChosenLeftovers;
use ebb_engine::sweep::last_deployment::last_deployment;
use ebb_engine::waves::note_added_resources;
use ebb_engine::{Graph, RunRecord, Status, waves};
use ebb_model::cdkd::state::UnknownInStates;
use ebb_model::{Caution, Code, Instant, Result, RunError, RunResult, Scope};
use ebb_store::record::reconcile::Files;

use self::earlier_runs::{EarlierRuns, Life};
use crate::advice::note_occupants;
use crate::deps::PlannerDeps;
use crate::guardrails::extended_rights;
use crate::marks::{kms_keys, remember, stale_marks};
use crate::neighbours::{NeighbourFindings, Neighbourhood};
use crate::older_cdkd::{legacy_states, taken_over};
use crate::survey::{Broken, Survey, detached, run_scope};

/// A run that begins again, because its first wave has found that some of what its marks list does not exist any more.
#[derive(Clone, Copy)]
pub(crate) struct Again<'a> {
    pub(crate) earlier: &'a RunRecord,
    pub(crate) etag: &'a str,
    pub(crate) gone: &'a Gone,
}

/// What the survey has found, and the steps of [`make`] write into the record.
#[derive(Default)]
struct Findings {
    choice: Option<ChosenLeftovers>,
    neighbours: NeighbourFindings,
    broken: Broken,
    /// The resources (`stack/LogicalId`) that stay because a mark says that a leftover needs them.
    marked: Vec<String>,
    /// The other needs in the marks.
    for_data: Vec<MarkedNeed>,
    for_candidates: candidates::Surveyed,
    overridden: BTreeSet<String>,
}

/// Makes the first record of a run from its survey, and returns it with the graph of its resources.
/// [`ebb_engine::retention::causes`] decides what stays. The steps before it read what it needs, and those after it describe the
/// deletes.
pub(crate) async fn make(
    at: Neighbourhood<'_>,
    deps: &PlannerDeps,
    surveyed: Result<Option<Survey>>,
    earlier_runs: EarlierRuns,
    again: Option<Again<'_>>,
    files: &mut Files,
) -> Result<(RunRecord, Graph)> {
    let scope = at.run.scope();

    // 1. The states and the request give each resource its fate, such as `DeletionPolicy: Retain`.
    let Begun { mut record, graph, findings } = match surveyed {
        Ok(Some(survey)) => begin_with_survey(at, survey, files),
        Err(run_error) if run_error.run_result == RunResult::Error => return Err(run_error),
        nothing => without_resources(at, nothing.err())?,
    };

    // 2. The history names what the stack has had and no state records, the earlier keys of its data, and the data of others
    //    that has used its keys.
    let life = if files.all().next().is_some() { earlier_runs.life? } else { Life::default() };
    let mut found =
        Box::pin(candidates::find(at, deps, files, graph.nodes(), &findings.for_candidates, &life.events, life.versions)).await?;
    Box::pin(outside_data::note(at, &mut record, &graph, &findings, &mut found)).await?;
    if scope == Scope::Leftovers {
        outside_data::leave_to_marks(at.bucket, &mut record, again.map(|again| again.earlier)).await?;
    }

    // 3. What stays for other stacks, for a doubt and for marks.
    let neighbours = findings.neighbours;
    neighbours.note(&mut record);
    let gone = again.map(|again| again.gone.clone()).unwrap_or_default();
    let unwritten = unwritten_key_holders(&record, &graph, run_scope::states(files).into_iter());
    let needed_outside = findings.choice.as_ref().map(|choice| choice.needed_outside.clone()).unwrap_or_default();
    let suspects = Box::pin(taken_over::find(at, &graph, &life.events, &neighbours.verdict)).await?;
    // No option overrides these doubts.
    let mut unanswered = found.doubtful.clone();
    unanswered.extend(suspects.doubtful.clone());
    if scope == Scope::Leftovers {
        unanswered.extend(doubts::keys_with_earlier_users(&record, &graph));
    }
    let mut doubtful = found.without_policy.clone();
    doubtful.extend(unanswered.clone());
    let surveyed = Evidence {
        choice: findings.choice,
        marked: &findings.for_data,
        doubtful,
        ..Evidence::from_neighbours(&neighbours.verdict)
    };
    let marked_keys = causes::apply(at.bucket, &mut record, &graph, surveyed, &gone, unwritten.clone()).await?;
    let graph = if scope == Scope::Leftovers { graph } else { run_scope::with_all_needs(graph, &record)? };

    // 4. Only now is it clear what the next deployment of this stack may adopt, and which keys stay for the data of neighbours.
    record.note_adoptable(graph.nodes(), |id| neighbours.verdict.shared.contains_key(id));
    remember::keys_of_neighbours(at, &mut record, &graph, &neighbours.data_keys).await?;
    Box::pin(note_occupants(at, &neighbours.verdict.occupants, &mut record.remains)).await;

    // 5. A nested stack whose state cannot be used fails, unless it stays anyway. One that stays gets a new name.
    fail_broken(&mut record, findings.broken);
    detached::note_new_names(&mut record, &findings.for_candidates.inside);

    // 6. The first wave asks AWS whether the marks still apply, and about what the history names. A run that begins again has its
    //    answer about the marks, and continues to count where it was.
    match again {
        None => stale_marks::ask(at.bucket, &mut record, &graph, &[marked_keys, findings.marked].concat()).await?,
        Some(Again { earlier: &RunRecord { step, wave, segment, events, started_at, .. }, .. }) => {
            record = RunRecord { step, wave, segment, events, started_at, ..record };
        }
    }
    suspects.note(&mut record);
    note_added_resources(&mut record, &graph, &life.events.runs);
    found.note(&mut record, &graph);

    // 7. The record says what the run may leave, and which log groups `deleteLogs` must not delete.
    leftovers::note(at, &deps.guardrails, &mut record, &graph, files, &neighbours.log_groups).await?;

    // 8. The record says what each delete does, also to those log groups. A bound run compares that with its plan.
    note_overridden_choices(&mut record, &findings.overridden);
    foresee::note(at, &mut record, &graph, files, &gone, &unanswered, earlier_runs.plan).await?;
    if at.run.dry_run {
        let is_needed = |id: &str| {
            neighbours.verdict.needed.contains_key(id)
                || neighbours.verdict.retained.contains_key(id)
                || findings.for_data.iter().any(|need| need.id == id)
        };
        choices::offer_confirmations(&mut record, &graph, is_needed);
        Box::pin(saved_leftovers::offer(at, &mut record, &needed_outside, &gone)).await?;
        Box::pin(legacy_states::warn(at, &mut record, files, &neighbours.states)).await?;
    }

    // 9. Of the functions that are still to be deleted, the record names those that Ebb may not take out of their VPC.
    extended_rights::foresee(&mut record, &graph, deps).await?;

    // 10. A dry run warns of the deletes that have failed before.
    life.failed_runs.warn(&mut record);

    // 11. Every run warns of what still needs a resource that it deletes only because `confirmResources` names it.
    kms_keys::warn_of_confirmed(at.bucket, &mut record, &graph, &gone, &unwritten).await?;

    // 12. It also warns if `deleteRetained` deletes data to which only its own policies give another stack access.
    neighbours.verdict.warn_of_admitted(&mut record);
    Ok((record, graph))
}

/// The record after the first step.
struct Begun {
    record: RunRecord,
    graph: Graph,
    findings: Findings,
}

/// Begins the record from the survey, and moves the survey's states into `files`.
fn begin_with_survey(at: Neighbourhood<'_>, survey: Survey, files: &mut Files) -> Begun {
    // The newest one: a deployment that was killed may have written only the state of a nested stack.
    let deployed_at = survey.files.values().filter_map(|file| file.deployed_at).max().unwrap_or_default();
    let deployment = last_deployment(survey.files.values().map(|file| (&file.doc, file.before_teardown.as_ref())));
    let states = survey.files.values().map(|file| &file.doc);
    let unknown = UnknownInStates::find(states.chain(survey.lives.with_accepted_schemas(at.guardrails.schemas)));
    let root = if at.run.dry_run { survey.files.get(&at.run.stack) } else { None };
    let planned_state = root.map(|file| file.doc.last_modified().unwrap_or(Instant::EPOCH));
    let is_without_state = survey.files.get(&at.run.stack).is_some_and(|file| file.is_of_journal());
    let mut digests = BTreeMap::new();
    for (stack, file) in survey.files {
        digests.insert(stack.clone(), files.remember(&stack, file));
    }
    files.lives = survey.lives;

    let mut record = waves::begin(at.run.clone(), &survey.graph, digests, survey.orphans, at.clock.now());
    record.warn_all(Caution::UnknownState, unknown.warning);
    record.unknown_fields = unknown.fields;
    record.warn_all(Caution::NotDeleted, survey.warnings);
    record.remains = survey.remains;
    record.traces.marked = survey.marks.marked;
    record.traces.is_without_state = is_without_state;
    record.exports = survey.exports;
    record.deployment = deployment;
    record.planned_state = planned_state;
    record.neighbours_at = record.at;
    record.deployed_at = deployed_at;

    let marked = [survey.marks.needed, survey.marks.occupied, survey.marks.left_on_purpose]
        .into_iter()
        .flat_map(BTreeMap::into_keys)
        .collect();
    let for_data = survey.marks.for_data;
    let for_candidates = candidates::Surveyed { inside: survey.inside, unreadable: survey.unreadable, journals: survey.journals };
    let findings = Findings {
        for_data,
        for_candidates,
        choice: survey.choice,
        neighbours: survey.found,
        broken: survey.broken,
        marked,
        overridden: survey.overridden,
    };
    Begun { record, graph: survey.graph, findings }
}

/// Begins an empty record for a stack that has no state any more, or that the survey has refused with `refusal`.
fn without_resources(at: Neighbourhood<'_>, refusal: Option<RunError>) -> Result<Begun> {
    let graph = Graph::build(Vec::new())?;
    let empty = waves::begin(at.run.clone(), &graph, BTreeMap::new(), Vec::new(), at.clock.now());
    let record = RunRecord { absent: refusal.is_none(), run_error: refusal, ..empty };
    Ok(Begun { record, graph, findings: Findings::default() })
}

/// Marks as failed each nested stack whose state cannot be used, if it still waits for its delete.
fn fail_broken(record: &mut RunRecord, broken: Broken) {
    for (id, run_error) in broken {
        if record.resources.get(&id).is_some_and(|row| row.status == Status::Waiting) {
            record.settle(&id, Status::Failed, Code::Unavailable, &run_error.to_string());
        }
    }
}
