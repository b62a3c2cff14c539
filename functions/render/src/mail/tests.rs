use ebb_api::finished::Finished;
use ebb_engine::sweep::select::Chosen;
use ebb_engine::sweep::{Sweep, SweepRequest};
use ebb_model::{Instant, run_id};
use serde_json::{Value, json};

use super::*;
use crate::command::Ebb;

const TEARDOWN: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:x";
const CONSOLE: &str = "https://us-east-1.console.aws.amazon.com";
const DASHBOARD: &str =
    "https://us-east-1.console.aws.amazon.com/cloudwatch/home?region=us-east-1#dashboards/dashboard/ebb-us-east-1-operate";

fn finished(machine: &str, status: &str, input: Value) -> Finished {
    Finished {
        execution: format!("arn:aws:states:us-east-1:123456789012:execution:ebb-{machine}:x"),
        status: status.into(),
        input: input.to_string(),
        output: None,
        error: None,
        cause: None,
        started_at: Instant::from_millis(1_786_786_212_123),
    }
}

fn request() -> Value {
    json!({"stack": "OrdersApi", "region": "us-west-2", "confirm": "OrdersApi",
        "target": {"roleArn": "arn:aws:iam::210987654321:role/t", "externalId": "hunter2"}})
}

fn notify(finished: &Finished) -> Notification {
    notification(finished, "ebb").unwrap()
}

fn detail(finished: &Finished) -> Value {
    serde_json::to_value(notify(finished).detail).unwrap()
}

#[test]
fn the_mail_of_a_teardown_has_its_warnings_and_what_is_still_in_aws() {
    let output =
        json!({"result": "Deleted", "warnings": ["the next deployment will fail"], "stillInAws": {"table": 1}}).to_string();
    let mail = notify(&Finished { output: Some(output), ..finished("teardown", "SUCCEEDED", request()) }).text;
    assert!(mail.contains("\nWarnings:\n  The next deployment will fail.\n\nStill in AWS from this run: 1 table\n"), "{mail}");
}

#[test]
fn the_mail_of_a_teardown_names_its_deleted_data() {
    for (result, status) in [("Deleted", "SUCCEEDED"), ("Partial", "FAILED")] {
        let output = Some(json!({"result": result, "deletedData": ["table Orders", "2 log groups"]}).to_string());
        let mail = notify(&Finished { cause: output.clone(), output, ..finished("teardown", status, request()) }).text;
        assert!(mail.contains("\nDeleted data\n  table Orders, 2 log groups\n"), "{mail}");
    }
}

/// Other programs rely on these members. A change here needs a new version of the detail.
#[test]
fn a_clean_teardown_is_reported_with_its_counts_and_links() {
    let output = json!({"result": "Deleted", "exitCode": 0, "runId": "r-1", "stack": "OrdersApi", "region": "us-west-2",
        "account": "210987654321", "counts": {"deleted": 4}, "report": {"json": "s3://b/j", "html": "s3://b/h", "url": "https://page"},
        "message": "4 resources deleted"});
    let notification = notify(&Finished { output: Some(output.to_string()), ..finished("teardown", "SUCCEEDED", request()) });
    assert_eq!(notification.detail_type, "Ebb Teardown Ended");
    assert_eq!(
        serde_json::to_value(&notification.detail).unwrap(),
        json!({
            "version": 1, "app": "ebb", "execution": TEARDOWN,
            "status": "SUCCEEDED", "outcome": "completed", "result": "Deleted", "exitCode": 0,
            "message": "4 resources deleted", "nextStep": "nothing", "startedAt": "2026-08-15T09:30:12.123Z",
            "links": {"execution": format!("{CONSOLE}/states/home?region=us-east-1#/v2/executions/details/{TEARDOWN}"), "report": "https://page", "dashboard": DASHBOARD},
            "runId": "r-1", "stack": "OrdersApi", "region": "us-west-2", "account": "210987654321", "targetAccount": "210987654321",
            "counts": {"deleted": 4, "retained": 0, "skipped": 0, "failed": 0, "blocked": 0},
            "report": {"json": "s3://b/j", "html": "s3://b/h", "url": "https://page"},
        })
    );
    assert_eq!(notification.subject, "ebb: OrdersApi in us-west-2: deleted");
    assert_eq!(
        notification.text,
        format!(
            "OrdersApi in us-west-2: Deleted. You have nothing to do.\n4 resources deleted.\n\nReport: https://page\nDashboard: {DASHBOARD}\n\
             Execution: {CONSOLE}/states/home?region=us-east-1#/v2/executions/details/{TEARDOWN}\nAccount: 210987654321\nRun: r-1"
        )
    );
    assert!(!serde_json::to_string(&notification).unwrap().contains("hunter2"));
}

