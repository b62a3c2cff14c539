"""The demo's scenarios. Each runs teardowns, shows what happens and checks the result."""

from __future__ import annotations

import json
import time
from typing import Any
from collections.abc import Callable

from emulator import Emulator, seed
from emulator.seed import defaults as cdk

from follow import destroy, interrupted_row
from progress import STATE_BUCKET
from proof import Proof
from stage import Stage

MINUTE = 60_000


def teardown(stage: Stage) -> Proof:
    """Ebb deletes a stack of 84 resources in the right order, and nothing else."""
    before = stage.emulator.mark()
    stage.ebb("list")
    run = destroy(stage)
    began = run.execution["startDate"].timestamp()
    changes = [e for e in stage.changes(before) if e["time"] < began]
    proof = Proof(stage)
    proof.that("the plan changed nothing", not changes, [e["action"] for e in changes])
    proof.that("the teardown ended Deleted, and the command with exit code 0", run.end == (0, "Deleted"), run.end)
    proof.everything_is_gone()
    proof.neighbour_is_untouched()
    proof.no_delete_was_refused()
    proof.report(run.output, "teardown")
    return proof


def stuck(stage: Stage) -> Proof:
    """One resource cannot be deleted. Ebb does not delete the resources on which it depends, and deletes the others."""
    stage.screen.headline("One resource cannot be deleted: EventBridge reports that a service manages the rule Nightly")
    rule = stage.stack.physical("Nightly").rpartition("/")[2]
    stage.emulator.add_faults({"service": "events", "action": "RemoveTargets", "match": rule, "agent": "rust", "forever": True,
                     "code": "ManagedRuleException", "message": "This rule is managed by an AWS service."})
    run = destroy(stage)
    rows = run.record.get("resources", {})
    name = stage.stack.name
    failed = [id for id, r in rows.items() if r["status"] == "failed"]
    blocked = [id for id, r in rows.items() if r["status"] == "blocked"]
    proof = Proof(stage)
    proof.that("the teardown ended Partial, and the command with exit code 2", run.end == (2, "Partial"), run.end)
    proof.that("only Nightly failed", failed == [f"{name}/Nightly"], failed)
    # Its function, on which resources the function depends, its log group, and the policies of its role.
    needed = {"Api", "ApiLogs", "ApiPolicy", "ApiRole", "Boundary", "SharedLayer"}
    proof.that(f"only the resources on which Nightly depends are blocked: {', '.join(sorted(needed))}",
               {id.partition("/")[2] for id in blocked} == needed, blocked)
    unnamed = [id for id in blocked if not rows[id].get("reason")]
    proof.that("each blocked resource has a reason", not unnamed, unnamed)
    survivors = set(stage.stack.survivors())
    proof.that("all other resources are deleted", survivors == needed | {"Nightly"}, sorted(survivors ^ (needed | {"Nightly"})))
    kept = set((stage.files.state() or {}).get("resources", {}))
    proof.that("state.json lists the resources that are left, and no others", kept == needed | {"Nightly"}, sorted(kept))
    proof.lock_is_released()
    proof.report(run.output, "stuck")
    return proof


def held(stage: Stage) -> Proof:
    """Another process holds the stack's lock, so Ebb changes nothing."""
    body = _foreign_lock(stage, 17 * MINUTE)
    before = stage.emulator.mark()
    run = destroy(stage)
    message = run.output.get("message", "")
    proof = Proof(stage)
    proof.that("the teardown ended LockHeld, and the command with exit code 1", run.end == (1, "LockHeld"), run.end)
    for what, text in (("owner", "maria@build-7:4242"), ("operation", "deploy"), ("remaining time", "17 min left")):
        proof.that(f"its message names the {what}: {text}", text in message, message)
    proof.that("the lock is unchanged", stage.files.read(stage.files.key("lock.json")) == body)
    proof.nothing_was_changed(before)
    existing = stage.stack.survivors()
    proof.that(f"all {len(existing)} resources exist", len(existing) == len(stage.stack.rows))
    return proof


def expired(stage: Stage) -> Proof:
    """Another process left a lock behind. It has expired, so Ebb takes it over."""
    stage.stack.write_earlier(minutes=6)
    _foreign_lock(stage, -5 * MINUTE)
    run = destroy(stage)
    proof = Proof(stage)
    proof.that("the teardown ended Deleted, and the command with exit code 0", run.end == (0, "Deleted"), run.end)
    proof.everything_is_gone()
    proof.report(run.output, "expired")
    return proof


