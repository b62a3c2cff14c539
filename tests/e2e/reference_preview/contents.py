"""`Contents`: puts data into a reference preview, and asks AWS's APIs what is left of it. The real cdkd may have deployed it, too."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial
from typing import Any

from botocore.exceptions import ClientError

from emulator.cloudcontrol import is_absent
from emulator.seed.exists import CHECKS

_TABLES, _BUCKETS, _POOL = ("Data/Orders", "Web/Sessions"), ("Data/Uploads", "Web/Pages"), "Data/Users"
_ITEM, _FILE, _USER, _GROUP = {"id": {"S": "1"}}, "photo.jpg", "ana", "admins"
# CDK ends each logical ID with a hash of this length.
_HASH = 8
# What an ordinary teardown leaves.
RETAINED = {
    "Data/Key", "Data/Orders", "Data/Orders: item", "Data/Users", "Data/Users: user", "Data/WelcomeLogGroup",
    "Data/UsersAdmins", "Data/Users: membership", "Api/HandlerLogGroup", "Web/Pages", "Web/Pages: file", "Web/RenderLogGroup",
}


class Contents:
    """A resource has a name such as `Data/Orders`, and its data one such as `Data/Orders: item`."""

    def __init__(self, client: Callable[[str], Any], states: Iterable[dict[str, Any]]) -> None:
        self._client = client
        self.rows = {f"{state['stackName'].rpartition('-')[2]}/{logical[:-_HASH]}": row
                     for state in states for logical, row in state["resources"].items()}
        self._checks: dict[str, Callable[[], object]] = {}
        for name, row in self.rows.items():
            # A custom resource exists only in the state.
            if not row["resourceType"].startswith("Custom::"):
                service, check = CHECKS[row["resourceType"]]
                self._checks[name] = partial(check, client(service), row["physicalId"], row["properties"])

    def physical(self, name: str) -> str:
        return self.rows[name]["physicalId"]

    def fill(self) -> None:
        dynamodb, s3, cognito = map(self._client, ("dynamodb", "s3", "cognito-idp"))
        for table in _TABLES:
            dynamodb.put_item(TableName=self.physical(table), Item=_ITEM)
            self._checks[f"{table}: item"] = partial(self._has_item, table)
        for bucket in _BUCKETS:
            s3.put_object(Bucket=self.physical(bucket), Key=_FILE, Body=b"1")
            self._checks[f"{bucket}: file"] = partial(s3.head_object, Bucket=self.physical(bucket), Key=_FILE)
        user = {"UserPoolId": self.physical(_POOL), "Username": _USER}
        cognito.admin_create_user(**user, MessageAction="SUPPRESS")
        cognito.admin_add_user_to_group(**user, GroupName=_GROUP)
        self._checks[f"{_POOL}: user"] = partial(cognito.admin_get_user, **user)
        self._checks[f"{_POOL}: membership"] = lambda: cognito.admin_list_groups_for_user(**user)["Groups"]

    def left(self) -> set[str]:
        return {name for name, check in self._checks.items() if _finds(check)}

    def lost(self) -> set[str]:
        return self._checks.keys() - self.left()

    def _has_item(self, table: str) -> bool:
        return "Item" in self._client("dynamodb").get_item(TableName=self.physical(table), Key=_ITEM)


def _finds(check: Callable[[], object]) -> bool:
    try:
        return bool(check())
    except ClientError as error:
        if is_absent(error):
            return False
        raise
