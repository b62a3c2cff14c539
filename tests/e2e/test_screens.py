"""Every screen says the same about a result: terminal, list, history, mail, report, dashboard and the GitHub Action."""

from __future__ import annotations

import html
import re
import sys
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

import fleet
from app import ARTIFACTS, REGION, ROOT, STATE_BUCKET, App
from emulator import Emulator, seed, until
from emulator.command import Command
from mails import heard_topic
from nights import Dashboard

sys.path.append(str(ROOT / ".github/actions/teardown"))
from step.report import summary

KEEP = {"until": "2099-01-31", "who": "Jo", "why": "load test"}


@dataclass
class Scene:
    app: App
    ebb: Command
    name: str

    def stack(self, resource: Callable[..., str] | None = None, suffix: str = "", **fields: Any) -> seed.StackBuilder:
        """A stack with a parameter, and perhaps with a resource `Data`."""
        stack = seed.StackBuilder(self.app.emulator, self.name + suffix)
        seed.parameter(stack, "Setting")
        if resource:
            resource(stack, "Data", **fields)
        stack.write()
        return stack

    def tear_down(self, **options: Any) -> dict[str, Any]:
        return self.app.tear_down(self.name, **options)

    def sweep(self, **select: str) -> dict[str, Any]:
        return {"name": self.name, "confirm": self.name, "select": {"names": [f"{self.name}-*"], **select}}

    def keep(self, suffix: str = "") -> None:
        self.app.put(f"ebb/kept/cdkd/{self.name}{suffix}/{REGION}.json", KEEP)


def whole(scene):
    scene.stack()
    return scene.tear_down()


def absent(scene):
    return scene.tear_down(ifExists=True)


def full(scene):
    scene.stack(seed.bucket, objects=1)
    return scene.tear_down()


def planned(scene):
    scene.stack(seed.bucket, objects=1)
    return scene.app.run({"stack": scene.name, "region": REGION, "dryRun": True})


def guarded(scene):
    scene.stack(seed.table, protected=True)
    return scene.tear_down(skipGuarded=True)


def locked(scene):
    scene.stack()
    scene.app.put(f"cdkd/{scene.name}/{REGION}/lock.json",
                  {"owner": "ci@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"})
    return scene.tear_down()


def reopened(scene):
    scene.stack(seed.table, deletionPolicy="Retain")
    scene.tear_down()
    scene.stack()
    return scene.tear_down(onlyLeftovers=True)


def tidied(scene):
    stack = scene.stack(seed.table, deletionPolicy="Retain")
    scene.tear_down()
    found = scene.tear_down(onlyLeftovers=True, deleteRetained=True, deleteData=True)
    assert stack.survivors() == []
    return found


def after_objections(scene, *others):
    """Announces a sweep. During its notice, someone keeps one stack and deploys another."""
    emulator, kept, deployed = scene.app.emulator, scene.stack(suffix="-a"), scene.stack(suffix="-b")
    with emulator.hold_wait("Wait for the end of the notice") as notice:
        execution = emulator.start(scene.app.outputs["SweepStateMachineArn"], {"noticeHours": 24, "request": scene.sweep()})
        notice.wait()
        scene.keep("-a")
        deployed.write(lastModified=scene.app.state(deployed.name)["lastModified"] + 1)
        with scene.ebb.on_terminal("watch", execution) as terminal:
            terminal.shows("To stop the sweep")
            for row in (f"{kept.name} stays on purpose (kept)", f"{deployed.name} stays on purpose (deployed again)",
                        f"{others[0].name} will be deleted then", f"To keep a stack, such as {others[0].name}"):
                assert row in words(terminal.text)
        notice.release()
        found = emulator.wait(execution)
    assert kept.survivors() == deployed.survivors() == ["Setting"]
    return found


def objected(scene):
    return after_objections(scene, scene.stack(suffix="-c"))


def mixed(scene):
    return after_objections(scene, *(scene.stack(seed.bucket, suffix, objects=1) for suffix in ("-c", "-d")))


def young(scene):
    fleet.stack(scene.app.emulator, f"{scene.name}-a", hours_old=1)
    return scene.app.sweep(scene.sweep(olderThan="3d"))


