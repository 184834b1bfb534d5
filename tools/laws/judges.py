"""Asks the reference what each host of a site in verdict-sites gets. A judge may change the copy that it is given.

Unlike `strata diff`, the judges know what is outside the repository: a fact of one host, and the variables and the
workspace of the stack.
"""

import json
import os
import subprocess
import tarfile
from pathlib import Path

from cases import attempt, write
from catalog_diff import with_files
from recorder import write_catalogs

# What each host gets, as a string. A host that fails has no entry.
Results = dict[str, str]

KEYS = ["base::admins", "base::shell", "web::port", "store::size", "greeting"]
STACK = "stack"


def complete_facts(site: Path) -> list[Path]:
    """Gives each host its licence, and removes those whose facts are not JSON."""
    files = sorted(site.glob("facts/*.json"))
    for file, text in [(file, file.read_bytes()) for file in files]:
        file.unlink()
        try:
            file.write_text(json.dumps({**json.loads(text), "licence": "paid"}))
        except ValueError:
            files.remove(file)
    return files


def puppet_catalogs(site: Path) -> Results:
    complete_facts(site)
    if not write_catalogs(site, site / "facts", site / "out"):
        return {}
    results = {}
    for file in site.glob("out/*.json"):
        resources = json.loads(file.read_text()).get("resources")
        if resources is not None:
            results[file.stem] = str(sorted(with_files(site, it) for it in resources))
    return results


def puppet_keys(site: Path) -> Results:
    lookups = [f"notify {{ '{key}': message => [lookup('{key}', undef, undef, undef)] }}\n" for key in KEYS]
    write(site / "manifests/site.pp", "".join(lookups))
    return puppet_catalogs(site)


def compiled(site: Path) -> Results:
    """Leaves the bundles in `out`."""
    (site / "out").mkdir()
    for facts in complete_facts(site):
        attempt(site, "strata", "compile", ".", "--facts", str(facts), "--out", f"out/{facts.stem}.bundle")
    return {bundle.stem: bundle.read_bytes().hex() for bundle in site.glob("out/*.bundle")}


def compiled_without_names(site: Path) -> Results:
    """`bundle diff` also compares two hosts, so the name in a bundle is no difference. The checksum covers it."""
    results = {}
    for host in compiled(site):
        with tarfile.open(site / f"out/{host}.bundle") as bundle:
            member = bundle.extractfile("catalog.json")
            assert member is not None
            catalog = json.load(member)
        results[host] = json.dumps({key: value for key, value in catalog.items() if key not in ("host", "checksum")})
    return results


def resolved(site: Path) -> Results:
    results = {}
    for facts in complete_facts(site):
        result = attempt(site, "strata", "resolve", "site.yaml", "--host-facts", str(facts))
        if result.returncode == 0:
            results[facts.stem] = json.dumps(json.loads(result.stdout), sort_keys=True)
    return results


def merged(site: Path) -> Results:
    """The application names its files itself, so it needs no guess."""
    files = {
        "config:live": ["config/default.yaml", "config/live.yaml"],
        "config:test": ["config/default.yaml", "config/test.json"],
        "chart:edge": ["chart/values.yaml", "values-edge.yaml"],
    }
    results = {name: attempt(site, "strata", "merge", *layers, "--format", "json") for name, layers in files.items()}
    return {name: json.dumps(json.loads(it.stdout), sort_keys=True) for name, it in results.items() if it.stdout}


def planned(site: Path) -> Results:
    variables = "-var-file=../values/live.tfvars"
    environment = {**os.environ, "TF_WORKSPACE": "live"}
    for step in (["get", variables], ["plan", variables, "-input=false", "-out=plan"], ["show", "-json", "plan"]):
        result = subprocess.run(["tofu", *step], cwd=site / STACK, env=environment, capture_output=True, check=False)
        if result.returncode != 0:
            return {}
    return {STACK: json.dumps(json.loads(result.stdout)["planned_values"], sort_keys=True)}
