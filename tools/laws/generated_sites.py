"""Generates the files of a site of any kind, from the same model: hosts that override parts of a shared value."""

import json
import random
from collections.abc import Callable
from dataclasses import dataclass, field

Files = dict[str, str]
Settings = dict[str, int | list[str]]

COMMON: Settings = {"timeout": 1, "size": 1, "networks": ["10.0.0.0/8"]}
NETWORKS = ["127.0.0.0/8", "192.0.2.0/24", "2001:db8::/32"]
ENVIRONMENTS = ["dev", "test", "staging", "prod", "qa", "demo"]


def random_settings(rng: random.Random) -> Settings:
    settings: Settings = {}
    for name in rng.sample(sorted(COMMON), rng.randint(1, len(COMMON))):
        settings[name] = rng.sample(NETWORKS, rng.randint(1, 2)) if name == "networks" else rng.randint(2, 4)
    return settings


@dataclass
class Model:
    """Each host has its own part of the key `db`."""

    # It ends the name of each host, so that no other site has that name.
    number: int
    hosts: dict[str, Settings] = field(default_factory=dict)

    def add_host(self, rng: random.Random) -> None:
        names = [f"{environment}{self.number}" for environment in ENVIRONMENTS]
        self.hosts[rng.choice([name for name in names if name not in self.hosts])] = random_settings(rng)

    def change(self, rng: random.Random) -> str:
        """Returns what happened."""
        event = rng.choice(["added", "removed", "changed"])
        name = rng.choice(sorted(self.hosts))
        if event == "added" and len(self.hosts) < len(ENVIRONMENTS):
            self.add_host(rng)
            return event
        if event == "removed" and len(self.hosts) > 2:
            del self.hosts[name]
            return event
        self.hosts[name] = random_settings(rng)
        return "changed"


def layer(settings: Settings) -> str:
    return "db:\n" + "".join(f"  {name}: {json.dumps(value)}\n" for name, value in settings.items())


def hiera(model: Model) -> Files:
    files = {
        "hiera.yaml": "version: 5\nhierarchy:\n"
        "  - {name: Node, path: 'nodes/%{trusted.certname}.yaml'}\n  - {name: Common, path: common.yaml}\n",
        "data/common.yaml": "lookup_options: {db: {merge: deep}}\n" + layer(COMMON),
        "manifests/site.pp": "$db = lookup('db')\nfile { '/etc/db': content => \"timeout ${db['timeout']}\\n\" }\n",
    }
    for name, settings in model.hosts.items():
        files[f"facts/{name}.yaml"] = "kernel: Linux\n"
        files[f"data/nodes/{name}.yaml"] = layer(settings)
    return files


def project(model: Model) -> Files:
    files = {
        "strata.toml": '[site]\ndata-hierarchy = "layers/hierarchy.yaml"\nfacts = "facts"\n',
        "main.hcl": 'variable "db" {\n'
        "  type = object({ timeout = number, size = number, networks = list(string) })\n}\n"
        'resource "file" "db" {\n  path    = "/etc/db"\n  content = "timeout ${var.db.timeout}\\n"\n}\n',
        "layers/hierarchy.yaml": "merge: {db: deep}\nlayers:\n  - path: all.yaml\n"
        "  - path: hosts/${facts.network.host}.yaml\n",
        "layers/all.yaml": layer(COMMON),
    }
    for name, settings in model.hosts.items():
        files[f"facts/{name}.yaml"] = f"network: {{host: {name}}}\n"
        files[f"layers/hosts/{name}.yaml"] = layer(settings)
    return files


def stacks(model: Model) -> Files:
    files = {
        "shop/main.tf": 'terraform {\n  backend "s3" {}\n}\nvariable "db" {}\n'
        'resource "terraform_data" "db" {\n  count = var.db.size\n  input = var.db.timeout\n}\n'
    }
    for name, settings in model.hosts.items():
        files[f"shop/{name}.tfvars"] = f"db = {json.dumps(COMMON | settings, indent=2)}\n"
    return files


def plain_settings(model: Model) -> Files:
    files = {"Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n", "values.yaml": layer(COMMON)}
    for name, settings in model.hosts.items():
        files[f"values-{name}.yaml"] = layer(settings)
    return files


def ansible(model: Model) -> Files:
    files = {
        "ansible.cfg": "[defaults]\ninventory = hosts\n",
        "hosts": "[web]\n" + "".join(f"{name}\n" for name in model.hosts),
        "group_vars/all.yml": layer(COMMON) + "address: '{{ ansible_default_ipv4.address }}'\n",
        "site.yml": "- hosts: web\n  tasks:\n    - template: {src: db.j2, dest: /etc/db}\n",
        "templates/db.j2": "timeout {{ db.timeout }}\n",
    }
    for name, settings in model.hosts.items():
        files[f"host_vars/{name}.yml"] = layer(COMMON | settings)
    return files


KINDS: dict[str, Callable[[Model], Files]] = {
    "hiera": hiera,
    "project": project,
    "stacks": stacks,
    "settings": plain_settings,
    "ansible": ansible,
}
