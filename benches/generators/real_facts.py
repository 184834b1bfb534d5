#!/usr/bin/env python3
"""Gives generated hosts facts of real size: about 60 KB each, shaped like those of Facter 4.

    real_facts.py DIR

Replaces each YAML file that gen_site.py wrote below DIR with a JSON file. The host keeps its own facts. The added ones
are those that take the space on a host with containers: interfaces, mount points and packages.
"""

import functools
import json
import sys
from pathlib import Path
from typing import Any

Facts = dict[str, Any]

# Becomes the host's number, so that names and addresses differ between hosts, as real ones do.
NUMBER = "@@@@"


def space(total: int) -> Facts:
    used = total // 3
    return {
        "available": f"{(total - used) / 2**30:.2f} GiB",
        "available_bytes": total - used,
        "capacity": "33.33%",
        "size": f"{total / 2**30:.2f} GiB",
        "size_bytes": total,
        "used": f"{used / 2**30:.2f} GiB",
        "used_bytes": used,
    }


def interface(index: int) -> Facts:
    address = f"fe80::{NUMBER}:{index:x}"
    mask = "ffff:ffff:ffff:ffff::"
    return {
        "bindings6": [{"address": address, "netmask": mask, "network": "fe80::", "scope6": "link", "flags": []}],
        "ip6": address,
        "mac": f"02:42:ac:11:00:{index:02x}",
        "mtu": 1500,
        "netmask6": mask,
        "network6": "fe80::",
        "operational_state": "up",
        "physical": False,
        "scope6": "link",
    }


def mount(index: int) -> Facts:
    options = ["rw", "relatime", f"upperdir=/var/lib/docker/overlay2/{NUMBER}{index:028x}/diff"]
    return {**space((20 + index) << 30), "device": "overlay", "filesystem": "overlay", "options": options}


def ssh_key(kind: str, length: int) -> Facts:
    fingerprints = {"sha1": f"SSHFP 1 1 {NUMBER * 10}", "sha256": f"SSHFP 1 2 {NUMBER * 16}"}
    return {"fingerprints": fingerprints, "key": f"AAAA{NUMBER}" * (length // 8), "type": kind}


@functools.cache
def templates() -> tuple[str, str]:
    """Returns the JSON of the added facts and of the added interfaces, each without its braces."""
    facts = {
        "aio_agent_version": "7.23.0",
        "augeas": {"version": "1.14.1"},
        "facterversion": "4.10.0",
        "disks": {f"sd{letter}": {"model": "QEMU HARDDISK", "size": "80.00 GiB", "type": "ssd"} for letter in "abcd"},
        "dmi": {"bios": {"vendor": "SeaBIOS", "version": "1.16.3"}, "product": {"serial_number": f"VM-{NUMBER}"}},
        "filesystems": "ext2,ext3,ext4,vfat,xfs",
        "fips_enabled": False,
        "identity": {"gid": 0, "group": "root", "privileged": True, "uid": 0, "user": "root"},
        "kernelmajversion": "6.1",
        "kernelrelease": "6.1.0-37-amd64",
        "kernelversion": "6.1.0",
        "load_averages": {"15m": 0.21, "1m": 0.35, "5m": 0.28},
        "mountpoints": {f"/var/lib/docker/overlay2/{NUMBER}{index:028x}/merged": mount(index) for index in range(45)},
        "packages": {f"libexample{index}": {"version": f"1.{index}-1", "arch": "amd64"} for index in range(480)},
        "partitions": {f"/dev/sda{index}": {**space(index << 33), "filesystem": "ext4"} for index in range(1, 5)},
        "path": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/opt/puppetlabs/bin",
        "ruby": {"platform": "x86_64-linux", "sitedir": "/opt/puppetlabs/puppet/lib/ruby", "version": "3.2.5"},
        "ssh": {
            "ecdsa": ssh_key("ecdsa-sha2-nistp256", 140),
            "ed25519": ssh_key("ssh-ed25519", 68),
            "rsa": ssh_key("ssh-rsa", 544),
        },
        "system_uptime": {"days": 41, "hours": 990, "seconds": 3564000, "uptime": "41 days"},
        "timezone": "UTC",
    }
    interfaces = {f"veth{NUMBER}{index:03x}": interface(index) for index in range(40)}
    return json.dumps(facts)[1:-1], json.dumps(interfaces)[1:-1]


def of_real_size(facts: Facts, number: int) -> str:
    """Returns a host's facts and the added ones as JSON. Joining text is much faster than writing 60 KB per host."""
    added, interfaces = (text.replace(NUMBER, f"{number:04x}") for text in templates())
    networking = facts.get("networking", {})
    networking = {**networking, "interfaces": {**networking.get("interfaces", {}), "INTERFACES": 0}}
    own = json.dumps({**facts, "networking": networking}).replace('"INTERFACES": 0', interfaces)
    return f"{own[:-1]}, {added}}}"


def scalar(text: str) -> Any:
    if text.startswith("["):
        return [scalar(item) for item in text[1:-1].split(", ") if item]
    if text.startswith("'"):
        return text[1:-1].replace("''", "'")
    try:
        return json.loads(text)
    except ValueError:
        return text


def read_yaml(text: str) -> Facts:
    """Reads the little YAML that gen_site.py writes: maps, lists of scalars, and two spaces per level."""
    root: Facts = {}
    # For each level above the current line, a map and the key in it that is being filled.
    parents: list[tuple[Facts, str]] = []
    for line in text.splitlines()[1:]:
        content = line.lstrip()
        del parents[(len(line) - len(content)) // 2 :]
        if content.startswith("- "):
            parent, key = parents[-1]
            parent.setdefault(key, []).append(scalar(content[2:]))
            continue
        current = parents[-1][0].setdefault(parents[-1][1], {}) if parents else root
        key, _, value = content.partition(":")
        if value:
            current[key] = scalar(value.strip())
        else:
            parents.append((current, key))
    return root


def enlarge(directory: Path) -> None:
    for number, path in enumerate(sorted(directory.rglob("*.yaml"))):
        path.with_suffix(".json").write_text(of_real_size(read_yaml(path.read_text()), number) + "\n")
        path.unlink()


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit("usage: real_facts.py DIR")
    enlarge(Path(sys.argv[1]))
