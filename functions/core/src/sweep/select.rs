//! Which stacks a sweep chooses, and why it does not choose the others. [`pick`] uses what the listing shows of every stack.
//! [`settle`] then removes the stacks that the guardrails or their own states refuse, and those from which a stack that stays
//! imports. It also puts the rest in order.

use std::collections::{BTreeMap, BTreeSet};

use globset::GlobSet;
use serde::{Deserialize, Serialize};

use super::conditions::Candidate;
use super::excluded::ExclusionReason;
pub use super::excluded::{Excluded, Problem};
use super::order::{self, Edge};
use super::tree::{Facts, Reads, Tree};
use super::{RECORD_VERSION, Select, Sweep, together};
use crate::base::{glob, text};
use crate::stays::neighbours::importers;
use crate::stays::neighbours::read::normal;
use crate::{Millis, Result, RunError, RunResult, is_region, is_stack_name, root_of};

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

/// Puts the picked trees in order. Leaves out those that `judged` refuses, that import in a cycle, from which a stack that
/// stays imports, or that come after `limit`.
pub fn settle(
    sweep: &Sweep,
    select: &Select,
    trees: &[Tree],
    judged: Vec<(usize, Result<Forecast>)>,
    mut excluded: Vec<Excluded>,
) -> Selection {
    let mut forecasts: BTreeMap<usize, Forecast> = BTreeMap::new();
    for (n, verdict) in judged {
        match verdict {
            Ok(forecast) => drop(forecasts.insert(n, forecast)),
            Err(run_error) => excluded.push(Excluded::judged(&trees[n], &run_error)),
        }
    }
    let edges = edges(trees);
    let strong: Vec<Edge> = edges.iter().filter(|(_, strong)| *strong).map(|(edge, _)| *edge).collect();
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
    // If a stack stays, the stacks that it imports from stay, too, and so on.
    while let Some((importer, n)) = strong.iter().find(|(a, b)| !forecasts.contains_key(a) && forecasts.contains_key(b)) {
        forecasts.remove(n);
        let message = format!("{} in {} imports from it and stays", trees[*importer].stack, trees[*importer].region);
        excluded.push(Excluded::refused(&trees[*n], &RunResult::ActiveImports.because(message)));
    }

    // A weak read sets the order, unless it closes a cycle.
    let reads: Vec<Edge> = edges.iter().map(|(edge, _)| *edge).collect();
    let all = among(&reads, &forecasts);
    let cycles = order::cycles(&all);
    let unordered = "these read from one another, so weak reads do not order them";
    warnings.extend(cycles.iter().map(|cycle| format!("{unordered}: {}", names(trees, cycle))));
    let in_one = |(a, b): &Edge| cycles.iter().any(|cycle| cycle.contains(a) && cycle.contains(b));
    let strong: BTreeSet<Edge> = strong.into_iter().collect();
    let common = together::common_consumers(&all, &cycles);
    let kept: Vec<Edge> = all.into_iter().filter(|edge| strong.contains(edge) || !in_one(edge)).chain(common).collect();

    let age = |n: usize| trees[n].facts.as_ref().ok().and_then(|facts| facts.deployed_at);
    let nodes: Vec<usize> = forecasts.keys().copied().collect();
    let mut in_order = order::sorted(&nodes, &kept, |n| (age(n), n));
    // The order has consumers first, so a stack over the limit never imports from a chosen one.
    for n in in_order.split_off(select.limit.unwrap_or(usize::MAX).min(in_order.len())) {
        excluded.push(Excluded::why(&trees[n], ExclusionReason::OverLimit, "the limit of the sweep is reached"));
    }
    let position: BTreeMap<usize, usize> = in_order.iter().enumerate().map(|(at, n)| (*n, at)).collect();
    let after = |n: usize| {
        let consumers = kept.iter().filter(move |(_, b)| *b == n).filter_map(|(a, _)| position.get(a).copied());
        consumers.collect::<BTreeSet<usize>>().into_iter().collect::<Vec<usize>>()
    };
    let after: Vec<Vec<usize>> = in_order.iter().map(|n| after(*n)).collect();
    let companions = together::companions(&reads, &cycles, &position);
    let groups = order::groups(&Vec::from_iter(after.iter().zip(&companions).map(|(after, with)| [&after[..], with].concat())));
    let levels = order::levels(&after);
    let chosen = in_order.iter().zip(after).enumerate().map(|(at, (n, after))| Chosen {
        stack: trees[*n].stack.clone(),
        region: trees[*n].region.clone(),
        group: groups[at],
        level: levels[at],
        after,
        goes_with: companions[at].clone(),
        written: trees[*n].written.clone(),
        forecast: forecasts.get(n).copied().unwrap_or_default(),
        owner: trees[*n].owner(),
    });
    let chosen = chosen.collect();
    excluded.sort_by(|a, b| (&a.stack, &a.region).cmp(&(&b.stack, &b.region)));
    Selection { record_version: RECORD_VERSION, execution: sweep.execution.clone(), chosen, excluded, warnings }
}

impl Selection {
    pub fn groups(&self) -> usize {
        self.chosen.iter().map(|chosen| chosen.group + 1).max().unwrap_or(0)
    }
}

/// The edges from consumers to producers, and whether they are imports.
fn edges(trees: &[Tree]) -> Vec<(Edge, bool)> {
    let by_name: BTreeMap<(&str, String), usize> =
        trees.iter().enumerate().map(|(n, tree)| ((tree.stack.as_str(), normal(&tree.region)), n)).collect();
    let mut strongest: BTreeMap<Edge, bool> = BTreeMap::new();
    for (consumer, tree) in trees.iter().enumerate() {
        for read in &tree.reads.known {
            let named = |stack: &str| by_name.get(&(stack, read.region.clone())).copied();
            // A value of a nested stack counts as a value of its tree.
            let Some(source) = named(&read.stack).or_else(|| named(root_of(&read.stack))) else { continue };
            if source != consumer {
                *strongest.entry((consumer, source)).or_default() |= read.strong;
            }
        }
    }
    strongest.into_iter().collect()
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
