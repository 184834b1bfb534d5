#!/usr/bin/env python3
"""Law: Puppet compiles the same catalogs before and after `strata lint --fix`.

Each site has a global layer and three environments. A key is set on random levels, with few different values, so
that many are redundant. Each environment reads it in one of the ways that Puppet has, or not at all.
Needs `strata` on PATH, and Ruby with Puppet. Run it without a network.
"""

import json
import random
import shutil
import subprocess
from pathlib import Path

from cases import attempt, check, require, run, write

ENVIRONMENTS = ["production", "testing", "kiosk"]
ROLES = {"web1": "web", "web2": "web", "db1": "db"}
CONFIG = """version: 5
hierarchy:
  - {name: Node, path: "nodes/%{trusted.certname}.yaml"}
  - {name: Role, path: "roles/%{facts.role}.yaml"}
  - {name: Common, path: common.yaml}
"""
LEVELS = ["nodes/web1", "nodes/db1", "roles/web", "roles/db", "common"]

# The expression that reads KEY, and the file of the module that it needs, with its content.
READERS = [
    ("lookup('KEY', undef, undef, [])", "", ""),
    ("lookup('KEY', undef, 'unique', [])", "", ""),
    ("hiera_array('KEY', [])", "", ""),
    ("epp('shop/KEY.epp')", "templates/KEY.epp", "<%= lookup('KEY', undef, undef, []) %>"),
    ("epp('shop/.KEY.epp')", "templates/.KEY.epp", "<%= lookup('KEY', undef, 'unique', []) %>"),
    ("epp('shop/.d/KEY.epp')", "templates/.d/KEY.epp", "<%= lookup('KEY', undef, undef, []) %>"),
    ("template('shop/KEY.orig')", "templates/KEY.orig", "<%= scope.call_function('hiera', ['KEY', []]) %>"),
    ("inline_epp(file('shop/KEY.txt'))", "files/KEY.txt", "<%= lookup('KEY', undef, 'unique', []) %>"),
    ("call('lookup', 'KEY', undef, undef, [])", "", ""),
    ("shop::KEY()", "functions/KEY.pp", "function shop::KEY() { lookup('KEY', undef, undef, []) }"),
]

PUPPET = subprocess.Popen(
    ["ruby", Path(__file__).with_name("catalogs.rb")], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
)


def write_data(rng: random.Random, directory: Path, keys: list[str], share: float) -> None:
    write(directory / "hiera.yaml", CONFIG)
    for level in LEVELS:
        lines = [f"{key}: [{rng.choice('aab')}]\n" for key in keys if rng.random() < share]
        write(directory / f"data/{level}.yaml", "".join(lines) or "{}\n")


def write_code(rng: random.Random, directory: Path, keys: list[str]) -> None:
    resources: list[str] = []
    for key in rng.sample(keys, len(keys) // 3):
        expression, path, content = (part.replace("KEY", key) for part in rng.choice(READERS))
        resources.append(f"  notify {{ 'n{len(resources)}': message => String({expression}) }}\n")
        if path:
            write(directory / "modules/shop" / path, content)
    write(directory / "manifests/site.pp", "include shop\n")
    write(directory / "modules/shop/manifests/init.pp", "class shop {\n" + "".join(resources) + "}\n")


def catalogs(site: Path) -> dict[tuple[str, str], str]:
    assert PUPPET.stdin and PUPPET.stdout
    found = {}
    for environment in ENVIRONMENTS:
        for host, role in ROLES.items():
            request = {"site": str(site), "environment": environment, "host": host, "facts": {"role": role}}
            print(json.dumps(request), file=PUPPET.stdin, flush=True)
            found[environment, host] = PUPPET.stdout.readline()
            require('"resources"' in found[environment, host], f"{request}: {found[environment, host]}")
    return found


def size(directory: Path) -> int:
    return sum(len(path.read_text()) for path in directory.glob("**/*.yaml"))


def law(rng: random.Random, scratch: Path) -> list[str]:
    before, after = scratch / "before", scratch / "after"
    keys = [f"key_{letter}{letter}{letter}" for letter in "abcdefghijklmnopqrstuvwx"]
    write_data(rng, before, keys, 0.15)
    for environment in ENVIRONMENTS:
        write_data(rng, before / "environments" / environment, keys, 0.5)
        write_code(rng, before / "environments" / environment, keys)
    for host, role in ROLES.items():
        write(before / f"facts/{host}.yaml", f"role: {role}\n")
    shutil.copytree(before, after)
    # The export of a host can be missing, or lack the facts that matter.
    match rng.randrange(3):
        case 0:
            (after / "facts/db1.yaml").unlink()
        case 1:
            write(after / "facts/web1.yaml", "ssh: connection refused\n")
    run(after, "strata", "init")
    for environment in rng.sample(ENVIRONMENTS, 2):
        result = attempt(after, "strata", "lint", "--fix", "--environment", environment)
        require(result.returncode in (0, 4), result.stderr)

    old, new = catalogs(before), catalogs(after)
    for name, catalog in old.items():
        require(new[name] == catalog, f"the catalog of {name} changes:\n{catalog}{new[name]}")
    return [f"fixes in {part}" for part in ("data", "environments") if size(after / part) < size(before / part)]


if __name__ == "__main__":
    check(law, ["fixes in data", "fixes in environments"])
