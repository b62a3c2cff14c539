//! Decides the result of a run. If there are several errors, a fixed order decides which one counts.

use std::collections::BTreeSet;

use ebb_engine::{ResourceRecord, RunOutput, RunRecord, Status};
use ebb_model::message::verbatim;
use ebb_model::text::count;
use ebb_model::{RunError, RunResult, Scope, text};
use ebb_render::report::output::causes;
use ebb_render::report::reason::{name_in, reason};
use serde_json::Value;

use crate::finish::left::{missing_options, still_in_aws};

/// How many resources a message names. The report contains all of them.
const MAX_NAMES: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ReportedError {
    pub(crate) error: String,
    pub(crate) cause: Option<String>,
}

impl ReportedError {
    /// Returns the error that the state machine reports, or `None` if its name is missing or empty.
    pub(crate) fn new(error: Option<String>, cause: Option<String>) -> Option<Self> {
        Some(ReportedError { error: error.filter(|error| !error.is_empty())?, cause: cause.filter(|cause| !cause.is_empty()) })
    }

    /// Converts the reported name and cause into the run's error. If Ebb does not know the name, the result is `Error`, and the
    /// message contains the name.
    pub(crate) fn run_error(&self) -> RunError {
        let report: Option<Value> = self.cause.as_deref().and_then(|cause| serde_json::from_str(cause).ok());
        let message = report.as_ref().map_or(self.cause.as_deref(), |report| report["message"].as_str()).unwrap_or_default();
        let run_error = match RunResult::from_name(&self.error).filter(|run_result| !run_result.succeeds()) {
            Some(run_result) if message.is_empty() => run_result.because(run_result.meaning()),
            Some(run_result) => run_result.because(message),
            None => RunResult::Error.because(format!("{}: {message}", self.error).trim_end_matches(": ")),
        };
        let said: RunOutput = report.and_then(|report| serde_json::from_value(report).ok()).unwrap_or_default();
        RunError { run_result: run_error.run_result, message: run_error.message, ..said.into_error() }
    }
}

/// Whether the teardown is complete: all resources are deleted or retained, so the stack's state is deleted, too.
pub(crate) fn is_clean(record: &RunRecord, reported: Option<&ReportedError>) -> bool {
    // Resources whose delete has not ended count as blocked.
    reported.is_none() && !record.run.dry_run && record.run_error.is_none() && record.counts().is_clean()
}

/// Whether the stack had a state when the run made its first plan.
pub(crate) fn had_state(record: &RunRecord) -> bool {
    record.stacks.contains_key(&record.run.stack)
}

/// Returns the run's result and message. Of several errors, `reported` counts first, then the record's, then `problem`. `problem`
/// says why the state was not settled: a lost lock, a conflict, or a ledger that could not be deleted.
pub(crate) fn verdict(
    record: &RunRecord,
    reported: Option<&ReportedError>,
    problem: Option<&RunError>,
) -> (RunResult, Option<String>) {
    if let Some(run_error) = reported.map(ReportedError::run_error).or(record.run_error.clone()).or(problem.cloned()) {
        return (run_error.run_result, Some(run_error.message));
    }
    if record.run.dry_run {
        return (RunResult::DryRun, Some(found(record)));
    }
    let left = record.resources.values().filter(|r| !r.status.is_settled()).count();
    if left > 0 {
        return (RunResult::Interrupted, Some(format!("{}; {left} not finished", summary(record))));
    }
    if !record.counts().is_clean() {
        return (RunResult::Partial, Some(summary(record)));
    }
    match record {
        _ if record.absent => (RunResult::NothingToDo, None),
        _ if record.run.scope() == Scope::Leftovers => (RunResult::LeftoversDeleted, Some(summary(record))),
        _ if record.resources.is_empty() && record.orphans.is_empty() && still_in_aws(record).is_none() => {
            (RunResult::Empty, None)
        }
        _ => (RunResult::Deleted, Some(summary(record))),
    }
}

/// Returns the message of a dry run: how much it would delete, what would stop it, and what would be left.
fn found(record: &RunRecord) -> String {
    let (guarded, free): (Vec<Resource<'_>>, Vec<Resource<'_>>) =
        record.resources.iter().filter(|(_, row)| row.status == Status::Waiting).partition(|(_, row)| row.guard().is_some());
    let left = causes(record, &[Status::Failed, Status::Skipped, Status::Blocked]);
    let free = format!("{} would be deleted", count(free.len(), "resource"));
    let parts = match (guarded.len(), record.run.options.skip_guarded) {
        (0, _) => [Some(free), named(record, &left, "would be left")],
        (_, true) => [Some(free), named(record, &[guarded, left].concat(), "would be left, with what they need")],
        (_, false) => {
            let stop = named(record, &guarded, "would stop the teardown").map(|names| names + &only_cause(&guarded));
            [stop.map(|stop| stop + &lifting(record, &guarded).unwrap_or_default()), named(record, &left, "would be left")]
        }
    };
    let parts: Vec<String> = parts
        .into_iter()
        .flatten()
        .chain(still_in_aws(record))
        .chain(gone(record))
        .chain(log_groups(record))
        .chain(missing_options(record))
        .chain(["nothing was changed".to_owned()])
        .collect();
    parts.join("; ")
}

