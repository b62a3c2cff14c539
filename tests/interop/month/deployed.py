"""`Deployed`: puts data into a preview of `shop.js`, and asks AWS's APIs what is left of it in all regions."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Any

from botocore.exceptions import ClientError

from conformance import census
from emulator.cloudcontrol import is_absent
from emulator.seed.exists import CHECKS

from ..account import Account

_ITEM, _FILE = {"id": {"S": "1"}}, "photo.jpg"


class Deployed:
    """A resource has a name such as `Shop-pr-4/OrdersA9B65338`, and its data one such as `Shop-pr-4/OrdersA9B65338: item`."""

    def __init__(self, account: Account, name: str) -> None:
        """Call it after the first push."""
        self._account = account
        self._own = re.compile(rf"{name}(?![0-9])", re.IGNORECASE)
        self._checks: dict[str, Callable[[], object]] = {}
        self.retained: set[str] = set()
        # A first deployment that has failed can leave no state.
        self.regions = {account.region}
        self.stacks: set[str] = set()
        for key in account.keys(f"cdkd/{name}"):
            if key.endswith("/state.json") and self._own.search(key):
                self._add_stack(key)

    @property
    def everything(self) -> set[str]:
        return set(self._checks)

    def left(self) -> set[str]:
        return {name for name, check in self._checks.items() if _finds(check)}

    def traces(self) -> list[str]:
        """What AWS lists under the preview's name, even if no state has recorded it."""
        found = (one for region in self.regions for one in census.take(replace(self._account, region=region)))
        return sorted({str(one) for one in found if self._own.search(f"{one.id} {one.label}")})

    def _add_stack(self, key: str) -> None:
        _, stack, region, _ = key.split("/")
        self.stacks.add(stack)
        self.regions.add(region)
        self._checks[key] = partial(self._account.read, key)
        for logical, row in json.loads(self._account.read(key))["resources"].items():
            service, check = CHECKS[row["resourceType"]]
            client = self._account.client(service, region)
            name = f"{stack}/{logical}"
            checks = {name: partial(check, client, row["physicalId"], row["properties"])} | _fill(client, name, row)
            self._checks |= checks
            if row.get("deletionPolicy") == "Retain":
                self.retained |= checks.keys()


def _fill(client: Any, name: str, row: dict[str, Any]) -> dict[str, Callable[[], object]]:
    """Returns the check of the data, if the resource can hold some."""
    physical = row["physicalId"]
    if row["resourceType"] == "AWS::DynamoDB::Table":
        client.put_item(TableName=physical, Item=_ITEM)
        return {f"{name}: item": lambda: "Item" in client.get_item(TableName=physical, Key=_ITEM)}
    if row["resourceType"] == "AWS::S3::Bucket":
        client.put_object(Bucket=physical, Key=_FILE, Body=b"1")
        return {f"{name}: file": lambda: client.head_object(Bucket=physical, Key=_FILE)}
    return {}


def _finds(check: Callable[[], object]) -> bool:
    try:
        return bool(check())
    except ClientError as error:
        if is_absent(error):
            return False
        raise
