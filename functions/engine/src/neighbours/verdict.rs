//! What follows for a run from all its neighbours: whether it is refused, and which of its resources stay. Every message names
//! the other stack, and none has the value of a property.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use ebb_model::cause::refusal::User;
use ebb_model::cdkd::state::{Import, producer, tree};
use ebb_model::request::label;
use ebb_model::request::label::ShortNames;
use ebb_model::{Instant, Refusal, RequestOption, ResourceId, Result, Run, root_of, text};

use super::needs::Use;
use super::refusal::refuse_consumers;
use super::{NeighbourData, Overlap};
use crate::Node;
use crate::marks::Spared;
use crate::needs::Links;
use crate::needs::between::{Consequence, How, NamedResource, Other, Relation, answer};
use crate::stored::record::Exports;

/// How many resources get a warning of their own.
pub(super) const NAMED: usize = 12;
pub(super) const TO_RETAIN: &str = "That does not stop its delete: to retain it, name it in retainResources";

/// What one state of the bucket has to do with the run.
#[derive(Debug, Default)]
pub struct Seen {
    pub prefix: String,
    /// `IgnorePrefixes` has no effect on the installation's own prefix.
    pub is_prefix_of_app: bool,
    pub stack: String,
    /// The `stackName` in its state, if Ebb has read that.
    pub recorded_name: Option<String>,
    /// `None` if neither the key nor the state has it.
    pub region: Option<String>,
    pub imports: Vec<Import>,
    pub overlap: Overlap,
    /// If not, Ebb has only searched its text.
    pub is_parsed: bool,
    /// What protects this state, in words.
    pub protection: Option<String>,
    /// It is nested in the run's stack, and stays.
    pub is_inside: bool,
    /// The request names it in `goesWith`, and neither a guardrail for names nor a person keeps it.
    pub goes_too: bool,
    /// When cdkd last wrote it, if Ebb has read it for a run with `onlyLeftovers`.
    pub deployed_at: Option<Instant>,
    /// Its data that names a key of the run.
    pub data: NeighbourData,
}

#[derive(Debug, Default)]
pub struct NeighbourVerdict {
    /// The resources (`stack/LogicalId`) that a neighbour records, too, or whose folder it fills.
    pub shared: BTreeMap<String, Neighbour>,
    /// The resources that a neighbour needs.
    pub needed: BTreeMap<String, Need>,
    /// The data that another stack has retained, and that the run may not delete, each with the reason.
    pub retained: BTreeMap<String, String>,
    /// The data that another stack has retained, even if the run may delete it. It is no surprise if that is older than this stack.
    pub retained_before: BTreeSet<String>,
    /// The data that stays because Ebb has not read every other stack, each with the reason.
    pub unanswered: BTreeMap<String, String>,
    /// For leftovers: when cdkd last wrote a state that records each of `shared`.
    pub recorded_at: BTreeMap<String, Instant>,
    /// For leftovers: the states that use each.
    pub users: Option<super::Users>,
    pub warnings: Vec<String>,
    /// The stacks that have something in a container of the run, and could be torn down before it.
    pub occupants: BTreeSet<User>,
    /// The keys and data stores to which the run's own policies give access, each with such a principal of a neighbour, for people.
    pub admitted: BTreeMap<String, String>,
}

