//! Plans the next wave. `Planner::answer` has these steps:
//!
//! 1. Read the run record and the locks.
//! 2. Update the state from the record.
//! 3. Decide.
//! 4. Write the decision into the record, update the state again, and answer.
//!
//! So a repeated call can continue after a crash at any point. The call that finds nothing left to do also ends the run, because
//! its container is warm and knows the record and the states.
//!
//! For example, a wave has deleted a queue. The planner first writes that into the record, with the digest that the state will
//! have without the queue, and then writes the state. If it crashes between the two, the next call finds the old digest and
//! writes the state again.

pub(crate) mod after_plans;
mod decide;
mod fence;

use std::time::Duration;

use ebb_api::payload::{FinishAnswer, PlanAnswer, PlanNext, PlanRequest};
use ebb_engine::marks::holder::Gone;
use ebb_engine::waves::PlanContext;
use ebb_engine::{CriticalPath, Graph, RunRecord, waves};
use ebb_model::{Bucket, Caution, Instant, Refusal, ResourceId, Result, Run, RunError, RunResult, Scope};
use ebb_runtime::Failure;
use ebb_store::bucket::if_unchanged::ChangeError;
use ebb_store::leftovers::saved_rows;
use ebb_store::record::StoredRecord;
use ebb_store::record::next_state::set_digests;
use ebb_store::record::reconcile::{Files, LastFiles, reconcile};
use ebb_store::{lock, record};

use crate::advice;
use crate::deps::{PlannerDeps, Warm};
use crate::finish::{finish, finish_abandoned, finish_dry_run, finish_planned, mark_removed};
use crate::first_record::earlier_runs::EarlierRuns;
use crate::first_record::{self, Again, old_versions};
use crate::guardrails::extended_rights;
use crate::marks::{remember, stale_marks, what_stays};
use crate::neighbours::Neighbourhood;
use crate::pushes::check_under_lock;
use crate::stack_order::needed_by;
use crate::survey::{Survey, run_scope, survey_without};

/// How old the reading of the locks may be when the run ends. After that, they are read again.
const LOCK_AGE: Duration = Duration::from_secs(5);

/// How long a segment waits before it tries again if the bucket did not answer.
const TRY_AGAIN_SECONDS: u64 = 15;
/// How long the bucket may fail before the run ends with the error.
const LONGEST_ERROR: Duration = Duration::from_mins(10);

/// Plans the next step of a run. After an error that can pass, the answer says to wait, for up to `LONGEST_ERROR`. After any
/// other, it says to stop. `began` is the start of the Lambda invocation, from which its time limit counts.
pub(crate) async fn plan(request: &PlanRequest, began: Instant, deps: &PlannerDeps) -> PlanAnswer {
    let run = &request.run;
    let mut warm = std::mem::take(&mut *deps.warm.lock().unwrap_or_else(std::sync::PoisonError::into_inner));
    if warm.run_id != run.run_id {
        warm = Warm { run_id: run.run_id.clone(), files: Files::default() };
    }
    let answer = async {
        let bucket = deps.services.accounts.bucket(run).await?;
        // Only the first record of a dry run depends on other stacks.
        let may_begin = request.step == 0 || !Gone::among(&request.results, request.step).is_empty();
        let assumed = if may_begin { Box::pin(after_plans::bucket(bucket.clone(), run, deps)).await? } else { bucket.clone() };
        let planner = Planner { deps, bucket: &*bucket, assumed: &*assumed, run, began };
        // At the same time, because this plan of a dry run is nearly always its last.
        let (answer, ties) = tokio::join!(Box::pin(planner.answer(request, &mut warm.files)), needed_by::ties(run, deps));
        let mut answer = answer?;
        needed_by::add(answer.output.as_mut(), std::future::ready(ties)).await.map(|()| answer)
    };
    let answer = answer.await;
    *deps.warm.lock().unwrap_or_else(std::sync::PoisonError::into_inner) = warm;
    match answer {
        Ok(answer) => {
            let next = answer.next;
            tracing::info!(stack = %run.stack, region = %run.region, run = %run.run_id, step = answer.step, wave = answer.wave, tasks = answer.tasks.len(), ?next, "planned");
            answer
        }
        // The bucket did not answer or was busy: the segment tries again with the same results.
        Err(run_error) if run_error.run_result == RunResult::Error => {
            let now = deps.services.clock.now();
            let since = request.errors_since.unwrap_or(now);
            if now - since >= LONGEST_ERROR {
                tracing::error!(run = %run.run_id, cause = %run_error.message, "not planned for a long time, stopped");
                return stop(&run_error, request.step, run);
            }
            tracing::warn!(run = %run.run_id, cause = %run_error.message, "not planned, trying again");
            let again = PlanAnswer::blank(PlanNext::Wait, request.step);
            PlanAnswer { seconds: Some(TRY_AGAIN_SECONDS), errors_since: Some(since), ..again }
        }
        Err(run_error) => {
            tracing::error!(run = %run.run_id, error = %run_error.run_result, cause = %run_error.message, "stopped");
            stop(&run_error, request.step, run)
        }
    }
}

