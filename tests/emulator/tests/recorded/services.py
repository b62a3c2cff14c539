"""The services whose resources Ebb deletes, and those through which it reports."""

from __future__ import annotations

import json
from typing import Any

from emulator import seed, until
from emulator.seed import StackBuilder
from emulator.strict_events import target_input

from . import shows


@shows("apigateway", "DeleteDeployment", "a stage points at it")
def _deployment(stack: StackBuilder) -> Any:
    api = stack.client("apigateway")
    made = api.create_rest_api(name=stack.name)
    method = {"restApiId": made["id"], "resourceId": api.get_resources(restApiId=made["id"])["items"][0]["id"], "httpMethod": "GET"}
    api.put_method(**method, authorizationType="NONE")
    api.put_integration(**method, type="MOCK")
    return api.delete_deployment(restApiId=made["id"], deploymentId=api.create_deployment(restApiId=made["id"], stageName="prod")["id"])


def _cloudformation_stack(stack: StackBuilder) -> Any:
    cloudformation = stack.client("cloudformation")
    cloudformation.create_stack(StackName=stack.name, TemplateBody=json.dumps({"Resources": {"Jobs": {"Type": "AWS::SQS::Queue"}}}))
    until(lambda: cloudformation.describe_stacks(StackName=stack.name)["Stacks"][0]["StackStatus"] == "CREATE_COMPLETE")
    return cloudformation


@shows("cloudformation", "DeleteStack", "deletion protection is on")
def _protected_stack(stack: StackBuilder) -> Any:
    cloudformation = _cloudformation_stack(stack)
    cloudformation.update_termination_protection(StackName=stack.name, EnableTerminationProtection=True)
    return cloudformation.delete_stack(StackName=stack.name)


@shows("cloudformation", "DescribeStacks", "deleted stack, by name")
def _deleted_stack(stack: StackBuilder) -> Any:
    cloudformation = _cloudformation_stack(stack)
    by_id = cloudformation.describe_stacks(StackName=stack.name)["Stacks"][0]["StackId"]
    cloudformation.delete_stack(StackName=stack.name)
    until(lambda: cloudformation.describe_stacks(StackName=by_id)["Stacks"][0]["StackStatus"] == "DELETE_COMPLETE")
    return cloudformation.describe_stacks(StackName=stack.name)


@shows("dynamodb", "GetResourcePolicy", "the setting does not exist")
def _table_policy(stack: StackBuilder) -> Any:
    return stack.client("dynamodb").get_resource_policy(ResourceArn=stack.arn(seed.table(stack, "Carts")))


@shows("events", "DeleteRule", "has targets")
def _rule(stack: StackBuilder) -> Any:
    events = stack.client("events")
    events.put_rule(Name=stack.name, ScheduleExpression="rate(1 day)")
    events.put_targets(Rule=stack.name, Targets=[{"Id": "jobs", "Arn": stack.arn(seed.queue(stack, "Jobs"))}])
    return events.delete_rule(Name=stack.name)


@shows("events", "InputTransformer", "a placeholder in quotes gives text, one without gives the object")
def _transformer(_: StackBuilder) -> None:
    transformer = {"InputPathsMap": {"name": "$.detail.name", "all": "$.detail"}, "InputTemplate": '{"text": "<name>", "object": <all>}'}
    assert json.loads(target_input({"InputTransformer": transformer}, {"detail": {"name": "a"}})) == {"text": "a", "object": {"name": "a"}}


@shows("iam", "DeleteGroup", "it has users")
def _group(stack: StackBuilder) -> Any:
    iam = stack.client("iam")
    iam.create_group(GroupName=stack.name)
    iam.create_user(UserName=stack.name)
    iam.add_user_to_group(GroupName=stack.name, UserName=stack.name)
    return iam.delete_group(GroupName=stack.name)


@shows("iam", "DeleteLoginProfile", "the setting does not exist")
def _login_profile(stack: StackBuilder) -> Any:
    stack.client("iam").create_user(UserName=stack.name)
    return stack.client("iam").delete_login_profile(UserName=stack.name)


