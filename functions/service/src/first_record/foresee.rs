//! Adds to the first record of a run: the effects of its deletes, what its plan allows, and which option would
//! delete what stays. An option is offered only if the first record with that option shows that it helps.

use std::collections::BTreeMap;

use ebb_engine::graph::Reasons;
use ebb_engine::marks::holder::Gone;
use ebb_engine::marks::key_holders::unwritten_key_holders;
use ebb_engine::plan::binding;
use ebb_engine::retention::causes::Evidence;
use ebb_engine::stored::record::foreseen::{Effect, Offer};
use ebb_engine::{Graph, ResourceRecord, RunRecord, Status, migrate, plan, waves};
use ebb_model::{Bucket, BucketError, Code, Options, RequestOption, Result, Run, RunError, RunResult, Scope};
use ebb_store::cdkd::last_deletion::DeletionTraces;
use ebb_store::record::reconcile::Files;

use super::causes;
use crate::marks::in_cycle;
use crate::neighbours::Neighbourhood;
use crate::survey::survey_without;

const DELETE_RETAINED: &str = RequestOption::DeleteRetained.field();
const SKIP_SNAPSHOT: &str = RequestOption::SkipFinalSnapshot.field();
/// An offer reads the states once more. Two copies of larger ones may not fit into the memory of the function.
const MOST_BYTES: usize = 8 << 20;

/// Reads the record of the dry run that the request names in `plan`, or returns `None` if it names none. Fails if that plan
/// cannot bind the run, as when the stack was deleted after it.
pub(crate) async fn read_plan(bucket: &dyn Bucket, run: &Run) -> Result<Option<RunRecord>> {
    let Some(id) = &run.plan else { return Ok(None) };
    let unread = |error: BucketError| match RunError::from(error) {
        passing if passing.run_result == RunResult::Error => passing,
        denied => binding::not_valid(run, &format!("it cannot be read: {}", denied.message)),
    };
    let key = run.key();
    let path = key.run_record(id);
    let traces = async { if run.scope() == Scope::Stack { Some(DeletionTraces::list(bucket, &key).await) } else { None } };
    let (object, traces) = tokio::join!(bucket.get(&path), traces);
    let object = object.map_err(unread)?;
    let plan = binding::read(run, object.map(|object| migrate::run_record(&object.body)))?;
    // The next life of a stack can have the same names, and no ID or age that tells its resources from those of the plan.
    if let Some(traces) = traces.transpose().map_err(unread)?
        && traces.is_deleted_since(bucket, &plan.run).await.map_err(unread)?
    {
        return Err(binding::not_valid(run, "the stack was deleted after it, and is another one now"));
    }
    Ok(Some(plan))
}

/// Adds the effects of the deletes to the first record of a run, and binds the run to its `plan`. A dry run
/// also learns which option would delete what stays. `doubtful` has the doubts that no option overrides.
pub(crate) async fn note(
    at: Neighbourhood<'_>,
    record: &mut RunRecord,
    graph: &Graph,
    files: &Files,
    gone: &Gone,
    doubtful: &Reasons,
    plan: Result<Option<RunRecord>>,
) -> Result<()> {
    if record.absent || record.run_error.is_some() {
        return Ok(());
    }
    let states: BTreeMap<_, _> = files.all().map(|file| (file.key.stack.as_str(), &file.doc)).collect();
    plan::note(record, graph, &states);
    Box::pin(in_cycle::note(at, record, graph)).await?;
    match plan.transpose() {
        Some(Err(passing)) if passing.run_result == RunResult::Error => return Err(passing),
        Some(plan) => binding::bind(record, plan),
        None => {}
    }
    let is_small = files.all().map(|file| file.body.len()).sum::<usize>() <= MOST_BYTES;
    // The reason of a leftover names its option.
    if at.run.dry_run && is_small && at.run.scope() == Scope::Stack {
        Box::pin(offer(at, record, gone, doubtful)).await
    } else {
        Ok(())
    }
}

