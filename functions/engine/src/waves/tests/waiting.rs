//! Which workers wait for their deletes.

use std::time::Duration;

use ebb_model::time::millis;
use serde_json::{Value, json};

use super::{Bench, QUEUE, TOKEN};
use crate::TaskOutcome;

fn first_wave(rows: Value) -> Bench {
    let mut bench = Bench::with(rows, json!({"deleteData": true, "removeProtection": true}));
    bench.plan_after_checks();
    bench
}

fn waits(bench: &Bench) -> Vec<u64> {
    bench.tasks().iter().map(|task| millis(task.max_wait)).collect()
}

#[test]
fn a_worker_waits_if_no_other_delete_can_begin_before_its_own_ends() {
    for (a, b, expected) in [
        (json!(["X", "Y"]), json!(["X", "Y"]), [30_000, 30_000]),
        (json!(["X", "Y"]), json!(["Y"]), [30_000, 0]),
        (json!(["X"]), json!(["Y"]), [0, 0]),
    ] {
        let bench = first_wave(json!([["A", QUEUE, null, {}, a], ["B", QUEUE, null, {}, b], ["X", QUEUE], ["Y", QUEUE]]));
        assert_eq!(waits(&bench), expected, "{a} {b}");
    }
}

#[test]
fn at_most_five_workers_wait() {
    for (count, wait) in [(5, 30_000), (6, 0)] {
        let bench = first_wave((0..count).map(|n| json!([format!("Q{n}"), QUEUE])).collect());
        assert_eq!(waits(&bench), vec![wait; count]);
    }
}

#[test]
fn no_worker_delays_the_record_of_a_final_snapshot_or_a_request_token() {
    for (name, wait) in [("AWS::RDS::DBInstance", 30_000), ("AWS::MSK::Cluster", 30_000), ("Custom::Seed", 8_000)] {
        let mut bench = first_wave(json!([["A", name, null, {"ServiceToken": TOKEN}], ["B", QUEUE]]));
        assert_eq!(waits(&bench), [0, 0], "{name}");
        bench.plan(&bench.all(TaskOutcome::InProgress));
        assert_eq!(waits(&bench), [wait, 30_000], "{name}");
    }
}

#[test]
fn in_a_short_run_a_worker_does_not_delay_the_polls_of_other_deletes() {
    let mut bench = first_wave(json!([["A", QUEUE, null, {}, ["X"]], ["B", QUEUE, null, {}, ["Y"]], ["X", QUEUE], ["Y", QUEUE]]));
    for (later, expected) in [(0, 1_000), (30_000, 30_000)] {
        bench.now += Duration::from_millis(later);
        bench.plan(&bench.all(TaskOutcome::InProgress));
        assert_eq!(waits(&bench)[0], expected);
    }
}
