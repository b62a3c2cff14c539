//! Answers a request with `ifExists` whose stack has no state. It succeeds only if the stack is gone everywhere, because a
//! pipeline takes success for "nothing costs money any more". But a pipeline may have a step for each region. If Ebb has deleted
//! the stack in the region that the request names, that region is no slip, and the stacks in the others do not count.

use ebb_engine::RunOutput;
use ebb_model::cause::warning::Warning;
use ebb_model::cdkd::keys::{REGISTRY_FOLDER, StateKey, parse_state_key};
use ebb_model::cdkd::state::marked_prefix;
use ebb_model::id::nesting;
use ebb_model::{Bucket, BucketErrorKind, Clock, Request, Result, Run, RunResult, StackKey, WarningKind, text};
use ebb_store::bucket::retry::retry_transient;
use ebb_store::cdkd::last_deletion::last_deletion;
use ebb_store::cdkd::stacks::no_state;
use ebb_store::cdkd::state_file::from_journal;
use ebb_store::{keys_under, regions_of};

use crate::check::CheckAnswer;
use crate::deps::PlannerDeps;
use crate::guardrails::extended_rights;
use crate::survey::first_deployment::FirstDeployment;

/// Answers a request with `ifExists` whose stack has no state, and tries again after an error that can pass. The run's region is
/// empty if the request names none.
pub(crate) async fn without_state(run: &Run, request: &Request, deps: &PlannerDeps) -> Result<CheckAnswer> {
    let (bucket, clock) = (deps.services.accounts.bucket(run).await?, &*deps.services.clock);
    // From another account, `ebb doctor` checks the role with such a dry run.
    let role_advice = extended_rights::advice_for_role(run, deps).await;
    retry_transient(clock, || answer(&*bucket, clock, run, request, role_advice.clone())).await
}

/// Succeeds with nothing to delete if the stack is gone, and fails if it may live in another region, prefix or nested stack. If
/// cdkd holds its lock, a teardown in that region continues and waits for it, and any other run is refused.
async fn answer(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    run: &Run,
    request: &Request,
    role_advice: Option<String>,
) -> Result<CheckAnswer> {
    // The locks first: a deployment writes its state before it releases its lock.
    let (deployments, deletion) = tokio::join!(deployments(bucket, clock, run), last_deletion(bucket, run));
    let (deployments, states) = (deployments?, regions_of(bucket, &run.prefix, &run.stack).await?);
    let mut other_regions = Vec::new();
    if request.region.is_some() && deletion.is_some() {
        other_regions.extend(states.iter().filter_map(|state| state.region.clone()).filter(|region| *region != run.region));
    }
    if states.len() > other_regions.len() {
        let regions =
            Vec::from_iter(states.iter().map(|state| state.region.as_deref().map_or("an unknown region".into(), text::ascii)));
        let why = format!("`ifExists` does not apply, because the stack has a state in {}", regions.join(" and "));
        return Err(RunResult::StackNotFound.because(format!("{}. {why}. If you mean that one, correct `region`", no_state(run))));
    }
    match deployments.into_iter().find(|running| !other_regions.contains(&running.region)) {
        // The run waits for the lock as `lockWait` says, and then reads the state again.
        Some(running) if running.region == run.region && !run.dry_run => return Ok(CheckAnswer::go(run.clone(), 0)),
        Some(running) => return Err(running.refusal(run)),
        None => {}
    }
    refuse_nested(bucket, run, &other_regions).await?;
    let warning = if request.prefix.is_some() { None } else { refuse_marked(bucket, run).await? };
    let elsewhere = other_regions.iter().map(|region| format!("the stack still has a state in {}", text::ascii(region)));
    let warnings = Vec::from_iter(elsewhere.chain(warning).chain(role_advice));
    let when = deletion.map_or_else(|| "Ebb has no record of deleting it".to_owned(), |deletion| deletion.to_string());
    tracing::info!(stack = %run.stack, region = %run.region, "stack is gone");
    Ok(CheckAnswer::succeed(&RunOutput {
        stack: Some(run.stack.clone()),
        region: Some(run.region.clone()).filter(|region| !region.is_empty()),
        account: Some(run.account.clone()),
        saving: run.saving.clone(),
        warnings: warnings
            .into_iter()
            .chain(from_journal::gaps(bucket, &run.prefix, &run.stack).await?)
            .map(|text| Warning::new(WarningKind::General, &text))
            .collect(),
        ..RunOutput::nothing_to_delete(&format!("{}. {when}", no_state(run)))
    }))
}

