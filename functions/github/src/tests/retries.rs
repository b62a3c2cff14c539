//! The headers follow <https://docs.github.com/en/rest/using-the-rest-api/best-practices-for-using-the-rest-api>.

use std::time::Duration;

use ebb_model::Instant;
use futures::future::join_all;

use super::*;

fn used_up(reset: Instant) -> Answer {
    error(403, "API rate limit exceeded")
        .with("x-ratelimit-remaining", "0")
        .with("x-ratelimit-reset", &reset.as_secs().to_string())
}

#[tokio::test]
async fn passing_errors_are_tried_again_after_growing_pauses() {
    let (github, server) = start([unavailable(), Answer::lost(), Answer::text(502, "<html>"), open()]);
    assert!(github.pull_request(42).await.is_ok());
    assert_eq!(server.times(), [0, 500, 1500, 3500]);
}

#[tokio::test]
async fn a_retry_waits_as_long_as_github_asks() {
    for (answer, wait) in [
        (unavailable().with("retry-after", "7"), 7_000),
        (unavailable().with("retry-after", "Thu, 01 Jan 2026 00:00:09 GMT"), 9_000),
        (unavailable().with("retry-after", "soon"), 500),
        (secondary_limit().with("retry-after", "300"), 300_000),
        (secondary_limit(), 60_000),
        (secondary_limit().with("x-ratelimit-remaining", "45").with("x-ratelimit-reset", "1767229200"), 60_000),
        (Answer::text(429, ""), 60_000),
        (used_up(START + Duration::from_secs(90)), 90_000),
        (used_up(START + Duration::from_secs(90)).with("retry-after", "5"), 90_000),
        (
            used_up(START + Duration::from_hours(1) + Duration::from_secs(30)).with("date", "Thu, 01 Jan 2026 01:00:00 GMT"),
            30_000,
        ),
    ] {
        let (github, server) = start([answer, open()]);
        assert!(github.pull_request(42).await.is_ok());
        assert_eq!(server.times(), [0, wait]);
    }
}

#[tokio::test]
async fn a_long_wait_fails_with_its_end_and_nothing_is_sent_before_it() {
    for answer in [used_up(START + Duration::from_hours(1)), unavailable().with("retry-after", "3600")] {
        let (github, server) = start([answer, open()]);
        let error = github.pull_request(42).await.unwrap_err();
        assert!(error.is_general() && error.to_string().contains("2026-01-01T01:00:00Z"), "{error}");
        assert_eq!(server.clock.elapsed(), Duration::ZERO);
        server.clock.advance(Duration::from_hours(1) / 2);
        assert_eq!(github.pull_request(43).await, Err(error));
        server.clock.advance(Duration::from_hours(1) / 2 - Duration::from_secs(1));
        assert!(github.pull_request(42).await.is_ok());
        assert_eq!(server.times(), [0, 3_600_000]);
    }
}

#[tokio::test]
async fn an_absurd_wait_is_an_error_like_any_other() {
    let (github, _) = start([unavailable().with("retry-after", &u64::MAX.to_string())]);
    assert!(github.pull_request(42).await.unwrap_err().to_string().contains("Try again after"));
}

#[tokio::test]
async fn an_outage_costs_three_requests_and_then_one_trial_at_a_time() {
    let (github, server) = start(vec![unavailable(); 13]);
    for number in 1..=500 {
        assert_eq!(github.pull_request(number).await, Err(crate::NoAnswer::Outage { status: 503 }));
    }
    assert_eq!((server.seen().len(), server.clock.elapsed()), (12, Duration::from_millis(10_500)));

    server.clock.advance(Duration::from_secs(25));
    assert!(join_all((0..10).map(|_| github.pull_request(42))).await.iter().all(Result::is_err));
    assert_eq!(server.seen().len(), 13);

    server.add(vec![open(); 10]);
    server.clock.advance(Duration::from_secs(25));
    assert!(join_all((0..10).map(|_| github.pull_request(42))).await.iter().all(Result::is_ok));
}

#[tokio::test]
async fn failures_with_an_answer_between_them_are_no_outage() {
    let (github, server) = start([]);
    for _ in 0..3 {
        server.add(vec![unavailable(); 8]);
        server.add([error(404, "Not Found")]);
        assert!(github.pull_request(1).await.is_err() && github.pull_request(2).await.is_err());
        assert!(github.pull_request(3).await.unwrap_err().is_not_found());
    }
}

#[tokio::test]
async fn a_wrong_token_is_not_sent_for_every_preview() {
    let (github, server) = start(vec![error(401, "Bad credentials"); 3]);
    for number in 1..=20 {
        assert_eq!(github.pull_request(number).await, Err(crate::NoAnswer::Refused { status: 401 }));
    }
    assert_eq!(server.seen().len(), 3);
}
