"""The GitHub workflow that deletes the previews of an installation. docs/guide/pipelines.md shows the same one."""

from __future__ import annotations

import json
import re
from string import Template

# They stand for what the installer cannot know. The steps below the workflow say how to replace them.
OWNER, COMMIT = "OWNER", "COMMIT"
ROLE_SECRET = "PIPELINE_ROLE"


class _Text(Template):
    """GitHub's expressions have the usual $."""

    delimiter = "%"


# A role's ARN is no secret. So the job's `if` is what skips Dependabot, whose jobs GitHub restricts like those of a fork:
# https://docs.github.com/en/code-security/dependabot/working-with-dependabot/troubleshooting-dependabot-on-github-actions
_WORKFLOW = _Text("""\
on:
  pull_request: {types: [closed, reopened]}
  schedule: [{cron: "17 3 * * *"}]
  workflow_dispatch:
concurrency: {group: "preview-${{ github.event.number || 'all' }}${{ github.event.action == 'reopened' && '-report' || '' }}"}
permissions: {id-token: write, pull-requests: write}
jobs:
  teardown:
    # GitHub gives a fork no token for AWS, and restricts Dependabot, too. Their previews wait for the night.
    if: >-
      github.event_name != 'pull_request' ||
      (github.event.pull_request.head.repo.full_name == github.repository && github.actor != 'dependabot[bot]')
    runs-on: ubuntu-latest
    steps:
      - uses: aws-actions/configure-aws-credentials@v6
        with:
%sign_in
      - uses: %owner/ebb/.github/actions/teardown@%commit
        with:
%inputs
""")


def workflow(app: str, region: str, previews: str, *, role: str | None, owner: str | None, commit: str | None) -> str:
    """It is a dry run. `previews` is the parameter Previews. Without `role`, the team has its own, whose ARN is in a secret."""
    sign_in = {"role-to-assume": role or f"${{{{ secrets.{ROLE_SECRET} }}}}", "aws-region": region, "role-duration-seconds": "3600"}
    # Without quotes, YAML would not read a name such as null as a text.
    name = {} if app == "ebb" else {"app-name": json.dumps(app)}
    inputs = {"previews": " ".join(patterns(previews)), **name, "delete-everything": "true", "lock-wait": "30min", "dry-run": "true"}
    return _WORKFLOW.substitute(sign_in=_lines(sign_in), owner=owner or OWNER, commit=commit or COMMIT, inputs=_lines(inputs))


def patterns(text: str) -> list[str]:
    """The Action separates them with spaces only."""
    return re.findall(r"[^\s,]+", text)


def _lines(inputs: dict[str, str]) -> str:
    return "\n".join(f"          {name}: {value}" for name, value in inputs.items())
