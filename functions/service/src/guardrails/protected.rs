//! Says which stacks of the installation's own bucket and prefix are protected, and which a change of the parameters has freed.
//! The scripts that change parameters print this, so that a setting that protects nothing is seen at once.

use std::collections::BTreeMap;

use ebb_api::query::Place;
use ebb_engine::guardrails::Protection;
use ebb_engine::{Guardrails, StateSummary};
use ebb_model::cdkd::keys::kept_folder;
use ebb_model::{BucketError, Caller, Result, RunResult, StackKey, StackRef, root_of, text};
use ebb_runtime::places::is_only_for_others;
use ebb_store::keeps::check_kept_among;
use ebb_store::{IndexedState, at_once, keys_under};
use serde::Serialize;

use super::own_resources;
use crate::deps::PlannerDeps;

const SESSION: &str = "protected-stacks";

type Parameters = BTreeMap<String, String>;

/// All texts are display-safe.
#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ProtectedStacks {
    bucket: String,
    prefix: String,
    paused: bool,
    stacks: Vec<StackProtection>,
    /// About settings that may not do what Ebb's administrator thinks.
    warnings: Vec<String>,
    /// Why the proposed parameters should not be set.
    near_misses: Vec<String>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct StackProtection {
    stack: String,
    region: String,
    /// What refuses its teardown.
    protected_by: Option<String>,
    /// What did so before the change, if no parameter does now.
    no_longer_protected_by: Option<String>,
}

/// Says what protects each stack of the installation's own bucket and prefix. It also says what protected it with the parameters
/// `before`, and why the `proposed` ones may miss a stack.
pub(crate) async fn protected(
    before: Option<&Parameters>,
    proposed: Option<&Parameters>,
    deps: &PlannerDeps,
) -> Result<ProtectedStacks> {
    let (guardrails, accounts, clock) = (&deps.guardrails, &deps.services.accounts, &*deps.services.clock);
    // Parameters that cannot be read let no teardown run. That must not hide today's answer.
    let before = before.and_then(|parameters| Guardrails::from_parameters(&guardrails.app, parameters).ok());
    let account = accounts.account(None, SESSION).await?;
    let at = Caller { target: None, run_id: SESSION, account: &account };
    let found = match accounts.find_bucket(at, guardrails.bucket(None, None), None).await {
        Err(error) if is_only_for_others(&error, &Place::default(), guardrails) => {
            let prefix = text::display(&guardrails.default_prefix);
            let bucket = format!("cdkd-state-{account}");
            return Ok(ProtectedStacks { bucket, prefix, paused: guardrails.paused, ..ProtectedStacks::default() });
        }
        found => found?,
    };
    let opened = accounts.open_bucket(at, &found.name, &found.region).await?;
    let (bucket, prefix) = (&*opened, &guardrails.default_prefix);
    let folder = kept_folder(prefix);
    let listed: Result<_, BucketError> = tokio::try_join!(deps.index.stacks(bucket, prefix), keys_under(bucket, &folder));
    let (states, keeps) = listed?;

    let trees = by_root(&states);
    let keys: Vec<StackKey> = trees.keys().map(|root| StackKey::new(prefix, &root.stack, &root.region)).collect();
    let checks: Vec<_> = keys.iter().map(|key| check_kept_among(&keeps, bucket, clock, key)).collect();
    let own = guardrails.self_protection(bucket.name(), None);
    let with_own = BTreeMap::from_iter(Box::pin(own_resources::among(&states, own, bucket, &deps.index)).await);
    let mut stacks = Vec::new();
    for ((root, states), kept) in trees.iter().zip(at_once(checks).await) {
        let is_kept = match kept {
            Err(run_error) if run_error.run_result != RunResult::Refused => return Err(run_error),
            kept => kept.is_err(),
        };
        stacks.push(judge(root, states, is_kept, with_own.get(root), guardrails, before.as_ref()));
    }
    let names: Vec<&str> = states.iter().map(|state| state.listed.stack.as_str()).collect();
    let warnings = guardrails.warnings(&names);
    let mut near_misses = Vec::new();
    if let Some(proposed) = proposed {
        let proposed = Guardrails::from_parameters(&guardrails.app, proposed)?;
        let mut unprotected = Vec::new();
        for (root, states) in &trees {
            if judge(root, states, false, with_own.get(root), &proposed, None).protected_by.is_none() {
                unprotected.push(root.stack.as_str());
            }
        }
        near_misses = proposed.near_misses(guardrails, &names, &unprotected);
    }
    Ok(ProtectedStacks {
        bucket: found.name,
        prefix: text::display(prefix),
        paused: guardrails.paused,
        stacks,
        warnings,
        near_misses,
    })
}

/// The states of each stack and of the stacks nested in it.
fn by_root(states: &[IndexedState]) -> BTreeMap<StackRef, Vec<&IndexedState>> {
    let mut trees: BTreeMap<StackRef, Vec<&IndexedState>> = BTreeMap::new();
    for state in states {
        let root =
            StackRef { stack: root_of(&state.listed.stack).to_owned(), region: state.listed.region.clone().unwrap_or_default() };
        trees.entry(root).or_default().push(state);
    }
    trees
}

/// Returns what protects the stack `now`, and which guardrail did so `before` if none does any more. `own` is the
/// protection that it has because it records a resource of Ebb.
fn judge(
    root: &StackRef,
    states: &[&IndexedState],
    is_kept: bool,
    own: Option<&Protection>,
    now: &Guardrails,
    before: Option<&Guardrails>,
) -> StackProtection {
    let summaries: Vec<(&str, &StateSummary)> = states.iter().filter_map(|state| summary_of(state)).collect();
    let refusal = now.refusal(root, &summaries).or_else(|| own.cloned());
    let lost = if refusal.is_none() { before.and_then(|before| before.refusal(root, &summaries)) } else { None };
    let is_unreadable = states.iter().any(|state| state.listed.stack == root.stack && summary_of(state).is_none());
    let for_now = is_kept.then_some("a keep, until its date").or(is_unreadable.then_some("a state that Ebb cannot read"));
    StackProtection {
        stack: text::brief(&root.stack, 255),
        region: text::brief(&root.region, 64),
        protected_by: refusal.map(|refusal| refusal.to_string()).or(for_now.map(str::to_owned)),
        no_longer_protected_by: lost.map(|lost| lost.to_string()),
    }
}

fn summary_of(state: &IndexedState) -> Option<(&str, &StateSummary)> {
    Some((&state.listed.stack, state.summary()?))
}
