"""What exists in the account, by the APIs of AWS alone."""

from __future__ import annotations

from collections.abc import Iterator, Set
from dataclasses import dataclass, field

import jmespath
from botocore.exceptions import ClientError

from ..account import Account
from .assembly import ALIAS, BUCKET, BUCKET_POLICY, FUNCTION, KEY, LOG_GROUP, PARAMETER, QUEUE, TABLE, VPC

# By type: the service, the operation and the path of the IDs.
_LISTS = {
    ALIAS: ("kms", "list_aliases", "Aliases[?!starts_with(AliasName, 'alias/aws/')].AliasName"),
    BUCKET: ("s3", "list_buckets", "Buckets[].Name"),
    FUNCTION: ("lambda", "list_functions", "Functions[].FunctionName"),
    KEY: ("kms", "list_keys", "Keys[].KeyId"),
    # The histories call no function, so such groups are those of Ebb's installation.
    LOG_GROUP: ("logs", "describe_log_groups", "logGroups[?!starts_with(logGroupName, '/aws/lambda/')].logGroupName"),
    PARAMETER: ("ssm", "describe_parameters", "Parameters[].Name"),
    QUEUE: ("sqs", "list_queues", "QueueUrls"),
    TABLE: ("dynamodb", "list_tables", "TableNames"),
    VPC: ("ec2", "describe_vpcs", "Vpcs[].VpcId"),
}
# By type: the operation, its parameter for the ID, and the path of the key.
_KEYS = {
    BUCKET: ("get_bucket_encryption", "Bucket", "ServerSideEncryptionConfiguration.Rules[0].ApplyServerSideEncryptionByDefault.KMSMasterKeyID"),
    LOG_GROUP: ("describe_log_groups", "logGroupNamePrefix", "logGroups[0].kmsKeyId"),
    TABLE: ("describe_table", "TableName", "Table.SSEDescription.KMSMasterKeyArn"),
}


@dataclass(frozen=True, order=True)
class Resource:
    type: str
    # As cdkd records it.
    id: str
    # The ID of the key that encrypts it.
    key: str | None = field(default=None, compare=False)

    def __str__(self) -> str:
        return f"{self.type} {self.id}"


def listed(account: Account) -> set[Resource]:
    return {Resource(kind, name) for kind, how in _LISTS.items() for name in account.listed(*how)}


def existing(account: Account, ignored: Set[Resource]) -> set[Resource]:
    """A key whose deletion is scheduled decrypts nothing, so it counts as gone."""
    return {found for one in listed(account) - ignored for found in _described(account, one)}


def _described(account: Account, resource: Resource) -> Iterator[Resource]:
    client = account.client(_LISTS[resource.type][0])
    if resource.type in _KEYS:
        operation, parameter, path = _KEYS[resource.type]
        arn = jmespath.search(path, getattr(client, operation)(**{parameter: resource.id}))
        yield Resource(resource.type, resource.id, arn.rpartition("/")[2] if arn else None)
    elif resource.type != KEY or client.describe_key(KeyId=resource.id)["KeyMetadata"]["KeyState"] != "PendingDeletion":
        yield resource
    if resource.type == BUCKET and _has_policy(account, resource.id):
        yield Resource(BUCKET_POLICY, resource.id)


def _has_policy(account: Account, bucket: str) -> bool:
    try:
        account.client("s3").get_bucket_policy(Bucket=bucket)
    except ClientError as error:
        if error.response["Error"]["Code"] == "NoSuchBucketPolicy":
            return False
        raise
    return True
