"""The rendered templates are up to date, and their parameters take the values that installations have. No emulator runs."""

from __future__ import annotations

import pytest
import yaml

import render
from app import ROOT
from settings import is_allowed
from templates import Evaluated

FILES = ("template.yaml", "target-role.yaml")
# Values for the parameters that have a pattern. An update fails if a pattern refuses the installed value.
ACCEPTED = {
    "template": {
        "StateBucket": ["", "cdkd-state.1"],
        "Prefix": ["", "team/a b"],
        "IgnorePrefixes": ["", "backup,archive-*"],
        "AllowStacks": ["Dev*,Preview-?~x_1"],
        "DenyStacks": ["", "Prod*, Live"],
        "AllowDeleteRetained": ["", "Preview-*"],
        "DenyTypes": ["", "AWS::RDS::*,Custom::My-Db", "AWS::S?::Bucket"],
        "DenyOptions": ["", "removeProtection,deleteData,deleteRetained,deleteLogs",
                        "skipFinalSnapshot,trustRegion,allowNestedChild,purgeEvents,onlyLeftovers,confirmResources"],
        "AllowedRegions": ["", "us-gov-east-1,eusc-de-east-1"],
        "ProtectTag": ["env=prod", "do not delete"],
        "AllowedTargetRoles": ["", "arn:aws:iam::*:role/ebb-target,arn:aws-cn:iam::210987654321:role/a/b"],
        "TrustedRequesters": ["", "210987654321,310987654321"],
        "ExtraDeletePolicyArn": ["", "arn:aws:iam::aws:policy/x"],
        "PermissionsBoundaryArn": ["", "arn:aws:iam::123456789012:policy/a/b"],
        "ScheduleExpression": ["", "cron(0 22 ? * MON-FRI *)", "rate(1 day)", "at(2027-01-31T18:00:00)"],
        "ScheduleInput": ["{}", " {\"stack\": \"A\"}\n"],
        "EventOrganizationId": ["", "o-a1b2c3d4e5"],
        "EventAccounts": ["", "210987654321, 310987654321", "111111111111, 222222222222 "],
        "HistoryDays": ["0", "30", "36500"],
        "ResultTopicArn": ["", "arn:aws:sns:us-east-1:123456789012:results"],
        "AlarmTopicArn": ["", "arn:aws:sns:us-east-1:123456789012:alarms"],
        "ArtifactBucket": ["my-code"],
        "ArtifactPrefix": ["ebb/1a2b/"],
        "AcceptSchemaUpTo": ["", "19"],
    },
    "target-role": {
        "AppAccount": ["123456789012"],
        "AppRegion": ["", "eusc-de-east-1"],
        "AppName": ["tide"],
        "ExternalId": ["", "orders-team"],
        "RoleName": ["", "my.role"],
        "StateBucket": ["", "cdkd-state.1"],
        "ProtectTag": ["env=prod", "do not delete"],
        "PermissionsBoundaryArn": ["", "arn:aws:iam::123456789012:policy/a/b"],
        "ExtraDeletePolicyArn": ["", "arn:aws:iam::aws:policy/x"],
    },
}


@pytest.mark.parametrize("file", FILES)
def test_the_files_are_todays_templates_and_need_no_other_file(file: str) -> None:
    text = (ROOT / "infra" / file).read_text()
    assert not any(isinstance(event, yaml.AliasEvent) for event in yaml.parse(text, render.Loader)), "CloudFormation does not read aliases"
    assert yaml.load(text, render.Loader) == render.render(file), "run `make templates`"
    assert len(text.encode()) < 1_000_000


@pytest.mark.parametrize("template", ACCEPTED)
def test_each_pattern_takes_the_values_that_installations_have(template: str) -> None:
    rules = render.render(f"{template}.yaml")["Parameters"]
    assert [f"{name}={value}" for name, values in ACCEPTED[template].items() for value in values if not is_allowed(value, rules[name])] == []


@pytest.mark.parametrize(("name", "refused"), [
    ("HistoryDays", ["", "1", "29", "36501", "-1"]),
    ("EventAccounts", ["111111111111 222222222222", "1"]),
    ("DenyTypes", ["AWS::RDS::* AWS::S3::*"]),
])
def test_a_parameter_refuses_what_is_beyond_its_limits(name: str, refused: list[str]) -> None:
    rules = render.render("template.yaml")["Parameters"][name]
    assert [value for value in refused if is_allowed(value, rules)] == []


@pytest.mark.parametrize("region", ["", "eu-west-1"])
def test_the_target_role_trusts_the_four_functions_that_use_it(region: str) -> None:
    role = Evaluated(render.render("target-role.yaml"), AppAccount="123456789012", AppName="tide", AppRegion=region)
    (trust,) = role.properties("TargetRole")["AssumeRolePolicyDocument"]["Statement"]
    trusted = {arn.split("/")[1] for arn in trust["Condition"]["ArnLike"]["aws:PrincipalArn"]}
    functions = ("planner", "worker", "lock-keeper", "finalizer")
    assert trusted == {f"tide-{region or 'us-east-1'}-{name}" for name in functions}
