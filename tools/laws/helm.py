#!/usr/bin/env python3
"""Law: each environment has the values that Helm gives the chart, and Strata refuses exactly what Helm refuses.

Needs `strata` and `helm` on PATH.
"""

import json
import random
from pathlib import Path

from cases import attempt, check
from frameworks import (
    ENCODINGS,
    YAML_SYNTAX_ERRORS,
    Answer,
    compare,
    encode,
    environments,
    require_same_json,
    write_files,
)

CHART = {
    "Chart.yaml": "apiVersion: v2\nname: app\nversion: 0.1.0\n",
    "templates/values.yaml": "apiVersion: v1\nkind: Values\nvalues: {{ toJson .Values }}\n",
}
SITE_FILE = '[[settings]]\nfiles = ["values.yaml", "middle.yaml", "values-{environment}.yaml"]\n'

WORDS = ["no", "y", "Off", '"no"', "0755", "089", "0o17", "0x1F", "1_000", "1e3", "1.10", "1:30", "2026-01-05", "true"]
# No two of these are the same key in Helm, which would choose between them at random.
ODD_KEYS = ["no", "y", "0755", "1_000", "1e2", "1.10", '"on"']

# Each oddity is added to the end of a file.
ENDINGS = {
    **YAML_SYNTAX_ERRORS,
    "repeated key": "odd: {one: 1}\nodd: {two: 2}\n",
    "unknown tag": "odd: !secret 1\n",
    "standard tag": "odd: !!str no\n",
    "null as a key": "odd: {~: 1}\n",
    "infinity": "odd: .inf\n",
    "merge of a number": "odd: {<<: 1}\n",
    "template": "odd: {{ .Release.Name }}\n",
    "null in a list": "odd: [null, {one: null}]\n",
    "empty document": "---\n# nothing\n---\n",
    "list as a document": "---\n- one\n",
    "text after a separator": "--- {odd: 1}\n",
    "alias across documents": "odd: &odd 1\n---\nother: *odd\n",
}
# Each oddity is a whole file.
CONTENTS = {
    "empty file": "",
    "only a comment": "# a: 1\n",
    "list as the root": "- a\n",
    "string as the root": "a=1\n",
    "directive": "%YAML 1.1\n---\na: 1\n",
}
# Helm reads some files in UTF-16BE, because it happens to cut them at the right byte. Strata refuses them all.
ODDITIES = [*ENDINGS, *CONTENTS, *(name for name in ENCODINGS if name != "UTF-16BE")]

RULES: list[object] = [
    {"type": "object"},
    {"type": ["object", "null"], "required": ["a"]},
    {"type": ["integer", "object"]},
    {"type": ["string", "boolean", "object"]},
    {"maximum": 500},
    {"not": {"enum": [None, False]}},
    {"properties": {"a": {}, "b": {}, "c": {}}, "additionalProperties": False},
    {"additionalProperties": {"$ref": "#/definitions/present"}},
]
DRAFTS = ["http://json-schema.org/draft-07/schema#", "https://json-schema.org/draft/2020-12/schema"]


def block_map(rng: random.Random, depth: int, anchors: list[str]) -> list[str]:
    """Writes the lines of a map. `anchors` has the names of the maps that have ended, and gets those in this one."""
    keys = rng.sample("abcd", rng.randint(1, 3))
    if rng.random() < 0.15:
        keys.append(rng.choice(ODD_KEYS))
    if rng.random() < 0.4:
        keys.insert(rng.randint(0, len(keys)), "<<")

    lines = []
    for key in keys:
        if key == "<<":
            if len(anchors) > 1 and rng.random() < 0.5:
                first, second = rng.sample(anchors, 2)
                lines.append(f"<<: [*{first}, *{second}]")
            elif anchors:
                lines.append(f"<<: *{rng.choice(anchors)}")
        elif depth < 3 and rng.random() < 0.6 - 0.15 * depth:
            members = block_map(rng, depth + 1, anchors)
            anchors.append(f"m{len(anchors)}")
            lines.append(f"{key}: &{anchors[-1]}")
            lines += [f"  {line}" for line in members]
        else:
            number = rng.randrange(1000)
            value = rng.choice([number, f"v{number}", f"[{number}]", "{}", "null", "", rng.choice(WORDS)])
            lines.append(f"{key}: {value}")
    return lines


def values_file(rng: random.Random) -> str:
    documents = []
    for _ in range(rng.choice([1, 1, 1, 2, 3])):
        documents.append("\n".join(block_map(rng, 0, [])) + "\n")
    return rng.choice(["", "", "---\n"]) + "---\n".join(documents)


def schema(rng: random.Random) -> str:
    rules: dict[str, object] = {
        "definitions": {"present": {"not": {"type": "null"}}},
        "properties": {key: rng.choice(RULES) for key in rng.sample("abcd", 2)},
        "required": rng.sample("abcd", rng.randint(0, 1)),
    }
    if rng.random() < 0.7:
        rules["$schema"] = rng.choice(DRAFTS)
    return json.dumps(rules, indent=2)


def generate(rng: random.Random, directory: Path) -> list[str]:
    """Writes the files of a case, and returns the names of its oddities."""
    names = ["values.yaml", "values-live.yaml", "values-staging.yaml"]
    if rng.random() < 0.5:
        names.append("middle.yaml")
        write_files(directory, {"strata.toml": SITE_FILE})
    files = {name: values_file(rng) for name in names}
    if rng.random() < 0.3:
        files["values.schema.json"] = schema(rng)

    oddity = rng.choice(ODDITIES) if rng.random() < 0.5 else "no oddity"
    odd_file = rng.choice(names)
    if oddity in ENDINGS:
        files[odd_file] += ENDINGS[oddity]
    elif oddity in CONTENTS:
        files[odd_file] = CONTENTS[oddity]
    write_files(directory, CHART | files)
    if oddity in ENCODINGS:
        encode(directory / odd_file, oddity)
    return [oddity]


def of_helm(directory: Path, environment: str) -> Answer:
    command = ["helm", "template", "."]
    for name in ["middle.yaml", f"values-{environment}.yaml"]:
        if (directory / name).exists():
            command += ["--values", name]

    answer = Answer()
    result = attempt(directory, *command)
    if result.returncode != 0 and "schema" in result.stderr:
        answer.violation_of_schema = result.stderr.strip()
        result = attempt(directory, *command, "--skip-schema-validation")
    if result.returncode != 0:
        return Answer(refusal=result.stderr.strip())
    answer.values = json.loads(result.stdout.partition("\nvalues: ")[2])
    return answer


def judge(directory: Path) -> list[str]:
    expected = {path.stem.removeprefix("values-") for path in directory.glob("values-*.yaml")}
    answers = {name: of_helm(directory, name) for name in environments(directory, expected)}
    return compare(directory, answers, require_same_json)


def law(rng: random.Random, directory: Path) -> list[str]:
    return generate(rng, directory) + judge(directory)


if __name__ == "__main__":
    check(law, ["same values", "refused", "violation of a schema", *ODDITIES])
