#!/usr/bin/env python3
"""Renders the CloudFormation templates from the sources beside this file: template.source.yaml, target-role.source.yaml.

    render.py               writes template.yaml, target-role.yaml, teardown.asl.json and interface.json beside this file
    render.py DIRECTORY     writes DIRECTORY/template.json and DIRECTORY/target-role.json, which serve the command in DIRECTORY

The sources are YAML with two additions: the files in PARTS hold what the sources insert with a *, and policies/delete-policies.json
lists the actions that deletes need. Each of its inner lists becomes a managed policy of the worker or of a delete role.
protect_tag.py adds the Deny for resources with the protect tag.
"""
import copy
import hashlib
import json
import pathlib
import sys

import yaml

import github_subjects
import protect_tag
import teardown_machine

HERE = pathlib.Path(__file__).resolve().parent
PARTS = ("parts.yaml", "schedules.yaml", "console.yaml", "team.yaml")
INTERFACE = "interface.json"
# The `ebb` that the installation serves to the jobs on GitHub.
COMMAND = "ebb-linux-x86_64"
# Each template, and the role in it that deletes resources without a delete role.
ROLES = {"template.yaml": "WorkerRole", "target-role.yaml": "TargetRole"}
# The logical IDs and names of the target role's first policies have these words, which say nothing about their actions. With other
# IDs, an update would replace the policies of every target role.
TARGET_POLICIES = ("analytics", "applications", "compute")


class Loader(getattr(yaml, "CSafeLoader", yaml.SafeLoader)):
    """Reads CloudFormation's short forms: `!Ref X` becomes {"Ref": "X"}."""


class Dumper(getattr(yaml, "CSafeDumper", yaml.SafeDumper)):
    """Writes a repeated part each time, because CloudFormation does not read aliases."""

    def ignore_aliases(self, data):
        return True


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


def render(name, command_sum: str | None = None):
    """A template as data, made from its source. `command_sum` is the SHA-256 of the command that it serves."""
    text = "".join((HERE / source).read_text() for source in (*PARTS, source_of(name)))
    template = {key: value for key, value in yaml.load(text, Loader).items() if not key.startswith("x-")}
    template["Conditions"] |= protect_tag.conditions()
    if protocol := template["Outputs"].get("EbbProtocol"):
        protocol["Value"] = str(protocol["Value"])  # an output is a text
    resources = template["Resources"]
    actions = json.loads((HERE / "policies/delete-policies.json").read_text())
    extended = set(actions["extended"])
    documents = [allowing(listed, extended) for listed in actions["worker"]] + [protect_tag.for_worker()]
    if statements := resources[ROLES[name]]["Properties"].pop("x-managed", None):
        documents.append({"Version": "2012-10-17", "Statement": statements})
    add_policies(resources, ROLES[name], documents)
    pattern = resources.pop("DeleteRole")
    for number, policies in enumerate(actions["deleteRoles"], 1):
        role = resources[f"DeleteRole{number}"] = copy.deepcopy(pattern)
        role["Properties"]["RoleName"] = json.loads(json.dumps(role["Properties"]["RoleName"]).replace("{number}", str(number)))
        add_policies(resources, f"DeleteRole{number}", [allowing(listed, extended) for listed in policies])
        # Inline and only for the role's own actions, because IAM limits both the number and the size of its policies.
        allowed = {action for listed in policies for action in listed}
        role["Properties"]["Policies"].append({"PolicyName": "keep-protected", "PolicyDocument": protect_tag.for_delete_role(allowed)})
    if name == "target-role.yaml":
        name_target_policies(resources)
    else:
        github_subjects.fill_in(template)
        serve_command(resources["QueryFunction"]["Properties"]["Environment"]["Variables"], command_sum)
    return template


def serve_command(variables: dict, command_sum: str | None) -> None:
    served = variables.pop("EBB_COMMAND")
    if command_sum:
        variables["EBB_COMMAND"] = {"Fn::Sub": served["Fn::Sub"].replace("{sha256}", command_sum)}


def source_of(name: str) -> str:
    return name.replace(".yaml", ".source.yaml")


def as_yaml(name: str) -> str:
    """The text of a template's file in the repository."""
    note = f"# `make templates` writes this file from {source_of(name)}. Do not edit it.\n"
    return note + yaml.dump(render(name), Dumper=Dumper, sort_keys=False, width=160)


def interface() -> dict:
    """What the installer has to know of the templates before they are built. It cannot read YAML."""
    templates = {name.removesuffix(".yaml"): render(name) for name in ROLES}
    outputs = templates["template"]["Outputs"]
    return {
        "version": outputs["EbbVersion"]["Value"],
        "protocol": int(outputs["EbbProtocol"]["Value"]),
        "parameters": {
            name: {key: {rule: value for rule, value in rules.items() if rule != "Description"} for key, rules in template["Parameters"].items()}
            for name, template in templates.items()},
    }


def outdated() -> list[str]:
    """The generated files that differ from what their sources give."""
    names = [name for name in ROLES if yaml.load((HERE / name).read_text(), Loader) != render(name)]
    if teardown_machine.FILE.read_text() != teardown_machine.text():
        names.append(teardown_machine.FILE.name)
    return names if json.loads((HERE / INTERFACE).read_text()) == interface() else [*names, INTERFACE]


def allowing(actions: list[str], extended: set[str]) -> dict[str, object]:
    """A policy that allows actions. The extended ones stay in their places, so the parameter adds no policy to a role."""
    listed = [{"Fn::If": ["HasExtendedRights", one, {"Ref": "AWS::NoValue"}]} if one in extended else one for one in actions]
    return {"Version": "2012-10-17", "Statement": [{"Sid": "Delete", "Effect": "Allow", "Action": listed, "Resource": "*"}]}


def add_policies(resources, role, documents):
    for number, document in enumerate(documents, 1):
        resources[f"{role}Policy{number}"] = {
            "Type": "AWS::IAM::ManagedPolicy",
            "Properties": {"Roles": [{"Ref": role}], "PolicyDocument": document},
        }


def name_target_policies(resources: dict) -> None:
    role = resources["TargetRole"]["Properties"]["RoleName"]
    for number, word in enumerate(TARGET_POLICIES, 1):
        policy = resources[f"Delete{word.capitalize()}Policy"] = resources.pop(f"TargetRolePolicy{number}")
        policy["Properties"]["ManagedPolicyName"] = {"Fn::Sub": ["${Role}-delete-" + word, {"Role": role}]}


def main(directory=None):
    if directory is None:
        for name in ROLES:
            (HERE / name).write_text(as_yaml(name))
        (HERE / INTERFACE).write_text(json.dumps(interface(), indent=1) + "\n")
        teardown_machine.FILE.write_text(teardown_machine.text())
        return
    directory = pathlib.Path(directory)
    directory.mkdir(parents=True, exist_ok=True)
    command = directory / COMMAND
    command_sum = hashlib.sha256(command.read_bytes()).hexdigest() if command.exists() else None
    for name in ROLES:
        (directory / name).with_suffix(".json").write_text(json.dumps(render(name, command_sum), indent=1))


if __name__ == "__main__":
    main(*sys.argv[1:])
