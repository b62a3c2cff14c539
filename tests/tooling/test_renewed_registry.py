"""What becomes of a type when AWS publishes other schemas."""

from __future__ import annotations

import json
import runpy
from importlib.resources import files
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DELETABLE = {"identifier": ["Id"], "actions": ["a:Delete"]}
NO_HANDLER = {"identifier": ["Id"]}


def test_a_type_keeps_its_line_only_if_aws_withdraws_it_or_its_handler() -> None:
    renewed = runpy.run_path(str(ROOT / "functions/catalog/registry.py"))["renewed"]
    before = {"Withdrawn": DELETABLE, "LostHandler": DELETABLE, "Changed": DELETABLE, "GotHandler": NO_HANDLER}
    published = {"LostHandler": NO_HANDLER, "Changed": DELETABLE | {"actions": []}, "GotHandler": DELETABLE, "New": NO_HANDLER}
    assert renewed(before, published) == published | {"Withdrawn": DELETABLE, "LostHandler": DELETABLE}


def test_the_weekly_report_names_what_aws_can_delete_and_ebb_cannot() -> None:
    script = runpy.run_path(str(ROOT / ".ci/new_types.py"))
    names = ["AWS::New::Thing", "AWS::AppMesh::Mesh", "AWS::Pipes::Pipe", "AWS::Route53::RecordSetGroup"]
    schemas = [{"typeName": name, "handlers": {"delete": {"permissions": []}}} for name in names]
    report = script["report"](script["lacking"]([*schemas, {"typeName": "AWS::New::WithoutHandler"}]))
    assert report.startswith("Ebb lacks 2 ")
    assert report.splitlines()[2:] == ["- `AWS::AppMesh::Mesh`", "- `AWS::New::Thing`"]


def test_iam_knows_the_tags_for_each_action_that_the_protect_tag_denies() -> None:
    services = json.loads((files("cfnlint") / "data/AdditionalSpecs/Policies.json").read_text())
    for action in runpy.run_path(str(ROOT / "infra/protect_tag.py"))["ACTIONS"]:
        prefix, name = action.lower().split(":")
        service = services[prefix]
        resources = [service["Resources"][kind.lower()] for kind in service["Actions"][name]["Resources"]]
        assert any("aws:ResourceTag/${TagKey}" in resource.get("ConditionKeys", []) for resource in resources), action
