//! The content of `lock.json`: what Ebb writes, and how it reads the bytes of others, which it does not trust.

use std::time::Duration;

use ebb_model::message::verbatim;
use ebb_model::{Instant, Run, text};
use serde::Serialize;
use serde_json::{Value, json};

use crate::lock::{CLOSE_LEASE, CLOSED, OPEN, TTL};

/// Who holds a lock. The same `owner` and `timestamp` mean the same holder, even after the lease.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Identity {
    pub owner: String,
    /// The execution's start.
    pub timestamp: Instant,
}

impl Identity {
    pub fn from_run(run: &Run) -> Self {
        Identity { owner: run.owner.clone(), timestamp: run.timestamp }
    }
}

/// The beginning of [`LockInfo::warning`].
pub(crate) const LOCKED: &str = "the stack is locked by";

/// What Ebb writes into `lock.json`: four fields, and nothing from an earlier lock.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct LockBody {
    pub owner: String,
    /// When the holder's execution started; constant over renewals.
    pub timestamp: Instant,
    pub expires_at: Instant,
    /// [`OPEN`] or [`CLOSED`].
    pub operation: &'static str,
}

impl LockBody {
    /// Returns an open lock with a full lease from `now`.
    pub fn open(identity: &Identity, now: Instant) -> Self {
        let Identity { owner, timestamp } = identity.clone();
        LockBody { owner, timestamp, expires_at: now + TTL, operation: OPEN }
    }

    /// A closed lock. It expires soon, and never later than the open one.
    pub fn closed(identity: &Identity, lease: Option<Instant>, now: Instant) -> Self {
        let latest = now + CLOSE_LEASE;
        LockBody { expires_at: lease.map_or(latest, |at| at.min(latest)), operation: CLOSED, ..LockBody::open(identity, now) }
    }

    pub fn to_json(&self) -> String {
        json!(self).to_string()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Reading {
    /// It is not JSON. Only force-unlock deletes it.
    Unparseable,
    /// It is JSON, but not an object, so Ebb cannot take it over.
    NotAnObject,
    Lock(LockInfo),
}

/// The fields of a lock, sanitised. A field of the wrong type is missing, or has the name of its type as text.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LockInfo {
    /// The field `owner`, or the name of its type if it is not text. Empty if it is missing.
    pub owner: String,
    /// Whether `owner` is a text.
    pub named: bool,
    pub timestamp: Option<Instant>,
    /// When the lease ends; `None` when that is not a finite number.
    pub expires_at: Option<Instant>,
    pub operation: String,
}

impl Reading {
    /// Reads untrusted bytes.
    pub fn parse(bytes: &[u8]) -> Self {
        // As JavaScript does it: invalid UTF-8 becomes U+FFFD instead of an error.
        match serde_json::from_str::<Value>(&String::from_utf8_lossy(bytes)) {
            Err(_) => Reading::Unparseable,
            Ok(Value::Object(lock)) => Reading::Lock(LockInfo {
                owner: text::display_value(lock.get("owner")),
                named: matches!(lock.get("owner"), Some(Value::String(owner)) if !owner.is_empty()),
                timestamp: lock.get("timestamp").and_then(whole),
                expires_at: lock.get("expiresAt").and_then(instant),
                operation: text::display_value(lock.get("operation")),
            }),
            Ok(_) => Reading::NotAnObject,
        }
    }

    /// Whether a teardown of the stack is running. `date` is when the bucket answered.
    pub fn is_of_a_teardown(&self, now: Instant, date: Option<Instant>) -> bool {
        matches!(self, Reading::Lock(lock) if lock.is_open() && !lock.expired(now, date))
    }
}

impl LockInfo {
    /// Returns the warning of a dry run, which names the holder and says that a teardown would end `LockHeld`.
    pub(super) fn warning_of_holder(&self) -> String {
        let owner = if self.named { verbatim(&text::brief(&self.owner, 150)) } else { "another process".to_owned() };
        format!("{LOCKED} {owner}. A teardown that starts now ends LockHeld, unless it has lockWait")
    }

    /// Whether `identity` holds the lock: the displayed `owner` and the timestamp are the same.
    pub fn is(&self, identity: &Identity) -> bool {
        self.named && self.owner == text::display(&identity.owner) && self.timestamp == Some(identity.timestamp)
    }

    /// Says whether the lock's operation is `destroy`, as Ebb writes it until it closes the lock.
    pub fn is_open(&self) -> bool {
        self.operation == OPEN
    }

    /// Whether a teardown of Ebb holds it. The `owner` that cdkd writes has no slash.
    pub fn is_held_by_ebb(&self) -> bool {
        self.owner.starts_with("ebb@") && self.owner.contains('/')
    }

    /// Says whether the lock has the holder, the expiry and the operation of `body`.
    pub(crate) fn is_exactly(&self, body: &LockBody) -> bool {
        self.is(&Identity { owner: body.owner.clone(), timestamp: body.timestamp })
            && self.expires_at == Some(body.expires_at)
            && self.operation == body.operation
    }

    /// Whether the lease of another holder has ended. The local clock and the bucket's clock must agree, so that a fast local
    /// clock does not end a lease early. Without a `Date` from the bucket, the local clock must be a whole lease past the end.
    /// A lease without a finite end has ended, as for cdkd.
    pub fn expired(&self, now: Instant, date: Option<Instant>) -> bool {
        let Some(end) = self.expires_at else { return true };
        match date {
            Some(date) => now >= end && date >= end,
            None => now >= end + TTL,
        }
    }

