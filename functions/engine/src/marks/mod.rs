//! Decides which entries in the marks of needs count. The rule is the same whether a teardown or a run for leftovers reads them,
//! and whether the need was found inside a stack or between two.
//!
//! For example, a stack retains a database, and so its password. Another stack imports only the password, with the policy
//! `Delete`. The mark of the password names the database, so the teardown of that stack retains the password, too. If that stack
//! also records the database and deletes it, the password is deleted after it.

pub mod changes;
pub mod choices;
pub mod confirmed;
pub mod holder;
mod in_teardown;
mod inside;
pub mod key_holders;
mod overridden;
pub mod paths;
mod spared;

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::identity::{Hash, hash};
use ebb_model::cdkd::keys::needed_key;
use ebb_model::cdkd::kms::{key_id, key_texts};
use ebb_model::{ResourceId, Row, Run, Scope, StateDoc};
use holder::Gone;
pub use in_teardown::{MarkedNeed, graph_with_holders};
pub(crate) use in_teardown::{OwnHolders, is_needed_by_copies, reaches};
pub use inside::needs_inside;
pub use overridden::{note_overridden_choices, warn_of_overridden};
pub use spared::{FoundMark, MarkedLogs, Spared};

use crate::needs::own_keys;
use crate::references::hash_of;
use crate::stored::list::Entry;
use crate::stored::mark::Holder;
use crate::{Fate, Graph, Node, Retention};

const ALIAS: &str = "AWS::KMS::Alias";

/// Describes a resource whose marks a run reads.
pub struct Marked<'a> {
    run: &'a Run,
    resource_type: &'a str,
    /// Has the ID of the key, if the resource is a key or its alias.
    key_id: Option<&'a str>,
    is_confirmed: bool,
}

impl<'a> Marked<'a> {
    pub fn from_node(run: &'a Run, Node { stack, row, .. }: &'a Node) -> Marked<'a> {
        let is_confirmed = run.confirms_id(ResourceId::new(stack, &row.logical_id));
        Marked { run, resource_type: &row.resource_type, key_id: key_of(row), is_confirmed }
    }

    pub(crate) fn from_entry(run: &'a Run, entry: &'a Entry) -> Marked<'a> {
        let key_id = match entry.resource_type == ALIAS {
            true => entry.facts.unique_id().map(|target| target.value.as_str()),
            false => key_id(&entry.physical_id),
        };
        Marked { run, resource_type: &entry.resource_type, key_id, is_confirmed: entry.are_needs_overridden(run) }
    }

    /// Returns those `holders`, the entries of one of this resource's marks, that still need the resource. An entry that AWS has
    /// found `gone` does not.
    pub fn needs<'h>(&self, holders: &'h [Holder], gone: &Gone) -> Vec<&'h Holder> {
        let counts = |holder: &&Holder| {
            // A snapshot has the key itself, and does not know the alias.
            let is_for_it = holder.may_need_type(self.resource_type) && (self.resource_type != ALIAS || holder.is_resource());
            let is_for_its_key = self.key_id.is_none_or(|key| holder.needs_key(key, &self.run.region));
            holder.is_unread() || is_for_it && is_for_its_key && !self.is_confirmed && !gone.contains(holder)
        };
        let is_shown_by_list = |holder: &Holder| {
            holder.is_left_with_it() && self.run.scope() == Scope::Leftovers && holder.stack() == Some(self.run.key())
        };
        holders
            .iter()
            .filter(|holder| !holder.kind.is_choice() && !holder.awaits_dismissal() && !is_shown_by_list(holder))
            .filter(counts)
            .collect()
    }
}

/// Returns the ID of a key, or of the key that an alias means.
pub fn key_of(row: &Row) -> Option<&str> {
    match row.resource_type.as_str() {
        ALIAS => key_id(row.properties.get("TargetKeyId")?.as_str()?),
        name if ebb_catalog::is_kms_key(name) => key_id(row.physical_id.as_deref()?),
        _ => None,
    }
}

/// Returns the ID of a key, or the name of an alias. Any other resource has none.
pub fn key_name(row: &Row) -> Option<&str> {
    if !row.resource_type.starts_with("AWS::KMS::") {
        return None;
    }
    key_id(row.physical_id.as_deref()?)
}

/// Returns the path of the mark under the ID of a key, if that mark ends with the key. The replicas of a multi-Region key share
/// theirs.
pub fn own_key_mark(row: &Row) -> Option<String> {
    key_name(row).filter(|id| row.resource_type != ALIAS && !id.starts_with("mrk-")).map(needed_key)
}

/// Returns the paths of the marks that data can have written for a key or an alias of the run: one for each name that it has.
pub fn key_marks(graph: &Graph, node: &Node) -> Vec<String> {
    match key_name(&node.row) {
        None => Vec::new(),
        Some(alias) if node.row.resource_type == ALIAS => vec![needed_key(alias)],
        Some(_) => own_keys(graph).into_iter().filter(|(key, _)| key.id == node.id).map(|(_, name)| needed_key(name)).collect(),
    }
}

/// Returns the orphans with data, from the `states` of each stack and from the `candidates`. They stay in AWS whatever their
/// policies say.
pub fn orphaned_data(states: &BTreeMap<&str, &StateDoc>, candidates: Vec<Node>) -> Vec<Node> {
    let recorded = states.iter().flat_map(|(stack, state)| state.orphaned_data().into_iter().map(|row| Node::new(stack, row)));
    let mut orphans: Vec<Node> = Vec::new();
    // Two orphans can have one logical ID, and their dependencies are not among them.
    for mut orphan in recorded.chain(candidates).filter(|orphan| orphan.row.has_data()) {
        orphan.row.dependencies.clear();
        if orphans.iter().any(|other| other.id == orphan.id) {
            orphan.id = format!("{}@{}", orphan.id, orphans.len());
        }
        orphans.push(Node { fate: Fate::Retain(Retention::Policy), ..orphan });
    }
    orphans
}

/// Returns the IDs of the keys that these resources name only in their `observedProperties`.
pub fn only_observed_keys(rows: &[&Row]) -> BTreeSet<String> {
    let observed = rows.iter().flat_map(|row| &row.observed_keys).filter_map(|text| key_id(text));
    let mut keys: BTreeSet<String> = observed.filter(|id| !id.starts_with("alias/")).map(str::to_owned).collect();
    if !keys.is_empty() {
        let named = rows.iter().flat_map(|row| &row.properties).flat_map(|(name, value)| key_texts(name, value));
        for id in named.filter_map(key_id) {
            keys.remove(id);
        }
    }
    keys
}

/// Returns the hash that the index has for a state that records this key.
pub fn key_hash(key_id: &str) -> Hash {
    hash_of(key_id)
}

/// Returns the hashes that the index has for a state that records this alias.
pub fn alias_hashes(alias: &str, region: &str) -> BTreeSet<Hash> {
    ebb_model::cdkd::identity::identity_hashes(&ebb_model::cdkd::state::bare_row("", ALIAS, alias), region)
}

/// Cuts `all` to the `most` that one run can ask AWS about. Each run takes others, so that none waits for ever.
pub fn some_to_ask<T>(mut all: Vec<T>, most: usize, run: &Run, id: impl Fn(&T) -> &str) -> Vec<T> {
    if all.len() > most {
        all.sort_by_cached_key(|one| hash([run.run_id.as_str(), id(one)]));
        all.truncate(most);
    }
    all
}
