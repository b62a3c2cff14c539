//! The lock-keeper renews the locks of a run. For a person, it also removes a lock, keeps and releases a stack, dismisses
//! leftovers, saves data and undoes that. The Lambda function and the simulation both call [`handle`].

pub use ebb_api::lock::{ForceUnlockAnswer, Unlocked};
use ebb_api::payload::{KeeperRequest, RenewAnswer};
use ebb_api::protocol;
use ebb_model::request::ForceUnlockRequest;
use ebb_runtime::lambda::write;
use ebb_runtime::{Failure, lambda};
use ebb_store::keeps::UnreadKeep;
use serde_json::Value;

use crate::deps::KeeperDeps;
use crate::lock::{force_unlock, renew};
use crate::saving::{restore, undo};
use crate::{keeps, saving};

/// Checks the protocol number of a payload of Lambda, and answers it. A renewal of another protocol tells the keeper to end.
pub async fn answer(mut payload: Value, deps: &KeeperDeps) -> Result<Value, Failure> {
    if payload["action"] == "force-unlock" {
        // A person writes this documented request, so it needs no number, and its errors say how to correct it.
        protocol::verify(&mut payload).ok();
        return handle(KeeperRequest::ForceUnlock(ForceUnlockRequest::parse(&payload)?), deps).await;
    }
    let is_renewal = payload["action"] == "renew";
    match lambda::verified(payload) {
        Ok(payload) => handle(lambda::read(payload)?, deps).await,
        // A keeper repeats a failed renewal for two days. When its teardown has failed, a new keeper settles the run.
        Err(_) if is_renewal => write(&RenewAnswer::End),
        Err(failure) => Err(failure),
    }
}

/// Carries out one request to the lock-keeper, and returns its answer as JSON.
pub async fn handle(request: KeeperRequest, deps: &KeeperDeps) -> Result<Value, Failure> {
    match request {
        KeeperRequest::Renew { execution, run } => write(&renew::renew(&execution, run, deps).await?),
        KeeperRequest::ForceUnlock(request) => write(&force_unlock::force_unlock(&request, deps).await?),
        KeeperRequest::Keep(request) => write(&keeps::keep(&request, UnreadKeep::Replace, deps).await?),
        KeeperRequest::Dismiss(request) => write(&keeps::dismiss(&request, deps).await?),
        KeeperRequest::Retain(request) => write(&Box::pin(saving::retain(&request, deps)).await?),
        KeeperRequest::UndoRetain(request) => write(&Box::pin(undo::undo(&request, deps)).await?),
        KeeperRequest::SaveForRestore(request) => write(&Box::pin(restore::save(&request, deps)).await?),
        KeeperRequest::EndRestore(request) => write(&Box::pin(restore::end(&request, deps)).await?),
        KeeperRequest::Release(request) => write(&keeps::release(&request, deps).await?),
    }
}
