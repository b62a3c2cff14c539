use ebb_model::aws::Defaults;
use ebb_model::message::with_flags;
use ebb_model::{Request, RequestOption};
use serde_json::{Value, json};

use super::*;
use crate::command::flags::{flag, option_flags};

const EXECUTION: &str = "arn:aws:states:eu-west-1:123456789012:execution:my-ebb-teardown:x";
const ROLE: &str = "arn:aws:iam::210987654321:role/r";

#[test]
fn messages_name_flags_and_leave_other_words_alone() {
    for (message, shown) in [
        ("S has state in a, b: set `region` to one of them", "S has state in a, b: set --stack-region to one of them"),
        (r#"needs `deleteData`: add "deleteData": true"#, "needs --delete-data: add --delete-data"),
        ("set removeProtection, or skipGuarded.", "set --remove-protection, or --skip-guarded."),
        (
            "Or leave Jobs in AWS with retainResources, or delete Jobs anyway with confirmResources. Name stacks in goesWith",
            "Or leave Jobs in AWS with --retain-resource, or delete Jobs anyway with --confirm-resource. Name stacks in --goes-with",
        ),
        ("the bucket of S/deleteData in this region", "the bucket of S/deleteData in this region"),
        (r#"Did you mean Shop in x? Then start again with "stack": "Shop", "region": "x""#, "Did you mean Shop in x?"),
        (
            r#"the lock is held. If the holder is dead, invoke the lock-keeper with {"action": "force-unlock"}"#,
            "the lock is held",
        ),
        (
            r#"start the sweep again with "confirm": "old" instead of "dryRun": true and add "skipGuarded": true"#,
            "start the sweep again without --dry-run and add --skip-guarded",
        ),
    ] {
        assert_eq!(with_flags(message), shown);
    }
}

#[test]
fn a_long_message_is_not_shortened() {
    assert!(with_flags(&format!("{}Set deleteData", "a reason. ".repeat(500))).ends_with("a reason. Set --delete-data"));
}

#[test]
fn a_command_names_only_what_differs_from_the_defaults_of_the_app() {
    let flags = |bucket: Option<&str>, request: Value| {
        let defaults = Defaults { bucket: bucket.map(str::to_owned), prefix: "team".into() };
        Ebb::from_execution(EXECUTION, Some(&defaults)).place_flags(&Request::from_json(&request)).join(" ")
    };
    assert_eq!(flags(None, json!({"bucket": "cdkd-state-123456789012", "prefix": "team"})), "");
    assert_eq!(flags(Some("own"), json!({"bucket": "own", "prefix": "cdkd"})), "--state-prefix cdkd");
    assert_eq!(flags(Some("own"), json!({"bucket": "cdkd-state-123456789012"})), "--state-bucket cdkd-state-123456789012");
    let theirs = |bucket: &str| flags(Some("own"), json!({"bucket": bucket, "target": {"roleArn": ROLE}}));
    assert_eq!(theirs("cdkd-state-210987654321"), format!("--role-arn {ROLE}"));
    assert_eq!(theirs("own"), format!("--state-bucket own --role-arn {ROLE}"));
    assert_eq!(
        Ebb::from_execution(EXECUTION, None).place_flags(&Request::from_json(&json!({"prefix": "cdkd"}))),
        ["--state-prefix", "cdkd"]
    );
}

#[test]
fn the_shell_puts_in_the_external_id_and_nothing_else() {
    let request =
        json!({"region": "us-west-2", "prefix": "\"$EBB_EXTERNAL_ID\"", "target": {"roleArn": ROLE, "externalId": "hunter2"}});
    assert_eq!(
        Ebb::from_execution(EXECUTION, None).about(["plan", "S"], &Request::from_json(&request)),
        format!(
            "ebb plan S --stack-region us-west-2 --state-prefix '\"$EBB_EXTERNAL_ID\"' --role-arn {ROLE} \
             --external-id \"$EBB_EXTERNAL_ID\" --region eu-west-1 --app-name my-ebb"
        )
    );
}

#[test]
fn no_command_is_made_that_would_mean_another_stack() {
    let next = |request: Value| {
        Ebb::new("ebb", "r").next("To see", "plan", Vec::new(), &Request::from_json(&request)).map(|next| next.command)
    };
    assert_eq!(next(json!({"stack": "S", "prefix": ""})).as_deref(), Some("ebb plan S --state-prefix '' --region r"));
    for request in
        [json!({"stack": "--yes"}), json!({"stack": "S", "prefix": " a"}), json!({"stack": "S", "prefix": "a\u{202e}b"})]
    {
        assert_eq!(next(request), None);
    }
}

#[test]
fn only_the_terminal_leaves_out_a_flag_and_only_if_the_command_means_the_same_without_it() {
    let for_mail = Ebb { region: None, ..Ebb::from_execution(EXECUTION, None) };
    let in_one_region = [StackRef { stack: "S".into(), region: "r".into() }].into();
    let brief = Ebb { name: "ebb".into(), in_terminal: Some(InTerminal { in_one_region }), ..for_mail.clone() };
    let (usual, at_home) = ("arn:aws:iam::210987654321:role/ebb-target", "arn:aws:iam::123456789012:role/ebb-target");
    for (request, expected) in [
        (json!({"stack": "S", "region": "r"}), "ebb plan".to_owned()),
        (json!({"stack": "T", "region": "r"}), "ebb plan --stack-region r".to_owned()),
        (json!({"stack": "S", "region": "other"}), "ebb plan --stack-region other".to_owned()),
        (json!({"stack": "S", "region": "r", "trustRegion": true}), "ebb plan --stack-region r".to_owned()),
        (json!({"target": {"roleArn": usual}}), "ebb plan --account 210987654321".to_owned()),
        (json!({"target": {"roleArn": ROLE}}), format!("ebb plan --role-arn {ROLE}")),
        (json!({"target": {"roleArn": at_home}}), format!("ebb plan --role-arn {at_home}")),
    ] {
        assert_eq!(brief.about(["plan"], &Request::from_json(&request)), expected);
    }
    let request = json!({"stack": "S", "region": "r", "target": {"roleArn": usual}});
    assert_eq!(
        for_mail.about(["plan"], &Request::from_json(&request)),
        format!("ebb plan --stack-region r --role-arn {usual} --app-name my-ebb")
    );
}

#[test]
fn the_shell_puts_the_external_id_in() {
    for id in ["hunter2", "-hunter=2"] {
        let words = [vec!["sweep".to_owned()], flag("--external-id", Some(id)), vec!["--dry-run".to_owned()]].concat();
        let command = Ebb { name: "ebb".into(), ..Ebb::default() }.command(hiding_external_id(words));
        assert_eq!(command, r#"ebb sweep --external-id "$EBB_EXTERNAL_ID" --dry-run"#);
    }
}

#[test]
fn the_terminal_has_the_command_for_leftovers_and_keeps_its_time() {
    let ebb = Ebb { name: DEFAULT_APP.into(), in_terminal: Some(InTerminal::default()), ..Ebb::default() };
    for (only, expected) in [
        (json!(true), "ebb leftovers delete S --delete-data"),
        (json!("2026-11-30T18:00Z"), "ebb leftovers delete S '--only-leftovers=2026-11-30T18:00:00.000Z' --delete-data"),
        (json!(false), "ebb destroy S --delete-data"),
    ] {
        let request = json!({"stack": "S", "onlyLeftovers": only, "deleteData": true});
        assert_eq!(
            ebb.next(
                "",
                "destroy",
                option_flags(&Request::from_json(&request), RequestOption::ALL),
                &Request::from_json(&request)
            )
            .unwrap()
            .command,
            expected
        );
    }
}
