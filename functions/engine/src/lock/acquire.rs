//! Takes a lock: creates it, recognises a lock that is ours already, and replaces an expired one with a conditional delete and
//! a create. It never waits for a lock, never overwrites one, and never deletes without a condition.

use ebb_model::Instant;

use super::contention::{Contention, ContentionReason};
use super::{Identity, LockBody, LockInfo, LockRequest, Machine, REREADS, Reading, Reply, Transition, jittered};

/// How often in a row a lock may disappear before Ebb can read it. After that, it counts as contention.
const VANISHES: u8 = 3;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Acquire {
    me: Identity,
    at: At,
    /// The body of our last write. If a read returns exactly this, the write has succeeded.
    sent: LockBody,
    /// The expired lock that we deleted.
    removed: Option<LockInfo>,
    vanished: u8,
    rewrites: u8,
    paused: bool,
    found_cleared: bool,
    own_seen: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum At {
    Create,
    Backoff,
    Read,
    /// Renew the lock, which is ours already.
    Rewrite {
        etag: String,
    },
    /// Ask whether the holder of an expired lock still works. cdkd does not renew its lock while it waits for a slow resource.
    Ask {
        etag: String,
        info: LockInfo,
    },
    /// Delete the expired lock of another holder.
    Remove {
        etag: String,
        info: LockInfo,
    },
}

/// The result of an attempt to take a lock. A run that ignores it could change a stack without the lock.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[must_use]
pub enum Acquired {
    Held {
        expires_at: Instant,
        acquired_by: AcquiredBy,
    },
    /// Another holder has the lock: `LockHeld`.
    Contended(Contention),
    /// The lock could not be read or written, so its holder is unknown: `LockError`.
    Failed(LockError),
    /// The lock was ours, but is closed or deleted now: `LockLost`.
    Lost,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum AcquiredBy {
    Created,
    /// It was ours already: the same request came twice.
    Ours,
    /// Its lease had ended.
    TookOver {
        from: LockInfo,
    },
}

/// Why the state bucket did not do what was requested, and how to fix it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, thiserror::Error)]
pub enum LockError {
    #[error("the lock is not JSON; read it, then remove it with force-unlock")]
    Unparseable,
    #[error("the bucket does not support conditional requests, which the lock needs")]
    NotConditional,
    #[error(
        "the lock has expired, but deleting it with a condition is denied; grant s3:DeleteObject and s3:GetObject on it, or \
         force-unlock the stack"
    )]
    TakeoverDenied,
    #[error("access to the lock is denied; grant s3:GetObject, s3:PutObject, s3:DeleteObject and s3:ListBucket")]
    Denied,
    #[error("the state bucket does not exist")]
    NoSuchBucket,
    #[error("another process was writing the lock at the same time; start again")]
    Conflict,
    #[error("the lock changes faster than it can be read; start again")]
    KeepsChanging,
    #[error("the bucket refused the request for now; start again")]
    Unavailable,
    #[error("the bucket did not answer; start again")]
    NoAnswer,
    #[error("the bucket's answer had no ETag, which the lock needs")]
    NoEtag,
    #[error("the bucket refused the request")]
    Other,
}

impl LockError {
    pub(crate) fn from_reply(reply: &Reply) -> Self {
        match reply {
            Reply::Denied => LockError::Denied,
            Reply::NotImplemented => LockError::NotConditional,
            Reply::NoSuchBucket => LockError::NoSuchBucket,
            Reply::Precondition => LockError::KeepsChanging,
            Reply::Conflict => LockError::Conflict,
            Reply::Unavailable => LockError::Unavailable,
            Reply::Unknown => LockError::NoAnswer,
            _ => LockError::Other,
        }
    }
}

impl Acquire {
    pub fn new(identity: Identity, now: Instant) -> Self {
        Acquire {
            sent: LockBody::open(&identity, now),
            me: identity,
            at: At::Create,
            removed: None,
            vanished: 0,
            rewrites: 0,
            paused: false,
            found_cleared: false,
            own_seen: false,
        }
    }

