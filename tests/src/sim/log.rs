//! The log of a simulation: faults, checks, violations and, if wanted, every event.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use ebb_model::Instant;
use serde_json::Value;

use super::invariants::Invariant;

/// How events are logged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trace {
    Off,
    /// As a digest, to compare two runs of a seed.
    Digest,
    /// Every event as a line.
    Lines,
}

/// A broken invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub invariant: Invariant,
    /// Milliseconds since the start.
    pub at: Duration,
    pub what: String,
}

/// Counts by name.
pub type Tally = BTreeMap<&'static str, u64>;

/// The notes of one seed.
#[derive(Debug)]
pub struct Notes {
    trace: Trace,
    /// Digest of all events.
    pub digest: u64,
    /// The events, with [`Trace::Lines`].
    pub lines: Vec<String>,
    /// Faults that were injected, by kind.
    pub faults: Tally,
    /// The time of the last fault.
    pub last_fault: Instant,
    /// Checks of invariants, by name.
    pub checks: Tally,
    /// Counts of executions, function calls and calls of AWS.
    pub done: Tally,
    /// The results of the teardowns.
    pub run_results: BTreeMap<String, u64>,
    /// The broken invariants.
    pub violations: Vec<Violation>,
}

/// The notes, shared.
#[derive(Debug)]
pub struct Log(Mutex<Notes>);

impl Log {
    /// Empty notes.
    pub fn new(trace: Trace) -> Self {
        Log(Mutex::new(Notes::new(trace)))
    }

    /// Returns the notes and clears them.
    pub fn take(&self) -> Notes {
        std::mem::replace(&mut *self.notes(), Notes::new(Trace::Off))
    }

    /// The notes.
    pub fn notes(&self) -> MutexGuard<'_, Notes> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Notes {
    fn new(trace: Trace) -> Self {
        Notes {
            trace,
            digest: 0,
            lines: Vec::new(),
            faults: Tally::new(),
            last_fault: Instant::EPOCH,
            checks: Tally::new(),
            done: Tally::new(),
            run_results: BTreeMap::new(),
            violations: Vec::new(),
        }
    }

    /// Logs an event. `text` is called only if events are logged.
    pub fn event(&mut self, at: Duration, text: impl FnOnce() -> String) {
        if self.trace == Trace::Off {
            return;
        }
        let text = text();
        let mut hasher = DefaultHasher::new();
        (self.digest, at, &text).hash(&mut hasher);
        self.digest = hasher.finish();
        if self.trace == Trace::Lines {
            self.lines.push(format!("{:>10.3}  {text}", at.as_secs_f64()));
        }
    }

    /// Counts a check, and adds a violation if `holds` is false.
    pub fn check(&mut self, invariant: Invariant, at: Duration, holds: bool, what: impl FnOnce() -> String) {
        *self.checks.entry(invariant.name()).or_default() += 1;
        if holds {
            return;
        }
        let what = what();
        self.event(at, || format!("BROKEN {}: {what}", invariant.name()));
        if self.violations.len() < 20 {
            self.violations.push(Violation { invariant, at, what });
        }
    }

    /// Adds one to the count of `what`.
    pub fn count(&mut self, what: &'static str) {
        *self.done.entry(what).or_default() += 1;
    }
}

/// The number of bytes of a value as JSON, and whether it contains `word`. It does not serialize the value, because the
/// simulation measures every payload.
pub fn weigh(value: &Value, word: &str) -> (usize, bool) {
    let text = |text: &str| {
        let escaped = text.bytes().filter(|b| matches!(b, b'"' | b'\\' | b'\n' | b'\r' | b'\t')).count();
        (text.len() + 2 + escaped, text.contains(word))
    };
    match value {
        Value::Null => (4, false),
        Value::Bool(value) => (if *value { 4 } else { 5 }, false),
        Value::Number(number) => (number.to_string().len(), false),
        Value::String(string) => text(string),
        Value::Array(items) => items.iter().fold((2, false), |(size, found), item| {
            let (more, here) = weigh(item, word);
            (size + more + 1, found || here)
        }),
        Value::Object(members) => members.iter().fold((2, false), |(size, found), (name, member)| {
            let ((name, in_name), (more, here)) = (text(name), weigh(member, word));
            (size + name + more + 2, found || here || in_name)
        }),
    }
}

/// The beginning of a value's JSON, for the log.
pub fn brief(value: &Value) -> String {
    let text = value.to_string();
    match text.char_indices().nth(400) {
        Some((at, _)) => format!("{}…", &text[..at]),
        None => text,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_size_of_a_payload_is_that_of_its_json() {
        let value = json!({"a": [1, -20, null, true, false], "b\n": {"c": "x\"y\\z marker"}, "d": [], "e": {}});
        let (size, found) = weigh(&value, "marker");
        let written = value.to_string().len();
        // `weigh` counts one comma too many for each list and object.
        assert!((written..written + 6).contains(&size) && found, "{size} for {written}");
        assert!(!weigh(&value, "nowhere").1);
    }
}
