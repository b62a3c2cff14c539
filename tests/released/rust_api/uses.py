"""Rust that uses a public item in every way in which a program can depend on it, one use a line."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace

from crates import Json, Public, kind
from syntax import Syntax, angled, written

NO_GENERICS: Json = {"params": [], "where_predicates": []}
# No program on a stable compiler can name the first four. The others change with every private field, and Ebb catches no panic.
SKIPPED_TRAITS = {"Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin", "RefUnwindSafe", "UnwindSafe", "Unpin"}
# rustdoc does not say which futures are Send. If the output does not compile at its release, name the function here.
NOT_SEND = {"ebb_cli::run"}


def uses(rust: Syntax, public: Public) -> Iterator[str]:
    form, item = kind(public.item["inner"])
    first, *others = public.paths
    if form == "function":
        yield from (call(rust, path, item) for path in public.paths)
    elif form in ("constant", "static"):
        value = "const " * (form == "constant")
        yield from (f"{value}fn it() {{ let _: &&{rust.type(item['type'])} = &&{path}; }}" for path in public.paths)
    elif form == "trait":
        yield from (line for path in public.paths for line in callers(rust, path, item))
        yield implementation(rust, first, item)
    elif form in ("struct", "enum", "type_alias"):
        generics, arguments = item["generics"], names(item["generics"])
        same = [path + arguments for path in others] + ([rust.type(item["type"])] if form == "type_alias" else [])
        yield from (function(rust, [generics], f"(it: &&{first}{arguments}) ", f"let _: &&{other} = it;") for other in same)
        if form != "type_alias":
            yield from fields(replace(rust, this=first + arguments), first, item)
            yield from impls(rust, [rust.crate.item(number)["inner"]["impl"] for number in item["impls"]])


def names(generics: Json) -> str:
    return angled(one["name"] for one in written(generics))


def is_nameable(text: str) -> bool:
    return not re.search(r"(?<!')\b_\b", text)


def function(rust: Syntax, generics: list[Json], signature: str, body: str, *lifetimes: str) -> str:
    return f"fn it{angled([*lifetimes, *rust.parameters(*generics)])}{signature.rstrip()}{rust.where(*generics)} {{ {body} }}"


def call(rust: Syntax, path: str, item: Json, outer: Json = NO_GENERICS) -> str:
    """A function with the same signature that hands its arguments on."""
    inputs, header = item["sig"]["inputs"], item["header"]
    types = [rust.type(node) for _, node in inputs]
    receiver = inputs[0][1].get("borrowed_ref") if inputs and inputs[0][0] == "self" else None
    lending = replace(rust, elided=receiver["lifetime"] or "'this") if receiver else rust
    if receiver:
        types[0] = lending.type(inputs[0][1])
    result = lending.type(item["sig"]["output"] or {"tuple": []})
    chosen = angled(one["name"] for one in written(item["generics"]) if "lifetime" not in one["kind"])
    body = f"{path}{'::' * bool(chosen)}{chosen}({', '.join(f'a{n}' for n in range(len(types)))})"
    if header["is_async"]:
        # With a type parameter, the caller's type decides whether the future is Send.
        is_generic = any("type" in one["kind"] for one in outer["params"] + item["generics"]["params"])
        result = f"impl std::future::Future<Output = {result}>{' + Send' * (not is_generic and path not in NOT_SEND)}"
    elif not is_nameable(result):
        result, body = "()", f"let _: {result} = {body};"
    signature = f"({', '.join(f'a{n}: {text}' for n, text in enumerate(types))}) -> {result}"
    lifetimes = ["'this"] * (lending.elided == "'this")
    return "const " * header["is_const"] + function(rust, [outer, item["generics"]], signature, body, *lifetimes)


def fields(rust: Syntax, path: str, item: Json) -> Iterator[str]:
    """The patterns leave room for more fields and variants."""
    variants = map(rust.crate.item, item.get("variants", []))
    shapes = {f"{path}::{one['name']}": one["inner"]["variant"]["kind"] for one in variants} if "variants" in item else {path: item["kind"]}
    for name, shape in shapes.items():
        form, content = kind(shape)
        numbers = content if form == "tuple" else content["fields"] if content else []
        found = [rust.crate.item(number) for number in numbers if number is not None]
        pattern = "".join(f"{raw(one['name'])}: f{n}, " for n, one in enumerate(found))
        checks = "".join(f" let _: &&{rust.type(one['inner']['struct_field'])} = &f{n};" for n, one in enumerate(found))
        yield function(rust, [item["generics"]], f"(it: &{rust.this})", f"if let {name} {{ {pattern}.. }} = it {{{checks} }}")


def raw(name: str) -> str:
    return f"r#{name}" if name in ("type", "ref", "match", "in", "for", "use") else name


def impls(rust: Syntax, blocks: list[Json]) -> Iterator[str]:
    traits: dict[str, list[str]] = {}
    for block in blocks:
        if block["blanket_impl"] or block["is_negative"]:
            continue
        inner = replace(rust, this=rust.type(block["for"]))
        members = [rust.crate.item(number) for number in block["items"]]
        if not block["trait"]:
            yield from (member(inner, f"<{inner.this}>", one, block["generics"]) for one in members)
        elif block["trait"]["path"].rpartition("::")[2] not in SKIPPED_TRAITS:
            types = [f"{one['name']} = {inner.type(one['inner']['assoc_type']['type'])}" for one in members if "assoc_type" in one["inner"]]
            bound = inner.path(block["trait"], *(text for text in types if is_nameable(text)))
            if is_nameable(bound):
                traits.setdefault(function(inner, [block["generics"]], f"(it: {inner.this}) -> impl BOUNDS", "it"), []).append(bound)
    yield from (line.replace("BOUNDS", " + ".join(sorted(bounds))) for line, bounds in traits.items())


def member(rust: Syntax, owner: str, item: Json, outer: Json) -> str:
    form, content = kind(item["inner"])
    path = f"{owner}::{item['name']}"
    if form == "function":
        return call(rust, path, content, outer)
    return function(rust, [outer], "()", f"let _: &&{rust.type(content['type'])} = &&{path};" if form == "assoc_const" else f"let _: {path};")


def callers(rust: Syntax, path: str, trait: Json) -> Iterator[str]:
    bound = path + names(trait["generics"])
    # The bound needs the path at hand, so it is put in as a text.
    this = {"name": f"This: {bound}", "kind": {"type": {"bounds": []}}}
    generics = trait["generics"] | {"params": [*trait["generics"]["params"], this]}
    inner = replace(rust, this="This")
    yield from (member(inner, f"<This as {bound}>", rust.crate.item(number), generics) for number in trait["items"])
    if trait["bounds"]:
        yield function(inner, [generics], f"(it: This) -> impl {inner.bounds(trait['bounds'])}", "it")
    if trait["is_dyn_compatible"] and not any("assoc_type" in rust.crate.item(number)["inner"] for number in trait["items"]):
        yield function(rust, [trait["generics"]], f"(it: &dyn {bound})", "")


def implementation(rust: Syntax, path: str, trait: Json) -> str:
    """It has the trait's items of today, so a trait can gain only items with a default."""
    items = []
    for item in map(rust.crate.item, trait["items"]):
        form, content = kind(item["inner"])
        if form == "assoc_type":
            items.append(f"type {item['name']} = <This as {path}>::{item['name']};")
        elif form == "assoc_const":
            items.append(f"const {item['name']}: {rust.type(content['type'])} = This::{item['name']};")
        elif not content["has_body"]:
            inputs = ", ".join(f"{'self' if name == 'self' else '_'}: {rust.type(node)}" for name, node in content["sig"]["inputs"])
            head = f"fn {item['name']}{angled(rust.parameters(content['generics']))}({inputs}){rust.result(content['sig']['output'])}"
            items.append(f"{'async ' * content['header']['is_async']}{head}{rust.where(content['generics'])} {{ loop {{}} }}")
    bound = path + names(trait["generics"])
    parameters = angled([*rust.parameters(trait["generics"]), f"This: {bound}"])
    return f"struct Own<This>(This); impl{parameters} {bound} for Own<This> where Self: {rust.bounds(trait['bounds'])} {{ {' '.join(items)} }}"