    /// Continues with the step `at`.
    fn go(mut self, at: At) -> Transition<Self, Acquired> {
        self.at = at;
        Transition::Next(self)
    }

    /// Continues by creating the lock, with a lease from `now`.
    fn create(mut self, now: Instant) -> Transition<Self, Acquired> {
        self.sent = LockBody::open(&self.me, now);
        self.go(At::Create)
    }

    /// Ends with the lock held, and says whether it was created, ours already or taken over.
    fn held(self) -> Transition<Self, Acquired> {
        let acquired_by = match self.removed {
            Some(from) => AcquiredBy::TookOver { from },
            None if self.own_seen => AcquiredBy::Ours,
            None => AcquiredBy::Created,
        };
        Transition::Done(Acquired::Held { expires_at: self.sent.expires_at, acquired_by })
    }

    /// Decides what to do about the lock that exists.
    fn classify(mut self, body: &[u8], etag: Option<String>, date: Option<Instant>, now: Instant) -> Transition<Self, Acquired> {
        let info = match Reading::parse(body) {
            Reading::Unparseable => return failed(LockError::Unparseable),
            Reading::NotAnObject => return contended(ContentionReason::NotAnObject, None),
            Reading::Lock(info) => info,
        };
        if info.is(&self.me) {
            return match etag {
                _ if !info.is_open() => Transition::Done(Acquired::Lost),
                _ if info.is_exactly(&self.sent) => self.held(),
                _ if self.rewrites > REREADS => failed(LockError::KeepsChanging),
                None => failed(LockError::NoEtag),
                Some(etag) => {
                    self.rewrites += 1;
                    self.own_seen = true;
                    self.sent = LockBody::open(&self.me, now);
                    self.go(At::Rewrite { etag })
                }
            };
        }
        match etag {
            _ if self.own_seen => Transition::Done(Acquired::Lost),
            _ if self.removed.is_some() => contended(ContentionReason::Raced, Some(info)),
            _ if !info.expired(now, date) => contended(ContentionReason::Held, Some(info)),
            None => contended(ContentionReason::NoEtag, Some(info)),
            Some(etag) => self.go(At::Ask { etag, info }),
        }
    }
}

impl Machine for Acquire {
    type Verdict = Acquired;

    fn next_request(&self) -> LockRequest {
        match &self.at {
            At::Create => LockRequest::PutIfAbsent(self.sent.clone()),
            At::Backoff => LockRequest::Pause(jittered(&self.me, self.sent.expires_at)),
            At::Read => LockRequest::Get,
            At::Rewrite { etag } => LockRequest::PutIfMatch { etag: etag.clone(), body: self.sent.clone() },
            At::Ask { .. } => LockRequest::ReadActivity,
            At::Remove { etag, .. } => LockRequest::DeleteIfMatch { etag: etag.clone() },
        }
    }

