use ebb_model::request::context::RequestContext;
use ebb_model::request::name_of_command;
use ebb_model::{Instant, RunError, RunResult};
use serde_json::{Value, json};

use super::*;
use crate::sweep::{Sweep, SweepRequest};

fn parse(input: &Value) -> Result<Vec<Location>, RunError> {
    SweepRequest::parse(&input.to_string())?.locations("cdkd")
}

#[track_caller]
fn run_error(input: &Value) -> String {
    let run_error = parse(input).expect_err("refused");
    assert_eq!(run_error.run_result, RunResult::InvalidRequest);
    run_error.message
}

fn with(field: &str, value: Value) -> Value {
    let mut request: Value = serde_json::from_str(EXAMPLE).unwrap();
    request[field] = value;
    request
}

fn selecting(select: Value) -> Value {
    with("select", select)
}

#[test]
fn the_example_is_a_sweep() {
    let request = SweepRequest::parse(EXAMPLE).unwrap();
    let location = &request.locations("cdkd").unwrap()[0];
    assert_eq!((request.name.as_str(), request.dry_run, location.prefix.as_str()), ("old-previews", false, "cdkd"));
    assert_eq!((location.select.names.as_slice(), location.select.older_than), (&["Preview-*".to_owned()][..], Some(72 * 3600)));
}

#[test]
fn a_whole_sweep_is_read() {
    let request = json!({
        "name": "n", "dryRun": true, "prefix": "p", "lockWait": 60, "deleteData": true,
        "accounts": [
            {"account": "210987654321", "roleArn": "arn:aws:iam::210987654321:role/ebb-target", "externalId": "team", "regions": ["eu-west-1"],
             "bucket": "states", "prefix": "q"},
            {"account": "310987654321", "roleArn": "arn:aws:iam::310987654321:role/ebb-target", "select": {"stacks": ["A"], "limit": 2}},
        ],
        "select": {"names": ["Dev?"], "regions": ["us-east-1"], "dueTag": "teardown-after", "exclude": ["Dev1"], "olderThan": "90min"},
    });
    let request = SweepRequest::parse(&request.to_string()).unwrap();
    assert_eq!((request.dry_run, request.options.lock_wait, request.options.delete_data), (true, 60, true));
    let [first, second] = &request.locations("cdkd").unwrap()[..] else { panic!("two locations") };
    assert_eq!((first.prefix.as_str(), first.bucket.as_deref(), second.prefix.as_str()), ("q", Some("states"), "p"));
    assert_eq!(first.target.as_ref().unwrap().external_id.as_deref(), Some("team"));
    assert_eq!((first.select.regions.as_slice(), first.select.older_than), (&["eu-west-1".to_owned()][..], Some(5400)));
    assert_eq!(
        (first.select.due_tag.as_deref(), first.select.exclude.as_slice()),
        (Some("teardown-after"), &["Dev1".to_owned()][..])
    );
    assert_eq!(
        (second.select.stacks.as_slice(), second.select.limit, second.select.names.len()),
        (&["A".to_owned()][..], Some(2), 0)
    );
    assert_eq!(second.select.exclude, ["Dev1"], "an account's own `select` drops no exclusion");
}

