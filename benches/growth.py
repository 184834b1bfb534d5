#!/usr/bin/env python3
"""Measures how the CPU time of a command grows with ten times the input, in the shapes of generators/gen_growth.py.

    benches/growth.py [--turns 3] [SHAPE...]

Prints the least CPU time at both sizes, with that of git, and their ratio. One line is changed in the working tree.
Needs git. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from facts import PROJECT, commit, program
from history import cpu_seconds

sys.path.append(str(PROJECT / "benches/generators"))
import gen_growth
from gen_shapes import write

TABLE = "lookup --all --hosts"
GATE = "diff --fail-on errors"


@dataclass
class Shape:
    files: Callable[[int], gen_growth.Files]
    size: int
    commands: list[str]


SHAPES = {
    "sites": Shape(gen_growth.sites, 9, ["diff"]),
    "stacks": Shape(gen_growth.stacks, 30, ["diff"]),
    "addresses": Shape(gen_growth.addresses, 100, ["hosts", "lookup url --node web1", "lookup url --hosts", "diff"]),
    "charts": Shape(gen_growth.charts, 30, ["init", "diff", f"{TABLE} --format csv"]),
    "modules": Shape(gen_growth.modules, 30, ["init", "diff"]),
    "spring": Shape(gen_growth.spring_keys, 400, [TABLE, "search feature", "diff --between dev prod"]),
    "aspnet": Shape(gen_growth.aspnet_keys, 400, [TABLE, "search feature", "diff --between dev prod"]),
    "units": Shape(gen_growth.units, 30, ["diff", GATE, "lint", TABLE]),
    "roles": Shape(gen_growth.roles, 30, ["diff", GATE, "lint", TABLE]),
    "schemas": Shape(gen_growth.schemas, 30, [GATE, "lint"]),
    "secrets": Shape(gen_growth.secrets, 300, ["diff", "lint", TABLE, "search dump"]),
    "project": Shape(gen_growth.project, 100, ["diff", GATE, "validate", "lint", TABLE]),
}


def make_repository(top: Path, files: gen_growth.Files) -> None:
    write(top, files)
    commit(top)
    write(
        top,
        {name: text.replace(gen_growth.CHANGED, "4712") for name, text in files.items() if gen_growth.CHANGED in text},
    )


def measure(strata: Path, top: Path, command: str) -> float:
    start = cpu_seconds()
    result = subprocess.run([str(strata), *command.split()], cwd=top, capture_output=True, text=True, check=False)
    seconds = cpu_seconds() - start
    shows_change = command.startswith("diff") and command != GATE
    if result.returncode != (4 if shows_change else 0):
        sys.exit(f"`{command}` has the status {result.returncode}\n{result.stdout}{result.stderr}")
    if command == "init":
        subprocess.run(["git", "clean", "-fdq"], cwd=top, check=True)
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--turns", type=int, default=3)
    parser.add_argument("shapes", nargs="*", default=list(SHAPES), choices=list(SHAPES))
    options = parser.parse_args()
    strata = program()
    for name in options.shapes:
        shape = SHAPES[name]
        with tempfile.TemporaryDirectory() as scratch:
            tops = [Path(scratch, "small"), Path(scratch, "large")]
            for top, factor in zip(tops, [1, 10], strict=True):
                make_repository(top, shape.files(shape.size * factor))
            for command in shape.commands:
                small, large = (min(measure(strata, top, command) for _ in range(options.turns)) for top in tops)
                task = f"{name}: {command}"
                print(
                    f"{task:<48}{small * 1000:>8.1f} ms{large * 1000:>9.1f} ms{large / small:>7.1f} times", flush=True
                )


if __name__ == "__main__":
    main()