def many(scene):
    for n in range(10, 66):
        stack = seed.StackBuilder(scene.app.emulator, f"{scene.name}-{n}")
        stack.add("Setting", "AWS::SSM::Parameter", f"/many/{n}", {"Tags": {"due": "next friday"}})
        stack.write()
    return scene.app.sweep(scene.sweep(dueTag="due"))


@dataclass
class Case:
    run: Callable[[Scene], dict[str, Any]]
    outcome: str
    headline: str
    # What the terminal, the mail, the report and the Action each say exactly once.
    once: list[str]
    commands: tuple[str, ...] = ()
    # Only a report has room for the command of every stack.
    in_report: tuple[str, ...] = ()
    subject: str = ""
    # What `ebb list` and the dashboard say, if the stack needs attention.
    listed: str = ""
    has_report: bool = True
    # What follows the headline in the history.
    in_history: str = ""
    # The mail of a sweep without a problem has a sentence in place of the headline.
    in_mail: str = ""


def ways(stack, *flags):
    return tuple(f"ebb destroy {stack} {flag}" for flag in flags)


FULL = ("--skip-guarded", "--delete-data", "--retain-resource Data")
OBJECTIONS = ["Stays on purpose: 2 stacks", "is kept until Sat, 31 Jan 2099", "deployed again"]
CASES = [
    Case(whole, "deleted", "deleted", ["1 resource deleted."]),
    Case(absent, "nothingToDelete", "nothing to delete", [], has_report=False),
    Case(full, "refused", "refused", ["bucket is not empty"], ways("Full", *FULL), subject="not deleted (Refused)",
         listed="Data: the bucket is not empty"),
    Case(planned, "refused", "would be refused", ["bucket is not empty"], ways("Planned", *FULL), subject="dry run, nothing was changed"),
    Case(guarded, "partial", "1 of 2 resources is left", ["protection is on (Protected)", "or set --remove-protection"],
         ways("Guarded", "--skip-guarded", "--remove-protection --skip-guarded", "--skip-guarded --retain-resource Data"),
         listed="Data: deletion protection is on (Protected)."),
    Case(locked, "refused", "refused", ["ci@build-7:1"], ("ebb destroy Locked --lock-wait 1800", "ebb unlock Locked"),
         subject="not deleted (LockHeld)", has_report=False),
    Case(reopened, "noLeftoverDeleted", "no leftover could be deleted", ["only with --delete-retained and --delete-data"]),
    Case(tidied, "leftoversDeleted", "leftovers deleted", ["1 resource deleted"]),
    Case(objected, "deleted", "deleted 1 of 3 stacks", ["2 stay on purpose", *OBJECTIONS],
         in_mail="deleted 1 stack, and 2 stay on purpose. You have nothing to do.",
         in_history=" (stays on purpose: Objected-a, Objected-b)"),
    Case(mixed, "partial", "2 refused, 2 stay on purpose",
         ["2 refused, 2 stay on purpose", "Refused: 2 stacks", "bucket is not empty", *OBJECTIONS],
         ("ebb plan Mixed-c", "ebb plan Mixed-d")),
    Case(young, "nothingToDelete", "nothing to delete", ["only what is older than 3 days"], in_mail="deleted nothing. You have nothing to do."),
    Case(many, "partial", "56 stacks need attention", ["Needs attention: 56 stacks", "(UnreadableDate)"], ("ebb plan Many-10",),
         in_report=tuple(f"ebb plan Many-{n}" for n in range(10, 66))),
]


@pytest.fixture(scope="module")
def installed() -> Iterator[App]:
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, AllowDeleteRetained="*", ResultTopicArn=heard_topic(emulator))


def words(text: str) -> str:
    return " ".join(text.split())


def text_of(page: str) -> str:
    return html.unescape(re.sub(r"<[^>]*>", "\n", page.split("<body>")[-1]))


