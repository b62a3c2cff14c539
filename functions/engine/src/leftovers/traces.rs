//! Works out the [`Traces`] of a run from its states, and from what others say about its log groups.

use std::collections::BTreeMap;

use ebb_catalog::is_custom_resource;
use ebb_model::cdkd::owner::{only_owner, owners_of};
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::provider::snapshot;
use ebb_model::{Arn, ResourceId, Row, StateDoc, is_masked, text};

use super::fixed_names::blocks_deployment;
use super::row::waiting_days;
use crate::graph::final_snapshot;
use crate::log_groups::named::{LogTie, NamedLogs};
use crate::stored::list::List;
use crate::stored::record::{LogGroup, ResourceAddress, Traces, WhyLogsStay};
use crate::{Node, RunRecord, Status};

impl Traces {
    /// Takes the traces from the first record of a run, its resources, and its states by stack.
    pub fn from_first_record(record: &RunRecord, nodes: &[Node], states: &BTreeMap<&str, &StateDoc>) -> Traces {
        let left =
            |state: &StateDoc| [state.orphan_rows(), state.doubtful().map(|doubtful| doubtful.row.clone()).collect()].concat();
        let orphans: Vec<Node> =
            states.iter().flat_map(|(stack, state)| left(state).into_iter().map(|row| Node::new(stack, row))).collect();
        let is_retained = |node: &&Node| record.resources.get(&node.id).is_some_and(|row| row.status == Status::Retained);
        let retained = || nodes.iter().filter(is_retained);
        // A neighbour or a check can still retain data.
        let may_stay = |node: &&Node| is_retained(node) || ebb_catalog::parts::is_store(&node.row.resource_type);
        let blocks =
            |node: &&Node| states.get(node.stack.as_str()).is_some_and(|state| blocks_deployment(&node.stack, &node.row, state));
        let leaves_backups = |node: &&Node| {
            snapshot::keeps_backups(&node.row.properties)
                || final_snapshot::is_taken_anyway(node) && !record.run.options.skip_final_snapshot
        };
        let mut earlier_logs = record.traces.log_groups.clone();
        earlier_logs.retain(|_, group| group.is_of_earlier_deployment);
        Traces {
            owner: only_owner(nodes.iter().flat_map(|node| owners_of(&node.row)).collect()).or(record.traces.owner.clone()),
            arns: retained().filter_map(|node| Some((node.id.clone(), own_arn(&node.row)?))).collect(),
            fixed_names: nodes.iter().filter(may_stay).filter(blocks).map(|node| node.id.clone()).collect(),
            waiting_days: nodes.iter().filter_map(|node| Some((node.id.clone(), waiting_days(&node.row)?))).collect(),
            backups: nodes.iter().filter(leaves_backups).map(|node| node.id.clone()).collect(),
            log_groups: LogGroup::all(nodes, &orphans, earlier_logs),
            orphans: orphans.iter().map(ResourceAddress::from_node).collect(),
            ..record.traces.clone()
        }
    }

    /// Returns the orphans that need an entry of their own, such as custom resources and the doubtful rows of a journal. The
    /// others are candidates.
    pub(crate) fn other_orphans(&self) -> impl Iterator<Item = &ResourceAddress> {
        self.orphans.iter().filter(|orphan| !self.candidates.iter().any(|candidate| candidate.stands_for(orphan)))
    }

    /// Retains the groups that `is_retained` chooses by name, unless something retains them already.
    pub fn retain_logs(&mut self, why: &WhyLogsStay, is_retained: impl Fn(&str) -> bool) {
        for (_, group) in self.log_groups.iter_mut().filter(|(name, _)| is_retained(name)) {
            group.kept.get_or_insert_with(|| why.clone());
        }
    }

    /// Retains the log groups that other stacks record, retain or use.
    pub fn retain_logs_of_others(&mut self, others: &NamedLogs, region: &str) {
        self.retain_logs(&WhyLogsStay::OtherStack, |name| others.has_tie(LogTie::Records, name, region));
        self.retain_logs(&WhyLogsStay::RetainedElsewhere, |name| others.has_tie(LogTie::Retains, name, region));
        self.retain_logs(&WhyLogsStay::UsedElsewhere, |name| others.contains(name, region));
    }

    /// Retains the groups that an earlier deployment has retained, as the stack's list or its history says.
    pub fn retain_earlier_logs(&mut self, list: &List) {
        let mut retained = list.retained_logs.clone();
        for entry in list.entries.iter().filter(|entry| entry.retains_log_group()) {
            retained.insert(entry.physical_id.clone());
        }
        for candidate in &self.candidates {
            if candidate.resource_type == LOG_GROUP && candidate.has_entry() {
                retained.insert(candidate.physical_id.clone());
            }
        }
        self.retain_logs(&WhyLogsStay::Earlier, |name| retained.contains(name));
    }
}

impl ResourceAddress {
    pub(crate) fn from_node(Node { id, row, .. }: &Node) -> ResourceAddress {
        let physical_id = row.physical_id.as_deref().map(text::display).unwrap_or_default();
        ResourceAddress { id: text::display(id), resource_type: row.shown_type(), physical_id }
    }
}

/// Returns the attribute `Arn`, if it is safe to store. The attributes of a custom resource are the answer of its handler, which
/// can be a secret.
fn own_arn(row: &Row) -> Option<String> {
    if is_custom_resource(&row.resource_type) {
        return None;
    }
    let arn = row.attributes.get("Arn")?.as_str()?;
    (Arn::parse(arn).is_some() && !is_masked(arn)).then(|| text::display(arn))
}

impl RunRecord {
    /// Says whether the run deletes the state that has the resource `stack/LogicalId`.
    pub(crate) fn is_state_removed(&self, id: &str) -> bool {
        ResourceId::parse(id).and_then(|id| self.stacks.get(id.stack)).is_some_and(|state| state.removed)
    }
}
