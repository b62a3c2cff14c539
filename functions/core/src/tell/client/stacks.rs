//! What the command learns about the stacks of a place.

use serde::{Deserialize, Serialize};

use crate::lock::Reading;
use crate::stays::kept::Kept;
use crate::{Millis, Object, RunError};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stacks {
    pub account: String,
    pub bucket: String,
    pub prefix: String,
    /// By name and region. A nested stack counts as a part of its root.
    pub stacks: Vec<ListedStack>,
    /// About guardrails that may not protect what the app's owner thinks.
    #[serde(default)]
    pub warnings: Vec<String>,
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ListedStack {
    pub stack: String,
    /// Empty if it is not known.
    pub region: String,
    pub owner: Option<String>,
    /// `None` if its state cannot be read.
    pub resources: Option<usize>,
    pub last_modified: Option<Millis>,
    /// Everything that a teardown would meet, the most important first. Empty for an ordinary stack.
    pub status: Vec<Standing>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "camelCase")]
pub enum Standing {
    /// Its state, or that of a nested stack, cannot be read.
    Unreadable {
        error: RunError,
    },
    Locked {
        lock: HeldLock,
    },
    /// `kept` is `None` if the object that says until when cannot be read.
    Kept {
        kept: Option<Kept>,
    },
    /// A guardrail refuses every teardown.
    Protected {
        why: String,
    },
    /// Only cdkd can delete it.
    NeedsCdkd {
        why: String,
    },
    /// A teardown has deleted a part of it.
    DeletedInPart,
}

/// A stack in one region.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FoundStack {
    pub region: String,
    pub lock: Option<HeldLock>,
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HeldLock {
    /// Empty if the lock names none, or cannot be read.
    pub owner: String,
    pub operation: String,
    pub since: Option<Millis>,
    pub expires_at: Option<Millis>,
    pub is_expired: bool,
    /// Whether a teardown of Ebb holds it, or the keeper that ends one.
    pub is_of_ebb: bool,
    /// It changes when the owner renews the lock.
    pub etag: String,
}

impl HeldLock {
    pub fn of(object: &Object, now: Millis) -> HeldLock {
        let etag = object.etag.clone();
        let Reading::Lock(lock) = Reading::of(&object.body) else { return HeldLock { etag, ..HeldLock::default() } };
        HeldLock {
            since: lock.timestamp,
            expires_at: lock.expires_at,
            is_expired: lock.expired(now, object.date),
            is_of_ebb: lock.is_held_by_ebb(),
            owner: lock.owner,
            operation: lock.operation,
            etag,
        }
    }
}
