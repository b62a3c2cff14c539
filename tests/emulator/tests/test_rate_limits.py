"""The token buckets, with a clock that the test sets."""

from __future__ import annotations

import pytest
from botocore.exceptions import ClientError

from emulator import Emulator
from emulator.protocol import Call
from emulator.rate_limits import RateLimits
from emulator.rules import Refused


def admitted(limits, service, action, region="us-east-1", account="1"):
    """How many of 300 calls at the same instant are not throttled."""
    count = 0
    for _ in range(300):
        try:
            limits.admit(Call("GET", "/", {}, b"", region=region, service=service, action=action), account)
            count += 1
        except Refused:
            pass
    return count


def test_api_gateway_has_one_bucket_for_both_versions_in_each_account_and_region():
    now = 0
    limits = RateLimits(lambda: now)
    assert admitted(limits, "apigatewayv2", "GetApiMappings") == 40
    assert admitted(limits, "apigateway", "GetDomainNames") == 0
    assert admitted(limits, "apigateway", "GetDomainNames", region="eu-west-1") == 40
    assert admitted(limits, "apigateway", "GetDomainNames", account="2") == 40
    now = 2
    assert admitted(limits, "apigateway", "DeleteRestApi") == 1
    assert admitted(limits, "apigatewayv2", "GetApiMappings") == 19
    now = 60
    assert admitted(limits, "apigatewayv2", "GetApiMappings") == 40
    assert limits.throttles()["apigateway:DeleteRestApi"] == 299


def test_invocations_have_no_rate_limit_and_route_53_is_global():
    limits = RateLimits(lambda: 0)
    assert [admitted(limits, "lambda", action) for action in ("Invoke", "GetFunction", "DeleteFunction", "RemovePermission")] == [300, 100, 15, 0]
    assert [admitted(limits, "route53", "ListResourceRecordSets", region) for region in ("us-east-1", "eu-west-1")] == [50, 0]


def test_the_proxy_throttles_only_while_the_limits_are_on(emulator: Emulator):
    def delete_twenty():
        codes = set()
        for _ in range(20):
            with pytest.raises(ClientError) as error:
                emulator.client("apigateway").delete_rest_api(restApiId="missing")
            codes.add(error.value.response["Error"]["Code"])
        return codes

    with emulator.rate_limits():
        assert "TooManyRequestsException" in delete_twenty() and list(emulator.throttles()) == ["apigateway:DeleteRestApi"]
    assert "TooManyRequestsException" not in delete_twenty()
