//! Checks what every [`Bucket`] must do. The same checks run in memory, on an emulator and on S3, with and without versioning.
//! The name of each check says what the bucket does.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ebb_model::{Bucket, BucketError, BucketErrorKind, Put, Span, When};
use futures::future::{BoxFuture, join_all};

use crate::purge;

type Outcome<T = ()> = Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// Runs every check under `prefix`, even if some fail. An error means that the clean-up failed.
///
/// The checks run at the same time, each in its own folder. One after the other, they would outlast a function if the bucket is far away.
pub async fn checks(bucket: &dyn Bucket, prefix: &str) -> Outcome<Vec<(&'static str, Outcome)>> {
    let mut checks = Checks { bucket, prefix, names: Vec::new(), steps: Vec::new(), keys: BTreeSet::new() };
    add_all(&mut checks);
    let Checks { names, steps, keys, .. } = checks;
    let outcomes = join_all(steps).await;
    clean(bucket, &format!("{prefix}/"), &keys).await?;
    Ok(names.into_iter().zip(outcomes).collect())
}

/// Whether the bucket stores old versions. Without versioning, or while it is suspended, S3 gives a new object the version `null`:
/// <https://docs.aws.amazon.com/AmazonS3/latest/userguide/AddingObjectstoVersionSuspendedBuckets.html>
pub async fn is_versioned(bucket: &dyn Bucket, prefix: &str) -> Result<bool, BucketError> {
    let key = format!("{prefix}/versioned");
    bucket.put(&key, Put::json("{}"), When::Always).await?;
    let versions = bucket.versions(&key).await?;
    bucket.delete_versions(&versions).await?;
    Ok(versions.iter().any(|version| version.id != "null"))
}

/// Deletes the objects, versions and markers of `keys`, and nothing else in `folder`.
async fn clean(bucket: &dyn Bucket, folder: &str, keys: &BTreeSet<String>) -> Outcome {
    let listed = bucket.list(folder, None, keys.len()).await?;
    let deletes: Vec<_> =
        listed.keys.iter().filter(|key| keys.contains(*key)).map(|key| bucket.delete(key, When::Always)).collect();
    let deleted = join_all(deletes).await;
    deleted.into_iter().collect::<Result<(), BucketError>>()?;
    let mut versions = bucket.versions_under(folder).await?;
    versions.retain(|version| keys.contains(&version.key));
    let left = bucket.delete_versions(&versions).await?;
    ensure(left.is_empty(), || format!("{} versions under {folder} cannot be removed", left.len()))
}

/// The objects that the checks write. Some names look different in an encoded listing.
const KEYS: [&str; 6] = ["a", "b", "b.bak", "c d+e%25", "d/é", "lock.json"];

/// The folder of one check.
#[derive(Clone, Copy)]
struct CheckFolder<'a> {
    bucket: &'a dyn Bucket,
    prefix: &'a str,
    number: usize,
}

impl CheckFolder<'_> {
    fn key(&self, name: &str) -> String {
        format!("{}/{}/{name}", self.prefix, self.number)
    }

    async fn put(&self, name: &str, body: &'static str, when: When) -> Result<String, BucketError> {
        self.bucket.put(&self.key(name), Put::json(body), when).await
    }

    async fn write(&self, name: &str, body: &'static str) -> Outcome<String> {
        Ok(self.put(name, body, When::Always).await?)
    }

    async fn body(&self, name: &str) -> Outcome<Option<String>> {
        let object = self.bucket.get(&self.key(name)).await?;
        Ok(object.map(|object| String::from_utf8_lossy(&object.body).into_owned()))
    }

    async fn span(&self, name: &str, etag: &str, first: u64, last: u64) -> Outcome<Option<String>> {
        let span = Span { etag: etag.to_owned(), first, last };
        let bytes = self.bucket.get_span(&self.key(name), &span).await?;
        Ok(bytes.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()))
    }
}

struct Checks<'a> {
    bucket: &'a dyn Bucket,
    prefix: &'a str,
    names: Vec<&'static str>,
    /// Each begins when it is awaited.
    steps: Vec<BoxFuture<'a, Outcome>>,
    /// All that they may write.
    keys: BTreeSet<String>,
}

