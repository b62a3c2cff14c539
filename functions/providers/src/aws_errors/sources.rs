//! No rule without a source. Each rule for "in use" or "protected", and each rule that matches words, needs a row in
//! `aws-errors.json`: a real answer, or one that is marked as a guess.

use std::fs;
use std::path::Path;

use ebb_catalog::Match;
use ebb_model::ErrorKind;
use serde::Deserialize;

use super::Class;
use crate::call::CallError;
use crate::classify::remedy::OF_ALL_TYPES;
use crate::classify::{PASSING_TEXTS, PROTECTION_TEXTS, classify, matches};

#[derive(Deserialize)]
struct Table {
    errors: Vec<Row>,
    others: Vec<Row>,
}

#[derive(Debug, Deserialize)]
struct Row {
    #[serde(rename = "type", default)]
    resource_type: String,
    #[serde(default)]
    also: Vec<String>,
    code: String,
    #[serde(default)]
    words: String,
    evidence: Evidence,
    source: Option<String>,
    expected: Option<Class>,
    refusal: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase")]
enum Evidence {
    Recorded,
    Reported,
    /// A model declares a code, but does not show when AWS sends it. So it is no source of a rule.
    Modelled,
    Guessed,
}

#[derive(Debug)]
struct Rule {
    /// `None` for a rule in the code of this crate, which a row of any type supports.
    resource_type: Option<&'static str>,
    error: Match,
}

impl Row {
    fn call(&self) -> CallError {
        CallError::inside(self.code.as_str(), self.words.as_str())
    }

    fn types(&self) -> Vec<&str> {
        let mut types = vec![self.resource_type.as_str()];
        types.extend(self.also.iter().map(String::as_str));
        types
    }

    fn is_real(&self) -> bool {
        matches!(self.evidence, Evidence::Recorded | Evidence::Reported)
    }

    fn supports(&self, rule: &Rule) -> bool {
        let is_of_type = rule.resource_type.is_none_or(|name| self.types().contains(&name));
        is_of_type && self.evidence != Evidence::Modelled && matches(&self.call(), rule.error)
    }
}

fn table() -> Table {
    serde_json::from_str(include_str!("../../aws-errors.json")).unwrap()
}

fn rows() -> Vec<Row> {
    let Table { mut errors, others } = table();
    errors.extend(others);
    errors
}

fn rules() -> Vec<Rule> {
    let mut rules = Vec::new();
    for known in ebb_catalog::all() {
        let mut errors: Vec<Match> = [known.gone, known.fatal].concat();
        errors.extend(known.retry.iter().map(|rule| rule.0));
        errors.extend(known.ways_out.iter().map(|rule| rule.0));
        errors.extend(known.change.as_ref().map(|change| change.error));
        errors.retain(|error| error.contains('~'));
        errors.extend(known.in_use.iter().map(|rule| rule.0));
        errors.extend_from_slice(known.protected);
        for error in errors {
            rules.push(Rule { resource_type: Some(known.name), error });
        }
    }
    let mut in_code = in_folder(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src"));
    in_code.extend(sources_of_all_services());
    for error in in_code {
        rules.push(Rule { resource_type: None, error: error.leak() });
    }
    rules
}

fn sources_of_all_services() -> Vec<String> {
    let mut texts: Vec<&str> = PASSING_TEXTS.iter().map(|rule| rule.0).collect();
    texts.extend(OF_ALL_TYPES.iter().map(|rule| rule.0));
    // In those two lists, a single word is a code.
    texts.retain(|text| text.contains(' '));
    texts.extend_from_slice(PROTECTION_TEXTS);
    texts.iter().map(|text| format!("~{text}")).collect()
}

/// The rules in the files of a folder, apart from its tests.
fn in_folder(folder: &Path) -> Vec<String> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_name().unwrap().to_str().unwrap();
        if ["aws_errors", "every_", "same_answer", "test"].iter().any(|part| name.contains(part)) {
            continue;
        }
        if path.is_dir() {
            found.extend(in_folder(&path));
        } else if path.extension().is_some_and(|end| end == "rs") {
            found.extend(in_source(&fs::read_to_string(&path).unwrap()));
        }
    }
    found
}

/// Finds each literal of the form `CODE~text`, and each literal for which a message is searched.
fn in_source(source: &str) -> Vec<String> {
    let mut found = Vec::new();
    for line in source.lines().take_while(|line| !line.ends_with("mod tests {")) {
        let parts: Vec<&str> = line.split('"').collect();
        for at in (1..parts.len()).step_by(2) {
            let before = parts[at - 1];
            let literal = parts[at];
            if before.ends_with("message.contains(") || before.ends_with("message.to_lowercase().contains(") {
                found.push(format!("~{literal}"));
            } else if literal.split_once('~').is_some_and(|(_, text)| text.starts_with(char::is_alphabetic)) {
                found.push(literal.to_owned());
            }
        }
    }
    found
}

#[test]
fn every_rule_has_a_real_answer_or_is_marked_as_a_guess() {
    let rows = rows();
    let mut rules = rules();
    rules.retain(|rule| !rows.iter().any(|row| row.supports(rule)));
    assert!(rules.is_empty(), "add a row to aws-errors.json for each of these rules: {rules:#?}");
}

#[test]
fn every_row_but_a_guess_names_its_source() {
    for row in rows() {
        assert_eq!(row.source.is_none(), row.evidence == Evidence::Guessed, "{row:?}");
    }
}

/// The guesses are the list of what is still unknown, so none may outlast its rule or the arrival of a real answer.
#[test]
fn a_rule_or_the_emulator_needs_every_guess() {
    let rows = rows();
    let mut guessed = rules();
    guessed.retain(|rule| !rows.iter().any(|row| row.is_real() && row.supports(rule)));
    for row in rows.iter().filter(|row| row.evidence == Evidence::Guessed && row.refusal.is_none()) {
        assert!(guessed.iter().any(|rule| row.supports(rule)), "remove this row: {row:?}");
    }
}

#[test]
fn the_rules_give_each_of_the_other_rows_its_class() {
    for row in table().others {
        let Some(expected) = row.expected else { continue };
        for name in row.types() {
            let class = match classify(&row.call(), ebb_catalog::find(name)).kind {
                ErrorKind::AlreadyGone => Class::Gone,
                ErrorKind::Retry { .. } | ErrorKind::InUse { .. } => Class::Retry,
                ErrorKind::Protected => Class::Protected,
                ErrorKind::Denied => Class::Denied,
                ErrorKind::Fatal | ErrorKind::FenceClosed => Class::Final,
            };
            assert_eq!(class, expected, "{name}: {row:?}");
        }
    }
}

#[test]
fn other_words_another_type_or_a_model_support_no_rule() {
    let rows = rows();
    for (name, error, is_supported) in [
        ("AWS::Logs::LogGroup", "InvalidParameterException~delete protection", true),
        ("AWS::Logs::LogGroup", "InvalidParameterException~deletion protection", false),
        ("AWS::SQS::Queue", "InvalidParameterException~delete protection", false),
        ("AWS::Logs::LogGroup", "OperationAbortedException", false),
    ] {
        let rule = Rule { resource_type: Some(name), error };
        assert_eq!(rows.iter().any(|row| row.supports(&rule)), is_supported, "{rule:?}");
    }
}

#[test]
fn the_search_finds_the_words_in_a_provider() {
    let source = r#"matches(&call, "Busy~try later") || call.is(&["Odd"]) && call.message.contains("in use")"#;
    assert_eq!(in_source(source), ["Busy~try later", "~in use"]);
}
