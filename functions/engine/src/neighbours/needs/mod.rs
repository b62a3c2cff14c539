//! Which resources of a stack a neighbour names, and how.

use std::collections::{BTreeMap, BTreeSet};

use ebb_catalog::parts::is_store;
use ebb_model::cdkd::identity::Hash;
use ebb_model::cdkd::state::{Import, Journal};
use ebb_model::{Options, ResourceId, Row, StateDoc, json};
use foldhash::HashSet;
use serde_json::Value;

use super::exports::written_by;
use super::logins::Logins;
use super::notifications::Entries;
use crate::needs::between::How;
use crate::references::{Evidence, GrantedPattern, IdentifierIndex, Reference, Sense, says_where};
use crate::{Fate, Node};

const NOTIFICATIONS: &str = "S3BucketNotifications";
const ZONE: &str = "AWS::Route53::HostedZone";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Use {
    pub how: How,
    /// The logical id in the neighbour. Empty if it is not known.
    pub by: String,
    /// If only a name that a person chose shows it, which may mean something else there.
    pub word: Option<Word>,
    /// Of all resources of the neighbour that name it in this way, the one that stays longest counts.
    pub retained: Retained,
}

/// Whether a resource of a neighbour outlasts that neighbour's teardown. A later variant stays longer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Retained {
    No,
    ByPolicy,
    /// It is an orphan, or a request has retained it.
    Always,
}

impl Use {
    /// Returns a use by something in the neighbour that Ebb cannot name.
    pub fn without_user(how: How) -> Use {
        Use { how, by: String::new(), word: None, retained: Retained::No }
    }

    /// Returns a use by the neighbour's resource `row`, which also says whether that outlasts its own teardown.
    fn by(row: &Row, how: How) -> Use {
        Use { by: row.logical_id.clone(), retained: Retained::from_row(row), ..Use::without_user(how) }
    }
}

impl Retained {
    pub(super) fn from_row(row: &Row) -> Retained {
        match Fate::recorded(row) {
            fate if fate.is_retained_by_request() => Retained::Always,
            fate if fate.is_retained() => Retained::ByPolicy,
            _ => Retained::No,
        }
    }

    /// Whether a teardown with these options retains it. The stacks of a cycle are torn down with the same options.
    pub(super) fn is_with(self, options: &Options) -> bool {
        self == Retained::Always || self == Retained::ByPolicy && !options.delete_retained
    }
}

/// The name of a resource, where a neighbour has it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Word {
    pub name: String,
    /// The property or the variable.
    pub key: String,
}

/// What shows that a resource of a neighbour names one of the run. A later variant is surer of which resource that is.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Shown {
    /// The neighbour knows the resource, and has its name in some text.
    Somewhere,
    OnlyBy(Word),
    Surely,
}

/// The resources (`stack/LogicalId`) that one neighbour names.
pub type Uses = BTreeMap<String, Use>;

/// The resources of a run, by what a neighbour could call them.
#[derive(Debug, Default)]
pub struct Needable {
    resources: Vec<Resource>,
    identifiers: IdentifierIndex,
    hashes: HashSet<Hash>,
    logins: Logins,
    region: String,
    /// The helpers (`stack/LogicalId`) that the run would call, with the notifications that they remove.
    notifications: Vec<(String, Entries)>,
    /// See [`crate::stored::record::Exports::outputs`].
    outputs: BTreeMap<String, BTreeSet<String>>,
}

/// That a resource of another stack names one of these. Both are given by their positions.
pub(super) struct Naming {
    pub(super) by: usize,
    pub(super) target: usize,
    pub(super) how: How,
    shown: Shown,
}

#[derive(Debug)]
struct Resource {
    /// `stack/LogicalId`.
    id: String,
    resource_type: String,
    physical_id: String,
}

impl Resource {
    /// Whether a grant in the policy `by` counts as a need. A program can have such a name in its code. Unlike data, these are not
    /// retained for a grant, because their fixed names would fail the stack's next deployment.
    fn is_needed_by_grant(&self, by: &Row) -> bool {
        match self.resource_type.as_str() {
            "AWS::RDS::DBProxy" | "AWS::SQS::Queue" => true,
            // A grant for its folder names it, too.
            "AWS::SSM::Parameter" => {
                let end = format!(":parameter/{}", self.physical_id.trim_start_matches('/'));
                by.properties.values().flat_map(json::texts).any(|text| text.ends_with(&end))
            }
            _ => false,
        }
    }
}