impl<'a> Checks<'a> {
    fn add<F: Future<Output = Outcome> + Send + 'a>(&mut self, name: &'static str, steps: impl FnOnce(CheckFolder<'a>) -> F) {
        let folder = CheckFolder { bucket: self.bucket, prefix: self.prefix, number: self.names.len() };
        self.keys.extend(KEYS.map(|name| folder.key(name)));
        self.names.push(name);
        self.steps.push(Box::pin(steps(folder)));
    }
}

fn add_all(checks: &mut Checks<'_>) {
    checks.add("a missing key has no object", |folder| async move { same(&folder.body("a").await?, &None) });
    checks.add("an object is read as it was written, with the ETag of the write", |folder| async move {
        let metadata = BTreeMap::from([("ebb-run".to_owned(), "20260815T093012123Z-1a2b3c4d".to_owned())]);
        let put = Put { metadata: metadata.clone(), ..Put::json("{\"a\": 1}\n") };
        let etag = folder.bucket.put(&folder.key("c d+e%25"), put, When::Always).await?;
        let object = folder.bucket.get(&folder.key("c d+e%25")).await?.ok_or("the object does not exist")?;
        same(&object.body.as_ref(), &b"{\"a\": 1}\n".as_slice())?;
        same(&object.etag, &etag)?;
        same(&object.metadata, &metadata)
    });
    checks.add("an ETag has quotes", |folder| async move {
        let etag = folder.write("a", "x").await?;
        ensure(etag.len() > 2 && etag.starts_with('"') && etag.ends_with('"'), || format!("got {etag}"))
    });
    checks.add("an answer has a date", |folder| async move {
        folder.write("a", "x").await?;
        let object = folder.bucket.get(&folder.key("a")).await?.ok_or("the object does not exist")?;
        ensure(object.date.is_some(), || "no Date".to_owned())
    });
    checks.add("a part of an object can be read", |folder| async move {
        let etag = folder.write("a", "0123456789").await?;
        same(&folder.span("a", &etag, 3, 6).await?.as_deref(), &Some("3456"))?;
        same(&folder.span("a", &etag, 0, 0).await?.as_deref(), &Some("0"))?;
        same(&folder.span("a", &etag, 9, 9).await?.as_deref(), &Some("9"))
    });
    checks.add("a part of a changed object, or beyond its end, is not read", |folder| async move {
        let stale = folder.write("a", "0123456789").await?;
        let etag = folder.write("a", "abcdefghij").await?;
        same(&folder.span("a", &stale, 3, 6).await?, &None)?;
        same(&folder.span("a", &etag, 10, 12).await?, &None)?;
        same(&folder.span("b", &etag, 3, 6).await?, &None)
    });
    checks.add("a create of a missing key succeeds", |folder| async move {
        folder.put("a", "x", When::Absent).await?;
        same(&folder.body("a").await?.as_deref(), &Some("x"))
    });
    checks.add("a create of an existing key is refused", |folder| async move {
        folder.write("a", "theirs").await?;
        refused(folder.put("a", "ours", When::Absent).await, BucketErrorKind::Precondition)?;
        same(&folder.body("a").await?.as_deref(), &Some("theirs"))
    });
    checks.add("a write with the current ETag replaces the object", |folder| async move {
        let first = folder.write("a", "one").await?;
        let second = folder.put("a", "two", When::Unchanged(first.clone())).await?;
        ensure(first != second, || "the ETag did not change".to_owned())?;
        same(&folder.body("a").await?.as_deref(), &Some("two"))
    });
    checks.add("a write with an old ETag is refused", |folder| async move {
        let stale = folder.write("a", "one").await?;
        folder.write("a", "theirs").await?;
        refused(folder.put("a", "ours", When::Unchanged(stale)).await, BucketErrorKind::Precondition)?;
        same(&folder.body("a").await?.as_deref(), &Some("theirs"))
    });
    checks.add("a conditional write of a missing key answers that it is missing", |folder| async move {
        let etag = folder.write("a", "x").await?;
        refused(folder.put("b", "ours", When::Unchanged(etag)).await, BucketErrorKind::NotFound)?;
        same(&folder.body("b").await?, &None)
    });
    checks.add("a delete with the current ETag deletes the object", |folder| async move {
        let etag = folder.write("a", "x").await?;
        folder.bucket.delete(&folder.key("a"), When::Unchanged(etag)).await?;
        same(&folder.body("a").await?, &None)
    });
    checks.add("a delete with an old ETag is refused", |folder| async move {
        let stale = folder.write("a", "one").await?;
        folder.write("a", "theirs").await?;
        refused(folder.bucket.delete(&folder.key("a"), When::Unchanged(stale)).await, BucketErrorKind::Precondition)?;
        same(&folder.body("a").await?.as_deref(), &Some("theirs"))
    });
    checks.add("a conditional delete of a missing key answers that it is missing", |folder| async move {
        let etag = folder.write("a", "x").await?;
        refused(folder.bucket.delete(&folder.key("b"), When::Unchanged(etag)).await, BucketErrorKind::NotFound)
    });
    checks.add("a conditional delete of a deleted key answers that it is missing", |folder| async move {
        let etag = folder.write("a", "x").await?;
        folder.bucket.delete(&folder.key("a"), When::Always).await?;
        refused(folder.bucket.delete(&folder.key("a"), When::Unchanged(etag)).await, BucketErrorKind::NotFound)
    });
    checks.add("an unconditional delete of a missing key succeeds", |folder| async move {
        Ok(folder.bucket.delete(&folder.key("a"), When::Always).await?)
    });
    checks.add("a delete cannot have the condition that the key is missing", |folder| async move {
        folder.write("a", "x").await?;
        refused(folder.bucket.delete(&folder.key("a"), When::Absent).await, BucketErrorKind::Other)?;
        same(&folder.body("a").await?.as_deref(), &Some("x"))
    });
    checks.add("a deleted key can be created again", |folder| async move {
        folder.write("a", "one").await?;
        folder.bucket.delete(&folder.key("a"), When::Always).await?;
        folder.put("a", "two", When::Absent).await?;
        same(&folder.body("a").await?.as_deref(), &Some("two"))
    });
    checks.add("a conditional write of a deleted key answers that it is missing", |folder| async move {
        let etag = folder.write("a", "one").await?;
        folder.bucket.delete(&folder.key("a"), When::Always).await?;
        refused(folder.put("a", "ours", When::Unchanged(etag)).await, BucketErrorKind::NotFound)?;
        same(&folder.body("a").await?, &None)
    });
    checks.add("only one of many creates at the same time succeeds", |folder| async move {
        const BODIES: [&str; 8] = ["0", "1", "2", "3", "4", "5", "6", "7"];
        let outcomes = join_all(BODIES.map(|body| folder.put("lock.json", body, When::Absent))).await;
        one_succeeded(&outcomes)?;
        let winner = outcomes.iter().position(Result::is_ok).and_then(|i| BODIES.get(i)).copied();
        same(&folder.body("lock.json").await?.as_deref(), &winner)
    });
    checks.add("only one of many deletes at the same time succeeds", |folder| async move {
        let etag = folder.write("lock.json", "x").await?;
        let key = folder.key("lock.json");
        let outcomes = join_all((0..8).map(|_| folder.bucket.delete(&key, When::Unchanged(etag.clone())))).await;
        one_succeeded(&outcomes)
    });
    checks.add("a listing returns all keys of a prefix in order, page by page", |folder| async move {
        let mut written = Vec::new();
        for name in KEYS {
            written.push(folder.write(name, "x").await?);
        }
        let (mut listed, mut etags, mut next, mut pages) = (Vec::new(), Vec::new(), None, 0);
        loop {
            let page = folder.bucket.list(&folder.key(""), next.as_deref(), 4).await?;
            ensure(page.keys.len() <= 4, || format!("a page of 4 has {}", page.keys.len()))?;
            listed.extend(page.keys);
            etags.extend(page.etags);
            pages += 1;
            next = page.next;
            if next.is_none() {
                break;
            }
            ensure(pages < 10, || "the listing does not end".to_owned())?;
        }
        same(&listed, &KEYS.map(|name| folder.key(name)).to_vec())?;
        same(&etags, &written)?;
        ensure(pages > 1, || "six keys came in one page of 4".to_owned())
    });
    checks.add("the versions of a key do not include those of longer keys", |folder| async move {
        for body in ["one", "two"] {
            folder.write("b", body).await?;
            folder.write("b.bak", body).await?;
        }
        let key = folder.key("b");
        let versions = folder.bucket.versions(&key).await?;
        ensure(versions.iter().all(|version| version.key == key), || "versions of another key".to_owned())?;
        same(&versions.iter().filter(|version| version.latest).count(), &1)
    });
    checks.add("a purge keeps the current version", |folder| async move {
        for body in ["one", "two"] {
            folder.write("b", body).await?;
            folder.write("b.bak", body).await?;
        }
        let backup_versions = folder.bucket.versions(&folder.key("b.bak")).await?;
        same(&purge(folder.bucket, &folder.key("b")).await, &None)?;
        same(&folder.bucket.versions(&folder.key("b")).await?.len(), &1)?;
        same(&folder.body("b").await?.as_deref(), &Some("two"))?;
        same(&folder.bucket.versions(&folder.key("b.bak")).await?, &backup_versions)
    });
    checks.add("a presigned URL contains the key and the requested lifetime", |folder| async move {
        let url = folder.bucket.presign_put(&folder.key("a"), Duration::from_secs(3600)).await?;
        // The URL is a credential: a failure must not show it.
        ensure(url.contains(&folder.key("a")), || "the URL does not contain the key".to_owned())?;
        ensure(url.contains("X-Amz-Expires=3600"), || "the URL is not valid for an hour".to_owned())
    });
}

