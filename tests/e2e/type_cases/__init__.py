"""How to create a resource of each type on the emulator, and how to check with its service whether it exists."""

from __future__ import annotations

from . import api, containers, databases, edge, functions, iam, messaging, monitoring, network, operations, s3, serverless
from .case import Case

MODULES = (api, containers, databases, edge, functions, iam, messaging, monitoring, network, operations, s3, serverless)
CASES: dict[str, Case] = {case.type: case for module in MODULES for case in module.CASES}
