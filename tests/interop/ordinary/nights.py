"""`Nights`: sweeps call a person only for previews that have lost data from their states, and what the mail says ends each call."""

from __future__ import annotations

import re
from dataclasses import dataclass

from conformance import census
from emulator import until
from mails import Mailbox

from ..deployment import require
from ..histories.files import Files
from .pushes import CANCELLED, CARTS, HISTORIES, REMOVED_BUCKET, RENAMED_TABLE, push_all
from .team import Team

ORDINARY = "ordinary"
_TIDY = {"onlyLeftovers": True, "deleteRetained": True}


@dataclass
class Nights:
    team: Team
    mailbox: Mailbox

    def run(self) -> str:
        """Returns what was done."""
        push_all(self.team)
        made = self.team.existing()
        cancelled = {CANCELLED} if self.has_lost_table(made) else set()
        self.sweep("previews", {}, calls=cancelled)
        self.sweep("tidy", _TIDY, calls=cancelled, olderThan="14 days")
        # Without an age, it does what the guide's schedule does two weeks later.
        mail = self.sweep("tidy", _TIDY, calls={RENAMED_TABLE, REMOVED_BUCKET, *cancelled})
        commands = re.findall(r"^ +(ebb leftovers .*)", mail, re.MULTILINE)
        for command in commands:
            if "--verbose" in command:
                self.delete_by_hand(self.team.paste(command).out)
            else:
                self.team.paste(f"{command} --yes")
        mail = self.sweep("tidy", _TIDY, calls=set())
        morning = self.team.paste("ebb history --since 1d --failed").out
        require("could be deleted" not in mail and CANCELLED not in morning, "nothing may read like a problem", mail + morning)
        require(not (left := self.team.existing()), "only waiting keys may be left", left)
        listed = self.team.paste("ebb leftovers 'Preview-2*' --json").json["leftovers"]
        require(all(one["kind"] == "pendingDeletion" for one in listed), "only waiting keys may be listed", listed)
        return f"{len(HISTORIES)} previews with {len(made)} resources, and nothing is left after the mail's {len(commands)} commands"

    def has_lost_table(self, made: list[census.Resource]) -> bool:
        """An older cdkd loses the table for which its cancelled job was waiting. Only then does that preview need a person."""
        files = Files(self.team.account, [CANCELLED])
        known = {one.id for one in files.recorded() | files.journaled()}
        return any(one.has(f"{CANCELLED}-{CARTS.path}") and one.id not in known for one in made)

    def sweep(self, name: str, options: dict[str, bool], calls: set[str], **select: str) -> str:
        """Returns its mail, in which exactly the stacks in `calls` have to need attention."""
        app = self.team.app
        swept = app.sweep({"name": name, "confirm": name, "select": {"names": ["Preview-*"], **select}, "deleteData": True, **options})
        require(swept["status"] == "SUCCEEDED", f"the sweep {name} has failed", swept.get("cause"))
        app.wait_for_keepers()
        mail: str = until(lambda: next((one["Message"] for subject, one in self.mailbox.take().items() if name in subject), None))
        # The mail also says how to get a deleted stack back. That command is optional, so its stack needs no attention.
        mail = re.sub(r" To get (a|the) stack back.*\n +ebb leftovers .*", "", mail)
        called = set(re.findall(r"^ +ebb leftovers .*?(Preview-\d+)", mail, re.MULTILINE))
        is_quiet = "You have nothing to do" in " ".join(mail.split())
        require(called == calls and is_quiet == (not calls), f"the sweep {name} must call for {sorted(calls)}", mail)
        return mail

    def delete_by_hand(self, screen: str) -> None:
        """Deletes only what the screen names. Of the table whose create has only begun, it knows just the construct."""
        for one in self.team.existing():
            if one.id in screen or (one.has(f"{CANCELLED}-{CARTS.path}") and CARTS.path in screen):
                require(not (refusal := census.delete(self.team.account, one)), f"the delete of {one} has failed", refusal)
