use proptest::prelude::*;
use serde_json::{Value, json};

use super::*;
use crate::{RunResult, is_region, is_stack_name};

fn run_error(input: &str) -> String {
    let run_error = Request::parse(input).expect_err(input);
    assert_eq!(run_error.run_result, RunResult::InvalidRequest, "{input}");
    run_error.message
}

/// A valid request with one field set.
fn with(field: &str, value: Value) -> String {
    let mut request = json!({"stack": "OrdersApi", "confirm": "OrdersApi"});
    request[field] = value;
    request.to_string()
}

#[test]
fn the_smallest_request_is_valid_and_sets_no_option() {
    let request = Request::parse(EXAMPLE).unwrap();
    assert_eq!((request.stack.as_str(), request.region.as_deref(), request.dry_run), ("OrdersApi", Some("us-west-2"), false));
    assert_eq!((request.bucket, request.prefix, request.target), (None, None, None));
    assert_eq!((request.options, request.expected_last_modified), (Options::default(), None));
}

#[test]
fn every_field_is_read() {
    let request = Request::parse(
        r#"{"stack": "A~B1", "region": "us-gov-west-1", "confirm": "A~B1", "dryRun": false, "bucket": "my.bucket-1", "prefix": "",
            "target": {"roleArn": "arn:aws-cn:iam::123456789012:role/teams/ebb-target", "externalId": "a/b"},
            "removeProtection": true, "deleteData": true, "skipGuarded": true, "skipFinalSnapshot": true, "deleteLogs": true,
            "allowNestedChild": true, "trustRegion": true, "purgeEvents": true, "lockWait": 86400, "expectedLastModified": 1786786212123,
            "resourceTimeout": "45m",
            "AWS_STEP_FUNCTIONS_STARTED_BY_EXECUTION_ID": "arn:aws:states:us-east-1:123456789012:execution:sweep:1"}"#,
    )
    .unwrap();
    assert_eq!(request.prefix.as_deref(), Some(""), "an empty prefix is not a missing prefix");
    assert_eq!(request.target.as_ref().and_then(|t| t.external_id.as_deref()), Some("a/b"));
    assert_eq!(
        request.options,
        Options {
            made_within: None,
            pull_request: None,
            remove_protection: true,
            delete_data: true,
            delete_retained: false,
            delete_logs: true,
            only_leftovers: None,
            skip_guarded: true,
            skip_final_snapshot: true,
            allow_nested_child: true,
            trust_region: true,
            purge_events: true,
            lock_wait: 86_400,
            resource_timeout: ResourceTimeout(vec!["45m".to_owned()]),
        }
    );
    assert_eq!(request.expected_last_modified, Some(Instant::from_millis(1_786_786_212_123)));
    assert!(!format!("{request:?}").contains("a/b"), "Debug shows no external id");
}

/// Every file of `events/` that starts a teardown is a valid request.
#[test]
fn the_example_inputs_are_valid_requests() {
    for input in [
        include_str!("../../../../events/teardown.json"),
        include_str!("../../../../events/dry-run.json"),
        include_str!("../../../../events/scheduled.json"),
        include_str!("../../../../events/cross-account.json"),
        include_str!("../../../../events/with-options.json"),
    ] {
        Request::parse(input).expect(input);
    }
}

