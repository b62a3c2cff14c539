"""Makes the stacks on which d5b45fc was recorded, and runs its requests on them. Together they store most kinds of objects."""

from __future__ import annotations

import json

from app import REGION
from emulator import seed
from stored_objects import RELEASED, load, put, stored

RELEASE = "d5b45fc"
# In the order in which they ran.
EXECUTIONS = ["dry-run", "complete", "partial", "kept", "needs-key", "key-retained", "sweep"]


def make_stacks(app):
    """Creates the resources of the release's states, and writes the states with the IDs that the resources have now."""
    states = {path.parts[-3]: path.read_text() for path in sorted((RELEASED / RELEASE / "before").rglob("state.json"))}
    renamed = {}
    for name, text in states.items():
        stack = seed.StackBuilder(app.emulator, name)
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


def run_executions(app):
    make_stacks(app)
    put(app, stored("ebb/kept/cdkd/*/*", release=RELEASE), until=-1)
    denied = {"service": "sqs", "action": "DeleteQueue", "match": "Partial-Jobs", "agent": "rust", "code": "AccessDenied", "status": 403}
    app.emulator.add_faults(denied | {"forever": True})
    for name in EXECUTIONS:
        then = load(RELEASE, f"executions/{name}.json")
        machine, execution = then["executionArn"].split(":")[-2:]
        arn = app.outputs["SweepStateMachineArn" if machine == "ebb-sweep" else "TeardownStateMachineArn"]
        assert app.emulator.wait(app.emulator.start(arn, then["input"], execution))["status"] == then["status"], name