/// The first plan of a dry run, from what its check has just read. It reads the rest through `at`, and writes its record to
/// `bucket`. After an error, a segment makes the plan and handles the error.
pub(crate) async fn first_of_dry_run(
    at: Neighbourhood<'_>,
    survey: Survey,
    earlier_runs: EarlierRuns,
    bucket: &dyn Bucket,
    deps: &PlannerDeps,
    began: Instant,
) -> Result<PlanAnswer> {
    let run = at.run;
    let request = PlanRequest::first(run.clone());
    let mut warm = Warm { run_id: run.run_id.clone(), files: Files::default() };
    let planner = Planner { deps, bucket, assumed: at.bucket, run, began };
    let surveyed = Surveyed { survey: Ok(Some(survey)), earlier_runs };
    let answer = Box::pin(planner.begin(at, surveyed, None, &request, &mut warm.files)).await?;
    *deps.warm.lock().unwrap_or_else(std::sync::PoisonError::into_inner) = warm;
    Ok(answer)
}

/// Returns the answer that stops the run with this error.
fn stop(run_error: &RunError, step: u64, run: &Run) -> PlanAnswer {
    PlanAnswer { fail: run.fail(run_error), ..PlanAnswer::blank(PlanNext::Stop, step) }
}

/// What the first plan is made from.
struct Surveyed {
    survey: Result<Option<Survey>>,
    earlier_runs: EarlierRuns,
}

/// How far the run is, by its record.
enum RunStage {
    NotBegun(Box<Surveyed>),
    Running(Box<StoredRecord>),
    /// An earlier try of this request has found that nothing is left to do.
    Ending {
        step: u64,
    },
}

struct Planner<'a> {
    deps: &'a PlannerDeps,
    bucket: &'a dyn Bucket,
    /// The same as it would be after the plans that a dry run assumes.
    assumed: &'a dyn Bucket,
    run: &'a Run,
    /// When this call began. It reads the locks after that.
    began: Instant,
}