/// Returns which resources stay for the neighbours, and the warnings. Refuses the run if a neighbour imports a value or needs
/// what would be deleted, or is a copy of the stack under another key. `nodes` are the resources that are left.
pub fn judge(run: &Run, nodes: &[Node], exports: &Exports, seen: &[Seen]) -> Result<NeighbourVerdict> {
    let judge = Judge::new(run, exports, seen);
    judge.refuse_twins(nodes)?;
    let mut verdict = NeighbourVerdict { admitted: judge.admitted(), ..NeighbourVerdict::default() };
    let mut deleted_by_last = BTreeMap::new();
    for neighbour in seen {
        for (id, row) in neighbour.overlap.shared.iter().chain(&neighbour.overlap.filled) {
            if run.dry_run && judge.gives_up(neighbour, id) {
                deleted_by_last.insert(id, judge.row_of(neighbour, row));
                continue;
            }
            // A neighbour whose state was parsed replaces one whose text was only searched.
            if neighbour.is_parsed || !verdict.shared.contains_key(id) {
                verdict
                    .shared
                    .insert(id.clone(), Neighbour { name: judge.row_of(neighbour, row), is_certain: neighbour.is_parsed });
            }
        }
    }
    let mut answers = judge.answers(nodes);
    // A resource that another stack records stays anyway, unless that stack gives it up. Then Ebb asks again.
    answers.retain(|found| !verdict.shared.contains_key(found.id) || found.answer == Consequence::RefuseExported);
    refuse_consumers(&judge, &answers)?;
    for found in &answers {
        if let Some(need) =
            judge.need(found).filter(|need| verdict.needed.get(found.id).is_none_or(|known| need.outweighs(known)))
        {
            verdict.needed.insert(found.id.to_owned(), need);
        }
    }
    let holding =
        answers.iter().filter(|found| found.answer == Consequence::Hold && judge.relation(found.other) == Relation::None);
    verdict.occupants = holding.map(|found| User { by_name: found.found.word.is_some(), ..judge.user(found.other) }).collect();
    let mut warned: BTreeMap<&str, &JudgedUse<'_>> = BTreeMap::new();
    for found in answers.iter().filter(|found| found.answer == Consequence::Warn && !verdict.needed.contains_key(found.id)) {
        let known = warned.entry(found.id).or_insert(found);
        if known.found.how < found.found.how {
            *known = found;
        }
    }
    verdict.warnings = warned.values().take(NAMED).map(|found| judge.warning(found)).collect();
    if warned.len() > NAMED {
        verdict.warnings.push(format!("other stacks name {} more resources that this teardown deletes", warned.len() - NAMED));
    }
    let is_deleted = |id: &String| !verdict.shared.contains_key(id) && nodes.iter().any(|n| n.id == *id && n.fate.is_deleted());
    for (id, other) in deleted_by_last.into_iter().filter(|(id, _)| is_deleted(id)).take(NAMED) {
        let id = text::display(id);
        verdict.warnings.push(format!("{other} records {id}, too. The stack whose teardown comes last deletes it"));
    }
    Ok(verdict)
}

/// The short names of the neighbours' resources that a reason or a warning can name. An ID that one of the `nodes` has, too, means
/// that one.
pub fn names_of_others(nodes: &[Node], seen: &[Seen]) -> ShortNames {
    let mut names = ShortNames::default();
    for other in seen {
        names.include(&other.overlap.short_names);
    }
    if !names.is_empty() {
        let own: BTreeSet<&str> = nodes.iter().map(|node| label::without_digits(&node.row.logical_id)).collect();
        names.retain(|id, name| id != name && !own.contains(id));
    }
    names
}

/// What the table says about one resource that one neighbour names.
pub(super) struct JudgedUse<'a> {
    pub(super) other: &'a Seen,
    /// `stack/LogicalId`.
    pub(super) id: &'a str,
    pub(super) found: &'a Use,
    pub(super) answer: Consequence,
}

pub(super) struct Judge<'a> {
    pub(super) run: &'a Run,
    exports: &'a Exports,
    pub(super) seen: &'a [Seen],
    /// The stacks from which the run's stacks import, also through others. None of them can be torn down first.
    producers: BTreeSet<String>,
}

impl<'a> Judge<'a> {
    pub(super) fn new(run: &'a Run, exports: &'a Exports, seen: &'a [Seen]) -> Self {
        let mut producers = exports.producers.clone();
        let mut importers: Vec<&Seen> =
            seen.iter().filter(|other| other.prefix == run.prefix && !other.imports.is_empty()).collect();
        while let Some(at) = importers.iter().position(|other| producers.contains(&other.tree())) {
            producers.extend(importers.swap_remove(at).imports.iter().map(producer));
        }
        Judge { run, exports, seen, producers }
    }

    /// Refuses the run if a state under another key has the same stack's name and records one of its resources, other than a
    /// setting. Of two states of one stack, Ebb cannot tell which is true.
    fn refuse_twins(&self, nodes: &[Node]) -> Result<()> {
        let is_ours = |name: &str| root_of(name) == root_of(&self.run.stack);
        // Under the run's prefix, a key with the same name is a nested stack, or the same stack in another region.
        let is_twin = |other: &&Seen| match is_ours(&other.stack) {
            true => other.is_parsed && !self.is_here(other),
            false => other.recorded_name.as_deref().is_some_and(is_ours),
        };
        // Two copies of an app can both set a policy of a third stack's resource, or a setting of the account.
        let is_setting = |name: &str| ebb_catalog::part_of(name).is_some() || ebb_catalog::is_account_setting(name);
        for twin in self.seen.iter().filter(is_twin) {
            let is_same = |node: &&Node| twin.overlap.shared.contains_key(&node.id) && !is_setting(&node.row.resource_type);
            let Some(node) = nodes.iter().find(is_same) else { continue };
            let (name, id, prefix) = (self.name(twin), text::display(&node.id), shown_prefix(&twin.prefix));
            let fix = match twin.is_prefix_of_app {
                _ if self.is_here(twin) => "If that state is a backup, move it out of this prefix. Otherwise".to_owned(),
                true if !is_ours(&twin.stack) => {
                    "If that state is a backup, move it out of Ebb's own prefix. Otherwise".to_owned()
                }
                true => "That is Ebb's own prefix: tear the stack down there, or".to_owned(),
                false => {
                    format!(
                        "If that state is a backup, Ebb's administrator adds {prefix} to the parameter IgnorePrefixes. Otherwise"
                    )
                }
            };
            let field = if is_ours(&twin.stack) { "name" } else { "stackName" };
            return Err(Refusal::Twin.because(format!(
                "{name} has the same {field} and records the same resources, such as {id}. {fix} remove the state that is out of date"
            )));
        }
        Ok(())
    }

