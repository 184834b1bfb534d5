#!/usr/bin/env python3
"""Law: each environment has the values that Spring Boot binds, and Strata refuses exactly what Spring Boot refuses.

Case 1 is written by hand, and the others are generated. Needs `strata` and `java` on PATH, and the libraries of
conventions/pom.xml on CLASSPATH.

Two things depend on the program, and are not generated. Strata keeps both spellings of a key in one document, since a map
gets both. It calls a cycle of placeholders unknown, since a variable of the environment may break it.
"""

import json
import random
from pathlib import Path
from typing import Any

from cases import check
from frameworks import (
    ENCODINGS,
    YAML_SYNTAX_ERRORS,
    Answer,
    Reference,
    compare,
    encode,
    environments,
    require_equal,
    write_files,
)

RESOURCES = "src/main/resources"
PROFILES = ["dev", "prod", "eu", "on-prem"]
CONDITIONS = [*PROFILES, "!prod", "prod & eu", "dev | eu", "dev,prod", "!(dev | eu) & prod", "default"]
SCALARS = ["db.max-size", "db.maxSize", "db.max_size", "my-app.url", "myApp.url", "log.org", "log.org.acme", "port"]
WORDS = ["on", "No", "0755", "089", "1_000", "1:30", "0x1F", "1.10", "true", "~", "", "2026-01-05", "y", "${a:b}"]

# Further values of some keys. Each names only the keys above it, so there is no cycle.
PLACEHOLDERS = {
    "port": ["${PORT:8080}", "${PORT:}", "${PORT:${OTHER_PORT:80}}"],
    "db.max-size": ["${port:1}", "${SIZE:${port:2}}"],
    "my-app.url": ["http://host:${port}/${db.max-size:none}", "${URL:http://host:80}", "${hosts[0]:none}"],
    "myApp.url": ["${db.maxSize:none}", "${db.${NAME:max-size}:none}", "${port:1}/${SECRET}"],
}

# Each oddity is added to the end of a YAML file.
YAML_ENDINGS = {
    **YAML_SYNTAX_ERRORS,
    "repeated key": "odd: 1\nodd: 1\n",
    "repeated section": "odd:\n  one: 1\nodd:\n  two: 2\n",
    "repeated nested key": "odd:\n  one: 1\n  'one': 2\n",
    "flat and nested key": "odd.one: 1\nodd:\n  one: 2\n",
    "unknown tag": "odd: !secret text\n",
    "standard tag": "odd: !!str 0755\n",
    "merge key": "shared: &shared {one: 1, two: 2}\nodd:\n  one: 3\n  <<: *shared\n",
    "empty map": "odd: {}\n",
    "empty document": "---\n# nothing\n",
}
PROPERTIES_ENDINGS = {
    "repeated property": "odd=1\nodd=2\n",
    "bad escape": "odd=C:\\users\n",
    "needless escape": "odd=D:\\data\\logs\n",
}
# Each oddity is a further document, with or without a condition.
SETTINGS = {
    "active": {"spring.profiles.active": "eu"},
    "include": {"spring.profiles.include": "eu"},
    "include as a list": {"spring.profiles.include[0]": "eu"},
    "default profile": {"spring.profiles.default": "eu"},
    "placeholder in active": {"spring.profiles.active": "${PROFILE:dev}"},
    "key in active": {"stage": "eu", "spring.profiles.active": "${stage}"},
    "bad condition": {"spring.config.activate.on-profile": "prod & eu | dev"},
    "missing import": {"spring.config.import": "classpath:missing.yml"},
    "missing optional import": {"spring.config.import": "optional:classpath:missing.yml"},
    "import of a directory": {"spring.config.import": "classpath:extra/"},
    "import of a missing directory": {"spring.config.import": "classpath:missing/"},
    "list with a hole": {"hosts[0]": "a", "hosts[2]": "c"},
    "list without a start": {"hosts[1]": "b"},
    "list of maps with a hole": {"users[1].name": "b"},
    "list out of order": {"hosts[1]": "b", "hosts[0]": "a"},
    "placeholder in a list": {"hosts[0]": "${HOST:a}", "hosts[1]": "${port:b}"},
    "escaped placeholder": {"odd": "\\\\${port}"},
}
ODDITIES = [*YAML_ENDINGS, *PROPERTIES_ENDINGS, *SETTINGS, *ENCODINGS, "directive", "empty file"]

