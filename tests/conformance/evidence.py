"""Makes `evidence.json`. Texts from the account reach it only through `scrub`."""

from __future__ import annotations

import os
import re
import statistics
from collections import defaultdict
from datetime import datetime
from typing import Any

from app import ROOT
from interop.account import Account
from interop.cdkd import FailedError, run

from . import trail
from .census import Resource
from .guard import origin
from .say import say
from .scrub import scrub
from .steps import Steps

VERSION = 1


def commit() -> str | None:
    """With `+changes` if the checkout differs from it."""
    try:
        head, changes = (run(["git", *words], dict(os.environ), ROOT).strip() for words in (["rev-parse", "HEAD"], ["status", "--porcelain"]))
    except FailedError:
        return None
    return head + ("+changes" if changes else "")


def collect(steps: Steps, began: datetime, reports: list[dict[str, Any]], left: list[Resource] | None, *, waits: bool) -> dict[str, Any]:
    """Without `waits`, it takes what CloudTrail has now."""
    account, mark = steps.account, steps.ledger.mark
    resources = {(row["type"], row["physicalId"]) for report in reports for row in report.get("resources", []) if row.get("physicalId")}
    names = {ident for _, ident in resources} | {resource.id for resource in steps.ledger.before}
    events, is_complete = [], False
    try:
        names |= _names_of_caller(account)
        if steps.roles:
            say("Reading CloudTrail, which is about five minutes late in AWS. Ctrl-C writes the evidence without its errors.")
            history = trail.Trail(account, began)
            has_caught_up = waits and history.catch_up(mark)
            events = history.events(steps.roles)
            is_complete = has_caught_up and bool(events)
    except (Exception, KeyboardInterrupt) as error:
        say(f"CloudTrail was not read: {error!r}")
    return {
        "evidenceVersion": VERSION,
        "origin": origin(account),
        "date": f"{began:%Y-%m-%d}",
        "region": account.region,
        "cdkd": steps.cdkd.version,
        "slow": steps.slow,
        "passed": left == [] and all(one.result == "passed" for one in steps.results),
        "results": [{"step": one.step, "result": one.result, "seconds": one.seconds, "message": scrub(one.message, names)[:1500]}
                    for one in steps.results],
        "teardowns": [_teardown(report, mark, names) for report in reports],
        "durations": durations(reports),
        "answers": steps.probes.answers,
        "left": None if left is None else sorted(resource.type for resource in left),
        "cloudTrail": {"complete": is_complete, "calls": len(events)},
        "errors": trail.errors(events, resources, names),
    }


def _names_of_caller(account: Account) -> set[str]:
    arn = account.client("sts").get_caller_identity()["Arn"]
    return {*arn.split("/")[1:], *account.listed("iam", "list_account_aliases", "AccountAliases[]")}


def _teardown(report: dict[str, Any], mark: str, names: set[str]) -> dict[str, Any]:
    stuck = [row for row in report.get("resources", []) if row["outcome"] in ("failed", "skipped")]
    return {
        # Its name in apps.js.
        "stack": re.sub(r"[^A-Za-z].*", "", report["run"]["stack"].removeprefix(mark)),
        "result": report["result"],
        "counts": report["counts"],
        "seconds": report.get("durationMs", 0) / 1000,
        "notDeleted": [{"type": row["type"], "outcome": row["outcome"], "code": row.get("code"),
                        "reason": scrub(row.get("reason") or "", names)[:500]} for row in stuck],
    }


def durations(reports: list[dict[str, Any]]) -> dict[str, dict[str, float]]:
    """The seconds from the first call of a delete to its end, by type."""
    seconds = defaultdict(list)
    for row in (row for report in reports for row in report.get("resources", [])):
        if row["outcome"] == "deleted" and "durationMs" in row:
            seconds[row["type"]].append(row["durationMs"] / 1000)
    return {kind: {"count": len(all_), "median": round(statistics.median(all_), 3), "longest": max(all_)} for kind, all_ in sorted(seconds.items())}