#[test]
fn a_partial_teardown_names_what_is_left() {
    let cause = json!({"result": "Partial", "exitCode": 2, "message": "2 of 9 resources deleted; 7 failed: Group (DependencyViolation) and 6 more",
        "counts": {"deleted": 2, "failed": 7},
        "nextInputs": [{"effect": "To continue", "input": {"stack": "OrdersApi"}}, {"effect": "To keep it", "input": {"stack": "Other"}}],
        "nextStep": "fix it", "more": {"left": 6, "warnings": 2},
        "left": [{"id": "OrdersApi/Group", "code": "DependencyViolation", "reason": "it has a dependent object"}]});
    let ended = Finished { cause: Some(cause.to_string()), ..finished("teardown", "FAILED", request()) };
    let Notification { subject, text, .. } = notify(&ended);
    assert_eq!(subject, "ebb: OrdersApi in us-west-2: 7 of 9 resources are left");
    assert!(
        text.starts_with("OrdersApi in us-west-2: 7 of 9 resources are left. This needs attention.\n2 of 9 resources deleted; ")
            && text.contains(".\n\nWhat to do: Fix it.\n"),
        "{text}"
    );
    let flags = "--stack-region us-west-2 --role-arn arn:aws:iam::210987654321:role/t --external-id \"$EBB_EXTERNAL_ID\" --region us-east-1";
    let rest = format!(
        "\n\nNot deleted\n  Group: it has a dependent object (DependencyViolation).\n  and 6 more, which the report lists\n\n\
         Warnings:\n  The report has 2 more warnings.\n\n\
         To continue:\n  ebb destroy OrdersApi {flags}\n\nTo keep it:\n  ebb destroy Other {flags}\n\nDashboard: "
    );
    assert!(text.contains(&rest) && !text.contains('{'), "{text}");
    let detail = detail(&ended);
    assert_eq!(detail["nextInputs"], cause["nextInputs"]);
    assert_eq!((&detail["left"][0]["code"], &detail["more"]), (&json!("DependencyViolation"), &json!({"left": 6})));
}

#[test]
fn partial_refused_interrupted_and_broken_ends_are_distinguished() {
    let end = |status: &str, error: Option<&str>, cause: Option<Value>| {
        let cause = cause.map(|cause| cause.to_string());
        let detail =
            notify(&Finished { error: error.map(str::to_owned), cause, ..finished("teardown", status, request()) }).detail;
        (detail.outcome, detail.result, detail.message)
    };
    let cause = |result: &str| Some(json!({"result": result, "message": "what happened", "exitCode": 1, "nextStep": "x"}));
    for (result, outcome) in [
        (RunResult::Partial, "partial"),
        (RunResult::Refused, "refused"),
        (RunResult::LockHeld, "refused"),
        (RunResult::LockLost, "failed"),
    ] {
        assert_eq!(end("FAILED", Some(result.name()), cause(result.name())), (outcome, result, "what happened".to_owned()));
    }
    for status in ["ABORTED", "TIMED_OUT"] {
        let (outcome, result, _) = end(status, Some("Deleted"), cause("Deleted"));
        assert_eq!((outcome, result), ("interrupted", RunResult::Interrupted), "the Cause comes from the person who stopped it");
    }
    let broken = end("FAILED", Some("States.Runtime"), Some(json!("not ours")));
    assert_eq!(broken, ("failed", RunResult::Error, "the execution failed with States.Runtime".to_owned()));
}

#[test]
fn an_event_is_reported_with_the_account_that_sent_it() {
    let input = json!({"requestedBy": "210987654321", "request": request()});
    let detail = detail(&finished("teardown", "ABORTED", input));
    assert_eq!((&detail["requestedBy"], &detail["stack"]), (&json!("210987654321"), &json!("OrdersApi")));
}