/// Returns a clause that names the options that lift all these guards, or `None` if one has no option that the run may offer. The
/// plan of a sweep has only this message, and no next inputs.
fn lifting(record: &RunRecord, guarded: &[Resource<'_>]) -> Option<String> {
    let option = |(_, row): &Resource<'_>| row.guard()?.0.option().filter(|option| record.run.may_offer(option));
    let options: BTreeSet<&str> = guarded.iter().map(option).collect::<Option<_>>()?;
    let options: Vec<&str> = options.into_iter().collect();
    Some(format!("; {} would delete {}", options.join(" with "), if guarded.len() == 1 { "it" } else { "them" }))
}

/// Returns a colon and the reason of the only guarded resource, or an empty text unless there is exactly one. The message has
/// room for the reason of one resource.
fn only_cause(guarded: &[Resource<'_>]) -> String {
    let [(_, row)] = guarded else { return String::new() };
    row.guard().map_or_else(String::new, |(_, why)| format!(": {}", text::brief(why, 120)))
}

/// The number of resources by result, with the names of the first that failed or were skipped.
fn summary(record: &RunRecord) -> String {
    let with = |status: Status| causes(record, &[status]).len();
    let (deleted, all) = (with(Status::Deleted), record.resources.len());
    let other = |status, word: &str| Some(with(status)).filter(|n| *n > 0).map(|n| format!("{n} {word}"));
    let parts = [
        Some(match deleted == all {
            true => format!("{} deleted", count(all, "resource")),
            false => format!("{deleted} of {} deleted", count(all, "resource")),
        }),
        other(Status::Retained, "retained")
            .map(|retained| if deleted == 0 { retained + &why_retained(record) } else { retained }),
        named(record, &causes(record, &[Status::Failed]), "failed"),
        named(record, &causes(record, &[Status::Skipped]), "skipped"),
        other(Status::Blocked, "blocked"),
        still_in_aws(record),
        gone(record),
        log_groups(record),
        missing_options(record),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join("; ")
}

/// A run that has deleted nothing says why: `: Orders (retained by its DeletionPolicy)`.
fn why_retained(record: &RunRecord) -> String {
    let retained = causes(record, &[Status::Retained]);
    let mut names = Vec::new();
    for (n, (id, row)) in retained.iter().enumerate() {
        // A reason follows the last of its resources.
        let is_repeated = n + 1 < MAX_NAMES && retained.get(n + 1).is_some_and(|(_, next)| next.message == row.message);
        let why = if is_repeated { None } else { row.message.as_deref().map(|why| format!(" ({})", text::brief(why, 120))) };
        names.push(verbatim(&text::brief(name_in(&record.run.stack, id), 80)) + &why.unwrap_or_default());
    }
    format!(": {}", text::first(&names, MAX_NAMES, ", "))
}

/// Returns `3 already gone` for the resources that the run has found gone, or `None` if there are none.
fn gone(record: &RunRecord) -> Option<String> {
    let gone = record.resources.values().filter(|row| record.has_found_gone(row)).count();
    (gone > 0).then(|| format!("{gone} already gone"))
}

/// Says in words how many log groups `deleteLogs` has deleted, or would delete. Returns `None` if there are none.
fn log_groups(record: &RunRecord) -> Option<String> {
    let deletes = record.traces.log_deletes.values();
    let (n, what) = match record.run.dry_run {
        true => (deletes.len(), "would be deleted if AWS made any"),
        false => (deletes.filter(|row| row.status == Status::Deleted && !row.delete.already).count(), "deleted"),
    };
    (n > 0).then(|| format!("{} {what}", count(n, "log group")))
}

type Resource<'a> = (&'a String, &'a ResourceRecord);

/// `2 resources failed: Group (DependencyViolation), Child/Role (Denied)`; `None` for none.
fn named(record: &RunRecord, rows: &[Resource<'_>], what: &str) -> Option<String> {
    let name = |(id, row): &Resource<'_>| {
        let code = reason(row).0.map(|code| format!(" ({})", text::brief(code, 64))).unwrap_or_default();
        verbatim(&text::brief(name_in(&record.run.stack, id), 80)) + &code
    };
    let names = text::first(&Vec::from_iter(rows.iter().map(name)), MAX_NAMES, ", ");
    (!rows.is_empty()).then(|| format!("{} {what}: {names}", count(rows.len(), "resource")))
}

#[cfg(test)]
mod tests {
    use ebb_testing::records::{record, resource};

    use super::*;

    fn reported(error: &str, cause: Option<&str>) -> ReportedError {
        ReportedError::new(Some(error.into()), cause.map(str::to_owned)).unwrap()
    }

    #[test]
    fn the_error_of_the_state_machine_keeps_its_name_and_message() {
        let error_of = |error, cause| reported(error, cause).run_error();
        assert_eq!(error_of("LockLost", Some(r#"{"message":"held by jo"}"#)), RunResult::LockLost.because("held by jo"));
        assert_eq!(error_of("LockLost", None).message, RunResult::LockLost.meaning());
        assert_eq!(error_of("States.Timeout", Some("sub\nmachine")), RunResult::Error.because("States.Timeout: sub machine"));
        assert_eq!(error_of("Weird", Some("{}")), RunResult::Error.because("Weird"));
        // The name of a success is not an error.
        assert_eq!(error_of("Deleted", None).run_result, RunResult::Error);
        assert_eq!(ReportedError::new(Some(String::new()), None), None);
    }

    #[test]
    fn every_combination_has_one_result() {
        use Status::{Blocked, Deleted, Failed, InFlight, Retained, Skipped, Waiting};
        let with = |statuses: &[Status]| {
            let mut record = record();
            for (n, status) in statuses.iter().enumerate() {
                record.resources.insert(format!("S/R{n}"), resource("AWS::SQS::Queue", *status));
            }
            record
        };
        let mut refused = with(&[Deleted]);
        refused.run_error = Some(RunResult::Refused.because("guards"));
        let mut dry = with(&[Waiting]);
        dry.run.dry_run = true;
        let mut absent = with(&[]);
        absent.stacks.clear();
        absent.absent = true;
        let mut orphans = with(&[]);
        orphans.orphans.push("S/Old".into());
        let lost = RunResult::LockLost.because("gone");
        let error = reported("CircularDependency", None);
        for (record, reported, problem, run_result, clean) in [
            (&with(&[Deleted, Retained]), None, None, RunResult::Deleted, true),
            (&with(&[]), None, None, RunResult::Empty, true),
            (&orphans, None, None, RunResult::Deleted, true),
            (&absent, None, None, RunResult::NothingToDo, true),
            (&with(&[Deleted, Failed]), None, None, RunResult::Partial, false),
            (&with(&[Deleted, Skipped]), None, None, RunResult::Partial, false),
            (&with(&[Failed, Blocked]), None, None, RunResult::Partial, false),
            (&with(&[Failed, Waiting]), None, None, RunResult::Interrupted, false),
            (&with(&[Deleted, InFlight]), None, None, RunResult::Interrupted, false),
            (&with(&[Deleted]), None, Some(&lost), RunResult::LockLost, true),
            (&with(&[Failed]), None, Some(&lost), RunResult::LockLost, false),
            (&refused, None, Some(&lost), RunResult::Refused, false),
            (&refused, Some(&error), Some(&lost), RunResult::CircularDependency, false),
            (&with(&[Deleted]), Some(&error), None, RunResult::CircularDependency, false),
            (&dry, None, None, RunResult::DryRun, false),
        ] {
            assert_eq!(verdict(record, reported, problem).0, run_result);
            assert_eq!(is_clean(record, reported), clean, "{run_result}");
        }
    }

    #[test]
    fn a_dry_run_names_what_would_stop_the_teardown() {
        let mut record = ebb_testing::records::dry();
        let message = |record: &RunRecord| verdict(record, None, None).1.unwrap();
        assert_eq!(
            message(&record),
            "1 resource would stop the teardown: Table (Protected): deletion protection is on; removeProtection would delete it; \
             nothing was changed"
        );
        record.run.denied_options.push("removeProtection".into());
        assert!(message(&record).ends_with("deletion protection is on; nothing was changed"));
        record.run.options.skip_guarded = true;
        assert_eq!(
            message(&record),
            "1 resource would be deleted; 1 resource would be left, with what they need: Table (Protected); nothing was changed"
        );
        record.resources.remove("S/Table");
        assert_eq!(message(&record), "1 resource would be deleted; nothing was changed");
    }

    #[test]
    fn the_message_counts_resources_and_names_those_that_failed() {
        assert_eq!(
            verdict(&ebb_testing::records::partial(), None, None).1.unwrap(),
            "3 of 10 resources deleted; 1 retained; 3 resources failed: Group (DependencyViolation), Child/Role (MalformedPhysicalId), \
             Child (ChildFailed); 1 resource skipped: Hook (HandlerFailed); 2 blocked"
        );
        let mut record = record();
        for n in 0..9 {
            record.resources.insert(format!("S/A{n}"), resource("AWS::SQS::Queue", Status::Failed));
        }
        assert_eq!(
            verdict(&record, None, None).1.unwrap(),
            "0 of 9 resources deleted; 9 resources failed: A0, A1, A2 and 6 more"
        );
        record.resources.values_mut().for_each(|row| row.status = Status::Deleted);
        assert_eq!(verdict(&record, None, None).1.unwrap(), "9 resources deleted");
    }
}
