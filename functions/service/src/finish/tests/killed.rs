//! Tests `finish` when it is killed, and when two calls run at the same time.

use std::time::Duration;

use super::*;

/// The next call is a retry of the state machine, or comes from the keeper after close and drain.
#[tokio::test(start_paused = true)]
async fn if_finish_is_killed_at_any_point_the_next_call_completes_it() {
    let whole = prepare(|_| {});
    whole.bucket.rules.answer_only(None);
    whole.finish().await.unwrap();
    let calls = whole.bucket.rules.calls();
    assert!(calls > 30, "{calls}");
    for call_limit in 0..calls {
        for by_keeper in [false, true] {
            let fixture = prepare(|_| {});
            fixture.bucket.rules.answer_only(Some(call_limit));
            assert!(tokio::time::timeout(Duration::from_secs(60), fixture.finish()).await.is_err(), "killed after {call_limit}");
            fixture.bucket.rules.answer_only(None);
            let first = fixture.stored().unwrap().ended;
            if by_keeper {
                fixture.close().await.unwrap();
                fixture.wait(Duration::from_secs(75)).await;
            }
            let answer = fixture.finish().await.unwrap();
            let what = format!("killed after {call_limit} of {calls} calls, keeper {by_keeper}");
            assert_eq!(answer["output"]["result"], "Deleted", "{what}");
            assert_deleted(&fixture, &what);
            if let Some(first) = first {
                assert_eq!(fixture.stored().unwrap().ended, Some(first), "{what}: a result never changes");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn if_finish_of_a_partial_run_is_killed_the_state_keeps_the_resources_that_are_left() {
    let change = |record: &mut RunRecord| set(record, "S/Queue", Status::Failed, Code::Denied);
    let whole = prepare(change);
    whole.finish().await.unwrap();
    let calls = whole.bucket.rules.calls();
    let kept = whole.body(&key("S").state()).unwrap();
    assert!(kept.contains("Queue") && !kept.contains("Hook"));
    for call_limit in 0..calls {
        let fixture = prepare(change);
        fixture.bucket.rules.answer_only(Some(call_limit));
        assert!(tokio::time::timeout(Duration::from_secs(60), fixture.finish()).await.is_err());
        fixture.bucket.rules.answer_only(None);
        fixture.close().await.unwrap();
        fixture.wait(Duration::from_secs(75)).await;
        let answer = fixture.finish().await.unwrap();
        assert_eq!((&answer["next"], &answer["error"]), (&json!("fail"), &json!("Partial")), "killed after {call_limit}");
        assert_eq!(fixture.body(&key("S").state()), Some(kept.clone()), "killed after {call_limit}");
        assert!(has(&fixture, &key("S").create_tokens()) && has(&fixture, &key("S").rollback_journal()));
        assert_eq!((fixture.lock("S"), fixture.lock("S~Child")), (None, None), "killed after {call_limit}");
        assert_eq!(exported(&fixture), ["Other"], "killed after {call_limit}");
    }
}

/// After the release, another deployment can write events.
#[tokio::test(start_paused = true)]
async fn old_events_are_purged_before_the_lock_is_released() {
    let old = key("S").events("20250101T000000000Z-00000000");
    let prepare = || {
        let fixture = prepare(|record| record.run.options.purge_events = true);
        fixture.put(&old, "{}");
        fixture
    };
    let whole = prepare();
    whole.finish().await.unwrap();
    for call_limit in 0..whole.bucket.rules.calls() {
        let fixture = prepare();
        fixture.bucket.rules.answer_only(Some(call_limit));
        assert!(tokio::time::timeout(Duration::from_secs(60), fixture.finish()).await.is_err());
        assert!(fixture.lock("S").is_some() || !has(&fixture, &old), "killed after {call_limit}");
    }
}

#[tokio::test(start_paused = true)]
async fn two_calls_at_the_same_time_return_the_same_result() {
    let fixture = prepare(|_| {});
    let (a, b) = tokio::join!(fixture.finish(), fixture.finish());
    assert_eq!(a.unwrap()["output"]["result"], "Deleted");
    assert_eq!(b.unwrap()["output"]["result"], "Deleted");
    assert_deleted(&fixture, "two at once");
}
