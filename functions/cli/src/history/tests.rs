use std::time::Duration;

use ebb_api::history::{HistoryRun, Shown};
use serde_json::{Value, json};

use super::*;
use crate::testing::{ACCOUNT, NOW, REGION, global, on_terminals, owner, preview};

fn teardown(n: usize, more: Value) -> HistoryRun {
    let mut run = json!({
        "kind": "teardown", "runId": format!("20261216T220000000Z-1a2b3c4{n}"), "execution": "e", "stack": preview(n), "region": REGION,
        "accounts": [ACCOUNT], "owner": owner(n), "startedBy": {"is": "sweep", "sweepId": "s", "name": "previews"},
        "startedAt": NOW - Duration::from_hours(16), "endedAt": NOW - Duration::from_hours(15) - Duration::from_mins(n as u64), "result": "Deleted", "summary": "deleted",
        "request": {"stack": preview(n)},
    });
    more.as_object().unwrap().iter().for_each(|(name, value)| run[name] = value.clone());
    serde_json::from_value(run).unwrap()
}

fn denied(n: usize) -> HistoryRun {
    let reason = format!("a service control policy denies sqs:DeleteQueue on preview-{n}-jobs");
    let left = json!([{"id": format!("{}/Jobs", preview(n)), "code": "AccessDenied", "reason": reason}]);
    let output = json!({
        "result": "Partial", "nextStep": "fix the problems that the report lists, then start again", "region": REGION,
        "nextInputs": [{"effect": "To continue", "input": {"stack": preview(n)}}],
    });
    let summary = "1 of 2 resources is left";
    teardown(n, json!({"result": "Partial", "summary": summary, "attention": {"is": "open"}, "left": left, "output": output}))
}

fn shown(runs: Vec<HistoryRun>, name: Option<String>) -> String {
    let filter = HistoryFilter { name, most: Some(LATEST_RUNS), ..HistoryFilter::default() };
    let (shown, ebb) = (Shown { runs, more_until: None }, advice::ebb(&global()));
    on_terminals(|screen| show::history(&shown, &filter, &ebb, screen))
}

#[test]
fn a_night_has_its_causes_once_and_no_commands() {
    insta::assert_snapshot!(shown(vec![teardown(0, json!({})), denied(1), denied(2), teardown(3, json!({}))], None));
}

#[test]
fn a_named_stack_has_its_commands() {
    assert!(shown(vec![denied(1)], Some(preview(1))).contains(&format!("To continue:\n  ebb destroy {}\n", preview(1))));
}

#[test]
fn a_sweep_says_when_its_notice_ends_and_which_stack_stays_on_purpose() {
    let sweep =
        json!({"kind": "sweep", "sweep": "previews", "stack": null, "noticeHours": 24, "summary": "deleted 1 of 2 stacks"});
    let mut ended = teardown(0, sweep);
    let waiting = HistoryRun { ended_at: None, result: None, ..ended.clone() };
    assert!(shown(vec![waiting], None).contains("its notice ends today at 21:31 UTC"));
    let kept = json!([{"stack": "Demo", "code": "Refused", "message": "Demo is kept", "attention": {"is": "spared"}}]);
    ended.stacks = serde_json::from_value(kept).unwrap();
    assert!(shown(vec![ended.clone()], None).contains("stays on purpose: Demo"));
    let named = shown(vec![ended], Some("Demo".into()));
    assert!(named.contains("Stays on purpose\n  Demo\n    Demo is kept.\n") && !named.contains("ebb "), "{named}");
}

#[test]
fn verbose_has_the_long_name_of_a_resource() {
    let mut run = denied(1);
    run.left[0].construct_path = Some("Api/Queue".into());
    let shown = Shown { runs: vec![run], more_until: None };
    let ebb = advice::ebb(&global());
    for is_verbose in [false, true] {
        let text =
            Screen::new(false, is_verbose).recorded(200, |screen| show::history(&shown, &HistoryFilter::default(), &ebb, screen));
        assert_eq!(text.contains("Api/Queue (Jobs): "), is_verbose, "{text}");
    }
}

#[test]
fn a_run_takes_one_line_of_100_columns_also_among_two_regions_and_accounts() {
    let elsewhere =
        teardown(0, json!({"region": "ap-southeast-2", "accounts": ["210987654321"], "endedAt": NOW - Duration::from_hours(1)}));
    let shown = Shown { runs: vec![elsewhere, denied(1)], more_until: None };
    let text = Screen::record(100, |screen| show::history(&shown, &HistoryFilter::default(), &advice::ebb(&global()), screen));
    let row = text.lines().find(|line| line.starts_with(&preview(1))).unwrap();
    assert!(row.contains(ACCOUNT), "{text}");
    assert!(row.ends_with(" ago  1 of 2 resources is left"), "{text}");
}
