//! The log groups that AWS makes for the resources of a run, and what becomes of each.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::default_logs::{LOG_GROUP, default_log, is_default_name, names_of};
use crate::base::json::is_default;
use crate::base::text;
use crate::cdkd::state::bare_row;
use crate::{Node, Row, Run, RunRecord, Status, is_masked};

const LOG_RETENTION: &str = "Custom::LogRetention";
/// In the ID of a task, this and the group's name take the place of a logical ID.
const TASK_PREFIX: &str = "logs:";

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct LogGroup {
    /// The resource (`stack/LogicalId`) for which AWS makes it.
    pub of: String,
    /// Whether the recorded settings leave logs there. If not, the group is unlikely to exist, and is not listed.
    pub expected: bool,
    pub kept: Option<Keep>,
    /// Other resources of the run that use it. It stays if one of them does.
    pub used_by: Vec<String>,
}

/// Why `deleteLogs` leaves a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Keep {
    /// It is this resource or orphan of the run, whose own policy decides.
    Recorded(String),
    /// This `Custom::LogRetention` retains it.
    LogRetention(String),
    /// A resource retains it that an earlier run has removed from the state.
    Earlier,
    OtherStack,
    DenyTypes,
    /// Someone has dismissed it, or has named it in `retainResources`.
    Marked,
    /// Ebb could not read whether something retains it.
    Unknown,
}

/// What a run does with a log group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LogFate {
    /// Nothing: its resource is not deleted, or the group is itself a resource of the run.
    None,
    /// Another stack records or uses it.
    OtherStack,
    Stays(String),
    Delete,
}

impl LogGroup {
    /// The groups of these resources by name. `orphans` are those that the states list.
    pub(super) fn all(nodes: &[Node], orphans: &[Node]) -> BTreeMap<String, LogGroup> {
        let mut groups = BTreeMap::new();
        for (node, log) in nodes.iter().filter_map(|node| Some((node, default_log(&node.row)?))) {
            groups.entry(log.name).or_insert(LogGroup { of: node.id.clone(), expected: log.is_used, ..LogGroup::default() });
        }
        if groups.is_empty() {
            return groups;
        }
        for node in nodes.iter().chain(orphans) {
            let (names, has_unknown_name) = (names_of(&node.row), has_unknown_name(&node.row));
            if names.is_empty() && !has_unknown_name {
                continue;
            }
            let depends_on = |of: &str| node.row.dependencies.iter().any(|id| format!("{}/{id}", node.stack) == of);
            for (name, group) in groups.iter_mut().filter(|(_, group)| group.of != node.id) {
                if names.contains(name.as_str()) || has_unknown_name && depends_on(&group.of) {
                    group.named_by(node);
                }
            }
        }
        groups
    }

    fn named_by(&mut self, Node { id, row, .. }: &Node) {
        // CDK's handler deletes the group only with this value.
        let is_destroyed = row.properties.get("RemovalPolicy").is_some_and(|policy| policy == "destroy");
        match row.resource_type.as_str() {
            LOG_GROUP => self.kept = Some(Keep::Recorded(id.clone())),
            LOG_RETENTION if !is_destroyed => {
                // Its handler has created the group.
                self.expected = true;
                self.kept.get_or_insert(Keep::LogRetention(id.clone()));
            }
            other => {
                self.expected &= other != LOG_RETENTION || self.kept.is_some();
                self.used_by.push(id.clone());
            }
        }
    }

    /// Its fate when nothing else is left to delete.
    pub fn fate(&self, record: &RunRecord) -> LogFate {
        let goes = |id: &String| goes(record, id);
        let stays = |why: &str| LogFate::Stays(text::display(why));
        match (&self.kept, self.used_by.iter().find(|id| !goes(id))) {
            _ if !goes(&self.of) => LogFate::None,
            (Some(Keep::Recorded(_)), _) => LogFate::None,
            (Some(Keep::OtherStack), _) => LogFate::OtherStack,
            (Some(Keep::LogRetention(by)), _) => stays(&format!("{by} retains it")),
            (Some(Keep::Earlier), _) => stays("a resource that an earlier teardown removed from the state retains it"),
            (Some(Keep::DenyTypes), _) => stays("the parameter DenyTypes does not let Ebb delete log groups"),
            (Some(Keep::Marked), _) => stays("someone has dismissed it, or has named it in retainResources"),
            (Some(Keep::Unknown), _) => stays("Ebb could not read whether another resource retains it"),
            (None, Some(by)) => stays(&format!("{by} stays and uses it")),
            (None, None) if record.run.options.delete_logs => LogFate::Delete,
            (None, None) => stays("AWS does not delete it with its resource, and the request did not set deleteLogs"),
        }
    }

    /// Whether nothing retains it, so that `deleteLogs` deletes it with its resource.
    pub(crate) fn is_only_left(&self, record: &RunRecord) -> bool {
        self.kept.is_none() && self.used_by.iter().all(|id| goes(record, id))
    }

    /// Whether `deleteLogs` leaves it for good.
    pub(super) fn is_spared(&self, record: &RunRecord) -> bool {
        let stays = |id: &String| record.resources.get(id).is_none_or(|row| row.status != Status::Deleted);
        self.kept.as_ref().is_some_and(|kept| !matches!(kept, Keep::DenyTypes | Keep::Marked)) || self.used_by.iter().any(stays)
    }

    /// Whether the resource that retains it leaves the states, so that the next run would not know it.
    pub(super) fn loses_its_keeper(&self, record: &RunRecord) -> bool {
        let has = |id: &str, test: fn(Status) -> bool| record.resources.get(id).is_some_and(|row| test(row.status));
        match &self.kept {
            Some(Keep::Recorded(by)) => record.is_state_removed(by) && !has(by, |status| status == Status::Deleted),
            Some(Keep::LogRetention(by)) => record.is_state_removed(by) || has(by, |status| status == Status::Deleted),
            Some(Keep::Earlier) => true,
            _ => false,
        }
    }

    /// The ID under which the record and the tasks have the delete of the group `name`.
    pub fn task_id(run: &Run, name: &str) -> String {
        format!("{}/{TASK_PREFIX}{name}", run.stack)
    }

    /// The group that such an ID names after its stack, as a state would record it. `None` unless the request has `deleteLogs`
    /// and the name is one of AWS's default names.
    pub fn row(run: &Run, logical_id: &str) -> Option<Row> {
        let name = logical_id.strip_prefix(TASK_PREFIX).filter(|name| run.options.delete_logs && is_default_name(name))?;
        Some(bare_row(logical_id, LOG_GROUP, name))
    }
}

/// In a dry run, a resource that is not settled counts as deleted.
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
