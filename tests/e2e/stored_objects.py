"""Puts the objects that a release has stored into today's bucket, and deletes the leftovers that they list."""

from __future__ import annotations

import json
import re
import time

from app import REGION, ROOT, outcome
from outcomes import DELETED, DONE

RELEASED = ROOT / "tests/released"
# The ID of a run or a sweep, or a UUID.
UNIQUE = re.compile(r"\d{8}T\d{9}Z-[0-9a-f]{8}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
DAY = 86_400_000
DATA = {"deleteData": True}
ALL = DATA | {"deleteRetained": True}


def load(release, path):
    return json.loads((RELEASED / release / path).read_text())


def releases_with(path):
    found = sorted(folder.name for folder in RELEASED.iterdir() if (folder / path).exists())
    assert found, f"no release has {path}"
    return found


def create_schedule(app, recorded):
    """As the release wrote it."""
    fields = {key: value for key, value in recorded.items() if key not in ("Arn", "CreationDate", "LastModificationDate")}
    app.emulator.client("scheduler").create_schedule(**fields)


def stored(*patterns, release):
    bucket = RELEASED / release / "bucket"
    return {path.relative_to(bucket).as_posix(): path.read_text() for pattern in patterns for path in bucket.glob(pattern)}


def left_by(name, release):
    """The list of a stack's leftovers, their saved rows, and the marks of which they are holders."""
    marks = stored("ebb/retained/*/*", release=release) | load(release, "text-objects.json")
    own_marks = {key: text for key, text in marks.items() if f'"list":"{name}"' in text}
    return stored(f"ebb/leftovers/cdkd/{name}/*", f"ebb/rows/cdkd/{name}/*/*", release=release) | own_marks


def put(app, objects, ids=None, **days_ago):
    """Gives the objects today's ID for each recorded one in `ids`, and times that fit resources which have just been made."""
    now = int(time.time() * 1000)

    def moved(found):
        return f'"{found[1]}":{now - days_ago.get(found[1], 0) * DAY}'

    for key, text in objects.items():
        todays = re.sub(r'"(createdBefore|deployedAt|leftAt|unusedSince|wantedAt|since|until|after|before|lastDeployedAt)":\d+', moved, text)
        for old, new in (ids or {}).items():
            key, todays = key.replace(old, new), todays.replace(old, new)
        app.put(key, todays.encode())


def delete_leftovers(app, stack, options):
    assert outcome(app.tear_down(stack.name, onlyLeftovers=True, **options)) == DONE


def put_leftovers(app, stack, release):
    """Stores what the release has stored about the stack's leftovers, with the ID that its key has today."""
    entries = load(release, f"bucket/ebb/leftovers/cdkd/{stack.name}/{REGION}.json")["entries"]
    keys = {entry["physicalId"]: stack.physical("Key") for entry in entries if entry["type"] == "AWS::KMS::Key"}
    put(app, left_by(stack.name, release), keys)


def survivors_of_a_delete(app, stack, **options):
    delete_leftovers(app, stack, ALL | options)
    return stack.survivors()


def survivors_of_another_life(app, stack, **options):
    stack.write()
    assert outcome(app.tear_down(stack.name, **ALL, **options)) == DELETED
    return stack.survivors()
