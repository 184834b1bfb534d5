#!/usr/bin/env python3
"""Law: `strata merge` gives what yq's `*` does, and each line of `--blame` names the line that has its value.

Each file is written as people save them, in YAML or JSON. Its strings and numbers are all different, so a value tells
where it is written. The same files as a site must give the same result.
Needs `strata` and Mike Farah's `yq` on PATH.
"""

import json
import random
import re
from pathlib import Path

from cases import check, require, run

# Few names make the files overlap. The last three are traps for a writer of YAML, or for a reader of dotted keys.
NAMES = ["a", "b", "c", "d", "on", "x.y/z", "é"]
STRINGS = ["v{}", "%{{Referer}}i v{}", "${{HOME}}/v{}", "{{{{ x }}}} v{}", "it's: v{}", "# v{}"]


class Writer:
    """Makes data, and writes it in YAML."""

    def __init__(self, rng: random.Random) -> None:
        self.rng = rng
        self.count = 1000
        self.anchors: list[str] = []
        self.events: set[str] = set()

    def value(self, depth: int) -> object:
        self.count += 1
        kind = self.rng.choice(["string", "number", "other", *(["map", "map", "map", "list"] if depth < 3 else [])])
        if kind == "map":
            return self.map(depth + 1)
        if kind == "list":
            return [self.value(depth + 2) for _ in range(self.rng.randint(0, 2))]
        if kind == "string":
            return self.rng.choice(STRINGS).format(self.count)
        if kind == "number":
            return self.rng.choice([self.count, self.count + 0.5, self.count * 10**15 + 1])
        return self.rng.choice([None, True, False, ""])

    def map(self, depth: int) -> dict[str, object]:
        names = self.rng.sample(NAMES, self.rng.randint(0, 7 - depth))
        return {name: self.value(depth) for name in names}

    def lines(self, data: dict[str, object]) -> list[str]:
        lines = []
        # With `<<` first, all readers agree that the map's own keys win.
        if self.anchors and self.rng.random() < 0.3:
            lines.append(f"<<: *{self.rng.choice(self.anchors)}")
            self.events.add("merge key")
        for name, value in data.items():
            lines += self.entry(f"{name}:", value)
        return lines

    def entry(self, head: str, value: object) -> list[str]:
        is_block = self.rng.random() < 0.8
        if isinstance(value, dict) and value and is_block:
            inner = ["  " + line for line in self.lines(value)]
            if self.rng.random() < 0.3:
                self.count += 1
                self.anchors.append(f"n{self.count}")
                head += f" &n{self.count}"
            return [head, *inner]
        if isinstance(value, list) and value and is_block:
            return [head, *("  " + line for item in value for line in self.entry("-", item))]
        if isinstance(value, dict) and self.anchors and self.rng.random() < 0.5:
            self.events.add("alias")
            return [f"{head} *{self.rng.choice(self.anchors)}"]
        is_plain = isinstance(value, str) and value.isalnum()
        return [f"{head} {value if is_plain else json.dumps(value, ensure_ascii=False)}"]

    def file(self, stem: str) -> tuple[str, bytes]:
        """Returns a name and the content."""
        data = self.map(0)
        self.anchors = []
        if self.rng.random() < 0.25:
            self.events.add("JSON")
            name, text = f"{stem}.json", json.dumps(data, indent=2)
        else:
            head = self.rng.choice([[], ["---"], ["# A comment"]])
            name, text = f"{stem}.yaml", "\n".join(head + self.lines(data)) + "\n"
            if not data:
                self.events.add("empty")
        if self.rng.random() < 0.2:
            self.events.add("Windows")
            text = "\ufeff" + text.replace("\n", "\r\n")
        return name, text.encode()


def merged_by_yq(scratch: Path, names: list[str]) -> object:
    """Aliases are resolved file by file, because `*` would otherwise write through them."""
    documents = run(
        scratch, "yq", "-p", "yaml", "-o", "json", "--yaml-fix-merge-anchor-to-spec", "explode(.) // {}", *names
    )
    # Its reader of JSON rounds large integers, and that of YAML does not.
    (scratch / "documents").write_text(re.sub(r"(?m)^(?=\{)", "---\n", documents or "{}"))
    expression = ". as $file ireduce ({}; . * $file)"
    return json.loads(run(scratch, "yq", "eval-all", "-p", "yaml", "-o", "json", expression, "documents"))


def check_blame(scratch: Path, names: list[str]) -> None:
    lines_of = {name: (scratch / name).read_text().splitlines() for name in names}
    for line in run(scratch, "strata", "merge", *names, "--blame").splitlines():
        found = re.fullmatch(r"(.*?) +# (\S+):(\d+)", line)
        if not found:
            require(line.endswith(":") or line == "{}", f"`{line}` has no origin")
            continue
        shown, name, number = found.groups()
        written = lines_of[name][int(number) - 1]
        # An alias is blamed on its anchor.
        token = re.search(r"(\d{4}[\d.]*|null|true|false|\"\"|\[\]|\{\})['\"]?$", shown)
        require(token and token[1] in written, f"`{line}` names `{written}`")


def law(rng: random.Random, scratch: Path) -> list[str]:
    writer = Writer(rng)
    names = []
    for number in range(rng.randint(2, 4)):
        name, content = writer.file(f"layer{number}")
        (scratch / name).write_bytes(content)
        names.append(name)

    merged = json.loads(run(scratch, "strata", "merge", *names, "--format", "json"))
    expected = merged_by_yq(scratch, names)
    # The text also has the order of the keys.
    require(json.dumps(merged) == json.dumps(expected), f"Strata gives\n{merged}\nbut yq\n{expected}")
    (scratch / "result").write_text(run(scratch, "strata", "merge", *names))
    require(merged_by_yq(scratch, ["result"]) == merged, "yq reads the YAML output differently")
    check_blame(scratch, names)

    (scratch / "strata.toml").write_text(f'[[settings]]\nname = "live"\nfiles = {json.dumps(names)}\n')
    of_site = json.loads(run(scratch, "strata", "lookup", "--all", "--environment", "live", "--format", "json"))
    require(json.dumps(of_site) == json.dumps(merged), f"the site gives\n{of_site}\nbut `merge`\n{merged}")
    return sorted(writer.events)


if __name__ == "__main__":
    check(law, ["JSON", "Windows", "alias", "empty", "merge key"])
