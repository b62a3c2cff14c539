//! The log groups that AWS makes for the resources of a run, and what becomes of each.

use std::collections::BTreeMap;

use ebb_model::cdkd::state::bare_row;
use ebb_model::log_groups::{LOG_GROUP, LOG_RETENTION, LogContents, contents_by_name, deleted_with, written_by};
use ebb_model::{Row, Run, is_masked, text};
use serde_json::Value;

use super::named::names_of;
use crate::stored::record::{LogGroup, WhyLogsStay};
use crate::{Node, RunRecord, Status};

/// In the ID of a task, this and the group's name take the place of a logical ID.
const TASK_PREFIX: &str = "logs:";

/// What a run does with a log group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LogFate {
    /// Nothing: its resource is not deleted, or the run deletes the group anyway, as a resource or together with one.
    None,
    /// Another state records it, so no list needs it.
    OtherStack,
    Stays(String),
    Delete,
}

impl LogGroup {
    /// The groups of these resources by name. `orphans` are those that the states list, and `earlier` the groups of the history.
    pub(crate) fn all(nodes: &[Node], orphans: &[Node], earlier: BTreeMap<String, LogGroup>) -> BTreeMap<String, LogGroup> {
        let mut groups: BTreeMap<String, LogGroup> = BTreeMap::new();
        for node in nodes {
            // `deleteLogs` also looks for a group that the recorded settings do not use. Any other such group does not matter.
            for log in written_by(&node.row).into_iter().filter(|log| log.is_used || log.contents == LogContents::Own) {
                let new = LogGroup { of: node.id.clone(), expected: log.is_used, contents: log.contents, ..LogGroup::default() };
                let group = groups.entry(log.name).or_insert_with(|| new.clone());
                // A group belongs to the resource whose name it has, also if a function has chosen it.
                if new.contents < group.contents {
                    (group.of, group.contents) = (new.of, new.contents);
                }
                group.expected |= new.expected;
            }
        }
        for (name, group) in earlier {
            groups.entry(name).or_insert(group).expected = true;
        }
        if groups.is_empty() {
            return groups;
        }
        for node in nodes.iter().chain(orphans) {
            let (mut names, has_unknown_name) = (names_of(&node.row), has_unknown_name(&node.row));
            names.extend(deleted_with(&node.row));
            if names.is_empty() && !has_unknown_name {
                continue;
            }
            let depends_on = |writer: &str| node.row.dependencies.iter().any(|id| format!("{}/{id}", node.stack) == writer);
            for (name, group) in groups.iter_mut().filter(|(_, group)| group.of != node.id) {
                if names.contains(name.as_str()) || has_unknown_name && depends_on(&group.of) {
                    group.named_by(node);
                }
            }
        }
        // An orphan is never deleted, although it can have the logical ID of a resource that is.
        for node in nodes {
            let Some(group) = deleted_with(&node.row).and_then(|name| groups.get_mut(name)) else { continue };
            if group.deleted_with.is_none() || node.row.resource_type == LOG_GROUP {
                group.deleted_with = Some(node.id.clone());
            }
        }
        groups
    }

    /// Notes a resource that names the group: as the group's own record, as a `Custom::LogRetention` that retains it, or as a
    /// user.
    fn named_by(&mut self, Node { id, row, .. }: &Node) {
        match row.resource_type.as_str() {
            LOG_GROUP => self.kept = Some(WhyLogsStay::Recorded(id.clone())),
            LOG_RETENTION if row.properties.get("RemovalPolicy").is_none_or(|policy| policy != "destroy") => {
                // Its handler has created the group.
                self.expected = true;
                self.kept.get_or_insert(WhyLogsStay::LogRetention(id.clone()));
            }
            _ => self.used_by.push(id.clone()),
        }
    }

    /// Returns what the run does with the group when nothing else is left to delete: deletes it, leaves it for a reason, or
    /// nothing.
    pub fn fate(&self, record: &RunRecord) -> LogFate {
        let goes = |id: &String| goes(record, id);
        let stays = |why: &str| LogFate::Stays(text::display(why));
        let is_asked_for = record.run.options.delete_logs && self.contents == LogContents::Own;
        let goes_anyway = self.deleted_with.as_ref().is_some_and(goes) && !is_asked_for;
        let is_left = if self.is_of_earlier_deployment { record.run.dry_run || record.takes_effect() } else { goes(&self.of) };
        if !is_left || goes_anyway {
            return LogFate::None;
        }
        match (&self.kept, self.used_by.iter().find(|id| !goes(id))) {
            (Some(WhyLogsStay::Recorded(_)), _) => LogFate::None,
            (Some(WhyLogsStay::OtherStack), _) => LogFate::OtherStack,
            _ if self.contents != LogContents::Own => stays(self.contents.why_spared().unwrap_or_default()),
            (Some(WhyLogsStay::RetainedElsewhere), _) => stays("a Custom::LogRetention of another stack retains it"),
            (Some(WhyLogsStay::UsedElsewhere), _) => stays("another stack uses it"),
            (Some(WhyLogsStay::NotPlanned), _) => stays("the plan does not delete it"),
            (Some(WhyLogsStay::LogRetention(by)), _) => stays(&format!("{by} retains it")),
            (Some(WhyLogsStay::Earlier), _) => stays("an earlier deployment has retained it"),
            (Some(WhyLogsStay::DenyTypes), _) => stays("the parameter DenyTypes does not let Ebb delete log groups"),
            (Some(WhyLogsStay::Marked), _) => stays("someone has dismissed it, or has named it in retainResources"),
            (Some(WhyLogsStay::Unknown), _) => stays("Ebb could not read whether another resource retains it"),
            (None, Some(by)) => stays(&format!("{by} stays and uses it")),
            (None, None) if self.is_of_earlier_deployment => {
                stays("its resource has left the stack earlier, so Ebb deletes it only as a leftover")
            }
            (None, None) if is_asked_for => LogFate::Delete,
            (None, None) => stays("AWS does not delete it with its resource, and the request did not set deleteLogs"),
        }
    }

