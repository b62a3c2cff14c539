"""`python tests/mutants [NAME ...]`: breaks rules of a teardown on purpose, one at a time, and checks that a test fails.

`mutants.toml` lists the rules and the changes that break them (mutants). The changes are made in a copy of the checkout with a separate
target directory. Exit status 0 only if a test fails for every mutant that has no explanation.
"""

from __future__ import annotations

import argparse
import fcntl
import os
import re
import subprocess
import sys
import time
import tomllib
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))

from bench import Bench, Broken  # noqa: E402
from copy_of import copy_tree, link_dependencies  # noqa: E402
from features import add_package  # noqa: E402

ROOT = HERE.parents[1]
# Each crate comes after those on which it depends.
PACKAGES = ["ebb-model", "ebb-engine", "ebb-api", "ebb-testing", "ebb-render", "ebb-store", "ebb-runtime", "ebb-service", "ebb-providers",
            "ebb-worker", "ebb-github", "ebb-cli", "ebb-tests"]
FIELDS = {"name", "rule", "file", "old", "new", "test", "run", "explained"}


@dataclass(frozen=True)
class Mutant:
    """One rule and the change that breaks it."""

    name: str
    rule: str
    file: str
    old: str
    new: str
    test: str = ""
    run: str = ""
    explained: str = ""

    @property
    def command(self) -> str:
        """The Cargo command that has to fail."""
        return f"test {self.test}" if self.test else f"run {self.run}"

    @property
    def package(self) -> str:
        return self.command.split()[2]

    def applied(self, text: str) -> str:
        """The file's text with the rule broken."""
        if (found := text.count(self.old)) != 1:
            raise Broken(f"{self.file} contains the text to replace {found} times, not once; update mutants.toml")
        return text.replace(self.old, self.new)


def read(path: Path) -> list[Mutant]:
    """The mutants in the order that needs the fewest builds."""
    entries = tomllib.loads(path.read_text())["mutant"]
    for entry in entries:
        if unknown := set(entry) - FIELDS:
            sys.exit(f"{path.name}: {entry.get('name')} has unknown fields: {', '.join(sorted(unknown))}")
    mutants = [Mutant(**entry) for entry in entries]
    names = [mutant.name for mutant in mutants]
    if twice := {name for name in names if names.count(name) > 1}:
        sys.exit(f"{path.name}: named twice: {', '.join(sorted(twice))}")
    return sorted(mutants, key=lambda m: (PACKAGES.index(m.package), m.file))


def part(text: str) -> slice:
    """Every n-th mutant, so that each part has about as many of the slow ones."""
    found = re.fullmatch(r"(\d+)/(\d+)", text)
    if not found or not 1 <= int(found[1]) <= int(found[2]):
        raise argparse.ArgumentTypeError(f"write the part and the number of parts, such as 2/12, not {text}")
    return slice(int(found[1]) - 1, None, int(found[2]))


def main() -> int:
    parser = argparse.ArgumentParser(prog="make mutants", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help="only these")
    parser.add_argument("--revision", metavar="REV", help="of this commit, not of the checkout as it is")
    parser.add_argument("--check", action="store_true", help="only name them, and check that the files contain the texts to replace")
    parser.add_argument("--part", type=part, default="1/1", metavar="N/PARTS", help="only this part of them")
    arguments = parser.parse_args()
    mutants = read(HERE / "mutants.toml")
    wanted = {name for names in arguments.names for name in names.replace(",", " ").split()}
    if unknown := wanted - {mutant.name for mutant in mutants}:
        sys.exit(f"no such mutant: {', '.join(sorted(unknown))}")
    mutants = [mutant for mutant in mutants if not wanted or mutant.name in wanted][arguments.part]
    if arguments.check:
        for mutant in mutants:
            mutant.applied((ROOT / mutant.file).read_text())
            print(mutant.name)
        return 0
    if not mutants:
        sys.exit("this part has no mutant: choose fewer parts")

    target = Path(os.environ.get("CARGO_TARGET_DIR") or ROOT / "target").resolve()
    place = target / "mutants"
    # copy_tree removes every other file of its folder.
    environment = {**os.environ, "CARGO_TARGET_DIR": os.environ.get("CARGO_TARGET_DIR") or str(target)}
    for verb in ("create", "check"):
        if subprocess.run([ROOT / ".ci/folder", verb, "CARGO_TARGET_DIR", place.name], env=environment, check=False).returncode:
            return 1
    with open(place / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        copy_tree(ROOT, place / "tree", arguments.revision)
        add_package(place / "tree")
        link_dependencies(target, place / "target")
        bench = Bench(place / "tree", place / "target")
        subprocess.run([sys.executable, "-B", ROOT / ".ci/aws_client.py"], env=bench.environment, check=True)
        return run(mutants, bench)


def run(mutants: list[Mutant], bench: Bench) -> int:
    caught, survived, broken = 0, [], []
    width = max(len(mutant.name) for mutant in mutants)
    began = time.monotonic()
    for mutant in mutants:
        if mutant.command not in bench.unbroken:
            # All tests of the package run first, because the next mutant needs another build.
            bench.run_unbroken({other.command for other in mutants if other.package == mutant.package})
        since = time.monotonic()
        try:
            noticed = bench.noticed(mutant)
        except Broken as why:
            broken.append(mutant.name)
            word, noticed = "BROKEN", str(why)
        else:
            if noticed:
                caught += 1
            elif not mutant.explained:
                survived.append(mutant.name)
            word = "caught" if noticed else "explained" if mutant.explained else "SURVIVED"
        text = noticed or mutant.explained or f"{mutant.rule} ({mutant.file}; cargo {mutant.command})"
        print(f"{word:<9} {mutant.name:<{width}} {time.monotonic() - since:>5.0f} s  {text}", flush=True)
    if broken:
        print(f"\ncould not be tested: {', '.join(broken)}")
    if survived:
        print(f"\nno test fails for: {', '.join(survived)}")
    print(f"\n{(time.monotonic() - began) / 60:.1f} min")
    print(f"{len(mutants)} mutants, {caught} caught, {len(survived)} survived")
    return 1 if survived or broken else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
