#!/usr/bin/env python3
"""Checks that a program gives the exit statuses and JSON fields that each release gave on its own examples.

usage: tools/released/output/check_output.py PROGRAM [COMMIT...]

More fields are fine, and values may change. Needs git, ssh-keygen and Python 3.11.
"""

import os
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import recording
import tomllib
from json_shape import satisfied
from recording import File, Page
from scratch import PROJECT, copy_of_examples

ACCEPTED = Path(__file__).resolve().parent / "accepted.toml"


@dataclass(frozen=True, order=True)
class Difference:
    """A line of a recording that the program does not fulfil."""

    release: str
    # It starts with its page. If the page repeats it, it has a number: `docs/diff.md: strata diff #2`.
    command: str
    promise: str


def replay(program: Path, page: Page) -> dict[Difference, int]:
    """Returns each difference with the exit status that the program gave."""
    differences = {}
    runs: Counter[str] = Counter()
    with copy_of_examples(page.release, program) as scratch:
        for step in page.steps:
            if isinstance(step, File):
                scratch.write(step)
                continue
            runs[step.text] += 1
            command = f"{page.name}: {step.text}"
            if runs[step.text] > 1:
                command += f" #{runs[step.text]}"
            finished = scratch.run(step.text)
            kept = {f"exit {finished.returncode}"} | satisfied(finished.stdout) | satisfied(finished.stderr, "stderr")
            # A step that only prepares the next one must succeed.
            for promise in step.promises or ["exit 0"]:
                if promise not in kept:
                    differences[Difference(page.release, command, promise)] = finished.returncode
    return differences


def accepted(releases: list[str]) -> set[Difference]:
    differences = set()
    for correction in tomllib.loads(ACCEPTED.read_text(encoding="utf-8")).get("correction", []):
        if not correction.get("reason"):
            sys.exit(f"error: a correction in {ACCEPTED.name} has no `reason`")
        for release in set(correction["releases"]) & set(releases):
            for command in correction["commands"]:
                for promise in correction["lost"]:
                    differences.add(Difference(release, command, promise))
    return differences


def report(differences: set[Difference], statuses: dict[Difference, int]) -> None:
    last_heading = ""
    for difference in sorted(differences):
        heading = f"{difference.release}, {difference.command}"
        if heading != last_heading:
            print(heading)
        last_heading = heading
        if difference in statuses and difference.promise.startswith("exit "):
            print(f"  {difference.promise}, but now {statuses[difference]}")
        else:
            print(f"  {difference.promise}")


def main(program: Path, releases: list[str]) -> int:
    releases = releases or sorted(path.stem for path in recording.RECORDINGS.glob("*.txt"))
    pages = [page for release in releases for page in recording.read(recording.RECORDINGS / f"{release}.txt")]
    found: dict[Difference, int] = {}
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for differences in pool.map(partial(replay, program), pages):
            found |= differences

    corrections = accepted(releases)
    broken = found.keys() - corrections
    unused = corrections - found.keys()
    if broken:
        print("error: the program no longer gives these results of a release")
        report(broken, found)
        print(f"help: fix the program; only if the release was wrong, add to {ACCEPTED.relative_to(PROJECT)}")
    if unused:
        print("error: these accepted differences do not occur")
        report(unused, found)
        print(f"help: remove them from {ACCEPTED.relative_to(PROJECT)}")
    if broken or unused:
        return 1
    print(f"the program gives the exit statuses and JSON fields of {', '.join(releases)}")
    return 0


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    sys.exit(main(Path(sys.argv[1]), sys.argv[2:]))
