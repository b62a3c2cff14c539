//! Tells what a run leaves: writes the list of leftovers if the run does not delete the stack's state, and makes the warnings.

use ebb_engine::leftovers::{Tally, Treatment, Update, name_warning, noun};
use ebb_engine::log_groups::made_by_aws::LogFate;
use ebb_engine::older_cdkd::adoption::push_warning;
use ebb_engine::stored::list::Kind;
use ebb_engine::stored::record::{LogGroup, WhyLogsStay};
use ebb_engine::{RunRecord, Status};
use ebb_model::request::label;
use ebb_model::{Bucket, Caution, Clock, RequestOption, Scope, text};
use ebb_store::bucket::retry::retry_while;
use ebb_store::cdkd::state_file;
use ebb_store::leftovers::{adoptable, saved_rows};
use ebb_store::{leftovers, marks};

const MAX_NAMED: usize = 3;
const NOT_PUT_BACK: &str = "retained.json may lack what stays, so the next deployment may not know of it";
const MARKS_STAY: &str = "Ebb may still retain keys for data that is deleted";

/// Writes what the run leaves into the stack's list of leftovers, and tries again after any error. Returns warnings.
pub(crate) async fn write_list(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Vec<String> {
    let written = retry_while(clock, Result::is_err, || leftovers::write(bucket, clock, record)).await;
    written.unwrap_or_else(|run_error| vec![run_error.message])
}

/// Removes the saved rows that the list does not need, after the run has changed that. Returns warnings.
pub(crate) async fn prune_rows(bucket: &dyn Bucket, record: &RunRecord) -> Vec<String> {
    if !may_change_rows(record) {
        return Vec::new();
    }
    let run = &record.run;
    // The IDs of runs sort by time, and a later run may have the lock by now.
    saved_rows::prune(bucket, &run.key(), |run_id| run_id <= run.run_id.as_str()).await.unwrap_or_else(|error| {
        vec![text::display(&format!(
            "{} may still have rows that no leftover needs: {}",
            run.key().saved_rows_folder(),
            error.message
        ))]
    })
}

/// Deletes the old versions of saved rows in the last finish of a run. No later run lists saved rows that are deleted, so their
/// old versions would stay. Returns warnings.
pub(crate) async fn purge_rows(bucket: &dyn Bucket, record: &RunRecord) -> Vec<String> {
    if may_change_rows(record) { saved_rows::purge_old_versions(bucket, &record.run.key()).await } else { Vec::new() }
}

/// Says whether the run has saved rows, or may end entries of the list, whose saved rows are then not needed.
fn may_change_rows(record: &RunRecord) -> bool {
    !record.traces.saved_rows.is_empty() || Update::from_record(record).may_end_entries()
}

/// Ends the marks of what a stopped teardown has deleted after its last plan, while the states still have these rows. Otherwise a
/// mark would protect the next resource of that name. Returns warnings.
pub(crate) async fn end_marks(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Vec<String> {
    if record.run.scope() == Scope::Leftovers {
        return Vec::new();
    }
    let ended = match state_file::graph(bucket, record).await {
        Some(graph) => marks::end_after_deletes(bucket, clock, record, &graph).await.map_err(|error| error.message),
        None => Err("the state could not be read".to_owned()),
    };
    ended.err().map(|why| format!("notes on deleted resources may stay in the state bucket: {why}")).into_iter().collect()
}

/// For a run with `onlyLeftovers`: settles `retained.json`, and removes deleted data from the marks. Returns warnings.
pub(crate) async fn settle_leftovers(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord, has_lock: bool) -> Vec<String> {
    if record.run.scope() == Scope::Stack {
        return Vec::new();
    }
    // Without the lock, a deployment may have made a new table with the name of a deleted one, and someone may have saved that.
    if !has_lock {
        let listed = &record.traces.listed;
        let mut warnings = Vec::new();
        if !listed.adoptable.is_empty() {
            warnings.push(format!("{NOT_PUT_BACK}: the run has lost its lock"));
        }
        if listed.entries.keys().any(|id| record.is_leftover_gone(id)) {
            warnings.push(format!("{MARKS_STAY}: the run has lost its lock"));
        }
        return warnings;
    }
    retry_while(clock, |warnings: &Vec<String>| !warnings.is_empty(), || try_to_settle_leftovers(bucket, clock, record)).await
}

/// Tries once to settle `retained.json` and to remove deleted leftovers from the marks. Returns a warning for each that fails.
async fn try_to_settle_leftovers(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Vec<String> {
    let put_back = adoptable::settle(bucket, clock, record).await.map_err(|error| format!("{NOT_PUT_BACK}: {}", error.message));
    let ended = marks::end_for_leftovers(bucket, clock, record).await;
    let ended = ended.map_err(|error| format!("{MARKS_STAY}: {}", error.message));
    put_back.err().into_iter().chain(ended.err()).collect()
}

/// Says for a run with `onlyLeftovers` how many entries stay for lack of an option, and of which. Returns `None` if none does.
pub(crate) fn missing_options(record: &RunRecord) -> Option<String> {
    let options: Vec<&str> = record.traces.listed.entries.keys().filter_map(|id| record.option_that_deletes(id)).collect();
    let with =
        if options.contains(&RequestOption::DeleteRetained.field()) { "deleteRetained and deleteData" } else { "deleteData" };
    (!options.is_empty()).then(|| format!("{} can be deleted only with {with}", options.len()))
}

/// Whether the run deletes the state of its stack.
pub(crate) fn ends_stack(record: &RunRecord) -> bool {
    record.stacks.get(&record.run.stack).is_some_and(|state| state.removed)
}

/// Whether a teardown that ends its stack and leaves nothing itself should still point to the list. For example, a first try has
/// taken a final snapshot. This is only a hint, so a list that Ebb cannot read does not fail the finish.
pub(crate) async fn has_earlier_leftovers(bucket: &dyn Bucket, record: &RunRecord) -> bool {
    if record.run.scope() == Scope::Leftovers || !ends_stack(record) || !Tally::left_by(record).is_empty() {
        return false;
    }
    let Ok(list) = leftovers::read(bucket, &record.run.key()).await else { return false };
    list.entries.iter().any(|entry| !entry.dismissed && entry.kind != Kind::PendingDeletion)
}

/// Returns the part of a run's message that counts what it leaves and no state has recorded, or `None` if there is nothing.
pub(crate) fn still_in_aws(record: &RunRecord) -> Option<String> {
    let candidates = &record.traces.candidates;
    let listed = candidates.iter().filter(|candidate| candidate.treatment() == Treatment::Listed).count();
    let is_certain =
        candidates.iter().any(|candidate| candidate.existence == Some(ebb_engine::stored::record::Existence::Exists));
    match listed {
        0 => None,
        _ if !is_certain => {
            Some(format!("{} that no state records may still be in AWS", ebb_model::text::count(listed, "resource")))
        }
        1 => Some("1 resource that no state records is still in AWS".to_owned()),
        _ => Some(format!("{listed} resources that no state records are still in AWS")),
    }
}

/// Adds to the record the warnings about what the run leaves: resources of cancelled deployments, retained names, saved buckets
/// that a push can delete, and log groups.
pub(crate) fn warn(record: &mut RunRecord) {
    if (record.run.dry_run || record.takes_effect())
        && let Some(warning) = cancelled_warning(record)
    {
        record.warn(Caution::NotDeleted, &warning);
    } else if record.traces.is_without_state && !record.traces.candidates.is_empty() {
        let place = if still_in_aws(record).is_some() { "the list of leftovers has it" } else { "the report names it" };
        let warning = format!(
            "the first deployment did not finish, and wrote no state. Ebb does not delete what it has made: after the teardown that is still in AWS, and {place}"
        );
        record.warn(Caution::NotDeleted, &warning);
    }
    if (record.run.dry_run && record.run_error.is_none() || ends_stack(record))
        && let Some(names) = name_warning(record)
    {
        record.warn(Caution::RetainedNames, &names);
    }
    if ends_stack(record)
        && let Some(buckets) = push_warning(record)
    {
        record.warn(Caution::LeftExposed, &buckets);
    }
    // `delete-everything` goes on with the leftovers, and then reports what is really left.
    if record.run.options.delete_logs
        && record.run.options.made_within.is_none()
        && let Some(logs) = logs_warning(record)
    {
        record.warn(Caution::General, &logs);
    }
}

/// Returns the warning that names what a cancelled deployment has left in AWS, or `None` if there is nothing. Begun creates come
/// first, because no later run can ask AWS about them.
fn cancelled_warning(record: &RunRecord) -> Option<String> {
    let mut left =
        Vec::from_iter(record.traces.candidates.iter().filter(|it| it.facts.is_of_cancelled_deployment() && it.has_entry()));
    left.retain(|candidate| !candidate.is_found_among(&record.traces.candidates));
    left.sort_by_key(|candidate| !candidate.physical_id.is_empty());
    let mut names = Vec::new();
    for candidate in &left {
        names.push(format!("{} {}", noun(&candidate.resource_type), label::logical_id(&record.run.stack, &candidate.id)));
    }
    let has = if left.last()?.physical_id.is_empty() { "may have" } else { "has" };
    let names = text::first(&names, MAX_NAMED, ", ");
    Some(format!(
        "a cancelled deployment {has} left {names} in AWS, which Ebb does not delete. After the teardown, `ebb leftovers` says what you have to do"
    ))
}

/// Names the log groups that `deleteLogs` asks for and does not get, unless the stack's own settings retain them.
fn logs_warning(record: &RunRecord) -> Option<String> {
    let why = |name: &str, group: &LogGroup| match (
        record.traces.log_deletes.get(&LogGroup::task_id(&record.run, name)),
        group.fate(record),
    ) {
        (Some(delete), _) if delete.status == Status::Deleted || record.run.dry_run => None,
        (Some(delete), _) if delete.status.is_settled() => Some(delete.message.clone().unwrap_or_default()),
        (_, LogFate::Delete) => Some("the run ended first".to_owned()),
        (_, LogFate::Stays(why)) if matches!(group.kept, Some(WhyLogsStay::DenyTypes | WhyLogsStay::Unknown)) => Some(why),
        (_, LogFate::Stays(why)) if group.is_of_earlier_deployment && group.kept.is_none() => Some(why),
        _ => None,
    };
    let left = record.traces.log_groups.iter().filter_map(|(name, group)| Some(format!("{name} ({})", why(name, group)?)));
    let left: Vec<String> = left.collect();
    (!left.is_empty()).then(|| format!("in spite of deleteLogs, these log groups stay: {}", text::first(&left, MAX_NAMED, "; ")))
}
