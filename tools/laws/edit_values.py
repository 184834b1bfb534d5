#!/usr/bin/env python3
"""Law: `edit get` and the reference of a format read back what `edit set` was given.

Each case has a file of each format. A value goes to a new key, a new element, or the place of a null, a number, a list
or a string. The references are OpenTofu for Terraform's files, Psych and yq for YAML, and Python for JSON.
`set` may refuse only what could mean two things in its place, and then an option must settle it.
Needs `strata`, `tofu` and Mike Farah's `yq` on PATH, and Ruby. Run it without a network.
"""

import json
import random
import subprocess
from dataclasses import dataclass
from pathlib import Path

from cases import attempt, check, require, run, write
from edit_module import console

PLACES_PER_FILE = 8
# The source of an old value, which is valid in each format. A new key has none.
OLD = {"new": "", "element": '["a"]', "null": "null", "number": "1.9", "list": "[1]", "string": '"old"'}
WORDS = [
    *["web", "t3.large", "eu-west-1", "10.0.0.0/16", "5.1.0", "very large", "~> 5.0", ">=1.2", "*.example.com"],
    *["https://example.com/?a=b#c", "scripts/data.sh", "server.key", "build.sh", "a,b", "@daily", "#fff", "é", "|"],
]
LOOKALIKES = [
    "no",
    "On",
    "y",
    "1:30",
    "0x1F",
    "0o17",
    "0b11",
    "1_000",
    "1,000",
    "1e3",
    "+4930",
    ".5",
    ".inf",
    ":a",
    "=",
]
CHARACTERS = "ab1 \t\n\"'\\#:,-{}[]*&!|>%@`é"

PSYCH = subprocess.Popen(
    [
        *["ruby", "-rjson", "-ryaml", "-e"],
        """
        $stdout.sync = true
        $stdin.each_line do |line|
          text = JSON.parse(line)
          entries = YAML.parse(text).root.children.each_slice(2)
          tagged = entries.select { |_, it| it.tag }.to_h { |key, it| [key.value, [it.tag, it.anchor, it.value]] }
          puts JSON.generate(tagged.empty? ? YAML.load(text) : tagged)
        end
        """,
    ],
    stdin=subprocess.PIPE,
    stdout=subprocess.PIPE,
    text=True,
)


@dataclass
class Given:
    kind: str
    text: str
    # What it is where no string is.
    value: object


@dataclass
class Edit:
    key: str
    place: str
    expected: object
    # The output of `edit get`.
    source: str = ""


def given(rng: random.Random) -> Given:
    kind = rng.choice(["word", "lookalike", "lookalike", "literal", "quoted", "collection", "option"])
    number = rng.randint(1, 999)
    match kind:
        case "word":
            text = rng.choice([*WORDS, f"{number}-{number + 80}"])
        case "lookalike":
            date = f"20{rng.randint(10, 40)}-{rng.randint(1, 12):02}-{rng.randint(1, 28):02}"
            text = rng.choice([rng.choice(LOOKALIKES), date, f"0{number}", f"1.{number}0", f"{number}{'7' * 20}"])
        case "literal":
            value = rng.choice([None, True, False, 0, number, -number, number + 0.25])
            return Given(kind, json.dumps(value), value)
        case "quoted":
            text = rng.choice([*WORDS, *LOOKALIKES])
            return Given(kind, json.dumps(text, ensure_ascii=False), text)
        case "collection":
            collection = rng.choice([[], [number, "1.10"], {"a": [None], "b": "no"}])
            return Given(kind, json.dumps(collection), collection)
        case _:
            # A `-` would start an option, and in `.tf.json` a `%{` is part of a template.
            text = "".join(rng.choices(CHARACTERS, k=rng.randint(2, 8))).replace("-", "a-").replace("%{", "%a{")
    return Given(kind, text, text)


def set_value(file: Path, path: str, place: str, new: Given) -> list[str]:
    before = file.read_bytes()
    command = ["strata", "edit", file.name, "set", path, new.text]
    result = attempt(file.parent, *command, *(["--string"] if new.kind == "option" else []))
    if result.returncode == 0:
        return [new.kind, place]
    way_out = {("number", "lookalike"): "--string", ("string", "collection"): "--raw"}.get((place, new.kind))
    story = f"{command} on {place}: {result.stderr}"
    require(way_out and way_out in result.stderr and file.read_bytes() == before, story)
    run(file.parent, *command, str(way_out))
    return ["refused"]


