//! The notification of a teardown.

use ebb_api::finished::{self, Finished, teardown_output};
use ebb_api::outcome::Outcome;
use ebb_engine::leftovers::Tally;
use ebb_engine::outcome::LeftResource;
use ebb_engine::stack_order::other_stacks::OtherStacks;
use ebb_engine::stored::record::Counts;
use ebb_engine::{ReportFiles, RunOutput};
use ebb_model::cause::warning::Warnings;
use ebb_model::json::is_default;
use ebb_model::request::NameInSweep;
use ebb_model::request::saving::Saving;
use ebb_model::text::fit::More;
use ebb_model::{
    ExecutionArn, Request, RunResult, Scope, WarningKind, account_of_role, is_account, is_region, is_stack_name, text,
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
use crate::view::{Entry, ResultView, gist};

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
    #[serde(flatten)]
    pub warnings: Warnings,
    /// How many entries `warnings` lacks.
    pub more_warnings: Option<usize>,
    /// What it has left in AWS.
    #[serde(default, skip_serializing_if = "Tally::is_empty")]
    pub still_in_aws: Tally,

    /// What the request has saved of the data in its `retainResources`.
    pub saving: Option<Box<Saving>>,
}

/// Returns the event and the mail about the end of a teardown, even of one without an output.
pub(super) fn notification(finished: &Finished, ebb: &Ebb, input: &Value, known: &Known) -> Notification {
    let request = Request::from_json(finished::request(input));
    let mut output = teardown_output(finished);
    output.owner = output.owner.or_else(|| known.owner.clone());
    let mut view = ResultView::in_brief(&output, &repeatable(finished, ebb, &request, &output), &finished.execution, ebb);
    // The title of the mail says the rest.
    if output.result == RunResult::NothingToDo
        && let Some(gist) = gist(&output)
    {
        view.message = gist;
    }
    let detail = TeardownDetail {
        run_id: output.run_id.clone(),
        counts: output.counts,
        owner: output.owner.clone(),
        left: output.left.clone(),
        more: output.more.get("left").map(|left| ("left".to_owned(), *left)).into_iter().collect(),
        more_warnings: output.more.get("warnings").copied(),
        only_leftovers: request.scope() == Scope::Leftovers,
        warnings: output.warnings.clone(),

        still_in_aws: output.still_in_aws.clone(),
        saving: output.saving.clone(),
        report: output.report.clone(),
        requested_by: input["requestedBy"].as_str().filter(|account| is_account(account)).map(str::to_owned),
        ..place(&output, &request, finished::request(input)["target"].is_null().then_some(&ebb.home))
    };
    let what = match (&detail.stack, &detail.region) {
        (Some(stack), Some(region)) => format!("{stack} in {region}"),
        (Some(stack), None) => stack.clone(),
        _ if ebb_api::objection::is_objection(&finished.input) => "a request to keep a stack or to save data".to_owned(),
        _ => "a request that names no stack".to_owned(),
    };
    let report = output.report.as_ref().and_then(|report| report.url.clone());
    let (left, deleted_data) = (output.still_in_aws.clone(), output.deleted_data.clone());
    // Retained names need no attention, so the mail has the way back in place of their warning.
    let mut in_mail = view.clone();
    if view.way_back.is_some()
        && let Some(n) = output.warnings.iter().position(|warning| warning.kind == WarningKind::RetainedNames)
    {
        in_mail.warnings.remove(n);
    }
    let lock_warning = warning_of_other_locks(&OtherStacks::named_in(&request), &output);
    let has_serious_warning = lock_warning.is_some() || has_serious_warning(&output);
    in_mail.warnings.extend(lock_warning);
    let verdict = MailVerdict::from_view(&in_mail);
    let has_deleted = !view.is_plan && matches!(view.outcome, Outcome::Deleted | Outcome::LeftoversDeleted);
    // The mail of a sweep tells of its deletes, unless the sweep was stopped or has crashed.
    let has_swept = has_deleted && !known.is_in_mail_of_sweep && may_be_in_scheduled_sweep(finished, &request);
    let occasion = if is_trial(&request) { Occasion::Trial } else { Occasion::End { verdict, has_serious_warning, has_swept } };
    let kind = MailKind::for_occasion(occasion);
    let attributes = Some(kind.attributes(&output.owner));
    let detail = Detail::new(finished, &ebb.name, output, report, Subject::Teardown(detail), view);
    Notification {
        detail_type: "Ebb Teardown Ended",
        subject: subject(&what, &detail),
        text: mail(&what, &Detail { view: in_mail, ..detail.clone() }, &deleted_data, &left, known, verdict),
        detail,
        attributes,
        skips_mail: false,
    }
}

