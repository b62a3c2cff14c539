"""cdkd and Ebb move retained nested stacks, and the Action's nights then delete only those that they may."""

from __future__ import annotations

import contextlib
import io
from pathlib import Path

from preview_team import Team as Repository
from preview_team import new_team

from ..cdkd import NOWHERE, environment, run
from ..deployment import require
from ..ordinary.team import Team

RETAINED_NESTED = "retained-nested"
_APP = "Nest"
# The numbers of the pull requests.
_MOVED_BY_PUSH, _MOVED_BY_CDKD_DESTROY, _MOVED_BY_EBB, _NOT_MOVED, _SAVED, _KEPT = _ALL = range(1, 7)


def delete_moved_stacks(team: Team) -> str:
    """Returns what was done."""
    folder = team.cdkd.folder / RETAINED_NESTED
    run(["node", "app.js", str(folder), *map(_stack, _ALL)], environment(NOWHERE) | {"CDK_VALIDATION": "false"}, Path(__file__).parent)
    team.cdkd(team.account.variables, "deploy", "--all", "--yes", "--app", str(folder / "before"))
    team.paste(f"ebb save {_stack(_SAVED)} Orders")
    team.cdkd(team.account.variables, "deploy", *map(_stack, (_MOVED_BY_PUSH, _SAVED, _KEPT)), "--yes", "--app", str(folder / "after"))
    team.cdkd(team.account.variables, "state", "destroy", _stack(_MOVED_BY_CDKD_DESTROY), "--yes")
    team.paste(f"ebb destroy {_stack(_MOVED_BY_EBB)} --yes")
    team.paste(f"ebb keep {_stack(_KEPT)} --for 1d")
    moved = [key for key in team.account.keys(f"cdkd/{_APP}-") if "-retained-" in key and key.endswith("/state.json")]
    require(len(moved) == len(_ALL) - 1, "all nested stacks but one must have moved", moved)

    with new_team(team.app, folder / "jobs", _APP) as repository:
        for number in _ALL:
            repository.pull(number, closed_days_ago=0, is_merged=True)
        _night(repository, delete_data="true")
        _require_tables(team, set(_ALL))
        _night(repository, delete_data="false", delete_everything="true")
        _require_tables(team, {_SAVED, _KEPT})
        team.paste(f"ebb release {_stack(_KEPT)}")
        _night(repository, delete_data="false", delete_everything="true")
        _require_tables(team, {_SAVED})
    return f"of {len(_ALL)} retained nested stacks, only the saved table has outlived three nights"


def _stack(number: int) -> str:
    return f"{_APP}-pr-{number}"


def _night(repository: Repository, **inputs: str) -> None:
    # `run` prints the job's log, which would bury the results.
    with contextlib.redirect_stdout(io.StringIO()):
        job = repository.run("schedule", **inputs)
    require(job.code == 0, f"the night with {inputs} has failed", job.log)
    repository.app.wait_for_keepers()


def _require_tables(team: Team, numbers: set[int]) -> None:
    tables = list(team.account.listed("dynamodb", "list_tables", "TableNames"))
    found = {number for number in _ALL if any(table.startswith(f"{_stack(number)}-") for table in tables)}
    require(found == numbers, f"only the previews {sorted(numbers)} may have their table", tables)
