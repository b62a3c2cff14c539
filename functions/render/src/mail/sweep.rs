//! The notification of a sweep.

use ebb_api::finished::{Finished, interrupted, output, request};
use ebb_engine::RunOutput;
use ebb_engine::leftovers::Tally;
use ebb_engine::sweep::summary::{Counts, LocationReport, SweepOutput, WarningGroup};
use ebb_model::json::is_default;
use ebb_model::request::is_name_of_command;
use ebb_model::{ExecutionArn, RunResult, Scope, WarningKind, run_id, text};
use serde::Serialize;
use serde_json::Value;

use super::body::Mail;
use super::calls::Calls;
use super::kind::{MailKind, Occasion, is_serious};
use super::verdict::MailVerdict;
use super::{Detail, Known, Notification, Subject, owners, quiet_sweep, subject};
use crate::advice::sweep::Commands;
use crate::command::Ebb;
use crate::view::sweep::deleted_data;
use crate::view::{Length, ResultView, StackLine};

/// The next step after a sweep that did not finish.
const START_AGAIN: &str = "wait until its teardowns have ended, then start the sweep again with the same input";

/// The members that only the event of a sweep has. Its stacks are in the reports.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SweepDetail {
    /// The sweep.
    pub sweep_id: Option<String>,
    /// Its name.
    pub name: Option<String>,
    /// How many stacks ended how.
    pub counts: Counts,
    /// The locations and their reports.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub locations: Vec<LocationReport>,
    /// The owners of the stacks that were chosen or need attention.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub owners: Vec<String>,
    /// The accounts that have nothing to do, because they do not have cdkd's default bucket.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accounts_without_bucket: Vec<String>,
    /// The accounts that could not be read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unreadable_accounts: Vec<String>,
    /// Whether it was about leftovers, and not about stacks.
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
    /// How many stacks it has deleted itself. `counts` includes those that were already gone.
    #[serde(skip)]
    pub own_deletes: usize,
}

/// Returns the event and the mail about the end of a sweep, even of one without an output.
pub(super) fn notification(finished: &Finished, ebb: &Ebb, input: &Value, known: &Known) -> Notification {
    let mut output = output(finished).unwrap_or_else(|| without_output(finished, input));
    if output.sweep_id.is_none() && output.result == RunResult::Error {
        // The crash does not name the sweep, but the sweep's files are under this id.
        output.sweep_id = Some(run_id(&finished.execution, finished.started_at));
    }
    output.name = request(input)["name"].as_str().map(|name| text::cut(&text::ascii(name), 64));
    let what = output.name.as_ref().map_or_else(|| "a sweep without a name".to_owned(), |name| format!("sweep {name}"));
    let SweepOutput {
        sweep_id,
        name,
        counts,
        locations,
        result,
        message,
        next_step,
        crash,
        owners,
        accounts_without_bucket,
        unreadable_accounts,
        warnings,
        still_in_aws,
        ..
    } = output.clone();
    let more_warnings = output.more.get("warnings").copied();
    let only_leftovers = Scope::from_input(request(input)) == Scope::Leftovers;
    let mut reports: Vec<String> = locations.iter().filter_map(|location| location.report.as_ref()?.url.clone()).collect();
    let only_report = if reports.len() == 1 { reports.pop() } else { None };
    let own_deletes = output.finer_counts.own_deletes(&counts);
    let detail = SweepDetail {
        sweep_id,
        name,
        counts,
        locations,
        owners,
        accounts_without_bucket,
        unreadable_accounts,
        only_leftovers,
        warnings,
        still_in_aws,
        more_warnings,
        own_deletes,
    };
    let end = RunOutput { next_step, crash, ..RunOutput::new(result, message) };
    let commands = Commands::from_input(ebb.clone(), &finished.input, &finished.execution, finished.started_at);
    drop_notes(&mut output);
    let mut output = output.with_short_names();
    let view = ResultView::from_sweep(&output, request(input), commands.as_ref(), Length::Mail);
    let detail = Detail::new(finished, &ebb.name, end, only_report, Subject::Sweep(detail), view);
    let calls = Calls::take(&mut output, commands.as_ref());
    // What stays without needing attention, such as the key of a living bucket, would be the same every night.
    if output.result.succeeds() && !output.dry_run {
        output.stacks.retain(|stack| !stack.is_unchanged || stack.has_only_ended_entries);
    }
    let view = ResultView::from_sweep(&output, request(input), commands.as_ref(), Length::Mail);
    let has_deleted = own_deletes > 0 && !output.dry_run;
    let verdict = if calls.is_empty() { MailVerdict::from_view(&view) } else { MailVerdict::NeedsAttention };
    let kind = MailKind::for_occasion(Occasion::End {
        verdict,
        has_serious_warning: has_serious_warning(&output),
        has_swept: has_deleted && !is_started_by_command(finished, request(input)),
    });
    Notification {
        detail_type: "Ebb Sweep Ended",
        subject: subject(&what, &detail),
        text: mail(&what, &Detail { view, ..detail.clone() }, &output, &calls, verdict),
        detail,
        attributes: Some(kind.attributes(output.owners.iter().chain(&known.owners))),
        skips_mail: false,
    }
}

