#!/usr/bin/env python3
"""Runs the examples of ruby/spec in strata-ruby, each as its own program.

    git clone https://github.com/ruby/spec && git -C spec checkout ec960f2389d1    # the last one for Ruby 3.1
    cargo build -p strata-ruby --example evaluate
    tools/laws/ruby/spec.py spec core/array core/string/split_spec.rb

An example that fails also runs in real Ruby, so use a sandbox. If it passes there, Strata is wrong.
Otherwise it is unfit: it needs another example, another release, or more of mspec than mspec.rb has.
"""

import argparse
import re
import sys
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path

from outline import Statement, indent, prelude, split
from runners import EVALUATE, HERE, Outcome, is_opaque, objections, shown, strata

CORE = """array basicobject class comparable enumerable enumerator exception false float hash integer kernel matchdata
    math module nil numeric proc random range regexp string struct symbol true"""
LIBRARIES = "base64 cgi digest erb ipaddr rubygems set shellwords uri yaml"
PARTS = [*(f"core/{it}" for it in CORE.split()), "language", *(f"library/{it}" for it in LIBRARIES.split())]

VERSION = (3, 1, 2)
PASSED: Outcome = ["value", ":passed"]

# Helpers of mspec that use files, processes or the standard streams.
OUTSIDE = re.compile(
    r"\b(ruby_exe|ruby_cmd|rm_r|mkdir_p|touch|new_io|new_fd|IOStub|CODE_LOADING_DIR)\b|\b(tmp|fixture)[( ]['\"_]"
    r"|should(_not)? +(complain|output|block_caller)"
)
EXAMPLE = re.compile(r"^\s*(it|evaluate|it_behaves_like|it_should_behave_like)[ (]", re.MULTILINE)


def version(text: str) -> tuple[int, ...]:
    return tuple(map(int, re.findall(r"\d+", text)))


def has_version(bounds: str) -> bool:
    low, *high = map(version, re.findall(r"""["']([\d.]*)["']""", bounds))
    if not high or not high[0]:
        return low <= VERSION
    return low <= VERSION and (VERSION < high[0] if "..." in bounds else VERSION[: len(high[0])] <= high[0])


def guard(head: str) -> bool | None:
    """Whether a guard holds for Ruby 3.1 on 64-bit Linux, or `None` if the line is not a guard."""
    if not (found := re.match(r"([a-z_!]+)(.*) do\b", head)):
        return None
    name, arguments = found.groups()
    if name == "ruby_version_is":
        return has_version(arguments)
    if name == "ruby_bug":
        return not has_version(arguments.partition(",")[2])
    if name in ("platform_is", "platform_is_not"):
        return bool(re.search(r":linux\b|size: 64", arguments)) == (name == "platform_is")
    if name in ("little_endian", "not_supported_on"):
        return True
    if name in ("big_endian", "guard", "guard_not", "version_is", "quarantine!", "as_user", "as_superuser"):
        return False
    return None


def unguarded(lines: list[str]) -> list[str]:
    """Replaces each guard by its body, or by nothing."""
    result = []
    rest = iter(lines)
    for line in rest:
        holds = guard(line.strip())
        if holds is None:
            result.append(line)
            continue
        body = []
        for inner in rest:
            if inner.rstrip() == " " * indent(line) + "end":
                break
            body.append(inner.removeprefix("  "))
        result += unguarded(body) if holds else []
    return result


@cache
def read(path: Path) -> tuple[str, list[Statement]]:
    """Returns the magic comments of a file, and its statements."""
    lines = path.read_text(encoding="utf-8", errors="replace").split("\n")
    magic = [it for it in lines[:3] if re.match("#.*(coding|frozen_string_literal):", it)]
    return "\n".join(magic), split(unguarded(lines))


@dataclass(frozen=True)
class Scope:
    """The code around an example."""

    magic: str
    definitions: tuple[Statement, ...] = ()
    opening: str = ""
    before: str = ""
    closing: str = ""


