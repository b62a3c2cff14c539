//! What the resources that a run retains need in other stacks. When the run's state is gone, nothing shows that any more. So the
//! run marks what they need, and the teardown of that stack retains it.

use std::collections::{BTreeMap, BTreeSet};

use ebb_types::parts::is_store;

use super::needs::{How, Needable};
use crate::record::mark::{Holder, HolderKind};
use crate::stays::rule::{Cause, Links};
use crate::{Graph, Node, Row, RunRecord, StateSummary};

const SECRET: &str = "AWS::SecretsManager::Secret";
const ROTATION: &str = "AWS::SecretsManager::RotationSchedule";

/// How much stays with a survivor, as inside its stack. Keys have marks of their own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Reach {
    Password,
    /// Another stack goes on using it, or it rotates a secret.
    Everything,
}

/// The survivors of a run that may need something in another stack.
pub struct Outside<'a> {
    record: &'a RunRecord,
    nodes: &'a [Node],
    survivors: BTreeMap<usize, Reach>,
}

impl<'a> Outside<'a> {
    /// `None` if there is none, as in most runs.
    pub fn of(record: &'a RunRecord, graph: &'a Graph) -> Option<Self> {
        let (nodes, links) = (graph.nodes(), Links::of(graph, &record.run.region));
        let reach = |node: usize| {
            let (row, recorded) = (&nodes[node].row, record.resources.get(&nodes[node].id)?);
            let reach = match Cause::of_retained(recorded)? {
                Cause::Shared => return None,
                _ if recorded.needs_outside || row.resource_type == ROTATION => Reach::Everything,
                _ if is_store(&row.resource_type) && names_a_secret(row) => Reach::Password,
                _ => return None,
            };
            links.needs_outside(node).then_some((node, reach))
        };
        let survivors: BTreeMap<usize, Reach> = (0..nodes.len()).filter_map(reach).collect();
        (!survivors.is_empty()).then_some(Outside { record, nodes, survivors })
    }

    pub fn may_need(&self, other: &StateSummary) -> bool {
        other.types.contains(SECRET) || self.survivors.values().any(|reach| *reach == Reach::Everything)
    }

    /// The resources of another state in `region` that the survivors need, with their holders.
    pub fn needed_in<'n>(&self, others: &'n [Node], region: &str) -> Vec<(&'n Node, Vec<Holder>)> {
        let run = &self.record.run;
        let mut needable = Needable::of(others, region);
        needable.set_account(&run.account);
        let rows: Vec<&Row> = self.nodes.iter().map(|node| &node.row).collect();
        let mut needed: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
        for found in needable.named_by(&rows, &run.region, &[]) {
            let counts = match self.survivors.get(&found.by) {
                Some(Reach::Everything) => matches!(found.how, How::Property | How::DataKey | How::Contents),
                Some(Reach::Password) => found.how == How::DataKey,
                None => false,
            };
            if counts && !others[found.target].row.resource_type.starts_with("AWS::KMS::") {
                needed.entry(found.target).or_default().insert(found.by);
            }
        }
        let holder = |by: usize| {
            let node = &self.nodes[by];
            Holder::of(HolderKind::Dependent, run, node, &format!("{} is retained and needs it", node.id))
        };
        needed.into_iter().map(|(target, by)| (&others[target], by.into_iter().map(holder).collect())).collect()
    }
}

/// By its ARN, or in a dynamic reference.
fn names_a_secret(row: &Row) -> bool {
    row.properties.values().any(|value| value.to_string().contains(":secretsmanager:"))
}