/// Notes on each retained resource whether `deleteRetained` or `skipFinalSnapshot` would delete it, by planning with that option.
async fn offer(at: Neighbourhood<'_>, record: &mut RunRecord, gone: &Gone, doubtful: &Reasons) -> Result<()> {
    let (run, options) = (at.run, &at.run.options);
    let retains = |record: &RunRecord, code| record.resources.values().any(|row| row.is_retained() && row.has_reason(code));
    if !options.delete_retained
        && ![DELETE_RETAINED, RequestOption::DeleteData.field()].iter().any(|option| at.guardrails.denies_option(option))
        && retains(record, Code::Retained)
    {
        let with = Options { delete_retained: true, delete_data: true, ..options.clone() };
        let is_allowed = at.guardrails.check_options(&run.stack, &with).is_ok();
        let helps = if is_allowed { Offer::Option(DELETE_RETAINED.to_owned()) } else { Offer::NotAllowed };
        let other = first_record(at, record, with, gone, doubtful).await?;
        for (row, there) in retained(record, &other) {
            let spared = (there.has_reason(Code::Retained) && row.has_reason(Code::Retained)).then_some(Offer::Spared);
            row.foreseen.offer =
                if there.would_be_deleted() && there.stay.shared.is_none() { Some(helps.clone()) } else { spared };
        }
    }
    let has_snapshot = record.resources.values().any(|row| row.foreseen.effects.contains(&Effect::FinalSnapshot));
    if has_snapshot && run.may_offer(SKIP_SNAPSHOT) && retains(record, Code::HoldsRetained) {
        let other = first_record(at, record, Options { skip_final_snapshot: true, ..options.clone() }, gone, doubtful).await?;
        for (row, _) in retained(record, &other).filter(|(_, there)| there.would_be_deleted() && there.stay.shared.is_none()) {
            row.foreseen.offer = Some(Offer::Option(SKIP_SNAPSHOT.to_owned()));
        }
    }
    Ok(())
}

/// The retained resources, each with what it is in the `other` record.
fn retained<'a>(
    record: &'a mut RunRecord,
    other: &'a RunRecord,
) -> impl Iterator<Item = (&'a mut ResourceRecord, &'a ResourceRecord)> {
    let rows = record.resources.iter_mut().filter(|(_, row)| row.status == Status::Retained);
    rows.filter_map(|(id, row)| Some((row, other.resources.get(id)?)))
}

/// The first record of the same dry run with other `options`. It is empty if that run would be refused.
async fn first_record(
    at: Neighbourhood<'_>,
    asked: &RunRecord,
    options: Options,
    gone: &Gone,
    doubtful: &Reasons,
) -> Result<RunRecord> {
    let (run, guardrails) = (Run { options, ..at.run.clone() }, at.guardrails.allowing_delete_retained());
    let survey = match survey_without(Neighbourhood { run: &run, ..at }, &guardrails, true, gone).await {
        Ok(Some(survey)) => survey,
        Err(passing) if passing.run_result == RunResult::Error => return Err(passing),
        Ok(None) | Err(_) => return Ok(RunRecord::default()),
    };
    let graph = &survey.graph;
    let mut record = waves::begin(run, graph, BTreeMap::new(), Vec::new(), at.clock.now());
    record.traces.earlier_keys.clone_from(&asked.traces.earlier_keys);
    record.traces.outside_data.clone_from(&asked.traces.outside_data);
    let unwritten = unwritten_key_holders(&record, graph, survey.files.iter().map(|(stack, file)| (stack.as_str(), &file.doc)));
    let surveyed = Evidence {
        marked: &survey.marks.for_data,
        doubtful: doubtful.clone(),
        ..Evidence::from_neighbours(&survey.found.verdict)
    };
    causes::apply(at.bucket, &mut record, graph, surveyed, gone, unwritten).await?;
    Ok(record)
}
