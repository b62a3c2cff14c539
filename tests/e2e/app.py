"""`App`: the deployed app, with functions for teardowns, the state bucket and the logs."""

from __future__ import annotations

import json
import os
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from emulator import Emulator, seed, until
from emulator.holds import Hold

ROOT = Path(__file__).resolve().parents[2]
ARTIFACTS = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")) / "debug"
ACCOUNT = "000000000000"
REGION = "us-east-1"
STATE_BUCKET = f"cdkd-state-{ACCOUNT}"
# Actions for which the emulator checks another permission than IAM. The app has the permissions that IAM checks.
MISNAMED = {
    "budgets:DeleteBudget": "budgets:ModifyBudget",
    "lambda:CreateFunctionUrlConfig": "lambda:DeleteFunctionUrlConfig",
    "lambda:ListAliases": "lambda:DeleteAlias",
    "lambda:ListEventSourceMappings": "lambda:GetEventSourceMapping",
}
FUNCTIONS = ("ebb-planner", "ebb-worker", "ebb-lock-keeper", "ebb-finalizer", "ebb-console", "ebb-operator", "ebb-query")
PROTOCOL = json.loads((ROOT / "infra/interface.json").read_text())["protocol"]


@dataclass
class App:
    """One deployed app."""

    emulator: Emulator
    outputs: dict[str, str]

    @staticmethod
    def deployed(emulator: Emulator, **parameters: str) -> App:
        """Deploy the app and the state bucket to `emulator`. By default, it may delete everything."""
        seed.state_bucket(emulator)
        return App(emulator, emulator.deploy(ROOT / "infra/template.yaml", parameters, ARTIFACTS))

    @staticmethod
    def with_its_own_rights(emulator: Emulator, **parameters: str) -> App:
        """Deploy to an emulator that evaluates policies. In addition to its normal permissions, the app only gets those in `MISNAMED`."""
        statement = {"Effect": "Allow", "Action": sorted(MISNAMED), "Resource": "*"}
        document = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
        extra = emulator.client("iam").create_policy(PolicyName="extra", PolicyDocument=document)["Policy"]["Arn"]
        return App.deployed(emulator, ExtraDeletePolicyArn=extra, **parameters)

    def call(self, function: str, payload: dict[str, Any]) -> Any:
        """Invoke a function as a state machine or the command does, with the protocol number."""
        return self.emulator.invoke(f"ebb-{function}", payload | {"protocol": PROTOCOL})

    # ---- teardowns

    def start(self, request: Any, name: str | None = None) -> str:
        return self.emulator.start(self.outputs["TeardownStateMachineArn"], request, name)

    def run(self, request: Any, name: str | None = None) -> dict[str, Any]:
        """Run a teardown; returns the execution's description with parsed `output` and `cause`. Prints the resources that are left, for failed tests."""
        found = self.emulator.wait(self.start(request, name))
        if found["status"] != "SUCCEEDED" and isinstance(request, dict):
            rows = (self.record(str(request.get("stack")), found["executionArn"]) or {}).get("resources", {})
            for id, row in rows.items():
                if row["status"] not in ("deleted", "retained"):
                    print(f"{row['status']:8} {id}: {row.get('reason')}")
        return found

    def tear_down(self, stack: str, **options: Any) -> dict[str, Any]:
        """Run a teardown of `stack`, with `confirm`."""
        return self.run({"stack": stack, "region": REGION, "confirm": stack, **options})

    def sweep(self, request: dict[str, Any]) -> dict[str, Any]:
        """Run a sweep; returns the execution's description. If it failed, `output` is its parsed Cause."""
        found = self.emulator.wait(self.emulator.start(self.outputs["SweepStateMachineArn"], request))
        if found["status"] == "FAILED" and isinstance(found.get("cause"), dict):
            found["output"] = found["cause"]
        return found

    def notification(self, execution: str) -> dict[str, Any]:
        """The notification about an ended execution: the event and the message."""
        def sent() -> Any:
            ended = (self.emulator.describe(e["executionArn"]) for e in self.emulator.executions(self.outputs["NotifyStateMachineArn"]))
            return next((one["output"] for one in ended if one["input"].get("execution") == execution and one["status"] == "SUCCEEDED"), None)

        return until(sent)

    def wait_for_keepers(self) -> None:
        """Let the keepers settle the runs that have ended, without their waits, so that later changes are those of the test.

        A run's own keeper has the name of its teardown. The keeper of a refused request changes nothing, and waits five minutes.
        """
        ended = {e["name"] for e in self.emulator.executions(self.outputs["TeardownStateMachineArn"]) if e["status"] != "RUNNING"}

        def are_settled() -> bool:
            keepers = self.emulator.executions(self.outputs["KeeperStateMachineArn"])
            running = [e["executionArn"] for e in keepers if e["status"] == "RUNNING" and e["name"] in ended]
            for keeper in running:
                self.emulator.end_wait(keeper)
            return not running

        until(are_settled)

    def wait_for_mails(self) -> None:
        """Wait until the runs that have ended have sent their mails."""
        self.wait_for_keepers()
        for mail in self.emulator.executions(self.outputs["NotifyStateMachineArn"]):
            if mail["status"] == "RUNNING":
                self.emulator.wait(mail["executionArn"])

    def wait_for_segments(self, execution: str) -> None:
        """Wait until the segments of a teardown have ended. On the emulator, they continue when it is stopped."""
        for segment in self.emulator.executions(self.outputs["SegmentStateMachineArn"]):
            if segment["status"] == "RUNNING" and execution in json.dumps(self.emulator.describe(segment["executionArn"])["input"]):
                self.emulator.wait(segment["executionArn"])

    def hold_delete(self, stack: seed.StackBuilder, parameter: str) -> Hold:
        """Hold the delete of a parameter of the stack, so that its teardown runs until the test releases the delete."""
        return self.emulator.hold(service="ssm", action="DeleteParameter", match=json.dumps(stack.physical(parameter)), agent="rust")

    def segments(self, run_id: str) -> list[dict[str, Any]]:
        """The descriptions of a run's segments."""
        found = self.emulator.executions(self.outputs["SegmentStateMachineArn"])
        return [self.emulator.describe(e["executionArn"]) for e in found if e["name"].startswith(f"{run_id}-")]

    # ---- the state bucket, without the proxy

    def read(self, key: str) -> bytes | None:
        s3 = self.emulator.direct_client("s3")
        try:
            return s3.get_object(Bucket=STATE_BUCKET, Key=key)["Body"].read()
        except s3.exceptions.NoSuchKey:
            return None

    def put(self, key: str, body: Any) -> bytes:
        """Write an object, as another process would. Writes values other than bytes as JSON."""
        raw = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.emulator.direct_client("s3").put_object(Bucket=STATE_BUCKET, Key=key, Body=raw, ContentType="application/json")
        return raw

    def keys(self, prefix: str = "") -> list[str]:
        pages = self.emulator.direct_client("s3").get_paginator("list_objects_v2").paginate(Bucket=STATE_BUCKET, Prefix=prefix)
        return [item["Key"] for page in pages for item in page.get("Contents", [])]

    def versions(self, prefix: str = "") -> list[tuple[str, str, bool]]:
        """Every version of every object: key, version id and whether it is a delete marker."""
        return sorted((item["Key"], item["VersionId"], marker) for item, marker in self._versions(prefix))

    def written(self, prefix: str = "") -> list[tuple[str, str, bool]]:
        """`versions` without the old ones of locks, which the keeper of an earlier test deletes at any time.

        If the list is the same later, nothing was written: a lock that was taken and released has a new delete marker.
        """
        return sorted(
            (item["Key"], item["VersionId"], marker)
            for item, marker in self._versions(prefix) if item["IsLatest"] or not item["Key"].endswith("/lock.json")
        )

    def _versions(self, prefix: str) -> list[tuple[dict[str, Any], bool]]:
        pages = self.emulator.direct_client("s3").get_paginator("list_object_versions").paginate(Bucket=STATE_BUCKET, Prefix=prefix)
        return [(item, kind == "DeleteMarkers") for page in pages for kind in ("Versions", "DeleteMarkers") for item in page.get(kind, [])]

    def state(self, stack: str) -> dict[str, Any] | None:
        return _json(self.read(f"cdkd/{stack}/{REGION}/state.json"))

    def lock(self, stack: str) -> dict[str, Any] | None:
        return _json(self.read(f"cdkd/{stack}/{REGION}/lock.json"))

    def record(self, stack: str, execution: str) -> dict[str, Any] | None:
        """The record of the execution's run."""
        for key in self.keys(f"ebb/runs/cdkd/{stack}/{REGION}/"):
            if not key.endswith((".report.json", ".html")):
                record = _json(self.read(key))
                if record and record["run"]["execution"] == execution:
                    return record
        return None

    # ---- logs and changes

    def logs(self) -> list[str]:
        """The logs of all functions."""
        return [line for function in FUNCTIONS for line in self.emulator.logs(function)]

    def changes(self, since: int) -> list[dict[str, Any]]:
        """The calls of the functions that changed something outside the state bucket, other than the start of a keeper."""
        calls = [e for e in self.emulator.journal(agent="rust", since=since) if e["parameters"].get("Bucket") != STATE_BUCKET]
        return [e for e in calls if e["parameters"].get("stateMachineArn") != self.outputs["KeeperStateMachineArn"]]


def error(found: dict[str, Any]) -> tuple[str, str]:
    """The status and error of an execution. If it has none, also its Cause, to see it in the failed assertion."""
    return found["status"], found.get("error", "")


def outcome(found: dict[str, Any]) -> tuple[str, str]:
    """The status and result of an execution, or its error and cause if it has no result."""
    output = found.get("output")
    return found["status"], output["result"] if isinstance(output, dict) else f"{found.get('error')}: {found.get('cause')}"


def message(found: dict[str, Any]) -> str:
    """The message in the Cause of a failed execution. Also checks the other fields of the Cause."""
    cause = found["cause"]
    assert isinstance(cause, dict), f"the Cause is not a JSON object: {cause!r}"
    assert cause["result"] == found["error"] and cause["exitCode"] in (1, 2) and cause["nextStep"], cause
    return cause["message"]


def _json(body: bytes | None) -> dict[str, Any] | None:
    return json.loads(body) if body else None
