//! The answer to the state machine: the run's output, which is also the Cause of a failed run.

use ebb_api::payload::FinishAnswer;
use ebb_engine::leftovers::Tally;
use ebb_engine::outcome::{LeftResource, Plan, StatesToOrphan};
use ebb_engine::{ReportFiles, ResourceRecord, RunOutput, RunRecord, Status, plan};
use ebb_model::request::label::{Named, ShortNames, is_leftover};
use ebb_model::request::saving::Saving;
use ebb_model::text::fit::{List, fit, limit, shorten_longest};
use ebb_model::{Code, Instant, Refusal, Run, RunError, RunResult, text};
use serde_json::json;

use crate::advice::after_run::RunAdvice;
use crate::report::Forecast;
use crate::report::reason::{advice, reason};

/// The largest plan in an output, in bytes of JSON; the report has all of it.
const MAX_PLAN: usize = 8 * 1024;
/// The same for the effects of a dry run, and for those of a teardown, whose output can be a Cause.
const MAX_PLANNED_EFFECTS: usize = 12 * 1024;
const MAX_EFFECTS: usize = 2 * 1024;
/// The most resources that an output names as left, and the most warnings; the report has them all.
const MAX_LEFT: usize = 5;
const MAX_WARNINGS: usize = 10;
/// The longest warning or reason, in bytes.
const MAX_REASON: usize = 300;
/// The most bytes for the names of a stack and its nested stacks.
const MAX_STACK_NAMES: usize = 8 * 1024;

/// Returns the answer to the state machine at the end of a run: its output with the `report`, cut so that it fits.
pub fn finish_answer(record: &RunRecord, report: ReportFiles, forecast: Option<&Forecast>) -> FinishAnswer {
    let mut output = RunOutput { report: Some(report), ..whole_output(record, forecast, MAX_REASON) };
    plan::shorten(&mut output.effects, if output.plan.is_some() { MAX_PLANNED_EFFECTS } else { MAX_EFFECTS });
    limit("left", &mut output.left, MAX_LEFT, &mut output.more);
    limit("warnings", &mut *output.warnings, MAX_WARNINGS, &mut output.more);
    let names = std::mem::take(&mut output.short_names);
    output.short_names = names.for_output(&json!(output).to_string());
    answer(&record.run, &output)
}

/// Returns the short names for the run's resources, for its orphans, and for the resources of other stacks that it has noted.
fn short_names(record: &RunRecord) -> ShortNames {
    let all = record.resources.iter().map(|(id, row)| Named {
        id,
        construct_path: row.construct_path.as_deref(),
        name_in_aws: is_leftover(id).then_some(row.physical_id.as_str()),
    });
    let stack = &record.run.stack;
    let mut names = ShortNames::among(stack, all.clone());
    // A flag takes the names of the resources, so an orphan must neither have nor change one of these.
    let orphans = record.traces.candidates.iter().filter(|candidate| !record.resources.contains_key(&candidate.id));
    let orphans = orphans.map(|candidate| Named::new(&candidate.id, candidate.facts.construct_path.as_deref()));
    names.include(&ShortNames::among(stack, all.chain(orphans)));
    names.include(&record.traces.names_of_others);
    names
}

/// The output before its lists are cut. The report shows the same one, with warnings of up to `longest_warning` bytes.
pub(crate) fn whole_output(record: &RunRecord, forecast: Option<&Forecast>, longest_warning: usize) -> RunOutput {
    let (result, _, message) = end_of(record);
    let is_dry_run = result == RunResult::DryRun;
    let advice = RunAdvice::from_record(record, result);
    let mut output = RunOutput::for_run(&record.run);
    if let Some(run_error) = error_of(record, result) {
        output = output.with_error(run_error.clone());
    }

    let still_in_aws = Tally::left_by(record);
    let short_names = short_names(record);
    RunOutput {
        result,
        exit_code: result.exit_code(),
        message: message.to_owned(),
        owner: record.traces.owner.clone(),
        counts: Some(record.counts()),
        next_step: (!advice.steps.is_empty()).then(|| advice.steps.join("; ")),
        rest_of_step: advice.rest_of_steps(),
        next_inputs: advice.inputs,
        choices: advice.choices,
        used_by: advice.used_by,
        warning_kinds: record.sorted_warnings(MAX_REASON).first_of_each_kind(),
        left: causes(record, if is_dry_run { &[] } else { &[Status::Failed, Status::Skipped] })
            .into_iter()
            .map(|row| left(row, &record.run))
            .collect(),
        warnings: record.sorted_warnings(longest_warning),
        unknown_fields: record.unknown_fields.clone(),
        plan: is_dry_run.then(|| plan(record, forecast)),
        effects: plan::effects_in_record(record),
        has_only_ended_entries: result == RunResult::LeftoversDeleted && record.counts().had_nothing_to_delete(&still_in_aws),
        still_in_aws,
        deleted_data: ebb_engine::sweep::deleted_data(record, &short_names),
        short_names,
        states_to_orphan: if output.refusal == Some(Refusal::InCloudFormation) { states_to_orphan(record) } else { None },
        saving: saving(record),
        ..output
    }
}

