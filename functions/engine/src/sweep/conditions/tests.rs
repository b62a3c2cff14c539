use serde_json::{Value, json};

use crate::StateSummary;
use crate::sweep::select::Problem;
use crate::sweep::testing::{REGION, Stack, chosen, selection, stack};
use crate::sweep::{Select, Selection};

fn sweep(stacks: &[Stack], select: Value) -> Selection {
    selection(stacks, &serde_json::from_value::<Select>(select).unwrap())
}

fn left(selection: &Selection) -> Vec<(&str, &str, &str)> {
    selection.excluded.iter().map(|left| (left.stack.as_str(), left.code.as_str(), left.reason.as_str())).collect()
}

fn with_topic(stack: Stack, tags: &Value) -> Stack {
    stack.resource("Topic", "AWS::SNS::Topic", json!({"Tags": tags}))
}

#[test]
fn a_stack_has_a_tag_if_all_its_resources_have_it_with_that_value() {
    let preview = json!({"env": "preview", "pr": 7});
    let tagged = |name: &str| stack(name).tagged(preview.clone());
    let stacks = [
        with_topic(tagged("Both"), &json!([{"Key": "env", "Value": " preview "}, {"Key": "pr", "Value": "8"}])),
        stack("Case").tagged(json!({"env": "Preview", "pr": "1"})),
        stack("Key").tagged(json!({"Env": "preview", "pr": "1"})),
        stack("Masked").tagged(json!({"env": "***", "pr": "1"})),
        tagged("Mixed"),
        stack("Mixed~Db").tagged(json!({"env": "prod", "pr": "1"})),
        stack("NoPr").tagged(json!({"env": "preview"})),
        tagged("Partly").resource("Files", "AWS::S3::Bucket", json!({})),
        stack("PartlyProd").tagged(json!({"env": "prod", "pr": "1"})).resource("Files", "AWS::S3::Bucket", json!({})),
    ];
    let selected = sweep(&stacks, json!({"tags": {"env": "preview", "pr": "*"}}));
    assert_eq!(chosen(&selected), ["Both"]);
    let different = "its resources have different values in the tag env, or a masked one";
    assert_eq!(
        left(&selected),
        [
            ("Case", "OtherTags", "its tag env has another value"),
            ("Key", "OtherTags", r#"the key of its tag is "Env", but the sweep reads "env""#),
            ("Masked", "OtherTags", different),
            ("Mixed", "OtherTags", different),
            ("NoPr", "OtherTags", "no resource has the tag pr"),
            ("Partly", "PartlyTagged", "a resource with tags or data does not have the tag env: Files"),
            ("PartlyProd", "OtherTags", "its tag env has another value"),
        ]
    );
    assert_eq!(chosen(&sweep(&[tagged("Number")], json!({"tags": {"pr": "7"}}))), ["Number"]);
}

#[test]
fn the_longest_lifetime_counts_from_the_last_deployment() {
    let lives = |name: &str, lifetime: &str| stack(name).tagged(json!({"ttl": lifetime}));
    let stacks = [
        lives("Exactly", "100 hours"),
        with_topic(lives("Longest", "1h"), &json!({"ttl": "1w"})),
        lives("Nested", "3d"),
        lives("Nested~Api", "3d").written(1),
        lives("Over", "3d"),
        lives("Partly", "1h").resource("Files", "AWS::S3::Bucket", json!({})),
        stack("Plain"),
        lives("Timeless", "1h").with("lastModified", Value::Null),
    ];
    let selected = sweep(&stacks, json!({"lifetimeTag": "ttl"}));
    assert_eq!(chosen(&selected), ["Exactly", "Over"]);
    assert_eq!(
        left(&selected),
        [
            ("Longest", "NotDue", "it is due on Tue, 18 Aug 2026 at 05:30 UTC, 1 week after its last deployment"),
            ("Nested", "NotDue", "it is due on Tue, 18 Aug 2026 at 08:30 UTC, 3 days after its last deployment"),
            ("Partly", "PartlyTagged", "a resource with tags or data does not have the tag ttl: Files"),
            ("Plain", "NotDue", "no resource has the tag ttl"),
            ("Timeless", "NotDue", "its state does not say when it was written"),
        ]
    );
    assert_eq!(selected.excluded[4].problem, Some(Problem::UnreadableDate));
}

#[test]
fn a_lifetime_that_cannot_be_read_needs_attention_and_has_a_cause() {
    for (tags, cause) in [
        (json!({"ttl": "3m"}), "AmbiguousUnit"),
        (json!({"ttl": "3M"}), "AmbiguousUnit"),
        (json!({"ttl": "0d"}), "OutOfRange"),
        (json!({"ttl": "2020-01-01"}), "NotADuration"),
        (json!({"ttl": "***"}), "Masked"),
        (json!({"TTL": "1h"}), "OtherKey"),
        (json!([{"Key": "ttl", "Value": "1h"}, {"Key": "ttl", "Value": "1 year"}]), "UnevenUnit"),
    ] {
        let selected = sweep(&[stack("A").tagged(tags)], json!({"lifetimeTag": "ttl"}));
        let [left] = &selected.excluded[..] else { panic!("chosen with {cause}") };
        assert_eq!((left.problem, left.cause.as_deref()), (Some(Problem::UnreadableLifetime), Some(cause)));
    }
}

#[test]
fn the_date_of_a_stack_that_another_condition_leaves_out_is_no_problem() {
    let stacks = ["mine", "theirs"].map(|team| stack(team).tagged(json!({"team": team, "after": "soon"})));
    let selected = sweep(&stacks, json!({"tags": {"team": "mine"}, "dueTag": "after"}));
    let problems: Vec<_> = selected.excluded.iter().map(|left| left.problem).collect();
    assert_eq!(problems, [Some(Problem::UnreadableDate), None]);
}

#[test]
fn no_tag_is_known_while_a_nested_state_cannot_be_read() {
    let stacks = [stack("A").tagged(json!({"env": "a", "ttl": "1h"})), stack("A~B").with("version", json!(99))];
    for select in [json!({"tags": {"env": "a"}}), json!({"lifetimeTag": "ttl"})] {
        assert_eq!(sweep(&stacks, select).excluded[0].problem, Some(Problem::UnreadableState));
    }
}

#[test]
fn a_stack_that_is_torn_down_in_part_keeps_its_tags_and_its_lifetime() {
    let whole = |name: &str, env: &str, ttl: &str| stack(name).tagged(json!({"env": env, "ttl": ttl}));
    let stacks = [
        stack("Bare").left_of(&whole("Bare", "preview", "3d")),
        whole("Longer", "preview", "1h")
            .left_of(&with_topic(whole("Longer", "preview", "1h"), &json!({"env": "preview", "ttl": "1w"}))),
        whole("Mixed", "preview", "1h")
            .left_of(&with_topic(whole("Mixed", "preview", "1h"), &json!({"env": "prod", "ttl": "1h"}))),
    ];
    let selected = sweep(&stacks, json!({"tags": {"env": "preview"}, "lifetimeTag": "ttl"}));
    assert_eq!(chosen(&selected), ["Bare"]);
    assert_eq!(left(&selected).iter().map(|left| left.1).collect::<Vec<_>>(), ["NotDue", "OtherTags"]);
}

#[test]
fn a_summary_has_no_text_of_a_value() {
    let tags = json!({"env": "preview", "token": "hunter2", "after": "2020-01-01 hunter2"});
    let stored = json!(StateSummary::from_state(&stack("A").tagged(tags).doc(), REGION)).to_string();
    assert!(
        stored.contains("token") && !["preview", "hunter2", "2020-01"].iter().any(|value| stored.contains(value)),
        "{stored}"
    );
}

#[test]
fn a_stack_has_the_owner_that_its_states_agree_on() {
    let owned = |name: &str, owner: &str| stack(name).tagged(json!({"Owner": owner}));
    let stacks = [owned("A", "maria"), stack("A~Plain"), owned("B", "maria"), owned("B~Other", "jo"), owned("C", " ")];
    let selected = sweep(&stacks, json!({"names": ["*"]}));
    assert_eq!(selected.chosen.iter().map(|one| one.owner.as_deref()).collect::<Vec<_>>(), [Some("maria"), None, None]);
}
