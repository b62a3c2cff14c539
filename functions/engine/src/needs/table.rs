//! The table that says what stays with a survivor inside its stack. It has one answer for each [`Cause`] and each [`Link`].
//!
//! Take an RDS instance that has a KMS key, a subnet group and a monitoring role. If its `DeletionPolicy` is `Retain`, the table
//! answers for the cause `Policy`:
//!
//! - The key (`Key`) is retained, because no one could read the data without it.
//! - The subnet group (`Network`) stays in the state, because AWS refuses to delete it. A later run tries again.
//! - The role (`RunsWith`) is deleted, because the author of the template has left its policy at `Delete`.
//!
//! If the instance stays because another stack uses it, the cause is `Neighbour`. Then it must continue to work, so the role is
//! retained, too.
//!
//! A run for leftovers follows three more links, which `retention/among_leftovers.rs` adds: from a secret to the database that it
//! was attached to, from a cluster to its instances whatever the cause, and from an entry to what a mark or a stored need names.

use super::Link;

/// Says why a resource survives the teardown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Cause {
    /// The resource's `DeletionPolicy` retains it, or an earlier teardown retained it for data.
    Policy,
    /// `retainResources` names the resource.
    Request,
    /// The resource is deleted, but its final snapshot or its backups stay.
    Copy,
    /// The resource rotates a secret that is retained.
    Rotation,
    /// The resource is retained although the request has `deleteRetained`.
    Spared,
    /// The resource is protected or holds data, and the request has `skipGuarded`.
    Guard,
    /// Another state or the state bucket needs the resource.
    Neighbour,
    /// The resource is a container, such as a hosted zone, and stays in the state until another stack has deleted what it has in
    /// there.
    Occupied,
    /// Another state records the resource, too.
    Shared,
    /// Ebb could not delete the resource, or does not know whether it exists.
    Skipped,
    /// Ebb could not delete a store, such as a table, or does not know whether it exists. This differs from `Skipped` because a
    /// policy can name a key, too, but has no data that needs it.
    SkippedData,
}

/// Says how a resource stays with a survivor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum HowItStays {
    /// The resource's fate changes before the run begins, to that of the survivor.
    Fate,
    /// The resource is retained, and the stack's state is deleted all the same.
    Retained,
    /// The resource stays in the state, where a later run finds it again.
    Held,
    /// The other stack takes the resource over together with the survivor.
    HandedOver,
}

/// Holds the table's answer for a resource that stays with a survivor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Follow {
    pub(crate) effect: HowItStays,
    /// Says why more stays with that resource in turn, or is `None` if nothing does.
    pub(crate) then: Option<Cause>,
}

