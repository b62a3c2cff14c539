//! Which delete role has the rights for a type. A type keeps its role, because a target account can still have the roles of an
//! earlier release. A new type gets the role that then has the most room.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use super::{handler_actions, size};
use crate::registry;

/// `make types` adds the new types to it.
pub const FILE: &str = "functions/catalog/delete-roles.txt";
pub(super) const COUNT: usize = 3;

/// The number of each type's role, from 1.
type Roles = BTreeMap<&'static str, u8>;

static COMMITTED: LazyLock<Roles> = LazyLock::new(|| {
    let lines = include_str!("../../delete-roles.txt").lines().filter_map(|line| line.split_once(' '));
    lines.filter_map(|(name, role)| Some((name, role.parse().ok()?))).collect()
});
/// It takes the whole registry to make this, so a deployed function never does.
static ALL: LazyLock<Roles> = LazyLock::new(|| with_new_types(&COMMITTED));

/// Returns the number of the type's delete role, from 1, also for a type that the file lacks so far. `None` if it has no role.
pub(super) fn role_for_type(name: &str) -> Option<u8> {
    COMMITTED.get(name).or_else(|| ALL.get(name)).copied()
}

/// Returns the text of `delete-roles.txt`: a line for each type with the number of its role, also for new types.
pub fn text() -> String {
    Vec::from_iter(ALL.iter().map(|(name, role)| format!("{name} {role}\n"))).concat()
}

/// Assigns a role to each type that can reach Cloud Control: the one in `before`, or else the one whose actions are then
/// smallest.
fn with_new_types(before: &Roles) -> Roles {
    let mut roles = Roles::new();
    let mut held: BTreeMap<u8, BTreeSet<&str>> = (1..).take(COUNT).map(|role| (role, BTreeSet::new())).collect();
    let (known, new): (Vec<&str>, Vec<&str>) = registry::names().partition(|name| before.contains_key(name));
    for name in known.into_iter().chain(new) {
        let Some(actions) = handler_actions(name).map(BTreeSet::from_iter) else { continue };
        let emptiest = || held.keys().min_by_key(|role| held[role].union(&actions).map(|action| size(action)).sum::<usize>());
        let Some(&role) = before.get(name).or_else(emptiest) else { continue };
        held.entry(role).or_default().extend(actions);
        roles.insert(name, role);
    }
    roles
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_committed_roles_are_up_to_date() {
        assert!(*COMMITTED == *ALL, "{FILE} is out of date: run `make types`");
    }

    #[test]
    fn a_known_type_keeps_its_role_and_the_new_ones_share_the_roles_with_room() {
        let is_new = |name: &str| name.starts_with("AWS::Athena::");
        let before: Roles = ALL.keys().filter(|name| !is_new(name)).map(|name| (*name, 1)).collect();
        let after = with_new_types(&before);
        let roles = |has_new_types: bool| {
            BTreeSet::from_iter(after.iter().filter(|(name, _)| is_new(name) == has_new_types).map(|(_, role)| *role))
        };
        assert_eq!((after.len(), roles(false), roles(true)), (ALL.len(), [1].into(), [2, 3].into()));
    }
}
