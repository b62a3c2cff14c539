//! Finds what the resources that a run retains need in other stacks, and among their leftovers. When the run's state is deleted,
//! nothing shows that need any more. So the run writes a mark for each, by the same table as inside a stack.
//!
//! For example, a preview retains its database, which is in the subnets of the stack `Network`. The preview's teardown marks
//! those subnets. A later teardown of `Network` reads the marks, and does not try to delete the subnets while the database
//! exists.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use ebb_catalog::parts::is_store;
use ebb_model::cdkd::identity::Hash;
use ebb_model::cdkd::kms::is_data;
use ebb_model::cdkd::state::bare_row;
use ebb_model::{Arn, Row};

use super::needs::{Naming, Needable};
use crate::leftovers::Lives;
use crate::leftovers::facts_in_states::words;
use crate::needs::between::How;
use crate::needs::{Cause, HowItStays, Link, Links, SECRET, Survivor, all_survivors, cause_of, follows, steps};
use crate::stored::list::{Entry, Kind, List};
use crate::stored::mark::{Holder, HolderKind};
use crate::stored::record::LeftoversOfRun;
use crate::{Graph, Node, RunRecord, StateSummary};

const GATEWAY_ATTACHMENT: &str = "AWS::EC2::VPCGatewayAttachment";
const ZONE: &str = "AWS::Route53::HostedZone";
/// A record can name its zone by the domain, which no entry has. So all zones have this word.
const ANY_ZONE: Hash = 0;

/// The survivors of a run that may need something in another stack.
pub struct Outside<'a> {
    record: &'a RunRecord,
    nodes: &'a [Node],
    /// All retained resources with their causes. One can need something through another, as a database does through its subnet group.
    survivors: BTreeSet<Survivor>,
    /// The words with which they name something that the run does not record.
    words: BTreeSet<Hash>,
    /// The answers of [`Outside::may_need_type`]. Hundreds of neighbours have the same few types.
    needed_types: Mutex<BTreeMap<String, bool>>,
}

impl<'a> Outside<'a> {
    /// Collects the run's survivors, or returns `None` if none of them may need something outside the run, as in most runs.
    pub fn from_record(record: &'a RunRecord, graph: &'a Graph) -> Option<Self> {
        let (nodes, links) = (graph.nodes(), Links::from_graph(graph, &record.run.region));
        let survivors = all_survivors(record, nodes, &links);
        let needing =
            survivors.iter().filter(|survivor| !ebb_catalog::is_custom_resource(&nodes[survivor.node].row.resource_type));
        let words: BTreeSet<Hash> = needing.flat_map(|survivor| links.needed_outside(survivor.node)).collect();
        (!words.is_empty()).then_some(Outside { record, nodes, survivors, words, needed_types: Mutex::default() })
    }

    /// The same as if someone had dismissed the retained parts whose parents the run does not record. The parent is all that a
    /// dismissed resource needs of another stack beyond what its `DeletionPolicy` protects.
    pub fn if_dismissed(record: &'a RunRecord, graph: &'a Graph) -> Option<Self> {
        let (nodes, links) = (graph.nodes(), Links::from_graph(graph, &record.run.region));
        let has_parent_outside = |&node: &usize| {
            record.resources.get(&nodes[node].id).and_then(cause_of) == Some(Cause::Policy)
                && ebb_catalog::parts::deleted_with(&nodes[node].row.resource_type)
                    .is_some_and(|name| nodes[node].row.properties.contains_key(name))
                && links.from(node, Link::Parent).is_empty()
        };
        let parts = (0..nodes.len()).filter(has_parent_outside);
        let survivors: BTreeSet<Survivor> = parts.map(|node| Survivor { node, cause: Cause::Request }).collect();
        let words: BTreeSet<Hash> = survivors.iter().flat_map(|survivor| links.needed_outside(survivor.node)).collect();
        (!words.is_empty()).then_some(Outside { record, nodes, survivors, words, needed_types: Mutex::default() })
    }

    /// Says from the index whether a survivor may need a resource of the `other` state.
    /// The index has the names of a state's data stores, and of the others only the types.
    pub fn may_need(&self, other: &StateSummary) -> bool {
        // A resource that a neighbour needs must continue to work. It can also name a store by a word that only a grant explains.
        let goes_on_working = self.survivors.iter().any(|survivor| survivor.cause == Cause::Neighbour);
        let may_name_a_store = goes_on_working || !other.needable.is_disjoint(&self.words);
        other.types.iter().any(|name| (may_name_a_store || !is_store(name)) && self.may_need_type(name))
    }

    /// Whether the lists of other stacks have to be read. If the survivors are orphans,
    /// `rest_of_stack` are the other resources of their stack.
    pub fn may_need_a_leftover(&self, rest_of_stack: &[Node]) -> bool {
        let has_needs = !self.needing(self.nodes).is_empty();
        has_needs && (rest_of_stack.is_empty() || !self.needing(&[self.nodes, rest_of_stack].concat()).is_empty())
    }

