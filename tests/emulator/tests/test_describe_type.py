"""`DescribeType`. The expected values are those of the CloudFormation reference of each type."""

import json

import pytest
from botocore.exceptions import ClientError

from emulator import Emulator


def test_a_schema_says_what_needs_a_replacement_and_an_unknown_type_has_none():
    with Emulator(strict=False) as emulator:
        cloudformation = emulator.client("cloudformation")
        schema = json.loads(cloudformation.describe_type(Type="RESOURCE", TypeName="AWS::Cognito::UserPoolGroup")["Schema"])
        assert sorted(schema["createOnlyProperties"]) == ["/properties/GroupName", "/properties/UserPoolId"]
        with pytest.raises(ClientError, match="TypeNotFoundException"):
            cloudformation.describe_type(Type="RESOURCE", TypeName="Example::Unknown::Type")
