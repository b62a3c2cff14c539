//! The events follow <https://docs.github.com/en/rest/using-the-rest-api/issue-event-types>.

use std::time::Duration;

use ebb_model::pull_request::Labelled;

use super::*;

fn event(kind: &str, label: &str, hour: u64) -> Value {
    json!({"event": kind, "label": {"name": label}, "created_at": format!("2026-01-01T{hour:02}:00:00Z")})
}

#[tokio::test]
async fn the_times_come_in_order_from_all_pages_of_the_same_origin() {
    let other = Server::start([]);
    let first = json!([event("unlabeled", "keep-preview", 3), event("labeled", "Keep-Preview", 1), event("unlabeled", "bug", 2)]);
    let second = json!([{"event": "closed"}, event("labeled", "keep-preview", 5), event("labeled", "keep-preview", 6)]);
    let (github, server) = start([Answer::json(200, first).with_next_page(&other.url), Answer::json(200, second)]);
    let times = [
        Labelled { from: START + Duration::from_hours(1), until: Some(START + Duration::from_hours(3)) },
        Labelled { from: START + Duration::from_hours(5), until: None },
    ];
    assert_eq!(github.times_with_label(42).await.unwrap(), times);
    assert_eq!(server.lines()[1], "GET /repos/acme/shop/issues/42/events?per_page=100&page=2");
    assert!(other.seen().is_empty());
}

#[tokio::test]
async fn a_missing_page_or_an_unreadable_event_is_no_answer() {
    let first = Answer::json(200, json!([event("labeled", "keep-preview", 1)])).with_next_page("/2");
    for second in [
        not_accessible(),
        Answer::json(200, json!({})),
        Answer::json(200, json!([event("unlabeled", "keep-preview", 99)])),
        Answer::json(200, json!([{"event": "unlabeled", "created_at": "2026-01-01T02:00:00Z"}])),
    ] {
        assert!(start([first.clone(), second]).0.times_with_label(42).await.is_err());
    }
}
