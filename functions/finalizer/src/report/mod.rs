//! The report of a run, as JSON for programs and as a page for people: what is left and why, what to do next, and the result of
//! every resource. It contains names, types, IDs and reasons, but no properties.

mod advice;
mod leftovers;
#[cfg(test)]
mod limits;
mod next_input;
mod obstacles;
mod page;
mod resource;
mod timeline;

pub(crate) use advice::Advice;
use ebb_core::base::{links, text};
use ebb_core::record::Counts;
use ebb_core::request::command::{Defaults, Ebb, NextCommand};
use ebb_core::teardown::advice::{OtherStacks, advise};
use ebb_core::teardown::commands::request_of;
use ebb_core::teardown::effects::EffectGroup;
use ebb_core::teardown::output::NextInput;
use ebb_core::tell::view::{ResultView, TeardownEnd};
use ebb_core::{Bucket, BucketErrorKind, Millis, Options, Put, Refusal, ReportFiles, RunRecord, RunResult, When};
pub use leftovers::Leftover;
pub(crate) use resource::ResourceReport;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

use crate::answer::whole_output;
pub use crate::forecast::Forecast;
use crate::verdict::end_of;

const REPORT_VERSION: u32 = 6;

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
    pub started_at: Millis,
    #[serde(serialize_with = "iso")]
    pub ended_at: Millis,
    /// How long that took, in milliseconds.
    pub duration_ms: u64,
    pub waves: u64,
    pub segments: u32,
    /// What a dry run foresees, or the final snapshots and backups that a teardown has left.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub effects: Vec<EffectGroup>,
    /// What is still in AWS on purpose, or for some time.
    pub leftovers: Vec<Leftover>,
    pub warnings: Vec<String>,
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
    pub fn of(record: &RunRecord, forecast: Option<&Forecast>) -> Report {
        Report::with_defaults(record, forecast, None)
    }

    fn with_defaults(record: &RunRecord, forecast: Option<&Forecast>, defaults: Option<&Defaults>) -> Report {
        let (result, ended_at, message) = end_of(record);
        let run = &record.run;
        let output = whole_output(record, forecast, text::MAX_TEXT);
        let ebb = Ebb::of_execution(&run.execution, defaults);
        let mut end = TeardownEnd::new(&output, &request_of(run), &run.execution, &ebb);
        end.situation.others = OtherStacks::recorded_in(run);
        let advice = advise(&end.situation);
        let view = end.whole_view();
        // The output has joined these into one step.
        let mut next_steps = Advice::of(record, result).steps;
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
            duration_ms: ended_at.saturating_sub(record.started_at),
            waves: record.wave,
            segments: record.segment,
            effects: output.effects,
            leftovers: leftovers::of(record, result),
            warnings: output.warnings,
            states: record.stacks.iter().map(|(s, l)| StateReport { stack: text::display(s), removed: l.removed }).collect(),
            plan: forecast.cloned(),
            resources: resource::all(record),
            log_groups: resource::log_groups(record),
        }
    }

    pub fn page(&self) -> String {
        page::page(self)
    }

    #[cfg(test)]
    fn json(&self) -> Vec<u8> {
        file(&json!(self))
    }
}

fn file(report: &Value) -> Vec<u8> {
    format!("{report:#}\n").into_bytes()
}

/// What happens to a file of the report that exists.
#[derive(Clone, Copy)]
enum Existing {
    Stays,
    IsReplaced,
}

/// Writes both files unless they exist. A failure is only logged.
pub(crate) async fn write(
    bucket: &dyn Bucket,
    record: &RunRecord,
    forecast: Option<&Forecast>,
    defaults: Option<&Defaults>,
) -> ReportFiles {
    write_files(Existing::Stays, bucket, record, forecast, defaults).await
}

/// Writes the report of a teardown again, after its record got a warning.
pub(crate) async fn replace(bucket: &dyn Bucket, record: &RunRecord, defaults: Option<&Defaults>) -> ReportFiles {
    write_files(Existing::IsReplaced, bucket, record, None, defaults).await
}

async fn write_files(
    existing: Existing,
    bucket: &dyn Bucket,
    record: &RunRecord,
    forecast: Option<&Forecast>,
    defaults: Option<&Defaults>,
) -> ReportFiles {
    let report = Report::with_defaults(record, forecast, defaults);
    let (run, key, id) = (&record.run, record.run.key(), &record.run.run_id);
    let page = Put { content_type: "text/html; charset=utf-8", ..Put::json(report.page()) };
    let json = put(bucket, key.report_json(id), Put::json(file(&json!(report))), existing);
    let (json, html) = tokio::join!(json, put(bucket, key.report_html(id), page, existing));
    let url = html.as_ref().and_then(|html| links::object(&run.execution, &run.bucket_region, html));
    ReportFiles { json, html, url }
}

async fn put(bucket: &dyn Bucket, key: String, put: Put, existing: Existing) -> Option<String> {
    let replaced = match existing {
        Existing::Stays => None,
        Existing::IsReplaced => bucket.get(&key).await.ok().flatten(),
    };
    let when = replaced.map_or(When::Absent, |object| When::Unchanged(object.etag));
    match bucket.put(&key, put, when).await {
        Err(error) if error.kind != BucketErrorKind::Precondition => {
            tracing::warn!(%error, "could not write the report");
            None
        }
        // This finish or an earlier one has written it.
        _ => Some(format!("s3://{}/{key}", bucket.name())),
    }
}

fn iso<S: Serializer>(at: &Millis, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&text::iso(*at))
}

#[cfg(test)]
mod tests;
