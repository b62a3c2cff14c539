use ebb_engine::stored::record::DeleteRecord;
use ebb_engine::{ResourceRecord, Status};
use ebb_model::cause::warning::{Warning, WarningKind};
use ebb_testing::records::{SECRET, dry, partial, record, resource};
use serde_json::{Value, json};

use super::*;

fn forecast() -> Forecast {
    Forecast { levels: vec![vec!["S/Queue".into()], vec!["S/Role".into(), "S/Table".into()]], longest_path_seconds: 14 }
}

/// The body of the page with one element per line, for the snapshots.
fn lines(report: &Report) -> String {
    let page = report.page();
    let (head, body) = page.split_once("<body>").unwrap();
    assert!(head.contains("default-src 'none'"));
    body.replace("><", ">\n<")
}

#[test]
fn the_json_of_a_partial_run() {
    let report = Report::from_record(&partial(), None);
    insta::assert_json_snapshot!(serde_json::from_slice::<Value>(&report.json()).unwrap());
}

#[test]
fn the_json_of_a_dry_run() {
    insta::assert_json_snapshot!(Report::from_record(&dry(), Some(&forecast())));
}

#[test]
fn the_page_of_a_partial_run() {
    insta::assert_snapshot!(lines(&Report::from_record(&partial(), None)));
}

#[test]
fn the_page_of_a_dry_run() {
    insta::assert_snapshot!(lines(&Report::from_record(&dry(), Some(&forecast()))));
}

/// A run that deleted everything has nothing to do next.
#[test]
fn the_page_of_a_clean_run() {
    let mut record = partial();
    record.resources.retain(|_, row| row.status == Status::Deleted);
    record.orphans.clear();
    let ended = record.ended.as_mut().unwrap();
    (ended.result, ended.message) = (RunResult::Deleted, Some("3 resources deleted".into()));
    insta::assert_snapshot!(lines(&Report::from_record(&record, None)));
}

/// Everything read from S3 or AWS is text, never markup; nothing is loaded and nothing runs.
#[test]
fn hostile_text_stays_text() {
    let hostile = "\"><script>alert(1)</script><img src=x onerror='alert(2)'>\u{202e}\u{1b}[2J";
    let mut record = partial();
    let row = record.resources.get("S/Group").cloned().unwrap();
    let evil = ResourceRecord {
        resource_type: hostile.into(),
        physical_id: hostile.into(),
        reason: Some(ebb_model::Reason::Aws(hostile.into())),
        message: Some(hostile.into()),
        waited_for: Some(hostile.into()),
        ..row
    };
    record.resources.insert(format!("S/{hostile}"), evil);
    record.resources.get_mut("S/Key").unwrap().physical_id = "k; rm -rf /".into();
    record.orphans.push(hostile.into());
    record.warnings.push(Warning { kind: WarningKind::General, text: hostile.into() });
    record.run.stack = hostile.into();
    record.run.owner = hostile.into();
    record.run.execution = format!("arn:aws:states:us-east-1:123456789012:execution:m:{hostile}");
    if let Some(ended) = &mut record.ended {
        ended.message = Some(hostile.into());
    }
    let page = Report::from_record(&record, None).page();
    for needle in ["<script", "<img", "\u{202e}", "\u{1b}", "cancel-key-deletion"] {
        assert!(!page.contains(needle), "{needle}");
    }
    assert!(page.contains("&lt;script&gt;alert(1)"));
    for needle in ["<script", "src=", "url(", "@import", "<form", "http://"] {
        assert!(!Report::from_record(&partial(), None).page().contains(needle), "{needle}");
    }
}

/// Without this key, no one can restore the snapshot.
#[test]
fn the_report_says_which_final_snapshot_needs_a_key() {
    let mut record = record();
    let key = ResourceRecord {
        reason: Some(ebb_model::Code::HoldsRetained.into()),
        message: Some("encrypts the final snapshot of S/Db".into()),
        ..resource("AWS::KMS::Key", Status::Retained)
    };
    record.resources.insert("S/Key".into(), key);
    let what = &Report::from_record(&record, None).leftovers[0].what;
    assert!(what.starts_with("it encrypts the final snapshot of S/Db; "), "{what}");
}

