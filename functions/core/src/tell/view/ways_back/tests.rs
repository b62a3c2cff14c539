use super::*;
use crate::request::MAX_ID_BYTES;
use crate::tell::client::{OldLogs, WithData};

const HOME: &str = "123456789012";

fn stack(name: &str, comeback: Comeback, tables: &[String]) -> WaysBack {
    let way = WithData {
        retain: tables.to_vec(),
        import: tables.iter().map(|id| (id.clone(), id.to_lowercase())).collect(),
        undo: tables.iter().map(|id| id.to_lowercase()).collect(),
        ..WithData::default()
    };
    WaysBack {
        stack: name.to_owned(),
        region: "us-east-1".to_owned(),
        account: HOME.to_owned(),
        bucket: format!("cdkd-state-{HOME}"),
        prefix: "cdkd".to_owned(),
        comeback,
        with_data: (!tables.is_empty()).then_some(way),
        ..WaysBack::default()
    }
}

fn shop() -> WaysBack {
    stack("Shop", Comeback::Undeployed, &["Orders".to_owned()])
}

/// Without their regions, and without the flags for Ebb's own account.
fn blocks(all: &[WaysBack], pattern: &str) -> Vec<String> {
    let ebb = Ebb { name: "ebb".to_owned(), home: HOME.to_owned(), ..Ebb::default() };
    let ways = WaysBack::all_in_words(all, pattern, &ebb, &json!({})).into_iter().flat_map(|group| group.ways);
    let mut blocks = Vec::new();
    for way in ways {
        let block = way.commands.concat().replace(" --stack-region us-east-1", "").replace("AWS_REGION=us-east-1 ", "");
        assert!(block.split(" && ").all(|one| one.contains(" --account ") || one.contains(" --state-bucket ")), "{block}");
        blocks.push(block.replace(&format!(" --account {HOME}"), "").replace(&format!(" --state-bucket cdkd-state-{HOME}"), ""));
    }
    blocks
}

#[test]
fn a_preview_has_its_stacks_without_data_and_none_that_lives() {
    let old = ["Old".to_owned()];
    let others =
        [stack("Api", Comeback::Undeployed, &[]), stack("Live", Comeback::Deployed, &old), stack("Odd", Comeback::Unknown, &old)];
    let deploy = "cdkd deploy Shop Api --exclusively --no-rollback";
    let first = "ebb save Shop Orders && cdkd import Shop --resource 'Orders=orders' --yes";
    let check = "ebb restore Shop --check imported 'Orders=orders'";
    let second = format!("{check} && {deploy} && {deploy} && ebb save Shop orders --undo --yes");
    assert_eq!(blocks(&[&[shop()], &others[..]].concat(), "*"), [first, &second]);
}

#[test]
fn a_program_gets_no_delete_of_a_log_group() {
    let old_logs = vec![OldLogs { name: "/aws/lambda/api".to_owned(), ..OldLogs::default() }];
    assert_eq!(blocks(&[WaysBack { old_logs, ..shop() }], "Shop"), blocks(&[shop()], "Shop"));
}

#[test]
fn a_terminal_gets_only_the_command_that_writes_the_script() {
    let ebb = Ebb { name: "ebb".to_owned(), home: HOME.to_owned(), in_terminal: Some(Default::default()), ..Ebb::default() };
    let groups = WaysBack::all_in_words(&[shop()], "Shop*", &ebb, &json!({}));
    let commands = Vec::from_iter(groups.iter().flat_map(|group| &group.ways).flat_map(|way| &way.commands));
    assert_eq!(commands, ["ebb restore 'Shop*' --stack-region us-east-1"]);
}

#[test]
fn no_teardown_follows_the_way_with_data() {
    let failed = WaysBack { last_push: LastPush::RolledBack, ..shop() };
    assert_eq!(blocks(&[WaysBack { with_data: None, ..failed.clone() }], "Shop"), ["ebb destroy Shop"]);
    assert_eq!(blocks(&[failed], "Shop"), blocks(&[shop()], "Shop"));
}

#[test]
fn each_printed_choice_fits_into_a_request() {
    let tables: Vec<String> = (0..70).map(|n| format!("T{n:059}")).collect();
    for block in blocks(&[stack("Shop", Comeback::Undeployed, &tables)], "Shop") {
        let choices = block.split(" && ").filter(|command| command.starts_with("ebb save"));
        let names: Vec<usize> = choices.map(|command| command.split(' ').filter(|word| word.len() == 60).count()).collect();
        assert_eq!(names, [MAX_ID_BYTES / 60, 2]);
    }
}

#[test]
fn nothing_is_imported_that_no_printed_command_saves() {
    assert_eq!(blocks(&[stack("Shop", Comeback::Undeployed, &["Or\nders".to_owned()])], "Shop"), [""; 0]);
}

#[test]
fn in_another_account_cdkd_never_takes_the_profile_of_ebb() {
    let other = WaysBack { account: "222222222222".to_owned(), bucket: "cdkd-state-222222222222".to_owned(), ..shop() };
    let flags = r#"--state-bucket cdkd-state-222222222222 --profile "${PROFILE_222222222222:?}""#;
    assert_eq!(blocks(&[other], "Shop").concat().matches(flags).count(), 3);
}

#[test]
fn saved_data_has_its_undo_unless_that_is_denied() {
    let saved = [("orders".to_owned(), "table Orders".to_owned())].into();
    let living = WaysBack { saved, ..stack("Shop", Comeback::Deployed, &[]) };
    assert!(living.in_words(&Ebb::default(), &json!({}))[0].title.contains("unless that data was restored or replaced"));
    assert_eq!(blocks(&[WaysBack { is_undo_denied: true, ..living.clone() }], "Shop"), [""; 0]);
    assert_eq!(blocks(&[living], "Shop"), ["ebb save Shop orders --undo"]);
}

#[test]
fn a_preview_names_a_stack_that_may_be_deleted_in_part() {
    let all = [shop(), stack("Api", Comeback::Unknown, &[]), stack("Live", Comeback::Deployed, &[])];
    let words = format!("{:?}", WaysBack::all_in_words(&all, "*", &Ebb::default(), &json!({})));
    assert!(words.contains("Api: It has a state, so it is left out") && !words.contains("Live"), "{words}");
}
