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
fn each_advice_in_json_reads_as_it_was_written() {
    for part in [Part::StartAgainFor(r#" "Shop""#), Part::IfHolderIsDead("invoke it with {}"), Part::ConfirmSweep("old")] {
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
