"""The sites on which `record.py` runs a release, and `test_upgrade.py` today's program."""

import hashlib
import json
import ssl
import threading
from collections.abc import Sequence
from functools import partial
from http.server import BaseHTTPRequestHandler, HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path

from lab import SECRET, Host, Lab, Result
from servers import WEB
from test_lockout import SETTINGS, UNIT, resource

FIXTURES = Path(__file__).resolve().parent / "fixtures"

# This needs two messages in NATS.
LARGE = "x" * 600_000

SMALL_MESSAGES = "max_payload: 256KB"

ASSET = b"an asset"

REGISTRY_PORT = 8443
REGISTRY = f"127.0.0.1:{REGISTRY_PORT}"

# The modules of `enter_stack`, by whether their source always gives the same files.
PINNED_MODULES = ["exact", "tagged"]
MOVING_MODULES = ["archived", "latest", "tracking"]

# The cache and the marks of `deploy` find hosts by the path of their checkout, so this must not depend on TMPDIR.
CHECKOUTS = Path("/tmp/strata-lab-checkouts")


def configure_fleet(lab: Lab, version: int) -> None:
    """`web1` has a key and a secret. `web2` has neither, so its large bundle is small in an archive."""
    key = Path(f"{lab.hosts[0].key}.pub").read_text().split()[1]
    (lab.site / "facts/web1.json").write_text(json.dumps({"role": "small", "ssh": {"ed25519": {"key": key}}}))
    (lab.site / "facts/web2.json").write_text(json.dumps({"role": "large"}))
    (lab.site / "large").write_text(LARGE)
    (lab.site / "main.hcl").write_text(f"""
        resource "file" "version" {{
          path    = "/srv/version"
          content = "{version}"
        }}
        resource "file" "secret" {{
          control {{ if = facts.role == "small" }}
          path    = "/srv/secret"
          content = sensitive("{SECRET}")
        }}
        resource "file" "large" {{
          control {{ if = facts.role == "large" }}
          path   = "/srv/large"
          source = asset("large")
        }}
    """)


def configure_agent(lab: Lab, host: Host) -> None:
    settings = {"store": "/var/store", "manifests": [f"{WEB}/m.tar.gz"], "external_data_url": f"{WEB}/data.yaml"}
    host.write("/etc/strata/agent.yaml", json.dumps(settings))
    host.path("/var/store").symlink_to(lab.store)


def compile_application(lab: Lab, host: Host, version: int) -> None:
    """Writes `/srv/bundle`, with an archive and a refresh that fails until `/srv/ready` exists."""
    lab.sh(f"mkdir -p app/empty; echo {version} >app/version; touch app/only-in-{version}; tar czf app.tar.gz app")
    (lab.site / "facts/web1.json").write_text('{"role": "app"}')
    (lab.site / "main.hcl").write_text("""
        resource "archive" "app" {
          path           = "/srv/app.tar.gz"
          source         = asset("app.tar.gz")
          extract_parent = "/srv"
          creates        = "/srv/app/version"
          cleanup        = true
        }
        resource "exec" "restart" {
          command     = "/bin/cp /srv/ready /srv/restarted"
          refreshonly = true
          subscribe   = [resource.archive.app]
        }
    """)
    host.path("/srv/bundle").unlink(missing_ok=True)
    lab.strata("compile", ".", "--node", "web1", "--out", host.path("/srv/bundle")).exits(0)


def enter_fixed_site(lab: Lab, name: str) -> None:
    """Makes an empty directory the lab's site. Its path is the same on every machine."""
    lab.sh(f"mkdir -p {CHECKOUTS}; mount -t tmpfs checkouts {CHECKOUTS}; mkdir {CHECKOUTS}/{name}")
    lab.site = CHECKOUTS / name


def enter_project(lab: Lab) -> None:
    """Makes a layered project the lab's site. It has an asset, and a module from a tag and from a branch."""
    enter_fixed_site(lab, "project")
    (lab.site / "facts.json").write_text("{}")
    (lab.site / "main.hcl").write_text(f"""
        module "tagged" {{
          source = "git::file://{CHECKOUTS}/shared?ref=v1"
          path   = "/srv/tagged"
        }}
        module "tracking" {{
          source = "git::file://{CHECKOUTS}/shared?ref=main"
          path   = "/srv/tracking"
        }}
        resource "file" "asset" {{
          path   = "/srv/asset"
          source = asset("{WEB}/asset", "{hashlib.sha256(ASSET).hexdigest()}")
        }}
    """)


