"""`Ledger`: tells what a run has made from what was there before. It is a file, so that a later command can finish the clean-up."""

from __future__ import annotations

import json
import secrets
from dataclasses import asdict, dataclass, field
from pathlib import Path

from interop.account import Account

from . import census
from .census import Resource


def path_of(account: str) -> Path:
    return Path(f".conformance-{account}.json")


def storage_of_cdkd(account: Account) -> list[Resource]:
    """What `cdkd bootstrap` makes unless it exists, except its KMS key (see bootstrap_key.py). The state bucket comes last."""
    place = f"{account.id}-{account.region}"
    return [Resource(census.REPOSITORY, f"cdkd-container-assets-{place}"), Resource(census.BUCKET, f"cdkd-assets-{place}"),
            Resource(census.BUCKET, account.state_bucket)]


@dataclass
class Ledger:
    # The names of the run's stacks begin with it, and so do those of their resources.
    mark: str
    region: str
    before: list[Resource]
    # The objects in those of cdkd's buckets that existed before.
    versions_before: dict[str, list[dict[str, str]]]
    # The IDs of the CloudFormation stacks that the run has made.
    stacks: list[str] = field(default_factory=list)
    # The IDs of the KMS keys that `cdkd bootstrap` has made. `None` until that command has succeeded.
    bootstrap_keys: list[str] | None = None

    @staticmethod
    def begin(account: Account, mark: str) -> Ledger:
        before = census.take(account)
        buckets = [one.id for one in storage_of_cdkd(account) if one.type == census.BUCKET and one in before]
        ledger = Ledger(mark, account.region, before, {bucket: census.versions(account.client("s3"), bucket) for bucket in buckets})
        ledger.save(account)
        return ledger

    @staticmethod
    def unfinished(account: Account) -> Ledger | None:
        if not path_of(account.id).exists():
            return None
        stored = json.loads(path_of(account.id).read_text())
        return Ledger(**stored | {"before": [Resource(**one) for one in stored["before"]]})

    def save(self, account: Account) -> None:
        draft = path_of(account.id).with_suffix(".new")
        draft.write_text(json.dumps(asdict(self)))
        draft.replace(path_of(account.id))

    def new(self, account: Account) -> list[Resource]:
        """What exists and did not exist before, whoever has made it."""
        before = set(self.before)
        return [resource for resource in census.take(account) if resource not in before]

    def marked(self, account: Account) -> list[Resource]:
        return [resource for resource in self.new(account) if resource.has(self.mark)]


def new_mark() -> str:
    """Only letters and digits, which every service allows in a name. It is short, because cdkd cuts long names."""
    return f"Ebbtest{secrets.randbelow(10**8):08}"
