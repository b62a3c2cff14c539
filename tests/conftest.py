"""Fixtures for all Python tests. Each `with Emulator()` gets an empty emulator, whose processes an earlier test may have started."""

from __future__ import annotations

import os
from collections.abc import Iterator

import pytest

from emulator import Emulator, open_files
from emulator.reuse.spares import SPARES

# Each process has emulators of its own, which need memory. With more of them, a run would only wait for its longest file.
MOST_PROCESSES = 16


def pytest_configure() -> None:
    """Too few open files are reported once, and not by each test."""
    try:
        open_files.raise_limit()
    except SystemExit as refusal:
        raise pytest.UsageError(str(refusal)) from None


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_auto_num_workers() -> int:
    """The number of processes for `-n auto`. It is higher than that of the cores, because tests wait much of their time."""
    cores = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
    return min(2 * cores + 1, MOST_PROCESSES)


@pytest.fixture(scope="session", autouse=True)
def _reuse_emulators() -> Iterator[None]:
    with SPARES.kept():
        yield


@pytest.fixture
def emulator() -> Iterator[Emulator]:
    """An empty emulator."""
    with Emulator() as emulator:
        yield emulator
