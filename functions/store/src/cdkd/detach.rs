//! Moves a retained nested stack to a stack of its own, in [cdkd's steps](ebb_model::cdkd::state::detached). cdkd refuses to create a
//! nested stack over the state of an earlier one, so without the move the app could not be deployed again.
//!
//! The run has the locks of the sources. A copy needs none, because both tools refuse it until its move is complete. Each step can be
//! repeated.

use ebb_engine::{RunRecord, Status};
use ebb_model::cdkd::keys::{StateKey, parse_state_key};
use ebb_model::cdkd::state::detached::{DetachedFrom, may_be_detached, start_of_detached};
use ebb_model::cdkd::state::{Journal, RetainedFile, ledger};
use ebb_model::id::nesting;
use ebb_model::{Bucket, Clock, Layout, Object, Put, Result, Row, RunError, RunResult, StackKey, StateDoc, text};

use crate::bucket::if_unchanged;
use crate::bucket::if_unchanged::ChangeError;
use crate::cdkd::state_file::{self, DEPLOYED_BEFORE_MOVE};
use crate::keys_under;

/// Moves the nested stacks that the run retains in the stack `parent`. Returns a warning for each that has to stay where it is.
pub(crate) async fn retained_in(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    record: &RunRecord,
    parent: &StackKey,
) -> Result<Vec<String>> {
    let mut warnings = Vec::new();
    for (logical_id, row) in record.in_stack(&parent.stack) {
        if row.resource_type != "AWS::CloudFormation::Stack" || !matches!(row.status, Status::Retained | Status::Deleted) {
            continue;
        }
        let source = parent.sibling(&nesting::nested_name(&parent.stack, logical_id));
        // The run expects its own states where they are.
        if record.stacks.keys().any(|stack| nesting::is_within(stack, &source.stack)) {
            continue;
        }
        let mover = Mover { bucket, clock };
        // A nested stack without a state counts as deleted, but an interrupted move may have taken its state.
        let moved = if row.status == Status::Retained { mover.detach(&source).await } else { mover.complete(&source).await };
        match moved {
            Ok(()) => {}
            Err(NotMoved::Failed(error)) => return Err(error),
            Err(NotMoved::Because(why)) => warnings.push(text::display(&format!(
                "the retained nested stack {} stays under this name, because {why}. cdkd cannot create that nested stack again until \
                 you tear this one down by its name, with allowNestedChild",
                source.stack
            ))),
        }
    }
    Ok(warnings)
}

/// Returns the stacks to which the nested stack `source` may have moved in any of its lives, with those that are nested in them.
pub(crate) async fn moved_from(bucket: &dyn Bucket, source: &StackKey) -> Result<Vec<StackKey>> {
    let Some(start) = start_of_detached(&source.stack) else { return Ok(Vec::new()) };
    let mut copies = Vec::new();
    for key in keys_under(bucket, &format!("{}/{start}", source.prefix)).await? {
        if let Some(StateKey::Regional(copy)) = parse_state_key(&source.prefix, &key)
            && copy.region == source.region
            && may_be_detached(&copy.stack, &source.stack)
        {
            copies.push(source.sibling(&copy.stack));
        }
    }
    Ok(copies)
}

#[derive(Debug, derive_more::From)]
enum NotMoved {
    /// cdkd would not move it either. Nothing was written.
    Because(String),
    Failed(RunError),
}

/// A state as it was read.
struct Stored {
    key: StackKey,
    object: Object,
    doc: StateDoc,
}

/// A state that moves, and the copy that an earlier try has made.
struct Move {
    source: Stored,
    target: StackKey,
    earlier_copy: Option<Stored>,
}

#[derive(Clone, Copy)]
struct Mover<'a> {
    bucket: &'a dyn Bucket,
    clock: &'a dyn Clock,
}

