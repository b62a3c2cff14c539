//! Finds the stacks that have to be deleted before a stack, by the comparison that its teardown makes. Sweeps and `ebb destroy`
//! order stacks by this.
//!
//! For example, `Api` imports an export of `Data`, and an alarm of `Monitoring` watches a queue of `Data`. Only `Api` has to be
//! deleted first. A dry run of `Data` with `goesWith` says so in its output ([`needed_by`]).

pub(crate) mod needed_by;
pub(crate) mod users;

use ebb_engine::neighbours::{Claims, Seen, Tie, TieKind, ties};
use ebb_model::{Result, Run, RunResult, root_of};
use ebb_store::cdkd::prefixes::AllStates;
use ebb_store::cdkd::state_file::from_journal;
use ebb_store::{Content, IndexedState, at_once};

use crate::neighbours::Neighbourhood;
use crate::survey::Survey;

/// Returns the ties of other stacks to the surveyed one that can order stacks. `states` may include the stack's own. One that the
/// bucket does not give out is left to the teardown, which it refuses.
pub(crate) async fn ties_to(at: Neighbourhood<'_>, survey: &Survey, states: &AllStates) -> Result<Vec<Tie>> {
    Ok(ordering(at.run, survey, &see_states(at, survey, states).await?))
}

/// Those ties of the neighbours that can order stacks.
pub(crate) fn ordering(run: &Run, survey: &Survey, seen: &[Seen]) -> Vec<Tie> {
    ties(run, &survey.exports, seen).into_iter().filter(|tie| tie.kind != TieKind::Watches).collect()
}

/// Compares the stack with those of the `states` and their journals that may have something to do with it.
pub(crate) async fn see_states(at: Neighbourhood<'_>, survey: &Survey, states: &AllStates) -> Result<Vec<Seen>> {
    let run = at.run;
    let claims = &Claims::from_nodes(survey.graph.nodes(), &run.region, &survey.exports.ids)
        .in_account(&run.account)
        .with_outputs(&survey.exports);
    let matters = |(prefix, IndexedState { listed, content }): &&(String, IndexedState)| {
        let is_here = *prefix == run.prefix && listed.region.as_ref().is_none_or(|region| *region == run.region);
        match content {
            _ if is_here && root_of(&listed.stack) == root_of(&run.stack) => false,
            Content::Withheld(_) => false,
            Content::Summary(entry) if listed.region.is_some() => {
                let mut imports = entry.summary.imports.iter();
                imports.any(|import| root_of(&import.source_stack) == root_of(&run.stack)) || claims.may_overlap(&entry.summary)
            }
            _ => true,
        }
    };
    let others: Vec<_> = states.states.iter().filter(matters).collect();
    let checks: Vec<_> = others.iter().map(|(prefix, state)| at.see(claims, prefix, state)).collect();
    let mut seen = Vec::with_capacity(others.len());
    for ((prefix, _), answer) in others.iter().zip(at_once(checks).await) {
        seen.push(answer.map_err(|why| at.not_known(prefix, &why))?.0);
    }
    let root = run.key().sibling(root_of(&run.stack));
    let mut paths = states.journals.clone();
    paths.retain(|path| from_journal::stack_at(path).is_some_and(|key| key.sibling(root_of(&key.stack)) != root));
    let journals = match at.read_journals(&paths, &survey.exports, &mut Vec::new(), &mut Vec::new()).await {
        Err(passing) if passing.run_result == RunResult::Error => return Err(passing),
        read => read.unwrap_or_default(),
    };
    seen.extend(at.see_journals(claims, &journals).await?);
    Ok(seen)
}
