//! `finish` ends a run after its last plan, and also after a stop or a crash. It writes a last step into the run record, settles
//! the state, writes the result into the record, and then releases the locks. So if it is killed, the next call continues from
//! there, and two calls at the same time return the same result.

mod events;
pub(crate) mod forecast;
mod left;
mod report_files;
#[cfg(test)]
mod report_tests;
mod responses;
mod settle;
#[cfg(test)]
pub(crate) mod testing;
pub(crate) mod verdict;

use ebb_api::payload::FinishAnswer;
use ebb_engine::stored::record::Ended;
use ebb_engine::{ReportFiles, ResourceRecord, RunOutput, RunRecord};
use ebb_model::aws::{Defaults, Services};
use ebb_model::{Bucket, Caution, Clock, FailState, Run, RunError, RunResult, StackKey, text};
use ebb_render::report;
use ebb_render::report::output::end_of;
use ebb_render::report::{output, unprotected};
use ebb_runtime::Failure;
use ebb_store::bucket::if_unchanged::ChangeError;
use ebb_store::bucket::patient::Patient;
use ebb_store::bucket::retry::retry_while;
use ebb_store::cdkd::state_file;
use ebb_store::lock::{locks, purge_locks, read_fence, release_all, release_listed};
use ebb_store::record;
use ebb_store::record::next_state::set_last_digests;
use ebb_store::record::reconcile::{Files, reconcile};
use ebb_store::record::{StoredRecord, results};
use responses::remove_responses;
use settle::{may_settle, settle};
use verdict::{ReportedError, had_state, is_clean, verdict};

use crate::deps::FinalizerDeps;

/// The name of the error after which the keeper tries again.
const LOCK_NOT_RELEASED: &str = "LockNotReleased";
/// How often `finish` starts again if other calls change the record.
const ROUNDS: u32 = 6;

/// Ends a run that an earlier call may have begun to end.
pub(crate) async fn finish(run: &Run, services: &Services) -> Result<FinishAnswer, Failure> {
    finish_with(run, None, services).await
}

/// Ends the run and returns its result. `reported` is the error of the state machine.
pub(crate) async fn finish_with(
    run: &Run,
    reported: Option<&ReportedError>,
    services: &Services,
) -> Result<FinishAnswer, Failure> {
    let bucket = services.accounts.bucket(run).await?;
    let finisher = Finisher::new(bucket.as_ref(), services, run);
    let recorded = match record::read(finisher.bucket, run).await {
        Ok(Some(recorded)) => recorded,
        Ok(None) => return finisher.without_record(reported).await,
        Err(run_error) if run_error.run_result == RunResult::RunRecordLost => return Ok(finisher.lost(&run_error.message).await),
        Err(run_error) => return Err(run_error.into()),
    };
    let repeated = recorded.record.ended.is_some();
    match finisher.end(recorded, reported).await? {
        Some(ended) => Ok(finisher.publish(ended, repeated).await),
        None => Ok(finisher.lost("the run's record was removed while the run was settled").await),
    }
}

/// Ends a run right after its last plan. The planner has just read the locks, and has written `planned` after [`mark_removed`].
/// `files` are the states that it knows.
pub(crate) async fn finish_planned(
    planned: StoredRecord,
    files: &mut Files,
    services: &Services,
) -> Result<FinishAnswer, Failure> {
    let run = planned.record.run.clone();
    let bucket = services.accounts.bucket(&run).await?;
    let finisher = Finisher::new(bucket.as_ref(), services, &run);
    // Both at the same time: the run has had all its locks since before its first plan.
    let (ended, locks) = tokio::join!(finisher.settle_and_end(planned, None, None, files), locks(finisher.bucket, &run));
    match ended? {
        Some(ended) => Ok(Finisher { caller: Caller::LastPlan, locks: locks.ok(), ..finisher }.publish(ended, false).await),
        // Another call ends the run, too.
        None => finish(&run, services).await,
    }
}

