#!/usr/bin/env python3
"""Times `strata diff` for the last commits of any clones, and prints the median and the worst of each.

    benches/history.py [--commits 10] [--beside PROGRAM] CLONE...

A clone may also be a directory inside one, and then only the commits that touch it count. Nothing is checked out.
With `--beside`, another build of Strata gets the same commits, and the script says for how many its output differs.
Needs git. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import resource
import statistics
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

from facts import program

# All others say that the comparison did not take place.
STATUSES_OF_A_DIFF = {0, 1, 4}


@dataclass
class Run:
    commit: str
    seconds: float
    cpu_seconds: float
    status: int
    output: bytes


def last_commits(clone: Path, count: int) -> list[str]:
    """The first commit of a shallow clone has no parent to compare with."""
    command = ["git", "rev-list", "--first-parent", "--min-parents=1", f"--max-count={count}", "HEAD", "--", "."]
    return subprocess.run(command, cwd=clone, capture_output=True, text=True, check=True).stdout.split()


def cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def diff(strata: Path, clone: Path, commit: str) -> Run:
    start, cpu_start = time.perf_counter(), cpu_seconds()
    result = subprocess.run([strata, "diff", f"{commit}~", commit], cwd=clone, capture_output=True, check=False)
    return Run(commit, time.perf_counter() - start, cpu_seconds() - cpu_start, result.returncode, result.stdout)


def summary(name: str, runs: list[Run]) -> str:
    worst = max(runs, key=lambda it: it.seconds)
    median = statistics.median(it.seconds for it in runs)
    quick = sum(it.seconds < 1 for it in runs)
    line = f"{name:<36} median {median:6.2f} s, worst {worst.seconds:6.2f} s ({worst.commit[:8]})"
    failed = sum(it.status not in STATUSES_OF_A_DIFF for it in runs)
    return f"{line}, {quick} of {len(runs)} under a second" + (f", {failed} failed" if failed else "")


def comparison(runs: list[Run], others: list[Run]) -> str:
    ratio = sum(it.cpu_seconds for it in others) / sum(it.cpu_seconds for it in runs)
    differing = [own.commit[:8] for own, other in zip(runs, others, strict=True) if own.output != other.output]
    return f"{'':<36} the other takes {ratio:.1f} times the CPU time; outputs that differ: {' '.join(differing) or 0}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("clones", type=Path, nargs="+")
    parser.add_argument("--commits", type=int, default=10, help="how many of each clone")
    parser.add_argument("--beside", type=Path, help="another build of Strata")
    options = parser.parse_args()
    strata = program()
    all_runs = []
    for clone in options.clones:
        runs = []
        others = []
        for commit in last_commits(clone, options.commits):
            runs.append(diff(strata, clone, commit))
            if options.beside:
                others.append(diff(options.beside.resolve(), clone, commit))
        print(summary(clone.resolve().name, runs) if runs else f"{clone} has no commit with a parent", flush=True)
        if others:
            print(comparison(runs, others), flush=True)
        all_runs.extend(runs)
    if all_runs:
        print(summary("all", all_runs))


if __name__ == "__main__":
    main()
