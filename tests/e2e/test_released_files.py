"""The recordings of a release are the measure of the other tests, so no command and no edit may change them."""

import hashlib
from pathlib import Path

RELEASED = Path(__file__).resolve().parents[1] / "released"
# Add a line for a new release. Never change one.
DIGESTS = {
    "cfb42a1": "ca35ed3bda033bf4e399313950330629",
    "d5b45fc": "b3d18976dbef1676424747a073fc66bb",
    "1f67e34": "a26c98a4f493c7ec0f2d8be538754e50",
    "2b5cde8": "78cc19a70603799365c4923353d45a22",
    "dc5b215": "dcca61e77a82bf35d8134798a56e53fc",
    "5835f0a": "c08aad02028d1e72cbf6dd01bb02a406",
    "f4f3730": "cbc6cfad586be2ed0a7a4ef890d14d81",
    "9f4a7f7": "8d8ac31fc9e54ed02bb34fe61baffd7c",
    "c2ee4aa": "00cc2321f4cfbc74c035c9afeb473b6a",
    "9b44c52": "a24726bb5cdb18d1032326bc70849337",
}


def digest(folder):
    files = sorted((path.relative_to(folder).as_posix(), path.read_bytes()) for path in folder.rglob("*") if path.is_file())
    return hashlib.sha256(b"".join(f"{name} {len(body)}\n".encode() + body for name, body in files)).hexdigest()[:32]


def test_no_file_of_a_release_is_changed_added_or_removed():
    folders = [folder for folder in RELEASED.iterdir() if folder.is_dir() and folder.name not in ("next", "rust_api")]
    assert {folder.name: digest(folder) for folder in folders} == DIGESTS
