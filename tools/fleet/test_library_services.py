"""The modules of the library for databases, Python and containers, with the real programs."""

import hashlib
import json
import re
import shlex
import threading
import urllib.request
import zipfile
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from lab import ADDRESS, SECRET, Host, Lab, Result, soon
from systemd import Systemd, server

# A host's record keeps the environment of a script, so these are not `SECRET`. The lab still finds them in any output.
PASSWORD = "it's planted-first-secret"
NEW_PASSWORD = '$other\\ "ü" planted-second-secret'

# The program of the image. Its page is the variable `GREETING` and the arguments.
START = """
    echo "$GREETING" "$@" >/www/index.html
    trap 'exit 143' TERM
    /busybox httpd -f -p 80 -h /www &
    wait
"""


class Site:
    """A project for the host `web1`, whose blocks change between deployments."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.blocks: dict[str, str] = {}

    def module(self, label: str, kind: str, after: str, **arguments: object) -> None:
        lines = [f'source = "strata::{kind}"', f"depends_on = [{after}]"]
        lines += [f"{name} = {json.dumps(value)}" for name, value in arguments.items()]
        self.blocks[label] = f'module "{label}" {{\n' + "\n".join(lines) + "\n}"

    def server(self, package: str, service: str) -> None:
        self.blocks["server"] = f"""
            resource "package" "server" {{ name = "{package}" }}
            resource "service" "server" {{
              name       = "{service}"
              depends_on = [resource.package.server]
            }}
        """

    def watch(self, *outputs: str) -> None:
        self.blocks["watch"] = f"""
            resource "exec" "watch" {{
              command     = "touch /srv/refreshed"
              refreshonly = true
              subscribe   = [{", ".join(outputs)}]
            }}
        """

    def run(self, *words: str) -> Result:
        kept = 'resource "file" "kept" { path = "/srv/kept" }'
        (self.lab.site / "main.hcl").write_text("\n".join([kept, *self.blocks.values(), ""]))
        result = self.lab.strata("deploy", "--node", "web1", *words)
        print(result)
        return result

    def deploy(self) -> None:
        self.run("--yes").exits(0)
        self.run("--plan").exits(0)

    def repair(self, *drift: str) -> None:
        self.run("--plan").exits(4).says(*drift)
        self.deploy()

    def refuses(self, kind: str, message: str, **arguments: object) -> None:
        self.module("refused", kind, "", **arguments)
        self.run("--plan").exits(2).says(message)
        del self.blocks["refused"]

    def prune(self, *labels: str) -> Result:
        for label in labels or list(self.blocks):
            del self.blocks[label]
        return self.run("--yes", "--prune").exits(0)


def succeeds(system: Systemd, line: str) -> bool:
    return system.lab.run(*system.shell, line).status == 0


def was_refreshed(system: Systemd) -> bool:
    return succeeds(system, "rm /srv/refreshed")


def psql(system: Systemd, query: str, database: str = "postgres") -> str:
    return system.sh(shlex.join(["runuser", "-u", "postgres", "--", "psql", "-Atq", "-c", query, database]))


def can_use_postgresql(system: Systemd, role: str, password: str) -> bool:
    system.host.write("/root/password", password)
    return succeeds(system, f"PGPASSWORD=$(cat /root/password) psql -h 127.0.0.1 -U {shlex.quote(role)} -c '' postgres")


def test_postgresql(lab: Lab) -> None:
    host = lab.host("web1", layers=["stack", "systemd"])
    site = Site(lab)
    name = 'Ann\'s "shop" a=b'
    service = "resource.service.server"

    def grant(on: str, *privileges: str, role: str = "reader") -> None:
        after = "module.database, module.reader"
        site.module(f"{role}_{on}", "postgresql_grant", after, role=role, database=name, on=on, privileges=privileges)

    def may(privilege: str, table: str, role: str = "reader") -> bool:
        return psql(system, f"select has_table_privilege('{role}', '{table}', '{privilege}')", database) == "t"

    with server(host) as system:
        system.sh("apt-get update")
        database = "dbname='Ann\\'s \"shop\" a=b'"
        owner = '"' + name.replace('"', '""') + '"'

        site.server("postgresql", "postgresql@15-main")
        site.module("owner", "postgresql_role", service, name=name, password=PASSWORD)
        site.module("reader", "postgresql_role", service, name="reader", login=False)
        site.module("database", "postgresql_database", "module.owner", name=name, owner=name, locale="C.UTF-8")
        site.module("extension", "postgresql_extension", "module.database", name="citext", database=name)
        grant("database", "connect", "temp")
        grant("database", role="public")
        grant("schema", "USAGE")
        grant("tables", "SELECT")
        grant("sequences", "ALL")
        site.watch(
            *["module.owner.role", "module.owner.password", "module.reader.password", "module.database.database"],
            *["module.extension.extension", "module.reader_tables.grant"],
        )
        site.run("--plan").exits(4)
        site.deploy()
        assert was_refreshed(system)
        assert can_use_postgresql(system, name, PASSWORD)
        assert psql(system, "show server_encoding", database) == "UTF8"

        # New tables get the privileges at once.
        psql(system, f"set role {owner}; create table orders (id serial); insert into orders default values", database)
        assert may("select", "orders") and not may("insert", "orders")
        site.run("--plan").exits(0)

        # Drift
        psql(system, f"alter role {owner} superuser password 'other'; alter database {owner} owner to postgres")
        psql(system, "drop extension citext; grant delete on orders to reader with grant option", database)
        psql(system, "alter system set log_statement = 'all'")
        psql(system, "select pg_reload_conf()")
        site.repair(
            "-superuser", "postgresql password", "-owner postgres", "+installed", "-DELETE* on table public.orders"
        )
        assert can_use_postgresql(system, name, PASSWORD) and not may("delete", "orders")
        assert was_refreshed(system)

        # Change
        site.module("owner", "postgresql_role", service, name=name, password=NEW_PASSWORD, createdb=True)
        grant("tables", "SELECT", "INSERT")
        site.repair("+createdb", "+INSERT")
        assert can_use_postgresql(system, name, NEW_PASSWORD) and not can_use_postgresql(system, name, PASSWORD)
        assert may("insert", "orders")
        assert not re.search(r"planted|SCRAM-SHA-256\$", system.sh("cat /var/log/postgresql/*.log"))

        # An undo restores what existed before.
        psql(system, "create role old login createdb password 'old'; grant update on orders to old", database)
        site.module("old", "postgresql_role", service, name="old", password=PASSWORD, connection_limit=5)
        grant("tables", "SELECT", role="old")
        site.deploy()
        assert can_use_postgresql(system, "old", PASSWORD) and not may("update", "orders", "old")
        site.prune("old", "old_tables")
        assert can_use_postgresql(system, "old", "old")
        assert may("update", "orders", "old") and not may("select", "orders", "old")
        assert psql(system, "select rolcreatedb, rolconnlimit from pg_roles where rolname = 'old'") == "t|-1"

        # A client that fails is an error.
        system.sh("chmod 0 /usr/lib/postgresql/15/bin/psql")
        site.run("--plan").exits(1).says("`get` failed")
        system.sh("chmod 755 /usr/lib/postgresql/15/bin/psql")

        site.refuses("postgresql_role", "needs `superuser`", name="postgres", password=PASSWORD)

        # The data stays, and so does its owner, without a login.
        declared = dict(site.blocks)
        site.prune(*[label for label in site.blocks if label != "server"]).says("stays: Strata never removes it")
        assert psql(system, "select count(*) from orders", database) == "1"
        assert psql(system, "select rolcanlogin from pg_roles where rolname ~ 'shop|reader'") == "f"

        site.blocks = declared
        site.deploy()
        assert can_use_postgresql(system, name, NEW_PASSWORD)
        site.prune()
        assert not succeeds(system, "pgrep postgres || systemctl is-active postgresql@15-main")
        assert succeeds(system, "test -d /var/lib/postgresql/15/main/base")
        site.prune()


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


def test_virtualenv(lab: Lab) -> None:
    host = lab.host("web1", layers=["stack", "systemd"])
    site = Site(lab)
    path = "/opt/my app"

    def require(label: str, path: str, version: str, user: str | None = None) -> None:
        site.module(
            label,
            "virtualenv",
            "resource.package.python3-venv",
            path=path,
            requirements=f"# pinned\nshop=={version}\n",
            environment={"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": "/srv"},
            user=user,
        )

    def installed(path: str) -> str:
        return system.sh(f"'{path}/bin/python' -Bc 'import shop; print(shop.VERSION)'")

    with server(host) as system:
        system.sh("apt-get update")
        write_wheel(host, "1.0")
        write_wheel(host, "2.0")
        site.blocks["package"] = 'resource "package" "python3-venv" {}'
        require("app", path, "1.0")
        site.watch("module.app.virtualenv")
        site.deploy()
        assert installed(path) == "1.0" and was_refreshed(system)

        system.sh(f"'{path}/bin/python' -m pip install --no-index /srv/shop-2.0-*.whl")
        site.repair("-# missing: shop==1.0", "-# unexpected: shop==2.0")
        assert installed(path) == "1.0" and was_refreshed(system)

        require("app", path, "3.0")
        site.run("--yes").exits(1).says("shop==3.0")
        assert installed(path) == "1.0" and not was_refreshed(system)
        require("app", path, "2.0")
        site.repair("-shop==1.0", "+shop==2.0")
        assert installed(path) == "2.0"

        # An undo would delete `bin` and `lib`.
        require("other", "/usr/local", "1.0")
        site.run("--yes").exits(1).says("is not a virtualenv")
        site.prune("other")
        assert host.path("/usr/local/bin").exists()

        old = "/home/admin/old"
        system.sh(f"runuser -u admin -- sh -c 'python3 -m venv {old}; {old}/bin/pip install --no-index /srv/shop-1.*'")
        require("old", old, "2.0", user="admin")
        site.deploy()
        assert installed(old) == "2.0" and system.sh(f"find {old} ! -user admin") == ""

        host.write(f"{path}/data", "")
        site.prune("old")
        assert installed(old) == "1.0"
        site.prune()
        assert system.sh(f"ls '{path}'") == "data"


def mariadb(system: Systemd, query: str) -> str:
    return system.sh(shlex.join(["mariadb", "-BNre", query]))


def can_use_mariadb(system: Systemd, user: str, password: str, query: str = "select 1") -> bool:
    system.host.write("/root/password", password)
    return succeeds(system, f"MYSQL_PWD=$(cat /root/password) mariadb -u {user} -e {shlex.quote(query)}")


def test_mariadb(lab: Lab) -> None:
    host = lab.host("web1", layers=["mariadb", "systemd"])
    site = Site(lab)
    service = "resource.service.server"
    with server(host) as system:
        system.sh("apt-get update")
        site.server("mariadb-server", "mariadb")
        site.module("database", "mysql_database", service, name="my_shop")
        site.module("user", "mysql_user", service, name="shop", password=PASSWORD, grants={"my_shop.*": ["all"]})
        site.module("admin", "mysql_user", service, name="admin", grants={"*.*": ["RELOAD", "PROCESS"]})
        site.watch("module.database.database", "module.user.user", "module.user.grants")
        site.deploy()
        assert was_refreshed(system)
        assert can_use_mariadb(system, "shop", PASSWORD, "create table my_shop.orders select 1 as id, 2 as price")
        assert not can_use_mariadb(system, "shop", PASSWORD, "create database myxshop")
        assert succeeds(system, "runuser -u admin mariadb </dev/null") and not can_use_mariadb(system, "admin", "")

        # Drift
        mariadb(
            system,
            """alter database my_shop character set latin1; alter user shop@localhost identified by 'other';
            grant super on *.* to shop@localhost with grant option; create role boss; grant boss to shop@localhost;
            grant select (id, price) on my_shop.orders to shop@localhost;
            set global general_log_file = 'general.log', global general_log = 1""",
        )
        site.repair("-character set latin1", "mysql user shop@localhost", "-SUPER ON *.*", "-`boss`")
        assert can_use_mariadb(system, "shop", PASSWORD) and was_refreshed(system)

        # Change
        grants = {"my_shop.*": ["SELECT", "LOCK TABLES"], "my_shop.orders": ["INSERT"]}
        site.module("database", "mysql_database", service, name="my_shop", collation="utf8mb4_bin")
        site.module("user", "mysql_user", service, name="shop", password=NEW_PASSWORD, grants=grants)
        site.repair("collate utf8mb4_bin", "-ALL PRIVILEGES")
        assert can_use_mariadb(system, "shop", NEW_PASSWORD, "insert into my_shop.orders values (2, 3)")
        assert not can_use_mariadb(system, "shop", NEW_PASSWORD, "delete from my_shop.orders")
        assert not re.search("planted|IDENTIFIED", system.sh("cat /var/lib/mysql/general.log"))

        # An undo restores what existed before.
        mariadb(system, "grant update on my_shop.* to old@'10.%' identified by 'old' with max_user_connections 5")
        before = mariadb(system, "show grants for old@'10.%'")
        site.module("old", "mysql_user", service, name="old", host="10.%", password=PASSWORD)
        mariadb(system, "create database old collate latin1_bin")
        site.module("old_database", "mysql_database", service, name="old")
        site.deploy()
        assert "utf8mb4" in mariadb(system, "show create database old")
        assert "UPDATE" not in mariadb(system, "show grants for old@'10.%'")
        site.prune("old", "old_database")
        assert "latin1_bin" in mariadb(system, "show create database old")
        assert mariadb(system, "show grants for old@'10.%'") == before

        # A server that cannot be reached is an error.
        system.sh("mv /run/mysqld/mysqld.sock /run/mysqld/moved")
        site.run("--plan").exits(1).says("`get` failed")
        system.sh("mv /run/mysqld/moved /run/mysqld/mysqld.sock")

        site.refuses("mysql_database", "The name must have", name="a`b")
        site.refuses("mysql_user", "cannot manage that account", name="root")
        site.refuses("mysql_user", "Each privilege must be", name="a", grants={"a.*": ["select; drop"]})

        site.prune("database", "user", "watch").says("stays: Strata never removes it")
        assert mariadb(system, "select count(*) from my_shop.orders") == "2"
        assert mariadb(system, "select count(*) from mysql.user where user = 'shop'") == "0"
        site.prune()
        assert not succeeds(system, "systemctl is-active mariadb")
        assert host.path("/var/lib/mysql/my_shop").exists()
        site.prune()


def serve_image(layer: bytes) -> str:
    """Starts a registry that has one image with the tags 1 and 2, and returns its name."""
    files = {"/v2/": b"{}"}

    def blob(kind: str, content: bytes) -> dict[str, object]:
        digest = f"sha256:{hashlib.sha256(content).hexdigest()}"
        files[f"/v2/app/blobs/{digest}"] = content
        return {"mediaType": f"application/vnd.oci.image.{kind}", "digest": digest, "size": len(content)}

    tar = blob("layer.v1.tar", layer)
    config = {
        "os": "linux",
        "rootfs": {"type": "layers", "diff_ids": [tar["digest"]]},
        "config": {"Cmd": ["/busybox", "sh", "/start"]},
    }
    manifest = {"schemaVersion": 2, "config": blob("config.v1+json", json.dumps(config).encode()), "layers": [tar]}
    files["/v2/app/manifests/1"] = files["/v2/app/manifests/2"] = json.dumps(manifest).encode()

    class Registry(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200 if self.path in files else 404)
            self.send_header("Content-Type", "application/vnd.oci.image.manifest.v1+json")
            self.end_headers()
            self.wfile.write(files.get(self.path, b"{}"))

        def log_message(self, format: str, *args: object) -> None:
            pass

    threading.Thread(target=ThreadingHTTPServer((ADDRESS, 5000), Registry).serve_forever, daemon=True).start()
    return f"{ADDRESS}:5000/app"


def page(host: Host) -> str | None:
    try:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://{host.address}/", timeout=5) as response:
            return str(response.read().decode().strip())
    except OSError:
        return None


def test_container(lab: Lab) -> None:
    host = lab.host("web1", layers=["recipes", "systemd"])
    site = Site(lab)

    def container(tag: int, greeting: str, **more: object) -> None:
        site.module(
            "app",
            "container",
            "resource.package.podman",
            name="app",
            image=f"{image}:{tag}",
            environment={"GREETING": greeting},
            volumes=["pages:/www"],
            # A lab's host cannot forward packets, so Podman gets the ports but does not use them.
            network="host",
            ports=["8080:80"],
            **more,
        )

    with server(host) as system:
        # The host is itself a container on an overlay, and can set few limits.
        host.write(
            "/etc/containers/storage.conf", '[storage]\ndriver = "vfs"\nrunroot = "/run/c"\ngraphroot = "/var/c"\n'
        )
        host.write(
            "/etc/containers/containers.conf",
            '[containers]\npids_limit = 0\ndefault_ulimits = ["nproc=1024", "nofile=1024"]\n',
        )
        host.write(
            "/etc/containers/registries.conf.d/lab.conf",
            f'[[registry]]\nlocation = "{ADDRESS}:5000"\ninsecure = true\n',
        )
        host.write("/image/start", START)
        system.sh("apt-get update; apt-get install -y busybox-static runc")
        system.sh("cp /bin/busybox /image; tar -C /image -cf /image.tar .")
        image = serve_image(host.path("/image.tar").read_bytes())

        site.blocks["podman"] = 'resource "package" "podman" {}'
        container(1, "first")
        site.watch("module.app.service")
        site.deploy()
        soon("the page", lambda: page(host) == "first")
        assert "--publish=8080:80" in system.sh("podman inspect app")

        system.sh("systemctl stop container-app")
        site.repair("container-app")
        soon("the page", lambda: page(host) == "first")

        word = '100%h $HOME "it\'s" <a> ; \\'
        container(2, SECRET, command=["/busybox", "sh", "/start", word], options=["-v", "/more"])
        site.repair("app:2")
        soon("the new page", lambda: page(host) == f"{SECRET} {word}")

        # An image that cannot be pulled leaves the old container running.
        container(3, "third")
        site.run("--yes").exits(1).says("image of container app")
        assert page(host) == f"{SECRET} {word}"

        site.prune("app", "watch")
        assert page(host) is None and system.sh("podman ps --all --quiet") == ""
        assert len(system.sh("podman volume ls --quiet").split()) == 2
        assert host.read("/etc/containers/app.env") is None

        container(1, "again")
        site.deploy()
        site.prune()
        assert page(host) is None and not succeeds(system, "command -v podman")
        assert host.read("/var/c/volumes/pages/_data/index.html") == "again\n"
