//! Makes the states in the bucket match the run record. The record is written first. For each state it contains the digest of
//! the body before the current step and of the body after it. Any other body was written by someone who does not hold the lock.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use ebb_engine::RunRecord;
use ebb_engine::leftovers::Lives;
use ebb_engine::stored::record::StateDigests;
use ebb_model::cdkd::state::Schemas;
use ebb_model::text::digest;
use ebb_model::{Bucket, Clock, Layout, Result, RunError, RunResult, StackKey, StateDoc};
use futures::future::{join, join3, join4};

use super::next_state::{has_changes, trimmed};
use crate::bucket::patient::Patient;
use crate::cdkd::exports::Indexes;
use crate::cdkd::state_file::StateFile;
use crate::cdkd::{detach, journal, state_file};
use crate::{at_once, leftovers};

/// The state files that this container has read or written, by stack, with the digests of their bodies. A warm container reads
/// a file again only if the run record does not contain its digest.
#[derive(Default, Debug)]
pub struct Files {
    known: BTreeMap<String, (String, StateFile)>,
    removed: BTreeSet<String>,
    /// What a run with `onlyLeftovers` has in place of states.
    pub lives: Lives,
    /// What the last plan has read ahead. Only the first try to delete the files uses it.
    pub last: Option<LastFiles>,
}

/// The state and the ledgers of a stack, right before they are deleted. The state is read again, because another container may have
/// written or deleted it.
#[derive(Debug)]
pub struct LastFiles {
    key: StackKey,
    state: Result<Option<StateFile>>,
    ledger_etags: Vec<Result<Option<String>>>,
    /// The list of leftovers, which is written before the state is deleted.
    list: Option<leftovers::ReadAhead>,
}

impl LastFiles {
    /// Reads the last files of the run's own stack, or returns `None` if the record does not remove it or a read fails. The
    /// caller need not wait until that record is written, because each delete carries the ETag that was read.
    pub async fn read_ahead(bucket: &dyn Bucket, record: &RunRecord) -> Option<LastFiles> {
        record.stacks.get(&record.run.stack).filter(|digests| digests.removed)?;
        let (last, list) = join(LastFiles::read(bucket, &record.run.key()), leftovers::read_ahead(bucket, record)).await;
        // After an error, the delete reads them itself, with retries.
        (last.state.is_ok() && last.ledger_etags.iter().all(Result::is_ok)).then_some(LastFiles { list, ..last })
    }

    /// Reads the state and the ETags of the ledgers at the same time, and keeps the error of each.
    async fn read(bucket: &dyn Bucket, key: &StackKey) -> LastFiles {
        let ledgers = state_file::ledgers(key);
        let etags = at_once(ledgers.iter().map(|ledger| state_file::read_ledger(bucket, ledger)));
        let (state, ledger_etags) = join(state_file::read_at_end(bucket, key), etags).await;
        LastFiles { key: key.clone(), state, ledger_etags, list: None }
    }
}

impl Files {
    /// Remembers a file that was read or written. Returns its digest.
    pub fn remember(&mut self, stack: &str, file: StateFile) -> String {
        let digest = digest(&file.body);
        self.known.insert(stack.to_owned(), (digest.clone(), file));
        digest
    }

    pub fn get(&self, stack: &str) -> Option<&StateFile> {
        self.known.get(stack).map(|(_, file)| file)
    }

    pub fn all(&self) -> impl Iterator<Item = &StateFile> {
        self.known.values().map(|(_, file)| file)
    }
}

/// Writes every state as the run record describes it, and deletes the files of stacks that the record marks as removed.
/// Repeating it changes nothing.
pub async fn reconcile(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord, files: &mut Files) -> Result<Vec<String>> {
    let mut warnings = Vec::new();
    // A state is the last trace of its retained resources, until the list has them.
    if record.stacks.iter().any(|(stack, digests)| digests.removed && !files.removed.contains(stack)) {
        let list = files.last.as_mut().and_then(|last| last.list.take());
        warnings = leftovers::write_after(list.as_ref(), bucket, clock, record).await?;
    }
    // Nested stacks first: the parent's state lists a nested stack until that stack's files are deleted.
    for (stack, digests) in record.stacks.iter().rev() {
        let one = OneState { bucket, clock, record, digests, key: record.run.key().sibling(stack) };
        if !digests.removed {
            warnings.extend(one.write(files).await?);
            one.write_journal(files).await?;
        } else if !files.removed.contains(stack) {
            warnings.extend(OneState { bucket: &Patient::with(bucket, clock), ..one }.remove(files).await?);
            files.removed.insert(stack.clone());
        }
    }
    Ok(warnings)
}

