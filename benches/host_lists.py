#!/usr/bin/env python3
"""Measures `strata validate` for hosts that each list their group with `hosts(…)`, beside the same without the lists.

    benches/host_lists.py [--hosts 10000] [--group 100] [--turns 5]

Each host has the facts that `strata facts` prints here, its group and its address. One of its files has a line for
each host of its group, or else only for itself. The project is `examples/webhost`, and then nothing but that file.
Needs GNU time. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import json
import shutil
import statistics
import subprocess
import tempfile
from pathlib import Path

from facts import PROJECT, program

PEERS = """resource "file" "peers" {{
  path    = "/etc/peers"
  content = join("", [for name, host in {hosts} : "${{host.address}} ${{name}}\\n"])
}}
"""
VARIANTS = {"without": "{ self = facts }", "with": "hosts({ group = facts.group })"}


def validate(strata: Path, project: Path, facts: Path) -> tuple[float, int]:
    """Returns the seconds, and the peak of memory in MiB."""
    command: list[str | Path] = ["/usr/bin/time", "-f", "%e %M", strata, "validate", project, "--facts", facts]
    seconds, kibibytes = subprocess.run(command, capture_output=True, text=True, check=True).stderr.split()[-2:]
    return float(seconds), int(kibibytes) // 1024


def lines_of_first_host(strata: Path, project: Path, facts: Path) -> int:
    command: list[str | Path] = [strata, "compile", project, "--facts", facts, "--node", "host0", "--out", "-"]
    return subprocess.run(command, capture_output=True, check=True).stdout.count(b" host")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--hosts", type=int, default=10_000)
    parser.add_argument("--group", type=int, default=100)
    parser.add_argument("--turns", type=int, default=5)
    options = parser.parse_args()
    strata = program()
    example = PROJECT / "examples/webhost"
    common = json.loads(subprocess.run([strata, "facts"], capture_output=True, check=True).stdout)
    common |= json.loads((example / "facts.json").read_text())
    with tempfile.TemporaryDirectory() as scratch:
        facts = Path(scratch, "facts")
        facts.mkdir()
        for at in range(options.hosts):
            own = {"group": f"group{at // options.group}", "address": f"10.0.{at // 250}.{at % 250}"}
            size = (facts / f"host{at}.json").write_text(json.dumps(common | own))
        print(f"{options.hosts} hosts with {size} bytes of facts, in groups of {options.group}")

        for name in ["webhost", "one file"]:
            projects = {variant: Path(scratch, name, variant) for variant in VARIANTS}
            for variant, project in projects.items():
                shutil.copytree(example, project, ignore=shutil.ignore_patterns("" if name == "webhost" else "*"))
                (project / "peers.hcl").write_text(PEERS.format(hosts=VARIANTS[variant]))
            lines = [lines_of_first_host(strata, project, facts) for project in projects.values()]
            assert lines[1] - lines[0] == options.group, lines

            turns = [[validate(strata, it, facts) for it in projects.values()] for _ in range(options.turns)]
            seconds = [statistics.median(turn[side][0] for turn in turns) for side in [0, 1]]
            for side, variant in enumerate(VARIANTS):
                print(f"{name}, {variant} the lists: {seconds[side]:.2f} s, {turns[0][side][1]} MiB")
            print(f"{name}: {seconds[1] / seconds[0]:.2f} times as long")


if __name__ == "__main__":
    main()
