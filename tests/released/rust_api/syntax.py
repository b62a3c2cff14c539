"""Writes the types, bounds and generics of rustdoc's JSON as Rust."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace

from crates import Api, Crate, Json, kind


def angled(parts: Iterable[str]) -> str:
    text = ", ".join(parts)
    return f"<{text}>" if text else ""


@dataclass(frozen=True)
class Syntax:
    api: Api
    crate: Crate
    this: str = "Self"
    # The name for a lifetime that the source leaves out. A free function has no `&self` from which its result could borrow.
    elided: str | None = None

    def type(self, node: Json) -> str:
        match kind(node):
            case "resolved_path", path:
                return self.path(path)
            case "generic", "Self":
                return self.this
            case "primitive", "never":
                return "!"
            case "generic" | "primitive", name:
                return name
            case "tuple", items:
                return f"({', '.join(map(self.type, items))}{',' * (len(items) == 1)})"
            case "slice", item:
                return f"[{self.type(item)}]"
            case "array", array:
                return f"[{self.type(array['type'])}; {array['len']}]"
            case "borrowed_ref", reference:
                lifetime = reference["lifetime"] or self.elided
                return f"&{f'{self.lifetime(lifetime)} ' if lifetime else ''}{'mut ' * reference['is_mutable']}{self.type(reference['type'])}"
            case "dyn_trait", dyn:
                lifetimes = [self.lifetime(dyn["lifetime"])] if dyn["lifetime"] else []
                return f"(dyn {' + '.join([*map(self.trait, dyn['traits']), *lifetimes])})"
            case "impl_trait", bounds:
                return f"(impl {self.bounds(bounds)})"
            case "function_pointer", pointer:
                signature = pointer["sig"]
                return f"{self.binder(pointer)}fn{self.call([node for _, node in signature['inputs']], signature['output'])}"
            case "qualified_path", path:
                return f"<{self.type(path['self_type'])} as {self.path(path['trait'])}>::{path['name']}"
        raise NotImplementedError(node)

    def lifetime(self, name: str) -> str:
        return self.elided if name == "'_" and self.elided else name

    def path(self, path: Json, *more: str) -> str:
        name = self.api.name(self.crate, path["id"])
        if name == "_":
            return name
        form, arguments = kind(path["args"] or "none")
        if form == "parenthesized":
            return name + self.call(arguments["inputs"], arguments["output"])
        arguments = arguments or {"args": [], "constraints": []}
        return name + angled([*map(self.argument, arguments["args"]), *map(self.constraint, arguments["constraints"]), *more])

    def call(self, inputs: list[Json], output: Json | None) -> str:
        inner = replace(self, elided=None)
        return f"({', '.join(map(inner.type, inputs))}){inner.result(output)}"

    def result(self, output: Json | None) -> str:
        return f" -> {self.type(output)}" if output else ""

    def argument(self, argument: Json) -> str:
        form, value = kind(argument)
        return self.type(value) if form == "type" else self.lifetime(value) if form == "lifetime" else value["expr"]

    def constraint(self, constraint: Json) -> str:
        form, value = kind(constraint["binding"])
        return constraint["name"] + (f" = {self.type(value['type'])}" if form == "equality" else f": {self.bounds(value)}")

    def binder(self, node: Json) -> str:
        return f"for{angled(map(self.parameter, node['generic_params']))} " if node["generic_params"] else ""

    def trait(self, bound: Json) -> str:
        return self.binder(bound) + "?" * (bound.get("modifier") == "maybe") + self.path(bound["trait"])

    def bound(self, bound: Json) -> str:
        form, value = kind(bound)
        if form == "use":
            return f"use<{', '.join(kind(captured)[1] for captured in value)}>"
        return self.lifetime(value) if form == "outlives" else self.trait(value)

    def bounds(self, bounds: list[Json]) -> str:
        return " + ".join(map(self.bound, bounds))

    def parameter(self, parameter: Json) -> str:
        form, value = kind(parameter["kind"])
        if form == "const":
            return f"const {parameter['name']}: {self.type(value['type'])}"
        bounds = " + ".join(value["outlives"]) if form == "lifetime" else self.bounds(value["bounds"])
        return parameter["name"] + f": {bounds}" * bool(bounds)

    def parameters(self, *generics: Json) -> list[str]:
        """Lifetimes come first."""
        return sorted((self.parameter(one) for each in generics for one in written(each)), key=lambda text: text[0] != "'")

    def where(self, *generics: Json) -> str:
        predicates = []
        for form, value in (kind(one) for each in generics for one in each["where_predicates"]):
            if form == "bound_predicate":
                predicates.append(f"{self.binder(value)}{self.type(value['type'])}: {self.bounds(value['bounds'])}")
            else:
                predicates.append(f"{value['lifetime']}: {' + '.join(value['outlives'])}")
        return f" where {', '.join(predicates)}" if predicates else ""


def written(generics: Json) -> list[Json]:
    """Without the parameters that stand for an argument of type `impl Trait`."""
    return [one for one in generics["params"] if not kind(one["kind"])[1].get("is_synthetic")]
