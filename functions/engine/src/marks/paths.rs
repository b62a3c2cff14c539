//! Says where the marks under `ebb/retained/` are. A mark belongs to the resource in AWS, whichever stack records it later. Stored
//! marks depend on these rules.

use ebb_model::cdkd::id_case::folded;
use ebb_model::cdkd::keys::retained_mark;
use ebb_model::{Run, StackKey, root_of};

use crate::Node;
use crate::stored::list::Entry;
use crate::stored::mark::spellings_in_marks;

/// The paths of the marks for the stacks of one prefix and region.
#[derive(Clone, Copy)]
pub struct MarkPaths<'a> {
    prefix: &'a str,
    region: &'a str,
}

impl<'a> MarkPaths<'a> {
    pub fn in_run(run: &'a Run) -> Self {
        MarkPaths { prefix: &run.prefix, region: &run.region }
    }

    pub fn in_stack(key: &'a StackKey) -> Self {
        MarkPaths { prefix: &key.prefix, region: &key.region }
    }

    /// Returns the path under which Ebb writes the mark of the resource.
    pub fn resource(self, node: &Node) -> String {
        self.with_spelling(node, folded)
    }

    /// Returns all paths under which a mark of the resource can be: today's first, and then that of version 1 if it differs.
    pub fn all_for(self, node: &Node) -> Vec<String> {
        let mut keys = Vec::from(spellings_in_marks().map(|spelling| self.with_spelling(node, spelling)));
        keys.dedup();
        keys
    }

    /// Returns the path of the mark of a leftover.
    pub fn leftover(self, entry: &Entry) -> String {
        self.resource(&Node { id: entry.id.clone(), ..Node::new(entry.origin().0, entry.row()) })
    }

    /// Returns the path of the mark of a resource (`stack/LogicalId`) that has no identity in AWS, such as a nested stack.
    pub fn by_id(self, id: &str) -> String {
        retained_mark(self.region, &format!("{}\n{id}", self.prefix))
    }

    /// Returns the path that [`MarkPaths::resource`] gives the KMS key with this ID.
    pub fn kms_key(self, key_id: &str) -> String {
        retained_mark(self.region, &format!("AWS::KMS\n{key_id}"))
    }

    /// Returns the path of the mark of a whole stack with its nested stacks. That mark has the leftovers whose run could not read
    /// the stack's state or list.
    pub fn unread_stack(self, stack: &str) -> String {
        retained_mark(self.region, &format!("Ebb::Unread\n{}/{}", self.prefix, root_of(stack)))
    }

    fn with_spelling(self, Node { id, row, .. }: &Node, spelling: fn(&str, &str) -> String) -> String {
        // Two types of a service can record the same resource, such as `Table` and `GlobalTable`.
        let service = row.resource_type.rsplit_once("::").map_or(&*row.resource_type, |(service, _)| service);
        // A handler can choose any id, and cdkd makes up that of a nested stack.
        let has_own_id = !ebb_catalog::is_custom_resource(&row.resource_type) && !row.is_nested_stack();
        if has_own_id && let Ok(address) = row.address() {
            let physical_id = spelling(&row.resource_type, address);
            let region = if ebb_catalog::is_global(&row.resource_type) { "global" } else { self.region };
            retained_mark(region, &format!("{service}\n{physical_id}"))
        } else {
            self.by_id(id)
        }
    }
}
