//! Tries what a refusal advises, with the survey that would judge it. So the advice has no rules of its own, and a new cause of a
//! refusal counts here, too. A survey does not ask AWS: a full bucket shows only in the plan of the advised teardown.
//!
//! For example, `Api` uses `Data`, and `Web` uses `Api`. The refusal of `Data` names `Api`. The survey of `Api` is refused because
//! of `Web`, so the advice is to tear down `Web` and `Api`. If someone keeps `Web`, the refusal says that, and advises neither.
//!
//! If a flag would only uncover a second cause, the advice has the flags for both, or no command. A request with flags gets the
//! neighbours' command and then its own. A cycle gets one command, with `--goes-with` if the request names resources.

mod cycle;

use std::collections::BTreeSet;

use ebb_engine::Guardrails;
use ebb_engine::marks::holder::Gone;
use ebb_engine::stack_order::advice::{Asked, doubts_among, in_order, with_answers, with_doubts};
use ebb_engine::stored::record::Remains;
use ebb_model::cause::refusal::{Choice, UsedBy, User};
use ebb_model::{ErrorDetail, Result, Run, RunError, RunResult};
use ebb_store::{at_once, regions_of};

use crate::neighbours::Neighbourhood;
use crate::survey::{Survey, for_refusals, survey_without, tree};

/// Of how many stacks Ebb reads the neighbours at most.
const MOST_STACKS: usize = 25;
/// Each survey has the states of a stack in memory.
const AT_ONCE: usize = 5;

/// Surveys a run's stacks, or returns `None` if they have no state or no leftovers to work on. If it refuses the run, the refusal
/// has only advice that helps.
pub(crate) async fn survey(at: Neighbourhood<'_>, guardrails: &Guardrails, region_given: bool) -> Result<Option<Survey>> {
    let gone = Gone::default();
    // A teardown makes its plan from a second survey, under the lock.
    let surveyed = if at.run.dry_run {
        Box::pin(survey_without(at, guardrails, region_given, &gone)).await
    } else {
        Box::pin(for_refusals(at, guardrails, region_given, &gone)).await
    };
    match surveyed {
        Err(refusal) => Err(Box::pin(tried(at, refusal)).await),
        surveyed => surveyed,
    }
}

/// Tries the advice of the `refusal`, and returns it without the advice that would be refused in its turn.
pub(crate) async fn tried(at: Neighbourhood<'_>, refusal: RunError) -> RunError {
    let cycle::Advised { mut refusal, is_used_from_outside } = cycle::advise(at, refusal).await;
    if let ErrorDetail::UsedBy(used_by) = &mut refusal.detail {
        for member in &mut used_by.together {
            member.is_in_one_region = is_in_one_region(at, &at.run.prefix, &member.stack).await;
        }
    }
    let is_cycle = |used_by: &UsedBy| used_by.is_stuck || !used_by.together.is_empty();
    if let Some(used_by) = refusal.used_by().filter(|used_by| !is_cycle(used_by)) {
        let asked = ask_users(at, used_by.stacks.clone()).await;
        refusal = with_answers(with_doubts(refusal, &doubts_among(at.run, &asked)), at.run, &asked);
    } else if let Some(used_by) = refusal.used_by().filter(|_| is_used_from_outside) {
        // The users of every member have to go first, also if `goesWith` has spared this run the member's refusal.
        let alone = Run { goes_with: Vec::new(), ..at.run.clone() };
        let asked = ask_users(Neighbourhood { run: &alone, ..at }, [used_by.first(), used_by.together.clone()].concat()).await;
        refusal = with_answers(refusal, at.run, &asked);
    }
    for choice in std::mem::take(&mut refusal.choices) {
        try_choice(at, choice, &mut refusal).await;
    }
    refusal
}

#[derive(Clone, Copy)]
enum Reach {
    OwnStates,
    Neighbours,
}

