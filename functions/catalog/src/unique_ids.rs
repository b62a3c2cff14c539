//! The attributes in which cdkd records what tells a resource from a later one with the same name. `unique-ids.txt` has a line
//! for each type. They are those of `DELETE_IDENTITY_ATTRIBUTES` in cdkd's `src/deployment/recorded-identity-attributes.ts`. The
//! attributes of Auto Scaling groups, and of the instances of DocumentDB and Neptune, are in its providers of these services.
//!
//! A type that Cloud Control deletes needs only its line, and then `make registry types`. A type with a delete function also
//! needs a `current` function that reads the value. A test of `ebb-providers` fails for a line that nothing compares.

use std::collections::BTreeMap;
use std::sync::LazyLock;

static ATTRIBUTES: LazyLock<BTreeMap<&str, &str>> =
    LazyLock::new(|| include_str!("../unique-ids.txt").lines().filter_map(|line| line.split_once(' ')).collect());

/// Returns the attribute that tells a resource of the type from a later one with the same name, or `None` if there is none.
pub fn attribute(resource_type: &str) -> Option<&'static str> {
    ATTRIBUTES.get(resource_type).copied()
}

/// Returns each type that has such an attribute, with the attribute.
pub fn all() -> impl Iterator<Item = (&'static str, &'static str)> {
    ATTRIBUTES.iter().map(|(&resource_type, &attribute)| (resource_type, attribute))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Method, find, registry};

    /// Otherwise a plan would not compare the ID, or the delete role could not read it.
    #[test]
    fn every_type_with_a_unique_id_can_be_read() {
        assert_eq!(all().count(), include_str!("../unique-ids.txt").lines().count());
        for (name, _) in all() {
            match find(name).method {
                Method::Provider => assert!(find(name).compared, "{name}: its entry lacks `compared()`"),
                _ => assert!(registry::is_compared(name), "{name}: run `make registry`"),
            }
        }
    }
}
