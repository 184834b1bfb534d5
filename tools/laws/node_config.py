#!/usr/bin/env python3
"""Law: each environment that Strata finds in a directory of node-config has the values that node-config loads.

Needs `strata` and `node` on PATH, and the packages of conventions/package.json on NODE_PATH.
"""

import json
import random
from pathlib import Path

from cases import check, require, run, write

STEMS = ["default", "production", "test", "local", "local-production", "local-staging"]


def values(rng: random.Random, depth: int) -> dict[str, object]:
    result: dict[str, object] = {}
    for key in rng.sample("abcd", rng.randint(1, 3)):
        leaves: list[object] = [rng.randrange(1000), None, {}, list(range(rng.randint(0, 3)))]
        result[key] = values(rng, depth + 1) if depth < 2 and rng.random() < 0.6 else rng.choice(leaves)
    return result


def law(rng: random.Random, directory: Path) -> list[str]:
    write(directory / "package.json", '{"dependencies": {"config": "*"}}')
    write(directory / "config/custom-environment-variables.json", '{"a": "UNSET_VARIABLE"}')
    names = [f"{stem}.{extension}" for stem in STEMS for extension in ["json", "toml", "yaml", "yml"]]
    for name in sorted({"default.json", *rng.sample(names, 7)}):
        toml = f"[{rng.choice('abcd')}]\n{rng.choice('abcd')} = {rng.randrange(1000)}\n"
        write(directory / "config" / name, toml if name.endswith("toml") else json.dumps(values(rng, 0)))
    events = []
    for line in run(directory, "strata", "hosts").splitlines():
        name = line.split()[0]
        ours = json.loads(run(directory, "strata", "lookup", "--all", "--node", name, "--format", "json"))
        script = "console.log(JSON.stringify(require('config')))"
        theirs = json.loads(run(directory, "env", f"NODE_ENV={name}", "node", "-e", script))
        require(ours == theirs, f"{name} has {ours}, but {theirs} in node-config")
        events += [name, *["local"] * ("local." in line)]
    return events


if __name__ == "__main__":
    check(law, ["production", "staging", "local"])
