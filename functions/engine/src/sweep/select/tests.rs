use std::time::Duration;

use proptest::prelude::*;
use serde_json::{Value, json};

use super::*;
use crate::sweep::testing::{NOW, chosen, everything, excluded, fleet, selection, selection_by, stack};

const HOUR: u64 = 3_600;

fn select(names: &[&str]) -> Select {
    Select { names: names.iter().map(|name| (*name).to_owned()).collect(), ..Select::default() }
}

#[test]
fn the_first_condition_that_is_not_met_is_the_reason() {
    let stacks = [
        stack("Preview-1"),
        stack("Preview-2").written(1),
        stack("Preview-3").in_region("eu-west-1"),
        stack("Preview-keep"),
        stack("Orders").written(1),
        stack("Preview-5").with("lastModified", json!("yesterday")),
    ];
    let select = Select {
        regions: vec!["us-east-1".into()],
        older_than: Some(72 * HOUR),
        exclude: vec!["*-keep".into()],
        stacks: vec!["Nowhere".into()],
        ..select(&["Preview-*"])
    };
    let selected = selection(&stacks, &select);
    assert_eq!(chosen(&selected), ["Preview-1"]);
    assert_eq!(
        excluded(&selected),
        [
            ("Nowhere", "StackNotFound"),
            ("Orders", "NotNamed"),
            ("Preview-2", "TooYoung"),
            ("Preview-3", "OtherRegion"),
            ("Preview-5", "TooYoung"),
            ("Preview-keep", "Excluded"),
        ]
    );
    assert!(selected.excluded[2].reason.contains("Sat, 15 Aug 2026 at 08:30 UTC"), "{}", selected.excluded[2].reason);
}

#[test]
fn a_stack_is_chosen_if_stacks_or_names_has_it() {
    let stacks = [stack("A"), stack("B1"), stack("C")];
    assert_eq!(chosen(&selection(&stacks, &Select { stacks: vec!["A".into()], ..select(&["B?"]) })), ["A", "B1"]);
    assert_eq!(chosen(&selection(&stacks, &Select { stacks: vec!["C".into()], ..Select::default() })), ["C"]);
    assert_eq!(chosen(&selection(&stacks, &Select { older_than: Some(HOUR), ..Select::default() })), ["A", "B1", "C"]);
}

/// A day is over at its end, in UTC unless the value has a zone. NOW is 2026-08-15T09:30:12Z.
#[test]
fn a_stack_is_due_when_its_day_is_over() {
    let tag = |value: &str| json!([{"Key": "teardown-after", "Value": value}]);
    let stacks = [
        stack("Yesterday").tagged(tag("2026-08-14")),
        stack("Today").tagged(tag("2026-08-15")),
        stack("TodayInTheEast").tagged(tag("2026-08-15+14:00")),
        stack("YesterdayInHawaii").tagged(tag("2026-08-14-10:00")),
        stack("PastInstant").tagged(tag(" 2026-08-15T11:30:12+02:00 ")),
        stack("FutureInstant").tagged(tag("2026-08-15T09:30:13Z")),
        stack("Odd").tagged(tag("next week")),
        stack("Masked").tagged(tag("***")),
        stack("Number").tagged(json!({"teardown-after": 7})),
        stack("Map").tagged(json!({"teardown-after": "2020-01-01"})),
        stack("Twice")
            .tagged(json!([{"Key": "teardown-after", "Value": "2020-01-01"}, {"Key": "teardown-after", "Value": "2030-01-01"}])),
        stack("Plain"),
    ];
    let due = Select { due_tag: Some("teardown-after".into()), ..Select::default() };
    let selected = selection(&stacks, &due);
    assert_eq!(chosen(&selected), ["Map", "PastInstant", "Yesterday"]);
    for (name, code) in excluded(&selected) {
        assert_eq!(code, if matches!(name, "Odd" | "Masked" | "Number") { "UnreadableDate" } else { "NotDue" }, "{name}");
    }
    let reason =
        |name: &str| selected.excluded.iter().find(|excluded| excluded.stack == name).map(|excluded| excluded.reason.as_str());
    assert_eq!(reason("Plain"), Some("no resource has the tag teardown-after"));
    assert_eq!(reason("Odd"), Some("the tag teardown-after has a value that is not a date such as 2026-11-30"));
    assert_eq!(reason("Today"), Some("it is due on Sun, 16 Aug 2026 at 00:00 UTC"));
    assert_eq!(reason("TodayInTheEast"), Some("it is due on Sat, 15 Aug 2026 at 10:00 UTC"));
    assert_eq!(reason("YesterdayInHawaii"), Some("it is due on Sat, 15 Aug 2026 at 10:00 UTC"));
    assert_eq!(reason("Twice"), Some("it is due on Wed, 2 Jan 2030 at 00:00 UTC"));
    assert_eq!(chosen(&selection(&stacks, &Select { due_tag: Some("other".into()), ..Select::default() })), [""; 0]);
}

