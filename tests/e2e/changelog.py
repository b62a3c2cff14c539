"""The versions in CHANGELOG.md, from the newest to the oldest."""

from __future__ import annotations

import re

from app import ROOT

NEWEST, *RELEASED = re.findall(r"^## (.+)$", (ROOT / "CHANGELOG.md").read_text(), re.MULTILINE)
