//! The simulated state bucket: S3's semantics, and the faults that can happen between the client and S3. One of them is a 412 for
//! the retry of a write that had succeeded, but whose reply was lost.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use ebb_model::time::millis;
use ebb_model::{Bucket, BucketError, BucketErrorKind, Listing, Object, Put, Version, When};

use super::scenario::Denial;
use super::world::{ACTOR, Actor, Sim, actor};

/// The bucket through one client.
pub struct SimBucket {
    sim: Arc<Sim>,
    /// Whether faults are injected.
    faulty: bool,
}

/// What happens to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Delivery {
    Answered,
    /// 503: it has no effect.
    Unavailable,
    /// It takes effect, but its reply is lost.
    Lost,
    /// It is lost.
    NeverArrived,
    /// It takes effect after the client gave up.
    Late(Duration),
    /// 409.
    Conflict,
    /// It takes effect, its reply is lost, and the client's retry finds the change.
    Retried,
    /// 403.
    Denied,
}

impl SimBucket {
    /// A client with faults, for the functions.
    pub fn new(sim: Arc<Sim>) -> Self {
        SimBucket { sim, faulty: true }
    }

    /// A client without faults, for cdkd, whose faults are not tested here.
    pub fn reliable(sim: Arc<Sim>) -> Self {
        SimBucket { sim, faulty: false }
    }

    fn error(&self, kind: BucketErrorKind, operation: &'static str, key: &str) -> BucketError {
        let code = format!("Simulated{kind:?}");
        BucketError { kind, operation, key: key.to_owned(), code, message: "in the simulation".to_owned() }
    }

    /// Sends a request and draws what happens to it.
    async fn sent(&self, operation: &'static str, key: &str, mutates: bool, conditional: bool) -> Delivery {
        let (sim, rates, rng) = (&self.sim, &self.sim.scenario.rates, &self.sim.rng.bucket);
        sim.count("bucket requests");
        sim.sleep(rng.millis(3, 40)).await;
        if !self.faulty {
            return Delivery::Answered;
        }
        if let Some(denial) = sim.scenario.denials.iter().find(|denial| denial.holds(millis(sim.elapsed()), operation, key)) {
            if denial.until.is_some() {
                sim.fault("access denied for a while");
            } else {
                sim.fault("access denied for good");
            }
            return Delivery::Denied;
        }
        if sim.account.get().is_some_and(|account| account.denies(operation, key)) {
            return Delivery::Denied;
        }
        if rng.chance(sim.fault_rate(rates.bucket_slow)) {
            sim.fault("bucket slow");
            sim.sleep(rng.millis(200, 18_000)).await;
        }
        if rng.chance(sim.fault_rate(rates.bucket_unavailable)) {
            sim.fault("bucket unavailable");
            sim.sleep(rng.millis(100, 15_000)).await;
            return Delivery::Unavailable;
        }
        if rng.chance(sim.fault_rate(rates.bucket_lost)) {
            let delivery = match rng.below(if mutates { if conditional { 4 } else { 3 } } else { 1 }) {
                0 => Delivery::NeverArrived,
                1 => Delivery::Lost,
                2 => Delivery::Late(rng.millis(0, 10_000)),
                _ => Delivery::Retried,
            };
            sim.fault(match delivery {
                Delivery::NeverArrived => "bucket: request lost",
                Delivery::Lost => "bucket: reply lost",
                Delivery::Late(_) => "bucket: request late",
                _ => "bucket: retry after a lost reply",
            });
            return delivery;
        }
        if conditional && rng.chance(sim.fault_rate(rates.bucket_conflict)) {
            sim.fault("bucket conflict (409)");
            return Delivery::Conflict;
        }
        Delivery::Answered
    }

    /// The time that a reply takes.
    async fn answered(&self) {
        self.sim.sleep(self.sim.rng.bucket.millis(2, 30)).await;
    }

    /// The error that the client gets for a failed request.
    async fn failed(&self, delivery: Delivery, operation: &'static str, key: &str) -> BucketError {
        let kind = match delivery {
            Delivery::Unavailable => BucketErrorKind::Unavailable,
            Delivery::Conflict => BucketErrorKind::Conflict,
            Delivery::Denied => BucketErrorKind::Denied,
            _ => {
                // The SDK waits and tries again; one operation ends within 20 s.
                self.sim.sleep(self.sim.rng.bucket.millis(500, 18_000)).await;
                BucketErrorKind::Unknown
            }
        };
        self.answered().await;
        self.error(kind, operation, key)
    }
}

/// Applies a write or delete, and checks the invariants.
async fn effect(sim: &Arc<Sim>, actor: &Actor, key: &str, change: Change) -> Result<Option<String>, BucketError> {
    let before = sim.bucket.get(key).await?.map(|object| object.body);
    let result = match change {
        Change::Put(put, when) => sim.bucket.put(key, put, when).await.map(Some),
        Change::Delete(when) => sim.bucket.delete(key, when).await.map(|()| None),
    };
    if result.is_ok() {
        let after = sim.bucket.get(key).await?.map(|object| object.body);
        sim.truth.bucket_changed(sim, actor, key, before.as_deref(), after.as_deref());
    }
    result
}

enum Change {
    Put(Put, When),
    Delete(When),
}

