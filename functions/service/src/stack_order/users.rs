//! Finds the stacks that use a stack, also through others. It asks no guardrail, so it also answers for a kept or protected stack.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::neighbours::Tie;
use ebb_engine::stack_order::{Edge, Reach};
use ebb_engine::stored::record::Exports;
use ebb_engine::sweep::Tree;
use ebb_engine::sweep::waiting::recorded_reads;
use ebb_engine::{Graph, Node};
use ebb_model::request::run::StateLocation;
use ebb_model::{Result, Run, RunResult, StateDoc};
use ebb_store::bucket::retry::retry_transient;
use ebb_store::cdkd::prefixes::{AllStates, Prefixes};
use ebb_store::cdkd::state_file;
use ebb_store::try_at_once;

use super::ties_to;
use crate::buckets::read_once::ReadOnce;
use crate::neighbours::Neighbourhood;
use crate::survey::Survey;

/// For each tree that was asked about, the numbers of those that use it directly.
#[derive(Default)]
pub(crate) struct Users(BTreeMap<usize, BTreeSet<usize>>);

impl Users {
    /// Asks about the `used` trees, then about their users, and so on. The run of `at` only says where they are.
    pub(crate) async fn find(at: Neighbourhood<'_>, trees: &[Tree], used: &[usize]) -> Result<Users> {
        let mut users = Users::default();
        let Some(&first) = used.first() else { return Ok(users) };
        let at = Neighbourhood { bucket: &ReadOnce::new(at.bucket), ..at };
        let key = &run_for(at, &trees[first]).key();
        let prefixes = Prefixes { bucket: at.bucket, index: at.index, key, ignored: &at.guardrails.ignored_prefixes };
        let states = &retry_transient(at.clock, || async { Ok(prefixes.states(|_| false).await?) }).await?;
        let reads = recorded_reads(trees);
        let stacks = Stacks { at, trees, states, producers: Reach::from_edges(&reads), reads };

        let mut open: BTreeSet<usize> = used.iter().copied().collect();
        while !open.is_empty() {
            let asked: Vec<_> = open.iter().map(|&n| stacks.users_of(n)).collect();
            users.0.extend(open.iter().copied().zip(try_at_once(asked).await?));
            open = open.iter().flat_map(|n| &users.0[n]).filter(|n| !users.0.contains_key(n)).copied().collect();
        }
        Ok(users)
    }

    /// Those that use the tree `used`, directly or not.
    pub(crate) fn all_of(&self, used: usize) -> BTreeSet<usize> {
        let mut found = BTreeSet::new();
        let mut open = vec![used];
        while let Some(n) = open.pop() {
            for &user in self.0.get(&n).into_iter().flatten() {
                if user != used && found.insert(user) {
                    open.push(user);
                }
            }
        }
        found
    }
}

struct Stacks<'a> {
    at: Neighbourhood<'a>,
    trees: &'a [Tree],
    states: &'a AllStates,
    reads: Vec<Edge>,
    producers: Reach,
}

impl Stacks<'_> {
    /// Returns the numbers of the trees that import from the tree `used`, or name one of its resources. A tree that only names one
    /// does not count if `used` imports from that tree, directly or through others.
    async fn users_of(&self, used: usize) -> Result<BTreeSet<usize>> {
        let mut users: BTreeSet<usize> = self.reads.iter().filter(|(_, producer)| *producer == used).map(|(n, _)| *n).collect();
        let ties = match retry_transient(self.at.clock, || self.ties(&self.trees[used])).await {
            Err(passing) if passing.run_result == RunResult::Error => return Err(passing),
            // No one can name the resources of a state that Ebb cannot use. A sweep reports that state by itself.
            ties => ties.unwrap_or_default(),
        };
        for tie in ties.iter().filter(|tie| tie.prefix == self.at.run.prefix) {
            let user = self.trees.iter().position(|tree| tree.stack == tie.stack && tree.region == tie.region);
            // A shared stack can have access to the previews that import from it. That does not tie those previews to each other.
            users.extend(user.filter(|user| !self.producers.leads(used, *user)));
        }
        Ok(users)
    }

    /// Reads the tree's states and returns the ties of other stacks to it, or none if its state cannot be used.
    async fn ties(&self, tree: &Tree) -> Result<Vec<Tie>> {
        if tree.facts.is_err() {
            return Ok(Vec::new());
        }
        let run = &run_for(self.at, tree);
        let keys = Vec::from_iter(tree.written.keys().map(|stack| run.key().sibling(stack)));
        let docs = Vec::from_iter(state_file::tree::read(self.at.bucket, &keys).await?);
        ties_to_states(Neighbourhood { run, ..self.at }, &docs, self.states).await
    }
}

/// Returns the ties of other stacks to the run's stack that can order stacks, and asks no guardrail. `docs` are the states of the
/// run's stack, by name.
pub(crate) async fn ties_to_states(at: Neighbourhood<'_>, docs: &[(String, StateDoc)], states: &AllStates) -> Result<Vec<Tie>> {
    let docs: Vec<(&str, &StateDoc)> = docs.iter().map(|(name, doc)| (name.as_str(), doc)).collect();
    let exports = Exports::from_states(docs.iter().copied(), &at.run.region);
    let survey = Survey { exports, ..Survey::from_graph(Graph::build(Node::all(docs))?) };
    ties_to(at, &survey, states).await
}

/// A plan without options, because what a stack needs does not depend on a request.
fn run_for(at: Neighbourhood<'_>, tree: &Tree) -> Run {
    StateLocation { target: None, ..at.run.location() }.dry_run(&tree.stack, &tree.region)
}
