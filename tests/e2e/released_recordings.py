"""Reads the recordings in `tests/released`, and compares them with today's answers."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator

from app import ROOT

RELEASED = ROOT / "tests/released"
SENTENCES = {"message", "todo", "nextStep", "nextSteps", "reason", "what", "effect", "text", "warnings", "gist", "restOfStep"}
MEASURED = {"startedAt", "endedAt", "durationMs", "workedMs"}
# They depend on how a release plans, or on its estimates. A stored form that changes gets a higher version.
AT_LEAST_ONE = {"wave", "seconds", "longestPathSeconds", "reportVersion", "recordVersion"}
UNIQUE = re.compile(r"\d{8}T\d{9}Z-[0-9a-f]{8}|localhost:\d+|127\.0\.0\.1:\d+|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
REPORT = re.compile(r"s3://[\w-]+/(ebb/[^\"]+report\.json)")
TIMES = {"lastModified", "leftAt", "since", "expiresAt", "until", "at", "nextStart", "ms", "leftMs"}
# The end of the name of an execution that `ebb` has started.
RANDOM = re.compile(r"(?<=:execution:)(.*-)[0-9a-f]{10}$")
RELEASES = {path.parent.name: json.loads(path.read_text()) for path in sorted(ROOT.glob("tests/released/*/installation.json"))}


def load(release, path):
    return json.loads((RELEASED / release / path).read_text())


def differences(then, now, path="", name="") -> Iterator[str]:
    """What a program that was written for `then` would miss in `now`."""
    if isinstance(then, dict) and isinstance(now, dict):
        for key, value in then.items():
            yield from differences(value, now[key], f"{path}.{key}", key) if key in now else [f"{path}.{key} is missing"]
    elif isinstance(then, list) and isinstance(now, list):
        if name in SENTENCES:
            yield from [f"{path} is empty"] if then and not now else []
        elif name in ("resources", "leftovers", "nextInputs", "nextCommands", "checks"):
            # The order of deletes in one wave is open, and these lists may grow.
            # One item of today stands for one of then. The smallest comes first, because a larger one may be needed for another.
            unused = sorted(now, key=lambda other: len(json.dumps(other)))
            for item in then:
                found = [list(differences(item, other, f"{path}[{item.get('id', '')}]")) for other in unused]
                yield from (closest := min(found, key=len, default=[f"{path} lacks an item"]))
                if not closest:
                    del unused[found.index(closest)]
        elif len(then) != len(now):
            yield f"{path} has {len(now)} items, not {len(then)}"
        else:
            for number, (old, new) in enumerate(zip(then, now, strict=True)):
                yield from differences(old, new, f"{path}[{number}]", name)
    elif not means_the_same(name, then, now):
        yield f"{path} is {now!r}, not {then!r}"


def means_the_same(name, then, now):
    if type(then) is not type(now):
        return False
    if name == "command" and str(then).startswith("aws kms cancel-key-deletion ") and "&&" not in then:
        # Alone, that command leaves the key disabled.
        then = f"{then} && {then.replace('cancel-key-deletion', 'enable-key')}"
    if name == "command" and isinstance(then, str):
        # Without these flags, a command could reach a namesake in another account.
        for flag in (" --account 000000000000", " --state-bucket cdkd-state-000000000000"):
            now = now if flag in then else now.replace(flag, "")
    if name == "waves":
        return now >= then  # A release may add a wave of checks.
    if name in SENTENCES | MEASURED | AT_LEAST_ONE:
        return bool(then) == bool(now)
    return UNIQUE.sub("", then) == UNIQUE.sub("", now) if isinstance(then, str) else then == now


def ending(execution):
    return {name: execution[name] for name in ("status", "output", "error", "cause") if name in execution}


def report_of(execution):
    """The key of its report, if it has one."""
    return next(iter(REPORT.findall(json.dumps(ending(execution)))), None)


def steady(value, name=""):
    """Without what differs from one run of a command to the next."""
    if isinstance(value, dict):
        # `why` of a resource is a sentence. That of a keep or a protection is data.
        return {key: bool(member) if key == "why" and "id" in value else steady(member, key) for key, member in value.items()}
    if name in TIMES:
        return type(value).__name__
    if name in ("etag", "lines") or name == "html" and value.startswith("<"):
        return f"{type(value).__name__}, {'set' if value else 'empty'}"
    if isinstance(value, list):
        return [steady(item) for item in value]
    return RANDOM.sub(r"\1", value) if isinstance(value, str) else value


def without_one_field(value):
    """Copies of a recording, each of which lacks one field."""
    if isinstance(value, dict):
        for key, member in value.items():
            yield {name: value[name] for name in value if name != key}
            yield from (value | {key: less} for less in without_one_field(member))
    elif isinstance(value, list):
        yield from ([*value[:n], less, *value[n + 1:]] for n, item in enumerate(value) for less in without_one_field(item))
