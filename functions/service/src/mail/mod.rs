//! `notify` writes the notification about an execution that has ended. The state machine sends it. If an event asked for
//! an answer, `notify` writes that, too.

mod owner;

use ebb_api::answer::{Answer, AnswerAddress};
use ebb_api::finished::Finished;
use ebb_api::finished::one_mail::SweepMails;
use ebb_api::objection::ObjectionAnswer;
use ebb_model::aws::links;
use ebb_model::request::is_dry_run_name;
use ebb_model::{Execution, ExecutionArn, Request, Run, RunResult, run_id};
use ebb_render::mail::previews::is_left_to_command;
use ebb_render::mail::{Known, Notification, Subject, notification_with};
use ebb_runtime::lambda::write;
use ebb_runtime::runs::run_in;
use ebb_runtime::{Failure, answers};
use serde_json::Value;

use crate::deps::FinalizerDeps;

/// Returns the notification about an execution, and writes the answer if an event has asked for one. If DescribeExecution does
/// not know the end yet, the state machine tries again.
pub(crate) async fn notify(execution_arn: &str, sweep_mails: SweepMails, deps: &FinalizerDeps) -> Result<Value, Failure> {
    let finished =
        deps.services.executions.describe(execution_arn).await?.and_then(|ended| Finished::from_execution(execution_arn, ended));
    let finished =
        finished.ok_or(RunResult::Error.because("DescribeExecution does not know yet that the execution has ended"))?;
    let invalid = RunResult::InvalidRequest.because("`execution` is not the ARN of an execution");
    let is_look = is_only_a_look(&finished);
    let sweep = if is_look { None } else { sweep_that_reports(&finished, deps).await };
    let is_in_mail_of_sweep = sweep.is_some();
    let known = Known { defaults: deps.services.defaults.clone(), is_in_mail_of_sweep, ..Known::default() };
    let mut notification = notification_with(&finished, &deps.app, &known).ok_or(invalid)?;
    if let Some(sender) = deps.guardrails.as_ref().and_then(|guardrails| AnswerAddress::from_input(&finished.input, guardrails)) {
        answers::send(&deps.services, &sender, &run_id(execution_arn, finished.started_at), &Answer::ended(&finished)).await;
    }
    if let Some(objection) = ObjectionAnswer::from_finished(&finished) {
        return Ok(objection.notification(execution_arn, &deps.app));
    }
    if let Some(known) = Box::pin(look_up(&notification, &finished, known, deps)).await {
        notification = notification_with(&finished, &deps.app, &known).unwrap_or(notification);
    }
    tracing::info!(execution = %execution_arn, outcome = %notification.detail.result, "notification written");
    let sweep_input = sweep.as_ref().map_or(&finished.input, |sweep| &sweep.input);
    let is_own_plan = Request::parse(&finished.input).is_ok_and(|request| request.is_own_plan_in(execution_arn));
    let is_refused_as_plan = is_own_plan && finished.status == "SUCCEEDED" && notification.detail.result.is_refusal();
    let skips_mail = is_look
        || is_refused_as_plan
        || sweep_mails == SweepMails::One && is_in_mail_of_sweep
        || is_left_to_command(&notification, sweep_input);
    write(&Notification { skips_mail, ..notification })
}

/// Adds to `known` what the output lacks: the owners, and the link to a coming report. `None` if it lacks nothing.
async fn look_up(notification: &Notification, finished: &Finished, known: Known, deps: &FinalizerDeps) -> Option<Known> {
    if matches!(notification.detail.subject, Subject::Sweep(_)) && finished.may_lack_owners() {
        return Some(Known { owners: owner::sweep_owners(finished, deps).await?, ..known });
    }
    if !lacks_owner(notification) {
        return None;
    }
    let arn = ExecutionArn::parse(&finished.execution)?;
    // The run knows the owner also if the resources with the tag are deleted by now.
    let keeper = deps.services.executions.describe(&arn.keeper()).await.ok().flatten();
    let Some(run) = keeper.as_ref().and_then(run_in).filter(|run| run.is_of(&arn, &finished.execution, finished.started_at))
    else {
        return Some(Known { owner: owner::in_states(finished, arn.account, deps).await, ..known });
    };
    let is_unfinished =
        matches!(notification.detail.result, RunResult::Interrupted | RunResult::Error) && notification.detail.report().is_none();
    let coming_report = if is_unfinished { coming_report(&run, deps).await } else { None };
    Some(Known { owner: run.stack_owner, coming_report, ..known })
}

