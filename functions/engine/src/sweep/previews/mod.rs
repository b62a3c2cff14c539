//! A sweep takes a preview whole, or not at all. This says whether a preview is in use, and `grouping` which stacks it has.
//!
//! For example, `Shop-pr-42-Data` and `Shop-pr-42-Web` were deployed ten days ago, and `Shop-pr-42-Api` today. A sweep for the
//! stacks that are older than three days deletes none of them. Ties between the stacks do not matter: many previews have none, and
//! a shared platform would tie all previews together.

mod grouping;
mod numbers;
mod others;
mod patterns;

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::tag_values::{NO_SINGLE_VALUE, ValueHash, hash};
use ebb_model::id::nesting;
use ebb_model::{Instant, Refusal, Result, RunError, StackRef, text};

use self::grouping::{Grouping, Signs};
use self::numbers::Numbers;
pub use self::others::{Neighbour, OtherPreviews};
pub use self::patterns::PreviewPatterns;
use self::patterns::PullRequests;
use super::conditions::ReadStack;
use super::conditions::names::NamePatterns;
use super::excluded::{Excluded, ExclusionReason};
use super::waiting::recorded_reads;
use super::{Select, Tree};
use crate::previews::closed::ClosedPreviews;

/// The value of this tag names the preview of a stack.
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
    /// The number of the preview that a stack waits for. A stack can also count for others.
    number_of: BTreeMap<StackRef, usize>,
    /// By the number of the preview, the positions of its stacks in `stacks`.
    previews: Vec<Vec<usize>>,
    stacks: Vec<StackRef>,
    in_use: BTreeMap<StackRef, InUse>,
}

/// A stack that can be a part of a preview.
struct Member {
    stack: StackRef,
    /// `None` for a stack whose first deployment has written no state yet.
    tree: Option<usize>,
    signs: Signs,
}

impl Previews {
    /// The previews among the stacks that `select` matches. It notes what the states show at `now`, the start of the sweep. The
    /// caller adds keeps and locks. The `locked` stacks count even if they have no state.
    pub fn find(trees: &[Tree], locked: &[StackRef], select: &Select, patterns: &PreviewPatterns, now: Instant) -> Previews {
        let mut members = members(trees, locked, select, patterns);
        match &select.closed {
            Some(closed) => take_signs_from(closed, &mut members),
            None => forget_numbers_of_platforms(&mut members, trees),
        }
        let grouping = Grouping::new(&Vec::from_iter(members.iter().map(|member| member.signs.clone())));
        let mut previews = Previews::default();
        let mut numbers = BTreeMap::new();
        for (n, member) in members.iter().enumerate() {
            previews.stacks.push(member.stack.clone());
            let stacks = grouping.preview_of(n);
            if stacks.len() < 2 {
                continue;
            }
            let number = *numbers.entry(stacks.clone()).or_insert(previews.previews.len());
            if number == previews.previews.len() {
                previews.previews.push(stacks);
            }
            previews.number_of.insert(member.stack.clone(), number);
            if let Some(why) = member.tree.and_then(|n| use_by_state(&trees[n], select, now)) {
                previews.note(&member.stack, why);
            }
        }
        previews
    }

    /// All stacks of the previews to which one of these belongs.
    pub fn stacks_with(&self, stacks: &[StackRef]) -> Vec<StackRef> {
        let numbers = BTreeSet::from_iter(stacks.iter().filter_map(|stack| self.number(stack)));
        let positions = BTreeSet::from_iter(numbers.into_iter().flat_map(|number| &self.previews[number]));
        positions.into_iter().map(|&n| self.stacks[n].clone()).collect()
    }

    /// Records that `stack` makes its preview wait. Does nothing for a stack that stands alone.
    pub fn note(&mut self, stack: &StackRef, why: InUse) {
        if self.number(stack).is_some() {
            self.in_use.insert(stack.clone(), why);
        }
    }

    /// Returns the number of the stack's preview, or `None` if it stands alone.
    pub(super) fn number(&self, stack: &StackRef) -> Option<usize> {
        self.number_of.get(stack).copied()
    }

    /// Another stack of the same preview that is known to be in use. `None` if `stack` is in use itself.
    pub fn waits_for(&self, stack: &StackRef) -> Option<&StackRef> {
        if self.in_use.contains_key(stack) {
            return None;
        }
        self.uses(stack).into_iter().find(|(_, why)| !matches!(why, InUse::Unknown(_))).map(|(other, _)| other)
    }