/// Says whether the execution's name shows that `ebb` has started the sweep. Only the name that `ebb` gives an execution rules a
/// schedule out. A schedule that is made in Scheduler or in the parameters need not leave a trace in its input, and it can have
/// the copied input of a person's sweep.
fn is_started_by_command(finished: &Finished, request: &Value) -> bool {
    let Some(arn) = ExecutionArn::parse(&finished.execution) else { return false };
    request["name"].as_str().is_some_and(|sweep| is_name_of_command(arn.name, sweep))
}

/// Says whether a warning is serious, or is missing for lack of room and so may be.
fn has_serious_warning(output: &SweepOutput) -> bool {
    let is_cut = output.more.contains_key(WarningGroup::MORE_VITAL) || output.more.contains_key(WarningGroup::MORE_OTHERS);
    is_cut || output.warning_groups.iter().any(|group| is_serious(group.kind))
}

/// Removes the warnings about retained names, and after a success those about a cycle's order. A dry run keeps all. Retained
/// names need no attention, so the mail has the way back in place of their warnings. The order within a cycle matters only after
/// a failure.
fn drop_notes(output: &mut SweepOutput) {
    if output.dry_run {
        return;
    }
    output.warning_groups.retain(|group| group.kind != WarningKind::RetainedNames);
    if output.result.succeeds() {
        output.warning_groups.retain(|group| group.kind != WarningKind::UnorderedCycle);
    }
}

/// Returns the text of a sweep's mail, which is the short one if nothing has failed.
fn mail(what: &str, detail: &Detail, output: &SweepOutput, calls: &Calls<'_>, verdict: MailVerdict) -> String {
    let more = |name: &str| output.more.get(name).copied().unwrap_or(0);
    let (unread, read): (Vec<&LocationReport>, Vec<&LocationReport>) =
        output.locations.iter().partition(|location| location.error.is_some());
    let is_quiet = quiet_sweep::is_quiet(&detail.view);
    let mut mail;
    if is_quiet {
        mail = quiet_sweep::mail(what, &detail.view, output, calls, verdict);
    } else {
        mail = Mail::new(what, detail, verdict);
        calls.write(&mut mail);
        mail.list("Stacks", &detail.view.stacks, output.stacks.len() + more("stacks"), stack_line);
        mail.still_in_aws("", &output.still_in_aws);
        mail.way_back(&detail.view);
        mail.deleted_data(&deleted_data(output));
    }
    mail.all("Nothing to do, because they have no state bucket of cdkd", &output.accounts_without_bucket);
    let unread_more = output.unreadable.saturating_sub(unread.len());
    let reports: Vec<&LocationReport> = read.into_iter().filter(|location| location.report.is_some()).collect();
    mail.list("Reports", &reports, reports.len() + more("locations").saturating_sub(unread_more), |location| {
        let file = location.report.as_ref().and_then(|report| report.url.as_ref().or(report.html.as_ref()));
        format!("account {}: {}", location.account, file.map_or("", String::as_str))
    });
    let selections = output.selections.len() + more("selections");
    mail.list("Chosen stacks", &output.selections, selections, |file| text::display(file));
    mail.gap();
    mail.links(detail);
    mail.fact("Sweep", output.sweep_id.as_ref());
    if is_quiet && let Some(age) = &output.older_than {
        mail.line(format!("It takes only what is older than {age}."));
    }
    mail.end()
}

/// Returns a stack's line in the mail: its place, owner and result, and the link to its report unless it is done.
fn stack_line(StackLine { words, stack, .. }: &StackLine) -> String {
    let account = if stack.account.is_empty() { String::new() } else { format!(" of account {}", stack.account) };
    let url = match &stack.url {
        Some(url) if !stack.is_done() => format!("\n    {url}"),
        _ => String::new(),
    };
    format!("{} in {}{account}{}: {words}{url}", stack.stack, stack.region, owners::in_brackets(stack.owner.as_ref()))
}

/// Makes up an output for a sweep that has none: `Interrupted` after a stop or a timeout, and otherwise `Error`. A stopped
/// execution has no output, so its sweep id is derived the same way as at its start.
fn without_output(finished: &Finished, input: &Value) -> SweepOutput {
    let next_step = Some(START_AGAIN.to_owned());
    let how = match interrupted(finished) {
        Err(message) => return SweepOutput { next_step, ..SweepOutput::new(RunResult::Error, message) },
        Ok(how) => how,
    };
    let output = match request(input)["dryRun"] == true {
        true => SweepOutput::new(RunResult::Interrupted, format!("the dry run {how}; nothing was changed")),
        false => {
            let message = format!(
                "the sweep {how}: it starts no more teardowns. Those that it started may stop, too, or continue. They send their own notifications"
            );
            SweepOutput { next_step, ..SweepOutput::new(RunResult::Interrupted, message) }
        }
    };
    SweepOutput { sweep_id: Some(run_id(&finished.execution, finished.started_at)), ..output }
}
