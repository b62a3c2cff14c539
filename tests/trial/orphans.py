"""Orphans that an older version has listed, and for which its sweep has called a person."""

from __future__ import annotations

import re
from pathlib import Path

from reader import Reader, expect
from story import wait_until_idle

from app import App
from recorded_history import replay

# Histories of the real cdkd, by the names of their stacks.
HISTORIES = {"EarlierOrphanRenamed": "renamed", "EarlierOrphanFailed": "rollback-command-pushed", "EarlierOrphanSaved": "delete-key-removed"}
TIDY = "./ebb sweep 'EarlierOrphan*' --name tidy --only-leftovers --delete-retained --delete-data --yes"


class Orphans:
    """Each stack leaves a table and its key. Someone dismisses one of the tables."""

    def __init__(self, reader: Reader, older: Path) -> None:
        self.reader, self.emulator = reader, reader.emulator
        self.keys = {stack: replay(App(self.emulator, {}), history, stack) for stack, history in HISTORIES.items()}
        reader.runs(older, f"./ebb destroy {' '.join(HISTORIES)} --yes")
        reader.runs(older, "./ebb leftovers dismiss EarlierOrphanSaved --name Orders --yes")
        reader.runs(older, TIDY)
        wait_until_idle(self.emulator)
        self._expect_left(set(HISTORIES), "after the older sweep")

    def check(self, folder: Path) -> None:
        """Runs after the upgrade, with the folder of the new version."""
        expect(len(self._printed_deletes(folder, "history --failed")) == 2, "the history lacks the calls of the older sweep")
        self.reader.runs(folder, TIDY)
        self._expect_left(set(HISTORIES), "without a confirmation")
        for command in self._printed_deletes(folder, "list"):
            self.reader.runs(folder, f"./{command} --yes")
        self.reader.runs(folder, TIDY)
        self._expect_left({"EarlierOrphanSaved"}, "after the printed commands")
        expect(not self._printed_deletes(folder, "list") + self._printed_deletes(folder, "history --failed"), "a call does not end")

    def _printed_deletes(self, folder: Path, words: str) -> list[str]:
        return re.findall(r"ebb leftovers delete EarlierOrphan[^\r\n]*", self.reader.runs(folder, f"./ebb {words}"))

    def _expect_left(self, stacks: set[str], when: str) -> None:
        tables = {name for name in self.emulator.client("dynamodb").list_tables()["TableNames"] if name.startswith("EarlierOrphan")}
        expect(tables == {f"{stack}-OrdersA9B65338" for stack in stacks}, f"{when}, AWS has the tables {sorted(tables)}")
        kms = self.emulator.client("kms")
        for stack, keys in self.keys.items():
            states = [kms.describe_key(KeyId=key)["KeyMetadata"]["KeyState"] for key in keys]
            expect(("Enabled" in states) == (stack in stacks), f"{when}, the keys of {stack} are {states}")
