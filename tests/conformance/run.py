"""One run: check the account, ask, take the steps, clean up, write the evidence. It is the same for AWS and for the emulator."""

from __future__ import annotations

import contextlib
import fcntl
import json
import os
import shutil
import signal
import tempfile
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from pathlib import Path

from interop.account import Account
from interop.cdkd import Cdkd
from interop.deployment import synthesize

from . import bootstrap_key, evidence, guard
from .cleanup import Cleanup
from .guard import RefusedError
from .installation import EBB
from .ledger import Ledger, new_mark, path_of
from .say import say
from .steps import Steps, apps, reports

EVIDENCE = Path("evidence.json")
_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
_CREATES = """This creates in account {account}, region {region}, and deletes again:
  - Ebb, with roles that may delete almost every resource of the account, and a bucket for its code
  - cdkd's state bucket, asset bucket and image repository, unless they exist
  - cdkd's KMS key {alias}, unless it exists
  - three buckets, two state machines and a role, to record how AWS answers calls that fail
  - small stacks with queues, a topic, a table, buckets, functions, roles, log groups, parameters, an alarm, a rule and a KMS key
"""
_QUICK = "It takes about an hour, and costs about 0.20 USD."
_SLOW = """  - two VPCs, two NAT gateways, a function in a VPC, and a MySQL database (db.m5.large, 100 GB) with a secret and a snapshot
It takes two to three hours, and costs about 1 USD. If the database and the gateways stayed, they would cost about 7 USD a day."""


def run(variables: Mapping[str, str]) -> int:
    """Returns the exit code. `variables` is the environment, with ACCOUNT, SLOW, CONFIRM and CDKD."""
    if variables.get("SLOW", "") not in ("", "0", "1"):
        raise RefusedError("SLOW must be 1 or 0.")
    slow = variables.get("SLOW") == "1"
    account = guard.sign_in(variables.get("ACCOUNT", ""), variables)
    with _alone(), tempfile.TemporaryDirectory(prefix="ebb-conformance-") as temporary:
        folder = Path(temporary)
        if ledger := Ledger.unfinished(account):
            return _finish(account, ledger, variables, folder)
        warnings = guard.check_credentials(variables, hours=5 if slow else 2) + guard.check_unused(account)
        say(_CREATES.format(account=account.id, region=account.region, alias=bootstrap_key.ALIAS) + (_SLOW if slow else _QUICK))
        for warning in warnings:
            say(f"Warning: {warning}")
        guard.ask(account, variables.get("CONFIRM", ""))

        if not (shutil.which("aws", path=variables.get("PATH")) and EBB.exists()):
            raise RefusedError(f"The run needs the AWS CLI and {EBB}. Install the CLI, and start it with `make conformance`.")
        cdkd, mark, commit = Cdkd.find(variables.get("CDKD", ""), folder), new_mark(), evidence.commit()
        synthesize(apps(slow), folder / "out", mark)
        # The question may have been open for long.
        guard.check_unused(account)
        say(f"cdkd {cdkd.version}. The names of the stacks begin with {mark}.")
        return _try(Steps(account, Ledger.begin(account, mark), cdkd, folder / "out", slow), commit)


def _try(steps: Steps, commit: str | None) -> int:
    began, is_interrupted, found = datetime.now(UTC), False, []
    try:
        _on_signals(_interrupt)
        steps.run()
    except KeyboardInterrupt:
        is_interrupted = True
    finally:
        _on_signals(_go_on)
        try:
            # The clean-up deletes them.
            found = reports(steps.account, steps.ledger.mark)
        except Exception as error:
            say(f"The reports cannot be read: {error}")
        left = Cleanup(steps.account, steps.ledger, steps.cdkd).run()
    _on_signals(_interrupt)
    written = {"commit": commit} | evidence.collect(steps, began, found, left, waits=not is_interrupted)
    if EVIDENCE.exists() and '"origin": "aws"' in EVIDENCE.read_text(encoding="utf-8"):
        say(f"The evidence of an earlier run in AWS is now in {EVIDENCE.rename(f'evidence-before-{began:%Y%m%dT%H%M%S}.json')}.")
    EVIDENCE.write_text(json.dumps(written, indent=1, ensure_ascii=False) + "\n", encoding="utf-8")
    say(f"The run has {'passed' if written['passed'] else 'FAILED'}. Its evidence, of the origin {written['origin']}, is in {EVIDENCE.absolute()}.")
    if written["origin"] == "aws":
        say('Please read the file, and attach it to an issue with the template "Evidence from AWS". A failed run helps most.')
    return 130 if is_interrupted else 0 if written["passed"] else 1


def _finish(account: Account, ledger: Ledger, variables: Mapping[str, str], folder: Path) -> int:
    if ledger.region != account.region:
        raise RefusedError(f"An earlier run in {ledger.region} has not finished its clean-up. Run this again with AWS_REGION={ledger.region}.")
    say(f"An earlier run has not finished its clean-up ({path_of(account.id)}). This deletes only what that run has created:\n"
        f"{ledger.mark}*, its Ebb, and cdkd's buckets, repository and KMS key {bootstrap_key.ALIAS} if they did not exist before.")
    guard.ask(account, variables.get("CONFIRM", ""))
    cdkd = Cdkd.find(variables.get("CDKD", ""), folder)
    _on_signals(_go_on)
    return 0 if Cleanup(account, ledger, cdkd).run() == [] else 1


@contextlib.contextmanager
def _alone() -> Iterator[None]:
    """A second command would take the ledger of a run in progress for that of an unfinished one."""
    here = os.open(".", os.O_RDONLY)
    try:
        try:
            fcntl.flock(here, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise RefusedError("Another run is in progress in this folder. Wait until it has ended.") from None
        yield
    finally:
        os.close(here)


def _on_signals(handler: object) -> None:
    for number in _SIGNALS:
        signal.signal(number, handler)  # type: ignore[arg-type]


def _interrupt(*_: object) -> None:
    _on_signals(_go_on)
    raise KeyboardInterrupt


def _go_on(*_: object) -> None:
    """Not SIG_IGN, which commands would inherit."""
