//! Finds the cycles of stacks that a sweep can never tear down, each with its way out. For example, `A` and `B` import from each
//! other, so each teardown is refused whatever the request says. [`super::together`] has the cycles that a sweep can tear down.

use ebb_model::{RunResult, text};

use super::Edge;
use crate::stack_order;
use crate::sweep::Tree;
use crate::sweep::excluded::{Excluded, ExclusionReason, Problem};
use crate::sweep::select::names;

/// Returns an exclusion for each tree in a cycle of imports, with the tree's number. Each teardown would be refused because of
/// the others' imports.
pub(crate) fn import_cycles(trees: &[Tree], imports: &[Edge]) -> Vec<(usize, Excluded)> {
    let one = |cycle: Vec<usize>| {
        let why = format!("these import from one another: {}. Deploy one of them without its import", names(trees, &cycle));
        all(trees, cycle, RunResult::CircularDependency.name(), &why)
    };
    stack_order::cycles(imports).into_iter().flat_map(one).collect()
}

/// Returns an exclusion for each tree of the cycles that never begin, or that never fit into `limit`. `imports` have no cycle of
/// their own.
pub(crate) fn stuck(trees: &[Tree], imports: &[Edge], needs: &[Edge], limit: Option<usize>) -> Vec<(usize, Excluded)> {
    let mut stuck = Vec::new();
    for cycle in stack_order::cycles(&[imports, needs].concat()) {
        let inside = |edges: &[Edge]| -> Vec<Edge> {
            edges.iter().copied().filter(|(by, on)| cycle.contains(by) && cycle.contains(on)).collect()
        };
        let (imports, needs) = (inside(imports), inside(needs));
        if let Some(first) = crossed(&cycle, &imports, &needs) {
            let dependents = needs.iter().filter(|(_, on)| *on == first).map(|(by, _)| trees[*by].stack.clone());
            let (first, dependents) = (&trees[first].stack, text::first(&Vec::from_iter(dependents), 5, ", "));
            let why = format!(
                "its cycle has imports that cross, so no stack can be deleted first. Tear {first} down by itself, with {dependents} in goesWith"
            );
            stuck.extend(all(trees, cycle, RunResult::CircularDependency.name(), &why));
        } else if limit.is_some_and(|limit| cycle.len() > limit) {
            let size = cycle.len();
            let why =
                format!("it is one of {size} stacks that need one another. Start the sweep with a limit of at least {size}");
            stuck.extend(all(trees, cycle, &format!("{:?}", ExclusionReason::OverLimit), &why));
        }
    }
    stuck
}

/// Returns a stack that a person can tear down first if the sweep cannot begin the cycle, and `None` if it can. A member of a
/// cycle starts after a clean dry run of the members that need it, and those dry runs wait until their importers are deleted. If
/// that leads in a circle, nothing starts.
fn crossed(cycle: &[usize], imports: &[Edge], needs: &[Edge]) -> Option<usize> {
    let importers_of = |stack: usize| imports.iter().filter(move |(_, on)| *on == stack).map(|(by, _)| *by);
    let through = needs.iter().flat_map(|&(dependent, stack)| importers_of(dependent).map(move |importer| (importer, stack)));
    let circle = stack_order::cycles(&Vec::from_iter(imports.iter().copied().chain(through))).concat();
    if circle.is_empty() {
        return None;
    }
    circle.iter().chain(cycle).copied().find(|stack| importers_of(*stack).next().is_none())
}

/// Returns an exclusion with the problem `Cycle` for each tree of the cycle, with the tree's number.
fn all(trees: &[Tree], cycle: Vec<usize>, code: &str, why: &str) -> Vec<(usize, Excluded)> {
    let one = |n: usize| Excluded { code: code.to_owned(), ..Excluded::problem(&trees[n], Problem::Cycle, why) };
    cycle.into_iter().map(|n| (n, one(n))).collect()
}
