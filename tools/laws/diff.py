#!/usr/bin/env python3
"""Law: if a host's data differs between two revisions, `strata diff` names the host or says what it did not compare.

The judge is a checkout of each revision by git itself, with `strata lookup --all` for each host. The site has
data in plain files, behind a link, under a filter, in a submodule and in a module. Needs `strata` and git on PATH.
"""

import json
import os
import random
import shutil
from collections.abc import Callable
from pathlib import Path

from cases import attempt, check, commit, require, run, write

HOSTS = {"web1": "web", "web2": "web", "db1": "db"}
CONFIG = """version: 5
hierarchy:
  - {name: Node, path: "nodes/%{trusted.certname}.yaml"}
  - {name: Locked, path: locked.yaml}
  - {name: Role, path: "roles/%{facts.role}.yaml"}
  - {name: Shared, path: shared/all.yaml}
  - {name: Common, path: common.yaml}
"""
KEYS = ["one", "two", "three", "shop::four"]
PLAIN = ["data/nodes/web1.yaml", "data/nodes/db1.yaml", "data/roles/web.yaml", "data/common.yaml", "notes/db.yaml"]
SETTINGS = {
    "protocol.file.allow": "always",
    "filter.lock.clean": "base64",
    "filter.lock.smudge": "base64 -d",
}


def data(rng: random.Random, prefix: str = "") -> str:
    return "".join(f"{key}: {prefix}{rng.randrange(3)}\n" for key in rng.sample(KEYS, 2))


def create(rng: random.Random, scratch: Path) -> Path:
    shared, site = scratch / "shared", scratch / "site"
    write(shared / "all.yaml", data(rng))
    commit(shared)
    write(site / "hiera.yaml", CONFIG)
    for path in PLAIN:
        write(site / path, data(rng))
    (site / "data/roles/db.yaml").symlink_to("../../notes/db.yaml")
    write(site / "data/locked.yaml", f"one: planted{rng.randrange(3)}\n")
    write(site / ".gitattributes", "locked.yaml filter=lock\n")
    write(site / "modules/shop/hiera.yaml", "version: 5\nhierarchy: [{name: Defaults, path: all.yaml}]\n")
    write(site / "modules/shop/data/all.yaml", "shop::five: 0\n")
    for host, role in HOSTS.items():
        write(site / f"facts/{host}.yaml", f"role: {role}\n")
    run(site, "git", "init", "--quiet")
    run(site, "git", "submodule", "--quiet", "add", str(shared), "data/shared")
    commit(site)
    return site


def change(rng: random.Random, site: Path) -> None:
    """Makes one change that git can record."""
    path = site / rng.choice(PLAIN)

    def link(name: Path, target: str) -> None:
        name.unlink(missing_ok=True)
        name.symlink_to(os.path.relpath(site / target, name.parent))

    def replace(text: str) -> None:
        path.unlink(missing_ok=True)
        write(path, text)

    def move_submodule() -> None:
        write(site / "data/shared/all.yaml", data(rng))
        commit(site / "data/shared")
        run(site / "data/shared", "git", "push", "--quiet", "origin", "+HEAD:refs/heads/next")

    changes: list[Callable[[], object]] = [
        lambda: replace(data(rng)),
        lambda: replace("one:1\n"),
        lambda: path.unlink(missing_ok=True),
        lambda: path.exists() and path.rename(path.with_name("web2.yaml")),
        lambda: path.exists() and path.rename(path.with_suffix(".yml")),
        lambda: link(site / "data/roles/db.yaml", "data/roles/web.yaml"),
        lambda: link(site / "data/nodes/web2.yaml", "notes/db.yaml"),
        lambda: write(site / "data/locked.yaml", data(rng, "planted")),
        lambda: write(site / "modules/shop/data/all.yaml", f"shop::five: {rng.randrange(3)}\n"),
        lambda: write(site / "hiera.yaml", CONFIG.replace(rng.choice(["nodes/", "roles/", "shared/"]), "other/")),
        move_submodule,
    ]
    rng.choice(changes)()


def values(site: Path, revision: str, copy: Path) -> dict[str, str]:
    run(site, "git", "clone", "--quiet", "--no-checkout", ".", str(copy))
    run(copy, "git", "checkout", "--quiet", revision)
    run(copy, "git", "submodule", "--quiet", "update", "--init")
    lookup = ["strata", "lookup", "--all", "--format", "json", "--facts", "facts", "--node"]
    return {host: json.dumps(json.loads(run(copy, *lookup, host)), sort_keys=True) for host in HOSTS}


def law(rng: random.Random, scratch: Path) -> list[str]:
    site = create(rng, scratch)
    for _ in range(rng.randint(1, 2)):
        change(rng, site)
    diff = ["strata", "diff", "--format", "json"]
    results = {"working tree": attempt(site, *diff)}
    run(site, "git", "add", "--all")
    results["index"] = attempt(site, *diff, "--staged")
    commit(site)
    old, new = values(site, "HEAD^", scratch / "old"), values(site, "HEAD", scratch / "new")
    expected = {host for host in HOSTS if old[host] != new[host]}

    # The disk must not matter for two commits.
    match rng.randrange(4):
        case 0:
            change(rng, site)
        case 1:
            run(site, "git", "sparse-checkout", "set", "--no-cone", "/*", "!/data/roles/", "!/data/locked.yaml")
            results["sparse"] = attempt(site, *diff, "HEAD^")
        case 2:
            shutil.rmtree(site / "data/shared")
            (site / "data/shared").mkdir()
    results["commits"] = attempt(site, *diff, "HEAD^", "HEAD")

    events = []
    for name, result in results.items():
        output = f"{name}: {result.stdout}{result.stderr}"
        require(result.stdout and "planted" not in output, output)
        found = json.loads(result.stdout)
        if "not_compared" in found:
            require(result.returncode != 0, output)
            events.append("not compared")
        else:
            hosts = {host for group in found["groups"] for host in group["hosts"]}
            require(hosts == expected, f"expected {expected} from {output}")
            require(result.returncode == (4 if expected else 1 if "not_read" in found else 0), output)
            events.append("changes" if expected else "no changes")
    return events


if __name__ == "__main__":
    os.environ["GIT_CONFIG_COUNT"] = str(len(SETTINGS))
    for number, (key, value) in enumerate(SETTINGS.items()):
        os.environ[f"GIT_CONFIG_KEY_{number}"] = key
        os.environ[f"GIT_CONFIG_VALUE_{number}"] = value
    check(law, ["changes", "no changes", "not compared"])
