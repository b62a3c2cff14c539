"""CloudFormation's `DescribeType`, from which cdkd learns which changes of a resource need its replacement.

The schemas are AWS's own for us-east-1, as the package cfn-lint ships them.
https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_DescribeType.html
"""

from __future__ import annotations

import functools
import html
import json
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from ministack.services.cloudformation import handlers, helpers


@functools.cache
def _schema_files() -> dict[str, Path]:
    # An import of the package would take a second.
    package = find_spec("cfnlint")
    assert package and package.origin, "cfn-lint is not installed: make setup"
    folder = Path(package.origin).parent / "data" / "schemas"
    digests = json.loads((folder / "providers" / "us-east-1.json").read_text(encoding="utf-8"))
    return {name: folder / "resources" / f"{digest}.json" for name, digest in digests.items()}


def _describe_type(parameters: dict[str, Any]) -> Any:
    name = helpers._p(parameters, "TypeName")
    file = _schema_files().get(name)
    if file is None:
        return helpers._error("TypeNotFoundException", f"The type '{name}' cannot be found.", 404)
    schema = html.escape(file.read_text(encoding="utf-8"))
    result = f"<Type>RESOURCE</Type><TypeName>{name}</TypeName><Schema>{schema}</Schema>"
    return helpers._xml(200, "DescribeTypeResponse", f"<DescribeTypeResult>{result}</DescribeTypeResult>")


def apply() -> None:
    handlers._ACTION_HANDLERS["DescribeType"] = _describe_type