impl Mover<'_> {
    async fn detach(self, source: &StackKey) -> Result<(), NotMoved> {
        if let Some(state) = self.read(source).await? {
            let Some(target) = state.doc.detached_name(source) else { return Ok(()) };
            let moves = self.collect(state, source.sibling(&target)).await?;
            self.copy_and_delete(&moves).await?;
        }
        self.complete(source).await
    }

    /// Returns the moves of `state` and of the stacks that are nested in it, each parent first.
    async fn collect(self, state: Stored, target: StackKey) -> Result<Vec<Move>, NotMoved> {
        let mut moves = Vec::new();
        let mut open = vec![(state, target)];
        while let Some((source, target)) = open.pop() {
            self.check(&source).await?;
            for row in source.doc.rows().filter(Row::is_nested_stack) {
                let nested = |outer: &StackKey| outer.sibling(&nesting::nested_name(&outer.stack, &row.logical_id));
                if let Some(state) = self.read(&nested(&source.key)).await? {
                    open.push((state, nested(&target)));
                }
            }
            let earlier_copy = self.read(&target).await?;
            if earlier_copy.as_ref().is_some_and(|copy| !copy.doc.is_unfinished_copy_of(&source.key, &source.doc)) {
                return Err(format!("another stack is called {}", target.stack).into());
            }
            moves.push(Move { source, target, earlier_copy });
        }
        Ok(moves)
    }

    /// Fails if a move would lose something: the files beside a state do not move with it, and an import has the stack's name.
    async fn check(self, Stored { key, doc, .. }: &Stored) -> Result<(), NotMoved> {
        if doc.may_export() {
            return Err(format!("{} has exports", key.stack).into());
        }
        let journal = self.get(&key.rollback_journal()).await?.map(|object| Journal::parse(&object.body));
        if journal.is_some_and(|journal| journal.is_none_or(|journal| journal.is_newer() || journal.has_failed_operations())) {
            return Err(format!("a failed deployment may have left resources in the rollback journal of {}", key.stack).into());
        }
        let creates = self.get(&key.create_tokens()).await?.map(|object| ledger::sent_creates(&object.body));
        let is_recorded = |id: &String| doc.rows().any(|row| row.physical_id.as_ref() == Some(id));
        if creates.iter().flatten().any(|create| !create.created_id.as_ref().is_some_and(is_recorded)) {
            return Err(format!("a deployment of {} has begun creates that no state records", key.stack).into());
        }
        Ok(())
    }

    /// Makes the first four steps.
    async fn copy_and_delete(self, moves: &[Move]) -> Result<(), NotMoved> {
        for Move { source, target, earlier_copy } in moves {
            let etag = earlier_copy.as_ref().map(|copy| copy.object.etag.as_str());
            self.write(target, source.doc.detached_copy(&source.key, &target.stack), &source.object, etag).await?;
        }
        let mut etags = Vec::new();
        for Move { source: Stored { key, object, doc }, target, .. } in moves {
            etags.push(self.write(key, doc.detaching_to(&target.stack), object, Some(&object.etag)).await?);
        }
        for Move { target, .. } in moves {
            let copy = self.read(target).await?;
            let Some((from, copy)) = copy.and_then(|copy| Some((copy.doc.detached_from()?, copy))) else {
                return Err(changed(&target.state(), ChangeError::Changed).into());
            };
            self.advance(&copy, &DetachedFrom { removing: true, ..from }).await?;
        }
        for (Move { source: Stored { key, .. }, .. }, etag) in moves.iter().zip(etags).rev() {
            for ledger in state_file::ledgers(key) {
                if let Some(etag) = state_file::read_ledger(self.bucket, &ledger).await? {
                    state_file::delete_ledger(self.bucket, self.clock, &ledger, &etag).await?;
                }
            }
            state_file::delete_journal(self.bucket, self.clock, key).await;
            let state = key.state();
            if_unchanged::delete(self.bucket, self.clock, &state, &etag).await.map_err(|error| changed(&state, error))?;
        }
        Ok(())
    }

    /// Makes the last step for each copy whose source a move has deleted, the outermost last. It finds them by their names, because
    /// no source is left that could tell.
    async fn complete(self, source: &StackKey) -> Result<(), NotMoved> {
        let mut copies = moved_from(self.bucket, source).await?;
        copies.sort_by_key(|copy| std::cmp::Reverse(copy.stack.len()));
        for key in copies {
            // One that Ebb cannot read is of an earlier life.
            let copy = match self.read(&key).await {
                Ok(Some(copy)) => copy,
                Ok(None) | Err(NotMoved::Because(_)) => continue,
                Err(failed) => return Err(failed),
            };
            let Some(from) = copy.doc.detached_from() else { continue };
            if from.removing && !from.complete && nesting::is_within(&from.stack_name, &source.stack) {
                self.move_retained_file(&source.sibling(&from.stack_name), &key).await?;
                self.advance(&copy, &DetachedFrom { complete: true, ..from }).await?;
            }
        }
        Ok(())
    }

    /// Moves the entries of `retained.json`, so that a new nested stack adopts nothing that the old one has retained.
    async fn move_retained_file(self, source: &StackKey, target: &StackKey) -> Result<()> {
        let (from, to) = (source.retained(), target.retained());
        let Some(old) = self.get(&from).await? else { return Ok(()) };
        let Some(moving) = RetainedFile::parse(&old.body).filter(|file| !file.entries().is_empty()) else { return Ok(()) };
        let found = self.get(&to).await?;
        let Some(known) =
            found.as_ref().map_or_else(|| Some(RetainedFile::default()), |object| RetainedFile::parse(&object.body))
        else {
            return Ok(());
        };
        let (merged, etag) = (known.exchanging(&[], &moving.entries()), found.as_ref().map(|object| object.etag.as_str()));
        if_unchanged::write_json(self.bucket, self.clock, &to, &merged, etag).await.map_err(|error| changed(&to, error))?;
        let emptied = if_unchanged::write_json(self.bucket, self.clock, &from, &RetainedFile::default(), Some(&old.etag)).await;
        emptied.map(drop).map_err(|error| changed(&from, error))
    }

    async fn advance(self, copy: &Stored, from: &DetachedFrom) -> Result<()> {
        self.write(&copy.key, copy.doc.with_detached_from(from), &copy.object, Some(&copy.object.etag)).await.map(drop)
    }

    /// Writes a state with the metadata of `original`, and returns its ETag. A move is no deployment, so the state keeps its age.
    async fn write(self, key: &StackKey, body: Vec<u8>, original: &Object, etag: Option<&str>) -> Result<String> {
        let mut metadata = original.metadata.clone();
        metadata
            .extend(state_file::deployed_at(original).map(|at| (DEPLOYED_BEFORE_MOVE.to_owned(), at.as_millis().to_string())));
        let state = key.state();
        let written = if_unchanged::write(self.bucket, self.clock, &state, Put { metadata, ..Put::json(body) }, etag).await;
        written.map_err(|error| changed(&state, error))
    }

    async fn read(self, key: &StackKey) -> Result<Option<Stored>, NotMoved> {
        let unusable = |why: &str| NotMoved::Because(format!("Ebb cannot use the state of {}: {why}", key.stack));
        let object = match self.get(&key.state()).await {
            Ok(Some(object)) => object,
            Ok(None) => return Ok(None),
            Err(error) if error.run_result == RunResult::Error => return Err(error.into()),
            Err(error) => return Err(unusable(&error.message)),
        };
        let doc = StateDoc::parse(&object.body, Layout::Regional).map_err(|error| unusable(&error.message))?;
        Ok(Some(Stored { key: key.clone(), object, doc }))
    }

    async fn get(self, key: &str) -> Result<Option<Object>> {
        Ok(self.bucket.get(key).await?)
    }
}

