"""The documented rate limits of the control planes that Ebb calls most. They are off unless a benchmark switches them on.

Each limit is a token bucket for each account and region. A call takes one token from every bucket that covers it. If one of
them is empty, the call gets the service's error for a throttle, and takes no token.
"""

from __future__ import annotations

import threading
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass

from .protocol import Call
from .rules import Refused


@dataclass(frozen=True)
class Limit:
    """`burst` calls at once, and then `per_second`. It covers `actions`, or without them all actions except those in `others`."""

    service: str
    per_second: float
    burst: float
    actions: tuple[str, ...] = ()
    others: tuple[str, ...] = ()

    def covers(self, service: str, action: str) -> bool:
        return service == self.service and (action in self.actions if self.actions else action not in self.others)


LIMITS = (
    # https://docs.aws.amazon.com/apigateway/latest/developerguide/limits.html, "Quotas for creating, deploying and managing an API".
    # The total covers both versions of the API.
    Limit("apigateway", 10, 40),
    Limit("apigateway", 5, 5, ("DeleteResource",)),
    Limit("apigateway", 1 / 30, 1, ("DeleteRestApi",)),
    Limit("apigateway", 1 / 30, 1, ("DeleteDomainName",)),
    # No documented figure is known. This one is reported for DescribeStacks: https://github.com/aws/aws-sam-cli/issues/2671
    Limit("cloudformation", 5, 5, ("DescribeStackResources",)),
    # https://docs.aws.amazon.com/amazondynamodb/latest/APIReference/API_ListBackups.html
    Limit("dynamodb", 5, 5, ("ListBackups",)),
    # https://docs.aws.amazon.com/ec2/latest/devguide/ec2-api-throttling.html, with the lower limit, for calls without a filter.
    Limit("ec2", 10, 50, ("DescribeSnapshots", "DescribeVolumes")),
    # https://docs.aws.amazon.com/Route53/latest/DeveloperGuide/throttling-api-requests.html. Its limit of changed records is left out.
    Limit("route53", 10, 50),
    Limit("route53", 5, 40, ("DeleteHostedZone",)),
    # https://docs.aws.amazon.com/lambda/latest/dg/gettingstarted-limits.html, "Lambda API requests". It names no burst.
    Limit("lambda", 100, 100, ("GetFunction",)),
    Limit("lambda", 15, 15, ("GetPolicy",)),
    Limit("lambda", 15, 15, others=("Invoke", "GetFunction", "GetPolicy")),
    # https://docs.aws.amazon.com/step-functions/latest/dg/service-quotas.html, with the lower limits, which most regions have.
    Limit("stepfunctions", 1, 100, ("DeleteStateMachine",)),
    Limit("stepfunctions", 10, 250, ("DescribeExecution",)),
    Limit("stepfunctions", 20, 200, ("DescribeStateMachine",)),
    Limit("stepfunctions", 2, 100, ("ListExecutions",)),
    Limit("stepfunctions", 150, 800, ("StartExecution",)),
)
# The code, the message and the HTTP status of a throttle.
_ERRORS = {
    "apigateway": ("TooManyRequestsException", "Too Many Requests", 429),
    "cloudformation": ("Throttling", "Rate exceeded", 400),
    "dynamodb": ("ThrottlingException", "Rate exceeded", 400),
    "ec2": ("RequestLimitExceeded", "Request limit exceeded.", 503),
    "lambda": ("TooManyRequestsException", "Rate exceeded", 429),
    "route53": ("Throttling", "Rate exceeded", 400),
    "stepfunctions": ("ThrottlingException", "Rate exceeded", 400),
}


class _Bucket:
    def __init__(self, limit: Limit, now: float) -> None:
        self._limit, self._filled_at, self.tokens = limit, now, limit.burst

    def refill(self, now: float) -> None:
        self.tokens = min(self._limit.burst, self.tokens + (now - self._filled_at) * self._limit.per_second)
        self._filled_at = now


class RateLimits:
    """The buckets, and how many calls they have throttled."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self.are_on = False
        self._clock = clock
        self._buckets: dict[tuple[Limit, str, str], _Bucket] = {}
        self._throttles: Counter[str] = Counter()
        self._lock = threading.Lock()

    def switch(self, on: bool) -> None:
        """Fills all buckets and forgets the throttles."""
        with self._lock:
            self.are_on = on
            self._buckets.clear()
            self._throttles.clear()

    def admit(self, call: Call, account: str) -> None:
        """Takes the tokens for a call, or refuses it."""
        service = "apigateway" if call.service == "apigatewayv2" else call.service
        region = "" if service == "route53" else call.region
        with self._lock:
            now = self._clock()
            limits = [limit for limit in LIMITS if limit.covers(service, call.action)]
            buckets = [self._buckets.setdefault((limit, account, region), _Bucket(limit, now)) for limit in limits]
            for bucket in buckets:
                bucket.refill(now)
            if any(bucket.tokens < 1 for bucket in buckets):
                self._throttles[f"{call.service}:{call.action}"] += 1
                raise Refused(*_ERRORS[service])
            for bucket in buckets:
                bucket.tokens -= 1

    def throttles(self) -> dict[str, int]:
        with self._lock:
            return dict(self._throttles)
