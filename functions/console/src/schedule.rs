//! What the app's schedule will do with each stack. It is decided as in a sweep, but from the index of states alone.

use std::collections::BTreeMap;

use ebb_core::sweep::select::{Forecast, pick, settle};
use ebb_core::sweep::{Select, Sweep, SweepRequest, Tree};
use ebb_core::{Guardrails, Millis, Request, Result, RunResult, StackRef};
use serde::Deserialize;
use serde_json::Value;

use crate::location::OwnLocation;

/// The schedule of the app. The template writes it into the parameters of the widget.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Schedule {
    /// When it runs: a cron expression or a rate.
    pub(crate) when: String,
    /// How many hours before the first delete its sweep announces what it will delete.
    #[serde(default)]
    pub(crate) notice_hours: u64,
    pub(crate) input: Value,
}

/// What happens to a stack when the schedule runs: nothing is `Ok`, because it is deleted, or the reason why it stays.
pub(crate) type Fate = Result<(), String>;

impl Schedule {
    pub(crate) fn fates(
        &self,
        trees: &[Tree],
        location: &OwnLocation,
        guardrails: &Guardrails,
        now: Millis,
    ) -> BTreeMap<StackRef, Fate> {
        let of = |tree: &Tree| StackRef { stack: tree.stack.clone(), region: tree.region.clone() };
        let Some(select) = self.select(location, guardrails) else {
            // The schedule starts a teardown of one stack.
            let is_here = |request: &Request| {
                let prefix = request.prefix.as_ref().unwrap_or(&location.prefix);
                location.lists(request.target.as_ref(), request.bucket.as_deref(), prefix)
            };
            let Some(request) = Request::parse(&self.input.to_string()).ok().filter(is_here) else { return BTreeMap::new() };
            let is_meant =
                |tree: &&Tree| tree.stack == request.stack && request.region.as_ref().is_none_or(|region| *region == tree.region);
            let fate = |tree| (of(tree), self.allowed(tree, guardrails).map_err(|refused| refused.message));
            return trees.iter().filter(is_meant).map(fate).collect();
        };
        let (picked, excluded) = pick(trees, &select, now);
        let judged = picked.into_iter().map(|n| (n, self.allowed(&trees[n], guardrails).map(|()| Forecast::default())));
        let selection = settle(&Sweep::default(), &select, trees, judged.collect(), excluded);
        let chosen = selection.chosen.into_iter().map(|row| (StackRef { stack: row.stack, region: row.region }, Ok(())));
        let stay = selection.excluded.into_iter();
        let stay = stay.map(|row| (StackRef { stack: row.stack, region: row.region }, Err(row.reason)));
        chosen.chain(stay).collect()
    }

    fn allowed(&self, tree: &Tree, guardrails: &Guardrails) -> Result<()> {
        guardrails.check_stack(&tree.stack)?;
        guardrails.check_region(&tree.region)?;
        let is_protected = tree.facts.as_ref().is_ok_and(|facts| facts.termination_protection);
        if is_protected && self.input["removeProtection"] != true {
            return Err(RunResult::Refused.because("it was deployed with terminationProtection: true"));
        }
        tree.facts.as_ref().ok().and_then(|facts| facts.needs_cdkd.clone()).map_or(Ok(()), Err)
    }

    /// Which of the listed stacks its sweep chooses. `None` if it starts no sweep of them.
    pub(crate) fn select(&self, location: &OwnLocation, guardrails: &Guardrails) -> Option<Select> {
        let request = SweepRequest::parse(&self.input.to_string()).ok()?;
        let mut locations = request.locations(&guardrails.default_prefix).ok()?.into_iter();
        locations.find(|at| location.lists(at.target.as_ref(), at.bucket.as_deref(), &at.prefix)).map(|at| at.select)
    }
}
