"""A stack that a release has half deleted keeps its age and its tags. They are in the S3 metadata of its trimmed state."""

from __future__ import annotations

import json

import pytest

from app import STATE_BUCKET, outcome
from emulator import seed
from outcomes import DELETED
from stored_objects import RELEASED, load, releases_with
from stored_stacks import forget_stacks

# The metadata by key, for each folder whose `bucket/` has a trimmed state. Most unfinished runs have trimmed their state, too.
METADATA = {release: load(release, "metadata.json") for release in releases_with("metadata.json")} | {
    f"{release}/unfinished": metadata for release in releases_with("unfinished")
    if (metadata := load(release, "unfinished/machine.json")["metadata"])}


def put_state(app, folder, *, has_metadata=True):
    """Makes the trimmed state the only one in the bucket. Returns it, and its metadata."""
    forget_stacks(app)
    ((key, metadata),) = METADATA[folder].items()
    body = (RELEASED / folder / "bucket" / key).read_bytes()
    # Ebb remembers a state by its ETag, so the copy without metadata has other bytes.
    written = {"Body": body, "Metadata": metadata} if has_metadata else {"Body": body + b"\n"}
    app.emulator.direct_client("s3").put_object(Bucket=STATE_BUCKET, Key=key, **written)
    return json.loads(body), metadata


def chosen(app, **select):
    return app.sweep({"name": "rest", "dryRun": True, "select": select})["output"]["stacks"]


@pytest.mark.parametrize("folder", METADATA)
def test_the_age_counts_from_the_deployment_and_not_from_the_trim(fast_app, ebb, folder):
    state, metadata = put_state(fast_app, folder)
    deployed_at = int(metadata.get("ebb-last-modified", metadata["ebb-deployed-at"]))
    assert deployed_at < state["lastModified"]
    (listed,) = ebb("list", "--json").json["stacks"]
    (swept,) = chosen(fast_app, olderThan="1h")
    assert (listed["lastPushAt"], swept["deployedAt"], listed["status"]) == (deployed_at, deployed_at, [{"is": "deletedInPart"}])


@pytest.mark.parametrize("select", [{"tags": {"env": "preview"}}, {"dueTag": "teardown-after"}, {"lifetimeTag": "ttl"}], ids=str)
def test_a_sweep_chooses_the_stack_by_a_tag_that_only_the_metadata_has(fast_app, select):
    put_state(fast_app, "1f67e34", has_metadata=False)
    assert chosen(fast_app, **select) == []
    put_state(fast_app, "1f67e34")
    assert [one["stack"] for one in chosen(fast_app, **select)] == ["OldPartial"]


def test_another_value_of_the_tag_does_not_choose_the_stack(fast_app):
    put_state(fast_app, "1f67e34")
    assert chosen(fast_app, tags={"env": "prod"}) == []


def test_a_sweep_finishes_the_stack_by_the_tags_in_its_metadata(fast_app):
    stack = seed.StackBuilder(fast_app.emulator, "OldPartial")
    seed.layer(stack, "Layer")
    put_state(fast_app, "1f67e34")
    sweep = fast_app.sweep({"name": "rest", "confirm": "rest", "select": {"tags": {"env": "preview"}, "dueTag": "teardown-after"}})
    assert (outcome(sweep), stack.survivors(), fast_app.state(stack.name)) == (DELETED, [], None)


def test_a_queue_that_was_created_after_the_deployment_stays(fast_app):
    """S3's own date of the state is later than the queue, so only the metadata shows that this is another queue of the same name."""
    stack = seed.StackBuilder(fast_app.emulator, "Partial")
    seed.queue(stack, "Jobs")
    put_state(fast_app, "d5b45fc")
    assert ([left["code"] for left in fast_app.tear_down(stack.name)["cause"]["left"]], stack.survivors()) == (["CreatedAgain"], ["Jobs"])
    put_state(fast_app, "d5b45fc", has_metadata=False)
    assert (outcome(fast_app.tear_down(stack.name)), stack.survivors()) == (DELETED, [])
