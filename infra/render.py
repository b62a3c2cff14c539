#!/usr/bin/env python3
"""Renders the CloudFormation templates from the sources beside this file: template.yaml, target-role.yaml.

    render.py DIRECTORY     writes DIRECTORY/template.json and DIRECTORY/target-role.json

The sources are YAML with two additions: parts.yaml and console.yaml hold what the sources insert with a *, and policies/delete-policies.json
lists the actions that deletes need. Each of its inner lists becomes a managed policy of the worker or of a delete role.
"""
import copy
import json
import pathlib
import sys

import yaml

HERE = pathlib.Path(__file__).resolve().parent
PARTS = ("parts.yaml", "console.yaml")
# Each source, and the role in it that deletes resources without a delete role.
ROLES = {"template.yaml": "WorkerRole", "target-role.yaml": "TargetRole"}


class Loader(getattr(yaml, "CSafeLoader", yaml.SafeLoader)):
    """Reads CloudFormation's short forms: `!Ref X` becomes {"Ref": "X"}."""


def function(loader, name, node):
    if isinstance(node, yaml.ScalarNode):
        value = loader.construct_scalar(node)
    elif isinstance(node, yaml.SequenceNode):
        value = loader.construct_sequence(node, deep=True)
    else:
        value = loader.construct_mapping(node, deep=True)
    if name == "GetAtt":
        value = value.split(".", 1)
    return {name if name in ("Ref", "Condition") else f"Fn::{name}": value}


Loader.add_multi_constructor("!", function)


def render(name):
    """The template of a source, as data."""
    text = "".join((HERE / source).read_text() for source in (*PARTS, name))
    template = {key: value for key, value in yaml.load(text, Loader).items() if not key.startswith("x-")}
    resources = template["Resources"]
    actions = json.loads((HERE / "policies/delete-policies.json").read_text())
    add_policies(resources, ROLES[name], actions["worker"])
    pattern = resources.pop("DeleteRole")
    for number, policies in enumerate(actions["deleteRoles"], 1):
        role = resources[f"DeleteRole{number}"] = copy.deepcopy(pattern)
        role_name = role["Properties"]["RoleName"]
        role_name["Fn::Sub"] = role_name["Fn::Sub"].replace("{number}", str(number))
        add_policies(resources, f"DeleteRole{number}", policies)
    return template


def add_policies(resources, role, policies):
    for number, actions in enumerate(policies, 1):
        statement = {"Sid": "Delete", "Effect": "Allow", "Action": actions, "Resource": "*"}
        resources[f"{role}Policy{number}"] = {
            "Type": "AWS::IAM::ManagedPolicy",
            "Properties": {"Roles": [{"Ref": role}], "PolicyDocument": {"Version": "2012-10-17", "Statement": [statement]}},
        }


def main(directory):
    directory = pathlib.Path(directory)
    directory.mkdir(parents=True, exist_ok=True)
    for name in ROLES:
        (directory / name).with_suffix(".json").write_text(json.dumps(render(name), indent=1))


if __name__ == "__main__":
    main(*sys.argv[1:])