impl SimBucket {
    async fn change(&self, operation: &'static str, key: &str, change: Change) -> Result<Option<String>, BucketError> {
        let (sim, actor) = (&self.sim, actor());
        let conditional = matches!(&change, Change::Put(_, when) | Change::Delete(when) if *when != When::Always);
        let delivery = self.sent(operation, key, true, conditional).await;
        match delivery {
            Delivery::Answered => {
                let result = effect(sim, &actor, key, change).await;
                self.answered().await;
                result
            }
            Delivery::Lost => {
                let _ = effect(sim, &actor, key, change).await;
                Err(self.failed(delivery, operation, key).await)
            }
            Delivery::Retried => {
                let first = match change {
                    Change::Put(put, when) => {
                        let first = effect(sim, &actor, key, Change::Put(put.clone(), when.clone())).await;
                        self.sim.sleep(self.sim.rng.bucket.millis(500, 8_000)).await;
                        first.and(effect(sim, &actor, key, Change::Put(put, when)).await)
                    }
                    Change::Delete(when) => {
                        let first = effect(sim, &actor, key, Change::Delete(when.clone())).await;
                        self.sim.sleep(self.sim.rng.bucket.millis(500, 8_000)).await;
                        first.and(effect(sim, &actor, key, Change::Delete(when)).await)
                    }
                };
                self.answered().await;
                first
            }
            Delivery::Late(after) => {
                let (sim, key, actor) = (self.sim.clone(), key.to_owned(), actor.clone());
                // The client gives up after at most 18 s. The request arrives at most 10 s later.
                let error = self.failed(delivery, operation, &key).await;
                tokio::spawn(ACTOR.scope(actor.clone(), async move {
                    sim.sleep(after).await;
                    let succeeded = effect(&sim, &actor, &key, change).await.is_ok();
                    sim.event(|| format!("a late request on {key} arrives, success: {succeeded}"));
                }));
                Err(error)
            }
            Delivery::NeverArrived | Delivery::Unavailable | Delivery::Conflict | Delivery::Denied => {
                Err(self.failed(delivery, operation, key).await)
            }
        }
    }
}

#[async_trait]
impl Bucket for SimBucket {
    fn name(&self) -> &str {
        self.sim.bucket.name()
    }

    async fn get(&self, key: &str) -> Result<Option<Object>, BucketError> {
        match self.sent("GetObject", key, false, false).await {
            Delivery::Answered => {
                let mut object = self.sim.bucket.get(key).await;
                if let (Some(account), Ok(Some(object))) = (self.sim.account.get(), &mut object) {
                    object.last_modified = account.written_at(key);
                    if key.starts_with("ebb/retained/") {
                        let versions = self.sim.bucket.versions_under(key).await?;
                        object.last_modified = versions.first().map(|newest| newest.written_at.start_of(Duration::from_secs(1)));
                    }
                }
                let served = self.sim.now();
                self.answered().await;
                if let Ok(object) = &object {
                    self.sim.truth.bucket_read(&actor(), key, object.as_ref().map(|o| &*o.body), served);
                }
                object
            }
            delivery => Err(self.failed(delivery, "GetObject", key).await),
        }
    }

    async fn put(&self, key: &str, put: Put, when: When) -> Result<String, BucketError> {
        Ok(self.change("PutObject", key, Change::Put(put, when)).await?.unwrap_or_default())
    }

    async fn delete(&self, key: &str, when: When) -> Result<(), BucketError> {
        self.change("DeleteObject", key, Change::Delete(when)).await.map(drop)
    }

    async fn list(&self, prefix: &str, next: Option<&str>, limit: usize) -> Result<Listing, BucketError> {
        match self.sent("ListObjectsV2", prefix, false, false).await {
            Delivery::Answered => {
                let page = self.sim.bucket.list(prefix, next, limit).await;
                self.answered().await;
                page
            }
            delivery => Err(self.failed(delivery, "ListObjectsV2", prefix).await),
        }
    }

    async fn top_folders(&self) -> Result<Vec<String>, BucketError> {
        match self.sent("ListObjectsV2", "", false, false).await {
            Delivery::Answered => {
                let folders = self.sim.bucket.top_folders().await;
                self.answered().await;
                folders
            }
            delivery => Err(self.failed(delivery, "ListObjectsV2", "").await),
        }
    }

    async fn get_version(&self, key: &str, id: &str) -> Result<Option<Object>, BucketError> {
        match self.sent("GetObject", key, false, false).await {
            Delivery::Answered => self.sim.bucket.get_version(key, id).await,
            delivery => Err(self.failed(delivery, "GetObject", key).await),
        }
    }

    async fn versions_under(&self, prefix: &str) -> Result<Vec<Version>, BucketError> {
        match self.sent("ListObjectVersions", prefix, false, false).await {
            Delivery::Answered => self.sim.bucket.versions_under(prefix).await,
            delivery => Err(self.failed(delivery, "ListObjectVersions", prefix).await),
        }
    }

    async fn delete_versions(&self, versions: &[Version]) -> Result<Vec<Version>, BucketError> {
        let key = versions.first().map(|version| version.key.clone()).unwrap_or_default();
        match self.sent("DeleteObjects", &key, true, false).await {
            Delivery::Answered => self.sim.bucket.delete_versions(versions).await,
            delivery => Err(self.failed(delivery, "DeleteObjects", &key).await),
        }
    }

    async fn presign_put(&self, key: &str, expires: Duration) -> Result<String, BucketError> {
        self.sim.bucket.presign_put(key, expires).await
    }
}

impl Denial {
    /// Whether it denies `operation` on `key` now.
    fn holds(&self, elapsed: u64, operation: &str, key: &str) -> bool {
        elapsed >= self.from
            && self.until.is_none_or(|until| elapsed < until)
            && self.operation == operation
            && key.ends_with(self.suffix)
    }
}
