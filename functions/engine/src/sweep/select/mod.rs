//! Which stacks a sweep chooses, and why it does not choose the others. [`pick`] uses what the listing shows of every stack.
//! [`settle`] then removes the stacks that the guardrails or their own states refuse, and those that wait for a stack that stays.
//! It also puts the rest in order.
//!
//! For example, a sweep of `Preview-*` with `olderThan` of three days picks four of ten previews. One has the protect tag, and a
//! younger preview imports from another. So two are chosen.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cause::warning::{Warning, Warnings};
use ebb_model::id::nesting;
use ebb_model::request::label::ShortNames;
use ebb_model::text::glob;
use ebb_model::{Instant, Result, RunError, RunResult, Scope, StackRef, WarningKind, is_region, is_stack_name, text};
use serde::{Deserialize, Serialize};

use super::conditions::ReadStack;
pub use super::conditions::names::NamePatterns;
use super::excluded::ExclusionReason;
pub use super::excluded::{ByItself, Excluded, Problem};
use super::failures::Failures;
use super::long_waits::Waits;
use super::origin::Origin;
use super::plan::{Binding, SweepPlan};
use super::previews::{InUse, PreviewPatterns, Previews};
use super::stuck::StuckLeftover;
use super::terms::Term;
use super::tree::Tree;
use super::waiting::{self, Claim, Hold, Link};
use super::{RECORD_VERSION, Select, Sweep};
use crate::neighbours::importers;
use crate::stack_order;
use crate::stack_order::{Edge, cycles, together};
use crate::stored::warnings::WarningsOfSelection;

/// How the warning about a cycle begins. Stacks that grant each other access are one.
const UNORDERED: &str = "these need one another, so only imports order them";

/// The forecast for the teardown of a chosen stack.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct Forecast {
    /// How many resources it has, nested stacks included.
    pub resources: usize,
    /// How many waves they need at least.
    pub waves: usize,
    /// Typical seconds of the longest chain of deletes.
    pub seconds: u64,
}

/// Which stacks of a location were chosen, in which order, and why the others were not.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Selection {
    pub record_version: u64,
    /// ARN of the sweep's execution, which the selection belongs to.
    pub execution: String,
    /// The conditions, if pushes count for them. Each teardown asks them again when it has the lock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by_pushes: Option<Select>,
    /// The sweep's schedule, so that a screen can tell whether the announcement still holds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub origin: Option<Origin>,
    /// The chosen stacks, with consumers before their producers.
    pub chosen: Vec<Chosen>,
    pub excluded: Vec<Excluded>,
    #[serde(flatten, serialize_with = "WarningsOfSelection::write", deserialize_with = "WarningsOfSelection::read")]
    #[cfg_attr(feature = "testing", schemars(with = "WarningsOfSelection"))]
    pub warnings: Warnings,
    /// The names, patterns, exclusions and tags of `select` that match no stack here.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unmatched: Vec<Term>,
    /// The leftovers that needed attention when the sweep began.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stuck: Vec<StuckLeftover>,
    /// By stack, for the IDs in the reasons of `excluded`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub short_names: BTreeMap<String, ShortNames>,
    /// For the preview of a schedule: the stacks that it may choose one day, and whose states may hide `terminationProtection`.
    #[serde(skip)]
    pub may_hide_protection: Vec<String>,
}

/// What earlier sweeps have stored for a location.
#[derive(Clone, Debug, Default)]
pub struct Earlier {
    pub failures: Failures,
    /// The dry run that the request names.
    pub plan: Option<SweepPlan>,
}

impl Earlier {
    /// Returns the stack's sort key: when a sweep last left it, then its last push. Among stacks that do not wait for each other,
    /// the lowest comes first: those that no sweep has tried, then the longest untried.
    pub fn rank(&self, tree: &Tree) -> (Option<Instant>, Option<Instant>) {
        (self.failures.last(tree), tree.last_push_at(&Select::default()))
    }

    /// Whether the request's plan lets the sweep choose the stack.
    pub fn allows(&self, tree: &Tree) -> bool {
        self.plan.as_ref().is_none_or(|plan| plan.binding(tree).is_ok())
    }
}

