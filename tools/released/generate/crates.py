"""The documented crates of one commit, and the public paths of their items."""

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

Json = dict[str, Any]

# The shape of rustdoc's JSON changes with the compiler. This is that of Rust 1.95.
FORMAT_VERSION = 57

# Identifies an item across crates: its kind, and the path at which it is defined.
Definition = tuple[str, ...]


@dataclass(eq=False)
class Crate:
    """The output of rustdoc for one crate. Ids have a meaning only within it."""

    doc: Json

    def item(self, number: int) -> Json:
        item: Json = self.doc["index"][str(number)]
        return item

    def has(self, number: int) -> bool:
        return str(number) in self.doc["index"] and self.item(number)["crate_id"] == 0

    def definition(self, number: int) -> Definition:
        summary = self.doc["paths"].get(str(number))
        return (summary["kind"], *summary["path"]) if summary else ()


@dataclass
class Export:
    """One public path. `item` is `None` if it re-exports an item of another project."""

    path: str
    crate: Crate
    item: Json | None


@dataclass
class Release:
    crates: dict[str, Crate]
    exports: list[Export] = field(default_factory=list)
    # The path by which other signatures refer to an item.
    names: dict[Definition, str] = field(default_factory=dict)
    homes: dict[Definition, tuple[Crate, int]] = field(default_factory=dict)

    @staticmethod
    def read(directory: Path) -> "Release":
        files = sorted(directory.glob("*.json"))
        release = Release({path.stem: Crate(json.loads(path.read_text())) for path in files})
        for crate in release.crates.values():
            if crate.doc["format_version"] != FORMAT_VERSION:
                raise SystemExit("rustdoc writes another format; use Rust 1.95")
            for number in map(int, crate.doc["paths"]):
                if crate.has(number):
                    release.homes[crate.definition(number)] = (crate, number)
        for name, crate in release.crates.items():
            release.walk(name, crate, crate.item(crate.doc["root"]))
        release.choose_names()
        return release

    def walk(self, path: str, crate: Crate, module: Json) -> None:
        for name, home, item in self.members(crate, module):
            self.exports.append(Export(f"{path}::{name}", home, item))
            if item and kind(item) == "module":
                self.walk(f"{path}::{name}", home, item)

    def members(self, crate: Crate, module: Json) -> Iterator[tuple[str, Crate, Json | None]]:
        """Yields the names in a module, following re-exports into the other crates."""
        for item in map(crate.item, module["inner"]["module"]["items"]):
            if kind(item) != "use":
                # A private module is in the output if it has items that are re-exported.
                if not (kind(item) == "module" and item["inner"]["module"]["is_stripped"]):
                    yield item["name"], crate, item
                continue
            use = item["inner"]["use"]
            home, target = self.resolve(crate, use["id"])
            if not use["is_glob"]:
                yield use["name"], home, target
            elif target and kind(target) == "module":
                yield from self.members(home, target)
            else:
                raise SystemExit(f"cannot list the names of `{use['source']}::*`")

    def resolve(self, crate: Crate, number: int) -> tuple[Crate, Json | None]:
        home, number = self.homes.get(crate.definition(number), (crate, number))
        return home, home.item(number) if home.has(number) else None

    def choose_names(self) -> None:
        """Prefers a short path in the crate that defines the item."""
        for export in sorted(self.exports, key=lambda it: (it.path.count("::"), it.path)):
            definition = export.crate.definition(export.item["id"]) if export.item else ()
            if definition and export.path.startswith(f"{definition[1]}::"):
                self.names.setdefault(definition, export.path)


def kind(item: Json) -> str:
    name: str = next(iter(item["inner"]))
    return name
