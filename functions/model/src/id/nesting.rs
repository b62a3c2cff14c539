//! The one place that takes apart the names of nested stacks and the IDs of resources, and that puts such names together.
//!
//! cdkd calls the nested stack `Db` of `Shop` `Shop~Db`. Ebb calls the table `Orders` in it `Shop~Db/Orders`. A stack's name has
//! no slash, but a logical ID can, so an ID is split at its first one.

use crate::ResourceId;
const LEVEL: char = '~';
const ID: char = '/';

/// The name of the nested stack that has this logical ID in `parent`.
pub fn nested_name(parent: &str, logical_id: &str) -> String {
    format!("{parent}{LEVEL}{logical_id}")
}

/// How the names of all stacks in `stack` begin, for a listing.
pub fn start_of_nested(stack: &str) -> String {
    nested_name(stack, "")
}

/// The parent of a nested stack, and its logical ID there.
pub fn split_nested(stack: &str) -> Option<(&str, &str)> {
    stack.rsplit_once(LEVEL)
}

/// The name of the outermost stack, and then the logical ID at each level.
pub fn levels(stack: &str) -> impl Iterator<Item = &str> {
    stack.split(LEVEL)
}

/// The outermost stack of a nested one, or the stack itself.
pub fn root_of(stack: &str) -> &str {
    levels(stack).next().unwrap_or(stack)
}

/// The stacks that a nested one is in, the outermost first.
pub fn stacks_around(stack: &str) -> impl Iterator<Item = &str> {
    stack.match_indices(LEVEL).map(|(end, _)| &stack[..end])
}

pub fn is_nested(stack: &str) -> bool {
    stack.contains(LEVEL)
}

/// The rest of a stack's name or of a resource's ID, if that is in a nested stack of `outer`, at any depth.
pub fn below<'a>(name: &'a str, outer: &str) -> Option<&'a str> {
    name.strip_prefix(outer)?.strip_prefix(LEVEL)
}

/// Says whether `stack` is nested in `outer`, at any depth. `outer` itself is not.
pub fn is_nested_in(stack: &str, outer: &str) -> bool {
    below(stack, outer).is_some()
}

/// Whether it is `outer` itself, or nested in it.
pub fn is_within(stack: &str, outer: &str) -> bool {
    stack == outer || is_nested_in(stack, outer)
}

/// Returns the stack in a resource's ID. A text without a slash counts as a stack.
pub fn stack_of(id: &str) -> &str {
    ResourceId::parse(id).map_or(id, |id| id.stack)
}

/// Returns the logical ID in a resource's ID. A text without a slash counts as a logical ID.
pub fn logical_id_of(id: &str) -> &str {
    ResourceId::in_stack("", id).logical_id
}

/// The rest of the ID of a resource that is in `stack` or in one of its nested stacks.
pub fn id_within<'a>(id: &'a str, stack: &str) -> Option<&'a str> {
    id.strip_prefix(stack)?.strip_prefix([ID, LEVEL])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stack_with_a_longer_name_is_not_nested() {
        for (stack, is_inside) in [("Shop", true), ("Shop~Db", true), ("Shop~Db~Keys", true), ("Shop2", false), ("Sho", false)] {
            assert_eq!(is_within(stack, "Shop"), is_inside, "{stack}");
            assert_eq!(id_within(&format!("{stack}/Orders"), "Shop").is_some(), is_inside, "{stack}");
        }
        assert!(!is_nested_in("Shop", "Shop"));
    }

    #[test]
    fn a_name_is_split_at_its_last_level_and_an_id_at_its_first_slash() {
        assert_eq!(split_nested("Shop~Db~Keys"), Some(("Shop~Db", "Keys")));
        assert_eq!(Vec::from_iter(stacks_around("Shop~Db~Keys")), ["Shop", "Shop~Db"]);
        assert_eq!(ResourceId::parse("Shop~Db/logs:/aws/lambda/api"), Some(ResourceId::new("Shop~Db", "logs:/aws/lambda/api")));
        assert_eq!([stack_of("Shop"), logical_id_of("Orders")], ["Shop", "Orders"]);
    }
}
