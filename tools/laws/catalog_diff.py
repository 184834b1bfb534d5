#!/usr/bin/env python3
"""Law: `strata diff` names each host and resource that changes in Puppet, and is certain only about those.

Each case makes one small edit in the site of real modules, or in one of the modules. The judge is Puppet, which
compiles some of the hosts on both sides. Needs `strata` and git on PATH, and the packages in real-modules/README.md.
"""

import atexit
import functools
import json
import random
import re
import shutil
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cases import attempt, check, commit, require, run
from recorder import write_catalogs

SITE = Path(__file__).resolve().parent / "real-modules"
MODULES = Path("/usr/share/puppet/modules")
HOSTS_PER_CASE = 3
WHOLE_HOST = "*"

# Of the hosts and resources that a diff names, fewer than this share may stay the same.
MAX_NEEDLESS = 0.02

# The resources of a host by their references, or None if it does not compile.
Catalog = dict[str, Any] | None

# For each kind of edit: the files, the lines in them, and what to replace in one such line.
LITERALS = [(r"\btrue\b", "false"), (r"\bfalse\b", "true"), (r"\b(\d+)\b", r"1\1"), (r"'([^'\\]+)'", r"'\1x'")]
EDITS = {
    "data": (r"/data/.*\.yaml$", r"^\s*[^#\s]", [*LITERALS, (r"(: \w+)$", r"\1x"), (r"^\s*(- .*|\S+: .+)$", "")]),
    "default": (r"/manifests/.*\.pp$", r"^\s*[^#]*\$\w+\s+= .*,$", LITERALS),
    "body": (
        r"/(manifests|functions)/.*\.pp$",
        r"^\s*(\w+\s+=> |if |elsif |include |contain |\$\w+\s+= )",
        [*LITERALS, (" == ", " != "), (r"\bif \$", "if ! $"), (r"^\s*(include|contain) .*$", ""), (r"^.* => .*,$", "")],
    ),
    "template": (r"/templates/", r"\S", [*LITERALS, (r"^([^<%]+)$", r"\1 x"), (r"^[^<%]+$", "")]),
    "file": (r"/files/", r"\S", [(r"$", " x")]),
}


@dataclass
class Original:
    """The site before any edit."""

    repository: Path
    # Those of the hosts that a case has used.
    catalogs: dict[str, Catalog]


def record(site: Path, facts: Path) -> dict[str, Catalog]:
    """Compiles hosts with Puppet. A file that a `source` names is part of its resource."""
    catalogs: dict[str, Catalog] = {}
    with tempfile.TemporaryDirectory() as out:
        require(write_catalogs(site, facts, Path(out)), f"Puppet refuses {site}")
        for file in Path(out).glob("*.json"):
            resources = json.loads(file.read_text()).get("resources")
            catalogs[file.stem] = resources and {
                f"{it['type']}[{it['title']}]": with_files(site, it) for it in resources
            }
    return catalogs


def with_files(site: Path, resource: dict[str, Any]) -> str:
    source = resource["parameters"].get("source") if resource["type"] == "File" else None
    contents = []
    for url in source if isinstance(source, list) else [source]:
        if found := re.fullmatch(r"puppet://[^/]*/modules/([^/]+)/?(.*)", str(url)):
            for path in (it / found[2] for it in site.glob(f"*/{found[1]}/files")):
                files = [it for it in [path, *sorted(path.rglob("*"))] if it.is_file()]
                contents += [(str(it.relative_to(path)), it.read_bytes().hex()) for it in files]
        if contents:
            break
    return json.dumps([resource, contents], sort_keys=True)


def changed_in_puppet(old: Catalog, new: Catalog) -> set[str]:
    if old is None or new is None:
        return set() if old is new else {WHOLE_HOST}
    return {name for name in old.keys() | new.keys() if old.get(name) != new.get(name)}


def named_by_strata(diff: dict[str, Any], host: str, only_certain: bool) -> set[str]:
    names = set()
    for group in diff["resources"]:
        if host in group["hosts"] and (group["certain"] or not only_certain):
            for change in group["changes"]:
                # The judge only compiles. agent.rb and gate.py check what an agent refuses.
                if (change.get("new_error") or {}).get("code") == "puppet-agent":
                    continue
                name = change["key"].replace("%{trusted.certname}", host)
                names.add(name.replace("%{trusted.hostname}", host.split(".")[0]))
    return names