    /// The entries for the mark of a stack whose state or list Ebb cannot read.
    pub fn holders_of_unread(&self) -> Vec<Holder> {
        let holder = |node: usize| {
            let node = self.standing_for(&self.nodes[node]);
            let why = format!("{} may need a resource of this stack", self.record.traces.listed.id_in_list(&node.id));
            Holder::new(HolderKind::Dependent, &self.record.run, &node, &why).for_unread_stack()
        };
        self.needing(self.nodes).into_iter().map(holder).collect()
    }

    /// The survivors that may need something other than the `known` resources, which begin with those of the run.
    fn needing(&self, known: &[Node]) -> BTreeSet<usize> {
        let links = Links::among(known, &self.record.run.region);
        let nodes = self.survivors.iter().map(|survivor| survivor.node);
        nodes.filter(|&node| links.may_need_outside(node, |name| self.may_need_type(name))).collect()
    }

    /// Says whether a survivor may need a resource of this type, which is never true of a KMS type. Keys have marks of their own.
    fn may_need_type(&self, name: &str) -> bool {
        let may_need = |Survivor { node, cause }: &Survivor| {
            let own = self.nodes[*node].row.resource_type.as_str();
            Link::possible(own, name).any(|link| follows(*cause, link).is_some())
        };
        let mut known = self.needed_types.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(&answer) = known.get(name) {
            return answer;
        }
        let answer = !name.starts_with("AWS::KMS::") && self.survivors.iter().any(may_need);
        known.insert(name.to_owned(), answer);
        answer
    }

    /// The secrets that retained data names by their whole ARNs, each with its region. As the ID of a key does, that ARN leads to
    /// the mark without a state or a list, which Ebb may be unable to read.
    pub fn passwords_by_arn(&self) -> Vec<(String, Node)> {
        let rows = self.survivors.iter().map(|survivor| &self.nodes[survivor.node].row).filter(|row| is_data(&row.resource_type));
        let texts: BTreeSet<&str> = rows.flat_map(|row| row.properties.values()).filter_map(|value| value.as_str()).collect();
        let secret = |text: &str| {
            let reference = text.trim_start_matches("{{resolve:secretsmanager:").trim_end_matches('}');
            let id = reference.split(':').take(7).collect::<Vec<_>>().join(":");
            let arn = Arn::parse(&id).filter(|arn| arn.service == "secretsmanager" && arn.account == self.record.run.account)?;
            // Secrets Manager ends a whole ARN with a hyphen and six characters.
            let is_whole = ebb_model::is_region(arn.region) && id.rsplit_once('-').is_some_and(|(_, end)| end.len() == 6);
            is_whole.then(|| (arn.region.to_owned(), Node::new("", bare_row("Password", SECRET, &id))))
        };
        texts.into_iter().filter_map(secret).collect()
    }

    /// The words by which a survivor can name this entry of a list in `region`.
    pub(crate) fn words_of_entry(entry: &Entry, region: &str) -> BTreeSet<Hash> {
        if entry.kind != Kind::Retained {
            BTreeSet::new()
        } else if entry.resource_type == ZONE {
            [ANY_ZONE].into()
        } else {
            words(&entry.row(), region)
        }
    }

    /// Returns the words by which the survivors may name an entry of a list, with `ANY_ZONE` if they may need a hosted zone.
    pub(crate) fn words_for_entries(&self) -> impl Iterator<Item = Hash> {
        self.words.iter().copied().chain(self.may_need_type(ZONE).then_some(ANY_ZONE))
    }

    /// The entries of a list in `region` that they may need. Their rows decide.
    pub fn candidates(&self, list: &List, region: &str) -> LeftoversOfRun {
        let may_be_named = |entry: &Entry| {
            let words = Outside::words_of_entry(entry, region);
            self.words_for_entries().any(|word| words.contains(&word))
        };
        let entries = list.entries.iter().filter(|entry| self.may_need_type(&entry.resource_type));
        let mut entries: Vec<&Entry> = entries.filter(|entry| may_be_named(entry)).collect();
        if !entries.is_empty() {
            entries.extend(list.entries.iter().filter(|entry| entry.resource_type == GATEWAY_ATTACHMENT));
        }
        let entries = entries.into_iter().map(|entry| (entry.key(), entry.clone()));
        LeftoversOfRun { entries: entries.collect(), ..LeftoversOfRun::default() }
    }

    /// Returns those of the `listed` leftovers of `stack` that the survivors need, with the entries for their marks, like
    /// [`Outside::needed_in`].
    pub fn needed_among(&self, listed: &LeftoversOfRun, lives: &Lives, stack: &str, region: &str) -> Vec<(Node, Vec<Holder>)> {
        let nodes = listed.unordered_nodes(stack, lives);
        self.needed_in(&nodes, region).into_iter().map(|(node, holders)| (node.clone(), holders)).collect()
    }

