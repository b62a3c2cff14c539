//! The simulation of the whole system with thousands of seeds. `make soak` runs more of them.

use ebb_tests::bench::{aws, corpus, graphs, lock};
use ebb_tests::sim::invariants::Invariant;
use ebb_tests::sim::log::Trace;
use ebb_tests::sim::plan::Planning;
use ebb_tests::sim::scenario::{Rates, Sabotage, Scenario};
use ebb_tests::sim::{seed, shapes, soak};
use serde_json::json;

const SEEDS: u64 = 2_000;
const QUICK_SEEDS: u64 = 60;
/// Rare cases that the first seeds lack: a retained distribution holds other resources, a stack is deployed again after a request
/// has retained a role with its inline policy, and a key stays because the bucket is too slow for the other stacks' histories.
const RARE_SEEDS: [u64; 3] = [2_213, 2_223, 2_283];

#[test]
fn the_first_seeds_check_every_invariant_and_break_none() {
    let summary = soak::run_all(&Vec::from_iter(1..=QUICK_SEEDS), 2, |_| {});
    assert!(summary.failed.is_empty(), "{summary}");
    assert_eq!(summary.checks.keys().copied().collect::<Vec<_>>(), CHECKED);
}

/// All invariants hold, and after a repair each stack can be deleted.
#[test]
#[ignore = "make test-slow runs it"]
fn teardowns_survive_random_faults_without_lost_resources_or_stuck_locks() {
    let seeds: Vec<u64> = (1..=SEEDS).chain(RARE_SEEDS).collect();
    let summary = soak::run_all(&seeds, 2, |_| {});
    println!("{summary}");
    assert!(summary.failed.is_empty(), "{summary}");
    // Every fault was injected and every invariant was checked.
    assert_eq!(summary.faults.keys().copied().collect::<Vec<_>>(), FAULTS);
    assert_eq!(summary.checks.keys().copied().collect::<Vec<_>>(), CHECKED);
    for cause in ["policy", "request", "snapshot", "guard", "neighbour", "shared record"] {
        assert!(summary.done.contains_key(&*format!("calls beside a survivor: {cause}")), "no survivor has the cause {cause}");
    }
    for done in ["plans compared with their runs", "calls of bound runs"] {
        assert!(summary.done.contains_key(done), "no seed has {done}");
    }
    for run_result in
        ["Deleted", "Partial", "LockLost", "StateConflict", "LockHeld", "DryRun", "Refused", "NothingToDo", "(stopped)"]
    {
        assert!(summary.run_results.contains_key(run_result), "no run ended {run_result}");
    }
}

const FAULTS: &[&str] = &[
    "AWS: a resource behaves unusually",
    "AWS: a resource cannot be deleted",
    "AWS: internal error",
    "AWS: reply lost",
    "AWS: slow",
    "AWS: throttled",
    "DescribeExecution does not find it yet",
    "DescribeExecution fails",
    "DescribeExecution is stale",
    "StartExecution fails",
    "access denied for a while",
    "access denied for good",
    "bucket conflict (409)",
    "bucket slow",
    "bucket unavailable",
    "bucket: reply lost",
    "bucket: request late",
    "bucket: request lost",
    "bucket: retry after a lost reply",
    "event of an ended teardown late, twice or never",
    "function: caller gave up while it ran",
    "function: delivered again, late",
    "function: delivered twice",
    "function: killed",
    "function: refused by Lambda",
    "function: reply lost",
    "function: slow",
    "function: timed out",
    "keeper stopped",
    "neighbour: cdkd deploys",
    "neighbour: old cdkd deploys",
    "operator removes the lock",
    "segment stopped",
    "state written without a lock",
    "teardown redriven",
    "teardown stopped",
    "the answer of StartExecution is lost",
];

const CHECKED: &[&str] = &[
    "advice",
    "fence",
    "neighbour",
    "once",
    "order",
    "payload",
    "plan",
    "progress",
    "record",
    "release",
    "retained",
    "secrets",
    "truth",
    "whole",
];

/// The same events happen at the same times.
#[test]
#[ignore = "make test-slow runs it"]
fn the_same_seed_gives_the_same_run() {
    for one in 1..=16 {
        let (first, again) = (seed::run(one, Trace::Digest), seed::run(one, Trace::Digest));
        assert_eq!(first.notes.digest, again.notes.digest, "seed {one}");
    }
}

