"""The shape of JSON output: the path and the type of each field, without the values.

`{"groups": [{"hosts": ["web1"]}, {"hosts": [], "certain": true}]}` has this shape:

    .groups[].certain boolean
    .groups[].hosts[] string

All members of a list share one path. So if a list has become empty, its output no longer has the shape.
"""

import json
from collections.abc import Iterator

TYPES = {
    dict: "object",
    list: "list",
    str: "string",
    int: "number",
    float: "number",
    bool: "boolean",
    type(None): "any",
}


def shape(output: str, root: str = "") -> list[str]:
    """Returns a line for each innermost field, or nothing if the output is not JSON. Each path starts with `root`."""
    found = set(fields(output, root))
    paths = {path for path, _ in found}
    lines = []
    for path, type_name in sorted(found):
        # The paths of its members imply an object or a list.
        has_members = any(other.startswith((f"{path}.", f"{path}[]")) for other in paths)
        if not (has_members and type_name in ("object", "list")):
            lines.append(line(path, type_name))
    return lines


def satisfied(output: str, root: str = "") -> set[str]:
    """Returns all lines of a shape that the output fits. A field that was `null` has the type `any`."""
    lines = set()
    for path, type_name in fields(output, root):
        lines.add(line(path, type_name))
        lines.add(line(path, "any"))
    return lines


def line(path: str, type_name: str) -> str:
    # As in jq, the whole document is `.`, and its members are `.[]`.
    if not path or path.startswith("["):
        path = f".{path}"
    return f"{path} {type_name}"


def fields(output: str, root: str) -> Iterator[tuple[str, str]]:
    for document in documents(output):
        yield from walk(root, document)


def documents(output: str) -> list[object]:
    """Reads one JSON document, or one on each line."""
    for parts in ([output], output.splitlines()):
        try:
            return [json.loads(part) for part in parts]
        except json.JSONDecodeError:
            continue
    return []


def walk(path: str, value: object) -> Iterator[tuple[str, str]]:
    yield path, TYPES[type(value)]
    if isinstance(value, dict):
        for key, member in value.items():
            name = key if key.isidentifier() else json.dumps(key)
            yield from walk(f"{path}.{name}", member)
    elif isinstance(value, list):
        for member in value:
            yield from walk(f"{path}[]", member)
