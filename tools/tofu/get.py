#!/usr/bin/env python3
"""Compares `strata fetch modules` with `tofu get`, for each way to name, serve and protect a module.

Both must get the same release, or both must fail. Strata must print no secret, and send none to another host.
One server on loopback is the proxy of both, answers for every host itself, and forwards nothing.
Needs `strata`, `tofu`, git and openssl on PATH.
"""

import base64
import hashlib
import io
import json
import os
import re
import ssl
import subprocess
import sys
import tarfile
import tempfile
import threading
import zipfile
from dataclasses import dataclass, field
from functools import cache
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs

HOST = "registry.example.com"
STORE = "store.example.com"
OTHER = "other.example.com"
HOSTS = [HOST, STORE, OTHER, "my-registry.example.com", "gitlab.com", "registry.opentofu.org"]
MODULE = f"{HOST}/acme/net/aws"
SECRET = "orchid-secret"
BEARER = f"Bearer {SECRET}"
BASIC = "Basic " + base64.b64encode(f"ann:{SECRET}".encode()).decode()
FILES = f"https://{STORE}/files/VERSION"
ARCHIVE = f"{FILES}/net.tar.gz"
FAILS = "fails"


@dataclass
class Setup:
    """In addresses, VERSION stands for the chosen version, and HOME for the scratch directory."""

    name: str
    source: str = MODULE
    version: str | None = "1.4.0"
    versions: tuple[str, ...] = ("1.0.0", "1.4.0", "1.10.0", "2.0.0-rc.1", "2.1.0", "3.0.0-beta")
    # The address of the API in the answer to the discovery, and where that is redirected to.
    api: str = "/api/"
    redirect: str = ""
    # The source in the header and in the body of the answer to `download`.
    header: str = ARCHIVE
    body: dict[str, object] | None = None
    # The source that a page names.
    page: str = ARCHIVE
    # The host that demands the secret, and the only one that may get it.
    private: str = ""
    authorization: str = BEARER
    is_flaky: bool = False
    files: dict[str, str] = field(default_factory=dict)
    environment: dict[str, str] = field(default_factory=dict)
    # The sources of Terragrunt units, which replace the call.
    units: tuple[str, ...] = ()
    # If set, Strata must give this instead of what `tofu get` does.
    own_result: str = ""


def code(version: str) -> bytes:
    return (
        f'locals {{\n  release = "release-{version}"\n}}\noutput "release" {{\n  value = local.release\n}}\n'.encode()
    )


@cache
def archive(version: str, kind: str) -> bytes:
    """Has the module at its top, and others in `inner` and `inner/deep`."""
    files = {"main.tf": version, "inner/main.tf": f"{version}-inner", "inner/deep/main.tf": f"{version}-deep"}
    buffer = io.BytesIO()
    if kind.endswith("zip"):
        with zipfile.ZipFile(buffer, "w", zipfile.ZIP_DEFLATED) as zipped:
            for name, release in files.items():
                zipped.writestr(name, code(release))
        return buffer.getvalue()
    compression = next((name for name in ("xz", "bz2") if kind.endswith(name)), "gz")
    with tarfile.open(fileobj=buffer, mode=f"w:{compression}") as tar:  # type: ignore[call-overload, unused-ignore]
        for name, release in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(code(release))
            tar.addfile(entry, io.BytesIO(code(release)))
    return buffer.getvalue()


def credentials(host: str = HOST, token: str = SECRET) -> str:
    return f'credentials "{host}" {{\n  token = "{token}"\n}}\n'


def with_token(name: str, files: dict[str, str], **environment: str) -> Setup:
    return Setup(f"token: {name}", private=HOST, files=files, environment=environment)


LOGIN = json.dumps({"credentials": {HOST: {"token": SECRET}}})
WRONG = credentials(token="wrong")
HELPER = f"""#!/bin/sh\n[ "$*" = "--quiet get {HOST}" ] && echo '{{"token": "{SECRET}"}}'\n"""
NETRC = f"machine {OTHER} login bob password wrong\nmachine {STORE}\n  login ann\n  password {SECRET}\n"
SHA256 = hashlib.sha256(archive("1.4.0", "net.tar.gz")).hexdigest()
TOKEN = {"TF_TOKEN_registry_example_com": SECRET}
OF_TERRAGRUNT = {"TG_TF_REGISTRY_TOKEN": SECRET}
UNIT = f"tfr://{MODULE}?version=1.4.0"
CONSTRAINTS = ["~> 1", "~> 1.0", "~> 1.4.0", ">= 1.2, < 2", "!= 2.1.0", "= v1.4", "2.0.0-rc.1", ">= 3.0.0-alpha", "> 9"]

