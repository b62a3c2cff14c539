//! Reads an object, edits it, and writes it if no one has changed it meanwhile. Otherwise it pauses and begins again.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

use bytes::Bytes;
use ebb_model::{Bucket, BucketError, Clock, Object, Put};

use super::{ChangeError, delete, write};

/// The pauses between them take at most five seconds together. A function ends after a minute.
pub(crate) const TRIES: u32 = 8;
const FIRST_PAUSE: Duration = Duration::from_millis(50);
const LONGEST_PAUSE: Duration = Duration::from_millis(500);

#[derive(Hash)]
pub(crate) enum Edit {
    Leave,
    Write(Bytes),
    Delete,
}

#[derive(Clone, Copy)]
pub(crate) struct Update<'a> {
    bucket: &'a dyn Bucket,
    clock: &'a dyn Clock,
    key: &'a str,
    /// What the first try takes for the object, in place of a read.
    assumed: Option<Option<&'a Object>>,
}

impl<'a> Update<'a> {
    pub(crate) fn new(bucket: &'a dyn Bucket, clock: &'a dyn Clock, key: &'a str) -> Self {
        Update { bucket, clock, key, assumed: None }
    }

    /// Lets the first try assume that there is no object, so that it reads nothing.
    pub(crate) fn probably_new(self) -> Self {
        self.assuming(None)
    }

    /// Lets the first try begin with an earlier read. If the object has changed since, its write fails, and the next try reads.
    pub(crate) fn assuming(self, object: Option<&'a Object>) -> Self {
        Update { assumed: Some(object), ..self }
    }

    /// Reads, edits and writes the object, up to `TRIES` times. `edit` gets the body, or `None` if there is no object, and also
    /// returns the caller's result. It can get a body that already has its change. The error is `Changed` if someone else was
    /// faster each time.
    pub(crate) async fn run<T>(self, edit: impl Fn(Option<&[u8]>) -> (Edit, T)) -> Result<T, ChangeError> {
        let Update { bucket, clock, key, .. } = self;
        for tried in 1..=TRIES {
            let object = self.read(tried).await?;
            let (edit, result) = edit(object.as_ref().map(|object| &*object.body));
            let changed = match (&edit, object.as_ref().map(|object| object.etag.as_str())) {
                (Edit::Leave, _) | (Edit::Delete, None) => Ok(()),
                (Edit::Delete, Some(etag)) => delete(bucket, clock, key, etag).await,
                (Edit::Write(body), etag) => write(bucket, clock, key, Put::json(body.clone()), etag).await.map(drop),
            };
            match changed {
                Err(ChangeError::Changed) if tried < TRIES => clock.sleep(pause(tried, &edit)).await,
                changed => return changed.map(|()| result),
            }
        }
        Err(ChangeError::Changed)
    }

    /// Reads the object, unless this is the first try and that assumes it.
    async fn read(self, tried: u32) -> Result<Option<Object>, BucketError> {
        match self.assumed {
            Some(object) if tried == 1 => Ok(object.cloned()),
            _ => self.bucket.get(self.key).await,
        }
    }
}

/// Returns the pause after a lost try, which grows with each try and depends on the edit. Writers that have lost together must
/// not come back together. Their edits differ, so these spread them, and a simulation stays repeatable.
fn pause(tried: u32, edit: &Edit) -> Duration {
    let mut hasher = DefaultHasher::new();
    edit.hash(&mut hasher);
    let least = (FIRST_PAUSE * 2_u32.pow(tried - 1)).min(LONGEST_PAUSE);
    least + least * u32::from(hasher.finish().to_le_bytes()[0]) / 256
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ebb_model::{Clock, Instant};
    use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, VirtualClock};

    use super::*;

    /// Each request takes 10 ms.
    struct Slow(Arc<VirtualClock>);

    impl FaultRules for Slow {
        async fn meet<T: Send>(
            &self,
            _: &MemoryBucket,
            _: Call<'_>,
            request: impl Future<Output = Result<T, BucketError>> + Send,
        ) -> Result<T, BucketError> {
            self.0.sleep(Duration::from_millis(10)).await;
            request.await
        }
    }

    /// Without pauses, only one of them would succeed in each of the eight rounds.
    #[tokio::test(start_paused = true)]
    async fn thirty_writers_that_begin_together_all_succeed() {
        let clock = Arc::new(VirtualClock::starting_at(Instant::EPOCH));
        let bucket = FaultyBucket { memory: MemoryBucket::plain("b", clock.clone()), rules: Slow(clock.clone()) };
        let update = Update::new(&bucket, &*clock, "k");
        let add = |n: usize| {
            update.run(move |body| (Edit::Write(format!("{} {n}", String::from_utf8_lossy(body.unwrap_or_default())).into()), ()))
        };
        futures::future::try_join_all((0..30).map(add)).await.unwrap();
        assert_eq!(String::from_utf8_lossy(&bucket.memory.snapshot()["k"]).split_whitespace().count(), 30);
    }

    #[tokio::test(start_paused = true)]
    async fn an_earlier_read_that_is_out_of_date_overwrites_nothing() {
        let clock = Arc::new(VirtualClock::starting_at(Instant::EPOCH));
        let bucket = MemoryBucket::plain("b", clock.clone());
        let add = |body: Option<&[u8]>| (Edit::Write([body.unwrap_or_default(), b" mine"].concat().into()), ());
        for theirs in ["first", "second"] {
            let read = bucket.get("k").await.unwrap();
            bucket.raw_put("k", theirs);
            Update::new(&bucket, &*clock, "k").assuming(read.as_ref()).run(add).await.unwrap();
            assert_eq!(bucket.snapshot()["k"], format!("{theirs} mine"));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn it_gives_up_within_seconds_if_someone_else_is_always_faster() {
        let clock = Arc::new(VirtualClock::starting_at(Instant::EPOCH));
        let bucket = MemoryBucket::plain("b", clock.clone());
        let overtaken = |_: Option<&[u8]>| (Edit::Write("mine".into()), bucket.raw_put("k", clock.now().as_millis().to_string()));
        assert_eq!(Update::new(&bucket, &*clock, "k").run(overtaken).await, Err(ChangeError::Changed));
        assert!((2_000..5_000).contains(&clock.now().as_millis()) && bucket.snapshot()["k"] != "mine");
    }
}