/// What is known of the picked trees and of the others.
pub struct Judged {
    /// For each picked tree, the forecast of its teardown or why it would be refused.
    pub verdicts: Vec<(usize, Result<Forecast>)>,
    pub excluded: Vec<Excluded>,
    /// Empty for leftovers, and for stacks that a person names in `ebb destroy`.
    pub previews: Previews,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Chosen {
    pub stack: String,
    pub region: String,
    /// The group of stacks that are connected by reads.
    pub group: usize,
    /// The same number for all stacks of a preview, so that a limit takes all or none. `None` for a stack that stands alone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preview: Option<usize>,
    /// 0 for a stack without consumers, otherwise one more than the highest level of its consumers.
    pub level: usize,
    /// Numbers of its consumers among the chosen stacks. They are torn down first.
    pub after: Vec<usize>,
    /// Numbers of the chosen stacks with which it is in a cycle of reads.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub goes_with: Vec<usize>,
    /// Those of `after` and `goes_with` that need it without an import. It stays if one of them does.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub needed_by: Vec<usize>,
    /// Numbers of the stacks that record one of its resources, too, and end before it starts. They need not be deleted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub follows: Vec<usize>,
    /// The stacks from which it imports, and that have access to it, as `region/Stack`. They are deleted after it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub granted_to: Vec<String>,
    /// When each of its states was last written, by stack. If a state is written later, the stack is not torn down.
    pub written: BTreeMap<String, Option<Instant>>,
    pub forecast: Forecast,
    /// The value of its tag `owner`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
    /// When it was last deployed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub deployed_at: Option<Instant>,
    /// With `olderThan` or a lifetime: the push from which its age counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_push_at: Option<Instant>,
    /// The resources whose data is deleted with them, as far as its states tell.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost_data: Vec<String>,
    /// For a sweep with a notice, or if `lost_data` is cut: all of them in words, such as `bucket Uploads`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub losses: Vec<String>,
    /// The names with which `ebb save` saves the `losses`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub to_save: Vec<String>,
    /// What the sweep's `plan` allows for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub plan: Option<Binding>,
}

/// The numbers of the trees that meet every condition, and all others with the first condition that they do not meet.
pub fn pick(trees: &[Tree], select: &Select, now: Instant) -> (Vec<usize>, Vec<Excluded>) {
    let names = NamePatterns::from_select(select);
    let (mut picked, mut excluded) = (Vec::new(), Vec::new());
    for (n, tree) in trees.iter().enumerate() {
        match names.unmet(tree).or_else(|| unmet_condition(tree, select, now)) {
            None => picked.push(n),
            Some(why) => excluded.push(why),
        }
    }
    let found: BTreeSet<&String> = trees.iter().map(|tree| &tree.stack).collect();
    for stack in select.stacks.iter().filter(|stack| !found.contains(stack)) {
        let tree = Tree::named(stack, "");
        excluded.push(Excluded::new(&tree, RunResult::StackNotFound.name(), RunResult::StackNotFound.meaning()));
    }
    (picked, excluded)
}

/// Returns why a stack whose name matches is not picked, or `None` if its region, state, age and tags allow that.
fn unmet_condition(tree: &Tree, select: &Select, now: Instant) -> Option<Excluded> {
    if !is_region(&tree.region) || !is_stack_name(&tree.stack) {
        let message = "its key has no valid stack name or no valid region. If the state names no region, tear the stack down by \
                       itself, with `region`";
        let invalid = RunResult::InvalidRequest.because(message);
        // The region of a legacy state is in its body.
        let Ok(facts) = &tree.facts else { return Some(Excluded::unreadable(tree, &invalid)) };
        let is_elsewhere = !tree.region.is_empty() && !select.regions.is_empty() && !select.regions.contains(&tree.region);
        let candidate = ReadStack { tree, facts, now };
        return Some(if is_elsewhere { Excluded::refused(tree, &invalid) } else { candidate.left_for(select, &invalid) });
    }
    if !select.regions.is_empty() && !select.regions.contains(&tree.region) {
        return Some(Excluded::why(tree, ExclusionReason::OtherRegion, "`regions` does not list its region"));
    }
    let facts = match &tree.facts {
        Ok(facts) => facts,
        Err(run_error) => return Some(Excluded::unreadable(tree, run_error)),
    };
    if let Some(why) = &tree.reads.withheld {
        return Some(Excluded::unreadable(tree, why));
    }
    if facts.nested || nesting::is_nested(&tree.stack) && !facts.is_list {
        let why = "it is nested in another stack, whose state does not exist. Tear it down by its own name";
        return Some(ReadStack { tree, facts, now }.left_for(select, &RunResult::NestedChild.because(why)));
    }
    ReadStack { tree, facts, now }.unmet(select)
}

/// Returns the exclusion of a nested stack that its chosen root does not list, and that outlives the root's teardown. Returns
/// `None` if the request excludes it.
pub fn stray(tree: &Tree, select: &Select) -> Option<Excluded> {
    let why = "no parent lists this nested stack, so it outlives the teardown of its root. Tear it down by its own name";
    let is_excluded = glob::any_case(&select.exclude).is_ok_and(|exclude| exclude.is_match(&tree.stack));
    (!is_excluded).then(|| Excluded::judged(tree, &RunResult::NestedChild.because(why)))
}

/// Like [`settle_claims`], for a caller that has not compared the states: weak reads set the order, and only imports make a stack
/// wait.
pub fn settle(
    sweep: &Sweep,
    select: &Select,
    patterns: &PreviewPatterns,
    trees: &[Tree],
    judged: Vec<(usize, Result<Forecast>)>,
    excluded: Vec<Excluded>,
) -> Selection {
    let links = [waiting::reads(trees, true), waiting::reads(trees, false)].concat();
    let previews = Previews::find(trees, &[], select, patterns, sweep.timestamp);
    settle_links(sweep, select, trees, Judged { verdicts: judged, excluded, previews }, &links, &Earlier::default())
}

/// Puts the picked trees in order. Leaves out those that `judged` refuses, whose preview is in use, that are in a cycle that cannot
/// be torn down, that wait for a stack that stays, that the plan does not have, or that come after `limit`.
pub fn settle_claims(
    sweep: &Sweep,
    select: &Select,
    trees: &[Tree],
    judged: Judged,
    claims: Vec<Claim>,
    earlier: &Earlier,
) -> Selection {
    settle_links(sweep, select, trees, judged, &waiting::links(trees, claims), earlier)
}

/// Does the work of `settle_claims`, with the `links` between the stacks already known.
pub(crate) fn settle_links(
    sweep: &Sweep,
    select: &Select,
    trees: &[Tree],
    judged: Judged,
    links: &[Link],
    earlier: &Earlier,
) -> Selection {
    let Judged { verdicts: judged, mut excluded, mut previews } = judged;
    let mut forecasts: BTreeMap<usize, Forecast> = BTreeMap::new();
    for (n, verdict) in judged {
        match verdict {
            Ok(forecast) => drop(forecasts.insert(n, forecast)),
            Err(run_error) => excluded.push(Excluded::judged(&trees[n], &run_error)),
        }
    }
    let edges = |is_meant: fn(&Hold) -> bool| -> Vec<Edge> {
        links.iter().filter(|link| is_meant(&link.hold)).filter_map(Link::edge).collect()
    };
    let strong = edges(|hold| *hold == Hold::Import);
    let unread = unreadable(trees, &forecasts);

    let needs = edges(|hold| matches!(hold, Hold::Need { .. }));
    let mut leave = |forecasts: &mut BTreeMap<usize, Forecast>, left: Vec<(usize, Excluded)>| {
        excluded.extend(left.into_iter().filter(|(n, _)| forecasts.remove(n).is_some()).map(|(_, why)| why));
        excluded.extend(waiting::take_waiting(trees, links, forecasts));
    };
    let in_use = |previews: &Previews, forecasts: &BTreeMap<usize, Forecast>| {
        Vec::from_iter(forecasts.keys().filter_map(|&n| Some((n, previews.exclusion(&trees[n])?))))
    };
    let mut left = cycles::import_cycles(trees, &among(&strong, &forecasts));
    // A stack whose state could not be read may need any stack. Its teardown would retain what the sweep has to wait for.
    if let Some(run_error) = withheld(trees) {
        left.extend(forecasts.keys().map(|&n| (n, Excluded::unreadable(&trees[n], &run_error))));
    }
    left.extend(in_use(&previews, &forecasts));
    leave(&mut forecasts, left);
    let left = cycles::stuck(trees, &among(&strong, &forecasts), &among(&needs, &forecasts), select.limit);
    leave(&mut forecasts, left);
    // The plan comes last, so that a sweep with it reports the same problems as one without.
    let (mut bindings, mut left) = (BTreeMap::new(), Vec::new());
    for (plan, &n) in earlier.plan.iter().flat_map(|plan| forecasts.keys().map(move |n| (plan, n))) {
        match plan.binding(&trees[n]) {
            Ok(binding) => drop(bindings.insert(n, binding)),
            Err(why) => {
                previews.note(&trees[n].stack_ref(), InUse::NotInPlan);
                left.push((n, *why));
            }
        }
    }
    left.extend(in_use(&previews, &forecasts));
    leave(&mut forecasts, left);
    if sweep.scope() == Scope::Stack {
        Waits { trees, links, previews: &previews, chosen: &forecasts }.report_long_ones(&mut excluded, select, sweep.timestamp);
    }

    // Every link sets the order. In a cycle, only imports do.
    let reads = edges(|hold| *hold != Hold::AccessOfProducer);
    let all = among(&reads, &forecasts);
    let cycles = stack_order::cycles(&all);
    let unordered = Vec::from_iter(cycles.iter().map(|cycle| format!("{UNORDERED}: {}", names(trees, cycle))));
    let in_one = |(a, b): &Edge| cycles.iter().any(|cycle| cycle.contains(a) && cycle.contains(b));
    let strong: BTreeSet<Edge> = strong.into_iter().collect();
    let common = together::common_consumers(&all, &cycles);
    let kept: Vec<Edge> = all.into_iter().filter(|edge| strong.contains(edge) || !in_one(edge)).chain(common).collect();

    let nodes: Vec<usize> = forecasts.keys().copied().collect();
    // Lists that are only asked about take the room that is left.
    let is_idle =
        |n: usize| sweep.scope() == Scope::Leftovers && forecasts.get(&n).is_some_and(|forecast| forecast.resources == 0);
    let in_order = stack_order::sorted(&nodes, &kept, |n| (is_idle(n), earlier.rank(&trees[n]), n));
    let position: BTreeMap<usize, usize> = in_order.iter().enumerate().map(|(at, n)| (*n, at)).collect();
    let after = |n: usize| {
        let consumers = kept.iter().filter(move |(_, b)| *b == n).filter_map(|(a, _)| position.get(a).copied());
        consumers.collect::<BTreeSet<usize>>().into_iter().collect::<Vec<usize>>()
    };
    let after: Vec<Vec<usize>> = in_order.iter().map(|n| after(*n)).collect();
    let companions = together::companions(&reads, &cycles, &position);
    let needs = BTreeSet::from_iter(needs);
    let grants = edges(|hold| *hold == Hold::AccessOfProducer);
    let by_pushes = (select.counts_pushes() && sweep.scope() == Scope::Stack).then(|| select.clone());
    let chosen = in_order.iter().zip(after).zip(companions).map(|((&n, after), goes_with)| {
        let before = after.iter().filter(|at| !strong.contains(&(in_order[**at], n)));
        let needed_by = before.chain(goes_with.iter().filter(|at| needs.contains(&(in_order[**at], n)))).copied().collect();
        let granted_to = grants.iter().filter(|(_, on)| *on == n).map(|(by, _)| &trees[*by]);
        Chosen {
            stack: trees[n].stack.clone(),
            region: trees[n].region.clone(),
            group: 0,
            preview: previews.number(&trees[n].stack_ref()),
            level: 0,
            after,
            goes_with,
            needed_by,
            follows: Vec::new(),
            granted_to: granted_to.map(|other| format!("{}/{}", other.region, other.stack)).collect(),
            written: trees[n].written.clone(),
            forecast: forecasts.get(&n).copied().unwrap_or_default(),
            owner: trees[n].owner(),
            deployed_at: trees[n].deployed_at(),
            last_push_at: by_pushes.as_ref().and_then(|select| trees[n].last_push_at(select)),
            lost_data: Vec::new(),
            losses: Vec::new(),
            to_save: Vec::new(),
            plan: bindings.get(&n).cloned(),
        }
    });
    let (chosen, execution, unmatched) = (chosen.collect(), sweep.execution.clone(), select.unmatched(trees));
    let mut selection = Selection {
        record_version: RECORD_VERSION,
        execution,
        by_pushes,
        origin: sweep.origin.clone(),
        chosen,
        excluded,
        unmatched,
        ..Selection::default()
    };
    for (kind, texts) in [(WarningKind::General, unread), (WarningKind::UnorderedCycle, unordered)] {
        selection.warnings.extend(texts.into_iter().map(|text| Warning { kind, text }));
    }
    selection.limit(select.limit.unwrap_or(usize::MAX), "the limit of the sweep is reached");
    selection
}

impl Selection {
    pub fn warn(&mut self, kind: WarningKind, text: String) {
        self.warnings.push(Warning { kind, text });
    }

