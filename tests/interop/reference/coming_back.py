"""The reference preview is swept, and comes back with the script of `ebb restore`."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterator

from ..cdkd import FailedError
from ..deployment import require
from ..ordinary.checkout import Checkout
from ..ordinary.team import Team
from .pipeline import APP, Pipeline
from .promises import contents_of

_RETAINED = {"Data/Key", "Data/Orders: item", "Data/Users: user", "Data/Users: membership", "Web/Pages: file"}
_SAVED = _RETAINED | {"Data/Uploads: file"}


class _Swept:
    def __init__(self, team: Team, number: int, saved: str) -> None:
        self.team = team
        self.pipeline = Pipeline(team.app.emulator, team.account, team.cdkd, number)
        self.checkout = Checkout(team, f"{self.pipeline.name}-*", self.pipeline.options)
        self.pipeline.push()
        self.contents = contents_of(self.pipeline)
        self.contents.fill()
        team.paste(f"ebb save {self.pipeline.stacks['Data']} {saved}")
        self.sweep()

    def sweep(self, flags: str = "") -> None:
        # A pattern would spare the stacks for the lifetime in their tag `ttl`.
        self.team.paste(f"ebb sweep {' '.join(self.pipeline.stacks.values())} --delete-data --yes {flags}")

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
        yield
        require(any(fault["id"] in rules for fault in emulator.fired()), "a step must have failed", call)
        emulator.remove_faults(rules)


def _failure(checkout: Checkout) -> str:
    try:
        said = checkout.run_script()
    except FailedError as error:
        return str(error)
    raise FailedError(f"the script must fail:\n{said}")


def _is_ordinary_again(team: Team) -> None:
    before = set(team.existing())
    preview = _Swept(team, 1, "Orders")
    # Here cdkd gets its context only from the script.
    checkout = Checkout(team, preview.checkout.stacks, lambda: ["--app", APP])
    checkout.write_script()
    failure = _failure(checkout)
    require("Nothing was changed" in failure and "-c KEY=VALUE" in failure, "a forgotten -c must stop the script", failure)
    saved = [one["id"] for one in team.paste(f"ebb leftovers '{checkout.stacks}' --json").json["leftovers"] if one["cause"] == "retainResources"]
    require(len(saved) == 1, "only the colleague's table may be saved", saved)

    said = checkout.write_script("-c pr=1")
    empty = said.partition("Comes back empty")[2].partition("\n\n")[0]
    require(all(name in empty for name in ("bucket Uploads", "secret Token", "table Sessions")), "the lost data must be named", said)
    last = checkout.run_script()
    require(re.findall(r"needs:\n  (.*)\nTo see", last) == ["Preview-1-Data: table Orders"], "only the table may still be saved", last)
    preview.require_working(_RETAINED)
    for part in preview.pipeline.stacks:
        preview.pipeline.change(part)
    preview.pipeline.push()
    preview.tidy()
    preview.require_working(_RETAINED)
    again = checkout.run_script()
    require("does nothing" in again, "a second run must do nothing", again)
    preview.sweep()
    failure = _failure(checkout)
    require("write a new one" in failure and not preview.pipeline.files.keys("/state.json"), "a run after the next teardown must stop", failure)
    preview.tidy()
    left = {one.id for one in set(team.existing()) - before}
    require(left == {preview.contents.physical(name) for name in ("Data/Orders", "Data/Key")}, "only the saved table and its key may be left", left)
    preview.require_data({"Data/Orders: item"}, "at its end")


def _saved_data(team: Team, checkout: Checkout) -> list[str]:
    return re.findall(r"decide about (.*) again:", team.paste(f"ebb leftovers '{checkout.stacks}'").out)


def _outlasts_each_failure(team: Team) -> None:
    """One script meets all failures."""
    preview = _Swept(team, 2, "Uploads Users")
    checkout = preview.checkout
    checkout.write_script()
    with preview.refusing(service="s3", action="PutObject", match="ebb/retained/"):
        _failure(checkout)
    require(not (states := preview.pipeline.files.keys("/state.json")), "no import may follow a failed saving", states)

    for service, action in (("dynamodb", "DescribeTable"), ("cloudcontrol", "GetResource"), ("cognito-idp", "DescribeUserPool")):
        with preview.refusing(service=service, action=action):
            failure = _failure(checkout)
        # Today's cdkd fails by itself. An older one succeeds, so the script has to notice.
        require("were not imported" in failure or "cdkd has not imported" in failure, "an import must remain", failure)
        preview.outlast_sweeps(f"an import without {action}")
    for part, at in (("Data", "first"), ("Data", "last"), ("Web", "last")):
        with preview.pipeline.failing(part, at):
            checkout.run_script()
        preview.outlast_sweeps(f"a deployment of {part} that has failed at its {at} resource")
    with preview.refusing(service="s3", action="DeleteObject", match="ebb/retained/"):
        failure = _failure(checkout)
    require("is not finished" in failure, "a failed undo must not end the restore", failure)
    preview.tidy()
    # The script has to save the table again before it imports it.
    require("table Orders" not in (saved := _saved_data(team, checkout)), "the undo must have failed after that of the table", saved)
    preview.sweep()
    with preview.pipeline.failing("Data", "first"):
        checkout.run_script()
    preview.outlast_sweeps("an undo that has failed halfway, and a failed deployment")

    checkout.run_script()
    preview.tidy()
    preview.require_working(_SAVED)
    saved = _saved_data(team, checkout)
    require(saved == ["bucket Uploads", "user pool Users"], "only what was saved before may be saved", saved)


def _spares_a_later_saving(team: Team) -> None:
    preview = _Swept(team, 5, "Uploads")
    preview.checkout.write_script()
    # The script has to fail after its saving. Today's cdkd would already fail the first check at a resource that it cannot read.
    with preview.refusing(service="s3", action="PutObject", match="/state.json"):
        _failure(preview.checkout)
    team.paste(f"ebb save {preview.pipeline.stacks['Data']} Orders")
    last = preview.checkout.run_script()
    stays = [set(names.split(", ")) for names in re.findall(r"needs:\n  Preview-5-Data: (.*)\nTo see", last)]
    require(stays == [{"bucket Uploads", "table Orders"}], "the script must name the data that people have saved, and no other", last)
    preview.sweep()
    preview.tidy()
    preview.require_data({"Data/Orders: item"}, "that a colleague has saved during the restore")
    require(not {"Web/Pages: file", "Data/Users: user"} & preview.contents.left(), "the script must undo its other savings", last)


def _is_pushed_first(team: Team) -> None:
    preview = _Swept(team, 3, "Uploads")
    with contextlib.suppress(FailedError):
        preview.pipeline.push()
    # A newer cdkd takes no bucket over.
    is_deleted = "Data/Uploads" in preview.contents.lost()
    for _ in ("before the next sweep", "after it"):
        preview.checkout.write_script()
        script = preview.checkout.script.read_text(encoding="utf-8")
        require(not (is_deleted and preview.contents.physical("Data/Uploads") in script), "no import may have a deleted bucket", script)
        preview.sweep()


def _serves_a_program(team: Team) -> None:
    preview = _Swept(team, 4, "Uploads Users")
    checkout = preview.checkout
    [write] = team.paste(f"ebb leftovers '{checkout.stacks}' --json").json["nextCommands"]
    [run] = json.loads(checkout.shell(f"{write['command']} --json"))["nextCommands"]
    checkout.run_script(run["command"])
    preview.require_working(_SAVED)


def bring_previews_back(team: Team) -> None:
    Pipeline(team.app.emulator, team.account, team.cdkd).push()
    for story in (_is_ordinary_again, _outlasts_each_failure, _spares_a_later_saving, _is_pushed_first, _serves_a_program):
        story(team)
