#!/usr/bin/env python3
"""Measures `strata diff` beside `terragrunt render --all`, for a change of a YAML file that 200 units read.

    unshare --map-root-user --net benches/units_speed.py [--turns 3]

The tree is that of tools/laws/stacks.py, without dependencies, for whose outputs Terragrunt would start OpenTofu.
Both programs use all cores. Terragrunt renders one revision. Strata evaluates both, and also the module of each unit.
Needs git, `terragrunt` and `tofu`. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import random
import statistics
import sys
import tempfile
import time
from pathlib import Path

from catalog import row
from facts import PROJECT, commit, program
from stacks_speed import STRATA_RUNS_PER_TURN, diff

sys.path.append(str(PROJECT / "tools/laws"))
from units import generate, terragrunt  # noqa: E402


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--turns", type=int, default=3, help="how often the programs take turns")
    options = parser.parse_args()
    strata = program()
    strata_times = []
    render_times = []
    with tempfile.TemporaryDirectory() as scratch:
        top = Path(scratch, "repository")
        units = generate(random.Random(1), top, 10, 20, has_dependencies=False)
        commit(top)
        data = top / "common.yaml"
        data.write_text(data.read_text().replace("has_backup: false", "has_backup: true"))
        for _ in range(options.turns):
            start = time.perf_counter()
            result = terragrunt(top, Path(scratch, "states"), None, "render", "--all", "--json")
            render_times.append(time.perf_counter() - start)
            result.check_returncode()
            changed = result.stdout.count('"has_backup":true')
            for seconds, named in (diff(strata, top) for _ in range(STRATA_RUNS_PER_TURN)):
                if not named == len(units) <= changed:
                    sys.exit(f"{len(units)} units change, but Strata names {named} and Terragrunt {changed}")
                strata_times.append(seconds)
    render, own = (statistics.median(times) for times in (render_times, strata_times))
    row("terragrunt render", render * 1000, "ms")
    row("Strata", own * 1000, "ms")
    row("render / Strata", render / own, "")


if __name__ == "__main__":
    main()