#[test]
fn a_sweep_needs_its_name_a_second_time() {
    for confirm in ["Old-previews", "", "Preview-*"] {
        assert!(
            run_error(&with("confirm", json!(confirm)))
                .contains(r#"`confirm` is not the sweep's name. To delete, add "confirm": "old-previews""#)
        );
    }
    let mut without: Value = serde_json::from_str(EXAMPLE).unwrap();
    without.as_object_mut().unwrap().remove("confirm");
    assert!(run_error(&without).contains("`confirm` is missing"));
    without["dryRun"] = true.into();
    assert!(SweepRequest::parse(&without.to_string()).unwrap().dry_run);
}

/// Such a sweep would choose every stack.
#[test]
fn a_selection_without_a_condition_is_refused() {
    for select in [json!({}), json!({"regions": ["us-east-1"]}), json!({"exclude": ["A"]}), json!({"limit": 3})] {
        assert!(run_error(&selecting(select)).starts_with("`select` chooses every stack"));
    }
    let accounts = json!([{"account": "210987654321", "roleArn": "arn:aws:iam::210987654321:role/t", "select": {}}]);
    assert!(run_error(&with("accounts", accounts)).starts_with("`accounts[0].select` chooses every stack"));
}

#[test]
fn every_bad_field_is_named_with_what_to_write_instead() {
    for (input, expected) in [
        (json!({}), "the input is empty. The smallest one is {"),
        (json!({"Comment": "Insert your JSON here"}), "the input is empty"),
        (json!({"stack": "A", "confirm": "A"}), "this is the input of a teardown of one stack"),
        (json!({"select": {"names": ["*"]}}), "`name` is missing"),
        (with("name", json!("")), "`name` must be 1 to 64"),
        (with("name", json!("a b")), "`name` must be 1 to 64"),
        (with("name", json!(7)), "`name` must be a string"),
        (json!({"name": "a", "confirm": "a"}), "`select` is missing"),
        (with("allowNestedChild", json!(true)), "`allowNestedChild` is not possible in a sweep"),
        (with("dryrun", json!(true)), "`dryrun` is not a field here; did you mean `dryRun`?"),
        (with("lockWait", json!(-1)), "`lockWait` must be a whole number that is not negative"),
        (with("bucket", json!("S3")), "`bucket` is not a bucket's name"),
        (with("prefix", json!("ebb/x")), "`prefix` is Ebb's own folder"),
        (selecting(json!("*")), "`select` must be an object"),
        (selecting(json!({"name": ["*"]})), "`select.name` is not a field here; did you mean `names`?"),
        (selecting(json!({"names": "*"})), "`select.names` must be a list with at least one element"),
        (selecting(json!({"names": []})), "`select.names` must be a list with at least one element"),
        (selecting(json!({"names": [7]})), "`select.names[0]` must be a string"),
        (selecting(json!({"names": ["a{b,c}"]})), "`select.names` has an element that is not a pattern"),
        (selecting(json!({"names": [""]})), "`select.names` has an element that is not a pattern"),
        (
            selecting(json!({"stacks": ["Preview-*"]})),
            "`select.stacks` has an element that is not a stack's name; patterns belong in `names`",
        ),
        (
            selecting(json!({"stacks": ["A"], "regions": ["Oregon"]})),
            "`select.regions` has an element that is not a region's name",
        ),
        (selecting(json!({"stacks": ["A"], "limit": 0})), "`select.limit` must be from 1 to 500"),
        (selecting(json!({"dueTag": " "})), "`select.dueTag` is not a tag's key"),
        (selecting(json!({"lifetimeTag": ""})), "`select.lifetimeTag` is not a tag's key"),
        (selecting(json!({"lifetimeTag": "a", "dueTag": "a"})), "`select.lifetimeTag` is the same as `dueTag`"),
        (selecting(json!({"names": ["*"], "tags": {}})), "`select.tags` must be an object with at least one member"),
        (selecting(json!({"tags": ["env=a"]})), "`select.tags` must be an object"),
        (selecting(json!({"tags": {"pr": 7}})), "`select.tags.pr` must be a string"),
        (selecting(json!({"tags": {"env": "pre*"}})), "`select.tags.env` must be a whole value"),
        (selecting(json!({"tags": {"": "a"}})), "`select.tags` has a name that is not a tag's key"),
        (with("accounts", json!({})), "`accounts` must be a list"),
        (with("accounts", json!([])), "`accounts` must be a list"),
        (with("accounts", json!([{}])), "`accounts[0].account` is missing"),
        (with("accounts", json!([{"account": 1, "roleArn": "x"}])), "`accounts[0].account` must be a string"),
        (with("accounts", json!([{"account": "12", "roleArn": "x"}])), "`accounts[0].account` is not an account's id"),
        (with("accounts", json!([{"account": "210987654321"}])), "`accounts[0].roleArn` is missing"),
        (with("accounts", json!([{"account": "210987654321", "roleArn": "x"}])), "`accounts[0].roleArn` is not a role's ARN"),
        (
            with("accounts", json!([{"account": "210987654321", "roleArn": "arn:aws:iam::310987654321:role/t"}])),
            "`accounts[0].roleArn` is a role of another account than `account` says",
        ),
    ] {
        let message = run_error(&input);
        assert!(message.starts_with(expected), "{message}");
    }
    for age in ["", "72", "h", "m", "-1h", "90s", "0h", "521w", "99999999999h"] {
        assert!(run_error(&selecting(json!({"olderThan": age}))).starts_with("`select.olderThan` must be "), "{age}");
    }
    let mut both = with("accounts", json!([{"account": "210987654321", "roleArn": "arn:aws:iam::210987654321:role/t"}]));
    both["target"] = json!({"roleArn": "arn:aws:iam::210987654321:role/t"});
    assert!(run_error(&both).starts_with("`target` cannot be combined with `accounts`"));
}

/// The sweep's `select` may only exclude, when each account says what it wants.
#[test]
fn exclusions_alone_are_enough_beside_accounts_with_conditions() {
    let account =
        |select: Value| json!([{"account": "210987654321", "roleArn": "arn:aws:iam::210987654321:role/t", "select": select}]);
    let mut request = selecting(json!({"exclude": ["Prod-*"]}));
    request["accounts"] = account(json!({"names": ["*"], "exclude": ["Demo"]}));
    assert_eq!(parse(&request).unwrap()[0].select.exclude, ["Demo", "Prod-*"]);
}

/// Two entries that could choose one stack would both tear it down.
#[test]
fn two_accounts_with_the_same_location_are_refused_and_named() {
    let entry = |account: &str| json!({"account": account, "roleArn": format!("arn:aws:iam::{account}:role/t")});
    let (other, one) = (entry("310987654321"), entry("210987654321"));
    let and = |field: &str, value: Value| {
        let mut entry = one.clone();
        entry[field] = value;
        entry
    };
    let roster = |second: Value| with("accounts", json!([other, one, second]));
    let expected = "`accounts[1]` and `accounts[2]` have the same bucket and prefix of one account";
    let role = json!("arn:aws:iam::210987654321:role/another");
    for second in [one.clone(), and("roleArn", role), and("prefix", json!("cdkd")), and("regions", json!(["us-east-1"]))] {
        assert!(run_error(&roster(second.clone())).starts_with(expected), "{second}");
    }
    for second in [and("bucket", json!("states")), and("prefix", json!("team")), entry("410987654321")] {
        assert_eq!(parse(&roster(second)).unwrap().len(), 3);
    }
    let split = |second: &[&str]| {
        with("accounts", json!([and("regions", json!(["us-east-1", "us-west-2"])), and("regions", json!(second))]))
    };
    assert_eq!(parse(&split(&["eu-west-1"])).unwrap().len(), 2);
    assert!(run_error(&split(&["eu-west-1", "us-west-2"])).starts_with("`accounts[0]` and `accounts[1]` have the same bucket"));
}

/// Who writes `3M` may mean months, and `3m` would delete a stack that is an hour old.
#[test]
fn an_age_takes_words_and_no_error_proposes_minutes_by_their_letter() {
    let age = |age: &str| parse(&selecting(json!({"olderThan": age}))).map(|locations| locations[0].select.older_than);
    assert_eq!(["3min", "3 minutes", "3 days"].map(|text| age(text).unwrap()), [Some(180), Some(180), Some(259_200)]);
    assert_eq!(
        age("3m").unwrap_err().message,
        "`select.olderThan` has a unit that could mean minutes or months: write words, such as 90 minutes or 90 days"
    );
    assert!(age("3 months").unwrap_err().message.ends_with("write days or weeks, such as 90 days"));
}

#[test]
fn the_total_limit_also_limits_each_account() {
    let mut request = with("totalLimit", 5.into());
    assert_eq!(parse(&request).unwrap()[0].select.limit, Some(5));
    request["select"]["limit"] = 2.into();
    assert_eq!(parse(&request).unwrap()[0].select.limit, Some(2));
}

/// The payload has the common `select` again for each account that has other regions than the one before.
#[test]
fn a_sweep_that_does_not_fit_into_a_payload_is_refused() {
    let stacks: Vec<String> = (0..400).map(|n| format!("S{n}{}", "x".repeat(300))).collect();
    assert!(run_error(&selecting(json!({"stacks": stacks}))).contains("split the sweep"));
    let accounts = |many: u64| -> Value {
        (0..many).map(|n| json!({"account": (100_000_000_000 + n).to_string(), "roleArn": format!("arn:aws:iam::{}:role/t", 100_000_000_000 + n), "regions": [format!("us-east-{}", n % 2 + 1)]})).collect()
    };
    let names: Vec<String> = (0..40).map(|n| format!("Team-{n}-preview-*")).collect();
    let mut request = selecting(json!({"names": names}));
    request["accounts"] = accounts(100);
    assert!(run_error(&request).contains("split the sweep"));
    request["accounts"] = accounts(40);
    assert_eq!(parse(&request).unwrap().len(), 40);
}

#[test]
fn a_notice_is_given_beside_the_request_and_never_for_a_dry_run() {
    let begin = |request: &Value, hours: Value| {
        let input = json!({"noticeHours": hours, "request": request});
        SweepRequest::parse(&input.to_string())
            .and_then(|request| super::super::Sweep::begin(request, "arn", Instant::from_millis(1), "cdkd"))
    };
    let request: Value = serde_json::from_str(EXAMPLE).unwrap();
    assert_eq!(begin(&request, 24.into()).unwrap().notice_until, Some(Instant::from_millis(86_400_001)));
    assert_eq!(begin(&request, 0.into()).unwrap().notice_until, None);
    assert_eq!(begin(&with("dryRun", true.into()), 24.into()).unwrap().notice_until, None);
    assert!(begin(&request, 169.into()).unwrap_err().message.contains("`noticeHours` must be at most 168"));
    assert!(run_error(&with("noticeHours", 24.into())).contains("noticeHours"));
}

#[test]
fn a_sweep_with_a_notice_has_its_caller() {
    let mut input = json!({"noticeHours": 2, "request": {"name": "old", "confirm": "old", "select": {"names": ["Dev-*"]}}});
    RequestContext::add_caller(&mut input, "li");
    let request = SweepRequest::parse(&input.to_string()).unwrap();
    let sweep = Sweep::begin(
        request,
        &format!("arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:{}", name_of_command("old", 7)),
        Instant::from_millis(1),
        "cdkd",
    )
    .unwrap();
    assert_eq!(sweep.caller.as_deref(), Some("li"));
}

#[test]
fn a_sweep_names_no_resources_but_can_delete_retained_ones() {
    let sweep = |field: &str, value: Value| {
        let input = json!({"name": "n", "confirm": "n", "select": {"names": ["*"]}, "deleteData": true, field: value});
        SweepRequest::parse(&input.to_string())
    };
    for field in ["retainResources", "confirmResources"] {
        let message = sweep(field, json!(["Table"])).unwrap_err().message;
        assert!(message.starts_with(&format!("`{field}` is not possible in a sweep")), "{message}");
    }
    let given: Vec<String> = sweep("deleteRetained", json!(true)).unwrap().options.given().map(|(name, _)| name).collect();
    assert_eq!(given, ["deleteData", "deleteRetained"]);
}
