//! Says to which pull requests a stack belongs. With `Shop-pr-{number}-*`, the stack `Shop-pr-42-Api` belongs to 42.

use std::collections::BTreeSet;

use globset::GlobSet;
use serde::{Deserialize, Serialize};

use crate::text::glob;
use crate::{Result, RunError, RunResult, root_of, text};

const NUMBER: &str = "{number}";
const EXAMPLE: &str = "Shop-pr-{number}-*";

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(try_from = "Vec<String>", into = "Vec<String>")]
pub struct Patterns {
    /// They are sorted, so that their order does not matter for the record of a preview.
    patterns: Vec<String>,
    /// Matches each name that can have a number, so that most stacks of an account cost one comparison.
    with_any_number: GlobSet,
}

impl Patterns {
    /// Refuses a pattern that could take the stacks of another pull request or of another app.
    pub fn parse(patterns: &[String]) -> Result<Patterns> {
        for pattern in patterns {
            if let Some(problem) = problem(pattern) {
                return Err(RunResult::InvalidRequest.because(format!("the pattern {} {problem}", text::escaped(pattern))));
            }
        }
        let patterns = Vec::from_iter(BTreeSet::from_iter(patterns.iter().cloned()));
        let with_any_number = glob::exact(&filled(&patterns, "?*"));
        let with_any_number = with_any_number.map_err(|error| RunResult::InvalidRequest.because(error.to_string()))?;
        Ok(Patterns { patterns, with_any_number })
    }

    /// Reads the parameter `Previews`, in which spaces or commas separate the patterns.
    pub fn from_parameter(text: &str) -> Result<Patterns> {
        Patterns::parse(&Vec::from_iter(text.replace(',', " ").split_whitespace().map(str::to_owned)))
    }

    /// Returns the patterns with this text in the place of the number.
    pub fn with_number(&self, number: &str) -> Vec<String> {
        filled(&self.patterns, number)
    }

    /// Says whether a stack can fit both, with whichever numbers.
    pub fn overlap(&self, other: &Patterns) -> bool {
        let others = other.with_number(glob::DIGITS);
        self.with_number(glob::DIGITS).iter().any(|own| others.iter().any(|other| glob::may_overlap(own, other)))
    }

    pub fn words(&self) -> &[String] {
        &self.patterns
    }

    /// Returns the pull requests whose patterns the stack fits. A nested stack goes by its outermost parent, also if that is gone.
    pub fn numbers(&self, stack: &str) -> BTreeSet<u64> {
        let mut numbers = BTreeSet::new();
        for digits in self.fitting_digits(stack) {
            // GitHub writes no number with a leading zero.
            if !digits.starts_with('0') {
                numbers.extend(digits.parse::<u64>());
            }
        }
        numbers
    }

    /// Says whether the stack would belong to a pull request if its number had no leading zero, as in `Shop-pr-042`.
    pub fn has_leading_zero(&self, stack: &str) -> bool {
        let digits = self.fitting_digits(stack);
        !digits.is_empty() && digits.iter().all(|digits| digits.starts_with('0'))
    }

    /// Returns the runs of digits with which a pattern fits. No pattern has a digit or a wildcard beside its number, so a part of a
    /// run never fits.
    fn fitting_digits<'a>(&self, stack: &'a str) -> Vec<&'a str> {
        let name = root_of(stack);
        let mut fitting = Vec::new();
        if !self.with_any_number.is_match(name) {
            return fitting;
        }
        for digits in name.split(|c: char| !c.is_ascii_digit()) {
            if !digits.is_empty() && filled(&self.patterns, digits).iter().any(|pattern| fits(pattern, name)) {
                fitting.push(digits);
            }
        }
        fitting
    }
}

impl PartialEq for Patterns {
    fn eq(&self, other: &Patterns) -> bool {
        self.patterns == other.patterns
    }
}

impl Eq for Patterns {}

impl TryFrom<Vec<String>> for Patterns {
    type Error = RunError;

    fn try_from(words: Vec<String>) -> Result<Patterns> {
        Patterns::parse(&words)
    }
}

impl From<Patterns> for Vec<String> {
    fn from(patterns: Patterns) -> Vec<String> {
        patterns.patterns
    }
}

fn filled(patterns: &[String], number: &str) -> Vec<String> {
    patterns.iter().map(|pattern| pattern.replace(NUMBER, number)).collect()
}

/// Says whether a pattern with no other wildcards than `*` and `?` matches the name. A sweep asks this for every stack before each
/// teardown, and building a [`GlobSet`] each time would take far longer.
fn fits(pattern: &str, name: &str) -> bool {
    let (pattern, name) = (pattern.as_bytes(), name.as_bytes());
    let (mut in_pattern, mut in_name) = (0, 0);
    // The positions behind the last `*`. After a mismatch, that `*` takes one more character.
    let mut behind_star = None;
    while in_name < name.len() {
        match pattern.get(in_pattern) {
            Some(b'*') => {
                in_pattern += 1;
                behind_star = Some((in_pattern, in_name));
            }
            Some(&wanted) if wanted == b'?' || wanted == name[in_name] => (in_pattern, in_name) = (in_pattern + 1, in_name + 1),
            _ => {
                let Some((pattern_from, name_from)) = behind_star else { return false };
                (in_pattern, in_name) = (pattern_from, name_from + 1);
                behind_star = Some((in_pattern, in_name));
            }
        }
    }
    pattern[in_pattern..].iter().all(|wanted| *wanted == b'*')
}

/// Says what is wrong with a pattern, and how to mend it.
fn problem(pattern: &str) -> Option<String> {
    if !pattern.contains(NUMBER) {
        return Some(format!("has no {NUMBER}. Write that where the names have the number of the pull request, as in {EXAMPLE}"));
    }
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "*?-".contains(c);
    if let Some(odd) = pattern.replace(NUMBER, "").chars().find(|c| !is_allowed(*c)) {
        return Some(format!(
            "has the character {}, which no name of a stack has. Separate several patterns with spaces, and leave quotes out of them",
            text::escaped(&odd.to_string())
        ));
    }
    if !pattern.starts_with(|c: char| c.is_ascii_alphabetic()) {
        return Some(format!(
            "does not begin with a letter. Begin it with the name of your app, as in {EXAMPLE}, so that it takes no other app's stacks"
        ));
    }
    let may_be_digit = |c: char| c.is_ascii_digit() || "*?{}".contains(c);
    for (at, _) in pattern.match_indices(NUMBER) {
        if pattern[..at].ends_with(may_be_digit) || pattern[at + NUMBER.len()..].starts_with(may_be_digit) {
            return Some(format!(
                "has a digit or a wildcard beside {NUMBER}, so pull request 42 could take the stacks of 420 or 142. Put a hyphen \
                 between them, as in {EXAMPLE}. For a stack whose name ends with the number, add Shop-pr-{NUMBER}"
            ));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    /// All texts of at most four of these characters.
    fn texts(characters: &str) -> Vec<String> {
        let mut all = vec![String::new()];
        let mut next = 0;
        while all[next].len() < 4 {
            for character in characters.chars() {
                all.push(format!("{}{character}", all[next]));
            }
            next += 1;
        }
        all
    }

    #[test]
    fn a_pattern_fits_the_same_names_as_its_glob() {
        for rest in texts("ab*?") {
            let pattern = format!("S{rest}");
            let set = glob::exact(std::slice::from_ref(&pattern)).unwrap();
            for name in texts("ab").iter().map(|rest| format!("S{rest}")) {
                assert_eq!(fits(&pattern, &name), set.is_match(&name), "{pattern} and {name}");
            }
        }
    }
}
