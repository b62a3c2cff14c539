//! Says which stacks wait for others. A stack that another one needs stays whole, unless the same sweep deletes that one, too.
//!
//! For example, a sweep takes the previews that are older than three days. `Preview-7-Data` is that old, but `Preview-7-Api` uses
//! its table and was deployed today. So `Preview-7-Data` waits, and a later sweep deletes both. If `Prod` used the table, the
//! sweep could never delete `Preview-7-Data`, and would report that as a problem.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::{Instant, RunResult, root_of, text};

use super::excluded::{Excluded, Problem};
use super::select::{Forecast, pick};
use super::{Select, Tree};
use crate::neighbours::read::normal;
use crate::neighbours::{Tie, TieKind};
use crate::stack_order;
use crate::stack_order::Edge;

/// What a sweep can expect of a stack that it does not tear down now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Prospect {
    /// It is chosen, or a later start of the same sweep can choose it.
    Chosen,
    /// A person keeps it.
    Kept,
    Never,
}

/// A tie of another stack to one that the sweep has picked.
#[derive(Clone, Debug)]
pub struct Claim {
    /// The number of the picked tree.
    pub on: usize,
    /// The number of the other stack's tree. `None` under another prefix.
    pub by: Option<usize>,
    pub tie: Tie,
    pub prospect: Prospect,
}

/// Whether the stack meets every condition once it is old enough.
pub fn is_picked_in_time(tree: &Tree, select: &Select) -> bool {
    let select = Select { deployed_before: None, ..select.clone() };
    !pick(std::slice::from_ref(tree), &select, Instant::MAX).0.is_empty()
}

/// Why a stack is torn down before another one.
#[derive(Clone, Debug)]
pub(crate) struct Link {
    pub(crate) by: Option<usize>,
    pub(crate) on: usize,
    pub(crate) hold: Hold,
    /// Whether a person is known to keep the stack `by`.
    pub(crate) is_kept: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Hold {
    /// Only the order, if both are chosen.
    None,
    Import,
    /// The stack imports from one that has access to it. Neither waits for that, but the grant does not count if both are deleted.
    AccessOfProducer,
    Need {
        words: String,
        is_for_good: bool,
    },
}

impl Link {
    pub(super) fn edge(&self) -> Option<Edge> {
        Some((self.by?, self.on))
    }

