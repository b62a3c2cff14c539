//! A sweep takes a preview whole, or not at all. The rule of which stacks are one preview has its tests in `ebb_engine`.

use ebb_engine::keeps::Kept;
use ebb_model::time::days;
use ebb_model::{BucketErrorKind, Instant, StackKey};
use ebb_testing::reference::{self, API, DATA, WEB};
use serde_json::{Value, json};

use super::night::{bucket, clean, importing, night, put, stack};
use super::request;
use crate::testing::{Fixture, T, run};

const NONE: [&str; 0] = [];

fn by_age() -> Value {
    request(json!({"names": ["Shop-*"], "olderThan": "3d"}))
}

fn key(stack: &str) -> StackKey {
    StackKey::new("cdkd", stack, "us-east-1")
}

/// Two forgotten previews. Nothing ties their stacks together.
fn forgotten() -> Fixture {
    bucket(&["Shop-1-Api", "Shop-1-Data", "Shop-2-Api", "Shop-2-Data"].map(|name| stack(name, 4, &[])))
}

fn keep(fixture: &Fixture, stack: &str) {
    fixture.put(&key(stack).kept(), &json!(Kept::new(T + days(90), "Ana", "demo", T)).to_string());
}

fn lock(fixture: &Fixture, stack: &str, expires_at: Instant) {
    let lock = json!({"owner": "maria@build-7:1", "timestamp": 1, "expiresAt": expires_at, "operation": "deploy"});
    fixture.put(&key(stack).lock(), &lock.to_string());
}