def release_shared_module(lab: Lab, version: int) -> None:
    module = CHECKOUTS / "shared"
    module.mkdir(exist_ok=True)
    file = resource("file", "own", "path = var.path", content=str(version))
    (module / "main.hcl").write_text('variable "path" { type = string }\n' + file)
    lab.sh(f"cd {module}; commit; git tag v{version}")


def deployed_pair(lab: Lab) -> list[Host]:
    """Returns two hosts of one group, whose last step fails while `/srv/unfit` exists."""
    enter_fixed_site(lab, "deployed")
    lab.sh('mkdir facts; echo \'{"role": "web"}\' | tee facts/web1.json facts/web2.json')
    (lab.site / "strata.toml").write_text("""
        site.facts = "facts"

        [[group]]
        name = "web"
        batch = 1
        before = [{ run = "true" }]
        after = [{ run = "test ! -e /srv/unfit" }]
    """)
    return [lab.host("web1").with_sshd(), lab.host("web2").with_sshd()]


def managed_agent(lab: Lab, layers: Sequence[str] = ("systemd",)) -> Host:
    """Returns a host with the packaged unit. Its store is at the same path on every machine."""
    host = lab.host("web1", layers=layers)
    (lab.site / "facts/web1.json").write_text('{"role": "web"}')
    host.write(f"/usr/lib/systemd/system/{UNIT.name}", UNIT.read_text())
    host.write(SETTINGS, "store: /var/store\ninterval: 8000h\n")
    host.path("/var/store").symlink_to(lab.store)
    return host


def configure_version(lab: Lab, version: int, more: str = "") -> None:
    (lab.site / "main.hcl").write_text(resource("file", "version", path="/srv/version", content=str(version)) + more)


def configure_files(lab: Lab, *names: str) -> None:
    """Gives `web1` one file in `/srv` for each name."""
    (lab.site / "facts/web1.json").write_text('{"role": "web"}')
    files = [resource("file", name, path=f"/srv/{name}", content=name) for name in names]
    (lab.site / "main.hcl").write_text("".join(files))


def configure_download(lab: Lab, version: int) -> None:
    """Adds `/srv/tool`, whose address has the version. Only the host's receipt knows which version it has."""
    (lab.store / f"tool-{version}").write_text(f"tool {version}")
    (lab.site / "tool.hcl").write_text(resource("file", "tool", path="/srv/tool", url=f"{WEB}/tool-{version}"))


def enter_checkout(lab: Lab) -> None:
    """Makes a control repository the lab's site. It has a module from each kind of source."""
    enter_fixed_site(lab, "control")
    lab.sh("git init -qb main; mkdir manifests; echo 'version: 5' >hiera.yaml")
    (lab.site / "Puppetfile").write_text(f"""
        forge '{WEB}'
        mod 'example/exact', '1.0.0'
        mod 'example/latest', :latest
        mod 'tagged', git: '{CHECKOUTS}/tagged', tag: 'v1.0.0'
        mod 'tracking', git: '{CHECKOUTS}/tracking', branch: :control_branch
    """)
    (lab.site / "manifests/site.pp").write_text("""
        include exact, latest, tagged, tracking
        class web ($port) { notify { "port ${port}": } }
        notify { "${facts['os']['family']} ${tier} ${trusted['extensions']['pp_role']}": }
    """)


def release_module(lab: Lab, name: str, version: str) -> None:
    """Puts a module into a git repository, and into the files of a Forge."""
    module = CHECKOUTS / name
    api = lab.work / "forge/v3"
    slug = f"example-{name}-{version}"
    lab.sh(f"mkdir -p {module}/manifests {module}/files {api}/files {api}/modules {api}/releases")
    (module / "metadata.json").write_text(json.dumps({"name": f"example-{name}", "version": version}))
    (module / "manifests/init.pp").write_text(f"class {name} {{ notify {{ '{name} {version}': }} }}\n")
    lab.sh(f"""
        tar -C {CHECKOUTS} -czf {api}/files/{slug}.tar.gz {name}
        cd {module}; commit; git tag v{version}
    """)
    digest = hashlib.sha256((api / f"files/{slug}.tar.gz").read_bytes()).hexdigest()
    (api / f"releases/{slug}").write_text(json.dumps({"file_uri": f"/v3/files/{slug}.tar.gz", "file_sha256": digest}))
    (api / f"modules/example-{name}").write_text(json.dumps({"current_release": {"version": version}}))


