"""The commands in mails and reports work as they are in a shell. The services' APIs judge.

Nothing is the default: Ebb has another name, the reader's profile has another region, and the prefix needs quotes. Each stack has a
namesake under Ebb's own prefix, which a command without its flags would hit.
"""

from __future__ import annotations

import html
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import unquote

import pytest

from app import ARTIFACTS, REGION, ROOT, STATE_BUCKET, App
from emulator import Emulator, seed, until
from emulator.command import Command
from mails import Mailbox, commands, commands_on_page

PREFIX = "Ana's $(team) states"
FOREIGN_LOCK = {"owner": "ci@build-7:1", "timestamp": 1, "expiresAt": 32503680000000, "operation": "deploy"}
KEEP = {"until": "2099-01-31", "who": "Jo"}


@dataclass
class Scene:
    app: App
    mailbox: Mailbox

    def stack(self, name: str, *, protected: bool = False, prefix: str = PREFIX) -> seed.StackBuilder:
        """A stack of the owner ana, with a queue and a parameter."""
        stack = seed.StackBuilder(self.app.emulator, name)
        seed.queue(stack, "Jobs")
        seed.parameter(stack, "First", needs=["Jobs"])
        stack.rows["Jobs"]["properties"]["Tags"] = [{"Key": "owner", "Value": "ana"}]
        if prefix == PREFIX:
            seed.StackBuilder(self.app.emulator, name).write(prefix="usual")
        stack.write(prefix=prefix, terminationProtection=protected)
        return stack

    def deny_delete(self, stack: seed.StackBuilder) -> None:
        fault = {"service": "sqs", "action": "DeleteQueue", "match": stack.named("Jobs"), "forever": True}
        self.app.emulator.add_faults(fault | {"code": "AccessDenied", "status": 403})

    def mail(self, subject: str) -> str:
        """The next mail whose subject has these words, as the subscriber with the filter for ana gets it."""
        return until(lambda: next((mail["Message"] for title, mail in self.mailbox.take().items() if subject in title), None))

    def page(self, report: dict[str, Any]) -> bytes | None:
        return self.app.read(report["html"].removeprefix(f"s3://{STATE_BUCKET}/"))

    def is_gone(self, stack: seed.StackBuilder) -> bool:
        assert self.app.read(f"usual/{stack.name}/{REGION}/state.json"), "its namesake stays"
        return stack.survivors() == [] and self.app.read(f"{PREFIX}/{stack.name}/{REGION}/state.json") is None


@pytest.fixture(scope="module")
def installed() -> Iterator[Scene]:
    with Emulator(wait_scale=0.02) as emulator:
        seed.state_bucket(emulator)
        topic = emulator.client("sns").create_topic(Name="results")["TopicArn"]
        parameters = {"ResultTopicArn": topic, "SweepMails": "one", "Prefix": "usual", "DenyStacks": "Prod*",
                      "DenyOptions": "deleteData,allowNestedChild"}
        app = App(emulator, emulator.deploy(ROOT / "infra/template.yaml", parameters, ARTIFACTS, "team-ebb"))
        yield Scene(app, Mailbox(emulator, topic, "ana"))


@pytest.fixture
def scene(installed: Scene) -> Iterator[Scene]:
    yield installed
    installed.app.emulator.remove_faults()


@pytest.fixture
def reader(scene: Scene, tmp_path: Path) -> Command:
    return Command(ARTIFACTS / "ebb", scene.app.emulator.endpoint, tmp_path).having(AWS_REGION="eu-west-1")


def of_stack(text: str, verb: str, stack: seed.StackBuilder) -> str:
    """The only command with this verb for the stack that gives nothing up."""
    (command,) = re.findall(rf"(?:^ *|<pre>)(ebb {verb} {stack.name} (?!--retain-resource)[^<\n]*)", html.unescape(text), re.MULTILINE)
    return command


def with_region(command: str) -> str:
    """The terminal leaves out its own account, and the region of a stack that has no namesake."""
    assert "--stack-region" not in command
    command = command.replace(" --region ", " --account 000000000000 --region ")
    return command.replace(" --state-prefix ", f" --stack-region {REGION} --state-prefix ")