fn ensure(holds: bool, why: impl FnOnce() -> String) -> Outcome {
    if holds { Ok(()) } else { Err(why().into()) }
}

fn same<T: PartialEq + std::fmt::Debug>(got: &T, expected: &T) -> Outcome {
    ensure(got == expected, || format!("got {got:?}, expected {expected:?}"))
}

fn refused<T>(outcome: Result<T, BucketError>, kind: BucketErrorKind) -> Outcome {
    let error = outcome.err().ok_or(format!("it succeeded, expected {kind:?}"))?;
    ensure(error.kind == kind, || format!("expected {kind:?}, got {error}"))
}

/// Checks that exactly one request succeeded, and that the others were refused because of it.
fn one_succeeded<T>(outcomes: &[Result<T, BucketError>]) -> Outcome {
    same(&outcomes.iter().filter(|outcome| outcome.is_ok()).count(), &1)?;
    let mut errors = outcomes.iter().filter_map(|outcome| outcome.as_ref().err());
    errors.try_for_each(|error| ensure(error.kind.is_race(), || format!("a refused request got {error}")))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ebb_model::Instant;
    use ebb_testing::{MemoryBucket, VirtualClock};

    #[tokio::test(start_paused = true)]
    async fn memory_buckets_pass_with_and_without_versioning() {
        let clock = Arc::new(VirtualClock::starting_at(Instant::from_millis(1_786_786_212_123)));
        for bucket in [MemoryBucket::plain("b", clock.clone()), MemoryBucket::versioned("b", clock.clone())] {
            let passed = super::checks(&bucket, "suite").await.unwrap();
            passed.iter().for_each(|(name, outcome)| assert!(outcome.is_ok(), "{name}: {outcome:?}"));
            assert!(passed.len() >= 18, "{passed:?}");
            assert!(bucket.is_bare(), "the suite cleans up, versions and markers too");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn other_objects_under_the_prefix_stay() {
        let bucket = MemoryBucket::versioned("b", Arc::new(VirtualClock::starting_at(Instant::from_millis(1_786_786_212_123))));
        bucket.raw_put("suite/theirs", "x");
        super::checks(&bucket, "suite").await.unwrap();
        assert_eq!(Vec::from_iter(bucket.snapshot().into_keys()), ["suite/theirs"]);
    }
}
