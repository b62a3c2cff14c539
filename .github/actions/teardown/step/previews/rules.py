"""Decides whether a preview may be deleted. It calls neither Ebb nor GitHub, and has no clock."""

from __future__ import annotations

import time

from .github import PullRequest
from .listing import Stack
from .verdict import Verdict, failed

OPEN = Verdict("open", "stays: its pull request is open")
# GitHub ends a job after six hours, so a deployment that was running at the close is over by then.
_LATEST_PUSH_AFTER_CLOSE = 6 * 3600
# A sweep counts an age in whole minutes, and by AWS's clock, which may be a little behind that of the runner.
_CLOCK_MARGIN = 10
SHORTEST_AGE = 60 + _CLOCK_MARGIN


def reason_to_stay(stacks: list[Stack], pull: PullRequest, *, is_close: bool) -> Verdict | None:
    """Why the whole preview stays. None if a sweep may take its `own_stacks`."""
    if pull.closed_at is None:
        return OPEN
    if kept := reason_of_keep(stacks):
        return kept
    if locked := _reason_of_lock(stacks, is_close=is_close):
        return locked
    if not own_stacks(stacks):
        return failed("Refused", ambiguities(stacks))
    return _reason_of_dates(own_stacks(stacks), pull.opened_at, pull.closed_at)


def own_stacks(stacks: list[Stack]) -> list[Stack]:
    """A stack that fits two numbers may be that of the other pull request."""
    return [stack for stack in stacks if len(stack.numbers) == 1]


def ambiguities(stacks: list[Stack]) -> str:
    """A sentence for each stack that fits two numbers."""
    sentences = []
    for stack in stacks:
        if len(stack.numbers) > 1:
            numbers = " and ".join(map(str, sorted(stack.numbers)))
            sentences.append(f"{stack} fits the pull requests {numbers}. Narrow the patterns, or delete it with ebb destroy.")
    return " ".join(sentences)


def reason_of_keep(stacks: list[Stack]) -> Verdict | None:
    longest = None
    latest_end = 0.0
    for stack in stacks:
        if stack.keep is None:
            continue
        if stack.keep.until is None:
            return failed("Refused", f"Ebb cannot read the keep of {stack}, so that never expires. Remove it with ebb release.")
        if stack.keep.until > latest_end:
            latest_end = stack.keep.until
            longest = f"{stack} is kept by {stack.keep.who or 'someone'}"
    if longest is None:
        return None
    # As on Ebb's screens, a keep that expires at midnight ends at 23:59. The next day's date would read as one more day.
    until = in_words(latest_end - 1 if latest_end % 86400 == 0 else latest_end)
    return Verdict("kept", f"is kept until {until}", f"{longest}, so the whole preview stays. The first run after that deletes it.", "notice")


def _reason_of_lock(stacks: list[Stack], *, is_close: bool) -> Verdict | None:
    """A running deployment can begin to need any stack of its preview."""
    for stack in stacks:
        if stack.lock and not stack.lock.expires:
            return failed("LockHeld", f"The lock of {stack} never expires. If no deployment runs, remove it with ebb unlock.")
    for stack in stacks:
        if stack.lock:
            holder = "A teardown of Ebb" if stack.lock.is_of_ebb else stack.lock.holder or "Someone"
            return busy(f"{holder} holds the lock of {stack}", is_close=is_close)
    return None


def busy(cause: str, *, is_close: bool) -> Verdict:
    """A close has waited in vain. A run for all previews does not wait, and the next one comes by itself."""
    if is_close:
        return failed("LockHeld", f"{cause}, so no stack was deleted. Run the job again when that has ended.")
    return Verdict("busy", "is skipped: it is being changed", f"{cause}. The next run tries again.", "warning")


def _reason_of_dates(stacks: list[Stack], opened_at: float, closed_at: float) -> Verdict | None:
    doubt = None
    for stack in stacks:
        if stack.last_push_at is None:
            return failed("Refused", f"Ebb does not say when {stack} was last deployed. Run ebb list, which says what is wrong with its state.")
        deployed = f"{stack} was last deployed on {in_words(stack.last_push_at)}"
        if stack.last_push_at < opened_at:
            doubt = f"{deployed}, before the pull request was opened. It may be another repository's."
        elif stack.last_push_at > closed_at + _LATEST_PUSH_AFTER_CLOSE:
            doubt = f"{deployed}, more than six hours after the close. Someone may want it, or it is another repository's."
    if doubt is None:
        return None
    return Verdict("doubtful", "stays: its dates do not fit", f"{doubt} If no one needs the preview, delete it with ebb destroy.", "warning")


def age_in_minutes(stacks: list[Stack], now: float) -> int:
    """The greatest age that all these stacks have. A sweep with it takes them, but spares one that is deployed from now on.

    It is below 1, which no sweep takes, until the last deployment is `SHORTEST_AGE` seconds old.
    """
    return int((now - _CLOCK_MARGIN - last_push_at(stacks)) // 60)


def last_push_at(stacks: list[Stack]) -> float:
    return max(stack.last_push_at or 0 for stack in stacks)


def in_words(seconds: float) -> str:
    at = time.gmtime(seconds)
    return f"{at.tm_mday} {time.strftime('%b %Y at %H:%M', at)} UTC"
