#!/usr/bin/env python3
"""Checks the state machines, the templates and the events without AWS: statelint, cfn-lint, and rules that neither of them has.

    check.py           prints what is wrong, exit status 1 if anything is

Emulators accept a Next to a state that does not exist, and a substitution without a value. This check finds both.
"""
import json
import pathlib
import re
import sys

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))
sys.dont_write_bytecode = True
import protect_tag  # noqa: E402
import render  # noqa: E402  (beside this file)

MACHINES = ("teardown", "segment", "keeper", "sweep", "notify")
TEMPLATES = {name: render.render(name) for name in render.ROLES}
THROTTLED = "Lambda.TooManyRequestsException"
# A task fails with these when StartExecution started nothing. AWS uses the first two for the same limit. The last one can
# also be a missing right, so all are retried for some minutes only.
NOT_STARTED = {f"StepFunctions.{name}" for name in ("ExecutionLimitExceeded", "ExecutionLimitExceededException", "AWSStepFunctionsException")}
LAMBDA_FAULTS = {"Lambda.ServiceException", "Lambda.AWSLambdaException", "Lambda.SdkClientException", THROTTLED}
# What a state may retry besides Lambda's own faults: Ebb's error ExecutionNotFound, and every crash of a function that is safe to call again.
# The worker is not called again after a crash: the crash is a result, and the planner decides what follows.
RETRIED = {
    ("teardown", "Open the run"): {"ExecutionNotFound", "Error", "KeeperNotStarted", "States.ALL"},
    ("teardown", "Plan"): {"States.ALL"},
    ("teardown", "Take the lock"): {"ExecutionNotFound", "Error", "States.ALL"},
    ("segment", "Plan"): {"States.ALL"},
    ("keeper", "Close"): {"States.ALL"},
    ("keeper", "Finish"): {"States.ALL"},
    ("sweep", "Read the sweep"): {"ExecutionNotFound", "States.ALL"},
    ("sweep", "Choose"): {"States.ALL"},
    ("sweep", "Mark as unreadable"): {"States.ALL"},
    ("sweep", "Authorize the sweep"): {"States.ALL"},
    ("sweep", "Next wave"): {"States.ALL"},
    ("sweep", "Check a queued stack"): {"States.ALL"},
    ("sweep", "Record the result"): {"States.ALL"},
    ("sweep", "Record the failure"): {"States.ALL"},
    ("sweep", "Summarize"): {"States.ALL"},
    ("notify", "Write the notification"): {"States.ALL"},
    ("notify", "Send the event"): {"States.ALL"},
    ("notify", "Publish to the topic"): {"States.ALL"},
}
SYNC = "states:startExecution.sync:2"
CONTEXT = {"$$.Execution.Id", "$$.Execution.Name", "$$.Execution.RedriveCount", "$$.State.RetryCount", "$$.Map.Item.Value"}
# The members that a state's data can have: those that the machine keeps, and the errors and answers that states add.
MEMBERS = {
    "teardown": {"run", "segment", "plan", "results", "lockWait", "task", "crash", "report", "closing"},
    "segment": {"run", "segment", "plan", "results", "task", "crash", "teardownProtocol"},
    "keeper": {"workers", "execution", "run", "answer", "closed", "task", "end"},
    "sweep": {"sweep", "location", "locations", "next", "error", "cause", "selected", "authorized", "at", "wave", "results", "item", "ended", "end", "crash", "wording", "report"},
    "notify": {"execution", "topic", "notification", "crash"},
}
INTRINSICS = {"States.Array", "States.ArrayGetItem", "States.Format", "States.MathAdd", "States.JsonToString"}
# The longest values in a policy. The names of roles leave 46 characters for app and region together.
LONGEST = {"AWS::Partition": 10, "AWS::AccountId": 12, "AWS::StackName": 33, "AWS::Region": 13, "Bucket": 63, "ArtifactBucket": 63, "Name": 54,
           "OwnTag": len(protect_tag.compact(protect_tag.is_protected_by("x" * 128)))}
EVENTS = HERE.parent / "events"