def stop(stage: Stage) -> Proof:
    """A person stops the execution during a wave. A second execution deletes the rest."""
    screen, files = stage.screen, stage.files
    # Otherwise the teardown could end before the stop, if a busy machine starts the command late.
    last_delete = stage.emulator.hold(service="ec2", action="DeleteVpc", agent="rust")
    stage.ebb("destroy", stage.stack.name, "--yes", "--no-wait")
    execution = stage.latest()
    screen.headline("Waiting until its third wave")
    _wait_until(lambda: (files.record(execution) or {}).get("wave", 0) >= 3, 200)
    stage.ebb("stop", stage.stack.name)
    stopped = time.time()
    closed = _wait_until(lambda: (files.lock() or {}).get("operation") != "destroy", 200)
    closed_at = time.time()
    last_delete.release()
    screen.line(f"  the lock was closed {closed_at - stopped:.1f} s later: {json.dumps(files.lock())}")
    screen.line("  from now on the worker starts no deletes; the keeper waits 75 s for running workers, then settles the run")
    released = _wait_until(lambda: files.lock() is None, 240)
    released_at = time.time()
    screen.line(f"  the lock was released {released_at - stopped:.1f} s after the stop")
    interrupted = files.record(execution) or {}
    left = set((files.state() or {}).get("resources", {}))
    stage.runs.append(interrupted_row(execution.rpartition(":")[2], interrupted))

    run = destroy(stage)
    proof = Proof(stage)
    proof.that("the stop closed the lock within 30 s", closed and closed_at - stopped <= 30, f"{closed_at - stopped:.1f} s")
    late = [e for e in _deletes(stage) if closed_at + 10 < e["time"] - e["ms"] / 1000 < released_at]
    proof.that("no delete started more than 10 s after that", not late, [e["action"] for e in late])
    proof.that("the lock was released within 200 s", released and released_at - stopped <= 200, f"{released_at - stopped:.1f} s")
    ended = interrupted.get("ended", {}).get("result")
    proof.that("the record of the stopped run has the result Interrupted", ended == "Interrupted", ended)
    deleted = {id.partition("/")[2] for id, r in interrupted.get("resources", {}).items() if r["status"] == "deleted"}
    proof.that(f"the state did not list the {len(deleted)} deleted resources any more, but all others", left == set(stage.stack.rows) - deleted, left)
    proof.that("the second teardown ended Deleted, and the command with exit code 0", run.end == (0, "Deleted"), run.end)
    proof.everything_is_gone()
    proof.report(run.output, "stop")
    return proof


def shared(stage: Stage) -> Proof:
    """Another stack has adopted a bucket of this stack. Ebb deletes everything else, and the bucket keeps its objects."""
    stack, neighbour = stage.stack, stage.neighbour
    name = "Assets"
    bucket = stack.physical(name)
    stage.screen.headline(f"Another stack, {neighbour.name}, adopts the bucket {name}: both states record it now")
    neighbour.rows[f"Adopted{name}"] = stack.rows[name]
    neighbour.write()
    s3 = stage.emulator.direct_client("s3")
    objects = s3.list_objects_v2(Bucket=bucket)["KeyCount"]
    run = destroy(stage)
    proof = Proof(stage)
    proof.that("the teardown ended Deleted, and the command with exit code 0", run.end == (0, "Deleted"), run.end)
    survivors = stack.survivors()
    proof.that(f"of the {len(stack.rows)} resources only {name} exists, and the custom resource that would empty it was not called",
               survivors == [name, "AssetsCleaner"], survivors)
    left = s3.list_objects_v2(Bucket=bucket)["KeyCount"]
    proof.that(f"the bucket has all its {objects} objects", left == objects, left)
    proof.neighbour_is_untouched()
    proof.report(run.output, "shared")
    return proof


def defaults(stage: Stage) -> Proof:
    """A stack with CDK's defaults goes without options. Its database leaves a final snapshot, and its retained log group keeps its key."""
    stack = stage.stack
    stage.screen.line("  Db: a default database. Logs: a retained log group, encrypted with LogsKey. AccessLogs: a bucket with autoDeleteObjects and logs")
    run = destroy(stage)
    proof = Proof(stage)
    proof.that("the teardown ended Deleted, and the command with exit code 0", run.end == (0, "Deleted"), run.end)
    left, snapshots = cdk.left(stack), cdk.final_snapshots(stack)
    proof.that(f"of the {len(stack.rows)} resources only the retained log group and its key exist", left == ["Logs", "LogsKey"], left)
    proof.that(f"RDS has the final snapshot of the database: {', '.join(snapshots)}", len(snapshots) == 1)
    key = stage.emulator.direct_client("kms").describe_key(KeyId=stack.physical("LogsKey"))["KeyMetadata"]["KeyState"]
    proof.that("the key is enabled, so the logs can still be read", key == "Enabled", key)
    proof.that("state.json is deleted", stage.files.state() is None)
    proof.lock_is_released()
    proof.neighbour_is_untouched()
    proof.report(run.output, "defaults")
    return proof


def _stack_with_defaults(emulator: Emulator) -> seed.StackBuilder:
    stack = seed.StackBuilder(emulator, "Defaults")
    cdk.database_instance(stack)
    cdk.encrypted_log_group(stack)
    cdk.access_log_bucket(stack, auto_delete=True)
    return stack


SCENARIOS: dict[str, Callable[[Stage], Proof]] = {
    "": teardown, "stuck": stuck, "held": held, "expired": expired, "stop": stop, "shared": shared, "defaults": defaults,
}
# The scenarios that have a stack of their own.
STACKS = {"defaults": _stack_with_defaults}


def _foreign_lock(stage: Stage, lease: int) -> bytes:
    """Writes a lock of a cdkd process, which expires `lease` milliseconds from now."""
    now = int(time.time() * 1000)
    lock = {"owner": "maria@build-7:4242", "timestamp": now + lease - 30 * MINUTE, "expiresAt": now + lease, "operation": "deploy"}
    body = json.dumps(lock).encode()
    stage.screen.headline("Writing the lock of another process to the bucket")
    stage.screen.line(f"  {body.decode()}")
    stage.emulator.client("s3").put_object(Bucket=STATE_BUCKET, Key=stage.files.key("lock.json"), Body=body, ContentType="application/json")
    return body


def _deletes(stage: Stage) -> list[dict[str, Any]]:
    """The calls of the worker that change resources."""
    own = (STATE_BUCKET,)
    return [e for e in stage.emulator.journal(agent="rust") if e["parameters"].get("Bucket") not in own and e["service"] != "stepfunctions"]


def _wait_until(holds: Callable[[], bool], seconds: float) -> bool:
    until = time.monotonic() + seconds
    while not (result := holds()) and time.monotonic() < until:
        time.sleep(0.2)
    return result