/// Returns the states that cdkd has to forget to leave the stack to CloudFormation, or `None` if their names are too long. It is
/// also `None` if CloudFormation has only what a failed deployment or a replacement has left, because the stack is still cdkd's
/// then.
fn states_to_orphan(record: &RunRecord) -> Option<Box<StatesToOrphan>> {
    let is_owned = |row: &ResourceRecord| !row.is_remnant && matches!(row.guard(), Some((Code::InCloudFormation, _)));
    let stacks = Vec::from_iter(record.stacks.keys().cloned());
    if !record.resources.values().any(is_owned) || stacks.concat().len() > MAX_STACK_NAMES {
        return None;
    }
    Some(Box::new(StatesToOrphan { bucket: record.run.bucket.clone(), prefix: record.run.prefix.clone(), stacks }))
}

/// Returns what the run has saved, without the problems that its teardown makes void, or `None` if it has no saving. A teardown
/// that takes effect writes all its choices itself, also those that its check could not.
fn saving(record: &RunRecord) -> Option<Box<Saving>> {
    let mut saving = record.run.saving.clone()?;
    if record.takes_effect() {
        saving.unsaved.clear();
    }
    // A plan shows that its teardown also retains what is not data.
    if record.takes_effect() || record.run.dry_run && record.run_error.is_none() {
        saving.problems.clear();
    }
    Some(saving)
}

/// Returns the answer to the state machine for a run that has ended with `run_error` and has no run record.
pub fn without_record(run: &Run, run_error: &RunError) -> FinishAnswer {
    answer(run, &RunOutput::for_run(run).with_error(run_error.clone()))
}

fn answer(run: &Run, output: &RunOutput) -> FinishAnswer {
    // A failed execution sets off the alarm, which the refusal of a dry run does not. A guard refuses no dry run.
    // After a wait for a lock, the command that would tell of the refusal may have ended.
    let is_watched_plan = run.is_own_plan && run.options.lock_wait == 0;
    let is_refused_as_plan = is_watched_plan && output.result == RunResult::Refused && output.refusal != Some(Refusal::Guarded);
    FinishAnswer::new(output.result, output.result.succeeds_in(run.dry_run) || is_refused_as_plan, json!(output))
}

/// Describes a resource that is left: its ID, its code, its shortened reason, and what to do.
fn left((id, row): (&String, &ResourceRecord), run: &Run) -> LeftResource {
    let (code, message) = reason(row);
    LeftResource {
        id: text::display(id),
        construct_path: row.construct_path.as_deref().map(text::display),
        code: code.map(text::display),
        reason: message.map(|why| ends(why, MAX_REASON)),
        next_step: advice(row, run).map(str::to_owned),
    }
}

/// Shortens a reason in its middle. Its end has AWS's last words, or the policy that denies a call.
fn ends(reason: &str, max: usize) -> String {
    let reason = text::display(reason);
    if reason.len() <= max {
        return reason;
    }
    let end = (reason.len() - max / 2..).find_map(|at| reason.get(at..)).unwrap_or_default();
    text::cut(&reason, max - end.len()) + end
}

