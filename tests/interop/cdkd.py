"""Finds a cdkd, and runs it and other commands."""

from __future__ import annotations

import contextlib
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
from dataclasses import dataclass
from pathlib import Path

PACKAGE = "@cdkd/cli"
HOW_TO_GET = f"""To get a cdkd, run `npm install --global {PACKAGE}`, and add CDKD=cdkd to the command.
For a build of https://github.com/go-to-k/cdkd, add CDKD="node <its folder>/dist/cli.js" instead."""
# Nothing listens there. It is the endpoint of commands that need no AWS.
NOWHERE = {"AWS_ENDPOINT_URL": "http://127.0.0.1:9", "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_REGION": "us-east-1"}
# Its recordings have no subfolder.
_FIRST_RECORDED = "0.284.40"
# Seconds. In AWS, a teardown can wait an hour for the interfaces of a function, and a database takes a quarter of an hour to create.
_LONGEST = 5400
_TO_END = 1200


class FailedError(Exception):
    """A command or a check has failed. The message is for people."""


def environment(aws: dict[str, str]) -> dict[str, str]:
    """The caller's environment without its accounts, profiles and proxies, and with the variables `aws`."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("AWS_", "CDK")) and not name.lower().endswith("_proxy")}
    return kept | aws | {
        "AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.devnull, "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
        "CDK_DISABLE_CLI_TELEMETRY": "true", "NODE_NO_WARNINGS": "1",
    }


def run(command: list[str], variables: dict[str, str], folder: Path) -> str:
    """Runs a command in `folder`, and returns its standard output. After Ctrl-C, it lets the command end in order."""
    try:
        # In a session of its own, so that Ctrl-C reaches it once, and only if this program passes it on.
        with subprocess.Popen(command, cwd=folder, env=variables, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              text=True, errors="replace", start_new_session=True) as process:
            try:
                out, err = process.communicate(timeout=_LONGEST)
            finally:
                _end(process)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise FailedError(f"{shlex.join(command)}: {error}") from error
    if process.returncode:
        raise FailedError(f"{shlex.join(command)} ended with exit code {process.returncode}:\n{out}{err}")
    return out


def _end(process: subprocess.Popen[str]) -> None:
    """After SIGINT, cdkd waits for the resources that it is creating, and records them."""
    for how in (signal.SIGINT, signal.SIGKILL):
        if process.poll() is None:
            os.killpg(process.pid, how)
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.communicate(timeout=_TO_END)


@dataclass(frozen=True)
class Cdkd:
    command: list[str]
    version: str
    # Empty, so that cdkd finds no cdk.json.
    folder: Path
    # The folder of the npm package, if `find` has installed it.
    package: Path | None = None

    @staticmethod
    def find(command: str, folder: Path) -> Cdkd:
        """The cdkd that `command` starts. Without a command, this installs the newest one in `folder`."""
        try:
            # It runs in another folder than the caller.
            words = [str(Path(word).absolute()) if "/" in word and Path(word).exists() else word for word in shlex.split(command)]
            package = None if words else _install(folder / "package")
            words = words or [str(folder / "package/node_modules/.bin/cdkd")]
            return Cdkd(words, run([*words, "--version"], environment(NOWHERE), folder).strip(), folder, package)
        except (FailedError, ValueError) as error:
            raise FailedError(f"there is no cdkd. {error}\n{HOW_TO_GET}") from error

    def recordings(self, folder: Path) -> Path:
        """Where the recordings of this version belong. Those of every version stay, because users still have its stacks."""
        own = folder if self.version == _FIRST_RECORDED else folder / self.version
        own.mkdir(exist_ok=True)
        return own

    def __call__(self, variables: dict[str, str], *arguments: str) -> str:
        return run([*self.command, *arguments], variables, self.folder)


def _install(folder: Path) -> Path:
    folder.mkdir()
    npm = shutil.which("npm") or "npm"
    version = _newest_version(npm, folder)
    run([npm, "install", "--prefix", str(folder), "--ignore-scripts", "--no-audit", "--no-fund", f"{PACKAGE}@{version}"], dict(os.environ), folder)
    package = folder / "node_modules" / PACKAGE
    _check_node(package)
    return package


def _newest_version(npm: str, folder: Path) -> str:
    """cdkd has changed the name of its package before. A deprecated one gets no new schemas, so tests with it would pass for ever."""
    # The whole description, because npm prints nothing both for a missing field and for a missing version.
    answer = run([npm, "view", "--json", f"{PACKAGE}@latest"], dict(os.environ), folder)
    with contextlib.suppress(json.JSONDecodeError):
        match json.loads(answer):
            case {"deprecated": why} | [{"deprecated": why}] if why:
                raise FailedError(f"{PACKAGE} is deprecated: {why}\nName its successor in tests/interop/cdkd.py.")
            case {"version": str(version)} | [{"version": str(version)}]:
                return version
    raise FailedError(f"It is unknown whether {PACKAGE} is deprecated, because `npm view` has not described one version of it.")


def _check_node(package: Path) -> None:
    """npm only warns if Node is too old for a package. cdkd could then fail in the middle of a deployment."""
    needed = json.loads((package / "package.json").read_text(encoding="utf-8")).get("engines", {}).get("node", "")
    found = run(["node", "--version"], dict(os.environ), package).strip()
    oldest = re.fullmatch(r">= *([0-9.]+)", needed)
    if oldest and _numbers(found) < _numbers(oldest[1]):
        raise FailedError(f"The newest cdkd needs Node {oldest[1]} or newer, and this is Node {found}. Install a newer Node.")


def _numbers(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"[0-9]+", version)]
