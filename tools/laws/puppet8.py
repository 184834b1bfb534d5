#!/usr/bin/env python3
"""Writes the site of real modules as it is after an upgrade to Puppet 8. It sets no dialect."""

import argparse
import json
import shutil
from pathlib import Path

from catalog_diff import SITE

VERSION = "8.10.0"
LEGACY_FACTS = (
    "architecture",
    "domain",
    "fqdn",
    "hardwaremodel",
    "hostname",
    "interfaces",
    "ipaddress",
    "lsb",
    "operatingsystem",
    "osfamily",
    "selinux",
)

# Version 7 of the module `firewall` has replaced `action`, and stdlib 9 has renamed a function.
RENAMES = {
    "action => ": "jump => ",
    "action == ": "jump == ",
    "ensure_packages(": "stdlib::ensure_packages(",
}

# Debian's package of this module lacks its hiera.yaml.
MORE_DATA = """
ssh::client::ssh_config: /etc/ssh/ssh_config
ssh::client::default_options: {}
"""


def upgrade(site: Path, modules: Path) -> None:
    shutil.copytree(SITE, site)
    (site / "environment.conf").write_text(f"modulepath = site:{modules.resolve()}\n")
    with (site / "data/common.yaml").open("a") as data:
        data.write(MORE_DATA)
    for file in site.glob("facts/*.json"):
        facts = {name: value for name, value in json.loads(file.read_text()).items() if not is_legacy(name)}
        file.write_text(json.dumps(facts | {"clientversion": VERSION, "puppetversion": VERSION}, indent=2))
    for file in site.glob("site/profile/manifests/*.pp"):
        text = file.read_text()
        for old, new in RENAMES.items():
            text = text.replace(old, new)
        file.write_text(text)


def is_legacy(fact: str) -> bool:
    return fact.startswith(LEGACY_FACTS)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("modules", type=Path, help="the directory with the modules for Puppet 8")
    parser.add_argument("site", type=Path, help="the directory to create")
    options = parser.parse_args()
    upgrade(options.site, options.modules)
