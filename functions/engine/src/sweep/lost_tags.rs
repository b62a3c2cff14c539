//! Stacks that look untagged although they were tagged for the sweep: a teardown has deleted the resources with the tag, or only
//! what a failed deployment left has it. The sweep does not delete them, because nothing recorded says that the whole stack is due.

use ebb_model::{Instant, RunResult, StateDoc};

use super::due::StackTags;
use super::select::{Excluded, Problem, pick};
use super::tree::Facts;
use super::{Select, Tree};
use crate::{RunRecord, StateSummary};

/// A stack that meets every condition, except that none of its resources has some of the tags.
pub struct Untagged<'a> {
    pub tree: &'a Tree,
    facts: &'a Facts,
    /// The conditions with these tags.
    missing: Select,
    now: Instant,
}

impl<'a> Untagged<'a> {
    /// Returns the stack if only tags that none of its resources has keep `select` from picking it, and otherwise `None`.
    pub fn from_tree(tree: &'a Tree, select: &Select, now: Instant) -> Option<Self> {
        let facts = tree.facts.as_ref().ok()?;
        let is_missing = |tag: &String| facts.tags.get(tag).is_missing(facts.deployed_at);
        let mut met = select.clone();
        let (missing, tags) = std::mem::take(&mut met.tags).into_iter().partition(|(tag, _)| is_missing(tag));
        let missing = Select {
            tags: missing,
            due_tag: met.due_tag.take_if(|tag| is_missing(tag)),
            lifetime_tag: met.lifetime_tag.take_if(|tag| is_missing(tag)),
            ..Select::default()
        };
        met.tags = tags;
        (missing.reads_tags() && is_picked(tree, &met, now)).then_some(Untagged { tree, facts, missing, now })
    }

    /// Whether its states record a remnant with tags. They do not tell of the journal.
    pub fn has_tagged_remnants(&self) -> bool {
        self.facts.tags.has_one_of_remnants_only()
    }

    /// Says whether the tags of its remnants meet the conditions for which it lacks the tags. `docs` are its states with their
    /// journals.
    pub fn is_due_by_remnants(&self, docs: &[StateDoc]) -> bool {
        self.is_due_with(StackTags::from_remnants(docs), self.facts.deployed_at)
    }

    /// Whether it is due by the tags that it had before a teardown deleted a part of it. A write of cdkd removes them from the
    /// state's metadata, but the run record still has them. `records` are those of the stack, the newest first.
    pub fn is_due_by_records(&self, records: &[RunRecord]) -> bool {
        let is_of_this_life = |record: &&RunRecord| {
            !record.ended.as_ref().is_some_and(|ended| matches!(ended.result, RunResult::Deleted | RunResult::Empty))
        };
        // A deployment brings the deleted resources back, and then the state has the tags that count.
        let is_not_deployed_since =
            |record: &&RunRecord| self.facts.resources <= record.resources.len() - record.counts().deleted;
        let trims = records.iter().take_while(is_of_this_life).filter(|record| record.counts().deleted > 0);
        trims.filter(is_not_deployed_since).filter_map(|record| record.deployment.clone()).any(|deployment| {
            let at = deployment.at;
            let before = StateSummary { before_teardown: Some(deployment), ..StateSummary::default() };
            self.is_due_with(StackTags::from_summary(&before, ""), Some(at))
        })
    }

    /// Says whether the stack would meet the `missing` conditions with these tags and this time of deployment.
    fn is_due_with(&self, tags: StackTags, deployed_at: Option<Instant>) -> bool {
        let due = self.missing.due_tag.as_ref().map(|tag| tags.get(tag)).unwrap_or_default();
        let facts = Facts { tags, due, deployed_at, ..self.facts.clone() };
        is_picked(&Tree { facts: Ok(facts), ..self.tree.clone() }, &self.missing, self.now)
    }

    /// Returns the warning for a stack that has a rollback journal or events, and no state.
    pub fn warning_of_journal(&self) -> String {
        let place = crate::stack_order::group::place(&self.tree.stack, &self.tree.region);
        format!(
            "{place} has only what a failed or cancelled first deployment has left, and no tag chooses that. Tear it down by its name"
        )
    }

    /// Returns the warning for a stack whose run records cannot be read.
    pub fn warning_of_records(&self) -> String {
        let place = crate::stack_order::group::place(&self.tree.stack, &self.tree.region);
        format!("Ebb cannot read the run records of {place}, so it does not know whether a teardown has deleted its tags")
    }

    /// Gives the stack's entry in `excluded`, if it has one, the problem `NeedsTeardown` and a reason that names the lost tags.
    pub fn report(&self, why: LostTags, excluded: &mut [Excluded]) {
        let why = match why {
            LostTags::Trimmed => "an earlier teardown has deleted a part of it, and no resource that is left has",
            LostTags::OnlyRemnants => "only what a failed deployment has left has",
        };
        let Select { tags, due_tag, lifetime_tag, .. } = &self.missing;
        let tags: Vec<&str> = tags.keys().chain(due_tag).chain(lifetime_tag).map(String::as_str).collect();
        if let Some(stack) = excluded.iter_mut().find(|one| one.stack == self.tree.stack && one.region == self.tree.region) {
            *stack = Excluded::new(self.tree, &stack.code, &format!("{why} the tag {}", tags.join(" or ")))
                .with(Problem::NeedsTeardown);
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LostTags {
    Trimmed,
    OnlyRemnants,
}

fn is_picked(tree: &Tree, select: &Select, now: Instant) -> bool {
    !pick(std::slice::from_ref(tree), select, now).0.is_empty()
}
