#!/usr/bin/env python3
"""Law: a chart with subcharts has Helm's values, and fails the schemas that Helm finds violated.

Needs `strata` and `helm` on PATH.
"""

import json
import random
import shutil
import tarfile
from pathlib import Path

from cases import check
from frameworks import write_files
from helm import CHART, judge

# Go's patterns, some of which mean something else in JavaScript, or nothing.
PATTERNS = [r"^v\d+$", r"^[[:alpha:]][0-4]", r"\Av\pN{3}\z", r"(?i)^V", r"^\Qv\E[5-9]", r"^(?!x)"]
FEATURES = ["alias", "condition", "tags", "import-values", "archive", "inner subchart", "pattern"]


def values(rng: random.Random, depth: int = 0) -> dict[str, object]:
    result: dict[str, object] = {}
    for key in rng.sample("abc", rng.randint(0 if depth else 1, 3)):
        if depth < 2 and rng.random() < 0.4:
            result[key] = values(rng, depth + 1)
        else:
            number = rng.randrange(1000)
            result[key] = rng.choice([number, f"v{number}", f"v{number}", [number], None])
    return result


class Chart:
    def __init__(self, rng: random.Random, name: str, depth: int, features: set[str]) -> None:
        self.rng = rng
        self.name = name
        self.features = features
        # Each subchart, with its entry in `Chart.yaml`.
        self.subcharts: list[tuple[Chart, dict[str, object]]] = []
        for inner in rng.sample(["db", "cache"], rng.choice([[1, 2], [0, 0, 1], [0]][depth])):
            subchart = Chart(rng, f"{inner}{depth}", depth + 1, features)
            self.subcharts.append((subchart, self.entry(subchart.name, None)))
            if not subchart.subcharts and rng.random() < 0.3:
                self.subcharts.append((subchart, self.entry(subchart.name, f"second-{inner}")))
            if depth:
                features.add("inner subchart")

    def entry(self, name: str, alias: str | None) -> dict[str, object]:
        choices: dict[str, object] = {
            "condition": self.rng.choice([f"{alias or name}.enabled", f"global.on,{alias or name}.enabled"]),
            "tags": self.rng.sample(["front", "back"], self.rng.randint(1, 2)),
            "import-values": [self.rng.choice(["data", {"child": "a", "parent": "imported"}])],
        }
        # If two imports collide, Helm also changes the values that they come from.
        if any("import-values" in entry for _, entry in self.subcharts):
            del choices["import-values"]
        entry = {key: value for key, value in choices.items() if self.rng.random() < 0.4}
        if alias:
            entry["alias"] = alias
        self.features.update(entry)
        return {"name": name, "version": "0.1.0", **entry}

    def values(self) -> dict[str, object]:
        """Makes the contents of a file for this chart."""
        rng = self.rng
        result = values(rng)
        choices: dict[str, object] = {
            "global": values(rng, 1) | rng.choice([{}, {"on": rng.random() < 0.5}]),
            "enabled": rng.random() < 0.7,
            "tags": {rng.choice(["front", "back"]): rng.random() < 0.5},
            "exports": {"data": values(rng, 1)},
        }
        result |= {key: value for key, value in choices.items() if rng.random() < 0.4}
        for subchart, entry in self.subcharts:
            if rng.random() < 0.6:
                result[str(entry.get("alias", subchart.name))] = subchart.values()
        return result

    def write(self, directory: Path) -> None:
        dependencies = [entry for _, entry in self.subcharts]
        description = {"apiVersion": "v2", "name": self.name, "version": "0.1.0", "dependencies": dependencies}
        files = {"Chart.yaml": json.dumps(description), "values.yaml": json.dumps(self.values(), indent=1)}
        if self.rng.random() < 0.15:
            files["values.schema.json"] = json.dumps({"properties": {"b": {"pattern": self.rng.choice(PATTERNS)}}})
            self.features.add("pattern")
        write_files(directory, files)
        for subchart in dict.fromkeys(subchart for subchart, _ in self.subcharts):
            inner = directory / "charts" / subchart.name
            subchart.write(inner)
            if self.rng.random() < 0.3:
                with tarfile.open(f"{inner}-0.1.0.tgz", "w:gz") as archive:
                    archive.add(inner, subchart.name)
                shutil.rmtree(inner)
                self.features.add("archive")


def law(rng: random.Random, directory: Path) -> list[str]:
    features: set[str] = set()
    chart = Chart(rng, "app", 0, features)
    write_files(directory, CHART)
    chart.write(directory)
    for name in ["live", "staging"]:
        write_files(directory, {f"values-{name}.yaml": json.dumps(chart.values(), indent=1)})
    return [*features, *judge(directory)]


if __name__ == "__main__":
    check(law, ["same values", "violation of a schema", *FEATURES])