/// One tagged queue does not make a whole stack due.
#[test]
fn a_stack_is_due_when_all_its_resources_are() {
    let due = json!([{"Key": "teardown-after", "Value": "2020-01-01"}]);
    let other = json!([{"Key": "team", "Value": "orders"}]);
    let with = |name: &str, resource_type: &str, properties: Value| {
        stack(name).tagged(due.clone()).resource("Other", resource_type, properties)
    };
    let stacks = [
        with("AllTagged", "AWS::SNS::Topic", json!({"Tags": due})),
        with("CannotHaveTags", "AWS::SQS::QueuePolicy", json!({})),
        // CDK's own helper functions have no tags, even if the app tags the whole stack.
        with("Helper", "AWS::Lambda::Function", json!({})),
        with("GlobalTable", "AWS::DynamoDB::GlobalTable", json!({"Replicas": [{"Region": "us-east-1", "Tags": due}]})),
        with("OtherTags", "AWS::SNS::Topic", json!({"Tags": other})),
        with("NoTags", "AWS::DynamoDB::Table", json!({})),
        with("Search", "AWS::OpenSearchService::Domain", json!({})),
        with("Volume", "AWS::EC2::Volume", json!({})),
        with("Later", "AWS::SNS::Topic", json!({"Tags": [{"Key": "teardown-after", "Value": "2030-01-01"}]})),
        stack("Parent").tagged(due.clone()),
        stack("Parent~Child").with("parentStack", json!("Parent")).tagged(other.clone()),
        stack("Unreadable").tagged(due.clone()),
        stack("Unreadable~Child").with("parentStack", json!("Unreadable")).with("version", json!(99)),
    ];
    let selected = selection(&stacks, &Select { due_tag: Some("teardown-after".into()), ..Select::default() });
    assert_eq!(chosen(&selected), ["AllTagged", "CannotHaveTags", "GlobalTable", "Helper"]);
    let (unreadable, others): (Vec<_>, Vec<_>) = selected.excluded.iter().partition(|excluded| excluded.stack == "Unreadable");
    assert!(unreadable[0].reason.starts_with("the state of Unreadable~Child cannot be read: "), "{unreadable:?}");
    assert_eq!(unreadable[0].problem, Some(Problem::UnreadableState));
    let reasons: Vec<_> = others.iter().map(|excluded| (excluded.stack.as_str(), excluded.reason.as_str())).collect();
    assert_eq!(
        reasons,
        [
            ("Later", "it is due on Wed, 2 Jan 2030 at 00:00 UTC"),
            ("NoTags", "a resource with tags or data does not have the tag teardown-after: Other"),
            ("OtherTags", "a resource with tags or data does not have the tag teardown-after: Other"),
            ("Parent", "a resource with tags or data does not have the tag teardown-after: Parent~Child/Queue"),
            ("Search", "a resource with tags or data does not have the tag teardown-after: Other"),
            ("Volume", "a resource with tags or data does not have the tag teardown-after: Other"),
        ]
    );
}

/// For `names`, upper and lower case matter.
#[test]
fn exclusions_ignore_case() {
    let stacks = [stack("prod-web"), stack("PROD-db"), stack("Preview-1"), stack("preview-2")];
    assert_eq!(
        chosen(&selection(&stacks, &Select { exclude: vec!["Prod-*".into()], ..everything() })),
        ["Preview-1", "preview-2"]
    );
    assert_eq!(chosen(&selection(&stacks, &select(&["Preview-*"]))), ["Preview-1"]);
}

