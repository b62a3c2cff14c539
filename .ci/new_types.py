"""Reports the types that Ebb cannot delete, although the installed cfn-lint has a delete handler for them.

The weekly workflow runs this with the newest cfn-lint. It does not fail, because AWS adds types in almost every week.
"""

from __future__ import annotations

import json
import runpy
from importlib.metadata import version
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[1]


def lacking(schemas: list[dict[str, Any]]) -> list[str]:
    registry = json.loads((ROOT / "functions/catalog/registry.json").read_text())
    native = json.loads((ROOT / "infra/policies/delete-policies.json").read_text())["nativeTypes"]
    deletable = {schema["typeName"] for schema in schemas if "delete" in schema.get("handlers", {})}
    return sorted(name for name in deletable if name not in native and "actions" not in registry.get(name, {}))


def report(names: list[str]) -> str:
    source = f"cfn-lint {version('cfn-lint')}"
    if not names:
        return f"Ebb has every type that AWS can delete according to {source}."
    heading = f"Ebb lacks {len(names)} of the types that AWS can delete according to {source}. CONTRIBUTING.md says how to renew the registry."
    return "\n".join([heading, "", *(f"- `{name}`" for name in names)])


if __name__ == "__main__":
    published = runpy.run_path(str(ROOT / "functions/catalog/registry.py"))["schemas"]()
    print(report(lacking(published)))
