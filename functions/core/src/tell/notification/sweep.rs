//! The notification of a sweep.

use serde::Serialize;
use serde_json::Value;

use super::mail::{MAX_ENTRIES, Mail, lines};
use super::{Detail, Finished, Notification, Subject, interrupted, output, owners, request, subject};
use crate::base::text;
use crate::request::command::{Ebb, NextCommand, with_flags};
use crate::sweep::commands::Commands;
use crate::sweep::select::Excluded;
use crate::sweep::summary::{Counts, LocationReport, StackReport, SweepOutput};
use crate::{RunOutput, RunResult, run_id};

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
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub locations: Vec<LocationReport>,
    /// The owners of the stacks that were chosen or need attention.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub owners: Vec<String>,
    /// The accounts that have nothing to do, because they do not have cdkd's default bucket.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub accounts_without_bucket: Vec<String>,
    /// The accounts that could not be read.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unreadable_accounts: Vec<String>,
}

pub(super) fn notification(finished: &Finished, ebb: &Ebb, input: &Value) -> Notification {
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
        ..
    } = output.clone();
    let mut reports: Vec<String> = locations.iter().filter_map(|location| location.report.as_ref()?.url.clone()).collect();
    let only_report = reports.pop().filter(|_| reports.is_empty());
    let detail = SweepDetail { sweep_id, name, counts, locations, owners, accounts_without_bucket, unreadable_accounts };
    let end = RunOutput { next_step, crash, ..RunOutput::new(result, message) };
    let detail = Detail::new(finished, &ebb.name, end, only_report, Subject::Sweep(detail));
    let commands = Commands::of_input(ebb.clone(), &finished.input, &finished.execution, finished.started_at);
    Notification {
        detail_type: "Ebb Sweep Ended",
        subject: subject(&what, &detail),
        text: mail(&what, &detail, &output, commands.as_ref()),
        detail,
        attributes: owners::attributes(&output.owners),
        skips_mail: false,
    }
}

/// Problems come first: stacks that need attention, locations that could not be read, then stacks that are not deleted.
fn mail(what: &str, detail: &Detail, output: &SweepOutput, commands: Option<&Commands>) -> String {
    let more = |name: &str| output.more.get(name).copied().unwrap_or(0);
    let (left, done): (Vec<&StackReport>, Vec<&StackReport>) = output.stacks.iter().partition(|stack| !stack.is_done());
    let (unread, read): (Vec<&LocationReport>, Vec<&LocationReport>) =
        output.locations.iter().partition(|location| location.error.is_some());
    let counts = &output.counts;
    let not_whole = output.guarded + output.partly + output.would_wait;
    let undone = counts.undone() + not_whole;
    let (left_title, done_title) =
        if output.dry_run { ("Would not be deleted", "Would be deleted") } else { ("Not deleted", "Deleted") };

    // The event's next step is shortened. Who has to mend a request needs the names of its fields.
    let step = output.next_step.as_deref().filter(|_| commands.is_some()).map_or_else(|| detail.next_step.clone(), with_flags);
    let with_commands = |line: String, next: Option<Vec<NextCommand>>| {
        next.iter().flatten().fold(line, |line, next| format!("{line}\n{}", lines("    ", next)))
    };
    let message = if commands.is_some() { with_flags(&detail.message) } else { detail.message.clone() };
    let mut mail = Mail::new(what, detail, &step, &message);
    let problems: Vec<&Excluded> = output.excluded.iter().filter(|stack| stack.problem.is_some()).collect();
    mail.list("Need attention", &problems, counts.problems, |stack| {
        with_commands(problem_line(stack), commands.map(|commands| commands.for_problem(stack)))
    });
    mail.list("Leftovers that need attention", &output.stuck, counts.stuck, |left| {
        let owner = owners::in_brackets(left.owner.as_ref());
        let place = format!("{} in {} of account {}{owner}", left.stack, left.region, left.account);
        with_commands(with_reason(place, &left.name, Some(&left.reason)), commands.map(|commands| commands.for_stuck(left)))
    });
    mail.list("Could not be read", &unread, output.unreadable, |location| {
        with_reason(location.place(), location.error.as_deref().unwrap_or_default(), location.message.as_deref())
    });
    if output.unreadable > unread.len().min(MAX_ENTRIES) {
        mail.all("Accounts that could not be read", &output.unreadable_accounts);
    }
    mail.list(left_title, &left, undone, |stack| {
        with_commands(stack_line(stack), commands.map(|commands| commands.for_stack(stack)))
    });
    if undone > left.len().min(MAX_ENTRIES) || counts.problems > problems.len().min(MAX_ENTRIES) {
        mail.gap();
        mail.line("The reports have the other stacks, each with its commands.");
    }
    let waiting: Vec<&Excluded> = output.excluded.iter().filter(|stack| stack.waits() && stack.problem.is_none()).collect();
    mail.list("Wait for other stacks", &waiting, output.waiting_for_others, |stack| {
        format!("{} in {}{}: {}", stack.stack, stack.region, owners::in_brackets(stack.owner.as_ref()), stack.reason)
    });
    mail.list(done_title, &done, (counts.deleted + counts.planned).saturating_sub(not_whole), stack_line);
    mail.list("Warnings", &output.warnings, output.warnings.len() + more("warnings"), |warning| with_flags(warning));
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
    mail.end()
}

fn problem_line(stack: &&Excluded) -> String {
    let region = if stack.region.is_empty() { "an unknown region" } else { &stack.region };
    let account = stack.account.as_ref().map(|account| format!(" of account {account}")).unwrap_or_default();
    let problem = stack.problem.map(|problem| problem.to_string()).unwrap_or_default();
    let owner = owners::in_brackets(stack.owner.as_ref());
    with_reason(format!("{} in {region}{account}{owner}", stack.stack), &problem, Some(&stack.reason))
}

fn stack_line(stack: &&StackReport) -> String {
    let account = if stack.account.is_empty() { String::new() } else { format!(" of account {}", stack.account) };
    let end = stack.result.to_string();
    let owner = owners::in_brackets(stack.owner.as_ref());
    let line = with_reason(format!("{} in {}{account}{owner}", stack.stack, stack.region), &end, stack.message.as_deref());
    match stack.url.as_ref().filter(|_| !stack.is_done()) {
        Some(url) => format!("{line}\n    {url}"),
        None => line,
    }
}

fn with_reason(what: String, name: &str, reason: Option<&str>) -> String {
    let reason =
        reason.filter(|reason| !reason.is_empty()).map(|reason| format!(" - {}", with_flags(reason))).unwrap_or_default();
    format!("{what}: {name}{reason}")
}

/// A stopped execution has no output, so its sweep id is derived the same way as at its start.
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
