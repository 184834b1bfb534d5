"""Generates valid Ansible inventories, and patterns for their hosts."""

import json
import random
from dataclasses import dataclass
from pathlib import Path

GROUPS = ["web", "db", "live", "eu", "Edge", "web_2"]
ENTRIES = {
    "web[1:3]": ["web1", "web2", "web3"],
    "web2": ["web2"],
    "db[01:05:2].example.com": ["db01.example.com", "db03.example.com", "db05.example.com"],
    "node-[a:b]": ["node-a", "node-b"],
    "mail:2222": ["mail"],
    "10.0.0.7": ["10.0.0.7"],
    "[fe80::1]:22": ["fe80::1"],
}
INI = ["1", "-0x1f", "0644", "1.10", "1e3", "True", "true", "None", "x", "\"'2'\"", '"a b"', "1,2", "\"[1, 'x']\""]
YAML = ["1", "0644", "1.10", "1e3", "1:30", "yes", "x", "~", "'2'", "[1, x]", "{k: 1}", "{l: [2]}"]


@dataclass
class Generated:
    """The sources for `-i`, relative to the top, and the names in them."""

    sources: list[str]
    hosts: list[str]
    groups: list[str]
    # The groups without grandchildren. In others, Ansible's order of hosts can vary between runs.
    ordered: list[str]


def variables(rng: random.Random, values: list[str], sign: str) -> list[str]:
    """Sets some of `a` to `f`. Half of the values are unique, so that they tell which one won."""
    names = rng.sample("abcdef", rng.randint(0, 3))
    return [name + sign + rng.choice([rng.choice(values), f"v{rng.randrange(10**6)}"]) for name in names]


def source(rng: random.Random, is_ini: bool, hosts: set[str], children: dict[str, set[str]]) -> str:
    """Returns the text of one file, and adds its names to `hosts` and `children`."""
    groups = rng.sample(GROUPS, rng.randint(1, 5))
    values, sign = (INI, "=") if is_ini else (YAML, ": ")
    lines = []
    for group in ["all", *groups]:
        # Links follow the order of GROUPS, so there is no cycle.
        later = GROUPS if group == "all" else GROUPS[GROUPS.index(group) + 1 :]
        below = [name for name in groups if name in later and rng.random() < 0.4]
        children.setdefault(group, set()).update(below)
        entries = rng.sample(sorted(ENTRIES), rng.randint(group == groups[0], 2))
        hosts.update(host for entry in entries for host in ENTRIES[entry])
        own = variables(rng, values, sign)
        if group != "all" and rng.random() < 0.3:
            own.append(f"ansible_group_priority{sign}{rng.randint(0, 3)}")
        if is_ini:
            lines += [] if group == "all" else [f"[{group}]"]
            lines += [" ".join([entry, *variables(rng, values, sign)]) for entry in entries]
            lines += [f"[{group}:children]", *below, f"[{group}:vars]", *own]
        else:
            lines += [f"{group}:", "  hosts:"]
            lines += [f"    {json.dumps(entry)}: {{{', '.join(variables(rng, values, sign))}}}" for entry in entries]
            lines += ["  children:", *(f"    {name}:" for name in below), "  vars:", *(f"    {line}" for line in own)]
    return "\n".join(lines) + "\n"


def generate(rng: random.Random, top: Path) -> Generated:
    """Writes an inventory with its `group_vars` and `host_vars` below `top`."""
    names = rng.choice([["hosts"], ["hosts.yml"], ["hosts", "more.yml"], ["inv/1.yml", "inv/2.ini", "inv/3/more"]])
    is_folder = names[0].startswith("inv/")
    hosts: set[str] = set()
    children: dict[str, set[str]] = {}
    files = {name: source(rng, not name.endswith(".yml"), hosts, children) for name in names}
    for folder, owners in [("group_vars", sorted(children)), ("host_vars", sorted(hosts))]:
        for owner in owners:
            for ending in rng.sample([".yml", ".yaml", "/a.yml", "/B", "/c/d.yml", "/e.txt"], rng.randint(0, 2)):
                name = f"{'inv/' if is_folder else ''}{folder}/{owner}{ending}"
                files[name] = "\n".join(variables(rng, YAML, ": "))
    for name, text in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text, encoding="utf-8")
    groups = sorted(set(children) - {"all"})
    ordered = [group for group in groups if not any(children[child] for child in children[group])]
    return Generated(["inv"] if is_folder else names, sorted(hosts), groups, ordered)


def pattern(rng: random.Random, generated: Generated) -> str:
    """Returns a valid pattern, which may match no host."""
    terms = []
    for _ in range(rng.randint(1, 3)):
        subscripted = rng.choice(generated.ordered) + rng.choice(["[0]", "[-1]", "[0:1]", "[1:]"])
        other = rng.choice(["all", "ungrouped", "*", "web*", "*.com", "node-?", "[dw]*[!2]", "~(web|db)[0-2]", "gone"])
        name = rng.choice([rng.choice(generated.groups), rng.choice(generated.hosts), subscripted, other])
        terms.append(rng.choice(["", "", "&", "!"]) + name)
    return rng.choice([",", ":", ", "]).join(terms)
