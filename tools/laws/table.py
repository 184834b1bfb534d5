#!/usr/bin/env python3
"""Law: each cell of `lookup --all --hosts` is what that host's own lookup gives, and the table misses no difference.

Hosts override parts of a base, in plain settings, a Hiera tree, a CCM document or stacks. Two hosts whose values differ anywhere must differ in some row.
Needs `strata` on PATH.
"""

import copy
import csv
import itertools
import json
import random
from pathlib import Path

from cases import attempt, check, require, run, write
from odd_data import KEYS, Data, Maker, text

HOSTS = ["dev", "live", "test"]
ROOTS = ["a", "b", "c"]
MISSING = "(missing)"


def varied(maker: Maker, value: object) -> object:
    """Changes a few parts of a value, or none."""
    rng = maker.rng
    if rng.random() < 0.08:
        return rng.choice([maker.value(2), None, {}, []])
    if isinstance(value, dict):
        return {key: varied(maker, inner) for key, inner in value.items() if rng.random() < 0.9}
    if isinstance(value, list):
        members = [varied(maker, member) for member in value if rng.random() < 0.9]
        return members[::-1] if rng.random() < 0.2 else members
    return value


def files_of(kind: str, base: Data, own: dict[str, Data]) -> dict[str, str]:
    facts = {f"facts/{host}.json": text({"stage": host}) for host in HOSTS}
    layers = {"data/base.yaml": text(base)} | {f"data/of/{host}.yaml": text(own[host]) for host in HOSTS}
    if kind == "settings":
        return layers | {"strata.toml": '[[settings]]\nfiles = ["data/base.yaml", "data/of/{environment}.yaml"]\n'}
    if kind == "hiera":
        levels = [{"name": "Own", "path": "of/%{facts.stage}.yaml"}, {"name": "Base", "path": "base.yaml"}]
        options = text(base | {"lookup_options": {"a": {"merge": "deep"}}})
        config = {"hiera.yaml": text({"version": 5, "hierarchy": levels}), "data/base.yaml": options}
        return facts | layers | config | {"strata.toml": '[site]\nconfig = "hiera.yaml"\nfacts = "facts"\n'}
    if kind == "document":
        hierarchy = {"order": ["stage:${ lookup('facts.stage') }"], "merge": "deep"}
        document = {"hierarchy": hierarchy, "data": base, "overrides": {f"stage:{host}": own[host] for host in HOSTS}}
        return facts | {"site.yaml": text(document), "strata.toml": '[site]\ndocument = "site.yaml"\nfacts = "facts"\n'}
    variables = "".join(f'variable "{name}" {{\n  type = any\n}}\n' for name in ROOTS)
    stacks = "".join(
        f'[[stack]]\nname = "{host}"\ndirectory = "."\nvar-files = ["{host}.tfvars.json"]\n' for host in HOSTS
    )
    values = {f"{host}.tfvars.json": text(own[host]) for host in HOSTS}
    return values | {"main.tf": variables, "terraform.tfvars.json": text(base), "strata.toml": stacks}


def own_result(directory: Path, host: str, path: str) -> object:
    result = attempt(directory, "strata", "lookup", path, "--node", host)
    require(result.returncode in (0, 3), f"{path} fails for {host}: {result.stderr}")
    return json.loads(result.stdout) if result.returncode == 0 else MISSING


def law(rng: random.Random, directory: Path) -> list[str]:
    kind = rng.choice(["settings", "hiera", "document", "stacks"])
    maker = Maker(rng, rng.sample(KEYS, 4))
    base: Data = {name: maker.value(1) for name in ROOTS}
    own = {host: {name: varied(maker, base[name]) for name in ROOTS if rng.random() < 0.6} for host in HOSTS}
    if rng.random() < 0.3:
        own["test"] = copy.deepcopy(own["dev"])
    for name, content in files_of(kind, base, own).items():
        write(directory / name, content)

    command = ["strata", "lookup", "--all", "--hosts", "--node", "*", "--format"]
    [table] = json.loads(run(directory, *command, "json"))["tables"]
    cells: dict[str, list[object]] = {host: [] for host in HOSTS}
    for row in table["rows"]:
        for cell in row["values"]:
            for host in cell["hosts"]:
                shown = cell.get("value", MISSING)
                require(shown == own_result(directory, host, row["path"]), f"{host} has no {shown} at {row['path']}")
                cells[host].append(shown)
        require(any(cells[host][-1] != cells["dev"][-1] for host in HOSTS), f"{row['path']} does not differ")

    whole = {host: json.loads(run(directory, "strata", "lookup", "--all", "--node", host)) for host in HOSTS}
    for one, other in itertools.combinations(HOSTS, 2):
        require(
            (whole[one] == whole[other]) == (cells[one] == cells[other]), f"the rows hide how {one} and {other} differ"
        )
        is_shared = any(one in column and other in column for column in table["columns"])
        require(not is_shared or whole[one] == whole[other], f"{one} and {other} share a column")

    lines = list(csv.reader(run(directory, *command, "csv").splitlines()))
    require(lines[0][1:] == [", ".join(column) for column in table["columns"]], f"the CSV has the columns {lines[0]}")
    require(len(lines) == len(table["rows"]) + 1, "the CSV has other rows")

    events = [kind]
    events += ["shared column"] * (len(table["columns"]) < len(HOSTS))
    events += ["member"] * any(row["path"].count("]") for row in table["rows"])
    events += ["missing"] * any(MISSING in column for column in cells.values())
    return events


if __name__ == "__main__":
    check(law, ["settings", "hiera", "document", "stacks", "shared column", "member", "missing"])