#[test]
fn a_request_with_an_invalid_target_is_not_reported_for_the_account_of_ebb() {
    let account = |target: Value| {
        let input = json!({"stack": "OrdersApi", "target": target});
        detail(&finished("teardown", "FAILED", input))["account"].clone()
    };
    assert_eq!(account(Value::Null), "123456789012");
    assert_eq!(account(json!("210987654321")), Value::Null);
    assert_eq!(account(json!({"role": "ebb-target"})), Value::Null);
}

/// Without a region in the request, the run finds the region in the bucket.
#[test]
fn a_region_that_the_request_left_out_is_reported() {
    let input = json!({"stack": "OrdersApi", "confirm": "OrdersApi"});
    let output = |result: &str| {
        Some(
            json!({"result": result, "message": "m", "stack": "OrdersApi", "region": "eu-west-1", "account": "123456789012"})
                .to_string(),
        )
    };
    let clean = Finished { output: output("Deleted"), ..finished("teardown", "SUCCEEDED", input.clone()) };
    let failed = Finished { cause: output("Partial"), ..finished("teardown", "FAILED", input.clone()) };
    for (ended, result) in [(clean, "deleted"), (failed, "not finished")] {
        let detail = detail(&ended);
        assert_eq!((&detail["region"], &detail["account"]), (&json!("eu-west-1"), &json!("123456789012")));
        assert_eq!(notify(&ended).subject, format!("ebb: OrdersApi in eu-west-1: {result}"));
    }
    let refused = json!({"result": "StackNotFound", "message": "no state", "runId": null});
    let refused = Finished { cause: Some(refused.to_string()), ..finished("teardown", "FAILED", input) };
    let detail = detail(&refused);
    assert_eq!((detail.get("region"), &detail["account"]), (None, &json!("123456789012")), "Ebb's own account");
    assert_eq!(notify(&refused).subject, "ebb: OrdersApi: not deleted (StackNotFound)");
}

#[test]
fn a_subject_ends_with_the_result_however_long_the_stacks_name_is() {
    let input = json!({"stack": "S".repeat(128), "region": "us-west-2", "confirm": "S".repeat(128)});
    let notification = notify(&finished("teardown", "ABORTED", input));
    assert_eq!(notification.subject, format!("ebb: {}...: stopped", "S".repeat(82)));
    assert_eq!(notification.subject.len(), 99, "SNS allows less than 100 characters");
}

#[test]
fn a_crash_is_reported_with_its_name_and_the_log_groups() {
    let crash = json!({"Error": "Sandbox.Timedout", "Cause": json!({"errorMessage": "Task timed out"}).to_string()});
    let cause = json!({"result": "Error", "message": "internal error", "nextStep": "read the crash", "crash": crash});
    let notification = notify(&Finished { cause: Some(cause.to_string()), ..finished("teardown", "FAILED", request()) });
    assert_eq!(notification.detail.message, "internal error: Sandbox.Timedout: Task timed out");
    assert_eq!(notification.detail.next_step, "read the crash");
    assert!(notification.text.contains("\nLogs: log groups /aws/lambda/ebb-*\n"), "{}", notification.text);
}

#[test]
fn a_stopped_execution_is_reported_with_what_happens_now() {
    let run = finished("teardown", "ABORTED", request());
    assert_eq!(detail(&run)["runId"], run_id(TEARDOWN, Instant::from_millis(1_786_786_212_123)));
    assert!(notify(&run).text.contains("The execution was stopped; it starts no more deletes."));
    let crash = json!({"result": "Error", "message": "internal error", "crash": {"Error": "States.Timeout"}});
    let crashed = Finished { cause: Some(crash.to_string()), ..finished("sweep", "FAILED", json!({"name": "old"})) };
    let id = run_id("arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:x", Instant::from_millis(1_786_786_212_123));
    assert_eq!(detail(&crashed)["sweepId"], id, "a crash does not name its sweep");
    let sweep = finished("sweep", "TIMED_OUT", json!({"name": "old"}));
    assert_eq!((detail(&sweep)["sweepId"].as_str(), notify(&sweep).subject.as_str()), (Some(&*id), "ebb: sweep old: stopped"));
    let text = notify(&sweep).text;
    assert!(text.contains("The sweep took longer than its state machine allows: it starts no more teardowns."), "{text}");
    assert!(text.contains("What to do: Wait until its teardowns have ended, then start the sweep again"), "{text}");
    assert!(text.contains("Those that it started may stop, too, or continue."), "{text}");
}