def test_mail_and_report_of_a_partial_teardown_have_the_same_commands_and_no_json(scene, reader):
    stack = scene.stack("Half")
    scene.deny_delete(stack)
    cause = scene.app.tear_down(stack.name, prefix=PREFIX)["cause"]
    mail, page = scene.mail("Half in"), scene.page(cause["report"])
    assert commands(mail) == commands_on_page(page) and len(commands(mail)) == len(cause["nextInputs"]) == 2
    assert "{" not in mail and "retainResources" not in mail + page.decode()

    on_terminal = reader.shell(commands(mail)["To continue after you have removed the causes"] + " --yes")
    (what_to_do,) = re.findall(r"What to do: </b>([^<]*)", page.decode())
    assert on_terminal.code == 2 and html.unescape(what_to_do) in on_terminal.out

    assert reader.shell(commands(mail)["To leave it in AWS for good and delete the rest of the stack"] + " --yes").code == 0
    assert stack.survivors() == ["Jobs"] and scene.app.read(f"{PREFIX}/Half/{REGION}/state.json") is None


def test_a_command_names_no_default(scene, reader):
    stack = scene.stack("Usual", protected=True, prefix="usual")
    scene.app.tear_down(stack.name, prefix="usual", bucket=STATE_BUCKET)
    (command,) = commands(scene.mail("Usual in")).values()
    assert command == f"ebb destroy Usual --remove-protection --stack-region {REGION} --account 000000000000 --region {REGION} --app-name team-ebb"
    assert reader.shell(command + " --yes").code == 0 and stack.survivors() == []


def test_a_kept_stack_is_released_by_whoever_names_it_and_not_by_its_mail(scene, reader):
    stack = scene.stack("Held")
    scene.app.put(f"ebb/kept/{PREFIX}/Held/{REGION}.json", KEEP)
    scene.app.tear_down(stack.name, prefix=PREFIX)
    assert commands(scene.mail(f"Held in {REGION}: stays on purpose")) == {}
    named = reader("plan", stack.name, "--state-prefix", PREFIX, "--region", REGION, "--app-name", "team-ebb")
    assert reader.shell(named.command("To release it")).code == 0
    scene.app.tear_down(stack.name, prefix=PREFIX)
    assert scene.is_gone(stack)


def test_the_lock_of_a_nested_stack_is_removed_by_the_mail_of_its_parent(scene, reader):
    parent, child = scene.stack("Outer"), seed.StackBuilder(scene.app.emulator, "Outer~Child")
    seed.parameter(child, "Inner")
    child.write(prefix=PREFIX, parentStack="Outer", parentLogicalId="Child", parentRegion=REGION)
    parent.rows["Child"] = {"resourceType": "AWS::CloudFormation::Stack", "physicalId": "Outer~Child", "properties": {}, "dependencies": []}
    parent.write(prefix=PREFIX)
    del parent.rows["Child"]
    scene.app.put(f"{PREFIX}/Outer~Child/{REGION}/lock.json", FOREIGN_LOCK)
    assert scene.app.tear_down(parent.name, prefix=PREFIX)["error"] == "LockHeld"
    mail = scene.mail("Outer in")
    assert "lock-keeper" not in mail
    assert reader.shell(commands(mail)["To remove the lock, if its holder does not run any more"] + " --yes").code == 0
    assert scene.app.read(f"{PREFIX}/Outer~Child/{REGION}/lock.json") is None
    assert reader.shell(commands(mail)["To wait for the lock"] + " --yes").code == 0
    assert scene.is_gone(parent) and child.survivors() == []


def test_a_guardrail_that_refuses_by_the_name_alone_reaches_the_owner(scene):
    found = scene.app.tear_down(scene.stack("Prod-Api").name, prefix=PREFIX)
    assert "\nOwner: ana" in scene.mail("Prod-Api in")
    detail = scene.app.notification(found["executionArn"])["detail"]
    assert (detail["refusal"], detail["owner"]) == ("DenyStacks", "ana")


