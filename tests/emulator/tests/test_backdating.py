"""Only what a client creates while it is backdated has the chosen date."""

from emulator import Emulator
from emulator.backdating import backdated

AT = 1_700_000_000_000


def test_objects_and_log_groups_get_the_date():
    with Emulator(strict=False) as emulator:
        s3, logs = emulator.client("s3"), emulator.client("logs")
        s3.create_bucket(Bucket="dated")
        with backdated(s3, AT), backdated(logs, AT):
            s3.put_object(Bucket="dated", Key="old")
            logs.create_log_group(logGroupName="old")
        s3.put_object(Bucket="dated", Key="new")
        logs.create_log_group(logGroupName="new")
        objects = {one["Key"]: one["LastModified"].timestamp() * 1000 for one in s3.list_objects_v2(Bucket="dated")["Contents"]}
        groups = {one["logGroupName"]: one["creationTime"] for one in logs.describe_log_groups()["logGroups"]}
        assert objects["old"] == groups["old"] == AT < min(objects["new"], groups["new"])
