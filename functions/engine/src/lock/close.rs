//! Closes a lock: its operation becomes `destroy-stopping`, and it expires within five minutes. After that no call starts, the
//! lock is not renewed or opened again, and the run can be settled.

use ebb_model::Instant;

use super::{Identity, LockBody, LockError, LockRequest, Machine, REREADS, Reading, Reply, Transition, jittered};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Close {
    me: Identity,
    at: At,
    rereads: u8,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum At {
    Read,
    Write { etag: String, body: LockBody },
    Backoff { since: Instant },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[must_use]
pub enum Closed {
    /// The lock is ours and closed.
    Closed,
    /// The lock is not ours. Ebb did not change it.
    NotOurs,
    Missing,
    /// The lock may still be open: try again.
    Failed(LockError),
}

impl Close {
    pub fn new(identity: Identity) -> Self {
        Close { me: identity, at: At::Read, rereads: 0 }
    }

    /// Tries again from the step `at`, or fails with the error of `reply` after `REREADS` such tries.
    fn again(mut self, at: At, reply: &Reply) -> Transition<Self, Closed> {
        if self.rereads >= REREADS {
            return Transition::Done(Closed::Failed(LockError::from_reply(reply)));
        }
        self.rereads += 1;
        self.at = at;
        Transition::Next(self)
    }
}

impl Machine for Close {
    type Verdict = Closed;

    fn next_request(&self) -> LockRequest {
        match &self.at {
            At::Read => LockRequest::Get,
            At::Write { etag, body } => LockRequest::PutIfMatch { etag: etag.clone(), body: body.clone() },
            At::Backoff { since } => LockRequest::Pause(jittered(&self.me, *since)),
        }
    }

    fn on_reply(mut self, reply: Reply, now: Instant) -> Transition<Self, Closed> {
        match (&self.at, reply) {
            (At::Read | At::Write { .. }, Reply::Missing) => Transition::Done(Closed::Missing),
            (At::Read, Reply::Found { body, etag, date }) => match (Reading::parse(&body), etag) {
                (Reading::Lock(info), _) if info.is(&self.me) && !info.is_open() => Transition::Done(Closed::Closed),
                (Reading::Lock(info), Some(etag)) if info.is(&self.me) => {
                    // With a slow local clock, the lock would expire while calls are still running.
                    let now = now.max(date.unwrap_or(Instant::EPOCH));
                    self.at = At::Write { etag, body: LockBody::closed(&self.me, info.expires_at, now) };
                    Transition::Next(self)
                }
                (Reading::Lock(info), None) if info.is(&self.me) => Transition::Done(Closed::Failed(LockError::NoEtag)),
                _ => Transition::Done(Closed::NotOurs),
            },
            (At::Write { .. }, Reply::Written) => Transition::Done(Closed::Closed),
            (At::Write { .. }, reply @ (Reply::Precondition | Reply::Unknown)) => self.again(At::Read, &reply),
            (At::Write { .. }, reply @ Reply::Conflict) => self.again(At::Backoff { since: now }, &reply),
            (At::Backoff { .. }, _) => Transition::Next(Close { at: At::Read, ..self }),
            (_, other) => Transition::Done(Closed::Failed(LockError::from_reply(&other))),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use Reply::*;

    use super::super::testing::{T, found, me, ours, ours_closed, play, theirs};
    use super::super::{CLOSE_LEASE, TTL};
    use super::*;

    fn expect(replies: Vec<Reply>, requests: &str, verdict: Closed) {
        assert_eq!(play(Close::new(me()), replies), (requests.to_owned(), Some(verdict)));
    }

    #[test]
    fn our_lock_is_closed_with_a_short_lease() {
        expect(vec![ours(T + TTL), Written], "get put", Closed::Closed);
        for (end, then) in [(T + TTL, T + CLOSE_LEASE), (T + Duration::from_millis(9), T + Duration::from_millis(9))] {
            let Transition::Next(writing) = Close::new(me()).on_reply(ours(end), T) else { panic!() };
            let LockRequest::PutIfMatch { body, etag } = writing.next_request() else { panic!() };
            assert_eq!((body.expires_at, body.operation, etag.as_str()), (then, "destroy-stopping", "\"e\""));
        }
    }

    #[test]
    fn a_slow_clock_does_not_close_with_a_lease_that_is_over() {
        let Transition::Next(writing) = Close::new(me()).on_reply(ours(T + TTL), T - 2 * CLOSE_LEASE) else { panic!() };
        let LockRequest::PutIfMatch { body, .. } = writing.next_request() else { panic!() };
        assert_eq!(body.expires_at, T + CLOSE_LEASE, "the response's Date is later than the local clock");
    }

    #[test]
    fn a_closed_foreign_or_missing_lock_is_not_written() {
        expect(vec![ours_closed()], "get", Closed::Closed);
        expect(vec![theirs(Instant::EPOCH, T)], "get", Closed::NotOurs);
        expect(vec![found("{", T)], "get", Closed::NotOurs);
        expect(vec![Missing], "get", Closed::Missing);
        expect(vec![ours(Instant::EPOCH), Missing], "get put", Closed::Missing);
    }

    #[test]
    fn a_lock_that_changed_is_read_again() {
        expect(
            vec![ours(Instant::EPOCH), Precondition, ours(Instant::from_millis(5)), Written],
            "get put get put",
            Closed::Closed,
        );
        expect(vec![ours(Instant::EPOCH), Unknown, ours_closed()], "get put get", Closed::Closed);
        expect(vec![ours(Instant::EPOCH), Precondition, theirs(T, T)], "get put get", Closed::NotOurs);
        expect(
            vec![ours(Instant::EPOCH), Conflict, Paused, ours(Instant::from_millis(5)), Written],
            "get put pause get put",
            Closed::Closed,
        );
        let changing = [ours(Instant::EPOCH), Precondition].iter().cycle().take(8).cloned().collect();
        expect(changing, "get put get put get put get put", Closed::Failed(LockError::KeepsChanging));
    }

    /// The state machine then tries again.
    #[test]
    fn a_failed_close_is_reported() {
        for (reply, cause) in [(Denied, LockError::Denied), (Unavailable, LockError::Unavailable), (Other, LockError::Other)] {
            expect(vec![reply.clone()], "get", Closed::Failed(cause));
            expect(vec![ours(Instant::EPOCH), reply], "get put", Closed::Failed(cause));
        }
    }
}
