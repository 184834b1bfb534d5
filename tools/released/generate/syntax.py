"""Writes rustdoc's description of a type as Rust source."""

from dataclasses import dataclass, replace

from crates import Crate, Json, Release

# rustdoc has the path at which an item is defined. Most are public as `std::MODULE::NAME` or
# `CRATE::NAME`. These are the others.
FOREIGN = {
    "serde_core::de": "serde::de",
    "serde_core::ser": "serde::ser",
    "core::sync::atomic": "std::sync::atomic",
    "proptest::strategy": "proptest::strategy",
    "dashu_float::round::mode": "dashu_float::round::mode",
}


class Unnameable(Exception):
    """A signature has a type that is public, but has no public path."""


@dataclass(frozen=True)
class Writer:
    release: Release
    crate: Crate
    # What `Self` stands for.
    self_type: str = "Self"
    # The name for an elided lifetime.
    elided: str = "'_"

    def type(self, node: Json) -> str:
        [(form, it)] = node.items()
        match form:
            case "resolved_path":
                return self.path(it)
            case "generic":
                return self.self_type if it == "Self" else str(it)
            case "primitive":
                return "!" if it == "never" else str(it)
            case "tuple":
                return "(" + "".join(f"{self.type(part)}," for part in it) + ")"
            case "slice":
                return f"[{self.type(it)}]"
            case "array":
                return f"[{self.type(it['type'])}; {it['len']}]"
            case "borrowed_ref":
                mutable = "mut " if it["is_mutable"] else ""
                return f"&{self.lifetime(it['lifetime'])} {mutable}{self.type(it['type'])}"
            case "impl_trait":
                return f"(impl {self.bounds(it)})"
            case "dyn_trait":
                parts = [self.binder(each) + self.path(each["trait"]) for each in it["traits"]]
                if it["lifetime"]:
                    parts.append(self.lifetime(it["lifetime"]))
                return f"(dyn {' + '.join(parts)})"
            case "function_pointer":
                inputs = [parameter for _, parameter in it["sig"]["inputs"]]
                return f"{self.binder(it)}fn{self.call(inputs, it['sig']['output'])}"
            case "qualified_path":
                owner = self.type(it["self_type"])
                # For `T::Item`, rustdoc leaves out the trait's arguments.
                if not it["trait"]["path"]:
                    return f"{owner}::{it['name']}"
                return f"<{owner} as {self.path(it['trait'])}>::{it['name']}"
        raise SystemExit(f"cannot write a type of the form `{form}`")

    def path(self, node: Json, constraints: tuple[str, ...] = ()) -> str:
        name = self.name(node["id"])
        arguments = node["args"] or {"angle_bracketed": {"args": [], "constraints": []}}
        if call := arguments.get("parenthesized"):
            return name + self.call(call["inputs"], call["output"])
        parts = [self.argument(it) for it in arguments["angle_bracketed"]["args"]]
        for it in arguments["angle_bracketed"]["constraints"]:
            if "equality" in it["binding"]:
                parts.append(f"{it['name']} = {self.argument(it['binding']['equality'])}")
            else:
                parts.append(f"{it['name']}: {self.bounds(it['binding']['constraint'])}")
        return name + angled([*parts, *constraints])

    def name(self, number: int) -> str:
        definition = self.crate.definition(number)
        if definition in self.release.names:
            return self.release.names[definition]
        if not definition or definition[1] in self.release.crates:
            raise Unnameable("::".join(definition[1:]))
        _, crate, *modules, name = definition
        for private, public in FOREIGN.items():
            if "::".join([crate, *modules]).startswith(private):
                return f"{public}::{name}"
        if crate in ("alloc", "core", "std"):
            return f"std::{modules[0]}::{name}"
        return f"{crate}::{name}"

    def argument(self, node: Json) -> str:
        if "lifetime" in node:
            return self.lifetime(node["lifetime"])
        return self.type(node["type"]) if "type" in node else f"{{ {node['const']['expr']} }}"

    def lifetime(self, name: str | None) -> str:
        return self.elided if name in (None, "'_") else str(name)

    def call(self, inputs: list[Json], output: Json | None) -> str:
        """Writes the part after `Fn`, in which elision starts over."""
        inner = replace(self, elided="'_")
        result = f" -> {inner.type(output)}" if output else ""
        return f"({', '.join(map(inner.type, inputs))}){result}"

    def binder(self, node: Json) -> str:
        names = [it["name"] for it in node["generic_params"]]
        return f"for{angled(names)} " if names else ""

    def bounds(self, nodes: list[Json]) -> str:
        parts = []
        for node in nodes:
            if bound := node.get("trait_bound"):
                maybe = "?" if bound["modifier"] == "maybe" else ""
                parts.append(self.binder(bound) + maybe + self.path(bound["trait"]))
            elif "outlives" in node:
                parts.append(self.lifetime(node["outlives"]))
            else:
                captured = [it.get("param") or self.lifetime(it["lifetime"]) for it in node["use"]]
                parts.append(f"use<{', '.join(captured)}>")
        return " + ".join(parts)

    def generics(self, node: Json) -> "Generics":
        """Moves all bounds into the `where` clause, and leaves out `impl Trait` arguments."""
        parameters, predicates = [], []
        for it in node["params"]:
            [(form, details)] = it["kind"].items()
            if form == "const":
                parameters.append(f"const {it['name']}: {self.type(details['type'])}")
            elif not details.get("is_synthetic") and it["name"] != "'_":
                parameters.append(it["name"])
                bounds = " + ".join(details.get("outlives", [])) or self.bounds(details.get("bounds", []))
                if bounds:
                    predicates.append(f"{it['name']}: {bounds}")
        for it in node["where_predicates"]:
            if bound := it.get("bound_predicate"):
                subject = self.binder(bound) + self.type(bound["type"])
                predicates.append(f"{subject}: {self.bounds(bound['bounds'])}")
            else:
                bound = it["lifetime_predicate"]
                predicates.append(f"{bound['lifetime']}: {' + '.join(bound['outlives'])}")
        return Generics(tuple(parameters), tuple(predicates))


@dataclass(frozen=True)
class Generics:
    parameters: tuple[str, ...] = ()
    predicates: tuple[str, ...] = ()

    def __add__(self, other: "Generics") -> "Generics":
        parameters = sorted(self.parameters + other.parameters, key=lambda it: it[0] != "'")
        return Generics(tuple(parameters), self.predicates + other.predicates)

    def declared(self) -> str:
        return angled(list(self.parameters))

    def names(self) -> list[str]:
        return [it.removeprefix("const ").split(":")[0] for it in self.parameters]

    def where(self) -> str:
        return f" where {', '.join(self.predicates)}" if self.predicates else ""


def angled(parts: list[str]) -> str:
    return f"<{', '.join(parts)}>" if parts else ""
