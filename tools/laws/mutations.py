"""Changes a file without knowing what it is for, as a commit might."""

import os
import random
import re
import shutil
from collections.abc import Callable
from pathlib import Path


def mutate(rng: random.Random, path: Path, others: list[Path]) -> str:
    """Changes one file, and says how. `others` are the other files of the repository."""
    text = path.read_bytes()
    lines = text.splitlines(keepends=True)
    at = rng.randrange(len(lines))
    beside = path.with_name(f"other{path.suffix}")

    def replace(pattern: bytes, choices: list[bytes]) -> None:
        found = rng.choice(list(re.finditer(pattern, text)) or list(re.finditer(rb"\w+", text)))
        path.write_bytes(text[: found.start()] + rng.choice(choices) + text[found.end() :])

    def link() -> None:
        target = rng.choice([it for it in others if it.suffix == path.suffix] or others)
        path.unlink()
        path.symlink_to(os.path.relpath(target, path.parent))

    # Most changes keep the file valid, because a broken one is easy to notice.
    mutations: dict[str, tuple[int, Callable[[], object]]] = {
        "another number": (10, lambda: replace(rb"\b\d+\b", [b"0", b"7", b"99"])),
        "another word": (4, lambda: replace(rb"[a-z]+", re.findall(rb"[a-z]+", text) or [b"other"])),
        "another truth value": (1, lambda: replace(rb"true|false", [b"true", b"false"])),
        "a line removed": (3, lambda: path.write_bytes(b"".join(lines[:at] + lines[at + 1 :]))),
        "a line repeated": (1, lambda: path.write_bytes(b"".join(lines[: at + 1] + lines[at:]))),
        "a line moved up": (1, lambda: path.write_bytes(b"".join([lines[at], *lines[:at], *lines[at + 1 :]]))),
        "a stray character": (1, lambda: replace(rb"\n", [b",\n", b"}\n", b'"\n', b" # \xe9\n"])),
        "a byte order mark": (1, lambda: path.write_bytes(b"\xef\xbb\xbf" + text)),
        "Windows line ends": (1, lambda: path.write_bytes(text.replace(b"\n", b"\r\n"))),
        "emptied": (1, lambda: path.write_bytes(b"")),
        "removed": (1, path.unlink),
        "renamed": (1, lambda: path.rename(beside)),
        "copied": (1, lambda: shutil.copy(path, beside)),
        "replaced with a link": (1, link),
    }
    name = rng.choices(list(mutations), [weight for weight, _ in mutations.values()])[0]
    mutations[name][1]()
    return name


def add_comment(rng: random.Random, path: Path) -> None:
    lines = path.read_text().splitlines(keepends=True)
    lines.insert(rng.randint(0, len(lines)), "# Reviewed\n")
    path.write_text("".join(lines))
