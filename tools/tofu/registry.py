#!/usr/bin/env python3
"""Serves modules from a registry on loopback, to both `tofu init` and `strata fetch modules`.

Both must choose the same versions and get the same code. Needs `strata`, `tofu`, git and openssl on PATH.
"""

import io
import json
import os
import ssl
import subprocess
import sys
import tarfile
import tempfile
import threading
import zipfile
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

COMMIT = Path(__file__).resolve().parents[1] / "testing/bin/commit"
TOKEN = "token-of-the-registry"
VERSIONS = ["1.0.0", "1.2.0", "1.10.0", "2.0.0-beta", "2.1.0", "3.0.0", "3.1.0", "4.0.0"]


def code(version: str) -> bytes:
    return f'resource "terraform_data" "rule" {{\n  input = "release {version}"\n}}\n'.encode()


def tar(name: str, content: bytes) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w:gz") as archive:
        entry = tarfile.TarInfo(name)
        entry.size = len(content)
        archive.addfile(entry, io.BytesIO(content))
    return buffer.getvalue()


def zipped(name: str, content: bytes) -> bytes:
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr(name, content)
    return buffer.getvalue()


class Registry(BaseHTTPRequestHandler):
    """Each major version answers in another of the documented ways. Version 4 has a file outside its directory."""

    # The address of a second server, which has some of the archives.
    store = ""
    tokens_at_store: list[str] = []

    def do_GET(self) -> None:  # noqa: N802
        path = self.path.split("?")[0]
        token = self.headers.get("Authorization")
        version = path.split("/")[-2]
        if path.startswith("/files/"):
            if token and self.headers["Host"] in self.store:
                self.tokens_at_store.append(token)
            self.archive(version, path)
        elif path == "/.well-known/terraform.json":
            self.answer(200, json.dumps({"modules.v1": "/api/"}).encode())
        elif token != f"Bearer {TOKEN}":
            self.answer(401, b"")
        elif path == "/api/acme/net/null/versions":
            self.answer(200, json.dumps({"modules": [{"versions": [{"version": it} for it in VERSIONS]}]}).encode())
        elif version.startswith("2."):
            self.answer(200, json.dumps({"location": f"{self.store}/files/{version}/all.zip//inner"}).encode())
        elif version.startswith("3."):
            directory = "*" if version == "3.1.0" else "any"
            self.answer(204, b"", f"{self.store}/files/{version}/all//{directory}?archive=tar.gz")
        else:
            self.answer(204, b"", f"../../../../../files/{version}/net.tar.gz")

    def archive(self, version: str, path: str) -> None:
        name = {"2": "inner/main.tf", "3": "any/main.tf", "4": "../outside.tf"}.get(version[0], "main.tf")
        self.answer(200, (zipped if path.endswith(".zip") else tar)(name, code(version)))

    def answer(self, status: int, body: bytes, location: str | None = None) -> None:
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        if location:
            self.send_header("X-Terraform-Get", location)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


def serve(home: Path) -> str:
    """Starts a server, and returns its host."""
    server = ThreadingHTTPServer(("127.0.0.1", 0), Registry)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(home / "certificate.pem", home / "key.pem")
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"127.0.0.1:{server.server_address[1]}"


def expect(status: int, wanted: str, directory: Path, *command: str) -> None:
    result = subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False)
    output = result.stdout + result.stderr
    if result.returncode != status or wanted not in output or TOKEN in output:
        sys.exit(f"{command}: expected status {status} and `{wanted}`, but got {result.returncode}:\n{output}")


def check(home: Path) -> None:
    names = "-subj /CN=registry -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE"
    request = f"req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out certificate.pem {names}"
    expect(0, "", home, "openssl", *request.split())
    os.environ.update(HOME=str(home), XDG_CACHE_HOME=str(home / "cache"), SSL_CERT_FILE=str(home / "certificate.pem"))
    # With this, OpenTofu would not read the file of `tofu login`.
    os.environ.pop("TF_CLI_CONFIG_FILE", None)
    host = serve(home)
    Registry.store = f"https://{serve(home)}"
    top = home / "repository"
    top.mkdir()

    def call(constraint: str) -> None:
        (top / "main.tf").write_text(
            f'module "net" {{\nsource = "{host}/acme/net/null"\nversion = "{constraint}"\n}}\n'
        )

    call("1.0.0")
    expect(0, "", top, str(COMMIT))
    expect(1, f"tofu login {host}", top, "strata", "fetch", "modules")
    (home / ".terraform.d").mkdir()
    (home / ".terraform.d/credentials.tfrc.json").write_text(json.dumps({"credentials": {host: {"token": TOKEN}}}))

    for constraint, version in ("~> 1.1", "1.10.0"), (">= 1.2, < 3", "2.1.0"), ("3.0.0", "3.0.0"):
        call(constraint)
        expect(4, "strata fetch modules", top, "strata", "diff")
        expect(0, version, top, "strata", "fetch", "modules")
        expect(4, f'"release 1.0.0" → "release {version}"', top, "strata", "diff")
        if Registry.tokens_at_store:
            sys.exit("Strata has sent the token to another server")
        data = f"TF_DATA_DIR={home / version}"
        expect(0, f" {version} for net", top, "env", data, "tofu", "init", "-no-color")
        expect(0, f'"release {version}"', top, "env", data, "tofu", "plan", "-no-color")

    # The protocol's own example has a `*`, which OpenTofu 1.11 does not expand.
    call("3.1.0")
    expect(0, "", top, "strata", "fetch", "modules")
    expect(4, '"release 3.1.0"', top, "strata", "diff")

    call("4.0.0")
    expect(1, "outside the module", top, "strata", "fetch", "modules")
    expect(4, '"1.0.0" → "4.0.0"', top, "strata", "diff")
    if list(home.rglob("outside.tf")):
        sys.exit("an archive has left its directory")
    print("Strata and OpenTofu get the same modules from the registry")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        check(Path(scratch))
