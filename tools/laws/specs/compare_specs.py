#!/usr/bin/env python3
"""Compares Strata with Puppet on the snippets that capture.sh has written. See README.md."""

import argparse
import hashlib
import json
import re
import subprocess
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
BATCH = 200
SECONDS_OF_A_BATCH = 120

# A snippet, or an answer in the form of conformance/catalog/README.md.
Record = dict[str, Any]

# Strata shows this instead of a secret, and of whatever is computed from one.
HIDDEN = "(sensitive)"

FORBIDDEN = ("wrong", "fails only in Strata", "crash")
DIFFERENT = (*FORBIDDEN, "fails only in Puppet")


def read_lines(path: Path) -> list[Record]:
    return [json.loads(line) for line in path.read_bytes().splitlines()] if path.exists() else []


def read_snippets(work: Path) -> dict[str, Record]:
    """Names each snippet after its content, so that Puppet's answers stay valid after another capture."""
    snippets: dict[str, Record] = {}
    for snippet in read_lines(work / "snippets.jsonl"):
        content = json.dumps([snippet["files"], snippet["facts"], snippet["stdlib"]])
        snippets.setdefault("s" + hashlib.sha256(content.encode()).hexdigest()[:10], snippet)
    return snippets


def write_host(work: Path, name: str, snippet: Record) -> None:
    """Writes a host and an environment of the same name, so that one process can compile many snippets."""
    modulepath = f"modules:{work / 'modules'}" if snippet["stdlib"] else "modules"
    files = {"manifests/site.pp": "", **snippet["files"]}
    # The first setting of a name wins.
    files["environment.conf"] = f"modulepath = {modulepath}\n" + files.get("environment.conf", "")
    files = {f"environments/{name}/{path}": text for path, text in files.items()}
    files[f"facts/{name}.json"] = json.dumps(snippet["facts"])
    for path, text in files.items():
        (work / path).parent.mkdir(parents=True, exist_ok=True)
        (work / path).write_bytes(text.encode())


def puppet_answers(work: Path, snippets: dict[str, Record]) -> dict[str, Record]:
    """Asks Puppet only about the snippets that puppet.jsonl lacks."""
    cache = work / "puppet.jsonl"
    missing = sorted(snippets.keys() - {it["node"] for it in read_lines(cache)})
    for name in missing:
        write_host(work, name, snippets[name])
    if missing:
        with cache.open("a") as out:
            subprocess.run(["ruby", HERE / "judge.rb", work], input="\n".join(missing).encode(), stdout=out, check=True)
    return {it["node"]: it for it in read_lines(cache)}


