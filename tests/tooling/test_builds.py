"""What the commands that compile run and say. Cargo and Python are stand-ins."""

import os
import re

import pytest
from scripts import run, script

WARNING = "warning: RUSTC_WRAPPER=sccache switches the trimming of the AWS clients off."


@pytest.fixture
def user(tmp_path):
    for tool in ("cargo", "rustc", "rustfmt", "rustup", "python"):
        script(tmp_path / "bin" / tool, f'[ "$1" != --version ] || exec echo {tool} 9.0.0\necho "ran {tool} $*"\n[ "$1" != "$FAILS" ]')
    own = {"PATH": f"{tmp_path}/bin:{os.environ['PATH']}", "EBB_VENV": str(tmp_path), "CARGO_TARGET_DIR": str(tmp_path / "target")}
    own |= dict.fromkeys(("EBB_WRAPPER_CHECKED", "EBB_PROFILE", "EBB_PREBUILT"), "")
    return lambda command, **variables: run("env", "-u", "RUSTC_WRAPPER", *command.split(), **own, **variables)


@pytest.mark.parametrize("command", ["make demo", "make unit", "make lint test build", "infra/build", "EBB_PROFILE=dev infra/build",
                                     "make release EBB_PROFILE=dev", ".ci/run lint build"])
def test_a_foreign_wrapper_gets_one_warning(user, command):
    done = user(f"RUSTC_WRAPPER=sccache {command}")
    assert (done.returncode, done.stderr.count(WARNING)) == (0, 1), done.stderr
    assert "unset RUSTC_WRAPPER" in done.stderr and "trims" not in done.stdout
    done = user(command)
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.parametrize("command", ["make", "make setup", "make release"])
def test_a_command_that_never_trims_does_not_warn(user, command):
    done = user(f"RUSTC_WRAPPER=sccache {command}")
    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.parametrize("command", ["make build", "infra/build", "RUSTC_WRAPPER=.ci/rustc infra/build"])
def test_a_build_with_ebbs_wrapper_announces_trimmed_clients(user, command):
    done = user(command)
    assert "this build trims the AWS clients" in done.stdout and done.stderr == ""


def test_check_runs_the_linters_and_the_build_and_rust_tests_of_make_test(user):
    def ran(done):
        assert done.returncode == 0, done.stderr
        return [line for line in done.stdout.splitlines() if line.startswith("ran ") and "-m pip" not in line]

    *lint_and_build, tier = ran(user("make lint test"))
    options = re.search(r"suite quick +(.+?) +\S+/python ", tier)[1]
    assert ran(user("make check")) == [*lint_and_build, f"ran cargo test {options} --quiet"]


def test_the_demo_and_the_quick_tests_share_a_build_and_the_slow_tests_have_an_optimised_one(user):
    def options(command):
        return set(re.findall(r"--config=[\w./]+", user(f"make --dry-run {command}").stdout))

    for command in ("demo", "test", "e2e", "unit", "chaos"):
        assert (options(command), options(f"{command} EBB_BUILD=--config=ci")) == (set(), {"--config=ci"})
    assert options("test-slow") == options("soak") == {"--config=.ci/optimised.toml"}


@pytest.mark.parametrize("verb", ["clippy", "test"])
def test_check_fails_with_a_linter_or_a_test(user, verb):
    done = user("make check", FAILS=verb)
    assert done.returncode != 0 and done.stdout.splitlines()[-1].startswith(f"ran cargo {verb}")