/// The reads and the time of a nested stack count for its tree.
#[test]
fn nested_stacks_are_chosen_with_their_root() {
    let stacks = [
        stack("Net"),
        stack("Web").written(100),
        stack("Web~Api").written(1).imports(&["Net~Core"]),
        stack("Net~Core").written(100),
        stack("Lost~Child").with("parentStack", json!("Lost")),
    ];
    let trees = fleet(&stacks, None);
    assert_eq!(trees.iter().map(|tree| tree.stack.as_str()).collect::<Vec<_>>(), ["Lost~Child", "Net", "Web"]);
    let selected = selection(&stacks, &everything());
    assert_eq!(chosen(&selected), ["Web", "Net"]);
    assert_eq!(selected.chosen[1].after, [0]);
    assert_eq!(excluded(&selected), [("Lost~Child", "NestedChild")]);
    let young = selection(&stacks, &Select { older_than: Some(50 * HOUR), ..Select::default() });
    assert_eq!(chosen(&young), [""; 0], "the nested stack is an hour old, so Web stays and keeps Net");
}

#[test]
fn consumers_come_before_producers_for_imports_and_for_weak_reads() {
    let stacks = [stack("A-net"), stack("B-db").imports(&["A-net"]), stack("C-web").reads_outputs(&["B-db"]), stack("D-alone")];
    let selected = selection(&stacks, &everything());
    assert_eq!(chosen(&selected), ["C-web", "B-db", "A-net", "D-alone"]);
    let column = |what: fn(&Chosen) -> usize| selected.chosen.iter().map(what).collect::<Vec<_>>();
    assert_eq!((column(|c| c.level), column(|c| c.group)), (vec![0, 1, 2, 0], vec![0, 0, 0, 1]));
    assert_eq!(selected.groups(), 2);
}

/// A weak read keeps no stack.
#[test]
fn a_stack_that_stays_keeps_the_stacks_that_it_imports_from() {
    let stacks = [
        stack("Net"),
        stack("Db").imports(&["Net"]),
        stack("Prod-web").imports(&["Db"]),
        stack("Log"),
        stack("Prod-reader").reads_outputs(&["Log"]),
    ];
    let selected = selection(&stacks, &Select { exclude: vec!["Prod-*".into()], ..everything() });
    assert_eq!(chosen(&selected), ["Log"]);
    assert_eq!(
        excluded(&selected),
        [("Db", "ActiveImports"), ("Net", "ActiveImports"), ("Prod-reader", "Excluded"), ("Prod-web", "Excluded")]
    );
    assert_eq!(selected.excluded[0].reason, "Prod-web in us-east-1 imports from it, and is not deleted");
    assert_eq!(selected.excluded[1].reason, "Db in us-east-1 imports from it, and is not deleted");
}

#[test]
fn a_stack_that_a_guardrail_refuses_has_the_guardrails_reason() {
    let selected = selection_by(&[stack("A"), stack("B").imports(&["A"])], &everything(), |name| match name {
        "B" => Err(ebb_model::Refusal::ProtectTag.because("ProtectTag: Queue carries the tag")),
        _ => Ok(Forecast::default()),
    });
    assert_eq!(excluded(&selected), [("A", "ActiveImports"), ("B", "Refused")]);
    assert_eq!(selected.excluded[1].reason, "ProtectTag: Queue carries the tag");
}

/// A state that cannot be read at all causes a warning.
#[test]
fn an_invalid_state_still_keeps_the_stacks_that_it_imports_from() {
    let stacks = [
        stack("Net"),
        stack("Broken").imports(&["Net"]).with("resources", json!(7)),
        stack("Free"),
        stack("New").with("version", json!("99")),
    ];
    let selected = selection(&stacks, &everything());
    assert_eq!(chosen(&selected), ["Free"]);
    assert_eq!(excluded(&selected), [("Broken", "MalformedState"), ("Net", "ActiveImports"), ("New", "UnsupportedVersion")]);
    assert_eq!(selected.warnings.texts(), ["New in us-east-1 could not be read, so Ebb does not know what it imports"]);
}