BY_HAND = {
    "application.properties": (
        "a = 1\nb:2\nc 3\n  d\\ e\\:f = x\\\n    y \n! note\ntext=\\u00e9\\té\nempty\nlist[]=a, b,c\nlate=\\\n  z\r\n"
        "# a comment\n#---\nstill=first\n\n#---\nspring.config.activate.on-profile=dev\na=2\nlist=q\n"
        "!---\nspring.config.activate.on-cloud-platform=kubernetes\nb=3\n"
    ),
    "application.yml": (
        "# head\n---\nshared: &shared {x: 1, y: [1, 2]}\ncopy:\n  <<: *shared\n  x: 2\nblock: |\n  one\n  --- two\n"
        "none: []\nmail: a@b@c\n--- # next\nspring.config.activate.on-profile: [eu, us]\ncopy.y: [3]\n...\n"
    ),
    "config/application-eu.yaml": "a: 9\nshared.y: []\n",
}

JAVA = Reference("java", "-XX:TieredStopAtLevel=1", "SpringValues.java")


def setting_lines(is_yaml: bool, settings: dict[str, str]) -> list[str]:
    return [f'{key}: "{value}"' if is_yaml else f"{key}={value}" for key, value in settings.items()]


def document(rng: random.Random, is_yaml: bool, settings: dict[str, str]) -> str:
    """Writes some settings, and random others."""
    lines = setting_lines(is_yaml, settings)
    keys = {uniform(key): key for key in rng.sample(SCALARS, rng.randint(1, 5))}
    roots = set()
    for key in keys.values():
        value = rng.choice(WORDS) if rng.random() < 0.2 and key != "log.org" else f"v{rng.randrange(10**6)}"
        if key in PLACEHOLDERS and rng.random() < 0.3:
            value = rng.choice(PLACEHOLDERS[key])
        root, _, rest = key.partition(".")
        if is_yaml and rest and root not in roots and rng.random() < 0.5:
            roots.add(root)
            lines.append(f"{root}:\n  {rest}: {value}")
        else:
            lines.append(f"{key}{': ' if is_yaml else '='}{value}")
    hosts = [f"h{rng.randrange(1000)}" for _ in range(rng.randint(0, 3))]
    if hosts and is_yaml:
        lines += [f"hosts: [{', '.join(hosts)}]", f"users: [{{{rng.choice(['name', 'role'])}: {hosts[0]}}}]"]
    elif hosts:
        lines += rng.choice([[f"hosts={','.join(hosts)}"], [f"hosts[{at}]={host}" for at, host in enumerate(hosts)]])
    return "\n".join(lines) + "\n"


def ordinary_files(rng: random.Random) -> dict[str, str]:
    stems = ["application", *(f"application-{name}" for name in [*PROFILES, "default"])]
    names = [f"{at}{stem}.{end}" for at in ["", "config/"] for stem in stems for end in ["yml", "yaml", "properties"]]
    chosen = {rng.choice(names[:3]), *rng.sample(names, rng.randint(1, 8))}
    imports = ["db.yml", "mq.properties"]
    chosen |= {*imports, "db-prod.yml", "db-eu.yml", "mq-prod.properties"}
    files = {}
    for name in sorted(chosen):
        is_yaml = not name.endswith("properties")
        documents = []
        for number in range(rng.choice([1, 1, 2, 4])):
            settings = {}
            if number and rng.random() < 0.8:
                settings["spring.config.activate.on-profile"] = rng.choice(CONDITIONS)
            elif "application." in name:
                for key in ["active", "include", "default", "group.prod", "group.live"]:
                    if rng.random() < 0.12:
                        settings[f"spring.profiles.{key}"] = ",".join(rng.sample(PROFILES, rng.randint(1, 2)))
            if "application" in name and imports and rng.random() < 0.15:
                taken = [imports.pop() for _ in range(rng.randint(1, len(imports)))]
                settings["spring.config.import"] = ",".join(f"classpath:{file}" for file in taken)
            documents.append(document(rng, is_yaml, settings))
        files[name] = ("---\n" if is_yaml else "#---\n").join(documents)
    return files


