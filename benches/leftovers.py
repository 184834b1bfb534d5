#!/usr/bin/env python3
"""Measures what the record of a host costs, in the CPU time of `strata apply` in a scratch root.

    benches/leftovers.py [--turns 5] [--size 100] [--beside PROGRAM]

Prints the least time for SIZE resources and for ten times as many, and their ratio. With `--beside`, it compares
runs with nothing to do with those of another `strata` instead. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

from facts import program
from history import cpu_seconds

KEPT = 'resource "directory" "srv" { path = "/srv" }\n'

# Each has the type and the properties of the resource with a number.
SHAPES: dict[str, Callable[[int], tuple[str, str]]] = {
    "files": lambda n: ("file", f'path = "/srv/{n}.conf"\ncontent = "id = {n}"'),
    "lines": lambda n: ("line", f'path = "/srv/hosts"\nline = "10.0.{n // 250}.{n % 250} web{n}"'),
    "lines with match": lambda n: ("line", f'path = "/srv/limits"\nline = "user{n} 2"\nmatch = "^user{n} "'),
}


class Host:
    """A project of one shape, and a directory that stands for its host."""

    def __init__(self, strata: Path, top: Path, shape: str, size: int) -> None:
        self.strata = strata
        self.top = top
        (top / "root/srv").mkdir(parents=True)
        (top / "root/srv/hosts").write_text("127.0.0.1 localhost\n")
        (top / "root/srv/limits").write_text("".join(f"user{n} 1\n" for n in range(size)))
        (top / "site").mkdir()
        (top / "site/strata.toml").write_text('[site]\nproject = "site"\n')
        resources = [(n, *SHAPES[shape](n)) for n in range(size)]
        self.declare("".join(f'resource "{kind}" "r{n}" {{\n{properties}\n}}\n' for n, kind, properties in resources))

    def declare(self, resources: str) -> None:
        (self.top / "site/main.hcl").write_text(KEPT + resources)

    def apply(self, expected: str, *options: str) -> float:
        command = [str(self.strata), "apply", "site", "--fact", "role=web", "--root", "root", *options]
        start = cpu_seconds()
        result = subprocess.run(command, cwd=self.top, capture_output=True, text=True, check=True)
        seconds = cpu_seconds() - start
        if expected not in result.stdout:
            raise SystemExit(f"expected `{expected}`, but got: {result.stdout[-500:]}")
        return seconds


def life_cycle(strata: Path, shape: str, size: int) -> dict[str, float]:
    with tempfile.TemporaryDirectory() as scratch:
        host = Host(strata, Path(scratch), shape, size)
        times = {"first run": host.apply("1 as desired"), "nothing to do": host.apply("no changes")}
        host.declare("")
        times["leftovers"] = host.apply("`--prune` undoes them")
        times["prune"] = host.apply("1 as desired", "--prune")
        return times


def report(task: str, first: float, second: float) -> None:
    print(f"{task:<40}{first * 1000:>8.1f} ms{second * 1000:>9.1f} ms{second / first:>7.2f} times", flush=True)


def growth(strata: Path, size: int, turns: int) -> None:
    for shape in SHAPES:
        small = [life_cycle(strata, shape, size) for _ in range(turns)]
        large = [life_cycle(strata, shape, size * 10) for _ in range(turns)]
        for task in small[0]:
            report(f"{shape}: {task}", min(turn[task] for turn in small), min(turn[task] for turn in large))


def compare(other: Path, strata: Path, size: int, turns: int) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        theirs = Host(other, Path(scratch, "theirs"), "files", size)
        ours = Host(strata, Path(scratch, "ours"), "files", size)
        theirs.apply("1 as desired")
        ours.apply("1 as desired")
        pairs = [(theirs.apply("no changes"), ours.apply("no changes")) for _ in range(turns)]
        report(f"{size} files: nothing to do", min(pair[0] for pair in pairs), min(pair[1] for pair in pairs))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--turns", type=int, default=5)
    parser.add_argument("--size", type=int, default=100)
    parser.add_argument("--beside", type=Path, metavar="PROGRAM")
    options = parser.parse_args()
    if options.beside:
        for size in [options.size, options.size * 10]:
            compare(options.beside.resolve(), program(), size, options.turns)
    else:
        growth(program(), options.size, options.turns)


if __name__ == "__main__":
    main()
