"""Fixtures that `conftest.py` offers to all end-to-end tests. They are here because `make python` skips that file."""

from __future__ import annotations

from pathlib import Path

import pytest

from app import ARTIFACTS
from emulator.command import Command

# Otherwise a failed assertion in these support modules would not show its values.
pytest.register_assert_rewrite("paused_teardown", "stored_objects", "stored_states")


@pytest.fixture
def ebb(request: pytest.FixtureRequest, tmp_path: Path) -> Command:
    """The command, with an empty home folder, on the emulator of the test's `app` or `fast_app`."""
    apps = [request.getfixturevalue(name) for name in ("app", "fast_app") if name in request.fixturenames]
    assert len(apps) == 1, "a test that uses `ebb` asks for either `app` or `fast_app`"
    return Command(ARTIFACTS / "ebb", apps[0].emulator.endpoint, tmp_path)
