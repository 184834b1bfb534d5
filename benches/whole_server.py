#!/usr/bin/env python3
"""Measures the first run on a new host: 24 small packages beside `apt-get`, and a whole server beside its peers.

    benches/whole_server.py packages [TURNS]   default: 3
    benches/whole_server.py server [TURNS]     default: 1

Each program gets a new host with systemd in a lab of tools/fleet, and the packages from a local directory. It prints the
least wall time, and a wrong result fails the run. Needs root, the tree of `.ci/tree`, `ansible-playbook` and `pyinfra`.
Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import json
import os
import sys
import time
from collections.abc import Callable
from contextlib import redirect_stdout
from pathlib import Path
from typing import Any

from facts import PROJECT, program

sys.path.append(str(PROJECT / "tools/fleet"))
from lab import NAMESPACES, Lab
from systemd import Systemd, server

SMALL = (PROJECT / "benches/small-packages.txt").read_text().split()
PACKAGES = [*SMALL, "nginx", "postgresql"]
USERS = [f"user{number}" for number in range(5)]
FILES = {f"/srv/www/page{number}.html": f"page {number}\n" for number in range(20)}
SITE = ("/etc/nginx/conf.d/site.conf", "server { listen 8080; root /srv/www; }\n")
SETTINGS_FILE = "/etc/postgresql/15/main/postgresql.conf"
SETTINGS = {"max_connections": "50", "shared_buffers": "64MB", "work_mem": "8MB", "log_connections": "on"}
DATABASE = "postgresql@15-main"

Program = Callable[[Lab, Systemd], None]


def declare_packages(names: list[str]) -> str:
    return f"""
        resource "package" "all" {{
          for_each = toset({json.dumps(names)})
          name     = each.key
        }}
    """


def packages_with_apt(_: Lab, system: Systemd) -> None:
    system.sh(f"DEBIAN_FRONTEND=noninteractive apt-get install -y {' '.join(SMALL)}")


def packages_with_strata(_: Lab, system: Systemd) -> None:
    system.host.write("/root/site/main.hcl", declare_packages(SMALL))
    system.sh("strata apply /root/site")


def server_with_strata(lab: Lab, system: Systemd) -> None:
    (lab.site / "main.hcl").write_text(f"""
        {declare_packages(PACKAGES)}
        resource "user" "all" {{
          for_each = toset({json.dumps(USERS)})
          name     = each.key
        }}
        resource "directory" "www" {{ path = "/srv/www" }}
        resource "file" "page" {{
          for_each = {json.dumps(FILES)}
          path     = each.key
          content  = each.value
        }}
        resource "file" "site" {{
          path       = "{SITE[0]}"
          content    = {json.dumps(SITE[1])}
          depends_on = [resource.package.all["nginx"]]
        }}
        resource "ini_setting" "database" {{
          for_each   = {json.dumps(SETTINGS)}
          path       = "{SETTINGS_FILE}"
          setting    = each.key
          value      = each.value
          depends_on = [resource.package.all["postgresql"]]
        }}
        resource "service" "nginx" {{ subscribe = [resource.file.site] }}
        resource "service" "database" {{
          name      = "{DATABASE}"
          subscribe = [resource.ini_setting.database]
        }}
    """)
    lab.strata("deploy", "--node", system.host.name, "--yes").exits(0)


def server_with_ansible(lab: Lab, system: Systemd) -> None:
    """It has pipelining and gathers no facts, which favors it."""
    tasks: list[dict[str, Any]] = [{"apt": {"name": PACKAGES}}]
    tasks += [{"user": {"name": name}} for name in USERS]
    tasks += [{"file": {"path": "/srv/www", "state": "directory"}}]
    tasks += [{"copy": {"dest": path, "content": text}} for path, text in [*FILES.items(), SITE]]
    for name, value in SETTINGS.items():
        tasks += [{"lineinfile": {"path": SETTINGS_FILE, "regexp": f"^#?{name} ", "line": f"{name} = {value}"}}]
    tasks += [{"systemd": {"name": name, "state": "restarted"}} for name in ["nginx", DATABASE]]
    (lab.work / "play.json").write_text(
        json.dumps([{"hosts": "all", "become": True, "gather_facts": False, "tasks": tasks}])
    )
    lab.env |= {"ANSIBLE_PIPELINING": "1", "ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3", "LC_ALL": "C.UTF-8"}
    lab.run("ansible-playbook", "-i", f"{system.host.name},", lab.work / "play.json").exits(0)


def server_with_pyinfra(lab: Lab, system: Systemd) -> None:
    (lab.work / "deploy.py").write_text(f"""\
