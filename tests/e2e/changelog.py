"""The newest version in CHANGELOG.md."""

from __future__ import annotations

import re

from app import ROOT

CHANGELOG = (ROOT / "CHANGELOG.md").read_text()
NEWEST = re.findall(r"^## (.+)$", CHANGELOG, re.MULTILINE)[0]
