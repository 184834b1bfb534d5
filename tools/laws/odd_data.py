"""Makes data whose paths are hard to write: keys with dots, quotes and brackets, and lists of named maps."""

import json
import random
from collections.abc import Iterator

Data = dict[str, object]

KEYS = [
    "a",
    "b",
    "c",
    "x.y",
    "k8s.io/role",
    "it's",
    'say "hi"',
    "'\"",
    "two words",
    "443",
    "f[0]",
    "*.com",
    "é",
    "a\\b",
]
MEMBER_NAMES = ["web", "db", "a.example.com", "7", "x=y", "it's", "two words", "*", "a]b"]


class Maker:
    """Each scalar is a string that occurs once, so a value tells where it is."""

    def __init__(self, rng: random.Random, keys: list[str]) -> None:
        self.rng = rng
        self.keys = keys
        self.count = 0

    def scalar(self) -> str:
        self.count += 1
        return f"v{self.count:04}"

    def value(self, depth: int) -> object:
        kind = self.rng.choice(["scalar", "scalar", *(["map", "map", "named", "unnamed"] if depth < 3 else [])])
        if kind == "map":
            return self.map(depth + 1)
        if kind == "named":
            key = self.rng.choice(["name", "name", "id", "role"])
            names = self.rng.sample(MEMBER_NAMES, self.rng.randint(1, 3))
            # A name that two members have selects neither.
            names += names[:1] * (self.rng.random() < 0.2)
            return [{key: name, "value": self.value(depth + 2), "same": self.scalar()} for name in names]
        if kind == "unnamed":
            return [{"value": self.scalar(), "same": self.scalar()} for _ in range(self.rng.randint(1, 2))]
        return self.scalar()

    def map(self, depth: int) -> Data:
        return {key: self.value(depth) for key in self.rng.sample(self.keys, self.rng.randint(1, 3))}


def leaves(value: object) -> Iterator[tuple[Data, str]]:
    """Yields each map that has a scalar of the maker, with its key."""
    if isinstance(value, list):
        for member in value:
            yield from leaves(member)
    elif isinstance(value, dict):
        for key, inner in value.items():
            if isinstance(inner, str) and inner.startswith("v") and key != "same":
                yield value, key
            yield from leaves(inner)


def text(data: object) -> str:
    """JSON is YAML too. Each scalar gets a line of its own."""
    return json.dumps(data, indent=2, ensure_ascii=False) + "\n"
