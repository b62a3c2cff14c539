"""How long a Wait state lasts on an emulator with a wait scale."""

from __future__ import annotations

# Seconds for which a loop runs at the full speed of the scale.
_HASTE = 20


def scaled(seconds: float, scale: float, looping: float) -> float:
    """`looping`: the seconds since the execution first entered this state.

    A loop that lasts waits for the clock, which no scale changes, so it slows down. Otherwise the keeper of each refused request would
    invoke its function 35 times in five minutes, and take more processor time than two teardowns.
    """
    return max(seconds * scale, min(seconds, (looping - _HASTE) / 2))
