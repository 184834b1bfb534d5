#!/usr/bin/env python3
"""Law: each environment has the values that .NET loads, and Strata refuses exactly what .NET refuses.

Needs `strata` on PATH, and `dotnet` with the SDK and ASP.NET Core 10.

One known difference is not generated: .NET refuses a comment between a key and its colon.
"""

import json
import random
from pathlib import Path
from typing import Any

from cases import check
from frameworks import ENCODINGS, Reference, compare, encode, environments, require_equal, write_files

KEYS = ["Db", "Log", "Host", "Port"]
WORDS = ["1.1", "1.10", "1.0", "1e3", "-0", "12345678901234567890123", "true", "false", "null", "[]", "{}"]
STRINGS = ['""', '"25"', '"a\\\\b\\u00e9\\/"', '"http://host/*path*/"', '"é"']

# Each oddity is a whole file.
CONTENTS = {
    "repeated section": '{"Db": {"Host": "a"}, "Log": 1, "db": {"Port": 2}}',
    "repeated leaf": '{"Db": {"Host": "a", "Host": "a"}}',
    "leaf in another case": '{"Db": {"Host": "a", "HOST": "b"}}',
    "leaf in a repeated section": '{"Db": {"Host": "a"}, "Db": {"host": "b"}}',
    "flat and nested leaf": '{"Db:Host": "a", "Db": {"Host": "b"}}',
    "repeated array": '{"Db": [1], "Db": [2, 3]}',
    "repeated null": '{"Db": null, "Db": null}',
    "leaf and section": '{"Db": "a", "Db": {"Host": "b"}}',
    "leaf after an empty section": '{"Db": {}, "Db": "a"}',
    "empty section after a leaf": '{"Db": "a", "Db": {}}',
    "empty file": "",
    "only a comment": "// nothing\n",
    "empty object": "{}",
    "array as the root": '[{"Db": 1}]',
    "null as the root": "null",
    "bad escape": '{"Log": "D:\\data\\logs"}',
    "short escape": '{"Log": "C:\\users"}',
    "tab in a string": '{"Log": "a\tb"}',
    "single quotes": "{\"Log\": 'a'}",
    "bare key": '{Log: "a"}',
    "capital True": '{"Log": True}',
    "leading zero": '{"Port": 080}',
    "hexadecimal": '{"Port": 0x50}',
    "missing comma": '{"Db": 1\n"Log": 2}',
    "two commas": '{"Db": [1,,]}',
    "open brace": '{"Db": {"Host": "a"}',
    "open comment": '{"Db": 1} /* note',
    "comment with #": '# note\n{"Db": 1}',
    "text after the root": '{"Db": 1}}',
}
# On Linux, .NET reads none of these for `Production`.
FILE_NAMES = ["appsettings.production.json", "AppSettings.Production.json", "appsettings.Production.JSON"]
ODDITIES = [*CONTENTS, *FILE_NAMES, *ENCODINGS]

DOTNET = Reference("dotnet", "run", "AspNetValues.cs")


def spelling(rng: random.Random, key: str) -> str:
    return rng.choice([key, key, key, key.lower(), key.upper()])


def json_value(rng: random.Random, depth: int) -> str:
    kind = rng.random()
    if depth < 3 and kind < 0.4:
        return json_object(rng, depth)
    if depth < 3 and kind < 0.55:
        return "[" + ", ".join(json_value(rng, depth + 1) for _ in range(rng.randint(1, 3))) + "]"
    return rng.choice([str(rng.randrange(1000)), f'"v{rng.randrange(1000)}"', rng.choice(WORDS), rng.choice(STRINGS)])


def json_object(rng: random.Random, depth: int) -> str:
    keys = rng.sample(KEYS, rng.randint(1, 3))
    # Chance decides whether the two have a leaf in common.
    if rng.random() < 0.03:
        keys.append(keys[0])
    members = []
    for key in keys:
        name = spelling(rng, key)
        if rng.random() < 0.15:
            name += ":" + spelling(rng, rng.choice([*KEYS, "0", "1"]))
        comment = rng.choice(["", "", "", "// note\n", "/* note */ "])
        members.append(f'{comment}"{name}": {json_value(rng, depth + 1)}')
    return "{\n" + ",\n".join(members) + rng.choice(["", "", ","]) + "\n}"


def generate(rng: random.Random, directory: Path) -> list[str]:
    """Writes the files of a case, and returns the names of its oddities."""
    files = {"appsettings.json": json_object(rng, 0)}
    for name in rng.sample(["Development", "Staging", "Production"], rng.randint(1, 2)):
        files[f"appsettings.{name}.json"] = json_object(rng, 0)

    oddity = rng.choice(ODDITIES) if rng.random() < 0.7 else "no oddity"
    odd_file = rng.choice(sorted(files))
    if oddity in CONTENTS:
        files[odd_file] = CONTENTS[oddity]
    elif oddity in FILE_NAMES:
        files[oddity] = json_object(rng, 0)
    write_files(directory, files)
    if oddity in ENCODINGS:
        encode(directory / odd_file, oddity)
    return [oddity]


def properties(value: object, key: str) -> dict[str, str | None]:
    """Flattens Strata's values into the strings that .NET would have for them."""
    if isinstance(value, dict):
        members = list(value.items())
    elif value == []:
        return {key: ""}
    elif isinstance(value, list):
        members = list(enumerate(value))
    else:
        return {key: None if value is None else str(value)}
    result: dict[str, str | None] = {}
    for name, member in members:
        result |= properties(member, f"{key}:{name}" if key else str(name))
    return result


def comparable(values: dict[str, str | None]) -> dict[str, str]:
    """Leaves out nulls, which a program cannot tell from absent keys, and the "" that `[]` leaves on a section."""
    lowered = {key.lower(): value for key, value in values.items()}
    result = {}
    for key, value in lowered.items():
        is_section = any(other.startswith(f"{key}:") for other in lowered)
        if value is not None and not (is_section and value == ""):
            result[key] = value
    return result


def require_same(name: str, output: str, values: Any) -> None:
    # Numbers keep their text, so 1.1 is not 1.10.
    ours = json.loads(output, parse_int=str, parse_float=str)
    require_equal(name, comparable(properties(ours, "")), comparable(values))


def judge(directory: Path) -> list[str]:
    expected = {path.name.split(".")[1] for path in directory.glob("appsettings.*.json")}
    names = environments(directory, {"Production", *expected})
    return compare(directory, {name: DOTNET.ask(directory, name) for name in names}, require_same)


def law(rng: random.Random, directory: Path) -> list[str]:
    return generate(rng, directory) + judge(directory)


if __name__ == "__main__":
    check(law, ["same values", "refused", *ODDITIES])
