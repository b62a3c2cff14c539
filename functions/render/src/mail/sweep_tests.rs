//! The numbers and the data in the mails of a sweep.

use ebb_api::finished::Finished;
use ebb_engine::sweep::{Sweep, SweepRequest};
use ebb_model::Instant;
use ebb_model::time::days;
use serde_json::{Value, json};

use super::*;

const EXECUTION: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:tonight";

fn input() -> String {
    json!({"name": "old", "confirm": "old", "select": {"names": ["Pr-*"]}}).to_string()
}

fn sent(output: &Value) -> Notification {
    let status = if output["result"] == "Partial" { "FAILED" } else { "SUCCEEDED" };
    let finished = Finished {
        execution: EXECUTION.into(),
        status: status.into(),
        input: input(),
        output: Some(output.to_string()),
        error: None,
        cause: Some(output.to_string()),
        started_at: Instant::EPOCH,
    };
    notification(&finished, "ebb").unwrap()
}

fn row(stack: &str, result: &str) -> Value {
    json!({"stack": stack, "region": "us-east-1", "account": "123456789012", "result": result})
}

fn refused(stack: &str, refusal: &str) -> Value {
    let mut row = row(stack, "Refused");
    row["refusal"] = refusal.into();
    row
}

#[test]
fn the_mail_names_the_deleted_data_whether_or_not_something_has_failed() {
    for (result, other) in [("Deleted", row("Pr-2", "Deleted")), ("Partial", refused("Pr-2", "Guarded"))] {
        let mut output = json!({"result": result, "counts": {"chosen": 2}, "stacks": [row("Pr-1", "Deleted"), other]});
        assert!(!sent(&output).text.contains("Deleted data"));
        output["stacks"][0]["deletedData"] = json!(["table Sessions", "bucket Uploads"]);
        output["more"] = json!({"deletedData": 1});
        let text = sent(&output).text;
        let expected =
            "\nDeleted data\n  Pr-1: table Sessions, bucket Uploads\n  The report names the deleted data of 1 more stack.\n";
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn each_chosen_stack_is_in_one_number_of_the_headline() {
    for (refusal, kept, stay) in [("Kept", 2, "kept"), ("DeployedAgain", 0, "stay on purpose")] {
        let mut stacks = vec![refused("Pr-1", "Guarded"), row("Pr-2", "Deleted"), row("Pr-3", "StackNotFound")];
        for preview in ["Pr-4", "Pr-5"] {
            let mut needed = row(&format!("{preview}-Data"), "Blocked");
            needed["staysWith"] = format!("{preview} in us-east-1").into();
            stacks.extend([refused(preview, refusal), needed]);
        }
        let counts = json!({"chosen": 7, "deleted": 2, "failed": 1, "spared": 2, "blocked": 2});
        let parts = json!({"subject": "7 stacks", "results": "4 stay on purpose"});
        let finer = json!({"gone": 1, "refused": 1, "kept": kept, "withSpared": 2});
        let sent =
            sent(&json!({"result": "Partial", "counts": counts, "finerCounts": finer, "stacks": stacks, "messageParts": parts}));
        assert_eq!(sent.subject, format!("ebb: sweep old: 1 deleted, 1 already gone, 1 refused, 4 {stay}"));
        assert_eq!(sent.text.lines().nth(1), Some("The sweep has chosen 7 stacks."));
        assert!(sent.text.contains("\nStays on purpose\n") && !sent.text.contains("2 stacks"), "{}", sent.text);
    }
}

#[test]
fn the_longest_headline_fits_into_a_subject() {
    let counts = json!({"chosen": 700, "deleted": 200, "failed": 200, "spared": 100, "blocked": 100, "waiting": 100});
    let subject = sent(&json!({"result": "Partial", "counts": counts, "finerCounts": {"gone": 100, "refused": 100}})).subject;
    assert!(subject.len() <= MAX_SUBJECT && subject.contains("100 deleted, 100 already gone"), "{subject}");
}

#[test]
fn the_subject_counts_only_the_deletes_of_the_sweep_itself() {
    for (other, gone, subject) in [("Deleted", 0, "deleted"), ("StackNotFound", 1, "deleted 1 of 2 stacks")] {
        let stacks = [row("Pr-1", "Deleted"), row("Pr-2", other)];
        let sent = sent(
            &json!({"result": "Deleted", "counts": {"chosen": 2, "deleted": 2}, "finerCounts": {"gone": gone}, "stacks": stacks}),
        );
        assert_eq!(sent.subject, format!("ebb: sweep old: {subject}"));
    }
}

#[test]
fn the_subject_of_a_second_notice_has_the_earlier_date() {
    let sweep = Sweep::begin(SweepRequest::parse(&input()).unwrap(), EXECUTION, Instant::EPOCH, "cdkd").unwrap();
    let chosen = json!({"stack": "Pr-1", "region": "us-east-1", "group": 0, "level": 0, "after": [], "written": {},
        "forecast": {"resources": 1, "waves": 1, "seconds": 1}});
    for (times, date) in [
        ([None, None], "Sat, 3 Jan 1970 at 00:00 UTC"),
        ([Some(Instant::EPOCH + days(1)), Some(Instant::EPOCH + days(1))], "Fri, 2 Jan 1970 at 00:00 UTC"),
        ([None, Some(Instant::EPOCH + days(1))], "Fri, 2 Jan 1970 at 00:00 UTC or later"),
    ] {
        let stacks = times.map(|earlier| Announced {
            account: "123456789012".into(),
            location: None,
            earlier,
            chosen: serde_json::from_value(chosen.clone()).unwrap(),
        });
        let notice = announce(usize::MAX, &sweep, &Ebb::from_execution(EXECUTION, None), Instant::EPOCH + days(2), &stacks);
        assert_eq!(notice["subject"], format!("ebb: 2 stacks will be deleted on {date} (sweep old)"));
    }
}
