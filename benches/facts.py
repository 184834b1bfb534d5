#!/usr/bin/env python3
"""Measures a site whose 10,000 hosts have 60 KB of facts each, in a directory and in one inventory.

    benches/facts.py [--hosts 10000] [--rounds 5]

It prints the median time and the peak memory of `lint`, `diff` and `lookup --hosts`, with warm files. The peer is
Python's json, which only parses the same files. Then it times how fast `serve` shows a changed facts file.
A wrong result fails the run; a missed target is only marked. Needs Linux, Git, GNU time and 1.3 GB of temporary
space. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path
from typing import Any
from urllib.parse import quote

PROJECT = Path(__file__).resolve().parent.parent
MAX_SECONDS = 2
MAX_MEGABYTES = 300
MAX_DELAY_MS = 200

# It has one host in memory at a time, so it reads the inventory by its lines.
PEER = """
import json, pathlib, sys
path = pathlib.Path(sys.argv[1])
texts = (file.read_bytes() for file in path.rglob('*.json')) if path.is_dir() else path.open('rb')
print(sum(1 for text in texts if text.startswith(b'{') and json.loads(text.rstrip(b',\\n'))))
"""


def program() -> Path:
    if "STRATA_PROGRAM" in os.environ:
        return Path(os.environ["STRATA_PROGRAM"]).resolve()
    subprocess.run(["cargo", "build", "--profile", "dist", "--quiet", "-p", "strata-cli"], cwd=PROJECT, check=True)
    return PROJECT / os.environ.get("CARGO_TARGET_DIR", "target") / "dist/strata"


def commit(site: Path) -> None:
    for words in "init -q", "add -A", "commit -qm Site":
        settings = "-c user.name=T -c user.email=t@example.com -c commit.gpgsign=false -c gc.auto=0"
        subprocess.run(["git", *settings.split(), *words.split()], cwd=site, check=True)


def generate(work: Path, hosts: int) -> Path:
    """Returns a repository with one changed line. The inventory is beside it."""
    size = f"--hosts {hosts} --keys {max(hosts // 2, 300)} --modules 60 --levels 12".split()
    subprocess.run([sys.executable, PROJECT / "tools/generated-sites/gen_site.py", work, *size], check=True)
    site = work / "site"
    subprocess.run([sys.executable, PROJECT / "benches/generators/real_facts.py", site / "facts"], check=True)
    with (work / "inventory.json").open("w") as inventory:
        separator = "[\n"
        for file in sorted(site.glob("facts/*/*.json")):
            names = f'"certname": "{file.stem}", "environment": "{file.parent.name}"'
            inventory.write(f'{separator}{{{names}, "facts": {file.read_text().rstrip()}}}')
            separator = ",\n"
        inventory.write("\n]\n")

    (site / ".gitignore").write_text("/facts\n")
    with (site / "data/common.yaml").open("a") as common:
        common.write('benchmark::stage: "%{facts.stage}"\n')
    commit(site)
    data = site / "data/common.yaml"
    data.write_text(data.read_text().replace("keep_days: 14", "keep_days: 15"))
    return site


def measure(site: Path, command: list[str], statuses: set[int], rounds: int) -> tuple[float, float, Any]:
    """Returns the median seconds, the peak megabytes, and the JSON output."""
    times = site.parent / "times"
    times.unlink(missing_ok=True)
    timed = ["/usr/bin/time", "--quiet", "--format", "%e %M", "--append", "--output", str(times), *command]
    for _ in range(rounds):
        result = subprocess.run(timed, cwd=site, capture_output=True, text=True)
        if result.returncode not in statuses:
            sys.exit(f"{command[1:]}: status {result.returncode}\n{result.stderr}")
    rows = [line.split() for line in times.read_text().splitlines()]
    seconds = statistics.median(float(row[0]) for row in rows)
    return seconds, max(int(row[1]) for row in rows) * 1024 / 1e6, result.stdout


def time_commands(strata: Path, site: Path, facts: str, hosts: int, rounds: int) -> None:
    def row(name: str, seconds: float, megabytes: float, verdict: str) -> None:
        print(f"  {name:<30}{seconds:>7.2f} s{megabytes:>6.0f} MB  {verdict}".rstrip(), flush=True)

    def run(name: str, arguments: str, statuses: set[int]) -> str:
        command = [str(strata), *arguments.split(), "--facts", facts, "--format", "json"]
        seconds, megabytes, output = measure(site, command, statuses, rounds)
        verdict = "under" if seconds < MAX_SECONDS and megabytes < MAX_MEGABYTES else "MISSES"
        row(name, seconds, megabytes, f"{verdict} {MAX_SECONDS} s and {MAX_MEGABYTES} MB")
        return str(output)

    print(f"--facts {facts}")
    seconds, megabytes, parsed = measure(site, [sys.executable, "-c", PEER, facts], {0}, rounds)
    row(f"Python {sys.version.split()[0]}'s json", seconds, megabytes, "")
    run("lint", "lint", {0, 4})
    diff = json.loads(run("diff of one line", "diff --data-only", {4}))
    lookup = json.loads(run("lookup --hosts", "lookup profile::base::packages --hosts", {0}))
    counts = [int(parsed), diff["changed"], sum(len(value["hosts"]) for value in lookup["values"])]
    if counts != [hosts] * 3:
        sys.exit(f"expected {hosts} hosts from the peer, diff and lookup, but got {counts}")


def time_serve(strata: Path, site: Path, rounds: int) -> None:
    """Changes a fact that the hierarchy reads, and waits as an open page does."""
    command = [str(strata), "serve", "--quiet", "--listen", "127.0.0.1:0"]
    environment = {**os.environ, "XDG_CACHE_HOME": str(site.parent)}
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    file = min(site.glob("facts/*/*.json"))
    facts = json.loads(file.read_text())
    delays = []
    with subprocess.Popen(command, cwd=site, env=environment, stdout=subprocess.PIPE, text=True) as server:
        try:
            assert server.stdout
            address = server.stdout.readline().strip()

            def api(target: str) -> Any:
                return json.load(direct.open(f"{address}api/{target}", timeout=60))

            for number in range(rounds):
                # Let the check of the previous state finish.
                api("findings")
                time.sleep(1)
                version = api("site")["version"]
                text = json.dumps({**facts, "stage": f"round{number}"})
                start = time.perf_counter()
                file.write_text(text)
                while api(f"hosts/{quote(file.stem)}/keys/benchmark::stage").get("value") != f"round{number}":
                    if time.perf_counter() - start > 60:
                        sys.exit("serve did not show the changed facts")
                    version = api(f"site?after={version}")["version"]
                delays.append((time.perf_counter() - start) * 1000)
        finally:
            server.terminate()
    verdict = "under" if max(delays) < MAX_DELAY_MS else "MISSES"
    print(
        f"serve shows a changed facts file: median {statistics.median(delays):.0f} ms,",
        f"slowest {max(delays):.0f} ms  {verdict} {MAX_DELAY_MS} ms",
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--hosts", type=int, default=10000)
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    strata = program()
    with tempfile.TemporaryDirectory() as work:
        site = generate(Path(work), options.hosts)
        # The generator adds a few hosts for special cases.
        hosts = len(list(site.glob("facts/*/*.json")))
        print(f"{hosts} hosts, {(site.parent / 'inventory.json').stat().st_size / 1e6:.0f} MB of facts")
        for facts in "facts", "../inventory.json":
            time_commands(strata, site, facts, hosts, options.rounds)
        time_serve(strata, site, options.rounds)


if __name__ == "__main__":
    main()
