#!/usr/bin/env python3
"""Measures `strata diff` beside `tofu plan` of each stack, for a change of a module that 200 stacks call.

    unshare --map-root-user --net benches/stacks_speed.py [--stacks 200] [--turns 3]

The repository is that of tools/laws/stacks.py. Both programs use all cores. OpenTofu has it as easy as it can: it
downloads and starts no provider, and its state is local. A job of CI must run `init` before `plan`, so there is a ratio
with it and one without. Strata evaluates both revisions of every stack.
The run fails if they disagree on which stacks change.
Needs git and `tofu`. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import json
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from catalog import row
from facts import PROJECT, commit, program

sys.path.append(str(PROJECT / "tools/laws"))
from repositories import generate  # noqa: E402
from stacks import Tofu  # noqa: E402

STRATA_RUNS_PER_TURN = 5


def diff(strata: Path, top: Path) -> tuple[float, int]:
    """Returns the seconds, and the number of stacks that change."""
    start = time.perf_counter()
    result = subprocess.run([strata, "diff", "--format", "json"], cwd=top, capture_output=True, check=False)
    return time.perf_counter() - start, json.loads(result.stdout)["changed"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--stacks", type=int, default=200)
    parser.add_argument("--turns", type=int, default=3, help="how often the programs take turns")
    options = parser.parse_args()
    strata = program()
    strata_times = []
    init_times = []
    plan_times = []
    with tempfile.TemporaryDirectory() as scratch, ThreadPoolExecutor(os.cpu_count()) as pool:
        top = Path(scratch, "repository")
        stacks = generate(random.Random(1), top, options.stacks)
        commit(top)
        tofus = [Tofu(top, stack, Path(scratch, str(at))) for at, stack in enumerate(stacks)]
        list(pool.map(Tofu.apply, tofus))
        # As in a clone, the objects are packed and the index is fresh.
        for command in ["gc", "--quiet"], ["update-index", "--refresh"]:
            subprocess.run(["git", *command], cwd=top, check=True)
        module = top / "modules/servers/main.tf"
        module.write_text(module.read_text().replace("max(var.size, 30)", "max(var.size, 35)"))
        for _ in range(options.turns):
            start = time.perf_counter()
            for result in pool.map(lambda tofu: tofu.run("init", "-backend=false"), tofus):
                result.check_returncode()
            init_times.append(time.perf_counter() - start)
            start = time.perf_counter()
            changed = sum(pool.map(Tofu.has_changes, tofus))
            plan_times.append(time.perf_counter() - start)
            for seconds, named in (diff(strata, top) for _ in range(STRATA_RUNS_PER_TURN)):
                if named != changed:
                    sys.exit(f"{changed} stacks change, but Strata names {named}")
                strata_times.append(seconds)
    print(f"{changed} of {len(stacks)} stacks change")
    init, plan, own = (statistics.median(times) for times in (init_times, plan_times, strata_times))
    row("tofu init", init * 1000, "ms")
    row("tofu plan", plan * 1000, "ms")
    row("Strata", own * 1000, "ms")
    row("init and plan / Strata", (init + plan) / own, "")
    row("plan alone / Strata", plan / own, "")


if __name__ == "__main__":
    main()
