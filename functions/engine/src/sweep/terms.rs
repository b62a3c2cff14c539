//! A selection as people read it: in words, and the names, patterns and tags of it that match nothing. A slip in one of these
//! chooses too little, or in an exclusion too much.

use std::collections::BTreeSet;

use ebb_model::cdkd::tag_values::hash;
use ebb_model::text::near_miss::just_misses;
use ebb_model::text::{count, glob};
use ebb_model::time::age::in_words;
use ebb_model::time::words::day_and_time;
use ebb_model::{Refusal, Result, Scope, root_of, text};
use serde::{Deserialize, Serialize};

use super::conditions::ANY_VALUE;
use super::{Location, Select, Selection, Tree};

/// How many entries of a list the words name.
const NAMED: usize = 10;

/// One name, pattern, exclusion or tag of `select`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Term {
    Stack(String),
    Pattern(String),
    Exclusion(String),
    Tag { key: String, value: String },
}

impl Term {
    pub fn matches(&self, trees: &[Tree]) -> bool {
        let mut names = trees.iter().flat_map(|tree| [tree.stack.as_str(), root_of(&tree.stack)]);
        let mut any = |set: std::result::Result<globset::GlobSet, _>| set.is_ok_and(|set| names.any(|name| set.is_match(name)));
        match self {
            Term::Stack(name) | Term::Pattern(name) => any(glob::exact(std::slice::from_ref(name))),
            Term::Exclusion(pattern) => any(glob::any_case(std::slice::from_ref(pattern))),
            Term::Tag { key, value } => trees.iter().filter_map(|tree| tree.facts.as_ref().ok()).any(|facts| {
                let found = facts.tags.get(key);
                match value.as_str() {
                    ANY_VALUE => !found.is_missing(facts.deployed_at),
                    value => found.hash(facts.deployed_at) == Some(hash(key, value)),
                }
            }),
        }
    }

    /// Returns the warning that this term matches no stack.
    pub(crate) fn warning(&self) -> String {
        text::display(&match self {
            Term::Stack(name) => format!("no stack has the name {name}"),
            Term::Pattern(pattern) => format!("the pattern {pattern} matches no stack"),
            Term::Exclusion(pattern) => format!("the exclusion {pattern} matches no stack"),
            Term::Tag { key, value } => format!("no stack has the tag {}", tag(key, value)),
        })
    }
}

/// Returns a warning for each term that matches no stack in any location. Each location has its `select`, and the terms that
/// match nothing there. One match anywhere is enough.
pub fn unmatched_everywhere(locations: &[(&Select, &[Term])]) -> Vec<String> {
    let matched = locations.iter().flat_map(|(select, unmatched)| select.terms().filter(|term| !unmatched.contains(term)));
    let matched: BTreeSet<Term> = matched.collect();
    let unmatched: BTreeSet<&Term> = locations.iter().flat_map(|(_, unmatched)| *unmatched).collect();
    unmatched.into_iter().filter(|term| !matched.contains(term)).map(Term::warning).collect()
}

/// What the locations choose, such as `all stacks that were last deployed more than 3 minutes ago`.
pub(crate) fn chosen_in_words(locations: &[Location], scope: Scope) -> String {
    let mut selections: Vec<String> = Vec::new();
    for words in locations.iter().map(|location| location.select.in_words(scope)) {
        if !selections.contains(&words) {
            selections.push(words);
        }
    }
    let accounts = if locations.len() > 1 { format!(", in {}", count(locations.len(), "account")) } else { String::new() };
    text::first(&selections, NAMED, "; or ") + &accounts
}

impl Selection {
    /// Refuses the whole sweep if an exclusion matches no stack, but was probably meant for a chosen one.
    pub fn check_exclusions(&self) -> Result<()> {
        for term in &self.unmatched {
            if let Term::Exclusion(pattern) = term
                && let Some(missed) = self.chosen.iter().find(|one| just_misses(pattern, &one.stack))
            {
                let (pattern, stack) = (text::brief(pattern, 128), text::brief(&missed.stack, 128));
                let message =
                    format!("the exclusion {pattern} matches no stack, but resembles {stack}, which the sweep would delete");
                return Err(Refusal::NearMiss.because(message));
            }
        }
        Ok(())
    }
}

impl Select {
    /// Returns the names, patterns, exclusions and tags that match none of the `trees`.
    pub(super) fn unmatched(&self, trees: &[Tree]) -> Vec<Term> {
        // A forecast names thousands of stacks, and must not compare each with all trees.
        let found: BTreeSet<Term> = trees.iter().map(|tree| Term::Stack(tree.stack.clone())).collect();
        self.terms().filter(|term| !found.contains(term) && !term.matches(trees)).collect()
    }

