//! Single runs of the recorded pushes, for any stack of the preview, so that a test can put together pushes of its own.

use std::time::Duration;

use ebb_model::Instant;
use ebb_model::id::execution::start_of_run;

use super::{API, DATA, Shift, run_of};
use crate::recorded_history::{TODAY, versions_in};
use crate::{RecordedVersion, journal_without_resources};

/// What a run of `cdkd deploy` does to its stack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Deployment {
    Changes,
    ChangesNothing,
    Fails,
}

impl Deployment {
    /// What cdkd has written when the run has ended. A new state is that of the recorded `Api`, so the caller takes only its date.
    ///
    /// The run takes `delay` longer than the recorded one.
    pub fn files(self, stack: &str, started_at: Instant, delay: Duration) -> Vec<RecordedVersion> {
        let push = match self {
            Deployment::Changes => "api-changed",
            Deployment::ChangesNothing => "unchanged",
            Deployment::Fails => "failed-in-api",
        };
        let mut files = recorded_run(push, API, stack, started_at, delay);
        for file in &mut files {
            // The recorded journal names resources that only `Api` has.
            if file.key.ends_with("/rollback-journal.json") && file.body.is_some() {
                file.body = Some(journal_without_resources(stack));
            }
        }
        files
    }

    /// What cdkd has written while the run works: its lock, and its first event.
    pub fn files_at_start(self, stack: &str, started_at: Instant) -> Vec<RecordedVersion> {
        let mut files = recorded_run("killed-in-data", DATA, stack, started_at, Duration::ZERO);
        files.retain(|file| file.key.ends_with("/lock.json"));
        let mut events = self.files(stack, started_at, Duration::ZERO).into_iter().find(|file| run_of(file).is_some()).unwrap();
        events.body = events.body.map(|body| body.split_inclusive('\n').take(1).collect());
        files.push(events);
        files
    }
}

/// The files of the stack `recorded` in a push, as if they were those of `stack`.
fn recorded_run(push: &str, recorded: &str, stack: &str, started_at: Instant, delay: Duration) -> Vec<RecordedVersion> {
    let mut versions = versions_in(&format!("../reference/{TODAY}/{push}.jsonl")).unwrap();
    versions.retain(|version| version.key.contains(recorded));
    let from = versions.iter().find_map(run_of).and_then(start_of_run).unwrap();
    let shift = Shift { from, to: started_at, delay };
    for version in &mut versions {
        shift.apply(version);
        version.key = version.key.replace(recorded, stack);
        version.body = version.body.as_ref().map(|body| body.replace(recorded, stack));
        // The recorded date has whole seconds, so it can lie before the start.
        version.at = Instant::from_secs(version.at.max(started_at + delay).as_millis().div_ceil(1000));
    }
    versions
}
