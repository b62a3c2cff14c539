//! A *push* is one `cdkd deploy` of a stack, whatever it has changed and however it has ended. cdkd writes a file of events for each,
//! but a state only if something has changed: <https://github.com/go-to-k/cdkd/blob/000adca1/src/state/deployment-events-store.ts>

use std::time::Duration;

use super::PastRun;
use crate::{Instant, RunError};

/// The name of a file of events has the time of the computer that ran cdkd. S3 refuses a request whose time is further off than this.
pub const MOST_SKEW: Duration = Duration::from_mins(15);

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Push {
    pub stack: String,
    pub started_at: Instant,
    pub end: PushEnd,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PushEnd {
    Succeeded,
    /// It has failed, was killed, or still runs.
    Unfinished,
    /// The bucket does not give out the run's events, so it may be a push that has not finished.
    Unread(RunError),
}

impl PushEnd {
    /// Reads how a push has ended from its file of events.
    /// `None` if the events are those of another command, or are too damaged to name theirs.
    pub fn in_events(body: &[u8]) -> Option<PushEnd> {
        let run = PastRun::parse("", Instant::EPOCH, body);
        let end = if run.has_succeeded() { PushEnd::Succeeded } else { PushEnd::Unfinished };
        run.is_deployment().then_some(end)
    }
}
