#!/usr/bin/env python3
"""Two laws for `strata diff` in a repository without facts.

1. The change of a sample is that which Puppet gives a host with the assumed facts.
2. If Puppet changes any host that fits a sample, the status is not 0.

Each case generates a small site, and changes a few of its choices. The site puts its facts into a resource, so that
Puppet can get those of each sample. Needs `strata`, git and Puppet on PATH.
"""

import itertools
import json
import random
from pathlib import Path
from typing import Any

from cases import attempt, check, commit, require, write
from catalog_diff import WHOLE_HOST, Catalog, changed_in_puppet, record

HIERA = """version: 5
hierarchy:
  - name: Levels
    paths: ['nodes/%{trusted.certname}.yaml', 'racks/%{facts.rack}.yaml', 'os/%{facts.os.family}.yaml', common.yaml]
"""
SHOW_FACTS = "notify { 'facts': message => $facts }"
VALUES = ["", "web::port: 81", "web::port: 82", "web::tls: true", "db::size: 2", "db::size: '%{facts.os.name}'"]
ON_REDHAT = "if $facts['os']['family'] == 'RedHat'"

# The lines of each file, each with its choices.
SITE = {
    "manifests/site.pp": [
        [SHOW_FACTS],
        # A sample without any class would get some that no fact explains.
        ["class base { }"],
        [r"node /^web\d/ { include web }", r"node /^web\d/ { include web, db }", "node /^web1/ { include web }"],
        ["node 'db1.example.com' { include db }", "node /^db/ { include db }"],
        ["node default { include base }", "node default { include db }"],
    ],
    "modules/web/manifests/init.pp": [
        ["class web ($port = 80, $tls = false) {", "class web (Integer[1, 81] $port = 80, $tls = false) {"],
        ["file { '/web': content => template('web/web.erb') }"],
        [f"{ON_REDHAT} {{ package {{ '{name}': }} }}" for name in ["httpd", "nginx"]],
        [f"if $tls {{ file {{ '/tls': mode => '{mode}' }} }}" for mode in ["0600", "0640"]],
        ["", "if $facts['gpu'] { package { 'cuda': } }", "if $facts['processors']['count'] > 8 { include db }"],
        ["}", "} # The end."],
    ],
    "modules/web/templates/web.erb": [
        ["port <%= @port %>", "listen <%= @port %>"],
        ["", "<% if @tls %>tls<% end %>", "<%= @facts['os']['name'] %>", "<%= @facts['clientcert'] %>"],
    ],
    "modules/db/manifests/init.pp": [
        ["class db ($size = 1) {", "class db ($size = 3) {"],
        ["user { 'db': comment => $size }", "user { 'db': comment => $facts['os']['release']['major'] }"],
        ["", f"{ON_REDHAT} {{ fail('no') }}"],
        ["}"],
    ],
    **{f"data/{name}.yaml": [["a: 1"], VALUES] for name in ["common", "nodes/web1.example.com", "racks/a", "os/Suse"]},
}


def write_site(site: Path, lines: dict[str, list[str]]) -> None:
    for path, chosen in lines.items():
        write(site / path, "\n".join(chosen) + "\n")


def assumed_facts(site: Path) -> dict[str, Any]:
    """Returns the facts of each sample. They must be the same in both versions to say anything about a diff."""
    facts = {}
    for line in attempt(site, "strata", "catalog", "--node", "*", "--format", "json").stdout.splitlines():
        catalog = json.loads(line)
        for resource in catalog.get("resources", []):
            if resource["title"] == "facts":
                facts[catalog["node"]] = resource["parameters"]["message"]
    return facts


def other_hosts(rng: random.Random) -> list[dict[str, Any]]:
    """Makes hosts that are anything but typical."""
    hosts = []
    for name, family in itertools.product(["web1", "web7", "db1", "db2", "mail"], ["Debian", "RedHat", "Suse"]):
        hosts.append(
            {
                "clientcert": f"{name}.example.com",
                "os": {"family": family, "name": family, "release": {"major": "8"}},
                "processors": {"count": rng.choice([2, 16])},
                "rack": rng.choice("ab"),
                "gpu": rng.choice([True, False]),
            }
        )
    return hosts


def check_sample(diff: dict[str, Any], sample: str, old: Catalog, new: Catalog) -> str:
    groups = [it for it in diff.get("resources", []) if sample in it["hosts"]]
    changes = [change for group in groups for change in group["changes"]]
    changed = changed_in_puppet(old, new)
    named = {it["key"] for it in changes}
    if old is None or new is None:
        require(not changed or WHOLE_HOST in named, f"{sample} starts or stops failing, but is not named")
        return "samples that fail"
    require(changed <= named, f"on {sample}, {changed - named} are not named")
    for change in (it for it in changes if "reason" not in it):
        require(change["key"] in changed, f"on {sample}, {change['key']} does not change")
        if "new" in change and not change.get("per_host"):
            value = json.loads(new[change["key"]])[0]["parameters"][change["path"].rsplit(".", 1)[1]]
            is_same = change["new"] in value if change.get("excerpt") else change["new"] == value
            require(is_same, f"on {sample}, Puppet has {value!r} for {change}")
    return "samples that change" if changed else "samples that stay"


def law(rng: random.Random, scratch: Path) -> list[str]:
    site = scratch / "site"
    old = {path: [rng.choice(line) for line in lines] for path, lines in SITE.items()}
    new = {path: list(lines) for path, lines in old.items()}
    places = [(path, at) for path, lines in SITE.items() for at, line in enumerate(lines) if len(line) > 1]
    for path, at in rng.sample(places, rng.choice([1, 3, 5])):
        new[path][at] = rng.choice([it for it in SITE[path][at] if it != old[path][at]])

    write(site / "hiera.yaml", HIERA)
    write(site / "strata.toml", f'[site]\nsystems = ["{rng.choice(["Debian 12", "Ubuntu 24.04", "Rocky 9"])}"]\n')
    write_site(site, old)
    commit(site)
    old_facts = assumed_facts(site)
    write_site(site, new)
    samples = {name: facts for name, facts in assumed_facts(site).items() if old_facts.get(name) == facts}
    result = attempt(site, "strata", "diff", "--format", "json")
    require(result.stdout, result.stderr)

    hosts = {f"{it['clientcert']}#{at}": it for at, it in enumerate([*samples.values(), *other_hosts(rng)])}
    for host, facts in hosts.items():
        write(scratch / f"facts/{host}.json", json.dumps(facts))
    after = record(site, scratch / "facts")
    write_site(site, old)
    before = record(site, scratch / "facts")
    write_site(site, new)

    require(before == after or result.returncode != 0, "a host changes, but the status is 0")
    diff = json.loads(result.stdout)
    events = [check_sample(diff, name, before[host], after[host]) for name, host in zip(samples, hosts, strict=False)]
    if before != after and all(it == "samples that stay" for it in events):
        events.append("changes of other hosts only")
    return [*events, f"status {result.returncode}"]


if __name__ == "__main__":
    check(law, ["samples that change", "samples that stay"])
