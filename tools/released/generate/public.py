#!/usr/bin/env python3
"""Checks that public.txt lists exactly the public items of the work tree, so that a new one shows in review.

usage: [STRATA_UPDATE=1] tools/released/generate/public.py

Needs Rust 1.95 and Python 3.10. With the variable, it writes the list.
"""

import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from main import PACKAGE, PROJECT, unpublished

from crates import Crate, Json, Release, kind

LIST = PACKAGE / "public.txt"


def document(directory: Path) -> Release:
    variables = {
        "RUSTDOC": str(PACKAGE / "generate/rustdoc"),
        "JSON_DIRECTORY": str(directory),
        # With `--exclude`, Cargo would choose other features, and build everything again.
        "LEFT_OUT": " ".join(unpublished(PROJECT)),
    }
    command = ["cargo", "test", "--quiet", "--locked", "--doc", "--workspace", "--features", "strata-released/check"]
    subprocess.run(command, cwd=PROJECT, env=os.environ | variables, check=True)
    return Release.read(directory)


def members(crate: Crate, item: Json) -> list[Json]:
    """Returns the public fields, variants, methods and constants of a type or a trait."""
    if kind(item) not in ("enum", "struct", "trait", "variant"):
        return []
    details = item["inner"][kind(item)]
    numbers = details.get("variants", []) + details.get("items", [])
    match details.get("kind"):
        case {"plain": {"fields": fields}} | {"struct": {"fields": fields}}:
            numbers += fields
        case {"tuple": fields} if kind(item) == "struct":
            numbers += [number for number in fields if number is not None]
    for number in details.get("impls", []):
        block = crate.item(number)["inner"]["impl"]
        if not block["trait"]:
            numbers += block["items"]
    return [crate.item(number) for number in numbers]


def describe(path: str, crate: Crate, item: Json) -> Iterator[str]:
    is_open = "non_exhaustive" in item["attrs"]
    yield f"{path} {kind(item).removeprefix('struct_')}{', non_exhaustive' if is_open else ''}"
    for member in members(crate, item):
        yield from describe(f"{path}::{member['name']}", crate, member)


def lines(release: Release) -> Iterator[str]:
    """An item with several paths has its members under only one of them."""
    for export in release.exports:
        item = export.item
        if item and release.names.get(export.crate.definition(item["id"])) == export.path:
            yield from describe(export.path, export.crate, item)
        else:
            yield f"{export.path} re-export"


def main() -> None:
    with tempfile.TemporaryDirectory() as directory:
        found = set(lines(document(Path(directory))))
    if os.environ.get("STRATA_UPDATE") == "1":
        LIST.write_text("".join(f"{line}\n" for line in sorted(found)))
    listed = set(LIST.read_text().splitlines())
    for line in sorted(found ^ listed):
        print("+" if line in found else "-", line)
    if found != listed:
        sys.exit(
            f"error: the public items differ from {LIST.relative_to(PROJECT)}\n"
            "help: a public item must stay in every later release; to add one, run `STRATA_UPDATE=1 .ci/run api`"
        )
    print(f"{len(found)} public names, as listed")


if __name__ == "__main__":
    main()
