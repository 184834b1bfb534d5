"""Splits well-indented Ruby into statements, and leaves out the definitions that a program does not name."""

import re
from dataclasses import dataclass
from functools import cached_property

OPENER = re.compile(r"(class|module) [^;]*$|.* do( \|.*\|)?( +#.*)?$")
CONTINUATION = re.compile(r"[\]}).]|(end|else|elsif|when|in|rescue|ensure)\b")
HEREDOC = re.compile(r"""<<(?:[-~]|(?=["']?[A-Z]))["']?(\w+)""")
DEFINITION = re.compile(r"(?:class|module) (?:\w*::)*(\w+)|([A-Z]\w*) *= |def (?:self\.|[A-Z]\w*\.)?(\w+)")
HOOKS = re.compile(r"def self\.(inherited|included|extend|prepend|append_|method_|const_missing|singleton_|new|to_)")


def words(text: str) -> set[str]:
    return set(re.findall(r"\w+", text))


def indent(line: str) -> int:
    return len(line) - len(line.lstrip())


@dataclass
class Statement:
    lines: list[str]

    @cached_property
    def head(self) -> str:
        return self.lines[0].strip()

    @cached_property
    def text(self) -> str:
        return "\n".join(self.lines)

    @cached_property
    def is_block(self) -> bool:
        return bool(OPENER.match(self.head)) and self.lines[-1].strip() == "end"

    @cached_property
    def children(self) -> list["Statement"]:
        return split(self.lines[1:-1])

    @cached_property
    def name(self) -> str | None:
        """The name that it defines."""
        found = DEFINITION.match(self.head)
        return found[found.lastindex or 0] if found and not HOOKS.match(self.head) else None


def split(lines: list[str]) -> list[Statement]:
    statements: list[Statement] = []
    level = None
    terminator = None
    for number, line in enumerate(lines):
        code = line.strip()
        if terminator:
            statements[-1].lines.append(line)
            terminator = None if code == terminator else terminator
        elif code and not re.match(r"#(?![{@$])", code):
            level = indent(line) if level is None else level
            if not statements or indent(line) == level and not CONTINUATION.match(code):
                statements.append(Statement([]))
            statements[-1].lines.append(line)
            if (heredoc := HEREDOC.search(code)) and heredoc[1] in map(str.strip, lines[number:]):
                terminator = heredoc[1]
    return statements


def needed(statements: list[Statement], names: set[str], keeps_methods: bool = False) -> list[str]:
    lines = []
    for it in statements:
        is_global = it.head == "class Object"
        # Built-in code may call a method that the example does not name.
        is_method = keeps_methods and it.head.startswith("def ") and not it.head.startswith("def self.")
        if it.name and it.name not in names and not is_method and not is_global:
            continue
        if it.is_block and it.head.startswith(("class ", "module ")):
            lines += [it.head, *needed(it.children, names, not is_global), "end"]
        else:
            lines.append(it.text)
    return lines


def prelude(statements: list[Statement], program: str) -> str:
    """Returns the statements that the program needs, directly or through others."""
    names = words(program)
    while True:
        text = "\n".join(needed(statements, names))
        if not (new := words(text) - names):
            return text
        names |= new
