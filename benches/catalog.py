#!/usr/bin/env python3
"""Measures how fast Puppet and `strata catalog` compile the site in tools/laws/real-modules.

    benches/catalog.py [--copies 100] [--puppet-copies 5] [--rounds 21] [--puppet-rounds 3] [--fleet-rounds 9]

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
from dataclasses import dataclass
from pathlib import Path

from facts import PROJECT, program

SITE = PROJECT / "tools/laws/real-modules"
RECORDER = PROJECT / "conformance/catalog/record.rb"


@dataclass
class Timing:
    """The median wall time of a command, its least CPU time, and its last output."""

    wall: float
    cpu: float
    output: str


def cpu_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(command: list[str | Path], rounds: int) -> Timing:
    walls = []
    cpus = []
    for _ in range(rounds):
        cpu_before = cpu_of_children()
        start = time.perf_counter()
        result = subprocess.run(command, cwd=SITE, capture_output=True, text=True)
        walls.append(time.perf_counter() - start)
        cpus.append(cpu_of_children() - cpu_before)
        if result.returncode != 0:
            sys.exit(f"{' '.join(map(str, command))}: status {result.returncode}\n{result.stderr}")
    return Timing(statistics.median(walls), min(cpus), result.stdout)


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


def record(facts: Path, rounds: int) -> tuple[Timing, dict[str, int]]:
    """Times Puppet, and returns the number of resources of each host."""
    with tempfile.TemporaryDirectory() as out:
        timing = measure(["ruby", RECORDER, "--site", SITE, "--facts", facts, "--out", out], rounds)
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
    parser.add_argument("--rounds", type=int, default=21, help="runs of Strata for the largest host")
    parser.add_argument("--puppet-rounds", type=int, default=3, help="runs of each Puppet command")
    parser.add_argument("--fleet-rounds", type=int, default=9, help="runs of Strata for all hosts")
    options = parser.parse_args()
    strata = program()

    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        cold, resources = record(SITE / "facts", options.puppet_rounds)
        hosts = list(resources)
        total = sum(resources.values())
        largest = max(hosts, key=lambda host: resources[host])
        print(f"{len(hosts)} hosts, {total} resources; {largest} has {resources[largest]}")

        # Both runs load Puppet, parse the modules and compile each host once. The difference is warm compilation.
        repeated = copy_facts(work / "puppet", hosts, 1 + options.puppet_copies)
        longer, copied_resources = record(repeated, options.puppet_rounds)
        if sum(copied_resources.values()) != total * (1 + options.puppet_copies):
            sys.exit("the copies of the hosts have a different number of resources")
        puppet_per_resource = (longer.cpu - cold.cpu) / (total * options.puppet_copies)
        row("Puppet, warm, CPU per resource", puppet_per_resource * 1e6, "µs")

        process, _ = record(copy_facts(work / "largest", [largest], 1), options.puppet_rounds)
        row("Puppet, whole process for the largest host", process.wall * 1000, "ms")

        process = measure([strata, "catalog", "--node", largest, "--format", "json"], options.rounds)
        row("Strata, whole process for the largest host", process.wall * 1000, "ms")

        facts = copy_facts(work / "strata", hosts, options.copies)
        fleet = measure([strata, "catalog", "--node", "*", "--facts", facts], options.fleet_rounds)
        lines = len(fleet.output.splitlines())
        if lines != len(hosts) * options.copies:
            sys.exit(f"expected a line for each of {len(hosts) * options.copies} hosts, but got {lines}")
        strata_per_resource = fleet.cpu / (total * options.copies)
        row(f"Strata, {lines} hosts, CPU per resource", strata_per_resource * 1e6, "µs")
        row("the same, wall time on all cores", fleet.wall / (total * options.copies) * 1e6, "µs")
        row("warm Puppet / Strata, per resource", puppet_per_resource / strata_per_resource, "")


if __name__ == "__main__":
    main()
