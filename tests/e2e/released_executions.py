"""Repeats the executions of the releases before 0.2.0, on the stacks on which they were recorded."""

from __future__ import annotations

import json
import time
from dataclasses import dataclass, field
from typing import Any

import released_stacks
from app import REGION, App
from emulator import seed
from released_recordings import RELEASED, load

# The executions of each release, in the order in which they ran.
EXECUTIONS = {
    "cfb42a1": ["dry-run", "complete", "partial", "refused-dry-run", "sweep"],
    "d5b45fc": ["dry-run", "complete", "partial", "kept", "needs-key", "key-retained", "sweep"],
    "1f67e34": ["sweep-dry-run", "sweep", "sweep-account-ids", "dry-run", "complete", "if-exists", "not-found", "partial", "guarded", "invalid",
                "retain-resources", "key-retained", "final-snapshot"],
}
# As `deploy` leaves the app after an update from the release.
PARAMETERS = {"cfb42a1": {"CompatibleWith": "cfb42a1"}, "d5b45fc": {}, "1f67e34": released_stacks.PARAMETERS}
# The stacks that are made before an execution, if not all are there from the start.
SCENES = {"1f67e34": {"sweep-dry-run": released_stacks.for_sweeps, "dry-run": released_stacks.for_teardowns}}


def restore(app, release):
    """Create the resources of the release's states, and write the states with the IDs that the resources have now."""
    states = {path.parts[-3]: path.read_text() for path in sorted((RELEASED / release / "before").rglob("state.json"))}
    stacks, renamed = {}, {}
    for name, text in states.items():
        stack = stacks[name] = seed.StackBuilder(app.emulator, name)
        for logical, row in json.loads(text)["resources"].items():
            if row["resourceType"] == "AWS::SQS::QueuePolicy":
                seed.queue_policy(stack, logical, *row["dependencies"])
                continue
            create = {"Queue": seed.queue, "Parameter": seed.parameter, "Table": seed.table, "Key": seed.key}[row["resourceType"].split("::")[2]]
            renamed[row["physicalId"]] = stack.physical(create(stack, logical))
    for name, text in states.items():
        for old, new in renamed.items():
            text = text.replace(old, new)
        app.put(f"cdkd/{name}/{REGION}/state.json", text.encode())
    for keep in (RELEASED / release / "bucket").glob("ebb/kept/**/*.json"):
        app.put(keep.relative_to(RELEASED / release / "bucket").as_posix(), json.loads(keep.read_text()) | {"until": int(time.time() + 86400) * 1000})
    return stacks


@dataclass
class Replayed:
    release: str
    app: App
    stacks: dict[str, seed.StackBuilder]
    executions: dict[str, dict[str, Any]] = field(default_factory=dict)


def replay(emulator, release, names, **parameters):
    app = App.deployed(emulator, **parameters)
    replayed = Replayed(release, app, {} if release in SCENES else restore(app, release))
    denied = {"service": "sqs", "action": "DeleteQueue", "match": "Partial-Jobs", "agent": "rust", "code": "AccessDenied", "status": 403}
    emulator.add_faults(denied | {"forever": True})
    for name in names:
        if scene := SCENES.get(release, {}).get(name):
            replayed.stacks |= {stack.name: stack for stack in scene(app)}
        then = load(release, f"executions/{name}.json")
        machine, execution = then["executionArn"].split(":")[-2:]
        arn = app.outputs["SweepStateMachineArn" if machine == "ebb-sweep" else "TeardownStateMachineArn"]
        replayed.executions[name] = emulator.wait(emulator.start(arn, then["input"], execution))
    return replayed
