"""CloudFormation updates one policy after the other. If an update moved an action, a teardown that runs meanwhile would lack it.

`python tests/e2e/test_released_policies.py`, with `infra` in PYTHONPATH, records the policies of the templates for a new version.
"""

import json
from pathlib import Path

import pytest

from render import ROLES, render
from templates import Evaluated

RECORDED = Path(__file__).resolve().parents[1] / "released/policies.json"


def allowed(node):
    """The actions that a part of a template allows, under any of its conditions."""
    match node:
        case {"Effect": "Allow", "Action": actions}:
            return {text.lower() for text in texts(actions) if ":" in text and not text.startswith("AWS::")}
        case dict() | list():
            return {action for part in parts(node) for action in allowed(part)}
    return set()


def parts(node):
    return node.values() if isinstance(node, dict) else node


def texts(node):
    return [node] if isinstance(node, str) else [text for part in parts(node) for text in texts(part)]


def policies(template):
    """The actions of each role, by the logical ID of the resource that allows them. One update changes all inline policies of a role."""
    resources = template["Resources"]
    roles = {key: {key: allowed(one["Properties"].get("Policies"))} for key, one in resources.items() if one["Type"] == "AWS::IAM::Role"}
    for key, one in resources.items():
        if one["Type"] in ("AWS::IAM::ManagedPolicy", "AWS::IAM::Policy"):
            for role in roles.keys() & texts(one["Properties"].get("Roles", [])):
                roles[role][key] = allowed(one["Properties"]["PolicyDocument"])
    return roles


def moved(before, now):
    """The actions that leave one policy of a role and enter another."""
    return {f"{role} {action}" for role in before.keys() & now.keys() for action in gained(now[role], before[role]) & gained(before[role], now[role])}


def gained(old, new):
    return {action for key, actions in new.items() for action in set(actions) - set(old.get(key, ()))}


def recording(templates):
    roles = {name: policies(template) for name, template in templates.items()}
    return json.dumps(roles, indent=1, default=lambda actions: " ".join(sorted(actions))) + "\n"


def recorded(name):
    return {role: {key: text.split() for key, text in of_role.items()} for role, of_role in json.loads(RECORDED.read_text())[name].items()}


@pytest.mark.parametrize("name", ROLES)
def test_an_update_from_the_last_version_moves_no_action_to_another_policy(name):
    assert moved(recorded(name), policies(render(name))) == set()


@pytest.mark.parametrize(("name", "role"), ROLES.items())
def test_a_move_is_noticed(name, role):
    now = policies(render(name))
    source = next(actions for key, actions in now[role].items() if key != role and "sqs:deletequeue" in actions)
    target = next(actions for key, actions in now[role].items() if key != role and "sqs:deletequeue" not in actions)
    source.remove("sqs:deletequeue")
    target.add("sqs:deletequeue")
    assert moved(recorded(name), now) == {f"{role} sqs:deletequeue"}


@pytest.mark.parametrize("name", ROLES)
def test_during_an_update_the_old_and_new_policies_fit_on_each_role(name):
    """CloudFormation detaches the old ones last. IAM allows ten, and one is for ExtraDeletePolicyArn."""
    template = render(name)
    now = Evaluated(template)
    # The template's conditions leave out some of the recorded policies, and the role's own entry stands for its inline policies.
    left_out = template["Resources"].keys() - now.existing.keys()
    counts = {role: len(now.policies_of(role) | (old.keys() - {role} - left_out)) for role, old in recorded(name).items()}
    assert 0 < max(counts.values()) <= 9, counts


if __name__ == "__main__":
    RECORDED.write_text(recording({name: render(name) for name in ROLES}))
