//! The ID of a resource in a run. Records and outputs store it as the text `stack/LogicalId`, such as `Shop~Child/Role`.

/// The two parts of a resource's ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
#[display("{stack}/{logical_id}")]
pub struct ResourceId<'a> {
    /// The stack whose state has the resource. It can be a nested one.
    pub stack: &'a str,
    pub logical_id: &'a str,
}

impl<'a> ResourceId<'a> {
    pub fn new(stack: &'a str, logical_id: &'a str) -> Self {
        ResourceId { stack, logical_id }
    }

    /// Reads a stored ID. Returns `None` if it has no slash.
    pub fn parse(id: &'a str) -> Option<Self> {
        id.split_once('/').map(|(stack, logical_id)| ResourceId { stack, logical_id })
    }

    /// Reads an ID as a request for `stack` has it, where a logical ID alone means a resource of that stack.
    pub fn in_stack(stack: &'a str, id: &'a str) -> Self {
        ResourceId::parse(id).unwrap_or(ResourceId { stack, logical_id: id })
    }
}
