//! Tests reports and events with long texts, unusual names and many resources.

use std::collections::BTreeMap;

use ebb_api::payload::{FinishAnswer, PlanNext};
use ebb_engine::stored::record::{DeleteRecord, Ended};
use ebb_engine::{
    CriticalPath, Graph, Node, ReportFiles, ResourceRecord, RunRecord, Status, Task, TaskOutcome, TaskResult, waves,
};
use ebb_model::cause::warning::{Warning, WarningKind};
use ebb_model::{Code, Layout, Preflight, Reason, Run, StateDoc};
use ebb_render::report::Report;
use ebb_render::report::output::finish_answer;
use ebb_store::cdkd::event_log::write_stream;
use ebb_testing::records::{T, partial, record, resource};
use serde_json::{Value, json};

use super::report_files::write;
use super::verdict::verdict;
use crate::finish::events::run_events;
use crate::finish::testing::Fixture;

const ODD: [&str; 9] =
    ["a|b", "a/b", "with space", "%2F", "quo\"te'", "<script>&amp;", "ünïcode-日本語", "\u{202e}\u{1b}[2Jx", "new\nline"];

/// The run's event stream in the bucket.
async fn stream(record: &RunRecord) -> String {
    let fixture = Fixture::new();
    let key = record.run.key();
    let run = run_events(record);
    write_stream(&*fixture.bucket, &key, &run.run_id, &run.events).await.unwrap();
    fixture.body(&key.events(&run.run_id)).unwrap()
}

/// The message of an event is at most 4 KiB long.
#[tokio::test(start_paused = true)]
async fn an_error_of_a_hundred_kilobytes_is_cut() {
    for piece in ["why ", "<", "\"", "日本語", "\u{0}"] {
        let long = piece.repeat(100_000 / piece.len());
        let mut record = partial();
        for row in record.resources.values_mut() {
            row.message = Some(long.clone());
            row.reason = Some(Reason::Aws(long.clone()));
        }
        record.warnings.push(Warning { kind: WarningKind::General, text: long.clone() });
        if let Some(ended) = &mut record.ended {
            ended.message = Some(long.clone());
        }
        let report = Report::from_record(&record, None);
        let (page, text) = (report.page(), report.json());
        assert!(page.len() < 300_000 && text.len() < 120_000, "{piece:?}: {} {}", page.len(), text.len());
        let stream = stream(&record).await;
        for line in stream.lines() {
            let event: serde_json::Value = serde_json::from_str(line).unwrap();
            assert!(line.len() <= 8 * 1024, "{piece:?}: {}", line.len());
            assert!(event["error"]["message"].as_str().unwrap_or_default().len() <= 4 * 1024);
        }
    }
}

/// Each event stays on one line.
#[tokio::test(start_paused = true)]
async fn unusual_names_are_escaped_in_the_page_and_unchanged_in_the_json() {
    let mut record = record();
    for odd in ODD {
        let row = ResourceRecord { physical_id: odd.into(), ..resource("AWS::SQS::Queue", Status::Failed) };
        record.resources.insert(format!("S/{odd}"), row.clone());
        record.resources.insert(format!("S~{odd}/Nested"), row);
    }
    let report = Report::from_record(&record, None);
    let page = report.page();
    for needle in ["<script", "\u{1b}", "\u{202e}"] {
        assert!(!page.contains(needle), "{needle}");
    }
    assert!(page.contains("&lt;script&gt;&amp;amp;") && page.contains("<b>%2F</b>") && page.contains("quo&quot;te'"));
    let text: serde_json::Value = serde_json::from_slice(&report.json()).unwrap();
    let ids: Vec<&str> = text["resources"].as_array().unwrap().iter().map(|row| row["id"].as_str().unwrap()).collect();
    for odd in ["a|b", "a/b", "%2F", "quo\"te'", "ünïcode-日本語"] {
        assert!(ids.contains(&format!("S/{odd}").as_str()) && ids.contains(&format!("S~{odd}/Nested").as_str()), "{odd}");
    }
    let stream = stream(&record).await;
    // The run's start and end, and two events for each resource of the root stack.
    assert_eq!(stream.lines().count(), 2 + 2 * ODD.len());
    assert!(stream.lines().all(|line| serde_json::from_str::<serde_json::Value>(line).is_ok()));
}

#[test]
fn the_report_of_ten_thousand_resources_is_small_enough_for_a_browser() {
    let mut record = record();
    for n in 0..10_000 {
        let row = ResourceRecord {
            physical_id: format!("q-{n}"),
            delete: DeleteRecord { wave: n / 100, ..resource("AWS::SQS::Queue", Status::Deleted).delete },
            ..resource("AWS::SQS::Queue", Status::Deleted)
        };
        record.resources.insert(format!("S/Queue{n:05}"), row);
    }
    let report = Report::from_record(&record, None);
    assert_eq!(report.resources.len(), 10_000);
    let (page, text) = (report.page(), report.json());
    assert!(page.len() < 8_000_000 && text.len() < 8_000_000, "{} {}", page.len(), text.len());
}

/// Both files are beside the run record, and an earlier finish's files stay.
#[tokio::test(start_paused = true)]
async fn both_files_are_written_once() {
    let fixture = Fixture::new();
    let record = partial();
    let written = write(&*fixture.bucket, &record, None, None).await;
    let (json, html) = (record.run.key().report_json(&record.run.run_id), record.run.key().report_html(&record.run.run_id));
    let url = format!("https://us-east-1.console.aws.amazon.com/s3/object/state?region=us-east-1&prefix={html}");
    let files = [format!("s3://state/{json}"), format!("s3://state/{html}"), url].map(Some);
    assert_eq!([&written.json, &written.html, &written.url], files.each_ref());
    fixture.put(&json, "{}");
    assert_eq!(write(&*fixture.bucket, &record, None, None).await, written);
    assert_eq!(fixture.body(&json).unwrap(), "{}");
    assert_eq!(fixture.bucket.rules.content_type(&html).as_deref(), Some("text/html; charset=utf-8"));
}