    /// Returns the consequence of each use that a neighbour makes of one of the `nodes`.
    pub(super) fn answers(&self, nodes: &[Node]) -> Vec<JudgedUse<'a>> {
        let links = Links::among(nodes, &self.run.region);
        let by_id = LazyCell::new(|| nodes.iter().enumerate().map(|(n, node)| (node.id.as_str(), n)).collect::<HashMap<_, _>>());
        let mut answers = Vec::new();
        for seen in self.seen.iter().filter(|seen| !seen.overlap.needs.is_empty()) {
            let relation = self.relation(seen);
            for (id, found) in &seen.overlap.needs {
                let Some(&node) = by_id.get(id.as_str()) else { continue };
                let named = NamedResource::new(&links, node, self.run, seen.overlap.exported.contains(id));
                let other = Other { relation, retains_user: found.retained.is_with(&self.run.options) };
                answers.push(JudgedUse { other: seen, id, found, answer: answer(found.how, named, other, self.run) });
            }
        }
        answers
    }

    /// Says whether `other` is nested in the run's stack, is torn down with it, can only be torn down later, or none of these.
    pub(super) fn relation(&self, other: &Seen) -> Relation {
        let is_family = other.tree() == tree(&self.run.stack, &self.run.region);
        match self.is_here(other) {
            _ if other.is_inside => Relation::Inside,
            _ if self.goes_too(other) => Relation::GoesToo,
            true if is_family || self.producers.contains(&other.tree()) => Relation::GoesLater,
            _ => Relation::None,
        }
    }

    /// The exports of the run's stacks that `other` imports. cdkd looks for an export under the importer's prefix only.
    pub(super) fn imports(&self, other: &'a Seen) -> impl Iterator<Item = &'a Import> {
        let is_ours = |import: &&Import| self.exports.stacks.iter().any(|stack| import.reads(stack, &self.run.region));
        other.imports.iter().filter(move |_| self.is_here(other) && !other.is_inside).filter(is_ours)
    }

    /// Returns what the use asks of its resource, with the reason, or `None` if its consequence is a delete, a warning or a
    /// refusal.
    fn need(&self, JudgedUse { other, id, found, answer }: &JudgedUse<'_>) -> Option<Need> {
        let is_confirmed = ResourceId::parse(id).is_some_and(|id| self.run.confirms_id(id));
        let by = self.row_of(other, &found.by);
        let why = match found.how {
            How::StateKey => format!("it encrypts the state of {}", self.name(other)),
            How::Notifications => format!("{by} has notifications on the same bucket"),
            How::Contents => format!("{by} is in it"),
            How::Policy => {
                let offer =
                    self.run.offer(RequestOption::ConfirmResources.field(), ". With confirmResources, a teardown deletes it");
                format!("an IAM policy in {by} names it{offer}")
            }
            How::Watches | How::Property | How::DataKey if is_confirmed => {
                format!("{by} uses it. confirmResources does not delete a key or a data store that another stack needs")
            }
            How::Watches | How::Property | How::DataKey => format!("{by} uses it"),
        };
        match answer {
            Consequence::Retain => Some(Need::Retain(why)),
            Consequence::Hold => Some(Need::Hold(why)),
            Consequence::OwnEntriesOnly => Some(Need::OwnEntriesOnly(why)),
            Consequence::Delete | Consequence::Warn | Consequence::RefuseExported | Consequence::Refuse => None,
        }
    }

    /// Returns the warning that a neighbour names a resource which the run deletes all the same.
    fn warning(&self, JudgedUse { other, id, found, .. }: &JudgedUse<'_>) -> String {
        let (by, id, stack) = (self.row_of(other, &found.by), text::display(id), text::display(&self.run.stack));
        let uses = || format!("{} uses {id} in {}", self.name(other), text::display(&found.by));
        match (found.how, self.relation(other)) {
            (How::Watches, _) => format!("{by} watches or admits {id}. {TO_RETAIN}"),
            (How::Policy, _) => format!("an IAM policy in {by} names {id}. {TO_RETAIN}"),
            (_, Relation::GoesLater) if self.producers.contains(&other.tree()) => {
                format!("{}. {stack} imports from that stack, so {stack} is deleted first", uses())
            }
            (_, Relation::GoesLater) => format!("{}. {TO_RETAIN}", uses()),
            (_, Relation::GoesToo) => format!("{}. This plan counts on the teardown of that stack, too", uses()),
            _ => format!("{}. It is deleted, because confirmResources names it", uses()),
        }
    }

    /// What protects a stack or one of the stacks that are nested with it.
    pub(super) fn protection(&self, stack: &Seen) -> Option<&str> {
        let protected = self.seen.iter().filter(|other| other.protection.is_some());
        protected
            .filter(|other| other.prefix == stack.prefix && other.tree() == stack.tree())
            .find_map(|other| other.protection.as_deref())
    }

    /// Says whether the run counts on the teardown of `other`: `goesWith` names it, its state was parsed, and nothing protects
    /// it.
    fn goes_too(&self, other: &Seen) -> bool {
        other.goes_too && other.is_parsed && self.protection(other).is_none()
    }

    /// Says whether `other`, which records the resource `id`, is torn down with the run and does not retain it.
    fn gives_up(&self, other: &Seen, id: &str) -> bool {
        other.overlap.retained_there.get(id).is_some_and(|retained| !retained.is_with(&self.run.options)) && self.goes_too(other)
    }

    /// Says whether `other` is under the run's prefix, in any region.
    pub(super) fn is_here(&self, other: &Seen) -> bool {
        other.prefix == self.run.prefix
    }

    /// Names the stack for people, as in `Api in us-east-1`, with its prefix if that is not the run's.
    pub(super) fn name(&self, other: &Seen) -> String {
        let region = other.region.as_deref().unwrap_or("an unknown region");
        let prefix = if self.is_here(other) { String::new() } else { format!(" under {}", shown_prefix(&other.prefix)) };
        text::display(&format!("{} in {region}{prefix}", other.stack))
    }

    /// Describes the outermost stack of `other` for the output, with its prefix only if that is not the run's.
    pub(super) fn user(&self, other: &Seen) -> User {
        User {
            stack: text::display(root_of(&other.stack)),
            region: text::display(other.region.as_deref().unwrap_or_default()),
            prefix: (!self.is_here(other)).then(|| text::display(&other.prefix)),
            ..User::default()
        }
    }

    /// Names a neighbour's resource for people, as in `Handler of Api in us-east-1`, or only the stack if the logical ID is
    /// empty.
    pub(super) fn row_of(&self, other: &Seen, logical_id: &str) -> String {
        if logical_id.is_empty() { self.name(other) } else { format!("{} of {}", text::display(logical_id), self.name(other)) }
    }
}

