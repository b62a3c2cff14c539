//! Tests reports and events with long texts, unusual names and many resources.

use ebb_core::{Reason, ResourceRecord, RunRecord, Status};
use ebb_store::event_log::write_stream;

use super::Report;
use crate::events::run_events;
use crate::testing::{Fixture, partial, record, resource};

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
        record.warnings = vec![long.clone()];
        if let Some(ended) = &mut record.ended {
            ended.message = Some(long.clone());
        }
        let report = Report::of(&record, None);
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
    let report = Report::of(&record, None);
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
        let row = ResourceRecord { physical_id: format!("q-{n}"), wave: n / 100, ..resource("AWS::SQS::Queue", Status::Deleted) };
        record.resources.insert(format!("S/Queue{n:05}"), row);
    }
    let report = Report::of(&record, None);
    assert_eq!(report.resources.len(), 10_000);
    let (page, text) = (report.page(), report.json());
    assert!(page.len() < 8_000_000 && text.len() < 8_000_000, "{} {}", page.len(), text.len());
}
