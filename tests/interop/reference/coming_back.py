"""The reference preview is swept, and comes back with only what Ebb prints."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator

from ..cdkd import FailedError
from ..deployment import require
from ..ordinary.checkout import DEPLOY, IMPORT, OLD_LOGS, Checkout
from ..ordinary.team import Team
from .pipeline import Pipeline
from .promises import contents_of

_RETAINED = {"Data/Key", "Data/Orders: item", "Data/Users: user", "Web/Pages: file"}
_SAVED = _RETAINED | {"Data/Uploads: file", "Data/Users: membership"}


class _Swept:
    def __init__(self, team: Team, number: int, saved: str) -> None:
        self.team = team
        self.pipeline = Pipeline(team.app.emulator, team.account, team.cdkd, number)
        self.checkout = Checkout(team, f"{self.pipeline.name}-*", self.pipeline.options)
        self.pipeline.push()
        self.contents = contents_of(self.pipeline)
        self.contents.fill()
        team.paste(f"ebb retain {self.pipeline.stacks['Data']} {saved}")
        self.sweep()

    def sweep(self, flags: str = "") -> None:
        self.team.paste(f"ebb sweep '{self.checkout.stacks}' --delete-data --yes {flags}")

    def tidy(self) -> None:
        self.sweep("--only-leftovers --delete-retained")

    def require_data(self, data: set[str], when: str) -> None:
        require(not (lost := data - self.contents.left()), f"{self.pipeline.name} has lost data {when}", sorted(lost))

    def outlast_sweeps(self, failure: str) -> None:
        self.tidy()
        self.sweep()
        self.tidy()
        self.require_data(_SAVED, f"after {failure}")

    def require_working(self, data: set[str]) -> None:
        self.require_data(data, "on its way back")
        now = contents_of(self.pipeline)
        require(now.rows.keys() == self.contents.rows.keys() and not now.lost(), "the preview must be whole", now.lost())
        for name in {one.partition(":")[0] for one in data}:
            require(now.physical(name) == self.contents.physical(name), f"{name} must be the old one", now.physical(name))
        pool = self.team.account.client("cognito-idp").describe_user_pool(UserPoolId=now.physical("Data/Users"))["UserPool"]
        require(pool["LambdaConfig"]["PostConfirmation"].endswith(now.physical("Data/Welcome")), "the pool must have its trigger", pool)

    @contextlib.contextmanager
    def refusing(self, **call: str) -> Iterator[None]:
        emulator = self.team.app.emulator
        rules = emulator.add_faults(call | {"code": "AccessDenied", "status": 403, "forever": True})
        with contextlib.suppress(FailedError):
            yield
        require(any(fault["id"] in rules for fault in emulator.fired()), "a step must have failed", call)
        emulator.remove_faults(rules)


def _is_ordinary_again(team: Team) -> None:
    before = set(team.existing())
    preview = _Swept(team, 1, "Orders")
    checkout, screen = preview.checkout, preview.checkout.look()
    between = checkout.follow(screen, IMPORT)
    require("No import remains" in between, "the first step must say that it is done", between)
    last = checkout.follow(screen, OLD_LOGS, DEPLOY)
    require(re.findall(r"decide about (.*) again:", last) == ["table Orders"], "only the table may still be saved", last)
    preview.require_working(_RETAINED)
    for part in preview.pipeline.stacks:
        preview.pipeline.change(part)
    preview.pipeline.push()
    preview.tidy()
    preview.require_working(_RETAINED)
    preview.sweep()
    preview.tidy()
    left = {one.id for one in set(team.existing()) - before}
    require(left == {preview.contents.physical(name) for name in ("Data/Orders", "Data/Key")}, "only the saved table and its key may be left", left)
    preview.require_data({"Data/Orders: item"}, "at its end")


def _outlasts_each_failure(team: Team) -> None:
    preview = _Swept(team, 2, "Uploads Users")
    checkout = preview.checkout
    with preview.refusing(service="s3", action="PutObject", match="ebb/retained/"):
        checkout.follow(checkout.look(), IMPORT)
    require(not (states := preview.pipeline.files.keys("/state.json")), "no import may follow a failed saving", states)

    for service, action in (("dynamodb", "DescribeTable"), ("cloudcontrol", "GetResource"), ("cognito-idp", "DescribeUserPool")):
        with preview.refusing(service=service, action=action):
            checkout.follow(checkout.look(), IMPORT)
        require(checkout.look().blocks(IMPORT), "an import must remain", action)
        preview.outlast_sweeps(f"an import without {action}")
    for at in ("first", "last"):
        with preview.pipeline.failing("Data", at):
            checkout.come_back()
        preview.outlast_sweeps(f"a deployment that has failed at its {at} resource")

    screen = checkout.look()
    with preview.pipeline.failing("Web", "last"):
        checkout.follow(screen, IMPORT, OLD_LOGS, DEPLOY)
    # cdkd refuses to import anything twice.
    with contextlib.suppress(FailedError):
        checkout.follow(screen, IMPORT)
    checkout.follow(screen, DEPLOY)
    preview.tidy()
    preview.require_working(_SAVED)

    [undo] = checkout.look().blocks("To let the template decide about table Orders")
    with preview.refusing(service="s3", action="GetObject", match="ebb/retained/"):
        checkout.paste(undo)
    preview.outlast_sweeps("a failed undo")


def _is_pushed_first(team: Team) -> None:
    preview = _Swept(team, 3, "Uploads")
    with contextlib.suppress(FailedError):
        preview.pipeline.push()
    # A newer cdkd takes no bucket over.
    is_deleted = "Data/Uploads" in preview.contents.lost()
    for _ in ("before the next sweep", "after it"):
        screen = preview.checkout.look()
        is_imported = preview.contents.physical("Data/Uploads") in "".join(screen.blocks(IMPORT))
        require(not (is_deleted and is_imported), "no import may have a deleted bucket", screen.out)
        preview.sweep()


def bring_previews_back(team: Team) -> None:
    Pipeline(team.app.emulator, team.account, team.cdkd).push()
    for story in (_is_ordinary_again, _outlasts_each_failure, _is_pushed_first):
        story(team)