struct OneState<'a> {
    bucket: &'a dyn Bucket,
    clock: &'a dyn Clock,
    record: &'a RunRecord,
    digests: &'a StateDigests,
    key: StackKey,
}

impl OneState<'_> {
    /// Writes the state as it is after the record's step. Returns warnings.
    async fn write(&self, files: &mut Files) -> Result<Vec<String>> {
        let stack = &self.key.stack;
        let is_of_step = |(digest, _): &(String, StateFile)| *digest == self.digests.after || *digest == self.digests.before;
        if !files.known.get(stack).is_some_and(is_of_step) {
            files.known.remove(stack);
            if let Some(file) = state_file::read_accepting(self.bucket, &self.key, Schemas::ALL).await? {
                files.remember(stack, file);
            }
        }
        let file = match files.known.get(stack) {
            Some((digest, _)) if *digest == self.digests.after => return Ok(Vec::new()),
            Some((digest, file)) if *digest == self.digests.before => file,
            Some(_) => return Err(self.conflict("someone else has changed the state during this run")),
            None => return Err(self.conflict("the state does not exist any more")),
        };
        let body = Bytes::from(trimmed(&file.doc, self.record, &self.key));
        if digest(&body) != self.digests.after {
            return Err(self.conflict("the run record does not match the state in the bucket"));
        }
        let mut file = file.clone();
        let mut warnings = Vec::new();
        if has_changes(&file.doc, self.record, stack) {
            file.before_teardown = self.record.deployment.clone().or(file.before_teardown);
            // cdkd imports a value from its index without a look at the state. This comes first, so that a repeated call does it, too.
            if file.doc.may_export() {
                warnings = Indexes::read(self.bucket, &self.key).await.remove_exports(self.bucket, &self.key, self.clock).await;
            }
        }
        let written = state_file::write_trimmed(self.bucket, self.clock, &file, body.clone()).await;
        let written = written.map_err(|error| error.run_error(&self.key.state()))?;
        let doc = StateDoc::parse_to_read(&body, Layout::Regional)?;
        let file = StateFile { layout: Layout::Regional, etag: written.etag, body, doc, ..file };
        files.remember(stack, file);
        warnings.extend(written.warnings);
        Ok(warnings)
    }

    /// Writes a journal that records resources as it is after the record's step, and adds what is left of them to the state.
    async fn write_journal(&self, files: &mut Files) -> Result<()> {
        if !self.record.remains.journals.contains(&self.key.stack) {
            return Ok(());
        }
        let journal = journal::reconcile(self.bucket, self.clock, self.record, &self.key).await?;
        if let Some((journal, (_, file))) = journal.zip(files.known.get_mut(&self.key.stack)) {
            file.doc = file.doc.clone().with_journal(&journal);
        }
        Ok(())
    }

    /// Deletes the files of a stack without resources, in cdkd's order: ledgers, state, then journal, exports, `retained.json` and
    /// registry marker. If the state has to stay, it is written without the deleted resources, and the journal is deleted. Returns
    /// warnings.
    async fn remove(&self, files: &mut Files) -> Result<Vec<String>> {
        match self.try_remove(files).await {
            // Someone else changes the stack, so everything stays as it is.
            Err(run_error) if run_error.run_result != RunResult::StateConflict => {
                state_file::delete_journal(self.bucket, self.clock, &self.key).await;
                let written = self.write(files).await;
                // After an error that can pass, the state may be missing because this run has deleted it. The next try finds out.
                if run_error.run_result != RunResult::Error {
                    written?;
                }
                Err(run_error)
            }
            removed => removed,
        }
    }

    /// Moves the retained nested stacks, deletes the ledgers and the state, and then updates the stack's other files. Returns warnings.
    async fn try_remove(&self, files: &mut Files) -> Result<Vec<String>> {
        let (bucket, clock, key) = (self.bucket, self.clock, &self.key);
        // While the state exists, a later teardown can finish these moves.
        let not_moved = detach::retained_in(bucket, clock, self.record, key).await?;
        // Most stacks have neither a journal nor exports. Reading that now saves time after the delete.
        let (warnings, has_journal, indexes) =
            join3(self.delete_state(files), state_file::may_have_journal(bucket, key), Indexes::read(bucket, key)).await;
        let warnings = warnings?;
        let journal = async { if has_journal { state_file::delete_journal(bucket, clock, key).await } else { Vec::new() } };
        let (retained, marker) =
            (state_file::write_retained(bucket, clock, self.record, key), state_file::delete_marker(bucket, clock, key));
        // All at the same time: they do not depend on each other, and a repeated call does what is left.
        let (journal, exports, retained, marker) =
            join4(journal, indexes.remove_exports(bucket, key, clock), retained, marker).await;
        Ok([not_moved, warnings, journal, exports].concat().into_iter().chain(retained).chain(marker).collect())
    }

    /// Deletes the ledgers and then the state, and returns warnings. Fails with `StateConflict` if someone else has changed it.
    async fn delete_state(&self, files: &mut Files) -> Result<Vec<String>> {
        let (bucket, clock, key) = (self.bucket, self.clock, &self.key);
        let last = match files.last.take_if(|last| last.key == *key) {
            Some(last) => last,
            None => LastFiles::read(bucket, key).await,
        };
        let file = last.state?;
        // An earlier call may have deleted the state, but not the legacy state, which may list other resources.
        let is_ours = |file: &StateFile| {
            let digest = digest(&file.body);
            file.layout == Layout::Legacy || digest == self.digests.after || digest == self.digests.before
        };
        if !file.as_ref().is_none_or(is_ours) {
            return Err(self.conflict("someone else has changed the state during this run"));
        }
        let mut warnings = Vec::new();
        for (ledger, etag) in state_file::ledgers(key).iter().zip(last.ledger_etags) {
            let Some(etag) = etag.transpose() else { continue };
            match async { state_file::delete_ledger(bucket, clock, ledger, &etag?).await }.await {
                // A ledger protects a state. If there is none, the other files are deleted, too.
                Err(run_error) if run_error.run_result != RunResult::StateConflict && file.is_none() => {
                    warnings.push(run_error.message);
                }
                deleted => deleted?,
            }
        }
        if let Some(file) = file {
            warnings.extend(state_file::delete_state(Some(self.record), bucket, clock, &file).await?);
        }
        files.known.remove(&key.stack);
        Ok(warnings)
    }

    /// Returns the error `StateConflict` for this state.
    fn conflict(&self, why: &str) -> RunError {
        RunResult::StateConflict.because(format!("{}: {why}", self.key.state()))
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ebb_engine::{Graph, Node, Status, waves};
    use ebb_model::text::digest;
    use ebb_model::{BucketError, BucketErrorKind, Instant};
    use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, VirtualClock};

    use super::*;

    const STATE: &str = r#"{"version": 2, "stackName": "S", "region": "us-east-1", "lastModified": 1, "resources": {
        "Queue": {"physicalId": "q", "resourceType": "AWS::SQS::Queue", "properties": {}}}}"#;

    /// A bucket with a state, the run record of a step that deletes this state, and the files of a warm container.
    async fn removing() -> (MemoryBucket, VirtualClock, RunRecord, Files) {
        let clock = VirtualClock::starting_at(Instant::EPOCH);
        let bucket = MemoryBucket::plain("b", Arc::new(clock));
        let key = StackKey::new("cdkd", "S", "us-east-1");
        bucket.raw_put(&key.state(), STATE);
        let file = state_file::read(&bucket, &key).await.unwrap().unwrap();
        let nodes = file.doc.rows().map(|row| Node::new("S", row)).collect();
        let run = serde_json::from_value(serde_json::json!({
            "runId": "r", "execution": "e", "owner": "ebb@1:r/m/n", "timestamp": 1, "account": "1", "bucket": "b",
            "bucketRegion": "us-east-1", "prefix": "cdkd", "stack": "S", "region": "us-east-1", "dryRun": false,
        }))
        .unwrap();
        let digests = BTreeMap::from([("S".to_owned(), digest(STATE.as_bytes()))]);
        let mut record = waves::begin(run, &Graph::build(nodes).unwrap(), digests, Vec::new(), Instant::from_millis(7));
        record.resources.get_mut("S/Queue").unwrap().status = Status::Deleted;
        let after = digest(&trimmed(&file.doc, &record, &key));
        let digests = record.stacks.get_mut("S").unwrap();
        digests.after = after;
        digests.removed = true;
        let mut warm = Files::default();
        warm.remember("S", file);
        (bucket, clock, record, warm)
    }

    /// The next run does not find the database any more, but its final snapshot still needs the key.
    #[test]
    fn the_next_run_retains_the_key_of_a_final_snapshot_too() {
        let state = r#"{"resources": {
            "Key": {"physicalId": "k", "resourceType": "AWS::KMS::Key", "properties": {}, "deletionPolicy": "Delete"},
            "Db": {"physicalId": "db", "resourceType": "AWS::RDS::DBCluster",
                "properties": {"KmsKeyId": "k"}, "dependencies": ["Key"]}}}"#;
        let begin = |state: &StateDoc| {
            let graph = Graph::build(Node::all([("S", state)])).unwrap();
            waves::begin(ebb_testing::run(), &graph, BTreeMap::new(), Vec::new(), Instant::from_millis(7))
        };
        let state = StateDoc::parse(state.as_bytes(), Layout::Regional).unwrap();
        let mut record = begin(&state);
        record.resources.get_mut("S/Db").unwrap().status = Status::Deleted;
        let left = StateDoc::parse(&trimmed(&state, &record, &record.run.key()), Layout::Regional).unwrap();
        assert_eq!(left.ids().collect::<Vec<_>>(), ["Key"]);
        assert_eq!(begin(&left).resources["S/Key"].status, Status::Retained);
        assert!(has_changes(&state, &record, "S") && !has_changes(&left, &record, "S"), "it is written once");
    }

    /// Denies all requests for the ledger.
    struct LedgerDenied;

    impl FaultRules for LedgerDenied {
        async fn meet<T: Send>(
            &self,
            _: &MemoryBucket,
            call: Call<'_>,
            request: impl Future<Output = Result<T, BucketError>> + Send,
        ) -> Result<T, BucketError> {
            if call.key.ends_with("create-tokens.json") { Err(call.fails(BucketErrorKind::Denied)) } else { request.await }
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_ledger_that_cannot_be_deleted_keeps_the_state_but_nothing_of_a_deleted_state() {
        let (memory, clock, record, _) = removing().await;
        let key = record.run.key();
        let exports = r#"{"indexVersion": 1, "exports": {"Url": {"producerStack": "S", "producerRegion": "us-east-1"}}}"#;
        memory.raw_put(&key.exports_index(), exports);
        memory.raw_put(&key.rollback_journal(), ebb_testing::journal_without_resources(&key.stack));
        let bucket = FaultyBucket { memory: memory.clone(), rules: LedgerDenied };
        let run_error = reconcile(&bucket, &clock, &record, &mut Files::default()).await.unwrap_err();
        assert_eq!(run_error.run_result, RunResult::LedgerNotDeletable);
        assert!(memory.snapshot().contains_key(&key.state()) && !memory.snapshot().contains_key(&key.rollback_journal()));

        memory.raw_delete(&key.state());
        memory.raw_put(&key.rollback_journal(), ebb_testing::journal_without_resources(&key.stack));
        let warnings = reconcile(&bucket, &clock, &record, &mut Files::default()).await.unwrap();
        assert!(warnings.len() == 1 && warnings[0].contains("create-tokens.json"), "{warnings:?}");
        let left = memory.snapshot();
        assert_eq!(left.keys().collect::<Vec<_>>(), [&key.retained(), &key.exports_index()]);
        assert!(!String::from_utf8_lossy(&left[&key.exports_index()]).contains("Url"));
    }

    #[tokio::test(start_paused = true)]
    async fn a_state_that_another_container_deleted_is_no_conflict() {
        let (bucket, clock, record, mut warm) = removing().await;
        reconcile(&bucket, &clock, &record, &mut Files::default()).await.unwrap();
        assert_eq!(Vec::from_iter(bucket.snapshot().into_keys()), [record.run.key().retained()]);
        assert_eq!(reconcile(&bucket, &clock, &record, &mut warm).await, Ok(vec![]));
    }

    /// As after a container that ended between the two deletes. The legacy state may list other resources.
    #[tokio::test(start_paused = true)]
    async fn a_repeated_call_deletes_the_legacy_state_too() {
        let (bucket, clock, record, _) = removing().await;
        reconcile(&bucket, &clock, &record, &mut Files::default()).await.unwrap();
        bucket.raw_put(&record.run.key().legacy_state(), STATE);
        assert_eq!(reconcile(&bucket, &clock, &record, &mut Files::default()).await, Ok(vec![]));
        assert!(!bucket.snapshot().contains_key(&record.run.key().legacy_state()));
    }

    #[tokio::test(start_paused = true)]
    async fn a_legacy_state_that_may_list_other_resources_stays_in_every_call() {
        for legacy in [STATE.replace("Queue", "Other"), STATE.replace("properties", "unreadable")] {
            let (bucket, clock, record, _) = removing().await;
            let key = record.run.key();
            bucket.raw_put(&key.legacy_state(), legacy.clone());
            let warnings = reconcile(&bucket, &clock, &record, &mut Files::default()).await.unwrap();
            assert!(warnings.len() == 1 && warnings[0].contains(&key.legacy_state()), "{warnings:?}");
            reconcile(&bucket, &clock, &record, &mut Files::default()).await.unwrap();
            assert_eq!(bucket.get(&key.legacy_state()).await.unwrap().unwrap().body, legacy);
            assert_eq!(bucket.get(&key.state()).await.unwrap(), None);
        }
    }
}
