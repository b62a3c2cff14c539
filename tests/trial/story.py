"""The stacks that the README and the guide name, and what AWS must show after their commands."""

from __future__ import annotations

import json
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from reader import EBBS_ACCOUNT, OTHER_ACCOUNT, Reader, expect

import fleet
from app import ACCOUNT, REGION
from emulator import Emulator, seed, until
from mails import Mailbox
from transcripts import Step

MACHINES = ("TeardownStateMachineArn", "SweepStateMachineArn", "KeeperStateMachineArn", "NotifyStateMachineArn")


class OtherStack(seed.StackBuilder):
    def client(self, service: str) -> Any:
        return self.emulator.client(service, self.region, OTHER_ACCOUNT)


def wait_until_idle(emulator: Emulator) -> None:
    (installed,) = emulator.client("cloudformation").describe_stacks(StackName="ebb")["Stacks"]
    outputs = {output["OutputKey"]: output["OutputValue"] for output in installed["Outputs"]}
    for name in MACHINES:
        until(lambda name=name: all(execution["status"] != "RUNNING" for execution in emulator.executions(outputs[name])))


def with_leftovers(emulator: Emulator, name: str) -> tuple[seed.StackBuilder, Callable[[], bool]]:
    """A stack that leaves a table and the log group of a function. The function tells whether the group exists."""
    stack = seed.StackBuilder(emulator, name)
    seed.table(stack, "Orders", deletionPolicy="Retain")
    seed.role(stack, "Role")
    seed.function(stack, "Api", "Role")
    logs, group = emulator.client("logs"), f"/aws/lambda/{stack.physical('Api')}"
    logs.create_log_group(logGroupName=group)
    stack.write()
    return stack, lambda: bool(logs.describe_log_groups(logGroupNamePrefix=group)["logGroups"])


class Story:
    def __init__(self, reader: Reader, folder: Path) -> None:
        self.reader, self.folder, self.emulator = reader, folder, reader.emulator
        emulator, days_ago = self.emulator, int(time.time() * 1000) - 100 * fleet.HOUR
        self.orders, self.has_logs = with_leftovers(emulator, "OrdersApi")
        self.old = fleet.stack(emulator, "Preview-39")
        self.full = seed.StackBuilder(emulator, "Preview-40")
        seed.bucket(self.full, "Uploads", objects=2)
        seed.table(self.full, "Carts", deletionPolicy="Retain")
        self.full.rows["Uploads"]["properties"]["Tags"] = [{"Key": "owner", "Value": "ana"}]
        self.full.write(lastModified=days_ago)
        young = [fleet.stack(emulator, f"Preview-{number}", hours_old=1) for number in (41, 42, 43)]
        self.untouched = [*young, fleet.stack(emulator, "ProdDb"), fleet.stack(emulator, "Scratch", tags={"ttl": "3d"})]

        theirs = OtherStack(emulator, "Preview-7")
        seed.parameter(theirs, "Setting")
        state = {"version": 11, "stackName": theirs.name, "region": REGION, "resources": theirs.rows, "outputs": {}, "lastModified": days_ago}
        theirs.client("s3").create_bucket(Bucket=f"cdkd-state-{OTHER_ACCOUNT}")
        theirs.client("s3").put_object(Bucket=f"cdkd-state-{OTHER_ACCOUNT}", Key=f"cdkd/Preview-7/{REGION}/state.json", Body=json.dumps(state))
        self.their_parameters = lambda: theirs.client("ssm").describe_parameters()["Parameters"]

        # By the start of a command. Each is used once, in this order.
        self.checks: list[tuple[str, Callable[[str], None]]] = [
            ("ebb plan OrdersApi", lambda _: expect(len(self.orders.survivors()) == 3, "the plan has deleted something")),
            ("ebb destroy OrdersApi", lambda _: expect(self.orders.survivors() == ["Orders"], "OrdersApi is not torn down")),
            ("ebb schedule add previews", self.first_night),
            ("ebb history", lambda said: expect("Preview-40" in said and "Preview-39" not in said, "the history names other failures")),
            ('infra/configure "ResultTopicArn', self.open_mailbox),
            ("ebb schedule disable", lambda _: expect(self.schedule()["State"] == "DISABLED", "the schedule is not disabled")),
            ("ebb schedule enable", self.has_notice),
            ("ebb release", self.two_are_kept),
            ("ebb list 'Preview-*'", lambda said: expect("Preview-40" in said.partition("attention")[2], "Preview-40 needs no attention")),
            ("ebb report", lambda _: expect("Uploads" in next(folder.glob("Preview-40*.html")).read_text(), "the report lacks the bucket")),
            ("ebb destroy Preview-40", self.the_owner_hears_of_it),
            ("ebb sweep --lifetime-tag", lambda said: expect("Scratch" in said, "the sweep does not choose Scratch")),
            ("ebb leftovers delete OrdersApi", lambda _: expect(not self.has_logs(), "the log group of OrdersApi is left")),
            ("ebb leftovers delete Preview-40", lambda _: expect(self.full.survivors() == [], "the table of Preview-40 is left")),
            ("ebb list --account", lambda said: expect("Preview-7" in said and self.their_parameters(), "Preview-7 is not listed")),
            ("ebb sweep 'Preview-*'", lambda _: expect(self.their_parameters() == [], "Preview-7 is not torn down")),
        ]

    def follow(self, steps: list[Step], *, compares_output: bool) -> None:
        outdated = []
        for step in steps:
            said = self.reader.runs(self.folder, step.command)
            if compares_output and not step.agrees_with(said.replace(ACCOUNT, EBBS_ACCOUNT)):
                outdated.append(step.command)
            if self.checks and step.command.startswith(self.checks[0][0]):
                self.checks.pop(0)[1](said)
        expect(not outdated, f"the manual shows other output for {outdated}")

    def end(self) -> None:
        expect(not self.checks, f"the manual no longer has {[start for start, _ in self.checks]}")
        expect(all(len(stack.survivors()) == 2 for stack in self.untouched), "a stack that no command names has lost a resource")
        expect(self.orders.survivors() == ["Orders"], "the table of OrdersApi is gone without permission")

    def schedule(self) -> dict[str, Any]:
        return self.emulator.client("scheduler").get_schedule(Name="previews", GroupName="ebb")

    def first_night(self, _: str) -> None:
        self.emulator.wait(self.emulator.fire_schedule("previews", "ebb"))
        expect(self.old.survivors() == [] and self.full.survivors() == ["Uploads", "Carts"], "the first night has deleted other things")
        wait_until_idle(self.emulator)

    def open_mailbox(self, _: str) -> None:
        self.mailbox = Mailbox(self.emulator, f"arn:aws:sns:{REGION}:{ACCOUNT}:ebb-results", "ana")

    def has_notice(self, _: str) -> None:
        schedule = self.schedule()
        expect((schedule["State"], json.loads(schedule["Target"]["Input"])["noticeHours"]) == ("ENABLED", 24), "the schedule has no notice")

    def two_are_kept(self, _: str) -> None:
        codes = [self.reader.tries(self.folder, f"ebb plan Preview-{number}").code for number in (41, 42, 43)]
        expect(codes == [1, 1, 0], "other stacks are kept")

    def the_owner_hears_of_it(self, _: str) -> None:
        expect(self.full.survivors() == ["Carts"], "Preview-40 is not torn down")
        expect(any("Preview-40" in subject for subject in until(self.mailbox.take)), "the owner has no mail")
