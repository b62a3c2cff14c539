//! Renews a lock: our open lock gets a full lease again. A closed, foreign or missing lock is not changed. After an error, the
//! keeper tries again at the next renewal.

use ebb_model::Instant;

use super::{Identity, LockBody, LockError, LockRequest, Machine, REREADS, Reading, Reply, Transition};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Renew {
    me: Identity,
    write: Option<(String, LockBody)>,
    /// The body of our last write. If a read returns exactly this, the write has succeeded.
    sent: Option<LockBody>,
    rereads: u8,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[must_use]
pub enum Renewed {
    Held {
        expires_at: Instant,
    },
    /// The lock is ours, but closed, and is not renewed.
    Closed,
    /// The lock is not ours. Ebb did not change it.
    NotOurs,
    Missing,
    /// The renewal failed this time. The lease stays as it was.
    NotNow(LockError),
}

impl Renew {
    pub fn new(identity: Identity) -> Self {
        Renew { me: identity, write: None, sent: None, rereads: 0 }
    }

    /// Reads the lock again after a write that was refused or not answered, or gives up for now after `REREADS` such reads.
    fn reread(mut self, reply: &Reply) -> Transition<Self, Renewed> {
        if self.rereads >= REREADS {
            return Transition::Done(Renewed::NotNow(LockError::from_reply(reply)));
        }
        self.rereads += 1;
        self.sent = self.write.take().map(|(_, body)| body);
        Transition::Next(self)
    }
}

impl Machine for Renew {
    type Verdict = Renewed;

    fn next_request(&self) -> LockRequest {
        match &self.write {
            None => LockRequest::Get,
            Some((etag, body)) => LockRequest::PutIfMatch { etag: etag.clone(), body: body.clone() },
        }
    }

    fn on_reply(mut self, reply: Reply, now: Instant) -> Transition<Self, Renewed> {
        match (&self.write, reply) {
            (_, Reply::Missing) => Transition::Done(Renewed::Missing),
            (None, Reply::Found { body, etag, .. }) => {
                let info = match Reading::parse(&body) {
                    Reading::Lock(info) if info.is(&self.me) => info,
                    _ => return Transition::Done(Renewed::NotOurs),
                };
                match (etag, &self.sent) {
                    _ if !info.is_open() => Transition::Done(Renewed::Closed),
                    (_, Some(sent)) if info.is_exactly(sent) => Transition::Done(Renewed::Held { expires_at: sent.expires_at }),
                    (None, _) => Transition::Done(Renewed::NotNow(LockError::NoEtag)),
                    (Some(etag), _) => {
                        self.write = Some((etag, LockBody::open(&self.me, now)));
                        Transition::Next(self)
                    }
                }
            }
            (Some((_, body)), Reply::Written) => Transition::Done(Renewed::Held { expires_at: body.expires_at }),
            (Some(_), reply @ (Reply::Precondition | Reply::Unknown)) => self.reread(&reply),
            (_, other) => Transition::Done(Renewed::NotNow(LockError::from_reply(&other))),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use Reply::*;

    use super::super::TTL;
    use super::super::testing::{T, found, me, ours, ours_closed, play, theirs};
    use super::*;

    fn expect(replies: Vec<Reply>, requests: &str, verdict: Renewed) {
        assert_eq!(play(Renew::new(me()), replies), (requests.to_owned(), Some(verdict)));
    }

    fn held() -> Renewed {
        Renewed::Held { expires_at: T + TTL }
    }

    #[test]
    fn our_open_lock_gets_a_full_lease() {
        expect(vec![ours(T + Duration::from_millis(5)), Written], "get put", held());
        expect(vec![ours(Instant::EPOCH), Written], "get put", held());
        let Transition::Next(writing) = Renew::new(me()).on_reply(ours(T + Duration::from_millis(5)), T) else { panic!() };
        assert_eq!(writing.next_request(), LockRequest::PutIfMatch { etag: "\"e\"".into(), body: LockBody::open(&me(), T) });
    }

    #[test]
    fn a_closed_foreign_or_missing_lock_is_not_renewed() {
        expect(vec![ours_closed()], "get", Renewed::Closed);
        expect(vec![theirs(Instant::EPOCH, T)], "get", Renewed::NotOurs);
        expect(vec![found("{", T)], "get", Renewed::NotOurs);
        expect(vec![found("[]", T)], "get", Renewed::NotOurs);
        expect(vec![Missing], "get", Renewed::Missing);
    }

    #[test]
    fn a_lock_that_changed_is_read_again() {
        expect(vec![ours(Instant::EPOCH), Precondition, ours(T + TTL)], "get put get", held());
        expect(vec![ours(Instant::EPOCH), Precondition, ours(Instant::from_millis(5)), Written], "get put get put", held());
        expect(vec![ours(Instant::EPOCH), Precondition, ours_closed()], "get put get", Renewed::Closed);
        expect(
            vec![ours(Instant::EPOCH), Precondition, theirs(T + Duration::from_millis(1), T)],
            "get put get",
            Renewed::NotOurs,
        );
        expect(vec![ours(Instant::EPOCH), Unknown, ours(T + TTL)], "get put get", held());
        expect(vec![ours(Instant::EPOCH), Missing], "get put", Renewed::Missing);
        let changing = [ours(Instant::EPOCH), Precondition].iter().cycle().take(8).cloned().collect();
        expect(changing, "get put get put get put get put", Renewed::NotNow(LockError::KeepsChanging));
    }

    #[test]
    fn after_an_error_the_lock_is_not_lost() {
        for (reply, cause) in [
            (Unavailable, LockError::Unavailable),
            (Denied, LockError::Denied),
            (NoSuchBucket, LockError::NoSuchBucket),
            (Conflict, LockError::Conflict),
            (Other, LockError::Other),
        ] {
            expect(vec![reply.clone()], "get", Renewed::NotNow(cause));
            expect(vec![ours(Instant::EPOCH), reply], "get put", Renewed::NotNow(cause));
        }
        expect(vec![Unknown], "get", Renewed::NotNow(LockError::NoAnswer));
    }
}
