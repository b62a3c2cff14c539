"""IAM: what must be removed before a policy, user or group can be deleted. MiniStack has these rules for roles and instance profiles."""

from __future__ import annotations

from typing import Any

from botocore.exceptions import ClientError

from ..protocol import Reply
from . import Aws, answers, refusal, refuses


@refuses("iam", "DeletePolicy")
def _policy(aws: Aws, p: dict[str, Any]) -> None:
    if len(aws("iam").list_policy_versions(PolicyArn=p["PolicyArn"])["Versions"]) > 1:
        raise refusal("policy-has-versions")


@refuses("iam", "DeleteRole")
def _linked_role(aws: Aws, p: dict[str, Any]) -> None:
    if aws("iam").get_role(RoleName=p["RoleName"])["Role"]["Path"].startswith("/aws-service-role/"):
        raise refusal("role-of-a-service", p["RoleName"])


@refuses("iam", "DeleteUser")
def _user(aws: Aws, p: dict[str, Any]) -> None:
    if aws("iam").list_groups_for_user(UserName=p["UserName"])["Groups"]:
        raise refusal("user-in-group")


@refuses("iam", "DeleteGroup")
def _group(aws: Aws, p: dict[str, Any]) -> None:
    if aws("iam").get_group(GroupName=p["GroupName"])["Users"]:
        raise refusal("group-has-users")


# Kinds of credentials that MiniStack does not support, so a user has none of them.
_LISTS = {"ListSSHPublicKeys": "SSHPublicKeys", "ListServiceSpecificCredentials": "ServiceSpecificCredentials",
          "ListSigningCertificates": "Certificates"}


def _none_of_them(action: str, members: str) -> None:
    @answers("iam", action)
    def listed(aws: Aws, p: dict[str, Any]) -> Reply:
        try:
            aws("iam").get_user(UserName=p["UserName"])
        except ClientError as error:
            raise refusal("user-missing", p["UserName"]) from error
        inner = f"<{action}Result><{members}/><IsTruncated>false</IsTruncated></{action}Result>"
        return Reply(200, [("Content-Type", "text/xml")], f"<{action}Response>{inner}</{action}Response>".encode())


for _action, _members in _LISTS.items():
    _none_of_them(_action, _members)
