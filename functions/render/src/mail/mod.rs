//! Reports how a teardown or a sweep ended: an event with a versioned detail for programs, and a mail for people. Both come
//! from what Step Functions knows about the execution. They contain no property values and no external id.

use ebb_api::finished::{DETAIL_VERSION, Finished};
use ebb_api::outcome::Outcome;
use ebb_engine::RunOutput;
use ebb_engine::outcome::NextInput;
use ebb_model::aws::{Defaults, links};
use ebb_model::{ExecutionArn, RunResult, text};
use serde::Serialize;
use serde_json::Value;
use subject::{MAX_SUBJECT, subject_line};

use crate::command::Ebb;
use crate::view::ResultView;

mod announced_stacks;
mod announcement;
mod body;
mod calls;
mod kind;
mod owners;
pub mod previews;
mod quiet_sweep;
pub(crate) mod subject;
mod sweep;
mod teardown;
mod verdict;

pub use announcement::{Announced, announce};
pub(crate) use sweep::SweepDetail;
pub(crate) use teardown::TeardownDetail;

/// The event and the mail about the end of an execution.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Notification {
    /// `Ebb Teardown Ended` or `Ebb Sweep Ended`.
    pub detail_type: &'static str,
    pub detail: Detail,
    /// The subject of the mail: one line, plain ASCII.
    pub subject: String,
    pub text: String,
    /// The message attributes of the mail: its `kind`, and its `owner` if it has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub attributes: Option<Value>,
    /// Whether only the event is sent, because the mail of a sweep has the result.
    #[serde(skip_serializing_if = "ebb_model::json::is_default")]
    pub skips_mail: bool,
}

/// The detail of the event.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Detail {
    /// The version of these members. Ebb may add members to a version, but renames and removes none.
    pub version: u64,
    /// The app's name.
    pub app: String,
    /// ARN of the execution.
    pub execution: String,
    /// Its status in Step Functions.
    pub status: String,
    /// `completed`, `partial`, `refused`, `interrupted` or `failed`.
    pub outcome: &'static str,
    /// How it ended.
    pub result: RunResult,
    /// cdkd's exit code.
    pub exit_code: u8,
    /// What happened.
    pub message: String,
    /// What to do next.
    pub next_step: String,
    /// Inputs for a new start. If there are several, choose one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub next_inputs: Vec<NextInput>,
    /// The cause of a refusal whose result has several.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub refusal: Option<ebb_model::Refusal>,
    #[serde(skip)]
    pub(crate) view: ResultView,
    /// When it began.
    pub started_at: String,
    /// Pages in the AWS console.
    pub links: Links,
    /// The members that only a teardown or only a sweep has.
    #[serde(flatten)]
    pub subject: Subject,
}

/// Pages in the AWS console.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Links {
    /// The execution.
    pub execution: Option<String>,
    /// The report.
    pub report: Option<String>,
    /// The dashboard for operators.
    pub dashboard: Option<String>,
}

/// What has ended.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(untagged)]
pub enum Subject {
    /// A teardown.
    Teardown(TeardownDetail),
    /// A sweep.
    Sweep(SweepDetail),
}

/// The event and the mail for an execution. `None` when its ARN is not valid.
pub fn notification(finished: &Finished, app: &str) -> Option<Notification> {
    notification_with(finished, app, &Known::default())
}

/// What the app knows apart from the execution.
#[derive(Clone, Debug, Default)]
pub struct Known {
    pub defaults: Option<Defaults>,
    /// The owner of a teardown's stack, if its output names none.
    pub owner: Option<String>,
    /// The owners of a sweep's stacks, if its output does not name them all.
    pub owners: Vec<String>,
    /// The link to the report that the keeper writes for a stopped teardown.
    pub coming_report: Option<String>,
    /// Whether the mail of the sweep that has started a teardown has its result.
    pub is_in_mail_of_sweep: bool,
}

/// Returns the event and the mail for an execution, using what the app knows, or `None` if its ARN is not valid.
pub fn notification_with(finished: &Finished, app: &str, known: &Known) -> Option<Notification> {
    let arn = ExecutionArn::parse(&finished.execution)?;
    let input: Value = serde_json::from_str(&finished.input).unwrap_or_default();
    let ebb = Ebb { name: app.to_owned(), ..Ebb::from_execution(&finished.execution, known.defaults.as_ref()) };
    Some(match arn.machine == format!("{app}-sweep") {
        true => sweep::notification(finished, &ebb, &input, known),
        false => teardown::notification(finished, &ebb, &input, known),
    })
}

impl Detail {
    /// Makes the event's detail, with the result's usual message and step where `end` has none. Of `end`, only the result, the
    /// message, what to do next and the crash count. `report` is a link.
    fn new(finished: &Finished, app: &str, end: RunOutput, report: Option<String>, subject: Subject, view: ResultView) -> Self {
        let result = end.result;
        let mut message = text::display(if end.message.is_empty() { result.meaning() } else { &end.message });
        let (execution, dashboard) = (links::execution(&finished.execution), links::dashboard(&finished.execution, app));
        if let Some(crash) = end.crash {
            message += &format!(": {crash}");
        }
        Detail {
            version: DETAIL_VERSION,
            app: app.to_owned(),
            execution: finished.execution.clone(),
            status: text::ascii(&finished.status),
            outcome: result.outcome(),
            result,
            exit_code: result.exit_code(),
            message,
            refusal: end.refusal,
            view,
            next_step: end.next_step.map_or_else(|| result.next_step().to_owned(), |step| text::shorten(&step, text::MAX_TEXT)),
            next_inputs: end.next_inputs,
            started_at: text::iso(finished.started_at),
            links: Links { execution, report, dashboard },
            subject,
        }
    }

    /// The end of the mail's subject: `deleted`, `2 of 84 resources are left`, `not deleted (LockHeld)`. It is the headline, except
    /// that mail filters look for the code of a failure.
    pub(crate) fn in_short(&self) -> String {
        match self.view.outcome {
            _ if self.view.is_plan => "dry run, nothing was changed".to_owned(),
            Outcome::Refused => format!("not deleted ({})", self.result),
            Outcome::Failed => format!("failed ({})", self.result),
            _ => self.view.headline.clone(),
        }
    }

    /// The page of its report: `s3://bucket/key`. `None` for a sweep with several.
    pub fn report(&self) -> Option<&str> {
        let files = match &self.subject {
            Subject::Teardown(teardown) => &teardown.report,
            Subject::Sweep(sweep) if sweep.locations.len() == 1 => &sweep.locations[0].report,
            Subject::Sweep(_) => return None,
        };
        files.as_ref()?.html.as_deref()
    }
}

/// Returns the mail's subject: `app: what: how it ended`.
fn subject(what: &str, detail: &Detail) -> String {
    subject_line(&format!("{}: {what}", detail.app), &detail.in_short())
}

#[cfg(test)]
mod kind_tests;
#[cfg(test)]
mod objecting_tests;
#[cfg(test)]
mod sweep_tests;
#[cfg(test)]
mod tests;
