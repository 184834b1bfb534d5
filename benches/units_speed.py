#!/usr/bin/env python3
"""Measures `strata diff` beside `terragrunt render --all`, for a change of a YAML file that 200 units read.

    unshare --map-root-user --net benches/units_speed.py [--turns 3]

The tree is that of tools/laws/stacks.py, once with dependencies and once without. For the outputs of a dependency,
Terragrunt starts OpenTofu, which reads a local state here. To Strata, they are unknown.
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


def measure(strata: Path, scratch: Path, has_dependencies: bool, turns: int) -> tuple[float, float]:
    """Returns the median seconds of Terragrunt and of Strata."""
    top = scratch / "repository"
    states = scratch / "states"
    units = generate(random.Random(1), top, 10, 20, has_dependencies)
    commit(top)
    if has_dependencies:
        for first in top.glob("live/*/unit0"):
            terragrunt(first, states, None, "apply", "-auto-approve", "-input=false").check_returncode()
    data = top / "common.yaml"
    data.write_text(data.read_text().replace("has_backup: false", "has_backup: true"))
    strata_times = []
    render_times = []
    for _ in range(turns):
        start = time.perf_counter()
        result = terragrunt(top, states, None, "render", "--all", "--json", "--source-update=false")
        render_times.append(time.perf_counter() - start)
        result.check_returncode()
        changed = result.stdout.count('"has_backup":true')
        for seconds, named in (diff(strata, top) for _ in range(STRATA_RUNS_PER_TURN)):
            if not named == len(units) <= changed:
                sys.exit(f"{len(units)} units change, but Strata names {named} and Terragrunt {changed}")
            strata_times.append(seconds)
    return statistics.median(render_times), statistics.median(strata_times)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--turns", type=int, default=3, help="how often the programs take turns")
    options = parser.parse_args()
    strata = program()
    for name, has_dependencies in [("with dependencies", True), ("without dependencies", False)]:
        with tempfile.TemporaryDirectory() as scratch:
            render, own = measure(strata, Path(scratch), has_dependencies, options.turns)
        row(f"terragrunt render {name}", render * 1000, "ms")
        row(f"Strata {name}", own * 1000, "ms")
        row(f"render / Strata {name}", render / own, "")


if __name__ == "__main__":
    main()