#[tokio::test(start_paused = true)]
async fn a_report_that_cannot_be_written_is_no_failure() {
    let fixture = Fixture::new();
    let record = partial();
    fixture.bucket.rules.deny("PutObject", &record.run.key().report_html(&record.run.run_id));
    assert!(matches!(write(&*fixture.bucket, &record, None, None).await, ReportFiles { json: Some(_), html: None, url: None }));
}

/// The end of a run of `rows` in which every preflight check is clear and every delete succeeds.
fn planned(rows: &Value, dry_run: bool) -> (RunRecord, FinishAnswer) {
    let body = json!({"version": 9, "stackName": "S", "region": "us-west-2", "resources": rows}).to_string();
    let doc = StateDoc::parse(body.as_bytes(), Layout::Regional).unwrap();
    let graph = Graph::build(Node::all([("S", &doc)])).unwrap();
    let critical_path = CriticalPath::from_graph(&graph);
    let run = Run { dry_run, ..record().run };
    let mut record = waves::begin(run, &graph, BTreeMap::from([("S".into(), "d".into())]), Vec::new(), T);
    let context = waves::PlanContext { now: T, segment: 1, paused: false };
    record = waves::advance(record, &graph, &critical_path, &[], context);
    while record.answer.next == PlanNext::Wave {
        let done = |task: Task| {
            let clear = TaskOutcome::Checked(Preflight::Clear);
            TaskResult::new(&task.id, task.step, if task.is_preflight() { clear } else { TaskOutcome::Deleted })
        };
        let results: Vec<TaskResult> = waves::tasks(&record, &graph, &critical_path).into_iter().map(done).collect();
        record = waves::advance(record, &graph, &critical_path, &results, context);
    }
    assert_eq!(record.answer.next, PlanNext::Finish);
    let (result, message) = verdict(&record, None, None);
    record.ended = Some(Ended { result, at: T, message });
    let answer = finish_answer(&record, ebb_engine::ReportFiles::default(), None);
    (record, answer)
}

/// The IDs and codes of a list.
fn named(list: &Value) -> Value {
    let name = |row: &Value| format!("{} {}", row["id"].as_str().unwrap(), row["code"].as_str().unwrap());
    list.as_array().unwrap().iter().map(name).collect()
}

fn row(resource_type: &str, policy: &str, needs: &[&str], properties: Value) -> Value {
    json!({"resourceType": resource_type, "physicalId": "x", "properties": properties, "dependencies": needs, "deletionPolicy": policy})
}

/// The teardown would not delete such a resource, so its guard cannot stop the teardown.
#[test]
fn a_dry_run_does_not_report_the_guard_of_a_blocked_resource() {
    let rows = json!({
        "Hook": row("Custom::Hook", "Delete", &["Q"], json!({"ServiceToken": "arn:aws:lambda:us-west-2:123456789012:function:h", "Password": "***"})),
        "Q": row("AWS::SQS::Queue", "Snapshot", &[], json!({})),
        "Other": row("AWS::SQS::Queue", "Delete", &[], json!({})),
    });
    let (record, dry_run) = planned(&rows, true);
    assert!(record.resources["S/Q"].check.result.is_some(), "the preflight check has found a problem");
    let left = json!(["S/Hook MaskedAddress", "S/Q Blocked"]);
    assert_eq!((&dry_run.output["plan"]["guarded"], named(&dry_run.output["plan"]["left"])), (&json!([]), left));
    let message =
        "1 resource would be deleted; 2 resources would be left: Hook (MaskedAddress), Q (Blocked); nothing was changed";
    assert_eq!(dry_run.output["message"], message);
    let (record, real) = planned(&rows, false);
    assert_eq!((real.fail.error.as_deref(), record.resources["S/Other"].status), (Some("Partial"), Status::Deleted));
    assert_eq!((&real.output["counts"]["skipped"], &real.output["counts"]["blocked"]), (&json!(1), &json!(1)));
}

/// Every run keeps a log group whose log stream is retained.
#[test]
fn a_dry_run_reports_a_resource_that_a_retained_resource_needs() {
    let rows = json!({
        "Stream": row("AWS::Logs::LogStream", "Retain", &["Group"], json!({})),
        "Group": row("AWS::Logs::LogGroup", "Delete", &[], json!({})),
        "Other": row("AWS::SQS::Queue", "Delete", &[], json!({})),
    });
    let (record, dry_run) = planned(&rows, true);
    let left = json!(["S/Group HoldsRetained"]);
    assert_eq!((&dry_run.output["plan"]["guarded"], named(&dry_run.output["plan"]["left"])), (&json!([]), left));
    let counts = json!({"deleted": 0, "retained": 1, "skipped": 0, "failed": 0, "blocked": 1});
    assert_eq!(dry_run.output["counts"], counts);
    assert_eq!(json!(Report::from_record(&record, None).counts), counts);
    let (record, real) = planned(&rows, false);
    assert_eq!(real.fail.error.as_deref(), Some("Partial"));
    assert!(record.resources["S/Group"].has_reason(Code::HoldsRetained));
    assert_eq!(real.output["counts"], json!({"deleted": 1, "retained": 1, "skipped": 0, "failed": 0, "blocked": 1}));
}
