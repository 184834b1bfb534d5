#!/usr/bin/env python3
"""Times `strata lint` and `strata diff` on sites that are extreme in one way.

    benches/cliffs.py [--scale 1.0] [--keep DIR] [NAME ...]

Each site is generated at size n and 2n. Its data doubles, so the time should at most double. A ratio near 4 is a
quadratic algorithm. Times are CPU seconds, which other load on the machine does not distort.
Needs Unix, Git and Python 3.9. STRATA_PROGRAM names the program; the default is target/release/strata.
"""

import argparse
import os
import resource
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

PROJECT = Path(__file__).resolve().parent.parent
PROGRAM = os.environ.get("STRATA_PROGRAM", str(PROJECT / "target/release/strata"))
COMMON = "data/common.yaml"

# The content of each file, by its path.
Site = dict[str, str]


def hiera_yaml(paths: list[str]) -> str:
    levels = "".join(f'  - {{name: level{at}, path: "{path}"}}\n' for at, path in enumerate(paths))
    return f"version: 5\nhierarchy:\n{levels}"


def stacked(levels: int, merge: str, data: Callable[[int], str]) -> Site:
    """One host reads all levels. `data` gives the content of each."""
    site = {f"data/level{at}.yaml": data(at) for at in range(levels)}
    site["hiera.yaml"] = hiera_yaml([f"level{at}.yaml" for at in range(levels)] + ["common.yaml"])
    site[COMMON] = f'lookup_options:\n  "^key": {{merge: {merge}}}\n'
    site["facts/web.yaml"] = "role: web\n"
    return site


def merged_map(n: int) -> Site:
    """Each level adds an entry to one map."""
    return stacked(n, "deep", lambda at: f"key: {{entry{at}: {at}}}\n")


def merged_nested_map(n: int) -> Site:
    """Each level adds an entry to a map inside a map."""
    return stacked(n, "deep", lambda at: f"key: {{inner: {{entry{at}: {at}}}}}\n")


def merged_list(n: int) -> Site:
    """Each level adds an element to one list."""
    return stacked(n, "unique", lambda at: f"key: [element{at}]\n")


def replaced_entry(n: int) -> Site:
    """Each level sets the same entry of one map, so only the highest counts."""
    return stacked(n, "deep", lambda at: f"key: {{entry: {at}}}\n")


def repeated_entry(n: int) -> Site:
    """All levels have the same map."""
    return stacked(n, "hash", lambda _: "key: {entry: 1}\n")


def levels_and_keys(n: int) -> Site:
    """Each level replaces the same 20 keys."""
    return stacked(n, "first", lambda at: "".join(f"key{key}: {at}\n" for key in range(20)))


def with_patterns(patterns: list[str], keys: list[str], hosts: int) -> Site:
    options = "".join(f"  '{pattern}': {{merge: unique}}\n" for pattern in patterns)
    site = {
        "hiera.yaml": hiera_yaml(["nodes/%{trusted.certname}.yaml", "common.yaml"]),
        COMMON: f"lookup_options:\n{options}" + "".join(f"{key}: [common]\n" for key in keys),
    }
    for host in range(hosts):
        site[f"facts/web{host}.yaml"] = "role: web\n"
        site[f"data/nodes/web{host}.yaml"] = f"{keys[host % len(keys)]}: [web{host}]\n"
    return site


def anchored_patterns(n: int) -> Site:
    """Each key has a pattern, which starts with the name of its module."""
    patterns = [f"^app{at}::(users|groups)_\\d+$" for at in range(n)]
    return with_patterns(patterns, [f"app{at}::users_1" for at in range(n)], 10)


def floating_patterns(n: int) -> Site:
    """Each key has a pattern, which starts with a wildcard."""
    patterns = [f"^.*::list{at}$" for at in range(n)]
    return with_patterns(patterns, [f"app::list{at}" for at in range(n)], 10)


def patterns_and_hosts(n: int) -> Site:
    """All patterns match one key, which each host sets."""
    return with_patterns([f"^app::(users|other{at})$" for at in range(n)], ["app::users"], n)


def pattern_with_fact(n: int) -> Site:
    """A pattern has a token, and each host has its own file and one of 500 keys."""
    return with_patterns(["^%{facts.role}::"], [f"web::list{at}" for at in range(500)], n)


def long_string(n: int) -> Site:
    """Every second line of one string changes."""
    lines = "".join(f"  line {at}: 0\n  kept {at % 7}\n" for at in range(n))
    return stacked(1, "first", lambda _: f"key: |\n{lines}")


def token_bomb(n: int) -> Site:
    """Each key looks up the next one twice, so n keys ask for 2 to the power of n lookups."""
    keys = "".join(f"key{at}: \"%{{lookup('key{at + 1}')}}%{{lookup('key{at + 1}')}}\"\n" for at in range(n))
    return stacked(1, "first", lambda _: f"{keys}key{n}: 0\n")


CLIFFS: list[tuple[Callable[[int], Site], int]] = [
    (merged_map, 450),
    (merged_nested_map, 450),
    (merged_list, 450),
    (replaced_entry, 450),
    (repeated_entry, 450),
    (levels_and_keys, 450),
    (anchored_patterns, 1000),
    (floating_patterns, 1000),
    (patterns_and_hosts, 1000),
    (pattern_with_fact, 1000),
    (long_string, 20_000),
    (token_bomb, 40),
]


def check_out(site: Site, directory: Path) -> None:
    """Commits the site, and then changes each list and each number in the working tree."""
    for name, text in site.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)
    git = ["git", "-c", "user.name=bench", "-c", "user.email=bench@example.com"]
    for arguments in (["init", "-q"], ["add", "-A"], ["commit", "-qm", "Generate"]):
        subprocess.run(git + arguments, cwd=directory, check=True)
    for name in (COMMON, "data/level0.yaml"):
        if name in site:
            changed = site[name].replace("[common]", "[new]").replace("0]", "0, new]").replace(": 0", ": -1")
            (directory / name).write_text(changed)


def seconds(command: str, directory: Path) -> float:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    result = subprocess.run([PROGRAM, command], cwd=directory, capture_output=True, text=True, check=False)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    # 4 is for findings.
    if result.returncode not in (0, 4):
        raise SystemExit(f"`{command}` failed in {directory}:\n{result.stderr}")
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--scale", type=float, default=1.0, help="multiply each n by this")
    parser.add_argument("--keep", type=Path, help="generate the sites in this new directory, and keep them")
    parser.add_argument("names", nargs="*", metavar="NAME", help="run only these")
    options = parser.parse_args()

    print(f"{'site':20} {'command':8} {'n':>5} {'at n':>8} {'at 2n':>8} {'ratio':>6}")
    with tempfile.TemporaryDirectory() as temporary:
        for generate, full_size in CLIFFS:
            name = generate.__name__
            if options.names and name not in options.names:
                continue
            n = max(1, round(full_size * options.scale))
            base = options.keep or Path(temporary)
            for size in (n, 2 * n):
                check_out(generate(size), base / f"{name}-{size}")
            for command in ("lint", "diff"):
                small = seconds(command, base / f"{name}-{n}")
                large = seconds(command, base / f"{name}-{2 * n}")
                print(f"{name:20} {command:8} {n:5} {small:7.2f}s {large:7.2f}s {large / small:6.1f}", flush=True)


if __name__ == "__main__":
    main()