    /// Returns those of `others`, the resources of another state in `region`, that the survivors need. Each comes with the entries
    /// for its mark, whose `id` is that of the survivor. Keys and aliases are left out, because they have marks of their own.
    pub fn needed_in<'n>(&self, others: &'n [Node], region: &str) -> Vec<(&'n Node, Vec<Holder>)> {
        let run = &self.record.run;
        let mut needable = Needable::from_nodes(others, region);
        needable.set_account(&run.account);
        let rows: Vec<&Row> = self.nodes.iter().map(|node| &node.row).collect();
        let mut named = needable.named_by(&rows, &run.region, &[]);
        named.retain(|found| {
            let is_need = matches!(found.how, How::Property | How::DataKey | How::Contents);
            is_need && self.causes(found.by).next().is_some() && !others[found.target].row.resource_type.starts_with("AWS::KMS::")
        });
        let mut needed: BTreeMap<usize, Vec<Holder>> = BTreeMap::new();
        for ((target, by), is_inside) in self.effects(&named, others) {
            let node = self.standing_for(&self.nodes[by]);
            let why = format!("{} is retained and needs it", self.record.traces.listed.id_in_list(&node.id));
            let mut holder = Holder::new(HolderKind::Dependent, run, &node, &why).needing(&others[target].row);
            holder.is_inside = is_inside;
            needed.entry(target).or_default().push(holder);
        }
        needed.into_iter().map(|(target, holders)| (&others[target], holders)).collect()
    }

    /// Returns the resource that a mark names for `node`: itself, or the target of a secret's attachment.
    /// The attachment of a secret is nothing in AWS, so no one could ask whether it is gone. Its database stands for it.
    fn standing_for(&self, node: &Node) -> Node {
        let text = |name: &str| node.row.properties.get(name).and_then(|value| value.as_str());
        if node.row.resource_type != "AWS::SecretsManager::SecretTargetAttachment" {
            return node.clone();
        }
        let Some(id) = text("TargetId") else { return node.clone() };
        let is_target = |other: &&Node| {
            other.row.physical_id.as_deref() == Some(id) && text("TargetType").is_none_or(|name| name == other.row.resource_type)
        };
        let elsewhere = || Some(Node { row: bare_row(&node.row.logical_id, text("TargetType")?, id), ..node.clone() });
        self.nodes.iter().find(is_target).cloned().or_else(elsewhere).unwrap_or_else(|| node.clone())
    }

    /// Returns the causes for which the node survives. A custom resource has none.
    fn causes(&self, node: usize) -> impl Iterator<Item = Cause> {
        let is_resource = !ebb_catalog::is_custom_resource(&self.nodes[node].row.resource_type);
        self.survivors.iter().filter(move |survivor| is_resource && survivor.node == node).map(|survivor| survivor.cause)
    }

    /// For each of the `others` and each survivor that it stays with: whether it stays in its state.
    fn effects(&self, named: &[Naming], others: &[Node]) -> BTreeMap<(usize, usize), bool> {
        let mut effects: BTreeMap<(usize, usize), bool> = BTreeMap::new();
        let mut note = |target, by, effect| *effects.entry((target, by)).or_default() |= effect == HowItStays::Held;
        // What the comparison of two stacks tells by itself, also between regions.
        for &Naming { by, target, how, .. } in named {
            let link = match how {
                How::Contents => Some(Link::Container),
                How::DataKey => Some(Link::Password),
                _ => None,
            };
            for (cause, link) in
                self.causes(by).flat_map(|cause| link.into_iter().chain([Link::Uses]).map(move |link| (cause, link)))
            {
                follows(cause, link).into_iter().for_each(|follow| note(target, by, follow.effect));
            }
        }
        if named.is_empty() {
            return effects;
        }
        // The other links are those that the resources would have in one stack.
        let own = Vec::from_iter(BTreeSet::from_iter(self.survivors.iter().map(|survivor| survivor.node)));
        // Nothing names the attachment of an internet gateway, but a public address in its VPC blocks its delete.
        let gateways = (0..others.len()).filter(|&other| others[other].row.resource_type == GATEWAY_ATTACHMENT);
        let targets = Vec::from_iter(BTreeSet::from_iter(named.iter().map(|found| found.target).chain(gateways)));
        let together: Vec<Node> =
            own.iter().map(|&n| &self.nodes[n]).chain(targets.iter().map(|&n| &others[n])).cloned().collect();
        let links = Links::among(&together, &self.record.run.region);
        for (node, &by) in own.iter().enumerate() {
            let steps = self.causes(by).flat_map(|cause| steps(&links, Survivor { node, cause }, |_| true));
            for step in steps.filter(|step| step.node >= own.len() && !step.link.is_part()) {
                note(targets[step.node - own.len()], by, step.effect);
            }
        }
        effects
    }
}
