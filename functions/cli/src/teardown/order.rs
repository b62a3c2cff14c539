//! The order of several stacks, from what their dry runs say about each other.

use ebb_core::RunOutput;
use ebb_core::sweep::order::{Edge, Reach, cycles, sorted};

/// Stacks have the numbers of their places in the command.
#[derive(Debug)]
pub(super) struct Order {
    imports: Vec<Edge>,
    /// The first stack needs the second without an import.
    needs: Vec<Edge>,
    stacks: usize,
}

impl Order {
    /// `None` if no dry run names another stack, as with an app that is older than `neededBy`.
    pub(super) fn of(plans: &[RunOutput]) -> Option<Order> {
        let (mut imports, mut needs) = (Vec::new(), Vec::new());
        for (n, other) in plans.iter().enumerate().flat_map(|(n, plan)| plan.needed_by.iter().map(move |other| (n, other))) {
            let is_meant = |plan: &RunOutput| {
                plan.stack.as_ref() == Some(&other.stack)
                    && plan.region.as_ref().is_none_or(|region| *region == other.region || other.region.is_empty())
            };
            let edges = if other.imports { &mut imports } else { &mut needs };
            edges.extend(plans.iter().position(is_meant).map(|by| (by, n)));
        }
        // An importer goes before its producer, whatever that needs of it.
        let producers = Reach::of(&imports);
        needs.retain(|(by, on)| !producers.leads(*on, *by));
        (imports.len() + needs.len() > 0).then_some(Order { imports, needs, stacks: plans.len() })
    }

    /// Single stacks, and cycles that go together. Each comes after those that need it.
    pub(super) fn turns(&self) -> Vec<Vec<usize>> {
        let edges = [&self.imports[..], &self.needs].concat();
        let cycles = cycles(&edges);
        let members = |n: usize| cycles.iter().find(|cycle| cycle.contains(&n)).cloned().unwrap_or_else(|| vec![n]);
        let firsts: Vec<usize> = (0..self.stacks).filter(|n| members(*n)[0] == *n).collect();
        let between: Vec<Edge> =
            edges.iter().map(|(by, on)| (members(*by)[0], members(*on)[0])).filter(|(by, on)| by != on).collect();
        sorted(&firsts, &between, |n| n).into_iter().map(|first| self.within(&members(first))).collect()
    }

    /// A producer goes right after its importers, because no dry run can show before that it goes.
    fn within(&self, cycle: &[usize]) -> Vec<usize> {
        let imports: Vec<Edge> =
            self.imports.iter().copied().filter(|(by, on)| cycle.contains(by) && cycle.contains(on)).collect();
        let ordered = sorted(cycle, &imports, |n| (!self.is_imported_in(n, cycle), n));
        // Stacks that import from one another have no order. The app refuses them.
        if ordered.len() == cycle.len() { ordered } else { cycle.to_vec() }
    }

    pub(super) fn is_imported_in(&self, n: usize, cycle: &[usize]) -> bool {
        self.imports.iter().any(|(by, on)| *on == n && cycle.contains(by))
    }

    /// The stacks that need it without an import.
    pub(super) fn needing(&self, n: usize) -> impl Iterator<Item = usize> {
        self.needs.iter().filter(move |(_, on)| *on == n).map(|(by, _)| *by)
    }

    /// Whether another stack waits for its end.
    pub(super) fn is_awaited(&self, n: usize) -> bool {
        self.needs.iter().any(|(by, _)| *by == n)
    }
}

#[cfg(test)]
mod tests {
    use ebb_core::teardown::output::NeededBy;

    use super::*;

    /// `ties` are `(by, on, imports)`.
    fn turns(stacks: usize, ties: &[(usize, usize, bool)]) -> Option<Vec<Vec<usize>>> {
        let other =
            |(by, _, imports): &(usize, usize, bool)| NeededBy { stack: format!("S{by}"), region: "r".into(), imports: *imports };
        let plan = |n: usize| RunOutput {
            stack: Some(format!("S{n}")),
            region: Some("r".into()),
            needed_by: ties.iter().filter(|(_, on, _)| *on == n).map(other).collect(),
            ..RunOutput::default()
        };
        Order::of(&Vec::from_iter((0..stacks).map(plan))).map(|order| order.turns())
    }

    #[test]
    fn a_stack_comes_after_those_that_need_it_and_a_cycle_is_one_turn() {
        assert_eq!(turns(2, &[]), None);
        assert_eq!(turns(3, &[(2, 0, false)]).unwrap(), [[1], [2], [0]]);
        assert_eq!(
            turns(4, &[(1, 0, false), (1, 2, false), (2, 1, false), (3, 2, true)]).unwrap(),
            [vec![3], vec![1, 2], vec![0]]
        );
    }

    #[test]
    fn an_importer_goes_before_a_producer_that_needs_it() {
        assert_eq!(turns(2, &[(1, 0, true), (0, 1, false)]).unwrap(), [[1], [0]]);
        assert_eq!(turns(3, &[(0, 2, true), (2, 1, false), (1, 0, false)]).unwrap(), [[0, 2, 1]]);
        assert_eq!(turns(2, &[(1, 0, true), (0, 1, true)]).unwrap(), [[0, 1]]);
    }
}
