//! Checks the stacks that a sweep has picked, finds the stacks that need them, and what the sweep can expect of those.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::needs::graph_with_named_needs;
use ebb_engine::neighbours::{Seen, Tie, fillers, names_of_others, sharers};
use ebb_engine::sweep::select::Forecast;
use ebb_engine::sweep::waiting::{Claim, Prospect, is_picked_in_time};
use ebb_engine::sweep::{BucketLocation, Location, Losses, Sweep, Tree, is_cut, losses, lost_data};
use ebb_engine::{Graph, plan};
use ebb_model::request::label::{Named, ShortNames};
use ebb_model::{Bucket, Result, Run, RunError, RunResult, StackKey, StackRef, root_of};
use ebb_store::bucket::retry::retry_transient;
use ebb_store::cdkd::prefixes::{AllStates, Prefixes};
use ebb_store::{Content, at_once};

use super::run_of;
use crate::deps::PlannerDeps;
use crate::guardrails::extended_rights::usual_seconds;
use crate::stack_order::{ordering, see_states};
use crate::survey::{Survey, tree};

#[derive(Clone, Copy)]
pub(super) struct Candidates<'a> {
    pub(super) sweep: &'a Sweep,
    pub(super) location: &'a Location,
    pub(super) found: &'a BucketLocation,
    pub(super) trees: &'a [Tree],
    pub(super) bucket: &'a dyn Bucket,
    pub(super) deps: &'a PlannerDeps,
}

#[derive(Default)]
pub(super) struct Compared {
    /// For each picked tree, the forecast of its teardown or why it would be refused.
    pub(super) verdicts: Vec<(usize, Result<Forecast>)>,
    pub(super) claims: Vec<Claim>,
    /// By stack and region.
    pub(super) insides: BTreeMap<(String, String), Inside>,
}

/// What the states of a picked stack say about its teardown.
#[derive(Default)]
pub(super) struct Inside {
    pub(super) lost_data: Vec<String>,
    pub(super) losses: Losses,
    /// For the IDs in the words of its ties.
    pub(super) short_names: ShortNames,
    /// The nested stacks that no parent lists, and that would stay.
    pub(super) strays: Vec<String>,
    /// For each resource that other stacks record, too: all stacks that do.
    pub(super) sharers: Vec<BTreeSet<StackRef>>,
    /// For each folder that it would empty: the other stacks that deploy into it.
    pub(super) fillers: BTreeSet<BTreeSet<StackRef>>,
}

struct Checked {
    forecast: Forecast,
    ties: Vec<Tie>,
    inside: Inside,
}

