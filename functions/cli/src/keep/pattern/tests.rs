use super::*;
use crate::advice;
use crate::testing::{ACCOUNT, global};

/// `stacks` are written as `Name@region`.
fn take_in(place: &Place, words: &[&str], stacks: &[&str], region: Option<&str>) -> Taken {
    let mut candidates = Candidates { stacks: Vec::new(), region, place, account: ACCOUNT, ebb: advice::ebb(&global()) };
    for one in stacks {
        let (stack, region) = one.split_once('@').unwrap_or((one, "us-east-1"));
        candidates.stacks.push(StackRef { stack: stack.to_owned(), region: region.to_owned() });
    }
    let mut taken = Taken::default();
    for word in words {
        Pattern::parse(word).unwrap().take(&candidates, &mut taken);
    }
    taken
}

fn take(words: &[&str], stacks: &[&str], region: Option<&str>) -> Taken {
    take_in(&Place::default(), words, stacks, region)
}

fn names(taken: &Taken) -> Vec<String> {
    taken.stacks.iter().map(|one| format!("{}@{}", one.stack, one.region).replace("@us-east-1", "")).collect()
}

fn only_miss(taken: &Taken) -> &Error {
    assert_eq!(taken.misses.len(), 1, "{taken:?}");
    &taken.misses[0]
}

#[test]
fn a_pattern_matches_the_whole_name_in_its_case_and_in_every_region() {
    let stacks = ["Old-pr-42-Api", "pr-42", "pr-42-Api", "pr-42-Api@eu-west-1", "pr-420-Api", "pr-43-Api", "PR-42-Web"];
    for (word, expected) in [
        ("pr-42-*", &["pr-42-Api", "pr-42-Api@eu-west-1"][..]),
        ("pr-4?-Api", &["pr-42-Api", "pr-42-Api@eu-west-1", "pr-43-Api"]),
        ("pr-4?", &["pr-42"]),
        ("*", &stacks),
    ] {
        let taken = take(&[word], &stacks, None);
        assert_eq!(names(&taken), expected, "{word}");
        assert_eq!(taken.misses, [], "{word}");
    }
}

#[test]
fn overlapping_patterns_take_each_stack_once_and_none_of_them_is_a_miss() {
    let taken = take(&["*-Web", "Shop-*", "Shop-W*"], &["Shop-Api", "Shop-Web"], None);
    assert_eq!(names(&taken), ["Shop-Web", "Shop-Api"]);
    assert_eq!(taken.misses, []);
}

#[test]
fn a_region_narrows_a_pattern() {
    let stacks = ["Shop-Api", "Shop-Api@eu-west-1", "Shop-Web"];
    assert_eq!(names(&take(&["Shop-*"], &stacks, Some("eu-west-1"))), ["Shop-Api@eu-west-1"]);
    assert_eq!(
        only_miss(&take(&["*-Web"], &stacks, Some("eu-west-1"))).message,
        "no stack matches *-Web in eu-west-1 (account 123456789012). It matches in another region: change --stack-region, or \
         leave it out"
    );
}

#[test]
fn a_pattern_without_a_match_is_one_miss_and_stops_no_other() {
    let taken = take(&["Shpo-*", "Shop-*", "Shpo-*"], &["Shop-Api"], None);
    assert_eq!(names(&taken), ["Shop-Api"]);
    let miss = only_miss(&taken);
    assert_eq!(miss.result, RunResult::StackNotFound);
    assert_eq!(miss.message, "no stack matches Shpo-* (account 123456789012)");
    assert!(!miss.commands[0].command.contains("Shpo"), "that list would be empty");
}

#[test]
fn a_pattern_in_the_wrong_case_takes_nothing_and_gets_the_names_and_their_list_in_the_same_place() {
    let place = Place { prefix: Some("team".into()), ..Place::default() };
    let taken = take_in(&place, &["shop-*"], &["Shop-Api", "Shop-Api@eu-west-1", "Shop-Web", "Staging"], None);
    assert_eq!(taken.stacks, []);
    let miss = only_miss(&taken);
    assert!(miss.message.ends_with("Case matters in a pattern: did you mean Shop-Api, Shop-Web?"), "{miss}");
    assert!(miss.commands[0].command.starts_with("ebb list 'shop-*' --state-prefix team"), "{miss:?}");
}

#[test]
fn a_nested_stack_without_its_root_matches_by_both_names() {
    let stacks = ["Gone~Db", "Shop"];
    for word in ["Gon?", "*~Db"] {
        assert_eq!(names(&take(&[word], &stacks, None)), ["Gone~Db"], "{word}");
    }
    let taken = take(&["Shop~*"], &stacks, None);
    assert!(only_miss(&taken).message.contains("with its outermost parent"), "{taken:?}");
}

#[test]
fn a_match_that_can_have_no_keep_is_a_miss() {
    for (odd, region, why) in [
        ("Shop-Old@", None, "cannot tell its region"),
        ("Shop-Old@", Some("us-east-1"), "cannot tell its region"),
        ("Shop-a_b", None, "no valid name"),
    ] {
        let taken = take(&["Shop-*"], &["Shop-Api", odd, "Other@"], region);
        assert_eq!(names(&taken), ["Shop-Api"]);
        assert!(only_miss(&taken).message.contains(why), "{taken:?}");
    }
}

#[test]
fn what_a_sweep_refuses_is_no_pattern() {
    for (word, fix) in [("Shop-[12]*", "with * and ?"), ("Shop/*", "with * and ?"), ("A-*,B-*", "without commas")] {
        let error = Pattern::parse(word).unwrap_err();
        assert!(error.message.contains(word) && error.message.ends_with(fix), "{error}");
    }
}