SETUPS = [
    *[Setup(f"version: {constraint}", version=constraint) for constraint in CONSTRAINTS],
    Setup("version: none", version=None),
    Setup("version: above a prerelease", version=">= 2.0.0-rc.1"),
    Setup("version: listed with v", versions=("v1.0.0", "v1.4.0")),
    Setup("version: listed with a build", version="~> 1.0", versions=("1.0.0", "1.4.0+7")),
    Setup("version: listed with two numbers", version="~> 1.0", versions=("1.0", "1.4", "latest")),
    Setup("host: the default", source="acme/net/aws"),
    Setup("host: gitlab.com", source="gitlab.com/acme/net/aws"),
    Setup("host: gitlab.com, with a directory", source="gitlab.com/acme/net/aws//inner"),
    Setup("host: capitals and port", source="Registry.Example.com:443/acme/net/aws", private=HOST, environment=TOKEN),
    Setup("discovery: no final slash", api="/api"),
    Setup("discovery: another host", api=f"https://{OTHER}/api/"),
    Setup("discovery: no scheme", api=f"//{OTHER}/api/"),
    Setup("discovery: a redirect", redirect=OTHER),
    Setup(
        "discovery: a host block",
        api="/missing/",
        private=OTHER,
        files={
            ".tofurc": f'{credentials()}host "{HOST}" {{\nservices = {{ "modules.v1" = "https://{OTHER}/api/" }}\n}}'
        },
    ),
    Setup("registry: fails once", is_flaky=True),
    Setup("location: in the body", header="", body={"location": ARCHIVE}),
    Setup("location: in both", header=f"{ARCHIVE}//inner", body={"location": ARCHIVE}),
    Setup("location: beside an empty body", body={}),
    Setup("location: relative", header="../../../../../files/VERSION/net.zip"),
    Setup("location: two directories", source=f"{MODULE}//deep", header=f"{ARCHIVE}//inner"),
    Setup("location: git", header="git::file://HOME/parts?ref=vVERSION"),
    *[Setup(f"archive: {kind}", header=f"{FILES}/net.{kind}") for kind in ("zip", "tgz", "tar.xz", "txz")],
    Setup("archive: by parameter", header=f"{FILES}/net?archive=tgz&signature=abc"),
    Setup("archive: a checksum", header=f"{ARCHIVE}?checksum=sha256:{SHA256}"),
    Setup("archive: a wrong checksum", header=f"{ARCHIVE}?checksum=sha256:{'0' * 64}"),
    Setup("archive: as the source", source=f"https://{STORE}/files/1.4.0/net.zip//inner", version=None),
    Setup("archive: a login", private=STORE, authorization=BASIC, files={".netrc": NETRC}),
    Setup("page: a header", header=f"https://{STORE}/header/VERSION/net"),
    Setup("page: a meta tag", header=f"https://{STORE}/meta/VERSION/net", page=f"{FILES}/net?a=b&archive=tgz"),
    Setup("page: directories", header=f"https://{STORE}/header/VERSION/net//deep", page=f"{ARCHIVE}//inner"),
    Setup("page: names git", header=f"https://{STORE}/header/VERSION/net", page="git::file://HOME/parts?ref=vVERSION"),
    Setup("page: ends like an archive", header=f"https://{STORE}/header/VERSION/gzip"),
    Setup("page: as the source", source=f"https://{STORE}/header/1.4.0/net?a=b", version=None),
    Setup("page: names itself", header=f"https://{STORE}/header/1/net", page=f"https://{STORE}/header/1/net"),
    Setup("page: names nothing", header=f"{FILES}/net"),
    with_token("none", {}),
    with_token("a variable", {".terraformrc": WRONG}, **TOKEN),
    with_token("tofu login", {".terraformrc": WRONG, ".terraform.d/credentials.tfrc.json": LOGIN}),
    with_token(".terraformrc", {".terraformrc": 'plugin_cache_dir = "$HOME"\n' + credentials()}),
    with_token(".tofurc", {".tofurc": credentials(HOST.upper()), ".terraformrc": WRONG}),
    with_token("a file in the directory", {".terraform.d/work.tfrc": credentials()}),
    with_token("TF_CLI_CONFIG_FILE", {"ci.rc": credentials(), ".tofurc": WRONG}, TF_CLI_CONFIG_FILE="HOME/ci.rc"),
    with_token("TERRAFORM_CONFIG, in JSON", {"ci.rc": LOGIN}, TERRAFORM_CONFIG="HOME/ci.rc"),
    with_token("XDG", {"xdg/opentofu/tofurc": credentials()}, XDG_CONFIG_HOME="HOME/xdg"),
    with_token("XDG, tofu login", {"xdg/opentofu/credentials.tfrc.json": LOGIN}, XDG_CONFIG_HOME="HOME/xdg"),
    with_token(
        "a helper",
        {
            ".tofurc": 'credentials_helper "vault" {\n  args = ["--quiet"]\n}\n',
            ".terraform.d/plugins/terraform-credentials-vault": HELPER,
        },
    ),
    with_token("a broken file", {".tofurc": f'credentials "{HOST}" {{\n  token = "{SECRET}\n'}),
    with_token("for another host", {".tofurc": credentials(OTHER)}),
    with_token("of Terragrunt, for a call", {}, **OF_TERRAGRUNT),
    Setup(
        "token: a host with a hyphen",
        source="my-registry.example.com/acme/net/aws",
        private="my-registry.example.com",
        environment={"TF_TOKEN_my__registry_example_com": SECRET},
    ),
    # `tofu get` does not read units, and OpenTofu 1.11 lacks `use_registry_credentials`.
    Setup("unit: its token", units=(UNIT,), private=HOST, environment=OF_TERRAGRUNT, own_result="1.4.0"),
    Setup(
        "unit: beside the public registry",
        units=(UNIT, "tfr:///acme/net/aws?version=1.4.0"),
        private=HOST,
        environment=OF_TERRAGRUNT,
        own_result="1.4.0",
    ),
    Setup(
        "unit: two private registries",
        units=(UNIT, UNIT.replace(HOST, OTHER)),
        private=HOST,
        environment=OF_TERRAGRUNT,
        own_result=FAILS,
    ),
    Setup(
        "location: with the credentials of the registry",
        body={"location": "/files/VERSION/net", "use_registry_credentials": True},
        private=HOST,
        environment=TOKEN,
        own_result="1.4.0",
    ),
    # docs/fetch.md lists these differences.
    Setup("archive: tar.bz2", header=f"{FILES}/net.tar.bz2", own_result=FAILS),
    Setup(
        "token: the API on another host",
        api=f"https://{OTHER}/api/",
        private=OTHER,
        environment=TOKEN,
        own_result=FAILS,
    ),
    Setup(
        "archive: the default login",
        private=STORE,
        authorization=BASIC,
        files={".netrc": f"default login ann password {SECRET}\n"},
        own_result=FAILS,
    ),
]


