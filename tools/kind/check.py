#!/usr/bin/env python3
"""Adds a small kind of site to a copy of the source, by the recipe in CONTRIBUTING.md, and tries each command on it.

Usage: check.py DIRECTORY, which gets the copy and its build.
"""

import json
import shutil
import subprocess
import sys
import tempfile
import urllib.request
from pathlib import Path

HERE = Path(__file__).resolve().parent
SOURCE = HERE.parents[1]

# Besides the two folders, these are all the edits: the declarations of their modules, and the registration.
EDITS = [
    ("strata-site/src/kinds/mod.rs", "pub mod project;\n", "pub mod dotenv;\n"),
    ("strata-site/src/lib.rs", "pub use questions::", "pub use kinds::dotenv;\n"),
    ("strata-workspace/src/lib.rs", "mod editing;\n", "mod dotenv;\n"),
    ("strata-workspace/src/kinds/mod.rs", "crate::plain::KIND", "crate::dotenv::KIND, "),
]

REPOSITORY = {
    "hiera.yaml": "version: 5\nhierarchy: [{name: Common, path: common.yaml}]\n",
    "data/common.yaml": "motd: hello\n",
    "facts/web1.yaml": "role: web\n",
    "stages/common.env": "PORT=80\nWORKERS=1\n",
    "stages/live.env": "WORKERS=8\n",
    "stages/trial.env": "DEBUG=yes\n",
    "tests/site.yaml": "- {name: one worker, expect: {WORKERS: '1'}}\n",
}


def build(directory: Path) -> Path:
    copy = directory / "source"
    shutil.rmtree(copy, ignore_errors=True)
    shutil.copytree(SOURCE, copy, symlinks=True, ignore=shutil.ignore_patterns("target", ".git", "node_modules"))
    shutil.copytree(HERE / "site", copy / "crates/strata-site/src/kinds/dotenv")
    shutil.copytree(HERE / "workspace", copy / "crates/strata-workspace/src/dotenv")
    for name, place, line in EDITS:
        path = copy / "crates" / name
        path.write_text(path.read_text().replace(place, line + place, 1))
    subprocess.run(["cargo", "build", "--locked", "--bin", "strata", "--target-dir", directory], cwd=copy, check=True)
    return directory / "debug/strata"


def try_commands(program: Path, top: Path) -> None:
    def expect(line: str, status: int, *parts: str) -> None:
        result = subprocess.run([program, *line.split()], cwd=top, capture_output=True, text=True, check=False)
        if result.returncode != status or not all(part in result.stdout for part in parts):
            sys.exit(f"`strata {line}` gives status {result.returncode}:\n{result.stdout}{result.stderr}")

    expect("hosts", 0, "web1", "live", "trial")
    expect("lookup WORKERS --node live", 0, '"8"')
    expect("lookup WORKERS --node live --explain", 0, "stages/live.env:1", "stages/common.env:2")
    expect("lookup WORKERS", 0, "1 stage", "trial")
    expect("search debug", 0, "stages/trial.env:1")
    expect("test", 4, "one worker", "live", "2 stages")
    expect("diff --between live trial", 4, "DEBUG")
    expect("diff", 0)
    (top / "stages/notes.yaml").write_text("owner: shop\n")
    expect("diff", 1, "not read  stages/notes.yaml")
    (top / "stages/common.env").write_text("PORT=443\nWORKERS=1\n")
    expect("diff", 4, "2 stages", "PORT", "443")


def try_explorer(program: Path, top: Path) -> None:
    command = [str(program), "serve", "--listen", "127.0.0.1:0"]
    with subprocess.Popen(command, cwd=top, stdout=subprocess.PIPE, text=True) as server:
        try:
            assert server.stdout
            address = server.stdout.readline().strip().rstrip("/")
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            found = json.load(opener.open(f"{address}/api/search?q=WORKERS"))["in_other_sites"]
            pages = {
                found[0]["page"]: "stages/live.env",
                "/sites/dotenv/hosts/live": "WORKERS",
                "/sites/dotenv/api/compare/revisions?from=HEAD": "443",
            }
            for path, part in pages.items():
                if part not in opener.open(address + path).read().decode():
                    sys.exit(f"the page {path} lacks `{part}`")
        finally:
            server.terminate()


def main() -> None:
    program = build(Path(sys.argv[1]).resolve())
    with tempfile.TemporaryDirectory() as scratch:
        top = Path(scratch)
        for name, text in REPOSITORY.items():
            (top / name).parent.mkdir(exist_ok=True)
            (top / name).write_text(text)
        subprocess.run([SOURCE / "tools/testing/bin/commit"], cwd=top, check=True)
        try_commands(program, top)
        try_explorer(program, top)


if __name__ == "__main__":
    main()