def test_a_refusal_reaches_an_owner_who_is_tagged_only_in_a_nested_stack(scene):
    seed.StackBuilder(scene.app.emulator, "Prod-Shell").write(prefix=PREFIX)
    child = seed.StackBuilder(scene.app.emulator, "Prod-Shell~Child")
    child.rows[seed.parameter(child, "Inner")]["properties"]["Tags"] = {"owner": "ana"}
    child.write(prefix=PREFIX, parentStack="Prod-Shell", parentLogicalId="Child", parentRegion=REGION)
    scene.app.tear_down("Prod-Shell", prefix=PREFIX)
    assert "\nOwner: ana" in scene.mail("Prod-Shell in")


def test_a_stopped_teardown_reaches_its_owner_and_is_the_one_that_a_refusal_lets_watch(scene, reader):
    app, stack = scene.app, scene.stack("Slow")
    delete = app.hold_delete(stack, "First")
    request = {"stack": "Slow", "confirm": "Slow", "prefix": PREFIX}
    execution = app.start(request)
    delete.wait()
    assert app.run(request)["error"] == "LockHeld"
    watch = commands(scene.mail("LockHeld"))["To follow the teardown that holds it"]
    app.emulator.stop(execution, "Interrupted", "stopped by hand")
    mail = scene.mail("Slow: stopped")
    assert app.notification(execution)["detail"]["owner"] == "ana"
    assert reader.shell(watch).code == 130
    delete.release()
    app.wait_for_segments(execution)
    until(lambda: app.read(f"{PREFIX}/Slow/{REGION}/lock.json") is None)
    (report,) = re.findall(r"Report, in a few minutes: https://\S+&prefix=(\S+)", mail)
    assert b"Slow: Stopped" in until(lambda: app.read(unquote(report)))
    assert reader.shell(commands(mail)["To continue, once the lock is released"] + " --yes --if-exists").code == 0
    assert scene.is_gone(stack)


def test_a_notice_and_the_end_of_its_sweep_have_a_command_for_each_stack(scene, reader):
    app = scene.app
    stacks = kept, locked, failing, guarded, fine = [scene.stack(f"Night-{name}") for name in ("kept", "locked", "failing", "guarded", "fine")]
    seed.bucket(guarded, "Files")
    guarded.client("s3").put_object(Bucket=guarded.physical("Files"), Key="a", Body=b"a")
    guarded.write(prefix=PREFIX)
    orphan = seed.StackBuilder(app.emulator, "Night-gone~Child")
    seed.parameter(orphan, "Inner")
    orphan.write(prefix=PREFIX, parentStack="Night-gone", parentLogicalId="Child", parentRegion=REGION)
    request = {"name": "night", "confirm": "night", "prefix": PREFIX, "select": {"names": ["Night-*"]}}
    with app.emulator.hold_wait("Wait for the end of the notice") as notice:
        execution = app.emulator.start(app.outputs["SweepStateMachineArn"], {"noticeHours": 168, "request": request})
        announced = scene.mail("will be deleted")
        keeps = [of_stack(announced, "keep", stack) for stack in stacks]
        assert reader.shell(keeps[0]).code == 0 and "--for 14d" in keeps[0]
        app.put(f"{PREFIX}/{locked.name}/{REGION}/lock.json", FOREIGN_LOCK)
        scene.deny_delete(failing)
        notice.wait()
        notice.release()
        cause = app.emulator.wait(execution)["cause"]
    app.emulator.remove_faults()
    assert [stack for stack in stacks if scene.is_gone(stack)] == [fine]

    mail, page = scene.mail("sweep night:"), scene.page(cause["locations"][0]["report"]).decode()
    watched = reader("watch", execution, "--region", REGION, "--app-name", "team-ebb").out
    for text in (mail, page, watched):
        assert not re.search(r"\(cut\)|delete-?data|allow-?nested|force-unlock|ebb release|ebb/kept", text, re.IGNORECASE), text
        assert "ebb plan 'Night-gone~Child' " in html.unescape(text)
    for verb, stack in [("unlock", locked), ("destroy", locked), ("destroy", failing), ("report", failing), ("plan", guarded)]:
        assert of_stack(mail, verb, stack) == of_stack(page, verb, stack) == with_region(of_stack(watched, verb, stack))

    assert reader.shell(of_stack(mail, "report", failing) + " -o it.html").code == 0 and "Jobs" in (reader.home / "it.html").read_text()
    for verb, stack in [("unlock", locked), ("destroy", locked), ("destroy", failing)]:
        assert reader.shell(of_stack(mail, verb, stack) + " --yes").code == 0
    assert scene.is_gone(locked) and scene.is_gone(failing)
    ways_out = reader.shell(of_stack(mail, "plan", guarded))
    assert reader.shell(ways_out.command("To leave it in AWS") + " --yes").code == 0 and guarded.survivors() == ["Files"]
    assert kept.survivors() == ["Jobs", "First"]


