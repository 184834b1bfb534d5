#!/usr/bin/env python3
"""Law: each path that `diff` prints leads to the same value in all other commands.

It changes some scalars of plain settings or of a Hiera tree. Each printed path then goes through `lookup`, `search`,
`test`, `diff --path`, `edit`, completion and the explorer. Needs `strata` and git on PATH.
"""

import json
import os
import random
import re
import shlex
import subprocess
import urllib.parse
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from cases import attempt, check, commit, require, run, write
from odd_data import KEYS, Maker, leaves, text

SITES = {
    "settings": {"strata.toml": '[[settings]]\nname = "live"\nfiles = ["data/live.yaml"]\n'},
    "hiera": {
        "strata.toml": '[site]\nconfig = "hiera.yaml"\ndialect = "puppet"\nfacts = "facts"\n',
        "hiera.yaml": "{version: 5, hierarchy: [{name: Live, path: live.yaml}]}\n",
        "facts/live.json": "{}\n",
    },
}
FILE = "data/live.yaml"


@contextmanager
def explorer(directory: Path) -> Iterator[str]:
    command = ["strata", "serve", "--listen", "127.0.0.1:0"]
    with subprocess.Popen(
        command, cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as server:
        try:
            urls = (found[0] for line in server.stdout or [] if (found := re.search(r"http://[0-9.:]+", line)))
            yield next(urls)
        finally:
            server.terminate()


def completions(directory: Path, start: str) -> list[str]:
    line = {"STRATA_COMPLETE": f"strata lookup {shlex.quote(start)}"}
    command = ["strata", "completions", "fish"]
    result = subprocess.run(command, cwd=directory, env=os.environ | line, capture_output=True, text=True, check=True)
    return [candidate.split("\t")[0] for candidate in result.stdout.splitlines()]


def follow(directory: Path, path: str, url: str) -> str:
    """Returns the value at a path, on which all commands must agree."""
    value = str(json.loads(run(directory, "strata", "lookup", path, "--node", "live")))
    before = (directory / FILE).read_text()
    line = next(number for number, own in enumerate(before.splitlines(), 1) if f'"{value}"' in own)

    found = json.loads(run(directory, "strata", "search", path, "--format", "json"))
    places = [match["location"] for match in found["values"]] + [at for key in found["keys"] for at in key["locations"]]
    require({"file": FILE, "line": line} in places, f"search does not find {path}: {found}")

    write(directory.parent / "test.yaml", text([{"name": "it", "expect": {path: value}}]))
    run(directory, "strata", "test", "../test.yaml")

    selected = attempt(directory, "strata", "diff", "--path", path)
    require(selected.returncode == 4 and f"~ {path}" in selected.stdout, f"--path {path} gives {selected}")
    require(re.findall(r"→ +\"(\w+)\"", selected.stdout) == [value], f"--path {path} gives {selected.stdout}")

    edited = run(directory, "strata", "edit", FILE, "set", path, '"other"', "--diff")
    changed_lines = [own[1:] for own in edited.splitlines()[2:] if own.startswith(("+", "-"))]
    old_line = before.splitlines()[line - 1]
    require(changed_lines == [old_line, old_line.replace(value, "other")], f"edit of {path} gives {edited}")

    require(path in completions(directory, path[:-1]), f"completion does not offer {path}")

    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"{url}/api/hosts/live/keys/{urllib.parse.quote(path, safe='')}") as answer:
        require(json.load(answer).get("value") == value, f"the explorer has another value at {path}")
    return value


def law(rng: random.Random, scratch: Path) -> list[str]:
    directory = scratch / "site"
    kind = rng.choice(list(SITES))
    for name, content in SITES[kind].items():
        write(directory / name, content)
    maker = Maker(rng, KEYS)
    data = maker.map(0)
    write(directory / FILE, text(data))
    commit(directory)

    places = list(leaves(data))
    new_values = []
    for outer, key in rng.sample(places, min(3, len(places))):
        outer[key] = maker.scalar()
        new_values.append(outer[key])
    write(directory / FILE, text(data))

    summary = attempt(directory, "strata", "diff", "--stat", "--data-only").stdout
    paths = re.findall(r"^ *~ (.*?)  +1 \w+$", summary, re.MULTILINE)
    with explorer(directory) as url:
        values = [follow(directory, path, url) for path in paths]
    require(sorted(values) == sorted(map(str, new_values)), f"the paths lead to {values}:\n{summary}")

    signs = {"quotes": "'", "member": "]", "escape": "\\"}
    return [kind, *(name for name, sign in signs.items() if any(sign in path for path in paths))]


if __name__ == "__main__":
    check(law, [*SITES, "quotes", "member"])
