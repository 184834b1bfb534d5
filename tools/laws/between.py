"""Plants errors between stacks, for `stacks.py`. The gate must stop each, and the real programs judge it.

Each error gets a small repository that is applied first, with local states outside it. After the edit, the real
programs either refuse a run, or plan the damage without complaint.
"""

import os
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from cases import attempt, commit, require, write

SERVERS = """\
variable "size" { default = 1 }
variable "zone" {}
resource "terraform_data" "web" { input = [var.size, var.zone] }
output "address" { value = "web" }
output "port" { value = 80 }
"""

BACKEND = 'terraform {\n  backend "local" { path = "STATES/NAME" }\n}\n'

ROOTS = {
    "shop/main.tf": 'variable "size" {}\nmodule "web" {\n  source = "../modules/web"\n  zone = var.size\n}\n',
    "shop/env/live.tfvars": "size = 3\n",
    "shop/env/test.tfvars": "size = 1\n",
    "modules/web/main.tf": SERVERS,
    "modules/disk/main.tf": 'resource "terraform_data" "disk" {\n  lifecycle { prevent_destroy = true }\n}\n',
    "net/backend.tf": BACKEND.replace("NAME", "net"),
    "net/main.tf": """\
resource "terraform_data" "db" {
  count = 2
  lifecycle { prevent_destroy = true }
}
module "disks" {
  source   = "../modules/disk"
  for_each = toset(["a"])
}
output "range" { value = "10" }
""",
    "dns/backend.tf": BACKEND.replace("NAME", "dns"),
    "dns/main.tf": """\
data "terraform_remote_state" "net" {
  backend = "local"
  config  = { path = "STATES/net" }
}
resource "terraform_data" "zone" { input = data.terraform_remote_state.net.outputs.range }
""",
}

UNIT = 'include { path = find_in_parent_folders("root.hcl") }\nterraform { source = "../../modules//web" }\n'

UNITS = {
    "root.hcl": """\
remote_state {
  backend  = "local"
  generate = { path = "backend.tf", if_exists = "overwrite" }
  config   = { path = "STATES/${basename(path_relative_to_include())}" }
}
""",
    "modules/web/main.tf": SERVERS,
    "live/db/terragrunt.hcl": UNIT + 'inputs = { zone = "a", size = 2 }\n',
    "live/app/terragrunt.hcl": UNIT
    + 'dependency "db" { config_path = "../db" }\ninputs = { zone = dependency.db.outputs.address }\n',
}


@dataclass(frozen=True)
class Planted:
    """An error, and how the real programs take it."""

    files: dict[str, str]
    # A script for the shell that plants it.
    edit: str
    # A part of Strata's message.
    message: str
    # The stacks to apply, in order. Each is a directory and its options. The last one shows the error.
    stacks: list[str]
    # A part of the real program's output for the last stack.
    reaction: str
    is_refused: bool = True


BOTH_UNITS = ["live/db", "live/app"]
DB = "live/db/terragrunt.hcl"
LIVE = ["shop -var-file=env/live.tfvars"]

