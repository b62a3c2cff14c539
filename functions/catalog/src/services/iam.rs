const GONE: &[Match] = &["NoSuchEntity"];
const FATAL: &[Match] = &["UnmodifiableEntity", "LimitExceeded"];
const BUSY: &[Retry] = &[("EntityTemporarilyUnmodifiable", 5, MINUTE), ("ConcurrentModification", 3, MINUTE)];
const IN_USE: &[Retry] = &[("DeleteConflict", 3, 90)];

/// Returns the entry of a type of IAM that a provider deletes with `actions`, with IAM's usual rules for errors.
const fn entry(name: &'static str, actions: &'static [&'static str]) -> Type {
    Type::new(name).provider(actions).gone(GONE).retry(BUSY).in_use(IN_USE).fatal(FATAL)
}

pub(super) const TYPES: &[Type] = &[
    entry("AWS::IAM::AccessKey", &["iam:DeleteAccessKey", "iam:GetAccessKeyLastUsed"]),
    Type::new("AWS::IAM::Group")
        .provider(&[
            "iam:DeleteGroup",
            "iam:DeleteGroupPolicy",
            "iam:DetachGroupPolicy",
            "iam:GetGroup",
            "iam:ListAttachedGroupPolicies",
            "iam:ListGroupPolicies",
            "iam:RemoveUserFromGroup",
        ])
        .compared()
        .has_blockers()
        .contains(&["AWS::IAM::GroupPolicy", "AWS::IAM::Policy"])
        .duration(2, 5)
        .always()
        .gone(GONE)
        .in_use(&[("DeleteConflict", 3, MINUTE)])
        .fatal(FATAL)
        .note("what is attached to it is detached first"),
    entry(
        "AWS::IAM::InstanceProfile",
        &["iam:DeleteInstanceProfile", "iam:GetInstanceProfile", "iam:RemoveRoleFromInstanceProfile"],
    )
    .compared()
    .duration(1, 3)
    .always()
    .note("what is attached to it is detached first"),
    entry(
        "AWS::IAM::ManagedPolicy",
        &[
            "iam:DeletePolicy",
            "iam:DeletePolicyVersion",
            "iam:DetachGroupPolicy",
            "iam:DetachRolePolicy",
            "iam:DetachUserPolicy",
            "iam:GetPolicy",
            "iam:ListEntitiesForPolicy",
            "iam:ListPolicyVersions",
        ],
    )
    .compared()
    .has_holders()
    .duration(2, 5)
    .note("first detached from what the stack attached it to"),
    entry(
        "AWS::IAM::Policy",
        &[
            "iam:DeleteGroupPolicy",
            "iam:DeleteRolePolicy",
            "iam:DeleteUserPolicy",
            "iam:GetGroupPolicy",
            "iam:GetRolePolicy",
            "iam:GetUserPolicy",
        ],
    )
    .physical_id(PhysicalId::PolicyName)
    .compared()
    .always()
    .note("removed from each role, group and user that it names"),
    entry(
        "AWS::IAM::Role",
        &[
            "iam:DeleteRole",
            "iam:DeleteRolePolicy",
            "iam:DetachRolePolicy",
            "iam:GetRole",
            "iam:ListAttachedRolePolicies",
            "iam:ListInstanceProfilesForRole",
            "iam:ListRolePolicies",
        ],
    )
    .compared()
    .contains(&["AWS::IAM::Policy", "AWS::IAM::RolePolicy"])
    .has_holders()
    .duration(2, 6)
    .always()
    .note("what is attached to it is detached first"),
    Type::new("AWS::IAM::GroupPolicy").same_as("AWS::IAM::Policy").physical_id(PhysicalId::PolicyName),
    Type::new("AWS::IAM::RolePolicy").same_as("AWS::IAM::Policy").physical_id(PhysicalId::PolicyName),
    Type::new("AWS::IAM::UserPolicy").same_as("AWS::IAM::Policy").physical_id(PhysicalId::PolicyName),
    Type::new("AWS::IAM::ServiceLinkedRole").duration(10, 60),
    entry(
        "AWS::IAM::User",
        &[
            "iam:DeactivateMFADevice",
            "iam:DeleteAccessKey",
            "iam:DeleteLoginProfile",
            "iam:DeleteSSHPublicKey",
            "iam:DeleteServiceSpecificCredential",
            "iam:DeleteSigningCertificate",
            "iam:DeleteUser",
            "iam:DeleteUserPermissionsBoundary",
            "iam:DeleteUserPolicy",
            "iam:DeleteVirtualMFADevice",
            "iam:DetachUserPolicy",
            "iam:GetUser",
            "iam:ListAccessKeys",
            "iam:ListAttachedUserPolicies",
            "iam:ListGroupsForUser",
            "iam:ListMFADevices",
            "iam:ListSSHPublicKeys",
            "iam:ListServiceSpecificCredentials",
            "iam:ListSigningCertificates",
            "iam:ListUserPolicies",
            "iam:RemoveUserFromGroup",
        ],
    )
    .compared()
    .has_blockers()
    .contains(&["AWS::IAM::AccessKey", "AWS::IAM::Policy", "AWS::IAM::UserPolicy"])
    .duration(3, 8)
    .always()
    .note("what is attached to it is detached first"),
    entry("AWS::IAM::UserToGroupAddition", &["iam:RemoveUserFromGroup"])
        .physical_id(PhysicalId::Nothing)
        .note("its users leave the group"),
    Type::new("AWS::IAM::VirtualMFADevice")
        .calls(&["iam:DeactivateMFADevice"])
        .gone(GONE)
        .retry(BUSY)
        .note("it is deactivated for its recorded users first"),
];