    /// How long the lease still lasts, by the later of the two clocks.
    pub(crate) fn lease_left(&self, now: Instant, date: Option<Instant>) -> Duration {
        self.expires_at.unwrap_or(Instant::EPOCH) - now.max(date.unwrap_or(Instant::EPOCH))
    }
}

/// A whole number of milliseconds, also when it is written as `1765000000000.0`.
fn whole(value: &Value) -> Option<Instant> {
    value
        .as_u64()
        .or_else(|| value.as_f64().filter(|n| n.fract() == 0.0 && *n >= 0.0).map(|n| n as u64))
        .map(Instant::from_millis)
}

/// Any number as a time, rounded up, so that no lease ends early. A time before 1970 becomes 0.
fn instant(value: &Value) -> Option<Instant> {
    value
        .as_u64()
        .or_else(|| value.as_f64().filter(|n| n.is_finite()).map(|n| n.max(0.0).ceil() as u64))
        .map(Instant::from_millis)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lock::testing::{T, info, me};

    /// Everyone who can write to the bucket can write a lock, so its content is not trusted.
    #[test]
    fn a_lock_can_have_any_content() {
        for junk in [&b"{"[..], b"", b"{\"owner\":}", b"not json", b"\xff\xfe"] {
            assert_eq!(Reading::parse(junk), Reading::Unparseable, "{junk:?}");
        }
        for json in ["null", "[]", "\"text\"", "42", "true"] {
            assert_eq!(Reading::parse(json.as_bytes()), Reading::NotAnObject, "{json}");
        }
        assert!(matches!(Reading::parse(b"{}"), Reading::Lock(_)));
        assert!(matches!(Reading::parse(b"{\"owner\":\"\xff\"}"), Reading::Lock(_)));
    }

    #[test]
    fn a_lease_without_a_finite_end_has_ended() {
        for end in ["null", "\"1765001800000\"", "[]", "{}", "true"] {
            let lock = info(&format!(r#"{{"owner":"x","timestamp":1,"expiresAt":{end}}}"#));
            assert_eq!(lock.expires_at, None, "{end}");
            assert!(lock.expired(Instant::EPOCH, None), "{end}");
        }
        assert!(info("{}").expired(Instant::EPOCH, Some(Instant::EPOCH)));
        assert_eq!(info(r#"{"expiresAt":-5}"#).expires_at, Some(Instant::EPOCH));
        assert_eq!(info(r#"{"expiresAt":1.2}"#).expires_at, Some(Instant::from_millis(2)));
    }

    #[test]
    fn both_clocks_must_agree_that_a_lease_has_ended() {
        let lock = info(&format!(r#"{{"owner":"x","timestamp":1,"expiresAt":{}}}"#, T.as_millis()));
        for (now, date, over) in [
            (T, Some(T), true),
            (T - Duration::from_millis(1), Some(T), false),
            (T, Some(T - Duration::from_millis(1)), false),
            (T + TTL - Duration::from_millis(1), None, false),
            (T + TTL, None, true),
        ] {
            assert_eq!(lock.expired(now, date), over, "{now:?} {date:?}");
        }
    }

    #[test]
    fn the_same_owner_and_timestamp_are_the_same_holder() {
        let mine = |owner: &str, at: &str| info(&format!(r#"{{"owner":{owner},"timestamp":{at},"expiresAt":0}}"#)).is(&me());
        assert!(mine(r#""ebb@1:r/m/n""#, "1765000000000"));
        assert!(mine(r#""\u0000ebb@1:r/m/n\u202e""#, "1765000000000.0"));
        assert!(!mine(r#""ebb@1:r/m/n""#, "1765000000001"));
        assert!(!mine(r#""ebb@1:r/m/n""#, r#""1765000000000""#));
        assert!(!mine(r#""ebb@1:r/m/other""#, "1765000000000"));
        assert!(!mine("{}", "1765000000000"));
        let kind = Identity { owner: "an object".into(), timestamp: Instant::from_millis(1) };
        assert!(!info(r#"{"owner":{},"timestamp":1}"#).is(&kind), "the name of a type is no owner");
    }

    #[test]
    fn ebb_writes_four_fields_and_copies_none() {
        assert_eq!(
            LockBody::open(&me(), T).to_json(),
            r#"{"owner":"ebb@1:r/m/n","timestamp":1765000000000,"expiresAt":1765001800000,"operation":"destroy"}"#
        );
        let Reading::Lock(back) = Reading::parse(LockBody::open(&me(), T).to_json().as_bytes()) else { panic!() };
        assert!(back.is_exactly(&LockBody::open(&me(), T)));
    }

    #[test]
    fn a_close_never_lengthens_the_lease() {
        let end = |lease| LockBody::closed(&me(), lease, T).expires_at;
        assert_eq!(end(Some(T + TTL)), T + CLOSE_LEASE);
        assert_eq!(end(Some(T + Duration::from_millis(7))), T + Duration::from_millis(7));
        assert_eq!(end(None), T + CLOSE_LEASE);
        assert_eq!(LockBody::closed(&me(), None, T).operation, CLOSED);
    }
}
