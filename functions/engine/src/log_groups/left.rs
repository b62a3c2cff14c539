//! Which log groups a run lists as leftovers, and why.

use ebb_model::log_groups::LogContents;

use super::made_by_aws::LogFate;
use crate::stored::list::LeftBy;
use crate::stored::record::{LogGroup, WhyLogsStay};
use crate::{RunRecord, Status};

pub(crate) struct LeftLog<'a> {
    pub(crate) name: &'a str,
    /// `stack/LogicalId`.
    pub(crate) writer: &'a str,
    pub(crate) cause: LeftBy,
    pub(crate) is_only_retained: bool,
    /// For people.
    pub(crate) why: String,
}

/// Returns the log groups that the run lists as leftovers, each with its writer and the reason.
pub(crate) fn left_by_run(record: &RunRecord) -> impl Iterator<Item = LeftLog<'_>> {
    let groups = record.traces.log_groups.iter().filter_map(|(name, group)| {
        let why = why_left(record, name, group)?;
        let cause = if group.is_spared(record) { LeftBy::SparedLogs } else { LeftBy::MadeByAws };
        Some(LeftLog { name, writer: &group.of, cause, is_only_retained: group.is_only_retained(record), why })
    });
    let noted_by_earlier_release = record.traces.own_log_groups.iter().filter(|(_, writer)| is_let_go(record, writer));
    groups.chain(noted_by_earlier_release.map(|(name, writer)| LeftLog {
        name,
        writer,
        cause: LeftBy::SparedLogs,
        is_only_retained: false,
        why: "AWS made it for the logs of its resource, and does not delete it with the resource".to_owned(),
    }))
}

/// Says whether the log group has the audit logs of one resource, and nothing else retains or uses it.
pub(crate) fn is_spared_only_for_audit(record: &RunRecord, name: &str) -> bool {
    let Some(group) = record.traces.log_groups.get(name) else { return false };
    group.contents == LogContents::Audit && group.kept.is_none() && group.used_by.iter().all(|id| is_deleted(record, id))
}

/// Returns why the run lists the log group as a leftover, for people, or `None` if it does not list the group.
fn why_left(record: &RunRecord, name: &str, group: &LogGroup) -> Option<String> {
    if group.is_deleted(record, name) {
        // A writer that stays is a leftover, and the run that deletes it deletes or lists its own group.
        let is_listed_now = if group.contents == LogContents::Own { is_deleted } else { is_let_go };
        let comes_back = group.expected && is_listed_now(record, &group.of);
        let then = group.contents.why_spared().map(|why| format!(". Then {why}")).unwrap_or_default();
        return comes_back.then(|| format!("Ebb has deleted it, but a late log line makes AWS create it again{then}"));
    }
    match (record.traces.log_deletes.get(&LogGroup::task_id(&record.run, name)), group.fate(record)) {
        (_, LogFate::None) if is_let_go(record, &group.of) => match group.kept {
            Some(WhyLogsStay::Recorded(_) | WhyLogsStay::OtherStack) => None,
            // Its writer is a leftover, and no later run would know what has retained the group.
            Some(WhyLogsStay::LogRetention(_) | WhyLogsStay::RetainedElsewhere) => {
                Some("a Custom::LogRetention has retained it".to_owned())
            }
            Some(WhyLogsStay::Earlier) => Some("an earlier deployment has retained it".to_owned()),
            _ if group.expected => group.contents.why_spared().map(str::to_owned),
            _ => None,
        },
        (_, LogFate::None | LogFate::OtherStack) => None,
        (Some(delete), _) if delete.status.is_settled() => {
            Some(format!("Ebb could not delete it: {}", delete.message.as_deref().unwrap_or("AWS gave no reason")))
        }
        _ if !group.expected => None,
        (_, LogFate::Stays(why)) => Some(why),
        (_, LogFate::Delete) => Some("the teardown has not deleted it".to_owned()),
    }
}

fn is_deleted(record: &RunRecord, id: &str) -> bool {
    record.resources.get(id).is_some_and(|row| row.status == Status::Deleted)
}

/// Whether the run deletes the resource, or the state that records it.
fn is_let_go(record: &RunRecord, id: &str) -> bool {
    record.is_state_removed(id) || is_deleted(record, id)
}
