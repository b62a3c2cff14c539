//! The report of a run, as JSON for programs and as a page for people: what is left and why, what to do next, and the result of
//! every resource. It contains names, types, IDs and reasons, but no properties.

mod leftovers;

pub mod output;
mod page;
pub mod reason;
mod resource;
pub mod sweep;
mod timeline;
pub mod unprotected;

use std::time::Duration;

use ebb_engine::RunRecord;
use ebb_engine::outcome::NextInput;
use ebb_engine::plan::EffectGroup;
use ebb_engine::stack_order::other_stacks::OtherStacks;
use ebb_engine::stored::record::Counts;
use ebb_model::aws::Defaults;
use ebb_model::{Instant, Options, Refusal, RunResult, text};
pub use leftovers::Leftover;
use output::{end_of, whole_output};
pub(crate) use resource::ResourceReport;
use serde::{Serialize, Serializer};
use serde_json::json;

use crate::advice::advise;
use crate::advice::after_run::RunAdvice;
use crate::advice::requests::for_others;
use crate::command::{Ebb, NextCommand};
use crate::view::{ResultView, TeardownEnd};

const REPORT_VERSION: u32 = 7;

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    pub report_version: u32,
    pub result: RunResult,
    /// cdkd's exit code: 0 complete, 1 refused, 2 not complete, 130 interrupted.
    pub exit_code: u8,
    pub message: String,
    /// What to do next, the most important first.
    pub next_steps: Vec<String>,
    /// Inputs to start the next teardown with.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub next_inputs: Vec<NextInput>,
    /// The page has these in place of the inputs.
    #[serde(skip)]
    pub next_commands: Vec<NextCommand>,
    #[serde(skip)]
    view: ResultView,
    #[serde(skip)]
    refusal: Option<Refusal>,
    pub counts: Counts,
    pub run: RunInfo,
    /// When the first step was planned.
    #[serde(serialize_with = "iso")]
    pub started_at: Instant,
    #[serde(serialize_with = "iso")]
    pub ended_at: Instant,
    /// How long that took, in milliseconds.
    #[serde(rename = "durationMs", with = "ebb_model::time::in_millis")]
    pub duration: Duration,
    pub waves: u64,
    pub segments: u32,
    /// What a dry run foresees, or the final snapshots and backups that a teardown has left.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub effects: Vec<EffectGroup>,
    /// What is still in AWS on purpose, or for some time.
    pub leftovers: Vec<Leftover>,
    pub warnings: Vec<String>,
    /// The fields of cdkd's state that this version of Ebb does not know.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unknown_fields: Vec<String>,
    pub states: Vec<StateReport>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub plan: Option<Forecast>,
    /// Every resource, in the order in which their deletes began.
    pub resources: Vec<ResourceReport>,
    /// The log groups that `deleteLogs` has chosen. No state records them, so they do not count as resources.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub log_groups: Vec<ResourceReport>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RunInfo {
    pub run_id: String,
    pub execution: String,
    pub lock_owner: String,
    /// Who says that they have started it, or its sweep, with the command.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller: Option<String>,
    pub stack: String,
    pub region: String,
    pub account: String,
    pub bucket: String,
    pub prefix: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub role: Option<String>,
    pub dry_run: bool,
    pub options: Options,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub retain_resources: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub confirm_resources: Vec<String>,
    /// The dry run to which it was bound.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub plan: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StateReport {
    pub stack: String,
    pub removed: bool,
}

impl Report {
    /// The report of a run. Its texts are safe to display.
    pub fn from_record(record: &RunRecord, forecast: Option<&Forecast>) -> Report {
        Report::with_defaults(record, forecast, None)
    }

    /// Returns the report of a run, with commands that leave out the installation's default bucket and prefix if these are given.
    pub fn with_defaults(record: &RunRecord, forecast: Option<&Forecast>, defaults: Option<&Defaults>) -> Report {
        let (result, ended_at, message) = end_of(record);
        let run = &record.run;
        let output = whole_output(record, forecast, text::MAX_TEXT);
        let ebb = Ebb::from_execution(&run.execution, defaults);
        let mut end = TeardownEnd::new(&output, &for_others(&run.request()), &run.execution, &ebb);
        end.situation.others = OtherStacks::recorded_in(run);
        let advice = advise(&end.situation);
        let view = end.whole_view();
        // The output has joined these into one step.
        let mut next_steps = RunAdvice::from_record(record, result).steps;
        if !next_steps.is_empty() {
            next_steps.extend(advice.caveat.map(str::to_owned));
        }
        Report {
            next_commands: advice.commands,
            view,
            refusal: output.refusal,
            report_version: REPORT_VERSION,
            result,
            exit_code: result.exit_code(),
            message: text::display(message),
            next_steps,
            next_inputs: advice.next_inputs,
            counts: record.counts(),
            run: RunInfo {
                run_id: text::display(&run.run_id),
                execution: text::display(&run.execution),
                lock_owner: text::display(&run.owner),
                caller: run.caller.as_deref().map(text::display),
                stack: text::display(&run.stack),
                region: text::display(&run.region),
                account: text::display(&run.account),
                bucket: text::display(&run.bucket),
                prefix: text::display(&run.prefix),
                role: run.target.as_ref().map(|target| text::display(&target.role_arn)),
                dry_run: run.dry_run,
                options: run.options.clone(),
                retain_resources: run.retain_resources.clone(),
                confirm_resources: run.confirm_resources.clone(),
                plan: run.plan.as_deref().map(text::display),
            },
            started_at: record.started_at,
            ended_at,
            duration: ended_at - record.started_at,
            waves: record.wave,
            segments: record.segment,
            effects: output.effects,
            leftovers: leftovers::still_in_aws(record, result),
            warnings: output.warnings.texts(),
            unknown_fields: output.unknown_fields,
            states: record.stacks.iter().map(|(s, l)| StateReport { stack: text::display(s), removed: l.removed }).collect(),
            plan: forecast.cloned(),
            resources: resource::all(record),
            log_groups: resource::log_groups(record),
        }
    }

    pub fn page(&self) -> String {
        page::page(self)
    }

    /// Returns the report as indented JSON with a final line break.
    pub fn json(&self) -> Vec<u8> {
        format!("{:#}\n", json!(self)).into_bytes()
    }
}

fn iso<S: Serializer>(at: &Instant, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&text::iso(*at))
}

/// The order of a teardown and how long it may take.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Forecast {
    /// Typical seconds of the longest chain of deletes.
    pub longest_path_seconds: u64,
    /// The IDs by level. A resource waits only for those of earlier levels that need it, not for the whole level.
    pub levels: Vec<Vec<String>>,
}

#[cfg(test)]
mod tests;