/// AWS schedules the deletion of both, and both can be kept.
#[test]
fn the_report_lists_the_keys_that_are_pending_deletion() {
    for name in ["AWS::KMS::Key", "AWS::KMS::ReplicaKey"] {
        let mut record = record();
        record.resources.insert("S/Key".into(), resource(name, Status::Deleted));
        assert_eq!(Report::from_record(&record, None).leftovers[0].kind, "pendingDeletion", "{name}");
    }
}

/// A callback context can contain secrets.
#[test]
fn no_callback_context_is_in_a_report() {
    let record = partial();
    assert!(serde_json::to_string(&record).unwrap().contains(SECRET), "the record has it");
    let report = Report::from_record(&record, None);
    assert!(!report.page().contains(SECRET) && !String::from_utf8(report.json()).unwrap().contains(SECRET));
}

/// Resources that only wait for another one are listed in its problem.
#[test]
fn resources_that_are_left_for_one_reason_are_one_problem() {
    let mut record = record();
    for n in 0..20 {
        record.resources.insert(format!("S/Open{n:02}"), resource("AWS::SQS::Queue", Status::Waiting));
    }
    let failed = ResourceRecord {
        reason: Some(ebb_model::Code::Denied.into()),
        message: Some("no".into()),
        ..resource("AWS::IAM::Role", Status::Failed)
    };
    record.resources.insert("S/Role".into(), failed);
    for id in ["S/A", "S/B"] {
        let blocked = ResourceRecord { waited_for: Some("S/Role".into()), ..resource("AWS::IAM::Policy", Status::Blocked) };
        record.resources.insert(id.into(), blocked);
    }
    let page = Report::from_record(&record, None).page();
    assert_eq!(page.matches("class=\"card").count(), 2);
    assert!(page.contains("<h3>20 resources</h3>") && page.contains("and 8 more"));
    assert!(page.contains("2 resources wait for this: A, B."), "{page}");
}

/// Bars are as long as the deletes took, not as long as their waves.
#[test]
fn the_time_line_shows_which_resources_decided_the_time() {
    let mut record = record();
    let started_at = record.started_at;
    let row = |from: u64, to: u64, by: Option<&str>| ResourceRecord {
        waited_for: by.map(str::to_owned),
        delete: DeleteRecord {
            started_at: started_at + Duration::from_secs(from),
            ended_at: started_at + Duration::from_secs(to),
            ..resource("AWS::SQS::Queue", Status::Deleted).delete
        },
        ..resource("AWS::SQS::Queue", Status::Deleted)
    };
    record.resources.insert("S/Quick".into(), row(0, 1, None));
    record.resources.insert("S/Slow".into(), row(0, 300, None));
    record.resources.insert("S/Other".into(), row(0, 60, None));
    record.resources.insert("S/Last".into(), row(300, 400, Some("S/Slow")));
    let page = Report::from_record(&record, None).page();
    let bars: Vec<&str> = page.split("<div class=\"time").skip(2).collect();
    let names: Vec<(bool, bool)> = bars.iter().map(|bar| (bar.starts_with(" slow"), bar.contains(">Other <"))).collect();
    assert_eq!(names, [(false, true), (true, false), (true, false)], "{bars:?}");
    assert!(bars[1].contains("left:0.00%;width:75.00%") && bars[1].contains(">5 min<"), "{}", bars[1]);
    assert!(page.contains("1 more resource took 1.0 s or less"), "{page}");
    assert!(page.contains("<span style=\"left:75.00%\">5:00</span>"), "{page}");
    assert_eq!(json!(Report::from_record(&record, None).resources[0])["durationMs"], json!(60_000));
}
