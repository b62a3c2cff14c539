//! A restore script saves the data that it imports, with an entry of its own in each mark. That entry counts like a person's
//! saving, but the script removes it once the data is imported and deployed. It removes no other entry.
//!
//! For example, a colleague saves the table `Orders` during a restore. Its mark then has two entries. The restore removes its own,
//! and the table stays saved.

use std::collections::BTreeMap;

use ebb_model::cdkd::id_case::is_same_id;
use ebb_model::{Run, StackKey};

use super::NamedData;
use crate::Node;
use crate::stored::list::Entry;
use crate::stored::mark::Holder;

impl Holder {
    /// Turns a person's saving into that of a restore.
    #[must_use]
    pub fn for_restore(self) -> Holder {
        Holder { is_for_restore: true, why: "a restore has saved it, and has not finished".to_owned(), ..self }
    }

    /// Makes the entry with which a restore saves a leftover. If an early version of Ebb has stored a person's saving only in the
    /// list, the entry is that person's. Otherwise the restore would later take the saving in the list for its own.
    pub fn leftover_for_restore(run: &Run, entry: &Entry) -> Holder {
        let saving = Holder::saved_leftover(run, entry);
        if entry.is_saved_only_in_list() { saving } else { saving.for_restore() }
    }

    /// Says whether this entry is a choice that only a person can end. A mark that Ebb cannot read may have one.
    pub fn is_of_person(&self) -> bool {
        self.kind.is_choice() && !self.is_for_restore || self.is_unread()
    }
}

impl Entry {
    /// Says whether a person has saved the leftover, and no mark may say so.
    pub fn is_saved_only_in_list(&self) -> bool {
        self.is_saved() && (!self.needs_mark() || self.has_choice_without_mark())
    }
}

impl NamedData {
    /// Finds the data of these `imports` into the stack `key`, which are names in AWS by logical ID. It is among the `entries`
    /// before its import, and among the `nodes` after that.
    pub(super) fn from_imports(
        key: &StackKey,
        imports: &BTreeMap<String, String>,
        nodes: &[Node],
        entries: &[Entry],
    ) -> NamedData {
        let mut named = NamedData::default();
        for (logical_id, name) in imports {
            let id = format!("{}/{logical_id}", key.stack);
            let is_imported = |node: &&Node| {
                node.id == id && node.row.address().is_ok_and(|address| is_same_id(&node.row.resource_type, address, name))
            };
            named.nodes.extend(nodes.iter().find(is_imported).cloned());

            let data = entries.iter().filter(|entry| entry.is_data_for_choices() && entry.needs_mark());
            let mut left = Vec::from_iter(data.filter(|entry| is_same_id(&entry.resource_type, &entry.physical_id, name)));
            // A table and a bucket can share a name. But the import of a renamed construct has another logical ID than its
            // leftover.
            if left.iter().any(|entry| entry.id == id) {
                left.retain(|entry| entry.id == id);
            }
            named.entries.extend(left.into_iter().cloned());
        }
        named
    }
}
