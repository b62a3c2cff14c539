use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ebb_model::text::digest;
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, VirtualClock};

use super::*;

const LEGACY: &str = include_str!("../../../../../tests/states/01-v1-legacy.json");
const EXPORTER: &str = include_str!("../../../../../tests/states/08-v9-exporter.json");
const AT: Instant = Instant::from_millis(1_770_000_000_123);

/// The faults of the next writes and deletes. The requests after them succeed.
#[derive(Default)]
struct Faults {
    next: Mutex<VecDeque<Fault>>,
    /// The key whose reads are denied.
    denied: Option<String>,
}

#[derive(Clone, Copy)]
enum Fault {
    /// The bucket refuses the request.
    Refused(BucketErrorKind),
    /// The bucket executes the request, but the reply is lost.
    LostReply,
    /// Another writer changes the object before the request.
    Overtaken,
    /// Another writer deletes the object before the request.
    Removed,
    /// The request succeeds.
    Fine,
}
use Fault::*;

impl FaultRules for Faults {
    async fn meet<T: Send>(
        &self,
        memory: &MemoryBucket,
        call: Call<'_>,
        request: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        if call.operation == "GetObject" && self.denied.as_deref() == Some(call.key) {
            return Err(call.fails(BucketErrorKind::Denied));
        }
        let fault = if call.changes() { self.next.lock().unwrap().pop_front() } else { None };
        match fault.unwrap_or(Fine) {
            Refused(kind) => return Err(call.fails(kind)),
            Overtaken => drop(memory.raw_put(call.key, "{\"another\": \"writer\"}")),
            Removed => memory.raw_delete(call.key),
            LostReply => return request.await.and_then(|_| Err(call.fails(BucketErrorKind::Unknown))),
            Fine => {}
        }
        request.await
    }
}

struct Fixture {
    bucket: FaultyBucket<Faults>,
    clock: Arc<VirtualClock>,
    key: StackKey,
}

impl Fixture {
    fn with(key: StackKey, objects: &[(String, &str)]) -> Self {
        let clock = Arc::new(VirtualClock::starting_at(AT));
        let memory = MemoryBucket::versioned("state-bucket", clock.clone());
        for (key, body) in objects {
            memory.raw_put(key, body.to_string());
        }
        Fixture { bucket: FaultyBucket { memory, rules: Faults::default() }, clock, key }
    }

    fn exporter() -> Self {
        let key = StackKey::new("cdkd", "SharedBus", "us-east-1");
        Fixture::with(key.clone(), &[(key.state(), EXPORTER)])
    }

    fn legacy(body: &str) -> Self {
        let key = StackKey::new("cdkd", "LegacyMailer", "ap-northeast-1");
        Fixture::with(key.clone(), &[(key.legacy_state(), body)])
    }

    async fn read(&self) -> Result<Option<StateFile>, RunError> {
        read(&self.bucket, &self.key).await
    }

    async fn file(&self) -> StateFile {
        self.read().await.unwrap().unwrap()
    }

    fn next(&self, faults: &[Fault]) {
        *self.bucket.rules.next.lock().unwrap() = faults.iter().copied().collect();
    }

    fn trimmed(&self, file: &StateFile) -> Vec<u8> {
        file.doc.trim(&BTreeSet::from(["Bus0A", "BounceQueue55D0"]), &BTreeSet::new(), AT, &self.key)
    }

    async fn write(&self, file: &StateFile) -> Result<Written, ChangeError> {
        write_trimmed(&self.bucket, self.clock.as_ref(), file, self.trimmed(file).into()).await
    }

    fn keys(&self) -> Vec<String> {
        self.bucket.memory.snapshot().into_keys().collect()
    }

    fn holds(&self, key: &str) -> Option<Bytes> {
        self.bucket.memory.snapshot().remove(key)
    }
}

