"""Deploys the removal policy of docs/guide/pipelines.md, and runs that page's commands for a preview of several stacks."""

from __future__ import annotations

from app import ROOT

from ..deployment import require
from .team import Options, Team, synthesize

GUIDE = "guide"
_STACKS: dict[str, Options] = {
    "Preview-42-Data": {"bucket": True, "database": True}, "Preview-42-Api": {"api": True}, "Preview-42-WafF2ECE401": {}, "Preview-420": {},
}


def follow_guide(team: Team) -> str:
    """Returns what was done."""
    account, assembly = team.account, str(team.cdkd.folder / "out" / GUIDE)
    synthesize({assembly: {stack: options | {"disposable": True} for stack, options in _STACKS.items()}})
    team.cdkd(account.variables, "deploy", "--all", "--yes", "--app", assembly)
    made = team.existing()
    account.client("s3").put_object(Bucket=next(one.id for one in made if one.has("Uploads")), Key="used.txt", Body=b"used")

    page = (ROOT / "docs/guide/pipelines.md").read_text(encoding="utf-8").splitlines()
    for start in ("ebb destroy Preview-42-", "ebb sweep 'Preview-42-"):
        team.paste(next(line for line in page if line.startswith(start)))
    # Without --if-exists, this fails if the sweep has deleted the stack.
    team.paste("ebb destroy Preview-420 --yes")

    role = account.client("apigateway").get_account().get("cloudwatchRoleArn", "").rpartition("/")[2]
    left = [one.id for one in team.existing()] + list(account.listed("apigateway", "get_rest_apis", "items[?name=='Rest'].id"))
    require(left == [role], f"only API Gateway's role ({role}) may be left", left)
    listed = [one["type"] for one in team.paste("ebb leftovers 'Preview-42*' --json").json["leftovers"] if one["kind"] == "retained"]
    require(sorted(listed) == ["AWS::ApiGateway::Account", "AWS::IAM::Role"], "only the setting and its role may be retained", listed)
    return f"{len(made)} resources, and only API Gateway's setting and its role are left"
