"""The journal says with which condition a call has changed something, so that a test can demand one."""

import pytest
from botocore.exceptions import ClientError

from emulator import Emulator


def test_the_journal_has_the_condition_of_each_write_and_delete(emulator: Emulator) -> None:
    s3, where = emulator.client("s3"), {"Bucket": "noted", "Key": "state.json"}
    s3.create_bucket(Bucket="noted")
    before = emulator.mark()
    first = s3.put_object(**where, Body=b"1", IfNoneMatch="*")["ETag"]
    second = s3.put_object(**where, Body=b"2", IfMatch=first)["ETag"]
    with pytest.raises(ClientError):
        s3.put_object(**where, Body=b"3", IfMatch=first)
    s3.delete_object(**where, IfMatch=second)
    s3.put_object(**where, Body=b"4")
    s3.delete_object(**where)
    assert [(entry["action"], entry["status"], entry["conditions"]) for entry in emulator.journal(since=before)] == [
        ("PutObject", 200, {"If-None-Match": "*"}),
        ("PutObject", 200, {"If-Match": first}),
        ("PutObject", 412, {"If-Match": first}),
        ("DeleteObject", 204, {"If-Match": second}),
        ("PutObject", 200, {}),
        ("DeleteObject", 204, {}),
    ]
