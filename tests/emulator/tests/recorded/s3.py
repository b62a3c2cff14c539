"""S3: what the lock, the state and the emptying of a bucket rely on."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any

from emulator import seed
from emulator.seed import StackBuilder

from . import shows

OTHER_ETAG = '"0123456789abcdef0123456789abcdef"'


def _bucket(stack: StackBuilder) -> str:
    return stack.physical(seed.bucket(stack, "Files", versioned=True))


def _missing(stack: StackBuilder) -> dict[str, str]:
    return {"Bucket": _bucket(stack), "Key": "lock.json"}


def _written(stack: StackBuilder) -> dict[str, str]:
    at = _missing(stack)
    stack.client("s3").put_object(**at, Body=b"0123456789")
    return at


def _deleted(stack: StackBuilder) -> dict[str, str]:
    at = _written(stack)
    stack.client("s3").delete_object(**at)
    return at


for _operation, _situation, _call, _object, _more in (
    ("DeleteObject", "If-Match, other ETag", "delete_object", _written, {"IfMatch": OTHER_ETAG}),
    ("GetObject", "If-Match, other ETag", "get_object", _written, {"IfMatch": OTHER_ETAG}),
    ("GetObject", "delete marker", "get_object", _deleted, {}),
    ("GetObject", "range begins after the object", "get_object", _written, {"Range": "bytes=100-200"}),
    ("GetObject", "range ends after the object", "get_object", _written, {"Range": "bytes=0-200"}),
    ("GetObject", "range, no such key", "get_object", _missing, {"Range": "bytes=0-200"}),
    ("PutObject", "If-Match, delete marker", "put_object", _deleted, {"IfMatch": OTHER_ETAG}),
    ("PutObject", "If-Match, no such key", "put_object", _missing, {"IfMatch": OTHER_ETAG}),
    ("PutObject", "If-Match, other ETag", "put_object", _written, {"IfMatch": OTHER_ETAG}),
    ("PutObject", "If-None-Match, delete marker", "put_object", _deleted, {"IfNoneMatch": "*"}),
    ("PutObject", "If-None-Match, the key exists", "put_object", _written, {"IfNoneMatch": "*"}),
):
    shows("s3", _operation, _situation)(lambda stack, call=_call, at=_object, more=_more: getattr(stack.client("s3"), call)(**at(stack), **more))


@shows("s3", "PutObject", "If-Match, same ETag")
def _same_etag(stack: StackBuilder) -> Any:
    s3, at = stack.client("s3"), _written(stack)
    return s3.put_object(**at, IfMatch=s3.head_object(**at)["ETag"])


@shows("s3", "DeleteBucket", "has versions")
def _has_versions(stack: StackBuilder) -> Any:
    return stack.client("s3").delete_bucket(Bucket=_deleted(stack)["Bucket"])


@shows("s3", "DeleteBucketPolicy", "another expected owner")
def _other_owner(stack: StackBuilder) -> Any:
    s3, bucket = stack.client("s3"), _bucket(stack)
    seed.bucket_policy(stack, "Policy", "Files")
    s3.get_bucket_policy(Bucket=bucket, ExpectedBucketOwner="000000000000")
    return s3.delete_bucket_policy(Bucket=bucket, ExpectedBucketOwner="111111111111")


@shows("s3", "DeleteObject", "version under Object Lock; the message names the lock")
def _locked(stack: StackBuilder) -> Any:
    s3, at = stack.client("s3"), {"Bucket": stack.name.lower(), "Key": "kept"}
    s3.create_bucket(Bucket=at["Bucket"], ObjectLockEnabledForBucket=True)
    version = s3.put_object(**at, ObjectLockMode="GOVERNANCE", ObjectLockRetainUntilDate=datetime.now(UTC) + timedelta(days=1))["VersionId"]
    try:
        return s3.delete_object(**at, VersionId=version)
    except s3.exceptions.ClientError as error:
        assert "object lock" in error.response["Error"]["Message"]
        raise


@shows("s3", "GetBucketLocation", "us-east-1 has no location")
def _location(stack: StackBuilder) -> Any:
    answer = stack.client("s3").get_bucket_location(Bucket=_bucket(stack))
    assert answer["LocationConstraint"] is None
    return answer


@shows("s3", "GetBucketPolicy", "no policy")
def _no_policy(stack: StackBuilder) -> Any:
    return stack.client("s3").get_bucket_policy(Bucket=_bucket(stack))


@shows("s3", "GetBucketTagging", "the setting does not exist")
def _no_tags(stack: StackBuilder) -> Any:
    return stack.client("s3").get_bucket_tagging(Bucket=_bucket(stack))


@shows("s3", "ListObjectVersions", "a full page names the next one")
def _full_page(stack: StackBuilder) -> Any:
    page = stack.client("s3").list_object_versions(Bucket=_deleted(stack)["Bucket"], MaxKeys=1)
    assert page["IsTruncated"] and page["NextKeyMarker"] == "lock.json" and page["NextVersionIdMarker"]
    return page