/// Ends an earlier teardown that no keeper has ended, for example because an update has cut it off. The caller holds the stack's lock
/// now. So this changes no state, and lists what the deletes have left, such as a final snapshot, which no state names any more.
/// It writes no events, because cdkd would show them as the latest deployment.
pub(crate) async fn finish_abandoned(
    mut abandoned: StoredRecord,
    bucket: &dyn Bucket,
    services: &Services,
) -> Result<(), Failure> {
    let run = abandoned.record.run.clone();
    let finisher = Finisher::new(bucket, services, &run);
    // No one could save these leftovers before they were listed, so their age counts from now.
    abandoned.record.at = finisher.clock.now();
    let cause = "the run was cut off, and the next teardown of the stack has ended it".to_owned();
    let cut_off = ReportedError { error: RunResult::Interrupted.name().to_owned(), cause: Some(cause) };
    if let Some(StoredRecord { record, .. }) = finisher.end(abandoned, Some(&cut_off)).await? {
        report_files::write(bucket, &record, None, finisher.defaults).await;
        log_end(&record, false);
    }
    Ok(())
}

/// Ends a dry run with its last plan. It has nothing to settle between that plan and its result, so one write records both. `etag`
/// is that of the record before the plan.
pub(crate) async fn finish_dry_run(
    mut record: RunRecord,
    etag: Option<&str>,
    bucket: &dyn Bucket,
    services: &Services,
) -> Result<FinishAnswer, ChangeError> {
    let run = record.run.clone();
    let finisher = Finisher::new(bucket, services, &run);
    finisher.add_result(&mut record, None, None);
    let (written, prospect) = tokio::join!(record::write(bucket, finisher.clock, &record, etag), finisher.prospect(&record));
    written?;
    Ok(finisher.publish_dry_run(record, prospect, false).await)
}

/// Fails if the run still holds a lock after its last finish, because the lock would block others until it expires. Also deletes
/// late answers of custom resources' handlers and old versions of saved rows, because they can contain secrets, and late results of
/// the worker.
pub(crate) async fn nothing_left(run: &Run, deps: &FinalizerDeps) -> Result<(), Failure> {
    if run.dry_run {
        return Ok(());
    }
    let (bucket, clock) = (deps.services.accounts.bucket(run).await?, deps.services.clock.as_ref());
    let unknown = |error: ebb_model::aws::BucketError| Failure::new(RunResult::LockError.name(), &error.to_string());
    for key in locks(bucket.as_ref(), run).await.map_err(unknown)? {
        if read_fence(bucket.as_ref(), clock, &key, run).await.map_err(unknown)?.may_settle() {
            let message = format!("the lock of {} could not be released", text::ascii(&key.stack));
            return Err(Failure::new(LOCK_NOT_RELEASED, &message));
        }
    }
    if let Some(StoredRecord { record, .. }) = record::read(bucket.as_ref(), run).await? {
        let patient = Patient::with(bucket.as_ref(), clock);
        let (responses, results, rows) = tokio::join!(
            remove_responses(&patient, &record),
            results::remove(&patient, run),
            left::purge_rows(&patient, &record)
        );
        for warning in responses.into_iter().chain(results).chain(rows) {
            tracing::warn!(run = %run.run_id, warning, "after the last finish");
        }
    }
    Ok(())
}

#[derive(Default)]
struct Settled {
    problem: Option<RunError>,
    warnings: Vec<String>,
    /// Whether the state was not settled, and so not deleted either.
    is_kept: bool,
    /// Why the state was not written, if that does not change the result.
    not_written: Option<RunError>,
}

/// What a dry run expects of a teardown that starts now.
struct Prospect {
    forecast: Option<report::Forecast>,
    lock_warning: Option<forecast::LockWarning>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Caller {
    /// The teardown's execution waits for the answer, and the keeper ends the run once more afterwards.
    LastPlan,
    /// A repeated plan, or the keeper.
    Other,
}

struct Finisher<'a> {
    bucket: &'a dyn Bucket,
    clock: &'a dyn Clock,
    run: &'a Run,
    defaults: Option<&'a Defaults>,
    caller: Caller,
    /// The run's locks, if they are listed already.
    locks: Option<Vec<StackKey>>,
}

