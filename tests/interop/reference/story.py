"""What a team pushes in a month in which only their age ends previews. Day 0 is a Monday."""

from __future__ import annotations

from dataclasses import dataclass

from .pipeline import PLATFORM, Pipeline, Resource


@dataclass(frozen=True)
class Push:
    # The stack that its commit changes. A change that has failed is also part of the next pushes.
    changes: str | None = None
    fails_at: tuple[str, Resource] | None = None
    is_killed: bool = False

    def run(self, pipeline: Pipeline) -> None:
        if self.changes:
            pipeline.change(self.changes)
        if self.is_killed:
            pipeline.push_and_kill()
        elif self.fails_at:
            with pipeline.failing(*self.fails_at):
                pipeline.push()
        else:
            pipeline.push()


DAYS = 31
# On this day, the team gives its schedule a notice.
NOTICE_FROM = 11
_PLAIN = Push()

# By the number of the pull request, and by day. Each preview is abandoned after its last push.
PREVIEWS: dict[int, dict[int, Push]] = {
    1: {
        # A week of work on the back end.
        0: _PLAIN, 1: Push("Api"), 3: _PLAIN, 4: _PLAIN,
        # No push reaches Api or Web for six days.
        7: Push("Data", ("Data", "first")), 8: Push(fails_at=("Data", "last")), 9: Push(fails_at=("Data", "first")), 10: _PLAIN,
        # Sunday's sweep announces stacks, and Monday's push comes during the notice.
        14: _PLAIN, 16: Push("Web"), 21: _PLAIN,
        22: Push("Api", ("Api", "last")), 23: Push(is_killed=True), 24: Push(fails_at=("Api", "first")),
        28: _PLAIN, 30: _PLAIN,
    },
    # It becomes due while Platform fails.
    2: {0: _PLAIN, 1: _PLAIN},
    # Its last push fails.
    3: {2: _PLAIN, 4: _PLAIN, 7: Push("Api", ("Api", "first"))},
    # Its last push leaves a lock, and a sweep with a notice deletes it.
    4: {9: _PLAIN, 11: Push("Data", is_killed=True)},
}

_BREAKS, _BROKEN = Push(PLATFORM, (PLATFORM, "last")), Push(fails_at=(PLATFORM, "last"))
OF_PLATFORM = dict.fromkeys(range(DAYS), _PLAIN) | {3: _BREAKS, 4: _BROKEN, 5: _BROKEN, 13: _BREAKS, 14: _BROKEN, 15: _BROKEN}
