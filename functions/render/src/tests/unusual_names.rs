//! Tests with unusual names and ids that S3 and AWS allow. Ebb reads or refuses them, and never changes them.

use ebb_model::cdkd::keys::{StateKey, parse_state_key};
use ebb_model::id::names::{check_prefix, is_bucket_name, is_role_arn};
use ebb_model::{ExecutionArn, Instant, StackKey, StackRef, is_region, is_stack_name, run_id, text};
use proptest::prelude::*;

/// Unusual parts of a key. S3 allows all characters; only a slash ends a part.
const PARTS: [&str; 14] = [
    "S~Child",
    "S~A~B",
    "with space",
    " led",
    "a|b",
    "100%",
    "%2F",
    "a%2Fb",
    "quo\"te'",
    "a+b",
    "ünïcode-日本語",
    "-._~!*'()",
    "..",
    "\u{202e}x",
];

fn config(cases: u32) -> ProptestConfig {
    ProptestConfig { cases, failure_persistence: None, ..ProptestConfig::default() }
}

/// Checks that a key gives back its stack and its region.
fn check_key(prefix: &str, stack: &str, region: &str) {
    let key = StackKey::new(prefix, stack, region);
    let named = StateKey::Regional(StackRef { stack: stack.into(), region: region.into() });
    assert_eq!(parse_state_key(prefix, &key.state()), Some(named), "{}", key.state());
    assert_eq!(parse_state_key(prefix, &key.legacy_state()), Some(StateKey::Legacy(stack.into())), "{}", key.legacy_state());
    for other in [
        key.lock(),
        key.legacy_lock(),
        key.rollback_journal(),
        key.create_tokens(),
        key.stack_instance(),
        key.pending_moves(),
        key.events("r"),
        key.events_index(),
        key.run_record("r"),
    ] {
        assert_eq!(parse_state_key(prefix, &other), None, "{other}");
    }
}

#[test]
fn unusual_names_can_be_read_from_keys() {
    for prefix in ["cdkd", "", "a/b", "a//b/", "%2F", "ünï cöde"] {
        for part in PARTS {
            check_key(prefix, part, "us-east-1");
            check_key(prefix, "S", part);
        }
    }
}

#[test]
fn two_stacks_never_share_an_object() {
    let mut keys = std::collections::BTreeSet::new();
    for (stack, region) in PARTS.iter().flat_map(|stack| PARTS.map(|region| (*stack, region))) {
        let key = StackKey::new("cdkd", stack, region);
        for name in [key.state(), key.lock(), key.run_record("r"), key.report_json("r"), key.report_html("r"), key.events("r")] {
            assert!(keys.insert(name.clone()), "{name}");
        }
    }
}

/// The names that a request accepts need no escaping.
#[test]
fn a_request_cannot_name_an_unusual_stack_or_region() {
    for part in PARTS {
        assert_eq!(is_stack_name(part), matches!(part, "S~Child" | "S~A~B"), "{part}");
        assert!(!is_region(part) && !is_bucket_name(part) && !is_role_arn(part), "{part}");
    }
}

proptest! {
    #![proptest_config(config(512))]

    #[test]
    fn any_key_can_be_read(prefix in "\\PC{0,6}", key in "[/a-c_.]{0,6}|\\PC{0,40}|cdkd/\\PC{0,10}/\\PC{0,10}/state\\.json") {
        for prefix in [prefix.as_str(), "cdkd", ""] {
            match parse_state_key(prefix, &key) {
                Some(StateKey::Regional(at)) => prop_assert_eq!(StackKey::new(prefix, &at.stack, &at.region).state(), &*key),
                Some(StateKey::Legacy(stack)) => prop_assert_eq!(StackKey::new(prefix, &stack, "r").legacy_state(), &*key),
                None => {}
            }
        }
    }

    #[test]
    fn any_stack_and_region_can_be_read_from_a_key(stack in "[^/]{1,12}", region in "[^/]{1,12}") {
        prop_assume!(stack != "_index");
        check_key("cdkd", &stack, &region);
    }

    /// Sanitising must not change the owner. Otherwise a run would not recognise its lock.
    #[test]
    fn any_execution_has_an_owner_that_can_be_shown(arn in "\\PC{0,60}|arn:\\PC{0,9}:states:\\PC{0,9}:\\PC{0,9}:execution:\\PC{0,90}:\\PC{0,300}", at in any::<u64>()) {
        if let Some(execution) = ExecutionArn::parse(&arn) {
            let owner = execution.owner();
            prop_assert!(owner.len() <= 256);
            prop_assert_eq!(text::display(&owner), owner.clone());
            prop_assert_eq!(text::ascii(&owner), owner);
        }
        let id = run_id(&arn, Instant::from_millis(at));
        prop_assert!(id.len() <= 40 && id.chars().all(|c| c.is_ascii_alphanumeric() || c == '-'), "{id}");
    }

    #[test]
    fn any_text_can_be_checked_as_a_name(name in "\\PC{0,80}|arn:aws:iam::123456789012:role/\\PC{0,30}|[a-z]{2}(-[a-z]{0,6}){0,4}-?[0-9]{0,2}") {
        let _ = (is_stack_name(&name), is_bucket_name(&name), check_prefix(&name));
        if is_region(&name) || is_role_arn(&name) {
            prop_assert!(name.is_ascii() && !name.contains(char::is_whitespace));
        }
        for shown in [text::display(&name), text::ascii(&name), text::cut(&name, 7)] {
            prop_assert!(shown.len() <= text::MAX_TEXT && !shown.contains('\n'));
        }
    }
}
