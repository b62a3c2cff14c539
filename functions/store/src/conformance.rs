//! Checks what every [`Bucket`] must do. The same checks run in memory, on an emulator and on S3, with and without versioning.
//! The name of each check says what the bucket does.

use std::collections::BTreeMap;
use std::time::Duration;

use ebb_core::{Bucket, BucketError, BucketErrorKind, Put, Span, When};
use futures::future::{BoxFuture, join_all};

use crate::purge;

type Checked<T = ()> = Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// Runs every check under `prefix`, even if some fail. An error means that the clean-up failed.
pub async fn checks(bucket: &dyn Bucket, prefix: &str) -> Checked<Vec<(&'static str, Checked)>> {
    let suite = Suite { bucket, prefix };
    let mut outcomes = Vec::new();
    for (name, check) in all(&suite) {
        outcomes.push((name, check.await));
        suite.clean().await?;
    }
    Ok(outcomes)
}

/// The objects that the checks write. Some names look different in an encoded listing.
const KEYS: [&str; 6] = ["a", "b", "b.bak", "c d+e%25", "d/é", "lock.json"];

struct Suite<'a> {
    bucket: &'a dyn Bucket,
    prefix: &'a str,
}

impl Suite<'_> {
    fn key(&self, name: &str) -> String {
        format!("{}/{name}", self.prefix)
    }

    /// Deletes everything that the checks may have written: objects, versions and markers.
    async fn clean(&self) -> Checked {
        for name in KEYS {
            let key = self.key(name);
            self.bucket.delete(&key, When::Always).await?;
            let versions = self.bucket.versions(&key).await?;
            let left = self.bucket.delete_versions(&versions).await?;
            ensure(left.is_empty(), || format!("{} versions of {key} cannot be removed", left.len()))?;
        }
        Ok(())
    }

    async fn put(&self, name: &str, body: &'static str, when: When) -> Result<String, BucketError> {
        self.bucket.put(&self.key(name), Put::json(body), when).await
    }

    async fn write(&self, name: &str, body: &'static str) -> Checked<String> {
        Ok(self.put(name, body, When::Always).await?)
    }

    async fn body(&self, name: &str) -> Checked<Option<String>> {
        let object = self.bucket.get(&self.key(name)).await?;
        Ok(object.map(|object| String::from_utf8_lossy(&object.body).into_owned()))
    }

    async fn span(&self, name: &str, etag: &str, first: u64, last: u64) -> Checked<Option<String>> {
        let span = Span { etag: etag.to_owned(), first, last };
        let bytes = self.bucket.get_span(&self.key(name), &span).await?;
        Ok(bytes.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()))
    }
}

type Check<'a> = (&'static str, BoxFuture<'a, Checked>);

fn check<'a>(name: &'static str, steps: impl Future<Output = Checked> + Send + 'a) -> Check<'a> {
    (name, Box::pin(steps))
}

