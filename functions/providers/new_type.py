#!/usr/bin/env python3
"""Writes the first version of a native delete: the type's entry, the function that deletes it, and its test. `make type NAME=…` runs it.

The registry says which call deletes the type. The parameters and the errors of that call are read from the source of the service's Rust
client, which is added to the workspace if it is missing.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TYPES = ROOT / "functions/catalog/src/services"
PROVIDERS = ROOT / "functions/providers/src"
FUNCTIONS = PROVIDERS / "services/mod.rs"
CLIENTS = PROVIDERS / "clients.rs"
# Begins the lists that the demo's worker is built without.
ALL_SERVICES = '    #[cfg(feature = "all-services")] {'
# How long Ebb tries again after an error that passes, by the end of the error's code: a first guess.
PASSING = {"ConflictException": "5, 5 * MINUTE", "ResourceInUseException": "5, 5 * MINUTE"}


def main(name: str, client: str) -> None:
    match = re.fullmatch(r"AWS::(\w+)::(\w+)", name)
    known = json.loads((ROOT / "functions/catalog/registry.json").read_text()).get(name)
    if not match or known is None:
        sys.exit(f"{name!r} is not in functions/catalog/registry.json. Usage: make type NAME=AWS::Service::Type")
    if f'"{name}" =>' in FUNCTIONS.read_text():
        sys.exit(f"{name} has native functions already: see {FUNCTIONS.relative_to(ROOT)}")
    service, resource = match.groups()
    action = delete_action(name, resource, known.get("actions", []))
    prefix, call = action.split(":")
    crate = client or f"aws-sdk-{prefix.replace('-', '')}"
    call = snake(call)
    source = add_client(crate)
    operation = Operation(source, call)
    poll = next((o for o in (Operation(source, f"{verb}_{snake(resource)}") for verb in ("describe", "get")) if o.exists), None)
    if poll and set(poll.required) - set(operation.required):
        poll = None
    add_entry(name, service, action, prefix, poll, operation)
    add_function(name, service, resource, crate, operation, poll, snake(known.get("physicalId") or known["identifier"][0]))
    subprocess.run(["cargo", "fmt", "--all"], cwd=ROOT, check=True)
    # `cargo fmt` does not see the files of the types, because a macro declares their modules.
    subprocess.run(["rustfmt", "--edition=2024", TYPES / f"{service.lower()}.rs"], cwd=ROOT, check=True)
    module = snake(service)
    print(f"""
{name} is deleted with {action}.
1. Read functions/catalog/src/services/{service.lower()}.rs: the times and the errors are a first guess.
2. Read functions/providers/src/services/{module}.rs, and run its test: make unit CRATE=providers TEST={module}::
3. Run `make types`: it writes the permissions and the docs.""")


def delete_action(name: str, resource: str, actions: list[str]) -> str:
    """The action that deletes the type itself."""
    deletes = [a for a in actions if re.match(r"[\w-]+:(Delete|Deregister|Remove|Terminate)", a)]
    own = [a for a in deletes if re.sub(r"^[\w-]+:[A-Z][a-z]+", "", a).lower() == resource.lower()]
    if len(own or deletes) != 1:
        sys.exit(f"{name}: the registry does not say which action deletes it. Its actions are: {', '.join(actions) or 'none'}")
    return (own or deletes)[0]


class Operation:
    """One call of a client, as its source describes it."""

    def __init__(self, source: Path, name: str) -> None:
        self.name = name
        folder = source / "src/operation" / name
        self.exists = folder.is_dir()
        if not self.exists:
            return
        setters = (folder / f"_{name}_input.rs").read_text()
        text = (source / f"src/operation/{name}.rs").read_text()
        self.required = re.findall(r"/// This field is required\.\n\s*pub fn (\w+)\(mut self, input: impl", setters)
        errors = text[text.index(f"pub enum {camel(name)}Error") :]
        self.errors = re.findall(r"^    (\w+)\(crate::types::error::", errors, re.M)


def add_client(crate: str) -> Path:
    """Adds the crate if it is missing. Returns the folder of its source."""
    manifest = ROOT / "functions/providers/Cargo.toml"
    if f"\n{crate}" not in manifest.read_text():
        if subprocess.run(["cargo", "info", "--quiet", crate], cwd=ROOT, capture_output=True).returncode:
            sys.exit(f"there is no crate {crate}: name the service's client with CLIENT=aws-sdk-…")
        insert(manifest, f'    "dep:{crate}",', r'    "dep:aws-sdk-\w+",')
        features = 'default-features = false, features = ["rt-tokio"], optional = true'
        insert(manifest, f'{crate} = {{ version = "1", {features} }}', r"aws-sdk-\w+(\.workspace)? = ")
        name = crate.removeprefix("aws-sdk-")
        insert(CLIENTS, f"        {name}: {crate.replace('-', '_')},", r"        \w+: aws_sdk_\w+,", ALL_SERVICES)
    metadata = subprocess.run(["cargo", "metadata", "--format-version=1"], cwd=ROOT, check=True, capture_output=True).stdout
    return next(Path(p["manifest_path"]).parent for p in json.loads(metadata)["packages"] if p["name"] == crate)


def add_entry(name: str, service: str, action: str, prefix: str, poll: Operation | None, operation: Operation) -> None:
    """What is known of the type."""
    actions = sorted([action, *([f"{prefix}:{camel(poll.name)}"] if poll else [])])
    quoted = ", ".join(f'"{a}"' for a in actions)
    gone = [e for e in operation.errors if "NotFound" in e]
    retry = [(e, time) for e in operation.errors for end, time in PASSING.items() if e.endswith(end)]
    entry = f'    Type::new("{name}").provider(&[{quoted}])'
    entry += f'.gone(&[{", ".join(f"{e!r}" for e in gone)}])'.replace("'", '"') if gone else ""
    entry += f".retry(&[{', '.join(f'({chr(34)}{e}{chr(34)}, {time})' for e, time in retry)}])" if retry else ""
    file = TYPES / f"{service.lower()}.rs"
    if not file.exists():
        file.write_text("pub(super) const TYPES: &[Type] = &[\n];\n")
        insert(TYPES / "mod.rs", f"    {service.lower()}", r"    [a-z0-9]+$")
    # An entry without a provider keeps its facts and its comment. They replace the first guess.
    calls = r"(?:\s*\.\w+\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\))*"
    for known in (TYPES / "others.rs", file):
        if old := re.search(rf'((?: *//.*\n)*) *Type::new\("{name}"\)({calls}),?\n?', known.read_text()):
            guess = re.sub(r"\.(gone|retry)\(&\[.*?\]\)", lambda call: "" if f".{call[1]}(" in old[2] else call[0], entry)
            entry = old[1] + guess + old[2]
            known.write_text(old.string.replace(old[0], ""))
    file.write_text(re.sub(r"TYPES: &\[Type\] =\s*&\[", lambda start: f"{start[0]}\n{entry},", file.read_text()))


def add_function(
    name: str, service: str, resource: str, crate: str, operation: Operation, poll: Operation | None, identifier: str
) -> None:
    """The function that deletes it, and its test."""
    module, function = snake(service), snake(resource)
    client = f"cx.aws.{crate.removeprefix('aws-sdk-')}()"
    # One parameter is the resource itself; the others say in what it is.
    required = operation.required or [identifier]
    own = identifier if identifier in required else required[-1]
    parents = [parameter for parameter in required if parameter != own]
    lines = [f'    let {p} = required(r, "{camel(p)}")?;\n' for p in parents]

    def request(of: Operation) -> str:
        return f"{client}.{of.name}(){''.join(f'.{p}({p})' for p in parents if p in of.required)}.{own}(&r.physical_id).send().await"

    noun = snake(resource).replace("_", " ")
    body = f"    {request(operation)}.deleted()\n"
    if poll:
        body = f"""    if !cx.is_requested() {{
        {request(operation)}?;
        return Ok(cx.deleting("the {noun} is being deleted"));
    }}
    match {request(poll)}.ignore(cx.known.gone)? {{
        Some(_) => Ok(cx.deleting("the {noun} is being deleted")),
        None => Ok(Progress::DELETED),
    }}
