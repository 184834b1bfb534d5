#!/usr/bin/env python3
"""Measures `strata diff` on the site in tools/laws/real-modules, beside compiling both sides with Puppet.

    benches/commits.py [--hosts 1000] [--rounds 3]

The hosts have 600 resources on average, and 60 KB of facts each. The last rows have ten times as many hosts. Puppet
compiles 4 and 24 hosts on one side, and its time for all is estimated from the difference, as if it used all cores.
A wrong count of hosts fails the run. Needs Linux, Git, GNU time and the packages in the site's README.md.
Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from catalog import SITE, record
from facts import commit, measure, program

sys.path.append(str(Path(__file__).resolve().parent / "generators"))
from real_facts import of_real_size

ORIGINALS = ["dev1.ams", "web1.ams", "web2.ams", "web3.fra"]
HOSTS_IN_FRA = 100

# Each is a file, a text in it, and the text that replaces it.
Edit = tuple[str, str, str]
CODE: Edit = ("site/profile/manifests/base.pp", "order   => '01'", "order   => '02'")
COMMON: Edit = ("data/common.yaml", "ClientAliveInterval: 300", "ClientAliveInterval: 600")
PACKAGES: Edit = ("data/common.yaml", "[curl, rsync, tmux]", "[curl, rsync, screen]")
DATACENTER: Edit = ("data/datacenters/fra.yaml", "198.51.100.0/24", "203.0.113.0/24")


def write_facts(directory: Path, count: int) -> Path:
    directory.mkdir()
    originals = [(SITE / f"facts/{name}.example.com.json").read_text() for name in ORIGINALS]
    for number in range(count):
        original = ORIGINALS[number % len(ORIGINALS)]
        short = f"{original[:4]}{number:05}"
        name = f"{short}.{'fra' if number < HOSTS_IN_FRA else 'ams'}"
        text = originals[number % len(ORIGINALS)].replace(original, name).replace(f'"{original[:4]}"', f'"{short}"')
        (directory / f"{name}.example.com.json").write_text(of_real_size(json.loads(text), number))
    return directory


def puppet_seconds_per_host(work: Path) -> float:
    few, _ = record(write_facts(work / "few", 4))
    more, resources = record(write_facts(work / "more", 24))
    print(f"{sum(resources.values()) // len(resources)} resources per host")
    return (more.cpu - few.cpu) / 20


def time_diff(site: Path, command: list[str], edits: list[Edit], changed: int, rounds: int) -> tuple[float, float]:
    """Returns the median seconds and the peak megabytes."""
    for file, old, new in edits:
        (site / file).write_text((site / file).read_text().replace(old, new))
    seconds, megabytes, output = measure(site, [*command, "--format", "json"], {4}, rounds)
    subprocess.run(["git", "checkout", "--quiet", "."], cwd=site, check=True)
    if json.loads(output)["changed"] != changed:
        sys.exit(f"expected {changed} hosts to change, but got {json.loads(output)['changed']}")
    return seconds, megabytes


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--hosts", type=int, default=1000)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    strata = str(program())
    small, large = options.hosts, options.hosts * 10

    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        site = work / "site"
        shutil.copytree(SITE, site, ignore=shutil.ignore_patterns("facts"))
        commit(site)
        facts = {count: write_facts(work / f"facts{count}", count) for count in (small, large)}
        os.sync()
        per_host = puppet_seconds_per_host(work)

        for name, hosts, edits, changed, more in [
            ("code for all", small, [CODE], small, []),
            ("a key for all", small, [COMMON], small, []),
            ("code and two keys for all", small, [CODE, COMMON, PACKAGES], small, []),
            (f"a key for {HOSTS_IN_FRA}", large, [DATACENTER], HOSTS_IN_FRA, []),
            ("a key for all, --data-only", large, [COMMON], large, ["--data-only"]),
        ]:
            command = [strata, "diff", "--facts", str(facts[hosts]), *more]
            seconds, megabytes = time_diff(site, command, edits, changed, options.rounds)
            puppet = per_host * hosts * 2 / len(os.sched_getaffinity(0))
            print(
                f"{hosts:>6} hosts, {name:<28}{seconds:>6.2f} s{megabytes:>6.0f} MB"
                f"   Puppet {puppet:>6.0f} s, {puppet / seconds:.0f} times as long",
                flush=True,
            )


if __name__ == "__main__":
    main()
