#!/usr/bin/env python3
"""Law: each environment that Strata finds among Spring's files has the values that Spring Boot binds for its profiles.

Case 1 is written by hand, and the others are generated. Needs `strata` and `java` on PATH, and the libraries of
conventions/pom.xml on CLASSPATH.
"""

import json
import random
import subprocess
from pathlib import Path

from cases import check, require, run, write

PROFILES = ["dev", "prod", "eu"]
CONDITIONS = [*PROFILES, "!prod", "prod & eu", "dev | eu", "dev,prod", "!(dev | eu) & prod", "default"]
SCALARS = ["db.max-size", "db.maxSize", "db.max_size", "my-app.url", "myApp.url", "log.org", "log.org.acme", "port"]
WORDS = ["on", "No", "0755", "089", "1_000", "1:30", "0x1F", "1.10", "true", "~", "", "2026-01-05", "y", "${a:b}"]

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

JAVA = subprocess.Popen(
    ["java", "-XX:TieredStopAtLevel=1", str(Path(__file__).parent / "conventions/SpringValues.java")],
    stdin=subprocess.PIPE,
    stdout=subprocess.PIPE,
    text=True,
)


def document(rng: random.Random, is_yaml: bool, settings: dict[str, str]) -> str:
    """Writes some settings, and random others."""
    lines = [f'{key}: "{value}"' if is_yaml else f"{key}={value}" for key, value in settings.items()]
    keys = {uniform(key): key for key in rng.sample(SCALARS, rng.randint(1, 5))}
    roots = set()
    for key in keys.values():
        value = rng.choice(WORDS) if rng.random() < 0.2 and key != "log.org" else f"v{rng.randrange(10**6)}"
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


def generate(rng: random.Random) -> dict[str, str]:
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


def uniform(key: str) -> str:
    return "".join(letter for letter in key.lower() if letter.isalnum() or letter == ".")


def as_text(value: object) -> object:
    if isinstance(value, list):
        return [as_text(element) for element in value] or ""
    if isinstance(value, dict):
        return {key: as_text(member) for key, member in value.items()}
    return value if isinstance(value, str) else json.dumps(value)


def flat(values: dict[str, object], prefix: str = "") -> dict[str, object]:
    result: dict[str, object] = {}
    for key, value in values.items():
        if isinstance(value, dict):
            result |= flat(value, f"{prefix}{key}.")
        elif not uniform(prefix + key).startswith("spring.config.activate"):
            result[uniform(prefix + key)] = as_text(value)
    return result


def of_spring(resources: Path, environment: str) -> dict[str, object]:
    names = [name for name in environment.split("+") if name != "default"]
    platform = next((name[3:] for name in names if name.startswith("on-")), "none")
    profiles = ",".join(name for name in names if not name.startswith("on-"))
    assert JAVA.stdin and JAVA.stdout
    print(resources, profiles, platform, sep="\t", file=JAVA.stdin, flush=True)
    answer = json.loads(JAVA.stdout.readline())
    require(isinstance(answer, dict), f"Spring refuses {environment}: {answer}")
    return flat(answer)


def law(rng: random.Random, directory: Path) -> list[str]:
    is_by_hand = rng.getstate() == random.Random(1).getstate()
    resources = directory / "src/main/resources"
    for name, text in (BY_HAND if is_by_hand else generate(rng)).items():
        write(resources / name, text)
    events = []
    for line in run(directory, "strata", "hosts").splitlines():
        name = line.split()[0]
        ours = flat(json.loads(run(directory, "strata", "lookup", "--all", "--node", name, "--format", "json")))
        theirs = of_spring(resources, name)
        for key in ours.keys() | theirs.keys():
            own, other = ours.get(key), theirs.get(key)
            # The type of the program's field decides whether a string with commas is a list.
            if isinstance(other, list) and isinstance(own, str):
                other = ",".join(other)
            require(own == other, f"{name}: {key} is {own!r}, but {other!r} in Spring")
        events += ["environment", *["combination"] * ("+" in name), *["import"] * ("db-prod" in line)]
    return events


if __name__ == "__main__":
    check(law, ["environment", "combination", "import"])
