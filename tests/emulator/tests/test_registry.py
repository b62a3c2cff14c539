"""`functions/catalog/registry.json` has the data of the pinned cfn-lint package."""

from __future__ import annotations

import importlib.util
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[3] / "functions" / "catalog" / "registry.py"


def test_the_registry_is_up_to_date() -> None:
    spec = importlib.util.spec_from_file_location("registry", SCRIPT)
    assert spec and spec.loader
    registry = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(registry)
    assert registry.REGISTRY.read_text() == registry.rendered(), "run `make registry`"
