"""Reads the reports and the lists of leftovers that Ebb has written to the state bucket."""

from __future__ import annotations

import json
from typing import Any

from app import REGION, STATE_BUCKET, App
from emulator import seed


def reports(app, found):
    """The report of an execution: the JSON and the page."""
    where = (found.get("output") or found["cause"])["report"]
    data, page = (app.read(where[kind].removeprefix(f"s3://{STATE_BUCKET}/")) for kind in ("json", "html"))
    return json.loads(data), page.decode()


def listed(app: App, stack: seed.StackBuilder) -> dict[str, dict[str, Any]]:
    """The open entries of the stack's list, by physical ID."""
    entries = json.loads(app.read(f"ebb/leftovers/cdkd/{stack.name}/{REGION}.json") or '{"entries": []}')["entries"]
    return {entry["physicalId"]: entry for entry in entries if not entry.get("dismissed")}


def leftovers(app, stack):
    entries = json.loads(app.read(f"ebb/leftovers/cdkd/{stack.name}/{REGION}.json") or '{"entries": []}')["entries"]
    return [entry["physicalId"] for entry in entries]
