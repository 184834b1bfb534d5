"""The recipes in `examples/recipes` that configure a host, with the real programs."""

import json
import shutil
import socket
from typing import Any

from lab import REPOSITORY, Host, Lab, Result
from systemd import server


def deploy(lab: Lab, recipe: str, **variables: Any) -> Result:
    shutil.copy(REPOSITORY / f"examples/recipes/{recipe}/main.hcl", lab.site)
    (lab.work / "vars.json").write_text(json.dumps(variables))
    words = ["deploy", "--node", "web1", "--var-file", "../vars.json"]
    result = lab.strata(*words, "--yes")
    if result.status == 0:
        lab.strata(*words, "--plan").exits(0)
    return result


def knock(host: Host, port: int) -> str:
    try:
        socket.create_connection((host.address, port), timeout=1).close()
    except ConnectionRefusedError:
        return "let in"
    except TimeoutError:
        return "dropped"
    return "let in"


def test_a_firewall(lab: Lab) -> None:
    host = lab.host("web1", layers=["recipes", "systemd"])
    with server(host) as system:
        system.sh("apt-get update")
        deploy(lab, "firewall").exits(0)
        assert [knock(host, port) for port in [80, 81]] == ["let in", "dropped"]
        system.sh("nft add table inet other")
        deploy(lab, "firewall", open_ports=[80, 81]).exits(0)
        deploy(lab, "firewall", open_ports=[70000]).exits(1).says("nft")
        assert [knock(host, port) for port in [81, 443]] == ["let in", "dropped"]
        system.sh("nft list table inet other")


def test_a_migration(lab: Lab) -> None:
    host = lab.host("web1", layers=["stack", "systemd"])
    with server(host) as system:
        system.sh("apt-get update")
        system.sh("DEBIAN_FRONTEND=noninteractive apt-get install -y postgresql; systemctl start postgresql@15-main")
        host.with_facts()
        shutil.copytree(REPOSITORY / "examples/recipes/migration", lab.site, dirs_exist_ok=True)
        system.sh("runuser -u postgres createdb shop")
        lab.strata("deploy", "--yes").exits(0)
        (lab.site / "migrations/002.sql").write_text("alter table orders add note text; select nonsense;")
        lab.strata("deploy", "--yes").exits(1).says("nonsense")
        (lab.site / "migrations/002.sql").write_text("alter table orders add note text;")
        lab.strata("deploy", "--yes").exits(0)
        assert system.sh("runuser -u postgres -- psql shop -Atc 'select count(note) from orders'") == "0"
