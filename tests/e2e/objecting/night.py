"""The sweeps of the night, and what AWS has to have after them."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from app import ACCOUNT, App
from emulator import Emulator, seed
from far_platform import add_other_account
from mails import heard_topic
from other_account import OTHER, TARGET, with_parameter
from reference_preview import days_ago, deploy_platform, deploy_preview


@contextmanager
def installed() -> Iterator[App]:
    """Ebb with only its own rights, for two accounts. A sweep takes one stack after the other."""
    with Emulator(iam=True, wait_scale=0.02) as emulator:
        emulator.cloudcontrol_seconds(0)
        app = App.with_its_own_rights(emulator, AllowedTargetRoles=TARGET["roleArn"], EventAccounts=OTHER, AllowDeleteRetained="*",
                                      SweepConcurrency="1", ResultTopicArn=heard_topic(emulator))
        deploy_platform(emulator, days_ago(30))
        add_other_account(emulator)
        yield app


class Night:
    """Two due previews. The person keeps the first. Of the second, they save `Sessions` before the sweep, and `Orders` before tidy."""

    def __init__(self, app: App, name: str, account: str = ACCOUNT) -> None:
        self.app, self.name = app, name
        self.accounts = sorted({ACCOUNT, account})
        self.kept, self.swept = (deploy_preview(app.emulator, f"{name}-{n}", days_ago(5), account) for n in (1, 2))

    @contextmanager
    def notice(self, tidy: bool = False) -> Iterator[dict[str, Any]]:
        """Yields the announcement while the sweep waits. Then lets the sweep run to its end."""
        emulator = self.app.emulator
        name = "tidy" if tidy else "previews"
        select = {"names": [f"{self.name}-*"]} | ({} if tidy else {"olderThan": "3d"})
        options = {"onlyLeftovers": True, "deleteRetained": True, "deleteData": True} if tidy else {}
        request = {"name": name, "confirm": name, "select": select, "accountIds": self.accounts, **options}
        with emulator.hold_wait("Wait for the end of the notice") as waiting:
            sweep = emulator.start(self.app.outputs["SweepStateMachineArn"], {"noticeHours": 24, "request": request})
            waiting.wait()
            sent = (emulator.describe(one["executionArn"])["input"] for one in emulator.executions(self.app.outputs["NotifyStateMachineArn"]))
            yield next(one["notification"] for one in sent if "notification" in one and sweep in json.dumps(one))
        ended = emulator.wait(sweep)
        assert ended["status"] == "SUCCEEDED", ended
        self.app.wait_for_keepers()

    def command(self, notice: dict[str, Any], verb: str, stack: str, account: str = ACCOUNT, only: str = "") -> str:
        """The command below the heading of the account. With `only`, the reader has deleted the other names of data."""
        section = notice["text"].split(f", account {account}:")[1].split("\nIn ")[0]
        (command,) = re.findall(rf"^  (ebb {verb} {self.name}-{stack} .*)", section, re.MULTILINE)
        names, flags = command.split(" --", 1)
        needed = [name for name in names.split()[3:] if name.strip("'").startswith(only)]
        return " ".join([*names.split()[:3], *needed, f"--{flags}"])

    def check(self) -> None:
        assert self.kept.contents.lost() == set()
        assert self.swept.contents.left() == {"Web/Sessions", "Web/Sessions: item", "Data/Orders", "Data/Orders: item", "Data/Key"}


@contextmanager
def deleting_sweep(app: App, name: str) -> Iterator[None]:
    """The sweep `name` is deleting the first of two stacks. Afterwards, it has to be stopped, and the second stack has to exist."""
    first, second = (with_parameter(seed.StackBuilder(app.emulator, f"{name}-{n}")) for n in (1, 2))
    with app.hold_delete(first, "Setting") as delete:
        sweep = app.emulator.start(app.outputs["SweepStateMachineArn"], {"name": name, "confirm": name, "select": {"names": [f"{name}-*"]}})
        delete.wait()
        yield
    assert app.emulator.wait(sweep)["status"] == "ABORTED"
    for teardown in app.emulator.executions(app.outputs["TeardownStateMachineArn"]):
        app.emulator.wait(teardown["executionArn"])
    app.wait_for_keepers()
    assert second.survivors() == ["Setting"]