impl<'a> Finisher<'a> {
    fn new(bucket: &'a dyn Bucket, services: &'a Services, run: &'a Run) -> Self {
        Finisher {
            bucket,
            clock: services.clock.as_ref(),
            run,
            defaults: services.defaults.as_ref(),
            caller: Caller::Other,
            locks: None,
        }
    }

    /// Ends a run without a record: it has deleted nothing, or its record was lost. Only the locks are released.
    async fn without_record(&self, reported: Option<&ReportedError>) -> Result<FinishAnswer, Failure> {
        let held = self.is_held().await?;
        // Nested stacks can have a lock although the root has none, if an attempt to take the locks was made twice.
        self.release_and_purge().await;
        let Some(reported) = reported else {
            let (run_result, message) = match held || self.run.dry_run {
                true => (RunResult::RunRecordLost, "there is no record of the run"),
                false => (RunResult::Error, "the run did not start: it has neither a record nor a lock"),
            };
            return Ok(output::without_record(self.run, &run_result.because(message)));
        };
        let run_error = reported.run_error();
        let answer = output::without_record(self.run, &run_error);
        let fail = FailState { error: Some(reported.error.clone()), cause: reported.cause.clone().or(answer.fail.cause) };
        Ok(FinishAnswer { fail, ..answer })
    }

    /// Ends a run whose record is missing or belongs to another execution. Only the locks are released.
    async fn lost(&self, why: &str) -> FinishAnswer {
        self.release_and_purge().await;
        output::without_record(self.run, &RunResult::RunRecordLost.because(why))
    }

    /// Whether the run holds the lock of its root stack, open or closed. It takes the locks of nested stacks later.
    async fn is_held(&self) -> Result<bool, Failure> {
        let view = read_fence(self.bucket, self.clock, &self.run.key(), self.run).await;
        view.map(|view| !view.is_lost()).map_err(|error| Failure::new(RunResult::LockError.name(), &error.to_string()))
    }

    /// Repeats `round` until the record contains a result. `None` if the record was deleted.
    async fn end(&self, mut recorded: StoredRecord, reported: Option<&ReportedError>) -> Result<Option<StoredRecord>, Failure> {
        for _ in 0..ROUNDS {
            if recorded.record.ended.is_some() {
                return Ok(Some(recorded));
            }
            if let Some(ended) = self.round(recorded, reported).await? {
                return Ok(Some(ended));
            }
            let Some(again) = record::read(self.bucket, self.run).await? else { return Ok(None) };
            recorded = again;
        }
        Err(Failure::new(RunResult::Error.name(), "other calls keep changing the run's record"))
    }

    /// Writes the last step, settles the state and writes the result. `None` if another call has changed the record in between.
    async fn round(&self, recorded: StoredRecord, reported: Option<&ReportedError>) -> Result<Option<StoredRecord>, Failure> {
        let StoredRecord { mut record, mut etag } = recorded;
        let mut problem = None;
        if !record.run.dry_run {
            problem = may_settle(self.bucket, self.clock, &record).await?.err();
            if problem.is_none() {
                self.add_lost_results(&mut record).await;
                // Another step, so that no plan can write one. `at` stays the same, because the state contains it.
                record.step += 1;
                mark_removed_unless(&mut record, reported);
                let Some(written) = self.write(&record, &etag).await? else { return Ok(None) };
                etag = written;
            } else if self.add_results_without_lock(&mut record).await? {
                // The results are deleted next, so the record has to have them first.
                let Some(written) = self.write(&record, &etag).await? else { return Ok(None) };
                etag = written;
            }
        }
        self.settle_and_end(StoredRecord { record, etag }, reported, problem, &mut Files::default()).await
    }