def definition(name):
    """The machine with an example value for every substitution, and the names of the substitutions."""
    text = (HERE / f"{name}.asl.json").read_text()
    names = set(re.findall(r"\$\{(\w+)\}", text))
    values = {"Partition": "aws", "Protocol": "1", "MaxConcurrency": "40", "SweepConcurrency": "10", "ResultTopicArn": ""}
    for key in names:
        text = text.replace("${%s}" % key, values.get(key, f"arn:aws:lambda:us-east-1:123456789012:function:{key}"))
    return json.loads(text), names


def scopes(machine):
    """The machine and every state machine inside it, as (states, start)."""
    yield machine["States"], machine["StartAt"]
    for state in machine["States"].values():
        for inner in [state.get("ItemProcessor"), *state.get("Branches", [])]:
            if inner:
                yield from scopes(inner)


def next_states(state):
    """Every state that `state` can lead to."""
    for part in (state, *state.get("Catch", []), *state.get("Choices", [])):
        for key in ("Next", "Default"):
            if key in part:
                yield part[key]


def strings(value, key=""):
    """Every (key, string) below `value`."""
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from strings(inner, name)
    elif isinstance(value, list):
        for inner in value:
            yield from strings(inner, key)
    elif isinstance(value, str):
        yield key, value


def check_machine(name):
    from statelint.config import Config
    from statelint.linter import Linter
    from statelint.problem import ProblemType

    machine, names = definition(name)
    yield from Linter.validate(machine, Config({ProblemType.FLOAT}))  # a BackoffRate of 2 is a float to Step Functions
    if not machine.get("TimeoutSeconds"):
        yield "the machine has no TimeoutSeconds"
    if len(json.dumps(machine)) > 1_000_000:
        yield "the definition is larger than 1 MB"
    for states, start in scopes(machine):
        reached, todo = set(), [start]
        while todo:
            state = todo.pop()
            if state not in states:
                yield f"a Next leads to {state!r}, which does not exist"
            elif state not in reached:
                reached.add(state)
                todo.extend(next_states(states[state]))
        yield from (f"{state}: never reached" for state in states.keys() - reached)
        for title, state in states.items():
            yield from (f"{title}: {problem}" for problem in check_state(name, title, state))
    for key, text in strings(machine):
        yield from check_reference(name, key, text)
    yield from check_substitutions(name, names)


def check_state(machine, title, state):
    if len(title) > 80:
        yield "the name is longer than 80 characters"
    if state["Type"] == "Choice" and "Default" not in state:
        yield "a Choice needs a Default, because without one it fails with an unclear error"
    if state["Type"] == "Fail" and not ("ErrorPath" in state and "CausePath" in state):
        yield "a Fail state needs ErrorPath and CausePath"
    if state["Type"] != "Task":
        return
    retried = {error for retry in state.get("Retry", []) for error in retry["ErrorEquals"]}
    starts = "states:startExecution" in state["Resource"]
    if starts and not NOT_STARTED <= retried:
        yield f"it needs a Retry for {sorted(NOT_STARTED)}"
    if state["Resource"].endswith(SYNC):
        if retried - NOT_STARTED:
            yield "a task that waits for an execution may only retry its start, because the first execution may still run"
    elif not 60 < state.get("TimeoutSeconds", 0) <= 90:
        yield "a Task needs a TimeoutSeconds above 60, the timeout of the functions, and of at most 90"
    for error in retried - LAMBDA_FAULTS - (NOT_STARTED if starts else set()) - RETRIED.get((machine, title), set()):
        yield f"it may not retry {error}"
    caught = {error for catch in state.get("Catch", []) for error in catch["ErrorEquals"]}
    if ":lambda:" in state["Resource"] and not LAMBDA_FAULTS <= retried | caught:
        yield "it neither retries nor catches Lambda's own faults"
    for retry in state.get("Retry", []):
        errors = set(retry["ErrorEquals"])
        if THROTTLED in errors and (errors != {THROTTLED} or hours(retry) < 1):
            yield f"{THROTTLED} needs a separate Retry for an hour, because nothing was started"
        if errors & NOT_STARTED and (errors != NOT_STARTED or not 0.1 < hours(retry) < 0.5):
            yield f"{sorted(NOT_STARTED)} need a separate Retry for some minutes, because nothing was started"
    for retry in state.get("Retry", []):
        if retry.get("JitterStrategy") != "FULL" or "MaxDelaySeconds" not in retry:
            yield "a Retry needs JitterStrategy FULL and MaxDelaySeconds"


