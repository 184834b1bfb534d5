"""The recipes in `examples/recipes` that configure a host, with the real programs."""

import json
import shutil
import socket
import urllib.request
import zipfile
from typing import Any

from lab import REPOSITORY, SECRET, Host, Lab, Result, soon
from systemd import server

# The image needs no registry. Its page is the variable `GREETING`.
IMAGE = """
    mkdir -p /image/bin /image/www; cp /bin/busybox /image/bin
    printf '%s\\n' 'echo "$GREETING" >/www/index.html' 'exec busybox httpd -f -p 80 -h /www' >/image/start
    tar -C /image -cf /image.tar .
    podman import --quiet --change 'CMD ["/bin/busybox", "sh", "/start"]' --change STOPSIGNAL=9 /image.tar localhost/app:1
"""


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


def page(host: Host) -> str | None:
    try:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://{host.address}/", timeout=5) as response:
            return str(response.read().decode().strip())
    except OSError:
        return None


def write_wheel(host: Host, version: str) -> None:
    files = {
        "shop.py": f"VERSION = '{version}'",
        f"shop-{version}.dist-info/METADATA": f"Metadata-Version: 2.1\nName: shop\nVersion: {version}\n",
        f"shop-{version}.dist-info/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
        f"shop-{version}.dist-info/RECORD": "",
    }
    with zipfile.ZipFile(host.path(f"/srv/shop-{version}-py3-none-any.whl"), "w") as wheel:
        for name, text in files.items():
            wheel.writestr(name, text)


def test_cron_a_firewall_and_a_container(lab: Lab) -> None:
    host = lab.host("web1", layers=["recipes", "systemd"])
    with server(host) as system:
        system.sh("apt-get update")
        deploy(lab, "cron").exits(0)
        deploy(lab, "cron", jobs={"a": {"schedule": "61 * * * *", "command": "true"}}).exits(1).says("bad minute")

        deploy(lab, "firewall").exits(0)
        assert [knock(host, port) for port in [80, 81]] == ["let in", "dropped"]
        system.sh("nft add table inet other")
        deploy(lab, "firewall", open_ports=[80, 81]).exits(0)
        deploy(lab, "firewall", open_ports=[70000]).exits(1).says("nft")
        assert [knock(host, port) for port in [81, 443]] == ["let in", "dropped"]
        system.sh("nft list table inet other")

        # The host is itself a container on an overlay, and can set few limits.
        host.write(
            "/etc/containers/storage.conf", '[storage]\ndriver = "vfs"\nrunroot = "/run/c"\ngraphroot = "/var/c"\n'
        )
        host.write(
            "/etc/containers/containers.conf",
            '[containers]\npids_limit = 0\ndefault_ulimits = ["nproc=1024", "nofile=1024"]\n',
        )
        system.sh("apt-get install -y busybox-static podman runc")
        system.sh(IMAGE)
        deploy(lab, "container", image="localhost/app:1", environment={"GREETING": "first"}).exits(0)
        soon("the page", lambda: page(host) == "first")
        deploy(lab, "container", image="localhost/app:1", environment={"GREETING": SECRET}).exits(0)
        soon("the new page", lambda: page(host) == SECRET)
        deploy(lab, "container", image="localhost/app:2").exits(1).says("exec.pull")

        date = soon("the job of cron", lambda: system.sh("cat /var/tmp/heartbeat || true"))
        assert len(date) == len("2000-01-01")


def test_a_database_a_virtualenv_and_a_migration(lab: Lab) -> None:
    host = lab.host("web1", layers=["stack", "systemd"])
    with server(host) as system:
        system.sh("apt-get update")
        for password in f"it's {SECRET}", f"$other\\{SECRET}":
            deploy(lab, "postgresql", name="my shop", password=password).exits(0)
            host.write("/root/password", password)
            login = "PGPASSWORD=$(cat /root/password) psql -h 127.0.0.1 -U 'my shop' -Atc 'select current_database()'"
            assert system.sh(login) == "my shop"

        write_wheel(host, "1.0")
        write_wheel(host, "2.0")
        for version, status in ("1.0", 0), ("3.0", 1), ("3.0", 1), ("2.0", 0):
            deploy(lab, "virtualenv", requirements=f"--no-index\n--find-links /srv\nshop=={version}\n").exits(status)
        assert system.sh("/opt/app/venv/bin/python -c 'import shop; print(shop.VERSION)'") == "2.0"

        host.with_facts()
        shutil.copytree(REPOSITORY / "examples/recipes/migration", lab.site, dirs_exist_ok=True)
        system.sh("runuser -u postgres createdb shop")
        lab.strata("deploy", "--yes").exits(0)
        (lab.site / "migrations/002.sql").write_text("alter table orders add note text; select nonsense;")
        lab.strata("deploy", "--yes").exits(1).says("nonsense")
        (lab.site / "migrations/002.sql").write_text("alter table orders add note text;")
        lab.strata("deploy", "--yes").exits(0)
        assert system.sh("runuser -u postgres -- psql shop -Atc 'select count(note) from orders'") == "0"
