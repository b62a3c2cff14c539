//! Compares a stack and its nested stacks with its neighbours, the other states that the installation can list: which resources
//! do both record, and which values does a neighbour still use? The index finds the neighbours that matter, and Ebb reads their
//! states.
//!
//! If a neighbour's state hides the bucket of a `BucketDeployment`, only the folders are compared, unless the run deletes the
//! bucket.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use ebb_model::cdkd::bucket_folder::Folder;
use ebb_model::cdkd::identity::{Hash, Identity, emptied_bucket, identities};
use ebb_model::cdkd::inline_parts;
use ebb_model::cdkd::state::Journal;
use ebb_model::request::label::{Named, ShortNames};
use ebb_model::{Row, StateDoc};
use foldhash::HashSet;

use super::admitted::Admitted;
use super::needs::{Needable, Retained, Uses};
use crate::needs::between::How;
use crate::neighbours::read::Read;
use crate::stored::record::Exports;
use crate::{Node, StateSummary};

/// What a stack and its nested stacks have and a neighbour could have, too.
#[derive(Debug, Default)]
pub struct Claims {
    /// Resources, with the ids (`stack/LogicalId`) of the records that name or empty them.
    resources: HashMap<Identity, Vec<String>>,
    /// The physical IDs of the exported resources that the request does not retain, by `stack/LogicalId`.
    exported: BTreeMap<String, String>,
    hashes: HashSet<Hash>,
    /// The folders of buckets that the run would empty, each with its `stack/LogicalId`.
    folders: Vec<(String, Folder)>,
    admitted: Admitted,
    pub needable: Needable,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Overlap {
    /// Resources of the stack (`stack/LogicalId`), each with the neighbour's logical id.
    pub shared: BTreeMap<String, String>,
    /// For each of these, whether it outlasts the neighbour's teardown.
    pub retained_there: BTreeMap<String, Retained>,
    /// The ID of an exported resource that the neighbour needs, and the resource of the neighbour that does.
    pub used: Option<(String, String)>,
    /// Everything that the neighbour names.
    pub needs: Uses,
    /// Those of these resources that the stack exports.
    pub exported: BTreeSet<String>,
    /// Whether it reads an output of the stack without importing it.
    pub reads_outputs: bool,
    /// The resources of the stack that it lists under `orphans`. Its next deployment may adopt them.
    pub orphans: BTreeSet<String>,
    /// The resources of the stack whose deletes would remove files that the neighbour has deployed, each with its logical id.
    pub filled: BTreeMap<String, String>,
    /// The data to which the stack's own policies give access, each with the logical id of such a principal of the neighbour.
    pub admitted: BTreeMap<String, String>,
    /// For the neighbour's logical ids above.
    pub short_names: ShortNames,
}

impl Overlap {
    /// Adds the short names of the neighbour's resources that this overlap names.
    fn with_names_in(mut self, neighbour: &StateDoc) -> Overlap {
        let users = self.needs.values().map(|found| &found.by).chain(self.admitted.values());
        let ids: BTreeSet<&str> = users.chain(self.shared.values()).chain(self.filled.values()).map(String::as_str).collect();
        if !ids.is_empty() {
            let stack = neighbour.stack_name().unwrap_or_default();
            let rows: Vec<Row> = neighbour.rows().collect();
            let mut names =
                ShortNames::among(&stack, rows.iter().map(|row| Named::new(&row.logical_id, row.construct_path.as_deref())));
            names.retain(|id, _| ids.contains(id));
            self.short_names = names;
        }
        self
    }
}

impl Claims {
    /// Collects what a neighbour could share or need, from the resources that are left. `exported` are hashes of the ids that the
    /// outputs exported.
    pub fn from_nodes(nodes: &[Node], region: &str, exported: &BTreeSet<Hash>) -> Claims {
        let mut claims = Claims {
            needable: Needable::from_nodes(nodes, region),
            admitted: Admitted::from_nodes(nodes, region),
            ..Claims::default()
        };
        let exported = claims.needable.among(exported);
        for Node { id, row, fate, .. } in nodes {
            for identity in identities(row, region).into_iter().chain(emptied_bucket(row)).chain(inline_parts::as_listed(row)) {
                claims.resources.entry(identity).or_default().push(id.clone());
            }
            if fate.is_deleted()
                && let Some(folder) = Folder::emptied_by(row)
            {
                claims.resources.entry(folder.in_text()).or_default().push(id.clone());
                // Files that stay would block the delete of their bucket, for a neighbour that may have nothing to do with it.
                if !nodes.iter().any(|other| other.fate.is_deleted() && folder.is_in(&other.row)) {
                    claims.folders.push((id.clone(), folder.in_hidden_bucket()));
                }
                claims.folders.push((id.clone(), folder));
            }
            if exported.contains(id) && !fate.is_retained_by_request() {
                claims.exported.insert(id.clone(), row.physical_id.clone().unwrap_or_default());
            }
        }
        claims.hashes = claims.resources.keys().map(Identity::hash).collect();
        claims.hashes.extend(claims.folders.iter().flat_map(|(_, folder)| folder.emptied_hashes()));
        claims
    }

