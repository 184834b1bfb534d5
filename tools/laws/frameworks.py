"""Shared by the laws that compare plain settings with Spring Boot, .NET, node-config and Helm.

Each law writes ordinary files, and gives most cases one *oddity*: something malformed, or unusual but valid.
The generators do not say which is which. Only the framework does.
"""

import json
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cases import attempt, require, run

SOURCES = Path(__file__).resolve().parent / "conventions"

# The exit statuses of Strata.
FAILED = 1
INVALID = 2
STOPPED = 4

# Oddities that turn the text of a file into its bytes.
ENCODINGS: dict[str, Callable[[str], bytes]] = {
    "UTF-8 with a mark": lambda text: text.encode("utf-8-sig"),
    "UTF-16LE": lambda text: f"\ufeff{text}".encode("utf-16-le"),
    "UTF-16BE": lambda text: f"\ufeff{text}".encode("utf-16-be"),
    "CRLF": lambda text: text.replace("\n", "\r\n").encode(),
}

# Lines that break any YAML file.
YAML_SYNTAX_ERRORS = {
    "open quote": 'odd: "text\n',
    "open bracket": "odd: [1, 2\n",
    "tab": "odd:\n\tkey: 1\n",
    "bad indentation": "odd:\n    one: 1\n  two: 2\n",
    "second colon": "odd: one: two\n",
    "unknown alias": "odd: *nothing\n",
    "bad YAML escape": 'odd: "D:\\data"\n',
    "conflict marker": "<<<<<<< HEAD\nodd: 1\n=======\nodd: 2\n>>>>>>> main\n",
}


@dataclass
class Answer:
    """The result of a framework for one environment."""

    values: Any = None
    refusal: str | None = None
    # The values lack something that only the running program's environment has.
    has_unknown: bool = False
    violation_of_schema: str | None = None


class Reference:
    """A program that answers each line of fields with a line of JSON. One process serves all cases."""

    def __init__(self, *command: str) -> None:
        self.process = subprocess.Popen(command, cwd=SOURCES, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def ask(self, *fields: object) -> Answer:
        assert self.process.stdin and self.process.stdout
        print(*fields, sep="\t", file=self.process.stdin, flush=True)
        line = self.process.stdout.readline()
        require(line.startswith("{"), f"{self.process.args!r} gives no answer: {line}")
        return Answer(**json.loads(line))


def write_files(directory: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        path = directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(text.encode())


def encode(path: Path, encoding: str) -> None:
    path.write_bytes(ENCODINGS[encoding](path.read_text()))


def environments(directory: Path, expected: set[str]) -> list[str]:
    """Lists the environments that Strata finds. A broken file must not hide one of those that are expected."""
    found = run(directory, "strata", "hosts", "--format", "names").split()
    require(expected <= set(found), f"Strata finds the environments {found}, but not {sorted(expected - set(found))}")
    return found


def leaves(value: object, path: str = "") -> dict[str, str]:
    """Flattens JSON. The values are text, because Python takes `true` for 1. All numbers are floats."""
    if isinstance(value, dict) and value:
        members = list(value.items())
    elif isinstance(value, list) and value:
        members = list(enumerate(value))
    elif isinstance(value, int) and not isinstance(value, bool):
        return {path: json.dumps(float(value))}
    else:
        return {path: json.dumps(value)}
    result: dict[str, str] = {}
    for key, member in members:
        result |= leaves(member, f"{path}[{key!r}]")
    return result


def require_equal(name: str, ours: dict[str, Any], theirs: dict[str, Any]) -> None:
    for key in sorted(ours.keys() | theirs.keys()):
        own = ours.get(key, "(absent)")
        other = theirs.get(key, "(absent)")
        require(own == other, f"{name}: {key} is {own!r} in Strata, but {other!r} in the framework")


def require_same_json(name: str, output: str, values: Any) -> None:
    require_equal(name, leaves(json.loads(output)), leaves(values))


def compare(directory: Path, answers: dict[str, Answer], require_same: Callable[[str, str, Any], None]) -> list[str]:
    """Checks `lookup` for each environment, and then `lint`. Returns what happened.

    `require_same` gets the name of an environment, the output of `lookup`, and the values of the framework.
    """
    events = []
    reasons = []
    for name, answer in answers.items():
        lookup = attempt(directory, "strata", "lookup", "--all", "--environment", name, "--json")
        result = f"`lookup` has the status {lookup.returncode}:\n{lookup.stdout}{lookup.stderr}"
        if answer.refusal is not None:
            is_refused = lookup.returncode == INVALID and not lookup.stdout
            require(is_refused, f"{name} is refused ({answer.refusal}), but {result}")
            reasons.append(f"{name}: {answer.refusal}")
            events.append("refused")
            continue

        if answer.has_unknown:
            is_reported = lookup.returncode == FAILED and "value-unknown" in lookup.stderr
            require(is_reported and lookup.stdout, f"{name} has an unknown value, but {result}")
            events.append("unknown value")
        else:
            require(lookup.returncode == 0, f"{name} is accepted, but {result}")
        require_same(name, lookup.stdout, answer.values)
        events.append("same values")
        if answer.violation_of_schema is not None:
            reasons.append(f"{name}: {answer.violation_of_schema}")
            events.append("violation of a schema")

    lint = attempt(directory, "strata", "lint", "--fail-on", "errors")
    result = f"`lint` has the status {lint.returncode}:\n{lint.stdout}{lint.stderr}"
    if reasons:
        require(lint.returncode == STOPPED, f"the framework refuses {reasons[0]}, but {result}")
    else:
        require(lint.returncode == 0, f"the framework accepts all environments, but {result}")
    return events
