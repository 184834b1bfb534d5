#!/usr/bin/env python3
"""Generate a fleet: facts of N hosts and a Hiera 5 tree, the same bytes on every run.

    gen_layers.py OUT [--hosts 1000] [--vars 200]

There are K variables, all of them defined in the layer 'common', partly overridden
by the layers environment (4), region (6), role (20) and, for 30 % of the hosts, node.
Variables are scalars (40 %), lists of strings (20 %) and maps nested up to three
levels (40 %); about a tenth of the strings refer to a fact.

OUT/hosts.txt               the host names (FQDN), one a line
OUT/keys.txt                the K variable names, one a line
OUT/facts/HOST.json         facts: networking, os, processors, memory, mounts, tier, role, region
OUT/hiera/                  hiera.yaml, data/common.yaml, data/environments/TIER.yaml,
                            data/regions/REGION.yaml, data/roles/ROLE.yaml, data/nodes/HOST.yaml;
                            lookup_options ask for 'deep' on maps and 'unique' on lists

Flags for other shapes: --roles, --regions, --node-percent, --only-data (no facts).
"""

import argparse
import json
import os
import re
from typing import Any

from gen_hcl import WORDS, Rng

Data = dict[str, Any]
# The data of each member of each level, such as `layers["roles"]["web"]`.
Layers = dict[str, dict[str, Data]]
# The arguments of `facts`.
Host = tuple[str, str, str, str, str, int]

TIERS = ("prod", "staging", "dev", "test")
REGIONS = (
    "eu-west-1",
    "eu-central-1",
    "us-east-1",
    "us-west-2",
    "ap-southeast-2",
    "sa-east-1",
    "af-south-1",
    "ca-central-1",
)
FACTS = ("networking.hostname", "networking.ip", "os.name", "region", "tier", "role")


# ---------------------------------------------------------------- the logical content


def string(r: Rng) -> str:
    k = r.below(20)
    word = "%s-%s-%d" % (r.pick(WORDS), r.pick(WORDS), r.below(1000))
    if k == 0:
        return word + ".%{facts." + r.pick(FACTS) + "}.example.net"
    if k == 1:
        return "/srv/%{facts." + r.pick(FACTS) + "}/" + word
    if k == 2:
        return "https://%s:%d/%s?limit=%d" % (word, r.below(65536), r.pick(WORDS), r.below(500))
    if k == 3:
        return "%s: the %s of %s, see %s" % (r.pick(WORDS).title(), r.pick(WORDS), r.pick(WORDS), word)
    return word


def scalar(r: Rng) -> object:
    k = r.below(20)
    if k < 12:
        return string(r)
    if k < 17:
        return r.below(100000)
    if k == 17:
        return r.below(400) / 4
    return bool(r.below(2))


def strings(r: Rng) -> list[str]:
    return [string(r) for _ in range(r.between(2, 9))]


def nested(r: Rng, depth: int) -> Data:
    out: Data = {}
    for i in range(r.between(3, 8)):
        key = r.pick(WORDS) if i % 2 else "%s_%s" % (r.pick(WORDS), r.pick(WORDS))
        k = r.below(10)
        if depth > 1 and k < 3:
            out[key] = nested(r, depth - 1)
        elif k == 3:
            out[key] = strings(r)
        else:
            out[key] = scalar(r)
    return out


def override(r: Rng, old: Any) -> Any:
    """A value of the same shape as old, holding a part of it, as an upper layer would."""
    if isinstance(old, dict):
        out = {}
        for key, value in old.items():
            if r.chance(35):
                out[key] = override(r, value)
        if r.chance(30) or not out:
            out["%s_extra" % r.pick(WORDS)] = scalar(r)
        return out
    if isinstance(old, list):
        return [string(r) for _ in range(r.between(1, 3))]
    if isinstance(old, bool):
        return not old
    if isinstance(old, int):
        return r.below(100000)
    if isinstance(old, float):
        return r.below(400) / 4
    return string(r)


def layer(r: Rng, common: Data, percent: int) -> Data:
    return {k: override(r, v) for k, v in common.items() if r.chance(percent)}


