"""`Teardown`: a run for which the test decides when time passes."""

from __future__ import annotations

from typing import Any

from app import REGION, App
from emulator import seed, until

RIGHTS = ["Role", "Interfaces"]
# The times in the run record from which limits are counted.
TIMES = ("startedAt", "acceptedAt", "nextPollAt", "since", "refused")


class Teardown:
    """A teardown that stands still whenever it waits, until the test lets time pass."""

    def __init__(self, app: App, stack: seed.StackBuilder) -> None:
        self.app, self.stack = app, stack
        self._waiting = app.emulator.hold_wait("Wait", match=stack.name)
        self.execution = app.start({"stack": stack.name, "region": REGION, "confirm": stack.name})

    def stands_still(self) -> Teardown:
        until(lambda: self._waiting.calls() or self.app.emulator.describe(self.execution)["status"] != "RUNNING")
        assert self._waiting.calls(), "the teardown has ended"
        return self

    def let_pass(self, minutes: int) -> None:
        """Let the time pass, and return when the teardown waits again."""
        self._age(minutes)
        before, self._waiting = self._waiting, self.app.emulator.hold_wait("Wait", match=self.stack.name)
        before.release()
        self.stands_still()

    def end_after(self, minutes: int) -> dict[str, Any]:
        self._age(minutes)
        self._waiting.release()
        return self.app.emulator.wait(self.execution)

    def _age(self, minutes: int) -> None:
        """Moves the times of the deletes in progress into the past."""
        record = self.app.record(self.stack.name, self.execution)
        assert record
        for row in record["resources"].values():
            if row["status"] == "inProgress":
                context = row.get("callbackContext", {})
                for times in (row, context.get("error", {}), context.get("provider", {})):
                    times.update({key: at - minutes * 60_000 for key, at in times.items() if key in TIMES and at})
        self.app.put(f"ebb/runs/cdkd/{self.stack.name}/{REGION}/{record['run']['runId']}.json", record)
