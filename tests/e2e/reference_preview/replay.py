"""`Replay`: writes what cdkd has recorded, with another name, account and time, and with the IDs of new resources."""

from __future__ import annotations

import json
import re
import time
from datetime import datetime, timedelta
from typing import Any

from app import ACCOUNT, ROOT
from emulator import Emulator
from emulator.backdating import backdated

from .contents import Contents
from .resources import CREATES

_CDKD = "0.390.2"
_RECORDED = "Preview-42"
_RUN_START = re.compile(r"\d{8}T\d{9}Z")
_DATE = re.compile(r"\d{4}-\d\d-\d\dT[\d:.]{12}Z")
_MILLISECONDS = re.compile(r'(?<=": )\d{13}\b')
# cdkd cuts the name of a role or a function to 64 characters, of which the last 13 are a hash.
_CUT_NAME = re.compile(rf"(?=[\w-]{{64}}){_RECORDED}([\w-]+)(-[0-9a-f]{{12}})")


def days_ago(days: float) -> int:
    """In milliseconds, like all times here."""
    return int((time.time() - days * 86_400) * 1000)


def deploy_platform(emulator: Emulator, at: int, account: str = ACCOUNT) -> Replay:
    """An account needs it once, after its state bucket and before its previews."""
    return Replay(emulator, "Platform", account, "platform", at)


def deploy_preview(emulator: Emulator, name: str, at: int, account: str = ACCOUNT) -> Replay:
    """Makes the stacks `name`-Data, -Api and -Web, with items, files, a user and her membership."""
    preview = Replay(emulator, name, account, "first", at)
    preview.contents.fill()
    return preview


class Replay:
    def __init__(self, emulator: Emulator, name: str, account: str, recording: str, at: int) -> None:
        self.name, self.account, self._emulator = name, account, emulator
        # By stack, the start of its latest run.
        self.pushed_at: dict[str, int] = {}
        self._bucket = f"cdkd-state-{account}"
        self._new_ids: dict[str, str] = {}
        versions = _read(recording)
        starts = sorted(_start(version["key"]) for version in versions if version["key"].endswith(".jsonl"))
        states = [version["body"] for version in versions if version["key"].endswith("/state.json")]
        for state in states:
            # AWS dates a resource within the push of its own stack.
            start = max(one for one in starts if one <= json.loads(state)["lastModified"])
            # cdkd has recorded them in the order in which it created them.
            for row in json.loads(state)["resources"].values():
                if not row["resourceType"].startswith("Custom::"):
                    self._create(json.loads(self._renamed(json.dumps(row))), at + start - starts[0])
        self.contents = Contents(self.client, [json.loads(self._renamed(state)) for state in states])
        self.push(recording, at)

    @property
    def stacks(self) -> list[str]:
        """In the order of their deployment."""
        return list(self.pushed_at)

    def client(self, service: str) -> Any:
        return self._emulator.client(service, account="" if self.account == ACCOUNT else self.account)

    def push(self, recording: str, at: int | None = None) -> None:
        """Writes the files of a push that starts at `at`, or now. It changes no resource. Apply pushes in the order of their times."""
        versions = _read(recording)
        shift = (at or days_ago(0)) - min(_start(version["key"]) for version in versions if version["key"].endswith(".jsonl"))
        # A push takes up to three seconds, and no file may come from the future.
        time.sleep(max(0, versions[-1]["at"] + shift - days_ago(0)) / 1000)
        for version in versions:
            key = _moved(self._renamed(version["key"]), shift)
            if key.endswith(".jsonl"):
                self.pushed_at[key.split("/")[1]] = _start(key)
            with backdated(self.client("s3"), version["at"] + shift) as s3:
                if version["body"] is None:
                    s3.delete_object(Bucket=self._bucket, Key=key)
                else:
                    s3.put_object(Bucket=self._bucket, Key=key, Body=self._merged(key, _moved(self._renamed(version["body"]), shift)).encode())

    def _create(self, row: dict[str, Any], at: int) -> None:
        service, create = CREATES[row["resourceType"]]
        name = row.get("observedProperties", {}).get("UserPoolName", row["physicalId"])
        if row["resourceType"] == "AWS::S3::Bucket" and self.account != ACCOUNT:
            # All accounts share the names of buckets, and a preview can have a namesake.
            name = self._new_ids[row["physicalId"]] = f"{self.account}-{name}"
        with backdated(self.client(service), at) as client:
            chosen = create(client, name, row["properties"]) or {}
        self._new_ids |= {row["attributes"][attribute]: value for attribute, value in chosen.items()}

    def _renamed(self, text: str) -> str:
        room = 64 - 13 - len(self.name)
        text = _CUT_NAME.sub(lambda found: _RECORDED + found[1][:room] + found[2], text)
        for old, new in {_RECORDED.lower(): self.name.lower(), _RECORDED: self.name, ACCOUNT: self.account, **self._new_ids}.items():
            text = text.replace(old, new)
        return text

    def _merged(self, key: str, body: str) -> str:
        """cdkd adds to its two indexes, so they keep the entries of other pushes."""
        if not key.endswith(("/index.json", "/exports.json")):
            return body
        s3, index = self.client("s3"), json.loads(body)
        try:
            stored = json.load(s3.get_object(Bucket=self._bucket, Key=key)["Body"])
        except s3.exceptions.NoSuchKey:
            return body
        if "runs" in index:
            index["runs"] = [index["runs"][0], *stored["runs"]]
        else:
            index["exports"] = stored["exports"] | index["exports"]
        return json.dumps(index, indent=2)


def _read(recording: str) -> list[dict[str, Any]]:
    return [json.loads(line) for line in (ROOT / f"tests/reference/{_CDKD}/{recording}.jsonl").read_text(encoding="utf-8").splitlines()]


def _start(stream: str) -> int:
    return round(_run_start(_RUN_START.findall(stream)[0]).timestamp() * 1000)


def _run_start(text: str) -> datetime:
    return datetime.strptime(text, "%Y%m%dT%H%M%S%f%z")


def _moved(text: str, shift: int) -> str:
    by = timedelta(milliseconds=shift)
    text = _RUN_START.sub(lambda found: f"{_run_start(found[0]) + by:%Y%m%dT%H%M%S%f}"[:-3] + "Z", text)
    text = _DATE.sub(lambda found: f"{datetime.fromisoformat(found[0]) + by:%Y-%m-%dT%H:%M:%S.%f}"[:-3] + "Z", text)
    return _MILLISECONDS.sub(lambda found: str(int(found[0]) + shift), text)