/// Returns the error of a write. Another call of the same run may be making the same move, so a change is worth another try.
fn changed(key: &str, error: ChangeError) -> RunError {
    match error {
        ChangeError::Changed => RunResult::Error.because(format!("{key}: {error}")),
        ChangeError::Failed(error) => error.into(),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ebb_model::Instant;
    use ebb_model::time::days;
    use ebb_testing::{MemoryBucket, RealBucket, VirtualClock};
    use serde_json::{Value, json};

    use super::*;

    const MOVED: &str = "Shop-pr-4-Api-Inner-retained-f54c3abaee1e";
    const DEPLOYED_AT: Instant = Instant::from_millis(1_799_474_445_000);
    const METADATA: &str = include_str!("../../../../tests/released/next/moved-metadata.json");

    /// With a later date, Ebb would take a resource that someone has created again since the deployment for the recorded one.
    #[tokio::test]
    async fn a_moved_state_keeps_the_date_of_its_deployment() {
        let clock = Arc::new(VirtualClock::starting_at(DEPLOYED_AT + days(1)));
        let bucket = MemoryBucket::versioned("state-bucket", clock.clone());
        let source = StackKey::new("cdkd", "Shop-pr-4-Api~Inner", "us-east-1");
        let mut state = RealBucket::read("retained-nested").state(MOVED);
        state.as_object_mut().unwrap().remove("detachedFrom");
        state["stackName"] = json!(source.stack);
        bucket.raw_version(&source.state(), Some(&state.to_string()), DEPLOYED_AT);
        bucket.written_at(DEPLOYED_AT);

        Mover { bucket: &bucket, clock: &*clock }.detach(&source).await.unwrap();
        let moved = bucket.get(&source.sibling(MOVED).state()).await.unwrap().unwrap();
        assert_eq!(json!(moved.metadata), serde_json::from_str::<Value>(METADATA).unwrap());
        let written_later = Object { last_modified: Some(clock.now()), ..moved };
        assert_eq!(state_file::deployed_at(&written_later), Some(DEPLOYED_AT));
    }
}
