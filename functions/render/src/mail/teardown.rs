//! The notification of a teardown.

use ebb_api::finished::{Finished, request, teardown_output};
use ebb_api::outcome::Outcome;
use ebb_engine::leftovers::Tally;
use ebb_engine::outcome::LeftResource;
use ebb_engine::record::Counts;
use ebb_engine::stack_order::other_stacks::OtherStacks;
use ebb_engine::{ReportFiles, RunOutput};
use ebb_model::cause::warning::with_kinds;
use ebb_model::json::is_default;
use ebb_model::request::context::RequestContext;
use ebb_model::request::saving::Saving;
use ebb_model::request::{NameInSweep, is_of_leftovers};
use ebb_model::text::fit::More;
use ebb_model::{
    ExecutionArn, Request, RequestOption, RunResult, WarningKind, account_of_role, is_account, is_region, is_stack_name,
};
use serde::Serialize;
use serde_json::Value;

use super::body::Mail;
use super::kind::{MailKind, Occasion, is_serious};
use super::verdict::MailVerdict;
use super::{Detail, Known, Notification, Subject, subject};
use crate::advice::other_stacks::warning_of_other_locks;
use crate::advice::requests::for_others;
use crate::command::Ebb;
use crate::view::{ResultView, gist};

/// The members that only the event of a teardown has.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct TeardownDetail {
    /// The run.
    pub run_id: Option<String>,
    /// The stack.
    pub stack: Option<String>,
    /// Its region.
    pub region: Option<String>,
    /// Its account.
    pub account: Option<String>,
    /// The value of its tag `owner`.
    pub owner: Option<String>,
    /// The account of the role that the request names.
    pub target_account: Option<String>,
    /// The account that sent the request as an event.
    pub requested_by: Option<String>,
    /// How many resources ended how.
    pub counts: Option<Counts>,
    /// The first resources that could not be deleted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left: Vec<LeftResource>,
    /// How many entries `left` lacks.
    #[serde(default, skip_serializing_if = "More::is_empty")]
    pub more: More,
    /// Where the report is.
    pub report: Option<ReportFiles>,
    /// Whether it was about leftovers, and not about the stack itself.
    #[serde(default, skip_serializing_if = "is_default")]
    pub only_leftovers: bool,
    /// The most important warnings.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// How many entries `warnings` lacks.
    pub more_warnings: Option<usize>,
    /// What it has left in AWS.
    #[serde(default, skip_serializing_if = "Tally::is_empty")]
    pub still_in_aws: Tally,
    /// The kind of each warning, in the same order. It is left out if all are general.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub kinds_of_warnings: Vec<WarningKind>,
    /// What the request has saved of the data in its `retainResources`.
    pub saving: Option<Box<Saving>>,
}

pub(super) fn notification(finished: &Finished, ebb: &Ebb, input: &Value, known: &Known) -> Notification {
    let mut output = teardown_output(finished);
    output.owner = output.owner.or_else(|| known.owner.clone());
    let mut view = ResultView::in_brief(&output, &repeatable(finished, ebb, input, &output), &finished.execution, ebb);
    // The title of the mail says the rest.
    if let Some(gist) = gist(&output).filter(|_| output.result == RunResult::NothingToDo) {
        view.message = gist;
    }
    let detail = TeardownDetail {
        run_id: output.run_id.clone(),
        counts: output.counts,
        owner: output.owner.clone(),
        left: output.left.clone(),
        more: output.more.get("left").map(|left| ("left".to_owned(), *left)).into_iter().collect(),
        more_warnings: output.more.get("warnings").copied(),
        only_leftovers: is_of_leftovers(request(input)),
        warnings: output.warnings.clone(),
        kinds_of_warnings: output.kinds_of_warnings.clone(),
        still_in_aws: output.still_in_aws.clone(),
        saving: output.saving.clone(),
        report: output.report.clone(),
        ..place(&output, input, &ebb.home)
    };
    let what = match (&detail.stack, &detail.region) {
        (Some(stack), Some(region)) => format!("{stack} in {region}"),
        (Some(stack), None) => stack.clone(),
        _ if ebb_api::objection::is_objection(&finished.input) => "a request to keep a stack or to save data".to_owned(),
        _ => "a request that names no stack".to_owned(),
    };
    let report = output.report.as_ref().and_then(|report| report.url.clone());
    let left = output.still_in_aws.clone();
    // Retained names need no attention, so the mail has the way back in place of their warning.
    let mut in_mail = view.clone();
    let of_names = output.kinds_of_warnings.iter().position(|kind| *kind == WarningKind::RetainedNames);
    if let Some(n) = of_names.filter(|n| view.way_back.is_some() && *n < output.warnings.len().min(view.warnings.len())) {
        in_mail.warnings.remove(n);
    }
    let of_locks = warning_of_other_locks(&OtherStacks::named_in(&request(input).into()), &output);
    let has_serious_warning = of_locks.is_some() || has_serious_warning(&output);
    in_mail.warnings.extend(of_locks);
    let verdict = MailVerdict::from_view(&in_mail);
    let has_deleted = !view.is_plan && matches!(view.outcome, Outcome::Deleted | Outcome::LeftoversDeleted);
    // The mail of a sweep tells of its deletes, unless the sweep was stopped or has crashed.
    let has_swept = has_deleted && !known.is_in_mail_of_sweep && may_be_in_scheduled_sweep(finished, request(input));
    let occasion =
        if is_trial(request(input)) { Occasion::Trial } else { Occasion::End { verdict, has_serious_warning, has_swept } };
    let kind = MailKind::for_occasion(occasion);
    let attributes = Some(kind.attributes(&output.owner));
    let detail = Detail::new(finished, &ebb.name, output, report, Subject::Teardown(detail), view);
    Notification {
        detail_type: "Ebb Teardown Ended",
        subject: subject(&what, &detail),
        text: mail(&what, &Detail { view: in_mail, ..detail.clone() }, &left, known, verdict),
        detail,
        attributes,
        skips_mail: false,
    }
}

