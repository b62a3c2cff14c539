//! Finds out whether a stack that others refuse is in a cycle. If `Api` and `Jobs` need each other, the advice "tear down Jobs
//! first" would be refused in turn. So the refusal has to name all members.

use std::collections::BTreeSet;

use ebb_engine::neighbours::{TieKind, refusal_of_cycle, refusal_of_stuck_cycle};
use ebb_engine::outcome::NeededBy;
use ebb_engine::stack_order::advice::{Doubt, with_doubts};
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

/// A stack with those that need it.
struct Needed {
    stack: NamedStack,
    /// Those of them whose need only an equal name shows.
    by_name: Vec<NeededBy>,
}

/// Adds the advice for a cycle to the refusal. It stays as it is if one of the stacks cannot be torn down or read.
pub(super) async fn advise(at: Neighbourhood<'_>, refusal: RunError) -> Advised {
    let plain = |refusal| Advised { refusal, is_used_from_outside: false };
    let is_here = |used_by: &ebb_model::cause::refusal::UsedBy| used_by.stacks.iter().all(|user| user.prefix.is_none());
    if !refusal.used_by().is_some_and(is_here) {
        return plain(refusal);
    }
    let found = users_of_users(at).await.unwrap_or_default();
    let stacks = Vec::from_iter(found.iter().map(|one| one.stack.clone()));
    if let Some(why) = named::stuck_cycle(&stacks) {
        return plain(refusal_of_stuck_cycle(refusal, at.run, &why));
    }
    let rows = named::group(&stacks).map(|group| group.stacks).unwrap_or_default();
    let own = rows.iter().find(|row| row.stack == at.run.stack && row.region == at.run.region);
    let Some(own) = own.filter(|own| !own.goes_with.is_empty()) else { return plain(refusal) };
    let sure = sure_users(&found);
    let (mut members, mut outside) = (Vec::new(), Vec::new());
    for row in rows.iter().filter(|row| row.n != own.n) {
        let by_name = !sure.iter().any(|one| one.stack.stack == row.stack && one.stack.region == row.region);
        let user = User { stack: row.stack.clone(), region: row.region.clone(), by_name, ..User::default() };
        if own.goes_with.contains(&row.n) { members.push(user) } else { outside.push(user) }
    }
    let refusal = with_doubts(refusal_of_cycle(refusal, at.run, members, &outside), &doubts(&sure));
    Advised { refusal, is_used_from_outside: !outside.is_empty() }
}

/// Returns the first of the stacks `found`, and those that need it, directly or through others, by more than an equal name.
fn sure_users(found: &[Needed]) -> Vec<&Needed> {
    let mut sure = Vec::from_iter(found.first());
    let mut next = 0;
    while let Some(&used) = sure.get(next) {
        for user in used.stack.needed_by.iter().filter(|user| !used.by_name.contains(user)) {
            if !sure.iter().any(|one| one.stack.is(user)) {
                sure.extend(found.iter().find(|one| one.stack.is(user)));
            }
        }
        next += 1;
    }
    sure
}

/// Returns the uses by name that lead from the `sure` stacks to the others.
fn doubts<'a>(sure: &[&'a Needed]) -> Vec<Doubt<'a>> {
    let mut doubts = Vec::new();
    for used in sure {
        for user in used.by_name.iter().filter(|user| !sure.iter().any(|one| one.stack.is(user))) {
            doubts.push(Doubt { user: &user.stack, used: &used.stack.stack });
        }
    }
    doubts
}

/// The run's stack first, and then all that need it directly or through others. Empty if these are too many.
async fn users_of_users(at: Neighbourhood<'_>) -> Result<Vec<Needed>> {
    let key = at.run.key();
    let prefixes = Prefixes { bucket: at.bucket, index: at.index, key: &key, ignored: &at.guardrails.ignored_prefixes };
    let mut states = prefixes.states(|_| false).await?;
    states.states.retain(|(prefix, _)| *prefix == key.prefix);
    states.journals.retain(|path| from_journal::stack_at(path).is_some_and(|stack_key| stack_key.prefix == key.prefix));
    let (mut found, mut open) = (Vec::<Needed>::new(), BTreeSet::from([key.stack_ref()]));
    while !open.is_empty() {
        if found.len() + open.len() > MOST_STACKS {
            return Ok(Vec::new());
        }
        found.extend(try_at_once(Vec::from_iter(open.into_iter().map(|stack| users_of(at, stack, &states)))).await?);
        let new = found.iter().flat_map(|one| &one.stack.needed_by).filter(|other| !found.iter().any(|one| one.stack.is(other)));
        open = new.map(|other| StackRef { stack: other.stack.clone(), region: other.region.clone() }).collect();
    }
    Ok(found)
}

/// Returns the stack with those of the `states` that need it. A mere grant does not count.
async fn users_of(at: Neighbourhood<'_>, stack: StackRef, states: &AllStates) -> Result<Needed> {
    let mut run = at.run.location().dry_run(&stack.stack, &stack.region);
    run.options.remove_protection = at.run.options.remove_protection;
    let at = Neighbourhood { run: &run, ..at };
    let mut ties = match Box::pin(tree(at, at.guardrails, true)).await? {
        Some(survey) => ties_to(at, &survey, states).await?,
        None => Vec::new(),
    };
    // A grant refuses no teardown, and the advice must not name a stack that can stay.
    ties.retain(|tie| tie.kind >= TieKind::Needs);
    let by_name = ties.iter().filter(|tie| tie.by_name).cloned().map(NeededBy::from).collect();
    let needed_by = ties.into_iter().map(NeededBy::from).collect();
    Ok(Needed { stack: NamedStack { stack: run.stack, region: run.region, needed_by }, by_name })
}
