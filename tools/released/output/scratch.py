"""Runs the steps of a page in a copy of a release's examples."""

import os
import shlex
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from recording import File, examples_of

PROJECT = Path(__file__).resolve().parents[3]
# The guard refuses `deploy`, and commands that would change this machine instead of a `--root` in the copy.
GUARD = PROJECT / "xtask/src/guard.sh"
PROGRAMS = {
    "strata": str(GUARD),
    "commit": str(PROJECT / "tools/testing/bin/commit"),
    "git": "git",
    "mkdir": "mkdir",
    "sed": "sed",
    "ssh-keygen": "ssh-keygen",
}

Finished = subprocess.CompletedProcess[str]


class Scratch:
    def __init__(self, top: Path, home: Path, program: Path) -> None:
        self.top = top
        self.directory = top
        self.variables = {
            "PATH": os.environ["PATH"],
            "HOME": str(home),
            "LANG": "C.UTF-8",
            "TZ": "UTC",
            "GIT_CONFIG_SYSTEM": str(PROJECT / "tools/testing/gitconfig"),
            "GUARD_PROGRAM": str(program),
            "GUARD_SCRATCH": str(top),
        }

    def write(self, file: File) -> None:
        path = self.inside(file.path)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("".join(f"{line}\n" for line in file.lines), encoding="utf-8")

    def run(self, command: str) -> Finished:
        """Runs `cd` or one of `PROGRAMS`, with the quoting of a shell but without one."""
        name, *arguments = shlex.split(command)
        if name == "cd":
            self.directory = self.inside(arguments[0])
            return Finished(command, 0 if self.directory.is_dir() else 1, "", "")
        return subprocess.run(
            [PROGRAMS[name], *arguments],
            cwd=self.directory,
            env=self.variables,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            umask=0o022,
            timeout=300,
        )

    def inside(self, relative: str) -> Path:
        path = (self.directory / relative).resolve()
        if not path.is_relative_to(self.top):
            raise SystemExit(f"error: `{relative}` is outside the scratch directory")
        return path


@contextmanager
def copy_of_examples(release: str, program: Path) -> Iterator[Scratch]:
    with tempfile.TemporaryDirectory() as top, tempfile.TemporaryDirectory() as home:
        subprocess.run(["tar", "-C", top, "--no-same-owner", "-xpzf", examples_of(release)], check=True)
        yield Scratch(Path(top).resolve(), Path(home), program.resolve())
