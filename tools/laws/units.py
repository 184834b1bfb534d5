"""Generates trees of Terragrunt units, and plans them with the real program."""

import os
import random
import subprocess
from dataclasses import dataclass
from pathlib import Path

from cases import write
from repositories import SHARED_MODULE, TEMPLATE

ROOT = """\
locals {
  stage  = read_terragrunt_config(find_in_parent_folders("stage.hcl")).locals
  common = yamldecode(file("common.yaml"))
  tier   = get_env("TIER", "small")
  tiers  = { small = 31, large = 62 }
}

remote_state {
  backend  = "local"
  generate = { path = "backend.tf", if_exists = "overwrite" }
  config   = { path = "${get_env("STATES")}/${local.tier}/${path_relative_to_include()}/state" }
}

generate "note" {
  path      = "note.tf"
  if_exists = "overwrite"
  contents  = "resource \\"terraform_data\\" \\"note\\" { input = ${local.common.revision} }"
}

terraform {
  extra_arguments "files" {
    commands           = get_terraform_commands_that_need_vars()
    optional_var_files = ["${get_terragrunt_dir()}/../${local.tier}.tfvars"]
  }
}

inputs = merge(local.common.inputs, local.stage, { size = local.tiers[local.tier] })
"""

UNIT = """\
include "root" {
  path           = find_in_parent_folders("root.hcl")
  merge_strategy = "STRATEGY"
}

terraform {
  source = "../../../modules//servers"
}
"""

DEPENDENCY = 'dependency "first" {\n  config_path = "../unit0"\n}\n'
OUTPUT = 'output "label" { value = "${var.name}-${var.size}" }\n'

# Without a type, the variable would get the list as text.
MODULE = SHARED_MODULE.replace('{ default = ["a1"] }', '{\n  type = list(string)\n  default = ["a1"]\n}') + OUTPUT


@dataclass(frozen=True)
class Unit:
    """What the team plans: a directory, with or without the variable `TIER`."""

    directory: str
    tier: str | None


def generate(rng: random.Random, top: Path, stages: int, units: int, has_dependencies: bool) -> list[Unit]:
    """Each stage has that many units. One comes after those that it depends on."""
    write(top / "root.hcl", ROOT)
    write(top / "common.yaml", "revision: 41\nunused: 42\ninputs:\n  zones: [z4]\n  has_backup: false\n")
    write(top / "modules/servers/main.tf", MODULE)
    write(top / "modules/servers/boot.tftpl", TEMPLATE)
    planned = []
    for stage in (f"live/stage{at}" for at in range(stages)):
        write(top / stage / "stage.hcl", f'locals {{\n  zones = ["y{rng.randrange(9)}"]\n  spare = 43\n}}\n')
        write(top / stage / "large.tfvars", "has_backup = true\n")
        tier = rng.choice([None, "large"])
        for at in range(units):
            code = UNIT.replace("STRATEGY", rng.choice(["shallow", "deep"]))
            inputs = [f'name = "shop{rng.randrange(99)}"', f'zones = ["x{rng.randrange(9)}"]', "size = 44"]
            if has_dependencies and at > 0:
                code += DEPENDENCY
                inputs[0] = "name = dependency.first.outputs.label"
            lines = "".join(f"  {line}\n" for line in inputs[: rng.randrange(1, 4)])
            write(top / stage / f"unit{at}/terragrunt.hcl", f"{code}\ninputs = {{\n{lines}}}\n")
            planned.append(Unit(f"{stage}/unit{at}", tier))
    return planned


def terragrunt(directory: Path, states: Path, tier: str | None, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Keeps its copies of the module out of the repository."""
    settings = {"STATES": str(states), "TG_DOWNLOAD_DIR": f"{states}-copies", "TG_TF_PATH": "tofu"}
    environment = {**os.environ, **settings, "TG_SOURCE_UPDATE": "true", **({"TIER": tier} if tier else {})}
    command = ["terragrunt", *arguments]
    return subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True, check=False)


def bring_up_to_date(top: Path, states: Path, unit: Unit) -> bool:
    """Applies a unit, so that the next one sees its outputs. Returns whether that has changed anything, or failed."""
    result = terragrunt(top / unit.directory, states, unit.tier, "apply", "-auto-approve", "-input=false", "-no-color")
    return "No changes." not in result.stdout
