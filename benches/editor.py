#!/usr/bin/env python3
"""Measures `strata lsp` on `tools/laws/real-modules`, and on a site with ten times its code, data and hosts.

    benches/editor.py [--edits 10000] [--turns 9]

The first findings are timed from the start of the server, beside `strata lint`. Then it types lines into a profile,
a data file and Apache's largest manifest, and deletes them again. Each time runs from a keystroke to the answer.
Needs Linux and the modules that the site's README names. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import itertools
import json
import re
import shutil
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from catalog import SITE, row
from facts import commit, program
from lsp import Editor

MODULES = Path("/usr/share/puppet/modules")


@dataclass
class Typing:
    file: str
    before: str
    """The line goes before this text."""
    line: str
    hovered: str
    expected: str
    """A piece of that hover."""


TYPINGS = [
    Typing("site/profile/manifests/web.pp", "  contain", "  include apache::mod::ssl\n", "$weight", "web2"),
    Typing("data/common.yaml", "classes", "profile::web::weight: 50\n", "profile::base::packages: [", "common.yaml"),
    Typing("modules/apache/manifests/vhost.pp", "  if ! defined", "  $zone = lookup('zone')\n", "$docroot,", "docroot"),
]


def make_site(site: Path, copies: int) -> None:
    """Each further copy has its own modules, data and hosts: `apache` becomes `apache2`, and `web1` becomes `web21`."""
    shutil.copytree(SITE, site)
    shutil.copytree(MODULES, site / "modules", ignore_dangling_symlinks=True)
    (site / "environment.conf").write_text("modulepath = site:modules\n")
    modules = [*site.glob("site/*"), *site.glob("modules/*")]
    names = re.compile(r"\b({})(?=::|/|\s*[({{]|['\"]?\s*$)".format("|".join(it.name for it in modules)), re.I | re.M)
    originals = [it for top in [*modules, site / "data"] for it in top.rglob("*") if it.is_file()]
    hosts = list(site.glob("facts/*.json"))
    for copy in range(1, copies):
        for file in originals:
            top, name, *below = file.relative_to(site).parts
            target = site.joinpath(*([f"data/{copy}", name] if top == "data" else [top, f"{name}{copy}"]), *below)
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_text(names.sub(rf"\g<1>{copy}", file.read_text("latin-1")), "latin-1")
        for file in hosts:
            short = file.name.split(".")[0]
            own = short[:-1] + str(copy) + short[-1]
            facts = json.loads(file.read_text().replace(f'"{short}', f'"{own}')) | {"team": f"{copy}/"}
            file.with_name(file.name.replace(short, own)).write_text(json.dumps(facts))
    if copies > 1:
        hierarchy = (
            (site / "hiera.yaml").read_text().replace('"', '"%{facts.team}').replace('.yaml"%{facts.team}', '.yaml"')
        )
        defaults = '["%{facts.team}applications.yaml", "%{facts.team}common.yaml"]'
        (site / "hiera.yaml").write_text(hierarchy.replace("[applications.yaml, common.yaml]", defaults))
    commit(site)


def first_findings(strata: Path, site: Path, turns: int) -> None:
    seconds: dict[str, list[float]] = {}
    for _ in range(turns):
        start = time.perf_counter()
        assert subprocess.run([strata, "lint"], cwd=site, capture_output=True).returncode in (0, 4)
        seconds.setdefault("strata lint", []).append(time.perf_counter() - start)
        for typing in TYPINGS[:2]:
            start = time.perf_counter()
            editor = Editor(strata)
            editor.open(site / typing.file)
            editor.findings(site / typing.file)
            seconds.setdefault(f"first findings, {Path(typing.file).name}", []).append(time.perf_counter() - start)
            editor.quit()
    for name, times in seconds.items():
        row(name, statistics.median(times) * 1000, "ms")


def keystrokes(editor: Editor, file: Path, typing: Typing) -> Iterator[int]:
    """Types the line and deletes it again. After each key, it yields the cursor."""
    start = editor.texts[file].index(f"\n{typing.before}") + 1
    editor.replace(file, start, start, "\n")
    for at, character in enumerate(typing.line.rstrip(), start):
        editor.replace(file, at, at, character)
        yield at + 1
    for at in reversed(range(start, start + len(typing.line.rstrip()))):
        editor.replace(file, at, at + 1, "")
        yield at
    editor.replace(file, start, start + 1, "")


def answer_times(editor: Editor, file: Path, typing: Typing) -> None:
    for question in ["findings", "completion", "hover"]:
        times = []
        has_answer = False
        for cursor in keystrokes(editor, file, typing):
            start = time.perf_counter()
            if question == "findings":
                has_answer |= bool(editor.findings(file))
            elif question == "completion":
                has_answer |= bool(editor.at(question, file, cursor)["items"])
            else:
                has_answer |= typing.expected in str(
                    editor.at(question, file, editor.texts[file].index(typing.hovered) + 1)
                )
            times.append((time.perf_counter() - start) * 1000)
            if question != "findings":
                time.sleep(0.1)  # The server checks the file meanwhile, as between a person's keys.
        assert has_answer, (question, file)
        row(
            f"{question}, {file.name}",
            statistics.median(times),
            f"ms; 95 % within {statistics.quantiles(times, n=20)[-1]:.1f}",
        )


def memory(editor: Editor, site: Path, edits: int) -> None:
    samples = []
    count = 0
    for typing in itertools.cycle(TYPINGS):
        file = site / typing.file
        # New names each time, so that nothing can be reused.
        line = re.sub(r"(ssl|weight|zone)", rf"\g<1>{count}", typing.line)
        for cursor in keystrokes(editor, file, Typing(**vars(typing) | {"line": line})):
            count += 1
            if count % 10 == 0:
                editor.at("hover", file, editor.texts[file].index(typing.hovered) + 1)
            else:
                editor.findings(file) if count % 5 else editor.at("completion", file, cursor)
            samples.append(editor.megabytes())
        if count >= edits:
            break
    for part in range(4):
        quarter = samples[part * count // 4 : (part + 1) * count // 4]
        row(f"memory, most in quarter {part + 1} of {count} edits", max(quarter), "MB")
    row("memory, peak", editor.megabytes("VmHWM"), "MB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--edits", type=int, default=10_000)
    parser.add_argument("--turns", type=int, default=9)
    parser.add_argument("--copies", type=int, nargs="+", default=[1, 10])
    options = parser.parse_args()
    strata = program()
    for copies in options.copies:
        with tempfile.TemporaryDirectory() as scratch:
            site = Path(scratch, "site").resolve()
            make_site(site, copies)
            print(f"{len(list(site.rglob('*.pp')))} manifests, {len(list(site.glob('facts/*')))} hosts")
            first_findings(strata, site, options.turns)
            editor = Editor(strata)
            for typing in TYPINGS:
                editor.open(site / typing.file)
                editor.findings(site / typing.file)
                answer_times(editor, site / typing.file, typing)
            memory(editor, site, options.edits)
            editor.quit()


if __name__ == "__main__":
    main()
