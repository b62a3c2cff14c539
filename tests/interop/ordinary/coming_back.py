"""Previews with an item, a file and a user are swept, and come back with only the commands that Ebb prints."""

from __future__ import annotations

import contextlib
import json
import re
import shlex
from dataclasses import dataclass
from pathlib import Path

from ..cdkd import NOWHERE, FailedError, environment, run
from ..deployment import require
from ..reference.coming_back import bring_previews_back
from .checkout import Checkout
from .team import Team

COMING_BACK = "coming-back"
_GUIDE = Path(__file__).resolve().parents[3] / "docs/reference/restore.md"
_ALL = {"item", "file", "user"}


@dataclass
class _Shop:
    team: Team
    stack: str
    has_fixed_names: bool
    has_group: bool = False

    @property
    def app(self) -> str:
        return str(self.team.cdkd.folder / "out" / self.stack)

    def paste(self, line: str) -> None:
        """The person answers each question with yes, and is in the folder of the CDK app."""
        if line.startswith("ebb "):
            self.team.paste(line if line.startswith("ebb save") else f"{line} --yes")
            return
        settings, _, arguments = line.partition("cdkd ")
        variables = dict(setting.split("=", 1) for setting in settings.split())
        self.team.cdkd(self.team.account.variables | variables, *shlex.split(arguments), "--yes", "--app", self.app)

    def push(self) -> bool:
        with contextlib.suppress(FailedError):
            self.paste(f"cdkd deploy {self.stack}")
            return True
        return False

    def printed(self, start: str) -> list[str]:
        """The commands of `ebb leftovers` that begin with this pattern."""
        return re.findall(rf"^  ((?:{start}).*)", self.team.paste(f"ebb leftovers {self.stack}").out, re.MULTILINE)

    def come_back(self) -> str:
        said = self.checkout().come_back()
        require(f"Restored {self.stack}" in said, "the script must say that it is done", said)
        return said

    def checkout(self) -> Checkout:
        return Checkout(self.team, self.stack, lambda: ["--app", self.app])

    def recorded(self, resource_type: str) -> str:
        state = json.loads(self.team.account.read(f"cdkd/{self.stack}/{self.team.account.region}/state.json"))
        return next(row["physicalId"] for row in state["resources"].values() if row["resourceType"] == resource_type)

    def used(self) -> dict[str, str]:
        """The names that the stack's function has."""
        function = self.team.account.client("lambda").get_function_configuration(FunctionName=self.recorded("AWS::Lambda::Function"))
        return function["Environment"]["Variables"]

    def fill_and_sweep(self) -> str:
        """Returns the ID of the key."""
        self.paste(f"cdkd deploy {self.stack}")
        key = self.recorded("AWS::KMS::Key")
        self.fill()
        self.sweep()
        return key

    def fill(self) -> None:
        client, names = self.team.account.client, self.used()
        client("dynamodb").put_item(TableName=names["TABLE"], Item={"id": {"S": "1"}})
        client("s3").put_object(Bucket=names["BUCKET"], Key="photo", Body=b"1")
        client("cognito-idp").admin_create_user(UserPoolId=names["POOL"], Username="ana")

    def sweep(self) -> None:
        self.paste(f"ebb sweep {self.stack} --delete-data")

    def tidy(self) -> None:
        self.paste(f"ebb sweep {self.stack} --only-leftovers --delete-data --delete-retained")

    def data(self) -> set[str]:
        client, names = self.team.account.client, self.used()
        found = {
            "item": client("dynamodb").scan(TableName=names["TABLE"])["Items"],
            "file": client("s3").list_objects_v2(Bucket=names["BUCKET"]).get("Contents"),
            "user": client("cognito-idp").list_users(UserPoolId=names["POOL"])["Users"],
        }
        return {what for what, contents in found.items() if contents}

    def require_all_data(self, key: str) -> None:
        self.tidy()
        require(self.data() == _ALL, f"{self.stack} must have its data", self.data())
        state = self.team.account.client("kms").describe_key(KeyId=key)["KeyMetadata"]["KeyState"]
        require(state == "Enabled", f"the key of {self.stack} must work", state)

    def return_to_old_copies(self, key: str) -> None:
        """As the guide says."""
        for line in self.printed("ebb save"):
            self.paste(line)
        [orphan] = re.findall(r"^cdkd orphan Shop/.*", _GUIDE.read_text(encoding="utf-8"), re.MULTILINE)
        self.paste(orphan.replace("Shop", self.stack))
        self.come_back()
        self.require_all_data(key)


