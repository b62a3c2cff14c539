"""Makes the pushes of `tests/reference`. With EBB_WRITE_FIXTURES=1, it writes those files, for tests that have no cdkd."""

from __future__ import annotations

import json
import os
from collections.abc import Callable
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path

import boto3

from app import ACCOUNT, REGION
from emulator import Emulator

from ..account import Account
from ..cdkd import Cdkd, environment
from ..deployment import require
from ..histories.files import Files, Version
from .pipeline import PLATFORM, Pipeline

REFERENCE = "reference"
_FOLDER = Path(__file__).resolve().parents[2] / "reference"
_NUMBER = 42
_OK, _FAILED, _NO_END = "SUCCEEDED", "FAILED", None


def _change_api(preview: Pipeline) -> None:
    preview.change("Api")
    preview.push()


def _fail_in(part: str, preview: Pipeline) -> None:
    preview.change(part)
    with preview.failing(part, at="first"):
        preview.push()


def _kill_in_data(preview: Pipeline) -> None:
    preview.change("Data")
    preview.push_and_kill()


@dataclass(frozen=True)
class _Push:
    name: str
    make: Callable[[Pipeline], None]
    # The result of the run in each stack that the push reaches. Ebb's rule for the age of a stack relies on these.
    results: dict[str, str | None]


_ALL_OK: dict[str, str | None] = {"Data": _OK, "Api": _OK, "Web": _OK}
_LATER = [
    _Push("unchanged", Pipeline.push, _ALL_OK),
    _Push("failed-in-data", partial(_fail_in, "Data"), {"Data": _FAILED}),
    _Push("failed-in-api", partial(_fail_in, "Api"), {"Data": _OK, "Api": _FAILED}),
    _Push("killed-in-data", _kill_in_data, {"Data": _NO_END}),
    # It is last, because only this one changes resources.
    _Push("api-changed", _change_api, _ALL_OK),
]


def record(cdkd: Cdkd) -> str:
    """Returns what was done. It has an emulator of its own, so that cdkd's index of exports has no other stacks."""
    with Emulator() as emulator:
        account = Account(ACCOUNT, REGION, boto3.Session("test", "test"), environment(emulator.environment()), lag=0)
        cdkd(account.variables, "bootstrap", "--yes")
        _take(_Push("platform", Pipeline.push, {PLATFORM: _OK}), Pipeline(emulator, account, cdkd), cdkd)
        _take(_Push("first", Pipeline.push, _ALL_OK), Pipeline(emulator, account, cdkd, _NUMBER), cdkd)
        first = {key: account.read(key) for key in account.keys("cdkd/")}
        for push in _LATER:
            _take(push, Pipeline(emulator, account, cdkd, _NUMBER), cdkd)
            _restore(account, first)
    return f"a first push, and {len(_LATER)} kinds of a second one"


def _take(push: _Push, pipeline: Pipeline, cdkd: Cdkd) -> None:
    files = Files(pipeline.files.account, [*pipeline.files.stacks, "_index"])
    versions, runs = set(files.versions()), files.runs()
    push.make(pipeline)
    results = {run[0]["stackName"]: run[-1].get("result") for run in files.runs() if run not in runs}
    require(results == {pipeline.stacks[part]: result for part, result in push.results.items()}, f"{push.name} has other runs", results)
    if os.environ.get("EBB_WRITE_FIXTURES"):
        _write(cdkd.recordings(_FOLDER) / f"{push.name}.jsonl", [version for version in files.versions() if version not in versions])


def _write(file: Path, versions: list[Version]) -> None:
    """cdkd saves a state after each resource. Only the last version is kept, because all of them would take a megabyte."""
    last = {version.key: version for version in versions}
    lines = [f"{json.dumps(asdict(version))}\n" for version in versions if last[version.key] is version]
    file.write_text("".join(lines), encoding="utf-8")


def _restore(account: Account, objects: dict[str, bytes]) -> None:
    s3 = account.client("s3")
    for key in account.keys("cdkd/"):
        if key not in objects:
            s3.delete_object(Bucket=account.state_bucket, Key=key)
        elif account.read(key) != objects[key]:
            s3.put_object(Bucket=account.state_bucket, Key=key, Body=objects[key])
