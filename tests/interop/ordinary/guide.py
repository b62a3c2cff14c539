"""Deploys the removal policy of docs/reference/pipelines.md, and runs the manual's commands for another CI system."""

from __future__ import annotations

import re

from app import ROOT

from ..deployment import require
from .team import Options, Team, synthesize

GUIDE = "guide"
_STACKS: dict[str, Options] = {
    "Shop-pr-42-Data": {"bucket": True, "database": True}, "Shop-pr-42-Api": {"api": True}, "Shop-pr-420-Api": {},
    "Shop-fix-Api": {"branch": "fix"}, "Shop-fix-login-Api": {"branch": "fix-login"},
}


def follow_guide(team: Team) -> str:
    """Returns what was done."""
    account, assembly = team.account, str(team.cdkd.folder / "out" / GUIDE)
    synthesize({assembly: {stack: options | {"disposable": True} for stack, options in _STACKS.items()}})
    team.cdkd(account.variables, "deploy", "--all", "--yes", "--app", assembly)
    made = team.existing()
    account.client("s3").put_object(Bucket=next(one.id for one in made if one.has("Uploads")), Key="used.txt", Body=b"used")

    listed = team.paste(_command("ebb list --json '")).json["stacks"]
    # The pattern also lists the preview 420, so the page says to take only these names.
    pushed = {one["stack"] for one in listed if one.get("lastPushAt") and re.fullmatch(r"Shop-pr-42(-.*)?", one["stack"])}
    require(pushed == {"Shop-pr-42-Data", "Shop-pr-42-Api"}, "the list must have the stacks of the preview, with their last pushes", listed)
    # The stacks have just been deployed, so the age of this sweep spares them.
    _delete(team, _command("ebb sweep Shop-pr-42-"), set())
    _delete(team, _command("ebb destroy Shop-pr-42-"), pushed)
    _delete(team, _command("ebb destroy Shop-pr-42-"), set())
    _delete(team, _command("ebb sweep --tag "), {"Shop-fix-Api"})
    team.paste("ebb destroy Shop-pr-420-Api Shop-fix-login-Api --yes")

    role = account.client("apigateway").get_account().get("cloudwatchRoleArn", "").rpartition("/")[2]
    left = [one.id for one in team.existing()] + list(account.listed("apigateway", "get_rest_apis", "items[?name=='Rest'].id"))
    require(left == [role], f"only API Gateway's role ({role}) may be left", left)
    types = [one["type"] for one in team.paste("ebb leftovers 'Shop-pr-42*' --json").json["leftovers"] if one["kind"] == "retained"]
    require(sorted(types) == ["AWS::ApiGateway::Account", "AWS::IAM::Role"], "only the setting and its role may be retained", types)
    return f"{len(made)} resources, and only API Gateway's setting and its role are left"


def _command(start: str) -> str:
    """The first command of the two pages that begins so, in a block or in a sentence."""
    page = "".join((ROOT / f"docs/{folder}/pipelines.md").read_text(encoding="utf-8") for folder in ("guide", "reference"))
    # The guide closes another pull request, because its later pages still need the preview 42.
    page = page.replace("Shop-pr-38-", "Shop-pr-42-")
    commands: list[str] = re.findall(rf"(?:^|`)({re.escape(start)}[^`\n]*)", page, re.MULTILINE)
    require(commands, f"pipelines.md must have a command that begins with `{start}`", commands)
    return commands[0]


def _delete(team: Team, command: str, stacks: set[str]) -> None:
    before = _deployed(team)
    team.paste(command)
    deleted = before - _deployed(team)
    require(deleted == stacks, f"`{command}` must delete exactly {sorted(stacks)}", sorted(deleted))


def _deployed(team: Team) -> set[str]:
    return {stack for stack in _STACKS if team.app.state(stack)}
