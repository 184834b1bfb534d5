#!/usr/bin/env python3
"""Law: patterns with several variables give each environment its files, and a diff names exactly those that change.

A case chooses the values of the variables first, and writes the files for them. So it knows the environments without
matching any pattern. It then edits, adds, removes and renames files. Needs `strata` and `git` on PATH.
"""

import itertools
import json
import random
from pathlib import Path

from cases import attempt, check, commit, require, run, write

VALUES = {"cluster": ["eu", "us-east"], "hub": ["shop", "blog.v2", "é"], "stage": ["live", "test"]}
LAYOUTS = [
    ["clusters/{cluster}/common.yaml", "clusters/{cluster}/{hub}.yaml", "clusters/{cluster}/{hub}.secret.yaml"],
    ["hubs/{hub}.yaml", "{cluster}/all.yaml", "{cluster}/hubs/{hub}/values.yaml"],
    ["stages/{stage}.yaml", "clusters/{cluster}.yaml"],
    ["values/{cluster}-{stage}.yaml", "hubs/{hub}/{hub}-{stage}.yaml"],
    ["{stage}/all.yaml", "{stage}/{cluster}/all.yaml", "{stage}/{cluster}/{hub}.yaml", "tuning/{hub}.yaml"],
]

Binding = frozenset[tuple[str, str]]


def variables_of(patterns: list[str]) -> list[str]:
    """Lists them in the order of their first use."""
    text = " ".join(patterns)
    return sorted((name for name in VALUES if f"{{{name}}}" in text), key=lambda name: text.index(f"{{{name}}}"))


def possible_files(pattern: str) -> dict[str, Binding]:
    names = variables_of([pattern])
    bindings = [dict(zip(names, values, strict=True)) for values in itertools.product(*map(VALUES.__getitem__, names))]
    return {pattern.format(**binding): frozenset(binding.items()) for binding in bindings}


def environments(patterns: list[str], files: dict[str, dict[str, int]]) -> dict[str, tuple[Binding, list[str]]]:
    """Tries every combination of the values."""
    existing = [
        (path, binding) for pattern in patterns for path, binding in possible_files(pattern).items() if path in files
    ]
    of_files = {binding for _, binding in existing if binding}
    shapes = {frozenset(dict(binding)) for binding in of_files}
    widest = [shape for shape in shapes if not any(shape < other for other in shapes)]
    names = sorted(set().union(*shapes))
    candidates = set(of_files)
    for values in itertools.product(*map(VALUES.__getitem__, names)):
        whole = frozenset(zip(names, values, strict=True))
        if whole and all(frozenset(pair for pair in whole if pair[0] in shape) in of_files for shape in widest):
            candidates.add(whole)

    found = {}
    for binding in candidates:
        if not any(binding < other for other in candidates):
            name = ":".join(dict(binding)[variable] for variable in variables_of(patterns) if variable in dict(binding))
            found[name] = (binding, [path for path, part in existing if part <= binding])
    return found


def merged(paths: list[str], files: dict[str, dict[str, int]]) -> dict[str, int]:
    return {key: value for path in paths for key, value in files[path].items()}


def random_values(rng: random.Random) -> dict[str, int]:
    return {key: rng.randrange(1000) for key in rng.sample("abcd", 2)}


def law(rng: random.Random, scratch: Path) -> list[str]:
    patterns = rng.choice([[], ["base.yaml"]]) + rng.choice(LAYOUTS)
    optional = [path for pattern in patterns if "{" in pattern for path in possible_files(pattern)]
    old = {path: random_values(rng) for path in rng.sample(optional, max(3, len(optional) // 2))}
    if "base.yaml" in patterns:
        old["base.yaml"] = random_values(rng)
    for path, values in old.items():
        write(scratch / path, json.dumps(values))
    write(scratch / "strata.toml", f"[[settings]]\nfiles = {json.dumps(patterns)}\n")
    commit(scratch)

    before = environments(patterns, old)
    found = {}
    for host in json.loads(run(scratch, "strata", "hosts", "--format", "json")):
        paths = host["facts"].pop("facts.files")
        facts = frozenset((name.removeprefix("facts."), value) for name, value in host["facts"].items() if value)
        found[host["name"]] = (facts, paths)
    require(found == before, f"Strata finds\n{found}\nbut there are\n{before}")

    new = dict(old)
    action = rng.choice(["edit", "add", "remove", "rename"])
    present = rng.choice([path for path in optional if path in old])
    absent = rng.choice([path for path in optional if path not in old])
    if action == "edit":
        new[rng.choice(list(old))] = random_values(rng)
    if action in ("add", "rename"):
        new[absent] = old[present]
    if action in ("remove", "rename"):
        del new[present]
        (scratch / present).unlink()
    for path, values in new.items():
        write(scratch / path, json.dumps(values))

    after = environments(patterns, new)
    changed = set()
    for name in before.keys() | after.keys():
        if name in before and name in after:
            if merged(before[name][1], old) != merged(after[name][1], new):
                changed.add(name)
        elif not all(path in old and path in new for path in (before.get(name) or after[name])[1]):
            changed.add(name)
    result = attempt(scratch, "strata", "diff", "--format", "json")
    named = {host for group in json.loads(result.stdout)["groups"] for host in group["hosts"]}
    story = f"{action}: {changed} change, but the diff says\n{result.stdout}{result.stderr}"
    require(named >= changed and result.returncode == (4 if named else 0), story)
    # An environment that only one side has may also change with the files that it shares.
    require(named - changed <= before.keys() ^ after.keys(), story)

    is_partial = any(len(binding) < len(variables_of(patterns)) for binding, _ in before.values())
    return [action, *(["partial"] if is_partial else [])]


if __name__ == "__main__":
    check(law, ["add", "edit", "partial", "remove", "rename"])
