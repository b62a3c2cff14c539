//! Which policy has denied a call. Most services name its kind at the end of their message, as in "with an explicit deny in a
//! service control policy" or "because no permissions boundary allows".
//! <https://docs.amazonaws.cn/en_us/IAM/latest/UserGuide/troubleshoot_access-denied.html>

use crate::cause::remedy::{Policy, Remedy};

const SERVICE_CONTROL_POLICY: &str = "service control policy";
const PHRASES: &[(&str, Policy)] = &[
    (SERVICE_CONTROL_POLICY, Policy::Organization),
    ("resource control policy", Policy::Organization),
    ("permissions boundary", Policy::Boundary),
    ("resource-based policy", Policy::Resource),
    ("explicit deny in an identity-based policy", Policy::RoleDenies),
    ("no identity-based policy allows", Policy::RoleLacks),
];

/// Whether the organization forbids the call to the whole account.
pub fn is_by_service_control_policy(said_by_aws: &str) -> bool {
    said_by_aws.to_lowercase().contains(SERVICE_CONTROL_POLICY)
}

/// Returns which kind of policy has to allow the denied call, or `None` if AWS does not say.
pub fn remedy(said_by_aws: &str) -> Option<Remedy> {
    let said_by_aws = said_by_aws.to_lowercase();
    PHRASES.iter().find(|(phrase, _)| said_by_aws.contains(phrase)).map(|(_, policy)| Remedy::Allow(*policy))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_deny_of_the_roles_own_policies_leads_to_the_protect_tag() {
        for (end, advised) in [
            ("with an explicit deny in a service control policy", "organization's administrator"),
            ("due to an explicit deny in a Service Control Policy", "organization's administrator"),
            ("because no service control policy allows the sqs:DeleteQueue action", "organization's administrator"),
            ("with an explicit deny in a resource control policy", "organization's administrator"),
            ("because no permissions boundary allows the sqs:DeleteQueue action", "permissions boundary"),
            ("with an explicit deny in a resource-based policy", "resource's own policy"),
            ("with an explicit deny in an identity-based policy", "protect tag"),
            ("because no identity-based policy allows the sqs:DeleteQueue action", "ExtraDeletePolicyArn"),
        ] {
            let advice = remedy(&format!("User: x is not authorized to perform: sqs:DeleteQueue {end}")).unwrap().advice().text;
            assert!(advice.contains(advised), "{end}: {advice}");
            assert_eq!(advice.contains("protect tag"), advised == "protect tag", "{end}");
        }
        assert_eq!(remedy("Access Denied"), None);
    }
}
