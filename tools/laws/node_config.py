#!/usr/bin/env python3
"""Law: each environment has the values that node-config loads, and Strata refuses exactly what node-config refuses.

Needs `strata` and `node` on PATH, and the packages of conventions/package.json on NODE_PATH.

Not generated are `<<` and an empty YAML file. Strata reads them as js-yaml 4 does, while js-yaml 5 does not merge the
first, and refuses the second.
"""

import json
import random
from pathlib import Path

from cases import check
from frameworks import (
    ENCODINGS,
    YAML_SYNTAX_ERRORS,
    Reference,
    compare,
    encode,
    environments,
    require_same_json,
    write_files,
)

STEMS = ["default", "production", "test", "local", "local-production", "local-staging"]
EXTENSIONS = ["json", "jsonc", "json5", "toml", "yaml", "yml"]

YAML_WORDS = ["no", "y", "on", "0755", "089", "0o17", "0x1F", "0b11", "1_000", "1e3", "1.10", "1:30", "2026-01-05", "~"]
JSON5_WORDS = ["0x1F", ".5", "5.", "+1", "1e3", "1.10", "'one \"two\"'", "'\\x41\\u00e9'", "'one\\\ntwo'", "[1, 2,]"]

# Each oddity is a whole file.
JSON_ODDITIES = {
    "repeated JSON key": '{"a": {"b": 1}, "a": {"c": 2}}',
    "needless JSON escape": '{"a": "D:\\data\\logs"}',
    "bad JSON escape": '{"a": "C:\\users"}',
    "missing comma": '{"a": 1 "b": 2}',
    "open brace": '{"a": {"b": 1}',
    "text after the root": '{"a": 1}}',
    "leading zero": '{"a": 0755}',
    "bare word": '{"a": yes}',
    "dash in a bare key": "{a: 1, max-size: 2}",
    "comment with #": '# note\n{"a": 1}',
    "line break in a string": '{"a": "one\ntwo"}',
    "empty JSON": "",
}
YAML_ODDITIES = {
    **{name: f"a: 1\n{lines}" for name, lines in YAML_SYNTAX_ERRORS.items()},
    "repeated YAML key": "a: 1\nb: 2\na: 3\n",
    "repeated nested YAML key": "a:\n  b: 1\n  'b': 2\n",
    "two documents": "a: 1\n---\nb: 2\n",
    "empty second document": "a: 1\n---\n",
    "document markers": "---\na: 1\n...\n",
    "directive": "%YAML 1.1\n---\na: no\n",
    "unknown tag": "a: !secret text\n",
    "standard tag": "a: !!str 1\n",
    "alias": "a: &shared {b: 1}\nc: *shared\n",
    "keys that are no strings": "a:\n  no: 1\n  0755: 2\n  1.10: 3\n  True: 4\n",
    "empty document": "---\n",
}
TOML_ODDITIES = {
    "repeated TOML key": "a = 1\na = 2\n",
    "repeated table": "[a]\nb = 1\n[a]\nc = 2\n",
    "bare TOML word": "a = text\n",
    "empty TOML": "",
}
ODDITIES = [*JSON_ODDITIES, *YAML_ODDITIES, *TOML_ODDITIES, *ENCODINGS]

NODE = Reference("node", "node-values.js")


def flow_map(rng: random.Random, depth: int, words: list[str]) -> str:
    """Writes a map that is valid in both JSON5 and YAML, if the words are."""
    members = []
    for key in rng.sample("abcd", rng.randint(1, 3)):
        if depth < 2 and rng.random() < 0.6:
            value = flow_map(rng, depth + 1, words)
        else:
            numbers = list(range(rng.randint(0, 3)))
            value = rng.choice([str(rng.randrange(1000)), "null", "{}", json.dumps(numbers), rng.choice(words)])
        quote = rng.choice(['"', "'", ""])
        members.append(f"{quote}{key}{quote}: {value}")
    return "{" + ", ".join(members) + rng.choice(["", ","]) + "}"


def ordinary_file(rng: random.Random, extension: str) -> str:
    if extension == "toml":
        return f"[{rng.choice('abcd')}]\n{rng.choice('abcd')} = {rng.randrange(1000)}\n"
    if extension.startswith("json"):
        return rng.choice(["", "// note\n", "/* note */ "]) + flow_map(rng, 0, JSON5_WORDS) + "\n"
    lines = []
    for key in rng.sample("abcd", rng.randint(1, 3)):
        value = rng.choice(YAML_WORDS) if rng.random() < 0.3 else flow_map(rng, 1, YAML_WORDS)
        lines.append(f"{key}: {value}\n")
    return "".join(lines)


def generate(rng: random.Random, directory: Path) -> list[str]:
    """Writes the files of a case, and returns the names of its oddities."""
    files = {"custom-environment-variables.json": '{"a": "UNSET_VARIABLE"}'}
    for stem in ["default", "production", *rng.choices(STEMS, k=5)]:
        extension = rng.choice(EXTENSIONS)
        files[f"{stem}.{extension}"] = ordinary_file(rng, extension)

    oddity = rng.choice(ODDITIES) if rng.random() < 0.7 else "no oddity"
    stem = rng.choice(STEMS)
    if oddity in JSON_ODDITIES:
        files[f"{stem}.{rng.choice(['json', 'json5'])}"] = JSON_ODDITIES[oddity]
    elif oddity in YAML_ODDITIES:
        files[f"{stem}.{rng.choice(['yaml', 'yml'])}"] = YAML_ODDITIES[oddity]
    elif oddity in TOML_ODDITIES:
        files[f"{stem}.toml"] = TOML_ODDITIES[oddity]

    write_files(directory, {"package.json": '{"dependencies": {"config": "*", "js-yaml": "*", "toml": "*"}}'})
    write_files(directory / "config", files)
    if oddity in ENCODINGS:
        encode(rng.choice(sorted(directory.glob("config/production.*"))), oddity)
    return [oddity]


def judge(directory: Path) -> list[str]:
    stems = {path.stem.removeprefix("local-") for path in directory.glob("config/*")}
    names = environments(directory, stems & {"production", "staging", "test"})
    answers = {name: NODE.ask(directory / "config", name) for name in names}
    return names + compare(directory, answers, require_same_json)


def law(rng: random.Random, directory: Path) -> list[str]:
    return generate(rng, directory) + judge(directory)


if __name__ == "__main__":
    check(law, ["production", "staging", "same values", "refused", *ODDITIES])
