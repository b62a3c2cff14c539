"""Finds the stacks of previews in `ebb list`."""

from __future__ import annotations

from dataclasses import dataclass

from ..command import Json, message_of, run
from ..inputs import Inputs
from .patterns import Patterns


class NotListed(Exception):
    """Ebb has not said which stacks exist."""

    def __init__(self, output: Json) -> None:
        super().__init__(f"Ebb cannot list the stacks: {message_of(output)}")
        self.result = str(output.get("result", "Error"))


@dataclass(frozen=True)
class Lock:
    holder: str
    # False if Ebb cannot read it. Only a person removes such a lock.
    expires: bool
    is_of_ebb: bool = False


@dataclass(frozen=True)
class Keep:
    # None if Ebb cannot read it. Such a keep never expires.
    until: float | None
    who: str


@dataclass(frozen=True)
class Stack:
    """A stack in one region. The times are in seconds since 1970."""

    name: str
    region: str
    # The pull requests whose patterns it fits.
    numbers: frozenset[int]
    last_push_at: float | None = None
    lock: Lock | None = None
    keep: Keep | None = None

    def __str__(self) -> str:
        return f"{self.name} ({self.region or 'unknown region'})"


def list_stacks(patterns: Patterns, number: int | None, inputs: Inputs) -> list[Stack]:
    """The stacks that fit the patterns with this number, or with any."""
    ended = run(["list", "--json", *inputs.place_flags(), "--", *patterns.search_words(number)], inputs, is_quiet=True)
    if ended.code or "stacks" not in ended.outputs[0]:
        raise NotListed(ended.outputs[0])
    stacks = read_stacks(ended.outputs[0], patterns)
    return [stack for stack in stacks if number is None or number in stack.numbers]


def read_stacks(listing: Json, patterns: Patterns) -> list[Stack]:
    entries = list(listing["stacks"])
    for other in listing.get("otherLocks", []):
        # A first deployment has only its lock at first. Ebb locks a stack that is gone only to delete its leftovers.
        if not other["lock"]["isOfEbb"]:
            entries.append({"stack": other["stack"], "region": other["region"], "status": [{"is": "locked", "lock": other["lock"]}]})
    stacks = [_read_stack(entry, patterns) for entry in entries]
    return [stack for stack in stacks if stack.numbers]


def _read_stack(entry: Json, patterns: Patterns) -> Stack:
    name = entry["stack"]
    status = {one["is"]: one for one in entry["status"]}
    lock = None
    if "locked" in status:
        held = status["locked"]["lock"]
        lock = Lock(held["owner"], expires=held["isExpired"] or "expiresAt" in held, is_of_ebb=held["isOfEbb"])
    keep = None
    if "kept" in status:
        kept = status["kept"].get("kept") or {}
        keep = Keep(_seconds(kept.get("until")), kept.get("who", ""))
    return Stack(name, entry["region"], patterns.numbers(root_of(name)), _seconds(entry.get("lastPushAt")), lock, keep)


def root_of(name: str) -> str:
    """cdkd calls a nested stack `Parent~Child`. Patterns and sweeps go by the outermost parent, also if that is gone."""
    return name.partition("~")[0]


def _seconds(milliseconds: int | None) -> float | None:
    return None if milliseconds is None else milliseconds / 1000
