#!/usr/bin/env python3
"""Law: `strata diff --to-plan` names each stack whose plan has a change, and under 5 % of the others.

Each case generates a repository, and applies all its stacks with OpenTofu. Then it tries some commits, each alone,
and plans every stack. Strata gets no option and no site file, so it must also find the stacks and their options.

Some repositories have layouts that Strata cannot guess. There it must name the directory of each stack that changes.
Others are trees of Terragrunt. Each commit to those is applied unit by unit, so a changed output reaches its readers.

First, it plants each error between stacks that `between.py` lists. `diff --fail-on errors` must stop them all.

Needs `strata`, git, `tofu` and `terragrunt` on PATH. Give it no network.
"""

import json
import os
import random
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import between
import irregular
import units
from cases import check, commit, require, run
from repositories import Stack, edit, generate

COMMITS_PER_CASE = 4
MOST_NEEDLESS = 0.05


@dataclass(frozen=True)
class Tofu:
    """Runs OpenTofu for one stack, and keeps its files out of the repository."""

    top: Path
    stack: Stack
    data: Path

    def run(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        environment = {**os.environ, "TF_DATA_DIR": str(self.data), "TF_WORKSPACE": self.stack.workspace or "default"}
        directory = self.top / self.stack.directory
        command = ["tofu", *arguments, "-no-color"]
        return subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True, check=False)

    def options(self) -> list[str]:
        files = [f"-var-file={file}" for file in self.stack.var_files]
        return ["-input=false", "-lock=false", f"-state={self.data}/state", *files]

    def apply(self) -> None:
        for result in self.run("get"), self.run("apply", "-auto-approve", *self.options()):
            require(result.returncode == 0, f"{self.stack}: {result.stderr}")

    def has_changes(self) -> bool:
        """A plan that fails counts too."""
        return self.run("plan", "-detailed-exitcode", *self.options()).returncode != 0


def named_by_strata(top: Path) -> set[Stack]:
    entries = json.loads(run(top, "strata", "diff", "--to-plan", "--format", "json"))
    return {Stack(entry["directory"], tuple(entry["var_files"]), entry["workspace"]) for entry in entries}


def law(rng: random.Random, scratch: Path) -> list[str]:
    top = scratch / "repository"
    kind = rng.choices(["usual", "irregular", "units"], [5, 3, 2])[0]
    if kind == "units":
        return law_of_units(rng, top, scratch)
    stacks = generate(rng, top, 6) if kind == "usual" else irregular.generate(rng, top)
    files = sorted(path for path in top.rglob("*") if path.is_file() and path.name != "atlantis.yaml")
    shared = [file for file in files if "modules" in file.parts or file.name == "common.tfvars"]
    commit(top)
    tofus = [Tofu(top, stack, scratch / str(at)) for at, stack in enumerate(stacks)]
    events = []
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        list(pool.map(Tofu.apply, tofus))
        for _ in range(COMMITS_PER_CASE):
            run(top, "git", "checkout", "--quiet", ".")
            chosen = {rng.choice(rng.choice([files, files, shared])) for _ in range(rng.randrange(1, 3))}
            story = ", ".join(f"{file.relative_to(top)}: {edit(rng, file)}" for file in sorted(chosen))
            changed = {
                stack for stack, differs in zip(stacks, pool.map(Tofu.has_changes, tofus), strict=True) if differs
            }
            named = named_by_strata(top)
            if kind == "irregular":
                missed = {it.directory for it in changed} - {it.directory for it in named}
                require(not missed, f"{story}; Strata misses {missed}")
                events += ["changed in an irregular layout"] * len(changed)
                continue
            require(changed <= named, f"{story}; Strata misses {changed - named}")
            require(named <= set(stacks), f"{story}; nobody plans {named - set(stacks)}")
            events += ["changed"] * len(changed)
            events += ["needless" if stack in named else "spared" for stack in stacks if stack not in changed]
    return events


def law_of_units(rng: random.Random, top: Path, scratch: Path) -> list[str]:
    planned = units.generate(rng, top, 2, 2, has_dependencies=True)
    files = sorted(path for path in top.rglob("*") if path.is_file())
    commit(top)
    states = scratch / "states"
    for unit in planned:
        units.bring_up_to_date(top, states, unit)
        require(not units.bring_up_to_date(top, states, unit), f"{unit} does not settle")
    shutil.copytree(states, scratch / "first")
    events = []
    for _ in range(COMMITS_PER_CASE):
        run(top, "git", "checkout", "--quiet", ".")
        shutil.copytree(scratch / "first", states, dirs_exist_ok=True)
        file = rng.choice(files)
        story = f"{file.relative_to(top)}: {edit(rng, file)}"
        named = {it.directory for it in named_by_strata(top)}
        changed = {it.directory for it in planned if units.bring_up_to_date(top, states, it)}
        require(changed <= named, f"{story}; Strata misses {changed - named}")
        events += ["changed unit"] * len(changed) + ["spared unit"] * (len(planned) - len(named))
    return events


if __name__ == "__main__":
    between.judge_all()
    counts = check(law, ["changed", "spared", "changed in an irregular layout", "changed unit", "spared unit"])
    if counts["needless"] > MOST_NEEDLESS * (counts["needless"] + counts["spared"]):
        sys.exit("Strata names too many stacks that do not change")
