"""What happens to a team's pull requests in five weeks, from the Friday of week 0 to the Thursday of week 5. Times are in UTC."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta

from .shop import Preview

MON, TUE, WED, THU, FRI = range(5)


def _at(week: int, weekday: int, hour: int = 0) -> timedelta:
    """The time since the Monday of week 0."""
    return timedelta(weeks=week, days=weekday, hours=hour)


@dataclass(frozen=True)
class Push:
    """The first one opens the pull request."""

    preview: Preview
    skipped: tuple[str, ...] = ()


@dataclass(frozen=True)
class Close:
    preview: Preview
    # GitHub starts no workflow for a pull request with a merge conflict.
    is_missed: bool = False


@dataclass(frozen=True)
class Keep:
    preview: Preview
    days: int


@dataclass(frozen=True)
class Night:
    is_github_down: bool = False
    # Both are reopened when the job has heard that the first is closed, and is about to delete it. The first is deployed at once.
    reopens: tuple[Preview, Preview] | None = None


Event = Push | Close | Keep

# Their numbers contain each other, so that a pattern which takes too much finds an open preview.
_HOLIDAY, _FAILING, _MISSED, _QUIET = Preview(4, "one"), Preview(42, "jobs"), Preview(142, "regions"), Preview(420, "regions")
_MERGED, _MERGED_IN_REGIONS, _FORGOTTEN = Preview(43, "jobs"), Preview(14, "regions"), Preview("demo", "one")
_BROKEN_BUILD = ("api", "web")

FIRST_DAY, END = _at(0, FRI), _at(5, THU, 18)

EVENTS: dict[timedelta, Event] = {
    # It has no pull request, so only the backstop deletes it.
    _at(0, FRI, 9): Push(_FORGOTTEN),

    # Nobody pushes it for 30 days, but it is two days too young when the backstop last chooses.
    _at(1, MON, 9): Push(_QUIET),
    _at(5, WED, 9): Push(_QUIET),

    # Two ordinary pull requests.
    _at(1, MON, 10): Push(_MERGED_IN_REGIONS),
    _at(1, WED, 15): Close(_MERGED_IN_REGIONS),
    _at(1, TUE, 10): Push(_MERGED),
    _at(1, FRI, 15): Close(_MERGED),

    # The Monday of week 2 is a holiday. The first close is missed, and the pull request is reopened during the next nightly job.
    _at(1, THU, 11): Push(_HOLIDAY),
    _at(2, TUE, 11): Push(_HOLIDAY),
    _at(2, WED, 16): Close(_HOLIDAY, is_missed=True),
    _at(2, THU, 16): Close(_HOLIDAY),

    # The build of `api` fails for a week, while `data` and `admin` are deployed. It is reopened in the same night.
    _at(0, FRI, 12): Push(_FAILING),
    _at(1, TUE, 12): Push(_FAILING, _BROKEN_BUILD),
    _at(1, FRI, 12): Push(_FAILING, _BROKEN_BUILD),
    _at(2, TUE, 12): Push(_FAILING, _BROKEN_BUILD),
    _at(2, WED, 17): Close(_FAILING, is_missed=True),
    _at(2, THU, 12): Push(_FAILING),
    # It is merged during a keep.
    _at(2, FRI, 12): Keep(_FAILING, days=7),
    _at(3, MON, 15): Close(_FAILING),

    # Its close is missed, and GitHub does not answer in the next night.
    _at(3, WED, 10): Push(_MISSED),
    _at(4, TUE, 15): Close(_MISSED, is_missed=True),
}

# By the day on whose morning the job runs. Every other night is an ordinary one.
NIGHTS: dict[timedelta, Night] = {
    _at(2, THU): Night(reopens=(_HOLIDAY, _FAILING)),
    _at(4, WED): Night(is_github_down=True),
}
