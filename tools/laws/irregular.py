"""Generates Terraform repositories whose stacks no rule can guess from the names of their files."""

import random
from collections.abc import Callable
from pathlib import Path

from cases import write
from repositories import SHARED_MODULE, TEMPLATE, Repository, Stack

PLAIN_ROOT = """\
variable "NAME_size" { default = 21 }
variable "region" { default = 22 }
variable "stage" { type = string }

resource "terraform_data" "all" {
  count = contains(["pre-live", "live"], terraform.workspace) ? 2 : 1
  input = [var.NAME_size, var.region, var.stage, count.index * 23]
}
"""


def plain_root(repository: Repository, directory: str, name: str) -> None:
    write(repository.top / directory / "main.tf", PLAIN_ROOT.replace("NAME", name))


def values(repository: Repository, path: str, *names: str) -> None:
    write(repository.top / path, "".join(f"{name} = {repository.rng.randrange(10, 99)}\n" for name in names))


def nested_root(repository: Repository, name: str) -> None:
    plain_root(repository, name, "web")
    plain_root(repository, f"{name}/database", "disk")
    values(repository, f"{name}/env/live.tfvars", "stage", "web_size")
    values(repository, f"{name}/env/live-db.tfvars", "stage", "disk_size")
    repository.stacks += [Stack(name, ("env/live.tfvars",)), Stack(f"{name}/database", ("../env/live-db.tfvars",))]


def every_combination(repository: Repository, name: str) -> None:
    plain_root(repository, name, "web")
    for region in "north", "south":
        values(repository, f"{name}/regions/{region}.tfvars", "region")
    for stage in "live", "test":
        values(repository, f"{name}/stages/{stage}.tfvars", "stage", "web_size")
        for region in "north", "south":
            repository.stacks.append(Stack(name, (f"regions/{region}.tfvars", f"stages/{stage}.tfvars")))


def borrowed_file(repository: Repository, name: str) -> None:
    """One root also gets the file in the directory of another."""
    for root in "base", "extra":
        plain_root(repository, f"{name}/{root}", root)
    values(repository, f"{name}/base/live.tfvars", "stage", "region")
    values(repository, f"{name}/extra/own.tfvars", "extra_size")
    repository.stacks.append(Stack(f"{name}/base", ("live.tfvars",)))
    repository.stacks.append(Stack(f"{name}/extra", ("../base/live.tfvars", "own.tfvars")))


def misleading_names(repository: Repository, name: str) -> None:
    """The file looks like an example, and the workspace has another name than its file."""
    plain_root(repository, name, "web")
    values(repository, f"{name}/sample.tfvars", "stage", "region")
    values(repository, f"{name}/prelive.tfvars", "stage", "web_size")
    repository.stacks += [Stack(name, ("sample.tfvars",)), Stack(name, ("prelive.tfvars",), "pre-live")]


LAYOUTS: list[Callable[[Repository, str], None]] = [nested_root, every_combination, borrowed_file, misleading_names]


def generate(rng: random.Random, top: Path) -> list[Stack]:
    repository = Repository(rng, top)
    write(top / "modules/servers/main.tf", SHARED_MODULE)
    write(top / "modules/servers/boot.tftpl", TEMPLATE)
    for at, layout in enumerate(rng.sample(LAYOUTS, 2)):
        layout(repository, f"team{at}")
    return repository.stacks
