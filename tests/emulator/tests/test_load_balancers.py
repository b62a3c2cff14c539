"""Listeners' certificates and the names of target groups. `aws-errors.json` and `ministack_listeners.py` name the sources."""

import pytest
from botocore.exceptions import ClientError

from emulator import Emulator

DEFAULT, SECOND, THIRD = (f"arn:aws:acm:us-east-1:000000000000:certificate/{name}" for name in ("default", "second", "third"))


def test_a_listener_has_a_list_of_certificates_beside_its_default_one() -> None:
    with Emulator(strict=False) as emulator:
        elb = emulator.client("elbv2")
        balancer = elb.create_load_balancer(Name="shared")["LoadBalancers"][0]["LoadBalancerArn"]
        actions = [{"Type": "fixed-response", "FixedResponseConfig": {"StatusCode": "404"}}]
        listener = elb.create_listener(LoadBalancerArn=balancer, Protocol="HTTPS", Port=443, DefaultActions=actions,
                                       Certificates=[{"CertificateArn": DEFAULT}])["Listeners"][0]["ListenerArn"]

        def naming(arn: str) -> dict[str, object]:
            return {"ListenerArn": listener, "Certificates": [{"CertificateArn": arn}]}

        def listed() -> list[tuple[str, bool]]:
            return [(one["CertificateArn"], one["IsDefault"]) for one in elb.describe_listener_certificates(ListenerArn=listener)["Certificates"]]

        for arn in (SECOND, THIRD, SECOND):
            elb.add_listener_certificates(**naming(arn))
        assert listed() == [(DEFAULT, True), (SECOND, False), (THIRD, False)]
        elb.remove_listener_certificates(**naming(SECOND))
        with pytest.raises(ClientError, match=r"\(OperationNotPermitted\).*Default certificate cannot be removed"):
            elb.remove_listener_certificates(**naming(DEFAULT))
        assert listed() == [(DEFAULT, True), (THIRD, False)]

        elb.delete_load_balancer(LoadBalancerArn=balancer)
        with pytest.raises(ClientError, match=r"\(ListenerNotFound\)"):
            elb.remove_listener_certificates(**naming(THIRD))


def test_an_unknown_name_of_a_target_group_is_an_error() -> None:
    with Emulator(strict=False) as emulator:
        elb = emulator.client("elbv2")
        assert elb.describe_target_groups()["TargetGroups"] == []
        with pytest.raises(ClientError, match=r"\(TargetGroupNotFound\).*One or more target groups not found"):
            elb.describe_target_groups(Names=["web"])
        elb.create_target_group(Name="web", TargetType="lambda")
        assert [group["TargetGroupName"] for group in elb.describe_target_groups(Names=["web"])["TargetGroups"]] == ["web"]
