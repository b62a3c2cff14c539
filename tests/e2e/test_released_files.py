"""The recordings of a release are the measure of the other tests, so no command and no edit may change them."""

import hashlib
from pathlib import Path

RELEASED = Path(__file__).resolve().parents[1] / "released"
# Add a line for a new release. Never change one.
DIGESTS = {
    "cfb42a1": "4fac421a544e054b160f5459493f2d85",
    "d5b45fc": "ccda08794dfedec419bdadce1fa4c65c",
    "1f67e34": "b36113d2bad666177505cfb1dc1c32e1",
    "2b5cde8": "3b3f202096ef7e83086d33f01e484244",
    "dc5b215": "518cb1fbac5ee4dcef21b469c72d0052",
    "5835f0a": "09b084eaeb55d23d0229e6070e74d219",
    "f4f3730": "58ed4a271555d3aa88bb55d05d615c7e",
    "9f4a7f7": "b019f67f2b4e9553db1c6b270e831480",
    "c2ee4aa": "4cff0c0beba4f331ba274b9f98e4534b",
    "9b44c52": "4e06aff4cacc25d44fa62fb11afdaacd",
    "bf7169e": "c844f7684bd8db743ef68945d7c28813",
}


def digest(folder):
    files = sorted((path.relative_to(folder).as_posix(), path.read_bytes()) for path in folder.rglob("*") if path.is_file())
    return hashlib.sha256(b"".join(f"{name} {len(body)}\n".encode() + body for name, body in files)).hexdigest()[:32]


def test_no_file_of_a_release_is_changed_added_or_removed():
    folders = [folder for folder in RELEASED.iterdir() if folder.is_dir() and folder.name != "next"]
    assert {folder.name: digest(folder) for folder in folders} == DIGESTS
