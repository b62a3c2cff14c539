"""`Watched`: what the manual promises about one preview. AWS's APIs say whether that holds."""

from __future__ import annotations

from datetime import datetime, timedelta

from ..deployment import require
from .deployed import Deployed


class Watched:
    """A preview is whole until a job or the backstop has to delete it. Then only its retained data is left, until `tidy` has to delete that."""

    def __init__(self, name: str, deployed: Deployed, pushed: datetime) -> None:
        self.name, self.deployed, self.pushed = name, deployed, pushed
        self.is_closed = False
        self.kept_until: datetime | None = None
        self.deleted: datetime | None = None
        self.is_tidied = False
        require(deployed.retained, f"cdkd must have recorded retained data of {name}", sorted(deployed.everything))

    def note_good_job(self, now: datetime) -> None:
        """A job has run for this preview, and GitHub could answer."""
        if self.is_closed and not self.deleted and not (self.kept_until and now < self.kept_until):
            self.deleted = now

    def is_due(self, started: datetime, age: timedelta) -> bool:
        return not self.deleted and started - self.pushed > age

    def note_tidy(self, started: datetime, age: timedelta) -> None:
        if self.deleted and not self.is_tidied and started - self.deleted > age:
            require(not (traces := self.deployed.traces()), f"tidy must leave nothing of {self.name}", traces)
            self.is_tidied = True

    def judge(self) -> None:
        expected = set() if self.is_tidied else self.deployed.retained if self.deleted else self.deployed.everything
        left = self.deployed.left()
        require(not expected - left, f"{self.name} has lost", sorted(expected - left))
        require(not left - expected, f"{self.name} must be gone, but still has", sorted(left - expected))