impl Planner<'_> {
    /// Applies the results of the last wave, decides the next step, writes it into the record and the states, and returns it.
    async fn answer(&self, request: &PlanRequest, files: &mut Files) -> Result<PlanAnswer> {
        // 1. Read the run record and the locks.
        let StoredRecord { mut record, etag } = match self.read_record_and_locks(request).await? {
            RunStage::NotBegun(surveyed) => return Box::pin(self.begin(self.at(), *surveyed, None, request, files)).await,
            RunStage::Ending { step } => return self.finish_again(step).await,
            RunStage::Running(recorded) => *recorded,
        };

        // 2. Update the state from the record.
        if let Some(answer) = self.catch_up(&record, request, files).await? {
            return Ok(answer);
        }

        // 3. Decide. If the first wave has found that data behind a mark is gone, every decision is made again.
        waves::order_keys(&mut record, &request.results);
        let graph = run_scope::graph(&record, files)?;
        let gone = Gone::among(&request.results, record.step);
        if !gone.is_empty() && !record.has_begun() {
            return self.begin_again(Again { earlier: &record, etag: &etag, gone: &gone }, &graph, request, files).await;
        }
        let planned_step = record.step;
        let mut next = Box::pin(self.decide(record, &graph, request, files)).await?;

        // 4. Write the decision into the record, update the state again, and answer.
        set_digests(&mut next, files);
        self.carry_out(next, Some(&etag), planned_step, request, files).await
    }

    /// Reads the run record and the locks, and says how far the run is. A first call also surveys the stack, and ends its
    /// abandoned teardowns. Fails if the run may not continue.
    async fn read_record_and_locks(&self, request: &PlanRequest) -> Result<RunStage> {
        let first = request.step == 0 && request.segment == 1;
        let survey = async { if first { Some(Box::pin(self.survey(&Gone::default())).await) } else { None } };
        // A run of leftovers would delete what the earlier runs have left before anyone has seen it.
        let ends_earlier = first && !self.run.dry_run && self.run.scope() == Scope::Stack;
        let unended = async { if ends_earlier { record::unended(self.bucket, self.run).await } else { Ok(Vec::new()) } };
        // All at the same time: a decision is written only if the record has not changed, and a worker reads the lock again
        // before it deletes.
        let (recorded, lock, surveyed, unended) =
            tokio::join!(record::read(self.bucket, self.run), self.fence(vec![self.run.key()]), survey, unended);
        let Some(recorded) = recorded? else {
            let mut surveyed = surveyed.ok_or_else(|| lost("does not exist any more"))?;
            lock?;
            if Box::pin(self.finish_earlier_runs(unended?)).await? {
                surveyed = Box::pin(self.survey(&Gone::default())).await;
            }
            return Ok(RunStage::NotBegun(Box::new(surveyed?)));
        };
        let record = &recorded.record;
        if is_ending(record, request) {
            return Ok(RunStage::Ending { step: record.step });
        }
        lock?;
        self.fence_nested(record.stacks.keys().map(|stack| self.run.key().sibling(stack)).collect()).await?;
        if record.ended.is_some() {
            return Err(RunResult::LockLost.because("the run has already ended"));
        }
        if record.step < request.step {
            return Err(lost("is older than the segment's last step"));
        }
        Ok(RunStage::Running(Box::new(recorded)))
    }

    /// Ends the stack's teardowns that nothing else has ended. Returns whether there were any, because that changes its leftovers.
    async fn finish_earlier_runs(&self, unended: Vec<StoredRecord>) -> Result<bool> {
        let has_any = !unended.is_empty();
        for abandoned in unended {
            let finished = finish_abandoned(abandoned, self.bucket, &self.deps.services).await;
            finished.map_err(|failure| RunResult::Error.because(failure.message))?;
        }
        Ok(has_any)
    }

    /// Writes the states that a crash has left behind the record. Returns the answer if another call has decided this step already.
    async fn catch_up(&self, record: &RunRecord, request: &PlanRequest, files: &mut Files) -> Result<Option<PlanAnswer>> {
        match self.reconcile(record, files).await {
            // Another call for this step may have continued in the meantime. Then the record has a later step.
            Err(run_error) if run_error.run_result == RunResult::StateConflict => {
                return self.overtaken(record.step, request, files).await?.ok_or(run_error).map(Some);
            }
            done => done?,
        }
        if record.step > request.step {
            return self.answer_of(record, files).map(Some);
        }
        Ok(None)
    }

    /// Removes from the marks what the first wave has found gone, surveys the stack again, and makes a new first plan.
    async fn begin_again(&self, again: Again<'_>, graph: &Graph, request: &PlanRequest, files: &mut Files) -> Result<PlanAnswer> {
        stale_marks::remove(self.bucket, &*self.deps.services.clock, again.earlier, graph, again.gone).await?;
        let surveyed = Box::pin(self.survey(again.gone)).await?;
        Box::pin(self.begin(self.at(), surveyed, Some(again), request, files)).await
    }

    /// Writes the plan into the record, and then the states. If nothing is left to do, ends the run. `seen` is the step before.
    async fn carry_out(
        &self,
        mut next: RunRecord,
        etag: Option<&str>,
        seen: u64,
        request: &PlanRequest,
        files: &mut Files,
    ) -> Result<PlanAnswer> {
        let ends = next.answer.next == PlanNext::Finish;
        if ends {
            mark_removed(&mut next);
        }
        if ends && self.run.dry_run {
            let step = next.step;
            return match finish_dry_run(next, etag, self.bucket, &self.deps.services).await {
                Ok(ended) => ended_with(Ok(ended), step),
                Err(error) => self.not_written(error, seen, request, files).await,
            };
        }
        let write = record::write(self.bucket, &*self.deps.services.clock, &next, etag);
        let (written, last_files) = tokio::join!(write, LastFiles::read_ahead(self.bucket, &next));
        let etag = match written {
            Ok(etag) => etag,
            Err(error) => return self.not_written(error, seen, request, files).await,
        };
        if ends {
            let step = next.step;
            if self.deps.services.clock.now() - self.began > LOCK_AGE {
                return self.finish_again(step).await;
            }
            files.last = last_files;
            let ended = finish_planned(StoredRecord { record: next, etag }, files, &self.deps.services).await;
            return ended_with(ended, step);
        }
        self.reconcile(&next, files).await?;
        self.answer_of(&next, files)
    }

    /// The answer of a plan whose record was not written.
    async fn not_written(&self, error: ChangeError, seen: u64, request: &PlanRequest, files: &mut Files) -> Result<PlanAnswer> {
        match error {
            ChangeError::Changed => {
                self.overtaken(seen, request, files).await?.ok_or_else(|| lost("was changed by someone else"))
            }
            ChangeError::Failed(error) => Err(error.into()),
        }
    }

    /// Returns the run's neighbourhood, in the bucket as it would be after the plans that a dry run assumes.
    fn at(&self) -> Neighbourhood<'_> {
        self.deps.neighbourhood(self.assumed, self.run)
    }

    /// Ends a run whose last plan is recorded. Reads the record and the locks again.
    async fn finish_again(&self, step: u64) -> Result<PlanAnswer> {
        ended_with(finish(self.run, &self.deps.services).await, step)
    }

    /// Reads the run's stacks for the first plan. It repeats the refusals of `check`, now with the lock.
    async fn survey(&self, gone: &Gone) -> Result<Surveyed> {
        let nested = async { self.fence_nested(lock::tree(self.bucket, self.run).await?).await };
        // `check` has already refused a state without a region if the request contained none.
        let survey = async {
            let survey = match survey_without(self.at(), &self.deps.guardrails, true, gone).await {
                Err(refusal) => return Err(Box::pin(advice::tried(self.at(), refusal)).await),
                Ok(survey) => survey,
            };
            if let Some(survey) = &survey {
                Box::pin(check_under_lock(self.at(), survey)).await?;
            }
            Ok(survey)
        };
        // All at the same time: the run has had the locks since before this plan.
        let (nested, survey, earlier_runs) = tokio::join!(nested, survey, EarlierRuns::read(self.bucket, self.run));
        nested.map(|()| Surveyed { survey, earlier_runs })
    }

    /// Makes the first plan and carries it out. If the stack's history takes too long to read, the plan refuses the run.
    async fn begin(
        &self,
        at: Neighbourhood<'_>,
        surveyed: Surveyed,
        again: Option<Again<'_>>,
        request: &PlanRequest,
        files: &mut Files,
    ) -> Result<PlanAnswer> {
        let bytes = surveyed.earlier_runs.bytes_to_read();
        let planning = self.first_plan(at, surveyed, again, request, files);
        let record = match old_versions::in_time(bytes, self.began, at.clock, planning).await {
            // Like any other refusal, this ends the run and releases its lock at once.
            Err(refusal) if refusal.is(Refusal::TooLarge) => {
                let refused = Surveyed { survey: Err(refusal), earlier_runs: EarlierRuns::none() };
                Box::pin(self.first_plan(at, refused, again, request, files)).await?
            }
            record => record?,
        };
        self.carry_out(record, again.map(|again| again.etag), again.map_or(0, |again| again.earlier.step), request, files).await
    }

    /// Makes the first record and decides its first wave. Writes the marks and the saved rows, but not the record that it
    /// returns.
    async fn first_plan(
        &self,
        at: Neighbourhood<'_>,
        Surveyed { survey, earlier_runs }: Surveyed,
        again: Option<Again<'_>>,
        request: &PlanRequest,
        files: &mut Files,
    ) -> Result<RunRecord> {
        // The states that an earlier try has read may be out of date.
        *files = Files::default();
        let context = PlanContext { now: at.clock.now(), segment: request.segment, paused: self.deps.guardrails.paused };
        let made = Box::pin(first_record::make(at, self.deps, survey, earlier_runs, again, files));
        let (made, advice) = tokio::join!(made, extended_rights::advice_for_role(self.run, self.deps));
        let (mut record, graph) = made?;
        record.warn_all(Caution::MayFail, advice);
        let critical_path = CriticalPath::from_graph(&graph);
        record = waves::advance(record, &graph, &critical_path, &[], context);
        Box::pin(remember::needs_of_adoptions(at, &mut record, &graph)).await?;
        Box::pin(what_stays::write(at, &mut record, &graph, files, true)).await?;
        set_digests(&mut record, files);
        Ok(record)
    }

    /// The answer of another call that has already written a step after `seen`. `None` if there is none.
    async fn overtaken(&self, seen: u64, request: &PlanRequest, files: &mut Files) -> Result<Option<PlanAnswer>> {
        let recorded = record::read(self.bucket, self.run).await?.ok_or_else(|| lost("was deleted"))?;
        if recorded.record.step <= seen.max(request.step) {
            return Ok(None);
        }
        if is_ending(&recorded.record, request) {
            return self.finish_again(recorded.record.step).await.map(Some);
        }
        self.reconcile(&recorded.record, files).await?;
        self.answer_of(&recorded.record, files).map(Some)
    }

    /// Writes the states as the record describes them, and reads the saved rows of its leftovers into `files`. Warnings are only
    /// logged.
    async fn reconcile(&self, record: &RunRecord, files: &mut Files) -> Result<()> {
        let warnings = reconcile(self.bucket, &*self.deps.services.clock, record, files).await?;
        for warning in warnings {
            tracing::warn!(run = %record.run.run_id, %warning, "state");
        }
        saved_rows::read(self.bucket, &self.run.key(), record.traces.listed.entries.values(), &mut files.lives).await
    }

    /// The answer for the record's step. It depends only on the record and its states, so a repeated call returns the same.
    fn answer_of(&self, record: &RunRecord, files: &Files) -> Result<PlanAnswer> {
        let mut answer = PlanAnswer::blank(record.answer.next, record.step);
        answer.seconds = (answer.next == PlanNext::Wait).then_some(record.answer.seconds.max(1));
        if answer.next == PlanNext::Wave {
            let graph = run_scope::graph(record, files)?;
            (answer.wave, answer.tasks) = (Some(record.wave), waves::tasks(record, &graph, &CriticalPath::from_graph(&graph)));
            stale_marks::add_marks(&mut answer.tasks, record, &graph);
            answer.in_one_call = waves::share_reads(&answer.tasks);
        }
        // The positions are right only if `files` match the record.
        for task in &mut answer.tasks {
            task.span = ResourceId::parse(&task.id).and_then(|id| files.get(id.stack)?.span(id.logical_id));
        }
        Ok(answer)
    }
}

/// Whether an earlier try of this request has found that nothing is left to do.
fn is_ending(record: &RunRecord, request: &PlanRequest) -> bool {
    record.answer.next == PlanNext::Finish && record.step > request.step
}

/// The last answer of a segment. After an error, the segment tries again.
fn ended_with(ended: Result<FinishAnswer, Failure>, step: u64) -> Result<PlanAnswer> {
    let FinishAnswer { output, fail, .. } = ended.map_err(|failure| RunResult::Error.because(failure.message))?;
    Ok(PlanAnswer { output: Some(output), fail, ..PlanAnswer::blank(PlanNext::Finish, step) })
}

/// Returns the error `RunRecordLost`. `why` completes the sentence "the run record …".
fn lost(why: &str) -> RunError {
    RunResult::RunRecordLost.because(format!("the run record {why}"))
}