from io import StringIO
from pyinfra.operations import apt, files, server, systemd

apt.packages({PACKAGES})
for name in {USERS}:
    server.user(name, create_home=True)
files.directory("/srv/www")
for path, text in {[*FILES.items(), SITE]}:
    files.put(StringIO(text), path, mode="644")
for name, value in {SETTINGS}.items():
    files.line("{SETTINGS_FILE}", f"^#*{{name}} .*", replace=f"{{name}} = {{value}}")
for name in ["nginx", "{DATABASE}"]:
    systemd.service(name, restarted=True)
""")
    login = ["--ssh-user", "admin", "--ssh-key", str(lab.work / "admin")]
    known_hosts = ["--data", f"ssh_known_hosts_file={lab.work / 'known_hosts'}"]
    lab.run("pyinfra", "-y", "--sudo", *login, *known_hosts, system.host.address, lab.work / "deploy.py").exits(0)


def check_packages(system: Systemd) -> None:
    system.sh(f"dpkg --status {' '.join(SMALL)}")


def check_server(system: Systemd) -> None:
    check_packages(system)
    system.sh(f"id {USERS[-1]}")
    assert system.sh("runuser -u postgres -- psql -Atc 'show work_mem'") == SETTINGS["work_mem"]
    page = system.host.lab.run("curl", "-s", f"http://{system.host.address}:8080/page7.html")
    assert page.out == "page 7\n", page


def measure(lab: Lab, run: Program, check: Callable[[Systemd], None]) -> float:
    host = lab.host(f"web{len(lab.hosts)}", layers=["server", "systemd"])
    # The journal of a host would hide the results.
    with Path(os.devnull).open("w") as nowhere, redirect_stdout(nowhere), server(host) as system:
        # Ansible needs these on the host.
        system.sh("apt-get update; apt-get install -y python3-apt")
        start = time.monotonic()
        run(lab, system)
        seconds = time.monotonic() - start
        check(system)
    return seconds


def packages(lab: Lab, turns: int) -> None:
    pairs = [
        (measure(lab, packages_with_strata, check_packages), measure(lab, packages_with_apt, check_packages))
        for _ in range(turns)
    ]
    own = min(pair[0] for pair in pairs)
    peer = min(pair[1] for pair in pairs)
    print(f"{len(SMALL)} packages: Strata {own:.2f} s, apt-get {peer:.2f} s, {own / peer:.2f} times")


def whole_server(lab: Lab, turns: int) -> None:
    programs = {"Strata": server_with_strata, "Ansible": server_with_ansible, "pyinfra": server_with_pyinfra}
    times = {name: min(measure(lab, run, check_server) for _ in range(turns)) for name, run in programs.items()}
    print("a whole server: " + ", ".join(f"{name} {seconds:.1f} s" for name, seconds in times.items()))


BENCHMARKS = {"packages": (packages, 3), "server": (whole_server, 1)}


def main(words: list[str]) -> None:
    if not words or words[0] not in BENCHMARKS:
        sys.exit(__doc__)
    if os.getpid() != 1:
        os.environ["STRATA_PROGRAM"] = str(program())
        os.environ.setdefault("STRATA_TREE", str(PROJECT / "target/trees/tree"))
        os.execvp(NAMESPACES[0], [*NAMESPACES, sys.executable, "-Bu", __file__, *words])
    benchmark, default = BENCHMARKS[words[0]]
    benchmark(Lab(), int(words[1]) if words[1:] else default)


if __name__ == "__main__":
    main(sys.argv[1:])
