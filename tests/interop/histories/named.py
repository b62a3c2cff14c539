"""The histories that have a name. Data and keys have CDK's default policy `Retain`, unless they are `disposable`."""

from __future__ import annotations

from dataclasses import replace

from .assembly import ALIAS, BUCKET, BUCKET_POLICY, FUNCTION, KEY, LOG_GROUP, PARAMETER, QUEUE, TABLE, VPC, Construct
from .steps import Cancel, Destroy, Fail, History, Import, Orphan, Push, Rollback, TearDown


def disposable(construct: Construct) -> Construct:
    return replace(construct, policy="Delete")


def nested(construct: Construct) -> Construct:
    return replace(construct, is_nested=True)


key = Construct(KEY, "Key", "Retain")
orders = Construct(TABLE, "Orders", "Retain", key="Key")
orders_v2 = replace(orders, generation=2)
purchases = replace(orders, path="Purchases")
legacy = Construct(TABLE, "Legacy", "Retain", generation=1)
uploads = Construct(BUCKET, "Uploads", "Retain", key="Key")
new_key = replace(key, path="NewKey")
uploads_with_new_key = replace(uploads, key="NewKey")
alias = Construct(ALIAS, "Alias", key="Key")
uploads_by_alias = nested(replace(uploads, key="Alias"))
plain_uploads = replace(uploads, key="")
uploads_policy = Construct(BUCKET_POLICY, "Uploads/Policy")
shared = Construct(BUCKET, "Shared", "Retain", generation=1)
logs = Construct(LOG_GROUP, "Logs", "Retain")
api = Construct(FUNCTION, "Api")
jobs = Construct(QUEUE, "Jobs", "Delete")
flag = Construct(PARAMETER, "Flag")
vpc = Construct(VPC, "Vpc")


def _flags_change(constructs: list[Construct], pushes: int) -> list[Push]:
    """Each push has another parameter."""
    return [Push([*constructs, replace(flag, path=f"Flag{number}")]) for number in range(pushes)]


def _nothing_is_retained() -> list[Push]:
    """Each of 25 pushes adds a resource, and removes that of the push before."""
    kinds = [orders, flag, uploads, jobs, replace(logs, key="Key"), key]
    passing = [replace(kind, path=f"{kind.path}{number}") for number, kind in enumerate((kinds * 5)[:25])]
    return [Push([disposable(key), disposable(one)]) for one in passing]