class SpecFile:
    def __init__(self, path: Path) -> None:
        self.loaded: set[Path] = set()
        self.shared: dict[str, tuple[str, list[Statement]]] = {}
        self.statements = self.load(HERE / "mspec.rb") + self.load(path)

    def load(self, path: Path) -> list[Statement]:
        if path in self.loaded or path.name == "spec_helper.rb" or not path.is_file():
            return []
        self.loaded.add(path)
        magic, statements = read(path)
        kept = []
        for it in statements:
            if found := re.match(r"""require_relative ["'](.*?)(\.rb)?["']""", it.head):
                kept += self.load((path.parent / f"{found[1]}.rb").resolve())
            elif found := re.match(r"describe :(\w+).*shared", it.head):
                self.shared[found[1]] = (magic, it.children)
            else:
                kept.append(it)
        return kept

    def examples(self, statements: list[Statement], scope: Scope) -> Iterator[tuple[str, str]]:
        """Yields the title and the program of each example."""
        groups = []
        for it in statements:
            if re.match(r"before\b", it.head):
                scope = replace(scope, before=f"{scope.before}\n{as_block(it)}")
            elif EXAMPLE.search(it.text):
                groups.append(it)
            elif re.match(r"(after|describe|context)\b", it.head):
                continue
            elif scope.opening:
                scope = replace(scope, opening=f"{scope.opening}\n{it.text}")
            else:
                scope = replace(scope, definitions=(*scope.definitions, it))

        for it in groups:
            if found := re.match(r"it_(?:behaves|should_behave)_like[ (]+:(\w+)(?:,(.*))?", it.text.strip(), re.DOTALL):
                magic, shared = self.shared.get(found[1], ("", []))
                values = (found[2] or "").removesuffix(")" if "_like(" in it.head else "")
                subject = f"@method, @object = [{values}\n]\n" if values else ""
                yield from self.examples(shared, replace(scope, magic=magic, before=subject + scope.before))
            elif not it.is_block:
                continue
            elif re.match(r"it\b", it.head):
                yield it.head, program(scope, as_block(it))
            elif it.head.startswith("evaluate <<"):
                yield it.lines[1].strip(), program(scope, re.sub(r"(?m)^ *ruby$", "", as_block(it)))
            elif re.match(r"(describe|context)\b", it.head):
                yield from self.examples(it.children, scope)
            else:
                inner = replace(scope, opening=f"{scope.opening}\n{it.head}", closing=f"{scope.closing}\nend")
                yield from self.examples(it.children, inner)


def as_block(statement: Statement) -> str:
    if statement.is_block:
        return "\n".join(["tap do", *statement.lines[1:]])
    return re.sub(r"^[^{]*", "tap ", statement.text)


def program(scope: Scope, example: str) -> str:
    code = f"Object.new.instance_eval do{scope.opening}\n{scope.before}\n{example}{scope.closing}\nend"
    if "_receive" in code:
        code += "\nStub::ALL.each(&:verify)"
    return f"{scope.magic}\nDETAILS = false\n{prelude(list(scope.definitions), code)}\n{code}\n:passed"


def run(part: str, options: argparse.Namespace) -> Counter[str]:
    root = options.checkout.resolve()
    titles = {}
    for path in [root / part] if part.endswith(".rb") else sorted((root / part).rglob("*_spec.rb")):
        file = SpecFile(path)
        for title, code in file.examples(file.statements, Scope(read(path)[0])):
            if options.match in title:
                titles[code] = f"{path.relative_to(root)}: {title.removesuffix(' do')}"

    codes = [code for code in titles if not OUTSIDE.search(code)]
    ours = dict(zip(codes, strata(options.evaluate, codes), strict=True))
    failed = [code for code, outcome in ours.items() if outcome != PASSED and not is_opaque(outcome)]
    unfit = objections({code: PASSED for code in failed if ours[code][0] != "panic"}) if failed else {}
    wrong = [code for code in failed if code not in unfit]

    details = strata(options.evaluate, [code.replace("DETAILS = false", "DETAILS = true") for code in wrong])
    for code, detail in zip(wrong, details, strict=True):
        print(f"{titles[code]}\n  {shown(ours[code] if is_opaque(detail) else detail)}")
        if options.code:
            print(code)
    if options.opaque:
        reasons = [*filter(is_opaque, ours.values()), *unfit.values()]
        for reason, count in Counter(map(shown, reasons)).most_common(25):
            print(f"{count:6} {reason}")
    equal = list(ours.values()).count(PASSED)
    return Counter(equal=equal, opaque=len(titles) - equal - len(failed), wrong=len(wrong), unfit=len(unfit))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("parts", nargs="*", default=PARTS, help="directories or files within the checkout")
    parser.add_argument("--match", default="", help="take only the examples whose title has this text")
    parser.add_argument("--code", action="store_true", help="print the program of each wrong example")
    parser.add_argument("--opaque", action="store_true", help="count the reasons for opaque and unfit examples")
    parser.add_argument("--evaluate", type=Path, default=EVALUATE, help="the built example")
    options = parser.parse_args()
    for part in options.parts:
        if not part.startswith(("core/", "language", "library/")) or not (options.checkout / part).exists():
            parser.error(f"`{part}` is not in core, language or library")

    counts = {part: run(part, options) for part in options.parts}
    counts["total"] = sum(counts.values(), Counter())
    for part, count in counts.items():
        print(f"{part:24}", *(f"{count[it]:6} {it}" for it in ("equal", "opaque", "wrong", "unfit")))
    return 1 if counts["total"]["wrong"] else 0


if __name__ == "__main__":
    sys.exit(main())
