//! Simulated sweeps, with and without faults, of up to 200 stacks.

use ebb_tests::sim::fleet::{run, run_bound, scenario};
use ebb_tests::sim::log::Trace;
use ebb_tests::sim::seed::Outcome;

fn assert_no_violation(outcome: &Outcome) {
    let violations: Vec<String> =
        outcome.violations().iter().take(4).map(|v| format!("{}: {}", v.invariant.name(), v.what)).collect();
    assert!(violations.is_empty(), "seed {}: {violations:#?}", outcome.seed);
}

#[test]
fn small_sweeps_survive_random_faults_with_and_without_a_plan() {
    let mut outcomes = Vec::new();
    for seed in 1..=3 {
        outcomes.push(run(scenario(seed, 8, true), Trace::Off));
        outcomes.push(run_bound(scenario(seed, 8, true), Trace::Off));
    }
    outcomes.iter().for_each(assert_no_violation);
    assert!(total(&outcomes, "teardowns") > 10 && total(&outcomes, "stacks torn down by a plan") > 0);
}

/// The stacks have imports, failures and held locks. The sweep deletes no producer before its consumers, its report is true, and
/// its history and payloads stay within the limits of Step Functions.
#[test]
#[ignore = "make test-slow runs it"]
fn a_sweep_of_two_hundred_stacks_deletes_consumers_first() {
    let outcome = run(scenario(2, 200, false), Trace::Off);
    assert_no_violation(&outcome);
    assert!(outcome.notes.checks.get("order").is_some_and(|count| *count > 200), "{:?}", outcome.notes.checks);
    let ends = &outcome.notes.run_results;
    let ended_with = |name: &str| ends.get(name).copied().unwrap_or_default();
    assert!(ended_with("Deleted") > 80 && ended_with("LockHeld") > 0 && ended_with("Partial") > 0, "{ends:?}");
    let begun =
        ends.values().sum::<u64>() - ended_with("DryRun") - outcome.notes.done.get("stacks of rings deleted").unwrap_or(&0);
    assert!(begun < 200, "some stacks must stay, because their consumers stay: {ends:?}");
    let done = |what: &str| outcome.notes.done.get(what).copied().unwrap_or_default();
    assert_eq!(done("sweeps"), 1);
    assert!(outcome.notes.checks.contains_key("whole") && done("stacks only watched or granted") > 0);
    let (again, refused) = (done("stacks deployed again"), done("stacks refused as deployed again"));
    assert!(again > 20 && refused >= 5, "{again} were deployed again, {refused} refused for it");
}

/// The same holds with lost replies, repeated deliveries and killed functions.
#[test]
#[ignore = "make test-slow runs it"]
fn sweeps_survive_random_faults() {
    let mut begun = 0;
    for seed in 1..=24 {
        let outcome = run(scenario(seed, 24, true), Trace::Off);
        assert_no_violation(&outcome);
        begun += outcome.notes.done.get("teardowns").copied().unwrap_or_default();
    }
    assert!(begun > 200, "{begun} teardowns are too few for this test");
}

/// Most large fleets have a stack that fails, so only small ones end green.
#[test]
#[ignore = "make test-slow runs it"]
fn a_due_stack_that_stays_is_explained_or_the_sweep_is_partial() {
    let outcomes: Vec<Outcome> = (1..=30).map(|seed| run(scenario(seed, 6, false), Trace::Off)).collect();
    outcomes.iter().for_each(assert_no_violation);
    for what in ["green sweeps", "stacks that wait on a green night", "stacks of rings deleted"] {
        assert!(total(&outcomes, what) > 2, "{what}");
    }
}

#[test]
#[ignore = "make test-slow runs it"]
fn a_bound_sweep_deletes_a_subset_of_its_plan() {
    let outcomes: Vec<Outcome> = (1..=12).map(|seed| run_bound(scenario(seed, 12, seed % 2 == 0), Trace::Off)).collect();
    outcomes.iter().for_each(assert_no_violation);
    assert!(total(&outcomes, "stacks torn down by a plan") > 30 && total(&outcomes, "stacks left by a plan") > 30);
}

fn total(outcomes: &[Outcome], what: &str) -> u64 {
    outcomes.iter().filter_map(|outcome| outcome.notes.done.get(what)).sum()
}