    /// Whether its stack waits. `goes` says whether the sweep deletes the other stack's tree.
    pub(super) fn holds(&self, goes: impl Fn(usize) -> bool) -> bool {
        matches!(self.hold, Hold::Import | Hold::Need { .. }) && self.by.is_none_or(|by| !goes(by))
    }
}

/// Returns a link for each import that the states record if `strong` is set, and otherwise for each weak read.
pub(super) fn reads(trees: &[Tree], strong: bool) -> Vec<Link> {
    let by_name: BTreeMap<(&str, String), usize> =
        trees.iter().enumerate().map(|(n, tree)| ((tree.stack.as_str(), normal(&tree.region)), n)).collect();
    let mut edges = BTreeSet::new();
    for (consumer, tree) in trees.iter().enumerate() {
        for read in tree.reads.known.iter().filter(|read| read.strong == strong) {
            let named = |stack: &str| by_name.get(&(stack, read.region.clone())).copied();
            // A value of a nested stack counts as a value of its tree.
            let source = named(&read.stack).or_else(|| named(root_of(&read.stack)));
            edges.extend(source.filter(|source| *source != consumer).map(|source| (consumer, source)));
        }
    }
    let hold = if strong { Hold::Import } else { Hold::None };
    edges.into_iter().map(|(by, on)| Link { by: Some(by), on, hold: hold.clone(), is_kept: false }).collect()
}

/// The imports and the weak reads that the states record, each from a consumer to its producer.
pub fn recorded_reads(trees: &[Tree]) -> Vec<Edge> {
    [reads(trees, true), reads(trees, false)].concat().iter().filter_map(Link::edge).collect()
}

/// Returns a link for each import, and for each claim that makes a stack wait or is a grant of its producer.
pub(super) fn links(trees: &[Tree], claims: Vec<Claim>) -> Vec<Link> {
    with_claims(reads(trees, true), claims)
}

/// Adds to the imports in `links` the claims that make a stack wait, and the grants of producers. A claim holds nothing if
/// imports already order its two stacks.
pub(crate) fn with_claims(mut links: Vec<Link>, claims: Vec<Claim>) -> Vec<Link> {
    let imports: Vec<Edge> = links.iter().filter_map(Link::edge).collect();
    let (producers, importers) = (stack_order::Reach::from_edges(&imports), BTreeSet::from_iter(&imports));
    let kept = BTreeSet::from_iter(claims.iter().filter(|claim| claim.prospect == Prospect::Kept).filter_map(|claim| claim.by));
    for import in &mut links {
        import.is_kept = import.by.is_some_and(|by| kept.contains(&by));
    }
    for Claim { on, by, tie, prospect } in claims {
        let is_kept = prospect == Prospect::Kept;
        // An importer is torn down before its producer, whatever the producer needs of it.
        let is_settled = by.is_some_and(|by| importers.contains(&(by, on)) || producers.leads(on, by));
        let holds = match tie.kind {
            TieKind::Watches => false,
            TieKind::Grants => prospect != Prospect::Never,
            TieKind::Needs | TieKind::Imports => true,
        };
        if holds && !is_settled {
            let is_for_good = prospect == Prospect::Never && tie.kind != TieKind::Imports;
            links.push(Link { by, on, hold: Hold::Need { words: tie.words, is_for_good }, is_kept });
        } else if tie.kind == TieKind::Grants && by.is_some_and(|by| producers.leads(on, by)) {
            links.push(Link { by, on, hold: Hold::AccessOfProducer, is_kept });
        }
    }
    links
}

/// Takes the stacks that wait out of `chosen`. A stack that waits stays, so others wait for it.
pub(super) fn take_waiting(trees: &[Tree], links: &[Link], chosen: &mut BTreeMap<usize, Forecast>) -> Vec<Excluded> {
    let holds = |link: &Link, chosen: &BTreeMap<usize, Forecast>| link.holds(|by| chosen.contains_key(&by));
    let mut waiting = Vec::new();
    while let Some(link) = links.iter().find(|link| chosen.contains_key(&link.on) && holds(link, chosen)) {
        chosen.remove(&link.on);
        waiting.push(link.on);
    }
    let excluded = |n: usize| why(trees, n, links.iter().filter(|link| link.on == n && holds(link, chosen)).collect());
    waiting.into_iter().map(excluded).collect()
}

/// The ties between the stacks when a sweep is about to start some of them.
pub struct TiesNow<'a> {
    trees: &'a [Tree],
    links: Vec<Link>,
}

impl<'a> TiesNow<'a> {
    pub fn new(trees: &'a [Tree], claims: Vec<Claim>) -> Self {
        TiesNow { trees, links: links(trees, claims) }
    }

    /// Returns why the tree `n` waits, by the rule of the choice, or `None` if it need not. `goes` says which stacks the sweep
    /// tears down before it or with it.
    pub fn waits(&self, n: usize, goes: impl Fn(&Tree) -> bool) -> Option<Excluded> {
        let holding = Vec::from_iter(self.links.iter().filter(|link| link.on == n && link.holds(|by| goes(&self.trees[by]))));
        (!holding.is_empty()).then(|| why(self.trees, n, holding))
    }
}

/// Returns the exclusion of the tree `n`, which waits for the `holding` links. It needs attention if one of them holds for good.
fn why(trees: &[Tree], n: usize, mut holding: Vec<&Link>) -> Excluded {
    let is_for_good = |link: &Link| matches!(link.hold, Hold::Need { is_for_good: true, .. });
    holding.sort_by_key(|link| !is_for_good(link));
    let says = |link: &&Link| match (&link.hold, link.by.map(|by| &trees[by])) {
        (Hold::Need { words, is_for_good: true }, _) => format!("{words}, and that stack will never be chosen with it"),
        (Hold::Need { words, .. }, _) => format!("{words}, and is not deleted"),
        (_, Some(importer)) => format!("{} in {} imports from it, and is not deleted", importer.stack, importer.region),
        (_, None) => "another stack imports from it, and is not deleted".to_owned(),
    };
    let reason = text::first(&Vec::from_iter(holding.iter().map(says)), 3, "; ");
    let excluded = Excluded::refused(&trees[n], &RunResult::ActiveImports.because(reason));
    if holding.iter().any(|link| is_for_good(link)) { excluded.with(Problem::StillNeeded) } else { excluded }
}