    /// Settles the state and writes the result. `problem` says why the state must stay as it is. `None` if another call has changed
    /// the record in between.
    async fn settle_and_end(
        &self,
        recorded: StoredRecord,
        reported: Option<&ReportedError>,
        mut problem: Option<RunError>,
        files: &mut Files,
    ) -> Result<Option<StoredRecord>, Failure> {
        let StoredRecord { mut record, etag } = recorded;
        if !record.run.dry_run {
            let settled = async {
                match problem {
                    Some(_) => Ok(Settled { problem, ..Settled::default() }),
                    None => self.settled(&record, reported, files).await,
                }
            };
            let patient = self.patient();
            // At the same time, because no other run uses these objects.
            let (settled, responses, results) =
                tokio::join!(settled, remove_responses(&patient, &record), results::remove(&patient, self.run));
            let settled = settled?;
            if settled.is_kept
                && let Some(digests) = record.stacks.get_mut(&self.run.stack)
            {
                digests.removed = false;
            }
            // Before the list: the next run would not know which marks name an entry that has left it.
            let leftover_warnings = left::settle_leftovers(self.bucket, self.clock, &record, settled.problem.is_none()).await;
            // Otherwise the list was written before the state was deleted.
            let listed = match settled.problem.is_some() || !left::ends_stack(&record) {
                true => left::write_list(self.bucket, self.clock, &record).await,
                false => Vec::new(),
            };
            let rows = left::prune_rows(&patient, &record).await;
            record.warn_all(Caution::General, [settled.warnings, leftover_warnings, listed, rows, responses].concat());
            record.warn_all(Caution::General, results);
            record.warn_all(Caution::LeftExposed, unprotected::warnings(&record));
            if let Some(run_error) = settled.not_written {
                record.warn(Caution::StateNotWritten, &format!("the state still lists deleted resources: {}", run_error.message));
            }
            problem = settled.problem;
        }
        self.add_result(&mut record, reported, problem.as_ref());
        Ok(self.write(&record, &etag).await?.map(|etag| StoredRecord { record, etag }))
    }

    /// Ends the record in memory: adds its last warnings, its result, its message and the time.
    fn add_result(&self, record: &mut RunRecord, reported: Option<&ReportedError>, problem: Option<&RunError>) {
        left::warn(record);
        let (result, message) = verdict(record, reported, problem);
        // The output and the report take the cause of a refusal from the record.
        let refused = reported
            .map(ReportedError::run_error)
            .filter(|error| error.refusal.is_some() || error.used_by().is_some() || !error.choices.is_empty());
        record.run_error = refused.or(record.run_error.take());
        record.ended = Some(Ended { result, at: self.clock.now().max(record.at), message });
    }

    /// Adds the results that did not reach the planner, because the state machine was stopped. Without them, the state would list
    /// resources that do not exist any more, and cdkd would not create them again.
    async fn add_lost_results(&self, record: &mut RunRecord) {
        if !record.resources.values().any(ResourceRecord::is_being_deleted) {
            return;
        }
        let mut files = Files::default();
        let read = async {
            let deleted = results::deleted(self.bucket, record).await?;
            // The states must match the last step before the next one changes them.
            reconcile(self.bucket, self.clock, record, &mut files).await.map(|_| deleted)
        };
        match read.await {
            Ok(deleted) => {
                deleted.iter().for_each(|result| record.was_deleted(result));
                record.stacks.values_mut().for_each(|digests| digests.before.clone_from(&digests.after));
                set_last_digests(record, &files);
                if !deleted.is_empty() {
                    let warnings = Box::pin(left::end_marks(self.bucket, self.clock, record)).await;
                    record.warn_all(Caution::General, warnings);
                }
            }
            Err(run_error) => {
                record.warn(Caution::General, &format!("the state may list deleted resources: {}", run_error.message));
            }
        }
    }

    /// Adds the results that did not reach the planner to the record of a run that may not change its states any more. The list
    /// of leftovers still needs what these deletes have left. Returns whether there were any.
    async fn add_results_without_lock(&self, record: &mut RunRecord) -> Result<bool, Failure> {
        if !record.resources.values().any(ResourceRecord::is_being_deleted) {
            return Ok(false);
        }
        let deleted = match results::deleted(self.bucket, record).await.map_err(RunError::from) {
            Ok(deleted) => deleted,
            Err(passing) if passing.run_result == RunResult::Error => return Err(passing.into()),
            Err(run_error) => {
                record.warn(
                    Caution::General,
                    &format!("the list of leftovers may lack what its last deletes have left: {}", run_error.message),
                );
                return Ok(false);
            }
        };
        for result in &deleted {
            record.was_deleted(result);
        }
        Ok(!deleted.is_empty())
    }