class Server(BaseHTTPRequestHandler):
    setup_now = SETUPS[0]
    home = ""
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    hosts_with_secret: set[str] = set()
    has_failed = False

    def do_CONNECT(self) -> None:  # noqa: N802
        self.send_response(200)
        self.end_headers()
        try:
            with self.tls.wrap_socket(self.connection, server_side=True) as inner:
                Server(inner, self.client_address, self.server)
        except OSError:
            # A client may hang up before it has read the answer.
            pass

    def do_GET(self) -> None:  # noqa: N802
        setup = self.setup_now
        host = self.headers["Host"].lower().removesuffix(":443")
        path, _, query = self.path.partition("?")
        names = path.split("/")
        if self.headers["Authorization"] in (BEARER, BASIC):
            self.hosts_with_secret.add(host)
        if path == "/.well-known/terraform.json":
            if setup.redirect and host != setup.redirect:
                self.answer(302, Location=f"https://{setup.redirect}{path}")
            else:
                self.answer(200, json.dumps({"modules.v1": setup.api}).encode())
        elif host == setup.private and self.headers["Authorization"] != setup.authorization:
            self.answer(401)
        elif names[1] == "files" and "checksum" not in parse_qs(query):
            self.answer(200, archive(names[2], names[3]))
        elif names[1] in ("header", "meta") and "terraform-get" in parse_qs(query):
            self.page(names[1], self.filled(setup.page, names[2]))
        elif path.startswith("/api/acme/net/aws/") and setup.redirect in ("", host):
            self.api(names[5])
        else:
            self.answer(404)

    def page(self, kind: str, source: str) -> None:
        if kind == "header":
            self.answer(200, **{"X-Terraform-Get": source})
        else:
            tag = f'<meta content="{source.replace("&", "&amp;")}" name="terraform-get" />'
            self.answer(200, f'<html><head><meta charset="utf-8">{tag}</head></html>'.encode())

    def api(self, version: str) -> None:
        setup = self.setup_now
        if setup.is_flaky and not Server.has_failed:
            Server.has_failed = True
            self.answer(503)
        elif version == "versions":
            listed = [{"version": version} for version in setup.versions]
            self.answer(200, json.dumps({"modules": [{"versions": listed}]}).encode())
        else:
            headers = {"X-Terraform-Get": self.filled(setup.header, version)} if setup.header else {}
            body = b"" if setup.body is None else self.filled(json.dumps(setup.body), version).encode()
            self.answer(200 if body else 204, body, **headers)

    def filled(self, text: str, version: str) -> str:
        return text.replace("VERSION", version).replace("HOME", self.home)

    def answer(self, status: int, body: bytes = b"", /, **headers: str) -> None:
        self.send_response(status)
        for name, value in {"Content-Type": "application/json", "Content-Length": str(len(body)), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


def write(directory: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)
        (directory / name).chmod(0o700)


class Trial:
    """One setup, in a home of its own."""

    def __init__(self, setup: Setup, home: Path, common: dict[str, str]) -> None:
        self.setup = setup
        self.top = home / "repository"
        own = {name: value.replace("HOME", str(home)) for name, value in setup.environment.items()}
        self.environment = {**common, "HOME": str(home), **own}
        version = f'version = "{setup.version}"\n' if setup.version else ""
        call = f'module "net" {{\nsource = "{setup.source}"\n{version}}}\nlocals {{\nrelease = module.net.release\n}}\n'
        units = {
            f"unit{at}/terragrunt.hcl": f'terraform {{\nsource = "{source}"\n}}\n'
            for at, source in enumerate(setup.units)
        }
        write(home, setup.files)
        write(self.top, units or {"main.tf": call})
        self.run("git", "init", "-q")
        Server.setup_now = setup

    def run(self, *command: str) -> tuple[bool, str]:
        Server.has_failed = False
        result = subprocess.run(
            command, cwd=self.top, env=self.environment, capture_output=True, text=True, check=False, timeout=60
        )
        return result.returncode == 0, result.stdout + result.stderr

    def of_strata(self) -> str:
        Server.hosts_with_secret.clear()
        has_fetched, output = self.run("strata", "fetch", "modules", "--verbose")
        if SECRET in output:
            return "prints the secret"
        # The secrets of some setups are for the registry, although another host demands them.
        allowed = {self.setup.private} if self.setup.own_result != FAILS else {HOST}
        if Server.hosts_with_secret - allowed:
            return f"sends the secret to {Server.hosts_with_secret - allowed}"
        return release_in(self.run("strata", "lookup", "local.release", "--hosts")[1]) if has_fetched else FAILS

    def of_tofu(self) -> str:
        if not self.run("tofu", "get")[0]:
            return FAILS
        modules = json.loads((self.top / ".terraform/modules/modules.json").read_text())["Modules"]
        [directory] = [module["Dir"] for module in modules if module["Key"] == "net"]
        return release_in((self.top / directory / "main.tf").read_text())


def release_in(text: str) -> str:
    found = re.search(r'"release-([^"]*)"', text)
    return found[1] if found else f"no release in {text!r}"


def start(scratch: Path) -> dict[str, str]:
    """Starts the server, and returns the environment that leads all requests to it."""
    names = ",".join(f"DNS:{host}" for host in HOSTS)
    script = f"""openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out certificate.pem -subj /CN=registry \\
            -addext subjectAltName={names} -addext basicConstraints=CA:FALSE
        cd parts; git init -q; git add .; git -c user.name=Ann -c user.email=ann@example.com commit -qm First; git tag v1.4.0"""
    write(scratch, {"parts/main.tf": code("1.4.0-git").decode()})
    common = {"PATH": os.environ["PATH"], "HOME": str(scratch)}
    subprocess.run(["sh", "-ec", script], cwd=scratch, env=common, check=True, capture_output=True)
    Server.home = str(scratch)
    Server.tls.load_cert_chain(scratch / "certificate.pem", scratch / "key.pem")
    server = ThreadingHTTPServer(("127.0.0.1", 0), Server)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    proxy = f"http://127.0.0.1:{server.server_port}"
    return {**common, "https_proxy": proxy, "http_proxy": proxy, "SSL_CERT_FILE": str(scratch / "certificate.pem")}


def main(scratch: Path) -> int:
    common = start(scratch)
    # For each group of setups, whether each has matched.
    groups: dict[str, list[bool]] = {"OpenTofu fetches": [], "OpenTofu refuses": [], "Strata decides alone": []}
    for number, setup in enumerate(SETUPS):
        trial = Trial(setup, scratch / str(number), common)
        # Strata goes first, because it would read what OpenTofu has installed.
        own = trial.of_strata()
        expected = setup.own_result or trial.of_tofu()
        of_tofu = "OpenTofu refuses" if expected == FAILS else "OpenTofu fetches"
        groups["Strata decides alone" if setup.own_result else of_tofu].append(own == expected)
        if own != expected:
            print(f"{setup.name}: expected {expected}, but Strata gives: {own}")
    for name, matches in groups.items():
        print(f"{name}: {sum(matches)} of {len(matches)} setups match")
    # If the server or OpenTofu were broken, both programs would fail alike.
    is_working = len(groups["OpenTofu fetches"]) > 2 * len(groups["OpenTofu refuses"])
    return 0 if is_working and all(all(matches) for matches in groups.values()) else 1


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as directory:
        sys.exit(main(Path(directory)))