    /// Sets the account of the states.
    /// Without the account of the states, an ARN of any account can name a resource whose record has no ARN.
    pub fn in_account(mut self, account: &str) -> Claims {
        self.needable.set_account(account);
        self.admitted.set_account(account);
        self
    }

    /// Sets which resources each output names. Without the outputs, a neighbour that reads one may mean any resource by its name.
    pub fn with_outputs(mut self, exports: &Exports) -> Claims {
        self.needable.set_outputs(exports.outputs.clone());
        self
    }

    /// Says from the index whether the neighbour may share, need or have access to something of the stack, or reads one of its
    /// outputs.
    pub fn may_overlap(&self, neighbour: &StateSummary) -> bool {
        self.may_share(neighbour)
            || self.needable.may_be_among(&neighbour.uses)
            || self.needable.may_have_login_among(&neighbour.needable)
            || self.needable.is_read_by(&neighbour.output_reads)
            || self.admitted.may_be_among(&neighbour.identities)
    }

    /// Whether the neighbour may record one of the resources, too, or fill one of the folders.
    pub fn may_share(&self, neighbour: &StateSummary) -> bool {
        neighbour.identities.iter().any(|hash| self.hashes.contains(hash))
    }

    /// Compares the parsed state of a neighbour in `region`, and returns what it shares, needs, fills and has access to.
    pub fn overlap(&self, neighbour: &StateDoc, region: &str) -> Overlap {
        let mut shared = BTreeMap::new();
        let mut retained_there = BTreeMap::new();
        let mut filled = BTreeMap::new();
        let mut admitted = BTreeMap::new();
        for row in neighbour.rows() {
            filled.extend(self.filled_by(&row));
            for identity in [identities(&row, region), inline_parts::within(&row)].concat() {
                for id in self.resources.get(&identity).into_iter().flatten() {
                    shared.insert(id.clone(), row.logical_id.clone());
                    let known = retained_there.entry(id.clone()).or_insert(Retained::No);
                    *known = Retained::from_row(&row).max(*known);
                }
                admitted.extend(self.admitted.stores_of(&identity).map(|id| (id.clone(), row.logical_id.clone())));
            }
        }
        let reads_outputs = self.needable.is_read_by(&neighbour.output_reads());
        let orphans = [neighbour.orphan_rows(), neighbour.recorded_orphans()].concat();
        let orphans = orphans.iter().flat_map(|row| identities(row, region)).filter_map(|identity| self.resources.get(&identity));
        let orphans = orphans.flatten().cloned().collect();
        let overlap = self.with_exports(shared, self.needable.used_by(neighbour, region));
        Overlap { retained_there, reads_outputs, orphans, filled, admitted, ..overlap }.with_names_in(neighbour)
    }

