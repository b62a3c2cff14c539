"""Reads what has started the job, and asks GitHub about one pull request.

https://docs.github.com/en/actions/reference/workflows-and-actions/variables
https://docs.github.com/en/rest/pulls/pulls#get-a-pull-request
"""

from __future__ import annotations

import json
import os
import urllib.request
from dataclasses import dataclass
from datetime import datetime
from http.client import HTTPException
from pathlib import Path
from urllib.error import HTTPError

from ..inputs import InputError

_TIMEOUT_SECONDS = 20
_PERMISSION = "check that the job has the permission pull-requests: read"


class NoAnswer(Exception):
    """GitHub has not said whether the pull request is open or closed."""


@dataclass(frozen=True)
class PullRequest:
    """The times are in seconds since 1970."""

    opened_at: float
    # None while it is open. A merged pull request is closed, too.
    closed_at: float | None


def closed_number() -> int | None:
    """The pull request whose close has started the job. None if a schedule or a person has started it, for all previews."""
    name = os.environ.get("GITHUB_EVENT_NAME", "")
    if name in ("schedule", "workflow_dispatch"):
        return None
    if name in ("pull_request", "pull_request_target"):
        event = json.loads(Path(os.environ["GITHUB_EVENT_PATH"]).read_text(encoding="utf-8"))
        if event.get("action") == "closed":
            return int(event["pull_request"]["number"])
        name += f" with the type {event.get('action')}"
    raise InputError(f"The input previews does not work with the event {name}. Start the job with pull_request or pull_request_target "
                     "and the type closed, with schedule, or with workflow_dispatch. For other events, name the stacks in the input stack.")


def ask(number: int) -> PullRequest:
    repository = os.environ["GITHUB_REPOSITORY"]
    request = urllib.request.Request(f"{os.environ['GITHUB_API_URL']}/repos/{repository}/pulls/{number}",
                                     headers={"Accept": "application/vnd.github+json", "User-Agent": "ebb"})
    # A redirect must not take the token to another host.
    request.add_unredirected_header("Authorization", f"Bearer {os.environ.get('GH_TOKEN', '')}")
    try:
        with urllib.request.urlopen(request, timeout=_TIMEOUT_SECONDS) as answer:
            body = answer.read()
    except HTTPError as error:
        raise NoAnswer(_explain(error.code, repository, number)) from error
    except (OSError, HTTPException) as error:
        raise NoAnswer(f"GitHub has not answered ({error}). Run the job again.") from error
    try:
        return _read(body, number)
    except (ValueError, KeyError, TypeError) as error:
        raise NoAnswer("GitHub's answer does not say whether this pull request is open or closed. Run the job again.") from error


def _read(body: bytes, number: int) -> PullRequest:
    answer = json.loads(body)
    if answer["number"] != number or answer["state"] not in ("open", "closed"):
        raise ValueError("another pull request, or an unknown state")
    closed_at = _seconds(answer["closed_at"]) if answer["state"] == "closed" else None
    return PullRequest(_seconds(answer["created_at"]), closed_at)


def _seconds(time: str) -> float:
    return datetime.strptime(time, "%Y-%m-%dT%H:%M:%S%z").timestamp()


def _explain(status: int, repository: str, number: int) -> str:
    # GitHub also answers 404 if the token may not read a private repository.
    if status == 404:
        return (f"GitHub finds no pull request {number} in {repository} (404). If there is one, {_PERMISSION}. "
                "Otherwise narrow the patterns, or delete the stacks with ebb destroy.")
    if status in (401, 403):
        return f"GitHub has refused to answer ({status}). Unless its rate limit is used up, {_PERMISSION}."
    return f"GitHub has answered with the error {status}. Run the job again."