/// Text from a chat or a page can contain invisible characters.
#[test]
fn an_invisible_character_in_a_fields_name_is_shown() {
    let message = run_error(&with("dryRun\u{200b}", json!(true)));
    assert_eq!(message, r"`dryRun\u{200b}` is not a field here; did you mean `dryRun`?");
    let message = run_error(r#"{"stack": "A", "confirm": "A", "st\u0430ck": "B"}"#);
    assert!(message.starts_with(r"`st\u{430}ck` is not a field"), "{message}");
}

#[test]
fn the_error_for_a_long_stack_name_has_the_limit() {
    let message = run_error(&with("stack", json!("S".repeat(513))));
    assert!(message.starts_with("`stack` is not a stack's name") && message.contains("512 characters at most"), "{message}");
    let longest = "S".repeat(512);
    assert!(Request::parse(&json!({"stack": longest, "confirm": longest}).to_string()).is_ok());
}

/// The console's default input is `{"Comment": …}`.
#[test]
fn the_error_for_an_empty_input_has_an_example() {
    for input in ["{}", r#"{"Comment": "Insert your JSON here"}"#, "null", "[]", "7", r#""OrdersApi""#, ""] {
        assert!(run_error(input).contains(EXAMPLE), "{input}");
    }
    assert!(run_error(r#"{"confirm": "OrdersApi"}"#).contains(EXAMPLE));
}

#[test]
fn a_syntax_error_has_its_line_and_nothing_of_the_text() {
    assert_eq!(run_error("{\n  \"stack\": \"hunter2\",\n}"), "the input is not JSON: trailing comma at line 3 column 1");
    assert_eq!(run_error("// hunter2\n{}"), "the input is not JSON: expected value at line 1 column 1");
}

#[test]
fn an_unknown_field_is_named_with_the_nearest_known_one() {
    for (field, near) in [
        ("dryrun", "dryRun"),
        ("dry_run", "dryRun"),
        ("Stack", "stack"),
        ("stackName", "stack"),
        ("removeProtecton", "removeProtection"),
        ("skipSnapshot", "skipFinalSnapshot"),
        ("lockwait", "lockWait"),
        ("expectedLastModifed", "expectedLastModified"),
        ("regions", "region"),
        ("comment", "Comment"),
        ("if_exists", "ifExists"),
    ] {
        let message = run_error(&with(field, json!(true)));
        assert_eq!(message, format!("`{field}` is not a field here; did you mean `{near}`?"));
    }
    assert!(run_error(&with("zzz", json!(true))).contains("the fields are removeProtection, deleteData"));
    let message = run_error(&with("target", json!({"roleARN": "x"})));
    assert_eq!(message, "`target.roleARN` is not a field here; did you mean `roleArn`?");
    assert!(run_error(r#"{"stack":"A","stack":"B","confirm":"B"}"#).contains("`stack` is given twice"));
}

#[test]
fn a_wrong_type_names_the_field_and_what_it_must_be() {
    const WHOLE: &str = "must be a whole number that is not negative, without quotes";
    for (field, value, expected) in [
        ("stack", json!(7), "`stack` must be a string"),
        ("region", json!(null), "`region` must be a string"),
        ("prefix", json!(["x"]), "`prefix` must be a string"),
        ("confirm", json!(true), "`confirm` must be a string"),
        ("dryRun", json!("true"), "`dryRun` must be true or false, without quotes"),
        ("deleteData", json!(1), "`deleteData` must be true or false, without quotes"),
        ("lockWait", json!("60"), &format!("`lockWait` {WHOLE}")),
        ("lockWait", json!(86_401), "`lockWait` must be at most 86400 seconds"),
        ("expectedLastModified", json!("2026-08-15"), &format!("`expectedLastModified` {WHOLE}")),
        ("target", json!("arn"), "`target` must be an object"),
        ("target", json!({"roleArn": {}}), "`target.roleArn` must be a string"),
        ("target", json!({}), "`target.roleArn` is missing"),
    ] {
        assert_eq!(run_error(&with(field, value)), expected);
    }
}

#[test]
fn invalid_names_are_refused_and_not_repeated_in_the_error() {
    let long = "a".repeat(600);
    for stack in ["", ".", "..", "a//b", "a\nb", "1a", "a_b", "~a", "a~", "a~~b", "a~b-c", "é", long.as_str()] {
        assert!(!is_stack_name(stack), "{stack}");
        let message = run_error(&json!({"stack": stack, "confirm": stack}).to_string());
        assert!(
            message.starts_with("`stack` is not a stack's name") && (stack.len() < 3 || !message.contains(stack)),
            "{message}"
        );
    }
    for region in
        ["", "..", "us-west-2/x", "US-WEST-2", "us-west", "us-2", "uswest2", "us-west-22", "us--west-2", "us-west-2 ", "..-a-1"]
    {
        assert!(!is_region(region), "{region}");
        assert!(run_error(&with("region", json!(region))).starts_with("`region` is not"), "{region}");
    }
    for region in ["us-west-2", "eu-central-1", "us-gov-east-1", "us-iso-east-1", "mx-central-1", "eusc-de-east-1"] {
        assert!(is_region(region), "{region}");
    }
    for prefix in ["ebb", "ebb/", "ebb/runs", "a\u{1}", "a\u{7f}"] {
        assert!(run_error(&with("prefix", json!(prefix))).starts_with("`prefix` "), "{prefix}");
    }
    for prefix in ["", "ebbs", "team/cdkd", "/x", "..", "é"] {
        Request::parse(&with("prefix", json!(prefix))).expect(prefix);
    }
    for bucket in ["", "ab", "Bucket", "a/b", "-ab", "arn:aws:s3:::x"] {
        assert!(run_error(&with("bucket", json!(bucket))).starts_with("`bucket` is not"), "{bucket}");
    }
    for arn in [
        "",
        "arn:aws:iam::123456789012:user/x",
        "arn:aws:iam::12345678901:role/x",
        "arn:aws:iam::123456789012:role/",
        "arn:aws:iam::123456789012:role/x:role/y",
        "arn:gcp:iam::123456789012:role/x",
        "arn:aws:iam::123456789012:role/*",
    ] {
        let message = run_error(&with("target", json!({"roleArn": arn})));
        assert!(message.starts_with("`target.roleArn` is not"), "{arn}");
    }
    assert!(
        run_error(&with("target", json!({"roleArn": "arn:aws:iam::123456789012:role/x", "externalId": "a b"})))
            .contains("externalId")
    );
    for wait in [json!(-1), json!(1.5), json!(86_401), json!(1e30)] {
        assert!(run_error(&with("lockWait", wait)).starts_with("`lockWait` must be"));
    }
    for written in [json!(-1), json!(1.5), json!(9_007_199_254_740_992u64), json!(1e30)] {
        assert!(run_error(&with("expectedLastModified", written)).starts_with("`expectedLastModified` must be"));
    }
}

/// CDK shows such paths, but cdkd shows the stack's name.
#[test]
fn the_error_for_a_cdk_path_has_the_stacks_name() {
    let message = run_error(&json!({"stack": "Dev/Api", "confirm": "Dev/Api"}).to_string());
    assert_eq!(message, "`stack` is a path in a CDK app; the stack's name is Dev-Api");
}

/// A value can be a secret in the wrong field.
#[test]
fn no_error_shows_a_value() {
    for (field, value) in [
        ("region", json!("hunter2")),
        ("deleteData", json!("hunter2")),
        ("lockWait", json!("hunter2")),
        ("confirm", json!("hunter2")),
        ("target", json!({"roleArn": "hunter2"})),
        ("target", json!({"roleArn": "arn:aws:iam::123456789012:role/x", "externalId": "hunter2 !"})),
        ("target", json!(["hunter2"])),
    ] {
        let message = run_error(&with(field, value));
        assert!(message.starts_with(&format!("`{field}")) && !message.contains("hunter2"), "{message}");
    }
}

#[test]
fn a_teardown_needs_the_stacks_name_a_second_time() {
    assert!(
        run_error(r#"{"stack": "A"}"#)
            .contains(r#"`confirm` is missing. It must be the stack's name. To delete, add "confirm": "A""#)
    );
    for confirm in ["B", "a", "A ", ""] {
        let message = run_error(&json!({"stack": "A", "confirm": confirm}).to_string());
        assert!(message.contains("`confirm` is not the stack's name"), "{message}");
    }
    assert!(run_error(r#"{"stack": "A", "dryRun": false}"#).contains("`confirm` is missing"));
    assert!(Request::parse(r#"{"stack": "A", "dryRun": true}"#).unwrap().dry_run);
}

/// The EventBridge rule puts the event's detail into a separate object, so that the detail cannot set the account.
#[test]
fn an_event_is_read_with_the_account_that_it_came_from() {
    let parse_event = |by: Value, request: Value| Request::parse(&json!({"requestedBy": by, "request": request}).to_string());
    let valid = json!({"stack": "A", "region": "us-west-2", "confirm": "A"});
    let request = parse_event(json!("210987654321"), valid.clone()).unwrap();
    assert_eq!((request.requested_by.as_deref(), request.stack.as_str()), (Some("210987654321"), "A"));
    assert_eq!(Request::parse(&valid.to_string()).unwrap().requested_by, None);

    for by in [json!(null), json!(210_987_654_321u64), json!("210"), json!("")] {
        assert!(parse_event(by, valid.clone()).unwrap_err().message.starts_with("`requestedBy` "));
    }
    let mut forged = valid.clone();
    forged["requestedBy"] = "123456789012".into();
    assert!(parse_event(json!("210987654321"), forged.clone()).unwrap_err().message.starts_with("`requestedBy` is not a field"));
    assert!(run_error(&forged.to_string()).starts_with("`requestedBy` is not a field"));
    let beside = json!({"requestedBy": "210987654321", "request": valid, "stack": "B"});
    assert!(run_error(&beside.to_string()).starts_with("`stack` is not a field"));
    assert!(parse_event(json!("210987654321"), json!("A")).unwrap_err().message.starts_with("the input is not an object"));
    assert!(parse_event(json!("210987654321"), json!({})).unwrap_err().message.starts_with("the input is empty"));
    let nested = json!({"requestedBy": "210987654321", "request": {"requestedBy": "1", "request": {}}});
    assert!(Request::parse(&nested.to_string()).is_err());
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 256, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn any_text_can_be_read(input in "\\PC{0,80}|[\\[\\]{}\":,a-z0-9 ]{0,80}") {
        let _ = Request::parse(&input);
    }

    #[test]
    fn a_changed_request_is_read_or_refused(at in 0usize..200, with in any::<char>(), cut in 0usize..6) {
        let input = include_str!("../../../../events/with-options.json");
        let mut chars: Vec<char> = input.chars().collect();
        let at = at.min(chars.len() - 1);
        chars.splice(at..(at + cut).min(chars.len()), [with]);
        let input: String = chars.into_iter().collect();
        match Request::parse(&input) {
            Ok(request) => prop_assert!(is_stack_name(&request.stack)),
            Err(run_error) => prop_assert_eq!(run_error.run_result, RunResult::InvalidRequest),
        }
    }
}

#[test]
fn a_deep_input_does_not_exhaust_the_stack() {
    let bomb = format!(r#"{{"stack":{}{}}}"#, "[".repeat(200_000), "]".repeat(200_000));
    assert_eq!(run_error(&bomb), "`stack` must be a string");
}

#[test]
fn the_error_for_a_path_in_a_cdk_app_has_the_name_of_the_stack() {
    let message = run_error(r#"{"stack": "Dev/Api", "dryRun": true}"#);
    assert_eq!(message, "`stack` is a path in a CDK app; the stack's name is Dev-Api");
}

#[test]
fn only_leftovers_is_a_boolean_or_a_time_and_never_null() {
    let parse = |value: &str| Request::parse(&format!(r#"{{"stack": "S", "confirm": "S", "onlyLeftovers": {value}}}"#));
    let only = |value: &str| parse(value).unwrap().options.only_leftovers;
    assert_eq!((only("true"), only("false")), (Some(super::OnlyLeftovers::All), None));
    assert_eq!(only(r#""2026-11-30T18:00:00Z""#), Some(super::OnlyLeftovers::Before(Instant::from_millis(1_796_061_600_000))));
    for wrong in ["null", "1", r#""true""#, r#""2026-11-30""#, "[]"] {
        assert!(parse(wrong).unwrap_err().message.starts_with("`onlyLeftovers` must be true, or a time"), "{wrong}");
    }
}

#[test]
fn advice_after_a_run_with_dates_does_not_delete_more_than_that_run() {
    let mut input = json!({"stack": "S", "confirm": "S", "onlyLeftovers": true, "deleteData": true, "deleteRetained": true});
    assert!(Request::from_json(&input).options.delete_retained);
    input["madeWithin"] = json!({"from": 1, "until": 2});
    let run = crate::Run { options: Request::parse(&input.to_string()).unwrap().options, ..Default::default() };
    for advised in [Request::from_json(&input), run.request()] {
        assert_eq!(advised.options.in_use(), [crate::RequestOption::OnlyLeftovers]);
    }
}
