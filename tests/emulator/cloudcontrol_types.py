"""The resource types that the emulated Cloud Control supports. If a test needs another type, add it here."""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from typing import Any
from collections.abc import Callable

Read = Callable[[Any, str], dict[str, Any]]


@dataclass(frozen=True)
class Kind:
    """How to read, delete and list resources of a type with its service. `update` has a call for each path of a patch."""

    service: str
    read: Read
    delete: Callable[[Any, str], Any]
    list: Callable[[Any], list[str]]
    update: dict[str, Callable[[Any, str, Any], Any]] = field(default_factory=dict)


def _keep(service: str, names: str, read: Read, delete: Callable[[Any, str], Any], rows: Callable[[Any], list[Any]],
          key: str = "", **more: Any) -> tuple[str, Kind]:
    """An entry whose list has the value of `key` of each of `rows`."""
    return names, Kind(service, read, delete, lambda c: [r[key] if key else r for r in rows(c)], **more)


def _first(items: list[dict[str, Any]], key: str, ident: str) -> dict[str, Any]:
    """The item named `ident`, because MiniStack ignores some filters and returns all items."""
    return next(item for item in items if item[key] == ident)


def _version(arn: str) -> dict[str, str]:
    function, _, qualifier = arn.rpartition(":")
    return {"FunctionName": function, "Qualifier": qualifier}


def _egress_rule(ec2: Any, ident: str) -> dict[str, Any]:
    rules = ec2.describe_security_group_rules()["SecurityGroupRules"]
    return next(r for r in rules if r["SecurityGroupRuleId"] == ident and r["IsEgress"])


def _revoke_egress(ec2: Any, ident: str) -> None:
    ec2.revoke_security_group_egress(GroupId=_egress_rule(ec2, ident)["GroupId"], SecurityGroupRuleIds=[ident])


def _delete_endpoint(ec2: Any, ident: str) -> None:
    ec2.delete_vpc_endpoints(VpcEndpointIds=[ident])


def _web_acl_fields(ident: str) -> dict[str, str]:
    """Cloud Control takes the fields of an identifier as JSON, or joined by bars."""
    return json.loads(ident) if ident.startswith("{") else dict(zip(("Name", "Id", "Scope"), ident.split("|")))


def _web_acl(c: Any, ident: str) -> dict[str, Any]:
    return c.get_web_acl(**_web_acl_fields(ident))


def _repositories(c: Any) -> list[dict[str, Any]]:
    return c.list_repositories()["repositories"]


def _functions(c: Any) -> list[dict[str, Any]]:
    return c.list_functions()["Functions"]


def _versions(c: Any) -> list[str]:
    found = [v for f in _functions(c) for v in c.list_versions_by_function(FunctionName=f["FunctionName"])["Versions"]]
    return [v["FunctionArn"] for v in found if v["Version"] != "$LATEST"]


def _aliases(c: Any) -> list[str]:
    return [a["AliasArn"] for f in _functions(c) for a in c.list_aliases(FunctionName=f["FunctionName"])["Aliases"]]


def _groups(c: Any, prefix: str = "") -> list[dict[str, Any]]:
    return c.describe_log_groups(**({"logGroupNamePrefix": prefix} if prefix else {}))["logGroups"]


def _attached(c: Any, ident: str) -> dict[str, Any]:
    """An attachment is a part of its secret's value."""
    return {"Id": ident, "SecretId": ident, "TargetId": json.loads(c.get_secret_value(SecretId=ident)["SecretString"])["dbInstanceIdentifier"]}


def _detach(c: Any, ident: str) -> None:
    value = json.loads(c.get_secret_value(SecretId=ident)["SecretString"])
    del value["dbInstanceIdentifier"]
    c.put_secret_value(SecretId=ident, SecretString=json.dumps(value))


def _attachments(c: Any) -> list[str]:
    secrets = [secret["ARN"] for secret in c.list_secrets()["SecretList"]]
    return [arn for arn in secrets if '"dbInstanceIdentifier"' in c.get_secret_value(SecretId=arn).get("SecretString", "")]