    fn terms(&self) -> impl Iterator<Item = Term> {
        let keys = self.due_tag.iter().chain(&self.lifetime_tag).map(|key| (key.clone(), ANY_VALUE.to_owned()));
        let tags = self.tags.clone().into_iter().chain(keys).map(|(key, value)| Term::Tag { key, value });
        let names = self.stacks.iter().cloned().map(Term::Stack).chain(self.names.iter().cloned().map(Term::Pattern));
        self.exclude.iter().cloned().map(Term::Exclusion).chain(names).chain(tags)
    }

    /// Describes the conditions for people, such as `the stacks named Web-* in eu-west-1, at most 5`.
    fn in_words(&self, scope: Scope) -> String {
        let (that, dated, aged) = match scope {
            Scope::Stack => (" that", "last changed", "last deployed"),
            Scope::Leftovers => (", if they", "left", "left"),
        };
        let names = [&self.stacks[..], &self.names].concat();
        let mut words = match names.is_empty() || names.iter().any(|name| name == "*") {
            true => "all stacks".to_owned(),
            false => format!("the stacks named {}", text::first(&names, NAMED, " or ")),
        };
        if !self.regions.is_empty() {
            words += &format!(" in {}", text::first(&self.regions, NAMED, " or "));
        }
        let mut conditions: Vec<String> =
            self.tags.iter().map(|(key, value)| format!("have the tag {}", tag(key, value))).collect();
        conditions.extend(self.older_than.map(|age| format!("were {aged} more than {} ago", in_words(age))));
        conditions.extend(self.deployed_before.map(|at| format!("were {dated} before {} UTC", day_and_time(at))));
        conditions.extend(self.due_tag.iter().map(|key| format!("are past the date in their tag {key}")));
        conditions.extend(self.lifetime_tag.iter().map(|key| format!("are past the lifetime in their tag {key}")));
        if !conditions.is_empty() {
            words += &format!("{that} {}", conditions.join(" and "));
        }
        if !self.exclude.is_empty() {
            words += &format!(", except {}", text::first(&self.exclude, NAMED, " and "));
        }
        words.extend(self.limit.map(|limit| format!(", at most {limit}")));
        text::display(&words)
    }
}

/// Returns `key=value`, or only the key if any value will do.
fn tag(key: &str, value: &str) -> String {
    if value == ANY_VALUE { key.to_owned() } else { format!("{key}={value}") }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::sweep::testing::{selection, stack, sweep};

    fn select(json: Value) -> Select {
        serde_json::from_value(json).unwrap()
    }

    #[test]
    fn the_words_spell_out_an_age_and_a_missing_pattern() {
        for (json, words) in [
            (json!({"olderThan": "3min"}), "all stacks that were last deployed more than 3 minutes ago"),
            (json!({"names": ["*"], "limit": 2}), "all stacks, at most 2"),
            (
                json!({"stacks": ["Shop"], "names": ["Pr-*"], "regions": ["eu-west-1"], "exclude": ["Pr-demo"]}),
                "the stacks named Shop or Pr-* in eu-west-1, except Pr-demo",
            ),
            (
                json!({"tags": {"env": "pr", "team": "*"}, "lifetimeTag": "ttl"}),
                "all stacks that have the tag env=pr and have the tag team and are past the lifetime in their tag ttl",
            ),
        ] {
            assert_eq!(chosen_in_words(&sweep(select(json), true).locations, Scope::Stack), words);
        }
    }

    #[test]
    fn a_term_that_matches_no_stack_is_a_warning() {
        let stacks = [stack("Preview-demo").tagged(json!({"env": "preview", "ttl": "3d"}))];
        let warnings = |json: Value| Vec::from_iter(selection(&stacks, &select(json)).unmatched.iter().map(Term::warning));
        let right = json!({"stacks": ["Preview-demo"], "names": ["Pre*"], "exclude": ["preview-DEMO"], "tags": {"env": "preview"}, "lifetimeTag": "ttl"});
        assert_eq!(warnings(right), [""; 0]);
        let wrong = json!({"stacks": ["Preview"], "names": ["pre*"], "exclude": ["Preveiw-demo"], "tags": {"env": "PREVIEW"}, "dueTag": "until"});
        assert_eq!(
            warnings(wrong),
            [
                "the exclusion Preveiw-demo matches no stack",
                "no stack has the name Preview",
                "the pattern pre* matches no stack",
                "no stack has the tag env=PREVIEW",
                "no stack has the tag until",
            ]
        );
    }

    #[test]
    fn a_match_in_one_account_is_enough() {
        let (common, own) = (select(json!({"names": ["A*", "B*"]})), select(json!({"names": ["C*"]})));
        let [a, b] = ["A*", "B*"].map(|pattern| Term::Pattern(pattern.into()));
        let (both, one) = ([a, b.clone()], [b]);
        assert_eq!(unmatched_everywhere(&[(&common, &both), (&common, &one), (&own, &[])]), ["the pattern B* matches no stack"]);
    }
}
