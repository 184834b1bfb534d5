"""Runs a law on generated cases. Case N has the seed N, so `--first N --count 1` repeats it."""

import argparse
import random
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Callable
from pathlib import Path

COMMIT = Path(__file__).resolve().parents[1] / "testing/bin/commit"


class Broken(Exception):
    """The law does not hold for a case."""


def require(condition: object, message: str) -> None:
    if not condition:
        raise Broken(message)


def attempt(directory: Path, *command: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False)


def run(directory: Path, *command: str) -> str:
    result = attempt(directory, *command)
    require(result.returncode == 0, f"{command} failed:\n{result.stdout}{result.stderr}")
    return result.stdout


def commit(directory: Path) -> None:
    """Commits all files in a directory, which becomes a repository if it is none."""
    run(directory, str(COMMIT))


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def check(law: Callable[[random.Random, Path], list[str]], needed: list[str]) -> Counter[str]:
    """The law names what happened in its case. Each of `needed` must happen, or the cases prove too little."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--first", type=int, default=1)
    parser.add_argument("--count", type=int, default=100)
    options = parser.parse_args()
    events: Counter[str] = Counter()
    for seed in range(options.first, options.first + options.count):
        directory = Path(tempfile.mkdtemp()).resolve()
        try:
            events.update(law(random.Random(seed), directory))
        except Broken as error:
            sys.exit(f"case {seed}, kept in {directory}: {error}")
        shutil.rmtree(directory)
    print(", ".join(f"{name}: {count}" for name, count in sorted(events.items())))
    missing = [name for name in needed if not events[name]]
    if missing and options.count > 1:
        sys.exit(f"no case had: {', '.join(missing)}")
    return events
