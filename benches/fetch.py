#!/usr/bin/env python3
"""Measures `strata fetch modules` beside r10k, and how fast the fetched hosts are read.

    benches/fetch.py [--hosts 10000] [--delay 0.03] [--rounds 5]

The Puppetfile has 60 copies of Debian's packaged modules: 45 on the Forge of tools/live/forge.py, which answers each
request after a delay, and 15 in local git repositories. Both programs start with an empty cache, and must install the
same files. The hosts have the facts that tools/laws/real-modules reads. Needs Linux, git, r10k and the packages in
that site's README.md. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import json
import os
import shutil
import statistics
import subprocess
import sys
import tarfile
import tempfile
import threading
import time
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

from catalog import SITE
from facts import PROJECT, commit, program

MODULES = Path("/usr/share/puppet/modules")


def seconds(
    command: list[str | Path], directory: Path, rounds: int, before: Callable[[], None] = lambda: None
) -> float:
    times = []
    for _ in range(rounds):
        before()
        start = time.perf_counter()
        subprocess.run(command, cwd=directory, check=True, capture_output=True)
        times.append(time.perf_counter() - start)
    return statistics.median(times)


def publish(work: Path) -> list[str]:
    """Returns the lines of the Puppetfile."""
    originals = sorted(path.resolve() for path in MODULES.iterdir() if (path / "metadata.json").exists())
    lines = []
    for number in range(60):
        name = f"m{number}"
        module = work / "sources" / name
        shutil.copytree(originals[number % len(originals)], module, ignore_dangling_symlinks=True)
        (module / "metadata.json").write_text(json.dumps({"name": f"own-{name}", "version": "1.0.0"}))
        if number % 4 == 0:
            commit(module)
            subprocess.run(["git", "tag", "v1"], cwd=module, check=True)
            lines.append(f"mod '{name}', git: 'file://{module}', tag: 'v1'")
        else:
            with tarfile.open(work / f"forge/own-{name}-1.0.0.tar.gz", "w:gz", format=tarfile.GNU_FORMAT) as archive:
                archive.add(module, f"own-{name}-1.0.0")
            lines.append(f"mod 'own/{name}', '1.0.0'")
    return lines


def time_modules(strata: Path, work: Path, delay: float, rounds: int) -> None:
    site = work / "control"
    for directory in site, work / "forge":
        directory.mkdir()
    (site / "Puppetfile").write_text("\n".join(publish(work)))
    commit(site)

    def empty() -> None:
        for directory in work / "cache", site / "modules":
            shutil.rmtree(directory, ignore_errors=True)

    command: list[str | Path] = [sys.executable, PROJECT / "tools/live/forge.py", work / "forge", f"--delay={delay}"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as forge:
        assert forge.stdout
        url = f"http://127.0.0.1:{forge.stdout.readline().strip()}"
        (work / "r10k.yaml").write_text(json.dumps({"cachedir": str(work / "cache/r10k"), "forge": {"baseurl": url}}))
        ours: list[str | Path] = [strata, "fetch", "modules", "--forge", url]
        theirs: list[str | Path] = ["r10k", "puppetfile", "install", "--config", work / "r10k.yaml"]
        for name, command in ("Strata", ours), ("r10k", theirs):
            first = seconds(command, site, rounds, empty)
            print(
                f"{name:<7} 60 modules {first:>6.2f} s; again {seconds(command, site, rounds) * 1000:>5.0f} ms",
                flush=True,
            )
        seconds([*ours, "--out", work / "out"], site, 1)
    subprocess.run(["diff", "-r", "-x", ".git", "-x", ".strata-fetched", site / "modules", work / "out"], check=True)


def serve_inventory(hosts: list[dict[str, Any]]) -> str:
    """Answers one query for some top-level facts, as PuppetDB does. Returns its URL."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            _, columns = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["query"]
            rows = [
                {name.lower(): host["facts"].get(name[6:]) if "." in name else host.get(name) for name in columns}
                for host in hosts
            ]
            self.send_response(200)
            self.end_headers()
            self.wfile.write(json.dumps(rows).encode())

        def log_message(self, format: str, *args: Any) -> None:
            pass

    server = HTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.handle_request, daemon=True).start()
    return f"http://127.0.0.1:{server.server_address[1]}"


def time_hosts(strata: Path, work: Path, count: int, rounds: int) -> None:
    site = work / "site"
    shutil.copytree(SITE, site, ignore=shutil.ignore_patterns("facts"))
    originals = [json.loads(path.read_text()) for path in sorted(SITE.glob("facts/*.json"))]
    hosts = []
    for number in range(count):
        name = f"web{number}.ams.example.com"
        facts = originals[number % len(originals)] | {"clientcert": name}
        hosts.append({"certname": name, "environment": "production", "trusted": {"certname": name}, "facts": facts})
    seconds([strata, "fetch", "hosts", "--puppetdb-url", serve_inventory(hosts)], site, 1)
    megabytes = next(work.glob("cache/strata/hosts-1/*")).stat().st_size / 1e6
    # A glob makes it read all hosts.
    reading = seconds([strata, "lookup", "none", "--default", "x", "--node", "web0.*"], site, rounds)
    print(f"{count} hosts in {megabytes:.0f} MB: a lookup that selects one of them takes {reading * 1000:.0f} ms")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--hosts", type=int, default=10000)
    parser.add_argument("--delay", type=float, default=0.03, help="of each answer from the Forge, in seconds")
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    strata = program()
    with tempfile.TemporaryDirectory() as temporary:
        work = Path(temporary)
        os.environ["XDG_CACHE_HOME"] = str(work / "cache")
        time_modules(strata, work, options.delay, options.rounds)
        time_hosts(strata, work, options.hosts, options.rounds)


if __name__ == "__main__":
    main()