def _addon(ident: str) -> dict[str, str]:
    fields = json.loads(ident).values() if ident.startswith("{") else ident.split("|")
    return dict(zip(("clusterName", "addonName"), fields))


def _app_config(ident: str, *names: str) -> dict[str, Any]:
    fields = json.loads(ident).values() if ident.startswith("{") else ident.split("|")
    return {name: int(value) if name == "VersionNumber" else value for name, value in zip(("ApplicationId", *names), fields)}


def _hosted_version(ident: str) -> dict[str, Any]:
    return _app_config(ident, "ConfigurationProfileId", "VersionNumber")


def _base_path(ident: str) -> dict[str, str]:
    domain, path = json.loads(ident).values() if ident.startswith("{") else ident.split("|")
    return {"domainName": domain, "basePath": path or "(none)"}


def _pool_group(ident: str) -> dict[str, str]:
    return json.loads(ident) if ident.startswith("{") else dict(zip(("UserPoolId", "GroupName"), ident.split("|", 1)))


def _read_pool_group(c: Any, ident: str) -> dict[str, Any]:
    """The type has no properties for the group's dates."""
    return {name: value for name, value in c.get_group(**_pool_group(ident))["Group"].items() if value and not name.endswith("Date")}


def _databases(c: Any) -> list[dict[str, Any]]:
    return c.describe_db_instances()["DBInstances"]


