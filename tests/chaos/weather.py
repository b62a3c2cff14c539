"""Faults of AWS, with the errors of each service, for the calls of Ebb's functions.

They are rules for `Emulator.add_faults`. They do not apply to calls of tests and state machines, which have another user agent.
"""

from __future__ import annotations

from random import Random
from typing import Any

Rule = dict[str, Any]

RATE = 0.2
# The errors with which each service throttles and fails: code and status.
_FAULTS: dict[str, list[tuple[str, int]]] = {
    "s3": [("SlowDown", 503), ("InternalError", 500), ("ServiceUnavailable", 503)],
    "ec2": [("RequestLimitExceeded", 503), ("InternalError", 500), ("Unavailable", 503)],
    "iam": [("Throttling", 400), ("ServiceFailure", 500)],
    "sts": [("Throttling", 400), ("InternalFailure", 500)],
    "lambda": [("TooManyRequestsException", 429), ("ServiceException", 500)],
    "sqs": [("ThrottlingException", 400), ("InternalFailure", 500), ("ServiceUnavailable", 503)],
    "sns": [("Throttled", 429), ("InternalError", 500)],
    "dynamodb": [("ThrottlingException", 400), ("InternalServerError", 500)],
    "logs": [("ThrottlingException", 400), ("ServiceUnavailableException", 503)],
    "cloudwatch": [("ThrottlingException", 400), ("InternalServiceError", 500)],
    "events": [("ThrottlingException", 400), ("InternalException", 500)],
    "ssm": [("ThrottlingException", 400), ("InternalServerError", 500)],
    "secretsmanager": [("ThrottlingException", 400), ("InternalServiceError", 500)],
    "kms": [("ThrottlingException", 400), ("KMSInternalException", 500)],
    "stepfunctions": [("ThrottlingException", 400), ("ServiceUnavailable", 503)],
    "cloudcontrol": [("ThrottlingException", 400), ("ServiceInternalErrorException", 500)],
}
SERVICES = tuple(_FAULTS)
# After a 5xx, the handler of a custom resource may be running, so the worker would wait for its response for up to an hour. That is too
# long for these tests, so invocations are only throttled.
_NEVER_5XX = {"lambda": ["Invoke"]}


def errors(rng: Random, stack: str, rate: float = RATE) -> list[Rule]:
    """The first call of every service fails, and `rate` of the others. One conditional write of the state and one of the lock get a 409,
    which S3 returns for simultaneous writes."""
    rules = []
    for service, faults in _FAULTS.items():
        rules.append({"service": service, "agent": "rust", "code": faults[0][0], "status": faults[0][1], "times": 1})
        for passed, (code, status) in enumerate(faults):
            # A rule only gets the calls that did not fail because of an earlier rule.
            share = rate / len(faults)
            chance = share / (1 - share * passed)
            spare = _NEVER_5XX.get(service, []) if status >= 500 else []
            rules.append({"service": service, "agent": "rust", "code": code, "status": status, "spare": spare, "forever": True,
                          "probability": chance, "seed": rng.getrandbits(32)})
    race = {"service": "s3", "action": "PutObject", "agent": "rust", "code": "ConditionalRequestConflict", "status": 409}
    return rules + [{**race, "match": f"cdkd/{stack}/us-east-1/{name}.json", "times": 1} for name in ("state", "lock")]


def lost_replies(rng: Random, stack: str, rate: float = 0.35) -> list[Rule]:
    """The reply to the first write and delete of state, lock and run record is lost, and that to `rate` of the others."""
    common = {"service": "s3", "agent": "rust", "forever": True, "after": True, "drop": True, "probability": rate}
    keys = (f"cdkd/{stack}/us-east-1/state.json", f"cdkd/{stack}/us-east-1/lock.json", f"ebb/runs/cdkd/{stack}/")
    calls = [{**common, "action": action, "match": key} for key in keys for action in ("PutObject", "DeleteObject")]
    return [rule for call in calls for rule in ({**call, "probability": 1, "forever": False}, {**call, "seed": rng.getrandbits(32)})]


def failing_renewals(times: int) -> list[Rule]:
    """Lambda fails this number of the keeper's calls that renew the lock. Other calls of the same function succeed."""
    return [{"service": "lambda", "action": "Invoke", "agent": "strict", "match": ["ebb-lock-keeper", '"renew"'], "times": times,
             "code": "ServiceException", "status": 500}]


def stuck(parameter: str) -> list[Rule]:
    """One parameter cannot be deleted."""
    return [{"service": "ssm", "action": "DeleteParameter", "agent": "rust", "match": parameter, "forever": True,
             "code": "ThrottlingException", "status": 400}]


def slow(milliseconds: int) -> list[Rule]:
    """Delays the calls that delete resources, so that a test can interrupt them."""
    services = [service for service in SERVICES if service not in ("s3", "sts", "stepfunctions")]
    return [{"service": service, "agent": "rust", "forever": True, "delay_ms": milliseconds} for service in services]


def slow_bookkeeping(milliseconds: int) -> list[Rule]:
    """Delays the writes of run records and reports by planner and finalizer."""
    return [{"service": "s3", "action": "PutObject", "agent": "rust", "match": "ebb/runs/", "forever": True, "delay_ms": milliseconds}]
