//! Paces a search of the executions, so that it does not use up a quota that running teardowns need.

use std::time::Duration;

use ebb_api::history::{DESCRIBES_A_SECOND, DESCRIBES_AT_ONCE};
use ebb_model::Instant;

use crate::clock;

pub(crate) struct Pace {
    began: Instant,
    calls: usize,
}

impl Pace {
    pub(crate) fn new() -> Pace {
        Pace { began: clock::now(), calls: 0 }
    }

    /// Counts calls of DescribeExecution, and waits until the quota has room for more.
    pub(crate) async fn wait_after(&mut self, calls: usize) {
        self.calls += calls;
        let due = Duration::from_millis((self.calls.saturating_sub(DESCRIBES_AT_ONCE) * 1000 / DESCRIBES_A_SECOND) as u64);
        clock::sleep(due.saturating_sub(clock::since(self.began))).await;
    }
}
