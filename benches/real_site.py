#!/usr/bin/env python3
"""Measures the CPU time per resource of two real sites, and of warm Puppet for the first.

    benches/real_site.py [--turns 3] [--beside PROGRAM] MIRAHEZE WIKIMEDIA

The arguments are checkouts of `miraheze/puppet` at 7942c950, and of `wikimedia/operations-puppet` at 2fc52d64.
A copy of the first gets made-up facts and secrets, and its PuppetDB has no results. Puppet cannot compile the second
without its private repository, so there Strata compiles the samples `db11*`, and runs the gate for that commit.

Times are the least of all turns, and count as in catalog.py. With `--beside`, another build of Strata takes turns with
this one. Needs Puppet. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import itertools
import json
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from catalog import SITE, cpu_of_children, record, row
from facts import program

# The site's own hierarchy, with one file instead of the private levels.
HIERARCHY = """\
version: 5
defaults: {datadir: hieradata, data_hash: yaml_data}
hierarchy:
  - {name: node, path: "hosts/%{networking.hostname}.yaml"}
  - {name: role, path: "role/common/%{::_role}.yaml"}
  - {name: common, lookup_key: "vmlib::expand_path", path: common}
  - {name: made up, path: made-up.yaml}
"""

EMPTY_QUERY = """\
Puppet::Functions.create_function(:puppetdb_query) do
  def puppetdb_query(*)
    []
  end
end
"""

# Debian's Puppet lacks these types.
CORE_TYPES = {
    "sshkey": "name ensure type key host_aliases target",
    "cron": "name ensure command user minute hour month monthday weekday environment special",
}

PRIVATE_FILE = re.compile(r"file\('/etc/puppetlabs/[^']*'\)")
PRIVATE_DATA = re.compile(r"loadyaml\('/etc/puppetlabs/[^']*'\)")
# The private levels may have any key without a default.
REQUIRED_KEY = re.compile(r"lookup\('([^']*)'\)")
GROUPS = ["db", "mw", "os"]
GATE = ["diff", "HEAD~", "HEAD", "--fail-on", "errors"]


def write_facts(directory: Path) -> None:
    """Writes 24 hosts, whose names fit the site's node definitions."""
    directory.mkdir()
    original = (SITE / "facts/dev1.ams.example.com.json").read_text()
    addresses = {"ip": "192.0.2.13", "ip6": "2001:db8::1"}
    for group, rack, cloud in itertools.product(GROUPS, "12", "0569"):
        name = f"{group}{rack}{cloud}1"
        facts = json.loads(original.replace("ams.example.com", "fsslc.wtnet").replace("dev1", name))
        facts["networking"] |= addresses | {"primary": "ens18", "interfaces": {"ens18": addresses, "ens19": addresses}}
        facts["os"]["distro"]["release"] = facts["os"]["release"]
        facts |= {"virtual": "kvm", "dmi": {"manufacturer": "QEMU"}, "ssh": {"ecdsa": {"key": "AAAA"}}}
        (directory / f"{name}.fsslc.wtnet.json").write_text(json.dumps(facts))


def make_compilable(site: Path) -> None:
    secrets = {}
    for manifest in sorted(site.glob("modules/*/manifests/**/*.pp")):
        text = manifest.read_text()
        manifest.write_text(PRIVATE_DATA.sub("{}", PRIVATE_FILE.sub("'192.0.2.1'", text)))
        for key in REQUIRED_KEY.findall(text):
            secrets[key] = "made-up"
    (site / "hieradata/made-up.yaml").write_text(json.dumps(secrets))
    # Puppet calls a backend only for a path that exists.
    (site / "hieradata/common").mkdir()
    (site / "hiera.yaml").write_text(HIERARCHY)

    plugins = site / "modules/vmlib/lib/puppet"
    (plugins / "functions/puppetdb_query.rb").write_text(EMPTY_QUERY)
    (plugins / "type").mkdir(exist_ok=True)
    for name, parameters in CORE_TYPES.items():
        body = "".join(f"  newparam(:{parameter})\n" for parameter in parameters.split())
        (plugins / f"type/{name}.rb").write_text(f"Puppet::Type.newtype(:{name}) do\n{body}end\n")
    write_facts(site / "facts")


def run(strata: Path, site: Path, arguments: list[str]) -> tuple[float, subprocess.CompletedProcess[str]]:
    before = cpu_of_children()
    result = subprocess.run([strata, *arguments], cwd=site, capture_output=True, text=True, check=False)
    return cpu_of_children() - before, result


def time_programs(task: str, programs: list[Path], site: Path, arguments: list[str], turns: int) -> float:
    """Prints the CPU seconds of each program, and returns those of the first."""
    times = [[run(strata, site, arguments)[0] for strata in programs] for _ in range(turns)]
    own, *others = (min(column) for column in zip(*times, strict=True))
    row(task, own * 1000, "ms")
    for other in others:
        row("  other / own", other / own, "")
    return float(own)


def time_catalogs(name: str, programs: list[Path], site: Path, hosts: str, turns: int) -> None:
    arguments = ["catalog", "--node", hosts]
    _, result = run(programs[0], site, arguments)
    # Puppet counts a class as a resource.
    counts = [int(it[1]) + int(it[2]) for it in re.finditer(r"(\d+) classes, (\d+) resources", result.stdout)]
    if result.returncode != 0 or not counts:
        sys.exit(f"{name}: status {result.returncode}\n{result.stderr}")
    seconds = time_programs(f"{name}, {len(counts)} catalogs", programs, site, arguments, turns)
    row(f"{name}, per one of {sum(counts)} resources", seconds / sum(counts) * 1e6, "µs")


def time_puppet(site: Path, turns: int) -> None:
    # The recorder compiles `web1#2.json` as the host `web1` again.
    twice = shutil.copytree(site / "facts", site.parent / "twice")
    for file in site.glob("facts/*.json"):
        shutil.copy(file, twice / f"{file.stem}#2.json")
    cold = []
    longer = []
    for _ in range(turns):
        timing, resources = record(site / "facts", site)
        cold.append(timing.cpu)
        longer.append(record(twice, site)[0].cpu)
    count = sum(resources.values())
    row(f"warm Puppet, per one of {count} resources", (min(longer) - min(cold)) / count * 1e6, "µs")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("miraheze", type=Path)
    parser.add_argument("wikimedia", type=Path)
    parser.add_argument("--turns", type=int, default=3)
    parser.add_argument("--beside", type=Path, help="another build of Strata")
    options = parser.parse_args()
    programs = [program(), *([options.beside.resolve()] if options.beside else [])]
    with tempfile.TemporaryDirectory() as scratch:
        site = Path(scratch, "site")
        shutil.copytree(options.miraheze, site, symlinks=True, ignore=shutil.ignore_patterns(".git"))
        make_compilable(site)
        time_catalogs("Miraheze", programs, site, "*", options.turns)
        time_puppet(site, options.turns)
    time_catalogs("Wikimedia", programs, options.wikimedia, "db11*", options.turns)
    if "already declared" not in run(programs[0], options.wikimedia, GATE)[1].stdout:
        sys.exit("the gate misses the duplicate declaration")
    time_programs("Wikimedia, the gate", programs, options.wikimedia, GATE, options.turns)


if __name__ == "__main__":
    main()
