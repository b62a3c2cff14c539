//! Makes the entries of [marks](crate::stored::mark), and says what each stands for and when it ends.

mod about;
#[cfg(test)]
mod answers;
mod meaning;
mod namesakes;
mod needs;
mod other_copies;
mod retention;
mod saved;

use std::collections::BTreeSet;

use ebb_model::cdkd::identity::{identity_hashes as hashes, unique_id};
use ebb_model::cdkd::state::bare_row;
use ebb_model::id::nesting;
use ebb_model::provider::snapshot;
use ebb_model::{CallbackContext, RequestOption, Row, Run, StackKey, root_of, text};
pub(crate) use meaning::{Chosen, Meaning};
pub use needs::Question;
use needs::replica_regions;
pub use retention::outlasts_other_stacks;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::same::Sameness;
use crate::stored::list::Entry;
use crate::stored::mark::{FoundAs, Holder, HolderKind};
use crate::stored::record::LeftoversOfRun;
use crate::{Node, TaskResult};

/// The `why` of an entry for `retainResources`.
const REQUESTED: &str = "retainResources named it";

impl Holder {
    /// Makes the entry which says that `retainResources` has named `node`.
    pub fn request(run: &Run, node: &Node) -> Holder {
        Holder::new(HolderKind::Request, run, node, REQUESTED)
    }

    /// Makes the entry which says that someone has dismissed the leftover `entry` of the list `key`.
    pub fn dismissal(key: &StackKey, entry: &Entry) -> Holder {
        let is_identified = !entry.facts.identities.is_empty() || entry.can_be_asked();
        Holder {
            kind: HolderKind::Dismissal,
            why: format!("someone has dismissed it among the leftovers of {}", text::display(&key.stack)),
            id: entry.id.clone(),
            prefix: Some(key.prefix.clone()),
            region: key.region.clone(),
            // When someone dismisses a later leftover of this name, the new ID makes Ebb write the mark again. That matters
            // because the mark's last write is the date of the choice.
            run_id: entry.run_id.clone(),
            resource_type: entry.resource_type.clone(),
            identities: if is_identified { entry.identities(&key.region) } else { BTreeSet::new() },
            unique_id: unique_id(&entry.row()).map(str::to_owned),
            ..Holder::default()
        }
    }

    /// Gives the holder the ID that its list of leftovers has. Its `why` must already name it by that.
    pub fn as_listed(self, listed: &LeftoversOfRun) -> Holder {
        Holder { id: listed.id_in_list(&self.id).to_owned(), ..self }
    }

    /// Makes an entry of this `kind` for a resource of `run`. A `Resource` becomes `Lasting` if backups or replicas can outlive
    /// it.
    pub(crate) fn new(kind: HolderKind, run: &Run, Node { id, row, .. }: &Node, why: &str) -> Holder {
        // Backups and replicas outlive the resource.
        let has_replicas = row.properties.get("Replicas").and_then(|all| all.as_array()).is_some_and(|all| all.len() > 1);
        let is_outlived = kind == HolderKind::Resource && (has_replicas || snapshot::keeps_backups(&row.properties));
        Holder {
            kind: if is_outlived { HolderKind::Lasting } else { kind },
            why: text::display(why),
            id: text::display(id),
            prefix: Some(run.prefix.clone()),
            region: run.region.clone(),
            run_id: run.run_id.clone(),
            resource_type: row.shown_type(),
            // The ID of a custom resource can be a secret.
            physical_id: match row.address() {
                Ok(address) if !hashes(row, "").is_empty() => text::display(address),
                _ => String::new(),
            },
            provisioned_by: row.provisioned_by,
            identities: hashes(row, &run.region),
            unique_id: unique_id(row).map(text::display),
            list: Some(run.stack.clone()),
            found_as: match kind {
                HolderKind::Lasting => FoundAs::Copy,
                _ if is_outlived => FoundAs::Outlived,
                _ => FoundAs::Unsaid,
            },
            first_run_id: (kind == HolderKind::Lasting).then(|| run.run_id.clone()),
            replicas: if is_outlived { replica_regions(row, &run.region) } else { BTreeSet::new() },
            ..Holder::default()
        }
    }

    /// Returns a row with the holder's type and IDs, and without properties.
    fn row(&self) -> Row {
        let logical_id = nesting::logical_id_of(&self.id);
        Row { provisioned_by: self.provisioned_by, ..bare_row(logical_id, &self.resource_type, &self.physical_id) }
    }

    /// Returns the row with which a run in `region` can ask AWS whether the holder still exists. There is none if the ID alone
    /// does not address the holder, or if its absence would prove nothing: whoever deleted a database may have taken a snapshot.
    pub fn to_ask(&self, region: &str) -> Option<Row> {
        let ends_with_it = match self.kind {
            HolderKind::Resource => ebb_catalog::find(&self.resource_type).snapshot.is_none(),
            HolderKind::Dependent => true,
            HolderKind::Request | HolderKind::Dismissal | HolderKind::Lasting => false,
        };
        if ends_with_it && self.region == region { self.addressed() } else { None }
    }

