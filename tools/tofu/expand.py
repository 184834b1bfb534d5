#!/usr/bin/env python3
"""Expands generated trees of modules with `strata eval --expand` and with `tofu plan`.

Both must have the same instances. Each argument must be equal, or be unknown to both. The resources are
`terraform_data`, and `cloudinit_config` for `dynamic` blocks. No value reads an argument of another resource,
which only the plan would know.
"""

import argparse
import json
import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

UNKNOWN = "(unknown)"
VARIABLES = """
terraform {
  required_providers {
    cloudinit = { source = "hashicorp/cloudinit" }
  }
}
variable "name" { default = "root" }
variable "size" {
  type    = number
  default = 2
}
variable "zones" {
  type    = set(string)
  default = ["b", "a"]
}
variable "disks" {
  type    = map(object({ size = optional(number, 8), tags = optional(list(string), []) }))
  default = { root = {}, "da ta" = { size = 20, tags = ["x", "y"] } }
}
variable "id" { default = "none" }
resource "terraform_data" "base" {}
"""


class Generator:
    """Writes a module and those that it calls. Each value depends on the ones before it."""

    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.files: dict[str, str] = {}

    def module(self, directory: str, depth: int) -> None:
        strings = ["var.name", '"fixed"', '"${var.name}-${var.size}"', 'join("+", var.zones)']
        values = ["var.disks", "var.id", "terraform_data.base.id", "path.module == path.root"]
        collections = ["var.zones", "var.disks", "{}", '{ for zone in var.zones : upper(zone) => "in ${zone}" }']
        blocks = [VARIABLES]
        for number in range(self.random.randint(2, 5)):
            name = f"n{number}"
            switch, own = self.switch(collections)
            string = self.random.choice(strings + own)
            kind = self.random.choice(["resource", "resource", "data", "local"] + ["module"] * 2 * (depth < 2))
            if kind == "resource":
                value = f"{{ text = {string}, more = [{self.random.choice(values + own)}] }}"
                blocks.append(block(f'resource "terraform_data" "{name}"', switch, f"input = {value}"))
                if switch.startswith("for_each"):
                    collections.append(f"{{ for key, it in terraform_data.{name} : key => 1 }}")
                if switch:
                    values += [f"length(terraform_data.{name})", f"[for it in terraform_data.{name} : it.id]"]
            elif kind == "data":
                parts = [block("part", f"content = {string}"), *(self.part(collections, own) for _ in range(2))]
                self.random.shuffle(parts)
                blocks.append(block(f'data "cloudinit_config" "{name}"', switch, *parts))
            elif kind == "local":
                blocks.append(block("locals", f"{name} = upper({self.random.choice(strings)})"))
                strings.append(f"local.{name}")
            else:
                self.module(f"{directory}/{name}", depth + 1)
                arguments = [f"name = {string}", 'size = "1"', 'zones = ["c", "c"]', "id = terraform_data.base.id"]
                arguments = [it for it in [*arguments, "disks = { one = {} }"] if self.random.random() < 0.6]
                blocks.append(block(f'module "{name}"', f'source = "./{name}"', switch, *arguments))
                texts = f"[for it in module.{name} : it.text]" if switch else f"[module.{name}.text]"
                strings.append(f'join(",", concat(["of"], {texts}))')
                values.append(f"module.{name}")
        blocks.append(block('output "text"', f"value = {strings[-1]}"))
        blocks.append(block('output "value"', f"value = {self.random.choice(values)}"))
        self.random.shuffle(blocks)
        self.files[f"{directory}/main.tf"] = "\n".join(blocks)

    def switch(self, collections: list[str]) -> tuple[str, list[str]]:
        """Returns the argument that repeats a block, and the strings that differ between its instances."""
        count = self.random.choice(["var.size", "0", '"1"', "length(var.zones)", 'var.name == "root" ? 1 : 0'])
        each = ["each.key", "jsonencode(each.value)"]
        return self.random.choice(
            [
                ("", []),
                (f"count = {count}", ['"n${count.index}"']),
                (f"for_each = {self.random.choice(collections)}", each),
            ]
        )

    def part(self, collections: list[str], own: list[str]) -> str:
        iterator = self.random.choice(["part", "it"])
        over = self.random.choice([*collections, "range(var.size)", "[]", *(f"[{it}]" for it in own)])
        content = block("content", f'content = "${{{iterator}.key}}: ${{jsonencode({iterator}.value)}}"')
        return block('dynamic "part"', f"for_each = {over}", "iterator = it" * (iterator == "it"), content)


