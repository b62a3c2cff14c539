//! `force-unlock`: removes a stack's lock, whatever its holder. Only a person calls it, never a state machine. If the holder is a
//! teardown that is still running, it finds that its lock is deleted and stops.

use std::sync::Arc;

use ebb_api::lock::{ForceUnlockAnswer, Unlocked};
use ebb_engine::lock::Reading;
use ebb_model::request::ForceUnlockRequest;
use ebb_model::{Bucket, Caller, Result, RunResult, StackKey, When, text};
use ebb_runtime::Failure;
use ebb_store::{purge, regions_of};

use crate::deps::KeeperDeps;

const SESSION: &str = "force-unlock";
/// The region for a stack without state if the function's region is unknown.
const LAST_RESORT: &str = "us-east-1";

/// Removes the locks of the stack that the request names, whoever holds them. The exit code is 1 if one of them stays.
pub(crate) async fn force_unlock(request: &ForceUnlockRequest, deps: &KeeperDeps) -> Result<ForceUnlockAnswer, Failure> {
    let bucket = bucket_of(request, deps).await?;
    let mut answer = ForceUnlockAnswer::default();
    for key in keys(request, bucket.as_ref(), deps).await? {
        remove(bucket.as_ref(), key, &mut answer).await;
    }
    answer.exit_code = u8::from(!answer.failed.is_empty());
    Ok(answer)
}

/// Reads the lock only to report its holder, then deletes it without a condition and purges its old versions.
async fn remove(bucket: &dyn Bucket, key: String, answer: &mut ForceUnlockAnswer) {
    let mut lock = Unlocked { key, owner: None, operation: None, message: None };
    let found = bucket.get(&lock.key).await;
    if let Ok(Some(object)) = &found
        && let Reading::Lock(seen) = Reading::parse(&object.body)
    {
        lock.owner = Some(seen.owner).filter(|owner| !owner.is_empty());
        lock.operation = Some(seen.operation).filter(|operation| !operation.is_empty());
    }
    // Nothing may stop the removal of a lock.
    if let Err(error) = ebb_store::cdkd::state_file::from_journal::stay_unfinished(bucket, &lock.key).await {
        tracing::warn!(key = %lock.key, cause = %error, "events not written again");
    }
    if let Err(error) = bucket.delete(&lock.key, When::Always).await {
        tracing::warn!(key = %lock.key, cause = %error, "lock not removed");
        lock.message = Some(text::display(&error.to_string()));
        answer.failed.push(lock);
        return;
    }
    lock.message = purge(bucket, &lock.key).await;
    let absent = matches!(found, Ok(None));
    tracing::warn!(key = %lock.key, owner = ?lock.owner, operation = ?lock.operation, absent, warning = ?lock.message, "lock removed");
    if absent { answer.absent.push(lock) } else { answer.removed.push(lock) }
}

/// The keys of the locks: in the given region, else in every region where the stack has state, else in the function's region.
async fn keys(request: &ForceUnlockRequest, bucket: &dyn Bucket, deps: &KeeperDeps) -> Result<Vec<String>, Failure> {
    let (stack, prefix) = (&request.stack, request.prefix.as_ref().unwrap_or(&deps.guardrails.default_prefix));
    let at = |region: &str| StackKey::new(prefix, stack, region);
    if let Some(region) = &request.region {
        return Ok(vec![at(region).lock()]);
    }
    let listed = regions_of(bucket, prefix, stack).await.map_err(|error| {
        RunResult::Error.because(format!("the regions of {stack} could not be listed, nothing was removed: {error}"))
    })?;
    for region in listed.iter().filter_map(|stack| stack.region.as_deref()) {
        deps.guardrails.check_region(region)?;
    }
    let mut keys = Vec::new();
    // Only a stack without a regional state can have a legacy lock.
    if !listed.is_empty() && listed.iter().all(|stack| stack.legacy) {
        keys.push(at("").legacy_lock());
    }
    keys.extend(listed.iter().filter_map(|stack| stack.region.as_deref()).map(|region| at(region).lock()));
    if keys.is_empty() {
        keys.push(at(deps.home_region.as_deref().unwrap_or(LAST_RESORT)).lock());
    }
    Ok(keys)
}

