#!/usr/bin/env python3
"""Measures how the explorer and the editor slow down with ten times the input, in the shapes of growth.py.

    benches/interfaces.py [SHAPE...]

Prints the wall time of each first answer at both sizes, and their ratio.
Needs git. Builds the optimized binary, unless STRATA_PROGRAM names one.
"""

import argparse
import http.client
import json
import subprocess
import tempfile
import time
from pathlib import Path
from urllib.parse import quote, urlsplit

from facts import program
from growth import SHAPES, make_repository
from lsp import Editor

Times = dict[str, float]


def get(port: int, address: str) -> bytes:
    """Follows redirects, and asks again while the server works in the background."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=300)
    while True:
        connection.request("GET", address)
        response = connection.getresponse()
        body = response.read()
        if response.status == 200:
            return body
        if response.status == 202:
            time.sleep(0.005)
        elif "Location" in response.headers:
            address = response.headers["Location"]
        else:
            raise RuntimeError(f"{address} has the status {response.status}")


def addresses_of_pages(port: int) -> dict[str, str]:
    host = quote(json.loads(get(port, "/api/hosts"))["hosts"][0]["name"], safe="")
    key = quote(json.loads(get(port, "/api/keys"))["keys"][0]["key"], safe="")
    return {
        "a host": f"/hosts/{host}",
        "a key": f"/keys/{key}",
        "the table": "/compare/all",
        "search": "/search?q=80",
        "findings": "/findings",
        "revisions": "/compare/revisions",
    }


def explorer_times(strata: Path, top: Path) -> Times:
    command = [str(strata), "serve", "--quiet", "--listen", "127.0.0.1:0"]
    start = time.perf_counter()
    with subprocess.Popen(command, cwd=top, stdout=subprocess.PIPE, text=True) as server:
        try:
            assert server.stdout
            port = urlsplit(server.stdout.readline()).port
            assert port
            get(port, "/")
            times = {"explorer, start": time.perf_counter() - start}
            for page, address in addresses_of_pages(port).items():
                start = time.perf_counter()
                get(port, address)
                times[f"explorer, {page}"] = time.perf_counter() - start
            return times
        finally:
            server.terminate()


def editor_times(strata: Path, top: Path) -> Times:
    """Edits the file that differs from the commit."""
    changed = subprocess.check_output(["git", "diff", "--name-only"], cwd=top, text=True)
    file = top / changed.strip()
    marks = [time.perf_counter()]
    editor = Editor(strata)
    offset = editor.open(file).index("4712")
    editor.findings(file)
    marks.append(time.perf_counter())
    editor.replace(file, offset, offset + 1, "5")
    editor.findings(file)
    marks.append(time.perf_counter())
    editor.at("hover", file, offset - len(" = "))
    marks.append(time.perf_counter())
    editor.quit()
    tasks = ["editor, start", "editor, keystroke", "editor, hover"]
    return {task: marks[at + 1] - marks[at] for at, task in enumerate(tasks)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("shapes", nargs="*", default=list(SHAPES), choices=list(SHAPES))
    options = parser.parse_args()
    strata = program()
    for name in options.shapes:
        shape = SHAPES[name]
        results = []
        for factor in [1, 10]:
            with tempfile.TemporaryDirectory() as scratch:
                top = Path(scratch).resolve()
                make_repository(top, shape.files(shape.size * factor))
                results.append(explorer_times(strata, top) | editor_times(strata, top))
        small, large = results
        for task in small:
            times = f"{small[task] * 1000:>8.1f} ms{large[task] * 1000:>9.1f} ms"
            print(f"{f'{name}: {task}':<36}{times}{large[task] / small[task]:>7.1f} times", flush=True)


if __name__ == "__main__":
    main()
