//! Notes in the first record of a run what it may leave, and which log groups `deleteLogs` must not delete.

use ebb_engine::leftovers::facts_in_states::note_facts;
use ebb_engine::log_groups::named::NamedLogs;
use ebb_engine::log_groups::retained::stacks_in_log_name;
use ebb_engine::stored::list::List;
use ebb_engine::stored::record::{Traces, WhyLogsStay};
use ebb_engine::{Graph, Guardrails, RunRecord};
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::{Result, RunError, RunResult, StackKey, StackRef};
use ebb_store::leftovers::{self, LeftoversError};
use ebb_store::marks::retained;
use ebb_store::record::reconcile::Files;
use ebb_store::{Content, at_once};

use crate::neighbours::Neighbourhood;
use crate::neighbours::log_groups::named_logs;
use crate::survey::run_scope;

/// Notes in the first record what the run may leave, and which log groups must stay. A teardown of a stack also writes the
/// retained log groups into its list of leftovers. `others` are the log groups of the neighbours. Only a request with
/// `deleteLogs` reads more from the bucket, and a dry run, which says whether that option would help.
pub(crate) async fn note(
    at: Neighbourhood<'_>,
    guardrails: &Guardrails,
    record: &mut RunRecord,
    graph: &Graph,
    files: &Files,
    others: &NamedLogs,
) -> Result<()> {
    let states = run_scope::states(files);
    let mut traces = Traces::from_first_record(record, graph.nodes(), &states);
    traces.retain_logs_of_others(others, &at.run.region);
    if (at.run.options.delete_logs || at.run.dry_run) && !traces.log_groups.is_empty() {
        // The neighbours do not include nested stacks that the run does not read, such as a retained one.
        let is_read = |other: &StackRef| other.region == at.run.region && states.contains_key(other.stack.as_str());
        let key = at.run.key();
        let list = leftovers::read(at.bucket, &key);
        let names = traces.log_groups.keys().map(String::as_str).collect();
        let marked = async { retained::ListedMarks::read(at.bucket).await?.log_groups(at.bucket, at.run, names).await };
        let (unread, list, marked) = tokio::join!(at.index.states(at.bucket, &at.run.prefix, is_read), list, marked);
        let mut unread = unread?;
        // The legacy state of a stack of the run is one of its own.
        unread.retain(|state| !(state.listed.legacy && states.contains_key(state.listed.stack.as_str())));
        traces.retain_logs_of_others(&named_logs(&unread), &at.run.region);
        let marked = marked?;
        let mut lists = Box::pin(other_lists(at, &traces, marked.lists)).await;
        lists.insert(0, list);
        for list in lists {
            match list {
                Ok(list) => traces.retain_earlier_logs(&list),
                Err(LeftoversError::Bucket(error)) if RunError::from(error.clone()).run_result == RunResult::Error => {
                    return Err(error.into());
                }
                Err(_) => traces.retain_logs(&WhyLogsStay::Unknown, |_| true),
            }
        }
        if unread.iter().any(|state| matches!(state.content, Content::Withheld(_))) {
            traces.retain_logs(&WhyLogsStay::Unknown, |_| true);
        }
        traces.retain_logs(&WhyLogsStay::Marked, |name| marked.chosen.contains(name));
        if guardrails.denies_type(LOG_GROUP) {
            traces.retain_logs(&WhyLogsStay::DenyTypes, |_| true);
        }
    }
    record.traces = traces;
    if !states.is_empty() && !at.run.dry_run {
        if !leftovers::write_ahead(at.bucket, at.clock, record).await? {
            record.retain_log_retentions();
        }
        note_facts(record, graph);
    }
    Ok(())
}

/// Reads the lists in which another stack may have retained one of the log groups. `keys` are those that the marks name.
async fn other_lists(at: Neighbourhood<'_>, traces: &Traces, mut keys: Vec<StackKey>) -> Vec<Result<List, LeftoversError>> {
    let own = at.run.key();
    if at.run.options.delete_logs {
        for name in traces.log_groups.keys() {
            keys.extend(stacks_in_log_name(name).into_iter().map(|stack| own.sibling(stack)));
        }
    }
    keys.retain(|key| *key != own);
    keys.sort_by_key(StackKey::leftovers);
    keys.dedup();
    let reads: Vec<_> = keys.iter().map(|key| leftovers::read(at.bucket, key)).collect();
    at_once(reads).await
}