def commands(text: str) -> tuple[str, ...]:
    """The commands that act on a stack, without the flags for region and account, which a terminal does not need."""
    found = re.findall(r"^ *(ebb (?:destroy|plan|release|unlock) .*)$", text, re.MULTILINE)
    return tuple(re.sub(rf" --(stack-)?region {REGION}| --account 0{{12}}", "", command) for command in found)


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.run.__name__)
def test_every_screen_says_the_same(installed: App, tmp_path: Path, case: Case) -> None:
    app, name, title = installed, case.run.__name__.title(), case.headline[0].upper() + case.headline[1:]
    ebb = Command(ARTIFACTS / "ebb", app.emulator.endpoint, tmp_path)
    execution = case.run(Scene(app, ebb, name))["executionArn"]
    is_sweep, is_plan = ":ebb-sweep:" in execution, case.run is planned

    ran = ebb("plan", name, "--json") if is_plan else ebb("watch", execution, "--json")
    assert (ran.json["view"]["outcome"], ran.json["view"]["headline"]) == (case.outcome, case.headline)
    mail = app.notification(execution)
    assert mail["subject"].endswith(f": {case.subject or case.headline}")
    assert (case.in_mail or f": {title}. ") in mail["text"].splitlines()[0]
    if case.run is absent:
        assert f"{title}: no state of {name} " in ran.err and ran.err.count(title) == 1
    else:
        assert (f"Ebb refuses to tear down {name}" if is_plan else f"{name}: {title}. ") in ran.err
    screens = {"terminal": ran.err, "mail": mail["text"]}
    if case.has_report:
        files = (ran.json["locations"][0] if is_sweep else ran.json)["report"]
        screens["report"] = text_of(until(lambda: app.read(files["html"].removeprefix(f"s3://{STATE_BUCKET}/"))).decode())
        assert f"{name} {title} " in words(screens["report"])
    if not is_sweep:
        screens["action"] = text_of(summary(ran.json))
        assert f"{name}: {case.headline}\n" in screens["action"]
    for screen, text in screens.items():
        assert {said: words(text).count(said) for said in case.once} == dict.fromkeys(case.once, 1), text
        assert commands(text) == (case.in_report if screen == "report" and case.in_report else case.commands), text
        assert not re.search(r"deleteData|removeProtection|skipGuarded|ifExists|ebb/kept|ebb release|Delete \d|would be deleted", text), text
    if is_plan:
        return

    history, dashboard = ebb("history", name).out, Dashboard(app.emulator, app.outputs["DashboardName"])
    row = next(line for line in history.splitlines() if line.startswith(f"sweep {name} " if is_sweep else f"{name} "))
    assert row.endswith(f"  {case.headline}{case.in_history}") and (is_sweep or commands(history) == case.commands), history
    assert re.search(rf"\b{name} ({REGION} · \d+ )?{title}\.", words(dashboard.show("Ended").text))
    if case.listed:
        listed = ebb("list", name).out
        assert case.listed in listed and commands(listed) == case.commands, listed
        shown = words(dashboard.call({"action": "stacks"}, {"find": name}, {}).text)
        assert case.listed in shown and " --" not in shown, shown


def test_the_plan_of_a_sweep_begins_its_warnings_with_the_one_about_another_stack(installed: App, tmp_path: Path) -> None:
    scene = Scene(installed, Command(ARTIFACTS / "ebb", installed.emulator.endpoint, tmp_path), "Warned")
    for suffix in ("-a", "-b"):
        scene.stack(seed.table, suffix, deletionPolicy="Retain")
    statement = {"Effect": "Allow", "Action": "dynamodb:GetItem", "Resource": scene.stack(seed.table, "-c").arn("Data")}
    reader = seed.StackBuilder(installed.emulator, "Reporting")
    reader.add("Grant", "AWS::IAM::Policy", "grant", {"PolicyName": "grant", "Roles": ["reporting"], "PolicyDocument": {"Statement": [statement]}})
    reader.write()
    first, second = re.findall(r"^Warning: (.*)", scene.ebb("sweep", "Warned-*", "--dry-run").out, re.MULTILINE)
    assert first.startswith(f"Warned-c in {REGION}: Warned-c/Data is retained: an IAM policy in Grant of Reporting")
    assert second.startswith(f"Warned-a in {REGION}, Warned-b in {REGION}, Warned-c in {REGION}: the next deployment will fail")
