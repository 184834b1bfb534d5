#!/usr/bin/env python3
"""Counts how often `strata lsp` finds the definition of a literal name in Puppet code.

    benches/definitions.py REPOSITORY...

Puppet's own parser lists the names in the repository's manifests, and the definitions. A name counts if the
repository has its target, in one place. It is right if the server leads to that file, and to the line where there is one.
Needs Puppet. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import collections
import itertools
import json
import subprocess
import sys
from pathlib import Path

from facts import program
from lsp import Editor, Json

NAMES = Path(__file__).with_name("peers") / "names.rb"


def is_right(places: list[Json], name: Json) -> bool:
    target = Path(name["target"]).resolve().as_uri()
    return any(it["uri"] == target and name["line"] in (None, it["range"]["start"]["line"] + 1) for it in places)


def main() -> None:
    strata = program()
    for repository in sys.argv[1:]:
        listed = subprocess.run(["ruby", NAMES, Path(repository).resolve()], stdout=subprocess.PIPE, check=True).stdout
        editor = Editor(strata)
        total: collections.Counter[str] = collections.Counter()
        right: collections.Counter[str] = collections.Counter()
        for path, names in itertools.groupby(map(json.loads, listed.splitlines()), lambda it: Path(it["file"])):
            editor.open(path)
            for name in names:
                total[name["kind"]] += 1
                if is_right(editor.at("definition", path, name["offset"]), name):
                    right[name["kind"]] += 1
                else:
                    print(f"  missed: {json.dumps(name)}", file=sys.stderr)
            editor.close(path)
        editor.quit()
        kinds = ", ".join(f"{kind} {right[kind]}/{count}" for kind, count in sorted(total.items()))
        print(f"{repository}: {right.total()} of {total.total()}, {right.total() / total.total():.2%}\n  {kinds}")


if __name__ == "__main__":
    main()
