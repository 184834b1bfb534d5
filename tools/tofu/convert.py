#!/usr/bin/env python3
"""Converts modules to JSON and back, and has OpenTofu validate all three forms.

Without directories, it generates the modules, and also requires the same plan from each form.
With directories, it takes each module in them that OpenTofu accepts with the given providers.
"""

import json
import shutil
import sys
import tempfile
from pathlib import Path

import modules
from common import arguments, finish, run

FORMS = ("original", "json", "back")


class Batch:
    """Modules under one root, because OpenTofu is slow to start."""

    def __init__(self, args, work, sources):
        self.args, self.work, self.sources = args, Path(work), sources
        overrides = ""
        for path in args.providers.rglob("terraform-provider-*_v*"):
            if path.is_file():
                name = path.name.split("_")[0].removeprefix("terraform-provider-")
                overrides += "".join(f'"{owner}/{name}" = "{path.parent}"\n' for owner in ("hashicorp", "oracle"))
        (self.work / "tofurc").write_text(f"provider_installation {{\ndev_overrides {{\n{overrides}}}\n}}\n")
        for name, files in (sources | {"leaf": modules.LEAF}).items():
            directory = self.work / "original" / name
            directory.mkdir(parents=True)
            for file, text in files.items():
                (directory / file).write_text(text)

    def tofu(self, form, *command, check=False):
        env = {"TF_CLI_CONFIG_FILE": str(self.work / "tofurc")}
        return run(self.args.tofu, *command, cwd=self.work / form, env=env, check=check)

    def errors(self, form, calls):
        """Returns an error of each module that has one. Modules that cannot be loaded hide the errors of others."""
        root, found = self.work / form, {}
        while left := [name for name in calls if name not in found]:
            text = 'resource "terraform_data" "unknown" {}\n' + "".join(calls[name] for name in left)
            (root / "main.tf").write_text(text)
            (root / "provider.tf").write_text("" if self.args.directories else 'provider "cloudinit" {}\n')
            listed = [{"Key": name, "Source": f"./{name}", "Dir": name} for name in left]
            if self.args.directories:
                (root / ".terraform/modules").mkdir(parents=True, exist_ok=True)
                (root / ".terraform/modules/modules.json").write_text(json.dumps({"Modules": listed}))
            else:
                self.tofu(form, "get")
            report = json.loads(self.tofu(form, "validate", "-json").stdout)
            errors = [error for error in report["diagnostics"] if error["severity"] == "error"]
            new = {}
            for error in errors:
                location = error.get("range", {"filename": "", "start": {"line": 0}})
                name = location["filename"].split("/")[0]
                if name == "main.tf":
                    name = "".join(text.splitlines(True)[: location["start"]["line"]]).split('module "')[-1].split('"')[0]
                if name in left:
                    new[name] = f"{location['filename']}:{location['start']['line']}: {error['summary']}: {error['detail']}"
            if errors and not new:
                # An error without a location, such as a missing provider, belongs to one of the halves.
                halves = [{name: calls[name] for name in half} for half in (left[::2], left[1::2])]
                new = self.errors(form, halves[0]) | self.errors(form, halves[1]) if halves[1] else {left[0]: errors[0]["summary"]}
                new = new or sys.exit(f"{form}: {errors[0]}")
            if not errors:
                break
            found |= new
        return found

    def convert(self, names, options):
        failed = {}
        for before, after, to in ("original", "json", "json"), ("json", "back", "hcl"):
            for name in [*names, "leaf"]:
                (self.work / after / name).mkdir(parents=True)
                for path in (self.work / before / name).iterdir():
                    done = run(self.args.strata, "convert", "--quiet", "--to", to, path, *options)
                    file = path.name + ".json" if to == "json" else path.stem
                    (self.work / after / name / file).write_text(done.stdout)
                    if done.returncode:
                        failed.setdefault(name, done.stderr)
        return failed

    def plan(self, form):
        """Returns the planned values and outputs of each module, and its references, provisioners and defaults."""
        self.tofu(form, "plan", "-out=plan", check=True)
        plan = json.loads(self.tofu(form, "show", "-json", "plan", check=True).stdout)
        values = plan["planned_values"]
        planned = {it["address"]: it for it in values["root_module"].get("child_modules", [])}
        calls = plan["configuration"]["root_module"]["module_calls"]
        return {name: in_order([planned.get(f"module.{name}"), values["outputs"][name], calls[name]]) for name in calls}


