"""Finds a cdkd, and runs it so that it reaches only the emulator."""

from __future__ import annotations

import os
import shlex
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

PACKAGE = "@go-to-k/cdkd"
HOW_TO_GET = f"""To get a cdkd, run `npm install --global {PACKAGE}`, then `make interop CDKD=cdkd`.
For a build of https://github.com/go-to-k/cdkd, run `make interop CDKD="node <its folder>/dist/cli.js"`."""
# Nothing listens there. It is the endpoint of commands that need no AWS.
NOWHERE = {"AWS_ENDPOINT_URL": "http://127.0.0.1:9", "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_REGION": "us-east-1"}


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
    """Runs a command in `folder`, and returns what it prints."""
    try:
        done = subprocess.run(command, cwd=folder, env=variables, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=900, check=False)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise FailedError(f"{shlex.join(command)}: {error}") from error
    if done.returncode:
        raise FailedError(f"{shlex.join(command)} ended with exit code {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


@dataclass(frozen=True)
class Cdkd:
    command: list[str]
    version: str
    # Empty, so that cdkd finds no cdk.json.
    folder: Path

    @staticmethod
    def find(command: str, folder: Path) -> Cdkd:
        """The cdkd that `command` starts. Without a command, this installs the newest one in `folder`."""
        try:
            # It runs in another folder than the caller.
            words = [str(Path(word).absolute()) if "/" in word and Path(word).exists() else word for word in shlex.split(command)]
            words = words or [_install(folder / "package")]
            return Cdkd(words, run([*words, "--version"], environment(NOWHERE), folder).strip(), folder)
        except (FailedError, ValueError) as error:
            raise FailedError(f"there is no cdkd. {error}\n{HOW_TO_GET}") from error

    def __call__(self, aws: dict[str, str], *arguments: str) -> str:
        return run([*self.command, *arguments], environment(aws), self.folder)


def _install(folder: Path) -> str:
    folder.mkdir()
    npm = shutil.which("npm") or "npm"
    run([npm, "install", "--prefix", str(folder), "--ignore-scripts", "--no-audit", "--no-fund", f"{PACKAGE}@latest"], dict(os.environ), folder)
    return str(folder / "node_modules/.bin/cdkd")
