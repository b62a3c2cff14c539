"""What happens to each preview before its teardown."""

from __future__ import annotations

from collections.abc import Sequence

from ..deployment import LOG_GROUP, require
from ..histories.assembly import FUNCTION, TABLE, Construct
from ..histories.preview import Preview
from ..histories.steps import Cancel, Fail, History, Push, Step
from .team import Options, Team, synthesize

RENAMED_TABLE, REMOVED_BUCKET, CANCELLED = "Preview-203", "Preview-204", "Preview-212"
CARTS = Construct(TABLE, "Carts")
_PUSH, _FAIL = Push([]), Fail([])
_DISPOSABLE: Options = {"disposable": True}
HISTORIES: dict[str, list[tuple[Step, Options]]] = {
    # New code that fails and is fixed. Then one function is renamed, and one is removed.
    "Preview-201": [(_PUSH, {"functions": ["Api", "Worker"]}), (_FAIL, {"functions": ["Api", "Worker"], "code": 2}),
                    (_PUSH, {"functions": ["Api", "Worker"], "code": 3}), (_PUSH, {"functions": ["Backend"]})],
    "Preview-202": [(_PUSH, {}), (Cancel([], CARTS, is_made=False), {"code": 2, "carts": True}), (_PUSH, {"code": 2, "carts": True})],
    RENAMED_TABLE: [(_PUSH, {}), (_PUSH, {"table": "Purchases"})],
    REMOVED_BUCKET: [(_PUSH, {"bucket": True}), (_PUSH, {})],
    # The rollback retains the new function's log group.
    "Preview-205": [(_PUSH, {}), (_FAIL, {"functions": ["Api", "Worker"]}), (_PUSH, {})],
    # Each rollback retains a key. They fail before the table, because a retained table's name would fail every later push.
    "Preview-206": [(_FAIL, {"table": None}), (_FAIL, {"table": None}), (_PUSH, {})],
    "Preview-207": [(_PUSH, {"older": True}), (_PUSH, {"older": True, "functions": ["Backend"]})],
    "Preview-208": [(_PUSH, {"database": True})],
    "Preview-211": [(_FAIL, _DISPOSABLE), (_PUSH, _DISPOSABLE | {"bucket": True}), (_PUSH, _DISPOSABLE | {"table": "Purchases"})],
    CANCELLED: [(step, _DISPOSABLE | {"carts": True}) for step in (Cancel([], CARTS), Push([], may_fail=True))],
}


class _Named(History):
    @property
    def stack(self) -> str:
        return self.name


class _Synthesized(Preview):
    """Deploys an assembly of the real CDK instead of the constructs of a step."""

    assembly = ""

    def _deployment(self, stack: str, constructs: Sequence[Construct], last: Construct | None = None) -> list[str]:
        return ["deploy", stack, "--yes", "--app", self.assembly]


def push_all(team: Team) -> None:
    out = team.cdkd.folder / "out"
    synthesize({f"{out}/{stack}/{number}": {stack: options | {"refused": step is _FAIL}}
                for stack, pushes in HISTORIES.items() for number, (step, options) in enumerate(pushes)})
    for stack, pushes in HISTORIES.items():
        preview = _Synthesized(team.app.emulator, team.account, team.cdkd, _Named(stack, []))
        for number, (step, options) in enumerate(pushes):
            preview.assembly = f"{out}/{stack}/{number}"
            preview.take(step)
            if options.get("older"):
                function = next(one.id for one in preview.files.recorded() if one.type == FUNCTION)
                team.account.client("lambda").invoke(FunctionName=function)
    made = team.existing()
    for stack, kind, count in (("Preview-205", LOG_GROUP, 2), ("Preview-206", "AWS::KMS::Key", 3), ("Preview-207", LOG_GROUP, 2)):
        found = [one.id for one in made if one.type == kind and one.has(stack)]
        require(len(found) >= count, f"the history of {stack} must leave {count} of {kind}", found)
