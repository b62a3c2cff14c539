//! What a worker must know about other resources before it can tell whose a blocker is. It is read only if one is found.

use async_trait::async_trait;

use super::Identity;
use crate::cdkd::id_case::folded;
use crate::{DeleteError, Row};

/// What becomes of a recorded resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Course {
    /// This run deletes it, as far as is known.
    Goes,
    /// This run has deleted it.
    Deleted,
    /// It is retained, shared or blocked, or its delete has failed.
    Stays,
    /// A stack of `goesWith` records it.
    GoesWithOther,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recorded {
    pub resource_type: String,
    pub physical_id: String,
    pub course: Course,
}

impl Recorded {
    /// Whether it is that resource. One of the two IDs can be an ARN that ends with the other, or have it as one of its fields.
    pub fn is(&self, identity: &Identity) -> bool {
        let has = |long: &str, short: &str| {
            let ends_with =
                |part: &str| part.strip_suffix(short).is_some_and(|rest| rest.is_empty() || rest.ends_with([':', '/']));
            !short.is_empty() && (ends_with(long) || long.split('|').any(ends_with))
        };
        self.resource_type == identity.resource_type && {
            let [recorded, found] = [&self.physical_id, &identity.physical_id].map(|id| folded(&self.resource_type, id));
            has(&recorded, &found) || has(&found, &recorded)
        }
    }
}

#[async_trait]
pub trait Inventory: Send + Sync {
    /// The resources of the run, nested stacks included, and those of the stacks of `goesWith`.
    async fn recorded(&self) -> Result<&[Recorded], DeleteError>;

    /// What the deletes of the run have left behind so far.
    async fn left_behind(&self) -> Result<&[Identity], DeleteError> {
        Ok(&[])
    }

    /// The resources that stay only because another one blocks them, with their IDs as recorded.
    async fn blocked(&self) -> Result<&[Identity], DeleteError> {
        Ok(&[])
    }

    /// The rows of the recorded resources, for their properties. Some have none: a state loses the row of a deleted resource,
    /// and has none for a leftover.
    async fn rows(&self) -> Result<&[Row], DeleteError> {
        Ok(&[])
    }

    /// The name of another stack whose state records the resource.
    async fn other_stack(&self, identity: &Identity) -> Result<Option<String>, DeleteError>;

    /// Returns the name of a stack whose `retained.json` lists the resource.
    async fn retaining_stack(&self, _identity: &Identity) -> Result<Option<String>, DeleteError> {
        Ok(None)
    }

    /// Whether `DenyTypes` or a protect tag covers a resource of this type with these tags.
    fn is_guarded(&self, resource_type: &str, tags: &[(String, String)]) -> bool;
}

#[cfg(test)]
mod tests {
    use super::*;

    /// RDS names an instance in lower case, and another stack's state as its template does.
    #[test]
    fn a_blocker_is_found_in_every_spelling_that_aws_accepts() {
        for (name, is_same) in [("AWS::RDS::DBInstance", true), ("AWS::ECS::Service", false)] {
            let recorded = Recorded { resource_type: name.into(), physical_id: "Reader".into(), course: Course::Stays };
            assert_eq!(recorded.is(&Identity { resource_type: name.into(), physical_id: "reader".into() }), is_same, "{name}");
        }
    }
}
