"""Fixtures of the end-to-end tests. The app is deployed once for each file, with its real template."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from emulator import Emulator, seed

from app import App
from mails import heard_topic
from no_cargo import NoCargo
from shared_fixtures import ebb  # noqa: F401


# The files that take longest. They run first, so that the processes of a tier end at about the same time.
LONGEST = (
    "test_restore_script.py", "test_update.py", "test_release.py", "test_commands.py", "test_previews.py", "test_several_locks.py",
    "test_several.py", "test_saving.py", "test_holders_of_services.py", "test_types.py", "test_stacks_wait.py", "test_only_leftovers.py",
    "test_what_stays.py", "test_sweep.py", "test_pushes.py", "test_objecting.py", "test_cli_accounts.py", "test_previews_life.py",
    "test_public_reports.py", "test_round_trips.py", "test_cli.py", "test_new_account.py", "test_blockers.py", "test_stop.py",
    "test_upgrade.py", "test_shared_network.py", "test_stop_throttled.py",
)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items.sort(key=lambda item: LONGEST.index(item.path.name) if item.path.name in LONGEST else len(LONGEST))


def pytest_terminal_summary(terminalreporter: Any) -> None:
    """Print how many resource types were deleted."""
    deleted = [report for report in terminalreporter.stats.get("passed", []) if report.when == "call" and "::test_delete[" in report.nodeid]
    if deleted:
        terminalreporter.write_line(f"{len(deleted)} resource types were deleted on the emulator")


@pytest.fixture(scope="session", autouse=True)
def _no_cargo(tmp_path_factory: pytest.TempPathFactory) -> Iterator[NoCargo]:
    with pytest.MonkeyPatch.context() as patch:
        yield NoCargo.install(tmp_path_factory.mktemp("no-cargo"), patch)


@pytest.fixture(autouse=True)
def _fail_after_cargo(_no_cargo: NoCargo) -> Iterator[None]:
    yield
    assert _no_cargo.take_refused() == [], "a test must use the programs that were built before pytest started"


@pytest.fixture(scope="module")
def app() -> Iterator[App]:
    """The app on the strict engine, with real wait times. Tests share it, so each gets the name of its stack from `name`."""
    with Emulator() as emulator:
        yield App.deployed(emulator)


@pytest.fixture(scope="module")
def fast_app() -> Iterator[App]:
    """The app with a fiftieth of the wait times, for tests that wait for a keeper and do not check times."""
    with Emulator(wait_scale=0.02) as emulator:
        yield App.deployed(emulator, ResultTopicArn=heard_topic(emulator))


@pytest.fixture(scope="module")
def first_app() -> Iterator[App]:
    """Ebb with the rights of a first installation, on an emulator that evaluates policies and whose Cloud Control takes no time."""
    with Emulator(iam=True) as emulator:
        emulator.cloudcontrol_seconds(0)
        yield App.with_its_own_rights(emulator, ExtendedRights="false")


_numbers = itertools.count(1)


@pytest.fixture
def name(request: pytest.FixtureRequest) -> Callable[[str], str]:
    """Makes stack names that no other test uses."""
    return lambda text="Stack": f"{text}{next(_numbers):03}"


@pytest.fixture(autouse=True)
def _remove_faults(request: pytest.FixtureRequest) -> Iterator[None]:
    """Remove the injected faults after each test, which releases the calls that they hold."""
    # Asked for first, so that an app that lasts for one test ends after this fixture.
    apps = [request.getfixturevalue(fixture) for fixture in ("app", "fast_app") if fixture in request.fixturenames]
    yield
    for one in apps:
        one.emulator.remove_faults()


@pytest.fixture(autouse=True)
def _fail_after_a_runtime_error(request: pytest.FixtureRequest) -> Iterator[None]:
    """A wrong path in a definition fails the test, also in a machine at which the test does not look, such as the keeper."""
    apps = [request.getfixturevalue(fixture) for fixture in ("app", "fast_app", "first_app") if fixture in request.fixturenames]
    yield
    for one in apps:
        assert one.emulator.take_runtime_errors() == [], "a state machine does not fit its data, in this test or in an earlier one"


@pytest.fixture
def small(name: Callable[[str], str]) -> Callable[..., seed.StackBuilder]:
    """Makes a small stack and writes its state: a queue and a role with their policies, a table, and two parameters."""

    def make(app: App, title: str = "", **fields: object) -> seed.StackBuilder:
        stack = seed.StackBuilder(app.emulator, title or name("Small"))
        seed.queue(stack, "Jobs")
        seed.queue_policy(stack, "JobsPolicy", "Jobs")
        seed.table(stack, "Carts")
        seed.role(stack, "Role")
        seed.policy(stack, "Policy", "Role")
        seed.parameter(stack, "First")
        seed.parameter(stack, "Second", needs=["First"])
        stack.write(**fields)
        return stack

    return make
