use serde_json::Value;

use super::super::DRAIN;

// Between close and finish, the keeper waits longer than any function can run.
#[test]
fn the_keeper_waits_until_no_call_can_be_running() {
    let definition = include_str!("../../../../../infra/keeper.asl.json").replace("${Protocol}", "1");
    let keeper: Value = serde_json::from_str(&definition).unwrap();
    let states = &keeper["States"];
    assert_eq!(states["Close"]["Next"], "Drain");
    assert_eq!((&states["Drain"]["Type"], &states["Drain"]["Next"]), (&"Wait".into(), &"Look for deleted resources".into()));
    assert_eq!(states["Look for deleted resources"]["Next"], "Finish");
    assert_eq!(states["Drain"]["Seconds"], DRAIN.as_secs());
    // All functions have the same time limit.
    let parts = include_str!("../../../../../infra/parts.yaml");
    let limits: Vec<u64> = parts.lines().filter_map(|line| line.strip_prefix("  Timeout: ")?.parse().ok()).collect();
    assert!(matches!(limits[..], [seconds] if seconds + 10 < DRAIN.as_secs()), "{limits:?}");
}