def test_one_keep_saves_stacks_that_use_each_other_and_what_a_kept_stack_needs_stays_with_it(scene, reader):
    app = scene.app
    web, data, other = (scene.stack(f"Pair-{name}") for name in ("web", "data", "other"))
    seed.table(data, "Orders0F311359", constructPath="Pair-data/Orders/Resource")
    data.write(prefix=PREFIX, outputs={"Url": "x"}, exportNames=["Url"])
    web.write(prefix=PREFIX, imports=[{"sourceStack": data.name, "sourceRegion": REGION, "exportName": "Url"}])
    seed.table(other, "Carts", deletionPolicy="Retain")
    other.write(prefix=PREFIX)
    there = ("--state-prefix", PREFIX, "--region", REGION, "--app-name", "team-ebb")
    request = {"name": "pair", "confirm": "pair", "prefix": PREFIX, "select": {"names": ["Pair-*"]}}
    with app.emulator.hold_wait("Wait for the end of the notice") as notice:
        execution = app.emulator.start(app.outputs["SweepStateMachineArn"], {"noticeHours": 24, "request": request})
        announced = scene.mail("will be deleted")
        assert "\nPair-data, Pair-web (ana)\n  Lost for good: table Orders\n" in announced and "Carts" not in announced
        assert reader.shell(of_stack(announced, "keep", data)).code == 0
        assert [bool(app.read(f"ebb/kept/{PREFIX}/{stack.name}/{REGION}.json")) for stack in (web, data, other)] == [True, True, False]
        assert reader("release", data.name, *there).code == 0
        listed = reader("list", data.name, *there).out
        assert "stays with Pair-web" in listed and "teardown starts" not in listed
        history = reader("history", "Pair-*", *there).out
        assert "but stays with Pair-web" in history and "The sweep pair has announced Pair-other" in history
        notice.wait()
        notice.release()
        assert app.emulator.wait(execution)["status"] == "SUCCEEDED"
    assert [len(stack.survivors()) for stack in (web, data, other)] == [2, 3, 1]
    mail = scene.mail("sweep pair: deleted 1 of 3 stacks")
    assert mail.startswith("The sweep pair deleted 1 stack, and 2 are kept. You have nothing to do.\n")
    assert list(commands(mail)) == ["A retained name will fail the next deployment. To restore what can come back"]
    assert "  Still in AWS from this run: 1 table\n" in mail and "It needs Pair-data, which stays with it." in mail
    assert mail.splitlines().index("Reports:") <= 14, "two lines point to the ways back"
    history = reader("history", "pair", *there).out
    assert f"It stays with Pair-web in {REGION}, which needs it." in history and "ebb destroy" not in history


def test_a_notice_has_the_command_that_stops_its_sweep(scene, reader):
    app, stack = scene.app, scene.stack("Spared")
    request = {"name": "spared", "confirm": "spared", "prefix": PREFIX, "select": {"stacks": [stack.name]}}
    with app.emulator.hold_wait("Wait for the end of the notice"):
        execution = app.emulator.start(app.outputs["SweepStateMachineArn"], {"noticeHours": 1, "request": request})
        assert reader.shell(scene.mail("will be deleted").splitlines()[-1]).code == 0
        assert app.emulator.wait(execution)["status"] == "ABORTED"
    assert "it starts no more teardowns" in scene.mail("sweep spared: stopped"), "the owner hears of the stop"
    assert stack.survivors() == ["Jobs", "First"]
