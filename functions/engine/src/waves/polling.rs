//! When a delete in progress is polled again, and how long a worker waits for it. `tests/overhead/README.md` has the whole rule.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

use ebb_catalog::is_custom_resource;
use ebb_model::Instant;
use ebb_model::time::millis;

/// Polls of a delete are at least this far apart, and at most [`LONGEST`].
const SHORTEST: Duration = Duration::from_secs(1);
const LONGEST: Duration = Duration::from_mins(2);
/// The longest wait of a worker. The last call and its retries must also fit into the function's minute.
const MAX_WAIT: Duration = Duration::from_secs(30);
/// The longest wait for a custom resource. After it, the worker may need another 45 s for the handler.
const MAX_WAIT_CUSTOM: Duration = Duration::from_secs(8);

/// Time until the next poll of a delete that has taken `elapsed` so far: a fifteenth of that.
pub(super) fn poll_delay(elapsed: Duration) -> Duration {
    (elapsed / 15).clamp(SHORTEST, LONGEST)
}

/// Adds a random part to a delay, up to twice the delay, so that runs with the same rate limit do not call at the same time.
pub(super) fn spread(id: &str, at: Instant, delay: Duration) -> Duration {
    let mut hasher = DefaultHasher::new();
    (id, at.as_millis()).hash(&mut hasher);
    delay + Duration::from_millis(hasher.finish() % millis(delay).max(1))
}

/// How long a worker waits for a delete that has taken `elapsed` so far. It does not wait for very long deletes: a
/// poll every two minutes costs less.
pub(super) fn max_wait(resource_type: &str, elapsed: Duration) -> Duration {
    match poll_delay(elapsed) {
        LONGEST => Duration::ZERO,
        _ if is_custom_resource(resource_type) => MAX_WAIT_CUSTOM,
        _ => MAX_WAIT,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_delete_is_polled_less_often() {
        assert_eq!([0, 30, 600, 36_000].map(Duration::from_secs).map(poll_delay), [1, 2, 40, 120].map(Duration::from_secs));
    }

    #[test]
    fn a_worker_does_not_wait_for_very_long_deletes() {
        assert_eq!(
            [0, 10, 30].map(Duration::from_mins).map(|elapsed| max_wait("AWS::EC2::NatGateway", elapsed)),
            [30, 30, 0].map(Duration::from_secs)
        );
        assert_eq!(
            [0, 30].map(Duration::from_mins).map(|elapsed| max_wait("Custom::Thing", elapsed)),
            [8, 0].map(Duration::from_secs)
        );
    }
}
