//! Finds out whether a stack that others refuse is in a cycle. If `Api` and `Jobs` need each other, the advice "tear down Jobs
//! first" would be refused in turn. So the refusal has to name all members.

use std::collections::BTreeSet;

use ebb_engine::neighbours::{TieKind, refusal_of_cycle, refusal_of_stuck_cycle};
use ebb_engine::outcome::NeededBy;
use ebb_engine::stack_order::named;
use ebb_engine::stack_order::named::NamedStack;
use ebb_model::cause::refusal::User;
use ebb_model::{Result, RunError, StackRef};
use ebb_store::cdkd::prefixes::{AllStates, Prefixes};
use ebb_store::cdkd::state_file::from_journal;
use ebb_store::try_at_once;

use crate::neighbours::Neighbourhood;
use crate::stack_order::ties_to;
use crate::survey::tree;

/// How many stacks Ebb follows at most. Each costs a reading of its states.
const MOST_STACKS: usize = 25;

/// A refusal with the advice for a cycle, if the run's stack is in one.
pub(super) struct Advised {
    pub(super) refusal: RunError,
    /// Whether a stack that is no member uses the cycle.
    pub(super) is_used_from_outside: bool,
}

/// Adds the advice for a cycle to the refusal. It stays as it is if one of the stacks cannot be torn down or read.
pub(super) async fn advise(at: Neighbourhood<'_>, refusal: RunError) -> Advised {
    let plain = |refusal| Advised { refusal, is_used_from_outside: false };
    let is_here = |used_by: &ebb_model::cause::refusal::UsedBy| used_by.stacks.iter().all(|user| user.prefix.is_none());
    if !refusal.used_by.as_deref().is_some_and(is_here) {
        return plain(refusal);
    }
    let stacks = users_of_users(at).await.unwrap_or_default();
    if let Some(why) = named::stuck_cycle(&stacks) {
        return plain(refusal_of_stuck_cycle(refusal, at.run, &why));
    }
    let rows = named::group(&stacks).map(|group| group.stacks).unwrap_or_default();
    let own = rows.iter().find(|row| row.stack == at.run.stack && row.region == at.run.region);
    let Some(own) = own.filter(|own| !own.goes_with.is_empty()) else { return plain(refusal) };
    let (mut members, mut outside) = (Vec::new(), Vec::new());
    for row in rows.iter().filter(|row| row.n != own.n) {
        let user = User { stack: row.stack.clone(), region: row.region.clone(), ..User::default() };
        if own.goes_with.contains(&row.n) { members.push(user) } else { outside.push(user) }
    }
    Advised { refusal: refusal_of_cycle(refusal, at.run, members, &outside), is_used_from_outside: !outside.is_empty() }
}

/// The run's stack, and all that need it directly or through others. Empty if these are too many.
async fn users_of_users(at: Neighbourhood<'_>) -> Result<Vec<NamedStack>> {
    let key = at.run.key();
    let prefixes = Prefixes { bucket: at.bucket, index: at.index, key: &key, ignored: &at.guardrails.ignored_prefixes };
    let mut states = prefixes.states(|_| false).await?;
    states.states.retain(|(prefix, _)| *prefix == key.prefix);
    states.journals.retain(|path| from_journal::stack_at(path).is_some_and(|stack_key| stack_key.prefix == key.prefix));
    let (mut found, mut open) = (Vec::<NamedStack>::new(), BTreeSet::from([key.stack_ref()]));
    while !open.is_empty() {
        if found.len() + open.len() > MOST_STACKS {
            return Ok(Vec::new());
        }
        found.extend(try_at_once(Vec::from_iter(open.into_iter().map(|stack| users_of(at, stack, &states)))).await?);
        let new = found.iter().flat_map(|one| &one.needed_by).filter(|other| !found.iter().any(|one| one.is(other)));
        open = new.map(|other| StackRef { stack: other.stack.clone(), region: other.region.clone() }).collect();
    }
    Ok(found)
}

/// Returns the stack with those of the `states` that need it. A mere grant does not count.
async fn users_of(at: Neighbourhood<'_>, stack: StackRef, states: &AllStates) -> Result<NamedStack> {
    let mut run = at.run.location().dry_run(&stack.stack, &stack.region);
    run.options.remove_protection = at.run.options.remove_protection;
    let at = Neighbourhood { run: &run, ..at };
    let ties = match Box::pin(tree(at, at.guardrails, true)).await? {
        Some(survey) => ties_to(at, &survey, states).await?,
        None => Vec::new(),
    };
    // A grant refuses no teardown, and the advice must not name a stack that can stay.
    let needed_by = ties.into_iter().filter(|tie| tie.kind >= TieKind::Needs).map(NeededBy::from).collect();
    Ok(NamedStack { stack: run.stack, region: run.region, needed_by })
}
