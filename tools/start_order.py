#!/usr/bin/env python3
"""Prints the linker script that puts the functions of a small lookup side by side.

Usage: tools/start_order.py PROGRAM >xtask/src/dist/start.ld

The kernel maps a program in pieces of 64 KiB, each with a page fault. In the compiler's order, a lookup
touches about 90 of them. PROGRAM is the static program with its symbols. Needs Valgrind and binutils.
"""

import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

EXAMPLES = Path(__file__).parent.parent / "examples"
LOOKUPS = ["-C first lookup port", "-C site lookup profile::packages --node web01.example.com --explain"]


def pattern(symbol: str) -> str:
    """Leaves out the hash and the numbers in a name, which change with every dependency."""
    return re.sub(r"17h[0-9a-f]{16}E.*", "17h*", re.sub(r"(\.\d+|'\d+)+$", "", symbol))


def called(program: Path, arguments: str) -> set[str]:
    with tempfile.NamedTemporaryFile("r") as profile:
        valgrind = ["valgrind", "--quiet", "--tool=callgrind", "--demangle=no", f"--callgrind-out-file={profile.name}"]
        subprocess.run([*valgrind, program, *arguments.split()], cwd=EXAMPLES, stdout=subprocess.DEVNULL, check=True)
        return {pattern(name) for name in re.findall(r"^c?fn=\(\d+\) (_[ZR].*)", profile.read(), re.MULTILINE)}


def main(program: Path) -> None:
    symbols = subprocess.run(["nm", "--just-symbols", program], capture_output=True, text=True, check=True).stdout
    instances = Counter(pattern(symbol) for symbol in symbols.split())
    order: list[str] = []
    for arguments in LOOKUPS:
        order += sorted(called(program, arguments) - set(order))
    # The pattern of a generic function also matches its unused instances, so those come last.
    order.sort(key=lambda name: instances[name] > 1)

    print("/* Written by tools/start_order.py. A name that no longer exists is ignored. */")
    print("SECTIONS { .text.start : {")
    print("*libc.a:*(.text .text.*) *mimalloc*(.text .text.*) *memory-*.o(.text)")
    for name in order:
        print(f"*(.text*.{name})")
    print("} } INSERT BEFORE .text;")


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve())
