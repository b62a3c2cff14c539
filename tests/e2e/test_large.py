"""A state that is so large that each worker reads only its resource."""

from __future__ import annotations

import json
from collections.abc import Callable

from emulator import seed

from app import STATE_BUCKET, App, outcome


def test_a_worker_reads_only_its_resource_of_a_large_state(app: App, small: Callable[..., seed.StackBuilder]) -> None:
    stack = small(app, "Large")
    for row in stack.rows.values():
        row["properties"]["Note"] = "ü\"{}" * 20_000
    etag = app.emulator.direct_client("s3").head_object(Bucket=STATE_BUCKET, Key=stack.write())["ETag"]
    found = app.tear_down("Large")
    assert outcome(found) == ("SUCCEEDED", "Deleted")
    assert stack.survivors() == []
    entered = [e["stateEnteredEventDetails"] for e in app.emulator.history(found["executionArn"]) if e["type"] == "MapStateEntered"]
    waves = [json.loads(details["input"])["plan"]["tasks"] for details in entered]
    # While the state is large, every task has the position of its resource in the object.
    assert {item["span"]["etag"] for item in waves[0]} == {etag}
    spans = [item["span"] for wave in waves for item in wave if "span" in item]
    assert len(spans) >= len(stack.rows) - 4 and all(span["first"] < span["last"] for span in spans)
