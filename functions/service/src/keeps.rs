//! `keep`, `release` and `dismiss`, for the command `ebb`. The dashboard's function cannot do them for another account, because no target role
//! trusts it.

use ebb_api::keeps::{KeepReply, KeepRequest, ReleaseRequest, Released};
use ebb_api::leftovers::dismiss::{DismissRequest, Dismissed};
use ebb_api::query::Place;
use ebb_model::{Result, StackRef};
use ebb_runtime::places::OpenPlace;
use ebb_store::keeps;
use ebb_store::keeps::{Ending, UnreadKeep};

use crate::deps::KeeperDeps;

/// Checks the request and writes the keep of its stack. `unread` says what happens to an earlier keep that cannot be read.
pub(crate) async fn keep(request: &KeepRequest, unread: UnreadKeep, deps: &KeeperDeps) -> Result<KeepReply> {
    request.check()?;
    let KeepRequest { place, stack, .. } = request;
    let (place, clock) = (open(place, stack, "keep", deps).await?, &*deps.services.clock);
    keeps::write(&*place.bucket, clock, &place.key(&stack.stack, &stack.region), request.kept(clock.now())?, unread).await
}

/// Ends the keep of a stack, whoever has written it.
pub(crate) async fn release(ReleaseRequest { place, stack }: &ReleaseRequest, deps: &KeeperDeps) -> Result<Released> {
    let place = open(place, stack, "release", deps).await?;
    keeps::release(&*place.bucket, &*deps.services.clock, &place.key(&stack.stack, &stack.region), Ending::Any).await
}

/// Dismisses the leftovers of a stack whose keys are in `entries`.
pub(crate) async fn dismiss(DismissRequest { place, stack, entries }: &DismissRequest, deps: &KeeperDeps) -> Result<Dismissed> {
    let place = open(place, stack, "dismiss", deps).await?;
    let key = place.key(&stack.stack, &stack.region);
    let answer = Box::pin(deps.saver(&*place.bucket).dismiss(&key, |entry| entries.contains(&entry.key()))).await?;
    tracing::info!(stack = %stack.stack, region = %stack.region, dismissed = answer.dismissed, "leftovers dismissed");
    Ok(answer)
}

/// Checks the stack's name and region, and opens the state bucket of `place`.
async fn open(place: &Place, stack: &StackRef, session: &str, deps: &KeeperDeps) -> Result<OpenPlace> {
    place.check_stack(&stack.stack, Some(&stack.region))?;
    OpenPlace::open(place, Some(&stack.region), session, &deps.services, &deps.guardrails).await
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use serde_json::{Value, json};

    use crate::lock::testing::{Fixture, T, foreign};

    async fn keep(stack: &str, ms: u64, fixture: &Fixture) -> Option<Value> {
        let stack = json!({"stack": stack, "region": "us-west-2"});
        let request = json!({"action": "keep", "place": {}, "stack": stack, "ms": ms, "who": "Ana", "why": "demo"});
        crate::handlers::lock_keeper::answer(ebb_api::protocol::signed(request), &fixture.deps).await.ok()
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_stack_without_a_state_and_a_lock_counts_as_deleted() {
        let fixture = Fixture::new();
        fixture.put_state("Unreadable");
        fixture.put_lock("FirstDeployment", &foreign(T + Duration::from_secs(1)));
        for (stack, is_deleted) in [("Gone", json!(true)), ("Unreadable", Value::Null), ("FirstDeployment", Value::Null)] {
            for (ms, result) in [(7_200_000, "Kept"), (3_600_000, "KeptLonger")] {
                let answer = keep(stack, ms, &fixture).await.unwrap();
                assert_eq!((&answer["result"], &answer["isDeleted"]), (&json!(result), &is_deleted), "{stack}");
            }
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_keep_of_ten_minutes_writes_nothing() {
        let fixture = Fixture::new();
        assert_eq!(keep("Shop", 604_800, &fixture).await, None);
        assert!(fixture.bucket.memory.snapshot().is_empty());
    }
}