/// A dry run has neither a lock nor a keeper.
#[test]
fn a_dry_run_that_was_stopped_changed_nothing() {
    let mut dry_run = request();
    dry_run["dryRun"] = true.into();
    let wrapped = json!({"requestedBy": "210987654321", "request": dry_run});
    let sweep_json = json!({"name": "old", "dryRun": true});
    for (machine, input, id) in
        [("teardown", &dry_run, "runId"), ("teardown", &wrapped, "runId"), ("sweep", &sweep_json, "sweepId")]
    {
        for (status, how) in [("ABORTED", "was stopped"), ("TIMED_OUT", "took longer than its state machine allows")] {
            let detail = detail(&finished(machine, status, input.clone()));
            assert_eq!(
                (&detail["result"], &detail["nextStep"]),
                (&json!("Interrupted"), &json!(RunResult::Interrupted.next_step()))
            );
            assert_eq!(detail["message"], format!("the dry run {how}; nothing was changed"));
            assert!(detail[id].is_string());
        }
    }
}

fn sweep_notification(output: &Value) -> Notification {
    let succeeds = RunResult::from_name(output["result"].as_str().unwrap()).unwrap().succeeds();
    let text = Some(output.to_string());
    notify(&match succeeds {
        true => Finished { output: text, ..finished("sweep", "SUCCEEDED", json!({"name": "old"})) },
        false => Finished { cause: text, ..finished("sweep", "FAILED", json!({"name": "old"})) },
    })
}

#[test]
fn a_mail_about_a_sweep_begins_with_the_problems() {
    let output = json!({"result": "Partial", "sweepId": "s-1", "name": "old", "message": "3 stacks: 1 deleted, 2 failed", "nextStep": "fix it",
        "messageParts": {"subject": "3 stacks", "results": "1 deleted, 2 failed", "notes": []},
        "counts": {"chosen": 3, "deleted": 1, "failed": 1, "waiting": 1}, "unreadable": 1,
        "locations": [
            {"account": "210987654321", "regions": ["eu-west-1", "us-east-1"], "bucket": "theirs", "error": "AccessDenied", "message": "sts:AssumeRole"},
            {"account": "123456789012", "report": {"json": "s3://b/r", "html": "s3://b/h", "url": "https://page"}, "selection": "s3://b/s", "error": null}],
        "stacks": [
            {"stack": "Web", "region": "us-east-1", "account": "123456789012", "result": "LockHeld", "message": "held by jo", "url": "https://web"},
            {"stack": "Late", "region": "us-east-1", "account": "123456789012", "result": "NotStarted", "message": "start it again"},
            {"stack": "Job", "region": "us-east-1", "account": "123456789012", "result": "Deleted"}]});
    let notification = sweep_notification(&output);
    assert_eq!(
        (notification.detail_type, notification.subject.as_str()),
        ("Ebb Sweep Ended", "ebb: sweep old: 2 of 3 stacks are left")
    );
    let detail = serde_json::to_value(&notification.detail).unwrap();
    assert_eq!(
        (&detail["sweepId"], &detail["name"], &detail["nextStep"], &detail["links"]["report"]),
        (&json!("s-1"), &json!("old"), &json!("fix it"), &json!("https://page"))
    );
    assert!(detail.get("stacks").is_none(), "an event stays small; the reports have the stacks");
    let execution = "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:x";
    assert_eq!(
        notification.text,
        format!(
            "sweep old: 2 of 3 stacks are left. This needs attention.\n1 deleted, 2 failed.\n\nWhat to do: Fix it.\n\n\
             Could not be read\n  account 210987654321, regions eu-west-1 us-east-1, bucket theirs\n    sts:AssumeRole (AccessDenied).\n\n\
             Refused\n  Web of account 123456789012\n    Held by jo.\n\n\
             Not started\n  Late of account 123456789012\n    Start it again.\n\n\
             Stacks:\n  Web in us-east-1 of account 123456789012: refused\n    https://web\n  \
             Late in us-east-1 of account 123456789012: not started\n  Job in us-east-1 of account 123456789012: deleted\n\n\
             Reports:\n  account 123456789012: https://page\n\n\
             Dashboard: {DASHBOARD}\nExecution: {CONSOLE}/states/home?region=us-east-1#/v2/executions/details/{execution}\nSweep: s-1"
        )
    );
}

