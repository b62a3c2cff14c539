//! Adds to a run of the history how it has ended, in the words of its mail.

#[cfg(test)]
mod tests;

use ebb_api::finished::{Finished, teardown_output};
use ebb_api::history::{Attention, HistoryRun};
use ebb_engine::sweep::summary::SweepOutput;
use ebb_engine::{Guardrails, RunOutput};
use ebb_model::text::count;
use ebb_model::{Instant, RunResult};

use crate::mail::{Detail, Subject, TeardownDetail};

/// Adds how it ended. `detail` is that of the notification about `finished`.
pub fn add_end(run: &mut HistoryRun, finished: &Finished, detail: &Detail, ended_at: Instant, guardrails: &Guardrails) {
    let has_failed = !detail.result.succeeds();
    run.ended_at = Some(ended_at);
    run.result = Some(detail.result);
    run.summary = detail.in_short();
    run.message = Some(detail.message.clone());
    run.next_step = has_failed.then(|| detail.next_step.clone());
    run.attention = (has_failed && !run.dry_run).then_some(Attention::Open);
    run.report_url.clone_from(&detail.links.report);
    match &detail.subject {
        Subject::Teardown(teardown) => add_end_of_teardown(run, teardown, teardown_output(finished)),
        Subject::Sweep(sweep) => {
            run.reports = sweep.locations.iter().filter_map(|location| location.report.as_ref()?.html.clone()).collect();
            if !has_failed && !run.dry_run && sweep.own_deletes > 0 && sweep.counts.stuck == 0 {
                let part = if run.only_leftovers { "the leftovers of " } else { "" };
                run.summary = format!("deleted {part}{} of {}", sweep.own_deletes, count(sweep.counts.chosen, "stack"));
            }
            let said = match &finished.cause {
                Some(cause) if detail.result == RunResult::Partial => Some(cause.as_str()),
                _ if sweep.counts.spared + sweep.counts.stuck > 0 && !run.dry_run => finished.output.as_deref(),
                _ => None,
            };
            if let Some(output) = said.and_then(|said| serde_json::from_str::<SweepOutput>(said).ok()) {
                run.leave_stacks(&output, finished, &guardrails.default_prefix);
            }
        }
    }
}

/// Adds a teardown's owner, counts, reports and summary to its run in the history. It keeps `output` only if a real run has
/// failed.
fn add_end_of_teardown(run: &mut HistoryRun, teardown: &TeardownDetail, output: RunOutput) {
    run.owner.clone_from(&teardown.owner);
    run.counts = teardown.counts;
    run.left.clone_from(&teardown.left);
    run.more = teardown.more.get("left").copied().unwrap_or(0);
    run.reports.extend(teardown.report.as_ref().and_then(|report| report.html.clone()));
    if let Some(stack) = &mut run.stack {
        let bucket = run.reports.first().and_then(|page| Some(page.strip_prefix("s3://")?.split_once('/')?.0.to_owned()));
        stack.bucket = bucket.or(stack.bucket.take());
        stack.region = teardown.region.clone().or(stack.region.take());
    }
    if run.dry_run {
        if output.result != RunResult::DryRun {
            run.summary = format!("dry run: {}", run.summary);
        }
        return;
    }
    let counts = teardown.counts.unwrap_or_default();
    match (output.result, output.refusal) {
        (_, Some(refusal)) if output.result.is_refusal() => run.summary = format!("not deleted ({refusal})"),
        (RunResult::Deleted, _) if counts.retained > 0 => {
            run.summary = format!("deleted, {} retained", count(counts.retained, "resource"));
        }
        (RunResult::Interrupted, _) if counts.left() > 0 => {
            run.summary = format!("stopped, {} left", count(counts.left(), "resource"));
        }
        _ => {}
    }
    run.attention = run.attention.is_some().then(|| Attention::after_failure(&run.execution, &output));
    run.output = run.attention.is_some().then(|| Box::new(output));
}