"""
    code = f"\npub(crate) async fn {function}(r: &Resource, cx: &Cx<'_>) -> DeleteResult {{\n{''.join(lines)}{body}}}\n"
    file = PROVIDERS / f"services/{module}/mod.rs"
    if not file.exists():
        file = file.parent.with_suffix(".rs")
    if not file.exists():
        head = f"//! {service}.\n\nuse crate::prelude::*;\n"
        file.write_text(head + code + test(name, function, parents, operation, poll))
        insert(FUNCTIONS, f"        mod {module};", r"        (pub\(crate\) )?mod \w+;")
    else:
        text = file.read_text()
        before, tests, after = text.partition("\n#[cfg(test)]\n")
        file.write_text(before + ("" if "prelude::*" in before else "\nuse crate::prelude::*;\n") + code + tests + after)
        print(f"add a test to {file.relative_to(ROOT)}")
    insert(FUNCTIONS, f'        "{name}" => delete({module}::{function});', r'        "AWS::[\w:]+" =>', ALL_SERVICES)


def test(name: str, function: str, parents: list[str], operation: Operation, poll: Operation | None) -> str:
    """Every service answers with JSON, except the oldest ones: those have a provider already."""
    gone = next((e for e in operation.errors if "NotFound" in e), "ResourceNotFoundException")
    properties = ", ".join(f'"{camel(p)}": "{p}-1"' for p in parents)
    first = "assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));\n        " if poll else ""
    polled = f'.json_error(&["thing-1"], "{gone}", "no")' if poll else ""
    return f"""
