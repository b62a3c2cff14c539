//! Says where a run has not looked. It deletes only in the accounts and with the patterns that it names, whatever Ebb's parameters
//! allow since. So a green job must not seem to speak for all previews.

use std::collections::BTreeSet;

use ebb_api::query::Installation;
use ebb_model::pull_request::Patterns;
use ebb_model::text::glob;
use ebb_model::{account_of_role, is_account};

/// What a run has covered.
pub(super) struct Reach<'a> {
    pub(super) repository: &'a str,
    pub(super) patterns: &'a Patterns,
    pub(super) accounts: Vec<&'a str>,
    pub(super) region: Option<&'a str>,
}

impl Reach<'_> {
    /// Returns a sentence for each way in which the installation reaches further.
    pub(super) fn gaps(&self, installation: &Installation) -> Vec<String> {
        let mut gaps = Vec::new();
        let mut allowed = BTreeSet::from_iter(installation.target_roles.iter().map(|role| account_of_role(role)));
        allowed.insert(&installation.account);
        allowed.retain(|account| !self.accounts.contains(account));
        let (named, wildcards): (Vec<&str>, Vec<&str>) = allowed.into_iter().partition(|account| is_account(account));
        let mut places = Vec::from_iter(named.iter().map(|account| format!("account {account}")));
        if !wildcards.is_empty() {
            places.push("the other accounts of AllowedTargetRoles".to_owned());
        }
        if !places.is_empty() {
            gaps.push(format!(
                "Ebb has not looked in {}. If previews run there, name each account in --account.",
                places.join(", ")
            ));
        }
        for owned in installation.previews.iter().filter(|owned| owned.is_of(self.repository)) {
            let missing = owned.patterns.words().iter().filter(|word| !self.patterns.words().contains(word));
            let missing = Vec::from_iter(missing.map(String::as_str)).join(" ");
            if !missing.is_empty() {
                gaps.push(format!("Ebb has not looked for {missing}. `infra/configure` prints a workflow with all patterns."));
            }
        }
        gaps.extend(self.region.map(|region| format!("Ebb has not looked in other regions than {region}.")));
        gaps
    }

    /// Returns a warning if Ebb may delete no stack of some patterns. One parameter then allows all that the workflow asks for.
    pub(super) fn not_allowed(&self, installation: &Installation) -> Option<String> {
        let mut allowed = installation.allowed_stacks.clone();
        allowed.extend(installation.previews.iter().flat_map(|owned| owned.patterns.with_number(glob::DIGITS)));
        let mut refused = Vec::new();
        for (word, pattern) in self.patterns.words().iter().zip(self.patterns.with_number(glob::DIGITS)) {
            if !allowed.iter().any(|allowed| glob::may_overlap(allowed, &pattern)) {
                refused.push(word.as_str());
            }
        }
        let is_first =
            installation.previews.first().is_none_or(|first| first.repository.is_none() || first.is_of(self.repository));
        let parameter = if is_first { "Previews" } else { "OtherRepositories" };
        let refused = Some(refused.join(" ")).filter(|refused| !refused.is_empty())?;
        Some(format!("Ebb may delete no stack of {refused}. Its administrator allows that with the parameter {parameter}."))
    }
}

#[cfg(test)]
mod tests {
    use ebb_model::pull_request::OwnedPatterns;

    use super::*;

    const OWN: &str = "123456789012";
    const OTHER: &str = "210987654321";

    fn gaps(allowed: &[&str], accounts: &[&str], patterns: &str) -> String {
        let installation = Installation {
            account: OWN.to_owned(),
            target_roles: allowed.iter().map(|account| format!("arn:aws:iam::{account}:role/ebb-target")).collect(),
            previews: ["acme/shop=Shop-{number} Shop-{number}-*", "acme/blog=Blog-{number}"]
                .map(|one| OwnedPatterns::other(one).unwrap())
                .into(),
            ..Installation::default()
        };
        let patterns = &Patterns::from_parameter(patterns).unwrap();
        Reach { repository: "acme/shop", patterns, accounts: accounts.to_vec(), region: None }.gaps(&installation).concat()
    }

    #[test]
    fn a_pattern_that_no_parameter_allows_gets_the_parameter_of_its_repository() {
        let previews = vec![OwnedPatterns::other("acme/shop=Shop-{number}").unwrap()];
        let installation = Installation { previews, allowed_stacks: vec!["Dev*".to_owned()], ..Installation::default() };
        for (repository, patterns, expected) in [
            ("acme/shop", "Shop-{number} Dev-{number}", None),
            (
                "acme/shop",
                "Shop-{number} Admin-{number}",
                Some("Admin-{number}. Its administrator allows that with the parameter Previews."),
            ),
            (
                "acme/blog",
                "Blog-{number}",
                Some("Blog-{number}. Its administrator allows that with the parameter OtherRepositories."),
            ),
        ] {
            let patterns = &Patterns::from_parameter(patterns).unwrap();
            let warning = Reach { repository, patterns, accounts: Vec::new(), region: None }.not_allowed(&installation);
            assert_eq!(warning, expected.map(|end| format!("Ebb may delete no stack of {end}")));
        }
    }

    #[test]
    fn a_run_names_the_accounts_and_its_own_patterns_that_it_has_left_out() {
        let both = "Shop-{number} Shop-{number}-*";
        assert_eq!(gaps(&[], &[OWN], both) + &gaps(&[OWN, OTHER], &[OWN, OTHER], both), "");
        assert!(gaps(&[OTHER], &[OWN], both).starts_with(&format!("Ebb has not looked in account {OTHER}. ")));
        assert!(gaps(&[OTHER], &[OTHER], both).starts_with(&format!("Ebb has not looked in account {OWN}. ")));
        assert!(gaps(&["*"], &[OWN, OTHER], both).starts_with("Ebb has not looked in the other accounts"));
        assert!(gaps(&[], &[OWN], "Shop-{number}").starts_with("Ebb has not looked for Shop-{number}-*. "));
    }
}
