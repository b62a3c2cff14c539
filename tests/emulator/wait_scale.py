"""How long a Wait state lasts on an emulator with a wait scale."""

from __future__ import annotations

import time

# Seconds. The planner waits in whole seconds, so after a shorter wait it would only ask for the same wait again.
_SHORTEST = 1


def scaled(seconds: float, scale: float, looping: float) -> float:
    """`looping`: the seconds since the execution first entered this state.

    A loop that lasts waits for the clock, which no scale changes, so it slows down. Otherwise the keeper of each refused request would
    invoke its function 35 times in five minutes, and take more processor time than two teardowns.
    """
    return min(seconds, max(seconds * scale, looping / 2, _SHORTEST))


class Scale:
    """The strict engine's factor, and when each execution first entered each Wait state."""

    def __init__(self, factor: float) -> None:
        self.start_again(factor)

    def start_again(self, factor: float) -> None:
        self.factor = factor
        self._first_entered: dict[tuple[str, str], float] = {}

    def duration(self, execution: str, state: str, seconds: float) -> float:
        now = time.monotonic()
        return scaled(seconds, self.factor, now - self._first_entered.setdefault((execution, state), now))
