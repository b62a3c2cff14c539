"""An emulator leaves no processes and files behind, in whatever way it ends."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from emulator import Emulator, until
from emulator.reuse.spares import Spares

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")

_PROGRAM = """
import signal, time
from emulator import Emulator, seed
signal.signal(signal.SIGINT, signal.default_int_handler)  # a shell ignores it for what runs in its background
emulator = Emulator(strict=False)
emulator.up()
stack = seed.StackBuilder(emulator, "Left")
seed.role(stack, "Role")
seed.function(stack, "Warm", "Role")
emulator.invoke("Left-Warm")
print(emulator.directory, flush=True)
time.sleep(60)
"""


@pytest.fixture(autouse=True)
def without_spares(monkeypatch: pytest.MonkeyPatch) -> None:
    """As outside the tests, where a `with` starts and ends processes."""
    monkeypatch.setattr("emulator.emulator.SPARES", Spares())


def processes_of(directory: Path) -> list[int]:
    """The processes of the emulator in `directory`."""
    found = []
    for environ in Path("/proc").glob("[0-9]*/environ"):
        try:
            if f"TMPDIR={directory}/".encode() in environ.read_bytes():
                found.append(int(environ.parent.name))
        except OSError:
            continue
    return found


def wait_until_gone(directory: Path) -> None:
    until(lambda: not processes_of(directory) and not directory.exists())


def test_two_emulators_can_run_at_the_same_time(emulator: Emulator) -> None:
    with Emulator(strict=False) as other:
        other.client("s3").create_bucket(Bucket="only-there")
        assert emulator.client("s3").list_buckets()["Buckets"] == []
        directory = other.directory
        assert processes_of(directory)
    wait_until_gone(directory)


@pytest.mark.parametrize("end", [signal.SIGKILL, signal.SIGTERM, signal.SIGINT])
def test_all_processes_end_with_the_program_that_started_the_emulator(end: signal.Signals) -> None:
    tests = str(Path(__file__).resolve().parents[2])
    owner = subprocess.Popen([sys.executable, "-c", _PROGRAM], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True,
                             env={**os.environ, "PYTHONPATH": tests})
    assert owner.stdout
    directory = Path(owner.stdout.readline().strip())
    assert len(processes_of(directory)) >= 2  # MiniStack and a warm function
    owner.send_signal(end)
    owner.wait()
    wait_until_gone(directory)


def test_the_engines_end_when_the_supervisor_is_killed() -> None:
    emulator = Emulator(strict=False)
    emulator.up()
    emulator._processes.supervisor.kill()
    emulator.down()
    until(lambda: not processes_of(emulator.directory))
    subprocess.run(["rm", "-rf", str(emulator.directory)], check=True)


def test_the_emulator_does_not_inherit_credentials(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("AWS_PROFILE", "production")
    monkeypatch.setenv("AWS_SESSION_TOKEN", "secret")
    with Emulator(strict=False) as emulator:
        for pid in processes_of(emulator.directory):
            environ = Path(f"/proc/{pid}/environ").read_bytes()
            assert b"production" not in environ and b"secret" not in environ