#[cfg(test)]
mod tests {{
    use ebb_model::Progress;
    use serde_json::json;

    use crate::testing::{{Bench, Script}};

    #[tokio::test]
    async fn {article(function)}_{function}_is_deleted() {{
        let script = Script::new().json(&["thing-1"], 200, json!({{}})){polled};
        let mut bench = Bench::new("{name}", "thing-1", json!({{ {properties} }}));
        {first}assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }}

    #[tokio::test]
    async fn a_missing_{function}_counts_as_deleted() {{
        let script = Script::new().json_error(&["thing-1"], "{gone}", "no");
        let mut bench = Bench::new("{name}", "thing-1", json!({{ {properties} }}));
        assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
    }}
}}
"""


def insert(file: Path, line: str, kind: str, after: str = "") -> None:
    """Adds a line to the first list of such lines, in order. With `after`, to the first one below that line."""
    lines = file.read_text().split("\n")
    start = lines.index(after) if after else 0
    of_kind = [n for n, text in enumerate(lines) if n >= start and re.match(kind, text)]
    # The list ends where other lines follow, but for comments and continued lines.
    first = of_kind[0]
    listed = [first]
    for n in of_kind[1:]:
        if all(re.match(r"\s*//| {12}", text) for text in lines[listed[-1] + 1 : n]):
            listed.append(n)
    key = lambda text: text.replace("pub(crate) ", "")  # noqa: E731
    place = next((n for n in listed if key(lines[n]) > key(line)), listed[-1] + 1)
    while place in listed and lines[place - 1].lstrip().startswith("//"):
        place -= 1
    place += lines[place - 1].endswith("=>")
    lines[place:place] = [line]
    file.write_text("\n".join(lines))


def snake(name: str) -> str:
    return re.sub(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])", "_", name).lower()


def article(noun: str) -> str:
    return "an" if noun[0] in "aeiou" else "a"


def camel(name: str) -> str:
    return "".join(part.capitalize() for part in name.split("_"))


if __name__ == "__main__":
    main(*(sys.argv[1:] + [""] * 2)[:2])