/// The history of one execution can have 25,000 events, so a large stack needs several segments.
#[test]
#[ignore = "make test-slow runs it"]
fn the_largest_stack_is_torn_down_in_several_segments() {
    let shape = shapes::huge(270);
    let request = json!({"stack": shape.stack, "region": shape.region, "confirm": shape.stack, "deleteData": true, "removeProtection": true});
    let scenario = Scenario {
        shape,
        request,
        rates: Rates::default(),
        denials: Vec::new(),
        interventions: Vec::new(),
        skews: [0; 4],
        planning: Planning::None,
        ..Scenario::draw(1)
    };
    let outcome = seed::run_scenario(scenario, Trace::Off);
    assert_eq!(outcome.violations(), []);
    assert_eq!(outcome.notes.run_results.get("Deleted"), Some(&1), "{:?}", outcome.notes.run_results);
    assert!(outcome.notes.done["segments"] > 1, "{:?}", outcome.notes.done);
}

/// Each sabotage breaks one rule on purpose. The simulation has to notice it.
#[test]
#[ignore = "make test-slow runs it"]
fn the_simulation_notices_a_sabotaged_worker() {
    for (sabotage, broken) in [
        (Sabotage::SlowStart, Invariant::Fence),
        (Sabotage::TooEarly, Invariant::Record),
        (Sabotage::NoMark, Invariant::Once),
        (Sabotage::Leak, Invariant::Secrets),
        (Sabotage::HiddenNeeds, Invariant::Order),
        (Sabotage::HiddenLinks, Invariant::Whole),
        (Sabotage::NoKeeper, Invariant::Release),
    ] {
        let found = (1..=120).any(|one| {
            let scenario = Scenario { sabotage: Some(sabotage), ..Scenario::draw(one) };
            seed::run_scenario(scenario, Trace::Off).violations().iter().any(|violation| violation.invariant == broken)
        });
        assert!(found, "{sabotage:?} does not break {broken:?}");
    }
}

/// Teardowns of real stacks come close to their critical path, and they are cheap. The limits are a little above the results of
/// `make bench`; docs/development/performance.md explains them.
#[test]
#[ignore = "make test-slow runs it"]
fn teardowns_are_nearly_as_fast_as_their_critical_path() {
    let measured = corpus::measure(&graphs::constructs().unwrap(), 2).unwrap();
    assert_eq!(measured.teardowns, 506);
    assert!(measured.ebb_over_critical <= 1.04, "{measured:#?}");
    assert!(measured.won_share_over_30s >= 0.70, "{measured:#?}");
    assert!(measured.won_within_5_percent_over_30s >= 0.92, "{measured:#?}");
    assert!(measured.worst_tenth_of_levels >= 1.5, "{measured:#?}");
    assert!(measured.small_behind_p50_ms <= 2_200 && measured.small_behind_p90_ms <= 4_200, "{measured:#?}");
    assert!(measured.transitions_per_resource <= 6.4, "{measured:#?}");
    assert!(measured.usd_per_100_resources <= 0.0225, "{measured:#?}");
}

/// The numbers of docs/development/performance.md that are the same on every machine.
#[test]
#[ignore = "make test-slow runs it"]
fn the_numbers_of_the_performance_page_are_right() {
    let lock = lock::measure().unwrap();
    assert_eq!((lock.acquire, lock.renew, lock.finish, lock.wave_warm, lock.wave_cold), (2, 3, 26, 5, 6), "{lock:#?}");
    assert_eq!(
        [lock.first_plan_time, lock.wave_time, lock.finish_time].map(|time| time.as_millis()),
        [150, 210, 450],
        "{lock:#?}"
    );
    // The first wave that trims the state takes its exports out of the index, once in each of the two measured runs.
    assert_eq!((lock.idle_writes, lock.lists), (0, 2), "{lock:#?}");
    let on_aws = aws::measure(&graphs::constructs().unwrap(), 5, &lock).unwrap();
    assert_eq!((on_aws.rest_api_timeouts, on_aws.left_when_capped), (0, 0), "{on_aws:#?}");
    assert!(on_aws.aws_over_critical <= 1.03 && on_aws.aws_over_critical_small <= 1.34, "{on_aws:#?}");
}
