"""What the templates of this version declare. `make templates` writes interface.json from them."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

_DECLARED = json.loads(Path(__file__).with_name("interface.json").read_text(encoding="utf-8"))

VERSION: str = _DECLARED["version"]
PROTOCOL: int = _DECLARED["protocol"]
# Each question to the function {app}-query has these members.
CALLER = {"protocol": PROTOCOL, "version": VERSION}
# For "template" and "target-role": the rules of each parameter, by its name.
PARAMETERS: dict[str, dict[str, dict[str, Any]]] = _DECLARED["parameters"]
