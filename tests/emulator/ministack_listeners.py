"""The certificate list of a load balancer's listener, which MiniStack lacks.

The answers are those of the checks `elbv2/listener-certificate-lifecycle` and `elbv2/remove-listener-certificate-removes-entry` in
https://github.com/aws/aws-emulator-evaluation-suite. botocore's model says that a second add changes nothing. It declares no error for
the removal of a certificate that the list lacks, so that succeeds here.
"""

from __future__ import annotations

from typing import Any
from xml.sax.saxutils import escape

from ministack.services import alb

from .aws_errors import REFUSALS, AwsError

Given = dict[str, Any]
# The member of MiniStack's record of a listener. Its own `Certificates` has only the default one.
_LIST = "CertificateList"


def apply() -> None:
    for action in ("AddListenerCertificates", "RemoveListenerCertificates", "DescribeListenerCertificates"):
        alb._ACTION_MAP[action] = _answer


def _answer(given: Given) -> Any:
    action, listener = alb._p(given, "Action"), alb._listeners.get(alb._p(given, "ListenerArn"))
    # MiniStack keeps the listeners of a deleted load balancer.
    if not listener or listener["LoadBalancerArn"] not in alb._lbs:
        return _refused(REFUSALS["listener-missing"])
    named, defaults, listed = alb._parse_certificate_arns(given), listener.get("Certificates", []), listener.get(_LIST, [])
    if action == "AddListenerCertificates":
        listener[_LIST] = list(dict.fromkeys(listed + named))
        return alb._xml(200, action, _certificates([], named))
    if action == "DescribeListenerCertificates":
        return alb._xml(200, action, _certificates(defaults, listed))
    if any(arn in defaults and arn not in listed for arn in named):
        return _refused(REFUSALS["default-certificate"])
    listener[_LIST] = [arn for arn in listed if arn not in named]
    return alb._empty(action)


def _refused(error: AwsError) -> Any:
    return alb._error(error.code, error.words, error.status)


def _certificates(defaults: list[str], listed: list[str]) -> str:
    members = [(arn, "true") for arn in defaults] + [(arn, "false") for arn in listed]
    texts = [f"<member><CertificateArn>{escape(arn)}</CertificateArn><IsDefault>{is_default}</IsDefault></member>" for arn, is_default in members]
    return f"<Certificates>{''.join(texts)}</Certificates>"