def hours(retry):
    """How long a Retry goes on, on average. With full jitter, a delay is on average half as long as without."""
    delays = (min(retry["IntervalSeconds"] * retry["BackoffRate"] ** n, retry["MaxDelaySeconds"]) for n in range(retry["MaxAttempts"]))
    return sum(delays) / 2 / 3600


def check_reference(machine, key, text):
    """Checks that paths and intrinsic functions name something that exists."""
    is_path = key.endswith(".$") or key.endswith("Path") or key in ("Variable",)
    if not is_path:
        if text.startswith("$"):
            yield f"{key} is {text!r}, which is not evaluated; the key needs to end in .$"
        return
    for function in re.findall(r"States\.\w+", text):
        if function not in INTRINSICS:
            yield f"{key}: {function} is not known to work on the emulator's engines"
    for path in re.findall(r"\$\$?[\w.]*", re.sub(r"'[^']*'", "", text)):
        if path.startswith("$$"):
            if path not in CONTEXT:
                yield f"{key}: {path} is not a part of the context object that this app uses"
        elif path != "$" and path.split(".")[1] not in MEMBERS[machine] | {"Output"}:
            yield f"{key}: no state sets {path}"


def check_substitutions(name, names):
    machine = TEMPLATES["template.yaml"]["Resources"][f"{name.capitalize()}StateMachine"]["Properties"]
    given = set(machine["DefinitionSubstitutions"])
    yield from (f"the template does not set {missing}" for missing in names - given)
    yield from (f"the template sets {extra}, which the definition does not use" for extra in given - names)
    if machine["DefinitionS3Location"]["Key"]["Fn::Sub"] != "${ArtifactPrefix}%s.asl.json" % name:
        yield "the template points at another definition"


def check_syntax(text):
    from cfnlint.api import lint

    for match in lint(text, regions=["us-east-1"]):
        place = "/".join(map(str, match.path or []))
        # The actions of the delete roles are AWS's own, from the CloudFormation registry; some are too new or too old for cfn-lint.
        if not (match.rule.id == "W3037" and place.startswith("Resources/DeleteRole")):
            yield f"{place}: {match.rule.id} {match.message[:200]}"


def check_template(template):
    text = json.dumps(template)
    yield from check_syntax(text)
    if len(text) > 1_000_000:
        yield "the template is larger than 1 MB"
    for key, parameter in template["Parameters"].items():
        if "Description" not in parameter:
            yield f"parameter {key} has no Description"
        if "AllowedPattern" not in parameter and "AllowedValues" not in parameter and "MaxValue" not in parameter and key != "ScheduleTimezone":
            yield f"parameter {key} accepts anything"
    grouped = [p for group in template["Metadata"]["AWS::CloudFormation::Interface"]["ParameterGroups"] for p in group["Parameters"]]
    if sorted(grouped) != sorted(template["Parameters"]):
        yield f"the parameter groups and the parameters differ: {sorted(set(grouped) ^ set(template['Parameters']))}"
    if "arn:aws:" in json.dumps(template["Resources"]):
        yield "an ARN names the partition; use ${AWS::Partition}"
    for key, resource in template["Resources"].items():
        if resource["Type"] == "AWS::Lambda::Function" and resource["Properties"].get("Timeout") != 60:
            yield f"{key}: a function needs a Timeout of 60 seconds, because the drain relies on it"
        if resource["Type"] == "AWS::IAM::Role":
            yield from (f"{key}: {problem}" for problem in check_role(key, resource["Properties"], template["Resources"]))


