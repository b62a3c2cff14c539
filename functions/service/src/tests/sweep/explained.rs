//! A stack that meets the conditions and stays makes a sweep `Partial`, unless someone has decided that it stays.

use ebb_engine::keeps::Kept;
use ebb_model::BucketErrorKind;
use ebb_model::time::days;
use serde_json::{Value, json};

use super::night::{bucket, clean, importing, night, put, stack, topic, with};
use super::{authorize, check, key, read, request, select};
use crate::check::{CheckAnswer, CheckNext};
use crate::testing::{Fixture, T};

fn all() -> Value {
    request(json!({"names": ["*"]}))
}

fn keep(fixture: &Fixture, stack: &str) {
    fixture.put(&format!("ebb/kept/cdkd/{stack}/us-east-1.json"), &json!(Kept::new(T + days(99), "Ana", "demo", T)).to_string());
}

/// These teardowns end with `output`, and everything else is clean.
fn failing(stacks: &'static [&str], output: Value) -> impl Fn(&Value) -> Value {
    move |input| match input["dryRun"] != true && stacks.iter().any(|stack| input["stack"] == *stack) {
        true => output.clone(),
        false => clean(input),
    }
}

fn tagged(mut state: Value, tags: Value) -> Value {
    state["resources"]["Own"]["properties"]["Tags"] = tags;
    state
}

#[tokio::test(start_paused = true)]
async fn a_stack_outside_allow_delete_retained_needs_attention_unless_a_guardrail_holds_it() {
    let fixture = Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "In")]);
    put(&fixture, &[stack("In", 9, &[]), stack("Out", 9, &[]), tagged(stack("Safe", 9, &[]), json!({"ebb:protect": "true"}))]);
    let input = with(with(all(), "deleteData", true.into()), "deleteRetained", true.into());
    let first = night(&fixture, 0, input.clone(), clean).await;
    assert_eq!((first.result(), first.started()), ("Partial", vec!["In"]));
    assert_eq!((&first.entry("Out")["problem"], &first.entry("Safe")["problem"]), (&json!("RetainedNotAllowed"), &Value::Null));
    assert!(first.output["nextStep"].as_str().unwrap().contains("if Out is to stay, keep it"), "{}", first.output);
    keep(&fixture, "Out");
    assert_eq!(night(&fixture, 1, input, clean).await.result(), "NothingToDo");
}

#[tokio::test(start_paused = true)]
async fn a_nested_stack_that_no_parent_lists_needs_attention_before_and_after_its_root_goes() {
    let stray = with(with(stack("Shop~Db", 9, &[]), "parentStack", "Shop".into()), "parentRegion", "us-east-1".into());
    let fixture = bucket(&[stack("Shop", 9, &[]), stray]);
    for (day, started) in [(0, vec!["Shop"]), (1, vec![])] {
        let night = night(&fixture, day, request(json!({"stacks": ["Shop"], "olderThan": "3d"})), clean).await;
        assert_eq!((night.result(), night.started()), ("Partial", started));
        assert_eq!(
            (&night.entry("Shop~Db")["code"], &night.entry("Shop~Db")["problem"]),
            (&json!("NestedChild"), &json!("NeedsTeardown"))
        );
    }
    for (day, select) in [(2, json!({"olderThan": "30d"})), (3, json!({"names": ["*"], "exclude": ["Shop"]}))] {
        assert_eq!(night(&fixture, day, request(select), clean).await.result(), "NothingToDo");
    }
}

