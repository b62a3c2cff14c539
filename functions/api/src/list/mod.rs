//! The view of the stacks of a place. The dashboard and `ebb list` only render it.

pub mod search;

use std::time::Duration;

use ebb_engine::RunOutput;
use ebb_engine::keeps::Kept;
use ebb_engine::lock::Reading;
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_model::{Instant, Object, RunError};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stacks {
    pub account: String,
    pub bucket: String,
    pub prefix: String,
    /// By name and region. A nested stack counts as a part of its root.
    pub stacks: Vec<ListedStack>,
    /// About guardrails that may not protect what Ebb's administrator thinks.
    #[serde(default)]
    pub warnings: Vec<String>,
    /// Schedules that delete nothing, and what Ebb could not find out.
    #[serde(default)]
    pub notes: Vec<String>,
    /// The leftovers for which a sweep has called a person, and that still need attention.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stuck: Vec<StuckLeftover>,
    /// The locks that no entry of `stacks` shows.
    #[serde(rename = "otherLocks", default, skip_serializing_if = "Vec::is_empty")]
    pub other_locks: Vec<OtherLock>,
    #[serde(rename = "savedData", default, skip_serializing_if = "Vec::is_empty")]
    pub saved_data: Vec<super::saving::saved::SavedInStack>,
}

/// A lock that is held, of a stack without an entry of its own. For example, a first deployment takes its lock before it
/// writes a state or any event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OtherLock {
    pub stack: String,
    pub region: String,
    pub lock: HeldLock,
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
    pub last_modified: Option<Instant>,
    /// The time from which its age counts.
    pub last_push_at: Option<Instant>,
    /// Everything that a teardown would meet, the most important first. Empty for an ordinary stack.
    pub status: Vec<Standing>,
    /// Whether its first deployment has written no state: it has failed, was cancelled, or still runs.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_without_state: bool,
    /// Whether its cdkd may be too old to record `terminationProtection`, and nothing else protects it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub may_hide_protection: bool,
    /// The fields of its states that Ebb does not know.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unknown_fields: Vec<String>,
    /// What sweeps and schedules do with it.
    pub next: Option<Next>,
    /// A sweep has announced it, but spares it with this stack, which stays on purpose. That needs it, or is of the same preview.
    pub stays_with: Option<String>,
    pub pull_request: Option<super::previews::PullRequestOfStack>,
    /// The teardown that runs now.
    pub deleting: Option<Deleting>,
    /// The teardown that has failed, as long as that needs attention.
    pub last_teardown: Option<LastTeardown>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Next {
    /// A sweep has named it in its notice, and deletes it unless it is kept or changed before.
    Announced { sweep: String, at: Instant },
    /// The first start of a schedule that chooses it, if nothing changes until then.
    Scheduled {
        schedule: String,
        at: Instant,
        announced_at: Option<Instant>,
        /// Whether the forecast has left out the leftovers of other stacks, which can put the start off.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        is_earliest: bool,
    },
    /// Only for a leftover: the schedule deletes it when nothing needs it any more, and Ebb cannot tell when that is.
    Needed { schedule: String, why: String },
    /// No schedule will choose it. `is_problem` if a sweep leaves it although nobody has decided that.
    Stays { why: String, is_problem: bool },
    /// Ebb cannot tell what a schedule does.
    Unknown,
}

impl Next {
    /// Returns when a sweep or a schedule begins the delete, or `None` if none will or Ebb cannot tell when.
    pub fn deletes_at(&self) -> Option<Instant> {
        match self {
            Next::Announced { at, .. } | Next::Scheduled { at, .. } => Some(*at),
            Next::Needed { .. } | Next::Stays { .. } | Next::Unknown => None,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deleting {
    pub execution: String,
    /// `None` until its first plan.
    pub progress: Option<HowFar>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HowFar {
    pub deleted: usize,
    pub resources: usize,
    /// The typical time until the end.
    #[serde(rename = "leftMs", with = "ebb_model::time::optional_millis", default)]
    pub time_left: Option<Duration>,
}

/// A teardown that has left the stack.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LastTeardown {
    pub execution: String,
    pub ended_at: Instant,
    /// Whether it has tried a delete.
    pub has_begun: bool,
    /// Whether Step Functions has ended it, and no person.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub timed_out: bool,
    /// If a sweep has chosen the stack for its age: the `lastModified` of its state at that time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub due_state: Option<Instant>,
    /// Its request, or that of a later refusal, if that names [other stacks that a lock has stopped](ebb_model::request::context::RequestContext::other_locks).
    #[serde(rename = "requestBesideLocks")]
    #[serde(default, skip_serializing_if = "Option::is_none", with = "ebb_model::request::json::optional")]
    pub request_with_other_locks: Option<ebb_model::Request>,
    /// Whether someone has since pushed one of the stacks of that request.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_other_deployed: bool,
    /// Its output, without effects and warnings.
    pub output: RunOutput,
}

// An output comes from JSON, which has no NaN.
impl Eq for LastTeardown {}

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
        /// The key of that object, if someone has written it by hand under a name that a release does not remove.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        object: Option<String>,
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
    pub since: Option<Instant>,
    pub expires_at: Option<Instant>,
    pub is_expired: bool,
    /// Whether a teardown of Ebb holds it, or the keeper that ends one.
    pub is_of_ebb: bool,
    /// It changes when the owner renews the lock.
    pub etag: String,
}

impl HeldLock {
    /// Whether it cannot be read. Only `ebb unlock` removes such a lock.
    pub fn never_expires(&self) -> bool {
        !self.is_expired && self.expires_at.is_none()
    }

    /// Describes the lock in an object of the bucket. One that cannot be read has only its ETag, and never expires.
    pub fn from_object(object: &Object, now: Instant) -> HeldLock {
        let etag = object.etag.clone();
        let Reading::Lock(lock) = Reading::parse(&object.body) else { return HeldLock { etag, ..HeldLock::default() } };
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

impl ListedStack {
    pub fn is_deleted_in_part(&self) -> bool {
        self.status.contains(&Standing::DeletedInPart)
    }

    pub fn is_kept(&self) -> bool {
        self.status.iter().any(|standing| matches!(standing, Standing::Kept { .. }))
    }

    /// Says whether the stack has a keep that a release does not end.
    pub fn has_misnamed_keep(&self) -> bool {
        self.status.iter().any(|standing| matches!(standing, Standing::Kept { object: Some(_), .. }))
    }

    /// Returns when the stack's keep ends. `None` if it is not kept, and also for a keep that cannot be read.
    pub fn kept_until(&self) -> Option<Instant> {
        self.status.iter().find_map(|standing| match standing {
            Standing::Kept { kept, .. } => Some(kept.as_ref()?.until),
            _ => None,
        })
    }

    /// Says whether a guardrail refuses every teardown of the stack.
    pub fn is_protected(&self) -> bool {
        self.status.iter().any(|standing| matches!(standing, Standing::Protected { .. }))
    }

    pub fn lock(&self) -> Option<&HeldLock> {
        self.status.iter().find_map(|standing| if let Standing::Locked { lock } = standing { Some(lock) } else { None })
    }

    /// When a sweep or a schedule begins to delete it.
    pub fn goes_at(&self) -> Option<Instant> {
        self.next.as_ref()?.deletes_at()
    }
}