#[test]
fn a_mail_counts_what_it_leaves_out_of_a_long_sweep() {
    let rows = |result: &str, n: usize| {
        (0..n).map(|k| json!({"stack": format!("{result}{k}"), "region": "r", "result": result})).collect()
    };
    let (left, deleted): (Vec<Value>, Vec<Value>) = (rows("Partial", 25), rows("Deleted", 3));
    let stacks = [left, deleted].concat();
    let location = |n: usize| json!({"account": format!("{n}"), "error": "AccessDenied", "message": "no"});
    let mut locations: Vec<Value> = (0..22).map(location).collect();
    locations.push(json!({"account": "1", "report": {"html": "s3://b/r"}, "selection": "s3://b/s"}));
    let output = json!({"result": "Partial", "message": "m", "counts": {"deleted": 9, "failed": 30, "blocked": 1, "waiting": 1}, "unreadable": 22,
        "locations": locations, "stacks": stacks, "more": {"locations": 4, "stacks": 13}});
    let text = sweep_notification(&output).text;
    let after = |heading: &str| {
        let rest = text.split_once(&format!("\n{heading}:\n")).unwrap().1;
        rest.lines().find(|line| line.starts_with("  and ") || !line.starts_with("  ")).unwrap()
    };
    assert_eq!((text.matches("No (AccessDenied).").count(), after("Stacks")), (22, "  and 21 more"));
    assert!(text.contains("Partial19 and 5 more, which the report lists") && text.contains("has 7 more problems"), "{text}");
    assert_eq!(after("Reports"), "  and 4 more");
}

#[test]
fn a_dry_run_and_a_refused_sweep_have_lists_of_their_own() {
    let dry_run = json!({"result": "DryRun", "dryRun": true, "message": "3 stacks: 1 would be deleted, 2 would not; nothing was changed",
        "nextStep": "confirm it", "counts": {"planned": 3, "failed": 1}, "guarded": 1, "partly": 1, "locations": [],
        "stacks": [
            {"stack": "A", "region": "r", "result": "Refused", "message": "denied"},
            {"stack": "G", "region": "r", "result": "DryRun", "message": "1 guarded", "plan": {"resources": 1, "waves": 1, "seconds": 1, "guarded": 1, "outlook": "Refused"}},
            {"stack": "L", "region": "r", "result": "DryRun", "message": "1 left", "plan": {"resources": 1, "waves": 1, "seconds": 1, "guarded": 0, "left": 1}},
            {"stack": "B", "region": "r", "result": "DryRun"}]});
    let text = sweep_notification(&dry_run).text;
    let lists = "\nStacks:\n  A in r: would be refused\n  G in r: would be refused\n  L in r: would be deleted in part\n  B in r: would be deleted\n";
    assert!(text.contains(lists) && text.lines().nth(2) == Some("What to do: Confirm it."), "{text}");
    let refused = json!({"result": "Refused", "message": "MaxStacks: 9 stacks", "nextStep": "t", "selections": ["s3://b/s"], "more": {"selections": 80}});
    let text = sweep_notification(&refused).text;
    assert!(text.contains("\nChosen stacks:\n  s3://b/s\n  and 80 more\n"), "{text}");
}

/// Ebb reports the end of an execution with any input, and SNS accepts the subject.
#[test]
fn a_notification_does_not_repeat_invalid_input() {
    for input in ["", "{", "7", "null", r#"{"stack": "../x", "region": 7}"#, r#"{"name": "é\u0007"}"#] {
        for machine in ["teardown", "sweep"] {
            let ended = Finished { input: input.into(), ..finished(machine, "FAILED", json!(null)) };
            assert!(detail(&ended).get("stack").is_none());
            let subject = notify(&ended).subject;
            assert!(subject.is_ascii() && subject.len() < 100 && !subject.contains('\n'), "{subject}");
        }
    }
    assert_eq!(notification(&Finished { execution: "x".into(), ..finished("teardown", "FAILED", json!({})) }, "ebb"), None);
}

