#!/usr/bin/env python3
"""Law: Strata finds the units that `terragrunt stack generate` writes, and gives each the inputs that Terragrunt renders.

Each case generates a stack file with `expansion`, `enabled`, `autoinclude` and a template that has default values.

Needs `strata`, git, `tofu` and Terragrunt 1.2 on PATH. Give it no network.
"""

import json
import random
from dataclasses import dataclass
from pathlib import Path

from cases import check, commit, require, run, write

VARIABLES = ["size", "zone", "peer"]

TEMPLATE = """\
terraform { source = "${get_repo_root()}/modules//web" }
inputs = {
  size = try(values.size, 1)
  zone = try(values.zone, "none")
  peer = "nobody"
}
"""

DEPENDENCY = """\
dependency "first" {
  config_path  = unit.first.path
  skip_outputs = true
  mock_outputs = { name = "mock" }
}"""


@dataclass(frozen=True)
class Expansion:
    """The content of an `expansion` block, and the expression that tells its instances apart."""

    argument: str
    key: str


EXPANSIONS = [
    Expansion("count = 2", "count.index"),
    Expansion("count = 0", "count.index"),
    Expansion("for_each = toset(local.zones)", "each.key"),
    Expansion('for_each = { a = "x", b = "y" }', "each.value"),
]


def block(header: str, lines: list[str]) -> str:
    return "\n".join([f"{header} {{", *lines, "}"])


def unit(rng: random.Random, name: str, events: list[str]) -> str:
    lines = [f'source = "${{get_repo_root()}}/units/{rng.choice(["plain", "with-values"])}"']
    key = '"only"'
    if rng.random() < 0.5:
        expansion = rng.choice(EXPANSIONS)
        key = expansion.key
        lines.append(block("expansion", [expansion.argument]))
        events.append("expansion")
    lines.append(f'path = "{name}-${{{key}}}"')
    if rng.random() < 0.4:
        lines.append("enabled = " + rng.choice(["true", "false", "local.size > 4", f'"${{{key}}}-" != "a-"']))
        events.append("enabled")
    if rng.random() < 0.6:
        lines.append("values = " + rng.choice(["{}", "{ size = local.size }", f'{{ zone = "z${{{key}}}" }}']))
    if rng.random() < 0.5:
        inputs = [f'zone = "auto-${{{key}}}"', "size = local.size + 1", "peer = dependency.first.outputs.name"]
        chosen = rng.sample(inputs, rng.randrange(1, 4))
        lines.append(block("autoinclude", [DEPENDENCY, block("inputs =", chosen)]))
        events.append("autoinclude")
    return block(f'unit "{name}"', lines)


def generate(rng: random.Random, top: Path) -> list[str]:
    write(top / ".gitignore", ".terragrunt-*\n")
    write(top / "modules/web/main.tf", "".join(f'variable "{name}" {{}}\n' for name in VARIABLES))
    write(top / "units/plain/terragrunt.hcl", TEMPLATE)
    write(top / "units/with-values/terragrunt.hcl", TEMPLATE)
    write(top / "units/with-values/terragrunt.values.hcl", 'size = 70\nzone = "of-template"\n')
    events: list[str] = []
    blocks = [
        block("locals", [f"size = {rng.randrange(9)}", 'zones = ["a", "c"]']),
        block('unit "first"', ['source = "../units/plain"', 'path = "first"']),
        block('unit "second"', ['source = "../units/with-values"', 'path = "second"']),
        *(unit(rng, f"unit{number}", events) for number in range(rng.randrange(1, 4))),
    ]
    write(top / "live/terragrunt.stack.hcl", "\n".join(blocks) + "\n")
    return events


def law(rng: random.Random, top: Path) -> list[str]:
    events = generate(rng, top)
    commit(top)
    # Strata answers first, so that it cannot read what Terragrunt writes.
    found = {}
    for name in run(top, "strata", "hosts", "--quiet", "--format", "names").split():
        answers = (run(top, "strata", "lookup", f"var.{it}", "--node", name, "--format", "json") for it in VARIABLES)
        found[name] = [str(json.loads(answer)) for answer in answers]

    run(top / "live", "terragrunt", "stack", "generate")
    rendered = {}
    for directory in (top / "live/.terragrunt-stack").iterdir():
        if directory.is_dir():
            inputs = json.loads(run(directory, "terragrunt", "render", "--json", "--tf-path", "tofu"))["inputs"]
            rendered[f"live/{directory.name}"] = [str(inputs[name]) for name in VARIABLES]
    require(found == rendered, f"Strata has {found}, and Terragrunt {rendered}")
    return events


if __name__ == "__main__":
    check(law, ["expansion", "enabled", "autoinclude"])
