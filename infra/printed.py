"""Commands for a person to paste. Another terminal can have another default region, and so another Ebb."""

from __future__ import annotations

import os
import shlex


def command(app: str, *words: str) -> str:
    """A line of its own, with the profile, the region and the name of this installation."""
    place = {name: os.environ.get(name) for name in ("AWS_PROFILE", "AWS_REGION")} | {"APP": None if app == "ebb" else app}
    variables = [f"{name}={shlex.quote(value)}" for name, value in place.items() if value]
    return "\n  " + " ".join([*variables, shlex.join(words)])
