"""Makes resources outside a state that a KMS key encrypts."""

from __future__ import annotations

import uuid


def database(stack, name, arn):
    return stack.client("rds").create_db_instance(DBInstanceIdentifier=name, Engine="postgres", DBInstanceClass="db.t3.micro",
                                                  StorageEncrypted=True, KmsKeyId=arn)["DBInstance"]


def volume(stack, arn):
    return stack.client("ec2").create_volume(AvailabilityZone="us-east-1a", Size=1, Encrypted=True, KmsKeyId=arn)["VolumeId"]


def grant(stack, arn, service, context, grantee=None):
    """The emulator's services make no grants. `functions/providers/src/services/encrypted_by/grants.rs` has the sources of each context."""
    principal = f"{service}.us-east-1.amazonaws.com"
    stack.client("kms").create_grant(KeyId=arn, GranteePrincipal=grantee or principal, RetiringPrincipal=principal, Operations=["Decrypt"],
                                     Constraints={"EncryptionContextSubset": context})


def file_system(stack, arn):
    made = stack.client("efs").create_file_system(CreationToken=str(uuid.uuid4()), Encrypted=True, KmsKeyId=arn)["FileSystemId"]
    grant(stack, arn, "elasticfilesystem", {"aws:elasticfilesystem:filesystem:id": made})
    return made


def table(stack, name, arn):
    stack.client("dynamodb").create_table(TableName=name, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "id", "KeyType": "HASH"}],
                                          AttributeDefinitions=[{"AttributeName": "id", "AttributeType": "S"}],
                                          SSESpecification={"Enabled": True, "SSEType": "KMS", "KMSMasterKeyId": arn})
    grant(stack, arn, "dynamodb", {"aws:dynamodb:tableName": name, "aws:dynamodb:subscriberId": arn.split(":")[4]})
    return name