/// Returns the plan of a dry run, with its lists shortened to fit into `MAX_PLAN` bytes.
fn plan(record: &RunRecord, forecast: Option<&Forecast>) -> Plan {
    let retained = record.resources.iter().filter(|(_, row)| row.status == Status::Retained && !record.has_found_gone(row));
    let is_kept = |row: &ResourceRecord| row.status.is_settled() || record.run.options.skip_guarded && row.guard().is_some();
    let goes = |row: &ResourceRecord| !is_kept(row) && ebb_catalog::goes_with_contents(&row.resource_type);
    let mut plan = Plan {
        id: record.foresight.is_some().then(|| record.run.run_id.clone()),
        deleted_with_contents: record.resources.iter().filter(|(_, row)| goes(row)).map(|(id, _)| text::display(id)).collect(),
        resources: record.resources.len(),
        waves: forecast.map(|forecast| forecast.levels.len()),
        longest_path_seconds: forecast.map(|forecast| forecast.longest_path_seconds),
        last_modified: record.planned_state,
        guarded: record.resources.iter().filter(|(_, row)| row.guard().is_some()).map(|row| left(row, &record.run)).collect(),
        left: causes(record, &[Status::Failed, Status::Skipped, Status::Blocked])
            .into_iter()
            .map(|row| left(row, &record.run))
            .collect(),
        retained: retained.map(|(id, _)| text::display(id)).collect(),
        orphans: record.orphans.iter().map(|id| text::display(id)).collect(),
        ..Plan::default()
    };
    fit(&mut plan, MAX_PLAN, |plan, _| {
        let lists: &mut [(&str, &mut dyn List)] = &mut [
            ("guarded", &mut plan.guarded),
            ("left", &mut plan.left),
            ("retained", &mut plan.retained),
            ("orphans", &mut plan.orphans),
            ("deletedWithContents", &mut plan.deleted_with_contents),
        ];
        shorten_longest(lists, &mut plan.more)
    });
    plan
}

/// Returns the run's result, the time of its end, and its message. A run that has not ended counts as an `Error`.
pub fn end_of(record: &RunRecord) -> (RunResult, Instant, &str) {
    let Some(ended) = &record.ended else { return (RunResult::Error, record.at, RunResult::Error.meaning()) };
    (ended.result, ended.at, ended.message.as_deref().unwrap_or(ended.result.meaning()))
}

/// The error that gave the run its result.
pub(crate) fn error_of(record: &RunRecord, result: RunResult) -> Option<&RunError> {
    record.run_error.as_ref().filter(|run_error| run_error.run_result == result)
}

/// Returns the resources with one of these statuses, except those found gone. Blocked resources are last, and nested stacks
/// follow the other resources, because the causes are in their resources.
pub fn causes<'a>(record: &'a RunRecord, statuses: &[Status]) -> Vec<(&'a String, &'a ResourceRecord)> {
    let mut causes: Vec<_> =
        record.resources.iter().filter(|(_, row)| statuses.contains(&row.status) && !record.has_found_gone(row)).collect();
    causes.sort_by_key(|(_, row)| (row.status == Status::Blocked, row.resource_type == "AWS::CloudFormation::Stack"));
    causes
}

#[cfg(test)]
mod tests {

    use ebb_api::payload::FinishNext;
    use ebb_engine::stored::record::Ended;
    use ebb_model::{Code, Preflight};
    use ebb_testing::records::{T, record, resource};
    use serde_json::Value;

    use super::*;

    fn ended(mut record: RunRecord, result: RunResult, message: Option<&str>) -> RunRecord {
        record.ended = Some(Ended { result, at: T, message: message.map(str::to_owned) });
        record
    }

    fn written() -> ReportFiles {
        ReportFiles { json: Some("s3://state/r.json".into()), ..ReportFiles::default() }
    }

    /// The Cause of a failed execution is the output as JSON text, with `message` and `next_step`.
    #[test]
    fn a_failed_run_says_what_happened_and_what_to_do() {
        let mut record = record();
        record.resources.insert("S/A".into(), resource("AWS::SQS::Queue", Status::Failed));
        let answer = finish_answer(&ended(record, RunResult::Partial, Some("1 failed")), written(), None);
        assert_eq!((answer.next, answer.fail.error.as_deref()), (FinishNext::Fail, Some("Partial")));
        let input = json!({"stack": "S", "region": "us-west-2", "confirm": "S", "bucket": "state", "prefix": "cdkd"});
        let mut retaining = input.clone();
        retaining["retainResources"] = json!(["A"]);
        let inputs = json!([
            {"effect": "To continue", "input": input},
            {"effect": "To leave it in AWS for good and delete the rest of the stack", "input": retaining},
        ]);
        let output = json!({
            "result": "Partial", "exitCode": 2, "runId": "20261206T051640000Z-1a2b3c4d",
            "stack": "S", "region": "us-west-2", "account": "123456789012",
            "counts": {"deleted": 0, "retained": 0, "skipped": 0, "failed": 1, "blocked": 0},
            "report": {"json": "s3://state/r.json", "html": null}, "message": "1 failed",
            "nextStep": RunResult::Partial.next_step(), "nextInputs": inputs,
            "left": [{"id": "S/A"}],
        });
        assert_eq!(answer.output, output);
        assert_eq!(serde_json::from_str::<Value>(&answer.fail.cause.unwrap()).unwrap(), output);
    }

