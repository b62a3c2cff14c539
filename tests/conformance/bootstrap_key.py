"""The KMS key that `cdkd bootstrap` creates unless its alias exists. A key costs about 1 USD a month, so the clean-up deletes a new one.

cdkd creates no key on an emulator. See `src/cli/commands/bootstrap-noecho-mac-key.ts` in https://github.com/go-to-k/cdkd.
"""

from __future__ import annotations

from botocore.exceptions import ClientError

from interop.account import Account

from . import census
from .census import Resource
from .ledger import Ledger

ALIAS = "alias/cdkd-noecho-mac"
# cdkd sets the tag in the call that creates the key. The alias is missing if cdkd was interrupted after that call.
_TAG = {"TagKey": "cdkd:purpose", "TagValue": "noecho-value-mac"}
# The policy of cdkd's key lets an administrator read it. Another key's policy may not.
_NO_KEY_OF_CDKD = ("AccessDeniedException", "NotFoundException")


def made_by_run(account: Account, ledger: Ledger) -> list[Resource]:
    """The keys that the run's `cdkd bootstrap` has created and that still exist."""
    keys = [key for key in census.of_type(account, census.KEY) if key not in ledger.before]
    if ledger.bootstrap_keys is not None:
        return [key for key in keys if key.id in ledger.bootstrap_keys]
    return [key for key in keys if _has_tag(account, key)]


def record(account: Account, ledger: Ledger) -> None:
    """Call it when `cdkd bootstrap` has succeeded. A key that someone else's cdkd creates later is then not taken for the run's."""
    before = {key.id for key in ledger.before}
    # A list can lack a key that is only seconds old, so this also asks for the alias.
    keys = {key.id for key in made_by_run(account, ledger)} | ({_target_of_alias(account)} - before - {""})
    ledger.bootstrap_keys = sorted(keys)
    ledger.save(account)


def delete_alias(account: Account, keys: list[Resource]) -> None:
    """An alias of a key that waits for its deletion would stop the next `cdkd bootstrap` from creating a new key."""
    if _target_of_alias(account) in {key.id for key in keys}:
        account.client("kms").delete_alias(AliasName=ALIAS)


def _target_of_alias(account: Account) -> str:
    try:
        return str(account.client("kms").describe_key(KeyId=ALIAS)["KeyMetadata"]["KeyId"])
    except ClientError as error:
        if error.response["Error"]["Code"] in _NO_KEY_OF_CDKD:
            return ""
        raise


def _has_tag(account: Account, key: Resource) -> bool:
    try:
        return _TAG in account.listed("kms", "list_resource_tags", "Tags[]", KeyId=key.id)
    except ClientError as error:
        if error.response["Error"]["Code"] in _NO_KEY_OF_CDKD:
            return False
        raise
