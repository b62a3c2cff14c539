//! Which stacks are one preview. The planner's tests have keeps, locks and whole sweeps.

use serde_json::json;

use crate::sweep::select::Problem;
use crate::sweep::testing::{Stack, chosen, everything, excluded, selection, stack};
use crate::sweep::{Select, Selection};

const DAY: u64 = 86_400;

fn by_age() -> Select {
    Select { older_than: Some(3 * DAY), ..everything() }
}

fn young(name: &str) -> Stack {
    stack(name).written(1)
}

fn tagged(stack: Stack, key: &str, value: &str) -> Stack {
    stack.tagged(json!({key: value}))
}

fn sweep_by_age(stacks: &[Stack]) -> Selection {
    selection(stacks, &by_age())
}

#[test]
fn a_young_stack_holds_those_with_the_same_numbers_and_no_others() {
    let stacks = [young("Shop-pr-42-Api"), stack("Shop-pr-42-Data"), stack("Web-pr42"), stack("Shop-pr-420"), stack("Platform")];
    let found = sweep_by_age(&stacks);
    assert_eq!(chosen(&found), ["Platform", "Shop-pr-420"]);
    let data = found.excluded.iter().find(|one| one.stack == "Shop-pr-42-Data").unwrap();
    assert_eq!((&*data.code, &*data.reason), ("PreviewInUse", "its whole preview waits: Shop-pr-42-Api is too young"));
    assert!(data.waits() && data.problem.is_none());
}

#[test]
fn a_stack_in_another_region_holds_its_preview_but_one_that_the_sweep_does_not_match_holds_nothing() {
    let stacks = [young("Shop-42-Edge").in_region("eu-west-1"), stack("Shop-42-Data")];
    let here = Select { regions: vec!["us-east-1".into()], ..by_age() };
    assert!(selection(&stacks, &here).excluded[0].reason.ends_with("Shop-42-Edge in eu-west-1 is too young"));
    for select in [Select { names: vec!["*-Data".into()], ..by_age() }, Select { exclude: vec!["*-Edge".into()], ..by_age() }] {
        assert_eq!(chosen(&selection(&stacks, &select)), ["Shop-42-Data"]);
    }
}

#[test]
fn the_same_tag_joins_stacks_unless_its_value_is_a_flag() {
    for (value, other, is_one) in
        [("shop/fix", "shop/fix", true), ("shop/fix", "shop/main", false), ("true", "true", false), ("True", "True", false)]
    {
        let stacks = [tagged(young("FixApi"), "preview", value), tagged(stack("FixData"), "preview", other)];
        assert_eq!(sweep_by_age(&stacks).chosen.is_empty(), is_one, "{value} and {other}");
    }
}

#[test]
fn a_busy_platform_holds_no_preview_but_a_stack_that_another_preview_borrows_from_does() {
    for platform in ["Platform", "Platform-1"] {
        let stacks = [young(platform), stack("Shop-1-Api").imports(&[platform]), stack("Shop-2-Api").imports(&[platform])];
        assert_eq!(chosen(&sweep_by_age(&stacks)), ["Shop-1-Api", "Shop-2-Api"]);
    }
    let branch = |stack: Stack, name: &str| tagged(stack, "preview", name);
    let stacks = [branch(young("Platform"), "a"), branch(stack("A"), "a"), branch(stack("B").imports(&["Platform"]), "b")];
    assert_eq!(chosen(&sweep_by_age(&stacks)), ["A", "B"]);

    let stacks = [young("Shop-1-Data"), stack("Shop-1-Api"), stack("Shop-2-Api").imports(&["Shop-1-Data"])];
    assert_eq!(chosen(&sweep_by_age(&stacks)), ["Shop-2-Api"]);
}

#[test]
fn a_stack_whose_age_is_unknown_holds_its_preview() {
    let stacks = [stack("Shop-1-Api").with("version", json!("new")), stack("Shop-1-Data"), stack("Shop-2-Data")];
    assert_eq!(chosen(&sweep_by_age(&stacks)), ["Shop-2-Data"]);
}

#[test]
fn a_wait_of_twice_the_age_needs_attention() {
    for (hours, problem) in [(9 * 24 - 1, None), (9 * 24, Some(Problem::PreviewInUse))] {
        let found = sweep_by_age(&[young("Shop-1-Api"), stack("Shop-1-Data").written(hours)]);
        assert_eq!(found.excluded[1].problem, problem, "{hours}");
    }
}

#[test]
fn a_limit_takes_whole_previews_unless_one_can_never_fit() {
    let stacks = [stack("A-1").written(300), stack("A-2").written(200), stack("B-2"), stack("B-1"), stack("C-3").written(90)];
    let limited = |limit| selection(&stacks, &Select { limit: Some(limit), ..by_age() });
    assert_eq!(chosen(&limited(2)), ["A-1", "B-1"]);
    assert_eq!(chosen(&limited(3)), ["A-1", "B-1", "C-3"]);
    assert_eq!(chosen(&limited(1)), ["A-1"]);
    let mut shared = sweep_by_age(&stacks);
    shared.cut(2);
    assert_eq!(chosen(&shared), ["A-1", "B-1"]);
}

#[test]
fn a_lifetime_holds_its_stack_and_its_preview_except_in_a_sweep_of_exact_names() {
    for (key, value) in [("ttl", "30d"), ("TTL", "30 days"), ("ttl", "2031-01-01")] {
        let stacks = [tagged(stack("Shop-1-Api"), key, value), stack("Shop-1-Data")];
        for select in [by_age(), everything()] {
            assert_eq!(excluded(&selection(&stacks, &select)), [("Shop-1-Api", "NotDue"), ("Shop-1-Data", "PreviewInUse")]);
        }
        let exact = Select { stacks: vec!["Shop-1-Api".into(), "Shop-1-Data".into()], names: Vec::new(), ..by_age() };
        assert_eq!(selection(&stacks, &exact).chosen.len(), 2, "{key}={value}");
    }
    for over in ["3d", "2026-01-01"] {
        assert_eq!(chosen(&sweep_by_age(&[tagged(stack("Old"), "ttl", over)])), ["Old"]);
    }
}

#[test]
fn a_lifetime_that_cannot_be_read_needs_attention_and_a_named_tag_takes_the_place_of_ttl() {
    assert_eq!(excluded(&sweep_by_age(&[tagged(stack("Odd"), "ttl", "never")])), [("Odd", "UnreadableLifetime")]);
    assert_eq!(excluded(&sweep_by_age(&[tagged(young("Odd"), "ttl", "never")])), [("Odd", "TooYoung")]);
    let both = stack("Both").tagged(json!({"ttl": "30d", "life": "1d"}));
    assert_eq!(chosen(&selection(&[both], &Select { lifetime_tag: Some("life".into()), ..everything() })), ["Both"]);
}
