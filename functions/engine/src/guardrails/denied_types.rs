//! The parameter `DenyTypes`. `infra/deploy` and `infra/configure` refuse a pattern that matches no type, but CloudFormation's
//! console does not, and an installation may have one. So Ebb also denies what such a pattern evidently means.

use ebb_model::text;
use ebb_model::text::glob;
use globset::{Error, GlobSet};

/// Stands for all custom resources, whose names nobody knows.
const CUSTOM: &str = "Custom::*";

#[derive(Clone, Debug)]
pub(super) struct DeniedTypes {
    typed: Vec<String>,
    /// The patterns as they were typed, and what they mean.
    set: GlobSet,
}

impl DeniedTypes {
    /// Compiles the patterns to match in any case, and adds the evident meaning of each one that names no type.
    pub(super) fn parse(typed: &[String]) -> Result<Self, Error> {
        let meant = typed.iter().filter(|pattern| !names_a_type(pattern)).filter_map(|pattern| meaning(pattern));
        let all: Vec<String> = typed.iter().cloned().chain(meant).collect();
        Ok(DeniedTypes { typed: typed.to_vec(), set: glob::any_case(&all)? })
    }

    pub(super) fn is_match(&self, resource_type: &str) -> bool {
        self.set.is_match(resource_type)
    }

    /// Returns a warning for each pattern that names no resource type, with what Ebb reads it as.
    pub(super) fn warnings(&self) -> impl Iterator<Item = String> {
        self.typed.iter().filter(|pattern| !names_a_type(pattern)).map(|pattern| {
            let effect = match meaning(pattern) {
                Some(meant) => format!("Ebb reads it as {meant}: write that"),
                None => "Check its spelling: it may protect nothing".to_owned(),
            };
            format!("DenyTypes: {} matches no resource type that Ebb knows. {effect}", text::display(pattern))
        })
    }
}

/// Returns the names of all resource types in the registry and the catalog, and `Custom::*`.
fn known() -> impl Iterator<Item = &'static str> {
    ebb_catalog::registry::names().chain(ebb_catalog::all().map(|known| known.name)).chain([CUSTOM])
}

/// Says whether the pattern is valid and matches a known resource type, in any case.
fn matches_known(pattern: &str) -> bool {
    glob::any_case(&[pattern.to_owned()]).is_ok_and(|set| known().any(|name| set.is_match(name)))
}

/// Whether it matches a known type, or has the form of a custom resource's or a third party's.
fn names_a_type(pattern: &str) -> bool {
    let is_unlisted = match Vec::from_iter(pattern.split("::"))[..] {
        [custom, name] if custom.eq_ignore_ascii_case("Custom") => !name.is_empty(),
        [owner, _, _] | [owner, "*"] => !owner.eq_ignore_ascii_case("AWS") && meaning(pattern).is_none(),
        _ => false,
    };
    is_unlisted || matches_known(pattern)
}

/// Returns what a mistyped pattern evidently means, or `None`: `AWS::SQS::*` for `SQS`, `AWS::SQS` or `AWS:SQS:*`.
fn meaning(pattern: &str) -> Option<String> {
    let parts: Vec<&str> = pattern.split(':').filter(|part| !part.is_empty()).collect();
    let joined = parts.join("::");
    match parts[..] {
        [custom, _] if custom.eq_ignore_ascii_case("Custom") => Some(joined),
        _ => [
            joined.clone(),
            format!("{joined}::*"),
            format!("AWS::{joined}"),
            format!("AWS::{joined}::*"),
            format!("AWS::*::{joined}"),
        ]
        .into_iter()
        .find(|meant| matches_known(meant)),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

    use super::*;

    /// The scripts and the CDK construct are tested with the same patterns.
    #[test]
    fn a_pattern_names_a_type_or_gets_a_warning() {
        let patterns: Value = serde_json::from_str(include_str!("../../../../tests/deny-types.json")).unwrap();
        for (group, warnings) in [("valid", 0), ("wrong", 1)] {
            for pattern in patterns[group].as_array().unwrap() {
                let denied = DeniedTypes::parse(&[pattern.as_str().unwrap().to_owned()]).unwrap();
                assert_eq!(denied.warnings().count(), warnings, "{pattern}");
            }
        }
    }

    #[test]
    fn a_pattern_denies_what_it_evidently_means() {
        for pattern in ["AWS::SQS", "SQS", "sqs", "AWS:SQS:*", "SQS::*", "SQS::Queue", "AWS::SQS::", "aws:sqs:queue", "Queue"] {
            let denied = DeniedTypes::parse(&[pattern.to_owned()]).unwrap();
            assert!(denied.is_match("AWS::SQS::Queue") && !denied.is_match("AWS::SNS::Topic"), "{pattern}");
        }
        for pattern in ["Custom", "Custom::", "Custom:My-Db", "Custom::My-Db"] {
            let denied = DeniedTypes::parse(&[pattern.to_owned()]).unwrap();
            assert!(denied.is_match("Custom::My-Db") && !denied.is_match("AWS::SNS::Topic"), "{pattern}");
        }
    }
}