#[tokio::test(start_paused = true)]
async fn a_keep_a_lock_and_a_first_deployment_hold_the_whole_preview_and_no_other() {
    for cause in ["Shop-1-Data is kept", "Shop-1-Data is locked", "Shop-1-New is locked"] {
        for input in [by_age(), request(json!({"names": ["Shop-*"]}))] {
            let fixture = forgotten();
            match cause.split_once(" is ").unwrap() {
                (stack, "kept") => keep(&fixture, stack),
                (stack, _) => lock(&fixture, stack, T + days(1)),
            }
            let found = night(&fixture, 0, input, clean).await;
            assert_eq!((found.result(), found.started()), ("Deleted", vec!["Shop-2-Api", "Shop-2-Data"]), "{cause}");
            assert_eq!(found.entry("Shop-1-Api")["reason"], format!("its whole preview waits: {cause}"));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_expired_lock_and_that_of_a_teardown_hold_nothing() {
    let fixture = forgotten();
    lock(&fixture, "Shop-1-New", Instant::from_millis(2));
    fixture.put_lock(&key("Shop-2-Data"), &run("Shop-2-Data", "us-east-1", json!({})), None);
    assert_eq!(night(&fixture, 0, by_age(), clean).await.started().len(), 4);
}

#[tokio::test(start_paused = true)]
async fn a_lock_that_ebb_may_not_read_holds_the_preview_and_needs_attention() {
    let fixture = forgotten();
    lock(&fixture, "Shop-1-New", Instant::from_millis(2));
    fixture.fail(format!("GET {}", key("Shop-1-New").lock()), 99, BucketErrorKind::Denied);
    let found = night(&fixture, 0, by_age(), clean).await;
    assert_eq!((found.result(), found.started()), ("Partial", vec!["Shop-2-Api", "Shop-2-Data"]));
}

#[tokio::test(start_paused = true)]
async fn a_long_wait_needs_attention_unless_it_is_for_a_keep() {
    let fixture = bucket(&[stack("Shop-1-Api", 1, &[]), stack("Shop-1-Data", 30, &[])]);
    let found = night(&fixture, 0, by_age(), clean).await;
    assert_eq!((found.result(), &found.entry("Shop-1-Data")["problem"]), ("Partial", &json!("PreviewInUse")));
    keep(&fixture, "Shop-1-Api");
    assert_eq!(night(&fixture, 1, by_age(), clean).await.result(), "NothingToDo");
}

#[tokio::test(start_paused = true)]
async fn neither_does_a_wait_that_ends_at_a_keep_through_other_stacks() {
    // `Shop-Base` waits for `Shop-Mid`, which waits for a stack of the preview or for `Shop-Web`.
    for (user, kept) in [("Shop-1-Api", "Shop-1-Api"), ("Shop-1-Api", "Shop-1-Young"), ("Shop-Web", "Shop-Web")] {
        for is_import in [true, false] {
            let days = if user == kept { 1 } else { 30 };
            let user = if is_import { importing(stack(user, days, &[]), "Shop-Mid") } else { stack(user, days, &["Shop-Mid"]) };
            let fixture = bucket(&[
                stack("Shop-Base", 30, &[]),
                stack("Shop-Mid", 30, &["Shop-Base"]),
                user,
                stack("Shop-1-Young", 1, &[]),
            ]);
            let found = night(&fixture, 0, by_age(), clean).await;
            assert_eq!((found.result(), &found.entry("Shop-Base")["problem"]), ("Partial", &json!("StillNeeded")));
            keep(&fixture, kept);
            assert_eq!(night(&fixture, 1, by_age(), clean).await.result(), "NothingToDo", "{kept} {is_import}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_parameter_counts_at_each_turn() {
    let fixture = Fixture::with(&[("EBB_PREVIEWS", "Shop-{number}-*")]);
    put(&fixture, &[stack("Shop-1-Api", 5, &[]), stack("Shop-2-Api", 4, &[])]);
    let meanwhile = |input: &Value| {
        lock(&fixture, "Shop-2-Shard-1", T + days(1));
        clean(input)
    };
    assert_eq!(night(&fixture, 0, by_age(), meanwhile).await.started(), ["Shop-1-Api"]);
}

/// The first group is `Shop-1-Api` and `Shop-1-Data`. While its first stack is deleted, something happens to the second preview.
#[tokio::test(start_paused = true)]
async fn a_use_that_begins_after_the_choice_spares_the_whole_preview() {
    for cause in ["Shop-2-Data is kept", "Shop-2-Data is too young", "Shop-2-New is locked", "Shop-2-New is too young"] {
        let fixture = forgotten();
        put(&fixture, &[importing(stack("Shop-1-Api", 5, &[]), "Shop-1-Data"), stack("Shop-1-Data", 5, &[])]);
        let meanwhile = |input: &Value| {
            match cause.split_once(" is ").unwrap() {
                (name, "kept") => keep(&fixture, name),
                (name, "locked") => lock(&fixture, name, T + days(1)),
                (name, _) => put(&fixture, &[stack(name, 0, &[])]),
            }
            clean(input)
        };
        let found = night(&fixture, 0, by_age(), meanwhile).await;
        assert_eq!((found.result(), found.started()), ("Deleted", vec!["Shop-1-Api", "Shop-1-Data"]), "{cause}");
        let api = found.entry("Shop-2-Api");
        assert_eq!([&api["refusal"], &api["message"]], ["PreviewInUse", &format!("its whole preview waits: {cause}")]);
    }
}

/// The real cdkd has deployed the reference preview with `ttl=3d`.
#[tokio::test(start_paused = true)]
async fn the_reference_preview_lives_for_its_ttl_after_each_push_unless_the_sweep_names_its_stacks() {
    for (select, started) in [
        (json!({"names": ["Preview-*"], "olderThan": "1d"}), &NONE[..]),
        (json!({"names": ["Preview-*"]}), &NONE),
        (json!({"stacks": [DATA, API, WEB], "olderThan": "1d"}), &[WEB, API, DATA]),
    ] {
        let fixture = Fixture::new();
        reference::deploy(&fixture.bucket.memory, T - days(5));
        reference::push(&fixture.bucket.memory, "unchanged", T - days(2));
        assert_eq!(night(&fixture, 0, request(select), clean).await.started(), started);
    }
}
