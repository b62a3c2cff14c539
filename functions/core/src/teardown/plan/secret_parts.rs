//! What is retained with a secret. Without its policy, more roles may read it. Without its rotation it goes stale, and the rotation
//! needs its function with the role and the permissions.

use super::parts::has_id;
use crate::Row;

/// A resource of the first type keeps those of the second type that this property of it names.
const NEEDS: [(&str, &str, &str); 9] = [
    (ROTATION, FUNCTION, "RotationLambdaARN"),
    (ROTATION, "AWS::Lambda::Alias", "RotationLambdaARN"),
    (ROTATION, "AWS::Lambda::Version", "RotationLambdaARN"),
    (FUNCTION, ROLE, "Role"),
    (FUNCTION, "AWS::Lambda::LayerVersion", "Layers"),
    (FUNCTION, "AWS::Logs::LogGroup", "LoggingConfig"),
    (ROLE, MANAGED_POLICY, "ManagedPolicyArns"),
    (ROLE, MANAGED_POLICY, "PermissionsBoundary"),
    ("AWS::Lambda::Alias", "AWS::Lambda::Version", "FunctionVersion"),
];

/// A resource of the first type keeps those of the second type that name it in this property.
const PARTS: [(&str, &str, &str); 6] = [
    (SECRET, "AWS::SecretsManager::ResourcePolicy", "SecretId"),
    (SECRET, ROTATION, "SecretId"),
    (FUNCTION, "AWS::Lambda::Permission", "FunctionName"),
    (ROLE, "AWS::IAM::Policy", "Roles"),
    (ROLE, "AWS::IAM::RolePolicy", "RoleName"),
    (ROLE, MANAGED_POLICY, "Roles"),
];

pub(super) const SECRET: &str = "AWS::SecretsManager::Secret";
const ROTATION: &str = "AWS::SecretsManager::RotationSchedule";
const FUNCTION: &str = "AWS::Lambda::Function";
const ROLE: &str = "AWS::IAM::Role";
const MANAGED_POLICY: &str = "AWS::IAM::ManagedPolicy";

/// Whether `other` stays with `kept`, which is a retained secret or stays with one.
pub(super) fn stays_with(kept: &Row, other: &Row) -> bool {
    let applies = |&&(of, kind, _): &&(&str, &str, &str)| of == kept.resource_type && kind == other.resource_type;
    NEEDS.iter().filter(applies).any(|(.., property)| is_named(kept, property, other))
        || PARTS.iter().filter(applies).any(|(.., property)| is_named(other, property, kept))
}

/// Whether a property of `by` has the id of `named`, or the name of a secret.
fn is_named(by: &Row, property: &str, named: &Row) -> bool {
    let Some(value) = by.properties.get(property) else { return false };
    let name = named.properties.get("Name").filter(|_| named.resource_type == SECRET);
    // An alias has only the number of its version, which ends the version's ARN.
    let is_version = |id: &str| {
        let (function, number) = id.rsplit_once(':').unwrap_or_default();
        property == "FunctionVersion"
            && *value == number
            && by.physical_id.as_deref().is_some_and(|alias| alias.starts_with(function))
    };
    name == Some(value) || named.physical_id.as_deref().is_some_and(|id| has_id(value, id) || is_version(id))
}
