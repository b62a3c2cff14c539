//! A sweep takes a preview whole, or not at all. This says which stacks are one preview, and whether it is in use.
//!
//! For example, `Shop-pr-42-Data` and `Shop-pr-42-Web` were deployed ten days ago, and `Shop-pr-42-Api` today. A sweep for the
//! stacks that are older than three days deletes none of them. Ties between the stacks do not matter: many previews have none, and
//! a shared platform would tie all previews together.

mod numbers;
mod others;

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::tag_values::{NO_SINGLE_VALUE, ValueHash, hash};
use ebb_model::id::nesting;
use ebb_model::{Instant, Refusal, Result, RunError, StackRef, text};

use self::numbers::Numbers;
pub use self::others::OtherPreviews;
use super::conditions::ReadStack;
use super::conditions::names::NamePatterns;
use super::excluded::{Excluded, ExclusionReason, Problem};
use super::waiting::recorded_reads;
use super::{Select, Tree};
use crate::stack_order;

/// Stacks with the same value in this tag are one preview.
const TAG: &str = "preview";
/// These values say that a stack is a preview, but not which one.
const FLAGS: [&str; 13] = ["", "true", "false", "yes", "no", "y", "n", "1", "0", "on", "off", "enabled", "preview"];

/// Why a stack makes its preview wait.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InUse {
    Kept,
    Locked,
    TooYoung,
    NotDue,
    DeployedSince,
    NotInPlan,
    /// Its state or its tags do not show whether it is due.
    NeedsAttention,
    /// Ebb could not read its keep or its lock.
    Unknown(RunError),
}

/// The previews that have more than one stack.
#[derive(Clone, Debug, Default)]
pub struct Previews {
    number_of: BTreeMap<StackRef, usize>,
    /// By the number of the preview.
    in_use: BTreeMap<usize, BTreeMap<StackRef, InUse>>,
}

/// What can tie a stack to the others of its preview.
struct Member {
    stack: StackRef,
    /// `None` for a stack whose first deployment has written no state yet.
    tree: Option<usize>,
    numbers: Option<Numbers>,
    tag: Option<ValueHash>,
}

impl Previews {
    /// The previews among the stacks that `select` matches. It notes what the states show at `now`, the start of the sweep. The
    /// caller adds keeps and locks. The `locked` stacks count even if they have no state.
    pub fn find(trees: &[Tree], locked: &[StackRef], select: &Select, now: Instant) -> Previews {
        let mut members = members(trees, locked, select);
        let mut groups = Vec::new();
        if let Some(closed) = &select.closed {
            // The patterns of the workflow say which stacks are one preview, so nothing has to be guessed from their names.
            members.retain(|member| {
                let preview = closed.find(&member.stack.stack, &member.stack.region).map(|(preview, _)| preview.number);
                groups.extend(closed.previews.iter().position(|one| Some(one.number) == preview));
                preview.is_some()
            });
        } else {
            members = without_platforms(members, trees);
            groups = group(&members);
        }
        let mut sizes: BTreeMap<usize, usize> = BTreeMap::new();
        for group in &groups {
            *sizes.entry(*group).or_default() += 1;
        }
        let mut previews = Previews::default();
        for (member, group) in members.into_iter().zip(groups) {
            if sizes[&group] < 2 {
                continue;
            }
            previews.number_of.insert(member.stack.clone(), group);
            if let Some(why) = member.tree.and_then(|n| use_by_state(&trees[n], select, now)) {
                previews.note(&member.stack, why);
            }
        }
        previews
    }

    /// All stacks of the previews to which one of these belongs.
    pub fn stacks_with(&self, stacks: &[StackRef]) -> Vec<StackRef> {
        let numbers = BTreeSet::from_iter(stacks.iter().filter_map(|stack| self.number(stack)));
        self.number_of.iter().filter(|(_, number)| numbers.contains(number)).map(|(stack, _)| stack.clone()).collect()
    }

