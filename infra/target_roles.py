"""The roles in the parameter AllowedTargetRoles, and which of them an update has left behind. Other people deploy them."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from functools import partial

from invoke import NoAnswer, query
from repositories import patterns

Settings = dict[str, str]


def role_patterns(values: Settings) -> list[str]:
    return [role for role in patterns(values.get("AllowedTargetRoles", "")) if "*" in role or "?" in role]


def named_roles(values: Settings) -> list[str]:
    return [role for role in patterns(values.get("AllowedTargetRoles", "")) if role not in role_patterns(values)]


def print_roles_to_update(app: str, values: Settings, *, is_new_version: bool) -> None:
    """The update is done by now, so a role that does not answer does not fail the command."""
    # A new account may run only five functions at once.
    with ThreadPoolExecutor(4) as pool:
        lines = [line for line in pool.map(partial(advice, app), named_roles(values)) if line]
    if is_new_version:
        lines += [f"Ebb cannot name the roles of {pattern}. `ebb doctor --role-arn ARN` says whether one needs an update."
                  for pattern in role_patterns(values)]
    if lines:
        print("\nTarget roles:", *(f"  {line}" for line in lines), sep="\n", flush=True)


def advice(app: str, role: str) -> str | None:
    try:
        reply = query(app, {"question": "roleRights", "place": {"target": {"roleArn": role}}})
    except NoAnswer as why:
        reply = {"error": {"message": str(why)}}
    if "error" in reply:
        return f"Ebb cannot tell whether {role} needs an update: {reply['error']['message']}"
    return f"{reply['answer'][0].upper()}{reply['answer'][1:]}." if reply["answer"] else None
