//! Defines what a run notes in its record about the things that it may leave. The states do not tell it later, because deleted
//! resources leave them.

use std::collections::{BTreeMap, BTreeSet};

use ebb_catalog::is_custom_resource;
use ebb_model::cdkd::history::{EarlierKeys, Made, TriedCreate};
use ebb_model::cdkd::owner::{only_owner, owners_of};
use ebb_model::json::is_default;
use ebb_model::provider::snapshot;
use ebb_model::request::label::ShortNames;
use ebb_model::{Arn, ResourceId, Row, StateDoc, is_masked, text};
use serde::{Deserialize, Serialize};

use super::fixed_names::blocks_deployment;
use super::row::waiting_days;
use super::{Candidate, Facts, LOG_GROUP, LeftoversOfRun, List};
use crate::graph::final_snapshot;
use crate::log_groups::made_by_aws::{LogGroup, WhyLogsStay};
use crate::log_groups::named::{LogTie, NamedLogs};
use crate::marks::holder::OtherCopies;
use crate::record::key_use::KeyUse;
use crate::retention::outside_data::OutsideData;
use crate::{Node, ResourceRecord, RunRecord, Status};

#[serde_with::apply(_ => #[serde(skip_serializing_if = "is_default")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Traces {
    /// The value of the tag `owner`, if all resources with that tag have the same.
    pub owner: Option<String>,
    /// The ARNs of retained resources, for their links.
    pub arns: BTreeMap<String, String>,
    /// The retained resources and the data whose names the next deployment needs.
    pub fixed_names: BTreeSet<String>,
    /// Says for each key how many days AWS waits before it deletes it.
    pub waiting_days: BTreeMap<String, u64>,
    /// Lists the resources that the failed deployments of this life have created. `None` if cdkd's events show a successful one.
    pub created_in_vain: Option<BTreeSet<String>>,
    /// Says when deployments have made the resources that can leave an entry, as far as the events show it.
    pub made: BTreeMap<String, Made>,
    /// The creates of failed deployments that may have met a leftover.
    pub tried_creates: Vec<TriedCreate>,
    /// AWS retains backups of these resources that are no final snapshot.
    pub backups: BTreeSet<String>,
    /// AWS has, or may have, snapshots or backups of these resources that the run has not made.
    pub other_copies: BTreeMap<String, OtherCopies>,
    /// Says what the keys of the run encrypt, as far as AWS has anything to say.
    pub key_uses: BTreeMap<String, KeyUse>,
    pub orphans: Vec<ResourceAddress>,
    /// The log groups that AWS makes for the resources, by name.
    pub log_groups: BTreeMap<String, LogGroup>,
    /// The deletes of these groups, by [`LogGroup::task_id`]. They begin when all resources are settled. They are not among the
    /// resources, because no state records them: one that fails does not block the delete of the state.
    pub log_deletes: BTreeMap<String, ResourceRecord>,
    /// Holds what a later delete needs, for the resources that are retained or can leave a snapshot or backups.
    pub facts: BTreeMap<String, Facts>,
    /// Lists what the stack has had, and no state records.
    pub candidates: Vec<Candidate>,
    /// The keys that only old versions of the states name for the recorded data.
    pub earlier_keys: EarlierKeys,
    /// The data outside the run that needs a key, where only the run's records or old versions of states show that.
    #[serde(rename = "writtenBuckets")]
    pub outside_data: Vec<OutsideData>,
    /// Says whether the stack's first deployment has written no state.
    pub is_without_state: bool,
    /// Lists what deployments have dropped from the states, but only in a record of an earlier release. Now `candidates` has
    /// them.
    pub dropped: Vec<Behind>,
    /// Holds the list of a run with `onlyLeftovers`.
    pub listed: LeftoversOfRun,
    /// The names of the rows that the run has tried to save, each with whether that has worked.
    pub saved_rows: BTreeMap<String, bool>,
    /// Maps each resource to the paths of the marks that say which resources of other stacks it needs.
    pub marks: BTreeMap<String, BTreeSet<String>>,
    /// Has the short names of the resources of other stacks that reasons and warnings name.
    pub names_of_others: ShortNames,
    /// The resources that had a mark when the run began.
    pub marked: BTreeSet<String>,
    /// Maps each group that `deleteLogs` spares to its writer, but only in a record of an earlier release. Now `log_groups` has
    /// them.
    pub own_log_groups: BTreeMap<String, String>,
}

/// Describes something in AWS that no state records. Ebb lists it, and never deletes it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Behind {
    /// Has the `stack/LogicalId` of the resource that this leftover belonged to.
    pub id: String,
    #[serde(rename = "type")]
    pub resource_type: String,
    pub physical_id: String,
    /// Tells a person why it is left.
    pub why: String,
}

/// Names a resource in AWS. The texts are display-safe.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct ResourceAddress {
    /// Names the resource as `stack/LogicalId`.
    pub id: String,
    #[serde(rename = "type")]
    pub resource_type: String,
    pub physical_id: String,
}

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

    /// Says whether the key stays only for what its own check has found, which the check of the next teardown finds again.
    pub(crate) fn is_key_judged_again(&self, id: &str) -> bool {
        self.other_copies.is_empty()
            && self.key_uses.get(id).is_some_and(|found| found.why.is_some() && found.unanswered.is_empty())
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
