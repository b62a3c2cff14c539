//! A near miss is refused: an age with `m`, and an exclusion that just misses a chosen stack.

use ebb_api::schedule::Starts;
use ebb_engine::sweep::payload::SweepNext;
use serde_json::json;

use super::night::{bucket, stack};
use super::objections::{TOPIC, installed, schedule};
use super::{authorize, read, request, select};

#[tokio::test(start_paused = true)]
async fn an_exclusion_that_matches_nothing_refuses_the_sweep_only_if_it_resembles_a_chosen_stack() {
    for (exclusion, is_refused) in
        [("Shop-dmeo", true), ("demo", true), ("Shop-demo", false), ("Shop-pr-4", false), ("Shop-yuong", false)]
    {
        let fixture = bucket(&[stack("Shop-demo", 4, &[]), stack("Shop-pr-42", 4, &[]), stack("Shop-young", 1, &[])]);
        let sweep = read(&fixture, request(json!({"olderThan": "3d", "exclude": [exclusion]}))).await.sweep.unwrap();
        let answer = authorize(&fixture, &sweep, &[select(&fixture, &sweep, 0).await]).await;
        assert_eq!(answer.next == SweepNext::Refuse, is_refused, "{exclusion}");
        assert_eq!(answer.fail.cause.unwrap_or_default().contains("but resembles Shop-demo"), is_refused, "{exclusion}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_sweep_of_a_schedule_with_m_is_refused_with_the_command_that_shows_that_schedule() {
    let stored = request(json!({"olderThan": "3m"}));
    let (fixture, _) = installed(TOPIC, vec![schedule(Starts::Sweep, &stored)]);
    let cause = read(&fixture, stored).await.fail.cause.unwrap();
    assert!(cause.contains("could mean minutes or months") && cause.contains("ebb schedule show previews"), "{cause}");

    let sweep = read(&fixture, request(json!({"olderThan": "3min"}))).await.sweep.unwrap();
    select(&fixture, &sweep, 0).await;
    assert!(fixture.object(&sweep.selection_key(0)).unwrap().contains(r#""olderThan":"3min""#));
}
