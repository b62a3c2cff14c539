use super::stored::{Resources, parts};
use super::*;
use crate::request::label::Named;

fn names() -> ShortNames {
    let resources = [("Shop/ApiJobs4F2A", Some("Shop/Api/Jobs/Resource")), ("Shop/ZoneA5DE4B68", None)];
    ShortNames::among("Shop", resources.map(|(id, path)| Named::new(id, path)))
}

#[test]
fn a_sentence_has_text_fields_resources_and_words() {
    let names = names();
    let sentence = "Jo said “no deleteData” of Shop/ZoneA5DE4B68. Set (deleteData) or `prefix`";
    assert_eq!(
        parts(sentence, Some(Resources { stack: "Shop", names: &names })),
        [
            Part::Text("Jo said "),
            Part::Words("“no deleteData"),
            Part::Text("” of "),
            Part::Resource { stored: "Shop/ZoneA5DE4B68", short_name: "Zone" },
            Part::Text(". Set ("),
            Part::Field { stored: "deleteData", flag: "--delete-data" },
            Part::Text(") or "),
            Part::Field { stored: "`prefix`", flag: "--state-prefix" },
        ]
    );
}

#[test]
fn each_advice_reads_as_it_was_written() {
    let in_json = [Part::StartAgainFor(r#" "Shop""#), Part::IfHolderIsDead("invoke it with {}"), Part::ConfirmSweep("old")];
    for part in in_json.into_iter().chain([Part::AddDeleteRetained, Part::SeeRestoreHelp]) {
        assert_eq!(parts(&format!("no. {part}"), None), [Part::Text("no. "), part]);
    }
}

#[test]
fn the_parts_lose_nothing_of_a_sentence() {
    let names = names();
    let pieces = ["", " ", "é", "“", "”", "`", "\"", "(", "deleteData", "`stack`", "Api/Jobs (ApiJobs4F2A)", "ZoneA5DE4B68."];
    for first in pieces {
        for second in pieces {
            for third in pieces {
                let sentence = [first, second, third].concat();
                let read = parts(&sentence, Some(Resources { stack: "Shop", names: &names }));
                assert_eq!(String::from_iter(read.iter().map(Part::to_string)), sentence);
            }
        }
    }
}

#[test]
fn a_message_gets_short_names_only_for_whole_ids_of_its_stack() {
    let message = "Shop/ZoneA5DE4B68 stays: Api/Jobs (ApiJobs4F2A) needs ZoneA5DE4B68.";
    assert_eq!(with_short_names(message, "Shop", &names()), "Zone stays: Api/Jobs needs Zone.");
    let others = "Web/ZoneA5DE4B68, Shop-ZoneA5DE4B68 and Task79114B6B";
    assert_eq!(with_short_names(others, "Shop", &names()), others);
}

#[test]
fn a_reader_who_cannot_restore_is_sent_to_the_guide() {
    let warning = format!("it will fail. {}", Part::SeeRestoreHelp);
    assert_eq!(with_flags(&warning), "it will fail. `ebb restore` says what can come back");
    let for_guide = with_flags_and_help(&warning, RestoreHelp::Guide);
    assert_eq!(for_guide, "it will fail. See docs/guide/get-a-stack-back.md for what can come back");
}

#[test]
fn only_a_command_without_the_flag_asks_for_delete_retained() {
    let effect = format!("To continue{}", Part::AddDeleteRetained);
    assert_eq!(with_flags(&effect), "To continue (add --delete-retained again, or what a DeletionPolicy retains stays)");
    assert_eq!(with_delete_retained(&effect), "To continue");
}