    /// Compares what only a rollback journal records. It shares nothing: a journal is no proof that a resource is still its own, so
    /// its stack could not take one over.
    pub fn overlap_of_journal(&self, journal: &Journal, state: Option<&StateDoc>, region: &str) -> Overlap {
        let made = [journal.created_except(&[]), journal.finished_except(&[])].concat();
        let filled = made.iter().flat_map(|row| self.filled_by(row)).collect();
        Overlap { filled, ..self.with_exports(BTreeMap::new(), self.needable.used_by_journal(journal, state, region)) }
    }

    /// Returns the entries of [`Overlap::filled`] for one resource of a neighbour: the run's resources that would empty its
    /// folder, each with its logical ID.
    fn filled_by(&self, row: &Row) -> Vec<(String, String)> {
        let Some(theirs) = Folder::filled_by(row) else { return Vec::new() };
        let around = self.folders.iter().filter(|(_, folder)| folder.may_contain(&theirs));
        around.map(|(id, _)| (id.clone(), row.logical_id.clone())).collect()
    }

    /// Searches the text of a state that cannot be parsed. The neighbour's logical ids are then unknown.
    pub fn search(&self, text: &str) -> Overlap {
        let shared = self.resources.iter().filter(|(identity, _)| identity.is_in(text));
        self.with_exports(
            shared.flat_map(|(_, rows)| rows).map(|id| (id.clone(), String::new())).collect(),
            self.needable.search(text),
        )
    }

    /// Compares a state that cannot be parsed. What can be recognised of a newer schema counts as in a parsed state. In the text alone,
    /// a use of a resource looks like a record of it, which spares only that resource and not the rest of the stack.
    pub fn search_body(&self, body: &[u8], region: &str) -> Overlap {
        let in_text = self.search(&String::from_utf8_lossy(body));
        let Some(recognised) = StateDoc::recognised_in(body) else { return in_text };
        let mut overlap = self.overlap(&recognised, region);
        for (id, unknown) in in_text.shared.into_iter().filter(|(id, _)| !overlap.needs.contains_key(id)) {
            overlap.shared.entry(id).or_insert(unknown);
        }
        overlap
    }

    /// The words in `text` that [`Claims::search`] counts only together with others.
    pub(super) fn words_in(&self, text: &str) -> Vec<&str> {
        self.resources.keys().flat_map(|identity| identity.names_in(text)).chain(self.needable.words_in(text)).collect()
    }

    /// Builds an overlap of `shared` and `needs`, and notes which of the named resources the stack exports.
    pub(super) fn with_exports(&self, shared: BTreeMap<String, String>, needs: Uses) -> Overlap {
        let exported: BTreeSet<String> = needs.keys().filter(|id| self.exported.contains_key(*id)).cloned().collect();
        let mut needed = needs.iter().filter(|(_, found)| matches!(found.how, How::Property | How::DataKey | How::Contents));
        let used = needed.find_map(|(id, found)| Some((self.exported.get(id)?.clone(), found.by.clone())));
        Overlap { shared, used, needs, exported, ..Overlap::default() }
    }
}

/// The other states whose exported ids, keys, data stores or containers each state uses, even if it records no import. They only
/// set the order, because two ids can have the same hash.
pub fn reads_by_use(states: &[Option<(&str, &str, &StateSummary)>]) -> Vec<Vec<Read>> {
    let mut exporters: HashMap<Hash, Vec<(&str, &str)>> = HashMap::new();
    for (stack, region, summary) in states.iter().flatten() {
        summary.exported.union(&summary.needable).for_each(|hash| exporters.entry(*hash).or_default().push((stack, region)));
    }
    let reads = |state: &Option<(&str, &str, &StateSummary)>| {
        let used = state.iter().flat_map(|(.., summary)| &summary.uses).filter_map(|hash| exporters.get(hash)).flatten();
        used.map(|(stack, region)| Read::weak(stack, region)).collect()
    };
    states.iter().map(reads).collect()
}
