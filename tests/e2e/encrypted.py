"""Makes resources outside a state that a KMS key encrypts."""

from __future__ import annotations


def database(stack, name, arn):
    return stack.client("rds").create_db_instance(DBInstanceIdentifier=name, Engine="postgres", DBInstanceClass="db.t3.micro",
                                                  StorageEncrypted=True, KmsKeyId=arn)["DBInstance"]


def volume(stack, arn):
    return stack.client("ec2").create_volume(AvailabilityZone="us-east-1a", Size=1, Encrypted=True, KmsKeyId=arn)["VolumeId"]
