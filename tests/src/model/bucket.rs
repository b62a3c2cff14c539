//! The modelled bucket: one lock object, conditional requests and their faults.

use std::time::Duration;

use ebb_engine::lock::{LockBody, LockRequest, Reply};
use ebb_model::Instant;

use super::{Ebb, LATE, Scene, State};

/// What happens to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Delivery {
    Answered,
    /// It takes effect, but its answer is lost.
    AnswerLost,
    /// The client gets no answer. The request takes effect later or never.
    GivenUp,
    /// 503: it has no effect.
    Refused,
}

/// A request that was given up and may still take effect.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct DelayedRequest {
    who: String,
    request: LockRequest,
    /// After this time it can no longer take effect.
    until: Instant,
}

/// Equal bodies have equal ETags.
fn etag(body: &LockBody) -> String {
    format!("\"{}/{}/{}/{}\"", body.owner, body.timestamp.as_millis(), body.expires_at.as_millis(), body.operation)
}

impl Scene {
    /// What can happen to a request.
    pub(super) fn deliveries(&self, state: &State, request: &LockRequest) -> Vec<Delivery> {
        match request {
            LockRequest::Pause(_) => vec![Delivery::Answered],
            _ if state.faults == 0 => vec![Delivery::Answered],
            LockRequest::Get | LockRequest::ReadActivity => vec![Delivery::Answered, Delivery::Refused],
            _ => vec![Delivery::Answered, Delivery::AnswerLost, Delivery::GivenUp, Delivery::Refused],
        }
    }

    /// Sends a request of the client `who`.
    pub(super) fn send(&self, state: &mut State, who: &str, request: LockRequest, delivery: Delivery) -> Reply {
        if delivery != Delivery::Answered {
            state.faults -= 1;
        }
        match delivery {
            Delivery::Answered => self.apply(state, who, request),
            Delivery::AnswerLost => {
                self.apply(state, who, request);
                Reply::Unknown
            }
            Delivery::GivenUp => {
                let until = state.now + LATE;
                state.delayed.push(DelayedRequest { who: who.to_owned(), request, until });
                Reply::Unknown
            }
            Delivery::Refused => Reply::Unavailable,
        }
    }

    /// A late request takes effect. Its client gets no answer.
    pub(super) fn late(&self, state: &mut State, index: usize) {
        let DelayedRequest { who, request, .. } = state.delayed.remove(index);
        self.apply(state, &who, request);
    }

    fn apply(&self, state: &mut State, who: &str, request: LockRequest) -> Reply {
        match request {
            LockRequest::Pause(_) => Reply::Paused,
            // The model's clients work only while their lease lasts.
            LockRequest::ReadActivity => Reply::Idle,
            LockRequest::Get => match &state.lock {
                None => Reply::Missing,
                Some(body) => Reply::Found { body: body.to_json().into_bytes(), etag: Some(etag(body)), date: Some(state.now) },
            },
            LockRequest::PutIfAbsent(_) if state.lock.is_some() => Reply::Precondition,
            LockRequest::PutIfAbsent(body) => {
                self.replace(state, Some(body));
                Reply::Written
            }
            LockRequest::PutIfMatch { etag: asked, body } => match &state.lock {
                None => Reply::Missing,
                Some(there) if etag(there) != asked => Reply::Precondition,
                Some(_) => {
                    self.replace(state, Some(body));
                    Reply::Written
                }
            },
            LockRequest::DeleteIfMatch { etag: asked } => match &state.lock {
                None => Reply::Missing,
                Some(there) if etag(there) != asked => Reply::Precondition,
                Some(there) => {
                    if there.owner != who && there.expires_at > state.now {
                        state.foreign_delete = Some(format!("{who} deleted the lock of {}", there.owner));
                    }
                    self.replace(state, None);
                    Reply::Deleted
                }
            },
        }
    }

    /// A delete without a condition, by the old cdkd or the operator.
    pub(super) fn delete_unconditionally(&self, state: &mut State, who: &str, allowed: bool) {
        if let Some(there) = &state.lock
            && there.owner != who
            && !allowed
        {
            state.foreign_delete = Some(format!("{who} deleted the lock of {}", there.owner));
        }
        self.replace(state, None);
    }

    /// Replaces the lock, and records for each run whether it lost or got an open lock.
    pub(super) fn replace(&self, state: &mut State, body: Option<LockBody>) {
        let open = |body: &Option<LockBody>, owner: &str| {
            body.as_ref().is_some_and(|body| body.owner == owner && body.operation == ebb_engine::lock::OPEN)
        };
        for (index, ebb) in state.ebbs.iter_mut().enumerate() {
            let owner = self.ebb_identity(index).owner;
            match (open(&state.lock, &owner), open(&body, &owner)) {
                (true, false) => ebb.lost_at = Some(state.now),
                (_, true) => ebb.lost_at = None,
                _ => {}
            }
        }
        state.lock = body;
    }

    /// The next time at which a lease, a fence, a call or a timeout ends.
    pub(super) fn next_instant(&self, state: &State) -> Option<Instant> {
        let mut instants: Vec<Instant> = Vec::new();
        if let Some(lock) = &state.lock {
            let end = lock.expires_at;
            instants.push(end);
            // The last time at which the fence is open.
            if state.ebbs.iter().any(Ebb::may_read) {
                instants.push(end - Duration::from_secs(61));
            }
            instants.extend(self.ebbs.iter().map(|skew| super::skewed(end, -skew)));
        }
        for (index, ebb) in state.ebbs.iter().enumerate() {
            instants.extend(ebb.open_until.map(|until| super::skewed(until, -self.ebbs[index])));
            instants.extend(ebb.instants());
        }
        instants.extend(state.cdkd.iter().filter_map(|cdkd| cdkd.lease));
        instants.extend(state.delayed.iter().map(|delayed| delayed.until));
        instants.extend(state.operator.instant());
        instants.into_iter().filter(|at| *at > state.now).min()
    }

    /// Moves the time forward and ends what ends at that time.
    pub(super) fn advance(&self, state: &mut State) {
        let Some(at) = self.next_instant(state) else { return };
        state.now = at;
        state.advances -= 1;
        state.delayed.retain(|delayed| delayed.until > at);
        for (index, ebb) in state.ebbs.iter_mut().enumerate() {
            ebb.advance_to(at, super::skewed(at, self.ebbs[index]));
        }
    }
}