def strata_answers(program: Path, work: Path, names: list[str]) -> Iterator[Record]:
    """Halves a batch that gives too few answers, until it finds the snippet that crashes or hangs."""
    hosts = [{"certname": it, "environment": it, "facts": read_lines(work / f"facts/{it}.json")[0]} for it in names]
    (work / "batch.json").write_text(json.dumps(hosts))
    command = [str(program), "catalog", "--environmentpath", "environments", "--facts", "batch.json"]
    command += ["--dialect", "puppet7", "--format", "json"]
    try:
        done = subprocess.run(command, cwd=work, capture_output=True, timeout=SECONDS_OF_A_BATCH, check=False)
        lines, reason = done.stdout.splitlines(), done.stderr.decode(errors="replace")
    except subprocess.TimeoutExpired:
        lines, reason = [], "timeout"
    if len(lines) == len(names):
        yield from map(json.loads, lines)
    elif len(names) == 1:
        yield {"node": names[0], "crash": reason}
    else:
        yield from strata_answers(program, work, names[: len(names) // 2])
        yield from strata_answers(program, work, names[len(names) // 2 :])


def is_opaque(value: object) -> bool:
    if isinstance(value, dict):
        return "$opaque" in value or any(map(is_opaque, value.values()))
    return any(map(is_opaque, value)) if isinstance(value, list) else value == HIDDEN


def agrees(ours: Any, theirs: Any) -> bool:
    """Whether all that Strata knows of a value is right. `1.0` is not `1`, and the order of keys counts."""
    if isinstance(ours, dict) and "$opaque" in ours:
        if "text" not in ours or not isinstance(theirs, str):
            return True
        known_parts = map(re.escape, re.split("«.*?»", ours["text"], flags=re.DOTALL))
        return re.fullmatch(".*".join(known_parts), theirs, re.DOTALL) is not None
    if ours == HIDDEN:
        return True
    if type(ours) is not type(theirs):
        return False
    if isinstance(ours, dict):
        # Both programs print their own internals for a collector that ends up in `$result`.
        if "$value" in ours and (ours["type"], theirs.get("type")) == ("collector", "Runtime"):
            return True
        if "$deferred" in theirs:
            theirs = {**theirs, "arguments": theirs["arguments"] or []}
        return list(ours) == list(theirs) and all(agrees(ours[key], theirs[key]) for key in ours)
    if isinstance(ours, list):
        return len(ours) == len(theirs) and all(agrees(*pair) for pair in zip(ours, theirs, strict=True))
    return bool(ours == theirs)


def statements(answer: Record) -> Record:
    """Flattens a catalog, leaving out the resources that are only possible."""
    result = {f"${name}": value for name, value in answer["variables"].items()}
    for resource in answer["resources"]:
        if "maybe" not in resource and not is_opaque(resource["title"]):
            reference = f"{resource['type']}[{resource['title']}]"
            result[reference] = "exported" if resource.get("exported") else "declared"
            result |= {f"{reference}.{name}": value for name, value in resource["parameters"].items()}
    return result | {name: answer.get(name) for name in ("notices", "classes", "node_block")}


def judge(ours: Record, theirs: Record) -> tuple[str, Record]:
    """Returns the verdict, and for a difference what Strata and Puppet say."""
    if "unfit" in theirs:
        return "unfit", {}
    if "crash" in ours:
        return "crash", {"strata": ours["crash"]}
    if "error" in ours:
        return ("fails in both", {}) if "error" in theirs else ("fails only in Strata", {"strata": ours["error"]})

    is_partial = any(ours.get(it) for it in ("maybe", "gaps", "possible_errors"))
    is_partial |= any(is_opaque(it["title"]) or "other_parameters" in it for it in ours["resources"])
    is_open = is_partial or is_opaque(ours)
    if "error" in theirs:
        return ("opaque", {}) if is_open else ("fails only in Puppet", {"puppet": theirs["error"]})

    own, other = statements(ours), statements(theirs)
    names = own.keys() | other.keys()
    if is_partial:
        # Code that Strata does not see may add more.
        names = own.keys() - {"notices", "classes"}
    elif is_open and len(ours["notices"]) < len(theirs["notices"]):
        # Strata does not list a notice under an opaque condition.
        names.remove("notices")
    wrong = sorted(it for it in names if not agrees(own.get(it), other.get(it)))
    if wrong:
        return "wrong", {"strata": {it: own.get(it) for it in wrong}, "puppet": {it: other.get(it) for it in wrong}}
    return ("opaque" if is_open else "equal"), {}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("work", type=Path, help="the directory that capture.sh has filled")
    parser.add_argument("--strata", type=Path, default=HERE.parents[2] / "target/debug/strata", help="the program")
    parser.add_argument("--again", action="store_true", help="run only the snippets that differed last time")
    options = parser.parse_args()
    work = options.work.resolve()

    snippets = read_snippets(work)
    if not snippets:
        parser.error(f"`{work}` has no snippets; run capture.sh first")
    puppet = puppet_answers(work, snippets)
    results = {it["name"]: it for it in read_lines(work / "results.jsonl")} if options.again else {}
    names = [it for it in snippets if it not in results or results[it]["verdict"] in DIFFERENT]
    for start in range(0, len(names), BATCH):
        for ours in strata_answers(options.strata.resolve(), work, names[start : start + BATCH]):
            name = ours["node"]
            verdict, details = judge(ours, puppet[name])
            code = snippets[name]["files"].get("manifests/site.pp")
            results[name] = {"name": name, "verdict": verdict, "spec": snippets[name]["spec"], "code": code, **details}
    (work / "results.jsonl").write_text("".join(json.dumps(it) + "\n" for it in results.values()))

    counts = Counter(it["verdict"] for it in results.values())
    for verdict, count in [*counts.most_common(), ("in all", len(results))]:
        print(f"{count:6} {verdict}")
    return int(any(counts[it] for it in FORBIDDEN))


if __name__ == "__main__":
    sys.exit(main())
