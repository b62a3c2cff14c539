"""Deploys the app to the emulator as to AWS: uploads zips to a bucket, then deploys the rendered template with CloudFormation."""

from __future__ import annotations

import hashlib
import json
import os
import platform
import shlex
import shutil
import sys
import tempfile
import zipfile
from io import BytesIO
from pathlib import Path
from typing import TYPE_CHECKING, Any

from botocore.exceptions import ClientError

sys.path.append(str(Path(__file__).resolve().parents[2] / "infra"))
from render import render  # noqa: E402

from .reuse.processes import PROGRAMS  # noqa: E402
from .until import until  # noqa: E402

if TYPE_CHECKING:
    from .emulator import Emulator

ARTIFACTS = "ebb-emulator-artifacts"
FUNCTIONS = ("planner", "worker", "lock-keeper", "finalizer", "console")
_ARCHITECTURE = "arm64" if platform.machine() in ("arm64", "aarch64") else "x86_64"
# Unless a test says otherwise, Ebb may delete every stack and every type.
_EVERYTHING = {"AllowStacks": "*", "ExtendedRights": "true"}


def deploy(emulator: Emulator, source: Path, parameters: dict[str, str], artifacts: Path | None, stack: str) -> dict[str, str]:
    """Create or update `stack` from a source of `infra/`; returns its outputs."""
    s3, cloudformation = emulator.client("s3"), emulator.client("cloudformation")
    s3.create_bucket(Bucket=ARTIFACTS)
    if artifacts:
        prefix = upload(emulator, artifacts, source.parent)
        parameters = {"ArtifactBucket": ARTIFACTS, "ArtifactPrefix": prefix, "Architecture": _ARCHITECTURE, **parameters}
    if source.name == "template.yaml":
        parameters = _EVERYTHING | parameters
    s3.put_object(Bucket=ARTIFACTS, Key=source.name, Body=json.dumps(render(source.name)).encode())
    request: dict[str, Any] = {
        "StackName": stack,
        "Parameters": [{"ParameterKey": k, "ParameterValue": v} for k, v in parameters.items()],
        "Capabilities": ["CAPABILITY_NAMED_IAM", "CAPABILITY_AUTO_EXPAND"],
        "TemplateURL": f"{emulator.endpoint}/{ARTIFACTS}/{source.name}",
    }
    try:
        cloudformation.create_stack(**request)
    except ClientError as error:
        if error.response["Error"]["Code"] != "AlreadyExistsException":
            raise
        _update(cloudformation, request)
    return _wait(cloudformation, stack)


def _update(cloudformation: Any, request: dict[str, Any]) -> None:
    try:
        cloudformation.update_stack(**request)
    except ClientError as error:
        if "No updates are to be performed" not in str(error):
            raise


def upload(emulator: Emulator, artifacts: Path, definitions: Path) -> str:
    """Put one zip per function and the state machines' definitions into the bucket, under a
    prefix that is named after the content; returns the prefix."""
    bodies = {f"{name}-{_ARCHITECTURE}.zip": function_zip(emulator, artifacts / name) for name in FUNCTIONS}
    bodies |= {path.name: path.read_bytes() for path in sorted(definitions.glob("*.asl.json"))}
    content = hashlib.sha256()
    for body in bodies.values():
        content.update(body)
    prefix = f"{content.hexdigest()[:12]}/"
    for name, body in bodies.items():
        emulator.client("s3").put_object(Bucket=ARTIFACTS, Key=prefix + name, Body=body)
    return prefix


def function_zip(emulator: Emulator, program: Path) -> bytes:
    """A new zip whose `bootstrap` starts a copy of the program. The program is not in the zip: MiniStack would hash its 100 MB for each
    container. The test of `make release` uses whole zips."""
    (emulator.directory / PROGRAMS).mkdir(exist_ok=True)
    copy = Path(tempfile.mkdtemp(dir=emulator.directory / PROGRAMS)) / "bootstrap"
    try:
        os.link(program, copy)
    except OSError:  # another file system
        shutil.copy(program, copy)
    copy.chmod(0o755)
    return zipped({"bootstrap": f"#!/bin/sh\nexec {shlex.quote(str(copy))}\n".encode()})


def zipped(files: dict[str, bytes]) -> bytes:
    """A zip of executable files without compression, because compressing takes longer than copying on this machine."""
    buffer = BytesIO()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_STORED) as archive:
        for name, body in files.items():
            entry = zipfile.ZipInfo(name, (2020, 1, 1, 0, 0, 0))
            entry.external_attr = 0o755 << 16
            archive.writestr(entry, body)
    return buffer.getvalue()


def _wait(cloudformation: Any, stack: str) -> dict[str, str]:
    def ended() -> Any:
        found = cloudformation.describe_stacks(StackName=stack)["Stacks"][0]
        return not found["StackStatus"].endswith("_IN_PROGRESS") and found

    found = until(ended)
    if found["StackStatus"] not in ("CREATE_COMPLETE", "UPDATE_COMPLETE"):
        events = cloudformation.describe_stack_events(StackName=stack)["StackEvents"]
        failed = [f"{e['LogicalResourceId']}: {e.get('ResourceStatusReason')}" for e in events if "FAILED" in e["ResourceStatus"]]
        raise RuntimeError(f"{stack} is {found['StackStatus']}: " + "; ".join(failed or [found.get("StackStatusReason", "")]))
    return {o["OutputKey"]: o["OutputValue"] for o in found.get("Outputs", [])}
