"""`Command`: runs the command `ebb` against an emulator, in a pipe or on a terminal. It has nothing of the environment of the tests."""

from __future__ import annotations

import fcntl
import json
import os
import pty
import re
import select
import struct
import subprocess
import termios
import time
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from .certificates import one_certificate

_CONTROL = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]")


@dataclass(frozen=True)
class Ran:
    code: int
    out: str
    err: str

    @property
    def json(self) -> Any:
        return json.loads(self.out)

    def command(self, effect: str) -> str:
        """The command that is printed below a line that begins with `effect`."""
        lines = (self.out + self.err).splitlines()
        return next(lines[n + 1].strip() for n, line in enumerate(lines) if line.startswith(effect))


@dataclass(frozen=True)
class Command:
    """`variables` with the value `None` are not set."""

    program: Path
    endpoint: str
    home: Path
    variables: dict[str, str | None] = field(default_factory=dict)

    def having(self, **variables: str | None) -> Command:
        return replace(self, variables=self.variables | variables)

    def environment(self) -> dict[str, str]:
        usual = {"PATH": f"{self.program.parent}:/usr/bin:/bin", "HOME": str(self.home), "LANG": "C.UTF-8", "TERM": "xterm",
                 "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_REGION": "us-east-1"}
        # No test may reach anything but the emulator.
        fixed = {"AWS_ENDPOINT_URL": self.endpoint, "AWS_EC2_METADATA_DISABLED": "true"}
        return {name: value for name, value in {**usual, **one_certificate(), **self.variables, **fixed}.items() if value is not None}

    def __call__(self, *arguments: str) -> Ran:
        return self._run([str(self.program), *arguments])

    def shell(self, line: str) -> Ran:
        """Run a command as a person does who pastes it."""
        return self._run(["/bin/sh", "-c", line])

    def on_terminal(self, *arguments: str) -> Terminal:
        return Terminal([str(self.program), *arguments], self.environment())

    def _run(self, words: list[str]) -> Ran:
        ran = subprocess.run(words, env=self.environment(), cwd=self.home, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                             timeout=600, check=False)
        print(f"$ {' '.join(words)}\n{ran.stdout}{ran.stderr}")
        return Ran(ran.returncode, ran.stdout, ran.stderr)


class Terminal:
    """A process on a terminal of 100 columns. `raw` is everything that it has written."""

    def __init__(self, words: list[str], environment: dict[str, str]) -> None:
        self._own, other = pty.openpty()
        fcntl.ioctl(other, termios.TIOCSWINSZ, struct.pack("HHHH", 40, 100, 0, 0))
        # Only a controlling terminal turns Ctrl-C into a signal.
        self._process = subprocess.Popen(words, env=environment, stdin=other, stdout=other, stderr=other, start_new_session=True,
                                         preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0))
        os.close(other)
        self.raw = b""

    def __enter__(self) -> Terminal:
        return self

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        self._process.wait()
        os.close(self._own)
        print(self.text)

    @property
    def text(self) -> str:
        return _CONTROL.sub("", self.raw.decode(errors="replace")).replace("\r\n", "\n")

    def shows(self, text: str) -> None:
        while text not in self.text:
            assert self._read(), f"it has ended without {text!r}"

    def type(self, keys: str) -> None:
        os.write(self._own, keys.encode())

    def answer(self, question: re.Pattern[str]) -> Ran:
        """Like `end`. Whenever the text ends with the question, this types the question's first group."""
        answered = 0
        while self._read():
            if asked := question.search(self.text, answered):
                answered = asked.end()
                self.type(f"{asked[1]}\n")
        return self.end()

    def end(self) -> Ran:
        while self._read():
            pass
        return Ran(self._process.wait(), self.text, "")

    def _read(self) -> bool:
        until = time.monotonic() + 300
        while not select.select([self._own], [], [], 1)[0]:
            assert time.monotonic() < until, "it writes nothing"
        try:
            read = os.read(self._own, 65536)
        except OSError:  # Linux says so when the process has ended
            return False
        self.raw += read
        return bool(read)