/// Fails if a nested stack of the run's stack still has a state or a journal outside `other_regions`. A nested stack can outlive
/// its parent, and still has its resources. Those in `other_regions` have a parent there.
async fn refuse_nested(bucket: &dyn Bucket, run: &Run, other_regions: &[String]) -> Result<()> {
    let keys = keys_under(bucket, &format!("{}/{}", run.prefix, nesting::start_of_nested(&run.stack))).await?;
    let name = |key: &String| match parse_state_key(&run.prefix, key)? {
        StateKey::Regional(nested) if other_regions.contains(&nested.region) => None,
        StateKey::Regional(nested) => Some(text::display(&format!("{} in {}", nested.stack, nested.region))),
        StateKey::Legacy(stack) => Some(text::display(&stack)),
    };
    let mut nested: Vec<String> = keys.iter().filter_map(name).collect();
    for key in from_journal::stacks(bucket, &run.prefix, &keys).await? {
        if !other_regions.contains(&key.region) {
            nested.push(text::display(&format!("{} in {}", key.stack, key.region)));
        }
    }
    if nested.is_empty() {
        return Ok(());
    }
    let why = format!("`ifExists` does not apply, because a nested stack still has a state: {}", text::first(&nested, 3, ", "));
    Err(RunResult::StackNotFound.because(format!("{}. {why}. Tear that down with allowNestedChild", no_state(run))))
}

/// Refuses a request without a prefix if cdkd's marker says that the stack lives under another one, in any region. Returns a
/// warning if Ebb may not read the markers, as with a role that sees only one prefix.
async fn refuse_marked(bucket: &dyn Bucket, run: &Run) -> Result<Option<String>> {
    let file = format!("/{}.json", ebb_model::root_of(&run.stack));
    let other = async {
        for key in keys_under(bucket, REGISTRY_FOLDER).await?.iter().filter(|key| key.ends_with(&file)) {
            let prefix = bucket.get(key).await?.and_then(|marker| marked_prefix(&marker.body));
            if prefix.as_ref().is_some_and(|prefix| *prefix != run.prefix) {
                return Ok(prefix);
            }
        }
        Ok::<_, ebb_model::BucketError>(None)
    };
    let prefix = match other.await {
        Ok(Some(prefix)) => text::brief(&prefix, 256),
        Ok(None) => return Ok(None),
        Err(error) if error.kind == BucketErrorKind::Denied => {
            return Ok(Some(format!(
                "Ebb may not read {REGISTRY_FOLDER}, so it does not know whether the stack has another prefix"
            )));
        }
        Err(error) => return Err(error.into()),
    };
    let why = format!("`ifExists` does not apply, because cdkd's marker says that the stack is deployed under {prefix}/");
    Err(RunResult::StackNotFound.because(format!("{}. {why}. Set `prefix` to the one that you mean", no_state(run))))
}

/// Returns the unexpired locks of cdkd on the stack, in all regions.
async fn deployments(bucket: &dyn Bucket, clock: &dyn Clock, run: &Run) -> Result<Vec<FirstDeployment>> {
    let mut running = Vec::new();
    let folder = format!("{}/{}/", run.prefix, run.stack);
    for key in keys_under(bucket, &folder).await? {
        let Some(region) = key.strip_prefix(&folder).and_then(|name| name.strip_suffix("/lock.json")) else { continue };
        running.extend(FirstDeployment::read(bucket, clock, &StackKey::new(&run.prefix, &run.stack, region)).await?);
    }
    Ok(running)
}
