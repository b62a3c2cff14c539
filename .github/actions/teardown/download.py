"""Downloads `ebb` into $RUNNER_TEMP/ebb/bin: the one that the installation serves, or else the release that belongs to this action.
Sets the output `downloaded` if that has worked, and `served` for the installation's.

The command runs with the job's rights in AWS. So a file becomes executable only after it is verified: against the installation's
checksum, or against the checksum and the attestation of the release. In every other case the action builds the command.
"""

from __future__ import annotations

import hashlib
import os
import platform
import re
import shutil
import subprocess
import sys
import tempfile
import urllib.request
from http.client import HTTPException
from pathlib import Path
from urllib.error import HTTPError

# Python does not look beside this script if the job has set PYTHONSAFEPATH.
sys.path.insert(0, str(Path(__file__).resolve().parent))

from step.inputs import InputError, Inputs
from step.report import annotate

ROOT = Path(__file__).resolve().parents[3]
SYSTEMS = {"Linux": "linux", "Darwin": "macos"}
PROCESSORS = {"x86_64": "x86_64", "aarch64": "arm64", "arm64": "arm64"}
SUMS = "SHA256SUMS-all"


class NoFile(Exception):
    """There is no file for this version and this runner, or the job may not read it."""


class NotVerified(Exception):
    """There is a file, and it must not run."""


def main() -> None:
    folder = Path(os.environ["RUNNER_TEMP"], "ebb/bin")
    folder.mkdir(parents=True, exist_ok=True)
    for source, download, outputs in (("installation's", from_installation, "downloaded=true\nserved=true\n"),
                                      ("released", from_release, "downloaded=true\n")):
        try:
            with tempfile.TemporaryDirectory(dir=folder.parent) as unverified:
                path = Path(unverified, "ebb")
                url = download(path)
                path.chmod(0o755)
                # A runner with an older C library cannot start it.
                subprocess.run([path, "--version"], stdout=subprocess.DEVNULL, timeout=60, check=True)
                path.replace(folder / "ebb")
        except NoFile as why:
            print(f"The {source} ebb is not used: " + " ".join(str(why).split()))
        except (NotVerified, OSError, HTTPException, subprocess.SubprocessError) as why:
            annotate("warning", f"The {source} ebb is not used: {why}")
        else:
            print(f"Downloaded and verified {url}")
            with Path(os.environ["GITHUB_OUTPUT"]).open("a", encoding="utf-8") as file:
                file.write(outputs)
            return
    print("The action builds ebb, unless it has a cache.")


def from_installation(path: Path) -> str:
    """Writes the verified file to `path`, and returns its URL. The sum comes from a function of Ebb's stack, and not from the bucket."""
    try:
        inputs = Inputs(os.environ["EBB_INPUTS"])
    except InputError as error:
        raise NoFile("an input is wrong") from error
    if inputs.text("app-account"):
        raise NoFile("Ebb is in another account")
    if (platform.system(), platform.machine()) != ("Linux", "x86_64"):
        raise NoFile("it is for Linux on x86-64")
    region = [f"--region={inputs.text('app-region')}"] if inputs.text("app-region") else []
    app = inputs.text("app-name") or os.environ.get("EBB_APP") or "ebb"
    served = aws("lambda", "get-function-configuration", f"--function-name={app}-query", "--query=Environment.Variables.EBB_COMMAND",
                 "--output=text", *region)
    url, _, expected = served.strip().partition(" ")
    if not url.startswith("s3://"):
        raise NoFile("this installation serves none")
    aws("s3", "cp", "--only-show-errors", url, str(path), *region)
    if hashlib.sha256(path.read_bytes()).hexdigest() != expected:
        raise NotVerified(f"someone has replaced {url}: its checksum is not the one in Ebb's stack. Deploy Ebb again")
    return url


def aws(*arguments: str) -> str:
    if not shutil.which("aws"):
        raise NoFile("the runner has no AWS CLI")
    done = subprocess.run(["aws", *arguments], capture_output=True, text=True, timeout=300, check=False)
    if done.returncode:
        raise NoFile(done.stderr)
    return done.stdout


def from_release(path: Path) -> str:
    """Writes the verified file to `path`, and returns its URL."""
    repository = os.environ.get("EBB_REPOSITORY")
    system, processor = SYSTEMS.get(platform.system()), PROCESSORS.get(platform.machine())
    if not repository:
        raise NoFile("the action is a part of the job's own checkout")
    if not system or not processor:
        raise NoFile("no release has it for this runner")
    tag = "v" + re.findall(r'^version = "(.+)"', (ROOT / "Cargo.toml").read_text(encoding="utf-8"), re.MULTILINE)[0]
    release, name = f"{os.environ['GITHUB_SERVER_URL']}/{repository}/releases/download/{tag}", f"ebb-{system}-{processor}"
    sums, program = read(f"{release}/{SUMS}"), read(f"{release}/{name}")
    if f"{hashlib.sha256(program).hexdigest()}  bin/{name}".encode() not in sums.splitlines():
        raise NotVerified(f"the checksum of {name} is not the one in {SUMS}")
    path.write_bytes(program)
    verify(path, repository, tag)
    return f"{release}/{name}"


def read(url: str) -> bytes:
    try:
        with urllib.request.urlopen(url, timeout=60) as answer:
            return bytes(answer.read())
    except HTTPError as error:
        if error.code == 404:
            raise NoFile(f"{url} does not exist") from error
        raise


def verify(path: Path, repository: str, tag: str) -> None:
    """Who can replace a file of a release can replace its checksum, too, but cannot sign as the workflow.

    An action that is pinned to a commit runs only what was built from that commit. https://cli.github.com/manual/gh_attestation_verify
    """
    ref = os.environ.get("EBB_REF", "")
    source = ["--source-digest", ref] if re.fullmatch(r"[0-9a-f]{40}", ref) else ["--source-ref", f"refs/tags/{tag}"]
    signer = ["--repo", repository, "--signer-workflow", f"{repository}/.github/workflows/release.yml"]
    done = subprocess.run(["gh", "attestation", "verify", str(path), *signer, *source], capture_output=True, text=True, timeout=300, check=False)
    if done.returncode:
        raise NotVerified(f"no attestation says that {repository} has built {path.name} from {source[1]}: {done.stderr}")


if __name__ == "__main__":
    main()