def block(header: str, *lines: str) -> str:
    return header + " {\n" + "".join(f"{line}\n" for line in lines) + "}\n"


def with_unknowns(value: Any, unknown: Any) -> Any:
    """Joins `after` and `after_unknown` of a plan."""
    if unknown is True:
        return UNKNOWN
    if isinstance(unknown, dict) and isinstance(value, dict):
        return {key: with_unknowns(value.get(key), unknown.get(key)) for key in value.keys() | unknown.keys()}
    if isinstance(unknown, list) and isinstance(value, list):
        return [with_unknowns(*pair) for pair in zip(value, unknown, strict=True)]
    return value


def known_part(value: Any) -> Any:
    """Leaves out the unknown values, as Strata does for a script."""
    if isinstance(value, dict):
        members = {key: known_part(it) for key, it in value.items()}
        return {key: it for key, it in members.items() if it != UNKNOWN}
    if isinstance(value, list):
        elements = [known_part(it) for it in value]
        return UNKNOWN if UNKNOWN in elements else elements
    return value


def arguments_of(address: str, values: dict[str, Any]) -> Any:
    """Leaves out what the provider adds."""
    if "cloudinit_config" in address:
        return [it.get("content") for it in values["part"]]
    return values.get("input")


def planned(plan: dict[str, Any]) -> dict[str, Any]:
    """A data source that was read is in the prior state, and all else among the changes."""
    found: dict[str, Any] = {}
    modules = [plan["prior_state"]["values"]["root_module"]] if "prior_state" in plan else []
    while modules:
        module = modules.pop()
        modules += module.get("child_modules", [])
        found |= {it["address"]: it["values"] for it in module.get("resources", [])}
    for it in plan["resource_changes"]:
        found[it["address"]] = known_part(with_unknowns(it["change"]["after"], it["change"]["after_unknown"]))
    return {address: arguments_of(address, values) for address, values in found.items()}


def compare(args: argparse.Namespace, seeds: range, work: Path) -> tuple[int, list[str]]:
    """Puts several trees under one root, because OpenTofu is slow to start."""
    files = {"main.tf": "".join(block(f'module "s{seed}"', f'source = "./s{seed}"') for seed in seeds)}
    for seed in seeds:
        generator = Generator(seed)
        generator.module(f"s{seed}", 0)
        files |= generator.files
    provider = next(it for it in args.providers.resolve().rglob("terraform-provider-cloudinit_v*") if it.is_file())
    files["tofurc"] = block(
        "provider_installation", block("dev_overrides", f'"hashicorp/cloudinit" = "{provider.parent}"')
    )
    for name, text in files.items():
        (work / name).parent.mkdir(parents=True, exist_ok=True)
        (work / name).write_text(text)
    environment = {name: value for name, value in os.environ.items() if not name.startswith("TF_")}
    environment |= {"TF_CLI_CONFIG_FILE": str(work / "tofurc"), "CHECKPOINT_DISABLE": "1"}

    def run(*command: str, may_fail: bool = False) -> str:
        done = subprocess.run(command, cwd=work, env=environment, stdout=subprocess.PIPE, text=True, check=False)
        if not (may_fail and done.returncode == 1):
            done.check_returncode()
        return done.stdout

    run(args.tofu, "get")
    run(args.tofu, "plan", "-out=plan")
    theirs = planned(json.loads(run(args.tofu, "show", "-json", "plan")))
    # Unknown values give status 1.
    expanded = json.loads(run(args.strata, "eval", "--expand", "--quiet", may_fail=True))
    ours = {address: arguments_of(address, values) for address, values in expanded.items()}
    differences = [
        f"{address}\n    Strata {ours.get(address, 'has no such instance')}\n    tofu   {theirs.get(address, 'has none')}"
        for address in sorted(ours.keys() | theirs.keys())
        if address not in ours or address not in theirs or ours[address] != theirs[address]
    ]
    return len(theirs), differences


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--strata", default="strata")
    parser.add_argument("--tofu", default="tofu")
    parser.add_argument("--providers", type=Path, required=True, help="a directory with the provider cloudinit")
    parser.add_argument("--count", type=int, default=200, help="the number of trees")
    args = parser.parse_args()
    instances, differences = 0, []
    for first in range(0, args.count, 10):
        with tempfile.TemporaryDirectory() as work:
            count, more = compare(args, range(first, min(first + 10, args.count)), Path(work))
        instances += count
        differences += more
    print(*differences[:50], f"{instances} instances, {len(differences)} differences", sep="\n")
    sys.exit(1 if differences else 0)


if __name__ == "__main__":
    main()