def edit_file(rng: random.Random, file: Path, events: list[str]) -> list[Edit]:
    """Writes a file in the format of its name, and sets each of its values."""
    places = {f"{file.name.replace('.', '_')}{at}": rng.choice(list(OLD)) for at in range(PLACES_PER_FILE)}
    entries = [(key, OLD[place]) for key, place in places.items() if OLD[place]]
    is_module = file.name.endswith((".tf", ".tf.json"))
    if file.suffix == ".json":
        text = "{" + rng.choice([", ", ",\n"]).join(f'"{key}": {old}' for key, old in entries) + "}"
        text = f'{{"locals": {text}}}' if is_module else text
    elif file.suffix == ".yaml":
        lines = [f"{key}: {old}" for key, old in entries]
        bare = "\n".join(lines).replace('["a"]', "\n- a").replace('"old"', rng.choice(["old", "'old'", "|-\n  old"]))
        text = rng.choice([bare, bare, "{" + ", ".join(lines) + "}"])
    else:
        text = "\n".join(f"{key} = {old}" for key, old in entries)
        text = f"locals {{\n{text}\n}}" if is_module else text
    write(file, (text + "\n").replace("\n", rng.choice(["\n", "\r\n"])))

    edits = []
    for key, place in places.items():
        new = given(rng)
        path = f"locals.{key}" if is_module else key
        events += set_value(file, path + "[+]" * (place == "element"), place, new)
        edit = Edit(key, place, new.text if (place, new.kind) == ("string", "literal") else new.value)
        edit.source = run(file.parent, "strata", "edit", file.name, "get", path + "[1]" * (place == "element"))[:-1]
        edits.append(edit)
    return edits


def compare(reader: str, edits: list[Edit], of_file: object, of_get: object) -> None:
    assert isinstance(of_file, dict) and isinstance(of_get, dict)
    for edit in edits:
        in_file = of_file[edit.key][1] if edit.place == "element" else of_file[edit.key]
        # The text tells `true` from `1`.
        found = {json.dumps(value) for value in (edit.expected, in_file, of_get[edit.key])}
        require(len(found) == 1, f"{reader} reads {in_file!r}, and {of_get[edit.key]!r} from `get`, for {edit}")


def psych(text: str) -> object:
    assert PSYCH.stdin and PSYCH.stdout
    print(json.dumps(text), file=PSYCH.stdin, flush=True)
    answer = PSYCH.stdout.readline()
    require(answer, f"Psych cannot read\n{text}")
    return json.loads(answer)


def check_terraform(rng: random.Random, scratch: Path, events: list[str]) -> None:
    roots = {"main.tf": "local", "made.tf.json": "local", "terraform.tfvars": "var"}
    edits = {name: edit_file(rng, scratch / name, events) for name in roots}
    variables = [edit.key for edit in edits["terraform.tfvars"]]
    write(scratch / "variables.tf", "".join(f'variable "{name}" {{}}\n' for name in variables))
    of_file = ", ".join(f"{edit.key} = {root}.{edit.key}" for name, root in roots.items() for edit in edits[name])
    all_edits = [edit for of_name in edits.values() for edit in of_name]
    of_get = ", ".join(f"{edit.key} = {edit.source}" for edit in all_edits)
    both = console(scratch, f"[{{{of_file}}}, {{{of_get}}}]")
    assert isinstance(both, list)
    compare("OpenTofu", all_edits, *both)


def check_yaml(rng: random.Random, scratch: Path, events: list[str]) -> None:
    edits = edit_file(rng, scratch / "data.yaml", events)
    write(scratch / "got.yaml", "".join(f"{edit.key}: {edit.source}\n" for edit in edits))
    names = ["data.yaml", "got.yaml"]
    compare("Psych", edits, *(psych((scratch / name).read_text()) for name in names))
    lines = run(scratch, "yq", "-p", "yaml", "-o", "json", "-I0", ".", *names).splitlines()
    compare("yq", edits, *map(json.loads, lines))


def check_json(rng: random.Random, scratch: Path, events: list[str]) -> None:
    edits = edit_file(rng, scratch / "data.json", events)
    of_get = {edit.key: json.loads(edit.source) for edit in edits}
    compare("Python", edits, json.loads((scratch / "data.json").read_text()), of_get)


def check_tags(rng: random.Random, scratch: Path, events: list[str]) -> None:
    """A new string keeps the tag and the anchor of a string in any style."""
    lines = []
    expected = {}
    for key in "abcd":
        tag = rng.choice(["!Sub", "!unsafe"])
        properties = rng.choice([tag, f"{tag} &{key}", f"&{key} {tag}"])
        style = rng.choice(["old", "'old'", '"old"', "|-\n    old", ">-\n    old"])
        gap = rng.choice([" ", "\n  "])
        lines.append(f"{key}:{gap}{properties} {style}\n")
        text = rng.choice(["${Stage}-logs", "80", "1.10", rng.choice(WORDS), rng.choice(LOOKALIKES)])
        expected[key] = [tag, key if "&" in properties else None, text]
    write(scratch / "tags.yaml", "".join(lines))
    for key, (_, _, value) in expected.items():
        run(scratch, "strata", "edit", "tags.yaml", "set", key, str(value), *rng.choice([[], ["--string"]]))
    found = psych((scratch / "tags.yaml").read_text())
    require(found == expected, f"Psych reads {found} instead of {expected}")
    events.append("tag")


def law(rng: random.Random, scratch: Path) -> list[str]:
    events: list[str] = []
    for check_format in (check_terraform, check_yaml, check_json, check_tags):
        check_format(rng, scratch, events)
    return events


if __name__ == "__main__":
    check(law, [*OLD, "word", "lookalike", "literal", "quoted", "collection", "option", "refused", "tag"])