impl Candidates<'_> {
    /// The states under all prefixes. A sweep that has picked nothing reads no other prefix.
    pub(super) async fn neighbours(self, picked: &[usize]) -> Result<AllStates> {
        let Some(&first) = picked.first() else { return Ok(AllStates::default()) };
        // The selection reports a state under its own prefix, if the first listing has met one.
        let is_reported = self.trees.iter().any(|tree| tree.reads.withheld.is_some());
        all_states(self.bucket, &self.run(first).key(), is_reported, self.deps).await
    }

    /// Checks each `picked` stack as its teardown would, and finds the stacks that need it, with what the sweep can expect of
    /// those.
    pub(super) async fn compare(self, picked: &[usize], states: &AllStates) -> Compared {
        let (mut compared, mut tied) = (Compared::default(), Vec::new());
        let checks: Vec<_> = picked.iter().map(|&n| self.check(n, states)).collect();
        for (&n, checked) in picked.iter().zip(at_once(checks).await) {
            let verdict = checked.map(|Checked { forecast, ties, inside }| {
                tied.extend(ties.into_iter().map(|tie| (n, tie)));
                compared.insides.insert((self.trees[n].stack.clone(), self.trees[n].region.clone()), inside);
                forecast
            });
            compared.verdicts.push((n, verdict));
        }
        let key = |tie: &Tie| (tie.prefix.clone(), tie.stack.clone(), tie.region.clone());
        let others: BTreeMap<_, (usize, &Tie)> = tied.iter().map(|(n, tie)| (key(tie), (*n, tie))).collect();
        let passed: BTreeSet<usize> = compared.verdicts.iter().filter(|(_, verdict)| verdict.is_ok()).map(|(n, _)| *n).collect();
        let asked: Vec<_> = others.values().map(|(n, tie)| self.prospect(*n, tie, &passed)).collect();
        let prospects: BTreeMap<_, _> = others.into_keys().zip(at_once(asked).await).collect();
        let claim = |(on, tie): (usize, Tie)| Claim { on, by: self.tree_of(&tie), prospect: prospects[&key(&tie)], tie };
        Compared { claims: tied.into_iter().map(claim).collect(), ..compared }
    }

    /// Surveys tree `n`, and returns its forecast, the ties of other stacks to it, and what it would lose, or why it would be
    /// refused.
    async fn check(self, n: usize, states: &AllStates) -> Result<Checked> {
        let run = self.run(n);
        let survey = self.survey(&run).await?;
        let see = || see_states(self.deps.neighbourhood(self.bucket, &run), &survey, states);
        let seen = retry_transient(&*self.deps.services.clock, see).await?;
        let ties = ordering(&run, &survey, &seen);
        let own = BTreeSet::from([run.key().stack_ref()]);
        let sharers = sharers(&run, &seen).iter().map(|others| others | &own).collect();
        let effects = plan::effects_in_graph(&run, &survey.graph);
        let lost_data = lost_data(&run.stack, &effects);
        let names_all = self.sweep.notice_until.is_some() || is_cut(&lost_data);
        let inside = Inside {
            lost_data,
            losses: if names_all { losses(&run, &survey.graph, &effects) } else { Losses::default() },
            short_names: names_in(&ties, &run, &survey.graph, &seen),
            sharers,
            fillers: fillers(&run, &seen),
            strays: survey.remains.stray_stacks.iter().cloned().collect(),
        };
        let resources = survey.files.values().map(|file| file.doc.resource_count()).sum();
        let graph = graph_with_named_needs(survey.graph, &run.region);
        let forecast =
            Forecast { resources, waves: graph.waves(|_| true).len(), seconds: usual_seconds(&graph, &run, self.deps).await };
        Ok(Checked { forecast, ties, inside })
    }

    /// Says whether the other stack of a tie to the tree `on` is kept, may be chosen now or later, or never will be. `passed` are
    /// the picked trees that nothing refuses.
    async fn prospect(self, on: usize, tie: &Tie, passed: &BTreeSet<usize>) -> Prospect {
        let other = self.tree_of(tie);
        if other.is_some_and(|n| passed.contains(&n)) {
            return Prospect::Chosen;
        }
        let run = self.run(on);
        let key = StackKey::new(&tie.prefix, &tie.stack, if tie.region.is_empty() { &run.region } else { &tie.region });
        let is_kept = || self.deps.neighbourhood(self.bucket, &run).is_kept(&key);
        if retry_transient(&*self.deps.services.clock, is_kept).await == Ok(true) {
            return Prospect::Kept;
        }
        let may_be_chosen = match other {
            // It was deployed since the listing.
            None => tie.prefix == self.location.prefix,
            Some(n) if is_picked_in_time(&self.trees[n], &self.location.select) => {
                let refusal = self.survey(&self.run(n)).await.err();
                refusal.is_none_or(|why| matches!(why.run_result, RunResult::Error | RunResult::StackNotFound))
            }
            Some(_) => false,
        };
        if may_be_chosen { Prospect::Chosen } else { Prospect::Never }
    }

    /// Surveys the run's stack without its neighbours, and fails with `StackNotFound` if it is gone.
    async fn survey(self, run: &Run) -> Result<Survey> {
        let read = || tree(self.deps.neighbourhood(self.bucket, run), &self.deps.guardrails, false);
        let survey = retry_transient(&*self.deps.services.clock, read).await?;
        survey.ok_or_else(|| RunResult::StackNotFound.because("it was deleted while the stacks were chosen"))
    }

    /// Returns the number of the tree of the tie's other stack, or `None` if the location does not have it.
    fn tree_of(self, tie: &Tie) -> Option<usize> {
        if tie.prefix != self.location.prefix {
            return None;
        }
        let is_meant = |tree: &Tree| root_of(&tree.stack) == tie.stack && tree.region == tie.region;
        self.trees.iter().position(is_meant)
    }

    /// Returns the dry run with which the sweep examines tree `n`.
    fn run(self, n: usize) -> Run {
        run_of(self.sweep, self.location, self.found, &self.trees[n].stack, &self.trees[n].region)
    }
}

/// The states under all prefixes, as neighbours of `key`. One that the bucket does not give out under its prefix is an error,
/// unless it `is_reported`.
pub(crate) async fn all_states(bucket: &dyn Bucket, key: &StackKey, is_reported: bool, deps: &PlannerDeps) -> Result<AllStates> {
    let read = || async {
        let prefixes = Prefixes { bucket, index: &deps.index, key, ignored: &deps.guardrails.ignored_prefixes };
        let all = prefixes.states(|_| false).await.map_err(RunError::from)?;
        let busy = all.states.iter().find_map(|(prefix, state)| match &state.content {
            Content::Withheld(_) if *prefix == key.prefix && is_reported => None,
            Content::Withheld(why) if *prefix == key.prefix => Some(why.clone()),
            Content::Withheld(why) if why.run_result == RunResult::Error => Some(why.clone()),
            _ => None,
        });
        busy.map_or(Ok(all), Err)
    };
    retry_transient(&*deps.services.clock, read).await
}

/// Returns the short names of the resources that the words of the `ties` mention.
fn names_in(ties: &[Tie], run: &Run, graph: &Graph, seen: &[Seen]) -> ShortNames {
    if ties.is_empty() {
        return ShortNames::default();
    }
    let words: Vec<&str> = ties.iter().map(|tie| tie.words.as_str()).collect();
    let all = graph.nodes().iter().map(|node| Named::new(&node.id, node.row.construct_path.as_deref()));
    let mut names = ShortNames::among(&run.stack, all);
    names.include(&names_of_others(graph.nodes(), seen));
    names.for_output(&words.join(" "))
}
