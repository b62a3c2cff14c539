//! `lock.json` can have any content. Ebb does not panic, copies nothing of it, and does not change locks that are not ours.

use ebb_model::Instant;
use ebb_model::text::MAX_TEXT;
use proptest::prelude::*;
use serde_json::{Value, json};

use super::testing::{T, me};
use super::{
    Acquire, Close, FenceView, LockBody, LockRequest, Machine, ReadAt, Reading, Release, Renew, Reply, Transition, fence,
};

fn config(cases: u32) -> ProptestConfig {
    ProptestConfig { cases, failure_persistence: None, ..ProptestConfig::default() }
}

/// Any JSON value, with numbers that are too large for a time.
fn any_value() -> impl Strategy<Value = String> {
    prop_oneof![
        "-?(0|[1-9][0-9]{0,25})(\\.[0-9]{1,5})?([eE][+-]?[0-9]{1,3})?",
        any::<String>().prop_map(|s| Value::from(s).to_string()),
        Just(Value::from(me().owner).to_string()),
        Just(T.as_millis().to_string()),
        Just("\"destroy\"".to_owned()),
        Just("null".to_owned()),
        Just("[[{}]]".to_owned()),
    ]
}

/// Any bytes, any JSON object with the fields of a lock, or our own lock with one change.
fn any_body() -> impl Strategy<Value = Vec<u8>> {
    let field = ("(owner|timestamp|expiresAt|operation|[a-z]{1,6})", any_value());
    prop_oneof![
        prop::collection::vec(any::<u8>(), 0..120),
        prop::collection::vec(field, 0..7).prop_map(|fields| {
            let fields: Vec<String> = fields.iter().map(|(name, value)| format!("\"{name}\":{value}")).collect();
            format!("{{{}}}", fields.join(",")).into_bytes()
        }),
        (any::<prop::sample::Index>(), 0usize..9, prop::collection::vec(any::<u8>(), 0..4)).prop_map(|(at, cut, put)| {
            let mut body = LockBody::open(&me(), T).to_json().into_bytes();
            let at = at.index(body.len());
            body.splice(at..(at + cut).min(body.len()), put);
            body
        }),
    ]
}

/// The request of a machine after it has read `body`.
fn request_after<M: Machine>(machine: M, body: &[u8], now: Instant) -> Option<LockRequest> {
    let found = Reply::Found { body: body.to_vec(), etag: Some("\"e\"".into()), date: Some(now) };
    match machine.on_reply(found, now) {
        Transition::Next(next) => Some(next.next_request()),
        Transition::Done(_) => None,
    }
}

/// As [`request_after`], for an acquire whose create was refused.
fn acquire_after(body: &[u8], now: Instant) -> Option<LockRequest> {
    match Acquire::new(me(), now).on_reply(Reply::Precondition, now) {
        Transition::Next(looking) => request_after(looking, body, now),
        Transition::Done(_) => None,
    }
}

proptest! {
    #![proptest_config(config(512))]

    #[test]
    fn any_bytes_can_be_read(body in any_body()) {
        if let Reading::Lock(info) = Reading::parse(&body) {
            for text in [&info.owner, &info.operation] {
                prop_assert!(text.len() <= MAX_TEXT && !text.chars().any(char::is_control), "{text:?}");
            }
        }
    }

    /// Only the holder renews, closes or releases a lock. Another run removes it only after its lease.
    #[test]
    fn the_lock_of_another_run_stays_until_its_lease_ends(body in any_body(), now in prop_oneof![Just(T), any::<u64>().prop_map(Instant::from_millis)]) {
        let reading = Reading::parse(&body);
        let view = fence(Some(&reading), &me(), ReadAt { asked: now, now, date: Some(now) });
        let asked = [request_after(Renew::new(me()), &body, now), request_after(Close::new(me()), &body, now), request_after(Release::new(me()), &body, now)];
        match &reading {
            Reading::Lock(info) if info.is(&me()) => {}
            _ => {
                prop_assert_eq!(asked, [None, None, None]);
                prop_assert!(view.is_lost() && !view.may_settle());
            }
        }
        match (acquire_after(&body, now), &reading) {
            (Some(LockRequest::ReadActivity), Reading::Lock(info)) => prop_assert!(!info.is(&me()) && info.expired(now, Some(now))),
            (Some(LockRequest::PutIfMatch { .. }), Reading::Lock(info)) => prop_assert!(info.is(&me()) && info.is_open()),
            (None, _) => {}
            (other, _) => prop_assert!(false, "{other:?}"),
        }
        if let FenceView::Open { until } = view {
            prop_assert!(until > now && until - now <= super::FENCE_AGE);
        }
    }

    #[test]
    fn unknown_fields_are_not_copied(secret in "[a-z]{12}", end in 0u64..2 * T.as_millis()) {
        let body = json!({
            "owner": me().owner, "timestamp": T, "expiresAt": end, "operation": "destroy", "note": secret, &secret: {"deep": secret},
        });
        let body = body.to_string();
        for request in [request_after(Renew::new(me()), body.as_bytes(), T), request_after(Close::new(me()), body.as_bytes(), T), acquire_after(body.as_bytes(), T)] {
            let Some(LockRequest::PutIfMatch { body, .. }) = request else { return Err(TestCaseError::fail(format!("{request:?}"))) };
            prop_assert!(!body.to_json().contains(&secret));
        }
    }
}
