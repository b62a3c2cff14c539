//! Says which keys other stacks mean by an ID or an alias. An alias stands for every key that it has ever meant, because old data
//! stays encrypted with the key of its time.
//!
//! For example, `Keys` points `alias/shared` at a new key. A bucket of `Store` that names this alias then needs both keys.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::history::AliasTarget;

use crate::Graph;
use crate::marks::key_of;
use crate::needs::{aliases, own_keys};
use crate::stored::record::LeftoversOfRun;

/// Maps an ID or an alias to the names of the marks that stand for its keys.
type Names = BTreeMap<String, BTreeSet<String>>;

/// The keys whose users a run has to mark: its own, and those that its aliases have meant. After the run, no state shows that
/// such an alias belonged to the key of another stack.
pub struct KeyNames {
    all: Names,
    /// Only the keys that an alias no longer means.
    earlier: Names,
}

impl KeyNames {
    /// Collects the IDs and aliases of the graph's keys, and the `targets` of the aliases in the stack's own history. `listed` has
    /// the entries of a run for leftovers, which remember the aliases that the teardown has deleted.
    pub fn new(graph: &Graph, targets: &[AliasTarget], listed: Option<&LeftoversOfRun>) -> KeyNames {
        let mut names = KeyNames { all: Names::new(), earlier: Names::new() };
        for (key, name) in own_keys(graph) {
            names.all.entry(name.to_owned()).or_default().insert(name.to_owned());
            let Some(entry) = listed.and_then(|listed| listed.entries.get(&key.id)) else { continue };
            for alias in &entry.facts.aliases {
                names.all.entry(alias.clone()).or_default().extend(key_of(&key.row).map(str::to_owned));
            }
        }
        for (alias, key) in aliases(graph) {
            names.all.entry(alias.to_owned()).or_insert_with(|| BTreeSet::from([key.to_owned()]));
        }
        for target in targets.iter().filter(|target| !target.is_present) {
            names.add(target);
        }
        names
    }

    /// Adds those `targets` of another stack's aliases that are keys of the run.
    pub fn add_foreign_aliases(&mut self, targets: &[AliasTarget]) {
        for target in targets {
            if self.all.contains_key(&target.key) {
                self.add(target);
            }
        }
    }

    fn add(&mut self, AliasTarget { alias, key, is_present }: &AliasTarget) {
        self.all.entry(alias.clone()).or_default().insert(key.clone());
        if !is_present {
            self.earlier.entry(alias.clone()).or_default().insert(key.clone());
        }
    }

    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Returns each alias that has had another key, with the IDs of those earlier keys.
    pub fn earlier(&self) -> &BTreeMap<String, BTreeSet<String>> {
        &self.earlier
    }

    /// Returns the keys of the run among those that another stack has `named`.
    pub(crate) fn own_among(&self, named: &BTreeSet<String>) -> BTreeSet<String> {
        named.iter().filter_map(|name| self.all.get(name)).flatten().cloned().collect()
    }

    /// Returns the keys that the `named` aliases have meant, and no longer mean.
    pub(crate) fn earlier_behind(&self, named: &BTreeSet<String>) -> BTreeSet<String> {
        named.iter().filter_map(|name| self.earlier.get(name)).flatten().cloned().collect()
    }
}
