#!/usr/bin/env python3
"""Measures `strata lint --catalogs` beside rspec-puppet, on the hosts of tools/laws/real-modules.

    unshare --map-root-user --net benches/gate_speed.py [--turns 3]

Each program checks all hosts in one process, and the times are medians that include its start. rspec-puppet runs
`compile.with_all_deps` once for each host, on one core, and gathers no facts. Strata uses all cores, so compare the
CPU times too. A host that fails either check fails the run.
Needs ruby-rspec-puppet and the packages in the site's README.md.
Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import json
import statistics
import sys

from catalog import SITE, Timing, measure, row
from facts import PROJECT, program

JUDGE = PROJECT / "tools/laws/rspec_puppet.rb"
STRATA_RUNS_PER_TURN = 5


def rspec_puppet(hosts: list[str]) -> Timing:
    timing = measure(["ruby", JUDGE, SITE], stdin="\n".join(hosts))
    for host, answer in zip(hosts, timing.output.splitlines(), strict=True):
        if failure := json.loads(answer):
            sys.exit(f"rspec-puppet fails {host}: {failure}")
    return timing


def compare(clock: str, rspec: list[float], strata: list[float]) -> None:
    row(f"rspec-puppet, {clock}", statistics.median(rspec) * 1000, "ms")
    row(f"Strata, {clock}", statistics.median(strata) * 1000, "ms")
    row(f"rspec-puppet / Strata, {clock}", statistics.median(rspec) / statistics.median(strata), "")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--turns", type=int, default=3, help="how often the programs take turns")
    options = parser.parse_args()
    strata = program()
    hosts = sorted(file.stem for file in SITE.glob("facts/*.json"))
    print(f"{len(hosts)} hosts")

    strata_runs = []
    rspec_runs = []
    # The speed of a shared machine drifts, so the programs take turns.
    for _ in range(options.turns):
        strata_runs += [measure([strata, "lint", "--catalogs"]) for _ in range(STRATA_RUNS_PER_TURN)]
        rspec_runs.append(rspec_puppet(hosts))
    compare("wall time", [run.wall for run in rspec_runs], [run.wall for run in strata_runs])
    compare("CPU time", [run.cpu for run in rspec_runs], [run.cpu for run in strata_runs])


if __name__ == "__main__":
    main()