impl Needable {
    /// Indexes the resources of a run in `region` by all that a neighbour could call them.
    pub(crate) fn from_nodes(nodes: &[Node], region: &str) -> Needable {
        let mut identifiers = IdentifierIndex::from_rows(nodes.iter().map(|node| &node.row), region);
        for (values, reader) in nodes.iter().filter_map(|node| written_by(&node.row)) {
            identifiers.in_value("", values, region).into_iter().for_each(|target| identifiers.share_with(target, reader));
        }
        for node in nodes {
            identifiers.add_replica(&node.row, region);
        }
        let called = nodes.iter().filter(|node| node.fate.is_deleted());
        let notifications: Vec<_> = called.filter_map(|node| Some((node.id.clone(), Entries::removed_by(&node.row)?))).collect();
        let logins = Logins::from_nodes(nodes, &identifiers, region);
        let hashes = (0..nodes.len()).flat_map(|n| identifiers.hashes(n)).chain(logins.hashes());
        let hashes = hashes.chain(notifications.iter().map(|(_, entries)| entries.hash()));
        let resource = |node: &Node| Resource {
            id: node.id.clone(),
            resource_type: node.row.resource_type.clone(),
            physical_id: node.row.physical_id.clone().unwrap_or_default(),
        };
        Needable {
            resources: nodes.iter().map(resource).collect(),
            hashes: hashes.collect(),
            identifiers,
            logins,
            region: region.to_owned(),
            notifications,
            outputs: BTreeMap::new(),
        }
    }

    pub(super) fn set_outputs(&mut self, outputs: BTreeMap<String, BTreeSet<String>>) {
        self.outputs = outputs;
    }

    pub(super) fn set_account(&mut self, account: &str) {
        self.identifiers.set_account(account);
        self.logins.set_account(account);
    }

    /// Says whether a neighbour with these hashed words may name one of the resources.
    pub(super) fn may_be_among(&self, uses: &[Hash]) -> bool {
        uses.iter().any(|hash| self.hashes.contains(hash))
    }

    /// Whether a stack with these keys and data stores may record the secret of one of the databases.
    pub(super) fn may_have_login_among(&self, stores: &BTreeSet<Hash>) -> bool {
        self.logins.hashes().any(|hash| stores.contains(&hash))
    }

    /// Whether one of these outputs is of a stack of the run. cdkd records them for references that are no imports.
    pub(super) fn is_read_by(&self, output_reads: &[Import]) -> bool {
        output_reads.iter().any(|read| self.has_output(read))
    }

    /// Says whether the read is from one of the run's stacks, whatever the name of its output is.
    fn has_output(&self, read: &Import) -> bool {
        let mut stacks = self.resources.iter().filter_map(|resource| ResourceId::parse(&resource.id));
        stacks.any(|id| read.reads(id.stack, &self.region))
    }

    /// The resources that these outputs name. One whose value is not known, as after a partial teardown, may name any.
    fn read_in(&self, output_reads: &[Import]) -> BTreeSet<usize> {
        let reads = output_reads.iter().filter(|read| self.has_output(read));
        let named = Vec::from_iter(reads.map(|read| self.outputs.get(&format!("{}/{}", read.source_stack, read.name))));
        let is_named = |n: &usize| named.iter().any(|ids| ids.is_none_or(|ids| ids.contains(&self.resources[*n].id)));
        (0..self.resources.len()).filter(is_named).collect()
    }

    /// The resources (`stack/LogicalId`) of which one of `hashes` is a name or an ID.
    pub(super) fn among(&self, hashes: &BTreeSet<Hash>) -> BTreeSet<String> {
        let is_among = |&n: &usize| self.identifiers.hashes(n).any(|hash| hashes.contains(&hash));
        (0..self.resources.len()).filter(is_among).map(|n| self.resources[n].id.clone()).collect()
    }

