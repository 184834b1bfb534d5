#!/usr/bin/env python3
"""Formats copies of the Terraform files in some directories with Strata and with OpenTofu, and compares them.

Each file is also compared without its indentation, so that formatted files are a test too.
"""

import re
import tempfile
from pathlib import Path

from common import arguments, finish, run

ENDINGS = (".tf", ".tofu", ".tfvars", ".tftest.hcl", ".tofutest.hcl")
# OpenTofu deletes a label with `$` or `%`, and the key of `a[true]`.
DAMAGED = re.compile(rb'(?m)^[ \t]*[\w-]+[ \t][^=\n]*"[^"\n]*[$%][^\n]*\{|[\w\])]\[(true|false|null)\]')


def main():
    parser = arguments(__doc__)
    parser.add_argument("directories", nargs="+", type=Path)
    args = parser.parse_args()
    paths = sorted(p for d in args.directories for p in d.rglob("*") if p.name.endswith(ENDINGS) and p.is_file())
    if not paths:
        parser.error("there are no Terraform files")
    inputs = {}
    for number, path in enumerate(paths):
        text, ending = path.read_bytes(), next(it for it in ENDINGS if path.name.endswith(it))
        inputs[f"{number}{ending}"] = path, text
        inputs[f"{number}-flat{ending}"] = f"{path} (without indentation)", re.sub(rb"(?m)^[ \t]+", b"", text)
    with tempfile.TemporaryDirectory() as ours, tempfile.TemporaryDirectory() as theirs:
        for directory, program in (ours, args.strata), (theirs, args.tofu):
            for name, (_, text) in inputs.items():
                Path(directory, name).write_bytes(text)
            run(program, "fmt", "-list=false", cwd=directory)
        differences, changed, damaged = [], 0, 0
        for name, (path, text) in inputs.items():
            mine, wanted = Path(ours, name).read_bytes(), Path(theirs, name).read_bytes()
            changed += wanted != text
            if mine == wanted:
                continue
            if DAMAGED.search(text) or run(args.tofu, "fmt", "-check", name, cwd=theirs).returncode == 2:
                damaged += 1
            else:
                differences.append(path)
    finish(differences, f"{len(paths)} files in 2 forms, {changed} changed, {damaged} damaged by OpenTofu")


main()
