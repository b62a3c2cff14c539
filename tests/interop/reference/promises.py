"""`Watched`: what Ebb promises about one preview. AWS's APIs say whether that holds."""

from __future__ import annotations

import json
from datetime import UTC, datetime, timedelta

from app import REGION
from reference_preview.contents import RETAINED, Contents

from ..deployment import require
from ..ordinary.team import Team
from .pipeline import Pipeline

PERIOD, TIDY_AFTER = timedelta(days=3), timedelta(days=14)


def contents_of(pipeline: Pipeline) -> Contents:
    account = pipeline.files.account
    return Contents(account.client, [json.loads(account.read(key)) for key in pipeline.files.keys("/state.json")])


def _of(part: str, names: set[str]) -> set[str]:
    return {name for name in names if name.startswith(f"{part}/")}


class Watched:
    def __init__(self, team: Team, pipeline: Pipeline) -> None:
        """Call it after the first push."""
        self._team, self._pipeline, self._name = team, pipeline, pipeline.name
        self._contents = contents_of(pipeline)
        self._contents.fill()
        self._reached: dict[str, datetime] = {}
        # By Data, Api and Web: the date of `ebb list`, and the evening on which the stack was deleted.
        self._due: dict[str, datetime] = {}
        self._gone: dict[str, datetime] = {}
        self.nights_in_use = 0
        self.is_tidied = False

    def note_push(self) -> None:
        starts = [run[0] for run in self._pipeline.files.runs() if run[0]["command"] == "deploy"]
        self._reached = {start["stackName"]: datetime.fromisoformat(start["timestamp"]) for start in starts}

    def abandon(self) -> None:
        forecasts = {one["stack"]: one["next"] for one in self._team.paste(f"ebb list '{self._name}-*' --json").json["stacks"]}
        for part, stack in self._pipeline.stacks.items():
            require(forecasts.get(stack, {}).get("is") == "scheduled", f"`ebb list` must have a date for {stack}", forecasts)
            self._due[part] = datetime.fromtimestamp(forecasts[stack]["at"] / 1000, UTC)

    def judge_evening(self, now: datetime) -> None:
        self.nights_in_use += self._is_in_use(now)
        self._require_whole_if_in_use(now)
        for part in sorted(self._due.keys() - self._gone.keys()):
            stack = self._pipeline.stacks[part]
            left = _of(part, self._contents.left() - RETAINED) | set(self._pipeline.files.keys(f"/{stack}/{REGION}/state.json"))
            require(not left or now < self._due[part], f"{stack} must be gone since {self._due[part]}", sorted(left))
            if not left:
                self._gone[part] = now

    def judge_morning(self, now: datetime) -> None:
        self._require_whole_if_in_use(now)
        if not self._gone or self.is_tidied:
            return
        left = self._contents.left()
        waiting = [part for part in self._due if now - self._gone.get(part, now) < TIDY_AFTER]
        for part in waiting:
            require(not (lost := _of(part, RETAINED - left)), f"{self._name} must have its retained data for two weeks", sorted(lost))
        if waiting:
            return
        # The census also finds what no state has recorded, such as the log group of CDK's own function.
        left |= {str(one) for one in self._team.existing() if one.has(f"{self._name}-")}
        require(not left, f"tidy must leave nothing of {self._name}", sorted(left))
        self.is_tidied = True

    def _is_in_use(self, now: datetime) -> bool:
        return now - max(self._reached.values()) <= PERIOD and now - min(self._reached.values()) <= 2 * PERIOD

    def _require_whole_if_in_use(self, now: datetime) -> None:
        if self._is_in_use(now):
            lost = self._contents.lost()
            require(not lost, f"{self._name} was pushed on {max(self._reached.values()):%a %d %b at %H:%M}, but has lost", sorted(lost))
