#!/usr/bin/env python3
"""Measures how fast Puppet and `strata catalog` compile the site in tools/laws/real-modules.

    benches/catalog.py [--copies 100] [--puppet-copies 5] [--turns 5]

It prints the median wall time of a whole process for the largest host, and the CPU time per resource for all hosts.
That is the least of several runs for both, because other users of the machine only add to it. Puppet runs in
conformance/catalog/record.rb, so its times include tracing lookups and writing JSON. Its time per resource
leaves out the start and the first compilation of each host. Strata's time per resource includes both.
A host that does not compile fails the run. Needs Unix and the packages in the site's README.md.
Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import json
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from dataclasses import dataclass
from pathlib import Path

from facts import PROJECT, program

SITE = PROJECT / "tools/laws/real-modules"
RECORDER = PROJECT / "conformance/catalog/record.rb"


@dataclass
class Timing:
    """One run of a command, with its times in seconds."""

    wall: float
    cpu: float
    output: str


def cpu_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(command: list[str | Path], stdin: str = "") -> Timing:
    cpu_before = cpu_of_children()
    start = time.perf_counter()
    result = subprocess.run(command, cwd=SITE, input=stdin, capture_output=True, text=True)
    wall = time.perf_counter() - start
    if result.returncode != 0:
        sys.exit(f"{' '.join(map(str, command))}: status {result.returncode}\n{result.stderr}")
    return Timing(wall, cpu_of_children() - cpu_before, result.stdout)


def copy_facts(directory: Path, hosts: list[str], copies: int) -> Path:
    """Copies each host under names that keep its role and datacenter: web1.ams becomes web100.ams, web101.ams, ..."""
    directory.mkdir()
    for host in hosts:
        facts = (SITE / f"facts/{host}.json").read_text()
        short, domain = host.split(".", 1)
        for number in range(copies):
            name = f"{short}{number:02}"
            # The facts name the host too. With equal facts, a cache could serve all copies.
            (directory / f"{name}.{domain}.json").write_text(facts.replace(f'"{short}', f'"{name}'))
    return directory


def record(facts: Path, site: Path = SITE) -> tuple[Timing, dict[str, int]]:
    """Times Puppet, and returns the number of resources of each host."""
    with tempfile.TemporaryDirectory() as out:
        timing = measure(["ruby", RECORDER, "--site", site, "--facts", facts, "--out", out])
        resources = {}
        for file in sorted(Path(out).glob("*.json")):
            catalog = json.loads(file.read_text())
            if "error" in catalog:
                sys.exit(f"Puppet does not compile {file.stem}: {catalog['error']['message']}")
            resources[file.stem] = len(catalog["resources"])
    return timing, resources


def row(name: str, value: float, unit: str) -> None:
    print(f"{name:<44}{value:>9.1f} {unit}".rstrip(), flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--copies", type=int, default=100, help="copies of each host for Strata")
    parser.add_argument("--puppet-copies", type=int, default=5, help="copies of each host for warm Puppet")
    parser.add_argument("--turns", type=int, default=5, help="how often the programs take turns")
    options = parser.parse_args()
    strata = program()

    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        _, resources = record(SITE / "facts")
        hosts = list(resources)
        total = sum(resources.values())
        largest = max(hosts, key=lambda host: resources[host])
        print(f"{len(hosts)} hosts, {total} resources; {largest} has {resources[largest]}")

        repeated = copy_facts(work / "puppet", hosts, 1 + options.puppet_copies)
        facts = copy_facts(work / "strata", hosts, options.copies)
        largest_facts = copy_facts(work / "largest", [largest], 1)
        runs: dict[str, list[Timing]] = defaultdict(list)
        # The speed of a shared machine drifts, so the programs take turns.
        for _ in range(options.turns):
            runs["cold"].append(record(SITE / "facts")[0])
            longer, copied_resources = record(repeated)
            if sum(copied_resources.values()) != total * (1 + options.puppet_copies):
                sys.exit("the copies of the hosts have a different number of resources")
            runs["longer"].append(longer)
            runs["puppet"].append(record(largest_facts)[0])
            runs["strata"] += [measure([strata, "catalog", "--node", largest, "--format", "json"]) for _ in range(5)]
            runs["fleet"] += [measure([strata, "catalog", "--node", "*", "--facts", facts]) for _ in range(3)]

    lines = len(runs["fleet"][-1].output.splitlines())
    if lines != len(hosts) * options.copies:
        sys.exit(f"expected a line for each of {len(hosts) * options.copies} hosts, but got {lines}")
    wall = {name: statistics.median(run.wall for run in timings) for name, timings in runs.items()}
    cpu = {name: min(run.cpu for run in timings) for name, timings in runs.items()}
    # Both runs load Puppet, parse the modules and compile each host once. The difference is warm compilation.
    puppet_per_resource = (cpu["longer"] - cpu["cold"]) / (total * options.puppet_copies)
    strata_per_resource = cpu["fleet"] / (total * options.copies)
    row("Puppet, warm, CPU per resource", puppet_per_resource * 1e6, "µs")
    row("Puppet, whole process for the largest host", wall["puppet"] * 1000, "ms")
    row("Strata, whole process for the largest host", wall["strata"] * 1000, "ms")
    row(f"Strata, {lines} hosts, CPU per resource", strata_per_resource * 1e6, "µs")
    row("the same, wall time on all cores", wall["fleet"] / (total * options.copies) * 1e6, "µs")
    row("warm Puppet / Strata, per resource", puppet_per_resource / strata_per_resource, "")


if __name__ == "__main__":
    main()
