//! When a delete in progress is polled again, and how long a worker waits for it. `tests/overhead/README.md` has the whole rule.

use std::hash::{DefaultHasher, Hash, Hasher};

use ebb_catalog::is_custom_resource;
use ebb_model::Millis;

/// Polls of a delete are at least this far apart, and at most [`LONGEST`].
const SHORTEST: Millis = 1_000;
const LONGEST: Millis = 120_000;
/// The longest wait of a worker. The last call and its retries must also fit into the function's minute.
const MAX_WAIT: Millis = 30_000;
/// The longest wait for a custom resource. After it, the worker may need another 45 s for the handler.
const MAX_WAIT_CUSTOM: Millis = 8_000;

/// Time until the next poll of a delete that has taken `elapsed` so far: a fifteenth of that.
pub(super) fn poll_delay(elapsed: Millis) -> Millis {
    (elapsed / 15).clamp(SHORTEST, LONGEST)
}

/// Adds a random part to a delay, up to twice the delay, so that runs with the same rate limit do not call at the same time.
pub(super) fn spread(id: &str, at: Millis, delay: Millis) -> Millis {
    let mut hasher = DefaultHasher::new();
    (id, at).hash(&mut hasher);
    delay + hasher.finish() % delay.max(1)
}

/// How long a worker waits for a delete that has taken `elapsed` so far. It does not wait for very long deletes: a
/// poll every two minutes costs less.
pub(super) fn max_wait(resource_type: &str, elapsed: Millis) -> Millis {
    match poll_delay(elapsed) {
        LONGEST => 0,
        _ if is_custom_resource(resource_type) => MAX_WAIT_CUSTOM,
        _ => MAX_WAIT,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_delete_is_polled_less_often() {
        assert_eq!([0, 30_000, 600_000, 36_000_000].map(poll_delay), [1_000, 2_000, 40_000, 120_000]);
    }

    #[test]
    fn a_worker_does_not_wait_for_very_long_deletes() {
        assert_eq!([0, 600_000, 1_800_000].map(|elapsed| max_wait("AWS::EC2::NatGateway", elapsed)), [30_000, 30_000, 0]);
        assert_eq!([0, 1_800_000].map(|elapsed| max_wait("Custom::Thing", elapsed)), [8_000, 0]);
    }
}
