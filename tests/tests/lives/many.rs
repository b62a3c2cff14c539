//! Random stories of many lives. `make soak` tells more of them.

use std::collections::BTreeMap;

use ebb_tests::sim::lives::generator::{Told, run, run_with_advice, run_with_pushes};

const SEEDS: u64 = 64;
const QUICK_SEEDS: u64 = 4;

/// Returns what happened, and how often.
fn simulate(seeds: impl Iterator<Item = u64>, tell: fn(u64) -> Told) -> BTreeMap<&'static str, u64> {
    let mut done: BTreeMap<&str, u64> = BTreeMap::new();
    for seed in seeds {
        let Told { alarms, story, done: more } = tell(seed);
        assert!(alarms.is_empty(), "{story}\nseed {seed}: {alarms:#?}");
        more.iter().for_each(|(what, count)| *done.entry(what).or_default() += count);
    }
    done
}

#[test]
fn the_first_stories_delete_leftovers_and_break_no_rule() {
    let done = simulate(1..=QUICK_SEEDS, run);
    assert!(done.contains_key("leftovers deleted"), "{done:?}");
}

#[test]
#[ignore = "make test-slow runs it"]
fn nothing_is_deleted_that_must_stay_and_all_else_goes() {
    let done = simulate(1..=SEEDS, run);
    for what in [
        "accounts emptied",
        "buckets emptied",
        "imports of a key or a password",
        "new keys",
        "restores",
        "stacks that cdkd destroys",
        "uses of a leftover",
        "deployments that adopt",
        "deployments that adopt saved data",
        "dismissals",
        "grants",
        "imports",
        "leftovers deleted",
        "moves",
        "renames",
        "saved during a deployment",
        "saved during a teardown",
        "saved during tidy",
        "not saved in time",
        "choices undone",
        "undos refused",
    ] {
        assert!(done.get(what).is_some_and(|count| *count >= 10), "{what}: {done:?}");
    }
}

#[test]
fn the_first_people_get_what_the_labels_promise() {
    let done = simulate(1..=QUICK_SEEDS, run_with_advice);
    assert!(done.keys().any(|what| what.starts_with("To delete")), "{done:?}");
}

#[test]
#[ignore = "make test-slow runs it"]
fn advice_does_what_its_label_says_and_three_pieces_suffice() {
    let done = simulate(1..=SEEDS, run_with_advice);
    let sources = ["plan", "result", "list", "mail", "sweep", "pushes that fail at a name", "sweeps that meet a deployment"];
    let labels = ["To continue", "To delete it", "To delete the leftovers", "To wait for the lock", "To release it", " for good"];
    for what in sources.into_iter().chain(labels) {
        assert!(done.get(what).is_some_and(|count| *count >= 3), "{what}: {done:?}");
    }
}

#[test]
fn the_first_teams_lose_only_abandoned_previews() {
    let done = simulate(1..=2, run_with_pushes);
    assert!(done.contains_key("abandoned previews"), "{done:?}");
}

#[test]
#[ignore = "make test-slow runs it"]
fn a_preview_in_use_stays_whole_and_an_abandoned_one_goes() {
    let done = simulate(1..=SEEDS / 2, run_with_pushes);
    for what in ["abandoned previews", "previews that only an unfinished push spares"] {
        assert!(done.get(what).is_some_and(|count| *count >= 10), "{what}: {done:?}");
    }
}