/// `ebb doctor` puts 12 random hexadecimal digits into the name of its stack, and purges its events. If a person's request
/// looks the same, that only costs a mail.
fn is_trial(request: &Value) -> bool {
    let stack = request["stack"].as_str().unwrap_or_default();
    let has_digits = stack.split('-').any(|part| part.len() == 12 && part.bytes().all(|digit| digit.is_ascii_hexdigit()));
    has_digits && request[RequestOption::PurgeEvents] == true && request["dryRun"] != true
}

fn has_serious_warning(output: &RunOutput) -> bool {
    let mut warnings = with_kinds(&output.warnings, &output.kinds_of_warnings);
    output.more.contains_key("warnings") || warnings.any(|(kind, _)| is_serious(kind))
}

/// A sweep passes its caller on to its teardowns only if the command has started it.
fn may_be_in_scheduled_sweep(finished: &Finished, request: &Value) -> bool {
    let is_in_sweep = ExecutionArn::parse(&finished.execution).is_some_and(|arn| NameInSweep::parse(arn.name).is_some());
    is_in_sweep && RequestContext::read(request).shown_caller().is_none()
}

/// The request that commands may repeat. It is null if it is not valid, and for an event from another account without `target`:
/// its sender does not mean the stack of that name in the app's account.
fn repeatable(finished: &Finished, ebb: &Ebb, input: &Value, output: &RunOutput) -> Value {
    let is_clear = |request: Request| request.target.is_some() || request.requested_by.is_none_or(|sender| sender == ebb.home);
    match Request::parse(&finished.input).is_ok_and(is_clear) || !output.next_inputs.is_empty() {
        true => for_others(request(input)),
        false => Value::Null,
    }
}

fn mail(what: &str, detail: &Detail, left: &Tally, known: &Known, verdict: MailVerdict) -> String {
    let mut mail = Mail::new(what, detail, verdict);
    if let Subject::Teardown(teardown) = &detail.subject {
        mail.gap();
        mail.still_in_aws("", left);
        mail.way_back(&detail.view);
        mail.fact("Report", detail.links.report.as_ref().or(teardown.report.as_ref().and_then(|report| report.html.as_ref())));
        mail.fact("Report, in a few minutes", known.coming_report.as_ref());
        mail.links(detail);
        mail.fact("Account", teardown.account.as_ref());
        mail.fact("Owner", teardown.owner.as_ref());
        mail.fact("Requested by account", teardown.requested_by.as_ref());
        mail.fact("Run", teardown.run_id.as_ref());
    }
    mail.end()
}

/// Stack, region and account: from the output if it has them, otherwise from the request.
fn place(output: &RunOutput, input: &Value, home: &str) -> TeardownDetail {
    let request = request(input);
    let known = |of_run: &Option<String>, name: &str, is: fn(&str) -> bool| {
        [of_run.as_deref(), request[name].as_str()].into_iter().flatten().find(|value| is(value)).map(str::to_owned)
    };
    let stack = known(&output.stack, "stack", is_stack_name);
    let account = |account: Option<&str>| account.filter(|account| is_account(account)).map(str::to_owned);
    let target_account = account(request["target"]["roleArn"].as_str().map(account_of_role));
    let home = stack.as_ref().filter(|_| request["target"].is_null()).map(|_| home.to_owned());
    TeardownDetail {
        region: known(&output.region, "region", is_region),
        account: account(output.account.as_deref()).or_else(|| target_account.clone()).or(home),
        requested_by: account(input["requestedBy"].as_str()),
        target_account,
        stack,
        ..TeardownDetail::default()
    }
}
