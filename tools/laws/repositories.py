"""Generates Terraform repositories in the usual layouts, and commits to them. They need no provider."""

import json
import random
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from cases import write

ENVIRONMENTS = ["dev", "test", "staging", "live", "sandbox"]

SHARED_MODULE = """\
variable "name" { type = string }
variable "size" { default = 11 }
variable "zones" { default = ["a1"] }
variable "has_backup" { default = false }

resource "terraform_data" "server" {
  for_each = toset(var.zones)
  input = {
    name = "${var.name}-${each.key}"
    size = max(var.size, 30)
    boot = templatefile("${path.module}/boot.tftpl", { name = var.name, is_large = var.size > 50 })
  }
}

resource "terraform_data" "backup" {
  count = var.has_backup ? 1 : 0
  input = { days = 7, of = "${terraform_data.server[var.zones[0]].id}/disk1" }
}

output "ids" { value = [for server in terraform_data.server : server.id] }
"""

TEMPLATE = """\
hostname ${name} --retries 3
%{ if is_large }swapon --size 64%{ endif }
"""

VARIABLES = """\
variable "stage" { type = string }
variable "size" { default = 12 }
variable "zones" { default = ["a2"] }
variable "has_backup" { default = false }
variable "unused" { default = 13 }
variable "alerts" {
  type    = object({ level = optional(number, 14), is_on = optional(bool, true) })
  default = {}
}
"""

ROOT = """\
module "servers" {
  source     = "UP/modules/servers"
  name       = "NAME-${var.stage}"
  size       = var.size
  zones      = var.zones
  has_backup = var.has_backup
}

resource "terraform_data" "alert" {
  count = var.alerts.is_on ? 1 : 0
  input = { level = var.alerts.level, watches = module.servers.ids, every = 60 }
}

resource "terraform_data" "settings" {
  input = yamldecode(file("${path.module}/settings/${var.stage}.yaml"))
}

output "is_large" { value = var.size > 40 }
"""


@dataclass(frozen=True)
class Stack:
    """What the team plans. The paths of the variable files start at the root module."""

    directory: str
    var_files: tuple[str, ...] = ()
    workspace: str | None = None


@dataclass
class Repository:
    rng: random.Random
    top: Path
    stacks: list[Stack] = field(default_factory=list)
    atlantis_projects: list[dict[str, str]] = field(default_factory=list)

    def values(self, stage: str | None = None) -> dict[str, object]:
        """Returns values for some of the variables."""
        number = self.rng.randrange
        choices: dict[str, object] = {
            "size": number(10, 99),
            "zones": [f"{zone}{number(9)}" for zone in "abc"[: number(1, 4)]],
            "has_backup": self.rng.random() < 0.5,
            "unused": number(99),
            "alerts": self.rng.choice([{"level": number(99)}, {"is_on": False, "level": number(99)}]),
        }
        chosen = dict(self.rng.sample(sorted(choices.items()), number(1, 4)))
        return chosen if stage is None else {"stage": stage, **chosen}

    def variable_file(self, path: str, stage: str | None = None) -> None:
        values = self.values(stage)
        lines = [f"{name} = {json.dumps(value)}\n" for name, value in values.items()]
        write(self.top / path, json.dumps(values, indent=2) if path.endswith(".json") else "".join(lines))

    def root(self, directory: str, stages: list[str], code: str = VARIABLES + ROOT) -> None:
        up = "/".join(".." for _ in directory.split("/"))
        write(self.top / directory / "main.tf", code.replace("UP", up).replace("NAME", directory))
        for stage in stages:
            write(self.top / directory / f"settings/{stage}.yaml", f"workers: {self.rng.randrange(99)}\n")


def directory_per_stage(repository: Repository, name: str, stages: list[str]) -> None:
    for stage in stages:
        repository.root(f"{name}/{stage}", [stage])
        repository.variable_file(f"{name}/{stage}/terraform.tfvars", stage)
        repository.stacks.append(Stack(f"{name}/{stage}"))