_CHANGED = [
    History("function-renamed", [Push([api, nested(replace(api, path="Worker"))]), Push([replace(api, path="Backend")])]),
    History("log-group-removed", [Push([flag, logs]), Push([flag])], loses_log_groups=True),
    History("log-group-replaced", [Push([logs]), Push([replace(logs, generation=2)])], loses_log_groups=True),
    History("bucket-removed", [Push([key, uploads, uploads_policy]), Push([key])]),
    History("bucket-key-renamed", [Push([key, uploads]), Push([new_key, uploads_with_new_key])]),
    History("updated", [Push([disposable(key), replace(flag, value=value)]) for value in ("v1", "v2")], leaves_nothing=True),
    History("renamed", [Push([key, orders]), Push([key, purchases])]),
    History("replaced", [Push([key, orders]), Push([key, orders_v2])]),
    History("nested-removed", [Push([key, nested(orders)]), Push([key])]),
    History("moved", [Push([flag, key, orders]), Push([flag]), Push([key, orders], to_other=True)]),
    History("moved-by-name", [Push([flag, shared]), Push([flag]), Push([shared], to_other=True, may_fail=True)]),
    History("added-again", [Push([flag, key, uploads]), Push([flag]), Push([flag, key, uploads], may_fail=True)]),
    History("delete-set-first", [Push([key, orders]), Push([key, disposable(orders)]), Push([key])], leaves_nothing=True),
]
_BY_ALIAS = Push([disposable(key), alias, uploads_by_alias])
_BOTH_KEYS = [disposable(key), disposable(new_key)]
_WITH_DISPOSABLE_KEY = [
    History("nested-alias-moved", [_BY_ALIAS, Push([*_BOTH_KEYS, replace(alias, key="NewKey"), uploads_by_alias])], flags=()),
    History("nested-alias-dropped", [_BY_ALIAS, Push([*_BOTH_KEYS, nested(uploads_with_new_key)])], flags=()),
    History("nested-alias-removed", [_BY_ALIAS, Push([disposable(key)])], flags=()),
    History("delete-key-removed", [Push([disposable(key), orders]), Push([disposable(key)])], flags=()),
    History("bucket-new-key", [Push([disposable(key), uploads]), Push([disposable(key), disposable(new_key), uploads_with_new_key])], flags=()),
    History("delete-key-renamed", [Push([disposable(key), orders]), Push([disposable(key), purchases])]),
    History("delete-key-replaced", [Push([disposable(key), orders]), Push([disposable(key), orders_v2])]),
]
_OTHER_COMMANDS = [
    History("orphaned", [Push([key, orders, logs]), Orphan([orders, logs])]),
    History("orphaned-with-delete", [Push([key, disposable(orders)]), Orphan([orders]), Push([key, flag])]),
    History("imported", [Push([key]), Import([key], legacy), Push([key, legacy, flag])]),
    History("half-destroyed", [Push([key, orders, jobs, flag]), Destroy(fails=True)]),
    History("second-life", [Push([key, orders, jobs]), Destroy(), Push([key, uploads, jobs]), Push([key, jobs])]),
    History("bucket-taken-over", [Push([plain_uploads, jobs]), Destroy(), Push([disposable(plain_uploads), jobs])]),
    History("second-life-after-ebb", [Push([key, orders]), Push([key]), TearDown(), Push([key, uploads]), Push([key])]),
]
_FAILED = [
    History("failed-twice", [Fail([key, logs]), Fail([key, logs]), Push([flag])], loses_log_groups=True),
    History("name-taken", [Push([key, legacy, uploads]), Destroy(), Push([key, uploads], may_fail=True, last=legacy)]),
    History("rolled-back", [Push([key]), Fail([key, orders, jobs])]),
    History("not-rolled-back", [Push([key]), Fail([key, orders, jobs], rolls_back=False)]),
    History("first-rolled-back-pushed", [Fail([key, orders, jobs]), Push([key, purchases, jobs])]),
    History("rollback-command", [Fail([key, orders, jobs], rolls_back=False), Rollback()]),
    History("rollback-command-pushed", [Fail([key, orders, jobs], rolls_back=False), Rollback(), Push([key, purchases, jobs])]),
]
_CANCELLED = [
    History("first-cancelled", [Cancel([key, vpc, jobs, uploads, uploads_policy], orders)]),
    History("first-cancelled-no-flags", [Cancel([jobs], replace(orders, key=""))], flags=()),
    History("first-cancelled-pushed", [Cancel([key, vpc], orders, is_made=False), Push([key, vpc, orders])]),
    History("later-cancelled", [Push([disposable(key)]), Cancel([disposable(key), jobs], orders)], flags=()),
    History("later-cancelled-pushed", [Push([key]), Cancel([key, jobs], orders), Push([key, jobs, flag])]),
    History("later-cancelled-retried", [Push([key]), Cancel([key], orders), Push([key, orders], may_fail=True)]),
    History("nested-cancelled", [Push([key]), Cancel([key, nested(jobs)], nested(orders))]),
    History("events-lost", [Push([key]), Cancel([key], orders, has_events=False)]),
]
# cdkd deletes the events of all runs but the last twenty.
_LONG = [
    History("replaced-early", [*_flags_change([key, orders], 2), *_flags_change([key, orders_v2], 23)]),
    History("replaced-late", [*[Push([disposable(key), orders])] * 20, Push([disposable(key), orders_v2])]),
    History("control", _nothing_is_retained(), flags=(), leaves_nothing=True),
]
NAMED = {history.name: history for history in (*_CHANGED, *_WITH_DISPOSABLE_KEY, *_OTHER_COMMANDS, *_FAILED, *_CANCELLED, *_LONG)}