def add_oddity(rng: random.Random, oddity: str, files: dict[str, str]) -> str:
    """Changes or adds one file, and returns its name."""
    stem = rng.choice(["application", "application", "application-prod", "application-dev"])
    is_yaml = oddity not in PROPERTIES_ENDINGS
    if oddity in SETTINGS or oddity in ["empty file", "CRLF"]:
        is_yaml = rng.random() < 0.5
    name = f"{stem}.yml" if is_yaml else f"{stem}.properties"
    text = files.get(name) or document(rng, is_yaml, {})

    if oddity in YAML_ENDINGS:
        text += YAML_ENDINGS[oddity]
    elif oddity in PROPERTIES_ENDINGS:
        text += PROPERTIES_ENDINGS[oddity]
    elif oddity in SETTINGS:
        settings = SETTINGS[oddity]
        if rng.random() < 0.3:
            settings = {"spring.config.activate.on-profile": rng.choice(PROFILES)} | settings
        text += "---\n" if is_yaml else "#---\n"
        text += "\n".join(setting_lines(is_yaml, settings)) + "\n"
    elif oddity == "directive":
        text = f"%YAML 1.1\n---\n{text}"
    elif oddity == "empty file":
        text = ""
    files[name] = text

    if oddity == "import of a directory":
        files["extra/application.yml"] = document(rng, True, {})
        files["extra/application-prod.properties"] = document(rng, False, {})
    return name


def generate(rng: random.Random, directory: Path) -> list[str]:
    """Writes the files of a case, and returns the names of its oddities."""
    if rng.getstate() == random.Random(1).getstate():
        write_files(directory / RESOURCES, BY_HAND)
        return []
    files = ordinary_files(rng)
    if rng.random() < 0.3:
        write_files(directory / RESOURCES, files)
        return ["no oddity"]
    oddity = rng.choice(ODDITIES)
    odd_file = add_oddity(rng, oddity, files)
    write_files(directory / RESOURCES, files)
    if oddity in ENCODINGS:
        encode(directory / RESOURCES / odd_file, oddity)
    return [oddity]


def uniform(key: str) -> str:
    return "".join(letter for letter in key.lower() if letter.isalnum() or letter == ".")


def as_text(value: object) -> object:
    if isinstance(value, list):
        return [as_text(element) for element in value] or ""
    if isinstance(value, dict):
        return {key: as_text(member) for key, member in value.items()} or ""
    return value if isinstance(value, str) else json.dumps(value)


def flat(values: dict[str, object], prefix: str = "") -> dict[str, object]:
    result: dict[str, object] = {}
    for key, value in values.items():
        if isinstance(value, dict) and value:
            result |= flat(value, f"{prefix}{key}.")
        elif not uniform(prefix + key).startswith("spring.config.activate"):
            result[uniform(prefix + key)] = as_text(value)
    return result


def is_unknown(key: str, value: object) -> bool:
    """Spring leaves a placeholder that it cannot fill. Only the key `odd` has an escaped one, which looks the same."""
    return "${" in str(value) and key != "odd"


def of_spring(directory: Path, environment: str) -> Answer:
    names = environment.split("+")
    platform = "kubernetes" if "on-kubernetes" in names else "none"
    profiles = [name for name in names if name not in ["default", "on-kubernetes"]]
    answer = JAVA.ask(directory / RESOURCES, ",".join(profiles), platform)
    if answer.values:
        answer.has_unknown = any(is_unknown(key, value) for key, value in answer.values.items())
    return answer


def require_same(name: str, output: str, values: Any) -> None:
    ours = flat(json.loads(output))
    # A script does not get an unknown value.
    theirs = {key: value for key, value in flat(values).items() if not is_unknown(key, value)}
    for key, value in theirs.items():
        # The type of the program's field decides whether a string with commas is a list.
        if isinstance(value, list) and isinstance(ours.get(key), str):
            theirs[key] = ",".join(map(str, value))
    require_equal(name, ours, theirs)


def judge(directory: Path) -> list[str]:
    expected = {"default"}
    for pattern in ["application-*", "config/application-*"]:
        expected |= {path.stem.removeprefix("application-") for path in (directory / RESOURCES).glob(pattern)}
    names = environments(directory, expected)
    answers = {name: of_spring(directory, name) for name in names}
    events = compare(directory, answers, require_same)
    for name, answer in answers.items():
        if "+" in name:
            events.append("combination")
        if answer.values and "db.yml" in answer.values.get("spring.config.import", ""):
            events.append("import")
    return events


def law(rng: random.Random, directory: Path) -> list[str]:
    return generate(rng, directory) + judge(directory)


if __name__ == "__main__":
    check(law, ["same values", "refused", "unknown value", "combination", "import", *ODDITIES])
