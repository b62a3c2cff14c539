//! Which stacks a sweep chooses, and why it does not choose the others. [`pick`] uses what the listing shows of every stack.
//! [`settle`] then removes the stacks that the guardrails or their own states refuse, and those that wait for a stack
//! that stays. It also puts the rest in order.

use std::collections::{BTreeMap, BTreeSet};

use globset::GlobSet;
use serde::{Deserialize, Serialize};

use super::conditions::Candidate;
use super::excluded::ExclusionReason;
pub use super::excluded::{Excluded, Problem};
use super::order::{self, Edge};
use super::tree::{Facts, Reads, Tree};
use super::waiting::{self, Claim, Hold, Link};
use super::{RECORD_VERSION, Select, Sweep, together};
use crate::base::{glob, text};
use crate::stays::neighbours::importers;
use crate::{Millis, Result, RunError, RunResult, is_region, is_stack_name};

/// The forecast for the teardown of a chosen stack.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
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
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Selection {
    pub record_version: u64,
    /// ARN of the sweep's execution, which the selection belongs to.
    pub execution: String,
    /// The chosen stacks, with consumers before their producers.
    pub chosen: Vec<Chosen>,
    pub excluded: Vec<Excluded>,
    /// Warnings for the report, about cycles of reads and about states that could not be read.
    pub warnings: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Chosen {
    pub stack: String,
    pub region: String,
    /// The group of stacks that are connected by reads.
    pub group: usize,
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
    /// When each of its states was last written, by stack. If a state is written later, the stack is not torn down.
    pub written: BTreeMap<String, Option<Millis>>,
    pub forecast: Forecast,
    /// The value of its tag `owner`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
}

/// The numbers of the trees that meet every condition, and all others with the first condition that they do not meet.
pub fn pick(trees: &[Tree], select: &Select, now: Millis) -> (Vec<usize>, Vec<Excluded>) {
    let names = glob::exact(&select.names);
    let exclude = glob::any_case(&select.exclude);
    let unnamed = select.stacks.is_empty() && select.names.is_empty();
    let (mut picked, mut excluded) = (Vec::new(), Vec::new());
    for (n, tree) in trees.iter().enumerate() {
        let matches = |names: &GlobSet| names.is_match(&tree.stack);
        let named = unnamed || select.stacks.contains(&tree.stack) || names.as_ref().is_ok_and(matches);
        // A pattern that cannot be read excludes every stack.
        match unmet_condition(tree, select, named, exclude.as_ref().map_or(true, matches), now) {
            None => picked.push(n),
            Some(why) => excluded.push(why),
        }
    }
    for stack in select.stacks.iter().filter(|stack| !trees.iter().any(|tree| tree.stack == **stack)) {
        let (region, facts, written) = (String::new(), Ok(Facts::default()), BTreeMap::new());
        let tree = Tree { stack: stack.clone(), region, facts, reads: Reads::default(), written };
        excluded.push(Excluded::new(&tree, RunResult::StackNotFound.name(), RunResult::StackNotFound.meaning()));
    }
    (picked, excluded)
}

fn unmet_condition(tree: &Tree, select: &Select, named: bool, excluded: bool, now: Millis) -> Option<Excluded> {
    let why = |why, reason: &str| Some(Excluded::why(tree, why, reason));
    if !named {
        return why(ExclusionReason::NotNamed, "neither `stacks` lists it nor `names` matches it");
    }
    if excluded {
        return why(ExclusionReason::Excluded, "`exclude` matches it");
    }
    if !is_region(&tree.region) || !is_stack_name(&tree.stack) {
        let message = "its key has no valid stack name or no valid region. If the state names no region, tear the stack down by \
                       itself, with `region`";
        let invalid = RunResult::InvalidRequest.because(message);
        // The region of a legacy state is in its body.
        return Some(if tree.facts.is_err() { Excluded::unreadable(tree, &invalid) } else { Excluded::refused(tree, &invalid) });
    }
    if !select.regions.is_empty() && !select.regions.contains(&tree.region) {
        return why(ExclusionReason::OtherRegion, "`regions` does not list its region");
    }
    let facts = match &tree.facts {
        Ok(facts) => facts,
        Err(run_error) => return Some(Excluded::unreadable(tree, run_error)),
    };
    if let Some(why) = &tree.reads.withheld {
        return Some(Excluded::unreadable(tree, why));
    }
    if facts.nested || tree.stack.contains('~') {
        let run_error = RunResult::NestedChild.because("it is nested in another stack, whose state does not exist");
        return Some(Excluded::refused(tree, &run_error));
    }
    Candidate { tree, facts, now }.unmet(select)
}

/// Like [`settle_claims`], for a caller that has not compared the states: weak reads set the order, and only imports hold a stack.
pub fn settle(
    sweep: &Sweep,
    select: &Select,
    trees: &[Tree],
    judged: Vec<(usize, Result<Forecast>)>,
    excluded: Vec<Excluded>,
) -> Selection {
    settle_links(sweep, select, trees, judged, excluded, &[waiting::reads(trees, true), waiting::reads(trees, false)].concat())
}

/// Puts the picked trees in order. Leaves out those that `judged` refuses, that import in a cycle, that wait for a stack that
/// stays, or that come after `limit`.
pub fn settle_claims(
    sweep: &Sweep,
    select: &Select,
    trees: &[Tree],
    judged: Vec<(usize, Result<Forecast>)>,
    excluded: Vec<Excluded>,
    claims: Vec<Claim>,
) -> Selection {
    settle_links(sweep, select, trees, judged, excluded, &waiting::links(trees, claims))
}

fn settle_links(
    sweep: &Sweep,
    select: &Select,
    trees: &[Tree],
    judged: Vec<(usize, Result<Forecast>)>,
    mut excluded: Vec<Excluded>,
    links: &[Link],
) -> Selection {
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
    let mut warnings = unreadable(trees, &forecasts);

    // Only a person can solve a cycle of imports: each teardown would be refused because of the other stacks.
    for cycle in order::cycles(&among(&strong, &forecasts)) {
        let shown = names(trees, &cycle);
        for n in cycle {
            forecasts.remove(&n);
            let run_error = RunResult::CircularDependency.because(format!("these import from one another: {shown}"));
            excluded.push(Excluded::refused(&trees[n], &run_error));
        }
    }
    // A stack whose state could not be read may import from every stack with outputs.
    if let Some(run_error) = withheld(trees) {
        let may_be_read = |n: &usize| trees[*n].facts.as_ref().is_ok_and(|facts| facts.exports);
        for n in forecasts.keys().copied().filter(may_be_read).collect::<Vec<usize>>() {
            forecasts.remove(&n);
            excluded.push(Excluded::unreadable(&trees[n], &run_error));
        }
    }
    excluded.extend(waiting::take_waiting(trees, links, &mut forecasts));

    // Every link sets the order. In a cycle, only imports do.
    let reads = edges(|_| true);
    let all = among(&reads, &forecasts);
    let cycles = order::cycles(&all);
    let unordered = "these need one another, so only imports order them";
    warnings.extend(cycles.iter().map(|cycle| format!("{unordered}: {}", names(trees, cycle))));
    let in_one = |(a, b): &Edge| cycles.iter().any(|cycle| cycle.contains(a) && cycle.contains(b));
    let strong: BTreeSet<Edge> = strong.into_iter().collect();
    let common = together::common_consumers(&all, &cycles);
    let kept: Vec<Edge> = all.into_iter().filter(|edge| strong.contains(edge) || !in_one(edge)).chain(common).collect();

    let age = |n: usize| trees[n].facts.as_ref().ok().and_then(|facts| facts.deployed_at);
    let nodes: Vec<usize> = forecasts.keys().copied().collect();
    let in_order = order::sorted(&nodes, &kept, |n| (age(n), n));
    let position: BTreeMap<usize, usize> = in_order.iter().enumerate().map(|(at, n)| (*n, at)).collect();
    let after = |n: usize| {
        let consumers = kept.iter().filter(move |(_, b)| *b == n).filter_map(|(a, _)| position.get(a).copied());
        consumers.collect::<BTreeSet<usize>>().into_iter().collect::<Vec<usize>>()
    };
    let after: Vec<Vec<usize>> = in_order.iter().map(|n| after(*n)).collect();
    let companions = together::companions(&reads, &cycles, &position);
    let needs = BTreeSet::from_iter(edges(|hold| matches!(hold, Hold::Need { .. })));
    let chosen = in_order.iter().zip(after).zip(companions).map(|((&n, after), goes_with)| {
        let earlier = after.iter().filter(|at| !strong.contains(&(in_order[**at], n)));
        let needed_by = earlier.chain(goes_with.iter().filter(|at| needs.contains(&(in_order[**at], n)))).copied().collect();
        Chosen {
            stack: trees[n].stack.clone(),
            region: trees[n].region.clone(),
            group: 0,
            level: 0,
            after,
            goes_with,
            needed_by,
            written: trees[n].written.clone(),
            forecast: forecasts.get(&n).copied().unwrap_or_default(),
            owner: trees[n].owner(),
        }
    });
    let (chosen, execution) = (chosen.collect(), sweep.execution.clone());
    let mut selection = Selection { record_version: RECORD_VERSION, execution, chosen, excluded, warnings };
    selection.limit(select.limit.unwrap_or(usize::MAX), "the limit of the sweep is reached");
    selection
}

impl Selection {
    pub fn groups(&self) -> usize {
        self.chosen.iter().map(|chosen| chosen.group + 1).max().unwrap_or(0)
    }
}

fn among(edges: &[Edge], nodes: &BTreeMap<usize, Forecast>) -> Vec<Edge> {
    edges.iter().copied().filter(|(a, b)| nodes.contains_key(a) && nodes.contains_key(b)).collect()
}

/// The error for stacks with outputs, if the state of another stack could not be read: it may import from them.
fn withheld(trees: &[Tree]) -> Option<RunError> {
    let mut withheld = trees.iter().filter_map(|tree| Some((tree, tree.reads.withheld.as_ref()?)));
    let (tree, why) = withheld.next()?;
    let region = if tree.region.is_empty() { "an unknown region" } else { &tree.region };
    let more = match withheld.count() {
        0 => String::new(),
        more => format!(" or one of {more} more"),
    };
    Some(importers::not_known(&format!("{} in {region}{more} imports from it", tree.stack), why))
}

/// Warnings about stacks that stay and whose imports are unknown.
fn unreadable(trees: &[Tree], chosen: &BTreeMap<usize, Forecast>) -> Vec<String> {
    let unreadable = trees.iter().enumerate().filter(|(n, tree)| tree.reads.odd && !chosen.contains_key(n));
    let says = |(n, _)| format!("{} could not be read, so Ebb does not know what it imports", names(trees, &[n]));
    unreadable.take(20).map(says).collect()
}

fn names(trees: &[Tree], of: &[usize]) -> String {
    let name = |&n: &usize| text::display(&format!("{} in {}", trees[n].stack, trees[n].region));
    of.iter().take(12).map(name).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod problem_tests;
#[cfg(test)]
mod tests;