#[test]
fn an_announcement_names_the_stacks_and_says_how_to_keep_them() {
    let request = json!({"noticeHours": 24, "request": {"name": "old", "confirm": "old", "select": {"names": ["*"]}}});
    let execution = "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:x";
    let sweep = Sweep::begin(
        SweepRequest::parse(&request.to_string()).unwrap(),
        execution,
        Instant::from_millis(1_797_514_260_000),
        "cdkd",
    )
    .unwrap();
    let until = sweep.notice_until.unwrap();
    let chosen = |stack: String| {
        let row = json!({"stack": stack, "region": "us-east-1", "group": 0, "level": 0, "after": [], "written": {},
            "forecast": {"resources": 1, "waves": 1, "seconds": 1}});
        ("123456789012".to_owned(), serde_json::from_value(row).unwrap())
    };
    let one = announcement(&sweep, "ebb", until, &[chosen("Web\u{202e}\n".into())]);
    assert_eq!(one["subject"], "ebb: 1 stack will be deleted on Fri, 18 Dec 2026 at 13:31 UTC (sweep old)");
    assert_eq!(
        one["text"],
        format!(
            "The sweep old will delete 1 stack on Fri, 18 Dec 2026 at 13:31 UTC. Act only\n\
             if something has to stay.\n\n\
             To keep a stack, run its keep command or press Keep in the dashboard before\n\
             Fri, 18 Dec 2026 at 13:31 UTC, or deploy a change of it. A deployment that\n\
             changes nothing does not count.\n\n\
             In us-east-1, account 123456789012:\n\nWeb\n\n\
             This mail names the lost data that the states show. `ebb plan` also asks AWS.\n\n\
             Dashboard: {DASHBOARD}\n\n\
             It chooses all stacks.\n\n\
             To cancel the sweep, stop the execution: {CONSOLE}/states/home?region=us-east-1#/v2/executions/details/{execution}\n  \
             ebb stop x --region us-east-1\n"
        )
    );
    let (_, theirs) = chosen("Web".into());
    let other = announcement(&sweep, "ebb", until, &[chosen("Web".into()), ("210987654321".to_owned(), theirs)]);
    let hint = " The dashboard lists only the stacks of account 123456789012. ";
    let keep =
        "\nWeb\n  ebb keep Web --for 8d --stack-region us-east-1 --state-prefix cdkd --account 123456789012 --region us-east-1\n";
    assert!(other["text"].as_str().unwrap().contains(keep), "{other}");
    assert!(other["text"].as_str().unwrap().replace('\n', " ").contains(hint), "{other}");
    let detail = &one["detail"];
    assert_eq!((&detail["until"], &detail["stacks"][0]["stack"]), (&json!("2026-12-18T13:31:00.000Z"), &json!("Web")));
    let many: Vec<_> = (0..500).map(|n| chosen(format!("S{n}"))).collect();
    assert_eq!(announcement(&sweep, "ebb", until, &many)["detail"]["stacks"][499]["stack"], "S499");
    let cut = announcement_within(20_000, &sweep, "ebb", until, &many);
    let named = cut["detail"]["stacks"].as_array().unwrap().len();
    assert!(cut["text"].as_str().unwrap().contains(&format!("\nand {} more\n", 500 - named)));
    let text = cut["text"].as_str().unwrap();
    let keeps = Vec::from_iter(text.lines().filter(|line| line.starts_with("  ebb keep")));
    assert!(
        keeps.len() == 1 && keeps[0].ends_with(" --region us-east-1") && text.contains("no room for every command"),
        "{text}"
    );
    assert!(cut["detail"]["count"] == 500 && named > 100 && cut.to_string().len() <= 20_000);
}

#[test]
fn a_mail_offers_no_command_for_a_stack_that_the_sender_may_not_mean() {
    let cause = Some(json!({"result": "Refused", "refusal": "Paused"}).to_string());
    let result_for = |sender: &str| {
        let input = json!({"requestedBy": sender, "request": {"stack": "S", "confirm": "S"}});
        notify(&Finished { cause: cause.clone(), ..finished("teardown", "FAILED", input) }).text
    };
    assert!(result_for("123456789012").contains("\n  ebb destroy S --account 123456789012 --region us-east-1\n"));
    assert!(!result_for("210987654321").contains("ebb destroy"));
}