    /// Refuses a stack whose preview is in use, and fails if Ebb could not read a keep or a lock of that preview.
    pub fn check(&self, stack: &StackRef) -> Result<()> {
        let uses = self.uses(stack);
        if uses.is_empty() {
            return Ok(());
        }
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

    /// Why the sweep does not choose this due stack. `None` if its preview is not in use.
    pub(super) fn exclusion(&self, tree: &Tree) -> Option<Excluded> {
        let error = self.check(&tree.stack_ref()).err()?;
        if !error.is(Refusal::PreviewInUse) {
            return Some(Excluded::unreadable(tree, &error));
        }
        Some(Excluded::why(tree, ExclusionReason::PreviewInUse, &error.message))
    }

    /// Says whether a stack in the preview of `stack` is known to be kept, or is in use and one of the `labelled` ones.
    pub(super) fn has_kept_stack(&self, stack: &StackRef, labelled: &BTreeSet<StackRef>) -> bool {
        self.uses(stack).into_iter().any(|(other, why)| *why == InUse::Kept || labelled.contains(other))
    }

    /// Returns the stacks that make the preview of `stack` wait, each with why.
    fn uses(&self, stack: &StackRef) -> BTreeMap<&StackRef, &InUse> {
        let Some(number) = self.number(stack) else { return BTreeMap::new() };
        self.previews[number].iter().filter_map(|&n| self.in_use.get_key_value(&self.stacks[n])).collect()
    }
}

/// Returns the stacks that `select` matches, and the `locked` ones without a state whose names it matches. None is nested.
fn members(trees: &[Tree], locked: &[StackRef], select: &Select, patterns: &PreviewPatterns) -> Vec<Member> {
    let mut members = Vec::new();
    for n in select.matching(trees) {
        // A nested stack that has outlived its root would hold the preview for good.
        if !nesting::is_nested(&trees[n].stack) {
            // A retained nested stack still belongs to the preview of its parent.
            let name = trees[n].detached_from().map_or(&*trees[n].stack, nesting::root_of);
            let signs = signs(name, preview_tag(&trees[n]), patterns);
            members.push(Member { stack: trees[n].stack_ref(), tree: Some(n), signs });
        }
    }
    let names = NamePatterns::from_select(select);
    for stack in locked {
        let has_state = trees.iter().any(|tree| tree.stack == stack.stack && tree.region == stack.region);
        if !has_state && !nesting::is_nested(&stack.stack) && names.unmet(&Tree::named(&stack.stack, &stack.region)).is_none() {
            members.push(Member { stack: stack.clone(), tree: None, signs: signs(&stack.stack, None, patterns) });
        }
    }
    members
}

fn signs(name: &str, tag: Option<ValueHash>, patterns: &PreviewPatterns) -> Signs {
    Signs { pull_requests: patterns.pull_requests(name), tags: BTreeSet::from_iter(tag), numbers: Numbers::in_name(name) }
}

/// In the workflow's own sweep, the command has said which stacks each pull request has, and no other sign counts.
fn take_signs_from(closed: &ClosedPreviews, members: &mut [Member]) {
    for member in members {
        let mut pull_requests = PullRequests::new();
        if let Some((preview, _)) = closed.find(&member.stack.stack, &member.stack.region) {
            pull_requests.insert(preview.number, BTreeSet::from([0]));
        }
        member.signs = Signs { pull_requests, ..Signs::default() };
    }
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

/// The number in the name of a shared platform joins nothing. `Platform-1` is no part of `Shop-pr-1` if `Shop-pr-2` imports from it.
fn forget_numbers_of_platforms(members: &mut [Member], trees: &[Tree]) {
    let by_tree = BTreeMap::from_iter(members.iter().enumerate().filter_map(|(n, member)| Some((member.tree?, n))));
    let mut platforms = BTreeSet::new();
    for (reader, source) in recorded_reads(trees) {
        if let (Some(&reader), Some(&source)) = (by_tree.get(&reader), by_tree.get(&source))
            && is_platform_of(&members[source].signs, &members[reader].signs)
        {
            platforms.insert(source);
        }
    }
    for n in platforms {
        members[n].signs.numbers = None;
    }
}

/// Says whether the stack `source`, from which `reader` reads, is a shared platform. One preview can also borrow from another:
/// `Shop-pr-1-Data` is no platform if `Shop-pr-2-Api` reads from it.
fn is_platform_of(source: &Signs, reader: &Signs) -> bool {
    if !source.pull_requests.is_empty() || !source.tags.is_disjoint(&reader.tags) {
        return false;
    }
    match (&source.numbers, &reader.numbers) {
        (Some(own), Some(other)) => own.all != other.all && own.start != other.start,
        _ => !reader.tags.is_empty(),
    }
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