def _with_data(shop: _Shop, pushes_first: bool) -> None:
    key = shop.fill_and_sweep()
    # With generated names, the push of a newer cdkd succeeds.
    if pushes_first and shop.push():
        shop.return_to_old_copies(key)
        return
    said = shop.come_back()
    for repair in re.findall(r"^  (aws s3api .*)", said, re.MULTILINE):
        shop.checkout().shell(repair)
    encryption = shop.team.account.client("s3").get_bucket_encryption(Bucket=shop.used()["BUCKET"])
    require(key in str(encryption), "the bucket must have its old key", encryption)
    shop.paste(f"cdkd deploy {shop.stack}")
    shop.require_all_data(key)


def _without_data(shop: _Shop, pushes_first: bool) -> None:
    shop.fill_and_sweep()
    if pushes_first:
        shop.push()
    for line in shop.printed(r"ebb leftovers delete .*--only-leftovers"):
        shop.paste(line)
    shop.paste(f"cdkd deploy {shop.stack}")
    require(not shop.data(), f"{shop.stack} must be empty", shop.data())


def _from_two_copies(shop: _Shop) -> None:
    key = shop.fill_and_sweep()
    # Like a newer cdkd by itself, this gives the next life other names.
    shop.has_fixed_names = True
    _synthesize([shop])
    shop.paste(f"cdkd deploy {shop.stack}")
    screen = shop.team.paste(f"ebb leftovers {shop.stack}").out
    require("Two copies exist" in screen and "cdkd import" not in screen and not shop.data(), "there must be two copies", screen)
    shop.has_fixed_names = False
    _synthesize([shop])
    shop.return_to_old_copies(key)


def _with_members(shop: _Shop) -> None:
    """The group has a role. Without it, cdkd would want to replace the group."""
    shop.paste(f"cdkd deploy {shop.stack}")
    shop.fill()
    cognito, pool = shop.team.account.client("cognito-idp"), shop.used()["POOL"]
    cognito.admin_add_user_to_group(UserPoolId=pool, Username="ana", GroupName="admins")
    shop.paste(f"ebb save {shop.stack} Users")
    shop.sweep()
    shop.come_back()
    shop.paste(f"cdkd deploy {shop.stack}")
    members = cognito.list_users_in_group(UserPoolId=pool, GroupName="admins")["Users"]
    require([user["Username"] for user in members] == ["ana"], "the group must have its member", members)


def _synthesize(shops: list[_Shop]) -> None:
    assemblies = {shop.app: [shop.stack, shop.has_fixed_names, shop.has_group] for shop in shops}
    run(["node", "shop.js", json.dumps(assemblies)], environment(NOWHERE), Path(__file__).parent)


def come_back(team: Team) -> str:
    """Returns what was done."""
    cases = [(way, is_fixed, variant) for way in (_with_data, _without_data) for is_fixed in (False, True) for variant in (False, True)]
    shops = [_Shop(team, f"Back-{number}", is_fixed) for number, (_, is_fixed, _) in enumerate(cases)]
    last = _Shop(team, "Back-twice", has_fixed_names=False)
    with_group = _Shop(team, "Back-members", has_fixed_names=False, has_group=True)
    _synthesize([*shops, last, with_group])
    failures = []
    for shop, (way, _, variant) in zip(shops, cases, strict=True):
        try:
            way(shop, variant)
        except FailedError as error:
            failures.append(f"{shop.stack}: {error}")
    require(not failures, "each preview must come back", "\n".join(failures))
    _from_two_copies(last)
    _with_members(with_group)
    bring_previews_back(team)
    return f"{len(shops) + 2} stacks and the reference preview have come back"
