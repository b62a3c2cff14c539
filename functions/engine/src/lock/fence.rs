//! The fence: whether calls that change something may start after a read of the lock, and until when.

use std::time::Duration;

use ebb_model::Instant;

use super::{FENCE_AGE, FENCE_MARGIN, Identity, Reading};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ReadAt {
    /// Local time before the GET. The content may be as old as that.
    pub asked: Instant,
    /// Local time when the answer came.
    pub now: Instant,
    /// The answer's `Date`: the time by the clock of S3.
    pub date: Option<Instant>,
}

/// Whether mutating calls may start after a read of the lock.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[must_use]
pub enum FenceView {
    /// They may start until this local time. After that, the lock must be read again.
    Open {
        /// Ten seconds after the GET was sent, or when 60 s of lease are left, whichever comes first.
        until: Instant,
    },
    Shut(Shut),
}

/// Why the fence is shut. `left` is how long the lease still lasts, by the later clock.
#[derive(Clone, Debug, PartialEq, Eq, Hash, derive_more::Display)]
pub enum Shut {
    /// Force-unlock removed it, or another holder took it over and released it.
    #[display("the lock does not exist any more")]
    Missing,
    #[display("the lock is not valid")]
    Unreadable,
    #[display("the lock is held by {}", if owner.is_empty() { "another holder" } else { owner })]
    Foreign { owner: String },
    #[display("the lock is closed: the run is being stopped")]
    Closed { left: Duration },
    #[display("only {} s of the lock's lease are left", left.as_secs())]
    ShortLease { left: Duration },
    #[display("reading the lock took too long")]
    StaleReading,
}

/// Whether the holder `identity` may start calls. `reading` is `None` when the lock does not exist.
pub fn fence(reading: Option<&Reading>, identity: &Identity, at: ReadAt) -> FenceView {
    let info = match reading {
        None => return FenceView::Shut(Shut::Missing),
        Some(Reading::Lock(info)) => info,
        Some(_) => return FenceView::Shut(Shut::Unreadable),
    };
    if !info.is(identity) {
        return FenceView::Shut(Shut::Foreign { owner: info.owner.clone() });
    }
    let left = info.lease_left(at.now, at.date);
    if !info.is_open() {
        return FenceView::Shut(Shut::Closed { left });
    }
    if left <= FENCE_MARGIN {
        return FenceView::Shut(Shut::ShortLease { left });
    }
    let until = (at.asked + FENCE_AGE).min(at.now + (left - FENCE_MARGIN));
    if at.now >= until { FenceView::Shut(Shut::StaleReading) } else { FenceView::Open { until } }
}

impl FenceView {
    pub fn is_open(&self, now: Instant) -> bool {
        matches!(self, FenceView::Open { until } if now < *until)
    }

    /// Whether the run may still be settled: the lock is ours, open or closed, and its lease has not ended.
    pub fn may_settle(&self) -> bool {
        match self {
            FenceView::Open { .. } => true,
            FenceView::Shut(Shut::Closed { left } | Shut::ShortLease { left }) => !left.is_zero(),
            FenceView::Shut(_) => false,
        }
    }

    /// Whether the run has lost its lock. A closed lock, a short lease and a slow read do not count.
    pub fn is_lost(&self) -> bool {
        matches!(self, FenceView::Shut(Shut::Missing | Shut::Unreadable | Shut::Foreign { .. }))
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{T, me};
    use super::super::{LockBody, TTL};
    use super::*;

    fn view(json: Option<String>, asked: Instant, now: Instant, date: Option<Instant>) -> FenceView {
        fence(json.map(|json| Reading::parse(json.as_bytes())).as_ref(), &me(), ReadAt { asked, now, date })
    }

    fn open(end: Instant) -> Option<String> {
        Some(LockBody { expires_at: end, ..LockBody::open(&me(), T) }.to_json())
    }

    /// The ten seconds begin before the read.
    #[test]
    fn a_reading_opens_the_fence_for_ten_seconds() {
        let view_now = view(open(T + TTL), T, T + Duration::from_millis(400), Some(T));
        assert_eq!(view_now, FenceView::Open { until: T + FENCE_AGE });
        assert!(view_now.is_open(T + FENCE_AGE - Duration::from_millis(1)) && !view_now.is_open(T + FENCE_AGE));
        assert_eq!(view(open(T + TTL), T, T + FENCE_AGE, None), FenceView::Shut(Shut::StaleReading));
    }

    /// The later of the local clock and the answer's `Date` counts.
    #[test]
    fn a_lease_of_a_minute_or_less_shuts_the_fence() {
        for (end, now, date, until) in [
            (T + FENCE_MARGIN, T, Some(T), None),
            (T + FENCE_MARGIN + Duration::from_millis(1), T, Some(T), Some(T + Duration::from_millis(1))),
            (T + FENCE_MARGIN + Duration::from_millis(1), T, Some(T + Duration::from_millis(1)), None),
            (T + FENCE_MARGIN + Duration::from_secs(5), T, Some(T + Duration::from_secs(3)), Some(T + Duration::from_secs(2))),
            (T + FENCE_MARGIN + Duration::from_secs(5), T, None, Some(T + Duration::from_secs(5))),
            (T - Duration::from_millis(1), T, None, None),
        ] {
            let got = view(open(end), T, now, date);
            match until {
                Some(until) => assert_eq!(got, FenceView::Open { until }),
                None => assert!(matches!(got, FenceView::Shut(Shut::ShortLease { .. })), "{got:?}"),
            }
        }
    }

    #[test]
    fn only_our_open_lock_opens_the_fence() {
        let closed = Some(LockBody::closed(&me(), None, T).to_json());
        assert!(matches!(view(closed, T, T, None), FenceView::Shut(Shut::Closed { .. })));
        let other = Some(open(T + TTL).unwrap().replace("ebb@1", "ebb@2"));
        assert!(matches!(view(other, T, T, None), FenceView::Shut(Shut::Foreign { .. })));
        assert_eq!(view(None, T, T, None), FenceView::Shut(Shut::Missing));
        assert_eq!(view(Some("{".into()), T, T, None), FenceView::Shut(Shut::Unreadable));
        assert_eq!(view(Some("[]".into()), T, T, None), FenceView::Shut(Shut::Unreadable));
        let deploy = Some(open(T + TTL).unwrap().replace("\"destroy\"", "\"deploy\""));
        assert!(matches!(view(deploy, T, T, None), FenceView::Shut(Shut::Closed { .. })));
    }

    #[test]
    fn a_run_may_be_settled_while_its_closed_lock_lasts() {
        let closed = |lease| view(Some(LockBody::closed(&me(), Some(lease), T).to_json()), T, T, Some(T));
        assert!(closed(T + Duration::from_millis(1)).may_settle());
        assert!(!closed(T).may_settle());
        assert!(view(open(T + Duration::from_secs(1)), T, T, None).may_settle());
        assert!(!view(None, T, T, None).may_settle());
        assert!(view(None, T, T, None).is_lost() && !closed(T + Duration::from_millis(1)).is_lost());
    }
}
