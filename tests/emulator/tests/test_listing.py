"""What Ebb relies on when it lists a bucket in ranges: https://docs.aws.amazon.com/AmazonS3/latest/API/API_ListObjectsV2.html"""

import pytest

from emulator import Emulator

# In the order of their bytes, in which `-` comes before `/`, and `0` after it.
KEYS = ["A-1/x", "A/x", "A/y", "A0", "A~B/x", "A~B/y", "b +/x", "é/x"]
FOLDED = ["A-1/", "A/", "A0", "A~B/", "b +/", "é/"]


@pytest.fixture(scope="module")
def s3():
    with Emulator(strict=False) as emulator:
        client = emulator.client("s3")
        client.create_bucket(Bucket="ranges")
        for key in ["a", "z", *(f"cdkd/{key}" for key in reversed(KEYS))]:
            client.put_object(Bucket="ranges", Key=key)
        yield client


@pytest.mark.parametrize(("after", "delimiter", "expected"), [
    ("", "", KEYS),
    ("A/", "", KEYS[1:]),
    ("A/x", "", KEYS[2:]),
    ("b +/x", "", KEYS[7:]),
    ("é/x", "", []),
    ("", "/", FOLDED),
    ("A-2", "/", FOLDED[1:]),
    # S3 leaves out a folder whose name is not greater than StartAfter, also if some of its keys are.
    ("A/", "/", FOLDED[2:]),
    ("A/x", "/", FOLDED[2:]),
])
def test_pages_of_any_size_have_what_follows_start_after(s3, after, delimiter, expected):
    for size in (1, 2, 1000):
        pages = s3.get_paginator("list_objects_v2").paginate(Bucket="ranges", Prefix="cdkd/", StartAfter=f"cdkd/{after}", Delimiter=delimiter,
                                                             MaxKeys=size)
        found = [sorted([one["Key"] for one in page.get("Contents", [])] + [one["Prefix"] for one in page.get("CommonPrefixes", [])])
                 for page in pages]
        assert found == [[f"cdkd/{name}" for name in expected[first:first + size]] for first in range(0, len(expected) or 1, size)]
