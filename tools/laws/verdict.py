#!/usr/bin/env python3
"""Law: every kind of diff earns its all-clear, and still gives one.

Each case changes any tracked files of a site in verdict-sites, in any way. If the reference then gives a host
another result, the status is not 0, and the host is not listed only as having no effect. A commit to the README and
to the comments of the code gives 0. Both hold beside a failing host and beside variables without values.
Such a change is not clear either if the hierarchy is invalid on both sides, because then nothing is compared.

Needs `strata`, git, Puppet and `tofu` on PATH. Give it no network.
"""

import atexit
import functools
import json
import random
import shutil
import subprocess
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import judges
from cases import attempt, check, commit, require, run
from mutations import add_comment, mutate

SITES = Path(__file__).resolve().parent / "verdict-sites"
FAILING_HOST = "vault1"
INVALID_HIERARCHIES = ["version: 6\n", "version: 5\nhierarchy: [\n", "version: 5\nhierarchy: [{path: common.yaml}]\n"]


@dataclass(frozen=True)
class Kind:
    """A kind of diff."""

    name: str
    site: str
    judge: Callable[[Path], judges.Results]
    options: tuple[str, ...] = ()
    # A directory that this kind leaves out of the site.
    without: str | None = None
    # The hosts of a site without facts.
    hosts: frozenset[str] = frozenset()


BUNDLES = Kind("bundles", "layers", judges.compiled_without_names)
KINDS = [
    Kind("keys", "puppet", judges.puppet_keys, without="manifests"),
    Kind("catalogs", "puppet", judges.puppet_catalogs),
    Kind("layers", "layers", judges.compiled),
    Kind("layers of a document", "document", judges.resolved),
    BUNDLES,
    Kind(
        "Terraform",
        "terraform",
        judges.planned,
        options=("-C", judges.STACK, "--allow-read", ".."),
        hosts=frozenset({judges.STACK}),
    ),
    Kind("settings", "settings", judges.merged, hosts=frozenset({"config:live", "config:test", "chart:edge"})),
]


def create(kind: Kind, has_failing_host: bool, site: Path) -> None:
    shutil.copytree(SITES / kind.site, site)
    if kind.without:
        shutil.rmtree(site / kind.without)
    if not has_failing_host:
        (site / f"facts/{FAILING_HOST}.json").unlink(missing_ok=True)


@functools.cache
def original(kind: Kind, has_failing_host: bool) -> tuple[Path, judges.Results]:
    """Returns the judge's copy of the unchanged site, and its results."""
    scratch = Path(tempfile.mkdtemp()).resolve()
    atexit.register(shutil.rmtree, scratch)
    site = scratch / "site"
    create(kind, has_failing_host, site)
    hosts = {facts.stem for facts in site.glob("facts/*")} or kind.hosts
    results = kind.judge(site)
    require(results.keys() == hosts, f"{kind.name}: the reference has results only for {list(results)}")
    return site, results


def judge(kind: Kind, site: Path, copy: Path) -> judges.Results:
    """The copy needs the name of the site, because a bundle has that as the name of its project."""
    shutil.copytree(site, copy, symlinks=True, ignore=shutil.ignore_patterns(".git"))
    return kind.judge(copy)


def diff_revisions(rng: random.Random, kind: Kind, site: Path) -> subprocess.CompletedProcess[str]:
    """Compares the last commit with the working tree, by way of the index or another commit."""
    revisions = rng.choice([[], ["--staged"], ["HEAD^"], ["HEAD^", "HEAD"]])
    if "HEAD^" in revisions:
        commit(site)
    else:
        run(site, "git", "add", "--all")
    return attempt(site, "strata", "diff", "--format", "json", *kind.options, *revisions)


def diff_bundles(old: Path, new: Path) -> subprocess.CompletedProcess[str]:
    return attempt(new, "strata", "bundle", "diff", "--format", "json", str(old / "out"), "out")


def check_without_hierarchy(rng: random.Random, kind: Kind, versions: list[Path], site: Path) -> None:
    """Gives both versions of a site the same invalid hierarchy."""
    text = rng.choice(INVALID_HIERARCHIES)
    old, new = versions
    shutil.copytree(old, site, symlinks=True, ignore=shutil.ignore_patterns(".git"))
    (site / "hiera.yaml").write_text(text)
    commit(site)
    run(site, "git", "rm", "--quiet", "-r", ".")
    shutil.copytree(new, site, symlinks=True, ignore=shutil.ignore_patterns(".git"), dirs_exist_ok=True)
    (site / "hiera.yaml").write_text(text)
    result = diff_revisions(rng, kind, site)
    require(result.returncode != 0, f"{kind.name}: clear with the hierarchy {text!r}:\n{result.stdout}{result.stderr}")


def hosts_without_effect(output: str) -> set[str]:
    """Lists the hosts that a diff names under "no effect" and nowhere else."""
    diff = json.loads(output or "{}")
    idle, keys, resources = (
        {host for group in diff.get(part, []) for host in group["hosts"]}
        for part in ("no_effect", "groups", "resources")
    )
    return idle - keys - resources


def check_kind(rng: random.Random, kind: Kind, scratch: Path) -> str:
    has_failing_host = rng.random() < 0.5
    judged, before = original(kind, has_failing_host)
    site = scratch / "site"
    create(kind, has_failing_host, site)
    files = sorted(path for path in site.rglob("*") if path.is_file())
    commit(site)

    for path in files:
        if path == site / "README.md" or path.suffix in (".pp", ".hcl", ".tf") and rng.random() < 0.5:
            add_comment(rng, path)
    if kind == BUNDLES:
        judge(kind, site, scratch / "commented/site")
        result = diff_bundles(judged, scratch / "commented/site")
    else:
        result = diff_revisions(rng, kind, site)
    require(result.returncode == 0, f"{kind.name}: comments are not clear:\n{result.stdout}{result.stderr}")
    commit(site)

    shutil.copytree(site, scratch / "old", symlinks=True)
    chosen = rng.sample(files, rng.choice([1, 1, 1, 2]))
    others = [path for path in files if path not in chosen]
    change = ", ".join(f"{path.relative_to(site)}: {mutate(rng, path, others)}" for path in chosen)
    copy = scratch / "changed/site"
    after = judge(kind, site, copy)
    result = diff_bundles(judged, copy) if kind == BUNDLES else diff_revisions(rng, kind, site)
    changed = {host for host in before.keys() | after.keys() if before.get(host) != after.get(host)}
    story = f"{kind.name}: {change}; that changes {changed}, but the diff says\n{result.stdout}{result.stderr}"
    require(result.returncode in range(5), story)
    if not changed:
        return f"{kind.name}: same, {'clear' if result.returncode == 0 else 'flagged'}"
    require(result.returncode != 0, story)
    require(changed.isdisjoint(hosts_without_effect(result.stdout)), story)
    if kind.site == "puppet" and site / "hiera.yaml" not in chosen:
        check_without_hierarchy(rng, kind, [scratch / "old", site], scratch / "invalid")
    return f"{kind.name}: changed"


def law(rng: random.Random, scratch: Path) -> list[str]:
    return [check_kind(rng, kind, scratch / str(at)) for at, kind in enumerate(KINDS)]


if __name__ == "__main__":
    check(law, [f"{kind.name}: changed" for kind in KINDS])
