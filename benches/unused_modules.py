#!/usr/bin/env python3
"""Measures what modules that a host does not use add to the time of `strata catalog`.

    benches/unused_modules.py [--modules /usr/share/puppet/modules] [--count 47] [--turns 40]

It compiles two small hosts, alone and beside real modules. If the directory has too few, it copies them under further names.
Each figure is the least CPU time of a whole process. The run fails if the modules change a catalog, or if one shows its secret.
Needs Unix. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import shutil
import sys
import tempfile
from pathlib import Path

from catalog import measure, row
from facts import program

SITE = {
    "hiera.yaml": "version: 5\n",
    "facts.json": '{"kernel": "Linux"}',
    "data/common.yaml": "app::port: 80\napp::login: orchid\n",
    "site/app/manifests/init.pp": 'class app ($port, $login) { notify { "${port}": message => $login } }',
    "site/other/manifests/init.pp": "class other { notice(Sensitive(lookup('app::login'))) }",
    "manifests/site.pp": "node 'plain' { notify { 'hello': } }\nnode 'keys' { include app }",
}
HOSTS = {"plain": "Without lookups", "keys": "With lookups"}


def copy_modules(source: Path, target: Path, count: int) -> None:
    modules = sorted(path for path in source.iterdir() if path.is_dir())
    if not modules:
        sys.exit(f"{source} has no modules")
    for number in range(count):
        copy, position = divmod(number, len(modules))
        module = modules[position]
        shutil.copytree(module, target / f"{module.name}{copy or ''}", ignore_dangling_symlinks=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--modules", type=Path, default=Path("/usr/share/puppet/modules"), help="real modules")
    parser.add_argument("--count", type=int, default=47, help="how many unused modules there are")
    parser.add_argument("--turns", type=int, default=40, help="how often the two layouts take turns")
    options = parser.parse_args()
    strata = program()

    with tempfile.TemporaryDirectory() as temporary:
        site = Path(temporary, "control")
        for name, text in SITE.items():
            (site / name).parent.mkdir(parents=True, exist_ok=True)
            (site / name).write_text(text)
        unused = Path(temporary, "unused")
        copy_modules(options.modules, unused, options.count)

        for host, label in HOSTS.items():
            command: list[str | Path] = [strata, "-C", site, "catalog", "--node", host, "--facts", "facts.json"]
            alone, beside = [], []
            for _ in range(options.turns):
                alone.append(measure([*command, "--modulepath", "site"]))
                beside.append(measure([*command, "--modulepath", f"site:{unused}"]))
            if alone[0].output != beside[0].output or "orchid" in beside[0].output:
                sys.exit(f"the catalog of {host} is wrong:\n{beside[0].output}")
            cpu_alone = min(run.cpu for run in alone)
            cpu_beside = min(run.cpu for run in beside)
            row(f"{label}, alone", cpu_alone * 1000, "ms")
            row(f"{label}, beside {options.count} modules", cpu_beside * 1000, "ms")
            row("added", (cpu_beside / cpu_alone - 1) * 100, "%")


if __name__ == "__main__":
    main()