/// Checks the request's stack, region and role against the guardrails, and opens its state bucket.
async fn bucket_of(request: &ForceUnlockRequest, deps: &KeeperDeps) -> Result<Arc<dyn Bucket>> {
    // Whether the installation is paused does not matter here.
    deps.guardrails.check_stack(&request.stack)?;
    request.region.as_deref().map_or(Ok(()), |region| deps.guardrails.check_region(region))?;
    deps.guardrails.check_target(request.target.as_ref())?;
    let target = request.target.as_ref();
    let accounts = &deps.services.accounts;
    let at = Caller { target, run_id: SESSION, account: &accounts.account(target, SESSION).await? };
    let name = deps.guardrails.bucket(request.bucket.as_deref(), target);
    let found = accounts.find_bucket(at, name, request.region.as_deref()).await?;
    accounts.open_bucket(at, &found.name, &found.region).await
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use serde_json::json;

    use super::*;
    use crate::lock::acquire::{Attempt, acquire};
    use crate::lock::testing::{Fixture, T, foreign, run};

    fn request(stack: &str) -> ForceUnlockRequest {
        ForceUnlockRequest { stack: stack.into(), region: None, bucket: None, prefix: None, target: None }
    }

    fn keys(locks: &[Unlocked]) -> Vec<&str> {
        locks.iter().map(|lock| lock.key.as_str()).collect()
    }

    async fn unlock(fixture: &Fixture, request: &ForceUnlockRequest) -> ForceUnlockAnswer {
        force_unlock(request, &fixture.deps).await.unwrap()
    }

    #[tokio::test(start_paused = true)]
    async fn a_valid_lock_of_another_owner_is_removed_with_its_old_versions() {
        let fixture = Fixture::new();
        fixture.put_state("S");
        fixture.put_lock("S", &foreign(T + Duration::from_millis(1)).replace("jo@", "jo\\u001b@"));
        let answer = unlock(&fixture, &request("S")).await;
        assert_eq!(keys(&answer.removed), ["cdkd/S/us-west-2/lock.json"]);
        assert_eq!(answer.removed[0].owner.as_deref(), Some("jo @host:1"));
        assert_eq!((fixture.lock("S"), answer.exit_code), (None, 0));
        let versions = fixture.bucket.versions("cdkd/S/us-west-2/lock.json").await.unwrap();
        assert!(versions.iter().all(|version| version.latest), "{versions:?}");
    }

    /// Only force-unlock can remove such a lock.
    #[tokio::test(start_paused = true)]
    async fn a_lock_that_is_not_json_is_removed() {
        let fixture = Fixture::new();
        fixture.put_state("S");
        fixture.put_lock("S", "{");
        assert_eq!(keys(&unlock(&fixture, &request("S")).await.removed), ["cdkd/S/us-west-2/lock.json"]);
        assert_eq!(fixture.lock("S"), None);
    }

    #[tokio::test(start_paused = true)]
    async fn a_run_that_waits_for_an_unreadable_lock_continues_after_its_removal() {
        let fixture = Fixture::new();
        fixture.put_state("S");
        fixture.put_lock("S", "[]");
        let mut waiting = run();
        waiting.options.lock_wait = 40;
        assert_eq!(acquire(&waiting, &fixture.deps.services).await, Attempt::Wait { seconds: 15 });
        unlock(&fixture, &request("S")).await;
        assert_eq!(acquire(&waiting, &fixture.deps.services).await, Attempt::Held);
    }

    #[tokio::test(start_paused = true)]
    async fn a_missing_lock_is_a_success() {
        let fixture = Fixture::new();
        fixture.put_state("S");
        let answer = unlock(&fixture, &request("S")).await;
        assert_eq!((keys(&answer.absent), answer.exit_code), (vec!["cdkd/S/us-west-2/lock.json"], 0));
    }

    /// A stack without state is unlocked in the function's region.
    #[tokio::test(start_paused = true)]
    async fn without_a_region_the_stack_is_unlocked_in_all_its_regions() {
        let fixture = Fixture::new();
        fixture.put("cdkd/S/us-west-2/state.json", "{}");
        fixture.put("cdkd/S/eu-west-1/state.json", "{}");
        fixture.put("cdkd/S~A/eu-west-1/state.json", "{}");
        fixture.put("cdkd/Old/state.json", r#"{"region":"eu-west-1"}"#);
        let absent = async |request: &ForceUnlockRequest| -> Vec<String> {
            unlock(&fixture, request).await.absent.into_iter().map(|lock| lock.key).collect()
        };
        assert_eq!(absent(&request("S")).await, ["cdkd/S/eu-west-1/lock.json", "cdkd/S/us-west-2/lock.json"]);
        let given = ForceUnlockRequest { region: Some("us-west-2".into()), ..request("S") };
        assert_eq!(absent(&given).await, ["cdkd/S/us-west-2/lock.json"]);
        assert_eq!(absent(&request("Old")).await, ["cdkd/Old/lock.json", "cdkd/Old/eu-west-1/lock.json"]);
        assert_eq!(absent(&request("None")).await, ["cdkd/None/eu-central-1/lock.json"]);
        let prefixed = ForceUnlockRequest { prefix: Some(String::new()), ..given };
        assert_eq!(absent(&prefixed).await, ["/S/us-west-2/lock.json"]);
    }

    #[tokio::test(start_paused = true)]
    async fn if_one_region_is_not_allowed_no_lock_is_removed() {
        let mut fixture = Fixture::new();
        let vars = |name: &str| match name {
            "EBB_APP" => Some("ebb".to_owned()),
            "EBB_ALLOWED_REGIONS" => Some("eu-west-1".to_owned()),
            _ => None,
        };
        fixture.deps.guardrails = ebb_engine::guardrails::Guardrails::from_vars(vars).unwrap();
        fixture.put("cdkd/S/us-west-2/state.json", "{}");
        fixture.put("cdkd/S/eu-west-1/state.json", "{}");
        fixture.put_lock("S", &foreign(T));
        for region in [None, Some("us-west-2".to_owned())] {
            let refused = force_unlock(&ForceUnlockRequest { region, ..request("S") }, &fixture.deps).await.unwrap_err();
            assert!(refused.message.contains("AllowedRegions"), "{}", refused.message);
        }
        assert!(fixture.lock("S").is_some());
    }

    #[tokio::test(start_paused = true)]
    async fn if_one_lock_cannot_be_removed_the_others_still_are() {
        let fixture = Fixture::new();
        fixture.put("cdkd/S/us-west-2/state.json", "{}");
        fixture.put("cdkd/S/eu-west-1/state.json", "{}");
        fixture.put("cdkd/S/eu-west-1/lock.json", &foreign(T));
        fixture.put_lock("S", &foreign(T));
        fixture.bucket.rules.deny_delete("cdkd/S/eu-west-1/lock.json");
        let answer = unlock(&fixture, &request("S")).await;
        assert_eq!(
            (keys(&answer.failed), keys(&answer.removed)),
            (vec!["cdkd/S/eu-west-1/lock.json"], vec!["cdkd/S/us-west-2/lock.json"])
        );
        assert_eq!(answer.exit_code, 1);
        assert!(answer.failed[0].message.as_deref().unwrap().contains("Denied"));
    }

    #[tokio::test(start_paused = true)]
    async fn an_invalid_request_names_the_problem_and_removes_nothing() {
        let fixture = Fixture::new();
        fixture.put_state("S");
        fixture.put_lock("S", &foreign(T));
        let role = |arn: &str| json!({"roleArn": arn});
        for (field, value, name, expected) in [
            ("stack", json!("../x"), "InvalidRequest", "`stack` is not"),
            ("region", json!("a/b"), "InvalidRequest", "`region` is not"),
            ("bucket", json!("X"), "InvalidRequest", "`bucket` is not"),
            ("prefix", json!("ebb/runs"), "InvalidRequest", "`prefix` is"),
            ("target", role("x"), "InvalidRequest", "`target.roleArn` is not"),
            ("regoin", json!("us-west-2"), "InvalidRequest", "`regoin` is not a field here; did you mean `region`?"),
            ("target", role("arn:aws:iam::123456789012:role/any"), "Refused", "AllowedTargetRoles"),
        ] {
            let mut payload = json!({"action": "force-unlock", "stack": "S"});
            payload[field] = value;
            let failure = crate::handlers::lock_keeper::answer(payload, &fixture.deps).await.unwrap_err();
            assert!(failure.name == name && failure.message.contains(expected), "{failure:?}");
        }
        assert!(fixture.lock("S").is_some());
    }
}