#[tokio::test(start_paused = true)]
async fn read_prefers_the_regional_key_and_keeps_body_and_etag() {
    let fixture = Fixture::exporter();
    let object = fixture.bucket.get(&fixture.key.state()).await.unwrap().unwrap();
    fixture.bucket.memory.raw_put(&fixture.key.legacy_state(), "no JSON");
    let file = fixture.file().await;
    assert_eq!((file.layout, &file.etag, &file.body), (Layout::Regional, &object.etag, &object.body));
    assert_eq!(file.doc.resource_count(), 3);
    assert!(!format!("{file:?}").contains("shared-bus"), "Debug shows no contents");
    assert_eq!(digest(b""), "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
}

/// An empty region belongs to the run's region. A region that is not a string is an error.
#[tokio::test(start_paused = true)]
async fn read_returns_a_legacy_state_only_if_it_belongs_to_the_region() {
    let file = Fixture::legacy(LEGACY).file().await;
    assert_eq!((file.layout, file.object_key().as_str()), (Layout::Legacy, "cdkd/LegacyMailer/state.json"));
    let with_region = |region: &str| LEGACY.replacen("\"ap-northeast-1\"", region, 1);
    assert!(Fixture::legacy(&with_region("\"\"")).read().await.unwrap().is_some());
    assert!(Fixture::legacy(&with_region("\"us-east-1\"")).read().await.unwrap().is_none());
    let run_error = Fixture::legacy(&with_region("7")).read().await.unwrap_err();
    assert_eq!(run_error.run_result, RunResult::RegionMismatch);
    // Only a state of another region may have an invalid format.
    assert!(Fixture::legacy(r#"{"region": "us-east-1", "resources": 7}"#).read().await.unwrap().is_none());
    assert_eq!(Fixture::legacy(r#"{"resources": 7}"#).read().await.unwrap_err().run_result, RunResult::MalformedState);
    assert_eq!(Fixture::legacy("x").read().await.unwrap_err().run_result, RunResult::MalformedState);
    assert!(Fixture::with(StackKey::new("cdkd", "A", "us-east-1"), &[]).read().await.unwrap().is_none());
}

#[tokio::test(start_paused = true)]
async fn a_denied_read_is_not_reported_as_a_missing_state() {
    let mut fixture = Fixture::with(StackKey::new("cdkd", "A", "us-east-1"), &[]);
    for key in [fixture.key.state(), fixture.key.legacy_state()] {
        fixture.bucket.rules.denied = Some(key);
        let run_error = fixture.read().await.unwrap_err();
        assert_eq!(run_error.run_result, RunResult::AccessDenied);
        assert!(run_error.message.contains("state-bucket") && run_error.message.contains("s3:ListBucket"), "{run_error}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_write_replaces_the_state_that_was_read() {
    let fixture = Fixture::exporter();
    let file = fixture.file().await;
    let written = fixture.write(&file).await.unwrap();
    let now = fixture.file().await;
    assert_eq!((&now.etag, now.doc.resource_count(), now.body.as_ref()), (&written.etag, 2, fixture.trimmed(&file).as_slice()));
    // The same write again succeeds, because a planner may be called twice.
    assert_eq!(fixture.write(&file).await.unwrap(), written);
}

/// A resource that was created again is recognized by this date, also in the next run.
#[tokio::test(start_paused = true)]
async fn a_trimmed_state_keeps_the_date_of_the_deployment() {
    let fixture = Fixture::exporter();
    fixture.bucket.memory.written_at(Instant::from_millis(1_000));
    let file = fixture.file().await;
    fixture.write(&file).await.unwrap();
    fixture.bucket.memory.written_at(Instant::from_millis(9_000));
    assert_eq!(
        (file.deployed_at, fixture.file().await.deployed_at),
        (Some(Instant::from_millis(1_000)), Some(Instant::from_millis(1_000)))
    );
    fixture.bucket.memory.raw_put(&fixture.key.state(), file.body.clone());
    assert_eq!(fixture.file().await.deployed_at, Some(Instant::from_millis(9_000)), "cdkd has written it again");
}

#[tokio::test(start_paused = true)]
async fn a_change_by_another_writer_is_a_conflict_and_stays() {
    for fault in [Overtaken, Removed] {
        let fixture = Fixture::exporter();
        let file = fixture.file().await;
        fixture.next(&[fault]);
        assert_eq!(fixture.write(&file).await, Err(ChangeError::Changed));
        let left = fixture.holds(&fixture.key.state());
        assert!(left.is_none_or(|body| body == "{\"another\": \"writer\"}"), "a deleted state is not written again");
    }
}

#[tokio::test(start_paused = true)]
async fn a_write_succeeds_once_despite_lost_replies_and_concurrent_requests() {
    for faults in [
        vec![LostReply],
        vec![Refused(BucketErrorKind::Unknown)],
        vec![Refused(BucketErrorKind::Conflict), Refused(BucketErrorKind::Conflict)],
        vec![Refused(BucketErrorKind::Conflict), LostReply],
        vec![Refused(BucketErrorKind::Unknown), LostReply],
    ] {
        let fixture = Fixture::exporter();
        let file = fixture.file().await;
        fixture.next(&faults);
        let written = fixture.write(&file).await.unwrap();
        assert_eq!(fixture.file().await.etag, written.etag);
        assert_eq!(fixture.bucket.versions(&fixture.key.state()).await.unwrap().len(), 2);
    }
}

#[tokio::test(start_paused = true)]
async fn after_a_refused_write_the_old_state_stays() {
    for faults in [vec![Refused(BucketErrorKind::Denied)], vec![Refused(BucketErrorKind::Conflict); 20]] {
        let fixture = Fixture::exporter();
        let file = fixture.file().await;
        fixture.next(&faults);
        assert!(matches!(fixture.write(&file).await, Err(ChangeError::Failed(_))));
        assert_eq!(fixture.file().await.body, file.body);
        assert!(fixture.clock.now() - AT < Duration::from_secs(10), "the write ends before the function's time-out");
    }
}

#[tokio::test(start_paused = true)]
async fn the_first_write_moves_a_legacy_state_to_the_regional_key() {
    for faults in [vec![], vec![LostReply], vec![LostReply, LostReply], vec![Refused(BucketErrorKind::Unknown)]] {
        let fixture = Fixture::legacy(LEGACY);
        let file = fixture.file().await;
        fixture.next(&faults);
        let written = fixture.write(&file).await.unwrap();
        assert_eq!(written.warnings, Vec::<String>::new());
        assert_eq!(fixture.keys(), [fixture.key.state()]);
        let now = fixture.file().await;
        assert_eq!(
            (now.layout, now.doc.version, now.doc.resource_count(), now.etag),
            (Layout::Regional, Some(2), 5, written.etag)
        );
    }
    let fixture = Fixture::legacy(LEGACY);
    let file = fixture.file().await;
    fixture.next(&[Overtaken]);
    assert_eq!(fixture.write(&file).await, Err(ChangeError::Changed));
    assert!(fixture.holds(&fixture.key.legacy_state()).is_some(), "nothing is deleted after a conflict");

    let fixture = Fixture::legacy(LEGACY);
    let file = fixture.file().await;
    fixture.next(&[Fine, Overtaken]);
    let written = fixture.write(&file).await.unwrap();
    assert!(written.warnings[0].contains("the legacy state could not be deleted"), "{written:?}");
}

#[tokio::test(start_paused = true)]
async fn the_state_is_deleted_if_unchanged_and_its_versions_stay() {
    for faults in [
        vec![],
        vec![LostReply],
        vec![Removed],
        vec![Refused(BucketErrorKind::Unknown)],
        vec![Refused(BucketErrorKind::Conflict), LostReply],
    ] {
        let fixture = Fixture::exporter();
        let file = fixture.file().await;
        fixture.next(&faults);
        assert_eq!(delete_state(None, &fixture.bucket, fixture.clock.as_ref(), &file).await, Ok(vec![]));
        assert!(fixture.keys().is_empty());
        assert!(fixture.bucket.versions(&fixture.key.state()).await.unwrap().len() >= 2, "the user can restore the state");
    }
    let fixture = Fixture::exporter();
    let file = fixture.file().await;
    fixture.next(&[Overtaken]);
    let error = delete_state(None, &fixture.bucket, fixture.clock.as_ref(), &file).await.unwrap_err();
    assert_eq!(error.run_result, RunResult::StateConflict);
    assert_eq!(fixture.keys(), [fixture.key.state()]);
    fixture.next(&[Refused(BucketErrorKind::Denied)]);
    let error = delete_state(None, &fixture.bucket, fixture.clock.as_ref(), &fixture.file_as_is().await).await.unwrap_err();
    assert_eq!(error.run_result, RunResult::AccessDenied);
}

impl Fixture {
    /// The file with the current ETag of the object.
    async fn file_as_is(&self) -> StateFile {
        let etag = self.bucket.get(&self.key.state()).await.unwrap().unwrap().etag;
        StateFile { etag, ..Fixture::exporter().file().await }
    }
}

#[tokio::test(start_paused = true)]
async fn a_legacy_state_of_the_same_region_is_deleted_with_the_state() {
    for (legacy, left, warned) in [
        (r#"{"region": "us-east-1", "resources": {}}"#, false, false),
        (r#"{"resources": {}}"#, false, false),
        (r#"{"region": "eu-west-1", "resources": {}}"#, true, false),
        (r#"{"region": 7}"#, true, true),
        ("no JSON", true, true),
    ] {
        let fixture = Fixture::exporter();
        fixture.bucket.memory.raw_put(&fixture.key.legacy_state(), legacy);
        let warnings = delete_state(None, &fixture.bucket, fixture.clock.as_ref(), &fixture.file().await).await.unwrap();
        assert_eq!((fixture.holds(&fixture.key.legacy_state()).is_some(), !warnings.is_empty()), (left, warned), "{legacy}");
        assert!(fixture.holds(&fixture.key.state()).is_none());
    }
    let fixture = Fixture::legacy(LEGACY);
    assert_eq!(delete_state(None, &fixture.bucket, fixture.clock.as_ref(), &fixture.file().await).await, Ok(vec![]));
    assert!(fixture.keys().is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_legacy_state_that_outlived_its_move_goes_before_the_state() {
    let fixture = Fixture::legacy(LEGACY);
    let file = fixture.file().await;
    fixture.next(&[Fine, Refused(BucketErrorKind::Denied)]);
    fixture.write(&file).await.unwrap();
    fixture.write(&fixture.file().await).await.unwrap();

    fixture.next(&[Refused(BucketErrorKind::Denied)]);
    let error = delete_state(None, &fixture.bucket, fixture.clock.as_ref(), &fixture.file().await).await.unwrap_err();
    assert_eq!(error.run_result, RunResult::AccessDenied);
    assert!(error.to_string().contains("cdkd/LegacyMailer/state.json"), "{error}");
    assert_eq!(fixture.keys().len(), 2, "the old object must not become the state again");

    assert_eq!(delete_state(None, &fixture.bucket, fixture.clock.as_ref(), &fixture.file().await).await, Ok(vec![]));
    assert!(fixture.keys().is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_ledger_that_cannot_be_deleted_has_its_own_error() {
    let fixture = Fixture::exporter();
    let ledger = fixture.key.create_tokens();
    assert_eq!(read_ledger(&fixture.bucket, &ledger).await, Ok(None));
    let etag = fixture.bucket.memory.raw_put(&ledger, "{}");
    let delete = || delete_ledger(&fixture.bucket, fixture.clock.as_ref(), &ledger, &etag);
    for faults in [vec![], vec![LostReply], vec![Refused(BucketErrorKind::Conflict)]] {
        fixture.bucket.memory.raw_put(&ledger, "{}");
        assert_eq!(read_ledger(&fixture.bucket, &ledger).await, Ok(Some(etag.clone())));
        fixture.next(&faults);
        assert_eq!(delete().await, Ok(()));
        assert!(fixture.holds(&ledger).is_none());
    }
    for (fault, run_result) in [
        (Refused(BucketErrorKind::Denied), RunResult::LedgerNotDeletable),
        // No right is missing, and the caller tries again.
        (Refused(BucketErrorKind::Unavailable), RunResult::Error),
        // Another writer changed the ledger: a conflict, not a missing permission.
        (Overtaken, RunResult::StateConflict),
    ] {
        fixture.bucket.memory.raw_put(&ledger, "{}");
        fixture.next(&[fault]);
        assert_eq!(delete().await.unwrap_err().run_result, run_result);
        assert!(fixture.holds(&ledger).is_some());
    }
    let rules = Faults { denied: Some(ledger.clone()), ..Faults::default() };
    let denied = FaultyBucket { memory: fixture.bucket.memory.clone(), rules };
    let run_error = read_ledger(&denied, &ledger).await.unwrap_err();
    assert!(run_error.run_result == RunResult::LedgerNotDeletable && run_error.message.contains("s3:ListBucket"), "{run_error}");
}

#[tokio::test(start_paused = true)]
async fn the_journal_is_deleted_with_its_old_versions() {
    let fixture = Fixture::exporter();
    let journal = fixture.key.rollback_journal();
    let delete = || delete_journal(&fixture.bucket, fixture.clock.as_ref(), &fixture.key);
    assert!(delete().await.is_empty());
    fixture.bucket.memory.raw_put(&journal, "old");
    fixture.bucket.memory.raw_put(&journal, ebb_testing::journal_without_resources("S"));
    assert!(delete().await.is_empty());
    let left = fixture.bucket.versions(&journal).await.unwrap();
    assert!(left.iter().all(|version| version.latest), "only the marker is left: {left:?}");
    fixture.bucket.memory.raw_put(&journal, ebb_testing::journal_without_resources("S").replace("Refused", "Later"));
    fixture.next(&[Overtaken]);
    let warnings = delete().await;
    assert!(warnings[0].contains("rollback-journal.json was not deleted"), "{warnings:?}");
    assert!(fixture.holds(&journal).is_some());
    assert!(fixture.bucket.versions(&journal).await.unwrap().len() > 1, "nothing is purged after a conflict");
    // An earlier call may have ended between the delete and the purge.
    fixture.bucket.memory.raw_delete(&journal);
    assert!(delete().await.is_empty());
    assert!(fixture.bucket.versions(&journal).await.unwrap().iter().all(|version| version.latest));
}
