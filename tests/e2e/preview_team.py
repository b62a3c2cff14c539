"""`Team`: a repository on a stand-in for GitHub, its previews on the emulator, and the jobs of the guide's workflow."""

from __future__ import annotations

import hashlib
import itertools
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from app import ARTIFACTS, REGION, App
from emulator import seed, until
from emulator.command import Command
from github_api import REPOSITORY, GitHub
from github_workflow import Job, run_job
from reference_preview import days_ago

# Ebb stores what it hears by the repository's ID, and the tests of a file share a state bucket.
_REPOSITORY_IDS = itertools.count(1001)


@dataclass(frozen=True)
class Team:
    app: App
    github: GitHub
    folder: Path
    # The name of its app, with which those of its stacks begin.
    name: str
    # What its workflow has besides the inputs of the guide.
    inputs: dict[str, str] = field(default_factory=dict)

    @property
    def patterns(self) -> list[str]:
        return [f"{self.name}-pr-{{number}}", f"{self.name}-pr-{{number}}-*"]

    @property
    def ebb(self) -> Command:
        """The command of a person who has a token for the repository."""
        return Command(ARTIFACTS / "ebb", self.app.emulator.endpoint, self.folder).having(**self.github.variables())

    def beside(self, folder: Path) -> Team:
        """For a job that runs at the same time as another, and so needs its own files."""
        folder.mkdir()
        return replace(self, folder=folder)

    def pull(self, number: int, closed_days_ago: float | None = None, *, is_merged: bool = False, opened_days_ago: float = 10) -> None:
        self.github.open(number, ago(opened_days_ago))
        if closed_days_ago is not None:
            self.github.close(number, ago(closed_days_ago), is_merged=is_merged)

    def deploy(self, suffix: str, region: str = REGION, days: float = 2) -> seed.StackBuilder:
        stack = seed.StackBuilder(self.app.emulator, f"{self.name}-pr-{suffix}", region)
        seed.parameter(stack, "Setting")
        stack.write(lastModified=days_ago(days))
        return stack

    def run(self, event: str, number: int | None = None, **inputs: Any) -> Job:
        job = run_job(self.app, self.folder, self.github, event, number, **{"previews": " ".join(self.patterns), **self.inputs, **inputs})
        print(job.log, job.summary)
        return job

    def reopen_during(self, job: Future[Job], number: int, stack: seed.StackBuilder) -> None:
        """Returns when the job has told Ebb of the reopening, which takes up to 30 seconds. The teardown of `stack` has not begun."""
        self.github.reopen(number)
        until(lambda: job.done() or f"pull request {number} is open" in self.ebb("list", stack.name).out, every=2)


@contextmanager
def new_team(app: App, folder: Path, name: str, repository: str = REPOSITORY, **inputs: str) -> Iterator[Team]:
    folder.mkdir(exist_ok=True)
    with GitHub(repository=repository, repository_id=next(_REPOSITORY_IDS)) as github:
        yield Team(app, github, folder, name, inputs)


class DeployedStack(seed.StackBuilder):
    """Its names have the hash with which cdkd shows that it has generated them, so `delete-everything` has its proof without events.

    https://github.com/go-to-k/cdkd/blob/v0.390.2/src/provisioning/resource-name/generate.ts
    """

    _INSTANCE = "372a6df8-1187-4047-877b-3f7942edf115"

    def named(self, logical: str) -> str:
        digest = hashlib.sha256(f"{self._INSTANCE}\0{logical}".encode()).hexdigest()
        return f"{self.name}-{logical}-{digest[:12]}"

    def write(self, *where: str, **fields: Any) -> str:
        return super().write(*where, **{"stackInstanceId": self._INSTANCE} | fields)


def ago(days: float) -> datetime:
    return datetime.now(UTC) - timedelta(days=days)


def exist(*stacks: seed.StackBuilder) -> list[bool]:
    return [stack.survivors() != [] for stack in stacks]
