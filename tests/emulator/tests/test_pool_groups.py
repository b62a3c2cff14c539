"""The groups of a user pool in Cloud Control. Their identifier is that of AWS's registry (functions/catalog/registry.json).

A deleted group no longer counts for its users: https://docs.aws.amazon.com/cognito-user-identity-pools/latest/APIReference/API_DeleteGroup.html
"""

import json

from emulator import Emulator, until

GROUP = "AWS::Cognito::UserPoolGroup"


def test_a_group_is_made_once_and_its_memberships_are_deleted_with_it():
    with Emulator(strict=False) as emulator:
        emulator.cloudcontrol_seconds(0)
        cognito, control = emulator.client("cognito-idp"), emulator.client("cloudcontrol")

        def ended(answer):
            def progress():
                return control.get_resource_request_status(RequestToken=answer["ProgressEvent"]["RequestToken"])["ProgressEvent"]

            until(lambda: progress()["OperationStatus"] != "IN_PROGRESS")
            return progress()

        pool = cognito.create_user_pool(PoolName="users")["UserPool"]["Id"]
        group, user = {"UserPoolId": pool, "GroupName": "admins"}, {"UserPoolId": pool, "Username": "ana"}
        create, named = {"TypeName": GROUP, "DesiredState": json.dumps(group)}, {"TypeName": GROUP, "Identifier": f"{pool}|admins"}
        assert ended(control.create_resource(**create))["Identifier"] == named["Identifier"]
        assert ended(control.create_resource(**create))["ErrorCode"] == "AlreadyExists"
        assert json.loads(control.get_resource(**named)["ResourceDescription"]["Properties"]) == group
        cognito.admin_create_user(**user)
        cognito.admin_add_user_to_group(**user | group)

        assert ended(control.delete_resource(**named))["OperationStatus"] == "SUCCESS"
        assert ended(control.delete_resource(**named))["ErrorCode"] == "NotFound"
        assert ended(control.create_resource(**create))["OperationStatus"] == "SUCCESS"
        assert cognito.admin_list_groups_for_user(**user)["Groups"] == []
