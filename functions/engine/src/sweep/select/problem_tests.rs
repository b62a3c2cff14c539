//! Which stacks need attention, and what a stack keeps when it is torn down in part.

use std::time::Duration;

use ebb_model::cdkd::unfinished;
use ebb_model::{Instant, RunResult};
use serde_json::{Value, json};

use super::{Problem, Select, Selection};
use crate::sweep::testing::{NOW, Stack, chosen, everything, selection, selection_by, stack};

const TAG: &str = "teardown-after";

fn by_date(stacks: &[Stack]) -> Selection {
    selection(stacks, &Select { due_tag: Some(TAG.into()), ..Select::default() })
}

fn due() -> Value {
    json!([{"Key": TAG, "Value": "2020-01-01"}])
}

fn left(selection: &Selection) -> Vec<(&str, &str, Option<Problem>)> {
    selection.excluded.iter().map(|left| (left.stack.as_str(), left.code.as_str(), left.problem)).collect()
}

#[test]
fn a_date_that_cannot_be_read_is_a_problem() {
    let forms = ["01/02/2020", "7d", "2020-12-31T18:00:00", "2020-13-01", ""];
    let tags = forms.map(|value| json!({TAG: value})).into_iter().chain([json!({"Teardown-After": "2020-01-01"})]);
    for tags in tags {
        let selected = by_date(&[stack("A").tagged(tags.clone())]);
        assert_eq!(left(&selected), [("A", "UnreadableDate", Some(Problem::UnreadableDate))], "{tags}");
    }
    let healthy = [stack("Later").tagged(json!({TAG: "2999-01-01"})), stack("Other").tagged(json!({"created": "2020-01-01"}))];
    assert_eq!(left(&by_date(&healthy)), [("Later", "NotDue", None), ("Other", "NotDue", None)]);
}

#[test]
fn the_resources_without_the_tag_are_named_in_all_states_of_a_stack() {
    let nested = stack("Web~Api").with("parentStack", json!("Web")).resource("Files", "AWS::S3::Bucket", json!({}));
    let root = stack("Web").tagged(due()).resource("Carts", "AWS::DynamoDB::Table", json!({}));
    let selected = by_date(&[root, nested]);
    assert_eq!(left(&selected), [("Web", "PartlyTagged", Some(Problem::PartlyTagged))]);
    assert_eq!(
        selected.excluded[0].reason,
        "2 resources with tags or data do not have the tag teardown-after: Carts, Web~Api/Files"
    );

    let many =
        (0..12).fold(stack("Many").tagged(due()), |many, n| many.resource(&format!("B{n:02}"), "AWS::S3::Bucket", json!({})));
    assert!(by_date(&[many]).excluded[0].reason.ends_with("B08, B09 and 2 more"));
}

#[test]
fn a_stack_with_data_and_without_any_due_tag_is_no_problem() {
    let selected = by_date(&[stack("Shop").tagged(json!({"team": "a"})).resource("Carts", "AWS::DynamoDB::Table", json!({}))]);
    assert_eq!(left(&selected), [("Shop", "NotDue", None)]);
}

/// A newer cdkd merges the tags of a stack into each resource, in the property and the shape of its type. It leaves out nested
/// stacks, custom resources, and types whose tags cannot be updated:
/// <https://github.com/go-to-k/cdkd/blob/10a46fa8460261b0967a305b0a6b37c6b604eef9/src/provisioning/stack-tag-targets.ts>
#[test]
fn the_tags_of_a_stack_count_unless_cdkd_has_left_out_data_or_a_tagged_resource() {
    let deployed = |name: &str| {
        stack(name)
            .tagged(due())
            .resource("Users", "AWS::Cognito::UserPool", json!({"UserPoolTags": {TAG: "2020-01-01"}}))
            .resource("Files", "AWS::EFS::FileSystem", json!({"FileSystemTags": due()}))
            .resource("Orders", "AWS::DynamoDB::GlobalTable", json!({"Replicas": [{"Region": "us-east-1", "Tags": due()}]}))
            .resource("Seed", "Custom::Seed", json!({}))
            .resource("Spread", "AWS::EC2::PlacementGroup", json!({}))
    };
    let stacks = [
        deployed("Plain"),
        deployed("Search").resource("Index", "AWS::OpenSearchServerless::Collection", json!({})),
        deployed("Web").resource("Runner", "AWS::AppRunner::Service", json!({"Tags": [{"Key": "team", "Value": "a"}]})),
    ];
    let selected = by_date(&stacks);
    assert_eq!(chosen(&selected), ["Plain"]);
    assert_eq!(left(&selected), ["Search", "Web"].map(|name| (name, "PartlyTagged", Some(Problem::PartlyTagged))));
    assert!(selected.excluded[0].reason.ends_with(": Index"), "{}", selected.excluded[0].reason);
}

