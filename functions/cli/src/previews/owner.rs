//! Finds the patterns of a run, and the repository whose pull requests decide about them. Every repository has a pull request 42, so
//! no other one may be asked.

use ebb_model::pull_request::{OwnedPatterns, Patterns};
use ebb_model::text;

use crate::error::{Error, Result};

/// Returns the patterns for a command that has none: those of the `named` repository, or else the parameter `Previews`.
pub(super) fn default_patterns(named: Option<&str>, all: &[OwnedPatterns]) -> Result<Patterns> {
    let own = all.iter().find(|owned| named.is_some_and(|named| owned.is_of(named))).or(all.first());
    let missing =
        || Error::invalid("the pattern is missing: add one such as 'Shop-pr-{number}-*', or set Ebb's parameter Previews");
    own.map(|owned| owned.patterns.clone()).ok_or_else(missing)
}

/// Returns the repository to ask about these patterns. Refuses them if they can fit a stack of another repository than the `named` one.
pub(super) fn repository<'a>(mut named: Option<&'a str>, patterns: &Patterns, all: &'a [OwnedPatterns]) -> Result<&'a str> {
    for owned in all.iter().filter(|owned| owned.patterns.overlap(patterns)) {
        let Some(owner) = owned.repository.as_deref() else { continue };
        if let Some(named) = named.filter(|named| !owned.is_of(named)) {
            // To advise the owner's repository would order the wrong delete that this refusal prevents.
            return Err(Error::invalid(format!(
                "the stacks {} belong to the repository {owner}, so the pull requests of {named} cannot decide about them. Name only \
                 the patterns of {named}. Ebb's parameter OtherRepositories gives a repository its patterns, which Previews must \
                 then not have. If a repository has a new name, change it in Ebb's parameters",
                owned.patterns.words().join(" "),
                named = text::escaped(named)
            )));
        }
        named = Some(owner);
    }
    named.ok_or_else(|| Error::invalid("the repository is not known: add --repository OWNER/NAME, or set GITHUB_REPOSITORY"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn installed(repository: Option<&str>) -> Vec<OwnedPatterns> {
        vec![
            OwnedPatterns::first("Shop-pr-{number}-*", repository).unwrap(),
            OwnedPatterns::other("acme/docs=Docs-{number}").unwrap(),
        ]
    }

    #[test]
    fn only_the_repository_of_a_pattern_decides_about_it() {
        let (bound, with_own_role) = (installed(Some("acme/shop:trunk")), installed(None));
        for (all, pattern, named, expected) in [
            (&bound, "Shop-pr-{number}-*", None, Some("acme/shop")),
            (&bound, "Shop-pr-{number}-*", Some("Acme/Shop"), Some("acme/shop")),
            (&bound, "Shop-pr-{number}-*", Some("acme/shop-2"), None),
            (&bound, "Shop-pr-{number}-*", Some("acme/docs"), None),
            (&bound, "Shop-pr-{number}-Api", Some("acme/blog"), None),
            (&bound, "Shop-pr-80-Api-{number}", Some("acme/blog"), None),
            (&bound, "S*-{number}-Api", Some("acme/blog"), None),
            (&bound, "Shop-Admin-pr-{number}-*", Some("acme/admin"), Some("acme/admin")),
            (&bound, "Blog-pr-{number}", None, None),
            (&bound, "Docs-{number}", None, Some("acme/docs")),
            (&bound, "Docs-{number}", Some("acme/shop"), None),
            (&bound, "Docs-{number} Shop-pr-{number}-*", None, None),
            (&bound, "Docs-{number} Shop-pr-{number}-*", Some("acme/shop"), None),
            (&with_own_role, "Shop-pr-{number}-*", Some("acme/blog"), Some("acme/blog")),
        ] {
            let found = repository(named, &Patterns::from_parameter(pattern).unwrap(), all);
            assert_eq!(found.as_ref().ok().copied(), expected, "{pattern} {named:?}");
            assert!(found.err().is_none_or(|refusal| !refusal.message.contains("--repository acme")));
        }
    }

    #[test]
    fn a_command_without_patterns_takes_those_of_its_repository() {
        let all = installed(Some("acme/shop"));
        for (named, expected) in [(None, &all[0]), (Some("ACME/docs"), &all[1]), (Some("acme/blog"), &all[0])] {
            assert_eq!(default_patterns(named, &all).unwrap(), expected.patterns);
        }
        assert!(default_patterns(None, &[]).is_err());
    }
}