    /// Settles the states, and says how that went. A failure changes the result only after a conflict, a lost lock, or a teardown
    /// that was otherwise complete.
    async fn settled(&self, record: &RunRecord, reported: Option<&ReportedError>, files: &mut Files) -> Result<Settled, Failure> {
        let run_error = match settle(self.bucket, self.clock, record, files).await? {
            Ok(warnings) => return Ok(Settled { warnings, ..Settled::default() }),
            Err(run_error) => run_error,
        };
        let mut warnings = Vec::new();
        // A later rollback would apply the journal to a new stack. After a conflict it stays, because someone else changes the stack.
        // It also stays while it may be the only record of a resource.
        let is_record = record.remains.journals.contains(&self.run.stack) && !left::ends_stack(record);
        if run_error.run_result == RunResult::LedgerNotDeletable && !is_record {
            warnings = state_file::delete_journal(self.bucket, self.clock, &self.run.key()).await;
        }
        if matches!(run_error.run_result, RunResult::StateConflict | RunResult::LockLost) || is_clean(record, reported) {
            return Ok(Settled { problem: Some(run_error), warnings, is_kept: true, not_written: None });
        }
        // This is only a warning: the next run finds that these resources do not exist any more.
        Ok(Settled { problem: None, warnings, is_kept: true, not_written: Some(run_error) })
    }

    /// Writes the record if it still has `etag`, and returns the new ETag, or `None` if another call has changed it.
    async fn write(&self, record: &RunRecord, etag: &str) -> Result<Option<String>, Failure> {
        match record::write(self.bucket, self.clock, record, Some(etag)).await {
            Ok(etag) => Ok(Some(etag)),
            Err(ChangeError::Changed) => Ok(None),
            Err(ChangeError::Failed(error)) => Err(Failure::new(RunResult::Error.name(), &error.to_string())),
        }
    }

    /// Releases the locks, and writes the report and the events. A failure here does not change the result.
    async fn publish(&self, recorded: StoredRecord, repeated: bool) -> FinishAnswer {
        let StoredRecord { record, etag } = recorded;
        if record.run.dry_run {
            let prospect = self.prospect(&record).await;
            return self.publish_dry_run(record, prospect, repeated).await;
        }
        let patient = self.patient();
        let events = events::publish(&patient, self.clock, &record, repeated);
        let release = self.release_and_report(record.clone(), &etag, repeated);
        let earlier = left::has_earlier_leftovers(self.bucket, &record);
        // While the lock is held, no other deployment writes events that a purge would delete.
        let (warnings, (record, files), has_earlier_leftovers) = if record.run.options.purge_events {
            (events.await, release.await, earlier.await)
        } else {
            tokio::join!(events, release, earlier)
        };
        for warning in warnings {
            tracing::warn!(run = %self.run.run_id, stack = %self.run.stack, %warning, "events");
        }
        log_end(&record, repeated);
        let mut answer = output::finish_answer(&record, files, None);
        if has_earlier_leftovers && answer.output.is_object() {
            answer.output["hasEarlierLeftovers"] = true.into();
        }
        answer
    }

    /// Reads what a dry run expects of a teardown that starts now: its forecast, and a lock that is in its way.
    async fn prospect(&self, record: &RunRecord) -> Prospect {
        let (forecast, lock_warning) =
            tokio::join!(forecast::forecast(self.bucket, record), forecast::lock_warning(self.bucket, self.clock, self.run));
        Prospect { forecast, lock_warning }
    }

