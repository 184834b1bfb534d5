#!/usr/bin/env python3
"""Measures a one-line `diff` and a hover in the repositories of generators/gen_shapes.py.

    benches/shapes.py [--turns 3] [--beside PROGRAM]

Prints the median CPU time of each diff, and the wall time of a hover after a keystroke. With `--beside`, another
build of Strata takes turns with this one. Needs git. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import contextlib
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from catalog import row
from facts import PROJECT, commit, program
from history import cpu_seconds
from lsp import Editor


@dataclass
class Edit:
    task: str
    file: str
    """Its first directory is the repository."""
    old: str
    new: str
    shown: str
    """A part of the diff."""
    options: tuple[str, ...] = ()

    def measure(self, strata: Path, top: Path) -> float:
        file = top / self.file
        text = file.read_text()
        file.write_text(text.replace(self.old, self.new, 1))
        start = cpu_seconds()
        repository = top / self.file.split("/")[0]
        command = [str(strata), "diff", *self.options]
        result = subprocess.run(command, cwd=repository, capture_output=True, text=True, check=False)
        seconds = cpu_seconds() - start
        file.write_text(text)
        if self.shown not in result.stdout:
            sys.exit(f"{self.task}: `{self.shown}` is not in the diff\n{result.stdout}{result.stderr}")
        return seconds


GATE = ("--fail-on", "errors")
EDITS = [
    Edit("one call", "wide/main.tf", "local.memory + 7\n", "local.memory + 8\n", "module.job7.aws_lambda_function"),
    Edit("one role", "backend/modules/role/manifests/r7.pp", "}", "  package { 'jq': }\n}", "Package[jq]"),
    Edit("one profile", "backend/modules/profile/manifests/p20.pp", "/p20/0", "/p20/a", "File[/etc/p20/a]"),
    Edit("one location", "certname/data/osl/common.yaml", ": osl", ": oslo", "File[/etc/p4/0]"),
    Edit("a gate", "patterns/modules/profile/manifests/p1.pp", "/p1/0", "/p1/a", "File[/etc/p1/a]", GATE),
    Edit("one path", "paths/data/site/osl/role/r7.yaml", "osl-r7", "oslo", "File[/etc/p0/0]"),
]


def hover(strata: Path, top: Path) -> float:
    """Changes a constant local of a child module, and asks for its value."""
    file = top / "wide/modules/function0/main.tf"
    with contextlib.chdir(top / "wide"):
        editor = Editor(strata)
    text = editor.open(file)
    editor.findings(file)
    times = []
    for digit in "12345":
        editor.replace(file, text.index("900"), text.index("900") + 1, digit)
        editor.findings(file)
        start = time.perf_counter()
        shown = editor.at("hover", file, text.index("local.timeout") + len("local.t"))
        times.append(time.perf_counter() - start)
        if f"{digit}00" not in str(shown):
            sys.exit(f"the hover lacks the value: {shown}")
    editor.quit()
    return statistics.median(times)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--turns", type=int, default=3)
    parser.add_argument("--beside", type=Path, help="another build of Strata")
    options = parser.parse_args()
    programs = [program(), *([options.beside.resolve()] if options.beside else [])]
    tasks: dict[str, Callable[[Path, Path], float]] = {f"diff of {it.task}": it.measure for it in EDITS}
    with tempfile.TemporaryDirectory() as scratch:
        top = Path(scratch).resolve()
        subprocess.run([sys.executable, PROJECT / "benches/generators/gen_shapes.py", top], check=True)
        for repository in top.iterdir():
            commit(repository)
        for task, measure in (tasks | {"hover": hover}).items():
            turns = [[measure(strata, top) for strata in programs] for _ in range(options.turns)]
            own, *others = (statistics.median(times) for times in zip(*turns, strict=True))
            row(task, own * 1000, "ms")
            for other in others:
                row("  the other build", other * 1000, "ms")
                row("  other / own", other / own, "")


if __name__ == "__main__":
    main()
