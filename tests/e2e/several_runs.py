"""Makes and locks the stacks of a command for several, and reads what that has printed and started."""

from __future__ import annotations

import json
import re
from collections.abc import Callable

from app import REGION, STATE_BUCKET, App
from emulator import seed
from linked_stacks import write


def stack_maker(app, name):
    """Returns the function that deploys a stack with one parameter for each of its titles."""
    def make(*titles):
        made = [seed.StackBuilder(app.emulator, name(title)) for title in titles]
        for stack in made:
            seed.parameter(stack, "Setting")
        write(*made)
        return made

    return make


def lines(ran):
    return [json.loads(line) for line in ran.out.splitlines()]


def teardowns_in(text):
    """The stacks of each `ebb destroy` that the text advises."""
    return [set(names.split()) for names in re.findall(r"ebb destroy((?: [A-Z][\w-]*)+)", text)]


def executions(app, *of):
    found = [app.emulator.describe(one["executionArn"]) for one in app.emulator.executions(app.outputs["TeardownStateMachineArn"])]
    named = [one["input"] for one in found if any(stack.name in str(one["input"]) for stack in of)]
    inputs = [json.loads(one) if isinstance(one, str) else one for one in named]
    return [one for one in inputs if one.get("stack") in [stack.name for stack in of]]


def lock(app: App, stack: seed.StackBuilder) -> Callable[[], object]:
    """Locks the stack as a deployment does. Returns the function that releases the lock."""
    path = f"cdkd/{stack.name}/{REGION}/lock.json"
    app.put(path, {"owner": "maria@build-7:1", "operation": "deploy", "timestamp": 1, "expiresAt": 32503680000000})
    return lambda: app.emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=path)