/// Such a stack may need any stack, also one without outputs.
#[test]
fn a_state_that_cannot_be_read_keeps_all_stacks() {
    for run_result in [RunResult::AccessDenied, RunResult::Error] {
        let unreadable = stack("Prod-web").withheld(run_result);
        let nested = [stack("Prod-web"), stack("Prod-web~Api").withheld(run_result)];
        for prod in [vec![unreadable], nested.into()] {
            for named in [vec!["*"], vec!["Net", "Db", "Log", "Job"]] {
                let others = [stack("Net").exports().imports(&["Db"]), stack("Db"), stack("Log").exports(), stack("Job")];
                let stacks: Vec<_> = others.into_iter().chain(prod.clone()).collect();
                let selected = selection(&stacks, &select(&named));
                assert_eq!(chosen(&selected), [""; 0]);
                let prod_reason = if named == ["*"] { run_result.name() } else { "NotNamed" };
                let blocked = run_result.name();
                assert_eq!(
                    excluded(&selected),
                    [("Db", blocked), ("Job", blocked), ("Log", blocked), ("Net", blocked), ("Prod-web", prod_reason)]
                );
                let reason = &selected.excluded[1].reason;
                assert!(
                    reason.starts_with("Ebb does not know whether Prod-web in us-east-1 needs it, because a state"),
                    "{reason}"
                );
                assert!(reason.contains("GetObject of cdkd/Prod-web"), "{reason}");
            }
        }
    }
    let two = [stack("A").withheld(RunResult::Error), stack("B").withheld(RunResult::Error), stack("Net").exports()];
    let selected = selection(&two, &select(&["Net"]));
    assert!(
        selected.excluded[2].reason.starts_with("Ebb does not know whether A in us-east-1 or one of 1 more needs it"),
        "{:?}",
        selected.excluded[2]
    );
}

/// The imports in the other states of the tree are known.
#[test]
fn one_unreadable_state_does_not_hide_the_imports_of_its_tree() {
    let odd = || stack("Web~Odd").with("version", json!("99")).with("parentStack", json!("Web"));
    let selected = selection(&[stack("Net").exports(), stack("Web").imports(&["Net"]), odd()], &everything());
    assert_eq!((chosen(&selected), selected.warnings.len()), (vec!["Web", "Net"], 0));
    let selected = selection(&[stack("Net").exports(), stack("Web").imports(&["Net"]), odd()], &select(&["Net"]));
    assert_eq!((chosen(&selected), excluded(&selected)[0]), (vec![], ("Net", "ActiveImports")));
    assert_eq!(selected.warnings.texts(), ["Web in us-east-1 could not be read, so Ebb does not know what it imports"]);
}

/// Stacks that import in a cycle cannot be torn down. A cycle with weak reads only has no order.
#[test]
fn cycles_are_reported() {
    let stacks = [
        stack("A").imports(&["B"]),
        stack("B").imports(&["A"]),
        stack("Under").reads_outputs(&["Base"]),
        stack("Base").reads_outputs(&["Under"]).imports(&["Deep"]),
        stack("Deep"),
    ];
    let selected = selection(&stacks, &everything());
    assert_eq!(excluded(&selected), [("A", "CircularDependency"), ("B", "CircularDependency")]);
    assert!(selected.excluded[0].reason.starts_with("these import from one another: A in us-east-1, B in us-east-1. Deploy"));
    assert_eq!(selected.excluded[0].problem, Some(Problem::Cycle));
    assert_eq!(chosen(&selected), ["Base", "Deep", "Under"]);
    assert_eq!(selected.chosen[1].after, [0]);
    assert_eq!(
        selected.warnings.texts(),
        ["these need one another, so only imports order them: Base in us-east-1, Under in us-east-1"]
    );
}

