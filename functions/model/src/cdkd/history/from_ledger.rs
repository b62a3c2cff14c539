//! What `create-tokens.json` adds to a history: the names of the creates that a killed deployment has not recorded anywhere else.
//!
//! For example, a job is killed while cdkd waits for a table. The events say at most that a create of `Orders` has begun. The ledger
//! has the table's name, so Ebb can ask AWS whether it exists.

use super::{History, LastSeen, Name, Unrecorded, is_in_aws};
use crate::cdkd::cloudformation_id::is_whole_address;
use crate::cdkd::state::bare_row;
use crate::cdkd::state::ledger::SentCreate;
use crate::{Row, StateDoc};

impl History {
    /// Adds the `creates` in the ledger of a stack whose state is `state`. Add them last, because every other source knows more.
    pub fn add_ledger(&mut self, stack: &str, state: &StateDoc, creates: &[SentCreate]) {
        for create in creates {
            let id = create.created_id.clone().or_else(|| name_as_id(create));
            let row = Row { physical_id: id, ..bare_row(&create.logical_id, &create.resource_type, "") };
            if !is_in_aws(&row) || self.knows(create) {
                continue;
            }
            let place = (stack.to_owned(), create.logical_id.clone());
            let sent = Unrecorded { seen_at: create.at, ..Unrecorded::new(stack, row) };
            if sent.row.physical_id.is_some() {
                self.begun.remove(&place);
                self.evidence.add_sent(&sent.row, create);
                self.sent.push(Unrecorded { last_seen: LastSeen::InUnfinishedRun, ..sent });
            } else if !state.contains(&create.logical_id) {
                let begun = self.begun.entry(place).or_insert(Unrecorded { last_seen: LastSeen::Begun, ..sent });
                begun.wanted_name = begun.wanted_name.take().or_else(|| create.name.clone());
            }
        }
    }

    /// Says whether a state or another source has the resource of this create. Its ID can be a URL or an ARN with the name in it.
    fn knows(&self, create: &SentCreate) -> bool {
        let Some(id) = create.created_id.as_ref().or(create.name.as_ref()) else { return false };
        let Name(resource_type, id) = Name::new(&create.resource_type, id);
        let mut known = self.recorded.iter().chain(self.seen.keys());
        let has_name = |known_id: &str| known_id == id || known_id.split([':', '/']).any(|part| part == id);
        known.any(|Name(known_type, known_id)| *known_type == resource_type && has_name(known_id))
    }
}

/// Returns the name of a create if that is the resource's whole ID, as for a table. That of a queue is not.
fn name_as_id(create: &SentCreate) -> Option<String> {
    let [identifier] = &ebb_catalog::registry::find(&create.resource_type)?.identifier[..] else { return None };
    let is_name = identifier.ends_with("Name") || identifier.ends_with("Identifier");
    if is_name && is_whole_address(&create.resource_type) { create.name.clone() } else { None }
}