/// Returns the link to the report that the keeper will write, or `None` if Ebb finds no record of the run. The keeper writes a
/// report only for a run that has a record.
async fn coming_report(run: &Run, deps: &FinalizerDeps) -> Option<String> {
    let (bucket, key) = (deps.services.accounts.bucket(run).await.ok()?, run.key());
    bucket.get(&key.run_record(&run.run_id)).await.ok()??;
    links::object(&run.execution, &run.bucket_region, &format!("s3://{}/{}", run.bucket, key.report_html(&run.run_id)))
}

/// Says whether the notification is about a failed teardown of a stack that may exist, and names no owner.
fn lacks_owner(Notification { detail, .. }: &Notification) -> bool {
    let is_settled = detail.result.succeeds() || matches!(detail.result, RunResult::StackNotFound | RunResult::BucketNotFound);
    !is_settled && matches!(&detail.subject, Subject::Teardown(teardown) if teardown.owner.is_none())
}

/// Whether it is a dry run that Ebb has started for a plan. The plan has its result, and the stack's owner has nothing to do.
fn is_only_a_look(teardown: &Finished) -> bool {
    ExecutionArn::parse(&teardown.execution).is_some_and(|arn| is_dry_run_name(arn.name))
        && Request::parse(&teardown.input).is_ok_and(|request| request.dry_run)
}

/// Returns the sweep that has started this teardown, if that reports it in its own mail. Returns `None` after an error, because
/// one mail too many is better than none.
async fn sweep_that_reports(teardown: &Finished, deps: &FinalizerDeps) -> Option<Execution> {
    let arn = teardown.started_by_sweep(&deps.app)?;
    let sweep = deps.services.executions.describe(&arn).await.ok()??;
    teardown.is_reported_by(&arn, &sweep).then_some(sweep)
}

#[cfg(test)]
mod tests {
    use ebb_model::{End, Execution};
    use ebb_testing::records::T;
    use serde_json::json;

    use super::*;
    use crate::finish::testing::Fixture;

    const ARN: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:nightly-7";

    fn execution(end: Option<End>) -> Execution {
        let input = json!({"stack": "S", "region": "us-west-2", "confirm": "S"}).to_string();
        Execution { input, started_at: T, running: end.is_none(), redriven: false, end }
    }

    #[tokio::test(start_paused = true)]
    async fn an_end_is_reported_once_it_is_known() {
        let fixture = Fixture::new();
        for unknown in [None, Some(execution(None))] {
            fixture.executes(unknown);
            assert_eq!(notify(ARN, SweepMails::Each, &fixture.deps).await.unwrap_err().name, "Error");
        }
        let cause = json!({"result": "Partial", "message": "1 failed"}).to_string();
        let end = End { status: "FAILED".into(), output: None, error: Some("Partial".into()), cause: Some(cause) };
        fixture.executes(Some(execution(Some(end))));
        let notification = notify(ARN, SweepMails::Each, &fixture.deps).await.unwrap();
        assert_eq!(
            json!([notification["detail"]["result"], notification["subject"]]),
            json!(["Partial", "ebb: S in us-west-2: not finished"])
        );
        assert_eq!(notify(ARN, SweepMails::Each, &fixture.deps).await.unwrap(), notification, "the second one is the same");
    }

    #[tokio::test(start_paused = true)]
    async fn only_the_dry_run_of_a_sweep_goes_without_a_mail() {
        let (fixture, child_arn) = (Fixture::new(), ARN.replace("nightly-7", "dry-run-20260815T093012123Z-1a2b3c4d-0.2-S"));
        let (dry_run, teardown) = (json!({"stack": "S", "dryRun": true}), json!({"stack": "S", "confirm": "S"}));
        for (arn, input, skips_mail) in [(&*child_arn, &dry_run, true), (&*child_arn, &teardown, false), (ARN, &dry_run, false)] {
            let end = End { status: "ABORTED".into(), output: None, error: None, cause: None };
            fixture.executes(Some(Execution { input: input.to_string(), ..execution(Some(end)) }));
            assert_eq!(
                notify(arn, SweepMails::Each, &fixture.deps).await.unwrap()["skipsMail"] == true,
                skips_mail,
                "{arn} {input}"
            );
        }
    }
}
