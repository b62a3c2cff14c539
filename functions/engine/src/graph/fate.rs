//! Whether a teardown deletes a resource or retains it, as far as its record and the request tell. Nothing else reads a
//! resource's `DeletionPolicy` for that. The planner puts the answer into [`Node::fate`], and the worker asks again.

use ebb_catalog::parts::is_store;
use ebb_model::{Code, Policy, ResourceId, Row, Run};

use crate::Node;

/// What a teardown does with a resource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fate {
    Delete,
    /// Delete it. Its policy asks for a final snapshot first, which `skipFinalSnapshot` can leave out.
    Snapshot,
    /// Make no call. The state records it until everything else is deleted.
    Retain(Retention),
}

/// Why a resource is retained.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Retention {
    /// By its `DeletionPolicy`.
    Policy,
    /// `retainResources` names it, or has named it in an earlier run.
    Request,
    /// Its delete could empty this resource (`stack/LogicalId`), which a request retains.
    Emptier(String),
    /// This resource (`stack/LogicalId`), which a request retains, is its newer copy, or would be deleted with it.
    With(String),
    /// An earlier run has named it in `retainResources`, or someone has dismissed it. The text says which.
    Marked(String),
    /// By its `DeletionPolicy`, although the request has `deleteRetained`. The text says why.
    Spared(String),
}

impl Fate {
    /// The fate of a resource if the request says nothing about it.
    pub fn recorded(row: &Row) -> Fate {
        match row.policy() {
            Policy::Delete => Fate::Delete,
            Policy::Snapshot => Fate::Snapshot,
            Policy::Retain if row.retained_by_request => Fate::Retain(Retention::Request),
            Policy::Retain => Fate::Retain(Retention::Policy),
        }
    }

    /// The fate of a resource of `stack` as far as its own record tells. [`crate::retention::causes::disposition`] can retain more.
    pub fn from_record(run: &Run, stack: &str, row: &Row) -> Fate {
        match Fate::recorded(row) {
            _ if run.retains(ResourceId::new(stack, &row.logical_id)) => Fate::Retain(Retention::Request),
            Fate::Retain(Retention::Policy) if run.options.delete_retained => {
                spared_by_type(&row.resource_type).map_or(Fate::Delete, Fate::Retain)
            }
            // An unfinished teardown has replaced the template's policy with `Retain`, so the confirmation needs that option, too.
            Fate::Retain(Retention::Request)
                if run.options.delete_retained
                    && run.confirms_id(ResourceId::new(stack, &row.logical_id))
                    && is_store(&row.resource_type) =>
            {
                let deleted = if row.owes_snapshot() { Fate::Snapshot } else { Fate::Delete };
                spared_by_type(&row.resource_type).map_or(deleted, Fate::Retain)
            }
            recorded => recorded,
        }
    }

    pub fn is_deleted(&self) -> bool {
        matches!(self, Fate::Delete | Fate::Snapshot)
    }

    pub fn is_retained(&self) -> bool {
        matches!(self, Fate::Retain(_))
    }

    /// Says whether a person's choice retains the resource, now or in an earlier run, and not its `DeletionPolicy`.
    pub fn is_retained_by_request(&self) -> bool {
        matches!(self, Fate::Retain(Retention::Request | Retention::Emptier(_) | Retention::With(_) | Retention::Marked(_)))
    }
}

impl Retention {
    pub fn code(&self) -> Code {
        match self {
            Retention::Policy | Retention::Spared(_) => Code::Retained,
            Retention::Request | Retention::Emptier(_) | Retention::With(_) | Retention::Marked(_) => Code::RetainedByRequest,
        }
    }

    /// Returns the text that tells people why the resource is retained.
    pub fn message(&self) -> String {
        match self {
            Retention::Policy => "retained by its DeletionPolicy".to_owned(),
            Retention::Request => "retained by retainResources".to_owned(),
            Retention::Emptier(id) => {
                format!("retained, because its handler could empty {id}, which someone has chosen to retain")
            }
            Retention::With(id) => format!("retained with {id}, which someone has chosen to retain"),
            Retention::Marked(why) => format!("retained for {why}"),
            Retention::Spared(why) => format!("retained in spite of deleteRetained: {why}"),
        }
    }
}

impl Node {
    /// Whether it is data that a deployment has recorded, and that stays for a choice from before that deployment.
    pub(crate) fn is_adopted_after_choice(&self) -> bool {
        matches!(self.fate, Fate::Retain(Retention::Marked(_))) && self.row.is_data_for_choices() && !self.row.retained_by_request
    }

    /// Whether it is retained and goes on using what its properties name, such as a key or a network. A custom resource does not:
    /// no one calls its handler again.
    pub(crate) fn holds(&self) -> bool {
        self.fate.is_retained() && !ebb_catalog::is_custom_resource(&self.row.resource_type)
    }
}

/// Returns why `deleteRetained` never deletes a resource of this type, or `None` if it may.
pub(crate) fn spared_by_type(resource_type: &str) -> Option<Retention> {
    let why = match resource_type {
        name if ebb_catalog::is_retained_by_default(name) => "CloudFormation retains its type by default",
        name if ebb_catalog::is_account_setting(name) => "it is a setting of the whole account or region",
        _ => return None,
    };
    Some(Retention::Spared(why.to_owned()))
}

/// Returns the nodes that only `deleteRetained` lets a run delete: their policy retains them, or that of a stack around them
/// does.
pub(crate) fn released(nodes: &[Node], run: &Run) -> Vec<usize> {
    if !run.options.delete_retained {
        return Vec::new();
    }
    let by_policy = |node: &Node| Fate::recorded(&node.row).is_retained();
    let retained_stacks: Vec<&Node> = nodes.iter().filter(|node| node.row.is_nested_stack() && by_policy(node)).collect();
    let is_released = |node: &Node| {
        (by_policy(node) || retained_stacks.iter().any(|stack| stack.encloses(&node.stack)))
            && Fate::from_record(run, &node.stack, &node.row).is_deleted()
    };
    (0..nodes.len()).filter(|&n| is_released(&nodes[n])).collect()
}
