//! The table that says what follows if another stack names a resource of the stack that is torn down. The property that has the
//! name decides, not the type of its resource.
//!
//! Take a teardown of `Data`, while the stack `Api` stays:
//!
//! - An alarm of `Api` watches a queue of `Data`. The queue is deleted, with a warning.
//! - A function of `Api` has the URL of that queue in a variable. The teardown is refused until `Api` is deleted.
//! - That function has the name of a table of `Data`. The table is retained, and the rest of `Data` is deleted.
//! - Only an IAM policy of `Api` names that table. It is retained, too, because a program can have the name in its code.
//! - `Api` has a record in a hosted zone of `Data`. The zone stays in the state of `Data` until that record is deleted.

use ebb_catalog::parts::is_store;
use ebb_model::{ResourceId, Run};

use super::Links;
use crate::Node;

/// How a neighbour names a resource. A later variant counts more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum How {
    /// It only watches or admits it.
    Watches,
    /// Only the policy of a role, a user or a group names it.
    Policy,
    /// Another property names it.
    Property,
    /// It is the key or the password of the neighbour's data.
    DataKey,
    /// The neighbour has entries in the notifications that the resource's handler would remove.
    Notifications,
    /// The neighbour records something in it.
    Contents,
    /// It is the key that encrypts the neighbour's state.
    StateKey,
}

/// Holds what is known of the other stack, which names a resource of the stack that is torn down.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Other {
    pub(crate) relation: Relation,
    /// Says whether the other stack's own teardown would retain the resource that has the name.
    pub(crate) retains_user: bool,
}

/// Says how the other stack is related to the stack that is torn down.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Relation {
    #[default]
    None,
    /// The request names the other stack in `goesWith`.
    GoesToo,
    /// The other stack cannot be torn down first: the run's stack imports from it, or is nested with it and torn down alone.
    GoesLater,
    /// The other stack is nested in the run's stack, and stays.
    Inside,
}

/// Holds what is known of the resource that the other stack names.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct NamedResource {
    /// Says whether the resource is a key, a data store or a part of one. A hosted zone and an event bus count, too.
    pub(crate) is_store: bool,
    pub(crate) is_exported: bool,
    pub(crate) is_retained: bool,
    pub(crate) is_in_retain_resources: bool,
    pub(crate) is_confirmed: bool,
}

/// Says what a teardown does about a resource that another stack names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Consequence {
    Delete,
    Warn,
    /// The resource is retained with what stays with it, and the rest of the stack is deleted.
    Retain,
    /// The resource stays in the state until the other stack is gone.
    Hold,
    /// The handler of the bucket's notifications is not called.
    OwnEntriesOnly,
    /// The teardown is refused with `ActiveImports`, which `confirmResources` does not override.
    RefuseExported,
    Refuse,
}

impl NamedResource {
    pub(crate) fn new(links: &Links<'_>, node: usize, run: &Run, is_exported: bool) -> NamedResource {
        let Node { stack, row, fate, .. } = &links.nodes()[node];
        NamedResource {
            is_store: is_store(&row.resource_type) || links.is_part_of_store(node),
            is_exported,
            is_retained: fate.is_retained(),
            is_in_retain_resources: fate.is_retained_by_request(),
            is_confirmed: run.confirms_id(ResourceId::new(stack, &row.logical_id)),
        }
    }
}

/// Decides what the teardown does about the resource `named`, which the `other` stack names in the way that `how` says.
pub(crate) fn answer(how: How, named: NamedResource, other: Other, run: &Run) -> Consequence {
    let goes_too = other.relation == Relation::GoesToo;
    match how {
        How::StateKey => Consequence::Retain,
        How::Notifications => Consequence::OwnEntriesOnly,
        // Waiting would not free the key, and two stacks that retain data with each other's keys would wait for ever.
        How::DataKey if goes_too && other.retains_user && !named.is_retained => Consequence::Retain,
        // A dry run counts the other stack as gone. In a teardown, its keys and containers stay in the state until it really is.
        How::DataKey | How::Contents if goes_too && !run.dry_run && !named.is_retained => Consequence::Hold,
        How::Property | How::DataKey | How::Contents if goes_too && run.dry_run && !named.is_retained => Consequence::Warn,
        _ if goes_too => Consequence::Delete,
        How::Policy if named.is_store && !named.is_confirmed => Consequence::Retain,
        How::Watches | How::Policy if named.is_retained => Consequence::Delete,
        How::Watches | How::Policy => Consequence::Warn,
        How::Property | How::DataKey | How::Contents => needed(how, named, other.relation),
    }
}

/// Decides what the teardown does about a resource that a staying stack really needs, and does not only watch or have access to.
fn needed(how: How, named: NamedResource, relation: Relation) -> Consequence {
    match relation {
        _ if named.is_in_retain_resources => Consequence::Retain,
        Relation::None if named.is_exported => Consequence::RefuseExported,
        _ if named.is_retained => Consequence::Retain,
        _ if named.is_store && how == How::Contents => Consequence::Hold,
        _ if named.is_store => Consequence::Retain,
        _ if named.is_confirmed => Consequence::Warn,
        // No one could tear that stack down first, because it is to stay.
        Relation::Inside => Consequence::Retain,
        Relation::GoesLater | Relation::GoesToo => Consequence::Warn,
        Relation::None => Consequence::Refuse,
    }
}
