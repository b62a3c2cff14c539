"""What it costs to ask what a key encrypts. docs/development/performance.md has the method.

Counts the calls for one stack with a key among unrelated snapshots, and then for a night of such stacks within AWS's rate limits. It
fails if a stack or a key stays. Writes bench/keys.json in the target directory.
"""

from __future__ import annotations

import json
import os
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parent)]

from night import Account, measure, sweep  # noqa: E402

from emulator import Emulator, seed  # noqa: E402

LISTED = ("backup", "docdb-elastic", "ec2", "elasticache", "fsx", "memorydb", "neptune-graph", "rds", "redshift", "redshift-serverless",
          "dynamodb:DescribeTable", "dynamodb:ListTables", "s3:GetBucketEncryption", "s3:ListBuckets", "secretsmanager:ListSecrets",
          "ssm:DescribeParameters")
# How many snapshots the region has, and how many previews one sweep deletes.
ROUNDS = ((100, 1), (1000, 1), (1000, 30))


def preview(emulator: Emulator, name: str) -> seed.StackBuilder:
    stack = seed.StackBuilder(emulator, name)
    key = stack.rows[seed.key(stack, "Key")]["attributes"]["Arn"]
    table = stack.rows[seed.table(stack, "Table", needs=["Key"])]
    table["properties"]["SSESpecification"] = {"SSEEnabled": True, "SSEType": "KMS", "KMSMasterKeyId": key}
    stack.write()
    return stack


def count(emulator: Emulator, machine: str, snapshots: int, previews: int) -> dict[str, int]:
    account = Account(emulator, [preview(emulator, f"Preview-{snapshots}-{previews}-{number}") for number in range(previews)], {})
    night = measure(account, True, lambda: sweep(account, machine))
    if night.survivors:
        raise SystemExit(f"AWS still has {night.survivors}: {night.results}")
    calls = sum(number for name, number in night.calls.items() if name in LISTED or name.partition(":")[0] in LISTED)
    return {"snapshots": snapshots, "previews": previews, "calls": calls, "throttles": sum(night.throttles.values())}


def main() -> None:
    rows, made = [], 0
    with Emulator() as emulator:
        seed.state_bucket(emulator)
        outputs = emulator.deploy(HERE.parents[1] / "infra/template.yaml", {"MaxStacks": "30"}, Path(sys.argv[1]))
        rds = emulator.direct_client("rds")
        other_key = emulator.client("kms").create_key()["KeyMetadata"]["Arn"]
        rds.create_db_instance(DBInstanceIdentifier="other", Engine="postgres", DBInstanceClass="db.t3.micro", StorageEncrypted=True,
                               KmsKeyId=other_key)
        for snapshots, previews in ROUNDS:
            for number in range(made, snapshots):
                rds.create_db_snapshot(DBInstanceIdentifier="other", DBSnapshotIdentifier=f"other-{number}")
            made = snapshots
            rows.append(count(emulator, outputs["SweepStateMachineArn"], snapshots, previews))
            print(", ".join(f"{name}: {value}" for name, value in rows[-1].items()), flush=True)
    folder = Path(os.environ.get("CARGO_TARGET_DIR", "target")) / "bench"
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "keys.json").write_text(json.dumps(rows, indent=2) + "\n")


if __name__ == "__main__":
    main()
