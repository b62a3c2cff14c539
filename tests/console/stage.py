"""An emulated AWS with Ebb and with stacks in every situation that the dashboard shows."""

from __future__ import annotations

import json
import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from emulator import Emulator, seed
from mails import heard_topic

ROOT = Path(__file__).resolve().parents[2]
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target"))
DAY = 86_400_000
SWEEP = {"name": "due-stacks", "confirm": "due-stacks", "select": {"dueTag": "teardown-after"}}


@contextmanager
def stage() -> Iterator[Emulator]:
    """Start it, with a running teardown and a sweep that has announced what it will delete."""
    with Emulator() as emulator:
        bucket = seed.state_bucket(emulator)
        now = int(time.time() * 1000)

        def stack(name: str, days: float, due: str = "", guarded: bool = False, leaves: bool = False, **tags: str) -> seed.StackBuilder:
            made = seed.StackBuilder(emulator, name)
            seed.queue(made, "Jobs")
            seed.parameter(made, "First", needs=["Jobs"])
            if guarded:
                seed.bucket(made, "Photos", objects=3)
            if leaves:
                seed.table(made, "Orders", deletionPolicy="Retain")
                seed.function(made, "Api", seed.role(made, "Role"))
                seed.key(made, "Key")
            tags |= {"teardown-after": due} if due else {}
            tags |= {"owner": f"{tags['owner']}@example.com"} if "owner" in tags else {}
            for row in made.rows.values():
                row["properties"]["Tags"] = [{"Key": key.replace("_", ":"), "Value": value} for key, value in tags.items()]
            made.write(lastModified=int(now - days * DAY))
            return made

        soon = time.strftime("%Y-%m-%d", time.gmtime((now + 3 * DAY) / 1000))
        stack("Preview-PR-1202-fix-login", 3, due="2026-01-15", owner="maria.gonzalez")
        stack("Preview-PR-1207-dark-mode", 12, due="2026-01-15", owner="sam")
        stack("OrdersApi", 0.01, due=soon, guarded=True, owner="orders")
        stack("EdgeNetwork", 120, due=soon, owner="ana")
        stack("LedgerData", 200, ebb_protect="true", owner="core")
        stack("Billing", 60, owner="core")
        stack("Mailer", 20)
        stack("Finished", 9, leaves=True, owner="li")
        shop = seed.mixed_stack(emulator, 84)
        shop.write(lastModified=int(now - 3 * DAY))

        parameters = {"ScheduleExpression": "cron(0 22 ? * MON-FRI *)", "ScheduleStarts": "sweep", "ScheduleNoticeHours": "24",
                      "ScheduleInput": json.dumps(SWEEP), "ResultTopicArn": heard_topic(emulator)}
        outputs = emulator.deploy(ROOT / "infra/template.yaml", parameters, TARGET / "debug")

        def write(key: str, body: dict[str, object]) -> None:
            emulator.client("s3").put_object(Bucket=bucket, Key=key, Body=json.dumps(body).encode())

        write("ebb/kept/cdkd/EdgeNetwork/us-east-1.json",
              {"version": 1, "until": now + 7 * DAY, "who": "Ana", "why": "load test runs until Christmas", "at": now})
        write("cdkd/Billing/us-east-1/lock.json",
              {"owner": "sam@build-7:4242", "timestamp": now - 240_000, "expiresAt": now + 1_560_000, "operation": "deploy"})

        # One teardown has ended, one has left something, and one runs slowly enough to watch it.
        teardown, sweep = outputs["TeardownStateMachineArn"], outputs["SweepStateMachineArn"]
        emulator.add_faults({"service": "sqs", "action": "DeleteQueue", "match": "Mailer", "agent": "rust", "forever": True,
                             "code": "AccessDenied", "message": "An explicit deny in a service control policy"})
        emulator.add_faults({"agent": "rust", "match": "Shop", "forever": True, "delay_ms": 4000,
                             "spare": ["GetObject", "PutObject", "ListObjectsV2", "HeadObject", "DeleteObject", "DescribeExecution"]})
        ended = [emulator.start(teardown, {"stack": name, "region": "us-east-1", "confirm": name}) for name in ("Finished", "Mailer")]
        for execution in ended:
            emulator.wait(execution)
        emulator.start(teardown, {"stack": "Shop", "region": "us-east-1", "confirm": "Shop", "deleteData": True, "removeProtection": True})
        emulator.start(sweep, {"noticeHours": 24, "request": SWEEP})
        yield emulator