def is_named(resource: str, names: set[str]) -> bool:
    """A title may have opaque or secret parts."""
    patterns = (".*".join(map(re.escape, re.split(r"«[^»]*»|\(sensitive\)", name))) for name in names)
    return resource in names or any(re.fullmatch(pattern, resource, re.DOTALL) for pattern in patterns)


@functools.cache
def original() -> Original:
    scratch = Path(tempfile.mkdtemp()).resolve()
    atexit.register(shutil.rmtree, scratch)
    site = scratch / "site"
    shutil.copytree(SITE, site)
    shutil.copytree(MODULES, site / "modules", ignore_dangling_symlinks=True)
    (site / "environment.conf").write_text("modulepath = site:modules\n")
    commit(site)
    return Original(site, {})


def files_of(site: Path, host: str) -> list[str]:
    """Lists the paths of the data, and of the other files that a host reads."""
    catalog = json.loads(run(site, "strata", "catalog", "--node", host, "--format", "json"))
    read = [f"/{path.removeprefix('./')}" for path in catalog["read"]["files"] if (site / path).is_file()]
    return read + [f"/{it.relative_to(site)}" for it in sorted(site.glob("data/**/*.yaml"))]


def edit(rng: random.Random, site: Path, kind: str, paths: list[str]) -> str:
    """Changes one line, and describes the change."""
    files, lines, replacements = EDITS[kind]
    while True:
        path = site / rng.choice([it for it in paths if re.search(files, it)]).removeprefix("/")
        text = path.read_text().split("\n")
        at = rng.randrange(len(text))
        line = re.sub(*rng.choice(replacements), text[at], count=1)
        if re.search(lines, text[at]) and line != text[at]:
            path.write_text("\n".join([*text[:at], line, *text[at + 1 :]]))
            return f"{path.relative_to(site)}:{at + 1}: {text[at].strip()} became {line.strip()}"


def law(rng: random.Random, scratch: Path) -> list[str]:
    before = original()
    site = before.repository
    hosts = rng.sample(sorted(facts.stem for facts in site.glob("facts/*.json")), HOSTS_PER_CASE)
    for host in hosts:
        shutil.copy(site / f"facts/{host}.json", scratch)
    if not before.catalogs.keys() >= set(hosts):
        before.catalogs |= record(site, scratch)
    kind = rng.choices(list(EDITS), weights=[6, 4, 6, 3, 1])[0]
    change = edit(rng, site, kind, files_of(site, hosts[0]))
    result = attempt(site, "strata", "diff", "--facts", str(scratch), "--format", "json")
    after = record(site, scratch)
    run(site, "git", "checkout", "--quiet", ".")
    require(result.stdout, f"{change}: {result.stderr}")
    diff = {"resources": [], **json.loads(result.stdout)}

    events = [kind]
    for host in hosts:
        changed = changed_in_puppet(before.catalogs[host], after[host])
        named = named_by_strata(diff, host, only_certain=False)
        certain = named_by_strata(diff, host, only_certain=True)
        if WHOLE_HOST in changed:
            # Ruby may be what fails, and then the host only has to be named.
            require(named, f"{change}: {host} starts failing, but is not named")
            events.append("hosts that fail" if WHOLE_HOST in certain else "hosts that fail in Ruby")
            continue
        missed = [resource for resource in changed if not is_named(resource, named)]
        require(not missed or WHOLE_HOST in named - certain, f"{change}: on {host}, {missed} are not named")
        wrong = [name for name in certain if not any(is_named(resource, {name}) for resource in changed)]
        require(not wrong, f"{change}: on {host}, {wrong} do not change")
        for name in named:
            is_needed = bool(changed) if name == WHOLE_HOST else any(is_named(it, {name}) for it in changed)
            events.append("resources that change" if is_needed else "resources named in doubt")
        events.append("hosts that change" if changed else "hosts named in doubt" if named else "hosts that stay")
    return events


if __name__ == "__main__":
    counts = check(law, ["data", "body", "hosts that change", "hosts that stay"])
    for noun in ["hosts", "resources"]:
        needless = counts[f"{noun} named in doubt"]
        if needless and needless >= MAX_NEEDLESS * (needless + counts[f"{noun} that change"]):
            sys.exit(f"too many {noun} are named without changing")