    /// Records that `stack` makes its preview wait. Does nothing for a stack that stands alone.
    pub fn note(&mut self, stack: &StackRef, why: InUse) {
        if let Some(number) = self.number(stack) {
            self.in_use.entry(number).or_default().insert(stack.clone(), why);
        }
    }

    /// Returns the number of the stack's preview, or `None` if it stands alone.
    pub(super) fn number(&self, stack: &StackRef) -> Option<usize> {
        self.number_of.get(stack).copied()
    }

    /// Another stack of the same preview that is known to be in use. `None` if `stack` is in use itself.
    pub fn waits_for(&self, stack: &StackRef) -> Option<&StackRef> {
        let uses = self.uses(stack)?;
        if uses.contains_key(stack) {
            return None;
        }
        uses.iter().find(|(_, why)| !matches!(why, InUse::Unknown(_))).map(|(other, _)| other)
    }

    /// Refuses a stack whose preview is in use, and fails if Ebb could not read a keep or a lock of that preview.
    pub fn check(&self, stack: &StackRef) -> Result<()> {
        let Some(uses) = self.uses(stack) else { return Ok(()) };
        let mut causes = Vec::new();
        for (other, why) in uses {
            let name = match other.region == stack.region {
                true => text::display(&other.stack),
                false => text::display(&format!("{} in {}", other.stack, other.region)),
            };
            causes.push(match why {
                InUse::Kept => format!("{name} is kept"),
                InUse::Locked => format!("{name} is locked"),
                InUse::TooYoung => format!("{name} is too young"),
                InUse::NotDue => format!("{name} is not due"),
                InUse::DeployedSince => format!("{name} was deployed again meanwhile"),
                InUse::NotInPlan => format!("{name} is not in the plan"),
                InUse::NeedsAttention => format!("Ebb cannot tell whether {name} is due"),
                InUse::Unknown(error) => {
                    let message = format!("Ebb cannot tell whether {name} of its preview is in use: {}", error.message);
                    return Err(error.run_result.because(message));
                }
            });
        }
        Err(Refusal::PreviewInUse.because(format!("its whole preview waits: {}", text::first(&causes, 3, "; "))))
    }

    /// Why the sweep that began at `now` does not choose this due stack. `None` if its preview is not in use.
    pub(super) fn exclusion(&self, tree: &Tree, select: &Select, now: Instant) -> Option<Excluded> {
        let stack = tree.stack_ref();
        let error = self.check(&stack).err()?;
        if !error.is(Refusal::PreviewInUse) {
            return Some(Excluded::unreadable(tree, &error));
        }
        let waiting = Excluded::why(tree, ExclusionReason::PreviewInUse, &error.message);
        // A keep is someone's decision, and has an end.
        let is_kept = self.uses(&stack)?.values().any(|why| *why == InUse::Kept);
        Some(if !is_kept && tree.is_long_overdue(select, now) { waiting.with(Problem::PreviewInUse) } else { waiting })
    }

    /// Returns the stacks that make the preview of `stack` wait, each with why, or `None` if there are none.
    fn uses(&self, stack: &StackRef) -> Option<&BTreeMap<StackRef, InUse>> {
        self.in_use.get(&self.number(stack)?)
    }
}

/// Returns the stacks that `select` matches, and the `locked` ones without a state whose names it matches. None is nested.
fn members(trees: &[Tree], locked: &[StackRef], select: &Select) -> Vec<Member> {
    let mut members = Vec::new();
    for n in select.matching(trees) {
        // A nested stack that has outlived its root would hold the preview for good.
        if !nesting::is_nested(&trees[n].stack) {
            // A retained nested stack still belongs to the preview of its parent.
            let numbers = Numbers::in_name(trees[n].detached_from().map_or(&trees[n].stack, nesting::root_of));
            members.push(Member { stack: trees[n].stack_ref(), tree: Some(n), numbers, tag: preview_tag(&trees[n]) });
        }
    }
    let names = NamePatterns::from_select(select);
    for stack in locked {
        let has_state = trees.iter().any(|tree| tree.stack == stack.stack && tree.region == stack.region);
        if !has_state && !nesting::is_nested(&stack.stack) && names.unmet(&Tree::named(&stack.stack, &stack.region)).is_none() {
            members.push(Member { stack: stack.clone(), tree: None, numbers: Numbers::in_name(&stack.stack), tag: None });
        }
    }
    members
}

