"""The GitHub workflow that deletes the previews of one repository. docs/guide/pipelines.md shows the same one."""

from __future__ import annotations

import shlex
from string import Template

ROLE_SECRET = "PIPELINE_ROLE"
# The role in team.yaml lasts as long as a job can. A team's own role may allow only IAM's default.
SESSION_OF_EBBS_ROLE, SESSION_OF_OWN_ROLE = 21600, 3600


class _Text(Template):
    """GitHub's expressions and the shell have the usual $."""

    delimiter = "%"


# - GitHub makes Dependabot's token read-only unless a workflow asks for more, as this one does. So only the `if` keeps a job that
#   Dependabot has started from the role: https://docs.github.com/en/code-security/dependabot/troubleshooting-dependabot/troubleshooting-dependabot-on-github-actions
# - An organization can demand that every action is pinned to a commit.
# - After `exec`, no process of the step has the variables with which it could sign in to the repository's other roles.
_WORKFLOW = _Text("""\
on:
  pull_request: {types: [closed, reopened]}
  schedule: [{cron: "17 3 * * *"}]
  workflow_dispatch:
concurrency: {group: "preview-${{ github.event.number || 'all' }}${{ github.event.action == 'reopened' && '-report' || '' }}"}
permissions: {id-token: write, pull-requests: write}
jobs:
  teardown:
    # GitHub gives a fork no token for AWS, and Dependabot should get none. Their previews wait for the night.
    if: >-
      github.event_name != 'pull_request' ||
      (github.event.pull_request.head.repo.full_name == github.repository && github.actor != 'dependabot[bot]')
    runs-on: ubuntu-latest
    steps:
      - uses: aws-actions/configure-aws-credentials@789683517d297d8e6dae7a179e3ab5483a61a739 # v6.3.3
        with:
          role-to-assume: %role
          aws-region: %region
          role-duration-seconds: %seconds
      - name: Delete the previews of closed pull requests
        env: {GITHUB_TOKEN: "${{ github.token }}"}
        run: |
          unset ACTIONS_ID_TOKEN_REQUEST_URL ACTIONS_ID_TOKEN_REQUEST_TOKEN
          read -r url sum < <(aws lambda get-function-configuration --function-name %app-query \\
            --query Environment.Variables.EBB_COMMAND --output text)
          aws s3 cp --only-show-errors "$url" ebb
          sha256sum --check <<<"$sum  ebb"
          chmod +x ebb
          exec ./ebb previews delete %reach \\
            --yes --if-exists --delete-everything --lock-wait 30min \\
            --dry-run
""")


def workflow(app: str, region: str, patterns: tuple[str, ...], *, role: str | None, accounts: list[str]) -> str:
    """It is a dry run. It names its patterns and its `accounts`, so that no later change of Ebb's parameters lets it delete more.

    Without `role`, the team has its own, whose ARN is in a secret.
    """
    name = [] if app == "ebb" else ["--app-name", app]
    where = ["--account", ",".join(accounts)] if len(accounts) > 1 else []
    return _WORKFLOW.substitute(
        app=app, region=region, reach=shlex.join([*patterns, *where, *name]),
        role=role or f"${{{{ secrets.{ROLE_SECRET} }}}}", seconds=SESSION_OF_EBBS_ROLE if role else SESSION_OF_OWN_ROLE)