/// The oldest stacks come first. A stack over the limit never imports from a chosen one.
#[test]
fn a_limit_removes_the_last_stacks_of_the_order() {
    let stacks = [
        stack("Net").written(500),
        stack("Web").written(90).imports(&["Net"]),
        stack("Old").written(300),
        stack("New").written(80),
    ];
    let limited = |limit| selection(&stacks, &Select { limit: Some(limit), ..everything() });
    assert_eq!(chosen(&limited(2)), ["Old", "Web"]);
    assert_eq!(excluded(&limited(2)), [("Net", "OverLimit"), ("New", "OverLimit")]);
    assert_eq!(chosen(&limited(3)), ["Old", "Web", "Net"]);
    assert_eq!(chosen(&limited(9)).len(), 4);
}

#[test]
fn the_same_name_in_another_region_is_another_stack() {
    let stacks = [stack("Net"), stack("Net").in_region("eu-west-1"), stack("Web").imports(&["Net"])];
    let selected = selection(&stacks, &everything());
    let regions: Vec<_> = selected.chosen.iter().map(|c| (c.stack.as_str(), c.region.as_str(), c.after.len())).collect();
    assert_eq!(regions, [("Net", "eu-west-1", 0), ("Web", "us-east-1", 0), ("Net", "us-east-1", 1)]);
}

#[test]
fn a_stack_with_an_invalid_name_or_region_is_not_chosen() {
    let selected = selection(&[stack("with space"), stack("A").in_region("mars")], &everything());
    assert_eq!(excluded(&selected), [("A", "InvalidRequest"), ("with space", "InvalidRequest")]);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, failure_persistence: None, ..ProptestConfig::default() })]

    /// For any reads and refusals: no stack that stays imports from a chosen one, and every stack is chosen or has a reason.
    #[test]
    fn no_producer_ever_comes_before_its_consumers(
        reads in prop::collection::vec((0usize..12, 0usize..12, any::<bool>()), 0..40),
        refused in prop::collection::vec(0usize..12, 0..3),
        limit in prop::option::of(1usize..12),
    ) {
        let name = |n: usize| format!("S{n:02}");
        let stacks: Vec<_> = (0..12).map(|n| {
            let sources = |strong: bool| reads.iter().filter(move |(a, _, s)| *a == n && *s == strong).map(|(_, b, _)| name(*b)).collect::<Vec<_>>();
            let (strong, weak) = (sources(true), sources(false));
            let refs = |v: &[String]| v.iter().map(String::as_str).map(str::to_owned).collect::<Vec<_>>();
            let (strong, weak) = (refs(&strong), refs(&weak));
            stack(&name(n))
                .imports(&strong.iter().map(String::as_str).collect::<Vec<_>>())
                .reads_outputs(&weak.iter().map(String::as_str).collect::<Vec<_>>())
        }).collect();
        let select = Select { limit, ..everything() };
        let selected = selection_by(&stacks, &select, |stack| match refused.iter().any(|n| name(*n) == stack) {
            true => Err(ebb_model::Refusal::Kept.because("no")),
            false => Ok(Forecast::default()),
        });
        prop_assert_eq!(selected.chosen.len() + selected.excluded.len(), 12);
        let at = |n: usize| selected.chosen.iter().position(|chosen| chosen.stack == name(n));
        for (consumer, producer, _) in reads.iter().filter(|(a, b, strong)| *strong && a != b) {
            if let Some(producer) = at(*producer) {
                prop_assert!(at(*consumer).is_some_and(|consumer| consumer < producer), "an importer stays or comes later");
                prop_assert!(selected.chosen[producer].after.contains(&at(*consumer).unwrap_or_default()));
            }
        }
        for (n, chosen) in selected.chosen.iter().enumerate() {
            for consumer in &chosen.after {
                prop_assert!(*consumer < n);
                prop_assert_eq!(selected.chosen[*consumer].group, chosen.group);
                prop_assert!(selected.chosen[*consumer].level < chosen.level);
            }
        }
        prop_assert!(selected.chosen.len() <= limit.unwrap_or(12));
        prop_assert!(NOW.is_set());
    }
}

#[test]
fn a_stack_that_was_deployed_after_the_plan_stays() {
    let stacks = [stack("Old").written(3), stack("New").written(1)];
    let selected = selection(&stacks, &Select { deployed_before: Some(NOW - Duration::from_hours(2)), ..everything() });
    assert_eq!((chosen(&selected), excluded(&selected)), (vec!["Old"], vec![("New", "TooYoung")]));
}