#[test]
fn what_cdk_cannot_tag_needs_no_tag() {
    let with = |name: &str, id: &str, kind: &str, properties: Value| stack(name).tagged(due()).resource(id, kind, properties);
    let replicas = |tags: Value| json!({"Replicas": [{"Region": "us-east-1", "Tags": tags}]});
    let stacks = [
        with("Glue", "Db", "AWS::Glue::Database", json!({})),
        with("CfnGlobalTable", "Orders", "AWS::DynamoDB::GlobalTable", replicas(json!([]))),
        with("Custom", "Seed", "Custom::Seed", json!({"Tags": {"team": "a"}})),
        with("TableV2", "OrdersA9B65338", "AWS::DynamoDB::GlobalTable", replicas(json!([]))),
        with("Unknown", "Thing", "AWS::New::Thing", json!({"Tags": {"team": "a"}})),
        with("OwnDate", "Orders", "AWS::DynamoDB::GlobalTable", replicas(json!({TAG: "2999-01-01"}))),
        stack("OnlyGlue").resource("Db", "AWS::Glue::Database", json!({})),
    ];
    let selected = by_date(&stacks);
    assert_eq!(chosen(&selected), ["CfnGlobalTable", "Custom", "Glue"]);
    let partly = |name| (name, "PartlyTagged", Some(Problem::PartlyTagged));
    assert_eq!(
        left(&selected),
        [("OnlyGlue", "NotDue", None), ("OwnDate", "NotDue", None), partly("TableV2"), partly("Unknown")]
    );
}

#[test]
fn an_unreadable_state_is_a_problem_if_the_request_means_it() {
    let newer = |name: &str| stack(name).with("version", json!(99));
    let stacks = [newer("Preview-1"), newer("Preview-out"), newer("Other"), newer("Preview-far").in_region("eu-west-1")];
    let (names, exclude, regions) = (vec!["Preview-*".into()], vec!["*-out".into()], vec!["us-east-1".into()]);
    assert_eq!(
        left(&selection(&stacks, &Select { names, exclude, regions, ..Select::default() })),
        [
            ("Other", "NotNamed", None),
            ("Preview-1", "UnsupportedVersion", Some(Problem::UnreadableState)),
            ("Preview-far", "OtherRegion", None),
            ("Preview-out", "Excluded", None),
        ]
    );
}

/// The state is not named, but the stack would stay for as long as nobody notices.
#[test]
fn a_stack_that_an_unreadable_state_may_import_from_is_a_problem() {
    let stacks = [stack("Net").exports(), stack("Prod").withheld(RunResult::AccessDenied)];
    let selected = selection(&stacks, &Select { stacks: vec!["Net".into()], ..Select::default() });
    assert_eq!(left(&selected), [("Net", "AccessDenied", Some(Problem::UnreadableState)), ("Prod", "NotNamed", None)]);
}

#[test]
fn a_refusal_is_a_problem_only_if_nobody_wants_it() {
    let stacks = [stack("Cdkd").imports(&["Net"]), stack("Guarded"), stack("Moved"), stack("Net")];
    let selected = selection_by(&stacks, &everything(), |name| match name {
        "Cdkd" => Err(unfinished::refusal(name, "Use `cdkd destroy`")),
        "Guarded" => Err(ebb_model::Refusal::DenyStacks.because("DenyStacks: no")),
        "Moved" => Err(RunResult::RegionMismatch.because("no")),
        _ => Ok(super::Forecast::default()),
    });
    assert_eq!(
        left(&selected),
        [
            ("Cdkd", "NeedsCdkd", Some(Problem::NeedsCdkd)),
            ("Guarded", "Refused", None),
            ("Moved", "RegionMismatch", Some(Problem::UnreadableState)),
            ("Net", "ActiveImports", None),
        ]
    );
}

#[test]
fn a_stack_that_is_torn_down_in_part_keeps_its_age() {
    let stacks = [stack("Old").trimmed(100, &[]), stack("Young").trimmed(1, &[]), stack("Whole").written(90)];
    let selected = selection(&stacks, &Select { older_than: Some(72 * 3_600), ..Select::default() });
    assert_eq!((chosen(&selected), left(&selected)), (vec!["Old", "Whole"], vec![("Young", "TooYoung", None)]));
    assert_eq!(selected.chosen[0].written["Old"], Some(NOW), "the teardown expects the state as it is now");
}

#[test]
fn a_stack_that_is_torn_down_in_part_keeps_its_date_until_it_is_deployed_again() {
    let stacks = [
        stack("Due").trimmed(100, &[(TAG, NOW - Duration::from_millis(1))]),
        // The resource with the latest date is deleted.
        stack("Later").tagged(due()).trimmed(100, &[(TAG, NOW + Duration::from_millis(1))]),
        stack("OtherTag").trimmed(100, &[("created", Instant::from_millis(1))]),
        stack("Parent").written(100),
        stack("Parent~Child").trimmed(100, &[(TAG, Instant::from_millis(1))]),
        stack("Redeployed").written(1),
        stack("Redeployed~Child").trimmed(100, &[(TAG, Instant::from_millis(1))]),
    ];
    let selected = by_date(&stacks);
    assert_eq!(chosen(&selected), ["Due", "Parent"]);
    assert_eq!(left(&selected), [("Later", "NotDue", None), ("OtherTag", "NotDue", None), ("Redeployed", "NotDue", None)]);
    assert!(selected.excluded[1].reason.starts_with("it was torn down in part"), "{}", selected.excluded[1].reason);
}
