//! The request that removes a lock, and the lock-keeper's answer.

use ebb_model::StackRef;
use ebb_model::request::ForceUnlockRequest;
use serde::{Deserialize, Serialize};

use super::query::Place;
use crate::payload::KeeperRequest;

impl KeeperRequest {
    /// Returns the request that removes the lock of this stack, whoever holds it.
    pub fn unlock(stack: &StackRef, Place { bucket, prefix, target }: Place) -> Self {
        let StackRef { stack, region } = stack.clone();
        KeeperRequest::ForceUnlock(ForceUnlockRequest { stack, region: Some(region), bucket, prefix, target })
    }
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Unlocked {
    pub key: String,
    /// The lock's holder, safe to display.
    pub owner: Option<String>,
    /// The holder's operation, safe to display.
    pub operation: Option<String>,
    /// Why the lock, or an old version of it, could not be removed.
    pub message: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ForceUnlockAnswer {
    pub removed: Vec<Unlocked>,
    pub absent: Vec<Unlocked>,
    pub failed: Vec<Unlocked>,
    /// 1 if a lock could not be removed, else 0.
    pub exit_code: u8,
}
