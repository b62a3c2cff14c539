use ebb_engine::restore::ways_back::{ForRestore, ListedData, OldLogs, RecordedData, WithData};
use ebb_model::{Instant, Request};
use serde_json::json;

use super::*;
use crate::restore::ways_back::all_ways_back_in_words;

const HOME: &str = "123456789012";

fn shop() -> WaysBack {
    let way = WithData {
        retain: vec!["Db@0123456789abcdef".into()],
        import: [("Orders".into(), "shop-orders".into()), ("UsersAdmins".into(), "us-east-1_Ab|admins".into())].into(),
        restored: vec!["table Orders".into()],
        not_restored: vec!["snapshot Db".into()],
        to_be_saved: vec!["snapshot Db".into()],
        ..WithData::default()
    };
    WaysBack {
        stack: "Shop-Data".into(),
        region: "us-east-1".into(),
        account: HOME.into(),
        bucket: format!("cdkd-state-{HOME}"),
        prefix: "cdkd".into(),
        comeback: Comeback::Undeployed,
        with_data: Some(way),
        for_restore: Some(ForRestore {
            empty: Some(vec!["table Sessions".into()]),
            listed: vec![ListedData { id: "0a1b2c3d4e5f".into(), is_in_import: true, ..ListedData::default() }],
            ..ForRestore::default()
        }),
        ..WaysBack::default()
    }
}

fn without_data(stack: &str) -> WaysBack {
    let for_restore = Some(ForRestore { empty: Some(Vec::new()), ..ForRestore::default() });
    WaysBack { stack: stack.into(), with_data: None, for_restore, ..shop() }
}