@shows("iam", "DeleteRole", "a role that only AWS may change")
def _linked_role(stack: StackBuilder) -> Any:
    iam = stack.client("iam")
    return iam.delete_role(RoleName=iam.create_service_linked_role(AWSServiceName="ecs.amazonaws.com")["Role"]["RoleName"])


@shows("iam", "GetRolePolicy", "escapes in the document survive")
def _escapes(stack: StackBuilder) -> Any:
    document = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::a/b%2Fc+d e"}]}
    role = stack.physical(seed.role(stack, "Role", inline={"Read": document}))
    answer = stack.client("iam").get_role_policy(RoleName=role, PolicyName="Read")
    assert answer["PolicyDocument"] == document
    return answer


def _function(stack: StackBuilder) -> str:
    return stack.physical(seed.function(stack, "Api", seed.role(stack, "Role")))


@shows("lambda", "DeleteFunctionEventInvokeConfig", "no configuration")
def _invoke_config(stack: StackBuilder) -> Any:
    return stack.client("lambda").delete_function_event_invoke_config(FunctionName=_function(stack))


@shows("lambda", "RemovePermission", "no policy")
def _permission(stack: StackBuilder) -> Any:
    return stack.client("lambda").remove_permission(FunctionName=_function(stack), StatementId="none")


@shows("route53", "DeleteHostedZone", "it has records")
def _zone(stack: StackBuilder) -> Any:
    route53 = stack.client("route53")
    zone = route53.create_hosted_zone(Name="example.com", CallerReference=stack.name)["HostedZone"]["Id"]
    record = {"Name": "www.example.com", "Type": "A", "TTL": 60, "ResourceRecords": [{"Value": "192.0.2.1"}]}
    route53.change_resource_record_sets(HostedZoneId=zone, ChangeBatch={"Changes": [{"Action": "CREATE", "ResourceRecordSet": record}]})
    return route53.delete_hosted_zone(Id=zone)


@shows("secretsmanager", "DeleteSecret", "forced, already scheduled")
def _secret(stack: StackBuilder) -> Any:
    secrets, secret = stack.client("secretsmanager"), stack.physical(seed.secret(stack, "Password"))
    secrets.delete_secret(SecretId=secret)
    return secrets.delete_secret(SecretId=secret, ForceDeleteWithoutRecovery=True)


def _topic(stack: StackBuilder) -> str:
    return stack.physical(seed.topic(stack, "News"))


@shows("sns", "AddPermission", "the policy keeps the Id of the default policy")
def _grant(stack: StackBuilder) -> Any:
    sns, topic = stack.client("sns"), _topic(stack)
    answer = sns.add_permission(TopicArn=topic, Label="Other", AWSAccountId=["111111111111"], ActionName=["Publish"])
    policy = json.loads(sns.get_topic_attributes(TopicArn=topic)["Attributes"]["Policy"])
    assert (policy["Id"], len(policy["Statement"])) == ("__default_policy_ID", 2)
    return answer


@shows("sns", "Publish", "FIFO topic, no message group")
def _fifo(stack: StackBuilder) -> Any:
    sns = stack.client("sns")
    topic = sns.create_topic(Name=f"{stack.name}.fifo", Attributes={"FifoTopic": "true", "ContentBasedDeduplication": "true"})
    return sns.publish(TopicArn=topic["TopicArn"], Message="text")


@shows("sns", "Publish", "empty attribute")
def _empty_attribute(stack: StackBuilder) -> Any:
    empty = {"owner": {"DataType": "String", "StringValue": ""}}
    return stack.client("sns").publish(TopicArn=_topic(stack), Message="text", MessageAttributes=empty)


@shows("sns", "Publish", "empty subject")
def _empty_subject(stack: StackBuilder) -> Any:
    return stack.client("sns").publish(TopicArn=_topic(stack), Message="text", Subject="")
