//! What stays with a survivor inside its stack: one answer for each cause and each link.

use super::Link;

/// Why a resource survives the teardown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Cause {
    /// Its `DeletionPolicy` retains it, or an earlier teardown retained it for data.
    Policy,
    /// `retainResources` names it.
    Request,
    /// It is deleted, but its final snapshot or its backups stay.
    Copy,
    /// It rotates a secret that is retained.
    Rotation,
    /// It is retained although the request has `deleteRetained`.
    Spared,
    /// It is protected or holds data, and the request has `skipGuarded`.
    Guard,
    /// Another state or the state bucket needs it.
    Neighbour,
    /// It stays in the state until another stack, or a member of it, is gone.
    Occupied,
    /// Another state records it, too.
    Shared,
    /// Ebb could not delete it, or does not know whether it exists.
    Skipped,
}

/// How a resource stays with a survivor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Effect {
    /// Its fate changes before the run begins, to that of the survivor.
    Fate,
    /// It is retained, and the stack can end without it.
    Retained,
    /// It stays in the state, where a later run finds it again.
    Held,
    /// The other stack takes it over together with the survivor.
    HandedOver,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Follow {
    pub(crate) effect: Effect,
    /// Why more stays with that resource in turn. `None` if nothing does.
    pub(crate) then: Option<Cause>,
}

/// `None` if the resource at the end of the link goes.
pub(crate) fn follows(cause: Cause, link: Link) -> Option<Follow> {
    use Cause::{Copy, Guard, Neighbour, Occupied, Policy, Request, Rotation, Shared, Skipped, Spared};
    use Effect::{Fate, HandedOver, Held, Retained};
    use Link::{
        Alias, Configures, Container, Grants, Handler, Key, MayEmpty, Member, Network, Notifications, OldCopy, OptionGroup,
        Parent, Password, RunsWith, SecretPart, Setting, Store, Uses,
    };
    let on = |effect, then| Some(Follow { effect, then: Some(then) });
    let only = |effect| Some(Follow { effect, then: None });
    match (cause, link) {
        // The templates say what is retained, so `deleteRetained` only leaves what that would stop working without.
        (Spared, Key | Alias | Password | Network | OptionGroup | Store | Parent | RunsWith | Uses | Grants | Setting) => {
            on(Fate, Spared)
        }
        // A cluster without instances serves no one.
        (Spared, Member) => on(Fate, Spared),
        (Spared, Container | SecretPart | Configures | MayEmpty | Handler | Notifications | OldCopy) => None,

        // A snapshot does not know the alias, and a restored database can get a new password. AWS refuses to delete its option group.
        // https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/USER_WorkingWithOptionGroups.html
        (Copy, Key | OptionGroup) => only(Retained),
        (Copy, _) => None,

        // AWS would delete it with its container, or refuse the container's delete.
        (_, Container) => only(Held),
        (Skipped, _) => None,
        // AWS refuses these deletes. A person can delete the survivor by hand, and the next run then deletes them.
        (_, Network | OptionGroup) => only(Held),
        // Its data is in there, so that stays whole meanwhile.
        (_, Store) => on(Held, Occupied),

        // No one can read data without its key, or sign in without its password.
        (Policy | Request | Rotation, Key | Alias | Password) => on(Retained, Policy),
        // Without its policy, more roles may read a secret. Without its rotation it goes stale.
        (Policy | Request | Rotation, SecretPart) => on(Retained, Rotation),
        (Rotation, RunsWith | Setting) => on(Retained, Rotation),
        // A request wants the resource as it is now: with its contents, wherever they are.
        (Request, MayEmpty | OldCopy | Parent) => on(Fate, Request),
        // The template has a policy for each of the others, and its author has left that at `Delete`.
        (Policy | Rotation, MayEmpty | OldCopy | Parent) | (Policy | Request, RunsWith | Setting) => None,
        (Policy | Request | Rotation, Uses | Configures | Member | Handler | Notifications) => None,

        // It has to go on working. A guard and another stack's contents are passing, so the state keeps all of it.
        (
            Guard | Occupied,
            Key | Alias | Password | SecretPart | Parent | RunsWith | Uses | Setting | Configures | Member | MayEmpty | Handler,
        ) => on(Held, cause),
        (
            Neighbour,
            Key | Alias | Password | SecretPart | Parent | RunsWith | Uses | Setting | Configures | Member | MayEmpty | Handler,
        ) => on(Retained, Neighbour),
        // The entries name functions and queues of this stack, which only a guard keeps.
        (Guard, Notifications) => on(Held, Guard),
        (Neighbour | Occupied, Notifications) => None,

        // The state keeps what it uses, so that the last stack that records it can still delete it.
        (Shared, Key | Alias | Password | Parent | RunsWith | Uses | Grants) => only(Held),
        // AWS deletes these with it, whichever stack does that.
        (Shared, Setting | Notifications) => only(HandedOver),
        (Shared, SecretPart | Configures | Member | MayEmpty | Handler) => on(Retained, Neighbour),

        // To have access to something is not to need it.
        (Policy | Request | Rotation | Guard | Neighbour | Occupied, Grants) => None,
        // Whoever needs the resource uses the new copy.
        (Guard | Neighbour | Occupied | Shared, OldCopy) => None,
    }
}