/// Returns why `run` would be refused, or `None` if its survey passes. An error that can pass costs only the advice, because the
/// teardown itself asks again.
async fn refusal_of(at: Neighbourhood<'_>, run: &Run, reach: Reach) -> Option<RunError> {
    if let Err(refusal) = at.guardrails.check_run(run, &run.stack) {
        return Some(refusal);
    }
    let at = Neighbourhood { run, ..at };
    let surveyed = match reach {
        Reach::OwnStates => Box::pin(tree(at, at.guardrails, true)).await,
        Reach::Neighbours => Box::pin(survey_without(at, at.guardrails, true, &Gone::default())).await,
    };
    surveyed.err().filter(|refusal| refusal.run_result != RunResult::Error)
}

/// Adds the choice to the `refusal` if it helps. If it only uncovers a second cause, the message names that one, too.
async fn try_choice(at: Neighbourhood<'_>, choice: Choice, refusal: &mut RunError) {
    let is_allowed = choice.options().all(|option| at.run.may_offer(option));
    let second = if is_allowed { refusal_of(at, &at.run.with_choice(&choice), Reach::Neighbours).await } else { None };
    let Some(second) = second else { return refusal.choices.push(choice) };
    if (second.run_result, second.refusal) == (refusal.run_result, refusal.refusal) {
        return;
    }
    refusal.add_note(&format!("There is a second cause: {}", second.message));
    if second.used_by().is_some() {
        // The stacks that use it may be in a cycle with it. Only a request with this choice finds that out.
        refusal.choices.push(Choice { effect: format!("{}, once no other stack uses it", choice.effect), ..choice });
    } else if let Some(also) = second.choices.into_iter().next() {
        let set = choice.set.into_iter().chain(also.set).collect();
        refusal.choices.push(Choice { effect: format!("{}, in spite of both causes", choice.effect), set });
    }
}

/// Notes the stacks to tear down, in order, so that the `occupants` leave the containers of the run. It notes none if they are too
/// many for an output.
pub(crate) async fn note_occupants(at: Neighbourhood<'_>, occupants: &BTreeSet<User>, remains: &mut Remains) {
    let mut users: Vec<User> = occupants.iter().cloned().collect();
    users.dedup_by(|one, other| one.is_same(other));
    if users.len() > MOST_STACKS {
        return;
    }
    let asked = ask_users(at, users).await;
    if asked.len() <= MOST_STACKS {
        remains.occupants = in_order(at.run, &asked);
        remains.needs_occupant = at.run.dry_run && asked.iter().any(|one| one.is_used_by(at.run));
    }
}

/// Surveys the `users` of the run's stack, and the stacks that refuse these in turn.
async fn ask_users(at: Neighbourhood<'_>, mut users: Vec<User>) -> Vec<Asked> {
    let mut asked: Vec<Asked> = Vec::new();
    while asked.len() < users.len() {
        // Whoever sets `goesWith` has put the stacks in order.
        let follows = at.run.goes_with.is_empty() && users.len() <= MOST_STACKS;
        let reach = if follows { Reach::Neighbours } else { Reach::OwnStates };
        let surveys: Vec<_> = users.iter().skip(asked.len()).take(AT_ONCE).map(|user| ask(at, user.clone(), reach)).collect();
        for answer in at_once(surveys).await {
            for user in answer.users(at.run) {
                if !users.iter().any(|known| known.is_same(&user)) {
                    users.push(user);
                }
            }
            asked.push(answer);
        }
    }
    asked
}

/// Surveys the teardown of `user` to learn whether it would be refused. Like the advised command, it has none of the request's
/// options.
async fn ask(at: Neighbourhood<'_>, user: User, reach: Reach) -> Asked {
    let mut location = at.run.location();
    location.prefix = user.prefix.clone().unwrap_or(location.prefix);
    let run = location.dry_run(&user.stack, if user.region.is_empty() { &at.run.region } else { &user.region });
    let (refusal, is_in_one_region) = tokio::join!(refusal_of(at, &run, reach), is_in_one_region(at, &run.prefix, &run.stack));
    Asked { user: User { is_in_one_region, ..user }, refusal }
}

/// Says whether the stack has exactly one state, and that is not a legacy one. Returns `false` if the listing fails.
async fn is_in_one_region(at: Neighbourhood<'_>, prefix: &str, stack: &str) -> bool {
    regions_of(at.bucket, prefix, stack).await.is_ok_and(|states| matches!(&states[..], [only] if !only.legacy))
}