/// Says whether the request looks like the trial of `ebb doctor`. `ebb doctor` puts 12 random hexadecimal digits into the name of
/// its stack, and purges its events. If a person's request looks the same, that only costs a mail.
fn is_trial(request: &Request) -> bool {
    let has_digits = request.stack.split('-').any(|part| part.len() == 12 && part.bytes().all(|digit| digit.is_ascii_hexdigit()));
    has_digits && request.options.purge_events && !request.dry_run
}

/// Says whether a warning is serious, or is missing for lack of room and so may be.
fn has_serious_warning(output: &RunOutput) -> bool {
    output.more.contains_key("warnings") || output.warnings.iter().any(|warning| is_serious(warning.kind))
}

/// Says whether a sweep has started this teardown, and a schedule may have started that sweep. A sweep passes its caller on to
/// its teardowns only if the command has started it.
fn may_be_in_scheduled_sweep(finished: &Finished, request: &Request) -> bool {
    let is_in_sweep = ExecutionArn::parse(&finished.execution).is_some_and(|arn| NameInSweep::parse(arn.name).is_some());
    is_in_sweep && request.context.shown_caller().is_none()
}

/// The request that commands may repeat. It is empty if it is not valid, and for an event from another account without `target`:
/// its sender does not mean the stack of that name in the app's account.
fn repeatable(finished: &Finished, ebb: &Ebb, request: &Request, output: &RunOutput) -> Request {
    let is_clear = |request: Request| request.target.is_some() || request.requested_by.is_none_or(|sender| sender == ebb.home);
    if Request::parse(&finished.input).is_ok_and(is_clear) || !output.next_inputs.is_empty() {
        for_others(request)
    } else {
        Request::default()
    }
}

/// Returns the text of a teardown's mail: its result, the data that it has deleted, what is still in AWS, the links, and whose stack it was.
fn mail(what: &str, detail: &Detail, deleted_data: &[String], left: &Tally, known: &Known, verdict: MailVerdict) -> String {
    let mut mail = Mail::new(what, detail, verdict);
    if let Subject::Teardown(teardown) = &detail.subject {
        if !deleted_data.is_empty() {
            mail.deleted_data(&[Entry::plain(text::display(&deleted_data.join(", ")))]);
        }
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

/// Returns a detail with only the stack, the region and the accounts: from the output if it has valid ones, otherwise from the
/// request. `home` is Ebb's account, or `None` if the input has a `target`, even an invalid one.
fn place(output: &RunOutput, request: &Request, home: Option<&str>) -> TeardownDetail {
    let stack = [output.stack.as_deref(), Some(&request.stack)].into_iter().flatten().find(|stack| is_stack_name(stack));
    let region = [&output.region, &request.region].into_iter().flatten().find(|region| is_region(region));
    let target_account =
        request.target.as_ref().map(|target| account_of_role(&target.role_arn)).filter(|account| is_account(account));
    let home = stack.and(home);
    let account = output.account.as_deref().filter(|account| is_account(account)).or(target_account).or(home);
    TeardownDetail {
        stack: stack.map(str::to_owned),
        region: region.cloned(),
        account: account.map(str::to_owned),
        target_account: target_account.map(str::to_owned),
        ..TeardownDetail::default()
    }
}