    /// Returns the resources that a neighbour in `region` names, each with its strongest use. Its orphans need only keys and
    /// passwords.
    pub(super) fn used_by(&self, neighbour: &StateDoc, region: &str) -> Uses {
        let mut rows: Vec<Row> = neighbour.rows().collect();
        let recorded = rows.len();
        rows.extend(neighbour.unknown_parts());
        let mut namings = self.named_by(&Vec::from_iter(&rows), region, &neighbour.output_reads());
        // Ebb cannot tell that a field which it does not know only watches the resource, or gives access to it.
        for naming in namings.iter_mut().filter(|naming| naming.by >= recorded) {
            naming.how = naming.how.max(How::Property);
        }
        let mut uses = self.uses_of(namings, &rows);
        for (id, found) in self.used_by_data(&neighbour.orphaned_data(), region) {
            add(&mut uses, &id, Use { retained: Retained::Always, ..found });
        }
        for row in &rows[..recorded] {
            let removed = Entries::from_row(row)
                .into_iter()
                .flat_map(|own| self.notifications.iter().filter(move |(_, entries)| entries.include(&own)));
            for (id, _) in removed {
                add(&mut uses, id, Use::by(row, How::Notifications));
            }
        }
        uses
    }

    /// The keys and passwords of resources that do not have to work, such as orphans. Their data has to stay readable.
    fn used_by_data(&self, rows: &[Row], region: &str) -> Uses {
        let mut uses = Uses::new();
        for Naming { by, target, how, .. } in self.named_by(&Vec::from_iter(rows), region, &[]) {
            if how == How::DataKey {
                add(&mut uses, &self.resources[target].id, Use::by(&rows[by], how));
            }
        }
        uses
    }

    /// What the resources name that only a rollback journal records. The `state` beside it tells what their names mean.
    pub(super) fn used_by_journal(&self, journal: &Journal, state: Option<&StateDoc>, region: &str) -> Uses {
        let mut rows: Vec<Row> = state.into_iter().flat_map(StateDoc::rows).collect();
        let recorded = rows.len();
        // A rollback may have deleted these, so they need only what orphans need.
        let mut uses = self.used_by_data(&journal.finished_except(&rows), region);
        rows.extend(journal.created_except(&rows));
        let output_reads = state.map(StateDoc::output_reads).unwrap_or_default();
        let mut namings = self.named_by(&Vec::from_iter(&rows), region, &output_reads);
        namings.retain(|naming| naming.by >= recorded);
        for (id, found) in self.uses_of(namings, &rows) {
            add(&mut uses, &id, found);
        }
        uses
    }

    /// Returns the strongest use of each named resource. Of equal uses, it prefers one outside IAM, and then the surest.
    fn uses_of(&self, mut namings: Vec<Naming>, rows: &[Row]) -> Uses {
        let mut uses = Uses::new();
        namings.sort_by(|one, other| other.shown.cmp(&one.shown));
        // A function that uses a queue tells a person more than the policy of its role.
        namings.sort_by_key(|naming| rows[naming.by].resource_type.starts_with("AWS::IAM::"));
        for Naming { by, target, how, shown } in namings {
            let word = if let Shown::OnlyBy(word) = shown { Some(word) } else { None };
            add(&mut uses, &self.resources[target].id, Use { word, ..Use::by(&rows[by], how) });
        }
        uses
    }