KINDS: dict[str, Kind] = dict([
    _keep("apigateway", "AWS::ApiGateway::BasePathMapping", lambda c, i: c.get_base_path_mapping(**_base_path(i)),
          lambda c, i: c.delete_base_path_mapping(**_base_path(i)), lambda c: []),
    _keep("appconfig", "AWS::AppConfig::Application", lambda c, i: c.get_application(ApplicationId=i),
          lambda c, i: c.delete_application(ApplicationId=i), lambda c: c.list_applications()["Items"], "Id"),
    _keep("appconfig", "AWS::AppConfig::ConfigurationProfile", lambda c, i: c.get_configuration_profile(**_app_config(i, "ConfigurationProfileId")),
          lambda c, i: c.delete_configuration_profile(**_app_config(i, "ConfigurationProfileId")), lambda c: []),
    _keep("appconfig", "AWS::AppConfig::HostedConfigurationVersion", lambda c, i: c.get_hosted_configuration_version(**_hosted_version(i)),
          lambda c, i: c.delete_hosted_configuration_version(**_hosted_version(i)), lambda c: []),
    _keep("cognito-idp", "AWS::Cognito::UserPoolGroup", _read_pool_group, lambda c, i: c.delete_group(**_pool_group(i)), lambda c: []),
    _keep("iot", "AWS::IoT::Policy", lambda c, i: c.get_policy(policyName=i), lambda c, i: c.delete_policy(policyName=i),
          lambda c: c.list_policies()["policies"], "policyName"),
    _keep("secretsmanager", "AWS::SecretsManager::SecretTargetAttachment", _attached, _detach, _attachments),
    _keep("secretsmanager", "AWS::SecretsManager::ResourcePolicy",
          lambda c, i: {"SecretId": i, "ResourcePolicy": json.loads(c.get_resource_policy(SecretId=i)["ResourcePolicy"])},
          lambda c, i: c.delete_resource_policy(SecretId=i),
          lambda c: [s for s in c.list_secrets()["SecretList"] if c.get_resource_policy(SecretId=s["ARN"]).get("ResourcePolicy")], "ARN"),
    _keep("eks", "AWS::EKS::Addon", lambda c, i: {"AddonName": c.describe_addon(**_addon(i))["addon"]["addonName"]},
          lambda c, i: c.delete_addon(**_addon(i)),
          lambda c: [f"{of}|{addon}" for of in c.list_clusters()["clusters"] for addon in c.list_addons(clusterName=of)["addons"]]),
    _keep("rds", "AWS::RDS::DBInstance", lambda c, i: _first(_databases(c), "DBInstanceIdentifier", i),
          lambda c, i: c.delete_db_instance(DBInstanceIdentifier=i, SkipFinalSnapshot=True), _databases, "DBInstanceIdentifier"),
    _keep("bedrock-agentcore-control", "AWS::BedrockAgentCore::Runtime", lambda c, i: c.get_agent_runtime(agentRuntimeId=i),
          lambda c, i: c.delete_agent_runtime(agentRuntimeId=i), lambda c: c.list_agent_runtimes()["agentRuntimes"],
          "agentRuntimeId"),
    _keep("backup", "AWS::Backup::BackupVault", lambda c, i: {"BackupVaultName": c.describe_backup_vault(BackupVaultName=i)["BackupVaultName"]},
          lambda c, i: c.delete_backup_vault(BackupVaultName=i), lambda c: c.list_backup_vaults()["BackupVaultList"], "BackupVaultName"),
    _keep("s3", "AWS::S3::Bucket", lambda c, i: c.head_bucket(Bucket=i) and {"BucketName": i},
          lambda c, i: c.delete_bucket(Bucket=i), lambda c: c.list_buckets()["Buckets"], "Name"),
    _keep("sqs", "AWS::SQS::Queue",
          lambda c, i: {"QueueUrl": i, **c.get_queue_attributes(QueueUrl=i, AttributeNames=["All"])["Attributes"]},
          lambda c, i: c.delete_queue(QueueUrl=i), lambda c: c.list_queues().get("QueueUrls", [])),
    _keep("sns", "AWS::SNS::Topic", lambda c, i: c.get_topic_attributes(TopicArn=i)["Attributes"],
          lambda c, i: c.delete_topic(TopicArn=i), lambda c: c.list_topics()["Topics"], "TopicArn"),
    _keep("dynamodb", "AWS::DynamoDB::Table", lambda c, i: c.describe_table(TableName=i)["Table"],
          lambda c, i: c.delete_table(TableName=i), lambda c: c.list_tables()["TableNames"],
          update={"/DeletionProtectionEnabled": lambda c, i, v: c.update_table(TableName=i, DeletionProtectionEnabled=v)}),
    _keep("lambda", "AWS::Lambda::Function", lambda c, i: c.get_function(FunctionName=i)["Configuration"],
          lambda c, i: c.delete_function(FunctionName=i), _functions, "FunctionName"),
    _keep("lambda", "AWS::Lambda::Version", lambda c, i: c.get_function_configuration(**_version(i)),
          lambda c, i: c.delete_function(**_version(i)), _versions),
    _keep("lambda", "AWS::Lambda::Alias",
          lambda c, i: c.get_alias(FunctionName=_version(i)["FunctionName"], Name=_version(i)["Qualifier"]),
          lambda c, i: c.delete_alias(FunctionName=_version(i)["FunctionName"], Name=_version(i)["Qualifier"]), _aliases),
    _keep("logs", "AWS::Logs::LogGroup", lambda c, i: _first(_groups(c, i), "logGroupName", i),
          lambda c, i: c.delete_log_group(logGroupName=i), _groups, "logGroupName"),
    _keep("iam", "AWS::IAM::Role", lambda c, i: {"RoleName": c.get_role(RoleName=i)["Role"]["RoleName"]},
          lambda c, i: c.delete_role(RoleName=i), lambda c: c.list_roles()["Roles"], "RoleName"),
    _keep("ec2", "AWS::EC2::VPC", lambda c, i: _first(c.describe_vpcs(VpcIds=[i])["Vpcs"], "VpcId", i),
          lambda c, i: c.delete_vpc(VpcId=i), lambda c: c.describe_vpcs()["Vpcs"], "VpcId"),
    _keep("ec2", "AWS::EC2::SecurityGroup",
          lambda c, i: _first(c.describe_security_groups(GroupIds=[i])["SecurityGroups"], "GroupId", i),
          lambda c, i: c.delete_security_group(GroupId=i), lambda c: c.describe_security_groups()["SecurityGroups"], "GroupId"),
    _keep("ec2", "AWS::EC2::SecurityGroupEgress", _egress_rule, _revoke_egress,
          lambda c: [r for r in c.describe_security_group_rules()["SecurityGroupRules"] if r["IsEgress"]], "SecurityGroupRuleId"),
    _keep("ec2", "AWS::EC2::VPCEndpoint", lambda c, i: _first(c.describe_vpc_endpoints()["VpcEndpoints"], "VpcEndpointId", i),
          _delete_endpoint, lambda c: c.describe_vpc_endpoints()["VpcEndpoints"], "VpcEndpointId"),
    _keep("ec2", "AWS::EC2::FlowLog", lambda c, i: _first(c.describe_flow_logs()["FlowLogs"], "FlowLogId", i),
          lambda c, i: c.delete_flow_logs(FlowLogIds=[i]), lambda c: c.describe_flow_logs()["FlowLogs"], "FlowLogId"),
    _keep("kms", "AWS::KMS::Key", lambda c, i: c.describe_key(KeyId=i)["KeyMetadata"],
          lambda c, i: c.schedule_key_deletion(KeyId=i, PendingWindowInDays=30), lambda c: c.list_keys()["Keys"], "KeyId"),
    _keep("secretsmanager", "AWS::SecretsManager::Secret", lambda c, i: {"Id": c.describe_secret(SecretId=i)["ARN"]},
          lambda c, i: c.delete_secret(SecretId=i, ForceDeleteWithoutRecovery=True), lambda c: c.list_secrets()["SecretList"], "ARN"),
    _keep("ssm", "AWS::SSM::Parameter", lambda c, i: {"Name": c.get_parameter(Name=i)["Parameter"]["Name"]},
          lambda c, i: c.delete_parameter(Name=i), lambda c: c.describe_parameters()["Parameters"], "Name"),
    _keep("stepfunctions", "AWS::StepFunctions::StateMachine",
          lambda c, i: {"Arn": c.describe_state_machine(stateMachineArn=i)["stateMachineArn"]},
          lambda c, i: c.delete_state_machine(stateMachineArn=i), lambda c: c.list_state_machines()["stateMachines"],
          "stateMachineArn"),
    _keep("events", "AWS::Events::EventBus", lambda c, i: {"Name": c.describe_event_bus(Name=i)["Name"]},
          lambda c, i: c.delete_event_bus(Name=i), lambda c: c.list_event_buses()["EventBuses"], "Name"),
    _keep("cloudwatch", "AWS::CloudWatch::Dashboard", lambda c, i: {"DashboardName": c.get_dashboard(DashboardName=i)["DashboardName"]},
          lambda c, i: c.delete_dashboards(DashboardNames=[i]), lambda c: c.list_dashboards()["DashboardEntries"], "DashboardName"),
    _keep("scheduler", "AWS::Scheduler::ScheduleGroup",
          lambda c, i: {name: value for name, value in c.get_schedule_group(Name=i).items() if name in ("Name", "Arn")},
          lambda c, i: c.delete_schedule_group(Name=i), lambda c: c.list_schedule_groups()["ScheduleGroups"], "Name"),
    _keep("ecr", "AWS::ECR::Repository", lambda c, i: c.describe_repositories(repositoryNames=[i])["repositories"][0],
          lambda c, i: c.delete_repository(repositoryName=i), lambda c: c.describe_repositories()["repositories"],
          "repositoryName"),
    _keep("cloudwatch", "AWS::CloudWatch::Alarm",
          lambda c, i: _first(c.describe_alarms(AlarmNames=[i])["MetricAlarms"], "AlarmName", i),
          lambda c, i: c.delete_alarms(AlarmNames=[i]), lambda c: c.describe_alarms()["MetricAlarms"], "AlarmName"),
    _keep("cloudwatch", "AWS::CloudWatch::CompositeAlarm",
          lambda c, i: _first(c.describe_alarms(AlarmTypes=["CompositeAlarm"])["CompositeAlarms"], "AlarmName", i),
          lambda c, i: c.delete_alarms(AlarmNames=[i]),
          lambda c: c.describe_alarms(AlarmTypes=["CompositeAlarm"])["CompositeAlarms"], "AlarmName"),
    _keep("apigateway", "AWS::ApiGateway::RestApi", lambda c, i: {"RestApiId": c.get_rest_api(restApiId=i)["id"]},
          lambda c, i: c.delete_rest_api(restApiId=i), lambda c: c.get_rest_apis()["items"], "id"),
    _keep("codecommit", "AWS::CodeCommit::Repository", lambda c, i: _first(_repositories(c), "repositoryId", i),
          lambda c, i: c.delete_repository(repositoryName=_first(_repositories(c), "repositoryId", i)["repositoryName"]),
          _repositories, "repositoryId"),
    _keep("cloudtrail", "AWS::CloudTrail::Trail", lambda c, i: c.get_trail(Name=i)["Trail"], lambda c, i: c.delete_trail(Name=i),
          lambda c: c.describe_trails()["trailList"], "Name"),
    _keep("elasticache", "AWS::ElastiCache::ReplicationGroup",
          lambda c, i: c.describe_replication_groups(ReplicationGroupId=i)["ReplicationGroups"][0],
          lambda c, i: c.delete_replication_group(ReplicationGroupId=i),
          lambda c: c.describe_replication_groups()["ReplicationGroups"], "ReplicationGroupId"),
    _keep("elasticache", "AWS::ElastiCache::ServerlessCache",
          lambda c, i: c.describe_serverless_caches(ServerlessCacheName=i)["ServerlessCaches"][0],
          lambda c, i: c.delete_serverless_cache(ServerlessCacheName=i),
          lambda c: c.describe_serverless_caches()["ServerlessCaches"], "ServerlessCacheName"),
    _keep("pipes", "AWS::Pipes::Pipe", lambda c, i: c.describe_pipe(Name=i), lambda c, i: c.delete_pipe(Name=i),
          lambda c: c.list_pipes()["Pipes"], "Name"),
    _keep("wafv2", "AWS::WAFv2::WebACL", lambda c, i: _web_acl(c, i)["WebACL"],
          lambda c, i: c.delete_web_acl(**_web_acl_fields(i), LockToken=_web_acl(c, i)["LockToken"]),
          lambda c: [f"{a['Name']}|{a['Id']}|REGIONAL" for a in c.list_web_acls(Scope="REGIONAL")["WebACLs"]]),
    _keep("redshift", "AWS::Redshift::Cluster", lambda c, i: c.describe_clusters(ClusterIdentifier=i)["Clusters"][0],
          lambda c, i: c.delete_cluster(ClusterIdentifier=i, SkipFinalClusterSnapshot=True),
          lambda c: c.describe_clusters()["Clusters"], "ClusterIdentifier"),
    _keep("efs", "AWS::EFS::AccessPoint", lambda c, i: _first(c.describe_access_points()["AccessPoints"], "AccessPointId", i),
          lambda c, i: c.delete_access_point(AccessPointId=i), lambda c: c.describe_access_points()["AccessPoints"], "AccessPointId"),
    _keep("efs", "AWS::EFS::FileSystem", lambda c, i: c.describe_file_systems(FileSystemId=i)["FileSystems"][0],
          lambda c, i: c.delete_file_system(FileSystemId=i), lambda c: c.describe_file_systems()["FileSystems"], "FileSystemId"),
    _keep("efs", "AWS::EFS::MountTarget", lambda c, i: c.describe_mount_targets(MountTargetId=i)["MountTargets"][0],
          lambda c, i: c.delete_mount_target(MountTargetId=i),
          lambda c: [t for f in c.describe_file_systems()["FileSystems"]
                     for t in c.describe_mount_targets(FileSystemId=f["FileSystemId"])["MountTargets"]], "MountTargetId"),
    _keep("eks", "AWS::EKS::Cluster", lambda c, i: {"Name": c.describe_cluster(name=i)["cluster"]["name"]},
          lambda c, i: c.delete_cluster(name=i), lambda c: c.list_clusters()["clusters"],
          update={"/DeletionProtection": lambda c, i, v: c.update_cluster_config(name=i, deletionProtection=v)}),
])