/// Each check begins when it is awaited.
fn all<'a>(suite: &'a Suite<'_>) -> Vec<Check<'a>> {
    vec![
        check("a missing key has no object", async { same(&suite.body("a").await?, &None) }),
        check("an object is read as it was written, with the ETag of the write", async {
            let metadata = BTreeMap::from([("ebb-run".to_owned(), "20260815T093012123Z-1a2b3c4d".to_owned())]);
            let put = Put { metadata: metadata.clone(), ..Put::json("{\"a\": 1}\n") };
            let etag = suite.bucket.put(&suite.key("c d+e%25"), put, When::Always).await?;
            let object = suite.bucket.get(&suite.key("c d+e%25")).await?.ok_or("the object does not exist")?;
            same(&object.body.as_ref(), &b"{\"a\": 1}\n".as_slice())?;
            same(&object.etag, &etag)?;
            same(&object.metadata, &metadata)
        }),
        check("an ETag has quotes", async {
            let etag = suite.write("a", "x").await?;
            ensure(etag.len() > 2 && etag.starts_with('"') && etag.ends_with('"'), || format!("got {etag}"))
        }),
        check("an answer has a date", async {
            suite.write("a", "x").await?;
            let object = suite.bucket.get(&suite.key("a")).await?.ok_or("the object does not exist")?;
            ensure(object.date.is_some(), || "no Date".to_owned())
        }),
        check("a part of an object can be read", async {
            let etag = suite.write("a", "0123456789").await?;
            same(&suite.span("a", &etag, 3, 6).await?.as_deref(), &Some("3456"))?;
            same(&suite.span("a", &etag, 0, 0).await?.as_deref(), &Some("0"))?;
            same(&suite.span("a", &etag, 9, 9).await?.as_deref(), &Some("9"))
        }),
        check("a part of a changed object, or beyond its end, is not read", async {
            let stale = suite.write("a", "0123456789").await?;
            let etag = suite.write("a", "abcdefghij").await?;
            same(&suite.span("a", &stale, 3, 6).await?, &None)?;
            same(&suite.span("a", &etag, 10, 12).await?, &None)?;
            same(&suite.span("b", &etag, 3, 6).await?, &None)
        }),
        check("a create of a missing key succeeds", async {
            suite.put("a", "x", When::Absent).await?;
            same(&suite.body("a").await?.as_deref(), &Some("x"))
        }),
        check("a create of an existing key is refused", async {
            suite.write("a", "theirs").await?;
            refused(suite.put("a", "ours", When::Absent).await, BucketErrorKind::Precondition)?;
            same(&suite.body("a").await?.as_deref(), &Some("theirs"))
        }),
        check("a write with the current ETag replaces the object", async {
            let first = suite.write("a", "one").await?;
            let second = suite.put("a", "two", When::Unchanged(first.clone())).await?;
            ensure(first != second, || "the ETag did not change".to_owned())?;
            same(&suite.body("a").await?.as_deref(), &Some("two"))
        }),
        check("a write with an old ETag is refused", async {
            let stale = suite.write("a", "one").await?;
            suite.write("a", "theirs").await?;
            refused(suite.put("a", "ours", When::Unchanged(stale)).await, BucketErrorKind::Precondition)?;
            same(&suite.body("a").await?.as_deref(), &Some("theirs"))
        }),
        check("a conditional write of a missing key answers that it is missing", async {
            let etag = suite.write("a", "x").await?;
            refused(suite.put("b", "ours", When::Unchanged(etag)).await, BucketErrorKind::NotFound)?;
            same(&suite.body("b").await?, &None)
        }),
        check("a delete with the current ETag deletes the object", async {
            let etag = suite.write("a", "x").await?;
            suite.bucket.delete(&suite.key("a"), When::Unchanged(etag)).await?;
            same(&suite.body("a").await?, &None)
        }),
        check("a delete with an old ETag is refused", async {
            let stale = suite.write("a", "one").await?;
            suite.write("a", "theirs").await?;
            refused(suite.bucket.delete(&suite.key("a"), When::Unchanged(stale)).await, BucketErrorKind::Precondition)?;
            same(&suite.body("a").await?.as_deref(), &Some("theirs"))
        }),
        check("a conditional delete of a missing key answers that it is missing", async {
            let etag = suite.write("a", "x").await?;
            refused(suite.bucket.delete(&suite.key("b"), When::Unchanged(etag)).await, BucketErrorKind::NotFound)
        }),
        check("a conditional delete of a deleted key answers that it is missing", async {
            let etag = suite.write("a", "x").await?;
            suite.bucket.delete(&suite.key("a"), When::Always).await?;
            refused(suite.bucket.delete(&suite.key("a"), When::Unchanged(etag)).await, BucketErrorKind::NotFound)
        }),
        check("an unconditional delete of a missing key succeeds", async {
            Ok(suite.bucket.delete(&suite.key("a"), When::Always).await?)
        }),
        check("a delete cannot have the condition that the key is missing", async {
            suite.write("a", "x").await?;
            refused(suite.bucket.delete(&suite.key("a"), When::Absent).await, BucketErrorKind::Other)?;
            same(&suite.body("a").await?.as_deref(), &Some("x"))
        }),
        check("a deleted key can be created again", async {
            suite.write("a", "one").await?;
            suite.bucket.delete(&suite.key("a"), When::Always).await?;
            suite.put("a", "two", When::Absent).await?;
            same(&suite.body("a").await?.as_deref(), &Some("two"))
        }),
        check("a conditional write of a deleted key answers that it is missing", async {
            let etag = suite.write("a", "one").await?;
            suite.bucket.delete(&suite.key("a"), When::Always).await?;
            refused(suite.put("a", "ours", When::Unchanged(etag)).await, BucketErrorKind::NotFound)?;
            same(&suite.body("a").await?, &None)
        }),
        check("only one of many creates at the same time succeeds", async {
            const BODIES: [&str; 8] = ["0", "1", "2", "3", "4", "5", "6", "7"];
            let outcomes = join_all(BODIES.map(|body| suite.put("lock.json", body, When::Absent))).await;
            one_succeeded(&outcomes)?;
            let winner = outcomes.iter().position(Result::is_ok).and_then(|i| BODIES.get(i)).copied();
            same(&suite.body("lock.json").await?.as_deref(), &winner)
        }),
        check("only one of many deletes at the same time succeeds", async {
            let etag = suite.write("lock.json", "x").await?;
            let key = suite.key("lock.json");
            let outcomes = join_all((0..8).map(|_| suite.bucket.delete(&key, When::Unchanged(etag.clone())))).await;
            one_succeeded(&outcomes)
        }),
        check("a listing returns all keys of a prefix in order, page by page", async {
            let mut written = Vec::new();
            for name in KEYS {
                written.push(suite.write(name, "x").await?);
            }
            let (mut listed, mut etags, mut next, mut pages) = (Vec::new(), Vec::new(), None, 0);
            loop {
                let page = suite.bucket.list(&suite.key(""), next.as_deref(), 4).await?;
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
            same(&listed, &KEYS.map(|name| suite.key(name)).to_vec())?;
            same(&etags, &written)?;
            ensure(pages > 1, || "six keys came in one page of 4".to_owned())
        }),
        check("the versions of a key do not include those of longer keys", async {
            for body in ["one", "two"] {
                suite.write("b", body).await?;
                suite.write("b.bak", body).await?;
            }
            let key = suite.key("b");
            let versions = suite.bucket.versions(&key).await?;
            ensure(versions.iter().all(|version| version.key == key), || "versions of another key".to_owned())?;
            same(&versions.iter().filter(|version| version.latest).count(), &1)
        }),
        check("a purge keeps the current version", async {
            for body in ["one", "two"] {
                suite.write("b", body).await?;
                suite.write("b.bak", body).await?;
            }
            let beside = suite.bucket.versions(&suite.key("b.bak")).await?;
            same(&purge(suite.bucket, &suite.key("b")).await, &None)?;
            same(&suite.bucket.versions(&suite.key("b")).await?.len(), &1)?;
            same(&suite.body("b").await?.as_deref(), &Some("two"))?;
            same(&suite.bucket.versions(&suite.key("b.bak")).await?, &beside)
        }),
        check("a presigned URL contains the key and the requested lifetime", async {
            let url = suite.bucket.presign_put(&suite.key("a"), Duration::from_secs(3600)).await?;
            // The URL is a credential: a failure must not show it.
            ensure(url.contains(&suite.key("a")), || "the URL does not contain the key".to_owned())?;
            ensure(url.contains("X-Amz-Expires=3600"), || "the URL is not valid for an hour".to_owned())
        }),
    ]
}

fn ensure(holds: bool, why: impl FnOnce() -> String) -> Checked {
    if holds { Ok(()) } else { Err(why().into()) }
}

fn same<T: PartialEq + std::fmt::Debug>(got: &T, expected: &T) -> Checked {
    ensure(got == expected, || format!("got {got:?}, expected {expected:?}"))
}

fn refused<T>(outcome: Result<T, BucketError>, kind: BucketErrorKind) -> Checked {
    let error = outcome.err().ok_or(format!("it succeeded, expected {kind:?}"))?;
    ensure(error.kind == kind, || format!("expected {kind:?}, got {error}"))
}

/// Checks that exactly one request succeeded, and that the others were refused because of it.
fn one_succeeded<T>(outcomes: &[Result<T, BucketError>]) -> Checked {
    same(&outcomes.iter().filter(|outcome| outcome.is_ok()).count(), &1)?;
    let mut errors = outcomes.iter().filter_map(|outcome| outcome.as_ref().err());
    errors.try_for_each(|error| ensure(error.kind.is_race(), || format!("a refused request got {error}")))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ebb_testing::{MemoryBucket, VirtualClock};

    #[tokio::test(start_paused = true)]
    async fn memory_buckets_pass_with_and_without_versioning() {
        let clock = Arc::new(VirtualClock::starting_at(1_786_786_212_123));
        for bucket in [MemoryBucket::plain("b", clock.clone()), MemoryBucket::versioned("b", clock.clone())] {
            let passed = super::checks(&bucket, "suite").await.unwrap();
            passed.iter().for_each(|(name, outcome)| assert!(outcome.is_ok(), "{name}: {outcome:?}"));
            assert!(passed.len() >= 18, "{passed:?}");
            assert!(bucket.is_bare(), "the suite cleans up, versions and markers too");
        }
    }
}
