use ebb_engine::restore::ways_back::WithData;
use ebb_model::Request;
use ebb_model::request::MAX_ID_BYTES;
use serde_json::json;

use super::*;
use crate::restore::ways_back::{all_ways_back_in_words, ways_back_in_words};

const HOME: &str = "123456789012";

fn stack(name: &str, comeback: Comeback, tables: &[String]) -> WaysBack {
    let way = WithData { import: tables.iter().map(|id| (id.clone(), id.to_lowercase())).collect(), ..WithData::default() };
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
    let ways =
        all_ways_back_in_words(all, pattern, &ebb, &Request::from_json(&json!({}))).into_iter().flat_map(|group| group.ways);
    let mut blocks = Vec::new();
    for way in ways {
        let block = way.commands.concat().replace(" --stack-region us-east-1", "").replace("AWS_REGION=us-east-1 ", "");
        assert!(block.split(" && ").all(|one| one.contains(" --account ") || one.contains(" --state-bucket ")), "{block}");
        blocks.push(block.replace(&format!(" --account {HOME}"), "").replace(&format!(" --state-bucket cdkd-state-{HOME}"), ""));
    }
    blocks
}

/// Its data can only be saved, because no import restores it.
fn without_import(tables: &[String]) -> WaysBack {
    let way = WithData { retain: tables.to_vec(), ..WithData::default() };
    WaysBack { with_data: Some(way), ..shop() }
}

#[test]
fn a_program_gets_only_the_command_that_writes_the_script() {
    assert_eq!(blocks(&[shop(), stack("Shop-Api", Comeback::Undeployed, &[])], "Shop*"), ["ebb restore 'Shop*'"]);
    assert_eq!(blocks(&[stack("Shop", Comeback::Imported, &[])], "Shop"), ["ebb restore Shop"]);
}

#[test]
fn a_terminal_gets_only_the_command_that_writes_the_script() {
    let ebb = Ebb { name: "ebb".to_owned(), home: HOME.to_owned(), in_terminal: Some(Default::default()), ..Ebb::default() };
    let groups = all_ways_back_in_words(&[shop()], "Shop*", &ebb, &Request::from_json(&json!({})));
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
    let saves = blocks(&[without_import(&tables)], "Shop").concat();
    let names = Vec::from_iter(saves.split(" && ").map(|command| command.split(' ').filter(|word| word.len() == 60).count()));
    assert_eq!(names, [MAX_ID_BYTES / 60, 2]);
}

#[test]
fn no_saving_is_printed_for_a_name_that_cannot_stand_in_a_command() {
    assert_eq!(blocks(&[without_import(&["Orders".to_owned()])], "Shop"), ["ebb save Shop Orders"]);
    assert_eq!(blocks(&[without_import(&["Or\nders".to_owned()])], "Shop"), [""; 0]);
}

#[test]
fn saved_data_has_its_undo_unless_that_is_denied() {
    let saved = [("orders".to_owned(), "table Orders".to_owned())].into();
    let living = WaysBack { saved, ..stack("Shop", Comeback::Deployed, &[]) };
    assert!(
        ways_back_in_words(&living, &Ebb::default(), &Request::from_json(&json!({})))[0]
            .title
            .contains("unless that data was restored or replaced")
    );
    assert_eq!(blocks(&[WaysBack { is_undo_denied: true, ..living.clone() }], "Shop"), [""; 0]);
    assert_eq!(blocks(&[living], "Shop"), ["ebb save Shop orders --undo"]);
}
