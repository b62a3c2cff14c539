"""Lets a real cdkd deploy the apps of `apps.js` and of the folders here, and play the `histories` on the emulator, and Ebb tear the stacks down.

    CDKD=<command> SEED=<that of the first random history> python tests/interop [app or history…]

Without CDKD, it installs the newest cdkd from npm, and also fails if that reads a schema that Ebb does not know.
`make interop` also builds the functions and installs the packages of package.json.
"""

from __future__ import annotations

import os
import sys
import tempfile
from pathlib import Path

import boto3

HERE = Path(__file__).resolve().parent
sys.path[:1] = [str(HERE.parent), str(HERE.parent / "e2e")]

from app import ACCOUNT, ARTIFACTS, REGION, ROOT, App  # noqa: E402
from emulator import Emulator  # noqa: E402
from emulator.command import Command  # noqa: E402
from interop import schemas  # noqa: E402
from interop.account import Account  # noqa: E402
from interop.cdkd import Cdkd, FailedError, environment  # noqa: E402
from interop.construct.both_ways import CONSTRUCT, install_both_ways  # noqa: E402
from interop.deployment import APPS, Deployment, knowing_all_fields, synthesize  # noqa: E402
from interop.histories import choice  # noqa: E402
from interop.histories.play import Play  # noqa: E402
from interop.histories.preview import Preview  # noqa: E402
from interop.lives import Lives  # noqa: E402
from interop.month.play import MONTH, play_month  # noqa: E402
from interop.ordinary.coming_back import COMING_BACK, come_back  # noqa: E402
from interop.ordinary.guide import GUIDE, follow_guide  # noqa: E402
from interop.ordinary.nights import ORDINARY, Nights  # noqa: E402
from interop.ordinary.team import Team  # noqa: E402
from interop.origins.nights import ORIGINS, play_origins  # noqa: E402
from interop.reference.by_age import BY_AGE, play_by_age  # noqa: E402
from interop.reference.recording import REFERENCE, record  # noqa: E402
from interop.retained_nested.night import RETAINED_NESTED, delete_moved_stacks  # noqa: E402
from interop.tidy import TIDY, Tidy  # noqa: E402
from mails import Mailbox  # noqa: E402

OF_APPS_JS = [*APPS, TIDY]
ALL_APPS = [*OF_APPS_JS, GUIDE, ORDINARY, COMING_BACK, RETAINED_NESTED, ORIGINS, CONSTRUCT, REFERENCE, MONTH, BY_AGE]


def main(chosen: list[str], folder: Path) -> int:
    """Returns how many checks have failed."""
    if not (seed := os.environ.get("SEED") or "1").isdecimal():
        raise FailedError(f"SEED must be a number, not {seed}")
    if unknown := {word for word in chosen if word not in ALL_APPS and not choice.histories(word, int(seed))}:
        raise FailedError(f"there is no app or history {', '.join(sorted(unknown))}. The apps are {', '.join(ALL_APPS)}. "
                          f"These words choose histories: {', '.join(choice.WORDS)}")
    apps = [word for word in chosen if word in ALL_APPS]
    histories = {history.name: history for word in chosen for history in choice.histories(word, int(seed))}
    cdkd = Cdkd.find(os.environ.get("CDKD", ""), folder)
    print(f"cdkd {cdkd.version}", flush=True)
    failed = 0
    # The apps still run, because they show what else has changed.
    if cdkd.package and (problem := schemas.problem(cdkd.package)):
        print(f"FAILED  schemas: {problem}", flush=True)
        failed += 1
    if of_apps_js := [name for name in apps if name in OF_APPS_JS]:
        synthesize(of_apps_js, folder / "out")
    # The emulator passes it on to functions. CDK's handlers expect the AWS clients in their runtime.
    os.environ["NODE_PATH"] = str(HERE / "node_modules")
    with Emulator(wait_scale=0.1) as emulator:
        account = Account(ACCOUNT, REGION, boto3.Session("test", "test"), environment(emulator.environment()), lag=0)
        cdkd(account.variables, "bootstrap", "--yes")
        topic = account.client("sns").create_topic(Name="ebb-results")["TopicArn"]
        parameters = {"AllowDeleteRetained": "*", "ResultTopicArn": topic, "SweepMails": "one"}
        ebb = App(emulator, emulator.deploy(ROOT / "infra/template.yaml", parameters, ARTIFACTS))
        command = Command(ARTIFACTS / "ebb", emulator.endpoint, folder)
        for name in [*apps, *histories]:
            try:
                with knowing_all_fields(account):
                    if name in histories:
                        done = Play(ebb, command, Preview(emulator, account, cdkd, histories[name])).run()
                    elif name == TIDY:
                        done = Tidy(ebb, account, cdkd, folder / "out" / name).run()
                    elif name == GUIDE:
                        done = follow_guide(Team(ebb, command, account, cdkd))
                    elif name == COMING_BACK:
                        done = come_back(Team(ebb, command, account, cdkd))
                    elif name == RETAINED_NESTED:
                        done = delete_moved_stacks(Team(ebb, command, account, cdkd))
                    elif name == ORIGINS:
                        done = play_origins(cdkd)
                    elif name == CONSTRUCT:
                        done = install_both_ways(cdkd, folder)
                    elif name == REFERENCE:
                        done = record(cdkd)
                    elif name == MONTH:
                        done = play_month(cdkd)
                    elif name == BY_AGE:
                        done = play_by_age(cdkd)
                    elif name == ORDINARY:
                        mailbox = Mailbox(emulator, topic)
                        done = Nights(Team(ebb, command, account, cdkd), mailbox).run()
                    else:
                        done = Lives(ebb, Deployment(account, cdkd, folder / "out" / name, APPS[name])).run()
                print(f"ok      {name}: {done}", flush=True)
            except FailedError as error:
                print(f"FAILED  {name}: {error}", flush=True)
                failed += 1
    return failed


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="ebb-interop-") as temporary:
        try:
            sys.exit(1 if main(sys.argv[1:] or [*ALL_APPS, choice.ALL], Path(temporary)) else 0)
        except FailedError as failure:
            sys.exit(f"interop: {failure}")
