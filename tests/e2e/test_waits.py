"""What `ebb` says while it waits. Each test holds the execution until the words have come, in a pipe or on a terminal."""

from __future__ import annotations

import subprocess
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager

import pytest

import fleet
from app import REGION, STATE_BUCKET, App
from emulator import seed
from emulator.command import Command, Ran, Terminal


class Pipe:
    """A process whose output is read while it runs, with the methods of a `Terminal`."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        assert process.stdout
        self.process, self.lines, self.text = process, process.stdout, ""

    def shows(self, text: str) -> None:
        while text not in self.text:
            line = self.lines.readline()
            assert line, f"it has ended without {text!r}: {self.text}"
            self.text += line

    def end(self) -> Ran:
        self.text += self.lines.read()
        return Ran(self.process.wait(), self.text, "")


@contextmanager
def in_pipe(ebb: Command, *arguments: str) -> Iterator[Pipe]:
    with subprocess.Popen([str(ebb.program), *arguments], env=ebb.environment(), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True) as process:
        pipe = Pipe(process)
        try:
            yield pipe
        finally:
            process.kill()
            print(pipe.text)


@pytest.mark.parametrize("watched", [in_pipe, Command.on_terminal])
def test_a_plan_shows_its_choice_and_its_checks_before_the_last_one_ends(
        fast_app: App, ebb: Command, name: Callable[[str], str], watched: Callable[..., AbstractContextManager[Pipe | Terminal]]) -> None:
    quick, slow = fleet.stack(fast_app.emulator, name("Quick")), seed.StackBuilder(fast_app.emulator, name("Slow"))
    seed.table(slow, "Orders", protected=True)
    slow.write()
    with fast_app.emulator.hold(service="dynamodb", action="DescribeTable", match=slow.name) as check, \
            watched(ebb, "sweep", quick.name, slow.name, "--dry-run") as screen:
        screen.shows(f"Checking 2 stacks: {quick.name}, {slow.name}\n")
        screen.shows(f"  checked  {quick.name}")
        check.release()
        if watched is in_pipe:
            screen.shows(f"  checked  {slow.name}")
        assert screen.end().code == 2


def test_a_notice_says_which_stacks_until_when_and_how_to_keep_one(fast_app: App, ebb: Command, name: Callable[[str], str]) -> None:
    kept = fleet.stack(fast_app.emulator, name("Kept"), hours_old=200, tags={"owner": "ana"})
    gone = fleet.stack(fast_app.emulator, name("Gone"))
    with fast_app.emulator.hold_wait("Wait for the end of the notice", kept.name) as notice, \
            in_pipe(ebb, "sweep", kept.name, gone.name, "--notice-hours", "24", "--yes") as pipe:
        pipe.shows("  ebb stop ")
        said = " ".join(pipe.text.split())
        for words in ("It announces 2 stacks, and waits until tomorrow at ",
                      f"(region {REGION}, account 000000000000)", f"{kept.name} ana", gone.name):
            assert words in said, said
        assert ebb.shell(Ran(0, pipe.text, "").command("To keep a stack")).code == 0
        notice.wait()
        notice.release()
        assert pipe.end().code == 0 and fleet.deleted([kept, gone]) == [gone.name]


def test_a_wait_for_a_lock_names_its_holder_and_its_end(fast_app: App, ebb: Command, name: Callable[[str], str]) -> None:
    stack = fleet.stack(fast_app.emulator, name("Held"))
    lock = f"cdkd/{stack.name}/{REGION}/lock.json"
    fast_app.put(lock, {"owner": "maria@build-7:1", "operation": "deploy", "timestamp": 1, "expiresAt": 32503680000000})
    with fast_app.emulator.hold_wait("Wait for the lock", stack.name) as wait, \
            in_pipe(ebb, "destroy", stack.name, "--lock-wait", "1d", "--yes") as pipe:
        pipe.shows(f"Waiting for the lock of {stack.name}, at most until tomorrow at ")
        fast_app.emulator.direct_client("s3").delete_object(Bucket=STATE_BUCKET, Key=lock)
        wait.release()
        ended = pipe.end()
    assert ended.code == 0 and ended.out.count(" UTC: maria@build-7:1 holds it for deploy.\n") == 1 and stack.survivors() == []


@pytest.mark.parametrize("command", ["destroy", "sweep"])
def test_a_resource_in_use_shows_its_holder_and_its_end_and_is_deleted_once_that_is_removed(
        fast_app: App, ebb: Command, name: Callable[[str], str], command: str) -> None:
    stack = seed.StackBuilder(fast_app.emulator, name("Used"))
    seed.role(stack, "Role")
    stack.write()
    (fault,) = fast_app.emulator.add_faults({"action": "DeleteRole", "match": stack.name, "forever": True, "status": 409,
                                             "code": "DeleteConflict", "message": "a profile has it"})
    with fast_app.emulator.hold_wait("Wait", stack.name) as wait, in_pipe(ebb, command, stack.name, "--yes") as pipe:
        pipe.shows("finish.")
        fast_app.emulator.remove_faults([fault])
        wait.release()
        ended = pipe.end()
    said = " ".join(ended.out.split())
    assert "Role cannot be deleted yet (a profile has it). Ebb waits at most until " in said, said
    assert "UTC. If you remove what uses it before then, the teardown can finish." in said, said
    assert ended.code == 0 and stack.survivors() == []


def test_a_sweep_that_was_stopped_in_its_notice_deletes_nothing_after_a_redrive(fast_app: App, ebb: Command, name: Callable[[str], str]) -> None:
    emulator = fast_app.emulator
    stack = fleet.stack(emulator, name("Spared"))
    request = {"name": "spared", "confirm": "spared", "select": {"stacks": [stack.name]}}
    with emulator.hold_wait("Wait for the end of the notice", stack.name) as notice:
        sweep = emulator.start(fast_app.outputs["SweepStateMachineArn"], {"noticeHours": 24, "request": request})
        notice.wait()
        emulator.stop(sweep)
        assert emulator.wait(sweep)["status"] == "ABORTED"
        emulator.client("stepfunctions").redrive_execution(executionArn=sweep)
        notice.wait(2)
    ended = emulator.wait(sweep)
    assert (stack.survivors(), ended.get("error")) == (list(stack.rows), "InvalidRequest")
    watched = ebb("watch", sweep)
    assert watched.code == 1 and "start a new sweep" in (watched.out + watched.err).lower()
    assert fleet.results(fast_app.sweep(request)) == {stack.name: "Deleted"}