/// Returns the hash of the tag `preview`, or `None` if the stack has no single value that names a preview. `true` names none. The
/// index has only a hash of each value.
fn preview_tag(tree: &Tree) -> Option<ValueHash> {
    let facts = tree.facts.as_ref().ok()?;
    let value = facts.tags.get(TAG).hash(facts.deployed_at)?;
    for flag in FLAGS {
        let (first, rest) = flag.split_at(flag.len().min(1));
        let spellings = [flag.to_owned(), flag.to_uppercase(), first.to_uppercase() + rest];
        if spellings.iter().any(|spelling| hash(TAG, spelling) == value) {
            return None;
        }
    }
    (value != NO_SINGLE_VALUE).then_some(value)
}

/// Removes the members that are a shared platform of another member. `Platform-1` is no part of `Shop-pr-1` if `Shop-pr-2`
/// imports from it.
fn without_platforms(mut members: Vec<Member>, trees: &[Tree]) -> Vec<Member> {
    let by_tree = BTreeMap::from_iter(members.iter().filter_map(|member| Some((member.tree?, member))));
    let mut platforms = BTreeSet::new();
    for (reader, source) in recorded_reads(trees) {
        if let (Some(by), Some(producer)) = (by_tree.get(&reader), by_tree.get(&source))
            && producer.is_platform_of(by)
        {
            platforms.insert(source);
        }
    }
    members.retain(|member| member.tree.is_none_or(|n| !platforms.contains(&n)));
    members
}

impl Member {
    /// Says whether this stack, from which `reader` reads, is a shared platform and so part of no preview. One preview can also
    /// borrow from another. `Shop-pr-1-Data` stays a part of its preview if `Shop-pr-2-Api` reads from it.
    fn is_platform_of(&self, reader: &Member) -> bool {
        if self.tag.is_some() && self.tag == reader.tag {
            return false;
        }
        match (&self.numbers, &reader.numbers) {
            (Some(own), Some(other)) => own.all != other.all && own.start != other.start,
            _ => reader.numbers.is_some() || reader.tag.is_some(),
        }
    }
}

/// The number of each member's preview.
fn group(members: &[Member]) -> Vec<usize> {
    let (mut first_by_numbers, mut first_by_tag) = (BTreeMap::new(), BTreeMap::new());
    let mut joined = Vec::new();
    for (n, member) in members.iter().enumerate() {
        let mut earlier = Vec::new();
        if let Some(numbers) = &member.numbers {
            earlier.push(*first_by_numbers.entry(&numbers.all).or_insert(n));
        }
        if let Some(tag) = member.tag {
            earlier.push(*first_by_tag.entry(tag).or_insert(n));
        }
        joined.push(earlier);
    }
    stack_order::groups(&joined)
}

/// Returns why the stack's state makes its preview wait, or `None` if the stack is due. The sweep's regions do not count: a stack
/// that was deployed today in another region shows a use, too.
fn use_by_state(tree: &Tree, select: &Select, now: Instant) -> Option<InUse> {
    let Ok(facts) = &tree.facts else { return Some(InUse::NeedsAttention) };
    match (ReadStack { tree, facts, now }).unmet(select) {
        Some(unmet) if unmet.problem.is_some() => Some(InUse::NeedsAttention),
        Some(_) if select.closed.is_some() => Some(InUse::DeployedSince),
        Some(unmet) if unmet.is_for(ExclusionReason::TooYoung) => Some(InUse::TooYoung),
        Some(_) => Some(InUse::NotDue),
        None if facts.deployed_at > Some(now) => Some(InUse::DeployedSince),
        None => None,
    }
}

#[cfg(test)]
mod tests;
