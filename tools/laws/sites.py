#!/usr/bin/env python3
"""Law: a diff of a mixed repository mentions each changed file, and each site's answer equals its answer alone.

A case has several sites, each guessed or with its own site file, and files of other tools. Any of them may be inside
another. Each change writes a number that occurs nowhere else, so the output tells whether a file was compared.
Needs `strata` on PATH.
"""

import json
import random
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cases import attempt, check, commit, require, write

# A change replaces this number.
OLD = "1000"

SITES = {
    "hiera": {
        "hiera.yaml": "version: 5\nhierarchy: [{name: Common, path: common.yaml}]\n",
        "data/common.yaml": f"port: {OLD}\n",
        "facts/web1.yaml": "role: web\n",
        "manifests/site.pp": "notify { 'port': message => lookup('port') }\n",
    },
    "project": {
        "main.hcl": 'variable "workers" { type = number }\n'
        'resource "file" "app" {\n  path = "/etc/app"\n  content = "n = ${var.workers}"\n}\n',
        "layers/hierarchy.yaml": "layers: [{path: all.yaml}]\n",
        "layers/all.yaml": f"workers: {OLD}\n",
        "facts/app1.yaml": "role: app\n",
    },
    "stacks": {
        "network/main.tf": 'terraform {\n  backend "s3" {}\n}\nvariable "size" {}\noutput "size" { value = var.size }\n',
        "network/terraform.tfvars": f"size = {OLD}\n",
    },
    "settings": {
        "shop/values.yaml": "replicas: 1\n",
        "shop/values-live.yaml": f"replicas: {OLD}\n",
    },
}
KEYS = {"hiera": "port", "project": "workers", "stacks": "size", "settings": "replicas"}
SITE_FILES = {
    "hiera": '[site]\nconfig = "hiera.yaml"\nfacts = "facts"\n',
    "project": '[site]\ndata-hierarchy = "layers/hierarchy.yaml"\nfacts = "facts"\n',
    "stacks": '[[stack]]\ndirectory = "network"\n',
    "settings": '[[settings]]\nname = "live"\nfiles = ["shop/values.yaml", "shop/values-live.yaml"]\n',
}

FOREIGN_DATA = ["group_vars/all", "clusters/live/app.yaml", "nginx.conf.j2", "service.properties"]
FOREIGN_OTHER = ["scripts/run.sh", "package.json", "examples/app.yaml"]
EXEMPT = ["README.md", "picture.png", ".github/workflows/ci.yaml"]

COUNTS = ["hosts", "changed"]
LISTS = ["groups", "resources"]


@dataclass
class Site:
    kind: str
    # With a slash at its end, or empty for the top.
    directory: str
    has_site_file: bool

    def files(self) -> dict[str, str]:
        files = dict(SITES[self.kind])
        if self.has_site_file:
            files["strata.toml"] = SITE_FILES[self.kind]
        return {self.directory + name: text for name, text in files.items()}


def make_sites(rng: random.Random) -> list[Site]:
    guessed = rng.sample(["hiera", "stacks", "settings"], rng.randint(0, 3))
    sites = [Site(kind, "", has_site_file=False) for kind in guessed]
    for number in range(rng.randint(max(0, 2 - len(sites)), 3)):
        parent = rng.choice(["", "teams/", *(site.directory for site in sites)])
        sites.append(Site(rng.choice(sorted(SITES)), f"{parent}part{number}/", has_site_file=True))
    return sites


def diff(top: Path, files: dict[str, str], changes: dict[str, str]) -> tuple[int, Any]:
    for name, text in files.items():
        write(top / name, text)
    commit(top)
    for name in files.keys() & changes.keys():
        write(top / name, files[name].replace(OLD, changes[name]))
    result = attempt(top, "strata", "diff", "--format", "json")
    require(result.stdout, f"no result in {top}:\n{result.stderr}")
    return result.returncode, json.loads(result.stdout)


def answer(result: Any, site: str) -> list[Any]:
    """The groups of one site, without its name."""
    return [[{**group, "site": None} for group in result.get(field, []) if group["site"] == site] for field in LISTS]


def law(rng: random.Random, scratch: Path) -> list[str]:
    sites = make_sites(rng)
    files = {name: text for site in sites for name, text in site.files().items()}
    foreign = {}
    like_layers = set()
    for name in rng.sample(FOREIGN_DATA + FOREIGN_OTHER + EXEMPT, 5):
        path = rng.choice(["", "ops/", *(site.directory for site in sites)]) + name
        foreign[path] = name
        key = rng.choice(["number", KEYS[rng.choice(sites).kind]])
        files[path] = f"{key}: {OLD}\n"
        if name in FOREIGN_DATA and (key != "number" or name.startswith("group_vars")):
            like_layers.add(path)
    changeable = sorted(name for name, text in files.items() if OLD in text)
    changes = {name: str(7001 + at) for at, name in enumerate(rng.sample(changeable, rng.randint(1, 4)))}

    status, whole = diff(scratch / "whole", files, changes)
    require(len(whole.get("sites", [])) == len(sites), f"expected the sites {sites}")
    names = {(it["kind"], it["directory"] or ""): it["site"] for it in whole["sites"]}
    each_alone = []
    for at, site in enumerate(sites):
        result = answer(whole, names[site.kind, site.directory.rstrip("/")])
        _, alone = diff(scratch / f"alone{at}", site.files(), changes)
        require(result == answer(alone, alone["sites"][0]["site"]), f"{site} gives\n{result}\nbut alone\n{alone}")
        for name in site.files().keys() & changes.keys():
            require(changes[name] in json.dumps(result), f"{name} was not compared")
        each_alone.append(alone)
    for field in COUNTS:
        require(whole[field] == sum(alone[field] for alone in each_alone), f"`{field}` is not the sum")

    events = set()
    not_read = set(whole.get("not_read", []))
    not_compared = json.dumps(whole.get("not_compared"))
    require(not_read <= foreign.keys() & changes.keys(), f"some site reads one of {not_read}")
    for path in foreign.keys() & changes.keys():
        if foreign[path] in EXEMPT:
            require(path not in not_read, f"{path} needs no mention")
            events.add("exempt")
        else:
            require(path in not_read or path in not_compared, f"{path} is not mentioned")
            events.add("not read")

    named = tuple(site.directory for site in sites if site.has_site_file)
    is_doubted = bool(like_layers & not_read)
    # An inner tree cannot rule out that the Puppet code around it is one of its modules.
    is_doubted |= any(path in not_compared for path in foreign.keys() & changes.keys())
    expected = 4 if changes.keys() - foreign.keys() else 1 if is_doubted else 0
    require(status == expected, f"the status is {status} instead of {expected}")
    events.add(f"status {status}")
    if any(inner != outer and inner.startswith(outer) for inner in named for outer in named):
        events.add("nested")
    return sorted(events)


if __name__ == "__main__":
    check(law, ["exempt", "nested", "not read", "status 0", "status 1", "status 4"])
