#!/usr/bin/env python3
"""A stand-in for the Puppet Forge on loopback, with the fields of its version 3 API that r10k and Strata read.

    tools/live/forge.py DIRECTORY [--delay SECONDS]

It serves each OWNER-NAME-VERSION.tar.gz in the directory, prints its port, and ends with its standard input.
Each request goes to the file `requests` there. A file OWNER-NAME-VERSION.json replaces fields of a release.
"""

import argparse
import hashlib
import json
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

SUFFIX = ".tar.gz"


def release(archive: Path) -> dict[str, Any]:
    slug = archive.name.removesuffix(SUFFIX)
    content = archive.read_bytes()
    fields = {
        "uri": f"/v3/releases/{slug}",
        "slug": slug,
        "version": slug.split("-", 2)[2],
        "file_uri": f"/v3/files/{archive.name}",
        "file_md5": hashlib.md5(content).hexdigest(),
        "file_sha256": hashlib.sha256(content).hexdigest(),
    }
    replaced = archive.with_name(f"{slug}.json")
    return fields | (json.loads(replaced.read_text()) if replaced.exists() else {})


def answer(directory: Path, path: str) -> bytes | dict[str, Any] | None:
    kind, _, name = path.removeprefix("/v3/").partition("/")
    archives = {archive.name: archive for archive in directory.glob(f"*{SUFFIX}")}
    if kind == "files" and name in archives:
        return archives[name].read_bytes()
    if kind == "releases" and name + SUFFIX in archives:
        return release(archives[name + SUFFIX])
    releases = [release(archive) for file, archive in archives.items() if file.startswith(f"{name}-")]
    if kind == "modules" and releases:
        releases.sort(key=lambda it: [int(number) for number in it["version"].split(".")], reverse=True)
        return {"slug": name, "deprecated_at": None, "current_release": releases[0], "releases": releases}
    return None


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("directory", type=Path)
    parser.add_argument("--delay", type=float, default=0, help="wait this long before each answer")
    options = parser.parse_args()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            with (options.directory / "requests").open("a") as log:
                log.write(f"{self.path} {self.headers.get('Authorization', '-')}\n")
            time.sleep(options.delay)
            found = answer(options.directory, urlsplit(self.path).path)
            body = found if isinstance(found, bytes) else json.dumps(found or {"errors": ["not found"]}).encode()
            self.send_response(404 if found is None else 200)
            self.send_header("Content-Type", "application/gzip" if isinstance(found, bytes) else "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *args: Any) -> None:
            pass

    class Server(ThreadingHTTPServer):
        request_queue_size = 64

    server = Server(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    print(server.server_address[1], flush=True)
    sys.stdin.read()


if __name__ == "__main__":
    main()