    /// Says whether the holder may be the resource or the snapshot of `entry`, a leftover in the run's list. It can stand for
    /// several snapshots.
    pub(crate) fn stands_for(&self, entry: &Entry, run: &Run) -> bool {
        self.compare_entry(entry, &run.key()) != Sameness::Different
    }

    /// Says whether the holder and the run have the same outermost stack.
    pub(crate) fn is_of_stack(&self, run: &Run) -> bool {
        let stack = nesting::stack_of(&self.id);
        root_of(stack) == root_of(&run.stack)
            && self.prefix.as_ref().is_none_or(|prefix| *prefix == run.prefix && self.region == run.region)
    }

    /// Says whether the holder needs the key `key_id` in `region`, and not an earlier one with the same alias.
    pub fn needs_key(&self, key_id: &str, region: &str) -> bool {
        let may_mean_region = self.alias_regions.is_empty() || self.alias_regions.contains(region);
        may_mean_region && (self.region != region || self.key.as_ref().is_none_or(|key| key == key_id))
    }

    /// Tells a person why the marked resource stays in `run`. The text names the mark's object `path` only if deleting that is
    /// the only way out.
    pub(crate) fn reason(&self, path: &str, run: &Run) -> String {
        let mut why = text::brief(&self.why, 400);
        if self.is_for_unnamed_backup() {
            why += ", if that still exists, which Ebb cannot ask AWS";
        } else if self.resource_type == "AWS::CloudFormation::Stack" && !self.kind.is_choice() {
            // Only a run for the leftovers of its parent notices that.
            why += ", unless that nested stack has been torn down since";
        }
        if self.is_unread || !run.allows(RequestOption::ConfirmResources) { format!("{why} (see {path})") } else { why }
    }

    /// Identifies this entry in [`Gone`]. One run gives a holder the same fingerprint in all marks, so one answer of AWS ends the
    /// entry in all of them.
    fn fingerprint(&self) -> String {
        // `kind` and `found_as` count, because the entry for a database can end while that for its snapshot does not.
        let which = json!([
            self.kind,
            self.found_as,
            self.run_id,
            self.first_run_id,
            self.id,
            self.region,
            self.physical_id,
            self.identities,
            self.unique_id
        ]);
        text::digest(which.to_string().as_bytes())[..16].to_owned()
    }
}

/// Collects the entries of marks whose resources, as AWS has said, do not exist any more.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Gone {
    gone_holders: BTreeSet<String>,
}

impl Gone {
    /// The result of a task has room for this many fingerprints.
    const MOST: usize = 24;

    /// Collects the entries that the workers of the plan `step` have found gone.
    pub fn among(results: &[TaskResult], step: u64) -> Gone {
        let found = results.iter().filter(|result| result.step == step).filter_map(|result| {
            Gone::deserialize(result.callback_context.as_ref()?.provider.as_ref()?).ok().map(|gone| gone.gone_holders)
        });
        Gone { gone_holders: found.flatten().collect() }
    }

    /// Packs the entries into the result of a task, from which [`Gone::among`] reads them. Returns `None` if there are none.
    pub fn to_context(&self) -> Option<CallbackContext> {
        (!self.is_empty()).then(|| CallbackContext { provider: Some(json!(self)), ..CallbackContext::default() })
    }

    pub fn add(&mut self, holder: &Holder) {
        self.gone_holders.insert(holder.fingerprint());
    }

    pub fn contains(&self, holder: &Holder) -> bool {
        let can_end = !self.gone_holders.is_empty() && (holder.kind.is_choice() || holder.prefix.is_some());
        can_end && self.gone_holders.contains(&holder.fingerprint())
    }

    pub fn is_empty(&self) -> bool {
        self.gone_holders.is_empty()
    }

    pub fn is_full(&self) -> bool {
        self.gone_holders.len() >= Gone::MOST
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stored::mark::Mark;

    #[test]
    fn an_entry_in_other_words_is_the_same_entry() {
        let holder = |table: &str, run_id: &str, why: &str| {
            let run = Run { run_id: run_id.into(), ..Run::default() };
            Holder::new(HolderKind::Resource, &run, &Node::new("S", bare_row("Table", "AWS::DynamoDB::Table", table)), why)
        };
        let mut mark = Mark::default();
        for new in [
            holder("orders", "1", "old"),
            holder("orders", "2", "new"),
            holder("carts", "2", "new"),
            Holder::lasting("a"),
            Holder::lasting("b"),
        ] {
            mark.add(&new);
        }
        assert_eq!(Vec::from_iter(mark.holders.iter().map(|holder| &holder.why)), ["new", "new", "a", "b"]);
    }
}