    #[test]
    fn a_complete_teardown_has_no_error_and_says_what_was_deleted() {
        let answer = finish_answer(&ended(record(), RunResult::Deleted, Some("4 resources deleted")), written(), None);
        assert_eq!((answer.next, answer.fail.error, answer.fail.cause), (FinishNext::Succeed, None, None));
        assert_eq!(answer.output["message"], "4 resources deleted");
        assert_eq!(answer.output["exitCode"], 0);
        assert!(answer.output.get("plan").is_none());
    }

    #[test]
    fn the_output_contains_the_first_warnings_and_the_number_of_the_others() {
        let warned = |warnings: usize, result: RunResult| {
            let mut record = record();
            record.run.dry_run = result == RunResult::DryRun;
            record.warn_all(ebb_model::Caution::General, (0..warnings).map(|n| format!("{n} {}", "x".repeat(900))));
            finish_answer(&ended(record, result, None), written(), None)
        };
        for result in [RunResult::Deleted, RunResult::Partial, RunResult::DryRun] {
            let few = warned(10, result);
            assert_eq!((few.output["warnings"].as_array().unwrap().len(), few.output.get("more")), (10, None));
            let many = warned(13, result);
            assert_eq!(many.output["more"], json!({"warnings": 3}));
            let shown: Vec<&str> = many.output["warnings"].as_array().unwrap().iter().filter_map(Value::as_str).collect();
            assert!(shown.len() == 10 && shown[9].starts_with("9 x") && shown.iter().all(|text| text.len() <= MAX_REASON));
            assert_eq!(warned(0, result).output.get("warnings"), None);
        }
        assert!(warned(13, RunResult::Partial).fail.cause.unwrap().contains(r#""more":{"warnings":3}"#));
    }

    #[test]
    fn routine_warnings_do_not_displace_one_about_data() {
        let mut record = record();
        record.warn_all(ebb_model::Caution::General, (0..12).map(|n| format!("routine {n}")));
        record.warn(ebb_model::Caution::LeftExposed, "its protection stays off");
        let output = finish_answer(&ended(record, RunResult::Partial, None), written(), None).output;
        assert_eq!([&output["warnings"][0], &output["kindsOfWarnings"][0]], ["its protection stays off", "LostData"]);
        assert_eq!([&output["warnings"][9], &output["kindsOfWarnings"][9]], ["routine 8", "General"]);
    }

    /// The limit of a state's payload is 256 KiB, and that of a Cause 32 KiB.
    #[test]
    fn the_plan_of_a_large_dry_run_is_cut_and_says_so() {
        let mut record = record();
        record.run.dry_run = true;
        for n in 0..1000 {
            let mut row = resource("AWS::DynamoDB::Table", Status::Waiting);
            row.check.result = Some(Preflight::Refuses { reason: Code::Protected, message: "x".repeat(900) });
            record.resources.insert(format!("S/Table{n:04}"), row);
        }
        record.resources.insert("S/Kept".into(), resource("AWS::SQS::Queue", Status::Retained));
        let forecast = Forecast { levels: vec![vec!["S/Kept".into()]; 7], longest_path_seconds: 90 };
        let answer = finish_answer(&ended(record, RunResult::DryRun, None), written(), Some(&forecast));
        let plan = &answer.output["plan"];
        assert!(plan.to_string().len() <= MAX_PLAN);
        assert_eq!((&plan["resources"], &plan["waves"], &plan["longestPathSeconds"]), (&json!(1001), &json!(7), &json!(90)));
        assert_eq!(plan["retained"], json!(["S/Kept"]));
        assert_eq!(answer.output["nextInputs"][0]["input"]["skipGuarded"], true);
        let shown = plan["guarded"].as_array().unwrap().len();
        assert!(shown > 5);
        assert_eq!(plan["more"]["guarded"], json!(1000 - shown));
        assert_eq!(answer.output["counts"]["blocked"], 0);
    }
}
