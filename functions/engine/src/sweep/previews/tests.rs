//! Which stacks are one preview. The planner's tests have keeps, locks and whole sweeps.

use ebb_model::pull_request::Patterns;
use ebb_model::time::days;
use serde_json::json;

use super::PreviewPatterns;
use crate::previews::records::{Records, scope};
use crate::sweep::select::{Forecast, Problem};
use crate::sweep::testing::{NOW, Stack, chosen, everything, excluded, selection, selection_under, stack};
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

fn of_preview(stack: Stack, value: &str) -> Stack {
    tagged(stack, "preview", value)
}

/// The patterns in an installation with this parameter `Previews`, to which workflows with these patterns have reported.
fn known(parameter: &str, workflows: &[&str]) -> PreviewPatterns {
    let mut previews = Vec::new();
    for words in workflows {
        let scope = scope(&Patterns::from_parameter(words).unwrap(), Some("us-east-1"));
        previews
            .push(json!({"scope": scope, "number": 9, "stacks": [], "state": {"is": "open"}, "isLabelled": false, "seenAt": 1}));
    }
    let records = json!({"version": 1, "repository": {"id": 1, "name": "acme/shop"}, "nights": {}, "previews": previews});
    let records: Records = serde_json::from_value(records).unwrap();
    PreviewPatterns::new(&[ebb_model::pull_request::OwnedPatterns::first(parameter, None).unwrap()], &[records])
}

/// The same pattern as the parameter, and as that of a workflow.
fn both_ways(pattern: &str) -> [PreviewPatterns; 2] {
    [known(pattern, &[]), known("", &[pattern])]
}

fn sweep_under(patterns: &PreviewPatterns, stacks: &[Stack]) -> Selection {
    selection_under(patterns, stacks, &by_age(), |_| Ok(Forecast::default()))
}

#[test]
fn a_pattern_joins_its_stacks_whatever_their_other_numbers_tags_and_readers() {
    let stacks = [
        of_preview(young("Shop-pr-42-Api"), "api"),
        stack("Shop-pr-42-Shard-1"),
        stack("Shop-pr-42-02-Data"),
        of_preview(stack("Shop-pr-42-Web-8080"), "web"),
        stack("Blog-7").imports(&["Shop-pr-42-Api"]),
        stack("Shop-pr-43-Shard-1"),
    ];
    for patterns in both_ways("Shop-pr-{number}-*") {
        assert_eq!(chosen(&sweep_under(&patterns, &stacks)), ["Blog-7", "Shop-pr-43-Shard-1"]);
    }
}

#[test]
fn the_parameter_and_a_workflow_that_share_a_stack_mean_one_preview() {
    let stacks = [young("Edge42x"), stack("Api42x"), stack("Data42x"), stack("Data43x")];
    let patterns = known("Api{number}x Data{number}x", &["Api{number}x Edge{number}x"]);
    assert_eq!(chosen(&sweep_under(&patterns, &stacks)), ["Data43x"]);
}

#[test]
fn a_common_tag_joins_no_stacks_with_different_numbers_under_the_same_patterns() {
    let stacks = [young("Shop-1-Api"), stack("Shop-2-Api"), stack("Blog-3-Api")].map(|stack| of_preview(stack, "ephemeral"));
    for patterns in both_ways("Shop-{number}-* Blog-{number}-*") {
        assert_eq!(chosen(&sweep_under(&patterns, &stacks)), ["Blog-3-Api", "Shop-2-Api"]);
    }
    assert_eq!(chosen(&sweep_under(&known("Shop-{number}-*", &["Blog-{number}-*"]), &stacks)), ["Shop-2-Api"]);
    assert!(sweep_by_age(&stacks).chosen.is_empty());
}

#[test]
fn a_stack_between_two_previews_counts_for_both_and_does_not_join_them() {
    let by_tags = [("login-2", Some("login")), ("cache-2", None), ("search-2", Some("search"))];
    let by_pattern = [("Shop-1-Api", Some("all")), ("Shared", Some("all")), ("Shop-2-Api", Some("all"))];
    let by_two_patterns = [("Shop-1-Api", None), ("Shop-1-Of-2", None), ("Shop-2-Api", None)];
    for names in [by_tags, by_pattern, by_two_patterns] {
        for (in_use, due) in [(0, vec![names[2].0]), (1, vec![]), (2, vec![names[0].0])] {
            let mut stacks = Vec::new();
            for (n, (name, tag)) in names.into_iter().enumerate() {
                let stack = if n == in_use { young(name) } else { stack(name) };
                stacks.push(if let Some(tag) = tag { of_preview(stack, tag) } else { stack });
            }
            assert_eq!(chosen(&sweep_under(&known("Shop-{number}-* Shop-*-{number}", &[]), &stacks)), due, "{names:?}");
        }
    }
}

#[test]
fn tags_and_numbers_also_join_stacks_through_a_third_one() {
    let stacks =
        [of_preview(young("Edge"), "fix"), of_preview(stack("Shop-42-Db-1"), "fix"), stack("Shop-42-Api"), stack("Data-pr42")];
    assert!(sweep_under(&known("Shop-{number}-*", &[]), &stacks).chosen.is_empty());
    assert_eq!(chosen(&sweep_by_age(&stacks)), ["Data-pr42", "Shop-42-Api"]);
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
    let stacks = [of_preview(young("Data"), "a"), of_preview(stack("A"), "a"), of_preview(stack("B").imports(&["Data"]), "b")];
    assert_eq!(chosen(&sweep_by_age(&stacks)), ["B"]);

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
fn so_does_such_a_wait_for_an_importer_or_after_a_lifetime() {
    let by_lifetime = Select { lifetime_tag: Some("ttl".into()), ..everything() };
    for select in [by_age(), by_lifetime, everything()] {
        for (hours, is_long) in [(9 * 24 - 1, false), (9 * 24, true)] {
            let stacks = [young("Api-1").imports(&["Base"]), stack("Base").written(hours), stack("Data-1").written(hours)];
            let found = selection(&stacks.map(|stack| tagged(stack, "ttl", "3d")), &select);
            let problems = Vec::from_iter(found.excluded.iter().filter_map(|stack| stack.problem));
            assert_eq!(problems, if is_long { vec![Problem::StillNeeded, Problem::PreviewInUse] } else { vec![] }, "{select:?}");
        }
    }
}

#[test]
fn after_a_date_a_wait_is_long_after_a_week_or_twice_the_age() {
    let by_date = Select { due_tag: Some("expires".into()), ..everything() };
    let by_both = Select { older_than: Some(DAY), ..by_date.clone() };
    for (select, days_ago, is_long) in [(&by_date, 6, false), (&by_date, 8, true), (&by_both, 1, false), (&by_both, 3, true)] {
        let date = (NOW - days(days_ago)).timestamp().to_string();
        let stacks =
            [tagged(stack("Demo-1").written(1000), "expires", &date), tagged(stack("Training-1"), "expires", "2099-01-01")];
        let demo = &selection(&stacks, select).excluded[0];
        assert_eq!((demo.waits(), demo.problem.is_some()), (true, is_long), "{days_ago} days: {select:?}");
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
