//! Releases a lock: deletes our lock, open or closed, on the condition that it has not changed since the last read. If that
//! fails, the lock expires later. The result of the run stays the same.

use ebb_model::Instant;

use super::{Identity, LockError, LockRequest, Machine, Reading, Reply, Transition};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Release {
    me: Identity,
    delete: Option<String>,
    reread: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[must_use]
pub enum Released {
    Released,
    Missing,
    /// The lock is not ours. Ebb did not delete it.
    NotOurs,
    /// Our lock still exists, and expires later.
    Left(LockError),
}

impl Release {
    pub fn new(identity: Identity) -> Self {
        Release { me: identity, delete: None, reread: false }
    }
}

impl Machine for Release {
    type Verdict = Released;

    fn next_request(&self) -> LockRequest {
        match &self.delete {
            None => LockRequest::Get,
            Some(etag) => LockRequest::DeleteIfMatch { etag: etag.clone() },
        }
    }

    fn on_reply(self, reply: Reply, _now: Instant) -> Transition<Self, Released> {
        match (&self.delete, reply) {
            // The reply to our delete was lost, but the delete succeeded.
            (None, Reply::Missing) if self.reread => Transition::Done(Released::Released),
            (_, Reply::Missing) => Transition::Done(Released::Missing),
            (None, Reply::Found { body, etag, .. }) => match (Reading::parse(&body), etag) {
                (Reading::Lock(info), Some(etag)) if info.is(&self.me) => {
                    Transition::Next(Release { delete: Some(etag), ..self })
                }
                (Reading::Lock(info), None) if info.is(&self.me) => Transition::Done(Released::Left(LockError::NoEtag)),
                _ => Transition::Done(Released::NotOurs),
            },
            (Some(_), Reply::Deleted) => Transition::Done(Released::Released),
            (Some(_), Reply::Precondition | Reply::Unknown) if !self.reread => {
                Transition::Next(Release { reread: true, delete: None, ..self })
            }
            (_, other) => Transition::Done(Released::Left(LockError::from_reply(&other))),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use Reply::*;

    use super::super::testing::{T, found, me, ours, ours_closed, play, theirs};
    use super::*;

    fn expect(replies: Vec<Reply>, requests: &str, verdict: Released) {
        assert_eq!(play(Release::new(me()), replies), (requests.to_owned(), Some(verdict)));
    }

    #[test]
    fn our_lock_is_deleted() {
        for lock in [ours(T + Duration::from_millis(5)), ours(Instant::EPOCH), ours_closed()] {
            expect(vec![lock, Deleted], "get delete", Released::Released);
        }
    }

    #[test]
    fn a_lock_that_is_not_ours_is_not_deleted() {
        expect(vec![theirs(Instant::EPOCH, T)], "get", Released::NotOurs);
        expect(vec![found("{", T)], "get", Released::NotOurs);
        expect(vec![found("[]", T)], "get", Released::NotOurs);
        expect(vec![Missing], "get", Released::Missing);
        expect(vec![ours(Instant::EPOCH), Missing], "get delete", Released::Missing);
    }

    #[test]
    fn a_lock_that_changed_is_read_again_once() {
        expect(
            vec![ours(Instant::EPOCH), Precondition, ours(Instant::from_millis(5)), Deleted],
            "get delete get delete",
            Released::Released,
        );
        expect(vec![ours(Instant::EPOCH), Precondition, theirs(T, T)], "get delete get", Released::NotOurs);
        expect(
            vec![ours(Instant::EPOCH), Precondition, ours(Instant::from_millis(5)), Precondition],
            "get delete get delete",
            Released::Left(LockError::KeepsChanging),
        );
        expect(vec![ours(Instant::EPOCH), Unknown, Missing], "get delete get", Released::Released);
        expect(
            vec![ours(Instant::EPOCH), Unknown, ours(Instant::EPOCH), Unknown],
            "get delete get delete",
            Released::Left(LockError::NoAnswer),
        );
    }

    /// Ebb never deletes without a condition instead.
    #[test]
    fn a_lock_that_cannot_be_deleted_stays_until_it_expires() {
        for (reply, cause) in [
            (Denied, LockError::Denied),
            (NotImplemented, LockError::NotConditional),
            (Conflict, LockError::Conflict),
            (Unavailable, LockError::Unavailable),
        ] {
            expect(vec![ours(Instant::EPOCH), reply.clone()], "get delete", Released::Left(cause));
            expect(vec![reply], "get", Released::Left(cause));
        }
    }
}