    /// Orders the stacks that record one resource or fill one folder; each of the `sharers` is one such set. The last one that
    /// can gets to follow the others, and its teardown deletes what they share.
    pub fn order_sharers(&mut self, sharers: &[Vec<StackRef>]) {
        let number =
            |wanted: &StackRef| self.chosen.iter().position(|one| one.stack == wanted.stack && one.region == wanted.region);
        // A resource that another stack records stays in any order.
        let sets: Vec<Vec<usize>> = sharers.iter().filter_map(|set| set.iter().map(number).collect()).collect();
        let mut edges: Vec<Edge> = Vec::new();
        for (n, one) in self.chosen.iter().enumerate() {
            edges.extend(one.after.iter().chain(&one.goes_with).map(|other| (*other, n)));
        }
        for (earlier, last) in stack_order::edges_for_sharers(&edges, &sets) {
            for member in self.chosen[last].goes_with.clone().into_iter().chain([last]) {
                self.chosen[member].follows.push(earlier);
            }
        }
        self.number_groups();
    }

    /// Returns how many groups the chosen stacks form.
    pub fn groups(&self) -> usize {
        self.chosen.iter().map(|chosen| chosen.group + 1).max().unwrap_or(0)
    }
}

/// Returns the edges of which both ends are among `nodes`.
fn among(edges: &[Edge], nodes: &BTreeMap<usize, Forecast>) -> Vec<Edge> {
    edges.iter().copied().filter(|(a, b)| nodes.contains_key(a) && nodes.contains_key(b)).collect()
}

/// Returns the error for all stacks if a state could not be read from the bucket, because it may need any of them.
fn withheld(trees: &[Tree]) -> Option<RunError> {
    let mut withheld = trees.iter().filter_map(|tree| Some((tree, tree.reads.withheld.as_ref()?)));
    let (tree, why) = withheld.next()?;
    let region = if tree.region.is_empty() { "an unknown region" } else { &tree.region };
    let more = match withheld.count() {
        0 => String::new(),
        more => format!(" or one of {more} more"),
    };
    Some(importers::not_known(&format!("{} in {region}{more} needs it", tree.stack), why))
}

/// Warnings about stacks that stay and whose imports are unknown.
fn unreadable(trees: &[Tree], chosen: &BTreeMap<usize, Forecast>) -> Vec<String> {
    let unreadable = trees.iter().enumerate().filter(|(n, tree)| tree.reads.odd && !chosen.contains_key(n));
    let says = |(n, _)| format!("{} could not be read, so Ebb does not know what it imports", names(trees, &[n]));
    unreadable.take(20).map(says).collect()
}

/// Lists the first 12 of the trees with these numbers, each as `Stack in region`.
pub(crate) fn names(trees: &[Tree], numbers: &[usize]) -> String {
    let name = |&n: &usize| text::display(&format!("{} in {}", trees[n].stack, trees[n].region));
    numbers.iter().take(12).map(name).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod problem_tests;
#[cfg(test)]
mod tests;
