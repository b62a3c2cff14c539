//! Simulated lives of a stack, with teardowns that delete their leftovers and with deployments that adopt them.

use std::collections::BTreeMap;

use ebb_tests::sim::leftovers::run;
use ebb_tests::sim::log::Trace;

/// Returns what happened, and how often.
fn simulate(seeds: u64, with_faults: bool) -> BTreeMap<String, u64> {
    let mut done = BTreeMap::new();
    for seed in 1..=seeds {
        let outcome = run(seed, with_faults, Trace::Off);
        let violations: Vec<String> =
            outcome.violations().iter().take(4).map(|v| format!("{}: {}", v.invariant.name(), v.what)).collect();
        assert!(violations.is_empty(), "seed {seed}: {violations:#?}");
        outcome.notes.done.iter().for_each(|(what, count)| *done.entry((*what).to_owned()).or_default() += count);
    }
    done
}

fn assert_all_happened(done: &BTreeMap<String, u64>) {
    for (what, least) in
        [("leftovers deleted", 100), ("deployments that adopt", 5), ("runs stopped", 3), ("accounts emptied", 20)]
    {
        assert!(done.get(what).is_some_and(|count| *count >= least), "{what}: {done:?}");
    }
}

#[test]
fn the_first_seeds_delete_leftovers_and_break_no_invariant() {
    let done = simulate(5, true);
    assert!(done.contains_key("leftovers deleted"), "{done:?}");
}

#[test]
#[ignore = "make test-slow runs it"]
fn leftovers_end_and_what_is_adopted_stays() {
    assert_all_happened(&simulate(30, false));
}

#[test]
#[ignore = "make test-slow runs it"]
fn the_same_holds_with_random_faults() {
    assert_all_happened(&simulate(40, true));
}
