//! Whether a failure still needs attention. It does until a later run or the bucket shows that it does not.

use ebb_engine::RunOutput;
use ebb_engine::stack_order::other_stacks::OtherStacks;
use ebb_engine::sweep::excluded::is_meant_to_stay;
use ebb_model::request::NameInSweep;
use ebb_model::{ExecutionArn, Instant, Refusal, RunResult};
use serde::{Deserialize, Serialize};

use super::{HistoryRun, LeftStack, RunKind, StackAt};

/// What has become of a failure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Attention {
    /// The stack is whole, and someone has decided that it stays.
    Spared,
    /// This later run has succeeded.
    Mended { run_id: String },
    /// This later run says what is left now, or is still running.
    TriedAgain { run_id: String },
    /// The stack has no state any more.
    Gone,
    /// The stack was deployed since, so what the run has left says nothing about it.
    DeployedAgain,
    /// None of the stacks that a sweep has left needs attention, or a teardown was stopped before its first delete.
    Settled,
    /// Other stacks needed the whole stack, and no one has asked for its teardown again for two weeks.
    Lapsed,
    /// It needs attention.
    Open,
}

impl Attention {
    /// What the end of a failed teardown says by itself. A guardrail or a keep has done what someone wants. So has a new deployment
    /// or a plan, if a sweep meets it: that does not count it as a failure either.
    pub fn after_failure(execution: &str, output: &RunOutput) -> Attention {
        let is_of_sweep = ExecutionArn::parse(execution).is_some_and(|arn| NameInSweep::parse(arn.name).is_some());
        let refusal = if output.result.is_refusal() { output.refusal } else { None };
        match refusal {
            Some(refusal) if refusal.is_guardrail() || refusal == Refusal::Kept => Attention::Spared,
            Some(refusal) if is_of_sweep && is_meant_to_stay(refusal) => Attention::Spared,
            _ if is_of_sweep && output.result == RunResult::StackNotFound => Attention::Gone,
            _ => Attention::Open,
        }
    }

    pub fn in_words(&self) -> &'static str {
        match self {
            Attention::Open => "needs attention",
            Attention::Spared => "it is meant to stay",
            Attention::Mended { .. } => "a later run has succeeded",
            Attention::TriedAgain { .. } => "tried again since",
            Attention::Gone => "the stack is gone since",
            Attention::DeployedAgain => "deployed again since",
            Attention::Lapsed => "not tried again for two weeks",
            Attention::Settled => "nothing is left to do",
        }
    }
}

/// Closes the failures that a later run has overtaken. `runs` has the latest first.
pub(super) fn settle(runs: &mut [HistoryRun]) {
    // A sweep depends on what has become of its teardowns.
    for kind in [RunKind::Teardown, RunKind::Sweep] {
        for n in 0..runs.len() {
            let (later, rest) = runs.split_at_mut(n);
            let Some((run, earlier)) = rest.split_first_mut() else { continue };
            if run.kind != kind || matches!(run.attention, None | Some(Attention::Spared)) {
                continue;
            }
            match kind {
                RunKind::Teardown => settle_teardown(run, later),
                RunKind::Sweep => settle_sweep(run, later, earlier),
            }
        }
    }
}

/// Marks a failed teardown as mended or tried again, if one of the `later` teardowns of its stack has overtaken it.
fn settle_teardown(run: &mut HistoryRun, later: &[HistoryRun]) {
    let Some(stack) = &run.stack else { return };
    let again = teardowns_of(stack, run.only_leftovers, later);
    // A refusal has changed nothing, so it does not say what an earlier run has left.
    let overtakes = |later: &&&HistoryRun| run.is_open() && (!is_refusal(later) || is_refusal(run)) && !asks_for_less(later, run);
    let tried_again = || again.iter().find(overtakes).map(|later| Attention::TriedAgain { run_id: later.run_id.clone() });
    if let Some(attention) = mended(&again).or_else(tried_again) {
        run.attention = Some(attention);
    }
}

