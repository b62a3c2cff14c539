"""The public items of some crates, from the JSON of rustdoc, and the paths under which a program can name them."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

Json = dict[str, Any]
FORMAT_VERSION = 57
# rustdoc gives the module that defines an item of another crate, and that module is often private. Most such items are also in the root
# of their crate, or in a module at the top of std. These are the others.
CRATES = {"alloc": "std", "core": "std", "serde_core": "serde"}
FOREIGN = {
    "aws_credential_types::SharedCredentialsProvider": "aws_credential_types::provider::SharedCredentialsProvider",
    "aws_sdk_s3::SdkError": "aws_sdk_s3::error::SdkError",
    "aws_smithy_runtime_api::BehaviorVersion": "aws_sdk_s3::config::BehaviorVersion",
    "aws_smithy_runtime_api::HttpResponse": "aws_smithy_runtime_api::client::orchestrator::HttpResponse",
    "aws_smithy_runtime_api::Response": "aws_smithy_runtime_api::http::Response",
    "aws_smithy_runtime_api::SdkError": "aws_smithy_runtime_api::client::result::SdkError",
    "aws_smithy_types::ProvideErrorMetadata": "aws_smithy_types::error::metadata::ProvideErrorMetadata",
    "serde::DeserializeOwned": "serde::de::DeserializeOwned",
    "serde_json::RawValue": "serde_json::value::RawValue",
}
# The other AWS clients appear only as the results of `Clients::acm` and the like. The tests do not depend on their 45 crates for that.
CLIENTS = {"aws_sdk_s3", "aws_sdk_sfn"}


def kind(tagged: Json | str) -> tuple[str, Any]:
    """The name and the content of an enum's variant, as serde writes it."""
    return (tagged, None) if isinstance(tagged, str) else next(iter(tagged.items()))


@dataclass
class Crate:
    name: str
    index: dict[str, Json]
    definitions: dict[str, Json]
    root: Json

    @classmethod
    def read(cls, file: Path) -> Crate:
        doc = json.loads(file.read_text())
        if doc["format_version"] != FORMAT_VERSION:
            raise SystemExit(f"{file} has format {doc['format_version']}. Compare it with {FORMAT_VERSION}, then raise FORMAT_VERSION.")
        return cls(file.stem, doc["index"], doc["paths"], doc["index"][str(doc["root"])])

    def item(self, number: int) -> Json:
        return self.index[str(number)]


@dataclass
class Public:
    """An item with all its paths. The first is the shortest."""

    crate: Crate
    item: Json
    paths: list[str] = field(default_factory=list)


class Api:
    def __init__(self, crates: list[Crate]) -> None:
        self.crates = {crate.name: crate for crate in crates}
        # An item has another number in each crate that names it, but the same place of definition.
        self.defined = {(place["kind"], *place["path"]): (crate, crate.index[number]) for crate in crates
                        for number, place in crate.definitions.items() if place["crate_id"] == 0 and number in crate.index}
        self.public: dict[tuple[str, int], Public] = {}
        self.paths: set[str] = set()
        for crate in crates:
            self.walk(crate, crate.root, crate.name, [])
        for public in self.public.values():
            public.paths.sort(key=lambda path: (not path.startswith(f"{public.crate.name}::"), path.count("::"), path))

    def find(self, crate: Crate, number: int) -> tuple[Crate, Json] | None:
        """None for an item that no crate of the project defines."""
        if crate.index.get(str(number), {}).get("crate_id") == 0:
            return crate, crate.item(number)
        place = crate.definitions.get(str(number))
        return self.defined.get((place["kind"], *place["path"])) if place else None

    def members(self, crate: Crate, module: Json) -> Iterator[tuple[str, tuple[Crate, Json] | None]]:
        content = kind(module["inner"])[1]
        for item in map(crate.item, content.get("items", content.get("variants"))):
            used = item["inner"].get("use")
            if not used:
                yield item["name"], (crate, item)
            elif used["is_glob"]:
                yield from self.members(*self.find(crate, used["id"]))
            else:
                yield used["name"], self.find(crate, used["id"])

    def walk(self, crate: Crate, module: Json, path: str, parents: list[Json]) -> None:
        for name, found in self.members(crate, module):
            self.paths.add(f"{path}::{name}")
            if found:
                home, item = found
                self.public.setdefault((home.name, item["id"]), Public(home, item)).paths.append(f"{path}::{name}")
                if "module" in item["inner"] and item not in parents:
                    self.walk(home, item, f"{path}::{name}", [*parents, module])

    def name(self, crate: Crate, number: int) -> str:
        """A path for a type or trait in a signature. `_` if the tests cannot name it."""
        place = crate.definitions.get(str(number), {"path": [crate.name]})["path"]
        if (place[0].startswith("aws_sdk_") and place[0] not in CLIENTS) or place[0] == "globset":
            return "_"
        if place[0] not in self.crates:
            home = CRATES.get(place[0], place[0])
            guess = "::".join([home, *place[1:2] * (home == "std"), place[-1]])
            return FOREIGN.get(guess, guess)
        found = self.find(crate, number)
        if not found or (found[0].name, found[1]["id"]) not in self.public:
            return "_"
        return self.public[found[0].name, found[1]["id"]].paths[0]
