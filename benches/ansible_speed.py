#!/usr/bin/env python3
"""Measures the values and a diff of an Ansible repository, beside Ansible.

    benches/ansible_speed.py [--hosts 1000] [--turns 3]

Each host is in three of 45 groups, and gets about 150 variables. A third of them have Jinja. Ansible evaluates them
with `ansible all -m debug`, which contacts no host, and the run fails if Strata's values differ. Times are CPU times.
Needs ansible-core. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from catalog import cpu_of_children, row
from facts import commit, program

ROLES = 30
SITES = 12
STAGES = ["live", "test", "dev"]
CHECKED_HOSTS = 20


def variables(prefix: str, count: int, salt: str) -> str:
    """Returns plain values, maps and templates. The templates read each other, and the host's own values."""
    lines = []
    for number in range(count):
        name = f"{prefix}_{number}"
        forms = [
            f"{name}: {salt}-{number}",
            f"{name}: {8000 + number}",
            f'{name}: "{{{{ inventory_hostname }}}}.{{{{ domain }}}}:{{{{ {prefix}_{number - 1} }}}}"',
            f"{name}: [{salt}, a{number}, b{number}]",
            f"{name}: \"{{{{ {prefix}_{number - 1} | map('upper') | join(',') }}}}/{{{{ address }}}}\"",
            f"{name}: {{enabled: true, owner: {salt}, limits: {{soft: {number}, hard: 4096}}}}",
        ]
        lines.append(forms[number % len(forms)])
    return "\n".join(lines) + "\n"


def generate(top: Path, hosts: int) -> None:
    files = {"ansible.cfg": "[defaults]\ninventory = hosts.ini\n"}
    files["group_vars/all.yml"] = "domain: example.com\nntp_server: ntp1\n" + variables("base", 84, "all")
    groups: dict[str, list[str]] = {}
    for number in range(hosts):
        name = f"host{number}"
        for group in f"role{number % ROLES}", f"site{number // ROLES % SITES}", STAGES[number // 7 % len(STAGES)]:
            groups.setdefault(group, []).append(name)
        files[f"host_vars/{name}.yml"] = f"address: 10.0.{number // 250}.{number % 250}\n" + variables("own", 6, name)
    files["hosts.ini"] = "".join(f"[{group}]\n" + "\n".join(names) + "\n" for group, names in groups.items())
    for group in groups:
        files[f"group_vars/{group}.yml"] = variables(group.rstrip("0123456789"), 18, group)
    files["site.yml"] = ""
    for number in range(ROLES):
        role = f"role{number}"
        files["site.yml"] += f"- hosts: {role}\n  roles: [{role}]\n"
        files[f"roles/{role}/defaults/main.yml"] = variables("role", 18, "default")
        files[f"roles/{role}/tasks/main.yml"] = "- template: {src: app.j2, dest: /etc/app.conf}\n"
        files[f"roles/{role}/templates/app.j2"] = "{{ role_2 }}\n"
    for name, text in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text)
    commit(top)
    (top / "group_vars/all.yml").write_text(files["group_vars/all.yml"].replace("ntp1", "ntp2"))


def cpu_seconds(top: Path, command: list[str], turns: int, status: int = 0) -> float:
    """Returns the least of all turns."""
    times = []
    for _ in range(turns):
        before = cpu_of_children()
        result = subprocess.run(command, cwd=top, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        if result.returncode != status:
            sys.exit(f"{command}: status {result.returncode}\n{result.stderr}")
        times.append(cpu_of_children() - before)
    return min(times)


def check_values(strata: str, top: Path, results: Path) -> None:
    for name in sorted(os.listdir(results))[:CHECKED_HOSTS]:
        theirs = json.loads((results / name).read_text())["msg"]
        output = subprocess.check_output([strata, "lookup", "--all", "--node", name, "--format", "json"], cwd=top)
        for key, value in json.loads(output).items():
            if theirs[key] != value:
                sys.exit(f"{name}: {key} is {value!r}, but {theirs[key]!r} in Ansible")


def measure_strata(strata: str, top: Path, turns: int) -> tuple[float, float]:
    values = cpu_seconds(top, [strata, "lookup", "--all", "--hosts", "--format", "json"], turns)
    return values, cpu_seconds(top, [strata, "diff"], turns, status=4)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--hosts", type=int, default=1000)
    parser.add_argument("--turns", type=int, default=3)
    options = parser.parse_args()
    strata = str(program())
    with tempfile.TemporaryDirectory() as directory:
        top, larger, results = (Path(directory) / name for name in ["site", "larger", "results"])
        generate(top, options.hosts)
        values, diff = measure_strata(strata, top, options.turns)
        debug = ["ansible", "all", "-m", "debug", "-a", "msg={{ hostvars[inventory_hostname] }}"]
        row("Strata, all values", values * 1000, "ms")
        row("Ansible, all values", cpu_seconds(top, [*debug, "--tree", str(results)], 1), "s")
        check_values(strata, top, results)
        row("Strata, diff", diff * 1000, "ms")
        row("ansible-inventory", cpu_seconds(top, ["ansible-inventory", "--list"], options.turns), "s")

        generate(larger, options.hosts * 10)
        values, diff = measure_strata(strata, larger, options.turns)
        row("Strata, ten times the hosts, all values", values * 1000, "ms")
        row("Strata, ten times the hosts, diff", diff * 1000, "ms")


if __name__ == "__main__":
    main()
