#!/usr/bin/env python3
"""Measures `strata merge` and a lookup over 500 environments, beside yq.

    benches/settings_speed.py [--turns 3]

The files look like the values of Helm charts, with comments, nested maps and lists of named maps. The repository has
100 charts with five environments each. For that, yq merges just one environment. The run fails if the results differ.
Needs Mike Farah's `yq`. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import itertools
import json
import random
import statistics
import subprocess
import sys
import tempfile
import textwrap
import time
from pathlib import Path

from catalog import row
from facts import program

YQ = ["yq", "eval-all", ". as $file ireduce ({}; . * $file)"]
ENVIRONMENTS = ["dev", "test", "staging", "live", "edge"]
SMALL_RUNS_PER_TURN = 30
# The time of yq grows with the square of a map's size. With all services in one, it needs over five minutes for 10 MB.
SERVICES_PER_TEAM = 100

SERVICE = """\
service{number}:
  # -- The number of pods, which the autoscaler may raise
  replicas: {replicas}
  image:
    repository: registry.example.com/team/service{number}
    tag: "{tag}"
  resources:
    requests: {{cpu: {cpu}m, memory: {memory}Mi}}
  tracing:
    enabled: true
    ratio: 0.{replicas}5
  env:
    - name: LOG_LEVEL
      value: info
    - name: UPSTREAM
      value: https://service{number}.example.com/v{replicas}
"""


def write_values(rng: random.Random, path: Path, services: list[int]) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("w") as file:
        for team, numbers in itertools.groupby(services, lambda number: number // SERVICES_PER_TEAM):
            file.write(f"team{team}:\n")
            for number in numbers:
                text = SERVICE.format(
                    number=number,
                    tag=f"{rng.getrandbits(32):08x}",
                    replicas=rng.randrange(1, 9),
                    cpu=rng.randrange(50, 500, 50),
                    memory=rng.randrange(64, 1024, 64),
                )
                file.write(textwrap.indent(text, "  "))


def write_layers(rng: random.Random, directory: Path, names: list[str], services: int) -> None:
    """The first file is the base, and each of the others overrides a quarter of it."""
    write_values(rng, directory / names[0], list(range(services)))
    for name in names[1:]:
        write_values(rng, directory / name, sorted(rng.sample(range(services), services // 4)))


def output(directory: Path, command: list[str]) -> bytes:
    return subprocess.run(command, cwd=directory, capture_output=True, check=True).stdout


def compare(task: str, directory: Path, commands: dict[str, list[str]], turns: int) -> None:
    """The programs take turns, so that both meet the same load."""
    times: dict[str, list[float]] = {name: [] for name in commands}
    for _ in range(turns):
        for name, command in commands.items():
            start = time.perf_counter()
            output(directory, command)
            times[name].append(time.perf_counter() - start)
    medians = {name: statistics.median(seconds) for name, seconds in times.items()}
    for name, median in medians.items():
        row(f"{name}, {task}", median * 1000, "ms")
    row("yq / Strata", medians["yq"] / medians["Strata"], "")


def measure_merge(strata: str, directory: Path, task: str, services: int, turns: int) -> None:
    files = ["default.yaml", "region.yaml", "live.yaml"]
    write_layers(random.Random(1), directory, files, services)
    print(f"{task}: {sum((directory / name).stat().st_size for name in files)} bytes")
    commands = {"Strata": [strata, "merge", *files], "yq": [*YQ, *files]}
    ours = output(directory, [*commands["Strata"], "--format", "json"])
    if json.loads(ours) != json.loads(output(directory, [*commands["yq"], "--output-format", "json"])):
        sys.exit(f"the results differ for {task}")
    compare(task, directory, commands, turns)


def measure_lookup(strata: str, directory: Path, turns: int) -> None:
    rng = random.Random(1)
    files = ["values.yaml", *(f"values-{name}.yaml" for name in ENVIRONMENTS)]
    for chart in range(100):
        write_layers(rng, directory / f"charts/chart{chart}", files, services=24)
    commands = {
        "Strata": [strata, "lookup", "team0.service3.replicas", "--hosts"],
        "yq": [*YQ, "charts/chart0/values.yaml", "charts/chart0/values-live.yaml"],
    }
    if len(json.loads(output(directory, [strata, "hosts", "--format", "json"]))) != 500:
        sys.exit("Strata does not find 500 environments")
    compare("environments", directory, commands, turns)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--turns", type=int, default=3, help="how often the programs take turns")
    turns = parser.parse_args().turns
    strata = str(program())
    with tempfile.TemporaryDirectory() as scratch:
        measure_merge(strata, Path(scratch, "small"), "small files", 4, turns * SMALL_RUNS_PER_TURN)
        measure_merge(strata, Path(scratch, "large"), "large files", 16_200, turns)
        measure_lookup(strata, Path(scratch, "charts"), turns * SMALL_RUNS_PER_TURN)


if __name__ == "__main__":
    main()