PLANTED = {
    "unset variable": Planted(
        ROOTS,
        """echo 'variable "zone" {}' >>shop/main.tf; echo 'zone = "a"' >>shop/env/test.tfvars""",
        "`var.zone` has no value here",
        LIVE,
        "No value for required variable",
    ),
    "unset input": Planted(
        UNITS,
        f"""sed -i 's/zone = "a", //' {DB}""",
        "`var.zone` has no value here",
        ["live/db"],
        "No value for required variable",
    ),
    "renamed required input": Planted(
        UNITS,
        "sed -i s/zone/region/ modules/web/main.tf",
        "renamed `zone` to `region`",
        ["live/db"],
        "No value for required variable",
    ),
    "renamed optional input": Planted(
        UNITS,
        "sed -i s/size/servers/ modules/web/main.tf",
        "renamed `size` to `servers`",
        ["live/db"],
        "1 to change",
        is_refused=False,
    ),
    "output of a dependency": Planted(
        UNITS,
        "sed -i s/address/host/ modules/web/main.tf",
        "`live/db` has no output `address`",
        BOTH_UNITS,
        "Unsupported attribute",
    ),
    "output of a remote state": Planted(
        ROOTS,
        "sed -i s/range/block/ net/main.tf",
        "`net` has no output `range`",
        ["net", "dns"],
        "Unsupported attribute",
    ),
    "source of a call": Planted(
        ROOTS,
        "sed -i s,modules/web,modules/wbe, shop/main.tf",
        "`modules/wbe` does not exist",
        LIVE,
        "Unreadable module directory",
    ),
    "source of a unit": Planted(
        UNITS, f"sed -i s,//web,//wbe, {DB}", "`modules/wbe` does not exist", ["live/db"], "wbe"
    ),
    "config_path": Planted(
        UNITS, "rm -r live/db", "`live/db/terragrunt.hcl` does not exist", BOTH_UNITS, "db does not exist"
    ),
    "cycle": Planted(
        UNITS,
        f"""echo 'dependency "app" {{ config_path = "../app/terragrunt.hcl" }}' >>{DB}""",
        "depends on itself",
        BOTH_UNITS,
        "cycle",
    ),
    "shared state": Planted(
        ROOTS,
        "mkdir mail; cp dns/backend.tf mail; echo 'output \"a\" { value = 1 }' >mail/main.tf",
        "`dns` has the same state",
        ["net", "dns", "mail"],
        "1 to destroy",
        is_refused=False,
    ),
    "protected instance": Planted(
        ROOTS, "sed -i 's/count = 2/count = 1/' net/main.tf", "has `prevent_destroy`", ["net"], "cannot be destroyed"
    ),
    "protected module": Planted(
        ROOTS, """sed -i 's/"a"//' net/main.tf""", "has `prevent_destroy`", ["net"], "cannot be destroyed"
    ),
}


def apply(top: Path, stack: str) -> subprocess.CompletedProcess[str]:
    """Applies a stack, and keeps the files of the programs out of the repository."""
    directory, *options = stack.split()
    arguments = " ".join(["apply -auto-approve -input=false -no-color", *options])
    if (top / directory / "terragrunt.hcl").exists():
        settings = {"TG_DOWNLOAD_DIR": str(top.parent / "copies"), "TG_TF_PATH": "tofu", "TG_SOURCE_UPDATE": "true"}
        script = f"terragrunt {arguments}"
    else:
        settings = {"TF_DATA_DIR": str(top.parent / "data" / directory)}
        script = f"tofu init -no-color && tofu {arguments}"
    command = ["sh", "-c", f"({script}) 2>&1"]
    environment = {**os.environ, **settings}
    return subprocess.run(command, cwd=top / directory, env=environment, capture_output=True, text=True, check=False)


def judge(name: str) -> None:
    planted = PLANTED[name]
    with tempfile.TemporaryDirectory() as scratch:
        top = Path(scratch).resolve() / "repository"
        for path, text in {**planted.files, ".gitignore": "*.tfstate*\n"}.items():
            write(top / path, text.replace("STATES", str(top.parent / "states")))
        commit(top)
        for stack in planted.stacks:
            if (top / stack.split()[0]).exists():
                result = apply(top, stack)
                require(result.returncode == 0, f"{name}: {stack} fails before the edit: {result.stdout}")

        require(attempt(top, "sh", "-ec", planted.edit).returncode == 0, f"{name}: the edit fails")
        gate = attempt(top, "strata", "diff", "--fail-on", "errors", "--format", "json")
        require(gate.returncode == 4 and planted.message in gate.stdout, f"{name}: the gate misses it: {gate.stdout}")

        results = [apply(top, stack) for stack in planted.stacks if (top / stack.split()[0]).exists()]
        last = results[-1]
        is_confirmed = (last.returncode != 0) == planted.is_refused and planted.reaction in last.stdout
        require(is_confirmed, f"{name}: the real program disagrees: {last.stdout}")


def judge_all() -> None:
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        list(pool.map(judge, PLANTED))
    refused = sum(planted.is_refused for planted in PLANTED.values())
    print(f"planted errors: {len(PLANTED)}, refused by the real programs: {refused}")
