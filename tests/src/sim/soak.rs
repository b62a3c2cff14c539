//! Runs many seeds in several threads, and summarizes the results.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};

use super::log::Trace;
use super::seed::{Outcome, run};

/// The results of many seeds.
#[derive(Debug, Default)]
pub struct Summary {
    pub seeds: u64,
    /// Virtual hours.
    pub hours: f64,
    pub faults: BTreeMap<&'static str, u64>,
    pub done: BTreeMap<&'static str, u64>,
    pub run_results: BTreeMap<String, u64>,
    pub checks: BTreeMap<&'static str, u64>,
    /// Seeds with broken invariants, and descriptions of these.
    pub failed: BTreeMap<u64, Vec<String>>,
}

impl Summary {
    fn add(&mut self, outcome: Outcome) {
        self.seeds += 1;
        self.hours += outcome.took.as_secs_f64() / 3_600.0;
        for (sum, tally) in [
            (&mut self.faults, &outcome.notes.faults),
            (&mut self.done, &outcome.notes.done),
            (&mut self.checks, &outcome.notes.checks),
        ] {
            for (name, count) in tally {
                *sum.entry(name).or_default() += count;
            }
        }
        for (name, count) in &outcome.notes.run_results {
            *self.run_results.entry(name.clone()).or_default() += count;
        }
        if !outcome.violations().is_empty() {
            let line = |v: &super::log::Violation| format!("{:.3} s  {}: {}", v.at.as_secs_f64(), v.invariant.name(), v.what);
            self.failed.insert(outcome.seed, outcome.violations().iter().map(line).collect());
        }
    }

    /// The number of all violations.
    pub fn violations(&self) -> usize {
        self.failed.values().map(Vec::len).sum()
    }
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut table = |title: &str, rows: Vec<(&str, u64)>| -> fmt::Result {
            writeln!(f, "{title}")?;
            rows.into_iter().try_for_each(|(name, count)| writeln!(f, "  {name:<44} {count:>12}"))
        };
        table("faults injected", self.faults.iter().map(|(name, count)| (*name, *count)).collect())?;
        table("done", self.done.iter().map(|(name, count)| (*name, *count)).collect())?;
        table("how teardowns ended", self.run_results.iter().map(|(name, count)| (name.as_str(), *count)).collect())?;
        table("invariants checked", self.checks.iter().map(|(name, count)| (*name, *count)).collect())?;
        writeln!(f, "{:.0} virtual hours", self.hours)?;
        for (seed, what) in &self.failed {
            writeln!(f, "\nseed {seed} broke, replay: cargo run -p ebb-tests --bin soak -- --seed {seed}")?;
            what.iter().take(4).try_for_each(|line| writeln!(f, "  {line}"))?;
        }
        writeln!(f, "{} seeds, {} violations", self.seeds, self.violations())
    }
}

/// Runs these seeds. Calls `after_each` with the summary so far.
pub fn run_all(seeds: &[u64], threads: usize, after_each: fn(&Summary)) -> Summary {
    let (next, summary) = (AtomicU64::new(0), Mutex::new(Summary::default()));
    std::thread::scope(|scope| {
        for _ in 0..threads.max(1) {
            scope.spawn(|| {
                while let Some(seed) = seeds.get(next.fetch_add(1, Ordering::Relaxed) as usize) {
                    let outcome = run(*seed, Trace::Off);
                    let mut summary = summary.lock().expect("no thread panics with it");
                    summary.add(outcome);
                    after_each(&summary);
                }
            });
        }
    });
    summary.into_inner().expect("no thread panics with it")
}
