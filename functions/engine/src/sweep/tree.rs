//! The stacks that a sweep can choose from: each state as the listing found it, and each stack with all its nested stacks.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::owner::only_owner;
use ebb_model::cdkd::state::{Schemas, imports_of};
use ebb_model::cdkd::unfinished;
use ebb_model::id::nesting;
use ebb_model::{Instant, Layout, Result, RunError, StackRef, StateDoc, root_of, text};

use super::due::{Due, StackTags};
use super::{Pushes, SeenInUse};
use crate::StateSummary;
use crate::neighbours::importers::imports_in_text;
use crate::neighbours::read::Read;

#[derive(Clone, Debug)]
pub struct ListedState {
    /// The stack, `{parent}~{logicalId}` for a nested one.
    pub stack: String,
    /// Its region. `None` when neither the key nor the state has it.
    pub region: Option<String>,
    pub facts: Result<Facts>,
    pub reads: Reads,
}

/// What a selection needs to know about a state. It has no property values except dates, lifetimes and the owner.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Facts {
    pub nested: bool,
    /// For a retained nested stack that is a stack of its own now: its earlier name.
    pub detached_from: Option<String>,
    pub unknown_fields: BTreeSet<String>,
    pub termination_protection: bool,
    /// Whether its cdkd may be too old to record `terminationProtection`.
    pub may_hide_protection: bool,
    pub last_modified: Option<Instant>,
    /// When it was last deployed. A teardown in part changes `last_modified`, but not this.
    pub deployed_at: Option<Instant>,
    /// They count for its age, but never raise `deployed_at`, which says how old its resources can be.
    pub pushes: Pushes,
    /// The pull requests that have reported it. They are read together with the pushes.
    pub pull_requests: Vec<SeenInUse>,
    /// Whether a teardown has deleted a part of it since.
    pub is_trimmed: bool,
    /// What it says with the due tag for which the states were listed.
    pub due: Due,
    pub tags: StackTags,
    /// The owner of each of its states that has one.
    pub owners: BTreeSet<String>,
    /// Why the state of a nested stack cannot be read. Its tags are unknown then.
    pub unreadable_nested: Option<RunError>,
    /// The refusal of a stack whose state says that only cdkd can delete it.
    pub needs_cdkd: Option<RunError>,
    /// Whether it has outputs, which other stacks may import.
    pub exports: bool,
    pub resources: usize,
    /// Whether it is no state, but a list of leftovers.
    pub is_list: bool,
}

#[derive(Clone, Debug, Default)]
pub struct Reads {
    pub known: BTreeSet<Read>,
    /// Why one of the states could not be read from the bucket. It may import from any stack.
    pub withheld: Option<RunError>,
    /// Whether the imports of one of the states are invalid. cdkd ignores such a state.
    pub odd: bool,
}

impl ListedState {
    /// Reads the body of a state. `due_tag` is the key of the tag with the due date. The imports are read even if other parts
    /// of the state are invalid.
    pub fn parse(stack: String, region: Option<String>, body: &[u8], layout: Layout, due_tag: Option<&str>) -> ListedState {
        match StateDoc::parse_to_read(body, layout) {
            Ok(doc) => {
                let summary = StateSummary::from_state(&doc, region.as_deref().unwrap_or_default());
                ListedState::new(stack, region, &summary, due_tag)
            }
            Err(why) => {
                let reads = match imports_of(body) {
                    Ok(imports) => Reads { known: Read::all(imports, true).collect(), ..Reads::default() },
                    Err(_) => Reads { known: Read::all(imports_in_text(body), true).collect(), odd: true, withheld: None },
                };
                ListedState { stack, region, facts: Err(why), reads }
            }
        }
    }

    /// Takes the facts and the reads of a state from its summary, in an installation that accepts only the known schemas.
    pub(crate) fn new(stack: String, region: Option<String>, summary: &StateSummary, due_tag: Option<&str>) -> ListedState {
        ListedState::accepting(Schemas::KNOWN, stack, region, summary, due_tag)
    }

    /// Like [`Self::new`] in an installation that accepts these schemas.
    pub fn accepting(
        schemas: Schemas,
        stack: String,
        region: Option<String>,
        summary: &StateSummary,
        due_tag: Option<&str>,
    ) -> ListedState {
        let too_new = schemas.why_not("its state", summary.newer_schema);
        let strong = Read::all(summary.imports.iter().cloned(), true);
        let known = strong.chain(Read::all(summary.output_reads.iter().cloned(), false)).collect();
        let prefix = if nesting::is_nested(&stack) { format!("{}/", text::brief(&stack, 255)) } else { String::new() };
        let tags = StackTags::from_summary(summary, &prefix);
        let facts = Facts {
            is_list: false,
            nested: summary.nested,
            detached_from: summary.detached_from.clone(),
            unknown_fields: summary.unknown_fields.clone(),
            termination_protection: summary.termination_protection,
            may_hide_protection: summary.may_hide_protection,
            last_modified: summary.last_modified,
            deployed_at: summary.deployed_at(),
            pushes: Pushes::default(),
            pull_requests: Vec::new(),
            is_trimmed: summary.before_teardown.is_some(),
            due: due_tag.map(|tag| tags.get(tag)).unwrap_or_default(),
            tags,
            owners: summary.owner.iter().cloned().collect(),
            unreadable_nested: None,
            needs_cdkd: too_new.as_ref().or(summary.needs_cdkd.as_ref()).map(|why| unfinished::refusal(&stack, why)),
            exports: summary.has_outputs,
            resources: summary.resources,
        };
        let facts = schemas.check(summary.newer_schema.filter(|schema| !schema.is_for_older_readers)).map(|()| facts);
        ListedState { stack, region, facts, reads: Reads { known, ..Reads::default() } }
    }

