"""Today's functions obey each keep that a release has stored. Judged by AWS's APIs."""

from __future__ import annotations

import json
import time

import pytest

from app import outcome
from outcomes import DELETED
from stored_objects import DAY, releases_with, stored
from stored_stacks import LONG_AGO, forget_stacks, plain


@pytest.mark.parametrize("release", releases_with("bucket/ebb/kept"))
def test_a_stored_keep_holds_until_it_is_released_and_the_stored_index_is_no_obstacle(fast_app, ebb, release):
    app = fast_app
    forget_stacks(app)
    ((key, text),) = stored("ebb/kept/cdkd/*/*", release=release).items()
    stack = plain(app, key.split("/")[3], lastModified=LONG_AGO)
    keep = json.loads(text) | {"until": int(time.time()) * 1000 + DAY}
    app.put(key, keep)
    for index, body in stored("ebb/index/*/*", release=release).items():
        app.put(index, body.encode())

    (listed,) = ebb("list", "--json").json["stacks"]
    (status,) = listed["status"]
    assert (listed["stack"], status["is"]) == (stack.name, "kept") and status["kept"].items() >= keep.items()
    assert app.tear_down(stack.name)["cause"]["refusal"] == "Kept"
    sweep = app.sweep({"name": "due", "confirm": "due", "select": {"dueTag": "teardown-after"}})
    assert ([one["stack"] for one in sweep["output"]["excluded"]], stack.survivors()) == ([stack.name], ["Setting"])

    assert ebb("release", stack.name).code == 0
    assert (outcome(app.tear_down(stack.name)), stack.survivors()) == (DELETED, [])