fn with_restore<T>(stacks: &[WaysBack], read: impl Fn(&Restore<'_>) -> T) -> T {
    let ebb = Ebb { home: HOME.into(), ..Ebb::new("ebb", "us-east-1") };
    read(&Restore {
        stacks: stacks.iter().collect(),
        names: &["Shop-*".to_owned()],
        ebb: &ebb,
        place: &Request::from_json(&json!({})),
    })
}

fn script(stacks: &[WaysBack]) -> Option<String> {
    with_restore(stacks, |restore| restore.script(&["pr=42".to_owned()]))
}

fn logs(name: &str, why_it_stays: Option<&str>) -> Vec<OldLogs> {
    let why_it_stays = why_it_stays.map(str::to_owned);
    vec![OldLogs {
        what: "log group Logs".into(),
        name: name.into(),
        left_at: Instant::from_millis(1_797_514_260_000),
        why_it_stays,
    }]
}

#[test]
fn the_script_of_a_preview() {
    insta::assert_snapshot!(script(&[without_data("Shop-Api"), shop()]).unwrap());
}

#[test]
fn only_a_log_group_that_may_go_has_a_delete_and_that_is_only_printed() {
    let free = script(&[WaysBack { old_logs: logs("/aws/lambda/api", None), ..shop() }]).unwrap();
    let deletes = Vec::from_iter(free.lines().filter(|line| line.contains("delete-log-group")));
    assert!(matches!(deletes[..], [line] if line.trim_start().starts_with("\"  aws logs describe")), "{free}");
    let held = script(&[WaysBack { held_logs: logs("/aws/lambda/api", Some("Monitoring uses it")), ..shop() }]).unwrap();
    assert!(!held.contains("delete-log-group"), "{held}");
    assert!(held.contains("which stays: Monitoring uses it."), "{held}");
}

#[test]
fn a_living_stack_is_not_deployed_unless_someone_names_it() {
    let living = WaysBack { comeback: Comeback::Deployed, ..without_data("Shop-Live") };
    assert!(!script(&[shop(), living.clone()]).unwrap().contains("Shop-Live"));
    assert_eq!(script(&[living]), None);
}

#[test]
fn a_preview_names_a_stack_that_may_be_deleted_in_part() {
    let in_part = WaysBack { comeback: Comeback::Unknown, ..without_data("Shop-Api") };
    let living = WaysBack { comeback: Comeback::Deployed, ..without_data("Shop-Live") };
    let script = script(&[shop(), in_part, living]).unwrap();
    assert!(script.contains("Shop-Api: It has a state, so it is left out") && !script.contains("Shop-Live"), "{script}");
    assert!(script.contains("cdkd deploy Shop-Data --exclusively --no-rollback"), "{script}");
}

#[test]
fn there_is_no_script_if_no_command_can_save_what_no_import_restores() {
    let mut odd = shop();
    odd.with_data.as_mut().unwrap().retain[0] = "Or\nders".into();
    assert_eq!(script(&[odd]), None);
}

#[test]
fn in_another_account_cdkd_never_takes_the_profile_of_ebb() {
    let other = WaysBack { account: "222222222222".to_owned(), bucket: "cdkd-state-222222222222".to_owned(), ..shop() };
    let script = script(&[other]).unwrap();
    let commands = Vec::from_iter(script.lines().filter(|line| line.contains("AWS_REGION=")));
    assert_eq!(commands.len(), 3, "{script}");
    assert!(commands.iter().all(|line| line.contains(r#" --profile "${PROFILE_222222222222:?}""#)), "{script}");
}

#[test]
fn a_stack_without_leftovers_is_only_deployed() {
    let script = script(&[without_data("Shop-Api")]).unwrap();
    assert!(script.contains("cdkd deploy Shop-Api"), "{script}");
    assert!(!script.contains("\nebb save"), "{script}");
}

#[test]
fn the_region_that_was_torn_down_last_is_deployed_first() {
    let at = |region: &str, torn_down_at| WaysBack {
        region: region.into(),
        for_restore: Some(ForRestore { torn_down_at, ..ForRestore::default() }),
        ..without_data("Shop-Web")
    };
    let script = script(&[at("eu-west-1", Instant::from_millis(1)), at("us-east-1", Instant::from_millis(2))]).unwrap();
    assert!(script.find("us-east-1 cdkd deploy").unwrap() < script.find("eu-west-1 cdkd deploy").unwrap(), "{script}");
}

#[test]
fn a_preview_in_two_regions_has_one_script_that_names_them() {
    let stacks = [shop(), WaysBack { region: "eu-west-1".into(), ..shop() }];
    let ebb = Ebb { home: HOME.into(), in_terminal: Some(Default::default()), ..Ebb::new("ebb", "us-east-1") };
    let groups = all_ways_back_in_words(&stacks, "Shop-*", &ebb, &Request::from_json(&json!({})));
    let commands = Vec::from_iter(groups.iter().flat_map(|group| &group.ways).flat_map(|way| &way.commands));
    assert_eq!(commands, ["ebb restore 'Shop-*' --region us-east-1"]);
    assert_eq!(with_restore(&stacks, |restore| restore.summary().stacks), ["Shop-Data in us-east-1", "Shop-Data in eu-west-1"]);
}

#[test]
fn an_unknown_teardown_is_not_taken_for_one_that_has_deleted_nothing() {
    let unknown = WaysBack { for_restore: Some(ForRestore::default()), ..shop() };
    let warnings = with_restore(&[unknown], |restore| restore.summary().warnings);
    assert_eq!(warnings, ["Shop-Data: Ebb cannot tell what its teardown has deleted. All other data comes back empty."]);
}

#[test]
fn the_digest_changes_if_the_imports_do_or_someone_deploys_a_stack() {
    let digest = |stacks: &[WaysBack]| with_restore(stacks, |restore| restore.digest());
    let mut fewer = shop();
    fewer.with_data.as_mut().unwrap().import.remove("Orders");
    let api = without_data("Shop-Api");
    let before = digest(&[shop(), api.clone()]);
    assert_ne!(digest(&[fewer, api.clone()]), before);
    assert_ne!(digest(&[shop(), WaysBack { comeback: Comeback::Deployed, ..api.clone() }]), before);
    assert_eq!(digest(&[shop(), WaysBack { old_logs: logs("/aws/lambda/api", None), ..api }]), before);
}

#[test]
fn an_import_is_missing_until_the_state_records_that_very_resource() {
    let wanted = BTreeMap::from([("Orders".to_owned(), "shop-orders".to_owned())]);
    let recording = |physical_id: &str| {
        let row = RecordedData { resource_type: "AWS::DynamoDB::Table".into(), physical_id: physical_id.into() };
        let for_restore = Some(ForRestore { recorded: [("Orders".to_owned(), row)].into(), ..ForRestore::default() });
        WaysBack { for_restore, ..without_data("Shop-Data") }
    };
    assert_eq!(missing_imports(Some(&shop()), &wanted), Ok(wanted.clone()));
    assert_eq!(missing_imports(Some(&without_data("Shop-Data")), &wanted), Ok(wanted.clone()), "someone has deleted it");
    assert_eq!(missing_imports(Some(&recording("shop-orders")), &wanted), Ok(BTreeMap::new()));
    assert!(missing_imports(Some(&recording("shop-orders-2")), &wanted).unwrap_err().contains("a new copy of Orders"));
    let role = BTreeMap::from([("Orders?".to_owned(), "shop-orders".to_owned())]);
    assert_eq!(missing_imports(Some(&shop()), &role), Ok(wanted.clone()));
    assert_eq!(missing_imports(Some(&without_data("Shop-Data")), &role), Ok(BTreeMap::new()), "a sweep has deleted it");
    let older_ways = WaysBack { for_restore: None, ..shop() };
    assert_eq!(missing_imports(Some(&older_ways), &wanted), Ok(wanted));
}

#[test]
fn only_a_stack_that_is_known_to_be_deployed_with_its_imports_is_restored() {
    let wanted = BTreeMap::from([("Orders".to_owned(), "shop-orders".to_owned())]);
    let stack = |comeback, physical_id: &str| {
        let row = RecordedData { resource_type: "AWS::DynamoDB::Table".into(), physical_id: physical_id.into() };
        let for_restore = Some(ForRestore { recorded: [("Orders".to_owned(), row)].into(), ..ForRestore::default() });
        WaysBack { comeback, for_restore, ..without_data("Shop-Data") }
    };
    assert!(is_restored(Some(&stack(Comeback::Deployed, "shop-orders")), &wanted));
    assert!(!is_restored(Some(&stack(Comeback::Deployed, "shop-orders-2")), &wanted));
    assert!(!is_restored(Some(&WaysBack { comeback: Comeback::Deployed, ..shop() }), &wanted));
    for comeback in [Comeback::Undeployed, Comeback::Imported, Comeback::Unknown] {
        assert!(!is_restored(Some(&stack(comeback, "shop-orders")), &wanted), "{comeback:?}");
    }
    assert!(!is_restored(None, &BTreeMap::new()));
}