#[test]
fn the_mail_of_a_sweep_has_the_commands_for_a_leftover_that_needs_attention() {
    let left = json!({"stack": "Pr-1", "region": "us-west-2", "account": "123456789012", "name": "alerts", "id": "Topic@left-1a",
        "reason": "nothing proves it", "deletedWith": ["deleteData", "deleteRetained", "confirmResources"]});
    let output = json!({"result": "NothingToDo", "counts": {"chosen": 0, "stuck": 1}, "stuck": [left], "nextStep": "look"});
    let input = json!({"name": "tidy", "confirm": "tidy", "onlyLeftovers": true, "select": {"names": ["Pr-*"]}});
    let mail = notify(&Finished { output: Some(output.to_string()), ..finished("sweep", "SUCCEEDED", input) });
    assert_eq!((mail.subject.as_str(), mail.detail.exit_code), ("ebb: sweep tidy: 1 leftover needs attention", 0));
    for line in [
        "The sweep tidy deleted nothing. 1 stack needs attention.\n\nPr-1: alerts. Nothing proves it.",
        "ebb leftovers delete Pr-1 --delete-data --delete-retained --confirm-resource Topic@left-1a --stack-region us-west-2",
    ] {
        assert!(mail.text.contains(line), "{line}: {}", mail.text);
    }
}

#[test]
fn a_notice_has_the_lost_data_and_one_keep_for_the_stacks_of_a_region_that_use_each_other() {
    let request =
        json!({"noticeHours": 24, "request": {"name": "old", "confirm": "old", "select": {"names": ["*"]}, "deleteLogs": true}});
    let execution = "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:x";
    let sweep = Sweep::begin(
        SweepRequest::parse(&request.to_string()).unwrap(),
        execution,
        Instant::from_millis(1_797_514_260_000),
        "cdkd",
    )
    .unwrap();
    let chosen = |stack: &str, region: &str, after: &[usize], losses: &[&str]| {
        let row = json!({"stack": stack, "region": region, "group": 0, "level": 0, "after": after, "written": {}, "owner": "jo",
            "losses": losses, "forecast": {"resources": 1, "waves": 1, "seconds": 1}});
        ("123456789012".to_owned(), serde_json::from_value(row).unwrap())
    };
    let stacks = [
        chosen("Web", "us-east-1", &[], &["bucket Site"]),
        chosen("Alone", "us-east-1", &[], &[]),
        chosen("Data", "us-east-1", &[0], &["secret Session"]),
        chosen("Cert", "us-west-2", &[0], &[]),
    ];
    let sent = announcement(&sweep, "ebb", sweep.notice_until.unwrap(), &stacks);
    for block in [
        "\nData, Web (jo)\n  Lost for good: secret Session, bucket Site\n  ebb keep Data Web --for 8d --stack-region us-east-1 ",
        "\nThe log groups that AWS has made for these stacks are lost, too.\n",
        "\nAlone (jo)\n  ebb keep Alone --for 8d ",
        "\nIn us-west-2, account 123456789012:\n\nCert (jo)\n  ebb keep Cert --for 8d --stack-region us-west-2 ",
    ] {
        assert!(sent["text"].as_str().unwrap().contains(block), "{block}: {sent}");
    }
}

/// A sweep has deleted one preview. Someone has kept the first stack of another.
fn night_with_a_keep(warning: &str) -> Value {
    let row = |stack: &str, owner: &str, result: &str| json!({"stack": stack, "region": "us-east-1", "account": "123456789012", "owner": owner, "result": result});
    let mut kept = row("Preview-103-Web", "checkout", "Refused");
    kept["refusal"] = "Kept".into();
    let gist = "Preview-103-Web is kept until Tue, 5 Jan 2027 at 03:42 UTC. root gave the reason: demo";
    kept["message"] = format!("Kept: {gist}").into();
    kept["gist"] = gist.into();
    let mut stacks = vec![kept];
    for name in ["Preview-103-Api", "Preview-103-Data"] {
        let mut needed = row(name, "checkout", "Blocked");
        needed["staysWith"] = "Preview-103-Web in us-east-1".into();
        stacks.push(needed);
    }
    stacks.extend(["Preview-102-Web", "Preview-102-Api", "Preview-102-Data"].map(|name| row(name, "search", "Deleted")));
    json!({"result": "Deleted", "counts": {"chosen": 6, "deleted": 3, "spared": 1, "blocked": 2}, "stacks": stacks,
        "finerCounts": {"kept": 1, "withSpared": 2}, "stillInAws": {"table": 1, "bucket": 1, "log group": 6},
        "warnings": ["beware"], "warningGroups": [{"kind": warning, "text": "beware", "stacks": [], "count": 0}]})
}