/// Updates what has become of each stack that a failed sweep has left, and then whether the sweep still needs attention.
fn settle_sweep(run: &mut HistoryRun, later: &[HistoryRun], earlier: &[HistoryRun]) {
    for left in &mut run.stacks {
        let own = earlier.iter().chain(later).find(|teardown| Some(&teardown.run_id) == left.run_id.as_ref());
        let known = own.and_then(|own| own.attention.clone());
        if let Some(attention) = known.or_else(|| mended(&teardowns_of(&left.stack, run.only_leftovers, later))) {
            left.attention = attention;
        }
    }
    let lists_all = run.result == Some(RunResult::Partial) && run.more + run.unreadable == 0 && !run.stacks.is_empty();
    let is_settled = |left: &LeftStack| !matches!(left.attention, Attention::Open | Attention::TriedAgain { .. });
    run.attention = Some(match later.iter().find(|later| has_swept_again(later, run)) {
        Some(later) => Attention::TriedAgain { run_id: later.run_id.clone() },
        None if lists_all && run.stacks.iter().all(is_settled) => Attention::Settled,
        None => Attention::Open,
    });
}

/// Says whether `later` is a real run of the same sweep that has come to its end, or has ended with the same result.
/// Only a sweep that has come to its end has looked at every stack again.
fn has_swept_again(later: &HistoryRun, run: &HistoryRun) -> bool {
    let has_looked = later.result.is_some_and(|result| result.succeeds() || result == RunResult::Partial);
    later.kind == RunKind::Sweep && !later.dry_run && is_same_sweep(later, run) && (has_looked || later.result == run.result)
}

impl HistoryRun {
    /// Of these `runs` of a stack, the last one that has met the lock of another stack. It counts for a failure that has begun at
    /// `since`, unless it had ended by then. That can be the failure itself.
    pub fn last_that_met_other_lock<'a>(runs: impl Iterator<Item = &'a HistoryRun>, since: Instant) -> Option<&'a HistoryRun> {
        runs.filter(|run| run.ended_at >= Some(since) && run.has_met_other_lock()).max_by_key(|run| run.ended_at)
    }

    /// Says whether its request names other stacks that are locked, and the advice after its result has to heed their locks.
    fn has_met_other_lock(&self) -> bool {
        self.output.as_deref().is_some_and(|output| OtherStacks::named_in(&self.teardown_request()).has_met_lock(output))
    }
}

/// The real teardowns of a stack among `runs`. One of its leftovers does not touch the stack, nor the other way round.
fn teardowns_of<'a>(stack: &StackAt, only_leftovers: bool, runs: &'a [HistoryRun]) -> Vec<&'a HistoryRun> {
    let is_of = |run: &&HistoryRun| {
        !run.dry_run && run.only_leftovers == only_leftovers && run.stack.as_ref().is_some_and(|other| other.may_be(stack))
    };
    runs.iter().filter(is_of).collect()
}

/// Returns `Mended` with the earliest of the `later` runs that has succeeded, or `None` if none has. They have the latest first.
fn mended(later: &[&HistoryRun]) -> Option<Attention> {
    let first = later.iter().rev().find(|run| run.result.is_some_and(RunResult::succeeds))?;
    Some(Attention::Mended { run_id: first.run_id.clone() })
}

/// Says whether `later` has met a lock and was chosen for the stack's age, while `run` was not chosen for it.
/// The next deployment settles a sweep by age that has met a lock, but not a teardown by name.
fn asks_for_less(later: &HistoryRun, run: &HistoryRun) -> bool {
    later.result == Some(RunResult::LockHeld)
        && later.teardown_request().context.is_chosen_for_age
        && !run.teardown_request().context.is_chosen_for_age
}

fn is_refusal(run: &HistoryRun) -> bool {
    run.result.is_some_and(RunResult::is_refusal)
}

/// Says whether both sweeps have the same name, and choose stacks or leftovers in the same way and the same places.
/// Sweeps that choose different stacks can have one name. A plan binds one start only.
fn is_same_sweep(one: &HistoryRun, other: &HistoryRun) -> bool {
    let choice = |run: &HistoryRun| {
        let mut request = run.request.as_object()?.clone();
        request.retain(|name, _| {
            ["name", "select", "accounts", "accountIds", "target", "bucket", "prefix"].contains(&name.as_str())
        });
        Some((request, run.only_leftovers))
    };
    choice(one).is_some_and(|one| Some(one) == choice(other))
}
