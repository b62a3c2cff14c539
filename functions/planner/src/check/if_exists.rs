//! Answers a request with `ifExists` whose stack has no state. It succeeds only if the stack is gone everywhere, because a
//! pipeline takes success for "nothing costs money any more".

use ebb_core::base::{nesting, text};
use ebb_core::cdkd::keys::{REGISTRY_FOLDER, StateKey, parse_state_key};
use ebb_core::cdkd::state::marked_prefix;
use ebb_core::tell::payload::CheckAnswer;
use ebb_core::{Bucket, BucketErrorKind, Clock, Request, Result, Run, RunOutput, RunResult, StackKey};
use ebb_store::last_deletion::last_deletion;
use ebb_store::stacks::no_state;
use ebb_store::state_file::of_journal;
use ebb_store::{keys_under, regions_of};

use crate::Deps;
use crate::retry::retry_transient;
use crate::survey::first_deployment::FirstDeployment;

/// The run's region is empty if the request names none.
pub(crate) async fn without_state(run: &Run, request: &Request, deps: &Deps) -> Result<CheckAnswer> {
    let (bucket, clock) = (deps.services.accounts.bucket(run).await?, &*deps.services.clock);
    retry_transient(clock, || answer(&*bucket, clock, run, request.prefix.is_some())).await
}

async fn answer(bucket: &dyn Bucket, clock: &dyn Clock, run: &Run, names_prefix: bool) -> Result<CheckAnswer> {
    // The locks first: a deployment writes its state before it releases its lock.
    let (deployment, deletion) = tokio::join!(first_deployment(bucket, clock, run), last_deletion(bucket, run));
    let (deployment, states) = (deployment?, regions_of(bucket, &run.prefix, &run.stack).await?);
    if !states.is_empty() {
        let regions =
            Vec::from_iter(states.iter().map(|state| state.region.as_deref().map_or("an unknown region".into(), text::ascii)));
        let why = format!("`ifExists` does not apply, because the stack has a state in {}", regions.join(" and "));
        return Err(RunResult::StackNotFound.because(format!("{}. {why}. If you mean that one, correct `region`", no_state(run))));
    }
    match deployment {
        // The run waits for the lock as `lockWait` says, and then reads the state again.
        Some(running) if running.region == run.region && !run.dry_run => return Ok(CheckAnswer::go(run.clone(), 0)),
        Some(running) => return Err(running.refusal(run)),
        None => {}
    }
    refuse_nested(bucket, run).await?;
    let warning = if names_prefix { None } else { refuse_marked(bucket, run).await? };
    let when = deletion.map_or_else(|| "Ebb has no record of deleting it".to_owned(), |deletion| deletion.to_string());
    tracing::info!(stack = %run.stack, region = %run.region, "stack is gone");
    Ok(CheckAnswer::succeed(&RunOutput {
        stack: Some(run.stack.clone()),
        region: Some(run.region.clone()).filter(|region| !region.is_empty()),
        account: Some(run.account.clone()),
        saving: run.saving.clone(),
        warnings: warning.into_iter().chain(of_journal::gaps(bucket, &run.prefix, &run.stack).await?).collect(),
        ..RunOutput::nothing_to_delete(&format!("{}. {when}", no_state(run)))
    }))
}

/// A nested stack can outlive its parent, and still has its resources.
async fn refuse_nested(bucket: &dyn Bucket, run: &Run) -> Result<()> {
    let keys = keys_under(bucket, &format!("{}/{}", run.prefix, nesting::start_of_nested(&run.stack))).await?;
    let name = |key: &String| match parse_state_key(&run.prefix, key)? {
        StateKey::Regional(nested) => Some(text::display(&format!("{} in {}", nested.stack, nested.region))),
        StateKey::Legacy(stack) => Some(text::display(&stack)),
    };
    let mut nested: Vec<String> = keys.iter().filter_map(name).collect();
    for key in of_journal::stacks(bucket, &run.prefix, &keys).await? {
        nested.push(text::display(&format!("{} in {}", key.stack, key.region)));
    }
    if nested.is_empty() {
        return Ok(());
    }
    let why = format!("`ifExists` does not apply, because a nested stack still has a state: {}", text::first(&nested, 3, ", "));
    Err(RunResult::StackNotFound.because(format!("{}. {why}. Tear that down with allowNestedChild", no_state(run))))
}

/// For a request without a prefix: cdkd's marker may say that the stack lives under another one, in any region. Returns a warning if
/// Ebb may not read the markers, as with a role that sees only one prefix.
async fn refuse_marked(bucket: &dyn Bucket, run: &Run) -> Result<Option<String>> {
    let file = format!("/{}.json", ebb_core::root_of(&run.stack));
    let other = async {
        for key in keys_under(bucket, REGISTRY_FOLDER).await?.iter().filter(|key| key.ends_with(&file)) {
            let prefix = bucket.get(key).await?.and_then(|marker| marked_prefix(&marker.body));
            if prefix.as_ref().is_some_and(|prefix| *prefix != run.prefix) {
                return Ok(prefix);
            }
        }
        Ok::<_, ebb_core::BucketError>(None)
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

/// A lock of cdkd on the stack, in any region.
async fn first_deployment(bucket: &dyn Bucket, clock: &dyn Clock, run: &Run) -> Result<Option<FirstDeployment>> {
    let folder = format!("{}/{}/", run.prefix, run.stack);
    for key in keys_under(bucket, &folder).await? {
        let Some(region) = key.strip_prefix(&folder).and_then(|name| name.strip_suffix("/lock.json")) else { continue };
        if let Some(running) = FirstDeployment::read(bucket, clock, &StackKey::new(&run.prefix, &run.stack, region)).await? {
            return Ok(Some(running));
        }
    }
    Ok(None)
}
