#!/usr/bin/env python3
"""Law: Strata stops each mistake that rspec-puppet stops without a network, and neither stops a harmless edit.

Each case makes one edit from mistakes.py in the site of real modules, and checks one affected host in three ways:
rspec-puppet's `compile.with_all_deps`, `strata lint --catalogs` and `strata diff --fail-on errors`.
Needs `strata` and git on PATH, ruby-rspec-puppet, and the packages in real-modules/README.md.
With `--puppet8`, RUBYLIB must lead to that version, as in the stage `puppet8`. Strata gets no option for it.
Puppet refuses an `exec` for another user unless it runs as root, so use `unshare --map-root-user --net`.
"""

import argparse
import atexit
import functools
import hashlib
import json
import random
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

from cases import Broken, attempt, commit, require, run, write
from catalog_diff import SITE
from mistakes import PUPPET_7, PUPPET_8, WITHOUT_HOST, Edit, Edits
from puppet8 import upgrade

JUDGE = Path(__file__).resolve().with_name("rspec_puppet.rb")
NEW_ERRORS_STATUS = 4

# The complaint of each check, or None if it passes.
Verdicts = dict[str, str | None]


class RspecPuppet:
    """Asks one Ruby process, unless a verdict for the same host and files is saved."""

    def __init__(self, site: Path, saved: Path) -> None:
        self.site = site
        self.saved = saved

    @functools.cached_property
    def ruby(self) -> subprocess.Popen[str]:
        ruby = subprocess.Popen(["ruby", JUDGE, self.site], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        atexit.register(ruby.communicate)
        return ruby

    def check(self, host: str) -> str | None:
        run(self.site, "git", "add", "--all")
        inputs = host + run(self.site, "git", "write-tree") + JUDGE.read_text()
        file = self.saved / f"{hashlib.sha256(inputs.encode()).hexdigest()}.json"
        if not file.exists():
            assert self.ruby.stdin and self.ruby.stdout
            print(host, file=self.ruby.stdin, flush=True)
            answer = self.ruby.stdout.readline()
            require(answer, "rspec-puppet exited without a verdict")
            write(file, answer.replace(f"{self.site}/", ""))
        failure: str | None = json.loads(file.read_text())
        return failure


def lint(site: Path, facts: str) -> str | None:
    """The untouched site has no errors, so each error is new."""
    result = attempt(site, "strata", "lint", "--catalogs", "--facts", facts, "--format", "json")
    for finding in map(json.loads, result.stdout.splitlines()):
        if finding["severity"] == "error":
            require(result.returncode != 0, "lint reports an error, but has status 0")
            return f"{finding['code']}: {finding['message']}"
    require(result.stdout or result.returncode == 0, f"lint has status {result.returncode}: {result.stderr}")
    return None


def diff(site: Path, facts: str) -> str | None:
    result = attempt(site, "strata", "diff", "--fail-on", "errors", "--facts", facts)
    require(result.returncode in (0, NEW_ERRORS_STATUS), f"diff has status {result.returncode}: {result.stderr}")
    return f"status {result.returncode}" if result.returncode else None


def judge(site: Path, rspec: RspecPuppet, edit: Edit) -> Verdicts:
    run(site, "git", "reset", "--quiet", "--hard")
    if edit.file and not edit.old:
        write(site / edit.file, edit.new)
    elif edit.file:
        text = (site / edit.file).read_text()
        require(text.count(edit.old) == 1, f"{edit.file} must contain {edit.old!r} once")
        write(site / edit.file, text.replace(edit.old, edit.new))
    with tempfile.TemporaryDirectory() as facts:
        shutil.copy(site / f"facts/{edit.host}.json", facts)
        return {"rspec-puppet": rspec.check(edit.host), "lint": lint(site, facts), "diff": diff(site, facts)}


def require_law(name: str, verdicts: Verdicts, edits: Edits) -> None:
    complaints = {check: complaint for check, complaint in verdicts.items() if complaint}
    if not edits.is_mistake(name):
        require(not complaints, f"false error: {complaints}")
    elif name in WITHOUT_HOST:
        require("diff" in complaints, "missed by diff")
    elif failure := verdicts["rspec-puppet"]:
        silent = [check for check in verdicts if check not in complaints]
        require(not silent, f"missed by {' and '.join(silent)}: {failure.splitlines()[0]}")
    else:
        # A judge that passes everything would otherwise satisfy the law.
        require(name in edits.beyond_rspec, "rspec-puppet does not catch it")


def choose(options: argparse.Namespace, known: Edits) -> dict[str, Edit]:
    """Returns the cases, starting with the untouched site for each host that they use."""
    edits = known.harmless | known.mistakes | known.beyond_rspec | WITHOUT_HOST
    if options.only:
        edits = {name: edit for name, edit in edits.items() if options.only in name}
    elif options.count is not None:
        rng = random.Random(options.seed)
        mistakes = list(known.mistakes)
        names = [rng.choice(list(known.harmless)), *rng.sample(mistakes, min(options.count, len(mistakes)))]
        edits = {name: edits[name] for name in names}
    return {f"untouched {edit.host}": Edit(host=edit.host) for edit in edits.values()} | edits


def main(scratch: Path) -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    selection = parser.add_mutually_exclusive_group()
    selection.add_argument("--count", type=int, help="sample this many mistakes, and one harmless edit")
    selection.add_argument("--only", metavar="WORDS", help="run the cases with this in their name")
    parser.add_argument("--seed", type=int, default=65, help="seed of the sample")
    parser.add_argument(
        "--verdicts",
        type=Path,
        metavar="DIR",
        default=scratch / "verdicts",
        help="save and reuse rspec-puppet's verdicts; empty it after upgrading Puppet or a module",
    )
    parser.add_argument("--puppet8", type=Path, metavar="MODULES", help="upgrade the site to these modules first")
    parser.add_argument("--verbose", action="store_true", help="print each verdict")
    options = parser.parse_args()
    edits = PUPPET_8 if options.puppet8 else PUPPET_7
    cases = choose(options, edits)
    if not cases:
        parser.error(f"no case has `{options.only}` in its name")

    site = scratch / "site"
    if options.puppet8:
        upgrade(site, options.puppet8)
    else:
        shutil.copytree(SITE, site)
    commit(site)
    if error := lint(site, "facts"):
        sys.exit(f"false error in the untouched site: {error}")

    rspec = RspecPuppet(site, options.verdicts)
    counts: Counter[str] = Counter()
    failures = 0
    for name, edit in cases.items():
        try:
            verdicts = judge(site, rspec, edit)
            if options.verbose:
                print(f"{name}: {json.dumps(verdicts)}", flush=True)
            if edits.is_mistake(name):
                counts["mistakes"] += 1
                counts.update(f"caught by {check}" for check in verdicts if verdicts[check])
            require_law(name, verdicts, edits)
        except Broken as broken:
            failures += 1
            print(f"FAILED {name}: {broken}", file=sys.stderr)
    print(", ".join(f"{name}: {count}" for name, count in counts.items()))
    if failures:
        sys.exit(f"{failures} of {len(cases)} cases failed; repeat one with --only")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as directory:
        main(Path(directory).resolve())
