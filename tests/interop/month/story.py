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
class FailedPush:
    """A first deployment fails at its function. Its rollback retains the table and the bucket."""

    preview: Preview


@dataclass(frozen=True)
class ForeignPush:
    """Another repository deploys these names. Only afterwards does the team open its pull request with that number, which deploys nothing."""

    preview: Preview
    # Then only its leftovers are there.
    is_destroyed: bool = False


@dataclass(frozen=True)
class Close:
    preview: Preview
    # GitHub starts no workflow for a pull request with a merge conflict.
    is_missed: bool = False
    is_merged: bool = True


@dataclass(frozen=True)
class Reopen:
    """The pipeline deploys it at once."""

    preview: Preview


@dataclass(frozen=True)
class Label:
    preview: Preview
    is_set: bool = True


@dataclass(frozen=True)
class Save:
    preview: Preview
    construct: str


@dataclass(frozen=True)
class Keep:
    preview: Preview
    days: int


@dataclass(frozen=True)
class Night:
    is_github_down: bool = False
    # GitHub answers with one server error and one rate limit.
    has_errors: bool = False
    # Both are reopened when the job has heard that they are closed, and has started its sweep. The first is deployed at once.
    reopens: tuple[Preview, Preview] | None = None


Event = Push | FailedPush | ForeignPush | Close | Reopen | Label | Keep | Save

# Their numbers contain each other, so that a pattern which takes too much finds an open preview.
_HOLIDAY, _FAILING, _MISSED, _QUIET = Preview(4, "one"), Preview(24, "jobs"), Preview(142, "regions"), Preview(420, "regions")
_MERGED, _MERGED_IN_REGIONS, _FORGOTTEN = Preview(43, "jobs"), Preview(14, "regions"), Preview("demo", "one")
_FAILED_MERGED, _FAILED_CLOSED, _RENAMED, _PROTECTED = Preview(50, "one"), Preview(51, "one"), Preview(52, "renamed"), Preview(53, "protected")
_SAVED, _LABELLED, _REOPENED_EARLY, _REOPENED_LATE = (Preview(number, "one") for number in range(54, 58))
_FOREIGN, _FOREIGN_LEFTOVERS = Preview(42, "one"), Preview(242, "one")
_BROKEN_BUILD = ("api", "web")

FIRST_DAY, END = _at(0, FRI), _at(5, THU, 18)

EVENTS: dict[timedelta, Event] = {
    # It has no pull request, so only the backstop deletes it.
    _at(0, FRI, 9): Push(_FORGOTTEN),

    # It is as old as the forgotten one, but its pull request stays open.
    _at(0, FRI, 10): Push(_QUIET),

    # Two ordinary pull requests.
    _at(1, MON, 10): Push(_MERGED_IN_REGIONS),
    _at(1, WED, 15): Close(_MERGED_IN_REGIONS),
    _at(1, TUE, 10): Push(_MERGED),
    _at(1, FRI, 15): Close(_MERGED),

    # The Monday of week 2 is a holiday. The first close is missed, and the pull request is reopened during the night that deletes it.
    _at(1, THU, 11): Push(_HOLIDAY),
    _at(2, TUE, 11): Push(_HOLIDAY),
    _at(2, TUE, 16): Close(_HOLIDAY, is_missed=True, is_merged=False),
    _at(2, THU, 16): Close(_HOLIDAY),

    # The build of `api` fails for a week, while `data` and `admin` are deployed. It is reopened in the same night.
    _at(0, FRI, 12): Push(_FAILING),
    _at(1, TUE, 12): Push(_FAILING, _BROKEN_BUILD),
    _at(1, FRI, 12): Push(_FAILING, _BROKEN_BUILD),
    _at(2, TUE, 12): Push(_FAILING, _BROKEN_BUILD),
    _at(2, TUE, 17): Close(_FAILING, is_missed=True, is_merged=False),
    _at(2, THU, 12): Push(_FAILING),
    # It is merged during a keep.
    _at(2, FRI, 12): Keep(_FAILING, days=7),
    _at(3, MON, 15): Close(_FAILING),

    # Its close is missed, and GitHub does not answer in the next night.
    _at(3, WED, 10): Push(_MISSED),
    _at(4, TUE, 15): Close(_MISSED, is_missed=True),

    # Each of these would need a person without `delete-everything`.
    _at(3, MON, 9): FailedPush(_FAILED_MERGED),
    _at(3, MON, 16): Close(_FAILED_MERGED),
    _at(3, MON, 10): FailedPush(_FAILED_CLOSED),
    _at(3, MON, 17): Close(_FAILED_CLOSED, is_merged=False),
    _at(3, TUE, 9): Push(_RENAMED),
    _at(3, TUE, 11): Push(_RENAMED),
    _at(3, TUE, 15): Close(_RENAMED),
    _at(3, TUE, 10): Push(_PROTECTED),
    _at(3, TUE, 16): Close(_PROTECTED),

    # A colleague saves a table, which also outlasts `tidy`.
    _at(1, WED, 9): Push(_SAVED),
    _at(1, WED, 11): Save(_SAVED, "Orders"),
    _at(1, WED, 16): Close(_SAVED),

    # It is merged with the label, and deployed once more for a demonstration.
    _at(3, WED, 9): Push(_LABELLED),
    _at(3, WED, 11): Label(_LABELLED),
    _at(3, WED, 15): Close(_LABELLED),
    _at(3, FRI, 9): Push(_LABELLED),
    _at(4, MON, 15): Label(_LABELLED, is_set=False),

    # One is reopened within its grace, and has all its data. The other is reopened after its delete, and simply deploys.
    _at(3, THU, 9): Push(_REOPENED_EARLY),
    _at(3, THU, 15): Close(_REOPENED_EARLY, is_merged=False),
    _at(3, FRI, 10): Reopen(_REOPENED_EARLY),
    _at(3, THU, 10): Push(_REOPENED_LATE),
    _at(3, THU, 16): Close(_REOPENED_LATE, is_merged=False),
    _at(4, MON, 9): Reopen(_REOPENED_LATE),

    # They are too young for the backstop and for `tidy` until the month ends.
    _at(4, MON, 10): ForeignPush(_FOREIGN),
    _at(4, THU, 15): Close(_FOREIGN),
    _at(4, MON, 12): ForeignPush(_FOREIGN_LEFTOVERS, is_destroyed=True),
    _at(4, THU, 16): Close(_FOREIGN_LEFTOVERS),
}

# By the day on whose morning the job runs. Every other night is an ordinary one.
NIGHTS: dict[timedelta, Night] = {
    _at(2, THU): Night(reopens=(_HOLIDAY, _FAILING)),
    _at(3, WED): Night(has_errors=True),
    _at(4, WED): Night(is_github_down=True),
}
