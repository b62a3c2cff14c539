"""Fixtures for all Python tests: one emulator for the session, which is empty at the start of each test that uses it."""

from __future__ import annotations

import os
from collections.abc import Iterator

import pytest

from emulator import Emulator, open_files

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


@pytest.fixture(scope="session")
def shared_emulator() -> Iterator[Emulator]:
    """An emulator for the whole session. Tests that deploy or that read the whole account use `emulator` instead."""
    with Emulator() as emulator:
        yield emulator


@pytest.fixture
def emulator(shared_emulator: Emulator) -> Emulator:
    """The shared emulator, empty."""
    shared_emulator.reset()
    return shared_emulator