    fn on_reply(self, reply: Reply, now: Instant) -> Transition<Self, Acquired> {
        match (self.at.clone(), reply) {
            (At::Create | At::Rewrite { .. }, Reply::Written) => self.held(),
            (At::Create, Reply::Precondition | Reply::Unknown) => self.go(At::Read),
            (At::Create, Reply::Conflict) if !self.paused && self.removed.is_none() => {
                Acquire { paused: true, ..self }.go(At::Backoff)
            }
            (At::Backoff, _) => self.create(now),
            (At::Read, Reply::Found { body, etag, date }) => self.classify(&body, etag, date, now),
            (At::Read, Reply::Missing) if self.own_seen => Transition::Done(Acquired::Lost),
            (At::Read, Reply::Missing) if self.removed.is_some() => contended(ContentionReason::Raced, self.removed),
            (At::Read, Reply::Missing) if self.vanished >= VANISHES => contended(ContentionReason::KeepsChanging, None),
            (At::Read, Reply::Missing) => Acquire { vanished: self.vanished + 1, ..self }.create(now),
            (At::Rewrite { .. }, Reply::Precondition | Reply::Conflict | Reply::Unknown) => self.go(At::Read),
            (At::Rewrite { .. }, Reply::Missing) => Transition::Done(Acquired::Lost),
            (At::Ask { etag, info }, Reply::Idle) => self.go(At::Remove { etag, info }),
            (At::Ask { info, .. }, Reply::Active) => contended(ContentionReason::StillWorking, Some(info)),
            (At::Remove { info, .. }, Reply::Deleted) => Acquire { removed: Some(info), ..self }.create(now),
            (At::Remove { .. }, Reply::Missing) if !self.found_cleared => Acquire { found_cleared: true, ..self }.create(now),
            (At::Remove { info, .. }, Reply::Missing | Reply::Precondition | Reply::Conflict) => {
                contended(ContentionReason::Raced, Some(info))
            }
            (At::Remove { .. }, Reply::Denied | Reply::NotImplemented) => failed(LockError::TakeoverDenied),
            (_, other) => failed(LockError::from_reply(&other)),
        }
    }
}

/// Ends the attempt because the lock could not be read or written.
fn failed(cause: LockError) -> Transition<Acquire, Acquired> {
    Transition::Done(Acquired::Failed(cause))
}