def check_role(key, role, resources):
    """IAM's limits: ten managed policies, 6,144 characters in each, 10,240 in a role's own policies; white space does not count."""
    if "PermissionsBoundary" not in role:
        yield "PermissionsBoundaryArn does not apply to it"
    managed = [r["Properties"]["PolicyDocument"] for r in resources.values() if {"Ref": key} in r["Properties"].get("Roles", [])]
    if len(managed) + len(role.get("ManagedPolicyArns", [])) > 10:
        yield "it has more than ten managed policies"
    for document in managed:
        if (size := characters(document)) > 6144:
            yield f"a managed policy has {size} characters; IAM takes 6,144"
    if (size := sum(characters(policy["PolicyDocument"]) for policy in role["Policies"])) > 10240:
        yield f"its own policies have {size} characters; IAM takes 10,240"
    if key in render.ROLES.values() and "cognito-idp.amazonaws.com" not in passed_to(role):
        yield "it cannot end the protection of a user pool that sends text messages, because it may not pass a role to Cognito"


def passed_to(role):
    """The services to which the role's own policies let it pass a role."""
    statements = [statement for policy in role["Policies"] for statement in resolved(policy["PolicyDocument"])["Statement"]]
    return {service for statement in statements if statement["Action"] == "iam:PassRole" for _, service in strings(statement["Condition"])}


def characters(document):
    filled = resolved(document)
    return len(re.sub(r"\s", "", filled if isinstance(filled, str) else json.dumps(filled)))


def resolved(value):
    """A policy as CloudFormation would fill it in for an app with a long name."""
    if isinstance(value, list):
        return [resolved(inner) for inner in value]
    if not isinstance(value, dict):
        return value
    if "Fn::If" in value:
        return resolved(value["Fn::If"][1])
    if "Fn::Sub" in value:
        text = value["Fn::Sub"] if isinstance(value["Fn::Sub"], str) else value["Fn::Sub"][0]
        return re.sub(r"\$\{(.+?)\}", lambda name: "x" * LONGEST.get(name[1], 30), text)
    if "Ref" in value or "Fn::GetAtt" in value:
        return "x" * 100
    return {key: resolved(inner) for key, inner in value.items()}


# The schema of an event file, by the beginning of the file's name. `make schemas` writes the schemas.
SCHEMAS = {"sweep": "sweep", "force-unlock": "force-unlock", "stop": None, "": "teardown"}


def requests(path):
    """The requests in an event file: the whole file, or the details of the events that it lists."""
    event = json.loads(path.read_text())
    return [json.loads(entry["Detail"]) for entry in event] if isinstance(event, list) else [event]


def check_events():
    from jsonschema import Draft202012Validator

    readme = (EVENTS / "README.md").read_text()
    for path in sorted(EVENTS.glob("*.json")):
        if f"`{path.name}`" not in readme:
            yield f"{path.name}: not in events/README.md"
        kind = next(schema for start, schema in SCHEMAS.items() if path.name.startswith(start))
        if path.name.endswith(".schema.json") or not kind:
            continue
        validator = Draft202012Validator(json.loads((EVENTS / f"{kind}.schema.json").read_text()))
        try:
            asked = requests(path)
        except ValueError as error:
            yield f"{path.name}: {error}"
            continue
        for request in asked:
            yield from (f"{path.name}: {error.json_path}: {error.message}" for error in validator.iter_errors(request))
            named = request.get("name" if kind == "sweep" else "stack")
            if kind != "force-unlock" and not request.get("dryRun") and request.get("confirm") != named:
                yield f"{path.name}: `confirm` is not the name of the stack or sweep"


def main():
    found = []
    for name in MACHINES:
        found += [f"{name}.asl.json: {problem}" for problem in check_machine(name)]
    for name, template in TEMPLATES.items():
        found += [f"{name}: {problem}" for problem in check_template(template)]
    found += [f"{name}: it differs from its source; run `make templates`" for name in render.outdated()]
    for path in (HERE / "artifacts.yaml", HERE.parent / "tests/conformance/role.yaml"):
        found += [f"{path.name}: {problem}" for problem in check_syntax(path.read_text())]
    found += [f"events/{problem}" for problem in check_events()]
    for problem in found:
        print(problem, file=sys.stderr)
    print(f"infra: {len(MACHINES)} state machines, {len(TEMPLATES)} templates: " + (f"{len(found)} problems" if found else "no problems"))
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
