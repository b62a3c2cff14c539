"""Parameters of Systems Manager: MiniStack also lists tags for one that does not exist."""

from __future__ import annotations

from typing import Any

from . import Aws, refusal, refuses


@refuses("ssm", "ListTagsForResource")
def _tags(aws: Aws, p: dict[str, Any]) -> None:
    if p["ResourceType"] == "Parameter" and not aws("ssm").get_parameters(Names=[p["ResourceId"]])["Parameters"]:
        raise refusal("parameter-missing")