/// Ends the attempt because another holder has the lock.
fn contended(reason: ContentionReason, info: Option<LockInfo>) -> Transition<Acquire, Acquired> {
    Transition::Done(Acquired::Contended(Contention { reason, info }))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::super::testing::{T, found, me, ours, ours_closed, play, theirs};
    use super::super::{LockBody, TTL};
    use super::Acquired::{Contended, Failed, Held, Lost};
    use super::*;

    /// Runs an acquire that began a second ago, so that its next write differs from the first.
    fn acquire(replies: Vec<Reply>) -> (String, Acquired) {
        let (requests, verdict) = play(Acquire::new(me(), T - Duration::from_secs(1)), replies);
        (requests.clone(), verdict.unwrap_or_else(|| panic!("not decided after {requests}")))
    }

    fn expect(replies: Vec<Reply>, requests: &str, verdict: Acquired) {
        assert_eq!(acquire(replies), (requests.to_owned(), verdict));
    }

    fn contended_for(replies: Vec<Reply>, requests: &str, reason: ContentionReason) {
        match acquire(replies) {
            (got, Contended(contention)) => assert_eq!((got.as_str(), contention.reason), (requests, reason)),
            other => panic!("{other:?}"),
        }
    }

    fn created(at: Instant) -> Acquired {
        Held { expires_at: at + TTL, acquired_by: AcquiredBy::Created }
    }

    fn expired() -> Reply {
        theirs(T, T)
    }

    fn from() -> LockInfo {
        super::super::testing::info(&format!(
            r#"{{"owner":"jo@host:1","timestamp":5,"expiresAt":{},"operation":"deploy"}}"#,
            T.as_millis()
        ))
    }

    use Reply::*;

    #[test]
    fn creates_the_lock_if_none_exists() {
        expect(vec![Written], "create", created(T - Duration::from_secs(1)));
    }

    #[test]
    fn a_lock_that_another_run_holds_is_contended() {
        contended_for(vec![Precondition, theirs(T + Duration::from_millis(1), T)], "create get", ContentionReason::Held);
        contended_for(vec![Precondition, theirs(T, T - Duration::from_millis(1))], "create get", ContentionReason::Held);
    }

    #[test]
    fn a_conflict_with_another_write_is_retried_once() {
        expect(vec![Conflict, Paused, Written], "create pause create", created(T));
        expect(vec![Conflict, Paused, Conflict], "create pause create", Failed(LockError::Conflict));
        let Transition::Next(waiting) = Acquire::new(me(), T).on_reply(Conflict, T) else { panic!() };
        let LockRequest::Pause(pause) = waiting.next_request() else { panic!() };
        assert!((200..=500).contains(&pause.as_millis()), "{pause:?}");
    }

    /// Ebb never writes without a condition instead.
    #[test]
    fn a_refused_create_is_an_error() {
        for (reply, cause) in [
            (Denied, LockError::Denied),
            (Unavailable, LockError::Unavailable),
            (NoSuchBucket, LockError::NoSuchBucket),
            (NotImplemented, LockError::NotConditional),
            (Other, LockError::Other),
        ] {
            expect(vec![reply], "create", Failed(cause));
        }
    }

    #[test]
    fn after_a_lost_reply_the_lock_is_read() {
        expect(vec![Unknown, ours(T - Duration::from_secs(1) + TTL)], "create get", created(T - Duration::from_secs(1)));
        contended_for(vec![Unknown, theirs(T + Duration::from_millis(1), T)], "create get", ContentionReason::Held);
        expect(vec![Unknown, Missing, Written], "create get create", created(T));
        // The SDK sent the request again after a lost reply and got 412.
        expect(vec![Precondition, ours(T - Duration::from_secs(1) + TTL)], "create get", created(T - Duration::from_secs(1)));
    }

    #[test]
    fn a_lock_that_disappears_is_created_at_most_three_times() {
        expect(vec![Precondition, Missing, Written], "create get create", created(T));
        let replies = [Precondition, Missing].iter().cycle().take(8).cloned().collect();
        contended_for(replies, "create get create get create get create get", ContentionReason::KeepsChanging);
    }

    #[test]
    fn a_lock_that_cannot_be_read_is_an_error() {
        expect(vec![Precondition, NoSuchBucket], "create get", Failed(LockError::NoSuchBucket));
        expect(vec![Precondition, Denied], "create get", Failed(LockError::Denied));
        expect(vec![Precondition, Unknown], "create get", Failed(LockError::NoAnswer));
    }

    #[test]
    fn an_invalid_lock_is_never_overwritten() {
        expect(vec![Precondition, found("{", T)], "create get", Failed(LockError::Unparseable));
        contended_for(vec![Precondition, found("[]", T)], "create get", ContentionReason::NotAnObject);
    }

    /// A lock with our owner and timestamp is ours, even if its lease has expired.
    #[test]
    fn our_own_open_lock_is_renewed_and_held() {
        let held = Held { expires_at: T + TTL, acquired_by: AcquiredBy::Ours };
        for end in [T + Duration::from_mins(1), T, Instant::EPOCH] {
            expect(vec![Precondition, ours(end), Written], "create get put", held.clone());
        }
        expect(
            vec![Precondition, ours(Instant::EPOCH), Precondition, ours(Instant::from_millis(5)), Written],
            "create get put get put",
            held.clone(),
        );
        expect(vec![Precondition, ours(Instant::EPOCH), Unknown, ours(T + TTL)], "create get put get", held);
        let changing = [Precondition, ours(Instant::EPOCH)].into_iter().cycle().take(10).collect();
        expect(changing, "create get put get put get put get put get", Failed(LockError::KeepsChanging));
    }

    #[test]
    fn our_lock_is_lost_if_it_is_closed_or_deleted() {
        expect(vec![Precondition, ours_closed()], "create get", Lost);
        expect(vec![Precondition, ours(Instant::EPOCH), Missing], "create get put", Lost);
        expect(vec![Precondition, ours(Instant::EPOCH), Precondition, Missing], "create get put get", Lost);
        expect(
            vec![Precondition, ours(Instant::EPOCH), Precondition, theirs(T + Duration::from_millis(1), T)],
            "create get put get",
            Lost,
        );
        expect(vec![Precondition, ours(Instant::EPOCH), Precondition, ours_closed()], "create get put get", Lost);
    }

    #[test]
    fn without_an_etag_an_expired_lock_is_not_taken_over() {
        let Found { body, date, .. } = expired() else { panic!() };
        contended_for(vec![Precondition, Found { body, date, etag: None }], "create get", ContentionReason::NoEtag);
    }

    #[test]
    fn an_expired_lock_is_deleted_and_created_again() {
        let held = Held { expires_at: T + TTL, acquired_by: AcquiredBy::TookOver { from: from() } };
        expect(vec![Precondition, expired(), Idle, Deleted, Written], "create get ask delete create", held.clone());
        let Transition::Next(at_delete) = Acquire::new(me(), T).on_reply(Precondition, T) else { panic!() };
        let Transition::Next(at_delete) = at_delete.on_reply(expired(), T) else { panic!() };
        let Transition::Next(at_delete) = at_delete.on_reply(Idle, T) else { panic!() };
        assert_eq!(at_delete.next_request(), LockRequest::DeleteIfMatch { etag: "\"e\"".into() });
        // After a lost reply, Ebb reads the lock and sees that it is ours.
        expect(vec![Precondition, expired(), Idle, Deleted, Unknown, ours(T + TTL)], "create get ask delete create get", held);
    }

    #[test]
    fn a_takeover_is_contended_if_the_expired_lock_changes() {
        contended_for(vec![Precondition, expired(), Idle, Precondition], "create get ask delete", ContentionReason::Raced);
        contended_for(vec![Precondition, expired(), Idle, Conflict], "create get ask delete", ContentionReason::Raced);
        expect(vec![Precondition, expired(), Idle, Missing, Written], "create get ask delete create", created(T));
        contended_for(
            vec![Precondition, expired(), Idle, Missing, Precondition, expired(), Idle, Missing],
            "create get ask delete create get ask delete",
            ContentionReason::Raced,
        );
    }

    /// Ebb never deletes without a condition instead.
    #[test]
    fn a_refused_takeover_is_an_error() {
        for reply in [Denied, NotImplemented] {
            expect(vec![Precondition, expired(), Idle, reply], "create get ask delete", Failed(LockError::TakeoverDenied));
        }
        assert!(
            LockError::TakeoverDenied.to_string().contains("s3:GetObject")
                && LockError::TakeoverDenied.to_string().contains("force-unlock")
        );
        expect(vec![Precondition, expired(), Idle, Unknown], "create get ask delete", Failed(LockError::NoAnswer));
        expect(vec![Precondition, expired(), Idle, Unavailable], "create get ask delete", Failed(LockError::Unavailable));
    }

    #[test]
    fn after_the_delete_another_run_may_take_the_lock_first() {
        let upto = |reply| vec![Precondition, expired(), Idle, Deleted, reply];
        let with = |reply, then| vec![Precondition, expired(), Idle, Deleted, reply, then];
        contended_for(
            with(Precondition, theirs(T + Duration::from_millis(1), T)),
            "create get ask delete create get",
            ContentionReason::Raced,
        );
        contended_for(with(Precondition, expired()), "create get ask delete create get", ContentionReason::Raced);
        contended_for(with(Precondition, Missing), "create get ask delete create get", ContentionReason::Raced);
        expect(upto(Unavailable), "create get ask delete create", Failed(LockError::Unavailable));
        expect(upto(Conflict), "create get ask delete create", Failed(LockError::Conflict));
        expect(upto(Denied), "create get ask delete create", Failed(LockError::Denied));
    }

    /// Creating a database can take longer than cdkd's lock lasts.
    #[test]
    fn an_expired_lock_whose_holder_still_works_is_contended() {
        contended_for(vec![Precondition, expired(), Active], "create get ask", ContentionReason::StillWorking);
        expect(vec![Precondition, expired(), Denied], "create get ask", Failed(LockError::Denied));
    }

    #[test]
    fn the_lock_of_another_run_is_never_overwritten() {
        let (requests, _) = play(Acquire::new(me(), T), vec![Precondition, expired()]);
        assert!(!requests.contains("put"), "{requests}");
        assert_eq!(LockBody::open(&me(), T).timestamp, me().timestamp, "the timestamp is the run's, not the acquire's");
    }
}
