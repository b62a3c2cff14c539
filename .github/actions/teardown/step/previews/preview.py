"""Deletes one preview, if its pull request is closed.

The order matters. The action lists the stacks, then asks GitHub, and then at once starts a sweep of exactly these stacks, with the
age that they have. So whatever a reopened pull request deploys is newer than the list, and the sweep spares it. After each wait,
the action lists and asks again. The sweep itself waits for no lock, because it would then delete on an old answer.
"""

from __future__ import annotations

import time
from dataclasses import dataclass, replace

from ..command import run
from ..inputs import Inputs
from . import github, rules
from .listing import NotListed, Stack, list_stacks, root_of
from .patterns import Patterns
from .swept import Swept
from .verdict import Verdict, failed

_LONGEST_PAUSE = 30


@dataclass
class Preview:
    number: int
    # The stacks that were judged last.
    stacks: list[Stack]
    patterns: Patterns
    inputs: Inputs
    # Whether the close of this pull request has started the job.
    is_close: bool

    def delete(self) -> Verdict:
        try:
            # Most previews of a night are open, and GitHub answers faster than `ebb list`.
            if not self.is_close and github.ask(self.number).closed_at is None:
                return rules.OPEN
            return self._judge_and_sweep()
        except github.NoAnswer as error:
            return failed("Error", str(error))
        except NotListed as error:
            return failed(error.result, str(error))

    def _judge_and_sweep(self) -> Verdict:
        deadline = time.monotonic() + (self.inputs.lock_wait_seconds() if self.is_close else 0)
        has_let_age = False
        while True:
            self.stacks = self._list_when_unlocked(deadline)
            if not self.stacks:
                return self._gone()
            if stays := rules.reason_to_stay(self.stacks, github.ask(self.number), is_close=self.is_close):
                return stays
            own = rules.own_stacks(self.stacks)
            minutes = rules.age_in_minutes(own, time.time())
            if minutes >= 1:
                return self._sweep(own, minutes)
            pause = rules.last_push_at(own) + rules.SHORTEST_AGE - time.time()
            if has_let_age or pause > 2 * rules.SHORTEST_AGE:
                return rules.busy(f"A stack was deployed on {rules.in_words(rules.last_push_at(own))}", is_close=self.is_close)
            print(f"The preview of pull request {self.number} was deployed just now. Waiting for {pause:.0f} seconds.", flush=True)
            time.sleep(max(pause, 0) + 1)
            has_let_age = True

    def _list_when_unlocked(self, deadline: float) -> list[Stack]:
        pause = 1.0
        while True:
            stacks = self._list()
            is_locked = any(stack.lock for stack in stacks)
            is_kept = any(stack.keep for stack in stacks)
            left = deadline - time.monotonic()
            if not is_locked or is_kept or left <= 0:
                return stacks
            print(f"Waiting for a lock in the preview of pull request {self.number}.", flush=True)
            time.sleep(min(pause, left))
            pause = min(2 * pause, _LONGEST_PAUSE)

    def _list(self) -> list[Stack]:
        return list_stacks(self.patterns, self.number, self.inputs)

    def _gone(self) -> Verdict:
        if self.is_close and not self.inputs.is_on("if-exists"):
            return replace(failed("StackNotFound", "No stack fits the patterns with this number."), headline="has no stack")
        return Verdict("gone", "has nothing to delete")

    def _sweep(self, stacks: list[Stack], minutes: int) -> Verdict:
        is_dry_run = self.inputs.is_on("dry-run")
        flags = [f"--name=pull-request-{self.number}", f"--older-than={minutes}min", *self.inputs.option_flags(), *self.inputs.place_flags()]
        names = sorted({root_of(stack.name) for stack in stacks})
        ended = run(["sweep", "--dry-run" if is_dry_run else "--yes", "--json", *flags, "--", *names], self.inputs)
        swept = Swept(self.stacks, ended.code, ended.outputs[0])
        try:
            # A sweep also succeeds if it has spared a stack, so only a new list shows that the preview is gone.
            verdict = swept.as_planned() if is_dry_run else swept.as_found(self._list(), is_reopened=self._is_reopened())
        except NotListed as error:
            verdict = replace(failed(error.result, str(error)), headline="may not be deleted")
        return replace(verdict, sweep=swept.output)

    def _is_reopened(self) -> bool:
        try:
            return github.ask(self.number).closed_at is None
        except github.NoAnswer:
            # This answer would decide no delete, and the result of the sweep helps more than its error.
            return False
