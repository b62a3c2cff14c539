//! Adds the old names to what an execution shows: its output, its Cause, its event and its mail.

use serde_json::{Value, json};

use super::names::{CODES, LOCATION, RESULT, STACK_RESULTS, SWEEP, SWEEP_COUNTS, add_old_fields, items, to_old_value};
use crate::base::compatibility::Compatibility;
use crate::base::subject::subject_line;
use crate::record::Counts;
use crate::{ReportFiles, RunResult};

impl Compatibility {
    /// The answer of a function, with the old names in those parts of it that reach people and programs.
    pub fn answer(self, mut answer: Value) -> Value {
        if !answer.is_object() {
            return answer;
        }
        let ends_a_run = answer["next"] != "answer" && answer["output"]["runId"].is_string();
        if let Some(output) = answer.get_mut("output") {
            self.result(output, ends_a_run);
        }
        if let Some(mut cause) = answer["cause"].as_str().and_then(|cause| serde_json::from_str::<Value>(cause).ok()) {
            self.result(&mut cause, ends_a_run);
            answer["cause"] = cause.to_string().into();
        }
        if let Some(detail) = answer.get_mut("detail") {
            self.result(detail, false);
        }
        // `force-unlock` has its exit code at the top.
        add_old_fields(Some(&mut answer), RESULT);
        if self == Compatibility::Cfb42a1 {
            fail_refused_dry_run(&mut answer);
            end_subject_with_result(&mut answer);
        }
        answer
    }

    /// An output, a Cause or the detail of an event.
    fn result(self, result: &mut Value, ends_a_run: bool) {
        add_old_fields(Some(result), RESULT);
        if result["counts"].get("chosen").is_some() {
            return self.sweep(result);
        }
        if let Some(members) = result.as_object_mut().filter(|_| ends_a_run) {
            // cfb42a1 has these for a run without a record, too.
            members.entry("counts").or_insert(json!(Counts::default()));
            members.entry("report").or_insert(json!(ReportFiles::default()));
        }
        if self == Compatibility::Cfb42a1 {
            for list in ["/left", "/plan/left", "/plan/guarded"] {
                items(result, list).for_each(|resource| to_old_value(resource.get_mut("code"), CODES));
            }
        }
    }

    /// The fields that a sweep's output, event and report share.
    pub(super) fn sweep(self, sweep: &mut Value) {
        add_old_fields(Some(sweep), SWEEP);
        add_old_fields(sweep.get_mut("more"), SWEEP);
        add_old_fields(sweep.get_mut("counts"), SWEEP_COUNTS);
        for place in items(sweep, "/places").filter_map(Value::as_object_mut) {
            for field in LOCATION {
                let value = place.shift_remove(field.now).unwrap_or_default();
                place.insert(field.old.to_owned(), value);
            }
            if let Some(report) = place.get_mut("report") {
                *report = report["json"].clone();
            }
        }
        if self == Compatibility::Cfb42a1 {
            items(sweep, "/stacks").for_each(|stack| to_old_value(stack.get_mut("result"), STACK_RESULTS));
        }
    }
}

/// In cfb42a1, an execution succeeds only with the exit code 0.
fn fail_refused_dry_run(answer: &mut Value) {
    let output = &answer["output"];
    let Some(result) = output["result"].as_str().and_then(RunResult::from_name).filter(|result| !result.succeeds()) else {
        return;
    };
    answer["cause"] = output.to_string().into();
    answer["error"] = result.name().into();
    match answer["next"].as_str() {
        Some("answer") => answer["next"] = "refuse".into(),
        Some("succeed") => answer["next"] = "fail".into(),
        _ => {}
    }
}

/// Mail filters for cfb42a1 look for the result's name at the end of the subject.
fn end_subject_with_result(notification: &mut Value) {
    let about = notification["subject"].as_str().and_then(|subject| subject.rsplit_once(": "));
    if let (Some((about, _)), Some(result)) = (about, notification["detail"]["result"].as_str()) {
        notification["subject"] = subject_line(about, result).into();
    }
}
