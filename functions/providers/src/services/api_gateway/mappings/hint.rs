//! Lets the checks of a sweep read the mappings of all custom domains once a minute, and not once for each stack.
//!
//! An object in the state bucket says which APIs each domain has mapped. A check skips the domains that did not map its API, and
//! reads the others itself. So the hint can hide a mapping that is less than a minute old from a check, but it never causes a
//! refusal or a removal. A delete does not use it.
//!
//! One check claims the reading with a conditional write, and the others wait for it. Otherwise ten stacks would read everything
//! at once, and throttle each other. After any trouble with the object, a check reads by itself what it does not know.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ebb_model::cdkd::keys::sweep_hints;
use ebb_model::{BucketError, Instant, Put, When};
use serde::{Deserialize, Serialize};

use super::bookmark::Bookmark;
use super::domains::{Domain, Domains};
use crate::blockers::shared_reads::SharedReads;
use crate::prelude::*;

/// The version of the stored form. Ebb neither uses nor overwrites a hint of another one.
const VERSION: u64 = 1;
/// How long a reading counts, from its beginning.
const LASTS: Duration = Duration::from_mins(1);
/// A check reads for ten seconds at most. After this time, its worker has probably been killed.
const CLAIM_LASTS: Duration = Duration::from_secs(15);
/// The time between two looks at a hint that another check has claimed.
const POLL: Duration = Duration::from_secs(1);

#[serde_with::skip_serializing_none]
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Hint {
    version: u64,
    /// When a check began a reading that it has not stored yet.
    claimed_at: Option<Instant>,
    /// By [`Domain::key`]. A reading that is throttled or out of time stores what it has, and the next check continues it.
    domains: BTreeMap<String, Reading>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Reading {
    began_at: Instant,
    apis: BTreeSet<String>,
}

impl Reading {
    /// Says whether the reading began less than a minute ago, and so is still valid.
    fn counts(&self, now: Instant) -> bool {
        now.abs_diff(self.began_at) < LASTS
    }
}

impl Hint {
    fn empty() -> Self {
        Hint { version: VERSION, claimed_at: None, domains: BTreeMap::new() }
    }

    /// Reads a stored hint, or returns `None` if it is malformed or of another version.
    fn parse(body: &[u8]) -> Option<Self> {
        serde_json::from_slice(body).ok().filter(|hint: &Hint| hint.version == VERSION)
    }

    /// The APIs that the domain mapped within the last minute. `None` if that is unknown.
    pub(super) fn apis(&self, domain: &Domain, now: Instant) -> Option<&BTreeSet<String>> {
        self.domains.get(&domain.key()).filter(|reading| reading.counts(now)).map(|reading| &reading.apis)
    }

    /// Says whether a check has begun a reading within the last 15 seconds, and has not stored it yet.
    fn is_claimed(&self, now: Instant) -> bool {
        self.claimed_at.is_some_and(|at| now.abs_diff(at) < CLAIM_LASTS)
    }
}

/// What the sweep knows about the `wanted` domains. Outside the checks of a sweep, that is nothing.
pub(super) async fn known_to_sweep(
    wanted: &[&Domain],
    bookmark: &Bookmark,
    api_gateway: &Domains,
    cx: &Cx<'_>,
) -> Result<Arc<Hint>> {
    let sweep_id = match cx.run.sweep_id() {
        Some(sweep_id) if SharedReads::are_offered(cx) && !wanted.is_empty() => sweep_id,
        _ => return Ok(Arc::new(Hint::empty())),
    };
    let key = format!("{}mappings-{}.json", sweep_hints(&cx.run.prefix, sweep_id), cx.run.region);
    let file = HintFile { key, wanted, may_wait: !bookmark.is_stalled, api_gateway, cx };
    let read = async {
        Ok(file.read_or_renew().await.unwrap_or_else(|error| {
            tracing::warn!(%error, "the check cannot use the sweep's hint, and reads the mappings itself");
            Hint::empty()
        }))
    };
    SharedReads::from_context(cx).once("the hint of the mappings".to_owned(), read).await
}

struct HintFile<'a> {
    key: String,
    wanted: &'a [&'a Domain],
    may_wait: bool,
    api_gateway: &'a Domains,
    cx: &'a Cx<'a>,
}

impl HintFile<'_> {
    /// Returns the stored hint. If that lacks a wanted domain, this check claims and renews it, or waits for the one that has the
    /// claim. The hint can be incomplete if there is no time left or the check may not wait.
    async fn read_or_renew(&self) -> Result<Hint, BucketError> {
        let cx = self.cx;
        loop {
            let (hint, when) = match cx.bucket.get(&self.key).await? {
                None => (Some(Hint::empty()), When::Absent),
                Some(object) => (Hint::parse(&object.body), When::Unchanged(object.etag)),
            };
            let Some(mut hint) = hint else { return Ok(Hint::empty()) };
            let now = cx.clock.now();
            if !cx.has_time() || self.wanted.iter().all(|domain| hint.apis(domain, now).is_some()) {
                return Ok(hint);
            }
            if !hint.is_claimed(now) {
                hint.claimed_at = Some(now);
                match self.write(&hint, when).await {
                    Ok(etag) => return Ok(self.renew(hint, now, etag).await),
                    Err(error) if error.kind.is_race() => {}
                    Err(error) => return Err(error),
                }
            }
            if !self.may_wait {
                return Ok(hint);
            }
            cx.clock.sleep(POLL).await;
        }
    }

    /// Reads the domains that the hint lacks, stores them, and gives the claim up.
    async fn renew(&self, mut hint: Hint, began_at: Instant, etag: String) -> Hint {
        hint.domains.retain(|_, reading| reading.counts(began_at));
        for domain in self.wanted {
            if hint.domains.contains_key(&domain.key()) || !self.cx.has_time() {
                continue;
            }
            // The search gets the same error from the shared reads, and deals with it.
            let Ok(mappings) = self.api_gateway.mappings(domain).await else { break };
            let apis = mappings.iter().filter_map(|mapping| mapping.api.clone()).collect();
            hint.domains.insert(domain.key(), Reading { began_at, apis });
        }
        hint.claimed_at = None;
        if let Err(error) = self.write(&hint, When::Unchanged(etag)).await {
            tracing::warn!(%error, "the hint of the mappings was not stored");
        }
        hint
    }

    /// Stores the hint under the condition `when`, and returns its new ETag.
    async fn write(&self, hint: &Hint, when: When) -> Result<String, BucketError> {
        self.cx.bucket.put(&self.key, Put::json(json!(hint).to_string()), when).await
    }
}
