"""`Watched`: what the manual promises about one preview. AWS's APIs say whether that holds."""

from __future__ import annotations

from datetime import datetime, timedelta

from ..deployment import require
from .deployed import Deployed


class Watched:
    """A preview is whole until a job or the backstop has to delete it.

    A job leaves only what someone has saved. The backstop leaves the retained data, until `tidy` has to delete that.
    """

    def __init__(self, name: str, deployed: Deployed, pushed: datetime) -> None:
        self.name, self.deployed, self.pushed = name, deployed, pushed
        # The merge, or the end of the grace. None while its pull request is open.
        self.due: datetime | None = None
        self.has_label = False
        self.kept_until: datetime | None = None
        # The name of the construct whose data someone has saved.
        self.saved: str | None = None
        self.deleted: datetime | None = None
        self.is_cleared = False

    def note_good_job(self, now: datetime) -> None:
        """A job has run for this preview, and GitHub could answer."""
        is_kept = self.has_label or (self.kept_until and now < self.kept_until)
        if self.due and self.due <= now and not self.deleted and not is_kept:
            self.deleted = now
            self._require_cleared("the job")

    def is_forgotten(self, started: datetime, age: timedelta) -> bool:
        return not self.deleted and started - self.pushed > age

    def note_tidy(self, started: datetime, age: timedelta) -> None:
        if self.deleted and not self.is_cleared and started - self.deleted > age:
            self._require_cleared("tidy")

    def judge(self) -> None:
        expected = self.deployed.retained if self.deleted else self.deployed.everything
        if self.is_cleared:
            expected = set(filter(self._is_saved, expected))
        left = self.deployed.left()
        require(not expected - left, f"{self.name} has lost", sorted(expected - left))
        require(not left - expected, f"{self.name} must be gone, but still has", sorted(left - expected))

    def _require_cleared(self, by: str) -> None:
        traces = [trace for trace in self.deployed.traces() if not self._is_saved(trace)]
        require(not traces, f"{by} must leave nothing of {self.name}", traces)
        self.is_cleared = True

    def _is_saved(self, name: str) -> bool:
        return self.saved is not None and self.saved in name
