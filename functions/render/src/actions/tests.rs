use ebb_api::keeps::{KeepAnswer, Keeping};
use ebb_engine::keeps::Kept;
use serde_json::json;

use super::*;
use crate::command::Ebb;

const EXECUTIONS: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-";

#[test]
fn every_answer_to_a_keep_names_its_account() {
    let stack = StackRef { stack: "shop".into(), region: "us-east-1".into() };
    let words = StackWords { stack: &stack, account: "210987654321" };
    let kept = Kept::new(Instant::from_millis(5), "Ana", "demo", Instant::from_millis(1));
    let said = [Keeping::Kept, Keeping::KeptLonger, Keeping::TooLate]
        .map(|keeping| words.sentence(&words.kept(&keeping(kept.clone()), &|_| "Friday".to_owned())));
    assert_eq!(said[0], "shop in us-east-1 is kept until Friday (account 210987654321).");
    assert!(said.iter().all(|one| one.ends_with("(account 210987654321).")), "{said:?}");
}

#[test]
fn commands_and_installations_of_other_versions_read_the_answer_to_a_keep() {
    let keeping = Keeping::TooLate(Kept::new(Instant::from_millis(5), "Ana", "demo", Instant::from_millis(1)));
    let answer = KeepAnswer { keeping: keeping.clone(), lock_owner: Some("ebb@1:r/ebb-teardown/x".into()) };
    assert_eq!(serde_json::from_value::<Keeping>(json!(answer)).unwrap(), keeping);
    assert_eq!(serde_json::from_value::<KeepAnswer>(json!(keeping)).unwrap(), KeepAnswer { lock_owner: None, ..answer });
}

#[test]
fn a_stop_tells_namesakes_apart() {
    let stopped = |machine: &str, input: serde_json::Value| {
        RunToStop::from_input(&format!("{EXECUTIONS}{machine}:x"), &input.to_string()).stopped()
    };
    assert!(
        stopped("teardown", json!({"stack": "Shop"})).starts_with("stopped the teardown of Shop (account 123456789012). AWS")
    );
    let target = json!({"roleArn": "arn:aws:iam::210987654321:role/ebb-target"});
    assert!(stopped("teardown", json!({"request": {"stack": "Shop", "target": target}})).contains("Shop (account 210987654321)"));
    let sweep = json!({"name": "n", "confirm": "n", "select": {"names": ["S*"]}, "accountIds": ["210987654321", "123456789012"]});
    assert!(stopped("sweep", sweep).starts_with("stopped the sweep n (accounts 123456789012, 210987654321). It starts no more"));
}

#[test]
fn a_printed_stop_names_the_execution_or_nothing() {
    let sender = Ebb { profile: Some("team".into()), app_account: Some("123456789012".into()), ..Ebb::new("ebb", "us-east-1") };
    let next = way_to_stop(&sender, Some("ebb@123456789012:eu-west-1/other-teardown/Shop-1a2b"));
    assert_eq!(next.effect, "To stop the teardown in account 123456789012");
    assert_eq!(next.command, "ebb stop Shop-1a2b --region eu-west-1 --app-name other");
    assert_eq!(way_to_stop(&sender, None).command, "ebb history --region us-east-1");
}
