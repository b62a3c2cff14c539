//! Which IAM actions Ebb needs: those of the worker, and those of the delete roles that Cloud Control works with.
//! `infra/policies/delete-policies.json` is made here, from the types and from its own last content.

pub mod roles;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::extended_rights::is_extended;
use crate::{Method, all, find, registry};

pub const FILE: &str = "infra/policies/delete-policies.json";
const COMMITTED: &str = include_str!("../../../../infra/policies/delete-policies.json");

/// What the worker calls for any type that Cloud Control deletes.
const CLOUD_CONTROL: &[&str] = &[
    "cloudformation:DeleteResource",
    "cloudformation:GetResource",
    "cloudformation:GetResourceRequestStatus",
    "cloudformation:ListResourceRequests",
    "cloudformation:UpdateResource",
    "ec2:ModifyInstanceAttribute",
    "glue:ListSchemas",
    "s3:GetBucketLocation",
];

/// Characters of a managed policy that are left for actions. IAM allows 6,144 and does not count white space.
const POLICY: usize = 6_000;

/// Managed policies, as lists of IAM actions. A role can have ten; each leaves one free for `ExtraDeletePolicyArn`.
#[derive(Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct DeletePolicies {
    /// Those of the worker's role and of the role in a target account.
    pub worker: Vec<Vec<&'static str>>,
    /// Those of each delete role, the first role first.
    pub delete_roles: Vec<Vec<Vec<&'static str>>>,
    /// The actions in these policies that a role has only with the parameter `ExtendedRights`.
    pub extended: BTreeSet<&'static str>,
    /// The types that the worker deletes with its own rights. A test compares these rights with AWS's schemas.
    pub native_types: BTreeSet<&'static str>,
}

/// The policy in which each action is so far.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Placement<'a> {
    #[serde(borrow)]
    worker: Vec<Vec<&'a str>>,
    #[serde(borrow)]
    delete_roles: Vec<Vec<Vec<&'a str>>>,
}

/// The number, from 1, of the delete role that Cloud Control needs to delete a type. `None` for a type that it does not
/// delete, and for an unknown or a third party's type, for which it uses the worker's own rights.
pub fn delete_role(name: &str) -> Option<u8> {
    handler_actions(name)?;
    roles::role_for_type(name)
}

/// Returns the policies that today's types need, with each action where the committed file has it.
pub(crate) fn policies() -> DeletePolicies {
    policies_after(&serde_json::from_str(COMMITTED).unwrap_or_default())
}

/// Collects the actions of the worker and of each delete role, and puts them into policies without moving one that `before` has.
fn policies_after(before: &Placement<'_>) -> DeletePolicies {
    let called =
        all().flat_map(|entry| entry.actions).chain(CLOUD_CONTROL).chain(crate::holds::READS).chain(crate::copies::READS);
    let called = called.chain(crate::containers::READS);
    let mut roles = vec![Vec::new(); roles::COUNT];
    for name in registry::names() {
        if let (Some(role), Some(actions)) = (delete_role(name), handler_actions(name)) {
            roles[usize::from(role) - 1].extend(actions);
        }
    }
    let worker = placed(called.copied(), &before.worker);
    let numbered_role =
        |(n, actions): (usize, Vec<&'static str>)| placed(actions, before.delete_roles.get(n).map_or(&[], Vec::as_slice));
    let delete_roles = Vec::from_iter(roles.into_iter().enumerate().map(numbered_role));
    let extended = delete_roles.iter().flatten().chain(&worker).flatten().copied().filter(|action| is_extended(action)).collect();
    let native_types = all().filter(|entry| entry.method == Method::Provider).map(|entry| entry.name).collect();
    DeletePolicies { worker, delete_roles, extended, native_types }
}

/// The actions that a type's delete needs and its role lacks.
pub(crate) fn missing(roles: &[Vec<Vec<&str>>], name: &str) -> Vec<&'static str> {
    let Some(role) = delete_role(name) else { return Vec::new() };
    let held = |action: &str| roles[usize::from(role) - 1].iter().flatten().any(|one| one.eq_ignore_ascii_case(action));
    handler_actions(name).into_iter().flatten().filter(|action| !held(action)).collect()
}

/// Returns the JSON that `make types` writes to `delete-policies.json`.
pub fn text() -> serde_json::Result<String> {
    Ok(serde_json::to_string_pretty(&policies_after(&serde_json::from_str(COMMITTED)?))? + "\n")
}

/// What Cloud Control's handlers call to read and delete a type and to switch its protection off, if a resource of the type is ever
/// deleted there.
pub(crate) fn handler_actions(name: &str) -> Option<Vec<&'static str>> {
    let entry = find(name);
    let reaches_cloud_control = match entry.method {
        Method::CloudControl => true,
        Method::Provider => !entry.always_by_provider || entry.actions.contains(&"cloudformation:DeleteResource"),
        Method::CustomResource | Method::RecordOnly | Method::NestedStack => false,
    };
    if !reaches_cloud_control {
        return None;
    }
    let registered = registry::find(name)?;
    let mut actions = registered.actions?;
    actions.extend(registered.protection.into_iter().flat_map(|protection| protection.actions));
    actions.extend(registered.reads);
    actions.extend(entry.change.map(|change| change.action));
    Some(actions)
}

