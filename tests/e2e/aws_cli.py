"""The AWS CLI of the tests' packages, in a process that has loaded it already. A command then takes a fraction of the time."""

from __future__ import annotations

import contextlib
import gc
import json
import os
import select
import signal
import socket
import subprocess
import sys
import tempfile
import traceback
from collections.abc import Iterator
from pathlib import Path

# The command `aws`: it gives its files, arguments and environment to the process, and ends with the exit code of the CLI.
COMMAND = """#!{python} -IS
import json, os, socket, sys
with socket.socket(socket.AF_UNIX) as call:
    call.connect({address!r})
    socket.send_fds(call, [b"\\n"], [0, 1, 2])
    call.sendall(json.dumps([sys.argv[1:], dict(os.environ), os.getcwd()]).encode())
    call.shutdown(socket.SHUT_WR)
    sys.exit((call.recv(1) or b"\\xff")[0])
"""


@contextlib.contextmanager
def aws_cli() -> Iterator[str]:
    """A folder for PATH with the commands `aws` and `python3`. The `python3` of pyenv would put its own `aws` first."""
    with tempfile.TemporaryDirectory() as folder:
        for name, text in (("aws", COMMAND.format(python=sys.executable, address=f"{folder}/socket")),
                           ("python3", f'#!/bin/sh\nexec "{Path(sys.executable).resolve()}" "$@"\n')):
            (Path(folder) / name).write_text(text)
            (Path(folder) / name).chmod(0o755)
        with subprocess.Popen([sys.executable, "-B", __file__, folder], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
            assert process.stdout and process.stdout.readline(), "the AWS CLI cannot be loaded (see above)"
            yield folder


def serve(folder: str) -> None:
    """Runs each command in a copy of this process, until the standard input ends."""
    from awscli import clidriver, handlers  # noqa: F401
    from awscli.customizations.overridesslcommonname import SSL_COMMON_NAMES

    from aws_models import preload

    # Version 1 sends the commands of SQS, RDS and some other services to AWS, whatever AWS_ENDPOINT_URL says.
    SSL_COMMON_NAMES.clear()
    preload()
    gc.disable()  # or each copy would search all these objects for garbage, and so copy their memory
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    with socket.socket(socket.AF_UNIX) as server:
        server.bind(f"{folder}/socket")
        server.listen()
        print("ready", flush=True)
        while sys.stdin not in select.select([server, sys.stdin], [], [])[0]:
            call, _ = server.accept()
            if os.fork() == 0:
                code = 255
                try:
                    enter(call)
                    code = clidriver.main()
                except BaseException:
                    traceback.print_exc()
                sys.stdout.flush()
                sys.stderr.flush()
                call.sendall(bytes([code]))
                os._exit(0)
            call.close()


def enter(call: socket.socket) -> None:
    """Takes over the files, arguments, environment and directory of the command."""
    for number, file in enumerate(socket.recv_fds(call, 1, 3)[1]):
        os.dup2(file, number)
    arguments, environment, directory = json.loads(call.makefile("rb").read())
    data = os.environ["AWS_DATA_PATH"]  # awscli sets it when it is loaded
    os.environ.clear()
    os.environ.update(environment, AWS_DATA_PATH=data)
    os.chdir(directory)
    sys.argv = ["aws", *arguments]


if __name__ == "__main__":
    serve(sys.argv[1])
