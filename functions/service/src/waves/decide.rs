//! Decides the next step of a run from the results of its last wave, and from what has changed around the stack since.

use std::time::Duration;

use ebb_api::payload::PlanRequest;
use ebb_engine::leftovers::facts_in_states::note_facts;
use ebb_engine::retention::causes::Evidence;
use ebb_engine::waves::PlanContext;
use ebb_engine::{CriticalPath, Graph, ResourceRecord, RunRecord, Status, waves};
use ebb_model::{Result, RunError, RunResult};
use ebb_store::keeps::check_kept;
use ebb_store::marks;
use ebb_store::record::reconcile::Files;

use super::Planner;
use crate::marks::{other_stacks, remember, retainers, what_stays};
use crate::neighbours::Inside;

/// How old the last check of the neighbours may be when a delete starts.
const NEIGHBOURS_AGE: Duration = Duration::from_secs(10);

impl Planner<'_> {
    /// The record of the next step. The marks that the step needs are written when this returns, and the record is not.
    pub(super) async fn decide(
        &self,
        record: RunRecord,
        graph: &Graph,
        request: &PlanRequest,
        files: &Files,
    ) -> Result<RunRecord> {
        let had_begun = record.has_begun();
        let marked = other_stacks::count(&record);
        let adopted = record.traces.listed.adopted.clone();
        let mut next = self.advance(record, graph, request).await?;
        if next.traces.listed.adopted != adopted {
            Box::pin(remember::needs_of_adoptions(self.at(), &mut next, graph)).await?;
        }
        let has_changed = !had_begun || other_stacks::count(&next) > marked;
        Box::pin(what_stays::write(self.at(), &mut next, graph, files, has_changed)).await?;
        marks::end_after_deletes(self.bucket, &*self.deps.services.clock, &next, graph).await?;
        Ok(next)
    }

    /// Applies the results of the last wave. If the next one depends on the neighbours, it reads them and decides again.
    async fn advance(&self, mut record: RunRecord, graph: &Graph, request: &PlanRequest) -> Result<RunRecord> {
        let critical_path = CriticalPath::from_graph(graph);
        let now = self.deps.services.clock.now();
        let context = PlanContext { now, segment: request.segment, paused: self.deps.guardrails.paused };
        let completions =
            request.results.iter().map(|result| ebb_store::record::results::complete(self.bucket, self.run, result.clone()));
        let results = ebb_store::try_at_once(completions.collect::<Vec<_>>()).await?;
        let next = waves::advance(record.clone(), graph, &critical_path, &results, context);
        if !self.needs_neighbours(&record, &next) {
            return Ok(next);
        }
        if was_paused(&record, &next) {
            self.judge_kept(&mut record).await?;
        }
        self.judge_neighbours(&mut record, graph).await?;
        Ok(waves::advance(record, graph, &critical_path, &results, context))
    }

    /// Whether the neighbours must be checked before the step `next`: if it starts a delete and the last check is some seconds
    /// old, or if this stack has given up a resource that a neighbour records.
    fn needs_neighbours(&self, record: &RunRecord, next: &RunRecord) -> bool {
        let is_decision = record.stacks.keys().any(|stack| record.given_up_in(stack).next().is_some());
        let is_old = next.at - record.neighbours_at >= NEIGHBOURS_AGE;
        let mut rows = record.resources.values().zip(next.resources.values());
        let was_paused = was_paused(record, next);
        let is_begun = |(now, next): (&ResourceRecord, &ResourceRecord)| {
            // After a pause, a delete that AWS has not accepted begins again.
            let begins_again =
                was_paused && now.status == Status::InProgress && now.delete.callback_context.requested_at.is_none();
            // A delete can also begin in the plan that gets the result of the preflight check.
            let begins = now.status == Status::Waiting || now.check.is_in_flight || begins_again;
            begins && next.status == Status::InFlight && !next.check.is_in_flight
        };
        !self.run.dry_run && (is_decision || is_old && (rows.any(is_begun) || waves::begins_log_delete(record, next)))
    }

    /// Ends the run with an error in its record if the stack is kept now. During a pause, a person may have decided to keep the
    /// stack.
    async fn judge_kept(&self, record: &mut RunRecord) -> Result<()> {
        match check_kept(self.bucket, &*self.deps.services.clock, &self.run.key()).await {
            Ok(()) => {}
            Err(kept) if kept.run_result == RunResult::Refused => {
                let run_result = if record.has_begun() { RunResult::Interrupted } else { kept.run_result };
                record.run_error = Some(RunError { run_result, ..kept });
            }
            Err(run_error) => return Err(run_error),
        }
        Ok(())
    }

    /// Checks the neighbours again, and retains in the record what they need now. If they refuse the run, the record gets that
    /// error.
    async fn judge_neighbours(&self, record: &mut RunRecord, graph: &Graph) -> Result<()> {
        let neighbourhood = self.deps.neighbourhood(self.bucket, self.run);
        // The run has the locks of the nested stacks that stay, so the first plan has seen all that they need.
        match neighbourhood.judge(&neighbourhood.states().await?, graph.nodes(), &record.exports, &Inside::new()).await {
            Ok(mut found) => {
                // A stack that has recorded the same data may have been torn down since, and have retained it.
                if record.resources.values().any(|row| row.stay.shared.is_some()) {
                    Box::pin(retainers::add(neighbourhood, graph.nodes(), &mut found.verdict)).await?;
                }
                found.note(record);
                Evidence::from_neighbours(&found.verdict).apply(record, graph);
                record.note_adoptable(graph.nodes(), |id| found.verdict.shared.contains_key(id));
                record.traces.retain_logs_of_others(&found.log_groups, &self.run.region);
                Box::pin(remember::keys_of_neighbours(neighbourhood, record, graph, &found.data_keys)).await?;
                note_facts(record, graph);
            }
            Err(run_error) if run_error.run_result == RunResult::ActiveImports => _ = record.run_error.get_or_insert(run_error),
            Err(twin) if twin.run_result == RunResult::Refused => {
                let run_result = if record.has_begun() { RunResult::Interrupted } else { twin.run_result };
                record.run_error.get_or_insert(RunError { run_result, ..twin });
            }
            Err(run_error) => return Err(run_error),
        }
        record.neighbours_at = self.deps.services.clock.now();
        Ok(())
    }
}

/// Whether the run was paused since the last check of the neighbours.
fn was_paused(record: &RunRecord, next: &RunRecord) -> bool {
    next.checks_from.is_set() && next.checks_from >= record.neighbours_at
}