#[test]
fn a_night_without_a_problem_has_a_short_mail_without_commands_or_notes() {
    let sent = sweep_notification(&night_with_a_keep("RetainedNames"));
    let expected = [
        "The sweep old deleted 3 stacks, and 3 are kept. You have nothing to do.",
        "",
        "Deleted (us-east-1, account 123456789012)",
        "  Preview-102-Web, Preview-102-Api, Preview-102-Data (search)",
        "  Still in AWS from this run: 1 bucket, 1 table, up to 6 log groups",
        "",
        "Stays on purpose",
        "  Preview-103-Web (checkout)",
        "    Preview-103-Web is kept until Tue, 5 Jan 2027 at 03:42 UTC. root gave the",
        "    reason: demo.",
        "    It needs Preview-103-Api and Preview-103-Data, which stay with it.",
    ];
    assert_eq!(sent.text.split_once("\n\nDashboard: ").unwrap().0, expected.join("\n"));
    assert_eq!(sent.subject, "ebb: sweep old: deleted 3 of 6 stacks");
}

#[test]
fn another_warning_or_a_stack_that_something_else_blocks_is_in_the_first_line() {
    let warned = sweep_notification(&night_with_a_keep("LostData")).text;
    assert!(warned.contains("kept. Nothing has failed, but read the warnings below.\n\nWarnings:\n  Beware.\n"), "{warned}");
    let mut night = night_with_a_keep("RetainedNames");
    night["stacks"][2]["staysWith"] = Value::Null;
    let blocked = sweep_notification(&night).text;
    assert!(blocked.starts_with("sweep old: Deleted 3 of 6 stacks. This needs attention.\n"), "{blocked}");
}

#[test]
fn a_mail_says_once_that_there_is_nothing_to_delete() {
    let message = "nothing to delete: OrdersApi has no leftovers that Ebb could delete";
    let output =
        json!({"result": "NothingToDo", "message": message, "gist": message.strip_prefix("nothing to delete: ")}).to_string();
    let sent = notify(&Finished { output: Some(output), ..finished("teardown", "SUCCEEDED", request()) });
    assert_eq!(sent.text.matches("Nothing to delete").count(), 1, "{}", sent.text);
    assert!(sent.text.contains("\nOrdersApi has no leftovers"), "{}", sent.text);
    assert_eq!(sent.detail.message, message);
}

#[test]
fn an_event_keeps_the_words_that_its_mail_shortens() {
    let message = "PhotosA9B65338 is full. Set skipGuarded";
    let cause =
        json!({"result": "Refused", "refusal": "Guarded", "message": message, "shortNames": {"PhotosA9B65338": "Photos"}});
    let sent = notify(&Finished { cause: Some(cause.to_string()), ..finished("teardown", "FAILED", request()) });
    assert!(sent.text.contains("\nPhotos is full."), "{}", sent.text);
    assert_eq!(json!(sent.detail)["message"], message);

    let message = "3 stacks: 1 deleted, 2 failed";
    let parts = json!({"subject": "3 stacks", "results": "1 deleted, 2 failed", "notes": []});
    let sent = sweep_notification(
        &json!({"result": "Partial", "message": message, "messageParts": parts, "counts": {"chosen": 3, "deleted": 1, "failed": 2}}),
    );
    assert!(sent.text.contains("\n1 deleted, 2 failed."), "{}", sent.text);
    assert_eq!(json!(sent.detail)["message"], message);
}

/// The announcement of a sweep that waits `until` then. `stacks` are the chosen ones, with their accounts.
pub(super) fn announcement(sweep: &Sweep, app: &str, until: Instant, stacks: &[(String, Chosen)]) -> Value {
    announcement_within(usize::MAX, sweep, app, until, stacks)
}

/// The same in at most `bytes` of JSON.
fn announcement_within(bytes: usize, sweep: &Sweep, app: &str, until: Instant, stacks: &[(String, Chosen)]) -> Value {
    let announced = |(account, chosen): (String, Chosen)| Announced { account, location: None, earlier: None, chosen };
    let ebb = Ebb { name: app.to_owned(), ..Ebb::from_execution(&sweep.execution, None) };
    announce(bytes, sweep, &ebb, until, &Vec::from_iter(stacks.iter().cloned().map(announced)))
}