def in_order(data):
    """Sorts references and child modules, which OpenTofu lists in no fixed order.

    For JSON, it lists the source of an expression as a constant, so the planned values decide instead.
    """
    if isinstance(data, list):
        return [in_order(it) for it in data]
    if not isinstance(data, dict):
        return data
    data = {key: in_order(value) for key, value in data.items() if key != "constant_value"}
    for key in {"references", "child_modules"} & data.keys():
        data[key] = sorted({json.dumps(it, sort_keys=True) for it in data[key]})
    return data


def call(args, name, directory):
    """Calls a module. The inputs of a real one are unknown."""
    if not args.directories:
        return f'module "{name}" {{\nsource = "./{name}"\nproviders = {{ cloudinit = cloudinit }}\n}}\noutput "{name}" {{\nvalue = module.{name}\n}}\n'
    found = json.loads(run(args.strata, "query", "variable.*", directory).stdout or "[]")
    inputs = "".join(f"{it} = terraform_data.unknown.output\n" for it in {it["labels"][0] for it in found})
    return f'module "{name}" {{\nsource = "./{name}"\n{inputs}}}\n'


def compare(args, sources):
    """Returns the number of modules that OpenTofu accepts, and the problems with their other forms."""
    with tempfile.TemporaryDirectory() as work:
        batch = Batch(args, work, sources)
        calls = {name: call(args, name, batch.work / "original" / name) for name in sources}
        problems = batch.errors("original", calls)
        calls = {name: text for name, text in calls.items() if name not in problems}
        if args.directories:
            problems = {}
        problems |= batch.convert(calls, ["--schema", args.schema] if args.schema else [])
        for form in FORMS[1:]:
            left = {name: text for name, text in calls.items() if name not in problems}
            problems |= {name: f"{form}: {error}" for name, error in batch.errors(form, left).items()}
        if not args.directories and not problems:
            original, *others = map(batch.plan, FORMS)
            problems = {name: "the plans differ" for name in calls if any(it[name] != original[name] for it in others)}
        if problems and args.keep:
            shutil.copytree(work, args.keep, dirs_exist_ok=True)
        return len(calls), problems


def main():
    parser = arguments(__doc__)
    parser.add_argument("--providers", type=lambda it: Path(it).resolve(), required=True, help="a directory with their programs")
    parser.add_argument("--count", type=int, default=1000, help="the number of generated modules")
    parser.add_argument("--schema", help="passed to `strata convert`")
    parser.add_argument("--keep", help="a directory for the files of batches that fail")
    parser.add_argument("directories", nargs="*", type=Path)
    args = parser.parse_args()
    places = sorted({path.parent for directory in args.directories for path in directory.rglob("*.tf")})
    sources = [{it.name: it.read_text(errors="replace") for it in place.glob("*.tf")} for place in places]
    if not args.directories:
        places = [f"seed {seed}" for seed in range(args.count)]
        sources = [modules.Module(seed).files() for seed in range(args.count)]
        # In JSON, OpenTofu 1.13 takes only a constant here.
        computed = 'prevent_destroy = var.name == "live"'
        sources = [{name: text.replace(computed, "prevent_destroy = false") for name, text in it.items()} for it in sources]
    valid, differences = 0, []
    for first in range(0, len(sources), 50):
        count, problems = compare(args, {f"m{first + at}": it for at, it in enumerate(sources[first : first + 50])})
        valid += count
        differences += [f"{places[int(name[1:])]}: {problem}" for name, problem in problems.items()]
    finish(differences, f"{valid} valid modules of {len(sources)}")


main()
