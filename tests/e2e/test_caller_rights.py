"""Each state machine, rule and schedule has a role that may call what it names. The emulator does not check these roles. Nothing is deployed."""

from fnmatch import fnmatchcase

import pytest

from render import render
from role_policies import APP, Installed

ACTIONS = {"lambda": "lambda:InvokeFunction", "states": "states:StartExecution"}
CODE = {"ArtifactBucket": "code", "ArtifactPrefix": "ebb/1a2b/"}
NIGHTLY = {"ScheduleInput": '{"name": "nightly"}', "ScheduleExpression": "rate(1 day)"}


def listed(value):
    return value if isinstance(value, list) else [value]


def calls(installed):
    """The caller, the ARN of its role, and the ARN of a function or a state machine."""
    for key, machine in installed.of_type("AWS::StepFunctions::StateMachine").items():
        for name, value in machine["DefinitionSubstitutions"].items():
            if name.endswith("Arn") and name != "ResultTopicArn":
                yield key, installed.value(machine["RoleArn"]), installed.value(value)
    for kind, field in (("AWS::Events::Rule", "Targets"), ("AWS::Scheduler::Schedule", "Target")):
        for key, trigger in installed.of_type(kind).items():
            for target in listed(trigger[field]):
                yield key, installed.value(target["RoleArn"]), installed.value(target["Arn"])


def may_call(identity, arn, action=None):
    action = action or ACTIONS[arn.split(":")[2]]
    statements = [one for policy in identity["policies"] for one in policy["Statement"] if action in listed(one.get("Action"))]
    effects = {one["Effect"] for one in statements if any(fnmatchcase(arn, pattern) for pattern in listed(one["Resource"]))}
    return effects == {"Allow"}


@pytest.mark.parametrize(("given", "trigger"), [
    ({}, "EndedBadlyRule"),
    ({"EventAccounts": "210987654321"}, "RequestedRule"),
    (NIGHTLY | {"ScheduleStarts": "teardown"}, "NightlySchedule"),
    (NIGHTLY | {"ScheduleStarts": "sweep"}, "NightlySchedule"),
])
def test_each_caller_may_call_the_functions_and_machines_that_it_names(given, trigger):
    template = render("template.yaml")
    assert set(given) <= set(template["Parameters"])
    installed = Installed(template, "ebb", APP, CODE | given)
    identities = dict(installed.identities())
    found = list(calls(installed))
    assert {"TeardownStateMachine", "KeeperStateMachine", trigger} <= {caller for caller, _, _ in found}
    assert [(caller, arn) for caller, role, arn in found if not may_call(identities[role.split("/")[-1]], arn)] == []


@pytest.mark.parametrize(("caller", "actions", "machine"), [
    ("PlannerFunction", ["DescribeExecution"], "teardown"),
    ("PlannerFunction", ["ListExecutions"], "sweep"),
    ("LockKeeperFunction", ["DescribeExecution", "ListExecutions"], "teardown"),
    ("FinalizerFunction", ["DescribeExecution"], "teardown"),
    ("TeardownStateMachine", ["DescribeExecution", "StopExecution"], "segment"),
    ("SweepStateMachine", ["DescribeExecution", "StopExecution"], "teardown"),
])
def test_who_follows_an_execution_may_do_so(caller, actions, machine):
    template = render("template.yaml")
    installed = Installed(template, "ebb", APP, CODE)
    properties = template["Resources"][caller]["Properties"]
    role = installed.value(properties.get("Role") or properties["RoleArn"])
    identity = dict(installed.identities())[role.split("/")[-1]]
    arn = installed.value({"Ref": f"{machine.title()}StateMachine"})
    execution = arn.replace(":stateMachine:", ":execution:") + ":run"
    assert [one for one in actions if not may_call(identity, arn if one == "ListExecutions" else execution, f"states:{one}")] == []