def files_inside(repository: Repository, name: str, stages: list[str]) -> None:
    repository.root(name, stages)
    folder = repository.rng.choice(["", "env/", "vars/"])
    suffix = repository.rng.choice([".tfvars", ".tfvars.json"])
    common = [f"{folder}common.tfvars"] if repository.rng.random() < 0.7 else []
    for file in common + repository.rng.choice([[], ["base.auto.tfvars"]]):
        repository.variable_file(f"{name}/{file}")
    for stage in stages:
        repository.variable_file(f"{name}/{folder}{stage}{suffix}", stage)
        repository.stacks.append(Stack(name, (*common, f"{folder}{stage}{suffix}")))


def files_outside(repository: Repository, name: str, stages: list[str]) -> None:
    repository.root(f"{name}/deployments/web", stages)
    repository.root(f"{name}/deployments/jobs", stages)
    for stage in stages:
        repository.variable_file(f"{name}/variables/{stage}/common.tfvars", stage)
        for root in "web", "jobs":
            repository.variable_file(f"{name}/variables/{stage}/{root}.tfvars")
            files = tuple(f"../../variables/{stage}/{file}.tfvars" for file in ("common", root))
            repository.stacks.append(Stack(f"{name}/deployments/{root}", files))


def workspaces(repository: Repository, name: str, stages: list[str]) -> None:
    rows = ""
    for stage in stages:
        defaults = {"size": 15, "zones": ["a3"], "has_backup": False, "unused": 16}
        values = {**defaults, **repository.values(stage), "alerts": {"is_on": stage != "dev", "level": 17}}
        rows += f"    {stage} = {json.dumps(values)}\n"
        repository.stacks.append(Stack(name, workspace=stage))
    table = f"locals {{\n  stages = {{\n{rows}  }}\n  own = local.stages[terraform.workspace]\n}}\n"
    repository.root(name, stages, table + ROOT.replace("var.", "local.own."))


def atlantis(repository: Repository, name: str, stages: list[str]) -> None:
    repository.root(name, stages)
    for stage in stages:
        repository.variable_file(f"{name}/env/{stage}.tfvars", stage)
        repository.atlantis_projects.append({"dir": name, "workspace": stage})
        repository.stacks.append(Stack(name, (f"env/{stage}.tfvars",), stage))


LAYOUTS: list[Callable[[Repository, str, list[str]], None]] = [
    directory_per_stage,
    files_inside,
    files_outside,
    workspaces,
    atlantis,
]


def generate(rng: random.Random, top: Path, stacks: int) -> list[Stack]:
    """Writes a repository with at least that many stacks."""
    repository = Repository(rng, top)
    write(top / "README.md", "# Infrastructure, version 1\n")
    write(top / "modules/servers/main.tf", SHARED_MODULE)
    write(top / "modules/servers/boot.tftpl", TEMPLATE)
    while len(repository.stacks) < stacks:
        stages = rng.sample(ENVIRONMENTS, rng.randrange(2, 4))
        rng.choice(LAYOUTS)(repository, f"team{len(repository.stacks)}", stages)
    if repository.atlantis_projects:
        write(top / "atlantis.yaml", json.dumps({"version": 3, "projects": repository.atlantis_projects}))
    return repository.stacks


def edit(rng: random.Random, file: Path) -> str:
    """Changes a number or a boolean, removes a value, renames a resource or adds a comment. Says which."""
    text = file.read_text()
    lines = text.splitlines(keepends=True)
    literals = list(re.finditer(r"\d+(?![\]/\d-])|true|false", text))
    choice = rng.random()
    if choice < 0.1 and file.suffix != ".json" or not literals:
        file.write_text(text + ("\n" if file.suffix == ".json" else "# A remark.\n"))
        return "comment"
    if choice < 0.25 and file.suffix == ".tfvars":
        del lines[rng.randrange(len(lines))]
        file.write_text("".join(lines))
        return "removed line"
    if choice < 0.2 and '"settings"' in text:
        move = "moved {\n  from = terraform_data.settings\n  to = terraform_data.options\n}\n"
        file.write_text(text.replace('"settings"', '"options"') + rng.choice(["", move]))
        return "renamed resource"
    literal = rng.choice(literals)
    new = {"true": "false", "false": "true"}.get(literal[0], str(rng.randrange(2, 99)))
    file.write_text(text[: literal.start()] + new + text[literal.end() :])
    return f"{literal[0]} to {new} at byte {literal.start()}"