def model(a: argparse.Namespace) -> tuple[Layers, list[Host]]:
    r = Rng(42)
    common: Data = {}
    while len(common) < a.vars:
        key = "%s::%s" % (
            WORDS[len(common) // 12 % len(WORDS)],
            "_".join((r.pick(WORDS), r.pick(WORDS))[: r.between(1, 2)]),
        )
        if key in common:
            continue
        k = r.below(10)
        common[key] = scalar(r) if k < 4 else strings(r) if k < 6 else nested(r, 3)
    layers = {"common": {"common": common}}
    layers["environments"] = {t: layer(r, common, 15) for t in TIERS}
    layers["regions"] = {g: layer(r, common, 8) for g in REGIONS[: a.regions]}
    layers["roles"] = {
        "%s-%s" % (WORDS[(i * 7) % len(WORDS)], r.pick(WORDS)): layer(r, common, 20) for i in range(a.roles)
    }
    roles = tuple(layers["roles"])
    layers["nodes"] = {}
    hosts = []
    for i in range(a.hosts):
        tier, region, role = r.pick(TIERS), r.pick(REGIONS[: a.regions]), r.pick(roles)
        host = "%s-%05d" % (role, i)
        fqdn = "%s.%s.%s.example.com" % (host, tier, region)
        hosts.append((fqdn, host, tier, region, role, i))
        if r.chance(a.node_percent):
            layers["nodes"][fqdn] = layer(r, common, 2)
    return layers, hosts


def facts(fqdn: str, host: str, tier: str, region: str, role: str, i: int) -> Data:
    r = Rng(1000 + i)
    ip = "10.%d.%d.%d" % (i >> 14 & 255, i >> 7 & 127, (i & 127) + 1)
    cpus = 1 << r.between(0, 6)
    return {
        "tier": tier,
        "region": region,
        "role": role,
        # the four that a lookup by command line wants together
        "clientcert": fqdn,
        "fqdn": fqdn,
        "hostname": host,
        "domain": fqdn.split(".", 1)[1],
        "networking": {
            "fqdn": fqdn,
            "hostname": host,
            "domain": fqdn.split(".", 1)[1],
            "ip": ip,
            "primary": "eth0",
            "interfaces": {
                "eth0": {
                    "ip": ip,
                    "mtu": 1500,
                    "netmask": "255.255.128.0",
                    "mac": "02:%02x:%02x:%02x:%02x:%02x" % tuple(r.below(256) for _ in range(5)),
                },
                "lo": {"ip": "127.0.0.1", "mtu": 65536, "netmask": "255.0.0.0"},
            },
        },
        "os": {
            "name": r.pick(("Debian", "Ubuntu", "RedHat")),
            "family": r.pick(("Debian", "RedHat")),
            "architecture": "x86_64",
            "release": {"full": "%d.%d" % (r.between(8, 24), r.below(10)), "major": str(r.between(8, 24))},
        },
        "processors": {"count": cpus, "isa": "x86_64", "models": ["vCPU 2.6 GHz"] * min(cpus, 8)},
        "memory": {"system": {"total_bytes": (1 << r.between(31, 38)), "used": "%d MiB" % r.below(8000)}},
        "mountpoints": {
            m: {"filesystem": "ext4", "size_bytes": r.below(1 << 40), "options": ["rw", "relatime"]}
            for m in ("/", "/boot", "/srv", "/var")
        },
        "kernelversion": "6.1.%d" % r.below(100),
        "uptime_seconds": r.below(10**7),
        "is_virtual": True,
        "uuid": "%08x-%04x-4%03x-8%03x-%012x"
        % (r.below(1 << 32), r.below(1 << 16), r.below(1 << 12), r.below(1 << 12), r.below(1 << 48)),
    }


# ---------------------------------------------------------------- YAML

PLAIN = re.compile(r"^[A-Za-z_/][A-Za-z0-9_./-]*$")
RESERVED = {"true", "false", "null", "yes", "no", "on", "off", "y", "n"}


def yaml_scalar(v: object) -> str:
    if isinstance(v, bool):
        return "true" if v else "false"
    if isinstance(v, (int, float)):
        return repr(v)
    s = str(v)
    if PLAIN.match(s) and s.lower() not in RESERVED:
        return s
    if "'" in s:
        return json.dumps(s)
    return "'%s'" % s


def yaml_key(k: str) -> str:
    return k if PLAIN.match(k.replace("::", "_")) and k.lower() not in RESERVED else json.dumps(k)


def yaml_lines(v: Data, pad: str, out: list[str]) -> None:
    for key, value in v.items():
        key = yaml_key(key)
        if isinstance(value, dict) and value:
            out.append("%s%s:" % (pad, key))
            yaml_lines(value, pad + "  ", out)
        elif isinstance(value, dict):
            out.append("%s%s: {}" % (pad, key))
        elif isinstance(value, list):
            out.append("%s%s:" % (pad, key))
            for item in value:
                out.append("%s  - %s" % (pad, yaml_scalar(item)))
        else:
            out.append("%s%s: %s" % (pad, key, yaml_scalar(value)))


def yaml(v: Data) -> str:
    out: list[str] = []
    yaml_lines(v, "", out)
    return "\n".join(out) + "\n"


# ---------------------------------------------------------------- files


def write(path: str, data: str) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w", encoding="utf-8", newline="\n") as f:
        f.write(data)


def hiera(out: str, layers: Layers) -> None:
    write(
        out + "/hiera.yaml",
        """---
version: 5
defaults:
  datadir: data
  data_hash: yaml_data
hierarchy:
  - name: node
    path: "nodes/%{facts.networking.fqdn}.yaml"
  - name: role
    path: "roles/%{facts.role}.yaml"
  - name: region
    path: "regions/%{facts.region}.yaml"
  - name: environment
    path: "environments/%{facts.tier}.yaml"
  - name: common
    path: common.yaml
""",
    )
    options = {}
    for key, value in layers["common"]["common"].items():
        if isinstance(value, dict):
            options[key] = {"merge": "deep"}
        elif isinstance(value, list):
            options[key] = {"merge": "unique"}
    for kind, members in layers.items():
        for member, data in members.items():
            text = "---\n" + (yaml(data) if data else "{}\n")
            if kind == "common":
                text += yaml({"lookup_options": options})
                write(out + "/data/common.yaml", text)
            else:
                write("%s/data/%s/%s.yaml" % (out, kind, member), text)


def main() -> None:
    p = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("out")
    p.add_argument("--hosts", type=int, default=1000)
    p.add_argument("--vars", type=int, default=200)
    p.add_argument("--roles", type=int, default=20)
    p.add_argument("--regions", type=int, default=6, choices=range(1, len(REGIONS) + 1))
    p.add_argument("--node-percent", type=int, default=30)
    p.add_argument("--only-data", action="store_true", help="write no facts")
    a = p.parse_args()
    layers, hosts = model(a)
    write(a.out + "/hosts.txt", "".join(h[0] + "\n" for h in hosts))
    write(a.out + "/keys.txt", "".join(k + "\n" for k in layers["common"]["common"]))
    if not a.only_data:
        for h in hosts:
            write("%s/facts/%s.json" % (a.out, h[0]), json.dumps(facts(*h), indent=1) + "\n")
    hiera(os.path.join(a.out, "hiera"), layers)


if __name__ == "__main__":
    main()
