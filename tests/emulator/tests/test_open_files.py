"""The emulator works in a shell that allows few open files, as that of macOS does."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

# Each connection keeps two sockets of the proxy open, and one of this program.
MANY_CONNECTIONS = """
import http.client
from emulator import Emulator
with Emulator(strict=False) as emulator:
    connections = [http.client.HTTPConnection(emulator.endpoint.removeprefix("http://"), timeout=60) for _ in range(300)]
    statuses = set()
    for connection in connections:
        connection.request("GET", "/")
        answer = connection.getresponse()
        answer.read()
        statuses.add(answer.status)
    print(*statuses)
"""
LIMIT_AFTERWARDS = """
import resource
from emulator import open_files
open_files.raise_limit()
print(resource.getrlimit(resource.RLIMIT_NOFILE)[0])
"""


def printed(limits: str, program: str) -> str:
    environment = {**os.environ, "PYTHONPATH": str(Path(__file__).resolve().parents[2])}
    command = ["bash", "-c", f'{limits} && exec "$0" -B -c "$1"', sys.executable, program]
    return subprocess.run(command, env=environment, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def test_300_connections_are_served_with_a_soft_limit_of_256() -> None:
    assert printed("ulimit -Sn 256", MANY_CONNECTIONS) == "200"


@pytest.mark.parametrize("soft", [256, 1000])
def test_a_low_hard_limit_is_used_up_and_is_no_error(soft: int) -> None:
    assert printed(f"ulimit -Sn {soft} && ulimit -Hn 1000", LIMIT_AFTERWARDS) == "1000"


def test_300_connections_are_served_with_the_lowest_hard_limit() -> None:
    assert printed("ulimit -n 1000", MANY_CONNECTIONS) == "200"


@pytest.mark.parametrize(("hard", "program"), [(256, "demo"), (999, "-m pytest -p no:cacheprovider -n 2 emulator/tests/test_supervisor.py")])
def test_a_hard_limit_that_is_too_low_is_named_once_at_the_start(hard: int, program: str) -> None:
    command = ["bash", "-c", f'ulimit -n {hard} && exec "$0" -B {program}', sys.executable]
    done = subprocess.run(command, cwd=Path(__file__).resolve().parents[2], capture_output=True, text=True, check=False)
    assert done.returncode != 0 and done.stderr.removeprefix("ERROR: ").startswith(f"The hard limit of open files is {hard} "), done.stderr
    assert done.stderr.count("open a new shell") == 1 and "Deploying" not in done.stdout
