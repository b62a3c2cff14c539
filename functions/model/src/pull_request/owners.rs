//! Says to which repository a pattern belongs. Every repository has a pull request 42, so only its own may decide about a stack.

use serde::{Deserialize, Serialize};

use super::Patterns;
use crate::{Result, RunResult};

/// The patterns of one repository's previews.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnedPatterns {
    /// `owner/name`. It is `None` for the parameter `Previews` without `Repository`, about which any repository may decide.
    pub repository: Option<String>,
    pub patterns: Patterns,
}

impl OwnedPatterns {
    /// Reads the parameters `Previews` and `Repository`.
    pub fn first(previews: &str, repository: Option<&str>) -> Result<OwnedPatterns> {
        Ok(OwnedPatterns { repository: repository.map(without_branch), patterns: Patterns::from_parameter(previews)? })
    }

    /// Reads an entry of the parameter `OtherRepositories`, such as `acme/blog:trunk=Blog-pr-{number} Blog-pr-{number}-*`.
    pub fn other(entry: &str) -> Result<OwnedPatterns> {
        let (repository, patterns) =
            entry.split_once('=').ok_or_else(|| RunResult::InvalidRequest.because("an entry is not owner/name=PATTERNS"))?;
        OwnedPatterns::first(patterns, Some(repository))
    }

    /// GitHub ignores the case of names.
    pub fn is_of(&self, repository: &str) -> bool {
        self.repository.as_ref().is_some_and(|own| own.eq_ignore_ascii_case(repository))
    }
}

fn without_branch(repository: &str) -> String {
    repository.split(':').next().unwrap_or_default().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_has_a_repository_without_its_branch_and_several_patterns() {
        let blog = OwnedPatterns::other("acme/blog:release/next=Blog-{number}-* Blog-{number}").unwrap();
        assert!(blog.is_of("Acme/Blog") && !blog.is_of("acme/blog2"));
        assert_eq!(blog.patterns.words(), ["Blog-{number}", "Blog-{number}-*"]);
        assert!(OwnedPatterns::other("acme/blog").is_err() && OwnedPatterns::other("acme/blog=Blog-*").is_err());
    }

    /// The installer and the CDK construct have the same rule, because a first installation has no function to ask.
    #[test]
    fn the_shared_cases_of_overlapping_patterns_hold() {
        let cases: serde_json::Value = serde_json::from_str(include_str!("../../../../tests/preview-patterns.json")).unwrap();
        for (list, expected) in [("overlapping", true), ("apart", false)] {
            for pair in cases[list].as_array().unwrap() {
                let [one, other] = [0, 1].map(|n| Patterns::from_parameter(pair[n].as_str().unwrap()).unwrap());
                assert_eq!((one.overlap(&other), other.overlap(&one)), (expected, expected), "{pair}");
            }
        }
    }
}
