#!/usr/bin/env python3
"""Runs typical commands on generated input, for the profile of `cargo xtask dist --train`.

    benches/train.py [--check]

The compiler optimizes code that never runs here for size, so add a command when you add a slow path.
An unexpected status fails the run. `--check` only looks for what it needs: git, and the modules in the README.md of
tools/laws/real-modules. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import json
import random
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import ansible_speed
import commits
import facts
import host_lists
import settings_speed
import shapes
from catalog import SITE
from facts import PROJECT, commit, program

sys.path.append(str(PROJECT / "tools/laws"))
import repositories  # noqa: E402
import units  # noqa: E402

MODULES = Path("/usr/share/puppet/modules")
GENERATORS = PROJECT / "benches/generators"
# A diff and a lint have the status 4 if they find something.
STATUSES = {0, 4}


@dataclass
class Project:
    strata: Path
    top: Path

    def run(self, *commands: str) -> None:
        for command in commands:
            result = subprocess.run([self.strata, *command.split()], cwd=self.top, capture_output=True, check=False)
            if result.returncode not in STATUSES:
                sys.exit(f"strata {command}: status {result.returncode}\n{result.stderr.decode()}")

    def edit(self, file: str, old: str, new: str) -> None:
        path = self.top / file
        path.write_text(path.read_text().replace(old, new))


def real_modules(site: Project) -> None:
    shutil.copytree(SITE, site.top, dirs_exist_ok=True)
    commit(site.top)
    site.run("lint --catalogs", "catalog --node dev1.ams.example.com --format json")
    commits.write_facts(site.top / "many", 150)
    site.run("catalog --node * --facts many")
    for edit in commits.COMMON, commits.CODE:
        site.edit(*edit)
        site.run("diff --facts many")


def slow_shapes(all_shapes: Project) -> None:
    subprocess.run([sys.executable, GENERATORS / "gen_shapes.py", all_shapes.top], check=True)
    for repository in all_shapes.top.iterdir():
        commit(repository)
        Project(all_shapes.strata, repository).run("lint")
    for edit in shapes.EDITS:
        edit.measure(all_shapes.strata, all_shapes.top)
    shapes.hover(all_shapes.strata, all_shapes.top)


def hiera_data(work: Project) -> None:
    site = Project(work.strata, facts.generate(work.top, 1000))
    site.run("lint", "diff --data-only", "diff --data-only --format json", "lookup --all --hosts")
    site.run("lookup profile::base::packages --hosts --facts ../inventory.json", "search keep_days")


def settings(charts: Project) -> None:
    rng = random.Random(1)
    files = ["values.yaml", "values-test.yaml", "values-live.yaml"]
    for chart in range(30):
        settings_speed.write_layers(rng, charts.top / f"charts/chart{chart}", files, services=100)
    charts.run("lint", "lookup --all --hosts")
    first = Project(charts.strata, charts.top / "charts/chart0")
    first.run(f"merge {' '.join(files)}", f"merge {' '.join(files)} --format json")


def stacks(repository: Project) -> None:
    repositories.generate(random.Random(1), repository.top, 100)
    commit(repository.top)
    repository.edit("modules/servers/main.tf", "max(var.size, 30)", "max(var.size, 35)")
    repository.run("diff", "diff --fail-on errors --format markdown", "lint")
    subprocess.run(
        [sys.executable, GENERATORS / "gen_hcl.py", "mixed", "1M", "-o", repository.top / "a.tf"], check=True
    )
    repository.run("fmt")


def terragrunt(repository: Project) -> None:
    units.generate(random.Random(1), repository.top, 10, 20, True)
    commit(repository.top)
    repository.edit("common.yaml", "has_backup: false", "has_backup: true")
    repository.run("diff", "diff --fail-on errors --format json")


def ansible(repository: Project) -> None:
    ansible_speed.generate(repository.top, 300)
    repository.run("lookup --all --hosts --format json", "diff", "lint")


def layered(project: Project) -> None:
    shutil.copytree(PROJECT / "examples/webstack", project.top, dirs_exist_ok=True)
    (project.top / "peers.hcl").write_text(host_lists.PEERS.format(hosts=host_lists.VARIANTS["with"]))
    original = json.loads((project.top / "facts/web1.json").read_text())
    (project.top / "many").mkdir()
    for at in range(1000):
        own = {"group": f"group{at // 20}", "address": f"10.0.{at // 250}.{at % 250}"}
        (project.top / f"many/host{at}.json").write_text(json.dumps(original | own))
    options = ". --facts many --data-hierarchy layers/hierarchy.yaml"
    project.run(f"validate {options}", f"compile {options} --out-dir bundles")


WORKLOADS: list[Callable[[Project], None]] = [
    real_modules,
    slow_shapes,
    hiera_data,
    settings,
    stacks,
    terragrunt,
    ansible,
    layered,
]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--check", action="store_true", help="run nothing")
    options = parser.parse_args()
    if not shutil.which("git") or not (MODULES / "apache").is_dir():
        sys.exit(f"install git, and the modules that {SITE / 'README.md'} names")
    if options.check:
        return
    strata = program()
    for workload in WORKLOADS:
        print(f"training: {workload.__name__}", file=sys.stderr, flush=True)
        with tempfile.TemporaryDirectory() as scratch:
            workload(Project(strata, Path(scratch).resolve()))


if __name__ == "__main__":
    main()
