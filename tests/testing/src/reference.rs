//! Replays what the real cdkd has written for the reference preview: the files in `tests/reference`.

mod runs;

use std::time::Duration;

use ebb_model::id::execution::{is_run_id, start_of_run};
use ebb_model::text::iso;
use ebb_model::time::days;
use ebb_model::{Instant, StackKey};
pub use runs::Deployment;

use crate::recorded_history::{TODAY, versions_in};
use crate::{MemoryBucket, RecordedVersion};

pub const DATA: &str = "Preview-42-Data";
pub const API: &str = "Preview-42-Api";
pub const WEB: &str = "Preview-42-Web";

/// Writes `Platform` and the first push of the preview.
pub fn deploy(bucket: &MemoryBucket, at: Instant) {
    push(bucket, "platform", at);
    push(bucket, "first", at);
}

/// Writes the push with this name, as if its first run had started `at` this time.
pub fn push(bucket: &MemoryBucket, name: &str, at: Instant) {
    for version in recorded(name, at) {
        bucket.raw_version(&version.key, version.body.as_deref(), version.at);
    }
}

/// The key and the body of the first file of events of that push, for any stack.
pub fn events_of_push(stack: &StackKey, name: &str, at: Instant) -> (String, String) {
    let events = recorded(name, at).into_iter().find(|version| run_of(version).is_some()).unwrap();
    (stack.events(run_of(&events).unwrap()), events.body.unwrap().replace(DATA, &stack.stack))
}

fn run_of(version: &RecordedVersion) -> Option<&str> {
    version.key.strip_suffix(".jsonl")?.rsplit('/').next()
}

fn recorded(name: &str, at: Instant) -> Vec<RecordedVersion> {
    let mut versions = versions_in(&format!("../reference/{TODAY}/{name}.jsonl")).unwrap();
    let shift = Shift { from: versions.iter().find_map(run_of).and_then(start_of_run).unwrap(), to: at, delay: Duration::ZERO };
    for version in &mut versions {
        shift.apply(version);
    }
    versions
}

struct Shift {
    from: Instant,
    to: Instant,
    /// How much later everything happens that follows the start of the run.
    delay: Duration,
}

impl Shift {
    fn apply(&self, version: &mut RecordedVersion) {
        if let Some(id) = run_of(version) {
            version.key = version.key.replace(id, &self.word(id));
        }
        version.body = version.body.as_deref().map(|body| self.json(body));
        version.at = self.time(version.at);
    }

    fn time(&self, at: Instant) -> Instant {
        /// cdkd reads the clock several times for the start of one run.
        const START: Duration = Duration::from_millis(50);
        let moved = Instant::from_millis(at.as_millis() + self.to.as_millis() - self.from.as_millis());
        if at > self.from + START { moved + self.delay } else { moved }
    }

    fn json(&self, body: &str) -> String {
        const ENDS: [char; 4] = ['"', ' ', ',', '\n'];
        let mut moved = String::new();
        for piece in body.split_inclusive(ENDS) {
            let (word, end) = piece.split_at(piece.trim_end_matches(ENDS).len());
            moved += &(self.word(word) + end);
        }
        moved
    }

    /// Moves the ID of a run, a time in ISO 8601, and one in milliseconds.
    fn word(&self, word: &str) -> String {
        let compact = |time: &str| time.replace(['-', ':', '.'], "");
        if is_run_id(word) {
            let (_, random) = word.split_once('-').unwrap();
            return format!("{}-{random}", compact(&iso(self.time(start_of_run(word).unwrap()))));
        }
        if word.ends_with('Z')
            && let Some(at) = start_of_run(&(compact(word) + "-"))
        {
            return iso(self.time(at));
        }
        match word.parse().map(Instant::from_millis) {
            Ok(at) if at.abs_diff(self.from) < days(1) => self.time(at).as_millis().to_string(),
            _ => word.to_owned(),
        }
    }
}