/// Returns how the resource at the end of `link` stays with a survivor that has this `cause`, or `None` if it is deleted.
pub(crate) fn follows(cause: Cause, link: Link) -> Option<Follow> {
    use Cause::{Copy, Guard, Neighbour, Occupied, Policy, Request, Rotation, Shared, Skipped, SkippedData, Spared};
    use HowItStays::{Fate, HandedOver, Held, Retained};
    use Link::{
        Alias, Configures, Container, Contents, Empties, GrantedData, Grants, Handler, Item, Key, MayEmpty, Member, Network,
        Notifications, OldCopy, OptionGroup, OwnRole, Parent, Password, Restriction, RunsWith, SecretPart, Setting, Store, Uses,
    };
    let on = |effect, then| Some(Follow { effect, then: Some(then) });
    let only = |effect| Some(Follow { effect, then: None });
    match (cause, link) {
        (Policy | Request | Rotation, OwnRole) => only(Retained),
        // For the other causes, it is a role like any other with which the survivor runs.
        (_, OwnRole) => None,
        // Without this policy, more roles may read the data. The other causes follow every setting, or none.
        (Policy | Request, Restriction) => only(Retained),
        (_, Restriction) => None,
        // The other causes stop every handler that knows the store, or none.
        (Policy, Empties) => only(Retained),
        (_, Empties) => None,
        // A policy that another stack attaches is a grant of that stack, and a program can have the name in its code.
        (Neighbour, GrantedData) => on(Retained, Neighbour),
        (_, GrantedData) => None,

        // The templates say what is retained, so `deleteRetained` only leaves what that would stop working without.
        (Spared, Key | Alias | Password | Network | OptionGroup | Store | Parent | RunsWith | Uses | Grants | Setting) => {
            on(Fate, Spared)
        }
        // A cluster without instances serves no one, and neither does a table bucket without its tables.
        (Spared, Member | Contents) => on(Fate, Spared),
        (Spared, Container | Item | SecretPart | Configures | MayEmpty | Handler | Notifications | OldCopy) => None,

        // A snapshot does not know the alias, and a restored database can get a new password. AWS refuses to delete its option
        // group.
        // https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/USER_WorkingWithOptionGroups.html
        (Copy, Key | OptionGroup) => only(Retained),
        (Copy, _) => None,

        // AWS would delete it with its container, or refuse the container's delete.
        (_, Container) => only(Held),
        // The data may still exist, and the next run may be asked to retain it.
        (SkippedData, Key | Alias | Password) => only(Held),
        (Skipped | SkippedData, _) => None,
        // AWS refuses these deletes. A person can delete the survivor by hand, and the next run then deletes them.
        (_, Network | OptionGroup) => only(Held),
        // Its data is in there, so that stays whole meanwhile.
        (_, Store) => on(Held, Occupied),

        // No one can read data without its key, or sign in without its password.
        (Policy | Request | Rotation, Key | Alias | Password) => on(Retained, Policy),
        // Without its policy, more roles may read a secret. Without its rotation, its value never changes again.
        (Policy | Request | Rotation, SecretPart) => on(Retained, Rotation),
        (Rotation, RunsWith | Setting) => on(Retained, Rotation),
        // A request wants the resource as it is now: with its contents, wherever they are.
        (Request, Contents | MayEmpty | OldCopy | Parent) => on(Fate, Request),
        // An item gets no choice of its own, so it is deleted with its store when someone confirms that.
        (Request, Item) | (Policy, Contents | Item) => on(Retained, Policy),
        // The template has a policy for each of the others, and its author has left that at `Delete`.
        (Policy | Rotation, MayEmpty | OldCopy | Parent) | (Policy | Request, RunsWith | Setting) => None,
        (Rotation, Contents | Item) => None,
        (Policy | Request | Rotation, Uses | Configures | Member | Handler | Notifications) => None,

        // It must continue to work. A guard and another stack's contents may be gone by the next run, so all stays in the state.
        (
            Guard | Occupied,
            Key | Alias | Password | SecretPart | Parent | RunsWith | Uses | Setting | Configures | Member | MayEmpty | Handler,
        ) => on(Held, cause),
        (
            Neighbour,
            Key | Alias | Password | SecretPart | Parent | RunsWith | Uses | Setting | Configures | Member | MayEmpty | Handler,
        ) => on(Retained, Neighbour),
        (Guard | Occupied, Contents) => on(Held, cause),
        (Neighbour, Contents) => on(Retained, Neighbour),
        // The entries name functions and queues of this stack, which stay only with a guarded bucket.
        (Guard, Notifications) => on(Held, Guard),
        (Neighbour | Occupied, Notifications) => None,

        // What it uses stays in the state, so that the last stack that records it can still delete it.
        (Shared, Key | Alias | Password | Parent | RunsWith | Uses | Grants) => only(Held),
        // The other stack records or names those that it needs.
        (Shared, Contents) => None,
        // AWS deletes these with it, whichever stack does that.
        (Shared, Setting | Notifications) => only(HandedOver),
        (Shared, SecretPart | Configures | Member | MayEmpty | Handler) => on(Retained, Neighbour),

        // To have access to something is not to need it.
        (Policy | Request | Rotation | Guard | Neighbour | Occupied, Grants) => None,
        // A zone or a bus works without this stack's records and rules.
        (Guard | Neighbour | Occupied | Shared, Item) => None,
        // Whoever needs the resource uses the new copy.
        (Guard | Neighbour | Occupied | Shared, OldCopy) => None,
    }
}