    /// Writes the report of a dry run, with the forecast and the warning of a lock, and returns its answer.
    async fn publish_dry_run(&self, mut record: RunRecord, prospect: Prospect, repeated: bool) -> FinishAnswer {
        if let Some(warning) = &prospect.lock_warning {
            record.warn(Caution::Locked, &warning.text);
        }
        let files = report_files::write(self.bucket, &record, prospect.forecast.as_ref(), self.defaults).await;
        log_end(&record, repeated);
        let mut answer = output::finish_answer(&record, files, prospect.forecast.as_ref());
        if let Some(locked) = prospect.lock_warning.and_then(|warning| warning.other_stack) {
            answer.output["locked"] = serde_json::json!(locked);
        }
        answer
    }

    /// Releases the locks and writes the report. The report is written again if it has to name a lock that is left.
    async fn release_and_report(&self, mut record: RunRecord, etag: &str, repeated: bool) -> (RunRecord, ReportFiles) {
        let ((mut released, warnings), mut files) =
            tokio::join!(self.release(), report_files::write(self.bucket, &record, None, self.defaults));
        if !repeated && record.warn_all(Caution::General, warnings) {
            if self.write(&record, etag).await.is_err() {
                tracing::warn!(run = %self.run.run_id, "could not add the warnings of the release to the run's record");
            }
            files = report_files::replace(self.bucket, &record, self.defaults).await;
        }
        if self.caller == Caller::LastPlan {
            // The keeper deletes the old versions of the root's lock after the execution has ended. Those of nested stacks are
            // deleted here, because the keeper cannot list a nested stack whose state is gone.
            released.retain(|key| *key != self.run.key());
        }
        purge_locks(&self.patient(), &released).await;
        (record, files)
    }

    /// Releases the run's locks and deletes their old versions. A failure is not returned.
    async fn release_and_purge(&self) {
        let (released, _) = self.release().await;
        purge_locks(&self.patient(), &released).await;
    }

    /// Returns the bucket that repeats a request after an error that can pass. It is for the files whose failed delete is only a
    /// warning, so that no repeated finish comes back for them.
    fn patient(&self) -> Patient<'_> {
        Patient::with(self.bucket, self.clock)
    }

    /// Releases the locks. Returns the stacks whose locks are gone, and warnings.
    async fn release(&self) -> (Vec<StackKey>, Vec<String>) {
        if self.run.dry_run {
            return (Vec::new(), Vec::new());
        }
        let release = || async {
            match self.locks.clone() {
                Some(locks) => release_listed(self.bucket, self.clock, self.run, locks).await,
                None => release_all(self.bucket, self.clock, self.run).await,
            }
        };
        // Without another try, a lock could stay until it expires.
        let (released, warnings) =
            retry_while(self.clock, |(_, warnings): &(_, Vec<String>)| !warnings.is_empty(), release).await;
        for warning in &warnings {
            tracing::warn!(run = %self.run.run_id, stack = %self.run.stack, %warning, "lock not released");
        }
        (released, warnings)
    }
}

fn log_end(record: &RunRecord, repeated: bool) {
    let Run { run_id, stack, region, .. } = &record.run;
    tracing::info!(run = %run_id, %stack, %region, outcome = %end_of(record).0, repeated, "finished");
}

/// If the teardown is complete, marks the stack's state as removed. The next write of the states then deletes it.
pub(crate) fn mark_removed(record: &mut RunRecord) {
    mark_removed_unless(record, None);
}

/// Marks the stack's state and its empty unlisted nested states as removed, if the teardown is complete and no error is
/// `reported`.
fn mark_removed_unless(record: &mut RunRecord, reported: Option<&ReportedError>) {
    let removed = is_clean(record, reported) && had_state(record);
    for stack in record.remains.empty_stacks.iter().chain([&record.run.stack]) {
        if let Some(digests) = record.stacks.get_mut(stack) {
            digests.removed |= removed;
        }
    }
}

/// The output of the run with this record, without the files of its report. A stopped execution has none of its own.
pub(crate) fn output_of(record: &RunRecord) -> Option<RunOutput> {
    serde_json::from_value(output::finish_answer(record, ReportFiles::default(), None).output).ok()
}

#[cfg(test)]
mod tests;
