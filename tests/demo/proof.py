"""The checks at the end. They use the services' APIs, not Ebb's answers."""

from __future__ import annotations

from typing import Any

from progress import STATE_BUCKET
from stage import TARGET, Stage


class Proof:
    """Prints the result of each check. The demo fails if one check fails."""

    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self.failed = 0
        stage.screen.headline("Checking the result with the services' APIs")

    def that(self, claim: str, holds: bool, found: Any = "") -> None:
        word = self.stage.screen.paint("yes", "green") if holds else self.stage.screen.paint("NO ", "red")
        self.stage.screen.line(f"  {word}  {claim}" + (f": {found}" if found and not holds else ""))
        self.failed += not holds

    # ---- checks that several scenarios use

    def everything_is_gone(self) -> None:
        stage = self.stage
        survivors = stage.stack.survivors()
        self.that(f"none of the {len(stage.stack.rows)} resources exists any more", not survivors, survivors)
        left = [key for key in _keys(stage, f"cdkd/{stage.stack.name}/") if "/deployments/" not in key and not key.endswith("/retained.json")]
        self.that("the state bucket has no state.json, lock.json or similar object of the stack", not left, left)

    def lock_is_released(self) -> None:
        self.that("the lock is released", self.stage.files.lock() is None)

    def neighbour_is_untouched(self) -> None:
        existing = self.stage.neighbour.survivors()
        missing = [name for name in self.stage.neighbour.rows if name not in existing]
        self.that(f"all {len(existing)} resources of the other stack exist", not missing, missing)

    def no_delete_was_refused(self) -> None:
        refused = [f"{e['action']} {e['code']}" for e in self.stage.emulator.journal(agent="rust") if e["refused"]]
        self.that("AWS refused no delete, so the order was correct", not refused, refused)

    def nothing_was_changed(self, before: int) -> None:
        done = self.stage.changes(before)
        self.that("Ebb changed nothing", not done, [e["action"] for e in done])

    # ---- the report

    def report(self, output: dict[str, Any], scenario: str) -> None:
        """Print where the report is, and copy its page to the target directory, so that you can open it."""
        report = output.get("report") or {}
        bodies = {kind: self.stage.files.read(_key(report[kind])) for kind in ("json", "html") if report.get(kind)}
        self.that("report.json and report.html are written", bool(bodies.get("json") and bodies.get("html")), report)
        if not bodies.get("html"):
            return
        copy = TARGET / "demo" / f"{scenario}.html"
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_bytes(bodies["html"] or b"")
        for where in (report["json"], report["html"]):
            self.stage.screen.line(f"       s3://{STATE_BUCKET}/{_key(where)}")
        self.stage.screen.line(f"       copied to {copy}")


def _key(where: str) -> str:
    return where.removeprefix(f"s3://{STATE_BUCKET}/")


def _keys(stage: Stage, prefix: str) -> list[str]:
    pages = stage.emulator.direct_client("s3").get_paginator("list_objects_v2").paginate(Bucket=STATE_BUCKET, Prefix=prefix)
    return [item["Key"] for page in pages for item in page.get("Contents", [])]