    fn last_modified(&self) -> Option<Instant> {
        self.facts.as_ref().ok().and_then(|facts| facts.last_modified)
    }

    /// Returns a state that could not be read from the bucket, and so may import from any stack.
    pub fn unreadable(stack: String, region: Option<String>, why: RunError) -> ListedState {
        ListedState { stack, region, facts: Err(why.clone()), reads: Reads { withheld: Some(why), ..Reads::default() } }
    }

    /// A state of which Ebb has only searched the text. `why` says why.
    pub fn searched(
        stack: String,
        region: Option<String>,
        imports: &[ebb_model::cdkd::state::Import],
        why: &RunError,
    ) -> ListedState {
        let reads = Reads { known: Read::all(imports.iter().cloned(), true).collect(), ..Reads::default() };
        ListedState { stack, region, facts: Err(why.clone()), reads }
    }
}

/// A stack with all its nested stacks.
#[derive(Clone, Debug)]
pub struct Tree {
    pub stack: String,
    /// Its region; empty when it is not known.
    pub region: String,
    /// The facts in all its states together, or why the root's state cannot be read.
    pub facts: Result<Facts>,
    pub reads: Reads,
    /// When each of its states was last written, by stack. `None` when a state has no time or cannot be read.
    pub written: BTreeMap<String, Option<Instant>>,
}

impl Tree {
    /// A stack of which only the name and the region are known.
    pub fn named(stack: &str, region: &str) -> Tree {
        let (stack, region) = (stack.to_owned(), region.to_owned());
        let written = BTreeMap::from([(stack.clone(), None)]);
        Tree { stack, region, facts: Ok(Facts::default()), reads: Reads::default(), written }
    }

    pub fn stack_ref(&self) -> StackRef {
        StackRef { stack: self.stack.clone(), region: self.region.clone() }
    }

    /// Returns the earlier name of a retained nested stack that is a stack of its own now, or `None` for any other stack.
    pub fn detached_from(&self) -> Option<&str> {
        self.facts.as_ref().ok()?.detached_from.as_deref()
    }

    pub fn deployed_at(&self) -> Option<Instant> {
        self.facts.as_ref().ok()?.deployed_at
    }

    /// The value of the tag `owner`, if its states agree.
    pub fn owner(&self) -> Option<String> {
        only_owner(self.facts.as_ref().ok()?.owners.clone())
    }
}

/// Joins each stack of a listing with its nested stacks, and sorts these trees by name and region. A nested stack without a root
/// becomes a tree, too.
pub fn trees(mut listed: Vec<ListedState>) -> Vec<Tree> {
    // The roots are first, so that their nested stacks find them.
    listed.sort_by_key(|state| nesting::is_nested(&state.stack));
    let mut trees: BTreeMap<(String, String), Tree> = BTreeMap::new();
    for state in listed {
        let region = state.region.clone().unwrap_or_default();
        let root = (root_of(&state.stack).to_owned(), region.clone());
        let root_tree = if nesting::is_nested(&state.stack) { trees.get_mut(&root) } else { None };
        let Some(tree) = root_tree else {
            let written = BTreeMap::from([(state.stack.clone(), state.last_modified())]);
            let ListedState { stack, facts, reads, .. } = state;
            trees.insert((stack.clone(), region.clone()), Tree { stack, region, facts, reads, written });
            continue;
        };
        tree.written.insert(state.stack.clone(), state.last_modified());
        tree.reads.known.extend(state.reads.known);
        tree.reads.withheld = tree.reads.withheld.take().or(state.reads.withheld);
        tree.reads.odd |= state.reads.odd;
        match (&mut tree.facts, state.facts) {
            (Ok(tree), Ok(facts)) => {
                tree.last_modified = tree.last_modified.max(facts.last_modified);
                tree.deployed_at = tree.deployed_at.max(facts.deployed_at);
                tree.needs_cdkd = tree.needs_cdkd.take().or(facts.needs_cdkd);
                tree.due = std::mem::take(&mut tree.due).and(facts.due);
                tree.tags = std::mem::take(&mut tree.tags).and(facts.tags);
                tree.unknown_fields.extend(facts.unknown_fields);
                tree.owners.extend(facts.owners);
                tree.exports |= facts.exports;
                tree.is_trimmed |= facts.is_trimmed;
                tree.resources += facts.resources;
            }
            (Ok(tree), Err(why)) => {
                let message = format!("the state of {} cannot be read: {}", text::brief(&state.stack, 255), why.message);
                tree.unreadable_nested = Some(why.run_result.because(message));
            }
            (Err(_), _) => {}
        }
    }
    trees.into_values().collect()
}
