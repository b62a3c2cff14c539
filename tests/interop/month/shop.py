"""`Shop`: deploys the previews of `shop.js` with the real cdkd, as their pipelines do."""

from __future__ import annotations

import json
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from ..account import Account
from ..cdkd import NOWHERE, Cdkd, environment, run
from ..histories.preview import ANONYMOUS

# The job of `web` needs that of `api`, which needs that of `data`.
_JOBS = ("data", "api", "web", "admin")


@dataclass(frozen=True)
class Preview:
    # The number of its pull request, or a word if it has none.
    number: int | str
    shape: Literal["one", "renamed", "protected", "jobs", "regions"]

    @property
    def has_pull_request(self) -> bool:
        return isinstance(self.number, int)

    @property
    def name(self) -> str:
        return f"Shop-pr-{self.number}"


class Shop:
    def __init__(self, account: Account, cdkd: Cdkd, pushes: Counter[Preview]) -> None:
        """Synthesizes a commit for each push. One process makes them all, because loading CDK takes longer than a synthesis."""
        self._cdkd, self._variables = cdkd, account.variables | ANONYMOUS
        self._pushed: Counter[Preview] = Counter()
        commits = {self._assembly(preview, revision): {"name": preview.name, "shape": preview.shape, "revision": revision}
                   for preview, count in pushes.items() for revision in range(1, count + 1)}
        run(["node", "shop.js", json.dumps(commits)], environment(NOWHERE) | {"CDK_VALIDATION": "false"}, Path(__file__).parent)

    def push(self, preview: Preview, skipped: tuple[str, ...] = ()) -> None:
        """`skipped` are the jobs that do not get as far as cdkd."""
        self._pushed[preview] += 1
        jobs = [[f"{preview.name}-{job}", "--exclusively"] for job in _JOBS if job not in skipped] if preview.shape == "jobs" else [["--all"]]
        for stacks in jobs:
            self._cdkd(self._variables, "deploy", *stacks, "--yes", "--app", self._assembly(preview, self._pushed[preview]))

    def _assembly(self, preview: Preview, revision: int) -> str:
        return str(self._cdkd.folder / "out" / f"{preview.name}.{revision}")
