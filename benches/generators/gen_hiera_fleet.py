#!/usr/bin/env python3
"""Make a Hiera 5 data set and a fleet of nodes for speed measurements.

usage: gen_hiera_fleet.py --out DIR [--nodes 1000] [--levels 5] [--keys 500] [--seed 1]

The same arguments always give the same bytes. Written below DIR:

  hiera.yaml       version 5, LEVELS levels, all yaml_data
  data/...         the data files
  nodes.jsonl      one node a line: {"certname", "facts", "trusted", "keys"}, with 60 KB of facts
  keys.json        {"first": [...], "deep": [...]}: the keys of the warm measurements

The levels, highest first: one file per node (certname), then LEVELS-2 levels each
driven by a fact dim1, dim2, ... with 4, 8, 12, ... distinct values, then common.yaml.

common.yaml defines every key. A file of a dimension defines a fifth of the keys, a
node file a twentieth (chosen at random per file). The kinds of the keys, by index
modulo 20: 8 strings, 3 integers, 1 boolean, 3 arrays of four strings, 3 mappings
(two scalars, an array of two, and a nested mapping of two), 1 string with a fact
token, 1 string with a token which looks up another (string) key.

lookup_options in common.yaml ask for a deep merge of the mappings and a unique merge
of the arrays (patterns by the ending of the key). Each node lists 50 keys (or all, if
there are fewer), drawn at random for that node.
"""

import argparse
import json
import os
import random
from typing import Any

from real_facts import of_real_size

KINDS = ["str"] * 8 + ["int"] * 3 + ["bool"] + ["list"] * 3 + ["map"] * 3 + ["fact"] + ["ref"]
WORDS = (
    "alpha bravo charlie delta echo foxtrot golf hotel india juliet kilo lima mike "
    "november oscar papa quebec romeo sierra tango"
).split()


def key_name(i: int) -> str:
    return f"profile{i % 25:02d}::part{i:04d}::{KINDS[i % 20]}"


def value(i: int, rng: random.Random, nkeys: int) -> Any:
    kind = KINDS[i % 20]

    def word() -> str:
        return f"{rng.choice(WORDS)}-{rng.randrange(1000)}"

    if kind == "str":
        return f"{word()}.{word()}.example.net"
    if kind == "int":
        return rng.randrange(1, 65536)
    if kind == "bool":
        return rng.random() < 0.5
    if kind == "list":
        return [word() for _ in range(4)]
    if kind == "map":
        return {
            "name": word(),
            "port": rng.randrange(1, 65536),
            "tags": [word(), word()],
            "nested": {rng.choice(WORDS): word(), "weight": rng.randrange(100)},
        }
    if kind == "fact":
        return f"{word()}-%{{facts.os.family}}-%{{facts.dim1}}"
    j = rng.randrange(max(1, nkeys // 20)) * 20  # always a key of kind "str"
    return f"{word()} via %{{lookup('{key_name(min(j, nkeys - 1) // 20 * 20)}')}}"


def scalar(v: Any) -> str:
    if isinstance(v, bool):
        return "true" if v else "false"
    if isinstance(v, int):
        return str(v)
    return json.dumps(v)


def emit(v: Any, ind: int, out: list[str]) -> None:
    pad = "  " * ind
    if isinstance(v, dict):
        for k, x in v.items():
            k = json.dumps(k)
            if isinstance(x, (dict, list)) and x:
                out.append(f"{pad}{k}:")
                emit(x, ind + 1, out)
            else:
                out.append(f"{pad}{k}: {scalar(x)}")
    else:
        for x in v:
            out.append(f"{pad}- {scalar(x)}")


def write_yaml(path: str, doc: dict[str, Any]) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    out = ["---"]
    emit(doc, 0, out)
    with open(path, "w", encoding="utf-8") as f:
        f.write("\n".join(out) + "\n")


def main() -> None:
    ap = argparse.ArgumentParser(description=__doc__.split("\n")[0])
    ap.add_argument("--out", required=True)
    ap.add_argument("--nodes", type=int, default=1000)
    ap.add_argument("--levels", type=int, default=5)
    ap.add_argument("--keys", type=int, default=500)
    ap.add_argument("--seed", type=int, default=1)
    a = ap.parse_args()
    if a.levels < 2 or a.nodes < 1 or a.keys < 1:
        ap.error("need at least 2 levels, 1 node and 1 key")
    rng = random.Random(a.seed)
    dims = [4 * (d + 1) for d in range(a.levels - 2)]
    data = os.path.join(a.out, "data")

    lines = [
        "---",
        "version: 5",
        "defaults:",
        "  datadir: data",
        "  data_hash: yaml_data",
        "hierarchy:",
        '  - name: "node"',
        '    path: "nodes/%{trusted.certname}.yaml"',
    ]
    for d in range(len(dims)):
        lines += [f'  - name: "dim{d + 1}"', f'    path: "dim{d + 1}/%{{facts.dim{d + 1}}}.yaml"']
    lines += ['  - name: "common"', '    path: "common.yaml"']
    os.makedirs(a.out, exist_ok=True)
    with open(os.path.join(a.out, "hiera.yaml"), "w", encoding="utf-8") as f:
        f.write("\n".join(lines) + "\n")

    every = range(a.keys)
    common = {"lookup_options": {"^.*::map$": {"merge": "deep"}, "^.*::list$": {"merge": "unique"}}}
    common.update((key_name(i), value(i, rng, a.keys)) for i in every)
    write_yaml(os.path.join(data, "common.yaml"), common)

    def part(share: float) -> list[int]:
        return sorted(rng.sample(every, max(1, int(a.keys * share))))

    for d, n in enumerate(dims):
        for v in range(n):
            write_yaml(
                os.path.join(data, f"dim{d + 1}", f"v{v}.yaml"), {key_name(i): value(i, rng, a.keys) for i in part(0.2)}
            )
    with open(os.path.join(a.out, "nodes.jsonl"), "w", encoding="utf-8") as f:
        for n in range(a.nodes):
            name = f"node{n:05d}.example.net"
            write_yaml(
                os.path.join(data, "nodes", f"{name}.yaml"), {key_name(i): value(i, rng, a.keys) for i in part(0.05)}
            )
            facts = {
                "networking": {"fqdn": name, "ip": f"10.{n >> 16 & 255}.{n >> 8 & 255}.{n & 255}"},
                "os": {
                    "family": rng.choice(["Debian", "RedHat", "Suse"]),
                    "release": {"major": str(rng.randrange(7, 13))},
                },
                "processors": {"count": rng.choice([2, 4, 8])},
            }
            facts.update({f"dim{d + 1}": f"v{rng.randrange(c)}" for d, c in enumerate(dims)})
            keys = [key_name(i) for i in rng.sample(every, min(50, a.keys))]
            trusted = {"authenticated": "remote", "certname": name, "extensions": {}}
            line = json.dumps({"certname": name, "facts": "FACTS", "trusted": trusted, "keys": keys})
            f.write(line.replace('"FACTS"', of_real_size(facts, n)) + "\n")
    with open(os.path.join(a.out, "keys.json"), "w", encoding="utf-8") as f:
        json.dump(
            {
                "first": [key_name(i) for i in every],
                "deep": [key_name(i) for i in every if KINDS[i % 20] in ("map", "list")],
            },
            f,
        )
        f.write("\n")


if __name__ == "__main__":
    main()