    /// Whether nothing retains it, so that `deleteLogs` deletes it with its resource.
    pub(crate) fn is_only_left(&self, record: &RunRecord) -> bool {
        let is_free = self.contents == LogContents::Own && self.kept.is_none() && !self.is_of_earlier_deployment;
        is_free && self.used_by.iter().all(|id| goes(record, id))
    }

    /// Whether `deleteLogs` leaves it for good.
    pub(super) fn is_spared(&self, record: &RunRecord) -> bool {
        let stays = |id: &String| record.resources.get(id).is_none_or(|row| row.status != Status::Deleted);
        let is_retained = match &self.kept {
            None | Some(WhyLogsStay::DenyTypes | WhyLogsStay::Marked | WhyLogsStay::UsedElsewhere | WhyLogsStay::NotPlanned) => {
                false
            }
            Some(WhyLogsStay::Recorded(by)) => stays(by),
            Some(
                WhyLogsStay::LogRetention(_)
                | WhyLogsStay::Earlier
                | WhyLogsStay::RetainedElsewhere
                | WhyLogsStay::OtherStack
                | WhyLogsStay::Unknown,
            ) => true,
        };
        self.contents != LogContents::Own || is_retained || self.used_by.iter().any(stays)
    }

    /// Whether it is a writer's own group, and is spared only because a template has retained it.
    pub(super) fn is_only_retained(&self, record: &RunRecord) -> bool {
        let is_retained =
            matches!(self.kept, Some(WhyLogsStay::LogRetention(_) | WhyLogsStay::Earlier | WhyLogsStay::RetainedElsewhere));
        is_retained && self.contents == LogContents::Own && self.used_by.iter().all(|id| goes(record, id))
    }

    /// Whether the run has deleted this group, which is named `name`: as one of its resources, or for `deleteLogs`.
    pub fn is_deleted(&self, record: &RunRecord, name: &str) -> bool {
        let recorded = self.deleted_with.as_ref().and_then(|id| record.resources.get(id));
        let asked_for = record.traces.log_deletes.get(&LogGroup::task_id(&record.run, name));
        recorded.into_iter().chain(asked_for).any(|delete| delete.status == Status::Deleted)
    }

    /// Whether the resource that retains it leaves the states, so that the next run would not know it.
    pub(crate) fn loses_what_retains_it(&self, record: &RunRecord) -> bool {
        let has = |id: &str, test: fn(Status) -> bool| record.resources.get(id).is_some_and(|row| test(row.status));
        match &self.kept {
            Some(WhyLogsStay::Recorded(by)) => record.is_state_removed(by) && !has(by, |status| status == Status::Deleted),
            Some(WhyLogsStay::LogRetention(by)) => record.is_state_removed(by) || has(by, |status| status == Status::Deleted),
            Some(WhyLogsStay::Earlier) => true,
            _ => false,
        }
    }

    /// The ID under which the record and the tasks have the delete of the group `name`.
    pub fn task_id(run: &Run, name: &str) -> String {
        format!("{}/{TASK_PREFIX}{name}", run.stack)
    }

    /// The group that such an ID names after its stack, as a state would record it. `None` unless the request has `deleteLogs`
    /// and the name is one that this option deletes.
    pub fn row(run: &Run, logical_id: &str) -> Option<Row> {
        let name = logical_id
            .strip_prefix(TASK_PREFIX)
            .filter(|name| run.options.delete_logs && contents_by_name(name) == Some(LogContents::Own))?;
        Some(bare_row(logical_id, LOG_GROUP, name))
    }
}

/// Says whether the run has deleted the resource. In a dry run, a waiting resource counts as deleted, unless `skipGuarded` leaves
/// it.
fn goes(record: &RunRecord, id: &str) -> bool {
    record.resources.get(id).is_some_and(|row| match row.status {
        Status::Waiting => record.run.dry_run && !(record.run.options.skip_guarded && row.guard().is_some()),
        status => status == Status::Deleted,
    })
}

/// Whether it is or retains a log group whose name the state does not tell.
fn has_unknown_name(row: &Row) -> bool {
    let name = match row.resource_type.as_str() {
        LOG_GROUP => row.physical_id.as_deref(),
        LOG_RETENTION => row.properties.get("LogGroupName").and_then(Value::as_str),
        _ => return false,
    };
    name.is_none_or(is_masked)
}