def fetch_hosts(lab: Lab, families: dict[str, str]) -> Result:
    """Fetches hosts with these operating systems, from a stand-in for PuppetDB and a classifier."""
    shared = {"environment": "production", "trusted": {"extensions": {"pp_role": "shop"}}}
    hosts = [{"certname": name, "facts.os": {"family": family}, **shared} for name, family in families.items()]

    class Inventory(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.rfile.read(int(self.headers["Content-Length"]))
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + json.dumps(hosts).encode())

    classifier = lab.work / "classifier"
    classifier.write_text("echo '{classes: {web: {port: 80}}, parameters: {tier: gold, unused: 1}}'\n")
    with HTTPServer(("127.0.0.1", 0), Inventory) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        url = f"http://127.0.0.1:{server.server_port}"
        return lab.strata("fetch", "hosts", "--puppetdb-url", url, "--classifier", f"sh {classifier}")


def enter_stack(lab: Lab) -> None:
    """Makes a Terraform repository the lab's site. It has a module from each kind of source."""
    enter_fixed_site(lab, "stack")
    (lab.site / "main.tf").write_text(f"""
        terraform {{
          backend "local" {{}}
        }}
        locals {{ size = "small" }}
        module "exact" {{
          source  = "{REGISTRY}/example/exact/null"
          version = "1.0.0"
          size    = local.size
        }}
        module "latest" {{
          source  = "{REGISTRY}/example/latest/null"
          version = ">= 1.0"
          size    = local.size
        }}
        module "archived" {{
          source = "https://{REGISTRY}/files/archived.tar.gz//archived"
          size   = local.size
        }}
        module "tagged" {{
          source = "git::file://{CHECKOUTS}/tagged?ref=v1.0.0"
          size   = local.size
        }}
        module "tracking" {{
          source = "git::file://{CHECKOUTS}/tracking?ref=main"
          size   = local.size
        }}
    """)
    lab.sh("commit")


def release_terraform_module(lab: Lab, name: str, version: str) -> None:
    """Puts a module into a git repository, and into the files of a registry. It replaces the earlier version."""
    module = CHECKOUTS / name
    files = lab.work / "registry/files"
    api = lab.work / f"registry/api/example/{name}/null"
    lab.sh(f"mkdir -p {module} {files} {api}/{version}")
    (module / "main.tf").write_text(f"""
        variable "size" {{ type = string }}
        resource "terraform_data" "own" {{ input = "{name} {version} ${{var.size}}" }}
    """)
    lab.sh(f"""
        tar -C {CHECKOUTS} -czf {files}/{name}.tar.gz {name}
        cd {module}; commit; git tag v{version}
    """)
    (api / "versions").write_text(json.dumps({"modules": [{"versions": [{"version": version}]}]}))
    (api / version / "download").write_text(json.dumps({"location": f"https://{REGISTRY}/files/{name}.tar.gz//{name}"}))


def serve_registry(lab: Lab) -> None:
    """Serves the released modules over HTTPS, which a registry must use."""
    top = lab.work / "registry"
    (top / ".well-known").mkdir()
    (top / ".well-known/terraform.json").write_text(json.dumps({"modules.v1": "/api/"}))

    certificate = lab.work / "registry.pem"
    key = lab.work / "registry.key"
    subject = "-subj /CN=registry -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE"
    lab.sh(f"openssl req -x509 -newkey ed25519 -nodes -keyout {key} -out {certificate} {subject}")
    lab.env["SSL_CERT_FILE"] = str(certificate)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)

    server = HTTPServer(("127.0.0.1", REGISTRY_PORT), partial(SimpleHTTPRequestHandler, directory=top))
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