impl Seen {
    /// Returns the region and the outermost stack, which a stack has in common with its nested stacks.
    pub(super) fn tree(&self) -> String {
        tree(&self.stack, self.region.as_deref().unwrap_or_default())
    }
}

/// Writes a prefix as messages and `IgnorePrefixes` have it: display-safe, and with a slash at its end.
pub fn shown_prefix(prefix: &str) -> String {
    text::display(&format!("{prefix}/"))
}

/// What becomes of a resource that another stack needs. The text says who needs it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Need {
    /// A key or a data store is retained with its parts and its keys, and the rest of the stack is deleted.
    Retain(String),
    /// A container stays in the state until the other stack has removed what it has in it.
    Hold(String),
    /// The handler of a bucket's notifications is not called, and the worker removes the recorded entries itself.
    OwnEntriesOnly(String),
}

impl Need {
    /// Whether it replaces `other` for one resource. A record in the state is better than a leftover.
    pub(crate) fn outweighs(&self, other: &Need) -> bool {
        matches!((self, other), (Need::Hold(_), Need::Retain(_)))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Neighbour {
    /// The logical id and the stack, display-safe.
    pub name: String,
    /// Whether its state could be parsed. If not, its text contains the resource's names, and the resource stays in this state.
    pub is_certain: bool,
}

impl NeighbourVerdict {
    /// Notes that something outside the run needs the resource `id`. Of several needs for one resource, the first wins. The
    /// neighbours' own uses come first.
    pub fn add_need(&mut self, id: &str, need: Need) {
        self.needed.entry(id.to_owned()).or_insert(need);
    }

    /// Adds what the leftovers of other stacks need, and then what an earlier teardown has left on purpose.
    pub fn add_marked(&mut self, marks: &Spared) {
        for (id, why) in &marks.occupied {
            self.add_need(id, Need::Hold(why.clone()));
        }
        for (id, why) in marks.needed.iter().chain(&marks.left_on_purpose) {
            self.add_need(id, Need::Retain(why.clone()));
        }
    }
}