#[tokio::test(start_paused = true)]
async fn a_due_state_without_a_region_needs_attention() {
    let (fixture, mut state) = (Fixture::new(), with(stack("Old", 9, &[]), "version", 1.into()));
    state.as_object_mut().unwrap().remove("region");
    fixture.put("cdkd/Old/state.json", &state.to_string());
    let due = night(&fixture, 0, request(json!({"olderThan": "3d"})), clean).await;
    assert_eq!((due.result(), &due.entry("Old")["problem"]), ("Partial", &json!("NeedsTeardown")));
    assert_eq!(night(&fixture, 1, request(json!({"olderThan": "30d"})), clean).await.result(), "NothingToDo");
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_is_due_by_the_tags_of_its_journal_needs_attention() {
    for (date, result) in [("2020-01-01", "Partial"), ("2999-01-01", "NothingToDo")] {
        let fixture = bucket(&[with(stack("New", 9, &[]), "resources", json!({}))]);
        let create = json!({
            "logicalId": "Own", "changeType": "CREATE", "resourceType": "AWS::SNS::Topic", "physicalId": topic("New"),
            "physicalIdRecoveredFromError": true, "attemptedProperties": {"Tags": [{"Key": "until", "Value": date}]},
        });
        let journal = json!({"journalVersion": 1, "segments": [{"failedOperations": [create]}]});
        fixture.put("cdkd/New/us-east-1/rollback-journal.json", &journal.to_string());
        let night = night(&fixture, 0, request(json!({"dueTag": "until"})), clean).await;
        assert_eq!((night.result(), night.teardowns.len()), (result, 0), "{}", night.report);
    }
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_lost_its_tags_to_a_sweep_needs_attention_until_it_is_deployed_again() {
    let fixture = bucket(&[tagged(stack("Shop", 9, &["Elsewhere"]), json!({"until": "2020-01-01"}))]);
    let by = |tag: &str| request(json!({"dueTag": tag}));
    let counts = json!({"deleted": 1, "retained": 0, "skipped": 0, "failed": 1, "blocked": 0});
    night(&fixture, 0, by("until"), failing(&["Shop"], json!({"result": "Partial", "counts": counts}))).await;
    // A `cdkd destroy` that fails writes the state without Ebb's metadata.
    put(&fixture, &[stack("Shop", 0, &[])]);
    let later = night(&fixture, 1, by("until"), clean).await;
    assert_eq!((later.result(), &later.entry("Shop")["problem"], later.teardowns.len()), ("Partial", &json!("NeedsTeardown"), 0));
    assert_eq!(night(&fixture, 2, by("other"), clean).await.result(), "NothingToDo");
    put(&fixture, &[stack("Shop", 0, &["Elsewhere"])]);
    assert_eq!(night(&fixture, 3, by("until"), clean).await.result(), "NothingToDo");
}

#[tokio::test(start_paused = true)]
async fn under_a_limit_stacks_that_failed_go_last_and_take_turns() {
    for input in [request(json!({"names": ["*"], "limit": 1})), with(all(), "totalLimit", 1.into())] {
        let fixture = bucket(&[stack("Full", 9, &[]), stack("Stuck", 8, &[]), stack("Fine", 7, &[])]);
        let mut started = Vec::new();
        for day in 0..5 {
            let ends = failing(&["Full", "Stuck"], json!({"result": "Refused", "refusal": "Guarded"}));
            started.push(night(&fixture, day, input.clone(), ends).await.started().concat());
        }
        assert_eq!(started, ["Full", "Stuck", "Fine", "Full", "Stuck"]);
    }
}

#[tokio::test(start_paused = true)]
async fn what_someone_decides_after_the_choice_leaves_the_sweep_green() {
    for (refusal, result) in [
        ("Kept", "Deleted"),
        ("DeployedAgain", "Deleted"),
        ("DenyStacks", "Deleted"),
        ("BeyondPlan", "Deleted"),
        ("AllowDeleteRetained", "Partial"),
        ("Twin", "Partial"),
        ("PlanNotValid", "Partial"),
    ] {
        let fixture = bucket(&[stack("Api", 9, &["Data"]), stack("Data", 9, &[]), stack("Free", 9, &[])]);
        let night = night(&fixture, 0, all(), failing(&["Api"], json!({"result": "Refused", "refusal": refusal}))).await;
        assert_eq!((night.result(), &night.entry("Data")["result"]), (result, &json!("Blocked")), "{refusal}");
        assert_eq!(night.output["counts"]["spared"] == 1, result == "Deleted");
    }
}

#[tokio::test(start_paused = true)]
async fn warnings_of_the_request_and_of_teardowns_reach_output_and_report() {
    let ends = failing(&["Shop"], json!({"result": "Deleted", "warnings": ["a journal stays"], "more": {"warnings": 2}}));
    let night = night(&bucket(&[stack("Shop", 9, &[])]), 0, request(json!({"names": ["*"], "exclude": ["Gone"]})), ends).await;
    let expected = json!([
        "the exclusion Gone matches no stack",
        "Shop in us-east-1: a journal stays",
        "Shop in us-east-1: its report has 2 more warnings",
    ]);
    assert_eq!((night.result(), &night.output["warnings"], &night.report["warnings"]), ("Deleted", &expected, &expected));
}

#[tokio::test(start_paused = true)]
async fn a_cycle_that_is_larger_than_the_limit_needs_attention() {
    let fixture = bucket(&[stack("A", 9, &["B"]), stack("B", 9, &["A"])]);
    let small = night(&fixture, 0, with(all(), "totalLimit", 1.into()), clean).await;
    assert_eq!(
        (small.result(), &small.entry("A")["code"], &small.entry("B")["problem"]),
        ("Partial", &json!("OverLimit"), &json!("Cycle"))
    );
    assert!(small.entry("A")["reason"].as_str().unwrap().ends_with("a limit of at least 2"));
    assert_eq!(night(&fixture, 1, with(all(), "totalLimit", 2.into()), clean).await.result(), "Deleted");
}

#[tokio::test(start_paused = true)]
async fn a_cycle_with_crossed_imports_names_the_stack_to_tear_down_first() {
    let importers = [importing(stack("A", 9, &[]), "B"), importing(stack("C", 9, &[]), "D")];
    let fixture = bucket(&[&importers[..], &[stack("B", 9, &["C"]), stack("D", 9, &["A"])]].concat());
    let stuck = night(&fixture, 0, all(), clean).await;
    assert_eq!((stuck.result(), &stuck.output["counts"]["problems"]), ("Partial", &json!(4)));
    assert!(
        stuck.entry("C")["reason"].as_str().unwrap().ends_with("Tear A down by itself, with D in goesWith"),
        "{}",
        stuck.report
    );
    assert_eq!(fixture.check(json!({"stack": "A", "confirm": "A", "goesWith": ["D"]})).await.next, CheckNext::Lock);
    fixture.bucket.memory.raw_delete(&key("A"));
    let rest = night(&fixture, 1, all(), clean).await;
    assert_eq!((rest.result(), rest.started()), ("Deleted", vec!["B", "C", "D"]));
}

#[tokio::test(start_paused = true)]
async fn when_a_stack_of_a_cycle_fails_those_that_have_not_begun_stay() {
    let name = |n: usize| format!("S{}", n % 7);
    let fixture = bucket(&Vec::from_iter((0..7).map(|n| stack(&name(n), 9, &[&name(n + 1)]))));
    let night = night(&fixture, 0, all(), failing(&["S0"], json!({"result": "Partial"}))).await;
    assert_eq!((night.result(), night.started()), ("Partial", vec!["S0", "S1", "S2", "S3", "S4"]));
    assert_eq!(night.entry("S5")["message"], "S0 in us-east-1 can only be deleted together with it and is not deleted");
    assert_eq!(night.entry("S6")["result"], "Blocked");
}

/// The check of an execution that a sweep has started, and of one that a person has.
async fn answers(fixture: &Fixture, input: Value) -> [CheckAnswer; 2] {
    let by_hand = fixture.check(input).await;
    let execution = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:20251206T054640000Z-1a2b3c4d-0.1-B";
    [fixture.check_as(execution).await, by_hand]
}

async fn checks(fixture: &Fixture, input: Value) -> [CheckNext; 2] {
    answers(fixture, input).await.map(|answer| answer.next)
}

#[tokio::test(start_paused = true)]
async fn the_goes_with_of_a_sweep_does_not_cover_a_state_that_is_denied_since() {
    let fixture = bucket(&[stack("A", 9, &["B"]), stack("B", 9, &["A"])]);
    fixture.fail(format!("GET {}", key("A")), u32::MAX, BucketErrorKind::Denied);
    assert_eq!(
        checks(&fixture, json!({"stack": "B", "confirm": "B", "goesWith": ["A"]})).await,
        [CheckNext::Refuse, CheckNext::Lock]
    );
}

#[tokio::test(start_paused = true)]
async fn goes_with_never_counts_an_importer_as_gone() {
    let fixture = bucket(&[importing(stack("A", 9, &["B"]), "B"), stack("B", 9, &[])]);
    let [in_sweep, by_hand] = answers(&fixture, json!({"stack": "B", "dryRun": true, "goesWith": ["A"]})).await;
    assert_eq!(by_hand.output.unwrap()["result"], "ActiveImports");
    assert_eq!(in_sweep.output.unwrap()["result"], "ActiveImports");
    assert_eq!(checks(&fixture, json!({"stack": "B", "confirm": "B", "goesWith": ["A"]})).await, [CheckNext::Refuse; 2]);
}

#[tokio::test(start_paused = true)]
async fn an_account_that_hangs_after_the_choice_costs_only_its_own_stacks() {
    let fixture = Fixture::with(&[("EBB_ALLOWED_TARGET_ROLES", "*,arn:aws:iam::123456789012:role/*")]);
    for (prefix, name) in [("one", "A"), ("one", "B"), ("two", "C"), ("two", "D")] {
        fixture.put(&format!("{prefix}/{name}/us-east-1/state.json"), &stack(name, 9, &[]).to_string());
    }
    let account = |prefix| json!({"account": "123456789012", "roleArn": "arn:aws:iam::123456789012:role/t", "prefix": prefix});
    let input = with(with(all(), "accounts", json!([account("one"), account("two")])), "totalLimit", 2.into());
    let sweep = read(&fixture, input).await.sweep.unwrap();
    let selected = [select(&fixture, &sweep, 0).await, select(&fixture, &sweep, 1).await];
    *fixture.bucket.rules.hanging.lock().unwrap() = Some(format!("GET {}", sweep.selection_key(0)));
    let authorized = authorize(&fixture, &sweep, &selected).await;
    assert_eq!(Vec::from_iter(authorized.groups.iter().map(|group| group.location)), [1]);
    let output =
        &check(&fixture, json!({"action": "summarize", "sweep": authorized.sweep, "selected": selected})).await["output"];
    assert_eq!(
        (&output["result"], &output["unreadable"], &output["stacks"][0]["stack"]),
        (&json!("Partial"), &json!(1), &json!("C"))
    );
}
