//! A nested stack that its parent has retained becomes a stack of its own, so that a later deployment can create the nested stack
//! again. For example, the state of `Shop~Db` moves to `Shop-Db-retained-1a2b3c4d5e6f`, whose field `detachedFrom` has the old name.
//!
//! cdkd and Ebb make the move in the same steps, so that either can finish what the other has begun:
//!
//! 1. Write a copy of each state, with `detachedFrom`.
//! 2. Set `detachingTo` in each source.
//! 3. Set `detachedFrom.removing` in each copy.
//! 4. Delete the sources, the deepest first.
//! 5. Set `detachedFrom.complete` in each copy.
//!
//! <https://github.com/go-to-k/cdkd/blob/v0.390.2/src/deployment/retained-nested-child.ts>

use serde::{Deserialize, Serialize};
use serde_json::json;

use super::StateDoc;
use crate::id::nesting;
use crate::json::is_default;
use crate::{StackKey, text};

const FROM: &str = "detachedFrom";
const TO: &str = "detachingTo";
const PARENT: [&str; 3] = ["parentStack", "parentLogicalId", "parentRegion"];
const BEFORE_HASH: &str = "-retained-";
const HASH_DIGITS: usize = 12;

/// Where the copy of a state comes from, and how far its move is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DetachedFrom {
    pub stack_name: String,
    pub region: String,
    /// The move has begun to delete the sources. Without this, a source that is gone was deleted with its resources.
    #[serde(default, skip_serializing_if = "is_default")]
    pub removing: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    pub complete: bool,
}

/// Returns how the new name of the nested stack `nested` begins, or `None` for a stack that is not nested.
pub fn start_of_detached(nested: &str) -> Option<String> {
    nesting::is_nested(nested).then(|| Vec::from_iter(nesting::levels(nested)).join("-") + BEFORE_HASH)
}

/// Says whether `stack` has a name to which the nested stack `nested` can have moved, or is nested in such a stack. It needs no
/// state, so it also finds one that Ebb cannot read.
pub fn may_be_detached(stack: &str, nested: &str) -> bool {
    let Some(start) = start_of_detached(nested) else { return false };
    nesting::root_of(stack).strip_prefix(&start).is_some_and(is_hash)
}

/// Says whether `stack` has a name to which any nested stack can have moved.
pub fn has_detached_name(stack: &str) -> bool {
    stack.rsplit_once(BEFORE_HASH).is_some_and(|(_, hash)| is_hash(hash))
}

fn is_hash(text: &str) -> bool {
    text.len() == HASH_DIGITS && text.bytes().all(|digit| digit.is_ascii_hexdigit())
}

impl StateDoc {
    pub fn detached_from(&self) -> Option<DetachedFrom> {
        serde_json::from_value(self.member(FROM)?).ok()
    }

    /// Says whether this is the source or the copy of a move that has not ended. Both then record the same resources. A field that
    /// Ebb cannot read counts, too.
    pub fn is_being_detached(&self) -> bool {
        let has = |field: &str| self.member(field).is_some_and(|value| !value.is_null());
        has(TO) || has(FROM) && !self.detached_from().is_some_and(|from| from.complete)
    }

    /// Returns the name to which this state of the nested stack `key` moves. It is `None` for the state of a cdkd before 0.302.0,
    /// whose next deployment takes the nested stack back where it is.
    pub fn detached_name(&self, key: &StackKey) -> Option<String> {
        let (parent, logical_id) = nesting::split_nested(&key.stack)?;
        let life = self.member("stackInstanceId")?;
        let hashed = format!("{}\0{}", json!(["cdkd:retained-nested-stack", parent, logical_id, key.region]), life.as_str()?);
        Some(start_of_detached(&key.stack)? + &text::digest(hashed.as_bytes())[..HASH_DIGITS])
    }

    /// Says whether another stack may import from this one. cdkd moves no such stack, because the imports have its name.
    pub fn may_export(&self) -> bool {
        self.exported_values().next().is_some()
    }

    /// Returns the copy of this state of `source` for the stack `target`.
    pub fn detached_copy(&self, source: &StackKey, target: &str) -> Vec<u8> {
        let from =
            DetachedFrom { stack_name: source.stack.clone(), region: source.region.clone(), removing: false, complete: false };
        let mut members = vec![("stackName", json!(target)), ("region", json!(source.region)), (FROM, json!(from))];
        if let Some((parent, logical_id)) = nesting::split_nested(target) {
            members.extend(PARENT.into_iter().zip([json!(parent), json!(logical_id), json!(source.region)]));
        }
        self.rewritten(&members, &[&PARENT[..], &[TO]].concat())
    }

    /// Says whether this state is the copy that an unfinished move has made of the state `original` of `source`.
    pub fn is_unfinished_copy_of(&self, source: &StackKey, original: &StateDoc) -> bool {
        let is_of_source = |from: DetachedFrom| from.stack_name == source.stack && from.region == source.region && !from.complete;
        self.detached_from().is_some_and(is_of_source) && self.member("stackInstanceId") == original.member("stackInstanceId")
    }

    /// Returns this source with the note that it moves to `target`.
    pub fn detaching_to(&self, target: &str) -> Vec<u8> {
        self.rewritten(&[(TO, json!(target))], &[])
    }

    /// Returns this copy with a later stage of its move.
    pub fn with_detached_from(&self, from: &DetachedFrom) -> Vec<u8> {
        self.rewritten(&[(FROM, json!(from))], &[])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_name_that_ends_with_the_hash_is_that_of_a_moved_stack() {
        let names = ["Shop-Db-retained-f54c3abaee1e", "Shop-retained-data", "Shop-Db-retained-f54c3abaee1e-v2"];
        assert_eq!(names.map(has_detached_name), [true, false, false]);
        assert_eq!(names.map(|name| may_be_detached(name, "Shop~Db")), [true, false, false]);
        assert!(!may_be_detached(names[0], "Shop~Web"));
    }
}