/// The actions as sorted lists. Each action stays in the list that it was in `before`: CloudFormation updates one policy after
/// the other, so a role would lack a moved action for a while, and a teardown that runs then would fail. A new action joins those
/// of its service if there is room.
fn placed(actions: impl IntoIterator<Item = &'static str>, before: &[Vec<&str>]) -> Vec<Vec<&'static str>> {
    // IAM ignores case, and the registry has some names in two spellings.
    let mut new: BTreeMap<String, &str> = actions.into_iter().map(|action| (action.to_lowercase(), action)).collect();
    let still_needed = |policy: &Vec<&str>| Vec::from_iter(policy.iter().filter_map(|action| new.remove(&action.to_lowercase())));
    let mut policies = Vec::from_iter(before.iter().map(still_needed));
    for action in new.into_values() {
        let has_room = |policy: &[&str]| policy.iter().map(|one| size(one)).sum::<usize>() + size(action) <= POLICY;
        let has_service = |policy: &[&str]| policy.iter().any(|one| one.split(':').next() == action.split(':').next());
        match policies.iter_mut().filter(|policy| has_room(policy)).min_by_key(|policy| !has_service(policy)) {
            Some(policy) => policy.push(action),
            None => policies.push(vec![action]),
        }
    }
    for policy in &mut policies {
        policy.sort_by_cached_key(|action| action.to_lowercase());
    }
    policies
}

/// Returns how many characters an action takes in a policy, with its quotes and a comma.
fn size(action: &str) -> usize {
    action.len() + 3
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_role_has_room_for_its_policies() {
        let DeletePolicies { worker, delete_roles, .. } = policies();
        for role in delete_roles.iter().chain([&worker]) {
            assert!(
                role.len() <= 9,
                "{} policies: raise `roles::COUNT`, and let `make types` place the new types again",
                role.len()
            );
            for policy in role {
                let statement = serde_json::json!({ "Sid": "Delete", "Effect": "Allow", "Action": policy, "Resource": "*" });
                let document = serde_json::json!({ "Version": "2012-10-17", "Statement": [statement] });
                assert!(document.to_string().len() <= 6144 && !policy.is_empty());
            }
        }
    }

    #[test]
    fn an_action_stays_in_its_policy_whatever_is_added_or_removed() {
        let full: &'static str = format!("b:{}", "X".repeat(POLICY - 5)).leak();
        let before = [vec![full], vec!["c:Old", "c:stays"], vec!["d:Stays"]];
        let after = placed(["a:New", full, "b:New", "c:Stays", "d:New", "d:Stays"], &before);
        assert_eq!(after, [vec![full], vec!["a:New", "b:New", "c:Stays"], vec!["d:New", "d:Stays"]]);
        assert_eq!(placed([full, "a:New"], &before[..1]), [[full], ["a:New"]]);
    }

    #[test]
    fn the_committed_policies_are_up_to_date() {
        let committed = std::fs::read_to_string(format!("{}/../../{FILE}", env!("CARGO_MANIFEST_DIR"))).unwrap();
        assert!(committed == text().unwrap(), "{FILE} is out of date: run `make types`");
    }

    #[test]
    fn an_action_has_no_wildcard() {
        let DeletePolicies { worker, delete_roles, .. } = policies();
        for action in delete_roles.iter().flatten().chain(&worker).flatten() {
            assert!(action.split_once(':').is_some_and(|(_, name)| !name.is_empty()) && !action.contains('*'), "{action}");
        }
    }

    #[test]
    fn a_delete_role_has_the_rights_that_its_types_need() {
        let roles = policies().delete_roles;
        let lacking: Vec<_> = registry::names().flat_map(|name| missing(&roles, name)).collect();
        assert_eq!(lacking, Vec::<&str>::new());
        assert_eq!(
            missing(&[Vec::new(), Vec::new(), Vec::new()], "AWS::SQS::Queue"),
            ["sqs:DeleteQueue", "sqs:GetQueueAttributes"]
        );
    }

    #[test]
    fn only_what_cloud_control_deletes_has_a_delete_role() {
        let roles = ["AWS::Athena::WorkGroup", "AWS::EC2::FlowLog", "AWS::ECR::Repository", "AWS::SQS::Queue"].map(delete_role);
        assert_eq!(roles, [Some(1), Some(1), Some(2), Some(3)]);
        // Redshift's provider takes a snapshot, then asks Cloud Control.
        assert_eq!(delete_role("AWS::Redshift::Cluster"), Some(3));
        for name in ["AWS::IAM::Role", "AWS::AppMesh::Mesh", "AWS::CDK::Metadata", "Custom::Seed", "Acme::Web::Site"] {
            assert_eq!(delete_role(name), None, "{name}");
        }
    }
}
