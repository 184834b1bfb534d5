#!/usr/bin/env python3
"""Law: `strata edit` changes one local in a module of several files, or refuses. OpenTofu is the judge.

Needs `strata` and `tofu` on PATH. Run it without a network.
"""

import json
import os
import random
import subprocess
from pathlib import Path

from cases import attempt, check, require, write

NAMES = ["region", "zone", "size", "owner", "tier"]
FILES = ["main.tf", "network.tf", "extra.tofu", "made.tf.json"]


def console(module: Path, expression: str) -> object:
    line = f"jsonencode({expression})"
    environment = {**os.environ, "CHECKPOINT_DISABLE": "1", "TF_CLI_CONFIG_FILE": os.devnull}
    result = subprocess.run(
        ["tofu", "console"], cwd=module, input=line, env=environment, capture_output=True, text=True, check=False
    )
    require(result.returncode == 0 and "Error" not in result.stderr, result.stderr)
    return json.loads(json.loads(result.stdout))


def read(module: Path, names: list[str]) -> object:
    return console(module, "{" + ", ".join(f"{name} = local.{name}" for name in names) + "}")


def law(rng: random.Random, module: Path) -> list[str]:
    expected = {name: f"old {name}" for name in rng.sample(NAMES, 4)}
    homes = {name: rng.choice(FILES) for name in expected}
    for file in FILES:
        own = {name: value for name, value in expected.items() if homes[name] == file}
        lines = "".join(f'  {name} = "{value}"\n' for name, value in own.items())
        is_json = file.endswith(".json")
        write(module / file, json.dumps({"locals": own}) if is_json else f"locals {{\n{lines}}}\n")
    name, other = rng.sample(NAMES, 2)
    words = rng.choice(
        [
            ["set", f"locals.{name}", "new", "--string"],
            ["rm", f"locals.{name}"],
            ["mv", f"locals.{name}", f"locals.{other}"],
        ]
    )
    result = attempt(module, "strata", "edit", rng.choice([".", ".", "main.tf"]), *words)
    require(result.returncode in (0, 2, 3), result.stderr)
    if result.returncode == 0:
        old = expected.pop(name, "")
        expected.update({"set": {name: "new"}, "rm": {}, "mv": {other: old}}[words[0]])
    found = read(module, list(expected))
    require(found == expected, f"{words} gives {found}")
    return [words[0] if result.returncode == 0 else "refused" if result.returncode == 2 else "not found"]


if __name__ == "__main__":
    check(law, ["set", "rm", "mv", "refused"])
