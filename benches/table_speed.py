#!/usr/bin/env python3
"""Measures the table of `strata lookup --all --hosts` beside `strata lint` on the same site.

    benches/table_speed.py [--turns 3] [--hosts 10000]

The sites are 100 charts with five environments each, one chart with 500 environments, and a generated Hiera tree
with 5,000 keys. The table goes into a pipe, where it names every host. The run fails if it lacks a host or has no row.
Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import random
import re
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from catalog import row
from facts import program
from settings_speed import ENVIRONMENTS, write_layers, write_values

PROJECT = Path(__file__).resolve().parents[1]
TABLE = ["lookup", "--all", "--hosts"]


def seconds(command: list[str], directory: Path) -> float:
    start = time.perf_counter()
    subprocess.run(command, cwd=directory, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=False)
    return time.perf_counter() - start


def measure(strata: str, directory: Path, task: str, turns: int) -> None:
    hosts = subprocess.run([strata, "hosts"], cwd=directory, capture_output=True, check=True).stdout.count(b"\n")
    text = subprocess.run([strata, *TABLE], cwd=directory, capture_output=True, check=False).stdout
    headlines = re.findall(rb"(\d+) of \d+ values differ between (\d+)", text)
    if sum(int(count) for _, count in headlines) != hosts or any(rows == b"0" for rows, _ in headlines):
        sys.exit(f"the table of {task} is not whole")
    print(f"{task}: {sum(int(rows) for rows, _ in headlines)} rows in {len(text)} bytes")

    tables, lints = [], []
    for _ in range(turns):
        tables.append(seconds([strata, *TABLE], directory))
        lints.append(seconds([strata, "lint"], directory))
    row(f"table, {task}", statistics.median(tables) * 1000, "ms")
    row(f"lint, {task}", statistics.median(lints) * 1000, "ms")
    row("table / lint", statistics.median(tables) / statistics.median(lints), "")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--turns", type=int, default=3, help="how often the commands take turns")
    parser.add_argument("--hosts", type=int, default=10_000, help="the hosts of the Hiera tree")
    options = parser.parse_args()
    strata = str(program())
    rng = random.Random(1)
    with tempfile.TemporaryDirectory() as scratch:
        files = ["values.yaml", *(f"values-{name}.yaml" for name in ENVIRONMENTS)]
        for chart in range(100):
            write_layers(rng, Path(scratch, f"charts/chart{chart}"), files, services=24)
        measure(strata, Path(scratch, "charts"), "100 charts", options.turns)

        write_values(rng, Path(scratch, "chart/values.yaml"), list(range(24)))
        for number in range(500):
            write_values(rng, Path(scratch, f"chart/values-e{number}.yaml"), sorted(rng.sample(range(24), 6)))
        measure(strata, Path(scratch, "chart"), "one chart", options.turns)

        sizes = ["--hosts", str(options.hosts), "--keys", "5000", "--modules", "60", "--levels", "12", "--plant", "0"]
        generator = PROJECT / "tools/generated-sites/gen_site.py"
        subprocess.run([sys.executable, generator, f"{scratch}/hiera", "--seed", "1", *sizes], check=True)
        site = Path(scratch, "hiera/site")
        subprocess.run([sys.executable, PROJECT / "benches/generators/real_facts.py", site / "facts"], check=True)
        measure(strata, site, "Hiera", options.turns)


if __name__ == "__main__":
    main()
