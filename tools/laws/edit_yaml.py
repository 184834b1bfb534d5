#!/usr/bin/env python3
"""Law: `strata edit` changes one thing in YAML with anchors and merge keys, or refuses. Ruby's Psych is the judge.

Each scalar in a file is different, so a value tells where it is written, however many aliases repeat it. After an
edit, the only values that may be gone from any path are those that were at the edited path.
Needs `strata` on PATH, and Ruby.
"""

import json
import random
import re
import subprocess
from pathlib import Path

from cases import attempt, check, require, write

NAMES = ["a", "b", "c", "d"]
READER = "$stdout.sync = true; $stdin.each_line { puts JSON.generate(YAML.load(JSON.parse(_1), aliases: true)) }"
PSYCH = subprocess.Popen(
    ["ruby", "-rjson", "-ryaml", "-e", READER], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
)

Leaves = dict[tuple[str, ...], object]


class Writer:
    def __init__(self, rng: random.Random) -> None:
        self.rng = rng
        self.count = 0
        # Whether each anchor is on a map. A name can be used again.
        self.anchors: dict[str, bool] = {}

    def unique(self, prefix: str) -> str:
        self.count += 1
        return f"{prefix}{self.count}"

    def comment(self) -> str:
        return f" # {self.unique('note')}" if self.rng.random() < 0.25 else ""

    def map(self, depth: int) -> list[str]:
        names = self.rng.sample(NAMES, self.rng.randint(1, 4 - depth))
        if depth > 0 and self.rng.random() < 0.6:
            names.insert(self.rng.choice([0, 0, len(names)]), "<<")
        return [line for name in names for line in self.entry(name, depth)]

    def entry(self, name: str, depth: int) -> list[str]:
        if name == "<<":
            maps = [f"*{anchor}" for anchor, is_map in self.anchors.items() if is_map]
            chosen = self.rng.sample(maps, min(len(maps), self.rng.randint(1, 2)))
            return [f"<<: {chosen[0]}" if len(chosen) == 1 else f"<<: [{', '.join(chosen)}]"] if chosen else []
        if self.anchors and self.rng.random() < 0.15:
            return [f"{name}: *{self.rng.choice(list(self.anchors))}{self.comment()}"]
        anchor = self.rng.choice(["p", "q", "r", "", ""]) if depth < 2 else ""
        is_map = depth < 2 and self.rng.random() < 0.8 - 0.3 * depth
        # An alias inside its own anchor would be a loop.
        self.anchors.pop(anchor, None)
        head = f"{name}: &{anchor}" if anchor else f"{name}:"
        if is_map:
            inner = ["  " + line for line in self.map(depth + 1)]
            lines = [head + self.comment(), *inner]
        else:
            inner = []
            lines = [f"{head} {self.unique('v')}{self.comment()}"]
        if anchor and not any(f"&{anchor}" in line for line in inner):
            self.anchors[anchor] = is_map
        return lines


def leaves(value: object, path: tuple[str, ...] = ()) -> Leaves:
    if not isinstance(value, dict):
        return {path: value}
    return {key: leaf for name, inner in value.items() for key, leaf in leaves(inner, (*path, name)).items()}


def read(text: str) -> Leaves:
    assert PSYCH.stdin and PSYCH.stdout
    print(json.dumps(text), file=PSYCH.stdin, flush=True)
    answer = PSYCH.stdout.readline()
    require(answer, f"Psych cannot read\n{text}")
    return leaves(json.loads(answer))


def below(found: Leaves, path: tuple[str, ...]) -> Leaves:
    return {key[len(path) :]: value for key, value in found.items() if key[: len(path)] == path}


def law(rng: random.Random, scratch: Path) -> list[str]:
    text = "\n".join(Writer(rng).map(0)) + "\n"
    old = read(text)
    events = []
    for action in ["set", "set", "rm", "mv", "mv"]:
        places = [path[: rng.randint(1, len(path))] for path in rng.choices(list(old), k=2)]
        new_place = (*places[1][:-1], *rng.choices(NAMES, k=rng.randint(1, 2)))
        path = rng.choice([places[0], new_place]) if action == "set" else places[0]
        words = [action, ".".join(path), *{"set": ["new"], "rm": [], "mv": [".".join(new_place)]}[action]]
        write(scratch / "a.yaml", text)
        result = attempt(scratch, "strata", "edit", "a.yaml", *words)
        edited = (scratch / "a.yaml").read_text()
        story = f"{words} on\n{text}gives\n{edited}{result.stderr}"
        if result.returncode != 0:
            require(result.returncode in (2, 3) and edited == text, story)
            events.append("refused" if result.returncode == 2 else "not found")
            continue
        if "[edit-overridden]" in result.stderr:
            events.append("warned")
            continue
        new = read(edited)
        named = set(below(old, path).values())
        for key, value in old.items():
            require(value in named or new.get(key) == value, f"{key} changes: {story}")
        if action == "set":
            require(new.get(path) == "new", story)
        if action == "mv":
            require(below(new, new_place) == below(old, path), story)
            require(sorted(re.findall("#.*", edited)) == sorted(re.findall("#.*", text)), story)
        events.append(action)
    return events


if __name__ == "__main__":
    check(law, ["set", "rm", "mv", "refused"])