    /// Every reference of the `rows`, which are all resources of a stack in `region`.
    pub(super) fn named_by(&self, rows: &[&Row], region: &str, output_reads: &[Import]) -> Vec<Naming> {
        // What the neighbour records itself is shared, which has its own rules.
        let own = IdentifierIndex::from_rows(rows.iter().copied(), region);
        let named: Vec<Vec<Reference<'_>>> = rows.iter().map(|row| self.identifiers.named_by(row, region, Some(&own))).collect();
        // An ARN in a policy, or an output that it reads, shows which resource a plain name means.
        let mut known = self.read_in(output_reads);
        known.extend(named.iter().flatten().filter(|at| at.sense == Sense::Grants).map(|at| at.target));
        let patterns = Vec::from_iter(rows.iter().flat_map(|row| GrantedPattern::all_in(row)));
        let mut found = Vec::new();
        for (by, (row, mut named)) in rows.iter().zip(named).enumerate() {
            named.extend(self.identifiers.by_pattern(row, &patterns, &own));
            for at in named.into_iter().chain(self.identifiers.by_name(row, region, known.iter().copied(), Some(&own))) {
                let shown = match at.evidence {
                    Evidence::Word => Shown::Somewhere,
                    Evidence::Name { word, key } if !known.contains(&at.target) => {
                        Shown::OnlyBy(Word { name: word.into(), key: key.into() })
                    }
                    Evidence::Name { .. } | Evidence::Id => Shown::Surely,
                };
                found.push(Naming { by, target: at.target, how: how(row, at, &self.resources[at.target]), shown });
            }
        }
        for (by, at) in self.logins.used_by(rows, region, &own) {
            let how = if at.sense == Sense::Grants { How::Policy } else { How::Property };
            found.push(Naming { by, target: at.target, how, shown: Shown::Somewhere });
        }
        found
    }

    /// Returns the resources whose identifiers, secrets or notifications are in `text`, without their users.
    /// For a state that cannot be parsed. A resource whose name is in its text already counts as shared.
    pub(super) fn search(&self, text: &str) -> Uses {
        let unknown = |id: &String, how| (id.clone(), Use::without_user(how));
        let is_named = |entries: &Entries| text.contains(NOTIFICATIONS) && text.contains(&entries.bucket);
        let notifications = self.notifications.iter().filter(|(_, entries)| is_named(entries));
        let named = (0..self.resources.len()).filter(|&n| self.identifiers.is_in_text(n, text)).chain(self.logins.in_text(text));
        let named = named.map(|n| unknown(&self.resources[n].id, How::Property));
        named.chain(notifications.map(|(id, _)| unknown(id, How::Notifications))).collect()
    }

    /// The words in `text` that [`Needable::search`] counts only together.
    pub(super) fn words_in(&self, text: &str) -> impl Iterator<Item = &str> {
        let words = self.notifications.iter().flat_map(|(_, entries)| [NOTIFICATIONS, entries.bucket.as_str()]);
        words.filter(move |word| text.contains(word))
    }

    /// The keys and aliases (`stack/LogicalId`) that `key` means: an ARN, or an ID or an alias in `region`.
    pub fn keys(&self, key: &str, region: &str) -> BTreeSet<String> {
        let resources = self.identifiers.in_value("", &Value::from(key), region).into_iter().map(|n| &self.resources[n]);
        resources.filter(|key| key.resource_type.starts_with("AWS::KMS::")).map(|key| key.id.clone()).collect()
    }
}

/// Says how `by`, which has the reference to `target`, uses it: for example as a container, as the key of its data, or in a
/// policy.
fn how(by: &Row, at: Reference<'_>, target: &Resource) -> How {
    let named = target.resource_type.as_str();
    let known = ebb_catalog::find(named);
    // A policy is not lost with its role, as a record is with its zone: it has nothing left to do.
    let is_content = known.contains.contains(&by.resource_type.as_str()) && !named.starts_with("AWS::IAM::")
        || ebb_catalog::is_custom_resource(&by.resource_type) && named == ZONE;
    match at.sense {
        Sense::Watches => How::Watches,
        Sense::Grants if target.is_needed_by_grant(by) => How::Property,
        Sense::Grants => How::Policy,
        Sense::Needs if is_content && says_where(at.property, named) => How::Contents,
        Sense::Needs if known.needed_while_used && is_store(&by.resource_type) => How::DataKey,
        Sense::Needs => How::Property,
    }
}

/// Notes a use of the resource `id`, unless it has a stronger one. Of equal uses, the first one counts.
fn add(uses: &mut Uses, id: &str, found: Use) {
    match uses.get_mut(id) {
        Some(known) if known.how == found.how => known.retained = known.retained.max(found.retained),
        Some(known) if known.how > found.how => {}
        _ => drop(uses.insert(id.to_owned(), found)),
    }
}

#[cfg(test)]
mod tests;
